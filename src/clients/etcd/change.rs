//! Everything that this tool changes in etcd, except users and roles, which are in `auth`.

use super::{Client, Error};
use crate::value::member::{Alarm, Id};

/// One change, which any voter can be asked for unless it says otherwise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// Adds a learner that will start at this peer URL.
    AddLearner(String),
    /// Promotes a learner to a voter.
    Promote(Id),
    /// Removes a member.
    Remove(Id),
    /// Sets the URLs at which other members reach this one.
    SetPeerUrls(Id, Vec<String>),
    /// Transfers leadership to a voter. Only the leader can do that.
    MoveLeader(Id),
    /// Clears an alarm. Does nothing if it is not raised.
    Disarm(Alarm),
    /// Deletes the old values of all keys; the current values are kept.
    Compact,
    /// Gives free space in the database of the member that is asked back to its volume. It
    /// answers nobody meanwhile.
    Defragment,
    /// Lets the cluster be downgraded to a minor version, such as `3.5`, or no longer. Every
    /// member then changes the format of its data.
    Downgrade(Option<String>),
    /// Writes one entry to the log. It expires by itself.
    WriteEntry,
}

impl Client {
    /// Makes one change.
    pub async fn change(&self, change: &Change) -> Result<(), Error> {
        match change {
            Change::AddLearner(peer_url) => self.add_learner(peer_url).await.map(drop),
            Change::Promote(id) => self.promote(*id).await,
            Change::Remove(id) => self.remove(*id).await,
            Change::SetPeerUrls(id, urls) => self.set_peer_urls(*id, urls).await,
            Change::MoveLeader(id) => self.move_leader(*id).await,
            Change::Disarm(alarm) => self.disarm(alarm).await,
            Change::Compact => self.compact().await,
            Change::Defragment => self.defragment().await,
            Change::Downgrade(to) => self.downgrade(to.as_deref()).await,
            Change::WriteEntry => self.grant_lease(5).await.map(drop),
        }
    }
}
