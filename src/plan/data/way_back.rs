//! What a plan makes of the judge's verdict on the backups.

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

fn cluster(desired: &Desired, live: &Live) -> Option<Id> {
    recorded_cluster(desired, live).ok()?
}

pub fn judge<'a>(desired: &Desired, live: &'a Live) -> Judge<'a> {
    let rescued = live.journal.found().and_then(Journal::rescued_since);
    Judge::knowing(&live.snapshots, cluster(desired, live), rescued)
}

/// The backup with the most of the members' own history. If that may be one of several, the shortest.
pub fn of_members(desired: &Desired, live: &Live) -> Option<KnownSnapshot> {
    judge(desired, live)
        .of_cluster(cluster(desired, live)?)
        .into_iter()
        .min_by_key(|backup| backup.revision)
        .cloned()
}

/// Refuses to continue with the members' data at this revision, if a backup has that and more.
pub fn has_more(Given { desired, observed, .. }: Given<'_>, best: i64) -> Option<Blocked> {
    let newest = of_members(desired, &observed.live).filter(|backup| backup.revision > best)?;
    let what = if newest.is_log() { "the change log" } else { "a snapshot" };
    Some(Blocked::because(
        Code::SnapshotIsNewer,
        format!("what the members have left is at revision {best}, but {what} has more: {newest}"),
        format!("{}. If it is damaged, move it away and plan again", help(desired, &observed.live)?),
    ))
}

/// How to go back, in a sentence; `None` without a backup.
pub fn help(desired: &Desired, live: &Live) -> Option<String> {
    let judge = judge(desired, live);
    let options = judge
        .choices
        .iter()
        .map(|backup| format!("use {} for {}", Command::restore(&backup.path), judge.describe(backup)));
    let advice = options.reduce(|joined, next| format!("{joined}. Or {next}"))?;
    Some(judge.question().map_or(advice.clone(), |why| format!("choose, because {why}: {advice}")))
}

/// The backups that may have writes which the members lack. Volumes are compared once a run has read them.
pub fn beyond_members(Given { desired, observed, roster, .. }: Given<'_>) -> Vec<KnownSnapshot> {
    let best = roster.members().filter_map(Known::answer).map(|status| status.revision).max();
    let revision = best.filter(|_| roster.has_quorum()).unwrap_or(i64::MAX);
    let cluster = cluster(desired, &observed.live).unwrap_or(Id(0));
    judge(desired, &observed.live).beyond(cluster, revision).into_iter().cloned().collect()
}

/// The snapshot or the point that takes the place of all data.
pub fn source(intended: &Intended) -> Option<&str> {
    let keys = intended.put_back.as_ref().filter(|keys| keys.prefix.0.is_empty()).map(|keys| &keys.origin);
    match (intended.restore.as_ref().map(|restored| &restored.source), keys) {
        (Some(Source::Snapshot { path, .. }), _) | (None, Some(Origin::Snapshot { path, .. })) => Some(path),
        _ => None,
    }
}

/// What a plan gives up by choosing its data.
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

/// The pod that restores this source, or else the members' data. It jumps past every revision that a backup has:
/// a journal that is new does not know of earlier restores.
pub fn restore_pod(desired: &Desired, live: &Live, source: Option<&str>) -> Object {
    let judge = judge(desired, live);
    let from = source.map_or_else(|| of_members(desired, live), |path| Some(judge.locate(path)?.1));
    let highest = judge.lineage.copies.iter().map(|copy| copy.end.0).max().unwrap_or(0);
    let ahead = usize::try_from(highest - from.map_or(0, |backup| backup.revision)).unwrap_or(0);
    restore_pod_past(&desired.stack, &desired.names, live.journal.found().map_or(0, Journal::clusters), ahead)
}

/// After how many steps the data that a person has chosen is being served, so that the choice can be recorded.
pub fn chosen_after(plan: &Plan, names: &Names) -> Option<usize> {
    let serves = |action: &Action| match action {
        Action::Apply { object, expects: Expects::Absent, .. } => object.key == names.client_service(),
        _ => matches!(action, Action::RecordCluster | Action::PutKeysBack { .. }),
    };
    let last = plan.steps.iter().rposition(|step| step.actions.iter().any(serves));
    (plan.intended.chooses_data() && plan.intended.end.is_none())
        .then(|| last.map_or(plan.steps.len(), |last| last + 1))
}
