//! When the number of replicas may change.
//!
//! The StatefulSet's controller stops the highest ordinals first and starts whatever is
//! missing, and it knows nothing about etcd. So pods are only removed once etcd does not
//! list their members, and only added for members that etcd lists or that existed before:
//! the first member, and those whose claims still exist.
//!
//! Others scale too. A step that was planned for some replicas overwrites no other value, and a
//! repair does not go on waiting once there is one.

use std::ops::Range;

use super::{Halt, Run, World};
use crate::{
    plan::Precondition,
    value::{
        member::Membership,
        object::{Kind, Object},
        quantity::count,
    },
    world::{observed::journal, rules::claims::Doubt},
};

impl<W: World> Run<'_, W> {
    /// Checks a body against the live object, just before it is applied.
    pub(super) async fn replicas_may_change(
        &mut self,
        body: &Object,
        live: Option<&Object>,
    ) -> Result<(), Halt> {
        live.map_or(Ok(()), |live| self.require_planned_replicas(live))?;
        if let (None, Some(wanted)) = (live, replicas(body))
            && self.journal.cluster_id.is_some()
        {
            self.require_no_member_above(wanted).await?;
        }
        let current = live.and_then(replicas).unwrap_or(0);
        match replicas(body) {
            Some(wanted) if wanted < current => self.check_scale_down(wanted, current).await,
            Some(wanted) if wanted > current => self.check_scale_up(current, wanted).await,
            _ => Ok(()),
        }
    }

    /// Notes that a body was applied: the earlier replicas would be someone else's from now on.
    pub(super) fn expect_replicas_of(&mut self, applied: &Object) {
        for precondition in &mut self.preconditions {
            if let (Precondition::Replicas { one_of }, Some(set)) = (precondition, replicas(applied)) {
                *one_of = vec![set];
            }
        }
    }

    /// Ends a repair if someone else has scaled: it may be waiting for a pod that will never come.
    pub(super) async fn fail_if_scaled(&self) -> Result<(), Halt> {
        if self.planned_replicas().is_none()
            || !self.journal.run.as_ref().is_some_and(journal::Run::is_repair)
        {
            return Ok(());
        }
        let live = self.world.object(&self.names.stateful_set()).await;
        live.found().map_or(Ok(()), |live| self.require_planned_replicas(live))
    }

    fn planned_replicas(&self) -> Option<&[usize]> {
        self.preconditions.iter().find_map(|precondition| match precondition {
            Precondition::Replicas { one_of } => Some(one_of.as_slice()),
            _ => None,
        })
    }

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

    async fn check_scale_down(&mut self, wanted: usize, current: usize) -> Result<(), Halt> {
        let membership = self.list().await?;
        let listed = |ordinal: &usize| membership.at(&self.names.peer_url(*ordinal)).is_some();
        match (wanted..current).find(listed) {
            None => Ok(()),
            Some(ordinal) => Err(Halt::because(format!(
                "`{}` now has {} and the step would set {wanted}, but etcd still lists {}",
                self.names.stateful_set(),
                count(current, "replica"),
                self.names.member(ordinal)
            ))),
        }
    }

    /// The member list decides. Without the missing pods, there may be no quorum to
    /// confirm it. Then the journal decides, or the list that a recorded voter has
    /// applied: a pod whose member was removed since cannot rejoin anyway.
    async fn check_scale_up(&mut self, current: usize, wanted: usize) -> Result<(), Halt> {
        if (current, wanted) == (0, 1) && self.journal.cluster_id.is_none() {
            return Ok(());
        }
        let membership = match self.try_list(None).await? {
            Ok(membership) => membership,
            Err(_) if self.are_recorded(current..wanted).await? => return Ok(()),
            Err(_) => match self.applied_list().await {
                Some(membership) => membership,
                None => self.list().await?,
            },
        };
        let unlisted = |ordinal: &usize| membership.at(&self.names.peer_url(*ordinal)).is_none();
        for ordinal in (current..wanted).filter(unlisted) {
            // A pod that has outlived its StatefulSet is only adopted.
            if current > 0 || self.pod(ordinal).await?.is_none_or(|pod| pod.terminating) {
                return Err(Halt::because(format!(
                    "`{}` would have {}, but etcd does not list {}",
                    self.names.stateful_set(),
                    count(wanted, "replica"),
                    self.names.member(ordinal)
                )));
            }
        }
        Ok(())
    }

    /// The list of the first recorded voter that answers.
    async fn applied_list(&mut self) -> Option<Membership> {
        let recorded = self.journal.members.keys().filter_map(|name| self.names.ordinal_named(name));
        for ordinal in recorded.collect::<Vec<_>>() {
            if let Ok(membership) = self.world.members_applied(ordinal).await
                && Some(membership.cluster_id) == self.journal.cluster_id
            {
                return Some(membership);
            }
        }
        None
    }

    /// One that has lost its claim since waits without data: the step's preconditions say which claims
    /// are needed.
    async fn are_recorded(&mut self, ordinals: Range<usize>) -> Result<bool, Halt> {
        for ordinal in ordinals.clone() {
            // If the journal was deleted, a higher ordinal's claim shows that there was such a member.
            let is_member = self.journal.members.contains_key(&self.names.member(ordinal))
                || self.journal.members.is_empty() && ordinal + 1 < ordinals.end;
            match self.doubt_about_claim(ordinal).await? {
                None => {}
                Some(Doubt::Absent) if is_member => {}
                Some(_) => return Ok(false),
            }
        }
        Ok(true)
    }
}

fn replicas(object: &Object) -> Option<usize> {
    let set = Some(object).filter(|object| object.key.kind == Kind::StatefulSet)?;
    set.replicas()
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
        assert_eq!(reason, format!("someone has scaled `{}` to 3 replicas during this step", wanted.key));
    }
}
