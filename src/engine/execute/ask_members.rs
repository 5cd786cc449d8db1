//! Asks members. The member list comes from any voter that answers, and the one that
//! answered last is asked first, so a dead member costs only one timeout.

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
    /// A member's status, once it answers.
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

    /// A member's status once it has applied an entry, or its last status
    /// if it took too long. Voters are asked side by side, so this short wait is not one of the run.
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

    /// The ordinals that vote.
    pub(super) fn voters(&self, membership: &Membership) -> Vec<usize> {
        let voters = membership.members.iter().filter(|member| member.role == Role::Voter);
        voters.filter_map(|member| self.names.ordinal(member)).collect()
    }

    /// The member list, from whichever voter answers.
    pub(super) async fn list(&mut self) -> Result<Membership, Halt> {
        self.list_but(None).await
    }

    /// The member list, but not from a member that is about to be removed.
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

    /// Asks every member once. Returns the first one's reason if none has an answer.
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

    /// The member that answered last, then those in the journal, then all others.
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

    /// One member's list. A learner is not asked for it.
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

    /// Asks another voter first from now on. Each one judges a change to the member list by its own
    /// connections, and after a peer has restarted, it may consider that one lost for good.
    pub(super) fn ask_another(&mut self, membership: &Membership, going: Option<usize>, refusals: usize) {
        let mut voters = self.voters(membership);
        voters.retain(|ordinal| Some(*ordinal) != going);
        voters.sort_unstable();
        self.answered = voters.into_iter().cycle().nth(refusals);
    }

    /// A voter that answers.
    pub(super) async fn via(&mut self) -> Result<usize, Halt> {
        self.list().await?;
        self.answered.ok_or_else(|| Halt::because("etcd lists no voters that belong to this stack"))
    }
}

/// Why a member did not answer; ends the run if it must not continue.
fn reason_or_halt<T>(failure: Failure) -> Result<Result<T, String>, Halt> {
    match failure {
        Failure::LockLost(_) | Failure::Stale(_) => Err(failure.into()),
        failure => Ok(Err(failure.to_string())),
    }
}
