//! Decides whether a plan must save a snapshot before it deletes members or data, or can reuse an earlier one.
//!
//! For example, a scale-down from 5 to 3 members saves a snapshot, removes one member, and is interrupted. An hour
//! later, on the same machine, the rest of the run needs no new snapshot. Two days later, or on a machine that lacks
//! the file, the run saves a new snapshot.

use jiff::{SignedDuration, Timestamp};

use crate::{
    plan::{Intent, Step, action_hashes},
    world::observed::{Live, journal::RunRecord},
};

/// How long a resumed run may reuse the snapshot that the interrupted run saved.
const MAX_SNAPSHOT_AGE: SignedDuration = SignedDuration::from_hours(24);

/// Whether the plan still has to save a snapshot before it deletes members or data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Snapshot {
    /// The plan has to save a snapshot.
    #[default]
    Owed,
    /// The interrupted run has saved a snapshot, or an earlier step of this plan does.
    Saved,
    /// The user chose to skip the snapshot.
    Skipped,
}

impl Snapshot {
    pub fn is_owed(self) -> bool {
        self == Snapshot::Owed
    }

    /// Returns the state after a step has run. `saves` is true if that step saves a snapshot.
    pub fn after(self, saves: bool) -> Snapshot {
        if saves && self.is_owed() { Snapshot::Saved } else { self }
    }
}

/// Returns the interrupted run if its snapshot can be reused: the snapshot is less than 24 hours old, and this
/// machine can access it. Returns `None` if the run is being abandoned.
pub fn run_with_reusable_snapshot<'a>(
    live: &'a Live,
    intent: &Intent,
    now: Timestamp,
) -> Option<&'a RunRecord> {
    let run = intent.unfinished_run(live)?;
    // An upgrade across several minor versions saves one snapshot per version. The saved snapshot could belong to an
    // earlier stage of the upgrade, so it is not reused.
    let snapshot_hashes = action_hashes(&[Step::snapshot()]);
    if run.actions.iter().filter(|hash| snapshot_hashes.contains(hash)).count() > 1 {
        return None;
    }
    (live.has_snapshot && now.duration_since(run.snapshot.as_ref()?.saved_at) < MAX_SNAPSHOT_AGE)
        .then_some(run)
}
