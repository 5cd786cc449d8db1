//! How the etcd container of a member's pod last exited. Kubernetes keeps no details of earlier exits.

use crate::value::reason::Reason;
use jiff::Timestamp;

/// The exit codes after SIGTERM and SIGKILL. As PID 1 of its container, etcd exits with 0 after SIGTERM.
const SIGNAL_EXIT_CODES: [i64; 3] = [0, 137, 143];

/// The exit code after a panic, but also after a SIGTERM that arrives before etcd has installed its signal handler.
const GO_RUNTIME_EXIT_CODE: i64 = 2;

/// The exit code that a container runtime reports for a process that vanished, as in a reboot.
const UNKNOWN_EXIT_CODE: i64 = 255;

/// The last exit of a pod's etcd container. `Pod::exited_at` has its time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LastExit {
    /// How often the container has exited in this pod, including this exit.
    pub count: i32,
    /// When the process that exited was started, if known.
    pub started_at: Option<Timestamp>,
    /// When the next process was started. `None` if none is running.
    pub restarted_at: Option<Timestamp>,
    /// The reason that Kubernetes gives, such as `Error` or `OOMKilled`.
    pub reason: Reason,
    /// The process's exit code, or [`LastExit::NO_RECORD`].
    pub code: i64,
    /// Set if the pod's Events show that the kubelet stopped the container, at this exit or shortly before. `None`
    /// proves nothing, because Events are not always read.
    pub failed_probe: Option<FailedProbe>,
}

/// A probe whose failure made the kubelet stop a container.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FailedProbe {
    /// Which of the container's probes failed.
    pub kind: ProbeKind,
    /// The kubelet's latest message about the failure, if there is an Event for it.
    pub message: Option<String>,
    /// Whether an Event dates the kill within the life of the process that exited last. Otherwise the probe is only a
    /// suspect for that exit, because the kubelet merges and drops repeated Events.
    pub is_confirmed: bool,
}

/// The probes that can make the kubelet stop a container.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProbeKind {
    /// The `livenessProbe`.
    Liveness,
    /// The `startupProbe`.
    Startup,
}

impl ProbeKind {
    /// The kubelet's word for the probe.
    pub(crate) fn name(self) -> &'static str {
        match self {
            ProbeKind::Liveness => "liveness",
            ProbeKind::Startup => "startup",
        }
    }
}

impl LastExit {
    /// The `code` of an exit that is only known from the restart count. The kubelet loses the details if its garbage
    /// collector removes the dead container just as the next one starts.
    pub const NO_RECORD: i64 = -1;

    /// Whether the container exceeded its memory limit.
    pub(crate) fn is_out_of_memory_kill(&self) -> bool {
        self.reason == Reason::OOMKilled
    }

    /// Whether the container runtime lost track of the process, as it does when the node reboots.
    pub(crate) fn suggests_reboot(&self) -> bool {
        self.code == UNKNOWN_EXIT_CODE
            || matches!(self.reason, Reason::Unknown | Reason::ContainerStatusUnknown)
    }

    /// Whether the exit code is that of a panic.
    pub(crate) fn suggests_panic(&self) -> bool {
        self.code == GO_RUNTIME_EXIT_CODE
    }

    /// Whether the kubelet may have caused the exit, so that its Events are worth reading.
    pub(crate) fn may_be_due_to_probe(&self) -> bool {
        self.suggests_signal() || self.code == GO_RUNTIME_EXIT_CODE
    }

    /// Whether the Events or the exit code suggest that another process stopped etcd. An OOM kill does not count.
    pub(crate) fn suggests_signal(&self) -> bool {
        self.failed_probe.is_some() || SIGNAL_EXIT_CODES.contains(&self.code) && !self.is_out_of_memory_kill()
    }

    /// Whether the kubelet stopped the container because this probe failed, at this exit or shortly before.
    pub(crate) fn has_failed(&self, kind: ProbeKind) -> bool {
        self.failed_probe.as_ref().is_some_and(|probe| probe.kind == kind)
    }

    /// Describes why the container exited, according to Kubernetes.
    pub(crate) fn describe_reason(&self) -> String {
        if self.code == Self::NO_RECORD {
            return "etcd was started again. Kubernetes has no record of why it had exited".to_owned();
        }
        let exit = format!("etcd exited with code {} ({})", self.code, self.reason);
        let Some(probe) = &self.failed_probe else { return exit };
        let kill = format!("the kubelet stopped etcd because its {} probe failed", probe.kind.name());
        if probe.is_confirmed { kill } else { format!("{exit}. At an earlier exit, {kill}") }
    }
}
