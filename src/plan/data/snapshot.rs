//! Does a plan owe a snapshot before it deletes members or data, or does an earlier snapshot still count?
//!
//! For example, a scale-down from 5 to 3 members saves a snapshot, removes one member, and is interrupted. An hour
//! later, on the same machine, the rest of the run needs no new snapshot. Two days later, or on a machine that
//! lacks the file, it does.

use jiff::{SignedDuration, Timestamp};

use crate::{
    plan::{Intent, Step, action_hashes},
    world::observed::{Live, journal::Run},
};

/// How long a run's snapshot is good for the run that resumes it.
const GOOD_FOR: SignedDuration = SignedDuration::from_hours(24);

/// Whether the snapshot that comes before members or data are deleted is still to be saved.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Snapshot {
    /// The plan has to save a snapshot.
    #[default]
    Owed,
    /// The interrupted run has saved a snapshot, or an earlier step of this plan does.
    Saved,
    /// The user wants no snapshot.
    Skipped,
}

impl Snapshot {
    pub fn is_owed(self) -> bool {
        self == Snapshot::Owed
    }

    /// The state for the steps that follow an earlier step. `saves` says whether that step saves a snapshot, which
    /// is then no longer owed.
    pub fn after(self, saves: bool) -> Snapshot {
        if saves && self.is_owed() { Snapshot::Saved } else { self }
    }
}

/// The interrupted run whose snapshot still counts: it is less than 24 hours old, and this machine has the file.
/// `None` if there is no such run, or if it is abandoned.
pub fn saved_by<'a>(live: &'a Live, intent: &Intent, now: Timestamp) -> Option<&'a Run> {
    let run = intent.unfinished_run(live)?;
    // A run that saves a snapshot before each minor version may not have got to the snapshot that is due now.
    let saving = action_hashes(&[Step::snapshot()]);
    (run.actions.iter().filter(|hash| saving.contains(hash)).count() <= 1).then_some(())?;
    (live.has_snapshot && now.duration_since(run.snapshot.as_ref()?.saved_at) < GOOD_FOR).then_some(run)
}
