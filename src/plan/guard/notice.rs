//! Builds the guard's notices, which tell the user what it found and which command to run.

use std::{cmp::Ordering, fmt};

use super::{
    GuardContext,
    proofs::{Concern, NeededRepair},
};
use crate::{
    desired::{
        Desired, Names,
        guard::{describe_grant_commands, pod_labels},
    },
    plan::trust::bindings::guard_rbac_commands,
    value::{
        command::Command,
        message::{Message, message},
        object::Kind,
        repair::Repair,
    },
    world::observed::guard::{Breaker, Obstacle},
};

/// A message for the user, which the guard publishes as a Kubernetes Event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notice {
    /// The Event's reason.
    pub reason: Reason,
    /// The repair that the notice is about, if any.
    pub repair: Option<Repair>,
    /// The Event's message.
    pub message: Message,
    /// What `status` shows for the notice; `None` if the notice is only an Event.
    pub(crate) obstacle: Option<Obstacle>,
}

impl Ord for Notice {
    fn cmp(&self, other: &Self) -> Ordering {
        let this = (self.reason, self.repair, self.message.text(), &self.obstacle);
        this.cmp(&(other.reason, other.repair, other.message.text(), &other.obstacle))
    }
}

impl PartialOrd for Notice {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// The reason of an Event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reason {
    /// A fault is proven. The message says whether the guard will repair it.
    RepairNeeded,
    /// The StatefulSet was scaled to a size that the cluster cannot have.
    ScaleRefused,
    /// A run begins.
    RepairStarted,
    /// A run has finished.
    RepairCompleted,
    /// A run has stopped with an error.
    RepairFailed,
    /// Something is wrong, and the guard cannot repair it now.
    RepairBlocked,
    /// A repair is stopped until a user resumes it.
    BreakerOpened,
    /// The guard is inactive.
    GuardStoodDown,
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, f)
    }
}

impl Notice {
    /// Creates a notice whose message is prefixed with the repair's name.
    pub fn about(reason: Reason, repair: Repair, message: impl Into<Message>) -> Self {
        let message = message!("{repair}: {message}", repair, message = message.into());
        Notice { reason, repair: Some(repair), message, obstacle: None }
    }

    /// Reports that the guard is inactive, for the reason in `message`.
    pub fn stood_down(message: impl Into<Message>) -> Self {
        Notice { reason: Reason::GuardStoodDown, repair: None, message: message.into(), obstacle: None }
    }

    /// Reports that the guard could not make `repair`, because it has no permission to list the resources in `lacks`.
    pub(crate) fn missing_list_permission(repair: Repair, lacks: &[String], names: &Names) -> Self {
        let message = message!(
            "the repair is blocked, because the guard has no permission to list {resources}. {grant}",
            resources = lacks.join(", "),
            grant = describe_grant_commands(names)
        );
        Notice::about(Reason::RepairBlocked, repair, message)
    }

    /// Returns true if the notice reports progress rather than a problem.
    pub fn is_good_news(&self) -> bool {
        matches!(self.reason, Reason::RepairStarted | Reason::RepairCompleted)
    }

    /// Reports a needed repair: the proof, whether and when the guard repairs the fault, and the command that repairs
    /// it by hand.
    pub(super) fn for_needed_repair(context: GuardContext<'_>, needed: &NeededRepair) -> Self {
        let may_repair = context.desired.stack.guard.as_ref().is_some_and(|guard| guard.may(needed.repair));
        let who = match (may_repair, needed.wait.as_secs()) {
            (false, _) if context.is_repair_configured(needed.repair) => {
                "The guard will not repair this fault, because `guard.mode` does not allow repairs".to_owned()
            }
            (false, _) => {
                "The guard will not repair this fault, because the repair is not listed in `guard.repairs`"
                    .to_owned()
            }
            (true, 0) => "The guard repairs it".to_owned(),
            (true, seconds) => format!("The guard repairs the fault if it persists for {seconds} s"),
        };
        let reason = if may_repair && needed.repair == Repair::Replicas {
            Reason::ScaleRefused
        } else {
            Reason::RepairNeeded
        };
        Notice::about(
            reason,
            needed.repair,
            message!(
                "{proof}. {who}. By hand: {command}",
                proof = needed.proof,
                who,
                command = needed.command
            ),
        )
    }

    /// Reports that `repair` is not possible, because the guard's test of the backup bucket failed.
    pub(crate) fn bucket_test_failed(repair: Repair, why: &str, names: &Names) -> Self {
        let text = message!(
            "the guard cannot store the snapshot that it must take before deleting data: {why}. {help}",
            why = why.trim_end_matches('.'),
            help = bucket_help(names)
        );
        let notice = Notice::about(
            Reason::RepairBlocked,
            repair,
            message!("the repair is blocked, because {text}", text),
        );
        let obstacle = Obstacle { text: text.text(), is_of_access: true, unreached: Vec::new() };
        Notice { obstacle: Some(obstacle), ..notice }
    }

    /// Reports that `repair` is blocked, quoting the proof of its first entry in `needed_repairs`. If it has no entry,
    /// the repair is left over from an unfinished run.
    pub(super) fn blocked(repair: Repair, why: impl Into<Message>, needed_repairs: &[&NeededRepair]) -> Self {
        let why = why.into();
        let message = match needed_repairs.iter().find(|needed| needed.repair == repair) {
            Some(needed) => message!("{repair}: {proof}, but {why}", repair, proof = needed.proof, why),
            None => message!("{repair}: the repair is unfinished, but {why}", repair, why),
        };
        let obstacle = Obstacle { text: message.text(), is_of_access: false, unreached: Vec::new() };
        Notice::for_obstacle(Some(repair), message, obstacle)
    }

    /// Reports a fault that the guard cannot repair.
    pub(super) fn for_concern(concern: &Concern) -> Self {
        let Concern { message, is_of_access, unreached, .. } = concern;
        let obstacle =
            Obstacle { text: message.text(), is_of_access: *is_of_access, unreached: unreached.clone() };
        Notice::for_obstacle(None, message.clone(), obstacle)
    }

    /// Creates a notice for an obstacle, with a hint to run `status`, which fetches the guard's obstacles. If the
    /// obstacle is a missing permission, the hint is omitted, because the text already explains how to grant the
    /// permission.
    ///
    /// Notices refer to `status` instead of suggesting a fix, because `status` considers all faults together and
    /// validates its advice by planning it.
    fn for_obstacle(repair: Option<Repair>, mut message: Message, obstacle: Obstacle) -> Self {
        if !obstacle.is_of_access {
            message.push(message!(". {status} says what to do", status = Command::tool("status")));
        }
        Notice { reason: Reason::RepairBlocked, repair, message, obstacle: Some(obstacle) }
    }

    /// Reports that the breaker of `repair` is open, and how to close it.
    pub(super) fn for_suspended_repair(repair: Repair, breaker: &Breaker) -> Self {
        let message = message!(
            "stopped, because {reason}. Run {resume} to re-enable this repair",
            reason = breaker.reason,
            resume = Command::tool("guard resume")
        );
        Notice::about(Reason::BreakerOpened, repair, message)
    }
}

fn bucket_help(names: &Names) -> Message {
    let labels = Vec::from_iter(pod_labels(names).iter().map(|(name, value)| format!("{name}={value}")));
    message!(
        "The guard gets its credentials from `backup.secret`, or from the ServiceAccount `{account}` (see \
         `guard.service_account_annotations`), and retries every 2 minutes. If you change the credentials, \
         restart the guard with {restart}",
        account = names.guard(Kind::ServiceAccount).name,
        restart = Command::kubectl(["-n", &names.namespace, "delete", "pod", "-l", &labels.join(",")]),
    )
}

/// Returns an obstacle's text for display in `status`.
///
/// The text is foreign, because the guard's pod could run any image, including an older one. Every image serves the
/// problem and its fix as one string. If that string ends with a fix that we also derive from the stack file, we show
/// our own copy of the fix, whose commands can be pointed at the reader's cluster.
pub(crate) fn describe_obstacle(desired: &Desired, obstacle: &Obstacle) -> Message {
    let grants = desired
        .bindings()
        .into_iter()
        .filter_map(|(_, binding)| guard_rbac_commands(desired, &binding.object.key));
    let with_own_fix = grants.chain([bucket_help(&desired.names)]).find_map(|fix| {
        let problem = obstacle.text.strip_suffix(&fix.text())?;
        Some(message!("{problem}{fix}", problem, fix))
    });
    with_own_fix.unwrap_or_else(|| Message::from(&obstacle.text))
}
