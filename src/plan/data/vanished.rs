//! Detects that a stack which looks new has existed before.
//!
//! For example, someone deletes the namespace, with the journal and all PVCs. The next plan looks like a first one,
//! and would create an empty cluster. But the bucket has a snapshot at revision 5000, so the plan says how to restore
//! it, and needs `--allow-rollback`. Any such *trace* of an earlier cluster needs that consent:
//!
//! | Trace | Unless |
//! |---|---|
//! | A backup | A `destroy` gave it up, or it is a local snapshot from another kubeconfig context |
//! | A store that cannot be searched | |
//! | A Released volume of one of the stack's PVCs | A `destroy` gave it up |
//! | Another stack of the same Helm release | The same upgrade has applied it under another alias |

use jiff::Timestamp;

use crate::{
    desired::Desired,
    plan::{
        Action, Cost, Draft, Ending, Step, Warning, WarningCode,
        data::{backup_choice, released_volumes},
        model::facts::recorded_cluster,
    },
    stack::helm::{Release, SAME_UPGRADE_TIME},
    value::message::{Message, message},
    world::{
        observed::{EMPTY_REVISION, Effort, KnownSnapshot, Live, Lookup, journal::RunRecord},
        rules::backup_choice::BackupAssessment,
    },
};

/// Returns the backup with the newest writes, if the stack is known not to exist. Ignores backups of an empty
/// cluster.
pub fn snapshot(desired: &Desired, live: &Live) -> Option<KnownSnapshot> {
    if !is_stack_absent(desired, live) {
        return None;
    }
    let choices = backup_choice::assess_backups(desired, live).choices;
    choices.into_iter().find(|backup| backup.revision > EMPTY_REVISION)
}

/// Returns true if the stack has no StatefulSet, no bootstrap in progress and no recorded cluster. Returns false if
/// any of these could not be read.
fn is_stack_absent(desired: &Desired, live: &Live) -> bool {
    live.objects.get(&desired.names.stateful_set()).is_some_and(Lookup::is_absent)
        && live.has_read_pvcs_pods_and_journal()
        && !has_bootstrap_begun(live)
        && matches!(recorded_cluster(desired, live), Ok(None))
}

fn has_bootstrap_begun(live: &Live) -> bool {
    live.journal.found().is_some_and(|journal| journal.bootstrap.is_some())
}

/// Returns true if the plan begins the bootstrap of a cluster, and restores no data into it.
pub fn creates_empty_cluster(plan: &Draft, live: &Live) -> bool {
    let restores = plan.resolved_intent.restore.is_some() || plan.resolved_intent.key_restore.is_some();
    plan.steps.iter().any(Step::begins_bootstrap) && !restores && !has_bootstrap_begun(live)
}

/// Returns the newest backup that has data which this stack may have lost.
pub fn newest_backup_of_lost_data(live: &Live) -> Option<KnownSnapshot> {
    backup_choice::backups_of_lost_data(live)
        .found
        .into_iter()
        .max_by_key(|backup| (backup.saved_at, backup.revision))
}

/// Requires `--allow-rollback` if the plan creates an empty cluster in place of one that may have been lost. Clients
/// would find a healthy cluster without their keys.
pub fn check(plan: &mut Draft, desired: &Desired, live: &Live) {
    if !creates_empty_cluster(plan, live) {
        return;
    }
    let traces = Vec::from_iter(
        describe_lost_backups(live).into_iter().chain(released_volumes::describe_lost(desired, live)),
    );
    if traces.is_empty() {
        plan.warnings.extend(unchecked_warning(live).or_else(|| other_backups_warning(desired, live)));
    }
    require_consent(plan, traces);
}

/// Like [`check`], for the trace that depends on the stack file: the Helm release has applied a stack with another
/// name, and seems to have renamed it.
pub fn check_helm_release(plan: &mut Draft, file_text: &str, live: &Live, now: Timestamp) {
    let Some(release) = Release::of(file_text).filter(|_| creates_empty_cluster(plan, live)) else { return };
    let is_replaced = |run: &RunRecord| {
        let Some(other) = Release::of(&run.stack).filter(|other| other.name == release.name) else {
            return false;
        };
        // Under Argo CD, every sync has the same revision.
        !(release.is_beside(&other) && now < run.finished_at.unwrap_or(now) + SAME_UPGRADE_TIME)
    };
    let replaced = live.runs_of_other_stacks.iter().filter(|(_, run)| is_replaced(run));
    let traces = replaced.map(|(stack, _)| {
        message!(
            "the data of Helm release {release} is in the stack `{stack}`, and is not moved. If you have changed \
             `stack.name` or the chart's alias, change it back",
            release = release.name,
            stack,
        )
    });
    require_consent(plan, traces.collect());
}

fn require_consent(plan: &mut Draft, traces: Vec<Message>) {
    if traces.is_empty() {
        return;
    }
    let traces = Message::join(traces, ". Also, ");
    let warning = message!("this plan creates an EMPTY cluster, but {traces}", traces);
    plan.warnings.push(WarningCode::EmptyClusterDespiteBackups.warning(warning));
    if !plan.replaces_lost_cluster()
        && let Some(step) = plan.steps.iter_mut().find(|step| step.begins_bootstrap())
    {
        step.costs.push(Cost::Rollback);
    }
}

impl Draft {
    /// Returns true if a `destroy` deletes the stack's data and all its PVCs, but not its namespace.
    pub(crate) fn destroys_data_and_keeps_namespace(&self) -> bool {
        first_step_after_data_is_destroyed(self)
            .is_some_and(|index| self.steps[index].actions.contains(&Action::DeleteRecords))
    }

    /// Returns the warning that says how to avoid an empty cluster in place of a lost one.
    pub(crate) fn lost_cluster_warning(&self) -> Option<&Warning> {
        self.warnings.iter().find(|warning| warning.code == WarningCode::EmptyClusterDespiteBackups)
    }
}

fn describe_lost_backups(live: &Live) -> Option<Message> {
    let lost = backup_choice::backups_of_lost_data(live);
    match backup_choice::help_for_choices(&BackupAssessment::of(&lost)) {
        Some(help) => {
            Some(message!("there are snapshots of an earlier cluster. To get that data back, {help}", help))
        }
        None if lost.effort == Some(Effort::Thorough) => Some(message!(
            "cannot tell whether an earlier cluster has snapshots: {why}. Once that is fixed, a new stack needs \
             no allowance",
            why = lost.unread.as_ref()?,
        )),
        None => None,
    }
}

fn unchecked_warning(live: &Live) -> Option<Warning> {
    Some(WarningCode::EmptyClusterBackupsUnchecked.warning(message!(
        "this plan creates an empty cluster. `apply` first looks for snapshots of an earlier cluster, and \
         stops if it finds any or cannot look. {why}",
        why = live.snapshots.unread.as_ref()?
    )))
}

/// Mentions the backups that need no consent, in case the user wants their data after all.
fn other_backups_warning(desired: &Desired, live: &Live) -> Option<Warning> {
    snapshot(desired, live)?;
    Some(WarningCode::EmptyClusterAfterDestroy.warning(message!(
        "this plan creates an empty cluster. There are snapshots of a stack with this name that was \
         destroyed, or is in another kubeconfig context. To start with that data instead, {help}",
        help = backup_choice::help(desired, live)?,
    )))
}

/// If a `destroy` deletes the stack's data and keeps no PVC, returns the index of the first step at which the data is
/// gone. The run then records this next to the backups, while the namespace can still run a pod.
pub fn first_step_after_data_is_destroyed(plan: &Draft) -> Option<usize> {
    let ends_install =
        |action: &Action| matches!(action, Action::DeleteRecords | Action::DeleteNamespace { .. });
    // An interrupted run may already have deleted the data, after saving its final snapshot.
    let had_data = !plan.grants().deleted_pvcs().is_empty() || plan.saved.is_some();
    let deletes_data = plan.resolved_intent.end == Some(Ending::Destroy) && had_data;
    if deletes_data { plan.first_step_with(ends_install) } else { None }
}
