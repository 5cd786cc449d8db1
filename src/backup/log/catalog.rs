//! Resolves restore points against a listing of a stack's snapshots and timelines. Does no I/O.

use std::{
    cmp::Reverse,
    collections::BTreeSet,
    path::{Path, PathBuf},
};

use jiff::Timestamp;

use super::{Error, NearestPoint, notes::Note, timeline::Timeline};
use crate::{
    backup::snapshot::{StoredSnapshot, destroyed::Backup, listing::Listing},
    value::{
        member::Id,
        point::{Point, format_utc_seconds, split_url_and_revision},
    },
    world::{
        observed::{
            Ancestry, EMPTY_REVISION, KnownSnapshot, Snapshots,
            ancestry::{Choice, Destroy, KnownTimeline, Moment},
        },
        rules::backup_choice::{BackupAssessment, Lineage, OwnClusters, snapshot_base_name},
    },
};

/// The snapshots and timelines of a stack in one backup location.
pub struct Catalog {
    /// Newest first.
    pub snapshots: Vec<StoredSnapshot>,
    /// Sorted by end time, newest first.
    pub timelines: Vec<Timeline>,
    /// The snapshots and timelines, converted for `BackupAssessment`. Each timeline keeps the index that it has in
    /// `timelines`.
    pub known: Snapshots,
    /// A message for each file that looks like a backup of the stack, but is not listed.
    pub skipped: Vec<String>,
    /// The clusters whose change log was copied into this directory. Those timelines are not read.
    pub clusters_with_unread_log: Vec<Id>,
}

/// The proven snapshots that `latest` could mean.
struct Latest {
    /// Each has writes that the others lack.
    heads: Vec<KnownSnapshot>,
    /// Whether the user has abandoned every proven snapshot.
    is_given_up: bool,
}

/// Returns the snapshot's name without its folder or extensions.
pub fn name(snapshot: &StoredSnapshot) -> &str {
    snapshot_base_name(snapshot.path.to_str().unwrap_or_default())
}

/// Whether the snapshot was taken from one of a stack's own clusters.
pub fn is_own(snapshot: &StoredSnapshot, own: &OwnClusters) -> bool {
    snapshot.cluster_id.parse().is_ok_and(|cluster| own.has_saved(cluster, &snapshot.marks))
}

impl Catalog {
    /// Builds the catalog, and fills in the base snapshots of each timeline.
    pub fn new(
        mut snapshots: Vec<StoredSnapshot>,
        mut timelines: Vec<Timeline>,
        choice: Option<Choice>,
    ) -> Self {
        timelines.sort_by_key(|timeline| Reverse((timeline.end().1, timeline.name)));
        snapshots.retain(|snapshot| known_snapshot(snapshot).is_some());
        let snapshot_marks =
            snapshots.iter().map(|snapshot| (name(snapshot).to_owned(), snapshot.marks.clone()));
        let timeline_marks = timelines.iter().map(|timeline| (timeline.name.to_string(), timeline.marks()));
        let marks = snapshot_marks.chain(timeline_marks).filter(|(_, marks)| !marks.is_empty()).collect();
        let ancestry = Ancestry {
            timelines: timelines.iter().map(known_timeline).collect(),
            choice,
            marks,
            ..Ancestry::default()
        };
        let found = snapshots.iter().filter_map(known_snapshot).collect();
        let known = Snapshots { found, ancestry, ..Snapshots::default() };
        for (snapshot, copy) in snapshots.iter_mut().zip(&Lineage::of(&known, None).copies[timelines.len()..])
        {
            for index in &copy.continued_by {
                let Timeline { first, notes, bases, .. } = &mut timelines[*index];
                if snapshot.unreadable.is_none() && snapshot.revision >= *first - 1 {
                    bases.push(snapshot.clone());
                }
                snapshot.proves_log |=
                    notes.iter().any(|note| matches!(note, Note::Proven(_, to) if *to == snapshot.revision));
            }
        }
        let mut catalog = Catalog {
            snapshots,
            timelines,
            known,
            skipped: Vec::new(),
            clusters_with_unread_log: Vec::new(),
        };
        catalog.add_timeline_ends();
        catalog
    }

    /// Like [`Catalog::new`], but also keeps what else the listing shows about the snapshots.
    pub fn from_listing(
        listing: Listing<StoredSnapshot>,
        timelines: Vec<Timeline>,
        choice: Option<Choice>,
    ) -> Self {
        let Listing { mut snapshots, skipped, destroy_marks } = listing;
        for mark in &destroy_marks {
            if let Some(last) =
                snapshots.iter_mut().find(|snapshot| mark.may_be_beside(&Backup::of(snapshot)))
            {
                last.is_final |= mark.covers(&Backup::of(last));
            }
        }
        let mut catalog = Catalog { skipped, ..Catalog::new(snapshots, timelines, choice) };
        let is_destroyed = |backup: Backup<'_>| destroy_marks.iter().any(|mark| mark.covers(&backup));
        let ancestry = &mut catalog.known.ancestry;
        ancestry.destroys = destroy_marks
            .iter()
            .map(|mark| Destroy { at: mark.at, kubernetes_cluster: mark.kubernetes_cluster.clone() })
            .collect();
        for snapshot in &catalog.snapshots {
            if is_destroyed(Backup::of(snapshot)) {
                ancestry.destroyed.insert(name(snapshot).to_owned());
            }
            if let Some(cluster) = &snapshot.kubernetes_cluster {
                ancestry.kubernetes_clusters.insert(snapshot.path.display().to_string(), cluster.clone());
            }
        }
        for timeline in &catalog.timelines {
            let marks = timeline.marks();
            let backup = Backup {
                began: timeline.name.began,
                ended: timeline.end().1,
                marks: &marks,
                kubernetes_cluster: None,
            };
            if is_destroyed(backup) {
                ancestry.destroyed.insert(timeline.name.to_string());
            }
        }
        catalog
    }

    /// Updates the backups in `known`: adds the end of each restorable timeline, and removes unreadable snapshots. If
    /// `BackupAssessment` then picks the end of a timeline, that backup's path is shortened to `@end`.
    fn add_timeline_ends(&mut self) {
        for (index, timeline) in self.timelines.iter().enumerate() {
            let Some(bytes) = timeline.bases.first().map(StoredSnapshot::restored_bytes) else { continue };
            let path = self.format_point_with_snapshot(timeline, Point::End);
            let (revision, saved_at) = timeline.end();
            let cluster_id = timeline.name.cluster_id;
            self.known.ancestry.timelines[index].typed = Some(path.clone());
            self.known.found.push(KnownSnapshot { path, cluster_id, revision, saved_at, bytes });
        }
        let unreadable: Vec<&StoredSnapshot> =
            self.snapshots.iter().filter(|snapshot| snapshot.unreadable.is_some()).collect();
        let unreadable_reason = |backup: &KnownSnapshot| {
            unreadable.iter().find(|snapshot| snapshot.path == Path::new(&backup.path))?.unreadable.clone()
        };
        self.known.unread =
            BackupAssessment::of(&self.known).choices.iter().find_map(unreadable_reason).map(Into::into);
        self.known.found.retain(|backup| unreadable_reason(backup).is_none());
        let Some(chosen) =
            BackupAssessment::of(&self.known).chosen().filter(|backup| backup.is_change_log_end()).cloned()
        else {
            return;
        };
        let Snapshots { found, ancestry, .. } = &mut self.known;
        let typed = ancestry.timelines.iter_mut().filter_map(|timeline| timeline.typed.as_mut());
        let paths = found.iter_mut().map(|backup| &mut backup.path).chain(typed);
        paths.filter(|path| **path == chosen.path).for_each(|path| *path = format!("@{}", Point::End));
    }

    /// Resolves `@end` to the backup that has every write. Returns its base snapshot and the backup itself.
    pub fn end(&self) -> Result<(&StoredSnapshot, KnownSnapshot), Error> {
        let assessment = BackupAssessment::of(&self.known);
        if self.timelines.is_empty() || assessment.choices.is_empty() {
            return Err(self.not_covered_error(&[], Point::End, Timestamp::MAX));
        }
        let base = |backup: &KnownSnapshot| match self.timelines.get(assessment.locate(&backup.path)?.0) {
            Some(timeline) => self.base_for(timeline, Point::Revision(backup.revision)),
            None => self
                .snapshots
                .iter()
                .find(|snapshot| backup.path.starts_with(&*snapshot.path.to_string_lossy())),
        };
        assessment.chosen().and_then(|backup| Some((base(backup)?, backup.clone()))).ok_or_else(|| {
            // The catalog was listed, so the reason suggests no command.
            let why = assessment.why_user_must_choose().unwrap_or_default().text();
            Error::Undecided {
                what: format!("`@end` is ambiguous: {why}"),
                choices: assessment
                    .choices
                    .iter()
                    .map(|backup| (backup.path.clone(), assessment.describe(backup)))
                    .collect(),
            }
        })
    }

    /// Resolves `latest` to the newest snapshot that is proven or final, or to `None` if there is none.
    ///
    /// Fails if the user has to choose. This happens if none of those snapshots contains the writes of all the others, if
    /// they come from several Kubernetes clusters, if they were all abandoned, or if a newer snapshot is unreadable.
    pub fn resolve_latest(&self) -> Result<Option<KnownSnapshot>, Error> {
        let assessment = BackupAssessment::of(&self.known);
        let Latest { mut heads, is_given_up } = self.latest_candidates(&assessment);
        let unreadable = self
            .snapshots
            .iter()
            .take_while(|snapshot| !can_be_latest(snapshot))
            .find_map(|snapshot| snapshot.unreadable.as_deref());
        let conflict_reason = assessment.conflicting_installs_reason(&heads);
        let places = BTreeSet::from_iter(heads.iter().filter_map(|head| self.kubernetes_uid_of(head)));
        let has_several_places = places.len() > 1;
        let doubt = match &heads[..] {
            [only] if is_given_up && Some(only) != assessment.source.as_ref() => {
                Some("a restore or recovery replaced the stack's data after the newest snapshot was saved")
            }
            _ if has_several_places => Some(
                "the snapshots come from several Kubernetes clusters, each named here by the UID of its namespace \
                 `kube-system`",
            ),
            [_, _, ..] => {
                Some(conflict_reason.as_deref().unwrap_or("no single snapshot contains every write"))
            }
            _ => None,
        };
        let Some(why) = unreadable.or(doubt) else {
            return Ok(heads.pop());
        };
        let describe = |head: &KnownSnapshot| {
            let mark =
                self.known.ancestry.marks.get(snapshot_base_name(&head.path)).and_then(|marks| marks.first());
            let install = match mark {
                Some(mark) if conflict_reason.is_some() => format!(", installation {}", mark.install),
                _ => String::new(),
            };
            let place = match self.kubernetes_uid_of(head) {
                Some(uid) if has_several_places => format!(" in Kubernetes cluster {uid}"),
                _ => String::new(),
            };
            format!("cluster {}{install}{place}: {head}", head.cluster_id)
        };
        Err(Error::Undecided {
            what: format!("cannot tell which proven snapshot is the latest: {why}"),
            choices: heads.iter().map(|head| (head.path.clone(), describe(head))).collect(),
        })
    }

    fn latest_candidates(&self, assessment: &BackupAssessment<'_>) -> Latest {
        let proven = self.snapshots.iter().filter(|snapshot| can_be_latest(snapshot));
        let proven: BTreeSet<&str> = proven.filter_map(|snapshot| snapshot.path.to_str()).collect();
        let is_proven = |snapshot: &KnownSnapshot| proven.contains(snapshot.path.as_str());
        let mut heads =
            assessment.heads(|index, snapshot| !assessment.abandoned[index] && is_proven(snapshot));
        let is_given_up = heads.is_empty();
        if is_given_up {
            heads = assessment.heads(|_, snapshot| is_proven(snapshot));
        }
        // If the history has branched, the newest snapshot's branch can be unknown. That snapshot is then missing from
        // `heads`, but must still be offered to the user.
        let newest = self.known.found.iter().find(|snapshot| {
            is_proven(snapshot) && (is_given_up || !assessment.is_backup_abandoned(snapshot))
        });
        if let Some(snapshot) = newest
            && snapshot.revision > EMPTY_REVISION
            && heads.iter().all(|head| head.saved_at < snapshot.saved_at)
        {
            heads.push(snapshot.clone());
        }
        // A restore in one Kubernetes cluster says nothing about the stack in another, so each gets a candidate.
        for snapshot in &self.known.found {
            let place = self.kubernetes_uid_of(snapshot);
            let is_elsewhere =
                |head: &KnownSnapshot| self.kubernetes_uid_of(head).is_some_and(|uid| Some(uid) != place);
            if place.is_some() && !heads.is_empty() && heads.iter().all(is_elsewhere) {
                heads.push(snapshot.clone());
            }
        }
        Latest { heads, is_given_up }
    }

    fn kubernetes_uid_of(&self, snapshot: &KnownSnapshot) -> Option<&str> {
        Some(&self.known.ancestry.kubernetes_clusters.get(&snapshot.path)?.uid)
    }

    /// Returns the path and a description of each snapshot that `latest` could mean.
    pub fn describe_latest_candidates(&self) -> Vec<(String, String)> {
        let heads = self.latest_candidates(&BackupAssessment::of(&self.known)).heads;
        heads.iter().map(|head| (head.path.clone(), format!("cluster {}: {head}", head.cluster_id))).collect()
    }

    /// Returns the snapshots that `latest`, `@end` and the advice on restoring depend on.
    pub fn restore_candidates(&self) -> Vec<PathBuf> {
        let assessment = BackupAssessment::of(&self.known);
        let latest = self.latest_candidates(&assessment).heads;
        let snapshots = latest.iter().chain(&assessment.choices).map(|backup| {
            PathBuf::from(split_url_and_revision(&backup.path).map_or(&*backup.path, |(base, _)| base))
        });
        let bases = self.timelines.iter().flat_map(|timeline| {
            let for_end =
                [Point::End, Point::Revision(timeline.end().0)].map(|end| self.base_for(timeline, end));
            for_end.into_iter().chain([timeline.bases.first()]).flatten()
        });
        snapshots.chain(bases.map(|base| base.path.clone())).collect()
    }

    /// Returns the catalog without the snapshots and the choices of other clusters.
    pub fn restricted_to(&self, own: &OwnClusters) -> Catalog {
        let choice = self.known.ancestry.choice.clone().filter(|choice| own.includes(choice.cluster_id));
        let restored = choice.as_ref().and_then(|choice| choice.source.as_deref()).map(snapshot_base_name);
        let counts = |snapshot: &&StoredSnapshot| {
            is_own(snapshot, own) || [restored, own.restored()].contains(&Some(name(snapshot)))
        };
        let snapshots = self.snapshots.iter().filter(counts).cloned().collect();
        Catalog { skipped: self.skipped.clone(), ..self.rebuilt(snapshots, choice) }
    }

    /// Describes the files that `latest` has passed over because they cannot be used.
    pub fn describe_skipped_backups(&self, latest: Option<&KnownSnapshot>) -> Vec<String> {
        let chosen = latest.and_then(|latest| self.snapshot_at(&latest.path));
        let newer = self
            .snapshots
            .iter()
            .filter(|snapshot| chosen.is_none_or(|chosen| chosen.saved_at < snapshot.saved_at));
        let unusable = newer.filter_map(|snapshot| snapshot.unusable.clone());
        self.skipped.iter().cloned().chain(unusable).collect()
    }

    /// Describes the snapshots of another install, which `latest` has taken for an earlier form of the same cluster.
    pub fn describe_other_install(&self, latest: &KnownSnapshot) -> Option<String> {
        let chosen = self.snapshot_at(&latest.path).filter(|chosen| !chosen.marks.is_empty())?;
        let is_other_install = |snapshot: &&StoredSnapshot| {
            snapshot.marks.iter().any(|mark| chosen.marks.iter().all(|own| own.install != mark.install))
        };
        let other = self
            .snapshots
            .iter()
            .filter(|snapshot| snapshot.cluster_id == chosen.cluster_id)
            .find(is_other_install)?;
        Some(format!(
            "another install has saved snapshots of the same cluster, most recently `{}`. If one of the two \
             installs is a clone, check that you are restoring the right one",
            other.path.display()
        ))
    }

    pub(super) fn snapshot_at(&self, path: &str) -> Option<&StoredSnapshot> {
        self.snapshots.iter().find(|snapshot| snapshot.path == Path::new(path))
    }

    /// Returns the catalog as it would be after deleting the snapshots with these names.
    pub fn without(&self, deleted: &[&str]) -> Catalog {
        let snapshots = self.snapshots.iter().filter(|snapshot| !deleted.contains(&name(snapshot))).cloned();
        self.rebuilt(snapshots.collect(), self.known.ancestry.choice.clone())
    }

    fn rebuilt(&self, snapshots: Vec<StoredSnapshot>, choice: Option<Choice>) -> Catalog {
        let timelines =
            self.timelines.iter().map(|timeline| Timeline { bases: Vec::new(), ..timeline.clone() });
        Catalog {
            clusters_with_unread_log: self.clusters_with_unread_log.clone(),
            ..Catalog::new(snapshots, timelines.collect(), choice)
        }
    }

    /// Whether the stack was restored from this snapshot, and has no backup of its own yet.
    pub fn is_last_restored(&self, snapshot: &StoredSnapshot) -> bool {
        let source = BackupAssessment::of(&self.known).source;
        // The source may be a restore point, which is written `SNAPSHOT@REVISION`.
        source.is_some_and(|source| {
            let base = split_url_and_revision(&source.path).map_or(&*source.path, |(base, _)| base);
            snapshot_base_name(base) == name(snapshot)
        })
    }

    /// Returns the timelines that can be replayed on the snapshot at path `base`.
    pub fn timelines_with_base(&self, base: &str) -> Vec<&Timeline> {
        self.timelines
            .iter()
            .filter(|timeline| timeline.bases.iter().any(|snapshot| snapshot.path == Path::new(base)))
            .collect()
    }

    /// Picks the timeline in `among` that covers `point`. Fails if there is no such timeline, or if there are several
    /// whose data could differ.
    pub fn choose_timeline<'a>(
        &self,
        among: &[&'a Timeline],
        point: Point,
        now: Timestamp,
    ) -> Result<&'a Timeline, Error> {
        let timelines = self.distinct_timelines_covering(among, point);
        match timelines[..] {
            [] => Err(self.not_covered_error(among, point, now)),
            [only] => Ok(only),
            _ => Err(Error::Undecided {
                what: format!("{} timelines have `@{point}`, and their data may differ", timelines.len()),
                choices: timelines
                    .iter()
                    .map(|timeline| self.describe_restore_option(timeline, point))
                    .collect(),
            }),
        }
    }

    /// Returns the `--restore` argument for `point` on a timeline, and a description of the timeline.
    pub(super) fn describe_restore_option(&self, timeline: &Timeline, point: Point) -> (String, String) {
        let (last, ended) = timeline.end();
        let cluster = timeline.name.cluster_id;
        let what = format!(
            "the timeline of cluster {cluster} that ends with revision {last}, at {}",
            format_utc_seconds(ended)
        );
        (self.format_point_with_snapshot(timeline, point), what)
    }

    /// Returns the timelines that cover `point`. If one of them contains another, the contained timeline is omitted.
    pub(super) fn distinct_timelines_covering<'a>(
        &self,
        among: &[&'a Timeline],
        point: Point,
    ) -> Vec<&'a Timeline> {
        let covering = |index: usize| {
            let name = self.timelines.get(index)?.name;
            among.iter().copied().find(|timeline| timeline.name == name && timeline.covers(point))
        };
        Lineage::of(&self.known, None)
            .heads(|index, _| covering(index).is_some())
            .into_iter()
            .filter_map(covering)
            .collect()
    }

    /// Picks the newest base snapshot at or before `point`, preferring verified snapshots.
    ///
    /// Falls back to the oldest base, because a snapshot also holds earlier revisions that have not been compacted.
    pub fn base_for<'a>(&self, timeline: &'a Timeline, point: Point) -> Option<&'a StoredSnapshot> {
        let mut before = timeline.bases.iter().filter(|base| match point {
            Point::Revision(revision) => base.revision <= revision,
            Point::Time(time) => base.saved_at <= time,
            Point::End => true,
        });
        // If several histories share the cluster ID, prefer a snapshot that this timeline's streamer saved. Other
        // snapshots could have come from a different cluster whose streamer was down.
        let is_shared = |base: &StoredSnapshot| {
            let cluster = timeline.name.cluster_id;
            Lineage::of(&self.known, None).heads(|_, copy| copy.cluster_id == cluster).len() > 1
                && timeline.failed_ranges().iter().all(|(_, to)| *to <= base.revision)
        };
        let own = before.clone().find(|base| timeline.notes.contains(&Note::Saved(name(base).to_owned())));
        let proven = before.clone().find(|base| base.proven_at.is_some());
        own.filter(|own| is_shared(own)).or(proven).or(before.next()).or(timeline.bases.last())
    }

    /// Formats `point` as `SNAPSHOT@POINT`, which also identifies the timeline.
    fn format_point_with_snapshot(&self, timeline: &Timeline, point: Point) -> String {
        let base = self.base_path(timeline, point).unwrap_or_default();
        let last = timeline.end().0;
        // If a longer timeline has the same base, `@end` would select that timeline. Use the revision number in that
        // case.
        let is_overtaken =
            point == Point::End && self.timelines_with_base(&base).iter().any(|other| other.end().0 > last);
        format!("{base}@{}", if is_overtaken { Point::Revision(last) } else { point })
    }

    /// Returns the path of the snapshot from which a point is built.
    fn base_path(&self, timeline: &Timeline, point: Point) -> Option<String> {
        self.base_for(timeline, point).map(|base| base.path.display().to_string())
    }

    /// Builds the error for a point that no timeline covers, suggesting the nearest restorable points.
    fn not_covered_error(&self, among: &[&Timeline], point: Point, now: Timestamp) -> Error {
        let ends = among.iter().copied().flat_map(|timeline| {
            timeline
                .earliest_restorable()
                .into_iter()
                .flat_map(move |from| [(timeline, from), (timeline, timeline.end())])
        });
        let distance = |(revision, time): Moment| match point {
            Point::Revision(wanted) => i128::from(revision - wanted),
            Point::Time(wanted) => time.duration_since(wanted).as_nanos(),
            Point::End => 0,
        };
        let before = ends.clone().filter(|(_, end)| distance(*end) < 0).max_by_key(|(_, end)| distance(*end));
        let after = ends.filter(|(_, end)| distance(*end) >= 0).min_by_key(|(_, end)| distance(*end));
        let named = |(timeline, (revision, time)): (&Timeline, Moment)| {
            let point = Point::Revision(revision);
            let needs_base = self.distinct_timelines_covering(among, point).len() != 1;
            NearestPoint {
                base: if needs_base { self.base_path(timeline, point) } else { None },
                revision,
                time: Some(time),
            }
        };
        let what = match point {
            Point::Time(time) if time > now => format!("{time} is in the future"),
            Point::Time(time) => format!("the change log does not cover {time}"),
            Point::Revision(revision) => format!("the change log does not have revision {revision}"),
            Point::End => "there is no change log, or the change log has no base snapshot".to_owned(),
        };
        Error::NoSuchPoint { what, nearest: before.into_iter().chain(after).map(named).collect() }
    }
}

/// A final snapshot has had no drill, but it is the only snapshot with the last writes. A restore verifies it first.
fn can_be_latest(snapshot: &StoredSnapshot) -> bool {
    snapshot.proven_at.is_some()
        || snapshot.is_final && snapshot.unusable.is_none() && snapshot.unreadable.is_none()
}

fn known_snapshot(snapshot: &StoredSnapshot) -> Option<KnownSnapshot> {
    let StoredSnapshot { revision, saved_at, .. } = *snapshot;
    let bytes = snapshot.restored_bytes();
    let path = snapshot.path.display().to_string();
    let cluster_id = snapshot.cluster_id.parse().ok()?;
    Some(KnownSnapshot { path, cluster_id, revision, saved_at, bytes })
}

fn known_timeline(timeline: &Timeline) -> KnownTimeline {
    let mut origin = None;
    let mut same = Vec::new();
    let mut saved = Vec::new();
    for note in timeline.notes.clone() {
        match note {
            Note::Began(why) => origin = origin.or(Some(why)),
            Note::Same(other, revision) => same.push((other, revision)),
            Note::Saved(snapshot) => saved.push(snapshot),
            Note::Install(_) | Note::Proven(..) | Note::Broken(..) => {}
        }
    }
    let name = timeline.name.to_string();
    let cluster_id = timeline.name.cluster_id;
    let start = (timeline.name.start, timeline.name.began);
    KnownTimeline {
        name,
        cluster_id,
        start,
        end: timeline.end(),
        first: timeline.first,
        origin,
        same,
        saved,
        typed: None,
    }
}
