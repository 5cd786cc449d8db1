//! The Jobs of a stack's CronJobs.

use std::collections::BTreeMap;

use jiff::Timestamp;

use super::Event;
use crate::value::object::Object;

/// The Jobs and pods that could be read. Kubernetes keeps only the latest few, so a missing entry proves nothing.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Jobs {
    /// The stack's pods other than members, the guard and the streamer.
    pub pods: Vec<Object>,
    /// The Jobs that have failed. A Job that has exceeded its deadline has no pod left.
    pub failed: Vec<FailedJob>,
    /// For each pod that has not started any container, by name, the warnings about the pod and its unbound PVCs.
    pub start_events: BTreeMap<String, Vec<Event>>,
}

/// A Job that has given up.
#[derive(Clone, Debug, PartialEq)]
pub struct FailedJob {
    /// The Job's name.
    pub name: String,
    /// The name of the CronJob that owns the Job.
    pub cron_job: String,
    /// When the Job gave up.
    pub at: Timestamp,
    /// The Job controller's reason.
    pub message: String,
}
