//! Asks etcd's members for their status and for the member list.
//!
//! The member list comes from any voter that answers. The voter that answered last is asked first, so a dead member
//! costs only one timeout.

use std::time::Duration;

use super::{
    Failure, Halt, Run, World,
    until::{Deadline, HALF_A_SECOND, Probe, SECOND, or_later},
};
use crate::{
    desired::ORDINALS,
    value::member::{KEEPS_UP, Membership, Role, Status},
};

impl<W: World> Run<'_, W> {
    /// Waits until a member answers, and returns its status. Fails with a diagnosis when the step's time is over.
    pub(super) async fn answer(&mut self, ordinal: usize) -> Result<Status, Halt> {
        let (name, mut since) = (self.names.member(ordinal), self.world.now());
        let answer = self.until(Deadline::Step, HALF_A_SECOND, async |run| {
            let reason = match or_later(run.world.status(ordinal).await)? {
                Ok(status) => return Ok(Probe::Done(status)),
                Err(reason) => reason,
            };
            run.fail_if_lost_again(ordinal).await?;
            run.nudge(ordinal, &mut since).await?;
            run.say(format!("{name} to answer: {reason}"));
            Ok(Probe::NotYet(reason))
        });
        match answer.await? {
            Ok(status) => Ok(status),
            Err(reason) => Err(self.gave_up(ordinal, format!("{name} does not answer: {reason}")).await),
        }
    }

    /// A member's status once it has applied this entry, or its last status after `KEEPS_UP`: the caller must check
    /// which it is. Several voters are asked concurrently, so this short wait cannot use `until`, which needs the
    /// run for itself.
    pub(super) async fn applying(&self, ordinal: usize, entry: u64) -> Result<Status, Failure> {
        let began = self.world.now();
        loop {
            let status = self.world.status(ordinal).await?;
            if status.raft_applied_index >= entry || self.passed(began, KEEPS_UP) {
                return Ok(status);
            }
            self.world.sleep(Duration::from_millis(100)).await;
        }
    }

    /// The ordinals of the listed voters. A voter that does not belong to this stack is left out.
    pub(super) fn voters(&self, membership: &Membership) -> Vec<usize> {
        let voters = membership.members.iter().filter(|member| member.role == Role::Voter);
        voters.filter_map(|member| self.names.ordinal(member)).collect()
    }

    /// The member list, from whichever voter answers.
    pub(super) async fn list(&mut self) -> Result<Membership, Halt> {
        self.list_but(None).await
    }

    /// Waits until a voter returns the member list. `going` is a member that is about to stop or be removed, and is
    /// not asked.
    pub(super) async fn list_but(&mut self, going: Option<usize>) -> Result<Membership, Halt> {
        let listed = self.until(Deadline::Step, SECOND, async |run| match run.try_list(going).await? {
            Ok(membership) => Ok(Probe::Done(membership)),
            Err(reason) => {
                run.say(format!("a voter to answer: {reason}"));
                Ok(Probe::NotYet(reason))
            }
        });
        listed
            .await?
            .map_err(|reason| Halt::because(format!("no voter answers, or there is no quorum: {reason}")))
    }

    /// Asks the members in turn, each once and `going` not at all, until a voter returns the member list. That
    /// voter is remembered in `answered`. If no voter does, the inner error is the reason of the first member
    /// asked.
    pub(super) async fn try_list(
        &mut self,
        going: Option<usize>,
    ) -> Result<Result<Membership, String>, Halt> {
        let mut reason = None;
        for ordinal in self.asking_order().into_iter().filter(|ordinal| Some(*ordinal) != going) {
            self.world.hold_lock().await?;
            match self.list_of(ordinal).await? {
                Ok(membership) => {
                    self.answered = Some(ordinal);
                    return Ok(Ok(membership));
                }
                Err(failed) => {
                    reason.get_or_insert(failed);
                }
            }
        }
        self.answered = None;
        Ok(Err(reason.unwrap_or_else(|| "no members are known".to_owned())))
    }

    /// Every ordinal, in the order in which to ask: the voter that answered last, then the members in the journal,
    /// then all others.
    pub(super) fn asking_order(&self) -> Vec<usize> {
        let recorded = self.journal.members.keys().filter_map(|name| self.names.ordinal_named(name));
        let mut ordinals: Vec<usize> = Vec::new();
        for ordinal in self.answered.into_iter().chain(recorded).chain(0..ORDINALS) {
            if !ordinals.contains(&ordinal) {
                ordinals.push(ordinal);
            }
        }
        ordinals
    }

    /// The member list from one member, or the reason why that member has no usable list. A learner is not asked
    /// for the list. The list of another cluster than the recorded cluster is rejected, so that no decision rests
    /// on it.
    async fn list_of(&mut self, ordinal: usize) -> Result<Result<Membership, String>, Halt> {
        if self.answered != Some(ordinal) {
            match self.world.status(ordinal).await {
                Ok(status) if status.role == Role::Voter => {}
                Ok(_) => return Ok(Err(format!("{} is a learner", self.names.member(ordinal)))),
                Err(failure) => return reason_or_halt(failure),
            }
        }
        let membership = match self.world.members(ordinal).await {
            Ok(membership) => membership,
            Err(failure) => return reason_or_halt(failure),
        };
        Ok(match self.journal.cluster_id {
            Some(id) if id != membership.cluster_id => Err(format!(
                "{} belongs to cluster {}, not to {id}",
                self.names.member(ordinal),
                membership.cluster_id
            )),
            _ => Ok(membership),
        })
    }

    /// Picks the voter to ask first from now on: the voters take turns as `refusals` grows. Each voter judges a
    /// change to the member list by its own connections, and after a peer has restarted, a voter may consider that
    /// peer lost for good.
    pub(super) fn ask_another(&mut self, membership: &Membership, going: Option<usize>, refusals: usize) {
        let mut voters = self.voters(membership);
        voters.retain(|ordinal| Some(*ordinal) != going);
        voters.sort_unstable();
        self.answered = voters.into_iter().cycle().nth(refusals);
    }

    /// The ordinal of a voter that has just returned the member list, and through which a request can be sent.
    pub(super) async fn via(&mut self) -> Result<usize, Halt> {
        self.list().await?;
        self.answered.ok_or_else(|| Halt::because("etcd lists no voters that belong to this stack"))
    }
}

/// Turns a member's failure into a reason, so that the next member can be asked. A lost lock or a stale object ends
/// the run instead.
fn reason_or_halt<T>(failure: Failure) -> Result<Result<T, String>, Halt> {
    match failure {
        Failure::LockLost(_) | Failure::Stale(_) => Err(failure.into()),
        failure => Ok(Err(failure.to_string())),
    }
}
