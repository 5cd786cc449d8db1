//! Tells a pod that cannot start from one that is only slow, and decides how long a run waits for such a pod.
//!
//! A pod only counts as failing while Kubernetes reports an error for it. A pod that is pulling its image, waiting for
//! its disk, loading its database or catching up has no error, however long it takes. Some errors show only in
//! Events, so if those cannot be read, a pod that has not started by the step's timeout counts as failing. So does a
//! running member that has not answered by that timeout, while all others do.

use std::{collections::BTreeSet, time::Duration};

use jiff::Timestamp;

use crate::{
    value::reason::{Phase, Reason},
    world::observed::{Event, Pod},
};

/// How long a pod may keep failing before a run gives up. This leaves time for the rollback within Helm's default
/// timeout of five minutes.
const FAILING_LIMIT: Duration = Duration::from_secs(180);

/// How long etcd must run after a crash before its member counts as steady.
pub(crate) const STEADY_TIME: Duration = Duration::from_secs(60);

/// How long an Event shows that an error persists. The kubelet retries a mount at least every 122 s.
const EVENT_LIFETIME: Duration = Duration::from_secs(150);

/// Why a pod cannot start.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StartFailure {
    /// The API server refuses to create the pod.
    Refused,
    /// No node accepts the pod.
    Unschedulable,
    /// A volume refers to a Secret, ConfigMap or PVC that does not exist, or to a key that it lacks.
    MissingObject,
    /// The kubelet cannot create the container, usually because it cannot get the image.
    NoContainer,
    /// The process has exited.
    Crashes,
    /// The pod is missing or has not started, and the Events that would say why cannot be read. It may only be slow.
    Unexplained,
}

impl StartFailure {
    /// Returns the pod's current failure, given its warning Events. A crash that shows lost data does not count,
    /// because no template can fix it.
    pub fn of(pod: &Pod, events: &[Event]) -> Option<Self> {
        if pod.ready || pod.terminating {
            return None;
        }
        let Some(problem) = &pod.problem else {
            let is_missing = has_never_started(pod) && events.iter().any(reports_missing_volume_source);
            return is_missing.then_some(StartFailure::MissingObject);
        };
        match problem.reason {
            Reason::Unschedulable if reports_missing_pvc(&problem.message) => {
                Some(StartFailure::MissingObject)
            }
            Reason::Unschedulable => Some(StartFailure::Unschedulable),
            // A controller holds the pod back on purpose, or the scheduler is about to try again.
            Reason::SchedulingGated | Reason::SchedulerError => None,
            _ if problem.shows_data_loss() => None,
            _ if problem.exit_code.is_some() => Some(StartFailure::Crashes),
            // The states of a normal start are never a `PodProblem`, so any other reason is an error.
            _ => Some(StartFailure::NoContainer),
        }
    }
}

/// Whether the kubelet cannot mount a Secret or a ConfigMap, because the object or one of its keys does not exist.
fn reports_missing_volume_source(event: &Event) -> bool {
    let message = &event.message;
    let names_source = message.contains("secret \"") || message.contains("configmap \"");
    let is_missing = names_source && message.contains("\" not found");
    event.reason == Reason::FailedMount && (is_missing || message.contains("references non-existent"))
}

fn reports_missing_pvc(message: &str) -> bool {
    message.contains("persistentvolumeclaim \"") && message.contains("\" not found")
}

/// How a member fares with a pod that was created during the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Start {
    /// The pod serves, or shows no error.
    Steady,
    /// etcd has crashed, and it is too early to say whether it will crash again.
    Unsteady,
    /// The pod cannot start, or etcd is down after crashing for at least the second time.
    Failing(StartFailure),
}

impl Start {
    /// Judges a member by its pod, or `None` if it has no pod, and by the warning Events about that pod.
    pub fn of(pod: Option<&Pod>, events: &[Event], now: Timestamp) -> Self {
        let is_within =
            |at: Timestamp, time: Duration| at.duration_until(now).as_secs_f64() < time.as_secs_f64();
        let is_current = |event: &&Event| event.at.is_none_or(|at| is_within(at, EVENT_LIFETIME));
        let events = Vec::from_iter(events.iter().filter(is_current).cloned());
        let Some(pod) = pod else {
            let is_refused = events.iter().any(|event| event.reason == Reason::FailedCreate);
            return if is_refused { Start::Failing(StartFailure::Refused) } else { Start::Steady };
        };
        let restarted_at = pod.last_exit.as_ref().and_then(|exit| exit.restarted_at).or(pod.exited_at);
        let may_crash_again = !pod.ready || restarted_at.is_some_and(|at| is_within(at, STEADY_TIME));
        let has_lost_data = pod.problem.as_ref().is_some_and(|problem| problem.shows_data_loss());
        match StartFailure::of(pod, &events) {
            Some(StartFailure::Crashes) if pod.restarts == 0 => Start::Unsteady,
            Some(failure) => Start::Failing(failure),
            None if pod.restarts > 0 && may_crash_again && !pod.terminating && !has_lost_data => {
                Start::Unsteady
            }
            None => Start::Steady,
        }
    }
}

/// Whether etcd is known not to have run in this pod.
pub(crate) fn has_never_started(pod: &Pod) -> bool {
    pod.phase == Phase::Pending && pod.restarts == 0 && pod.last_exit.is_none()
}

/// The terms on which a run rolls back its pod template.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RollbackTerms {
    /// The ControllerRevision of the template before the run.
    pub previous_revision: String,
    /// The UIDs of the pods before the run. These pods may have even older templates.
    pub previous_pods: BTreeSet<String>,
    /// How many of the plan's steps a rollback can follow.
    pub steps: usize,
    /// Whether the new template has another version of etcd, which must not have opened the data.
    pub changes_version: bool,
    /// Whether an autoscaler may add a node for an unschedulable pod.
    pub has_autoscaler: bool,
}

impl RollbackTerms {
    /// Whether the pod was created from a template of this run. The run need not have deleted the previous pod.
    pub fn has_new_template(&self, pod: &Pod) -> bool {
        !self.previous_pods.contains(&pod.uid) && pod.revision.as_ref() != Some(&self.previous_revision)
    }

    /// Whether a new version of etcd may have opened the data in this pod, which rules out a rollback.
    pub fn has_run_new_version(&self, pod: &Pod) -> bool {
        self.changes_version && self.has_new_template(pod) && !has_never_started(pod)
    }

    /// Returns how long this failure may last, or `None` if only the step's timeout applies.
    pub fn limit(&self, failure: StartFailure) -> Option<Duration> {
        match failure {
            StartFailure::Unschedulable if self.has_autoscaler => None,
            StartFailure::Unexplained => None,
            _ => Some(FAILING_LIMIT),
        }
    }
}

#[cfg(test)]
mod tests {
    use jiff::SignedDuration;

    use super::*;
    use crate::world::observed::PodProblem;

    const NOW: Timestamp = Timestamp::constant(1_800_000_000, 0);

    fn pending() -> Pod {
        Pod { phase: "Pending".into(), ..Pod::default() }
    }

    fn pod_problem(reason: &str, message: &str, exit_code: Option<i64>) -> Option<PodProblem> {
        Some(PodProblem { reason: reason.into(), message: message.to_owned(), log_tail: None, exit_code })
    }

    fn seconds_ago(seconds: i64) -> Option<Timestamp> {
        Some(NOW - SignedDuration::from_secs(seconds))
    }

    #[test]
    fn missing_volume_source_is_a_failure_but_a_slow_disk_is_not() {
        let judge = |reason: &str, message: &str, age: i64| {
            let reason = reason.into();
            let event = Event { pvc: None, reason, message: message.to_owned(), at: seconds_ago(age) };
            Start::of(Some(&pending()), &[event], NOW)
        };
        for message in [
            "MountVolume.SetUp failed for volume \"x\" : secret \"nope\" not found",
            "MountVolume.SetUp failed for volume \"x\" : configmap \"nope\" not found",
            "MountVolume.SetUp failed for volume \"x\" : [secret \"a\" not found, configmap \"b\" not found]",
            "MountVolume.SetUp failed for volume \"x\" : references non-existent secret key: nope",
        ] {
            assert_eq!(judge("FailedMount", message, 100), Start::Failing(StartFailure::MissingObject));
            assert_eq!(judge("FailedMount", message, 200), Start::Steady);
        }
        for (reason, message) in [
            ("FailedMount", "Unable to attach or mount volumes: timed out waiting for the condition"),
            ("FailedMount", "MountVolume.SetUp failed for volume \"x\" : secret \"x\" is forbidden"),
            ("FailedAttachVolume", "Multi-Attach error for volume \"pvc-1\""),
        ] {
            assert_eq!(judge(reason, message, 0), Start::Steady);
        }
    }

    #[test]
    fn every_error_of_the_kubelet_and_the_scheduler_is_a_failure() {
        let failure = |reason: &str, message: &str| {
            StartFailure::of(&Pod { problem: pod_problem(reason, message, None), ..pending() }, &[])
        };
        for reason in
            ["ImageInspectError", "ErrImagePull", "RegistryUnavailable", "CreateContainerConfigError"]
        {
            assert_eq!(failure(reason, ""), Some(StartFailure::NoContainer), "{reason}");
        }
        let no_pvc = "0/3 nodes are available: persistentvolumeclaim \"nope\" not found.";
        assert_eq!(failure("Unschedulable", no_pvc), Some(StartFailure::MissingObject));
        assert_eq!(failure("SchedulingGated", ""), None);
    }

    #[test]
    fn new_version_has_only_run_in_a_new_pod_that_has_started() {
        let terms = |changes_version| RollbackTerms {
            previous_revision: "old".to_owned(),
            previous_pods: BTreeSet::new(),
            steps: 1,
            changes_version,
            has_autoscaler: false,
        };
        let crashed = Pod { restarts: 1, ..pending() };
        assert!(terms(true).has_run_new_version(&crashed));
        assert!(!terms(true).has_run_new_version(&pending()));
        assert!(!terms(false).has_run_new_version(&crashed));
    }

    #[test]
    fn ready_pod_is_unsteady_for_a_minute_after_a_crash() {
        let running = Pod { phase: "Running".into(), ready: true, ..Pod::default() };
        let judge = |pod: Pod| Start::of(Some(&pod), &[], NOW);
        assert_eq!(judge(running.clone()), Start::Steady);
        assert_eq!(
            judge(Pod { restarts: 2, exited_at: seconds_ago(59), ..running.clone() }),
            Start::Unsteady
        );
        assert_eq!(judge(Pod { restarts: 2, exited_at: seconds_ago(60), ..running.clone() }), Start::Steady);
        let crashed = Pod { ready: false, problem: pod_problem("OOMKilled", "", Some(137)), ..running };
        assert_eq!(judge(crashed.clone()), Start::Unsteady);
        assert_eq!(judge(Pod { restarts: 1, ..crashed }), Start::Failing(StartFailure::Crashes));
    }
}
