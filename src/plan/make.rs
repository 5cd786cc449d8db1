//! Chooses the planner for a request, and then runs the checks that apply to every plan. The first planner that
//! applies is used:
//!
//! ```text
//! end_of_stack         a plan that is blocked outright, or destroy or release
//! move_in              a `--move-in` that is blocked or abandoned
//! recreating_cluster   the recovery of a cluster whose members keep their data in their pods
//! repairing            a guard's repair
//! restoring            a restore, a recovery or a `--move-in`, until the members switch to the new data
//! changing             everything else
//! ```
//!
//! For example, `restoring` plans `apply --restore a.db` on a stack with volumes. If that run is killed after the
//! members have switched to the restored data directory, `changing` plans the remaining steps.

use std::{borrow::Cow, collections::BTreeSet};

use jiff::Timestamp;
use serde_json::{Value, json};

use super::{
    Check, CheckKind, Draft, Intent, WarningCode, action_hashes,
    approval::same_action::resumed_run,
    check::{applications, backup_volume, migration, open_ports, server_name},
    data::{
        data_place, encryption, keys,
        misdirected::Misdirected,
        move_in, restore, retention, served,
        snapshot::{self, Snapshot},
        vanished,
    },
    ending::end_of_stack,
    members::wrong_volumes,
    objects::dry_runs::{next_pod, next_pvc},
    ownership::{adopt, adopt_cluster::addresses, name_taken, restored},
    resumes,
    trust::{access, recovery, revocation},
};
use crate::{
    desired::Desired,
    world::{
        observed::{
            DryRun, Observed, ResolvedIntent,
            journal::{Adopted, Ending},
        },
        roster::Roster,
    },
};

mod abandoning;
mod changing;
mod correcting;
mod earlier_snapshot;
mod emptied_nodes;
mod later_versions;
mod recreating_cluster;
mod repairing;
mod request;
mod restoring;
mod revoking;

use recreating_cluster::Recovery;
use request::Request;

/// A draft, with the inputs of its digest that the draft itself does not have.
pub(super) struct Drafted<'a> {
    pub plan: Draft,
    /// The observed state as the planner accepted it, with the corrections that an adoption makes.
    pub accepted: Cow<'a, Observed>,
    /// The planner's dry runs of new pods and PVCs. An approval covers them, but not the dry run that only checks
    /// whether a member is safe to stop.
    pub dry_runs: Vec<Value>,
}

/// Drafts the steps from the observed state to the desired state. A draft is enough to decide what else to read, or
/// to see what a suggested command would do.
pub(crate) fn draft(desired: &Desired, observed: &Observed, intent: &Intent, now: Timestamp) -> Draft {
    draft_for_approval(desired, observed, intent, now).plan
}

pub(super) fn draft_for_approval<'a>(
    desired: &Desired,
    observed: &'a Observed,
    intent: &Intent,
    now: Timestamp,
) -> Drafted<'a> {
    // The PVCs to adopt after a backup tool has restored them. They carry this cluster's ID, but are not the PVCs
    // that the journal recorded.
    let pvcs = &restored::pvcs(desired, &observed.live) & &adopt::requested(desired, &observed.live, intent);
    let accepted = restored::forget_members_with_adopted_pvcs(desired, observed, &pvcs);
    let accepted = addresses::with_corrected_peer_urls(desired, accepted);
    let mut plan = plan_for_intent(desired, &accepted, intent, &pvcs, now);
    let dry_runs =
        plan.checks.iter().filter_map(|check| approved_dry_run(check, desired, &accepted)).collect();
    check(&mut plan, desired, observed, intent, now);
    keys::hide_names_unless_requested(&mut plan, intent);
    revoking::postpone_blocked_restarts(&mut plan, desired);
    plan.requested = requested_operations(&plan.resolved_intent, intent);
    Drafted { plan, accepted, dry_runs }
}

/// Leaves out the operations that the planner can add by itself, such as the restart that closes open watches.
fn requested_operations(resolved_intent: &ResolvedIntent, intent: &Intent) -> ResolvedIntent {
    let mut requested = resolved_intent.clone();
    requested.restart.retain(|_, _| intent.restart);
    requested.replace.retain(|name, _| intent.replace.contains(name));
    requested.take.retain(|field| intent.take.contains(field));
    requested
}

/// If `check` is the dry run of a new pod or PVC, returns its outcome and the warnings of admission control. The
/// response body is left out, because the reviewer never sees it and webhooks can make arbitrary changes to pods.
fn approved_dry_run(check: &Check, desired: &Desired, observed: &Observed) -> Option<Value> {
    let object = match check.kind {
        CheckKind::Pod => next_pod(desired, &observed.live),
        CheckKind::Pvc => next_pvc(desired, &observed.live),
        _ => return None,
    };
    let warnings = match object.and_then(|object| observed.dry_runs.get(&object.key)) {
        Some(DryRun::Accepted { warnings, .. }) => warnings.as_slice(),
        _ => &[],
    };
    Some(json!([check.kind, check.outcome, warnings]))
}

/// Runs the checks that apply to every plan.
fn check(plan: &mut Draft, desired: &Desired, observed: &Observed, intent: &Intent, now: Timestamp) {
    emptied_nodes::add_autoscaler_risk(plan, desired, &observed.live, intent);
    earlier_snapshot::require_confirmation(plan, desired, &observed.live, intent);
    backup_volume::check(plan, desired, &observed.live, intent);
    access::consent::check(plan, desired, observed);
    recovery::add_to_plan(plan, desired, &observed.live, now);
    plan.access_update.revoked = revocation::revoked_serials(desired, &observed.live);
    let is_resumed = resumed_run(plan, &observed.live).is_some();
    revocation::consent::check(plan, desired, &observed.live, is_resumed);
    open_ports::check(plan, desired, &observed.live);
    server_name::check(plan, desired, observed);
    migration::check(plan, desired, &observed.live, intent);
    served::check(plan, desired, observed, intent);
    vanished::check(plan, desired, &observed.live);
    abandoning::add_warnings(plan, desired, observed, intent);
    retention::check(plan, desired, &observed.live, intent);
    encryption::check_removal(plan, desired, &observed.live, intent);
    encryption::check_private_keys(plan, desired, &observed.live, intent);
    // Without this warning, a reviewer would have to notice that the snapshot step is missing.
    if intent.skip_snapshot && !plan.grants().deleted_pvcs().is_empty() {
        plan.warnings.push(
            WarningCode::SnapshotSkipped
                .warning("data will be deleted without a snapshot, because of `--skip-snapshot`"),
        );
    }
    let roster = Roster::of(&desired.names, observed);
    super::stops::check(plan, desired, observed, &roster, now);
    wrong_volumes::check(plan, desired, &observed.live, &roster);
    restore::rebuild::add_findings(plan, desired, &observed.live);
    super::failed_start::add_warning(plan, desired, &observed.live, &roster);
    if let Some(warning) = super::rollback::repeated_failure_warning(plan, desired, &observed.live) {
        plan.warnings.push(warning);
    }
    if applications::should_check(plan, intent) {
        plan.warnings.extend(applications::notes(desired, &observed.live));
        plan.warnings.extend(applications::disabling_gateway_warning(desired, &observed.live));
    }
}

/// Chooses the planner, and decides whether the plan still has to save a snapshot.
///
/// `pvcs` lists the restored PVCs being adopted. `observed` already treats them as the members' own PVCs.
fn plan_for_intent(
    desired: &Desired,
    observed: &Observed,
    intent: &Intent,
    pvcs: &BTreeSet<Adopted>,
    now: Timestamp,
) -> Draft {
    let live = &observed.live;
    let mut blocked = name_taken::name_conflict_blockers(desired, observed, intent);
    // Always allow `release` here: it touches no data, and it lets the user discard an incorrect journal.
    if intent.end != Some(Ending::Release) {
        blocked.extend(data_place::check_location_unchanged(desired, live));
    }
    blocked.extend(Misdirected::find(desired, observed).map(Misdirected::into_blocked));
    blocked.extend(abandoning::blocking_reason(desired, observed, intent));
    if !blocked.is_empty() {
        return end_of_stack::plan_blocked_by(desired, observed, intent, blocked, now);
    }
    if let Some(plan) = end_of_stack::plan_destroy_or_release(desired, observed, intent, now) {
        return plan;
    }
    if let Some(instead) = move_in::planning_override(desired, observed, intent) {
        let mut plan = end_of_stack::plan_blocked_by(desired, observed, intent, Vec::new(), now);
        match instead {
            Ok(step) => plan.steps.push(step),
            Err(reason) => plan.blocked.push(reason),
        }
        return plan;
    }
    match recreating_cluster::requested_recovery(desired, observed, intent, now) {
        Some(Recovery::Due(source)) => {
            return recreating_cluster::plan(desired, observed, intent, source, now);
        }
        Some(Recovery::Begun) => {
            return plan_for_intent(
                desired,
                observed,
                &Intent { restore: None, ..intent.clone() },
                pvcs,
                now,
            );
        }
        None => {}
    }
    let plan_with = |snapshot: Snapshot| {
        let mut request = Request::resolve(desired, observed, intent, now);
        request.resolved_intent.adopt.extend(pvcs.iter().cloned());
        match (&intent.scope, restore::pending(desired, live, &request.resolved_intent).cloned()) {
            (Some(scope), _) => repairing::plan(request, scope, snapshot),
            (None, Some(restored)) => restoring::plan(&request, &restored, snapshot),
            (None, None) => changing::plan(request, snapshot),
        }
    };
    if intent.skip_snapshot {
        return plan_with(Snapshot::Skipped);
    }
    // An interrupted run's snapshot only covers that run's remaining steps. A plan with additional steps needs a new
    // snapshot.
    if let Some(run) = snapshot::run_with_reusable_snapshot(live, intent, now)
        && !restore::needs_new_snapshot(desired, live)
    {
        let rest = plan_with(Snapshot::Saved);
        if resumes(&run.actions, &action_hashes(&rest.steps)) {
            return rest;
        }
    }
    plan_with(Snapshot::Owed)
}

#[cfg(test)]
mod tests;
