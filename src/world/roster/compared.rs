//! The members beside each other. They have the same data, and should have about the same figures.

use std::collections::BTreeMap;

use super::{Known, Roster};
use crate::value::vitals::Vitals;

impl Roster<'_> {
    pub(crate) fn vitals(&self, known: &Known<'_>) -> Option<&Vitals> {
        self.reading?.vitals.get(&known.name)?.as_ref().ok()
    }

    pub(crate) fn sends_snapshot(&self, known: &Known<'_>) -> bool {
        self.vitals(known).is_some_and(|vitals| vitals.snapshots > 0)
    }

    /// The members that have half as much again as a healthy voter, and more than this margin, each with both figures.
    pub(crate) fn outliers(
        &self,
        margin: u64,
        figure: impl Fn(&Known<'_>) -> Option<u64>,
    ) -> BTreeMap<&str, (u64, u64)> {
        let healthy = self.members().filter(|known| known.is_voter() && self.complaint(known).is_none());
        let usual = healthy.filter_map(&figure).min();
        let figures = self.members().filter_map(|known| Some((known.name.as_str(), (figure(known)?, usual?))));
        figures.filter(|(_, (own, usual))| *own > usual + margin.max(usual / 2)).collect()
    }

    /// The same for the sizes of their databases.
    pub(crate) fn grown(&self) -> BTreeMap<&str, (u64, u64)> {
        self.outliers(16 << 20, |known| Some(known.answer()?.db_size.unsigned_abs()))
    }
}
