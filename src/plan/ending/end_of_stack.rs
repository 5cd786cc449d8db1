//! Builds the plan that destroys or releases a stack. Such a plan makes no other changes.
//!
//! Repeating the command resumes an interrupted run. Any other plan is blocked until then, so that nobody
//! recreates a half-deleted stack by accident.

use std::collections::BTreeSet;

use jiff::Timestamp;

use super::{destroy, release};
use crate::{
    desired::Desired,
    plan::{
        Action, Blocked, Code, Command, Draft, Intent, check, compare,
        empty::empty,
        model::facts::{reported_version, running_version},
        ownership::inventory::{self, recorded_inventory, still_existing},
    },
    value::{message::message, object::Kind},
    world::{
        observed::{
            FailedRead, Observed,
            journal::{Ending, RunRecord},
        },
        roster::Roster,
    },
};

/// Returns the plan that destroys or releases the stack, or a blocked plan if such a run is unfinished and
/// `intent` asks for something else. Returns `None` if neither is requested or in progress.
pub fn plan_destroy_or_release(
    desired: &Desired,
    observed: &Observed,
    intent: &Intent,
    now: Timestamp,
) -> Option<Draft> {
    let begun = intent.unfinished_run(&observed.live).and_then(|run| Some((run, run.resolved_intent.end?)));
    if begun.is_none() && intent.end.is_none() {
        return None;
    }
    let mut plan = plan_without_steps(desired, observed, now);
    match (begun, intent.end) {
        (Some((run, begun)), asked) if asked != Some(begun) => {
            plan.blocked.push(unfinished_run_reason(&plan, run, begun));
            plan.resolved_intent = run.resolved_intent.clone();
        }
        (_, Some(Ending::Destroy)) => destroy::destroy(&mut plan, desired, observed, intent),
        (_, Some(Ending::Release)) => release::release(&mut plan, desired, observed),
        (_, None) => {}
    }
    Some(plan)
}

/// Returns a plan with no steps that is blocked for the given reasons.
pub fn plan_blocked_by(
    desired: &Desired,
    observed: &Observed,
    intent: &Intent,
    reasons: Vec<Blocked>,
    now: Timestamp,
) -> Draft {
    let mut plan = plan_without_steps(desired, observed, now);
    plan.resolved_intent.end = intent.end;
    plan.blocked.extend(reasons);
    plan
}

/// Returns a plan with no steps, after checking the permissions and the journal's inventory.
fn plan_without_steps(desired: &Desired, observed: &Observed, now: Timestamp) -> Draft {
    let live = &observed.live;
    let (check, missing) = check::check_permissions(&live.rights);
    let failed_reads =
        live.objects.iter().filter_map(|(key, found)| FailedRead::of(format!("`{key}`"), found));
    let version = reported_version(observed).or_else(|| running_version(desired, live));
    Draft {
        // Prefer the running version to the stack file's, because it wrote the data that is kept.
        version: version.unwrap_or(desired.stack.version).to_string(),
        blocked: missing.into_iter().chain(inventory::copied_journal_blocker(desired, live)).collect(),
        warnings: inventory::ignored_entries_warning(desired, live).into_iter().collect(),
        checks: vec![check],
        inventory: still_existing(&recorded_inventory(desired, live), live),
        failed_reads: failed_reads.chain(compare::failed_reads(observed)).collect(),
        ..empty(desired, observed, &Roster::of(&desired.names, observed), now)
    }
}

/// Reports an interrupted destroy or release, and how to resume or abandon it.
fn unfinished_run_reason(plan: &Draft, run: &RunRecord, begun: Ending) -> Blocked {
    let command = Command::apply(Intent { end: Some(begun), ..Intent::default() });
    let (code, what) = match begun {
        Ending::Destroy => (Code::UnfinishedDestroy, "is being destroyed"),
        Ending::Release => (Code::UnfinishedRelease, "is being released"),
    };
    Blocked::because(
        code,
        format!(
            "stack `{}` {what}: the run started by {} stopped after {} of {} steps",
            plan.stack, run.who, run.steps.done, run.steps.all
        ),
        message!(
            "{command} resumes the run. Use `--abandon` to discard the run and make a new plan from the current \
         state",
            command
        ),
    )
}

/// Returns the kinds of objects that a plan deletes, and therefore needs permission to delete.
pub fn deletes(plan: &Draft) -> BTreeSet<Kind> {
    let actions = plan.steps.iter().flat_map(|step| &step.actions);
    let kinds = actions.flat_map(|action| match action {
        Action::Delete { key, .. } | Action::DeleteNamespace { key, .. } | Action::Orphan { key, .. } => {
            vec![key.kind]
        }
        Action::DeleteRecords => vec![Kind::ConfigMap, Kind::Lease],
        Action::AddLearner { .. }
        | Action::Adopt { .. }
        | Action::AdoptCluster { .. }
        | Action::Apply { .. }
        | Action::BeginBootstrap
        | Action::Bind { .. }
        | Action::ChangeAuth { .. }
        | Action::Compact
        | Action::CreateNamespace { .. }
        | Action::CreatePod { .. }
        | Action::Defragment { .. }
        | Action::DeletePvc { .. }
        | Action::Disarm
        | Action::DisarmStopHook { .. }
        | Action::DiscardBootstrapPvc { .. }
        | Action::Downgrade { .. }
        | Action::Empty { .. }
        | Action::EndPods { .. }
        | Action::FlushLogs
        | Action::ForgetCluster
        | Action::ForgetMember { .. }
        | Action::GiveSourceBack
        | Action::Grow { .. }
        | Action::Issue { .. }
        | Action::LabelPvc { .. }
        | Action::MoveIn { .. }
        | Action::Promote { .. }
        | Action::ProtectPvc { .. }
        | Action::RestoreKeys { .. }
        | Action::ReadVolumes { .. }
        | Action::RecordCluster
        | Action::RecordMember { .. }
        | Action::RecordVersion { .. }
        | Action::RecreateUnboundPvc { .. }
        | Action::Release { .. }
        | Action::RemoveField { .. }
        | Action::RemoveMember { .. }
        | Action::RequireExpect
        | Action::RecordCertificates { .. }
        | Action::RevokeCertificates { .. }
        | Action::Restart { .. }
        | Action::RestartTogether { .. }
        | Action::Restore { .. }
        | Action::SaveSurvivors { .. }
        | Action::HideHelmRelease { .. }
        | Action::SetPeerUrls { .. }
        | Action::Snapshot
        | Action::StageSnapshot { .. }
        | Action::StartAgain { .. }
        | Action::StopMembers { .. }
        | Action::StopRequiringExpect { .. }
        | Action::TakeOutOfRelease { .. } => Vec::new(),
    });
    kinds.collect()
}
