//! Builds the guard's notices, which tell the user what it found and which command to run.

use std::fmt;

use super::{
    GuardContext,
    proofs::{Concern, Need},
};
use crate::{
    desired::{
        Desired, Names,
        guard::{describe_grant_commands, pod_labels},
    },
    plan::trust::bindings::guard_rbac_commands,
    value::{object::Kind, repair::Repair, shell::sanitize_untrusted},
    world::observed::guard::{Breaker, Obstacle},
};

/// A message for the user, which the guard publishes as a Kubernetes Event.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Notice {
    /// The Event's reason.
    pub reason: Reason,
    /// The repair that the notice is about, if any.
    pub repair: Option<Repair>,
    /// The Event's message.
    pub message: String,
    /// What `status` shows for the notice; `None` if the notice is only an Event.
    pub(crate) obstacle: Option<Obstacle>,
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
    pub fn about(reason: Reason, repair: Repair, message: &str) -> Self {
        Notice { reason, repair: Some(repair), message: format!("{repair}: {message}"), obstacle: None }
    }

    /// Reports that the guard is inactive, for the reason in `message`.
    pub fn stood_down(message: String) -> Self {
        Notice { reason: Reason::GuardStoodDown, repair: None, message, obstacle: None }
    }

    /// Reports that the guard could not make `repair`, because it has no permission to list the resources in `lacks`.
    pub(crate) fn missing_list_permission(repair: Repair, lacks: &[String], names: &Names) -> Self {
        let message = format!(
            "the repair is blocked, because the guard has no permission to list {}. {}",
            lacks.join(", "),
            describe_grant_commands(names)
        );
        Notice::about(Reason::RepairBlocked, repair, &message)
    }

    /// Returns true if the notice reports progress rather than a problem.
    pub fn is_good_news(&self) -> bool {
        matches!(self.reason, Reason::RepairStarted | Reason::RepairCompleted)
    }

    /// Reports a proven need: the proof, whether and when the guard repairs the fault, and the command that repairs
    /// it by hand.
    pub(super) fn for_need(context: GuardContext<'_>, need: &Need) -> Self {
        let may_repair = context.desired.stack.guard.as_ref().is_some_and(|guard| guard.may(need.repair));
        let who = match (may_repair, need.wait.as_secs()) {
            (false, _) if context.is_repair_configured(need.repair) => {
                "The guard will not repair this fault, because `guard.mode` does not allow repairs".to_owned()
            }
            (false, _) => {
                "The guard will not repair this fault, because the repair is not listed in `guard.repairs`"
                    .to_owned()
            }
            (true, 0) => "The guard repairs it".to_owned(),
            (true, seconds) => format!("The guard repairs the fault if it persists for {seconds} s"),
        };
        let reason = if may_repair && need.repair == Repair::Replicas {
            Reason::ScaleRefused
        } else {
            Reason::RepairNeeded
        };
        Notice::about(reason, need.repair, &format!("{}. {who}. By hand: {}", need.proof, need.command))
    }

    /// Reports that `repair` is not possible, because the guard's test of the backup bucket failed.
    pub(crate) fn bucket_test_failed(repair: Repair, why: &str, names: &Names) -> Self {
        let text = format!(
            "the guard cannot store the snapshot that it must take before deleting data: {}. {}",
            why.trim_end_matches('.'),
            bucket_help(names)
        );
        let notice =
            Notice::about(Reason::RepairBlocked, repair, &format!("the repair is blocked, because {text}"));
        Notice { obstacle: Some(Obstacle { text, is_of_access: true, unreached: Vec::new() }), ..notice }
    }

    /// Reports that `repair` is blocked, quoting the proof of its first need. If `needs` has no entry for the repair,
    /// the repair is left over from an unfinished run.
    pub(super) fn blocked(repair: Repair, why: &str, needs: &[&Need]) -> Self {
        let message = match needs.iter().find(|need| need.repair == repair) {
            Some(need) => format!("{repair}: {}, but {why}", need.proof),
            None => format!("{repair}: the repair is unfinished, but {why}"),
        };
        Notice::for_obstacle(
            Some(repair),
            Obstacle { text: message, is_of_access: false, unreached: Vec::new() },
        )
    }

    /// Reports a fault that the guard cannot repair.
    pub(super) fn for_concern(concern: &Concern) -> Self {
        let Concern { message, is_of_access, unreached, .. } = concern;
        Notice::for_obstacle(
            None,
            Obstacle { text: message.clone(), is_of_access: *is_of_access, unreached: unreached.clone() },
        )
    }

    /// Creates a notice for an obstacle, with a hint to run `status`, which fetches the guard's obstacles. If the
    /// obstacle is a missing permission, the hint is omitted, because the text already explains how to grant the
    /// permission.
    fn for_obstacle(repair: Option<Repair>, obstacle: Obstacle) -> Self {
        let message = if obstacle.is_of_access {
            obstacle.text.clone()
        } else {
            format!("{}. {STATUS_HINT}", obstacle.text)
        };
        Notice { reason: Reason::RepairBlocked, repair, message, obstacle: Some(obstacle) }
    }

    /// Reports that the breaker of `repair` is open, and how to close it.
    pub(super) fn for_suspended_repair(repair: Repair, breaker: &Breaker) -> Self {
        let message = format!(
            "stopped, because {}. Run `etcdctl-stack guard resume FILE` to re-enable this repair",
            breaker.reason
        );
        Notice::about(Reason::BreakerOpened, repair, &message)
    }
}

fn bucket_help(names: &Names) -> String {
    let labels = Vec::from_iter(pod_labels(names).iter().map(|(name, value)| format!("{name}={value}")));
    format!(
        "The guard gets its credentials from `backup.secret`, or from the ServiceAccount `{}` (see \
         `guard.service_account_annotations`), and retries every 2 minutes. If you change the credentials, \
         restart the guard with `kubectl -n {} delete pod -l {}`",
        names.guard(Kind::ServiceAccount).name,
        names.namespace,
        labels.join(",")
    )
}

/// Sanitizes an obstacle's text for display in `status`.
///
/// The text is untrusted, because the guard's pod could run any image. A command stays intact only if it ends the text
/// and exactly matches a command that we derive from the stack file.
pub(crate) fn describe_obstacle(desired: &Desired, obstacle: &Obstacle) -> String {
    let grants = desired
        .bindings()
        .into_iter()
        .filter_map(|(_, binding)| guard_rbac_commands(desired, &binding.object.key));
    let mut own_advice = grants.chain([bucket_help(&desired.names)]);
    let with_advice = own_advice
        .find_map(|advice| Some(sanitize_untrusted(obstacle.text.strip_suffix(&advice)?) + &advice));
    with_advice.unwrap_or_else(|| sanitize_untrusted(&obstacle.text))
}

/// Notices refer to `status` instead of suggesting a fix, because `status` considers all faults together and
/// validates its advice by planning it.
const STATUS_HINT: &str = "`etcdctl-stack status FILE` says what to do";
