//! Adds a learner, and decides when it is safe to promote the learner to a voter.
//!
//! A voter counts towards the quorum, so promoting a learner that is dead or cut off weakens the cluster. A learner
//! has *caught up* if it is at most `MAX_LAG` entries behind the leader. It is *connected* if it also applies an entry
//! that the run writes afterwards.
//!
//! For example, the leader is at entry 5000 and orders-3 has applied 4950, so orders-3 has caught up. The run then
//! writes entry 5001. If orders-3 applies that entry within 2 s, it is promoted. Otherwise the run retries until the
//! step times out.

use std::time::Duration;

use super::{
    Halt, Run, World,
    until::{Deadline, PollOutcome, Probe, Retryable, SECOND, halt_unless_retryable},
};
use crate::{
    clients::etcd::Change,
    value::member::{Id, KEEPS_UP, Member, Membership, Role, Status},
    world::observed::PodProblem,
};

/// A learner that applies no Raft entries for this long is considered stuck.
const STALL_TIMEOUT: Duration = Duration::from_secs(5 * 60);
/// How many entries a learner may lag by and still count as caught up. Some lag is normal while clients write.
const MAX_LAG: u64 = 100;

impl<W: World> Run<'_, W> {
    /// Adds a learner, unless etcd already lists its peer URL. After a transient error, retries through the next
    /// voter.
    pub(super) async fn add_learner(&mut self, name: &str, peer_url: &str) -> Result<(), Halt> {
        let mut refusals = 0;
        let added = self.poll_until_done(Deadline::Refusals, SECOND, async |run| {
            let membership = run.wait_for_member_list().await?;
            if membership.at(peer_url).is_some() {
                return Ok(Probe::Done(()));
            }
            run.cancel_hidden_downgrade(&membership).await?;
            let via = run.find_responsive_voter().await?;
            // Even if this request succeeds, the next iteration confirms it by reading the member list.
            let response = run.world.change(via, &Change::AddLearner(peer_url.to_owned())).await;
            let Retryable::TryAgain(reason) = halt_unless_retryable(response)? else {
                return Ok(Probe::Again);
            };
            run.report_waiting_for(format!("etcd to add {name}: {reason}"));
            refusals += 1;
            run.select_next_voter(&membership, None, refusals);
            Ok(Probe::NotYet(reason))
        });
        added.await?.or_halt(|reason| Halt::because(format!("etcd could not add {name}: {reason}")))
    }

    /// Promotes a learner once it has caught up and has shown that it is connected. etcd's own check is not enough:
    /// etcd would promote a learner that caught up and then died. Does nothing if the member is a voter already.
    pub(super) async fn promote_learner(
        &mut self,
        ordinal: usize,
        name: &str,
        peer_url: &str,
    ) -> Result<(), Halt> {
        let promoted = self.poll_until_done(Deadline::Step, SECOND, async |run| {
            let membership = run.wait_for_member_list().await?;
            let Some(member) = membership.at(peer_url) else {
                return Err(Halt::because(format!("etcd no longer lists {name}")));
            };
            if member.role == Role::Voter {
                return Ok(Probe::Done(()));
            }
            run.wait_until_caught_up(ordinal, name, &membership).await?;
            match run.why_not_connected(ordinal, member).await? {
                Some(reason) => run.report_waiting_for(format!("{name} to connect: {reason}")),
                None => match run.request_promotion(member.id, &membership).await? {
                    Some(reason) => run.report_waiting_for(format!("etcd to promote {name}: {reason}")),
                    None => return Ok(Probe::Again),
                },
            }
            Ok(Probe::NotYet(format!("could not confirm that {name} is connected and has caught up")))
        });
        let PollOutcome::TimedOut(reason) = promoted.await? else { return Ok(()) };
        Err(self.diagnose_timeout(ordinal, reason).await)
    }

    /// Fails if a joining member has already started, but then lost its data when its pod was recreated. Such a member
    /// can never start again under its ID, so there is no point in waiting. Only stacks without volumes are affected.
    ///
    /// A member that has never started also exits for lack of data if it reads the bootstrap list too early. So that
    /// crash only counts once etcd lists the member's name.
    pub(super) async fn fail_if_joiner_lost_data(&mut self, ordinal: usize) -> Result<(), Halt> {
        if !self.names.data_in_pods {
            return Ok(());
        }
        let read_loss = async |run: &Self| {
            let pod = run.world.pod(ordinal).await;
            pod.found().and_then(|pod| pod.problem.clone()).filter(PodProblem::shows_data_loss)
        };
        let Some(loss) = read_loss(self).await else { return Ok(()) };
        let name = self.names.member(ordinal);
        let peer_url = self.names.peer_url(ordinal);
        let membership = self.try_read_member_list(Some(ordinal)).await?.response();
        let listed = membership.as_ref().and_then(|list| list.at(&peer_url));
        if listed.is_none_or(|member| member.name.is_empty() && !loss.shows_lost_entries()) {
            return Ok(());
        }
        // The pod's status can still show an earlier crash just after the member has started, so check again.
        self.pause(2 * SECOND).await?;
        if self.world.status(ordinal).await.is_err() && read_loss(self).await.is_some() {
            return Err(Halt::because(format!("{name} lost its pod, and therefore its data, while joining")));
        }
        Ok(())
    }

    /// Asks etcd to promote a learner. Returns `None` on success, or the error message if a retry may help.
    ///
    /// The request goes to the leader. A follower would forward the request without the user name from our
    /// certificate, and with auth enabled the leader would reject it. See
    /// <https://github.com/etcd-io/etcd/issues/20757>.
    async fn request_promotion(&mut self, id: Id, membership: &Membership) -> Result<Option<String>, Halt> {
        let voter = self.find_responsive_voter().await?;
        let status = self.wait_for_status(voter).await?;
        let via = self.leader_ordinal(membership, &status)?;
        Ok(halt_unless_retryable(self.world.change(via, &Change::Promote(id)).await)?.reason_to_retry())
    }

    /// Waits until the learner is at most `MAX_LAG` entries behind the leader. The wait continues for as long as the
    /// learner makes progress, and fails once it has applied nothing for `STALL_TIMEOUT`.
    async fn wait_until_caught_up(
        &mut self,
        ordinal: usize,
        name: &str,
        membership: &Membership,
    ) -> Result<(), Halt> {
        let mut highest_applied = 0;
        let caught_up = self.poll_until_done(Deadline::After(STALL_TIMEOUT), SECOND, async |run| {
            let learner = run.wait_for_status(ordinal).await?;
            let leader = run.wait_for_status(run.leader_ordinal(membership, &learner)?).await?;
            let applied = learner.raft_applied_index;
            let leader_index = leader.raft_index;
            if applied >= leader_index.saturating_sub(MAX_LAG) {
                return Ok(Probe::Done(()));
            }
            run.report_waiting_for(format!("{name} to catch up: entry {applied} of {leader_index}"));
            let has_advanced = applied > highest_applied;
            highest_applied = highest_applied.max(applied);
            Ok(if has_advanced { Probe::Progress(leader_index) } else { Probe::NotYet(leader_index) })
        });
        let PollOutcome::TimedOut(leader_index) = caught_up.await? else { return Ok(()) };
        let reason = format!(
            "{name} has made no progress for {} s: it is stuck at Raft entry {highest_applied} of {leader_index}",
            STALL_TIMEOUT.as_secs()
        );
        Err(self.diagnose_timeout(ordinal, reason).await)
    }

    /// Returns the ordinal of the leader reported in `status`. If there is no leader, or it is not part of this stack,
    /// falls back to the voter that responded last.
    fn leader_ordinal(&self, membership: &Membership, status: &Status) -> Result<usize, Halt> {
        let leader = membership.members.iter().find(|member| member.id == status.leader);
        let ordinal = leader.and_then(|member| self.names.ordinal(member));
        ordinal
            .or(self.answered)
            .ok_or_else(|| Halt::because("etcd lists no voters that belong to this stack"))
    }

    /// Writes a Raft entry and checks that the learner applies it, because the learner's status alone does not prove
    /// that it is connected. Returns `None` on success, or the reason why the check failed.
    async fn why_not_connected(&mut self, ordinal: usize, member: &Member) -> Result<Option<String>, Halt> {
        let via = self.find_responsive_voter().await?;
        if let Retryable::TryAgain(reason) =
            halt_unless_retryable(self.world.change(via, &Change::WriteEntry).await)?
        {
            return Ok(Some(reason));
        }
        let index = match self.world.status(via).await {
            Ok(status) => status.raft_index,
            Err(failure) => return Ok(Some(failure.to_string())),
        };
        Ok(match self.wait_until_applied(ordinal, index).await {
            Ok(status) if status.member_id != member.id => {
                Some(format!("it reports a different member ID: {}", status.member_id))
            }
            Ok(status) if status.raft_applied_index >= index => None,
            Ok(_) => Some(format!("it did not apply Raft entry {index} within {} s", KEEPS_UP.as_secs())),
            Err(failure) => Some(failure.to_string()),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::execute::fake::{Fake, id};

    /// Returns a cluster of two voters and a learner, which has ordinal 2.
    fn cluster_with_learner() -> Fake {
        let fake = Fake::of(3);
        fake.state().membership.as_mut().unwrap().members[2].role = Role::Learner;
        fake.state().statuses.get_mut(&2).unwrap().role = Role::Learner;
        fake
    }

    fn promote(fake: &Fake) -> Result<(), Halt> {
        let name = fake.names.member(2);
        let url = fake.names.peer_url(2);
        fake.run(async |run| run.promote_learner(2, &name, &url).await)
    }

    #[test]
    fn adding_a_learner_tries_the_next_voter_after_a_rejection() {
        let fake = Fake::of(3);
        fake.state().refusing.extend([0, 1]);
        let url = fake.names.peer_url(3);
        fake.run(async |run| run.add_learner("orders-3", &url).await).unwrap();
        assert_eq!(fake.state().log, [format!("add {url}")]);
    }

    #[test]
    fn learner_is_promoted_after_it_applies_a_new_entry() {
        let fake = cluster_with_learner();
        assert!(promote(&fake).is_ok());
        assert_eq!(fake.state().log, [format!("promote {}", id(2))]);
    }

    #[test]
    fn promotion_request_is_sent_to_the_leader() {
        let fake = cluster_with_learner();
        fake.state().statuses.values_mut().for_each(|status| status.leader = id(1));
        fake.state().refusing.insert(0);
        assert!(promote(&fake).is_ok());
    }

    #[test]
    fn partitioned_learner_is_not_promoted_even_if_caught_up() {
        let fake = cluster_with_learner();
        fake.state().partitioned.insert(2);
        let Err(Halt::Stopped { reason, .. }) = promote(&fake) else { panic!("it was promoted") };
        assert_eq!(reason.text(), "could not confirm that orders-2 is connected and has caught up");
        assert!(fake.state().log.is_empty());
    }
}
