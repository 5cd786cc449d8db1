//! Membership and maintenance operations. Users and roles are changed in `auth`, and keys in `keys`.

use super::{Client, Error};
use crate::value::member::{Alarm, Id};

/// A membership or maintenance operation. It can be sent to any voter, unless the variant says otherwise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// Adds a learner that will start at this peer URL.
    AddLearner(String),
    /// Promotes a learner to a voter.
    Promote(Id),
    /// Removes a member.
    Remove(Id),
    /// Sets a member's peer URLs.
    SetPeerUrls(Id, Vec<String>),
    /// Transfers leadership to a voter. Must be sent to the leader.
    MoveLeader(Id),
    /// Raises an alarm. Does nothing if it is raised.
    RaiseAlarm(Alarm),
    /// Clears an alarm. Does nothing if it is not raised.
    Disarm(Alarm),
    /// Deletes the old values of all keys; the current values are kept.
    Compact,
    /// Defragments the member that receives the request. The member is unavailable until it finishes.
    Defragment,
    /// Enables a downgrade to a minor version such as `3.5`, or cancels the downgrade if `None`. Every member then
    /// converts its storage format.
    Downgrade(Option<String>),
    /// Appends an entry to the Raft log without changing any key, by granting a short lease.
    WriteEntry,
}

impl Client {
    /// Sends the request for `change` to this member.
    pub async fn change(&self, change: &Change) -> Result<(), Error> {
        match change {
            Change::AddLearner(peer_url) => self.add_learner(peer_url).await.map(drop),
            Change::Promote(id) => self.promote(*id).await,
            Change::Remove(id) => self.remove(*id).await,
            Change::SetPeerUrls(id, urls) => self.set_peer_urls(*id, urls).await,
            Change::MoveLeader(id) => self.move_leader(*id).await,
            Change::RaiseAlarm(alarm) => self.raise_alarm(alarm).await,
            Change::Disarm(alarm) => self.disarm(alarm).await,
            Change::Compact => self.compact().await,
            Change::Defragment => self.defragment().await,
            Change::Downgrade(to) => self.downgrade(to.as_deref()).await,
            Change::WriteEntry => self.grant_lease(5).await.map(drop),
        }
    }
}
