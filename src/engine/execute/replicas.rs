//! Checks that changing the StatefulSet's replica count is safe.
//!
//! The StatefulSet controller knows nothing about etcd: it stops the highest ordinals and starts any missing pods. So
//! we only scale down after the members have been removed from etcd. We only scale up for a new cluster's first
//! member, for members in etcd's member list, and for members that are known to have existed.
//!
//! Users and other controllers can also scale the StatefulSet. A step never overwrites a replica count that the plan
//! did not expect. An unexpected count also makes a guard repair stop waiting.
//!
//! For example, a step lowers the replicas from 5 to 4. It goes ahead if etcd no longer lists `orders-4`. It halts
//! if etcd still lists that member, or if someone has scaled to 3 meanwhile.

use std::ops::Range;

use super::{Halt, Run, World, until::Retryable};
use crate::{
    plan::Precondition,
    value::{
        member::Membership,
        object::{Kind, Object},
        quantity::count,
    },
    world::{observed::journal, rules::pvcs::PvcProblem},
};

impl<W: World> Run<'_, W> {
    /// Fails if applying `body` would stop or start a pod unsafely. `live` is the current object, if it exists.
    /// Objects other than StatefulSets always pass.
    pub(super) async fn require_safe_replica_change(
        &mut self,
        body: &Object,
        live: Option<&Object>,
    ) -> Result<(), Halt> {
        if let Some(live) = live {
            self.require_planned_replicas(live)?;
        }
        if let (None, Some(wanted)) = (live, replicas(body))
            && self.journal.cluster_id.is_some()
        {
            self.require_no_member_beyond_replicas(wanted).await?;
        }
        let current = live.and_then(replicas).unwrap_or(0);
        match replicas(body) {
            Some(wanted) if wanted < current => self.check_scale_down(wanted, current).await,
            Some(wanted) if wanted > current => self.check_scale_up(current, wanted).await,
            _ => Ok(()),
        }
    }

    /// Narrows the step's `Replicas` precondition to the count that was just applied. If the old count reappears,
    /// someone else has set it.
    pub(super) fn narrow_replica_precondition(&mut self, applied: &Object) {
        for precondition in &mut self.preconditions {
            if let (Precondition::Replicas { one_of }, Some(set)) = (precondition, replicas(applied)) {
                *one_of = vec![set];
            }
        }
    }

    /// Fails a guard repair if someone else has scaled the StatefulSet, because the repair may be waiting for a pod
    /// that will never be created. Does nothing in a user's run, or if the StatefulSet cannot be read.
    pub(super) async fn fail_if_scaled(&self) -> Result<(), Halt> {
        if self.planned_replicas().is_none()
            || !self.journal.run.as_ref().is_some_and(journal::RunRecord::is_repair)
        {
            return Ok(());
        }
        let live = self.world.object(&self.names.stateful_set()).await;
        live.found().map_or(Ok(()), |live| self.require_planned_replicas(live))
    }

    /// Returns the replica counts that the current step allows, or `None` if it has no `Replicas` precondition.
    fn planned_replicas(&self) -> Option<&[usize]> {
        self.preconditions.iter().find_map(|precondition| match precondition {
            Precondition::Replicas { one_of } => Some(one_of.as_slice()),
            _ => None,
        })
    }

    /// Fails if the live StatefulSet has a number of replicas that the current step does not allow.
    fn require_planned_replicas(&self, live: &Object) -> Result<(), Halt> {
        match replicas(live).zip(self.planned_replicas()) {
            Some((current, planned)) if !planned.contains(&current) => Err(Halt::because(format!(
                "someone has scaled `{}` to {} during this step",
                live.key,
                count(current, "replica")
            ))),
            _ => Ok(()),
        }
    }

    /// Fails if etcd still lists a member whose pod would be stopped.
    async fn check_scale_down(&mut self, wanted: usize, current: usize) -> Result<(), Halt> {
        let membership = self.wait_for_member_list().await?;
        let listed = |ordinal: &usize| membership.at(&self.names.peer_url(*ordinal)).is_some();
        match (wanted..current).find(listed) {
            None => Ok(()),
            Some(ordinal) => Err(Halt::because(format!(
                "`{}` now has {} and cannot be scaled down to {wanted}, because etcd still lists {} as a member",
                self.names.stateful_set(),
                count(current, "replica"),
                self.names.member(ordinal)
            ))),
        }
    }

    /// Fails if a pod would be started for a member that etcd does not list. The first pod of a new cluster is
    /// exempt.
    ///
    /// While pods are missing, there may be no quorum to confirm the member list. In that case, we accept members
    /// known from the journal or their PVCs, and otherwise use one voter's local member list. That list may be
    /// outdated, but a member that has since been removed cannot rejoin anyway.
    async fn check_scale_up(&mut self, current: usize, wanted: usize) -> Result<(), Halt> {
        if (current, wanted) == (0, 1) && self.journal.cluster_id.is_none() {
            return Ok(());
        }
        let membership = match self.try_read_member_list(None).await? {
            Retryable::Succeeded(membership) => membership,
            Retryable::TryAgain(_) if self.are_known_members(current..wanted).await? => return Ok(()),
            Retryable::TryAgain(_) => match self.local_member_list().await {
                Some(membership) => membership,
                None => self.wait_for_member_list().await?,
            },
        };
        let unlisted = |ordinal: &usize| membership.at(&self.names.peer_url(*ordinal)).is_none();
        for ordinal in (current..wanted).filter(unlisted) {
            // A pod that has outlived its StatefulSet is only adopted, not started.
            if current > 0 || self.pod(ordinal).await?.is_none_or(|pod| pod.terminating) {
                return Err(Halt::because(format!(
                    "`{}` cannot be scaled up to {}, because etcd does not list {} as a member",
                    self.names.stateful_set(),
                    count(wanted, "replica"),
                    self.names.member(ordinal)
                )));
            }
        }
        Ok(())
    }

    /// Returns the local member list of the first recorded voter that responds with our cluster ID. The list is not
    /// confirmed by a quorum.
    async fn local_member_list(&mut self) -> Option<Membership> {
        for ordinal in self.recorded_ordinals() {
            if let Ok(membership) = self.world.members_applied(ordinal).await
                && Some(membership.cluster_id) == self.journal.cluster_id
            {
                return Some(membership);
            }
        }
        None
    }

    /// Returns true if the PVCs or the journal show that every ordinal in the range has been a member.
    ///
    /// A member that has lost its PVC still counts, because a pod without data just waits. The step's preconditions
    /// check the PVCs that are required. A PVC that may hold other data is only accepted if the plan expects the
    /// member's data to be missing, as with `--replace` or `--restore previous`.
    async fn are_known_members(&mut self, ordinals: Range<usize>) -> Result<bool, Halt> {
        for ordinal in ordinals.clone() {
            // If the journal was deleted, the PVC of a higher ordinal implies that this ordinal was a member too.
            let is_member = self.journal.members.contains_key(&self.names.member(ordinal))
                || self.journal.members.is_empty() && ordinal + 1 < ordinals.end;
            let is_replaced = self
                .journal
                .unfinished()
                .is_some_and(|run| run.resolved_intent.replace.contains_key(&self.names.member(ordinal)));
            match self.why_pvc_not_trusted(ordinal).await? {
                None => {}
                Some(PvcProblem::Absent) if is_member => {}
                Some(PvcProblem::Another | PvcProblem::Unrecorded)
                    if is_member && (is_replaced || self.journal.is_restoring_previous()) => {}
                Some(_) => return Ok(false),
            }
        }
        Ok(true)
    }
}

/// The replicas of a StatefulSet; `None` for any other object, or if they are not set.
fn replicas(object: &Object) -> Option<usize> {
    if object.key.kind == Kind::StatefulSet { object.replicas() } else { None }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::{engine::execute::fake::Fake, plan::Expects};

    #[test]
    fn replicas_that_have_changed_since_the_step_began_are_not_overwritten() {
        let fake = Fake::of(5);
        let set = |replicas: usize| json!({ "metadata": { "uid": "set" }, "spec": { "replicas": replicas } });
        fake.state().set = set(3);
        let wanted = Object { key: fake.names.stateful_set(), body: set(5) };
        let applied = fake.run(async |run| {
            run.preconditions = vec![Precondition::Replicas { one_of: vec![5] }];
            run.apply(&wanted, &Expects::Uid("set".to_owned()), &[], &[]).await
        });
        let Err(Halt::Stopped { reason, .. }) = applied else { panic!("{applied:?}") };
        assert_eq!(
            reason.text(),
            format!("someone has scaled `{}` to 3 replicas during this step", wanted.key)
        );
    }
}
