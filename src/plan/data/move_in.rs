//! Plans `--move-in`, which migrates the data of an external etcd cluster (the *source*) into a new stack.
//!
//! A move *fences* the source: it raises a CORRUPT alarm there, which blocks writes. The steps are:
//!
//! ```text
//! trial restore · fence the source · restore with the same revisions · the user stops the source · bootstrap
//! ```
//!
//! An etcd client cannot shut down a server, so no member starts until the user confirms that the source has stopped.
//! Until then, the fence can be lifted. The *copy* is the source's data, restored on the first member's volume. The
//! journal records the move's *phase*: `Open`, `Fenced`, `Stopping` or `Stopped`.
//!
//! For example, a run is killed while copying data, in the phase `Fenced`. The next `apply` fences the source again,
//! copies the data, and waits for the source to stop. Alternatively, `apply --abandon` lifts the fence. In the phase
//! `Stopped`, `--abandon` is refused, and the help says how to finish the move or return to the source.

use super::{
    data_dirs,
    restore::{active_data_dir, check_database_quota, check_snapshot_compatibility},
};
use crate::{
    desired::{Desired, move_in_restore_pod},
    plan::{
        Action, Blocked, Code, Command, Cost, Help, Intent, MovePart, Restore, Step, Warning, WarningCode,
        model::context::PlanContext,
    },
    value::{
        message::{Message, message},
        quantity::{Quantity, count},
        source::{Demands, Moving, Phase, SourceError, SourceState},
    },
    world::{
        observed::{Journal, Live, Observed, ResolvedIntent},
        rules::source::{Unfit, find_endpoint_mismatch, find_move_blocker},
    },
};

mod differences;
mod unfinished;

pub use unfinished::{CopyWrites, Stage, Unfinished, lost_copy_advice};

fn recorded_move(live: &Live) -> Option<&Moving> {
    live.journal.found()?.moving.as_ref()
}

/// Returns the move's phase from the journal, or `Open` if there is no move.
fn recorded_phase(live: &Live) -> Phase {
    recorded_move(live).map_or(Phase::Open, |moving| moving.phase)
}

/// Returns true if the journal's unfinished run is a move. The source may be fenced even if this returns false,
/// because the journal records the fence separately from the run.
pub(super) fn has_unfinished_move_run(live: &Live) -> bool {
    live.journal
        .found()
        .and_then(Journal::unfinished)
        .is_some_and(|run| run.resolved_intent.move_source_id().is_some())
}

/// Returns true if the user passed `--move-in`, or if the plan resumes an interrupted move.
fn is_move_requested(live: &Live, intent: &Intent) -> bool {
    intent
        .restore
        .as_ref()
        .map_or(has_unfinished_move_run(live) && !intent.abandon, |asked| *asked == Restore::Moved)
}

/// Returns true if the plan needs to query the source cluster, because a move is requested or may have fenced it.
/// Returns false once the stack has its own cluster ID, and for plans that destroy or release the stack.
pub fn needs_source_status(live: &Live, intent: &Intent) -> bool {
    let is_over = live.journal.found().is_some_and(|journal| journal.cluster_id.is_some());
    !is_over
        && intent.end.is_none()
        && (is_move_requested(live, intent) || recorded_phase(live) > Phase::Open)
}

fn cannot_move(reason: impl Into<Message>, help: impl Into<Help>) -> Blocked {
    Blocked::because(Code::CannotMove, reason, help)
}

/// Returns the source cluster's status, or an error that explains how to connect to it.
fn require_source_status(live: &Live) -> Result<&SourceState, Blocked> {
    let read = live.source.as_ref().ok_or_else(|| {
        cannot_move("the state of the source cluster was not read", "plan against the cluster")
    })?;
    let otherwise = ". If the source cluster is permanently lost, find the newest file under `moved/` in your snapshot folder, \
     and restore it into a stack with another name using `--restore`. Changes made after that file was saved are \
     lost";
    let help = message!(
        "if {status} fails too, start the source cluster or correct these environment variables: \
         ETCDCTL_ENDPOINTS (must list every member), ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY, and \
         ETCDCTL_USER (must have the root role){otherwise}",
        status = Command::fixed("etcdctl endpoint status"),
        otherwise = if recorded_phase(live) > Phase::Open { otherwise } else { "" },
    );
    read.as_ref().map_err(|why| cannot_move(format!("the source cannot be read: {why}"), help))
}

/// The command that begins or finishes a move.
fn move_in_command() -> Command {
    Command::apply(Intent { restore: Some(Restore::Moved), ..Intent::default() })
}

/// Decides whether a move overrides normal planning.
///
/// - `None`: planning continues, because there is no move, or because the move may begin or continue.
/// - `Some(Ok(step))`: the move is abandoned, and the plan's only step lets the source accept writes again.
/// - `Some(Err(reason))`: the plan is blocked.
pub fn planning_override(
    desired: &Desired,
    observed: &Observed,
    intent: &Intent,
) -> Option<Result<Step, Blocked>> {
    let live = &observed.live;
    let Some(unfinished) = Unfinished::of(desired, observed) else {
        return plan_unfenced_move(desired, live, intent);
    };
    if is_move_requested(live, intent) && !matches!(unfinished.stage, Stage::CopyLost(_)) {
        return require_resumable_move(desired, live, unfinished).err().map(Err);
    }
    Some(match unfinished.stage {
        Stage::CopyLost(_) => Err(cannot_move(unfinished.describe(), unfinished.finish_or_abandon_advice())),
        Stage::Serves => Err(cannot_move(
            "the move can no longer be abandoned: this stack already accepts writes, and the source cluster does \
             not have those writes",
            unfinished.finish_or_abandon_advice(),
        )),
        Stage::Stopped | Stage::MayServe => Err(cannot_move(
            "a move is unfinished, and its source was stopped",
            unfinished.finish_or_roll_back_advice(),
        )),
        Stage::BeforeTheStop if intent.restore.is_some() || intent.scope.is_some() => {
            Err(cannot_move("a move is unfinished", unfinished.finish_or_abandon_advice()))
        }
        Stage::BeforeTheStop => require_source_status(live).map(|_| {
            let title =
                "disarm the source's CORRUPT alarm, so that the source accepts writes again. This stack's \
                 objects and PVC are kept";
            Step::new(title, vec![Action::GiveSourceBack])
        }),
    })
}

/// Implements `planning_override` when the journal records no fence. Either the source has not been fenced yet, or the new
/// cluster already exists and an ordinary plan can finish the run.
fn plan_unfenced_move(desired: &Desired, live: &Live, intent: &Intent) -> Option<Result<Step, Blocked>> {
    if active_data_dir(desired, live).is_some() && has_unfinished_move_run(live) {
        None
    } else if is_move_requested(live, intent) {
        require_ready_to_move(desired, live).err().map(Err)
    } else {
        let title = "abandon the move, which has not blocked writes to the source";
        (has_unfinished_move_run(live) && intent.restore.is_none())
            .then(|| Ok(Step::new(title, vec![Action::GiveSourceBack])))
    }
}

/// Checks that a move can begin. The stack must use volumes, and have no data and no PVCs except those that this move
/// created. The source must be safe to move, and its data must be compatible with the stack file.
fn require_ready_to_move(desired: &Desired, live: &Live) -> Result<(), Blocked> {
    let has_data = active_data_dir(desired, live).is_some();
    let has_started_move = recorded_move(live).is_some() || has_unfinished_move_run(live);
    if has_data || !has_started_move && live.pvcs.found().is_some_and(|pvcs| !pvcs.is_empty()) {
        let reason = format!("stack `{}` already has a cluster or PVCs", desired.stack.name);
        return Err(cannot_move(reason, "move into a stack with another name, or leave out `--move-in`"));
    }
    if desired.names.data_in_pods {
        return Err(cannot_move(
            "a move needs persistent volumes to preserve the source cluster's revisions",
            "remove `storage.kind`",
        )
        .with_stack_key("storage.kind"));
    }
    let source = require_source_status(live)?;
    let begun =
        recorded_move(live).filter(|moving| moving.phase > Phase::Open || has_unfinished_move_run(live));
    match find_move_blocker(source, begun.map(|moving| moving.fence)) {
        Some(Unfit { reason, help }) => Err(cannot_move(reason, help)),
        None => require_compatible_data(desired, source.stack_requirements()),
    }
}

/// Checks that members with this stack file could start on the source's data, and would have room for writes.
fn require_compatible_data(desired: &Desired, Demands { bytes, contents }: Demands) -> Result<(), Blocked> {
    check_snapshot_compatibility(desired, contents)
        .or_else(|| check_database_quota(desired, bytes))
        .map_or(Ok(()), Err)
}

/// Checks that a move can resume after fencing the source. The stack file and the `ETCDCTL_` variables may have
/// changed since the first plan, so this repeats as many of the initial checks as it can.
///
/// The move is blocked if the source responds after it was confirmed stopped, because the source and the new cluster
/// must never serve clients at the same time.
fn require_resumable_move(desired: &Desired, live: &Live, unfinished: Unfinished<'_>) -> Result<(), Blocked> {
    let phase = unfinished.moving.phase;
    let fence = unfinished.moving.fence;
    if phase == Phase::Fenced {
        return require_ready_to_move(desired, live);
    }
    if unfinished.stage == Stage::Serves {
        return Ok(());
    }
    // We need the source's address to check that the source is down. The only exception is resuming the run that has
    // already recorded the source as stopped.
    if let Some(Err(why @ SourceError::Unnamed)) = &live.source
        && (phase == Phase::Stopping || !has_unfinished_move_run(live))
    {
        return Err(cannot_move(
            format!("cannot check whether the source cluster is still running: {why}"),
            "set the ETCDCTL_ variables to the values they had when the move began, even if the source has \
             stopped",
        ));
    }
    if phase == Phase::Stopped && unfinished.source.is_some() {
        let reason = "the source cluster is back up, and this stack must not serve the copied data while the source is \
             running";
        return Err(cannot_move(reason, unfinished.finish_or_roll_back_advice()));
    }
    if let (Phase::Stopping, Some(Ok(source))) = (phase, &live.source)
        && let Some(Unfit { reason, help }) = find_endpoint_mismatch(source, fence.cluster_id)
    {
        return Err(cannot_move(reason, help));
    }
    let recorded = || data_dirs::reconciled_volume_record(desired, live).ok()?.demands;
    unfinished
        .source
        .map(SourceState::stack_requirements)
        .or_else(recorded)
        .map_or(Ok(()), |demands| require_compatible_data(desired, demands))
}

/// Warns if the plan starts members on copied data that could be stale. This applies if the journal no longer has the
/// run that copied the data, and the source does not respond. We then cannot check whether the source has accepted
/// writes since the copy.
pub fn stale_copy_warning(
    desired: &Desired,
    observed: &Observed,
    resolved_intent: &ResolvedIntent,
) -> Option<Warning> {
    let unfinished = Unfinished::of(desired, observed)?;
    if has_unfinished_move_run(&observed.live) {
        return None;
    }
    let is_unchecked = unfinished.moving.phase >= Phase::Stopping && unfinished.source.is_none();
    let id = resolved_intent.move_source_id()?;
    let revision = unfinished.copied_revision()?;
    (is_unchecked && unfinished.stage != Stage::Serves).then(|| {
        WarningCode::StaleMoveCopy.warning(format!(
            "this plan starts the members with data that an earlier move copied from cluster {id} at \
             revision {revision}. Any later writes to that cluster will be missing. To check for such \
             writes, start the source cluster and plan again"
        ))
    })
}

/// Returns the parts of the move that must still run before any member starts. The list is empty if the plan is not a
/// move. A resumed move fences and copies the source again, unless the user has already been asked to stop the
/// source.
pub fn parts(PlanContext { observed, resolved_intent, .. }: PlanContext<'_>) -> Vec<MovePart> {
    match resolved_intent.move_source_id().map(|_| recorded_phase(&observed.live)) {
        Some(Phase::Fenced) if has_unfinished_move_run(&observed.live) => {
            vec![MovePart::Fence, MovePart::Copy, MovePart::Stop]
        }
        Some(Phase::Open | Phase::Fenced) => {
            vec![MovePart::Prepare, MovePart::Fence, MovePart::Copy, MovePart::Stop]
        }
        Some(Phase::Stopping) => vec![MovePart::Stop],
        Some(Phase::Stopped) | None => Vec::new(),
    }
}

/// Builds the step for one part of a move. Fencing counts as downtime, because writes to the source then fail.
pub fn step(desired: &Desired, resolved_intent: &ResolvedIntent, part: MovePart) -> Step {
    let first = desired.names.member(0);
    let pod = move_in_restore_pod(&desired.stack, &desired.names);
    let title = match part {
        MovePart::Prepare => format!(
            "run a trial restore of the source's data, and prepare the volume of \
            {first}"
        ),
        MovePart::Fence => "fence the source: its writes fail from now on".to_owned(),
        MovePart::Copy => format!(
            "restore the source's snapshot to the volume of {first}, preserving \
            revisions"
        ),
        MovePart::Stop => {
            "wait for you to stop the source: after that, the move cannot be abandoned".to_owned()
        }
    };
    let action = resolved_intent.move_source_id().zip(desired.pvc_of(0));
    Step::new(title, Vec::from_iter(action.map(|(source, pvc)| Action::MoveIn { part, source, pvc, pod })))
        .costing((part == MovePart::Fence).then(|| Cost::Downtime { member: "the source".to_owned() }))
}

/// Returns the warnings for a move: which cluster is the source, what its clients need, and how the stack differs
/// from the source. A source that is stopping or stopped might not respond. The only warning is then that the source
/// cannot be compared with the copied data.
pub fn warnings(PlanContext { desired, observed, resolved_intent, .. }: PlanContext<'_>) -> Vec<Warning> {
    if let (Phase::Stopping | Phase::Stopped, Some(Err(why))) =
        (recorded_phase(&observed.live), &observed.live.source)
    {
        return vec![WarningCode::SourceChangesUnchecked.warning(format!(
            "cannot check whether the source has changed since its data was copied: {why}. If anyone has \
             disarmed the source cluster's CORRUPT alarm, start the source before you continue. \
             Otherwise, any writes made after the alarm was disarmed will be lost"
        ))];
    }
    let Some((id, source)) = resolved_intent.move_source_id().zip(require_source_status(&observed.live).ok())
    else {
        return Vec::new();
    };
    let version = source.statuses().next().map_or_default(|status| status.version.as_str());
    let members = count(source.members.len(), "member");
    let size = Quantity::in_mebibytes(source.largest_database_bytes());
    let name =
        if desired.uses_tls() { ", and its host name must be in `tls.server.extra_dns_names`" } else { "" };
    let general = [
        WarningCode::SourceSummary.warning(format!(
            "the source is cluster {id}: etcd {version}, {members}, {size}. A trial restore estimates \
             how long writes will pause"
        )),
        WarningCode::MoveNeedsRouting.warning(format!(
            "the etcd address that your clients use now must route to {}{name}. The move blocks writes \
             to the source with an alarm, so suspend any job that disarms the source's alarms",
            desired.client_service_url()
        )),
        WarningCode::MoveStopsSource
            .warning("`apply` asks you at the terminal to stop the source, or runs `--stop-source COMMAND`"),
    ];
    let tokens = "afterwards, restart every client that logs in with a password, or the client will hang because its auth \
     token is no longer valid";
    let differences = differences::warnings(desired, &observed.live, source);
    general
        .into_iter()
        .chain(source.auth.enabled.then(|| WarningCode::AuthTokensInvalid.warning(tokens)))
        .chain(differences)
        .collect()
}
