//! Turns everything that a plan depends on into a finished [`Plan`].
//!
//! `plan`, `apply`, offline plans and the guard all come here, and differ only in their [`PlanInputs`].

use std::collections::BTreeSet;

use jiff::Timestamp;

use super::{
    Against, Allowances, Draft, Fact, Intent, Plan, Warning,
    commands::{Commands, Found},
    destination::{ChartPvc, Destination},
    helm,
    make::{self, Drafted},
    new_defaults, offline, once,
    ownership::renamed_stack,
    rollback, vanished,
};
use crate::{
    desired::Desired,
    stack::{Checked, IN_SYNC_JOB, helm::Release},
    value::command::Target,
    world::observed::{Observed, Snapshots, guard::Counted},
};

/// Everything that a plan depends on.
#[derive(Clone, Copy)]
pub struct PlanInputs<'a> {
    /// The desired state, as [`adjust_to_live`](super::adjust_to_live()) returns it.
    pub desired: &'a Desired,
    /// The observed state, with the result of each dry run that [`objects_to_dry_run`](super::objects_to_dry_run())
    /// lists. Its journal holds the previous stack file.
    pub observed: &'a Observed,
    /// The requested one-time operations.
    pub intent: &'a Intent,
    /// The current time.
    pub now: Timestamp,
    /// The recording that `observed` comes from, or `None` if it was read from a live cluster.
    pub against: Option<&'a Against>,
    /// The file that `desired` comes from. The guard has none.
    pub file: Option<PlannedFile<'a>>,
    /// What is known about the command that asks for the plan.
    pub caller: Option<&'a Caller>,
    /// The guard's counters, including the repair that is being planned. `None` keeps the journal's counters.
    pub guard_counters: Option<&'a [Counted]>,
}

/// The stack file that is being planned.
#[derive(Clone, Copy)]
pub struct PlannedFile<'a> {
    /// The path to show in messages and suggested commands.
    pub path: &'a str,
    /// The file's text. If a Helm release supplies the file, the text also describes that release.
    pub text: &'a str,
    /// The validated contents.
    pub checked: &'a Checked,
    /// The stacks of the same namespace that have a file in the same directory, or `None` if it was not read.
    pub sibling_stacks: Option<&'a BTreeSet<String>>,
}

/// What a plan needs to know about the command that asks for it, and about the machine that runs the command.
#[derive(Clone, Debug, Default)]
pub struct Caller {
    /// Where a run saves its snapshot. `None` if the plan is neither shown nor applied.
    pub destination: Option<Destination>,
    /// The PVC for snapshots, in a Job of the Helm chart.
    pub chart_pvc: Option<ChartPvc>,
    /// Completes suggested commands. Without it, they only name the stack file.
    pub commands: Option<Commands>,
    /// The allowances in the values of a Helm release that is only being previewed. If the plan needs more, a warning
    /// says how to grant them.
    pub helm_allowances: Option<Allowances>,
    /// Whether a plan that needs an allowance also prints the token for it, because flags may not be an option.
    pub offers_token: bool,
    /// The warnings that came up while the inputs were gathered, such as a backup that `latest` skipped.
    pub warnings: Vec<Warning>,
    /// The backups in the bucket, if the command has just listed them. The plan then does not list them again.
    pub listed_backups: Option<Snapshots>,
}

impl<'a> PlanInputs<'a> {
    /// Returns the inputs for a plan against a live cluster that has no stack file and no caller.
    pub fn new(desired: &'a Desired, observed: &'a Observed, intent: &'a Intent, now: Timestamp) -> Self {
        PlanInputs {
            desired,
            observed,
            intent,
            now,
            against: None,
            file: None,
            caller: None,
            guard_counters: None,
        }
    }
}

/// Like [`plan`](super::plan()), but does not ask the adviser, which makes plans of its own.
pub(super) fn plan_without_advice(inputs: PlanInputs<'_>) -> Plan {
    let PlanInputs { desired, observed, intent, now, against, file, caller, guard_counters } = inputs;
    let Drafted { mut plan, accepted, dry_runs } = make::draft_for_approval(desired, observed, intent, now);
    if let Some(counters) = guard_counters {
        plan.guard.counted = counters.to_vec();
    }
    if let Some(file) = file {
        helm::add_expect_requirement(&mut plan, file.path, file.text, &observed.live);
    }
    match against {
        Some(against) => offline::mark_unverified(&mut plan, against),
        None => add_live_findings(&mut plan, inputs),
    }
    if let Some(caller) = caller {
        add_findings_about_caller(&mut plan, caller, inputs);
    }
    if let Some(file) = file {
        add_once_table(&mut plan, file, inputs);
    }
    new_defaults::omit_waiting_if_blocked(&mut plan);
    if let Some(file) = file {
        refer_to_file(&mut plan, file);
    }
    if let Some(commands) = caller.and_then(|caller| caller.commands.as_ref()) {
        commands.complete_in_plan(&mut plan, Found { desired, observed, now });
    }
    plan.finish(desired, &accepted, &dry_runs)
}

/// Adds what depends on the previous stack file or on other stacks. A recording has neither.
fn add_live_findings(
    plan: &mut Draft,
    PlanInputs { desired, observed, intent, now, file, .. }: PlanInputs<'_>,
) {
    let live = &observed.live;
    if let Some(file) = file {
        helm::block_repeated_attempt(plan, file.path, file.text, desired, live, now);
        helm::rollback::exempt(plan, file, live, now);
        vanished::check_helm_release(plan, file.text, live, now);
    }
    plan.rollback = rollback::promise(plan, desired, live);
    let Some(file) = file else { return };
    if !plan.is_applicable() || intent.end.is_some() {
        return;
    }
    if plan.resolved_intent.restore.is_none() {
        plan.warnings.extend(renamed_stack::adopted_neighbour_warning(desired, live));
    }
    plan.warnings.extend(helm::warnings(file.path, file.text, &file.checked.stack, live));
    if let Some(siblings) = file.sibling_stacks {
        plan.warnings.extend(renamed_stack::renamed(desired, live, |stack| siblings.contains(stack)));
    }
}

fn add_findings_about_caller(plan: &mut Draft, caller: &Caller, inputs: PlanInputs<'_>) {
    let PlanInputs { desired, observed, intent, file, .. } = inputs;
    plan.warnings.extend(caller.warnings.iter().cloned());
    if let Some(destination) = &caller.destination {
        let release =
            file.filter(|file| helm::is_helm_release_file(file.path)).and_then(|file| Release::of(file.text));
        let of_job = release.map(|release| destination.for_helm_job(&release, &desired.stack));
        of_job.as_ref().unwrap_or(destination).check(plan, desired, observed, intent);
    }
    if let Some(pvc) = &caller.chart_pvc {
        pvc.block_if_full(plan, &observed.members);
        pvc.show_addresses(plan);
    }
}

/// Comes after everything that can add a grant.
fn add_once_table(
    plan: &mut Draft,
    file: PlannedFile<'_>,
    PlanInputs { observed, intent, caller, .. }: PlanInputs<'_>,
) {
    let is_helm = helm::is_helm_release_file(file.path);
    let limits = once::Limits {
        may_roll_back: !is_helm && file.path != IN_SYNC_JOB,
        offers_token: is_helm || caller.is_some_and(|caller| caller.offers_token),
    };
    once::add_to_plan(plan, file.checked, &observed.live, intent, limits);
    if let Some(allowances) = caller.and_then(|caller| caller.helm_allowances.as_ref())
        && (!allowances.missing(plan).is_empty() || intent.is_from_table)
    {
        plan.warnings.extend(helm::missing_allowance_warning(plan, file.text));
    }
}

/// Adds the source location of each key that blocks the plan, and inserts the file's path into suggested commands.
fn refer_to_file(plan: &mut Draft, file: PlannedFile<'_>) {
    let target = Target::file(file.path);
    for message in plan.advice_mut() {
        message.set_target(&target);
    }
    for blocked in &mut plan.blocked {
        let place = blocked.key.as_ref().and_then(|key| file.checked.places.of(key));
        blocked.add_facts(place.map(|text| Fact::new("set at", text)));
    }
}
