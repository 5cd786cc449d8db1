//! Tells the user, after a failed or interrupted run, which members are down and whether the cluster is unavailable.
//!
//! `rules::outage` works out from the steps whether an outage is certain or only possible. If the outage is not
//! certain, we query the members.
//!
//! For example, a restore that fails after stopping the members always leaves the cluster down, so the report says
//! how to roll back. If a run is aborted while the only member's pod is being recreated, the report just notes that
//! Kubernetes will start the member again.

use super::{Run, World};
use crate::{
    desired::ORDINALS,
    plan::{Action, Plan, Step},
    report::{Event, RecoveryHint},
    value::reason::Reason,
    world::{
        observed::{Lookup, Pod, PodProblem},
        rules::outage::{ExistingData, Outage, infer_outage},
    },
};

impl<W: World> Run<'_, W> {
    /// Reports members that are restarting or cannot pull their image, and emits `Event::ClusterDown` if the cluster
    /// is down. `done` is the number of completed steps.
    ///
    /// After a failed restore, the suggested rollback is `--abandon` if the members still use their old data
    /// directory. If this restore or an earlier restore has switched directories, the suggestion is
    /// `--restore previous`. For other runs, the only suggestion is to revert a wrong image.
    pub(super) async fn report_outage(&mut self, plan: &Plan, done: usize) {
        let instead_of =
            plan.resolved_intent.restore.as_ref().and_then(|restored| restored.instead_of.as_deref());
        let acted = self.has_begun.then_some(self.acted.len());
        let step = if self.has_begun { plan.steps.get(done) } else { None };
        let returning = match step {
            Some(step) if self.stop.is_immediate() => self.recovering_member_notes(step).await,
            _ => Vec::new(),
        };
        let is_temporary = !returning.is_empty() && instead_of.is_none();
        let image_advice =
            if step.is_some() && !is_temporary { self.image_pull_advice().await } else { None };
        let lacks_image = image_advice.is_some();
        for text in returning.into_iter().chain(image_advice) {
            self.note(text);
        }
        let data = if instead_of.is_some() { ExistingData::Replaced } else { ExistingData::Kept };
        match infer_outage(&plan.steps, done, acted, data) {
            Some(Outage::Certain) => {}
            Some(Outage::Possible) if !is_temporary && self.has_no_quorum().await => {}
            Some(Outage::Possible) | None => return,
        }
        let active = self.active_data_dir();
        let has_left_served_data = self.volumes.record.served.directories_other_than(active).next().is_some();
        let has_switched = self.journal.data_dir.is_some() && instead_of != Some(active);
        let recovery_hint = match instead_of {
            None => lacks_image.then_some(RecoveryHint::Revert),
            // `--restore previous` would resume this run.
            Some(_) if has_switched && plan.resolved_intent.is_rebuild() => None,
            Some(_) if has_switched || has_left_served_data => {
                self.journal.previous().map(|_| RecoveryHint::Previous)
            }
            Some(_) => Some(RecoveryHint::Abandon),
        };
        (self.events)(Event::ClusterDown { recovery_hint });
    }

    /// Returns a note for each member that `step` has taken out of service and that will recover by itself.
    async fn recovering_member_notes(&self, step: &Step) -> Vec<String> {
        let mut notes = Vec::new();
        for (index, action) in step.actions.iter().enumerate() {
            let restarted = match action {
                Action::Restart { ordinal, .. } => std::slice::from_ref(ordinal),
                Action::RestartTogether { ordinals } => ordinals.as_slice(),
                Action::Defragment { ordinal, name, .. } if self.world.status(*ordinal).await.is_err() => {
                    notes.push(format!(
                        "{name} may still be defragmenting, and is unavailable until it finishes"
                    ));
                    continue;
                }
                _ => continue,
            };
            for ordinal in restarted {
                if self.is_restarting(*ordinal, self.acted.contains(&index)).await {
                    let name = self.names.member(*ordinal);
                    notes.push(format!("{name} is restarting: Kubernetes starts it again by itself"));
                }
            }
        }
        notes
    }

    /// Returns true if the member's pod is being recreated and shows no errors. Being not Ready only counts as
    /// restarting if this run deleted the previous pod (`is_deleted`).
    async fn is_restarting(&self, ordinal: usize, is_deleted: bool) -> bool {
        match self.world.pod(ordinal).await {
            Lookup::Found(pod) => pod.terminating || is_deleted && !pod.ready && pod.problem.is_none(),
            Lookup::Absent => !self
                .world
                .events(ordinal)
                .await
                .unwrap_or_default()
                .iter()
                .any(|event| event.reason == Reason::FailedCreate),
            Lookup::Failed(_) => false,
        }
    }

    /// Returns advice for the first pod, if any, that cannot pull its image.
    async fn image_pull_advice(&self) -> Option<String> {
        let pods = futures::future::join_all((0..ORDINALS).map(|ordinal| self.world.pod(ordinal))).await;
        let pod = pods
            .iter()
            .filter_map(Lookup::found)
            .find(|pod| pod.problem.as_ref().is_some_and(PodProblem::is_of_image))?;
        Some(format!(
            "{} cannot pull its image. If the stack file or a shared file names the wrong image, \
             correct or revert that file before you apply again",
            pod.name
        ))
    }

    /// Returns true if no member appears to be serving clients. Returns false if the StatefulSet cannot be read,
    /// because unresponsive members prove nothing while the API server is unreachable too.
    async fn has_no_quorum(&self) -> bool {
        self.world.object(&self.names.stateful_set()).await.found().is_some()
            && !self.might_be_serving().await
    }

    /// Returns true if the cluster may be serving clients: either a quorum confirms the member list, or a member that
    /// we cannot connect to has a Ready pod.
    ///
    /// A Ready pod does not count if its member has failed to publish itself, because that member's client port is
    /// still closed.
    pub(super) async fn might_be_serving(&self) -> bool {
        let serves = async |via| {
            let is_ready = |pod: &Pod| pod.ready && !pod.terminating;
            self.world.members(via).await.is_ok()
                || self.world.status(via).await.is_err()
                    && self.world.pod(via).await.found().is_some_and(is_ready)
                    && !self.world.evidence(via, None).await.is_unpublished
        };
        futures::future::join_all((0..ORDINALS).map(serves)).await.contains(&true)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::execute::fake::{Fake, pod_error};

    #[test]
    fn pod_is_reported_as_restarting_only_if_it_has_no_errors() {
        let fake = Fake::of(1);
        let step = Step::new("restart", vec![Action::RestartTogether { ordinals: vec![0] }]);
        struct PodState {
            terminating: bool,
        }
        #[derive(Clone, Copy, Debug, PartialEq)]
        struct Reported {
            notes: usize,
            has_advice: bool,
        }
        let report_for = |PodState { terminating }, reason: Option<&str>| {
            if let Some(pod) = fake.state().pods.get_mut(&0) {
                pod.ready = false;
                pod.terminating = terminating;
                pod.problem = reason.map(pod_error);
            }
            fake.run(async |run| {
                run.acted.push(0);
                Reported {
                    notes: run.recovering_member_notes(&step).await.len(),
                    has_advice: run.image_pull_advice().await.is_some(),
                }
            })
        };
        assert_eq!(
            [
                report_for(PodState { terminating: true }, None),
                report_for(PodState { terminating: false }, None)
            ],
            [Reported { notes: 1, has_advice: false }; 2]
        );
        assert_eq!(
            report_for(PodState { terminating: false }, Some("CrashLoopBackOff")),
            Reported { notes: 0, has_advice: false }
        );
        for reason in ["ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName"] {
            assert_eq!(
                report_for(PodState { terminating: false }, Some(reason)),
                Reported { notes: 0, has_advice: true },
                "{reason}"
            );
        }
    }
}
