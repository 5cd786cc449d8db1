//! Restarts members by deleting their pods, so that they pick up the current template or bootstrap list. Checks first
//! that the restart is still needed and that the member's data will survive it.
//!
//! Pods are identified by UID, so that a resumed run does not restart a member twice. For example, a plan restarts
//! `orders-1`, whose pod has the UID `u1`. If the UID has changed by then, the member has already restarted. If the
//! UID is still `u1` but the PVC is terminating, the run fails, because deleting the pod would let the PVC be deleted.

use serde_json::Value;

use super::{
    Halt, Run, World,
    leadership::Stopping,
    until::{Probe, Retryable, SECOND},
};
use crate::{
    plan::{Command, Precondition, RestartReason},
    value::{member::Role, message::message, reason::Phase},
    world::{observed::Pod, rules::pvcs::PvcProblem},
};

/// The pod template, as the StatefulSet's controller has observed it.
pub(super) struct Template {
    /// Whether the controller has observed the latest change.
    pub settled: bool,
    /// The revision that the controller creates pods from; `None` if it reports none.
    pub revision: Option<String>,
}

impl<W: World> Run<'_, W> {
    /// Restarts one member's pod. Does nothing if the pod has already been recreated, is terminating, or already has
    /// the new template or larger volume that the restart was for.
    ///
    /// Before deleting the pod, transfers leadership to one of the ordinals in `hand_over`, and checks again that the
    /// cluster is healthy and the data is safe.
    pub(super) async fn restart(
        &mut self,
        ordinal: usize,
        name: &str,
        pod_uid: &str,
        why: RestartReason,
        hand_over: &[usize],
    ) -> Result<(), Halt> {
        // A pod that has this revision needs no restart. With `None`, revisions are not compared.
        let template = match why {
            RestartReason::Outdated | RestartReason::NextVersion => {
                self.wait_for_observed_template().await?.revision
            }
            // Wait for the controller, so that the new pod gets the new template. Do not compare revisions, because
            // the restart is due even if the template stays the same.
            RestartReason::Asked | RestartReason::Unreachable => {
                self.wait_for_observed_template().await?;
                None
            }
            RestartReason::Volume | RestartReason::Ca | RestartReason::NoVolume | RestartReason::Refusing => {
                None
            }
        };
        // A pod created by an earlier step still has the old CAs or the old version. So restart the current pod, even
        // if its UID differs from the plan.
        if matches!(why, RestartReason::Ca | RestartReason::NextVersion)
            && let Some(pod) = self.pod(ordinal).await?
        {
            self.replaced.insert(pod_uid.to_owned(), pod.uid);
        }
        let pod_uid = self.replaced.get(pod_uid).map_or(pod_uid, String::as_str).to_owned();
        let is_planned = |pod: &Pod| pod.uid == pod_uid && !pod.terminating;
        let Some(pod) = self.pod(ordinal).await?.filter(is_planned) else { return Ok(()) };
        let grown = why == RestartReason::Volume
            && self.read_member_pvc(ordinal).await?.is_none_or(|pvc| !pvc.waits_for_restart());
        if grown || (template.is_some() && pod.revision == template) {
            self.left_alone.insert(pod.uid);
            return Ok(());
        }
        if !hand_over.is_empty() {
            self.transfer_leadership_if_leader(ordinal, name, &pod, hand_over).await?;
        }
        // The health is checked again just before the deletion, because a member may have restarted since the
        // step's preconditions were checked.
        let is_for_member = |precondition: &&Precondition| matches!(precondition, Precondition::MayRestart { ordinal: checked, .. } if *checked == ordinal);
        let usual = Precondition::MayRestart { ordinal, full: false, unreachable: false };
        let needs_health_check = !matches!(why, RestartReason::Refusing | RestartReason::Unreachable);
        if let Some(precondition) =
            self.preconditions.iter().find(is_for_member).cloned().or(needs_health_check.then_some(usual))
        {
            self.wait_until_healthy_enough(&precondition).await?;
            // A member that keeps crashing can look healthy between two crashes.
            let timeout = self.options.step_timeout;
            if pod.ready && Box::pin(self.wait_for_steady_members(Some(ordinal), timeout)).await? {
                self.wait_until_healthy_enough(&precondition).await?;
            }
        }
        if why != RestartReason::NoVolume {
            self.require_data_survives(ordinal).await?;
        }
        self.disarm_pre_stop_hook(ordinal).await?;
        self.delete(&self.names.pod(ordinal), &pod_uid).await
    }

    /// Restarts all outdated pods among `ordinals` at the same time. Waits until the old pods are gone, because they
    /// may serve clients until then. Leadership is not transferred, since no member would be left to take it.
    pub(super) async fn restart_together(&mut self, ordinals: &[usize]) -> Result<(), Halt> {
        let template = self.wait_for_observed_template().await?.revision;
        let is_old = |pod: &Pod| template.is_none() || pod.revision != template;
        let mut old = Vec::new();
        for ordinal in ordinals {
            old.extend(self.pod(*ordinal).await?.filter(is_old).map(|pod| (*ordinal, pod)));
        }
        // Run all checks first. Failing between two deletions would leave some members closed to clients.
        let running = || old.iter().filter(|(_, pod)| !pod.terminating);
        for (ordinal, _) in running() {
            self.require_data_survives(*ordinal).await?;
            self.disarm_pre_stop_hook(*ordinal).await?;
        }
        for (ordinal, pod) in running() {
            self.delete(&self.names.pod(*ordinal), &pod.uid).await?;
        }
        for (ordinal, pod) in &old {
            self.wait_until_deleted(&self.names.pod(*ordinal), &pod.uid).await?;
        }
        Ok(())
    }

    /// Fails if deleting the pod could lose the member's data: the data is in the pod, or the PVC is missing, unknown
    /// or terminating. A terminating PVC is deleted as soon as its pod is gone.
    pub(super) async fn require_data_survives(&mut self, ordinal: usize) -> Result<(), Halt> {
        let name = self.names.member(ordinal);
        let holds_data = if self.names.data_in_pods {
            self.journal.members.contains_key(&name)
        } else {
            self.pod(ordinal).await?.is_some_and(|pod| pod.mounts_no_pvc)
        };
        if holds_data {
            return Err(Halt::because(format!(
                "{name} keeps its data in its pod, so a restart would delete that data"
            )));
        }
        match self.why_pvc_not_trusted(ordinal).await? {
            None | Some(PvcProblem::Unrecorded) => Ok(()),
            Some(problem) => Err(Halt::because(message!(
                "PVC `{pvc}` {problem}: restarting `{name}` could lose its data. Run {status} for advice",
                pvc = self.names.pvc(ordinal).name,
                problem,
                name,
                status = Command::tool("status"),
            ))),
        }
    }

    /// If the member is the leader, transfers leadership to one of the ordinals in `to`.
    ///
    /// We query the member directly, which also works without a quorum. If its pod is Ready but it does not respond
    /// in five attempts, the run continues without a transfer.
    pub(super) async fn transfer_leadership_if_leader(
        &mut self,
        ordinal: usize,
        name: &str,
        pod: &Pod,
        to: &[usize],
    ) -> Result<(), Halt> {
        for _ in 0..5 {
            match self.world.status(ordinal).await {
                Ok(status) if status.leader == status.member_id && status.role == Role::Voter => {
                    let stopping = Stopping { ordinal: Some(ordinal), name, id: status.member_id };
                    return self.transfer_leadership(&stopping, to).await;
                }
                Err(failure) if pod.ready => {
                    self.report_waiting_for(format!("{name} to report whether it is the leader: {failure}"))
                }
                _ => return Ok(()),
            }
            self.pause(SECOND).await?;
        }
        Ok(())
    }

    /// Waits for the StatefulSet controller to observe the latest change, then returns the template's status.
    pub(super) async fn wait_for_observed_template(&mut self) -> Result<Template, Halt> {
        self.poll_and_report(async |run| {
            let template = run.read_template_status().await?;
            Ok(if template.settled {
                Probe::Done(template)
            } else {
                Probe::NotYet(run.describe_controller_wait())
            })
        })
        .await
    }

    /// Returns the progress message to show while waiting for the StatefulSet controller.
    pub(super) fn describe_controller_wait(&self) -> String {
        format!("the controller to observe the latest version of `{}`", self.names.stateful_set())
    }

    /// Reads the pod template's status without waiting for the controller. Fails if the StatefulSet is gone.
    pub(super) async fn read_template_status(&mut self) -> Result<Template, Halt> {
        let live = self.read_existing_object(&self.names.stateful_set()).await?;
        let number = |pointer: &str| live.body.pointer(pointer).and_then(Value::as_u64).unwrap_or(0);
        Ok(Template {
            settled: number("/status/observedGeneration") >= number("/metadata/generation"),
            revision: live.update_revision().map(str::to_owned),
        })
    }

    /// Deletes the member's pod if it has an outdated template and is not running. If the old template names a bad
    /// image or a missing node, the pod would never start, and nothing else would recreate it.
    pub(super) async fn delete_outdated_pod(&mut self, ordinal: usize) -> Result<(), Halt> {
        let Some(pod) = self.pod(ordinal).await? else { return Ok(()) };
        let is_pending = pod.phase == Phase::Pending && !pod.terminating;
        if is_pending || has_exited(&pod) {
            self.check_current_or_delete_pod(ordinal, &pod).await?;
        }
        Ok(())
    }

    /// Deletes the pod if its template is outdated, and returns `true` if the template is current. If the controller
    /// has not yet observed the latest change, returns `false` without deleting anything.
    pub(super) async fn check_current_or_delete_pod(
        &mut self,
        ordinal: usize,
        pod: &Pod,
    ) -> Result<bool, Halt> {
        let Template { settled, revision } = self.read_template_status().await?;
        let is_outdated = revision.is_some() && pod.revision != revision;
        if settled && is_outdated {
            self.report_waiting_for(format!("{} to start from the new template", pod.name));
            self.delete(&self.names.pod(ordinal), &pod.uid).await?;
        }
        Ok(settled && !is_outdated)
    }

    /// Recreates the pod of a joining member whose process exited after reading an outdated bootstrap list.
    ///
    /// Members that have started before are skipped, because they have data and no longer read the list. A pod that
    /// another tool created without a volume is deleted even if it is running.
    pub(super) async fn restart_joining_member(
        &mut self,
        ordinal: usize,
        name: &str,
        peer_url: &str,
    ) -> Result<(), Halt> {
        // Without a quorum, it is unknown whether the member has ever started. The kubelet retries anyway.
        let Retryable::Succeeded(membership) = self.try_read_member_list(None).await? else { return Ok(()) };
        if !membership.at(peer_url).is_some_and(|member| member.name.is_empty()) {
            return Ok(());
        }
        match self.pod(ordinal).await? {
            // The kubelet's first restart is immediate. A new process might already be joining while the pod's status
            // still shows the old process's exit. Deleting the pod would lose the entries that the process has
            // acknowledged.
            Some(pod) if self.names.data_in_pods && pod.restarts == 0 => Ok(()),
            Some(pod) if has_exited(&pod) || self.is_missing_pvc_mount(&pod) => {
                self.report_waiting_for(format!("{name} to restart, now that it has been added to etcd"));
                self.disarm_pre_stop_hook(ordinal).await?;
                self.delete(&self.names.pod(ordinal), &pod.uid).await
            }
            _ => Ok(()),
        }
    }

    /// Returns true if the pod should mount a PVC but does not. Terminating pods are ignored.
    fn is_missing_pvc_mount(&self, pod: &Pod) -> bool {
        pod.mounts_no_pvc && !pod.terminating && !self.names.data_in_pods
    }
}

/// Returns true if the pod's process has exited and the kubelet has not restarted it yet.
pub(super) fn has_exited(pod: &Pod) -> bool {
    let ended = pod.problem.as_ref().is_some_and(|problem| problem.reason.is_exit());
    ended && !pod.terminating && !pod.ready
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;
    use crate::engine::execute::fake::{Fake, FakeState, pod_error};

    fn restart(fake: &Fake) -> Result<(), Halt> {
        fake.run(async |run| run.restart(1, "orders-1", "pod-1", RestartReason::Asked, &[]).await)
    }

    #[test]
    fn restarting_together_deletes_no_pod_if_a_later_member_would_lose_its_data() {
        let fake = Fake::of(3);
        fake.set_observed_template(2, "closed-to-clients");
        fake.state().pvcs.get_mut(&2).unwrap().terminating = true;
        let ended = fake.run(async |run| run.restart_together(&[0, 1, 2]).await);
        assert_matches!(&ended, Err(Halt::Stopped { reason, .. }) if reason.text().contains("data-orders-2"));
        assert!(fake.state().log.is_empty());
    }

    #[test]
    fn restart_fails_if_it_could_lose_the_members_data() {
        let changes: [fn(&mut FakeState); 4] = [
            |state| state.pods.get_mut(&1).unwrap().mounts_no_pvc = true,
            |state| state.pvcs.get_mut(&1).unwrap().terminating = true,
            |state| drop(state.pvcs.remove(&1)),
            |state| {
                let pvc = state.pvcs.get_mut(&1).unwrap();
                pvc.uid = "other".into();
                pvc.cluster_id = None;
            },
        ];
        for change in changes {
            let fake = Fake::of(3);
            change(&mut fake.state());
            let ended = restart(&fake);
            assert_matches!(ended, Err(Halt::Stopped { .. }));
            assert!(fake.state().log.is_empty());
        }
        let fake = Fake::of(3);
        restart(&fake).unwrap();
        assert_eq!(fake.state().log, ["delete orders-1"]);
    }

    /// A Helm chart's start script can loop forever while its pod reports Ready.
    #[test]
    fn running_pod_of_a_joining_member_is_deleted_if_it_mounts_no_pvc() {
        for (lacks_volume, log) in [(true, vec!["delete orders-1"]), (false, vec![])] {
            let fake = Fake::of(3);
            fake.state().pods.get_mut(&1).unwrap().mounts_no_pvc = lacks_volume;
            fake.state().membership.as_mut().unwrap().members[1].name.clear();
            fake.run(async |run| run.restart_joining_member(1, "orders-1", &run.names.peer_url(1)).await)
                .unwrap();
            assert_eq!(fake.state().log, log);
        }
    }

    #[test]
    fn pod_holding_data_is_not_deleted_before_its_first_container_restart() {
        for (restarts, log) in [(0, vec![]), (1, vec!["delete orders-1"])] {
            let mut fake = Fake::of(3);
            fake.names.data_in_pods = true;
            fake.state().pods.insert(1, Pod { restarts, ..pod(Some("Error")) });
            fake.state().membership.as_mut().unwrap().members[1].name.clear();
            fake.run(async |run| run.restart_joining_member(1, "orders-1", &run.names.peer_url(1)).await)
                .unwrap();
            assert_eq!(fake.state().log, log);
        }
    }

    /// A pod whose image cannot be pulled would never run, and nothing else recreates it.
    #[test]
    fn outdated_pod_is_deleted_if_it_is_not_running() {
        let is_deleted = |phase: &str, problem: Option<&str>, revision: &str| {
            let fake = Fake::of(3);
            fake.set_observed_template(2, "new");
            let changed = Pod { phase: phase.into(), revision: Some(revision.into()), ..pod(problem) };
            fake.state().pods.insert(1, changed);
            fake.run(async |run| run.delete_outdated_pod(1).await).unwrap();
            !fake.state().log.is_empty()
        };
        assert!(is_deleted("Pending", Some("ImagePullBackOff"), "old"));
        assert!(is_deleted("Running", Some("CrashLoopBackOff"), "old"));
        assert!(!is_deleted("Pending", Some("ImagePullBackOff"), "new"));
        assert!(!is_deleted("Running", None, "old"));
    }

    /// Until the controller observes a change, the StatefulSet's status describes the previous template.
    #[test]
    fn restart_waits_for_the_controller_to_observe_the_template() {
        let restart = |why: RestartReason, seen: u64| {
            let fake = Fake::of(3);
            fake.set_observed_template(seen, &format!("revision-{seen}"));
            fake.state().pods.get_mut(&1).unwrap().revision = Some("revision-1".into());
            let ended = fake.run(async |run| run.restart(1, "orders-1", "pod-1", why, &[]).await);
            (ended.is_ok(), fake.state().log.clone())
        };
        for why in [RestartReason::Outdated, RestartReason::Asked] {
            assert_eq!(restart(why, 1), (false, Vec::new()));
            assert_eq!(restart(why, 2), (true, vec!["delete orders-1".to_owned()]));
        }
    }

    fn pod(reason: Option<&str>) -> Pod {
        Pod {
            ready: false,
            restarts: 3,
            problem: reason.map(pod_error),
            ..Fake::of(2).state().pods[&1].clone()
        }
    }

    #[test]
    fn each_restart_rechecks_cluster_health() {
        let fake = Fake::of(3);
        restart(&fake).unwrap();
        let next = fake.run(async |run| run.restart(2, "orders-2", "pod-2", RestartReason::Asked, &[]).await);
        assert_matches!(next, Err(Halt::Stopped { .. }));
        assert_eq!(fake.state().log, ["delete orders-1"]);
    }

    #[test]
    fn running_pending_and_terminating_pods_do_not_count_as_exited() {
        assert!(has_exited(&pod(Some("CrashLoopBackOff"))) && has_exited(&pod(Some("Error"))));
        for runs_or_waits in [None, Some("Unschedulable"), Some("ImagePullBackOff")] {
            assert!(!has_exited(&pod(runs_or_waits)), "{runs_or_waits:?}");
        }
        assert!(!has_exited(&Pod { terminating: true, ..pod(Some("CrashLoopBackOff")) }));
    }
}
