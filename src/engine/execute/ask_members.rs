//! Queries etcd members for their status and for the member list.
//!
//! Any voter can provide the member list. The voter that responded last is tried first, so a dead member costs only
//! one timeout.

use std::time::Duration;

use super::{
    Failure, Halt, Run, World,
    until::{Deadline, HALF_A_SECOND, PollOutcome, Probe, Retryable, SECOND, halt_unless_retryable},
};
use crate::{
    desired::ORDINALS,
    value::member::{KEEPS_UP, Membership, Role, Status},
};

impl<W: World> Run<'_, W> {
    /// Waits until a member responds, and returns its status. If the step times out, fails with diagnostics.
    pub(super) async fn wait_for_status(&mut self, ordinal: usize) -> Result<Status, Halt> {
        let name = self.names.member(ordinal);
        let mut since = self.world.now();
        let response = self.poll_until_done(Deadline::Step, HALF_A_SECOND, async |run| {
            let reason = match halt_unless_retryable(run.world.status(ordinal).await)? {
                Retryable::Succeeded(status) => return Ok(Probe::Done(status)),
                Retryable::TryAgain(reason) => reason,
            };
            run.fail_if_joiner_lost_data(ordinal).await?;
            run.unblock_starting_member(ordinal, &mut since).await?;
            run.report_waiting_for(format!("{name} to answer: {reason}"));
            Ok(Probe::NotYet(reason))
        });
        match response.await? {
            PollOutcome::Done(status) => Ok(status),
            PollOutcome::TimedOut(reason) => {
                Err(self.diagnose_timeout(ordinal, format!("{name} does not answer: {reason}")).await)
            }
        }
    }

    /// Waits up to `KEEPS_UP` for a member to apply the Raft entry `entry`, and returns its latest status. A timeout
    /// is not an error, so the caller must check the applied index.
    ///
    /// This runs for several voters concurrently, so it cannot use `poll_until_done`, which needs `&mut self`.
    pub(super) async fn wait_until_applied(&self, ordinal: usize, entry: u64) -> Result<Status, Failure> {
        let began = self.world.now();
        loop {
            let status = self.world.status(ordinal).await?;
            if status.raft_applied_index >= entry || self.has_elapsed(began, KEEPS_UP) {
                return Ok(status);
            }
            self.world.sleep(Duration::from_millis(100)).await;
        }
    }

    /// Returns the ordinals of the voters in the member list, skipping any that do not belong to this stack.
    pub(super) fn voter_ordinals(&self, membership: &Membership) -> Vec<usize> {
        let voters = membership.members.iter().filter(|member| member.role == Role::Voter);
        voters.filter_map(|member| self.names.ordinal(member)).collect()
    }

    /// Waits until a voter returns the member list.
    pub(super) async fn wait_for_member_list(&mut self) -> Result<Membership, Halt> {
        self.wait_for_member_list_excluding(None).await
    }

    /// Waits until a voter other than `excluded` returns the member list. Use this to avoid a member that is about to
    /// be stopped or removed.
    pub(super) async fn wait_for_member_list_excluding(
        &mut self,
        excluded: Option<usize>,
    ) -> Result<Membership, Halt> {
        let listed = self.poll_until_done(Deadline::Step, SECOND, async |run| {
            match run.try_read_member_list(excluded).await? {
                Retryable::Succeeded(membership) => Ok(Probe::Done(membership)),
                Retryable::TryAgain(reason) => {
                    run.report_waiting_for(format!("a voter to answer: {reason}"));
                    Ok(Probe::NotYet(reason))
                }
            }
        });
        listed
            .await?
            .or_halt(|reason| Halt::because(format!("no voter answers, or there is no quorum: {reason}")))
    }

    /// Tries each member except `excluded` once, until a voter returns the member list, and remembers that voter for
    /// later requests. If every member fails, the `Retryable` holds the first error message.
    pub(super) async fn try_read_member_list(
        &mut self,
        excluded: Option<usize>,
    ) -> Result<Retryable<Membership>, Halt> {
        let mut reason = None;
        for ordinal in self.ordinals_in_query_order().into_iter().filter(|ordinal| Some(*ordinal) != excluded)
        {
            self.world.hold_lock().await?;
            match self.member_list_from(ordinal).await? {
                Retryable::Succeeded(membership) => {
                    self.answered = Some(ordinal);
                    return Ok(Retryable::Succeeded(membership));
                }
                Retryable::TryAgain(failed) => {
                    reason.get_or_insert(failed);
                }
            }
        }
        self.answered = None;
        Ok(Retryable::TryAgain(reason.unwrap_or_else(|| "no members are known".to_owned())))
    }

    /// Returns all ordinals in the order to query them: the voter that responded last, then the members in the
    /// journal, then the rest.
    pub(super) fn ordinals_in_query_order(&self) -> Vec<usize> {
        let mut ordinals: Vec<usize> = Vec::new();
        for ordinal in self.answered.into_iter().chain(self.recorded_ordinals()).chain(0..ORDINALS) {
            if !ordinals.contains(&ordinal) {
                ordinals.push(ordinal);
            }
        }
        ordinals
    }

    /// Reads the member list from one member. The `Retryable` holds the reason if the request fails, or if the member
    /// is a learner or belongs to a different cluster than the journal records.
    async fn member_list_from(&mut self, ordinal: usize) -> Result<Retryable<Membership>, Halt> {
        if self.answered != Some(ordinal) {
            match self.world.status(ordinal).await {
                Ok(status) if status.role == Role::Voter => {}
                Ok(_) => {
                    return Ok(Retryable::TryAgain(format!("{} is a learner", self.names.member(ordinal))));
                }
                Err(failure) => return retry_unless_lock_lost_or_stale(failure),
            }
        }
        let membership = match self.world.members(ordinal).await {
            Ok(membership) => membership,
            Err(failure) => return retry_unless_lock_lost_or_stale(failure),
        };
        Ok(match self.journal.cluster_id {
            Some(id) if id != membership.cluster_id => Retryable::TryAgain(format!(
                "{} belongs to cluster {}, not to {id}",
                self.names.member(ordinal),
                membership.cluster_id
            )),
            _ => Retryable::Succeeded(membership),
        })
    }

    /// Selects the next voter to send a membership change to, in round-robin order. `refusals` is how many times etcd
    /// has rejected the change so far.
    ///
    /// Another voter may accept the change, because each voter checks it against its own peer connections. After a
    /// peer restarts, a voter can go on treating that peer as disconnected indefinitely.
    pub(super) fn select_next_voter(
        &mut self,
        membership: &Membership,
        excluded: Option<usize>,
        refusals: usize,
    ) {
        let mut voters = self.voter_ordinals(membership);
        voters.retain(|ordinal| Some(*ordinal) != excluded);
        voters.sort_unstable();
        self.answered = voters.into_iter().cycle().nth(refusals);
    }

    /// Returns the ordinal of the voter that last returned the member list. Fails if there is none.
    pub(super) fn last_voter(&self) -> Result<usize, Failure> {
        self.answered.ok_or_else(|| Failure::NotNow("no voter answers".to_owned()))
    }

    /// Reads the status of the voter that last returned the member list.
    pub(super) async fn status_of_last_voter(&self) -> Result<Status, Failure> {
        self.world.status(self.last_voter()?).await
    }

    /// Returns the ordinal of a voter to send a request to, after checking that it can return the member list.
    pub(super) async fn find_responsive_voter(&mut self) -> Result<usize, Halt> {
        self.wait_for_member_list().await?;
        self.answered.ok_or_else(|| Halt::because("etcd lists no voters that belong to this stack"))
    }
}

/// Converts a failed request into an error message, so that the caller can try the next member. A lost lock or a stale
/// object halts the run instead.
fn retry_unless_lock_lost_or_stale<T>(failure: Failure) -> Result<Retryable<T>, Halt> {
    match failure {
        Failure::LockLost(_) | Failure::Stale(_) => Err(failure.into()),
        failure => Ok(Retryable::TryAgain(failure.to_string())),
    }
}
