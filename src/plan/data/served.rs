//! Checks that a plan does not start members on data that is older than the data clients last used.
//!
//! This applies to every plan that starts a cluster on existing data, regardless of flags. If writes may be missing,
//! the plan describes them, explains how to return to the newer data, and needs `--allow-rollback`.
//!
//! For example, a restore switches the members to the data of `a.db` and is killed. After a `destroy`, the next plan
//! only creates a StatefulSet. The members would still serve `a.db`, although clients last wrote to the directory
//! `data`.
//!
//! The check is skipped when a run resumes an approved restore or move, or starts a member in a cluster with a
//! quorum.

use super::{
    data_dirs::{self, reconciled_volume_record},
    missing_keys, move_in,
    restore::{self, previous, rebuild},
};
use crate::{
    desired::Desired,
    plan::{
        Action, Command, Cost, Draft, Expects, Intent, Step, Warning, WarningCode,
        model::facts::current_data_dir,
    },
    value::message::{Message, message},
    world::{
        observed::{Journal, Live, Observed, Served, VolumeRecord, journal::RestoreSource},
        roster::Roster,
    },
};

/// Describes how the active data directory may be older than the data that clients last used.
pub struct MissingWrites {
    /// A phrase naming the data that the members would serve, and the data that may be newer.
    pub what: String,
    /// The flags that switch back to the newer data, or `None` if that is not possible.
    pub switch_back: Option<Intent>,
}

impl MissingWrites {
    /// Describes the missing data and how to return to it. `start` begins the sentence, as in "this plan starts".
    pub fn of(&self, start: &str) -> Message {
        let advice = match &self.switch_back {
            Some(intent) => switch_back_advice(intent.clone()),
            None => message!(
                "{backups} lists the snapshots, which may have those writes",
                backups = Command::tool("backups"),
            ),
        };
        message!("{start} {what}. {advice}", start, what = self.what, advice)
    }
}

fn switch_back_advice(intent: Intent) -> Message {
    message!("{undo} returns to the data that the members had before", undo = Command::apply(intent))
}

/// Describes the writes that could be lost by starting the members on the active data directory. Returns `None` if
/// that directory has every write, or if the cluster has a quorum or no volumes.
///
/// An unreadable volume record is reported too, because any directory could then be the newest.
pub fn find_missing_writes(desired: &Desired, observed: &Observed) -> Option<MissingWrites> {
    if desired.names.data_in_pods || Roster::of(&desired.names, observed).has_quorum() {
        return None;
    }
    missing_writes_in_active_data_dir(desired, &observed.live)
}

/// Describes the missing writes if the members are already serving older data without the user's approval. This
/// happens if they restart after someone has restored an old bootstrap ConfigMap.
fn unapproved_rollback(desired: &Desired, observed: &Observed) -> Option<MissingWrites> {
    let live = &observed.live;
    if !data_dirs::has_unapproved_directory_switch(desired, live) {
        return None;
    }
    let roster = Roster::of(&desired.names, observed);
    let is_serving = roster.has_quorum()
        && live.journal.found()?.cluster_id == Some(roster.etcd_state?.membership.cluster_id);
    if is_serving { missing_writes_in_active_data_dir(desired, live) } else { None }
}

fn missing_writes_in_active_data_dir(desired: &Desired, live: &Live) -> Option<MissingWrites> {
    let data_dir = current_data_dir(desired, live);
    let record = match reconciled_volume_record(desired, live) {
        Ok(record) => record,
        Err(why) => {
            let what = format!(
                "the data in the directory `{data_dir}`, which may be older than the data that clients last \
                 used: {why}"
            );
            return Some(MissingWrites { what, switch_back: None });
        }
    };
    let journal = live.journal.found()?;
    let left_out = describe_omitted_data(journal, &record, &data_dir)?;
    Some(MissingWrites {
        what: format!("{}, and not {left_out}", describe_data_dir_contents(journal, &record, &data_dir)),
        switch_back: previous::switch_back_intent(desired, live),
    })
}

/// Returns the `status` warning for an unfinished restore or an outdated data directory, with instructions for
/// returning to the earlier data.
pub fn restore_status_warning(desired: &Desired, observed: &Observed) -> Option<Message> {
    let live = &observed.live;
    if let Some(missing_writes) = unapproved_rollback(desired, observed) {
        return Some(missing_writes.of("the members serve"));
    }
    let gap = find_missing_writes(desired, observed)
        .map(|missing_writes| missing_writes.of("the next start would serve"));
    let restore = live.journal.found().and_then(Journal::unfinished_restore);
    let roster = Roster::of(&desired.names, observed);
    if roster.has_quorum() && rebuild::is_outstanding(desired, live) {
        return Some(rebuild::describe_unraised_revision());
    }
    if restore.is_none_or(|restore| restore.instead_of.is_none()) || roster.has_quorum() {
        return gap;
    }
    if can_abandon(desired, live) && !restore::is_beyond_repair(desired, live, &roster) {
        return Some(message!(
            "{first}. {abandon} cancels the restore and starts the members with their existing data",
            first = gap.unwrap_or_else(|| "a restore is unfinished".into()),
            abandon = Command::abandon(),
        ));
    }
    gap.or_else(|| {
        let advice = switch_back_advice(previous::switch_back_intent(desired, live)?);
        Some(message!("a restore is unfinished. {advice}", advice))
    })
}

/// Returns true if `--abandon` is enough to undo the unfinished restore: the members have not switched data
/// directories yet, and their current directory is not known to be outdated.
pub fn can_abandon(desired: &Desired, live: &Live) -> bool {
    restore::pending_run(desired, live).is_some()
        && !reconciled_volume_record(desired, live)
            .is_ok_and(|record| record.served.has_last_served_elsewhere(&current_data_dir(desired, live)))
}

/// Describes the writes that a plan discards, as in "discards any writes that the snapshot lacks". This accompanies
/// all advice to use `--allow-rollback`. Returns `None` if the plan does not need that flag.
pub fn describe_discarded_writes(plan: &Draft, desired: &Desired, live: &Live) -> Option<String> {
    if !plan.grants().rolls_back() {
        return None;
    }
    if plan.replaces_lost_cluster() {
        return Some("creates an empty cluster, without the data in the backups".to_owned());
    }
    let writes = match (
        plan.resolved_intent.restore.as_ref().map(|restore| &restore.source),
        &plan.resolved_intent.key_restore,
    ) {
        (Some(RestoreSource::Snapshot { .. }), _) => "any writes that the snapshot lacks".to_owned(),
        (Some(RestoreSource::Survivors), _) => "any writes that the recovered database lacks".to_owned(),
        (Some(RestoreSource::Cluster(_)), _) => {
            "any writes that were not copied from the source cluster".to_owned()
        }
        (Some(RestoreSource::DataDir(_) | RestoreSource::Rebuild), _) => {
            format!("any writes that are only in the data directory `{}`", current_data_dir(desired, live))
        }
        _ if missing_keys::snapshot_argument(desired, live).is_some() => {
            "the keys that have not been restored yet (the snapshot still has them)".to_owned()
        }
        (None, Some(keys)) => {
            format!("the newer values of the keys{}", keys.prefix.under_prefix_phrase())
        }
        (None, None) => {
            format!("any writes that are only in {}", describe_other_served_data_dirs(desired, live))
        }
    };
    Some(format!("discards {writes}"))
}

fn describe_other_served_data_dirs(desired: &Desired, live: &Live) -> String {
    let served = reconciled_volume_record(desired, live).map_or_default(|record| record.served);
    let active = current_data_dir(desired, live);
    let others = Vec::from_iter(served.directories_other_than(&active).map(|other| format!("`{other}`")));
    if others.is_empty() {
        "another data directory on the volumes".to_owned()
    } else {
        format!("the data directory {}", others.join(" or "))
    }
}

/// Describes the data directories, other than `started`, that clients may have used. Returns `None` if there are
/// none.
fn describe_omitted_data(journal: &Journal, record: &VolumeRecord, started: &str) -> Option<String> {
    let Served { last, since } = &record.served;
    let descriptions = record.served.directories_other_than(started).map(|data_dir| {
        let verb = match (last.as_deref() == Some(data_dir), since.is_empty()) {
            (true, true) => "were last",
            (true, false) => "were earlier",
            (false, _) => "may have been",
        };
        format!("{}, which clients {verb} served", describe_data_dir_contents(journal, record, data_dir))
    });
    let doubt =
        if since.contains(started) { ". Either data directory may have the newest writes" } else { "" };
    Some(descriptions.reduce(|joined, next| format!("{joined}, or {next}"))? + doubt)
}

/// Describes a data directory by its cluster ID. If the ID is unknown, names the snapshot that was restored into the
/// directory.
fn describe_data_dir_contents(journal: &Journal, record: &VolumeRecord, data_dir: &str) -> String {
    let (bootstrap, cluster) = match journal.dormant_clusters.get(data_dir) {
        Some(dormant) => (&dormant.bootstrap, dormant.cluster_id),
        None => (&journal.bootstrap, journal.cluster_id),
    };
    let snapshot = bootstrap.as_ref().and_then(|bootstrap| bootstrap.snapshot.as_ref());
    let what = match (cluster, snapshot.map(|sha256| record.snapshots.get(sha256))) {
        (Some(id), _) => format!("the data of cluster {id}"),
        (None, Some(Some(name))) => format!("the snapshot {name}"),
        (None, Some(None)) => "a restored snapshot".to_owned(),
        (None, None) => "the data".to_owned(),
    };
    format!("{what} in the directory `{data_dir}`")
}

/// Adds a warning and requires `--allow-rollback` if the members would serve data that could lack recent writes. There
/// are three cases: the data directory is outdated, `--move-in` could not compare its copy with the source, or only
/// some keys were restored.
///
/// A pending restore never starts members on the current directory, so it only gets a warning about the newer data.
pub fn check(plan: &mut Draft, desired: &Desired, observed: &Observed, intent: &Intent) {
    let live = &observed.live;
    if plan.resolved_intent.end.is_some() {
        return;
    }
    let is_restoring = restore::pending(desired, live, &plan.resolved_intent).is_some();
    let resumes = intent.unfinished_run(live).is_some_and(|run| run.resolved_intent.restore.is_some());
    let missing_writes = if is_restoring || resumes { None } else { find_missing_writes(desired, observed) };
    let warning = missing_writes
        .map(|missing_writes| WarningCode::StartsOlderData.warning(missing_writes.of("this plan starts")))
        .or_else(|| move_in::stale_copy_warning(desired, observed, &plan.resolved_intent))
        .or_else(|| missing_keys::warning(desired, live, &plan.resolved_intent));
    if let Some(warning) = warning
        && let Some(step) = plan.steps.iter_mut().find(|step| lets_clients_in(desired, step))
    {
        step.costs.push(Cost::Rollback);
        plan.warnings.push(warning);
    }
    if !is_restoring
        && let Some(missing_writes) = unapproved_rollback(desired, observed)
        && let Some(step) = plan.steps.first_mut()
    {
        step.costs.push(Cost::Rollback);
        plan.warnings
            .push(WarningCode::ContinuesWithOlderData.warning(missing_writes.of("this plan continues with")));
    }
    if is_restoring && find_missing_writes(desired, observed).is_some() {
        plan.warnings.extend(omitted_data_warning(plan, desired, live));
    }
}

/// Returns true if this step lets clients reach the data. With volumes, any step that starts members does so. Without
/// volumes, the keys are restored first, and clients get access when the client Service is created.
fn lets_clients_in(desired: &Desired, step: &Step) -> bool {
    let names = &desired.names;
    step.actions.iter().any(|action| match action {
        Action::Apply { object, expects: Expects::Absent, .. } if names.data_in_pods => {
            object.key == names.client_service()
        }
        _ if names.data_in_pods => false,
        Action::Apply { object, .. } => object.key == names.stateful_set() && object.replicas() != Some(0),
        Action::Restart { .. } | Action::RestartTogether { .. } | Action::CreatePod { .. } => true,
        Action::AddLearner { .. }
        | Action::Adopt { .. }
        | Action::AdoptCluster { .. }
        | Action::BeginBootstrap
        | Action::Bind { .. }
        | Action::ChangeAuth { .. }
        | Action::Compact
        | Action::CreateNamespace { .. }
        | Action::Defragment { .. }
        | Action::Delete { .. }
        | Action::DeletePvc { .. }
        | Action::DeleteNamespace { .. }
        | Action::DeleteRecords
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
        | Action::Orphan { .. }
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
        | Action::Restore { .. }
        | Action::SaveSurvivors { .. }
        | Action::HideHelmRelease { .. }
        | Action::SetPeerUrls { .. }
        | Action::Snapshot
        | Action::StageSnapshot { .. }
        | Action::StartAgain { .. }
        | Action::StopMembers { .. }
        | Action::StopRequiringExpect { .. }
        | Action::TakeOutOfRelease { .. } => false,
    })
}

/// Warns that this restore leaves out data that clients have used. Called when an earlier restore has left the
/// members pointing at a data directory that may be outdated.
fn omitted_data_warning(plan: &Draft, desired: &Desired, live: &Live) -> Option<Warning> {
    let journal = live.journal.found()?;
    let record = reconciled_volume_record(desired, live).ok()?;
    let started = match &plan.resolved_intent.restore.as_ref()?.source {
        RestoreSource::DataDir(data_dir) => data_dir.as_str(),
        _ => "",
    };
    Some(WarningCode::RestoreOmitsData.warning(format!(
        "after this plan, the members will not use {}",
        describe_omitted_data(journal, &record, started)?
    )))
}
