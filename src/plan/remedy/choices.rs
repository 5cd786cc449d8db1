//! Advice on which data to continue with. It is one command only if that loses no write which any copy has.

use super::{Remedy, PlannedAdvice, caveats};
use crate::{
    plan::{
        Intent, Plan, Restore,
        data::{served, way_back},
        model::given::Given,
    },
    value::member::Contents,
    world::{observed::KnownSnapshot, rules::way_back::only_in},
};

/// The way back if the members have nothing that the backups lack; `None` without a backup.
pub fn going_back(given: Given<'_>) -> Option<Remedy> {
    let judge = way_back::judge(given.desired, &given.observed.live);
    let (first, volumes) = (judge.choices.first()?, caveats::unread_volumes(given));
    let Some(why) = judge.question() else { return Some(restore(given, first, &volumes)) };
    let choices = judge.choices.iter().map(|backup| restore(given, backup, "")).collect();
    Some(Remedy::Choose { what: why + &volumes, choices })
}

/// The choice that a restore has left, if it was given up after the members were pointed at its data.
pub fn between_folders(given: Given<'_>, plain_plan: &Plan) -> Option<Remedy> {
    let gap = served::gap(given.desired, given.observed).filter(|_| plain_plan.is_applicable())?;
    let back = gap
        .way_back
        .map(|intent| PlannedAdvice::with(given, intent).advise("returns to the data from before the restore"));
    let onward = PlannedAdvice::with(given, Intent::default()).advise("starts the data that the members point at");
    let what = "a restore was given up half way".to_owned();
    Some(Remedy::Choose { what, choices: back.into_iter().chain([onward]).collect() })
}

/// Advice to continue with the members' data, beside the backups that may have more.
pub(super) fn or_backups(given: Given<'_>, planned: PlannedAdvice, purpose: &str) -> Remedy {
    let (beyond, unread) = (way_back::beyond_members(given), given.observed.live.snapshots.unread.as_ref());
    if beyond.is_empty() && unread.is_none() {
        return planned.advise(purpose);
    }
    let unread = unread.map(|why| format!(", as {why}")).unwrap_or_default();
    let backups =
        beyond.iter().map(|backup| restore(given, backup, ". Writes that only the members have are left out"));
    Remedy::Choose {
        what: format!(
            "a backup may have writes that the members lack{unread}{}",
            caveats::unread_volumes(given)
        ),
        choices: backups.chain([planned.advise(&format!("{purpose}{}", left_out(given)))]).collect(),
    }
}

/// What the members may lack, as a sentence that follows another.
pub fn left_out(given: Given<'_>) -> String {
    let unread = given
        .observed
        .live
        .snapshots
        .unread
        .as_ref()
        .map(|_| "writes in backups that were not read".to_owned());
    let writes = only_in(&way_back::beyond_members(given).iter().collect::<Vec<_>>()).or(unread);
    writes.map(|writes| format!(". It may leave out {writes}")).unwrap_or_default()
}

fn restore(given: Given<'_>, backup: &KnownSnapshot, caveat: &str) -> Remedy {
    let KnownSnapshot { path, bytes, .. } = backup.clone();
    let restore = Restore::Snapshot { path, sha256: String::new(), bytes, contents: Contents::default() };
    let planned = PlannedAdvice::with(given, Intent { restore: Some(restore), ..Intent::default() });
    let what = way_back::judge(given.desired, &given.observed.live).describe(backup);
    planned.advise(&format!("goes back to {what}{}{caveat}", caveats::another_cluster(given, backup)))
}
