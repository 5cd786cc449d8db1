//! Chooses the order of restarts when one step restarts several members that are down.
//!
//! Some of those members may recover by themselves, for example between two out-of-memory kills. A recovered member
//! counts towards the quorum, so it is restarted after the others.
//!
//! For example, a step restarts `orders-1` and `orders-2`, which were both down. `orders-1` serves again when the
//! step begins. So `orders-2` restarts first, and `orders-1` only once `orders-2` is back.

use super::{Halt, Run, World};
use crate::plan::{Precondition, Step};

/// Whether the step restarts several members in an order that the run chooses. Such a step has a `MayRestart`
/// precondition, an action and a wait for each member, at the same index.
pub(super) fn has_reorderable_restarts(step: &Step) -> bool {
    let restarts = step.actions.len();
    restarts > 1
        && step.before.len() == restarts
        && step.after.len() == restarts
        && step.before.iter().all(|precondition| matches!(precondition, Precondition::MayRestart { .. }))
}

impl<W: World> Run<'_, W> {
    /// Returns the index of the first remaining restart whose precondition currently holds.
    ///
    /// If no restart can go ahead, waits for the restarted members to recover, and then for the first remaining
    /// restart's precondition. `awaited` collects the indices of completed waits. These must not be repeated, because
    /// a second wait would expect the member's new pod to be deleted too.
    pub(super) async fn next_restart(
        &mut self,
        step: &Step,
        awaited: &mut Vec<usize>,
    ) -> Result<usize, Halt> {
        let remaining: Vec<usize> =
            (0..step.actions.len()).filter(|index| !self.acted.contains(index)).collect();
        for index in &remaining {
            let precondition = &step.before[*index];
            // A member whose pod was just deleted can still look healthy, so the health check is unreliable after the
            // first restart. From then on, skip members that have recovered.
            if (self.acted.is_empty() || !self.has_recovered(precondition).await)
                && self.is_healthy_enough_now(precondition).await?
            {
                return Ok(*index);
            }
        }
        for index in self.acted.clone() {
            if !awaited.contains(&index) {
                self.wait(&step.after[index]).await?;
                awaited.push(index);
            }
        }
        self.require_precondition(&step.before[remaining[0]]).await?;
        Ok(remaining[0])
    }

    /// Returns true if the member named in `precondition` has a Ready pod. Always returns false for a member that is
    /// being restarted because it is unreachable.
    async fn has_recovered(&self, precondition: &Precondition) -> bool {
        let Precondition::MayRestart { ordinal, unreachable: false, .. } = precondition else { return false };
        self.world.pod(*ordinal).await.found().is_some_and(|pod| pod.ready)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        engine::execute::fake::Fake,
        plan::{Action, RestartReason, Wait},
    };

    #[test]
    fn recovered_member_restarts_after_members_that_are_still_down() {
        let fake = Fake::of(3);
        fake.state().statuses.remove(&2);
        fake.state().pods.get_mut(&2).unwrap().ready = false;
        let restart = |ordinal: usize| Action::Restart {
            ordinal,
            name: fake.names.member(ordinal),
            pod_uid: format!("pod-{ordinal}"),
            why: RestartReason::Asked,
            hand_over: Vec::new(),
        };
        let step = Step {
            before: [1, 2]
                .map(|ordinal| Precondition::MayRestart { ordinal, full: false, unreachable: false })
                .into(),
            after: [1, 2].map(|ordinal| Wait::Back { ordinals: vec![ordinal] }).into(),
            ..Step::new("restart", [1, 2].map(restart).into())
        };
        // The fake never recreates a deleted pod, so orders-1 must be left running.
        assert!(fake.run(async |run| run.execute_step(&step, &[]).await).is_err());
        assert_eq!(fake.state().log, ["delete orders-2"]);
    }

    /// Builds a step that restarts three members whose pods have already been recreated.
    fn restart_all_step(fake: &Fake) -> Step {
        let mut before = Vec::new();
        let mut actions = Vec::new();
        let mut after = Vec::new();
        for ordinal in 0..3 {
            let name = fake.names.member(ordinal);
            let pod_uid = format!("old-{ordinal}");
            let peer_url = fake.names.peer_url(ordinal);
            let why = RestartReason::Asked;
            before.push(Precondition::MayRestart { ordinal, full: false, unreachable: false });
            after.push(Wait::Restarted { ordinal, peer_url, pod_uid: pod_uid.clone() });
            actions.push(Action::Restart { ordinal, name, pod_uid, why, hand_over: Vec::new() });
        }
        Step { before, after, ..Step::new("restart", actions) }
    }

    #[test]
    fn completed_restart_waits_are_not_repeated() {
        let fake = Fake::of(3);
        let ended = fake.run(async |run| run.execute_step(&restart_all_step(&fake), &[]).await);
        assert!(ended.is_ok(), "{ended:?}");
    }

    #[test]
    fn each_member_is_checked_just_before_its_own_restart() {
        let fake = Fake::of(3);
        fake.state().pods.get_mut(&2).unwrap().finalizers.push("example.com/hold".into());
        let steps = [restart_all_step(&fake)];
        let stops = crate::plan::stops::stops_of_first_step(&fake.names, &steps);
        let (ended, acted) =
            fake.run(async |run| (run.execute_step(&steps[0], &stops).await, run.acted.clone()));
        assert!(format!("{ended:?}").contains("example.com/hold"), "{ended:?}");
        assert_eq!(acted, [0, 1]);
    }
}
