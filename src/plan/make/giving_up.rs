//! May `--abandon`, `destroy` or `release` drop an unfinished run, and what must the user know if they do?
//!
//! Dropping a run undoes none of its steps. Usually a warning is enough, but in the middle of a restore or a move,
//! the command may be refused.
//!
//! For example, a restore of `a.db` is killed after it has pointed the stopped members at the restored folder.
//! `apply --abandon` sounds like a return to the old data, but would start the members on `a.db`. So it is refused,
//! and the help names `--restore previous`.

use crate::{
    desired::Desired,
    plan::{
        Blocked, Code, Command, Ending, Intent, OPERATIONS, Plan,
        data::{
            move_in::{Stage, Unfinished},
            restore, served,
        },
    },
    world::{
        observed::{Journal, Members, Observed, journal::Run},
        roster::Roster,
    },
};

/// The unfinished run, if it is a restore, a recovery or a move.
fn unfinished_restore(observed: &Observed) -> Option<&Run> {
    observed.live.journal.found()?.unfinished().filter(|run| run.intended.restore.is_some())
}

/// Why `--abandon` or `release` would not do what its name says, in the middle of a restore or a move; `None` if
/// the command may go ahead. `--abandon` is not refused together with another restore, nor is `release` together
/// with `--abandon`.
pub fn refused(desired: &Desired, observed: &Observed, intent: &Intent) -> Option<Blocked> {
    let run = unfinished_restore(observed)?;
    match intent.end {
        None if intent.abandon && intent.restore.is_none() => cannot_abandon(desired, observed),
        Some(Ending::Release) if !intent.abandon => cannot_release(desired, observed, run),
        _ => None,
    }
}

/// Refuses `--abandon` once the members point at the restored data, because dropping the run would start that data
/// all the same. `None` if a start would leave out no writes, or if there is no way back to advise.
fn cannot_abandon(desired: &Desired, observed: &Observed) -> Option<Blocked> {
    if served::can_abandon(desired, &observed.live) {
        return None;
    }
    let gap = served::gap(desired, observed)?;
    let (way_back, finish) = (Command::apply(gap.way_back?), Command::apply(Intent::default()));
    Some(Blocked::because(
        Code::UnfinishedRestore,
        format!("`--abandon` cannot undo this restore, because the members already point at {}", gap.what),
        format!("{way_back} returns to the data from before the restore, and {finish} finishes the restore"),
    ))
}

/// Refuses a `release` that would leave behind an unfinished move or restore with a cluster that is not seen to
/// serve. `None` if the cluster serves, or if the run is a move that has no unfinished stage on record.
fn cannot_release(desired: &Desired, observed: &Observed, run: &Run) -> Option<Blocked> {
    let anyway = Command::apply(Intent { end: Some(Ending::Release), abandon: true, ..Intent::default() });
    let (reason, way_on) = match Unfinished::of(desired, observed) {
        Some(moving) if moving.stage == Stage::Serves => return None,
        Some(moving) => (moving.describe(), moving.way_on()),
        None if run.intended.moves_in().is_some() || Roster::of(&desired.names, observed).has_quorum() => {
            return None;
        }
        None => {
            let is_pending = restore::pending(desired, &observed.live, &run.intended).is_some();
            let abandon = is_pending.then(|| Intent { abandon: true, ..Intent::default() });
            let undo = served::gap(desired, observed).map_or(abandon, |gap| gap.way_back);
            let undo = undo.map(|intent| format!(", or undo it with {}", Command::apply(intent)));
            (
                "a restore is unfinished, and the cluster is not seen to serve".to_owned(),
                format!("finish it with {}{}", Command::apply(Intent::default()), undo.unwrap_or_default()),
            )
        }
    };
    Some(Blocked::because(
        Code::UnfinishedRestore,
        reason,
        format!("{way_on}. {anyway} releases the stack as it is"),
    ))
}

/// Puts warnings before all others in a plan with `--abandon`, or that ends the stack: which unfinished run or move
/// the plan gives up, that no member runs after a release, and which data the next start would serve. A blocked
/// plan gives nothing up, and gets no such warning.
pub fn add_warnings(plan: &mut Plan, desired: &Desired, observed: &Observed, intent: &Intent) {
    let run = observed.live.journal.found().and_then(Journal::unfinished);
    let moving = Unfinished::of(desired, observed);
    let mut warnings = Vec::new();
    match (intent.end, run) {
        _ if !plan.blocked.is_empty() => {}
        (None, None) if intent.abandon && moving.is_none() => warnings.push(NOTHING_TO_ABANDON.to_owned()),
        (None, Some(run)) if intent.abandon && moving.is_none() => warnings.push(dropped(run)),
        (None, _) => {}
        (Some(_), _) if plan.is_empty() => {}
        (Some(ending), _) => {
            let requested_run = run.filter(|run| run.intended.end.is_none() && !requests(run).is_empty());
            warnings.extend(moving.map(|moving| moving.after(ending)).or_else(|| requested_run.map(dropped)));
            let is_down = ending == Ending::Release && observed.members == Members::NotRunning;
            warnings.extend(is_down.then(|| "no member runs, and `release` starts none".to_owned()));
            let keeps_data = plan.needs().data_loss.is_empty();
            let gap = served::gap(desired, observed).filter(|_| keeps_data);
            warnings.extend(gap.map(|gap| gap.of("the next start would serve")));
        }
    }
    plan.warnings.splice(..0, warnings);
}

const NOTHING_TO_ABANDON: &str = "`--abandon` has nothing to give up: no unfinished run is recorded here. It lifts no \
                                  fence either, and the plan is the same as without it";

/// The one-time operations that a run was asked for, each in words.
fn requests(run: &Run) -> Vec<String> {
    OPERATIONS.iter().flat_map(|operation| (operation.describe)(&run.intended)).collect()
}

/// The warning that a plan drops this unfinished run: how far the run got, and what it was asked to do.
fn dropped(run: &Run) -> String {
    let (done, total) = (run.steps.done, run.steps.all);
    match requests(run).join("; ") {
        requests if requests.is_empty() => format!(
            "`--abandon` undoes none of the {done} of {total} steps that the unfinished run has done: this plan follows \
             the stack file"
        ),
        requests => {
            format!(
                "this gives up the unfinished run after {done} of its {total} steps; it was asked to {requests}"
            )
        }
    }
}
