//! Transfers leadership before a leader stops: otherwise the cluster is unavailable until
//! the others have held an election.

use super::{
    Failure, Halt, Run, World,
    until::{Deadline, Probe, SOON, or_later, waited},
};
use crate::{
    clients::etcd::Change,
    value::member::{Id, Member, Membership, Role, complaint},
};

/// The member that is about to stop.
pub(super) struct Stopping<'a> {
    /// Its ordinal; `None` for an unknown member.
    pub ordinal: Option<usize>,
    /// Its name.
    pub name: &'a str,
    /// Its id.
    pub id: Id,
}

impl<W: World> Run<'_, W> {
    /// Returns once a remaining voter reports a leader other than the member that stops.
    pub(super) async fn transfer_leadership(
        &mut self,
        going: &Stopping<'_>,
        to: &[usize],
    ) -> Result<(), Halt> {
        let moved = self.until(Deadline::Refusals, SOON, async |run| {
            let membership = run.list_but(going.ordinal).await?;
            let leader = match run.answered {
                Some(stays) => run.world.status(stays).await.map(|status| status.leader),
                None => Err(Failure::NotNow("no voter answers".to_owned())),
            };
            let reason = match leader {
                Ok(leader) if leader == going.id => run.request_transfer(going, &membership, to).await?,
                Ok(Id(0)) => "the cluster has no leader".to_owned(),
                Ok(_) => return Ok(Probe::Done(())),
                Err(failure) => failure.to_string(),
            };
            let wanted = format!("a member other than {} to become the leader: {reason}", going.name);
            run.say(wanted.clone());
            Ok(Probe::NotYet(wanted))
        });
        moved.await?.map_err(|wanted| waited(self.patience(), &wanted))
    }

    /// Asks the leader to transfer leadership. Returns what to wait for then.
    async fn request_transfer(
        &mut self,
        going: &Stopping<'_>,
        membership: &Membership,
        to: &[usize],
    ) -> Result<String, Halt> {
        let Some(leader) = going.ordinal else {
            return Err(Halt::because(format!(
                "{} is the leader and does not belong to this stack: transfer leadership with `etcdctl \
                 move-leader` first",
                going.name
            )));
        };
        let Some((successor, id)) = self.successor(leader, going.id, membership, to).await else {
            return Ok("no other voter is healthy and has caught up".to_owned());
        };
        let refused = or_later(self.world.change(leader, &Change::MoveLeader(id)).await)?.err();
        // The others learn of it in a moment.
        Ok(refused.unwrap_or_else(|| {
            format!("leadership is being transferred to {}", self.names.member(successor))
        }))
    }

    /// The first candidate that can lead immediately.
    async fn successor(
        &mut self,
        leader: usize,
        leader_id: Id,
        membership: &Membership,
        to: &[usize],
    ) -> Option<(usize, Id)> {
        let due = self.world.status(leader).await.ok()?.raft_index;
        let alarms = self.world.alarms(self.answered?).await.ok()?;
        let raises = |id: Id| alarms.iter().any(|one| one.member_id == id && !one.is_of_space());
        for ordinal in to {
            let can_lead =
                |member: &&Member| member.role == Role::Voter && member.id != leader_id && !raises(member.id);
            let Some(member) = membership.at(&self.names.peer_url(*ordinal)).filter(can_lead) else {
                continue;
            };
            let Ok(status) = self.applying(*ordinal, due).await else { continue };
            if complaint(&status, membership, member.id, leader_id, due).is_none() {
                return Some((*ordinal, member.id));
            }
        }
        None
    }
}
