//! Decides which snapshots `backups --delete` refuses to delete. Does no I/O.

use jiff::Timestamp;

use super::{
    catalog::{Catalog, name},
    retention::{newest_proven, oldest_needed_snapshot},
};
use crate::{
    backup::snapshot::StoredSnapshot, value::install::Install, world::rules::backup_choice::BackupAssessment,
};

/// Why a snapshot must not be deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Needed {
    /// It is the newest proven snapshot in the location, or the newest that this install has saved.
    NewestProven,
    /// The stack was restored from it, and has no backup of its own yet.
    LastRestored,
    /// The change log needs it to restore the `continuous` window.
    ByChangeLog,
    /// It is the only base of a timeline that has writes that no other backup has.
    OnlyBase,
    /// The directory has a copy of its cluster's change log, which was not read.
    PossiblyByChangeLog,
}

/// The facts that the decision depends on, besides the catalog.
#[derive(Clone, Copy)]
pub struct Deleter<'a> {
    /// The stack's install. If it is unknown, the newest proven snapshot of every install is protected.
    pub install: Option<&'a Install>,
    /// The earliest time that `backup.continuous` must be able to restore, if it is set.
    pub since: Option<Timestamp>,
    pub now: Timestamp,
}

impl Deleter<'_> {
    /// Returns why the snapshot is needed, or `None` if the user may delete it.
    pub fn why_needed(self, catalog: &Catalog, snapshot: &StoredSnapshot) -> Option<Needed> {
        if self.is_newest_proven(catalog, snapshot) {
            Some(Needed::NewestProven)
        } else if let Some(needed) =
            (0..catalog.timelines.len()).find_map(|index| self.why_timeline_needs(catalog, index, snapshot))
        {
            Some(needed)
        } else if snapshot.cluster_id.parse().is_ok_and(|id| catalog.clusters_with_unread_log.contains(&id)) {
            Some(Needed::PossiblyByChangeLog)
        } else {
            catalog.is_last_restored(snapshot).then_some(Needed::LastRestored)
        }
    }

    fn is_newest_proven(self, catalog: &Catalog, snapshot: &StoredSnapshot) -> bool {
        let mut proven = catalog.snapshots.iter().filter(|stored| stored.proven_at.is_some());
        let newest = proven.clone().next();
        let own_newest = match self.install {
            Some(install) => newest_proven(catalog, install, self.now),
            None => proven.find(|stored| stored.marks == snapshot.marks),
        };
        [newest, own_newest].into_iter().flatten().any(|stored| name(stored) == name(snapshot))
    }

    /// Returns why the timeline at `index` needs the snapshot. Within the `continuous` window, it needs the snapshots that
    /// retention would keep for it. A timeline with writes that no other backup has always needs one base.
    fn why_timeline_needs(
        self,
        catalog: &Catalog,
        index: usize,
        snapshot: &StoredSnapshot,
    ) -> Option<Needed> {
        let timeline = &catalog.timelines[index];
        let is_snapshot = |base: &StoredSnapshot| name(base) == name(snapshot);
        if !timeline.bases.iter().any(is_snapshot) {
            return None;
        }
        let is_in_window = self.since.filter(|since| *since <= timeline.end().1).is_some_and(|since| {
            oldest_needed_snapshot(&timeline.bases, since)
                .is_none_or(|oldest| oldest.saved_at <= snapshot.saved_at)
        });
        if is_in_window {
            return Some(Needed::ByChangeLog);
        }
        let end = catalog.known.ancestry.timelines[index].typed.as_ref();
        let is_candidate =
            BackupAssessment::of(&catalog.known).choices.iter().any(|backup| Some(&backup.path) == end);
        (is_candidate && timeline.bases.iter().all(is_snapshot)).then_some(Needed::OnlyBase)
    }
}
