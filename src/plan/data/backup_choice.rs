//! Recommends a backup to restore, and reports the writes that a plan loses by using other data.
//!
//! `BackupAssessment` in `world::rules::backup_choice` compares the backups with each other. This module adds the
//! journal and the members' revisions to that comparison, and turns the result into errors, warnings and advice.
//!
//! For example, the only member that still has data is at revision 900, and a snapshot of the same cluster has
//! reached revision 1200. `--recover` would lose 300 revisions that still exist, so it is refused, and the help
//! names the snapshot.

use crate::{
    desired::{Desired, Names, restore_pod_past_seen_revisions},
    plan::{
        Action, Blocked, Code, Command, Draft, Expects, Warning, WarningCode,
        model::{context::PlanContext, facts::recorded_cluster},
    },
    value::{
        member::Id,
        message::{Message, message},
        object::Object,
    },
    world::{
        observed::{Ancestry, EMPTY_REVISION, Journal, KnownSnapshot, Live, Snapshots},
        roster::MemberFacts,
        rules::backup_choice::{BackupAssessment, describe_writes_in},
    },
};

/// The ID of the recorded cluster. `None` if there is none, or if the records are unreadable or disagree.
fn recorded_cluster_id(desired: &Desired, live: &Live) -> Option<Id> {
    recorded_cluster(desired, live).ok()?
}

/// Returns a `BackupAssessment` that compares this stack's backups. It takes into account the recorded cluster ID, and
/// the time at which any unfinished restore began saving the members' data.
pub fn assess_backups<'a>(desired: &Desired, live: &'a Live) -> BackupAssessment<'a> {
    let rescued = live.journal.found().and_then(Journal::restore_started_at);
    BackupAssessment::with_journal_facts(&live.snapshots, recorded_cluster_id(desired, live), rescued)
}

/// Returns the newest backup of the members' cluster, or `None` if no cluster is recorded or it has no backup.
///
/// If the cluster's history has diverged, the members could be on any branch. We then take the newest backup of each
/// branch, and return the backup with the lowest revision.
pub fn newest_backup_of_cluster(desired: &Desired, live: &Live) -> Option<KnownSnapshot> {
    assess_backups(desired, live)
        .candidates_of_cluster(recorded_cluster_id(desired, live)?)
        .into_iter()
        .min_by_key(|backup| backup.revision)
        .cloned()
}

/// Blocks a recovery if a backup of the same cluster is newer than `best`, the members' highest revision. The
/// recovery would lose writes that can still be restored.
pub fn block_if_backup_is_newer(
    PlanContext { desired, observed, .. }: PlanContext<'_>,
    best: i64,
) -> Option<Blocked> {
    let newest = newest_backup_of_cluster(desired, &observed.live).filter(|backup| backup.revision > best)?;
    let what = if newest.is_change_log_end() { "the change log" } else { "a snapshot" };
    Some(Blocked::because(
        Code::SnapshotIsNewer,
        format!("the members' remaining data is at revision {best}, but {what} is newer: {newest}"),
        message!(
            "{restore}. If that backup is damaged, move it out of the backup location and plan again",
            restore = help(desired, &observed.live)?,
        ),
    ))
}

/// Returns advice with a restore command for each candidate backup. If the user has to choose, the advice explains
/// why. Returns `None` if there are no backups.
pub fn help(desired: &Desired, live: &Live) -> Option<Message> {
    help_for_choices(&assess_backups(desired, live))
}

/// Like [`help`], for the candidates of this judge.
pub fn help_for_choices(assessment: &BackupAssessment<'_>) -> Option<Message> {
    if assessment.choices.is_empty() {
        return None;
    }
    let options = assessment.choices.iter().map(|backup| {
        let restore = Command::restore(&backup.path);
        message!("use {restore} for {data}", restore, data = assessment.describe(backup))
    });
    let advice = Message::join(options, ". Or ");
    Some(match assessment.why_user_must_choose() {
        Some(why) => message!("you have to choose a backup, because {why}: {advice}", why, advice),
        None => advice,
    })
}

/// The backups that may have writes which the members lack.
///
/// Without a quorum, a backup of the members' own history is not included just for having a higher revision. A volume
/// could have newer data than any responding member, so revisions are compared once a run has read the volumes.
pub fn backups_ahead_of_members(
    PlanContext { desired, observed, roster, .. }: PlanContext<'_>,
) -> Vec<KnownSnapshot> {
    let best = roster.members().filter_map(MemberFacts::response).map(|status| status.revision).max();
    let revision = if roster.has_quorum() { best.unwrap_or(i64::MAX) } else { i64::MAX };
    let cluster = recorded_cluster_id(desired, &observed.live).unwrap_or(Id(0));
    assess_backups(desired, &observed.live)
        .candidates_ahead_of(cluster, revision)
        .into_iter()
        .cloned()
        .collect()
}

/// Returns the backups that have data which this stack may have lost. Leaves out those whose data a `destroy` has
/// deleted and no restore has brought back, and the local snapshots of other kubeconfig contexts.
pub fn backups_of_lost_data(live: &Live) -> Snapshots {
    let Ancestry { choice, destroyed, .. } = &live.snapshots.ancestry;
    let assessment = BackupAssessment::of(&live.snapshots);
    let since_destroy = choice.as_ref().filter(|choice| live.last_destroyed_at() < Some(choice.at));
    let restored = since_destroy.and_then(|choice| Some(assessment.locate(choice.source.as_ref()?)?.0));
    let copies = assessment.lineage.copies.iter().enumerate();
    let not_destroyed =
        copies.filter(|(index, copy)| Some(*index) == restored || !destroyed.contains(copy.name));
    let lost =
        not_destroyed.filter_map(|(_, copy)| copy.known).filter(|backup| backup.revision > EMPTY_REVISION);
    Snapshots { found: lost.cloned().collect(), ..live.snapshots.clone() }
        .without_unrelated(live.target.kubernetes_cluster().as_ref())
}

/// Returns true if the backup being restored is known to lack later writes that another backup has. Such a restore is a
/// rollback even if the stack has no data left.
///
/// Returns false for a file that is not among the stack's backups, because nothing shows that it is the older one.
pub fn leaves_out_later_writes(
    PlanContext { desired, observed, resolved_intent, .. }: PlanContext<'_>,
) -> bool {
    let Some(path) = resolved_intent.restored_backup() else { return false };
    let assessment = assess_backups(desired, &observed.live);
    let Some((_, restored)) = assessment.locate(path) else { return false };
    let lost = backups_of_lost_data(&observed.live).found;
    let is_later = |backup: &KnownSnapshot| {
        backup.cluster_id == restored.cluster_id
            || backup.saved_at > restored.saved_at && lost.contains(backup)
    };
    assessment.candidates_not_contained_in(path).into_iter().any(is_later)
}

/// Warns if backups have writes that a restore or recovery may lose, or if some backups could not be listed. Does not
/// apply to a move or to `--restore previous`.
pub fn newer_backup_warnings(
    context @ PlanContext { desired, observed, resolved_intent, .. }: PlanContext<'_>,
) -> Vec<Warning> {
    if !resolved_intent.chooses_data_to_keep() {
        return Vec::new();
    }
    let assessment = assess_backups(desired, &observed.live);
    let beyond = backups_ahead_of_members(context);
    let left_out = match (resolved_intent.restored_backup(), &resolved_intent.restore) {
        (Some(path), _) => assessment.candidates_not_contained_in(path),
        (_, Some(restored)) if !restored.is_recovery() => return Vec::new(),
        _ => beyond.iter().collect(),
    };
    let left_out = describe_writes_in(&left_out).map(|writes| {
        WarningCode::NewerBackupLeftOut.warning(message!(
            "this may leave out {writes}. The backups with those writes are kept, but this tool will no \
             longer suggest restoring them. Run {backups} to list them",
            writes,
            backups = Command::tool("backups"),
        ))
    });
    let accepts = if resolved_intent.restore.as_ref().is_some_and(|restored| restored.is_recovery()) {
        ". `--allow-rollback` accepts that risk"
    } else {
        ""
    };
    let unread = observed.live.snapshots.unread.as_ref().map(|why| {
        WarningCode::NewerBackupsUnchecked.warning(message!(
            "a newer backup may exist, because {why}{accepts}",
            why,
            accepts
        ))
    });
    left_out.into_iter().chain(unread).collect()
}

/// Builds the pod that restores the backup at `source`, or the members' own data if `source` is `None`.
///
/// The pod raises the revision above every backup's revision, so that etcd never reuses a revision that clients have
/// seen. Counting the earlier restores in the journal is not enough, because the journal may have been recreated.
pub fn restore_pod(desired: &Desired, live: &Live, source: Option<&str>) -> Object {
    let assessment = assess_backups(desired, live);
    let from = source
        .map_or_else(|| newest_backup_of_cluster(desired, live), |path| Some(assessment.locate(path)?.1));
    let highest = assessment.lineage.copies.iter().map(|copy| copy.end.revision).max().unwrap_or(0);
    let ahead = usize::try_from(highest - from.map_or(0, |backup| backup.revision)).unwrap_or(0);
    restore_pod_past_seen_revisions(
        &desired.stack,
        &desired.names,
        live.journal.found().map_or(0, Journal::clusters),
        ahead,
    )
}

/// Returns the number of steps after which the cluster serves the restored data. At that point, the run records which
/// data the user chose. Returns `None` if the plan chooses no data, or if it destroys or releases the stack.
pub fn steps_until_restored_data_is_served(plan: &Draft, names: &Names) -> Option<usize> {
    let serves = |action: &Action| serves_restored_data(action, names);
    let last = plan.steps.iter().rposition(|step| step.actions.iter().any(serves));
    (plan.resolved_intent.chooses_data_to_keep() && plan.resolved_intent.end.is_none())
        .then(|| last.map_or(plan.steps.len(), |last| last + 1))
}

/// Returns true if clients can read the restored data once this action has run.
fn serves_restored_data(action: &Action, names: &Names) -> bool {
    match action {
        Action::Apply { object, expects: Expects::Absent, .. } => object.key == names.client_service(),
        Action::RecordCluster | Action::RestoreKeys { .. } => true,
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
        | Action::ReadVolumes { .. }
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
        | Action::TakeOutOfRelease { .. } => false,
    }
}
