//! Which backup should a plan advise, and which writes does it leave out by choosing other data?
//!
//! The judge in `world::rules::way_back` compares the backups with each other. This module adds what the stack has
//! recorded and what its members have, and turns the verdict into refusals, warnings and advice.
//!
//! For example, the only member that still has data is at revision 900, and a snapshot of the same cluster has
//! reached revision 1200. `--recover` would lose 300 revisions that still exist, so it is refused, and the help
//! names the snapshot.

use crate::{
    desired::{Desired, Names, restore_pod_past},
    plan::{
        Action, Blocked, Code, Command, Expects, Plan,
        model::{facts::recorded_cluster, given::Given},
    },
    value::{member::Id, object::Object, put_back::Origin},
    world::{
        observed::{Intended, Journal, KnownSnapshot, Live, journal::Source},
        roster::Known,
        rules::way_back::{Judge, only_in},
    },
};

/// The ID of the recorded cluster. `None` if there is none, or if the records are unreadable or disagree.
fn cluster(desired: &Desired, live: &Live) -> Option<Id> {
    recorded_cluster(desired, live).ok()?
}

/// The judge of this stack's backups. It is told the recorded cluster, and since when an unfinished restore has
/// been saving the members' data.
pub fn judge<'a>(desired: &Desired, live: &'a Live) -> Judge<'a> {
    let rescued = live.journal.found().and_then(Journal::rescued_since);
    Judge::knowing(&live.snapshots, cluster(desired, live), rescued)
}

/// The backup with the most of the members' own history. If their cluster's history has several branches, the
/// members may be on any of them, so this is the backup with the lowest revision. `None` if no cluster is recorded,
/// or if it has no backup.
pub fn of_members(desired: &Desired, live: &Live) -> Option<KnownSnapshot> {
    judge(desired, live)
        .of_cluster(cluster(desired, live)?)
        .into_iter()
        .min_by_key(|backup| backup.revision)
        .cloned()
}

/// Refuses to continue with the members' data, whose highest revision is `best`, if a backup of their own history
/// has a higher one. Continuing would lose writes that can still be restored.
pub fn has_more(Given { desired, observed, .. }: Given<'_>, best: i64) -> Option<Blocked> {
    let newest = of_members(desired, &observed.live).filter(|backup| backup.revision > best)?;
    let what = if newest.is_log() { "the change log" } else { "a snapshot" };
    Some(Blocked::because(
        Code::SnapshotIsNewer,
        format!("what the members have left is at revision {best}, but {what} has more: {newest}"),
        format!("{}. If it is damaged, move it away and plan again", help(desired, &observed.live)?),
    ))
}

/// Advice that gives the restore command for each backup that can be chosen, and says why a person has to choose,
/// if so. `None` without a backup.
pub fn help(desired: &Desired, live: &Live) -> Option<String> {
    let judge = judge(desired, live);
    let options = judge
        .choices
        .iter()
        .map(|backup| format!("use {} for {}", Command::restore(&backup.path), judge.describe(backup)));
    let advice = options.reduce(|joined, next| format!("{joined}. Or {next}"))?;
    Some(judge.question().map_or(advice.clone(), |why| format!("choose, because {why}: {advice}")))
}

/// The backups that may have writes which the members lack.
///
/// Without a quorum, the backup of the members' own history is not compared by revision here: their volumes may
/// have more than any member that answers, and are compared once a run has read them.
pub fn beyond_members(Given { desired, observed, roster, .. }: Given<'_>) -> Vec<KnownSnapshot> {
    let best = roster.members().filter_map(Known::answer).map(|status| status.revision).max();
    let revision = best.filter(|_| roster.has_quorum()).unwrap_or(i64::MAX);
    let cluster = cluster(desired, &observed.live).unwrap_or(Id(0));
    judge(desired, &observed.live).beyond(cluster, revision).into_iter().cloned().collect()
}

/// The path of the snapshot or the point that takes the place of all data, whether it is restored onto volumes or
/// put back as keys. `None` for any other plan, also for one that only puts back the keys with a prefix.
pub fn source(intended: &Intended) -> Option<&str> {
    let keys = intended.put_back.as_ref().filter(|keys| keys.prefix.0.is_empty()).map(|keys| &keys.origin);
    match (intended.restore.as_ref().map(|restored| &restored.source), keys) {
        (Some(Source::Snapshot { path, .. }), _) | (None, Some(Origin::Snapshot { path, .. })) => Some(path),
        _ => None,
    }
}

/// The warnings of a plan that chooses its data: which backups have writes that this data may lack, and whether
/// some backups could not be listed. A move and `--restore previous` get none.
pub fn warnings(given @ Given { desired, observed, intended, .. }: Given<'_>) -> Vec<String> {
    if !intended.chooses_data() {
        return Vec::new();
    }
    let (judge, beyond) = (judge(desired, &observed.live), beyond_members(given));
    let left_out = match (source(intended), &intended.restore) {
        (Some(path), _) => judge.left_out_by(path),
        (_, Some(restored)) if !restored.is_recovery() => return Vec::new(),
        _ => beyond.iter().collect(),
    };
    let left_out = only_in(&left_out).map(|writes| {
        format!("this may leave out {writes}. Their backups stay, but are no longer advised: `etcdctl-stack backups FILE` lists them")
    });
    let accepts = if intended.restore.as_ref().is_some_and(|restored| restored.is_recovery()) {
        ". `--allow-rollback` accepts that risk"
    } else {
        ""
    };
    let unread = observed
        .live
        .snapshots
        .unread
        .as_ref()
        .map(|why| format!("a backup may have more, as {why}{accepts}"));
    left_out.into_iter().chain(unread).collect()
}

/// The pod that restores the snapshot or point at `source`, or the members' own data if that is `None`.
///
/// The restored revision jumps past every revision that any backup has, so that no revision which clients have seen
/// is given out again. The journal's count of earlier restores is not enough for that, because a new journal knows
/// of none.
pub fn restore_pod(desired: &Desired, live: &Live, source: Option<&str>) -> Object {
    let judge = judge(desired, live);
    let from = source.map_or_else(|| of_members(desired, live), |path| Some(judge.locate(path)?.1));
    let highest = judge.lineage.copies.iter().map(|copy| copy.end.revision).max().unwrap_or(0);
    let ahead = usize::try_from(highest - from.map_or(0, |backup| backup.revision)).unwrap_or(0);
    restore_pod_past(&desired.stack, &desired.names, live.journal.found().map_or(0, Journal::clusters), ahead)
}

/// The number of steps after which the data that a person has chosen is being served, so that the run can record
/// the choice. `None` if the plan chooses no data, or ends the stack.
pub fn chosen_after(plan: &Plan, names: &Names) -> Option<usize> {
    let serves = |action: &Action| match action {
        Action::Apply { object, expects: Expects::Absent, .. } => object.key == names.client_service(),
        _ => matches!(action, Action::RecordCluster | Action::PutKeysBack { .. }),
    };
    let last = plan.steps.iter().rposition(|step| step.actions.iter().any(serves));
    (plan.intended.chooses_data() && plan.intended.end.is_none())
        .then(|| last.map_or(plan.steps.len(), |last| last + 1))
}
