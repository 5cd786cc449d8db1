//! Reads from the pod of a scheduled Job whether its work has succeeded, and whether anything keeps the Job from ending.

use jiff::Timestamp;
use serde_json::Value;

use crate::{
    value::{
        object::{Object, items},
        reason::Phase,
    },
    world::rules::restorer::{Progress, progress},
};

/// A pod of a backup or defragmentation Job.
#[derive(Clone, Copy)]
pub struct JobPod<'a> {
    pub pod: &'a Object,
    /// The name of the pod's Job.
    pub job: &'a str,
    /// The name of the only regular container that the CronJob defines. The work ends when this container exits.
    last_container: &'a str,
}

impl<'a> JobPod<'a> {
    /// Returns `None` unless a Job owns the pod and the pod has a container named `last_container`. The Job's name would
    /// not identify its CronJob, because users choose the name when they start a Job by hand. A pod that is being deleted
    /// is ignored too, because its containers fail when they are stopped.
    pub fn of(pod: &'a Object, last_container: &'a str) -> Option<Self> {
        let metadata = &pod.body["metadata"];
        let job =
            items(&metadata["ownerReferences"]).find(|owner| owner["kind"] == "Job")?["name"].as_str()?;
        let is_of_task =
            items(&pod.body["spec"]["containers"]).any(|container| container["name"] == last_container);
        (is_of_task && metadata["deletionTimestamp"].is_null()).then_some(JobPod { pod, job, last_container })
    }

    /// Returns when the last container exited, whether or not it succeeded.
    pub fn finished_at(self) -> Option<Timestamp> {
        exit_time(self.last_container_status()?)
    }

    /// Returns when the work succeeded.
    pub fn succeeded_at(self) -> Option<Timestamp> {
        if self.exit_code() == Some(0) { self.finished_at() } else { None }
    }

    /// Returns when the work failed. For a pod that was evicted before any container exited, returns its creation time.
    pub fn failed_at(self) -> Option<Timestamp> {
        let status = &self.pod.body["status"];
        let has_failed = self.exit_code().map_or(Phase::of(status) == Phase::Failed, |code| code != 0);
        if !has_failed {
            return None;
        }
        let last_init_exit = || items(&status["initContainerStatuses"]).filter_map(exit_time).max();
        // The kubelet reports the Unix epoch for a container that it has lost track of.
        self.finished_at().or_else(last_init_exit).max(self.pod.created())
    }

    /// Returns why the work has failed or cannot start, in the words of the container, the kubelet or the scheduler.
    pub fn reason(self) -> Option<String> {
        match progress(self.pod) {
            Progress::Failed(why) | Progress::NeedsHelp(why) => Some(why),
            Progress::Evicted(how) => Some(format!("its pod {how}")),
            Progress::Waits(why) if !why.is_empty() => Some(format!("its pod has not started{why}")),
            _ => None,
        }
    }

    /// Returns the regular containers that still run, other than the CronJob's own. A native sidecar is an init
    /// container, and does not keep a Job from ending.
    pub fn running_sidecars(self) -> Vec<&'a str> {
        let running = self.container_statuses().filter(|container| container["state"]["running"].is_object());
        running
            .filter_map(|container| container["name"].as_str())
            .filter(|name| *name != self.last_container)
            .collect()
    }

    fn exit_code(self) -> Option<i64> {
        self.last_container_status()?["state"]["terminated"]["exitCode"].as_i64()
    }

    fn last_container_status(self) -> Option<&'a Value> {
        self.container_statuses().find(|container| container["name"] == self.last_container)
    }

    fn container_statuses(self) -> impl Iterator<Item = &'a Value> {
        items(&self.pod.body["status"]["containerStatuses"])
    }
}

fn exit_time(container: &Value) -> Option<Timestamp> {
    container["state"]["terminated"]["finishedAt"].as_str()?.parse().ok()
}
