//! Works out which backups of a stack contain which others. A *copy* is a snapshot or a *timeline*, which is an
//! unbroken run of revisions in the change log.
//!
//! Comparing revisions is not enough, because a restored volume and an empty replacement reuse the same numbers for
//! different data. Instead we build a graph, in which a *link* means that two copies share their history up to some
//! revision. Copy A *contains* copy B if links connect them up to B's last revision. A *head* is a copy that no
//! other contains. Links are based on this evidence:
//!
//! ```text
//! timeline, timeline   their segments agree; or the streamer has recorded a gap between them
//! snapshot, timeline   the timeline's streamer has saved the snapshot; or no other timeline was running
//!                      with the snapshot's revision
//! anything else        the copy before it in time has the same cluster ID, and no higher revision
//! ```
//!
//! The last two kinds of evidence only count between backups of the same install; see `installs`.
//!
//! The *streamer* is the process that writes the change log, and a *segment* is one stored piece of a timeline. The
//! streamer starts a *branch* when the cluster's data matches none of its earlier timelines, or could match
//! several.
//!
//! For example, timeline T1 runs from revision 1 to 500, and its streamer has saved a snapshot at 300, so T1
//! contains that snapshot. Then the volumes are rolled back to revision 400, and the streamer begins the branch T2,
//! which reaches 600. T2 has the same cluster ID and a higher revision, but lacks T1's writes from 401 to 500. Both
//! timelines are heads.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use jiff::{SignedDuration, Timestamp};

use super::installs::{MarkedBackup, install_lines_per_backup};
use crate::{
    value::{install::InstallMark, member::Id, snapshot_name},
    world::observed::{
        EMPTY_REVISION, KnownSnapshot, Snapshots,
        ancestry::{KnownTimeline, Moment, Origin},
    },
};

/// How long after its last segment a timeline may still have been running. An idle streamer stores a segment every
/// minute.
pub const TIMELINE_GRACE_PERIOD: SignedDuration = SignedDuration::from_secs(90);

/// The first or last revision of a backup, with its time. Sorts by revision, then by time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Edge {
    pub revision: i64,
    pub time: Timestamp,
}

/// A snapshot or a timeline.
pub struct BackupCopy<'a> {
    /// The name that identifies this copy in `Choice` records and in timelines.
    pub name: &'a str,
    pub cluster_id: Id,
    /// For a snapshot, `start` equals `end`.
    pub start: Edge,
    pub end: Edge,
    /// `None` for a snapshot.
    pub timeline: Option<&'a KnownTimeline>,
    /// The backup that restores this copy up to its last revision. `None` for a timeline that cannot be restored.
    pub known: Option<&'a KnownSnapshot>,
    /// For a snapshot, the indices of the timelines that continue it.
    pub continued_by: Vec<usize>,
    /// For a snapshot that could belong to several timelines, the indices of those timelines.
    candidate_timelines: Vec<usize>,
    /// The lines of installs that saved this copy. Empty if the copy has no mark.
    install_lines: BTreeSet<&'a str>,
    /// The index of each linked copy, and the revision up to which both copies have the same history.
    links: Vec<(usize, i64)>,
}

/// A revision limit that excludes nothing, so two copies share their history until either copy ends.
const WHOLE_HISTORY: i64 = i64::MAX;

/// The graph of all snapshots and timelines, each identified by its index in `copies`. The timelines come first, so
/// they have the same indices as in `Ancestry::timelines`.
pub struct Lineage<'a> {
    pub copies: Vec<BackupCopy<'a>>,
}

/// A snapshot's name without its folder and its extensions. That name is the same wherever the snapshot is kept,
/// and whether or not it is compressed or encrypted.
pub fn snapshot_base_name(path: &str) -> &str {
    snapshot_name::stem(path.rsplit('/').next().unwrap_or_default())
}

impl<'a> BackupCopy<'a> {
    fn new(name: &'a str, cluster_id: Id, start: Moment, end: Moment) -> Self {
        let [start, end] = [start, end].map(|(revision, time)| Edge { revision, time });
        BackupCopy {
            name,
            cluster_id,
            start,
            end,
            timeline: None,
            known: None,
            continued_by: Vec::new(),
            candidate_timelines: Vec::new(),
            install_lines: BTreeSet::new(),
            links: Vec::new(),
        }
    }

    /// Why the timeline began. `None` for a snapshot. Also `None` in change log format 1, which does not record the
    /// reason.
    pub fn origin(&self) -> Option<&'a Origin> {
        self.timeline?.origin.as_ref()
    }

    /// Whether the snapshot could belong to this timeline. The timeline must have the same cluster ID, not be from
    /// another install, include the snapshot's revision, and have been running when the snapshot was saved.
    fn covers(&self, snapshot: &BackupCopy<'_>) -> bool {
        let are_marked = !self.install_lines.is_empty() && !snapshot.install_lines.is_empty();
        self.cluster_id == snapshot.cluster_id
            && !(are_marked && self.install_lines.is_disjoint(&snapshot.install_lines))
            && (self.start.revision..=self.end.revision).contains(&snapshot.end.revision)
            && self.start.time <= snapshot.end.time
            && snapshot.end.time.duration_since(self.end.time) <= TIMELINE_GRACE_PERIOD
    }
}

impl<'a> Lineage<'a> {
    /// Builds the graph of timelines and snapshots, adding the links with the strongest evidence first.
    ///
    /// `rescued` is the time at which an unfinished restore started saving the members' data. Later snapshots may
    /// come from lagging members, so their lower revisions do not indicate a different history.
    pub fn of(backups: &'a Snapshots, rescued: Option<Timestamp>) -> Self {
        let timelines = &backups.ancestry.timelines;
        // `found` also has an entry for the end of each restorable timeline. Attach that entry to its timeline
        // instead of treating it as a snapshot.
        let is_end_of = |timeline: &KnownTimeline, backup: &KnownSnapshot| {
            timeline.typed.as_ref() == Some(&backup.path) && timeline.end.0 == backup.revision
        };
        let logs = timelines.iter().map(|timeline| BackupCopy {
            timeline: Some(timeline),
            known: backups.found.iter().find(|known| is_end_of(timeline, known)),
            ..BackupCopy::new(&timeline.name, timeline.cluster_id, timeline.start, timeline.end)
        });
        let snapshots = backups
            .found
            .iter()
            .filter(|backup| !timelines.iter().any(|timeline| is_end_of(timeline, backup)));
        let snapshots = snapshots.map(|backup| {
            let moment = (backup.revision, backup.saved_at);
            BackupCopy {
                known: Some(backup),
                ..BackupCopy::new(snapshot_base_name(&backup.path), backup.cluster_id, moment, moment)
            }
        });
        let mut lineage = Lineage { copies: logs.chain(snapshots).collect() };
        lineage.assign_install_lines(&backups.ancestry.marks);
        for (index, timeline) in timelines.iter().enumerate() {
            let gap = lineage.timeline_before_gap(index).map(|linked| (linked, timeline.start.0));
            let same = timeline.same.iter().filter_map(|(name, up_to)| Some((lineage.named(name)?, *up_to)));
            for (linked, up_to) in same.chain(gap).collect::<Vec<_>>() {
                lineage.link_shared_history(index, linked, up_to);
            }
        }
        lineage.link_snapshots_to_timelines(timelines);
        lineage.link_chronologically(rescued);
        lineage
    }

    /// Returns the index of the last copy with this name. Names repeat if a snapshot is stored in two places.
    pub fn named(&self, name: &str) -> Option<usize> {
        self.copies.iter().rposition(|copy| copy.name == name)
    }

    /// Returns, for each copy, whether `copies[index]` contains it.
    pub fn copies_contained_in(&self, index: usize) -> Vec<bool> {
        self.copies_contained_up_to(index, WHOLE_HISTORY)
    }

    /// Returns, for each copy, whether `copies[index]` contains it. Only the part of `copies[index]` up to `revision`
    /// counts.
    fn copies_contained_up_to(&self, index: usize, revision: i64) -> Vec<bool> {
        self.shared_revisions(index, revision)
            .into_iter()
            .zip(&self.copies)
            .map(|(up_to, copy)| copy.end.revision <= up_to)
            .collect()
    }

    /// Whether two copies have the same cluster ID, but are kept apart because different installs saved them. One may
    /// well contain the other. An unmarked copy counts for the installs of the copies that it contains.
    pub fn are_from_conflicting_installs(&self, first: usize, second: usize) -> bool {
        let [first_lines, second_lines] = [first, second].map(|index| -> BTreeSet<&str> {
            let contained =
                self.copies.iter().zip(self.copies_contained_in(index)).filter(|(_, is_within)| *is_within);
            contained.flat_map(|(copy, _)| copy.install_lines.iter().copied()).collect()
        });
        self.copies[first].cluster_id == self.copies[second].cluster_id
            && !first_lines.is_empty()
            && !second_lines.is_empty()
            && first_lines.is_disjoint(&second_lines)
    }

    /// Whether the cluster's change log has branched, in which case its ID may refer to several histories.
    pub fn has_branches(&self, cluster: Id) -> bool {
        self.copies.iter().any(|copy| copy.cluster_id == cluster && copy.origin() == Some(&Origin::Branch))
    }

    /// Whether two copies are known to have the same data at `revision`. `false` can mean that the data differs,
    /// that one copy ends earlier, or that we cannot tell.
    pub fn have_same_data_at(&self, first: usize, second: usize, revision: i64) -> bool {
        self.shared_revisions(first, revision)[second] >= revision
    }

    /// Returns the indices of the copies that match the predicate, highest revision first. Omits a copy if another
    /// matching copy contains it. The predicate receives each copy with its index.
    pub fn heads(&self, include: impl Fn(usize, &BackupCopy<'_>) -> bool) -> Vec<usize> {
        // If a snapshot could belong to several timelines, one of those timelines has its data. The snapshot is
        // therefore redundant if all of those timelines can be restored.
        let is_redundant = |copy: &BackupCopy<'_>| {
            !copy.candidate_timelines.is_empty()
                && copy.candidate_timelines.iter().all(|log| self.copies[*log].known.is_some())
        };
        let included = self
            .copies
            .iter()
            .enumerate()
            .filter(|(index, copy)| !is_redundant(copy) && include(*index, copy));
        let mut remaining = included.collect::<Vec<_>>();
        let mut heads = Vec::new();
        // Among copies with the same data, prefer a restorable one, then a timeline, then the newest.
        remaining.sort_by_key(|(index, copy)| {
            Reverse((copy.end.revision, copy.known.is_some(), copy.timeline.is_some(), copy.end.time, *index))
        });
        while let Some(&(head, copy)) = remaining.first() {
            let within = self.copies_contained_up_to(head, copy.end.revision);
            remaining.retain(|(index, _)| !within[*index]);
            heads.push(head);
        }
        heads
    }

    /// Returns the indices of the timelines that the streamer could continue for `cluster`, highest revision first.
    ///
    /// A timeline is open if it is a head among the cluster's timelines. A branch is also open, unless a later head
    /// continues it. This special case is needed because a branch is not a head until its first write.
    pub fn open_timelines(&self, cluster: Id) -> Vec<usize> {
        let heads = self.heads(|_, copy| copy.timeline.is_some() && copy.cluster_id == cluster);
        let is_open = |(index, copy): &(usize, &BackupCopy<'_>)| {
            let is_continued = || {
                heads.iter().any(|head| {
                    self.copies[*head].start.time > copy.start.time
                        && self.have_same_data_at(*head, *index, copy.end.revision)
                })
            };
            heads.contains(index)
                || copy.cluster_id == cluster && copy.origin() == Some(&Origin::Branch) && !is_continued()
        };
        let mut open: Vec<usize> =
            self.copies.iter().enumerate().filter(is_open).map(|(index, _)| index).collect();
        open.sort_by_key(|index| Reverse(self.copies[*index].end));
        open
    }

    /// Returns, for each copy, the last revision that it is known to share with `copies[from]`. No result exceeds
    /// `max_revision`. Unconnected copies get `EMPTY_REVISION`.
    ///
    /// Each path through the graph is limited by the lowest revision of any link or copy on it. We take the path
    /// with the highest limit.
    fn shared_revisions(&self, from: usize, max_revision: i64) -> Vec<i64> {
        let mut shared_revisions = vec![EMPTY_REVISION; self.copies.len()];
        let mut next = vec![(from, max_revision)];
        while let Some((index, up_to)) = next.pop() {
            let up_to = up_to.min(self.copies[index].end.revision);
            if up_to > shared_revisions[index] {
                shared_revisions[index] = up_to;
                next.extend(
                    self.copies[index].links.iter().map(|(linked, link)| (*linked, up_to.min(*link))),
                );
            }
        }
        shared_revisions
    }

    fn assign_install_lines(&mut self, marks: &'a BTreeMap<String, Vec<InstallMark>>) {
        let backups = self.copies.iter().map(|copy| MarkedBackup {
            cluster_id: copy.cluster_id,
            snapshot_time: copy.timeline.is_none().then_some(copy.end.time),
            marks: marks.get(copy.name).map_or(&[], Vec::as_slice),
        });
        let lines = install_lines_per_backup(&Vec::from_iter(backups));
        for (copy, lines) in self.copies.iter_mut().zip(lines) {
            copy.install_lines = lines;
        }
    }

    /// Records that two copies share their history up to revision `up_to`, which may be [`WHOLE_HISTORY`].
    fn link_shared_history(&mut self, first: usize, second: usize, up_to: i64) {
        self.copies[first].links.push((second, up_to));
        self.copies[second].links.push((first, up_to));
    }

    /// If the timeline at `index` began after a gap, the index of the timeline before the gap. `None` if it began
    /// for another reason, or if the earlier timeline is gone.
    fn timeline_before_gap(&self, index: usize) -> Option<usize> {
        let Origin::Gap(name) = self.copies[index].origin()? else { return None };
        self.named(name)
    }

    /// Links each snapshot to the timelines that it was taken from, and notes which timelines continue it.
    ///
    /// A snapshot can fit several diverging timelines. If none of them lists the snapshot in `saved`, we store them in
    /// `candidate_timelines` and add no link. A wrong link would make one history appear to contain another.
    fn link_snapshots_to_timelines(&mut self, timelines: &'a [KnownTimeline]) {
        let (logs, snapshots) = self.copies.split_at(timelines.len());
        // In change log format 1, the streamer saved a snapshot on startup but did not record its name. Assume that the
        // earliest snapshot that the timeline covers is that startup snapshot.
        let initial_snapshot = |log: &BackupCopy<'_>| {
            let covered = snapshots.iter().filter(|snapshot| log.origin().is_none() && log.covers(snapshot));
            covered.min_by_key(|snapshot| snapshot.end.time).map(|snapshot| snapshot.name)
        };
        let initial_snapshots: Vec<Option<&str>> = logs.iter().map(initial_snapshot).collect();
        for index in timelines.len()..self.copies.len() {
            let copies = &self.copies;
            let snapshot = &self.copies[index];
            let timelines_where = |predicate: &dyn Fn(usize) -> bool| {
                Vec::from_iter((0..timelines.len()).filter(|log| predicate(*log)))
            };
            let covering = timelines_where(&|log| copies[log].covers(snapshot));
            // `covers` allows a grace period after a timeline's last segment. Rule the timeline out if a format 1
            // timeline started after that segment and also covers the snapshot.
            let is_superseded = |log: usize| {
                covering.iter().any(|next| {
                    copies[*next].origin().is_none() && copies[*next].start.time > copies[log].end.time
                })
            };
            // Two timelines are interchangeable if they have the same data at the snapshot's revision and neither
            // is a branch.
            let are_interchangeable = |log: usize, other_log: usize| {
                let is_branch = [log, other_log]
                    .iter()
                    .any(|timeline| copies[*timeline].origin() == Some(&Origin::Branch));
                log == other_log
                    || !is_branch && self.have_same_data_at(log, other_log, snapshot.end.revision)
            };
            // Use the first non-empty list. From strongest evidence to weakest: the streamer recorded the snapshot,
            // it is the first snapshot of a format 1 timeline, or the timeline merely covers it.
            let by_evidence = [
                timelines_where(&|log| timelines[log].saved.iter().any(|name| name == snapshot.name)),
                timelines_where(&|log| initial_snapshots[log] == Some(snapshot.name) && !is_superseded(log)),
                timelines_where(&|log| covering.contains(&log) && !is_superseded(log)),
            ];
            let Some(sources) = by_evidence.iter().find(|sources| !sources.is_empty()) else { continue };
            if by_evidence[0].is_empty()
                && !sources.iter().all(|other_log| are_interchangeable(sources[0], *other_log))
            {
                self.copies[index].candidate_timelines.clone_from(sources);
                continue;
            }
            let continued_by = timelines_where(&|log| {
                covering.contains(&log) && sources.iter().any(|source| are_interchangeable(log, *source))
            });
            self.copies[index].continued_by = continued_by;
            for source in sources {
                self.link_shared_history(index, *source, WHOLE_HISTORY);
            }
        }
    }

    /// Sorts each cluster's copies by time, and links each copy to its predecessor unless their histories might differ.
    /// Without these links, the snapshots of a stack with no change log would all appear unrelated.
    ///
    /// Snapshots already matched to a timeline are skipped. A copy with a lower revision than the previous one is
    /// not linked, because the cluster may have been rolled back. Snapshots saved since `rescued` are exempt,
    /// because they may come from lagging members.
    ///
    /// Each line of installs is linked separately. An unmarked copy counts towards the line of the marked copy before
    /// it. If there is none, it counts towards the first line.
    fn link_chronologically(&mut self, rescued: Option<Timestamp>) {
        let mut order: Vec<usize> = (0..self.copies.len()).collect();
        order.retain(|index| {
            self.copies[*index].continued_by.is_empty() && self.copies[*index].candidate_timelines.is_empty()
        });
        order.sort_by_key(|index| (self.copies[*index].start.time, self.copies[*index].start.revision));
        let mut current_lines: BTreeMap<Id, &str> = BTreeMap::new();
        for copy in order.iter().rev().map(|index| &self.copies[*index]) {
            current_lines.extend(copy.install_lines.first().map(|line| (copy.cluster_id, *line)));
        }
        let mut latest_by_line: BTreeMap<(Id, Option<&str>), usize> = BTreeMap::new();
        for index in order {
            let cluster = self.copies[index].cluster_id;
            current_lines.extend(self.copies[index].install_lines.first().map(|line| (cluster, *line)));
            let last = latest_by_line.entry((cluster, current_lines.get(&cluster).copied())).or_insert(index);
            let previous = *last;
            let before = &self.copies[*last];
            let copy = &self.copies[index];
            let grows = before.end.revision <= copy.start.revision;
            let lags =
                !grows && copy.timeline.is_none() && rescued.is_some_and(|since| since <= copy.end.time);
            let follows = match (copy.origin(), self.timeline_before_gap(index)) {
                (Some(Origin::Branch), _) => false,
                // A timeline that starts after a gap is already linked to `parent`, the timeline before the gap. Also
                // link it to a snapshot saved during the gap. Such a snapshot contains `parent`.
                (_, Some(parent)) => {
                    grows && before.timeline.is_none() && self.copies_contained_in(previous)[parent]
                }
                // Once a cluster has branches, timestamps cannot show which timeline continues which.
                (Some(_), _) if before.timeline.is_some() && self.has_branches(copy.cluster_id) => false,
                _ if copy.timeline.is_none() => copy.links.is_empty() && (grows || lags),
                // Overlapping timelines were already compared by their segments, so only link timelines here if
                // they have no revision in common.
                _ => grows && (before.timeline.is_none() || before.end.revision < copy.start.revision),
            };
            // Compare the next copy with this copy, except in two cases: this copy is a lagging snapshot, or it is
            // unrelated to `before` and ends earlier.
            if !lags && (follows || copy.end.time >= before.end.time) {
                *last = index;
            }
            if follows {
                self.link_shared_history(index, previous, WHOLE_HISTORY);
            }
        }
    }
}
