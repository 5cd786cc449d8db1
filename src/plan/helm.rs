//! Instructions, blockers and warnings for stacks that a Helm release manages.

use jiff::Timestamp;
use serde_json::json;

use crate::{
    desired::Desired,
    plan::{
        self, Action, Approval, Blocked, Code, Command, Digest, Draft, Intent, Plan, Warning, WarningCode,
        failed_start::read_record, missing_keys, served,
    },
    stack::{
        Stack,
        helm::{IN_JOBS, RENDERED, Release, SAME_UPGRADE_TIME},
        parse_stored,
    },
    value::{
        message::{Message, message},
        shell::quoted,
    },
    world::observed::{Live, Observed, ResolvedIntent, template_record::HelmRevision},
};

pub mod rollback;

/// Whether this stack file name belongs to a Helm release, whose plans are applied by `helm upgrade`.
pub fn is_helm_release_file(file: &str) -> bool {
    file == IN_JOBS || file.starts_with(RENDERED)
}

/// Adds the step that turns `tool.require_expect` on or off. Does nothing for a stack file that is not a Helm release's,
/// or that the command line has read back from the cluster.
pub(super) fn add_expect_requirement(plan: &mut Draft, file: &str, text: &str, live: &Live) {
    if is_helm_release_file(file)
        && let Some(release) = Release::of(text)
    {
        plan.add_expect_requirement(release.settings.is_some_and(|settings| settings.require_expect), live);
    }
}

/// Returns the Helm revision that rendered a stack file, or `None` if the file is not from the chart.
pub fn helm_revision(text: &str) -> Option<HelmRevision> {
    let Release { name, settings, .. } = Release::of(text)?;
    Some(HelmRevision { release: name, number: settings.and_then(|settings| settings.revision) })
}

/// Returns the Helm release that rendered a stack file, with the revision that was applied before it. The number is
/// `None` if it is unknown, or if the revisions do not count up, as under Argo CD, which has no `helm rollback`.
pub(crate) fn revision_before(text: &str, live: &Live) -> Option<HelmRevision> {
    let HelmRevision { release, number: current } = helm_revision(text)?;
    let earlier =
        last_release(live).filter(|last| last.name == release).and_then(|last| last.settings?.revision);
    Some(HelmRevision { release, number: earlier.filter(|earlier| Some(*earlier) < current) })
}

/// Blocks a Job of the Helm chart if another Job of the same upgrade has already failed with this pod template.
pub(super) fn block_repeated_attempt(
    plan: &mut Draft,
    file: &str,
    text: &str,
    desired: &Desired,
    live: &Live,
    now: Timestamp,
) {
    let Some(failure) = plan::rollback::repeated_failure(desired, live) else { return };
    let is_same_upgrade = failure.helm == helm_revision(text) && now < failure.at + SAME_UPGRADE_TIME;
    if file == IN_JOBS && is_same_upgrade && plan.resolved_intent.end.is_none() {
        let help = message!(
            "{next_step}. To try the same values again, start a new upgrade, or under Argo CD, sync in \
             {minutes} minutes",
            next_step = plan::rollback::describe_next_step(desired, live, &read_record(live)),
            minutes = SAME_UPGRADE_TIME.as_mins()
        );
        let reason = plan::rollback::describe_failure(desired, &failure);
        plan.warnings.retain(|warning| warning.code != WarningCode::TemplateFailedBefore);
        plan.blocked.push(Blocked::because(Code::TemplateFailed, reason, help));
    }
}

/// If `text` is a Job's stack file, and the backup test has just failed another Job of the same upgrade, returns when.
/// This Job finds the settings unchanged, but must not turn that failure into a success.
pub(crate) fn failed_backup_test_of_upgrade(
    file: &str,
    text: &str,
    live: &Live,
    now: Timestamp,
) -> Option<Timestamp> {
    let last_run = live.journal.found()?.run.as_ref()?;
    let test = live.failed_backup_test()?;
    let is_same_upgrade = file == IN_JOBS && last_run.stack == text && now < test.at + SAME_UPGRADE_TIME;
    (is_same_upgrade && test.has_failed_run).then_some(test.at)
}

/// Returns the Helm release that supplied the last run's stack file. Returns `None` if that run was a `destroy` or
/// `release`.
pub fn last_release(live: &Live) -> Option<Release> {
    Release::of(&live.journal.found()?.run.as_ref().filter(|run| run.resolved_intent.end.is_none())?.stack)
}

/// Describes what an upgrade needs a token for, and the `--set` flag with that token. `text` is the release's stack
/// file. Returns `None` if no token would allow the plan.
pub fn how_to_allow(plan: &Draft, text: &str) -> Option<String> {
    let needed = plan.once.needed.as_ref()?;
    let values = Release::of(text)?.settings?.values;
    let mut effects =
        Vec::from_iter(plan.once.operations.iter().map(|line| format!("`once` requests `{line}`")));
    effects.extend(plan.grants().0.iter().map(|grant| grant.sentence(plan)));
    effects.dedup();
    let flag = quoted(&format!("{values}tool.allow.once={}", needed.token));
    let how = if !plan.once.operations.is_empty() {
        // Without its token, the table would request the operations again in the next upgrade.
        format!("set `{values}once.allow` to `{}` in the same place as the operations", needed.token)
    } else if needed.drops_operations {
        format!("remove `{values}once` from the values, and upgrade with `--set {flag}`")
    } else {
        format!("upgrade with the same values and `--set {flag}`")
    };
    Some(format!("{}. To allow this one change, {how}", effects.join(", and ")))
}

/// Says which value lets an upgrade apply this plan. `text` is the release's stack file.
pub(super) fn missing_allowance_warning(plan: &Draft, text: &str) -> Option<Warning> {
    let mut message = how_to_allow(plan, text)?;
    if plan.replaces_lost_cluster() {
        message.push_str(
            ". To restore a backup instead, install the release without that value. Its Job then changes \
             nothing, and records the values that the restore command needs",
        );
    }
    Some(WarningCode::HelmNeedsAllowance.warning(message))
}

/// The sentence that is printed before the flag from `helm_approval_flag`.
pub(crate) const HOW_TO_EXPECT: &str = "To carry out only this plan, install or upgrade with:";

/// Returns the Helm flag that restricts an upgrade to this plan. `text` is the release's stack file. Returns `None` if
/// the plan is blocked or has no digest.
pub(crate) fn helm_approval_flag(text: &str, plan: &Plan) -> Option<String> {
    if !plan.is_applicable() {
        return None;
    }
    let prefix = Release::of(text)?.settings?.values;
    Some(format!("--set {}", quoted(&format!("{prefix}tool.expect={}", plan.digest.as_ref()?.0))))
}

/// Explains why the digest in `tool.expect` does not approve this plan. Returns `None` if the digest approves the plan,
/// or if there is nothing to approve.
pub(crate) fn describe_digest_mismatch(
    expected: &str,
    text: &str,
    plan: &Plan,
    live: &Live,
) -> Option<String> {
    if plan.is_empty() {
        return None;
    }
    let flag = helm_approval_flag(text, plan)?;
    let approval = Approval { digest: expected.to_owned(), saved: None };
    approval.require_plan_covered(plan, live, &Intent::default()).err()?;
    let approved = Digest(expected.to_owned()).short();
    let last_run = live.journal.found().and_then(|journal| journal.run.as_ref());
    let what = if last_run.is_some_and(|run| run.digest.starts_with(expected)) {
        format!("plan {approved} in `tool.expect` has already run, and further changes need a second plan")
    } else {
        format!(
            "the plan has changed: `tool.expect` approves {approved}, but the current plan is {}",
            plan.digest.as_ref()?.short()
        )
    };
    let mut actions = plan.steps.iter().flat_map(|step| &step.actions);
    let caution = if actions.any(|action| matches!(action, Action::StopRequiringExpect { .. })) {
        " The new plan turns `tool.require_expect` off."
    } else {
        ""
    };
    Some(format!(
        "{what}.{caution} Review the new plan with `plan -` or in the Job's log. To approve it, upgrade with the same values and `{flag}`"
    ))
}

/// Explains why a Helm release cannot apply a plan that needs `--allow-rollback`, and what the user can run
/// instead.
pub(crate) fn describe_refused_rollback(desired: &Desired, observed: &Observed) -> Message {
    let keys = || missing_keys::warning(desired, &observed.live, &ResolvedIntent::default());
    let restore_advice = served::restore_status_warning(desired, observed)
        .or_else(|| Some(keys()?.message))
        .map_or_default(|text| message!(": {text}", text));
    message!(
        "this plan may discard writes, and a Helm release never rolls data back. You have to choose which \
         data to keep{restore_advice}. To accept the loss of those writes, run {apply}. Then upgrade again",
        restore_advice,
        apply = Command::plain_apply()
    )
}

/// Returns Helm-related warnings for a plan. If the stack file comes from a Helm release, returns that release's
/// warnings. Otherwise, warns if the next `helm upgrade` would undo the plan's changes.
pub fn warnings(file: &str, text: &str, stack: &Stack, live: &Live) -> Vec<Warning> {
    if is_helm_release_file(file) {
        return Release::of(text).iter().flat_map(release_warnings).collect();
    }
    let changed = last_release(live).filter(|release| !matches_stack_file(stack, &release.text()));
    Vec::from_iter(changed.map(|release| {
        WarningCode::HelmWillUndoChanges.warning(format!(
            "Helm release {} manages this stack, and its next upgrade will undo the changes from this \
             file. To keep them, add them to the release's values",
            release.name
        ))
    }))
}

/// Returns warnings about allowances that also approve later upgrades, and about ignored `global` values.
pub(crate) fn release_warnings(release: &Release) -> Vec<Warning> {
    let mut warnings = Vec::new();
    for message in release.describe_lasting_allowances() {
        warnings.push(WarningCode::HelmAllowanceStillSet.warning(message));
    }
    for message in release.describe_ignored_globals() {
        warnings.push(WarningCode::HelmGlobalIgnored.warning(message));
    }
    warnings
}

fn matches_stack_file(stack: &Stack, file: &str) -> bool {
    parse_stored("applied", file).is_ok_and(|applied| json!(applied.stack) == json!(stack))
}
