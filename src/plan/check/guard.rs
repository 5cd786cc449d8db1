//! Warns the user when the guard cannot make its repairs. These warnings never block a plan.
//!
//! The guard's *mandate* is the ConfigMap that holds the approved stack and the repairs that it may make.

use jiff::{SignedDuration, Timestamp};

use super::placement::are_statically_provisioned;
use crate::{
    desired::{
        Desired,
        guard::{describe_grant_commands, repairs_needing_cluster_view},
    },
    plan::{Warning, WarningCode, model::facts::current_data_dir},
    value::{
        command::Command,
        message::message,
        object::{Kind, items},
        repair::{EMPTY_VOLUME_RULE, Repair, repairs_in_mandate},
    },
    world::observed::{Live, guard::ClusterView},
};

/// How long a new guard may take to start.
const STARTS_WITHIN: SignedDuration = SignedDuration::from_mins(2);

/// Returns warnings if the guard is paused, has open circuit breakers, is not Ready or lacks permission to list
/// nodes.
pub fn notices(desired: &Desired, live: &Live, now: Timestamp) -> Vec<Warning> {
    if desired.stack.guard.is_none() || desired.stack.hibernate {
        return Vec::new();
    }
    let time = |time: Timestamp| time.strftime("%Y-%m-%d %H:%M UTC").to_string();
    let resume = Command::tool("guard resume");
    let pause = live.paused(now).map(|pause| {
        WarningCode::GuardPaused.warning(message!(
            "the guard is paused until {until} (requested by {by}). To end the pause now, run {resume}",
            until = time(pause.until),
            by = pause.by,
            resume
        ))
    });
    let breakers = live.journal.found().into_iter().flat_map(|journal| &journal.guard.breakers);
    let breakers = breakers.map(|(repair, breaker)| {
        let at = time(breaker.at);
        let reason = &breaker.reason;
        WarningCode::GuardRepairsSuspended.warning(message!(
            "the guard suspended `{repair}` repairs at {at}, because {reason}. To enable them again, run \
             {resume}",
            repair,
            at,
            reason,
            resume
        ))
    });
    pause
        .into_iter()
        .chain(breakers)
        .chain(not_ready_warning(desired, live, now))
        .chain(missing_permissions_warning(desired, live))
        .collect()
}

/// Returns true if the plan writes a mandate that allows the `lost-volume` repair, and the members' data has a
/// unique path. Such a path limits which empty volumes the guard can repair.
pub fn enables_limited_volume_repair(desired: &Desired, live: &Live) -> bool {
    let key = desired.names.guard(Kind::ConfigMap);
    let Some(mandate) = desired.guard.iter().find(|object| object.key == key) else { return false };
    desired.names.has_unique_data_path(&current_data_dir(desired, live))
        && desired.pvc.is_some()
        && repairs_in_mandate(&mandate.body).contains(&Repair::LostVolume)
        && live.object(&key).is_none_or(|found| found.body["data"] != mandate.body["data"])
}

/// Explains which empty volumes the guard will not repair, if `enables_limited_volume_repair` is true.
pub fn empty_volume_warning(desired: &Desired, live: &Live) -> Option<Warning> {
    if !enables_limited_volume_repair(desired, live) {
        return None;
    }
    let consequence = if live.volumes.found().is_some_and(|volumes| are_statically_provisioned(volumes)) {
        "This stack's volumes have no provisioner, so the guard will never repair an empty volume"
    } else {
        "The guard reports other empty volumes but does not repair them"
    };
    Some(WarningCode::GuardEmptyVolumeLimit.warning(format!(
        "{EMPTY_VOLUME_RULE}. {consequence}. If a volume is not repaired, run `status` to see how to \
         replace the member"
    )))
}

/// Warns if the guard lacks the cluster-wide list permissions that its repairs will need.
fn missing_permissions_warning(desired: &Desired, live: &Live) -> Option<Warning> {
    let repairs: Vec<String> =
        repairs_needing_cluster_view(&desired.stack).map(|repair| format!("`{repair}`")).collect();
    let repairs = repairs.join(" or ");
    let grant = describe_grant_commands(&desired.names);
    match &live.guard_view {
        ClusterView::Lacks(lacks) => Some(WarningCode::GuardPermissionsMissing.warning(message!(
            "the guard cannot repair {repairs}, because it has no permission to list {resources}. {grant}",
            repairs,
            resources = lacks.join(", "),
            grant
        ))),
        // Only warn when the repair is first enabled. Otherwise, a user who is not allowed to check the guard's
        // permissions would see the warning in every plan.
        ClusterView::Unknown(why) if is_replacement_newly_allowed(desired, live) => {
            Some(WarningCode::GuardPermissionsUnchecked.warning(message!(
                "to repair {repairs}, the guard needs permission to list nodes and volumes. Its permissions \
                 could not be checked ({why}). {grant}",
                repairs,
                why,
                grant
            )))
        }
        _ => None,
    }
}

/// Returns true if the stack file allows a repair that replaces members, but the live mandate does not allow that
/// repair yet.
fn is_replacement_newly_allowed(desired: &Desired, live: &Live) -> bool {
    let mandate = live.object(&desired.names.guard(Kind::ConfigMap));
    let before = mandate.map_or_default(|config_map| repairs_in_mandate(&config_map.body));
    desired
        .stack
        .guard
        .iter()
        .flat_map(|guard| guard.allowed())
        .any(|repair| repair.replaces() && !before.contains(&repair))
}

/// Warns if the guard's Deployment is unavailable. An unusable mandate also causes this warning, because it makes the
/// readiness probe fail.
fn not_ready_warning(desired: &Desired, live: &Live, now: Timestamp) -> Option<Warning> {
    let key = desired.names.guard(Kind::Deployment);
    let conditions = &live.object(&key)?.body["status"]["conditions"];
    let unavailable = items(conditions)
        .find(|condition| condition["type"] == "Available" && condition["status"] == "False")?;
    let since: Timestamp = unavailable["lastTransitionTime"].as_str()?.parse().ok()?;
    (now.duration_since(since) > STARTS_WITHIN).then(|| {
        let logs = Command::kubectl(["-n", &desired.names.namespace, "logs"]);
        let logs = logs.arg(format!("deployment/{}", key.name));
        WarningCode::GuardNotReady.warning(message!(
            "the guard is not making repairs: its pod is not running or not Ready. Run {logs} to see why. If \
             the guard is from another build of this tool, push this build's image with a new tag, set \
             `guard.image` to it, and apply",
            logs
        ))
    })
}
