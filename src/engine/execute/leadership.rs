//! Transfers leadership before a leader stops: otherwise the cluster is unavailable until the others have held an
//! election.
//!
//! The transfer also tests whether the others can carry on alone. For example, orders-0 leads and is about to
//! restart, so leadership goes to orders-1. If orders-2, which followed orders-0, does not follow orders-1 within
//! 10 s, the two may not reach each other. Then orders-0 gets leadership back, and the run ends without stopping
//! it.

use std::time::Duration;

use futures::future::join_all;

use super::{
    Failure, Halt, Run, World,
    until::{Deadline, Probe, SOON, or_later, waited},
};
use crate::{
    clients::etcd::Change,
    value::member::{Id, Member, Membership, Role, Status, complaint},
};

/// How long a voter may take to follow a new leader, which sends a heartbeat at once.
const FOLLOWS_WITHIN: Duration = Duration::from_secs(10);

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
    /// Returns once another member than `going` leads, and the voters that followed `going` follow the new leader.
    /// `to` has the ordinals of possible new leaders, the best first. Does nothing if another member leads already.
    pub(super) async fn transfer_leadership(
        &mut self,
        going: &Stopping<'_>,
        to: &[usize],
    ) -> Result<(), Halt> {
        let mut followers = None;
        let moved = self.until(Deadline::Refusals, SOON, async |run| {
            let membership = run.list_but(going.ordinal).await?;
            let leader = match run.answered {
                Some(voter) => run.world.status(voter).await.map(|status| status.leader),
                None => Err(Failure::NotNow("no voter answers".to_owned())),
            };
            let reason = match leader {
                Ok(leader) if leader == going.id => {
                    if followers.is_none() {
                        followers = Some(run.followers(going, &membership).await);
                    }
                    let reason = run.request_transfer(going, &membership, to).await?;
                    if run.has_new_leader(followers.as_deref().unwrap_or_default()).await {
                        return Ok(Probe::Done(()));
                    }
                    reason
                }
                Ok(Id(0)) => "the cluster has no leader".to_owned(),
                Ok(_) => return Ok(Probe::Done(())),
                Err(failure) => failure.to_string(),
            };
            let wanted = format!("a member other than {} to become the leader: {reason}", going.name);
            run.say(wanted.clone());
            Ok(Probe::NotYet(wanted))
        });
        moved.await?.map_err(|wanted| waited(self.patience(), &wanted))?;
        self.until_all_follow(going, &followers.unwrap_or_default()).await
    }

    /// The ordinals of the other voters that answer, and name `going` as their leader.
    async fn followers(&self, going: &Stopping<'_>, membership: &Membership) -> Vec<usize> {
        let others = self.voters(membership).into_iter().filter(|ordinal| Some(*ordinal) != going.ordinal);
        let statuses = self.statuses(&others.collect::<Vec<_>>()).await.into_iter();
        statuses.filter(|(_, status)| status.leader == going.id).map(|(ordinal, _)| ordinal).collect()
    }

    /// Asks these members concurrently, and returns the ordinal and status of each member that answers.
    async fn statuses(&self, ordinals: &[usize]) -> Vec<(usize, Status)> {
        let asked =
            ordinals.iter().map(async |ordinal| Some((*ordinal, self.world.status(*ordinal).await.ok()?)));
        join_all(asked).await.into_iter().flatten().collect()
    }

    /// Whether one of the former followers says that it leads now. They are all asked, because the voter that
    /// returns the member list may be the very voter that never hears of the new leader.
    async fn has_new_leader(&self, followers: &[usize]) -> bool {
        self.statuses(followers).await.iter().any(|(_, status)| status.leader == status.member_id)
    }

    /// Waits until every former follower of `going` follows the new leader, which is the only proof that the
    /// members who stay reach each other. If a follower does not, this tries to give leadership back to `going`,
    /// and fails.
    async fn until_all_follow(&mut self, going: &Stopping<'_>, followers: &[usize]) -> Result<(), Halt> {
        let followed = self.until(Deadline::After(FOLLOWS_WITHIN), SOON, async |run| {
            let statuses = run.statuses(followers).await;
            let leader = statuses.iter().find(|(_, status)| status.leader == status.member_id);
            let follows = |ordinal: &usize| {
                let follower = statuses.iter().find(|(answering, _)| answering == ordinal);
                follower
                    .zip(leader)
                    .is_some_and(|((_, follower), (_, leader))| follower.leader == leader.member_id)
            };
            let Some(lost) = followers.iter().find(|ordinal| !follows(ordinal)) else {
                return Ok(Probe::Done(()));
            };
            run.say(format!("{} to follow the new leader", run.names.member(*lost)));
            Ok(Probe::NotYet((*lost, leader.map(|(ordinal, _)| *ordinal))))
        });
        let Err((lost, leader)) = followed.await? else { return Ok(()) };
        let (name, lost) = (going.name, self.names.member(lost));
        let mut details = vec![format!("{name} was not stopped")];
        if let Some(leader) = leader {
            let is_back = or_later(self.world.change(leader, &Change::MoveLeader(going.id)).await)?.is_ok();
            details.extend(is_back.then(|| format!("{name} is the leader again")));
            details.push(format!(
                "help: check {lost}, and the network between it and {}",
                self.names.member(leader)
            ));
        }
        let reason = format!(
            "the other members may not carry on without {name}: {lost} did not follow the new leader within {} s",
            FOLLOWS_WITHIN.as_secs()
        );
        Err(Halt::Stopped { reason, details })
    }

    /// Asks the leader, `going`, to transfer leadership to the first fit member of `to`. Returns what to tell the
    /// user while waiting: that the transfer is under way, or why it is not. Fails if the leader does not belong to
    /// this stack.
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
        // After an accepted request, the other voters still need a moment to learn of the new leader.
        Ok(refused.unwrap_or_else(|| {
            format!("leadership is being transferred to {}", self.names.member(successor))
        }))
    }

    /// The ordinal and ID of the first member of `to` that can lead immediately: a healthy voter that has caught up
    /// with the leader, and has no alarm but that of a full database. `None` if there is no such member, or if the
    /// leader's status or the alarms cannot be read.
    async fn successor(
        &mut self,
        leader: usize,
        leader_id: Id,
        membership: &Membership,
        to: &[usize],
    ) -> Option<(usize, Id)> {
        let due = self.world.status(leader).await.ok()?.raft_index;
        let alarms = self.world.alarms(self.answered?).await.ok()?;
        let has_alarm = |id: Id| alarms.iter().any(|alarm| alarm.member_id == id && !alarm.is_of_space());
        for ordinal in to {
            let can_lead = |member: &&Member| {
                member.role == Role::Voter && member.id != leader_id && !has_alarm(member.id)
            };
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
