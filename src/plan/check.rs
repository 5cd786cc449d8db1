//! Preflight checks, which run before anything is written.
//!
//! A StatefulSet's dry run does not validate its pods or PVCs. A missing StorageClass, an exhausted quota and a Pod
//! Security violation all pass that dry run and cause failures later, so we check them separately.

use std::collections::BTreeMap;

use super::{
    Blocked, Check, CheckKind, CheckOutcome, Fact, Foreign, Warning, WarningCode,
    compare::template::Template,
    members::{
        membership::Moves,
        procedures::{Listed, Moved},
    },
    model::{admission_help, blocked::NOBODY_ASKED, context::PlanContext, facts::is_namespace_terminating},
    objects::{
        dry_runs::{next_pod, next_pvc},
        recreate::Recreated,
    },
};
use crate::{
    desired::ORDINALS,
    value::{
        message::{Message, message},
        object::ObjectKey,
        quantity::count,
    },
    world::observed::{DryRun, Lookup},
};

pub mod ambient;
pub mod applications;
pub mod backup_volume;
mod cron_jobs;
pub mod eviction;
pub mod guard;
pub mod migration;
pub mod open_ports;
mod permissions;
pub mod placement;
pub mod quota;
mod room;
pub mod scheduling;
pub(crate) mod server_name;
mod shared_nodes;
mod storage_class;
mod stranded;

pub use permissions::check_permissions;
use placement::Constraints;

const SHARE_NODES_HELP: &str = "unless nodes are added, `apply` will stop at the first member that cannot \
     be scheduled. To let members share a node, set `nodes = \"preferred\"` \
     under `[placement]`";

const FOREIGN_CONSTRAINT_HELP: &str = "the cause is a scheduling constraint that someone else has added to the \
    pod template. Remove or correct that field";

/// A check's result and, if it blocks the plan, the reason.
type Checked = (Check, Option<Blocked>);

fn passed(kind: CheckKind, detail: impl Into<Message>) -> Checked {
    (Check::new(kind, CheckOutcome::Pass, detail), None)
}

fn unchecked(kind: CheckKind, detail: impl Into<Message>) -> Checked {
    (Check::new(kind, CheckOutcome::Unchecked, detail), None)
}

/// Runs the checks, and returns their results and the reasons that block the plan. If a growing stack lacks nodes or
/// volumes, we only warn, because an autoscaler may add more.
pub fn run_preflight_checks(
    context: PlanContext<'_>,
    members: &Moves,
    recreated: &BTreeMap<ObjectKey, Recreated>,
    template: &Template,
    foreign: &[Foreign],
    warnings: &mut Vec<Warning>,
) -> (Vec<Check>, Vec<Blocked>) {
    let PlanContext { desired, observed, .. } = context;
    let moves = &members.moves;
    let stateful_set = desired.names.stateful_set();
    let creating = observed.live.objects.get(&stateful_set).is_some_and(Lookup::is_absent);
    let growing =
        creating || moves.iter().any(|moved| moved.after.members.len() > moved.before.members.len());
    let mut results = vec![check_permissions(&observed.live.rights)];
    if desired.pvc.is_some() && (growing || recreated.contains_key(&stateful_set)) {
        results.push(storage_class::check(context, warnings));
    }
    // A recreated StatefulSet loses its foreign fields.
    let template = if recreated.contains_key(&stateful_set) { &Template::Changes } else { template };
    results
        .extend(check_placement_with_foreign_fields(context, members, growing, template, foreign, warnings));
    let quotas = quota::check_quotas(context, moves);
    let is_blocked_by_quota = quotas.as_ref().is_some_and(|(_, exceeded)| !exceeded.is_empty());
    if !is_namespace_terminating(desired, &observed.live) {
        let pod = next_pod(desired, &observed.live);
        let pvc = next_pvc(desired, &observed.live);
        let adds_members = creating || pvc.is_some();
        let dry_runs = CheckKind::DRY_RUNS.into_iter().zip([pod, pvc]);
        for (kind, object) in dry_runs {
            let Some(object) = object else { continue };
            let (check, blocker) = check_dry_run(context, kind, &object.key, adds_members);
            // Report an exceeded quota only once.
            let rejection = observed.dry_runs.get(&object.key).and_then(DryRun::rejection);
            let is_duplicate =
                is_blocked_by_quota && rejection.is_some_and(admission_help::is_quota_exceeded);
            results.push((check, if is_duplicate { None } else { blocker }));
        }
    }
    let (mut checks, failed): (Vec<Check>, Vec<Option<Blocked>>) = results.into_iter().unzip();
    let mut blocked: Vec<Blocked> = failed.into_iter().flatten().collect();
    if let Some((check, exceeded)) = quotas {
        checks.push(check);
        blocked.extend(exceeded);
    }
    blocked.extend(cron_jobs::check(context, warnings));
    (checks, blocked)
}

/// Runs `check_placement` with the constraints that others have added to the pod template. If the checks only fail
/// because of those constraints, adds the flags that remove them.
fn check_placement_with_foreign_fields(
    context: PlanContext<'_>,
    members: &Moves,
    growing: bool,
    template: &Template,
    foreign: &[Foreign],
    warnings: &mut Vec<Warning>,
) -> Vec<Checked> {
    let merged = scheduling::with_foreign_constraints(context.desired, &context.observed.live, template);
    let merged = PlanContext { desired: &merged, ..context };
    let results = check_placement(merged, members, growing, Constraints::StackFile, warnings);
    let is_blocked = |results: &[Checked]| results.iter().any(|(_, blocker)| blocker.is_some());
    let recheck =
        |context, constraints| check_placement(context, members, growing, constraints, &mut Vec::new());
    if !is_blocked(&results) || is_blocked(&recheck(context, Constraints::StackFile)) {
        return results;
    }
    // The failures have a single cause, so the first one is enough.
    let (failed, mut results): (Vec<_>, Vec<_>) =
        recheck(merged, Constraints::PodTemplate).into_iter().partition(|(_, blocker)| blocker.is_some());
    if let Some((check, Some(mut blocker))) = failed.into_iter().next() {
        let fields = scheduling::removable_fields(foreign);
        blocker.add_facts(fields.iter().map(|field| Fact::new("remove", field.to_take_flag())));
        blocker.help = Some(FOREIGN_CONSTRAINT_HELP.into());
        results.push((check, Some(blocker)));
    }
    results
}

/// Checks that there are nodes and volumes for new, restarted and replaced members.
fn check_placement(
    context: PlanContext<'_>,
    Moves { moves, to_return, .. }: &Moves,
    growing: bool,
    constraints: Constraints,
    warnings: &mut Vec<Warning>,
) -> Vec<Checked> {
    let replaced: Vec<usize> = moves.iter().filter_map(replaced_ordinal).collect();
    let restarted: Vec<usize> = moves.iter().filter_map(restarted_ordinal).chain(to_return.clone()).collect();
    warnings.extend(shared_nodes::warning(context, &replaced, &restarted, growing));
    let mut results = Vec::new();
    if growing {
        let check = check_node_count(context);
        if check.outcome == CheckOutcome::Fail {
            let warning = message!("{detail}: {SHARE_NODES_HELP}", detail = check.detail, SHARE_NODES_HELP);
            warnings.push(WarningCode::TooFewNodes.warning(warning));
        }
        results.push((check, None));
    }
    if (growing || !replaced.is_empty())
        && let Some(check) = check_volume_count(context)
    {
        if check.outcome == CheckOutcome::Fail {
            warnings.push(WarningCode::TooFewVolumes.warning(check.detail.clone()));
        }
        results.push((check, None));
    }
    if !restarted.is_empty() {
        results.extend(room::check_any_node_accepts_pods(context, constraints, warnings));
    }
    for ordinal in restarted {
        results.extend(room::check_stranded_volume(context, ordinal, constraints));
    }
    if let Some(failed) = room::check_any_volume_is_free(context, &replaced) {
        // The node checks would fail too, but no change to the nodes can help.
        results.push(failed);
        return results;
    }
    let mut promised = placement::Promised::new();
    for ordinal in replaced {
        results.push(room::check_node_for_replacement(
            context,
            ordinal,
            replicas_at_join(moves, ordinal),
            &mut promised,
            constraints,
            warnings,
        ));
    }
    for ordinal in moves.iter().filter_map(restarted_ordinal) {
        results.extend(room::check_room_beside_members(
            context,
            ordinal,
            &mut promised,
            constraints,
            warnings,
        ));
    }
    results
}

/// Returns the ordinal of the voter that a step removes in order to replace it.
fn replaced_ordinal(Moved { before, after, .. }: &Moved) -> Option<usize> {
    let mut voters = before.members.iter().filter(|(_, listed)| **listed == Listed::Voter);
    let (ordinal, _) = voters.find(|(ordinal, _)| !after.members.contains_key(ordinal))?;
    Some(*ordinal).filter(|ordinal| *ordinal < before.wanted)
}

/// Returns the StatefulSet's replica count when the replacement for `ordinal` joins. Members that earlier steps
/// remove no longer occupy a node at that point.
fn replicas_at_join(moves: &[Moved], ordinal: usize) -> usize {
    let joins = |moved: &&Moved| moved.after.members.get(&ordinal) == Some(&Listed::Invited);
    moves.iter().find(joins).or(moves.last()).map_or(ORDINALS, |moved| moved.before.replicas)
}

/// Returns the ordinal of the member that a step restarts, if that member was serving until then.
fn restarted_ordinal(Moved { before, step, .. }: &Moved) -> Option<usize> {
    step.rolling_restarts().find(|ordinal| !before.unresponsive.contains(ordinal))
}

/// Builds the result of the node check when the nodes could not be listed.
fn skipped_node_check(context: PlanContext<'_>) -> Check {
    let detail = context.observed.live.nodes.known().err().unwrap_or("not allowed to list nodes");
    Check::new(CheckKind::Nodes, CheckOutcome::Unchecked, detail)
}

/// Checks that enough nodes accept the members' pods.
fn check_node_count(context: PlanContext<'_>) -> Check {
    let PlanContext { desired, observed, .. } = context;
    let Some(nodes) = observed.live.nodes.found() else {
        return skipped_node_check(context);
    };
    let usable = nodes.iter().filter(|node| placement::rejection_reason(desired, node).is_none()).count();
    let members = usize::from(desired.stack.members);
    let accept = if usable == 1 { "accepts" } else { "accept" };
    let detail = format!("{usable} of {} {accept} pods", count(nodes.len(), "node"));
    if desired.needs_a_node_each() && usable < members {
        let detail = match members {
            1 => detail,
            _ => format!("{detail}, but {members} members each need their own node"),
        };
        return if desired.stack.placement.autoscaler {
            Check::new(
                CheckKind::Nodes,
                CheckOutcome::Unchecked,
                format!("{detail}; the autoscaler has to add the missing nodes"),
            )
        } else {
            Check::new(CheckKind::Nodes, CheckOutcome::Fail, detail)
        };
    }
    Check::new(CheckKind::Nodes, CheckOutcome::Pass, detail)
}

/// Checks that there are enough free volumes for the new members. Returns `None` with dynamic provisioning, or if
/// no member is added and no volume is free. The checks of replacements then decide whether that matters.
fn check_volume_count(context: PlanContext<'_>) -> Option<Check> {
    let PlanContext { desired, observed, .. } = context;
    let volumes = match observed.live.volumes.known() {
        Ok(volumes) => volumes.filter(|volumes| placement::are_statically_provisioned(volumes))?,
        Err(reason) => return Some(Check::new(CheckKind::Volumes, CheckOutcome::Unchecked, reason)),
    };
    let pvcs = observed.live.pvcs.found().map_or(0, Vec::len);
    let new = usize::from(desired.stack.members).saturating_sub(pvcs);
    let free = placement::count_free_volumes(desired, &observed.live, volumes);
    let suitable = count(free, "suitable free volume");
    if free < new {
        let detail = format!("too few volumes: {suitable} for {}", count(new, "new member"));
        return Some(Check::new(CheckKind::Volumes, CheckOutcome::Fail, detail));
    }
    (free > 0).then(|| Check::new(CheckKind::Volumes, CheckOutcome::Pass, suitable))
}

/// Checks the dry run of a new pod or PVC.
fn check_dry_run(context: PlanContext<'_>, check: CheckKind, key: &ObjectKey, adds_members: bool) -> Checked {
    let PlanContext { desired, observed, .. } = context;
    let kind = key.kind;
    let namespace_exists =
        observed.live.objects.get(&desired.namespace.key).is_some_and(|found| !found.is_absent());
    match observed.dry_runs.get(key) {
        None if namespace_exists => unchecked(check, NOBODY_ASKED),
        None | Some(DryRun::NamespaceMissing) => unchecked(
            check,
            "the namespace does not exist yet; this is checked again once it has been created",
        ),
        Some(DryRun::Accepted { warnings, .. }) if !warnings.is_empty() => {
            passed(check, format!("{kind} dry-run, with warnings: {}", warnings.join("; ")))
        }
        // An exceeded quota only matters when adding members, because a restarted pod frees its own share first.
        Some(DryRun::Rejected { message, .. })
            if adds_members || !admission_help::is_quota_exceeded(message) =>
        {
            let blocked = if adds_members {
                admission_help::blocked_by_rejection(key, message)
            } else {
                admission_help::blocked_by_template_rejection(key, message)
            };
            (Check::new(check, CheckOutcome::Fail, format!("{kind} refused")), Some(blocked))
        }
        Some(DryRun::Accepted { .. } | DryRun::Rejected { .. }) => passed(check, format!("{kind} dry-run")),
        // The failure itself is reported in `Plan::failed_reads`.
        Some(DryRun::Failed(_)) => unchecked(check, format!("{kind} could not be checked")),
        Some(DryRun::Conflict { .. } | DryRun::Exists) => unchecked(check, format!("{kind} already exists")),
    }
}
