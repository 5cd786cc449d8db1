//! Decides what to save before a restore stops the members, and when an interrupted run's snapshot can be reused.
//!
//! With a quorum, one ordinary snapshot has every write. Without a quorum, the data is *rescued*: it is saved from
//! each member separately.
//!
//! For example, a restore saves a snapshot at revision 500, and is interrupted. If the members still run, clients may
//! have written since, so the next plan saves another. If the StatefulSet was already scaled to zero, the plan reuses
//! the first snapshot.

use std::collections::BTreeSet;

use super::{
    FOREIGN_DATA_REVISION, pending_run,
    recover::{Remains, recoverable_data_on_request},
};
use crate::{
    desired::Desired,
    plan::{
        Blocked, Code,
        model::{context::PlanContext, facts::is_scaled_to_zero},
        trust::lost_ca,
    },
    value::member::Role,
    world::{
        observed::{
            Live,
            journal::{RestoreSource, Restored, Snapshot},
        },
        roster::{MemberFacts, Roster},
    },
};

/// Returns the members and volumes to save individually before a restore stops the members. Without a quorum, any
/// member could have the newest data, and no member would respond again after a restart.
///
/// `is_owed` is true if the plan has to save a snapshot. A recovery always saves the members' data, because that is
/// what it restores. The error explains why a recovery is not possible.
pub fn data_to_rescue(
    context: PlanContext<'_>,
    source: &RestoreSource,
    is_owed: bool,
) -> Result<Remains, Blocked> {
    let PlanContext { roster, resolved_intent, .. } = context;
    // A learner refuses to send a snapshot.
    let can_send =
        |member: &&MemberFacts<'_>| member.response().is_some_and(|status| status.role == Role::Voter);
    match source {
        RestoreSource::Survivors => unsaved_recovery_data(context),
        // A rebuild reads the volumes in the step that restores their data.
        RestoreSource::Rebuild => Ok(Remains::default()),
        _ if !is_owed || roster.has_quorum() || lost_ca::locks_us_out(resolved_intent) => {
            Ok(Remains::default())
        }
        _ => {
            let answering = roster.members().filter(can_send).map(|member| member.ordinal).collect();
            Ok(Remains { answering, ..Remains::default() })
        }
    }
}

/// Returns true if any of these members has a `ReadWriteOncePod` PVC. Such a volume can only be read once the member's
/// pod is gone.
pub fn has_read_write_once_pod_pvc(roster: &Roster<'_>, volumes: &BTreeSet<usize>) -> bool {
    volumes.iter().filter_map(|ordinal| roster.at(*ordinal)?.pvc).any(|pvc| pvc.is_exclusive)
}

/// Whether an interrupted restore has to save another snapshot, because its members were not stopped yet and
/// clients may have written since. A recovery has its own rule, `unsaved_recovery_data`.
pub fn needs_new_snapshot(desired: &Desired, live: &Live) -> bool {
    interrupted_restore_with_snapshot(desired, live).is_some_and(|(begun, _)| !begun.is_recovery())
        && !is_scaled_to_zero(desired, live)
}

/// Returns the interrupted run's snapshot if this plan reuses it. A reused snapshot stays in the journal.
///
/// A recovery restores the saved snapshot, so the interrupted run must have been a recovery too. Other restores reuse
/// the snapshot if the members are already stopped. Independently of this function, a run that resumes with the same
/// approval keeps its snapshot until it saves a new snapshot.
pub fn reusable_snapshot(context: PlanContext<'_>) -> Option<&Snapshot> {
    let desired = context.desired;
    let live = &context.observed.live;
    let (begun, saved) = interrupted_restore_with_snapshot(desired, live)?;
    let counts =
        if context.restore?.is_recovery() { begun.is_recovery() } else { is_scaled_to_zero(desired, live) };
    counts.then_some(saved)
}

/// Returns the data that a recovery still has to save. If an interrupted recovery saved a snapshot, new snapshots are
/// only needed if a member now has a higher revision. That can happen if quorum returned briefly. Volumes are never
/// read twice.
///
/// If the members are already stopped, the only error that still blocks the resumed recovery is a newer backup.
fn unsaved_recovery_data(context: PlanContext<'_>) -> Result<Remains, Blocked> {
    let PlanContext { desired, observed, roster, resolved_intent, .. } = context;
    let saved = match reusable_snapshot(context) {
        Some(saved) if !roster.has_quorum() => saved,
        _ => return recoverable_data_on_request(context),
    };
    let is_stopped = is_scaled_to_zero(desired, &observed.live);
    let Remains { mut answering, mut volumes, stops_first } = match recoverable_data_on_request(context) {
        Err(reason) if reason.is(Code::DataGone) || is_stopped && !reason.is(Code::SnapshotIsNewer) => {
            Remains::default()
        }
        result => result?,
    };
    if is_stopped
        || roster.members().filter_map(MemberFacts::response).all(|status| status.revision <= saved.revision)
    {
        answering.clear();
    }
    // Only the journal shows whether the volumes were read. Stopped members prove nothing, because someone else could
    // have stopped them.
    if resolved_intent.read.values().any(|revision| *revision != FOREIGN_DATA_REVISION) {
        volumes.clear();
    }
    Ok(Remains { answering, volumes, stops_first })
}

/// Returns an interrupted run's restore, together with the snapshot that the run saved. Returns `None` if this machine
/// lacks the snapshot file.
fn interrupted_restore_with_snapshot<'a>(
    desired: &Desired,
    live: &'a Live,
) -> Option<(&'a Restored, &'a Snapshot)> {
    let (run, begun) = pending_run(desired, live)?;
    if live.has_snapshot { Some((begun, run.snapshot.as_ref()?)) } else { None }
}
