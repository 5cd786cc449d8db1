//! Advises whether to continue with the members' data or with a backup.
//!
//! The advice is a single command only if that command keeps every write that exists on any member or in any
//! backup. Otherwise the advice is a `Remedy::Choose`, in which each choice says what it leaves out.
//!
//! For example, all PVCs are gone, and the bucket has snapshots of one cluster at revisions 100 and 250. The second
//! contains the first, so the advice is to restore the snapshot at 250. If the bucket also has a snapshot of an
//! unrelated cluster with the same names, no backup has every write, and a user has to choose.

use super::{Advice, PlannedAdvice, Remedy, blocker_help, caveats, edits};
use crate::{
    plan::{
        Intent, Plan, Restore,
        data::{backup_choice, nothing_to_start, restore::previous, served},
        model::context::PlanContext,
    },
    value::{
        member::Contents,
        message::{Message, message},
    },
    world::{observed::KnownSnapshot, rules::backup_choice::describe_writes_in},
};

/// Advises restoring a backup when the members have no data that the backups lack. Offers a choice if
/// `backup_choice::assess_backups` finds no clear best backup. Returns `None` if there is no backup.
pub fn restore_backup(context: PlanContext<'_>) -> Option<Advice> {
    let assessment = backup_choice::assess_backups(context.desired, &context.observed.live);
    let first = assessment.choices.first()?;
    let volumes = caveats::unread_volumes(context);
    let Some(why) = assessment.why_user_must_choose() else {
        return Some(advise_restoring_snapshot(context, first, volumes).with_last_resort_as_sentence());
    };
    let choices = assessment
        .choices
        .iter()
        .map(|backup| advise_restoring_snapshot(context, backup, "").into_remedy())
        .collect();
    Some(Remedy::Choose { what: message!("{why}{volumes}", why, volumes), choices }.into())
}

/// Offers the choice between the configured data directory and the directory that last served clients. A plain `apply`
/// would start the members from the configured directory. Each choice includes a `--take` for any foreign field that
/// would block it.
///
/// Returns `None` if the members are serving, if starting them would lose no writes, or if both choices are blocked.
pub fn choose_data_directory(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Remedy> {
    let missing_writes = served::find_missing_writes(context.desired, context.observed)?;
    let back = missing_writes
        .switch_back
        .and_then(|intent| advise_unless_blocked(context, plain_plan, intent, RESTORE_PREVIOUS_PURPOSE));
    let keep_selected = advise_unless_blocked(
        context,
        plain_plan,
        Intent::default(),
        "starts the members from the currently selected data directory",
    );
    let what = format!(
        "`data-folder` in `{}` selects a data directory that may not have the latest writes",
        context.desired.names.bootstrap()
    );
    let choices: Vec<Remedy> = back.into_iter().chain(keep_selected).map(Advice::into_remedy).collect();
    (!choices.is_empty()).then(|| Remedy::Choose { what: what.into(), choices })
}

const RESTORE_PREVIOUS_PURPOSE: &str = "switches the members back to their previous data directory";

/// Advises this intent together with a `--take` for each foreign field that blocks the plain plan. Returns `None`
/// if its plan is blocked anyway.
fn advise_unless_blocked(
    context: PlanContext<'_>,
    plain_plan: &Plan,
    mut intent: Intent,
    purpose: &str,
) -> Option<Advice> {
    intent.take.extend(edits::blocking_fields(plain_plan));
    let undoes = if intent.take.is_empty() { "" } else { ", and undoes the edits that `--take` names" };
    let planned = PlannedAdvice::plan_with_needed_flags(context, intent);
    planned
        .plan
        .is_applicable()
        .then(|| planned.into_advice(format!("{purpose}{undoes}")).with_last_resort_as_sentence())
}

/// Advises returning to the previous data if no cluster can start from the members' configured data directory.
pub fn return_to_previous_data(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Advice> {
    let reason = nothing_to_start::check_startable_data(context)
        .filter(|reason| plain_plan.blocked.iter().any(|blocked| blocked.reason == reason.reason))?;
    let back = previous::switch_back_intent(context.desired, &context.observed.live);
    back.and_then(|intent| advise_unless_blocked(context, plain_plan, intent, RESTORE_PREVIOUS_PURPOSE))
        .or_else(|| Some(blocker_help(&reason).into()))
}

/// Advises `planned`, which continues with the members' data.
///
/// The advice becomes a choice if a backup might have writes that the members lack, or if the backups could not be
/// read. The backups with possible extra writes are listed first, and `planned` last.
pub(super) fn advise_with_backup_choices(
    context: PlanContext<'_>,
    planned: PlannedAdvice,
    purpose: impl Into<Message>,
) -> Advice {
    let purpose = purpose.into();
    let beyond = backup_choice::backups_ahead_of_members(context);
    let unread = context.observed.live.snapshots.unread.as_ref();
    if beyond.is_empty() && unread.is_none() {
        return planned.into_advice(purpose);
    }
    let unread = unread.map_or_default(|why| message!(", as {why}", why));
    let backups = beyond.iter().map(|backup| {
        advise_restoring_snapshot(
            context,
            backup,
            ". The restored cluster will not have any writes that exist only on the \
             members",
        )
        .into_remedy()
    });
    Remedy::Choose {
        what: message!(
            "a backup may have writes that the members lack{unread}{volumes}",
            unread,
            volumes = caveats::unread_volumes(context)
        ),
        choices: backups
            .chain([planned.into_single_remedy(message!(
                "{purpose}{caveat}",
                purpose,
                caveat = missing_writes_caveat(context)
            ))])
            .collect(),
    }
    .into()
}

/// Returns a caveat about the writes that backups may have and the members lack. Empty if the backups were read and
/// have no such writes.
pub fn missing_writes_caveat(context: PlanContext<'_>) -> String {
    let unread = context
        .observed
        .live
        .snapshots
        .unread
        .as_ref()
        .map(|_| "writes in backups that were not read".to_owned());
    let writes =
        describe_writes_in(&backup_choice::backups_ahead_of_members(context).iter().collect::<Vec<_>>())
            .or(unread);
    writes.map_or_default(|writes| format!(". It may leave out {writes}"))
}

/// Advises restoring `backup`. `caveat` is appended to the description.
fn advise_restoring_snapshot(
    context: PlanContext<'_>,
    backup: &KnownSnapshot,
    caveat: impl Into<Message>,
) -> Advice {
    let KnownSnapshot { path, bytes, .. } = backup.clone();
    let restore = Restore::Snapshot { path, sha256: String::new(), bytes, contents: Contents::default() };
    let planned = PlannedAdvice::plan_with_needed_flags(
        context,
        Intent { restore: Some(restore), ..Intent::default() },
    );
    let what = backup_choice::assess_backups(context.desired, &context.observed.live).describe(backup);
    planned.into_advice(message!(
        "goes back to {what}{other_cluster}{caveat}",
        what,
        other_cluster = caveats::other_cluster_caveat(context, backup),
        caveat = caveat.into()
    ))
}
