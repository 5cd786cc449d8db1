//! Summarizes what Kubernetes reports about a pod that is not running.

use serde::{Deserialize, Serialize};

use crate::value::{
    crash_log::{self, OsError},
    reason::Reason,
};

/// The exit code of a process that got SIGKILL.
const SIGKILL_EXIT_CODE: i64 = 137;

/// The repositories that etcd's maintainers publish to. New releases appear on `gcr.io` first.
const OFFICIAL_REPOSITORIES: [&str; 2] = ["registry.k8s.io/etcd", "gcr.io/etcd-development/etcd"];

/// Why a pod is not running.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PodProblem {
    /// The reason that Kubernetes reports, such as `CrashLoopBackOff`.
    pub reason: Reason,
    /// The message from Kubernetes or from the process.
    pub message: String,
    /// The tail of the process's output, if it has exited.
    #[serde(rename = "last_words")]
    pub log_tail: Option<String>,
    /// The process's exit code, if it has exited.
    pub exit_code: Option<i64>,
}

impl PodProblem {
    /// Whether the process exceeded its memory limit. The process cannot log such a kill itself.
    pub(crate) fn is_out_of_memory_kill(&self) -> bool {
        self.reason == Reason::OOMKilled || self.message.contains("OOM-killed")
    }

    /// Whether the crash log shows that the member's data is lost.
    pub(crate) fn shows_data_loss(&self) -> bool {
        let loss = self.log_tail.as_deref().and_then(crash_log::loss);
        // If the process was killed, its last log lines may be unrelated to its exit.
        let was_killed = self.is_out_of_memory_kill() || self.exit_code == Some(SIGKILL_EXIT_CODE);
        !was_killed && loss.is_some_and(|loss| loss != crash_log::Loss::RemovedFromCluster)
    }

    /// Whether the crash log shows that the member has lost Raft entries that it had acknowledged. Unlike an empty
    /// volume, that also proves a loss for a joining member that has not published its name yet.
    pub(crate) fn shows_lost_entries(&self) -> bool {
        let loss = self.log_tail.as_deref().and_then(crash_log::loss);
        self.shows_data_loss() && loss == Some(crash_log::Loss::VolumeBehind)
    }

    /// Whether the process has exited without logging a fault that we recognize, and is only waiting to be restarted.
    pub(crate) fn is_unexplained_exit(&self) -> bool {
        self.reason.is_exit()
            && self.reason != Reason::OOMKilled
            && self.log_tail.as_deref().and_then(crash_log::explain_fault).is_none()
    }

    /// Whether the image cannot be pulled.
    pub fn is_of_image(&self) -> bool {
        self.reason.is_of_image()
    }

    /// Whether no node can reach the pod's volume.
    pub(crate) fn is_volume_affinity_conflict(&self) -> bool {
        self.message.contains("volume node affinity")
            || self.message.contains("PersistentVolume's node affinity")
    }

    /// Whether the scheduler ruled out a node for a reason that may be temporary. In that case the scheduler does not
    /// report whether that node could reach the volume.
    pub(crate) fn may_be_temporary(&self) -> bool {
        ["were unschedulable", "taint", "Insufficient", "Too many pods"]
            .iter()
            .any(|words| self.message.contains(words))
            || self.is_anti_affinity_conflict()
    }

    /// Whether the scheduler ruled out a node because of pod anti-affinity.
    pub(crate) fn is_anti_affinity_conflict(&self) -> bool {
        self.message.contains("anti-affinity")
    }

    /// Returns the operating system error in the crash log, if any. The log of an OOM-killed process is ignored,
    /// because the process could not log why it exited.
    pub(crate) fn logged_os_error(&self) -> Option<OsError> {
        let os_error = crash_log::find_os_error(self.log_tail.as_deref()?);
        if self.is_out_of_memory_kill() { None } else { os_error }
    }

    /// Returns an explanation of the failure, if the cause is recognized.
    pub fn meaning(&self) -> Option<&'static str> {
        if self.is_out_of_memory_kill() {
            return Some("it needs more memory than `resources.limits` allows");
        }
        if self.is_unexplained_crash_loop() {
            return Some(
                "the member may have been removed from the cluster, or a failing probe may be restarting \
                 it: check the log of its previous container to find the cause",
            );
        }
        // The process was killed, so its last log lines may be unrelated to its exit.
        if self.exit_code == Some(SIGKILL_EXIT_CODE) {
            let killed =
                "it was killed (SIGKILL), either after a failed probe or by another process on its node";
            return self.log_tail.as_deref().and_then(crash_log::explain_fault).or(Some(killed));
        }
        crash_log::meaning(self.log_tail.as_deref()?)
    }

    /// Returns the process's last log message. `None` if there is none, or if the process was OOM-killed.
    pub fn said(&self) -> Option<String> {
        let said = crash_log::said(self.log_tail.as_deref()?);
        (!said.is_empty() && !self.is_out_of_memory_kill()).then_some(said)
    }

    /// A one-line summary. For a process that keeps crashing, it does not change
    /// between restarts.
    pub fn describe(&self) -> String {
        let cause = self.meaning().map(str::to_owned).or_else(|| self.said());
        match (self.exit_code, cause) {
            (Some(code), Some(cause)) => format!("exit code {code}: {cause}"),
            (None, Some(cause)) => format!("{}: {cause}", self.reason),
            (Some(code), None) => format!("{}, exit code {code}", self.reason),
            (None, None) if matches!(self.reason, Reason::ErrImagePull | Reason::ImagePullBackOff) => {
                self.describe_pull_failure()
            }
            (None, None) => format!("{}: {}", self.reason, self.essence()),
        }
    }

    /// Whether the container keeps exiting with 0. Kubernetes then keeps no log excerpt, so only the log of the
    /// previous container shows the cause.
    pub(crate) fn is_unexplained_crash_loop(&self) -> bool {
        self.reason == Reason::CrashLoopBackOff && self.exit_code == Some(0) && self.log_tail.is_none()
    }

    /// The message without repetition and filler.
    pub fn essence(&self) -> &str {
        let message = self.message.trim();
        if self.is_of_image() {
            // When a pull is retried, the message quotes the error from the first attempt.
            return message.split_once("ErrImagePull: ").map_or(message, |(_, cause)| cause);
        }
        // The scheduler's first sentence gives the cause. The rest is about preemption.
        match message.split_once(". ") {
            Some((cause, _)) if self.reason == Reason::Unschedulable => cause,
            _ => message,
        }
    }

    fn describe_pull_failure(&self) -> String {
        let image = self.message.split('"').nth(1).unwrap_or("its image");
        let reason = self.essence().rsplit_once(": ").map(|(_, reason)| format!(": {reason}"));
        let repository = image.split([':', '@']).next().unwrap_or_default();
        let other = OFFICIAL_REPOSITORIES
            .iter()
            .find(|official| OFFICIAL_REPOSITORIES.contains(&repository) && **official != repository);
        let other = other.map(|other| format!("; the other official `image.repository` is \"{other}\""));
        format!("{image} cannot be pulled{}{}", reason.unwrap_or_default(), other.unwrap_or_default())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pod_problem(reason: &str, message: &str) -> PodProblem {
        PodProblem { reason: reason.into(), message: message.to_owned(), log_tail: None, exit_code: None }
    }

    #[test]
    fn scheduling_and_pull_errors_are_shortened_to_their_cause() {
        let unbound = "0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims. not found";
        let nowhere = "0/3 nodes are available: 3 node(s) didn't match Pod's node affinity/selector. no new claims to deallocate, preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.";
        let pull = r#"failed to pull and unpack image "registry.k8s.io/etcd:v3.6.99": failed to resolve reference "registry.k8s.io/etcd:v3.6.99": registry.k8s.io/etcd:v3.6.99: not found"#;
        let again = format!(r#"Back-off pulling image "registry.k8s.io/etcd:v3.6.99": ErrImagePull: {pull}"#);
        let missing = "registry.k8s.io/etcd:v3.6.99 cannot be pulled: not found; the other official \
                       `image.repository` is \"gcr.io/etcd-development/etcd\"";
        for (problem, wanted) in [
            (
                pod_problem("Unschedulable", unbound),
                "Unschedulable: 0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims",
            ),
            (
                pod_problem("Unschedulable", nowhere),
                "Unschedulable: 0/3 nodes are available: 3 node(s) didn't match Pod's node affinity/selector",
            ),
            (pod_problem("ErrImagePull", pull), missing),
            (pod_problem("ImagePullBackOff", &again), missing),
            (pod_problem("ImagePullBackOff", "Back-off pulling image \"etcd:1\""), "etcd:1 cannot be pulled"),
        ] {
            assert_eq!(problem.describe(), wanted);
        }
    }

    #[test]
    fn the_summary_of_a_crashing_process_does_not_change_between_restarts() {
        let died = |reason: &str, message: &str| PodProblem {
            log_tail: Some("first\npanic: tocommit(9) is out of range".to_owned()),
            exit_code: Some(2),
            ..pod_problem(reason, message)
        };
        let between = died("CrashLoopBackOff", "back-off 10s restarting failed container=etcd");
        assert_eq!(between.describe(), died("Error", "exit code 2").describe());
        assert_eq!(
            between.describe(),
            "exit code 2: its volume has lost Raft log entries that the member \
            had already acknowledged"
        );
        let killed = PodProblem { exit_code: Some(137), ..pod_problem("OOMKilled", "back-off 10s") };
        assert_eq!(killed.describe(), "exit code 137: it needs more memory than `resources.limits` allows");
    }

    #[test]
    fn summary_of_a_killed_process_ignores_routine_warnings() {
        let killed = |words: Option<&str>| {
            let log_tail = words.map(|words| format!(r#"{{"level":"warn","msg":"{words}"}}"#));
            PodProblem { exit_code: Some(137), log_tail, ..pod_problem("Error", "exit code 137") }.describe()
        };
        for words in [None, Some("apply request took too long")] {
            assert!(killed(words).starts_with("exit code 137: it was killed (SIGKILL)"), "{}", killed(words));
        }
        assert_eq!(killed(Some("no space left on device")), "exit code 137: the disk is full");
    }

    #[test]
    fn a_crash_loop_with_exit_code_0_is_explained() {
        let ended = |reason: &str| PodProblem { exit_code: Some(0), ..pod_problem(reason, "") };
        assert!(ended("CrashLoopBackOff").describe().contains("may have been removed"));
        // Every deleted pod exits this way.
        assert_eq!(ended("Completed").meaning(), None);
    }
}
