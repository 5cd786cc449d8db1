//! Whether a plan owes a snapshot before it deletes members or data, and whether an earlier one
//! still counts.

use jiff::{SignedDuration, Timestamp};

use crate::{
    plan::{Intent, Step, action_hashes},
    world::observed::{Live, journal::Run},
};

/// How long a run's snapshot is good for the run that resumes it.
const GOOD_FOR: SignedDuration = SignedDuration::from_hours(24);

/// The snapshot that comes before members or data are deleted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Snapshot {
    /// The plan has to save one.
    #[default]
    Owed,
    /// The interrupted run has saved it, or an earlier step of this plan does.
    Saved,
    /// The user wants none.
    Skipped,
}

impl Snapshot {
    pub fn is_owed(self) -> bool {
        self == Snapshot::Owed
    }

    /// What is left for later steps, if an earlier one saves what is owed.
    pub fn after(self, saves: bool) -> Snapshot {
        if saves && self.is_owed() { Snapshot::Saved } else { self }
    }
}

/// The interrupted run, if its snapshot is recent and this machine has the file.
pub fn saved_by<'a>(live: &'a Live, intent: &Intent, now: Timestamp) -> Option<&'a Run> {
    let run = intent.unfinished_run(live)?;
    // A run that saves one before each minor version may not have got to the one that is due.
    let saving = action_hashes(&[Step::snapshot()]);
    (run.actions.iter().filter(|hash| saving.contains(hash)).count() <= 1).then_some(())?;
    (live.has_snapshot && now.duration_since(run.snapshot.as_ref()?.saved_at) < GOOD_FOR).then_some(run)
}
