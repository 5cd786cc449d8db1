//! Does one member use far more of something than the others? All have the same data, so their figures, such as the
//! size of the database, should be about the same.
//!
//! For example, if the smallest database of a healthy voter has 100 MiB, a member with 160 MiB stands out, and a
//! member with 140 MiB does not.

use std::collections::BTreeMap;

use super::{Known, Roster};
use crate::value::vitals::Vitals;

impl Roster<'_> {
    /// What the member's metrics say; `None` if they were not read.
    pub(crate) fn vitals(&self, known: &Known<'_>) -> Option<&Vitals> {
        self.reading?.vitals.get(&known.name)?.as_ref().ok()
    }

    /// Whether the member is sending a snapshot to a client right now.
    pub(crate) fn sends_snapshot(&self, known: &Known<'_>) -> bool {
        self.vitals(known).is_some_and(|vitals| vitals.snapshots > 0)
    }

    /// The members whose `figure` exceeds the usual one by more than half, and by more than `margin`. The usual
    /// figure is the lowest among the healthy voters. Each name maps to the member's own figure and the usual one.
    pub(crate) fn outliers(
        &self,
        margin: u64,
        figure: impl Fn(&Known<'_>) -> Option<u64>,
    ) -> BTreeMap<&str, (u64, u64)> {
        let healthy = self.members().filter(|known| known.is_voter() && self.ailment(known).is_none());
        let usual = healthy.filter_map(&figure).min();
        let figures =
            self.members().filter_map(|known| Some((known.name.as_str(), (figure(known)?, usual?))));
        figures.filter(|(_, (own, usual))| *own > usual + margin.max(usual / 2)).collect()
    }

    /// The members whose database is larger than usual by more than half and by more than 16 MiB, each with its own
    /// size and the usual size in bytes.
    pub(crate) fn grown(&self) -> BTreeMap<&str, (u64, u64)> {
        self.outliers(16 << 20, |known| Some(known.answer()?.db_size.unsigned_abs()))
    }
}
