//! Blocks or warns when `--abandon`, `destroy` or `release` would discard an unfinished run.
//!
//! Discarding a run does not undo its steps. A warning is usually enough, but the command may be blocked during a
//! restore or a `--move-in`.
//!
//! For example, a restore of `a.db` is killed after switching the stopped members to the restored data directory.
//! `apply --abandon` sounds like a rollback, but would start the members on `a.db`. We block it and suggest
//! `--restore previous` instead.

use crate::{
    desired::Desired,
    plan::{
        Blocked, Code, Command, Draft, Ending, Intent, OPERATIONS, Warning, WarningCode,
        data::{
            move_in::{Stage, Unfinished},
            restore, served,
        },
    },
    value::message::message,
    world::{
        observed::{Journal, Members, Observed, journal::RunRecord},
        roster::Roster,
    },
};

/// Returns the unfinished run if it is a restore, a recovery or a `--move-in`.
fn unfinished_restore(observed: &Observed) -> Option<&RunRecord> {
    observed.live.journal.found()?.unfinished().filter(|run| run.resolved_intent.restore.is_some())
}

/// Blocks `--abandon` or `release` if an unfinished restore or `--move-in` makes the command unsafe. Two
/// combinations are always allowed: `--abandon` with a new restore, and `release --abandon`.
pub fn blocking_reason(desired: &Desired, observed: &Observed, intent: &Intent) -> Option<Blocked> {
    let run = unfinished_restore(observed)?;
    match intent.end {
        None if intent.abandon && intent.restore.is_none() => block_unsafe_abandon(desired, observed),
        Some(Ending::Release) if !intent.abandon => block_unsafe_release(desired, observed, run),
        _ => None,
    }
}

/// Blocks `--abandon` once the members have switched to the restored data, because they would start on that data
/// anyway. Returns `None` if no writes would be lost, or if there is no rollback to suggest.
fn block_unsafe_abandon(desired: &Desired, observed: &Observed) -> Option<Blocked> {
    if served::can_abandon(desired, &observed.live) {
        return None;
    }
    let missing_writes = served::find_missing_writes(desired, observed)?;
    let switch_back = Command::apply(missing_writes.switch_back?);
    let finish = Command::plain_apply();
    Some(Blocked::because(
        Code::UnfinishedRestore,
        format!(
            "`--abandon` cannot undo this restore, because the members are already configured to use {}",
            missing_writes.what
        ),
        message!(
            "{switch_back} returns to the data from before the restore, and {finish} finishes the restore",
            switch_back,
            finish,
        ),
    ))
}

/// Blocks `release` during a restore or `--move-in`, unless the cluster is known to be serving clients. Also
/// returns `None` for a `--move-in` that has no unfinished stage recorded.
fn block_unsafe_release(desired: &Desired, observed: &Observed, run: &RunRecord) -> Option<Blocked> {
    let anyway = Command::apply(Intent { end: Some(Ending::Release), abandon: true, ..Intent::default() });
    let (reason, advice) = match Unfinished::of(desired, observed) {
        Some(moving) if moving.stage == Stage::Serves => return None,
        Some(moving) => (moving.describe(), moving.finish_or_abandon_advice().message()),
        None if run.resolved_intent.move_source_id().is_some()
            || Roster::of(&desired.names, observed).has_quorum() =>
        {
            return None;
        }
        None => {
            let is_pending = restore::pending(desired, &observed.live, &run.resolved_intent).is_some();
            let abandon = is_pending.then(|| Intent { abandon: true, ..Intent::default() });
            let undo = served::find_missing_writes(desired, observed)
                .map_or(abandon, |missing_writes| missing_writes.switch_back);
            let undo = undo.map(|intent| message!(", or undo it with {undo}", undo = Command::apply(intent)));
            (
                "a restore is unfinished, and the cluster does not appear to be serving clients".to_owned(),
                message!(
                    "finish it with {finish}{undo}",
                    finish = Command::plain_apply(),
                    undo = undo.unwrap_or_default(),
                ),
            )
        }
    };
    Some(Blocked::because(
        Code::UnfinishedRestore,
        reason,
        message!("{advice}. {anyway} releases the stack as it is", advice, anyway),
    ))
}

/// Prepends the warnings for `--abandon`, `destroy` and `release`. They say which unfinished run is discarded,
/// whether the cluster stays down, and whether its next start would use older data. Blocked plans get none of these
/// warnings.
pub fn add_warnings(plan: &mut Draft, desired: &Desired, observed: &Observed, intent: &Intent) {
    let run = observed.live.journal.found().and_then(Journal::unfinished);
    let moving = Unfinished::of(desired, observed);
    match (intent.end, run) {
        _ if !plan.blocked.is_empty() => {}
        (None, None) if intent.abandon && moving.is_none() => {
            plan.warnings.push(WarningCode::NothingToAbandon.warning(NOTHING_TO_ABANDON))
        }
        (None, Some(run)) if intent.abandon && moving.is_none() => {
            plan.warnings.push(abandoned_run_warning(run))
        }
        (None, _) => {}
        (Some(_), _) if plan.is_empty() => {}
        (Some(ending), _) => {
            let requested_run =
                run.filter(|run| run.resolved_intent.end.is_none() && !describe_operations(run).is_empty());
            plan.warnings.extend(
                moving
                    .map(|moving| WarningCode::MoveUnfinished.warning(moving.after(ending)))
                    .or_else(|| requested_run.map(abandoned_run_warning)),
            );
            let is_down = ending == Ending::Release && observed.members == Members::NotRunning;
            if is_down {
                plan.warnings.push(
                    WarningCode::ReleaseLeavesStopped
                        .warning("no member runs, and `release` will leave the cluster stopped"),
                );
            }
            let keeps_data = plan.grants().deleted_pvcs().is_empty();
            if let Some(missing_writes) = served::find_missing_writes(desired, observed)
                && keeps_data
            {
                plan.warnings.push(
                    WarningCode::NextStartServesOlderData
                        .warning(missing_writes.of("the next start would serve")),
                );
            }
        }
    }
}

const NOTHING_TO_ABANDON: &str = "`--abandon` has no effect on this plan, because no unfinished run is \
    recorded for this stack. If a move has made its source cluster read-only, that cluster stays read-only";

/// Describes each one-time operation that `run` was asked to perform.
fn describe_operations(run: &RunRecord) -> Vec<String> {
    OPERATIONS.iter().flat_map(|operation| (operation.describe)(&run.resolved_intent)).collect()
}

/// Warns that the plan discards `run`, and says how far the run got and what it was asked to do.
fn abandoned_run_warning(run: &RunRecord) -> Warning {
    let done = run.steps.done;
    let total = run.steps.all;
    match describe_operations(run).join("; ") {
        requests if requests.is_empty() => WarningCode::RunAbandoned.warning(format!(
            "the unfinished run completed {done} of {total} steps, and `--abandon` does not undo them. \
             This plan goes from the current state to what the stack file describes"
        )),
        requests => WarningCode::RunAbandoned.warning(format!(
            "this plan abandons the unfinished run after {done} of its {total} steps. That run was asked \
             to {requests}"
        )),
    }
}
