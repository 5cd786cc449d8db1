//! Transfers leadership before the leader is stopped. Otherwise the cluster would be unavailable during an election.
//!
//! The transfer also tests whether the remaining members can work without the old leader. For example, the leader
//! orders-0 is about to restart, so leadership moves to orders-1. If orders-2 does not follow orders-1 within 10 s,
//! those two may be unable to reach each other. The run then returns leadership to orders-0, and fails without
//! stopping it.

use std::time::Duration;

use futures::future::join_all;

use super::{
    Halt, Run, World,
    until::{Deadline, PollOutcome, Probe, SOON, halt_unless_retryable, wait_timeout_error},
};
use crate::{
    clients::etcd::Change,
    value::{
        member::{Id, Member, MemberProblem, Membership, Role, Status},
        message::message,
    },
};

/// How long a voter may take to recognize a new leader. A new leader sends its first heartbeat immediately.
const FOLLOW_TIMEOUT: Duration = Duration::from_secs(10);

/// The member that is about to stop.
pub(super) struct Stopping<'a> {
    /// `None` if the member does not belong to this stack.
    pub ordinal: Option<usize>,
    pub name: &'a str,
    pub id: Id,
}

impl<W: World> Run<'_, W> {
    /// Moves leadership away from `stopping`, and waits until its followers follow the new leader. `candidates` lists
    /// the ordinals of possible new leaders in order of preference. Does nothing if another member is already the
    /// leader.
    pub(super) async fn transfer_leadership(
        &mut self,
        stopping: &Stopping<'_>,
        candidates: &[usize],
    ) -> Result<(), Halt> {
        let mut followers = None;
        let moved = self.poll_until_done(Deadline::Refusals, SOON, async |run| {
            let membership = run.wait_for_member_list_excluding(stopping.ordinal).await?;
            let leader = run.status_of_last_voter().await.map(|status| status.leader);
            let reason = match leader {
                Ok(leader) if leader == stopping.id => {
                    if followers.is_none() {
                        followers = Some(run.followers_of(stopping, &membership).await);
                    }
                    let reason = run.request_transfer(stopping, &membership, candidates).await?;
                    if run.has_new_leader(followers.as_deref().unwrap_or_default()).await {
                        return Ok(Probe::Done(()));
                    }
                    reason
                }
                Ok(Id(0)) => "the cluster has no leader".to_owned(),
                Ok(_) => return Ok(Probe::Done(())),
                Err(failure) => failure.to_string(),
            };
            let waiting_for = format!("a member other than {} to become the leader: {reason}", stopping.name);
            run.report_waiting_for(waiting_for.clone());
            Ok(Probe::NotYet(waiting_for))
        });
        moved.await?.or_halt(|waiting_for| wait_timeout_error(self.rejection_timeout(), &waiting_for))?;
        self.wait_for_followers(stopping, &followers.unwrap_or_default()).await
    }

    /// Returns the ordinals of the other voters that report `stopping` as their leader.
    async fn followers_of(&self, stopping: &Stopping<'_>, membership: &Membership) -> Vec<usize> {
        let others =
            self.voter_ordinals(membership).into_iter().filter(|ordinal| Some(*ordinal) != stopping.ordinal);
        let statuses = self.read_statuses(&others.collect::<Vec<_>>()).await.into_iter();
        statuses.filter(|(_, status)| status.leader == stopping.id).map(|(ordinal, _)| ordinal).collect()
    }

    /// Queries these members concurrently, and returns the ordinal and status of each one that responds.
    pub(super) async fn read_statuses(&self, ordinals: &[usize]) -> Vec<(usize, Status)> {
        let asked =
            ordinals.iter().map(async |ordinal| Some((*ordinal, self.world.status(*ordinal).await.ok()?)));
        join_all(asked).await.into_iter().flatten().collect()
    }

    /// Returns true if one of the former followers reports itself as the leader. We query all of them, because any
    /// single voter might be cut off from the new leader.
    async fn has_new_leader(&self, followers: &[usize]) -> bool {
        self.read_statuses(followers).await.iter().any(|(_, status)| status.leader == status.member_id)
    }

    /// Waits until every former follower of `stopping` follows the new leader, which proves that the new leader is
    /// reachable. On a timeout, tries to return leadership to `stopping` and then fails.
    async fn wait_for_followers(&mut self, stopping: &Stopping<'_>, followers: &[usize]) -> Result<(), Halt> {
        let followed = self.poll_until_done(Deadline::After(FOLLOW_TIMEOUT), SOON, async |run| {
            let statuses = run.read_statuses(followers).await;
            let leader = statuses.iter().find(|(_, status)| status.leader == status.member_id);
            let follows = |ordinal: &usize| {
                let follower = statuses.iter().find(|(answering, _)| answering == ordinal);
                follower
                    .zip(leader)
                    .is_some_and(|((_, follower), (_, leader))| follower.leader == leader.member_id)
            };
            let Some(straggler) = followers.iter().find(|ordinal| !follows(ordinal)) else {
                return Ok(Probe::Done(()));
            };
            run.report_waiting_for(format!("{} to follow the new leader", run.names.member(*straggler)));
            Ok(Probe::NotYet((*straggler, leader.map(|(ordinal, _)| *ordinal))))
        });
        let PollOutcome::TimedOut((straggler, leader)) = followed.await? else { return Ok(()) };
        let name = stopping.name;
        let straggler = self.names.member(straggler);
        let mut details = vec![format!("{name} was not stopped")];
        if let Some(leader) = leader {
            let is_leader_again =
                halt_unless_retryable(self.world.change(leader, &Change::MoveLeader(stopping.id)).await)?
                    .has_succeeded();
            if is_leader_again {
                details.push(format!("{name} is the leader again"));
            }
            details.push(format!(
                "help: check {straggler}, and the network between it and {}",
                self.names.member(leader)
            ));
        }
        let reason = format!(
            "the other members may lose quorum without {name}: {straggler} did not follow the new leader \
             within {} s",
            FOLLOW_TIMEOUT.as_secs()
        );
        Err(Halt::with_details(reason, details))
    }

    /// Asks the leader, `stopping`, to transfer leadership to the first eligible member in `candidates`. Returns a
    /// progress message, which says that the transfer has started or why it has not. Fails if the leader does not
    /// belong to this stack.
    async fn request_transfer(
        &mut self,
        stopping: &Stopping<'_>,
        membership: &Membership,
        candidates: &[usize],
    ) -> Result<String, Halt> {
        let Some(leader) = stopping.ordinal else {
            return Err(Halt::because(message!(
                "{name} is the leader and does not belong to this stack: transfer leadership with `etcdctl \
                 move-leader` first",
                name = stopping.name
            )));
        };
        let Some((successor, id)) =
            self.choose_next_leader(leader, stopping.id, membership, candidates).await
        else {
            return Ok("no other voter is healthy and has caught up".to_owned());
        };
        let refused = halt_unless_retryable(self.world.change(leader, &Change::MoveLeader(id)).await)?
            .reason_to_retry();
        // After an accepted request, the other voters still need a moment to learn of the new leader.
        Ok(refused.unwrap_or_else(|| {
            format!("leadership is being transferred to {}", self.names.member(successor))
        }))
    }

    /// Returns the ordinal and ID of the first member in `candidates` that is ready to lead. It must be a healthy
    /// voter that has caught up and has no alarm except NOSPACE. Returns `None` if there is no such member, or if the
    /// leader's status or the alarms cannot be read.
    async fn choose_next_leader(
        &mut self,
        leader: usize,
        leader_id: Id,
        membership: &Membership,
        candidates: &[usize],
    ) -> Option<(usize, Id)> {
        let commit_index = self.world.status(leader).await.ok()?.raft_index;
        let alarms = self.read_active_alarms().await.ok()?;
        let has_alarm = |id: Id| alarms.iter().any(|alarm| alarm.member_id == id && !alarm.is_of_space());
        for ordinal in candidates {
            let can_lead = |member: &&Member| {
                member.role == Role::Voter && member.id != leader_id && !has_alarm(member.id)
            };
            let Some(member) = membership.at(&self.names.peer_url(*ordinal)).filter(can_lead) else {
                continue;
            };
            let Ok(status) = self.wait_until_applied(*ordinal, commit_index).await else { continue };
            if MemberProblem::from_status(&status, membership, member.id, leader_id, commit_index).is_none() {
                return Some((*ordinal, member.id));
            }
        }
        None
    }
}
