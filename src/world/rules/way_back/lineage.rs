//! Which copies of a stack's data contain which?
//!
//! A revision does not identify data: a restored volume and an empty replacement count through the same numbers. So
//! two copies are only compared along *links*, each of which says that both have the same history up to a revision.
//! One copy *contains* another if links join the two up to the other's last revision. A *head* is a copy that no
//! other contains. Links come from this evidence:
//!
//! ```text
//! timeline, timeline   their segments agree; or the streamer has recorded a gap between them
//! snapshot, timeline   the timeline's streamer has saved the snapshot; or no other timeline was running
//!                      with the snapshot's revision
//! anything else        the copy before it in time has the same cluster ID, and no higher revision
//! ```
//!
//! A *segment* is one stored piece of a timeline. A *branch* is a timeline that the streamer began because the
//! cluster had other data than the earlier timelines with its ID, or might have been on several of them.
//!
//! For example, timeline T1 runs from revision 1 to 500, and its streamer has saved a snapshot at 300, so T1
//! contains that snapshot. Then the volumes are rolled back to revision 400, and the streamer begins the branch T2,
//! which reaches 600. T2 has the same cluster ID and a higher revision, but lacks T1's writes from 401 to 500. Both
//! timelines are heads.

use std::{cmp::Reverse, collections::BTreeMap};

use jiff::{SignedDuration, Timestamp};

use crate::{
    value::{member::Id, recipient::ENCRYPTED},
    world::observed::{
        EMPTY_REVISION, KnownSnapshot, Snapshots,
        ancestry::{KnownTimeline, Moment, Origin},
    },
};

/// How long after its last segment a timeline may still have been running. An idle streamer stores a segment every
/// minute.
pub const QUIET: SignedDuration = SignedDuration::from_secs(90);

/// The first or the last revision of a copy, and its time. Edges are ordered by their revisions first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Edge {
    pub revision: i64,
    pub time: Timestamp,
}

/// A snapshot or a timeline.
pub struct Copy<'a> {
    /// The name by which choices and timelines refer to the copy.
    pub name: &'a str,
    pub cluster_id: Id,
    /// A snapshot starts and ends at the same edge.
    pub start: Edge,
    pub end: Edge,
    /// `None` for a snapshot.
    pub timeline: Option<&'a KnownTimeline>,
    /// The backup that restores the copy to its end. `None` for a timeline that cannot be restored.
    pub known: Option<&'a KnownSnapshot>,
    /// For a snapshot, the indices of the timelines that continue it.
    pub continued_by: Vec<usize>,
    /// For a snapshot whose timeline is uncertain, the indices of the candidates. One of them has the snapshot's
    /// data, but nothing says which.
    one_of: Vec<usize>,
    /// The index of each linked copy, and the revision up to which both copies have the same history.
    links: Vec<(usize, i64)>,
}

/// All copies, with their links. A copy is identified by its index. The timelines come first, so each has the same
/// index here as in `Ancestry::timelines`.
pub struct Lineage<'a> {
    pub copies: Vec<Copy<'a>>,
}

/// A snapshot's name without its folder and its extensions. That name is the same wherever the snapshot is kept,
/// and whether or not it is encrypted.
pub fn name_of(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or_default().trim_end_matches(ENCRYPTED).trim_end_matches(".db")
}

impl<'a> Copy<'a> {
    fn new(name: &'a str, cluster_id: Id, start: Moment, end: Moment) -> Self {
        let (timeline, known, continued_by, one_of, links) = Default::default();
        let [start, end] = [start, end].map(|(revision, time)| Edge { revision, time });
        Copy { name, cluster_id, start, end, timeline, known, continued_by, one_of, links }
    }

    /// Why the timeline began. `None` for a snapshot, and for a timeline of format 1, which did not record that.
    pub fn origin(&self) -> Option<&'a Origin> {
        self.timeline?.origin.as_ref()
    }

    /// Whether this timeline could be the snapshot's: it has the snapshot's cluster ID and revision, and was
    /// running when the snapshot was saved.
    fn covers(&self, snapshot: &Copy<'_>) -> bool {
        self.cluster_id == snapshot.cluster_id
            && (self.start.revision..=self.end.revision).contains(&snapshot.end.revision)
            && self.start.time <= snapshot.end.time
            && snapshot.end.time.duration_since(self.end.time) <= QUIET
    }
}

impl<'a> Lineage<'a> {
    /// Makes a copy of each timeline and snapshot, and links the copies, by the strongest evidence first.
    ///
    /// `rescued` is the time since which an unfinished restore has been saving the members' data. Snapshots since
    /// then may be of members that lag behind, so a lower revision does not mean another history.
    pub fn of(backups: &'a Snapshots, rescued: Option<Timestamp>) -> Self {
        let timelines = &backups.ancestry.timelines;
        // `found` lists the end of each restorable timeline too. Such an entry belongs to the timeline's copy, and
        // must not become a snapshot.
        let ends = |timeline: &KnownTimeline, backup: &KnownSnapshot| {
            timeline.typed.as_ref() == Some(&backup.path) && timeline.end.0 == backup.revision
        };
        let logs = timelines.iter().map(|timeline| Copy {
            timeline: Some(timeline),
            known: backups.found.iter().find(|known| ends(timeline, known)),
            ..Copy::new(&timeline.name, timeline.cluster_id, timeline.start, timeline.end)
        });
        let snapshots =
            backups.found.iter().filter(|backup| !timelines.iter().any(|timeline| ends(timeline, backup)));
        let snapshots = snapshots.map(|backup| {
            let moment = (backup.revision, backup.saved_at);
            Copy {
                known: Some(backup),
                ..Copy::new(name_of(&backup.path), backup.cluster_id, moment, moment)
            }
        });
        let mut lineage = Lineage { copies: logs.chain(snapshots).collect() };
        for (index, timeline) in timelines.iter().enumerate() {
            let gap = lineage.before_gap(index).map(|linked| (linked, timeline.start.0));
            let same = timeline.same.iter().filter_map(|(name, up_to)| Some((lineage.named(name)?, *up_to)));
            for (linked, up_to) in same.chain(gap).collect::<Vec<_>>() {
                lineage.link(index, linked, up_to);
            }
        }
        lineage.link_snapshots(timelines);
        lineage.link_in_order(rescued);
        lineage
    }

    /// The index of the copy with this name; the last if several have it, as when a snapshot is in two places.
    pub fn named(&self, name: &str) -> Option<usize> {
        self.copies.iter().rposition(|copy| copy.name == name)
    }

    /// For each copy, whether all of its writes are among those that the copy at `index` has up to `revision`. Pass
    /// `i64::MAX` for all that the copy at `index` has.
    pub fn within(&self, index: usize, revision: i64) -> Vec<bool> {
        self.shared(index, revision)
            .into_iter()
            .zip(&self.copies)
            .map(|(up_to, copy)| copy.end.revision <= up_to)
            .collect()
    }

    /// Whether a streamer has begun a branch under this cluster ID, so that the ID may stand for several histories.
    pub fn has_branches(&self, cluster: Id) -> bool {
        self.copies.iter().any(|copy| copy.cluster_id == cluster && copy.origin() == Some(&Origin::Branch))
    }

    /// Whether links show that the two copies have the same data at this revision. `false` means that the data
    /// differs, that a copy ends earlier, or that nothing is known.
    pub fn agree(&self, first: usize, second: usize, revision: i64) -> bool {
        self.shared(first, revision)[second] >= revision
    }

    /// Among the copies that `counts` accepts, returns the indices of those that no other contains, the highest
    /// revision first. `counts` gets each copy with its index.
    pub fn heads(&self, counts: impl Fn(usize, &Copy<'_>) -> bool) -> Vec<usize> {
        // A snapshot whose timeline is uncertain adds nothing if every candidate can be restored: one of them has
        // its data.
        let is_logged = |copy: &Copy<'_>| {
            !copy.one_of.is_empty() && copy.one_of.iter().all(|log| self.copies[*log].known.is_some())
        };
        let counted =
            self.copies.iter().enumerate().filter(|(index, copy)| !is_logged(copy) && counts(*index, copy));
        let (mut remaining, mut heads) = (counted.collect::<Vec<_>>(), Vec::new());
        // Of copies with the same data, the first in this order becomes the head. So a copy that can be restored is
        // preferred, then a timeline, then the later copy.
        remaining.sort_by_key(|(index, copy)| {
            Reverse((copy.end.revision, copy.known.is_some(), copy.timeline.is_some(), copy.end.time, *index))
        });
        while let Some(&(head, copy)) = remaining.first() {
            let within = self.within(head, copy.end.revision);
            remaining.retain(|(index, _)| !within[*index]);
            heads.push(head);
        }
        heads
    }

    /// The indices of the timelines that a cluster with this ID may be on, the highest revision first. The streamer
    /// picks the timeline to continue from these.
    ///
    /// They are the heads among the cluster's timelines, and each branch that no later head continues. A branch
    /// counts even before its first write, when an older timeline still contains it.
    pub fn open_timelines(&self, cluster: Id) -> Vec<usize> {
        let heads = self.heads(|_, copy| copy.timeline.is_some() && copy.cluster_id == cluster);
        let is_open = |(index, copy): &(usize, &Copy<'_>)| {
            let is_continued = || {
                heads.iter().any(|head| {
                    self.copies[*head].start.time > copy.start.time
                        && self.agree(*head, *index, copy.end.revision)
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

    /// For each copy, the revision up to which it is known to have the same history as the copy `from`, but no
    /// higher than `most`. That is `EMPTY_REVISION` for a copy that no links lead to.
    ///
    /// A path of links proves no more than its lowest link or its shortest copy, and the best path counts.
    fn shared(&self, from: usize, most: i64) -> Vec<i64> {
        let (mut shared, mut next) = (vec![EMPTY_REVISION; self.copies.len()], vec![(from, most)]);
        while let Some((index, up_to)) = next.pop() {
            let up_to = up_to.min(self.copies[index].end.revision);
            if up_to > shared[index] {
                shared[index] = up_to;
                next.extend(
                    self.copies[index].links.iter().map(|(linked, link)| (*linked, up_to.min(*link))),
                );
            }
        }
        shared
    }

    /// Records that two copies have the same history up to this revision. `i64::MAX` means as far as both reach.
    fn link(&mut self, first: usize, second: usize, up_to: i64) {
        self.copies[first].links.push((second, up_to));
        self.copies[second].links.push((first, up_to));
    }

    /// If the timeline at `index` began after a gap, the index of the timeline before the gap. `None` if it began
    /// for another reason, or if the earlier timeline is gone.
    fn before_gap(&self, index: usize) -> Option<usize> {
        let Origin::Gap(name) = self.copies[index].origin()? else { return None };
        self.named(name)
    }

    /// Links each snapshot to the timelines that it was taken from, and notes which timelines continue it.
    ///
    /// If the snapshot fits timelines that may have different data and none has recorded it, the candidates only go
    /// into `one_of`: a wrong link would make one history seem to contain another.
    fn link_snapshots(&mut self, timelines: &'a [KnownTimeline]) {
        let (logs, snapshots) = self.copies.split_at(timelines.len());
        // A streamer of format 1 has not recorded its snapshot, but saved it as soon as it began. So the earliest
        // snapshot that such a timeline covers is taken to be its own.
        let first = |log: &Copy<'_>| {
            let covered = snapshots.iter().filter(|snapshot| log.origin().is_none() && log.covers(snapshot));
            covered.min_by_key(|snapshot| snapshot.end.time).map(|snapshot| snapshot.name)
        };
        let firsts: Vec<Option<&str>> = logs.iter().map(first).collect();
        for index in timelines.len()..self.copies.len() {
            let (copies, snapshot) = (&self.copies, &self.copies[index]);
            let timelines_where = |holds: &dyn Fn(usize) -> bool| {
                Vec::from_iter((0..timelines.len()).filter(|log| holds(*log)))
            };
            let covering = timelines_where(&|log| copies[log].covers(snapshot));
            // A timeline seems to run for `QUIET` after its end. It is ruled out if a timeline of format 1 that
            // began after that end covers the snapshot too.
            let is_over = |log: usize| {
                covering.iter().any(|next| {
                    copies[*next].origin().is_none() && copies[*next].start.time > copies[log].end.time
                })
            };
            // Twins have the same data at the snapshot's revision, so either may be the snapshot's timeline. A
            // branch is only its own twin.
            let are_twins = |log: usize, other_log: usize| {
                let is_branch =
                    [log, other_log].iter().any(|twin| copies[*twin].origin() == Some(&Origin::Branch));
                log == other_log || !is_branch && self.agree(log, other_log, snapshot.end.revision)
            };
            // The strongest evidence comes first, and the first list that is not empty counts: the streamer has
            // recorded the snapshot; it is the first snapshot of a timeline of format 1; the timeline covers it.
            let by_evidence = [
                timelines_where(&|log| timelines[log].saved.iter().any(|name| name == snapshot.name)),
                timelines_where(&|log| firsts[log] == Some(snapshot.name) && !is_over(log)),
                timelines_where(&|log| covering.contains(&log) && !is_over(log)),
            ];
            let Some(senders) = by_evidence.iter().find(|senders| !senders.is_empty()) else { continue };
            if by_evidence[0].is_empty() && !senders.iter().all(|other_log| are_twins(senders[0], *other_log))
            {
                self.copies[index].one_of.clone_from(senders);
                continue;
            }
            let continued_by = timelines_where(&|log| {
                covering.contains(&log) && senders.iter().any(|sender| are_twins(log, *sender))
            });
            self.copies[index].continued_by = continued_by;
            senders.iter().for_each(|sender| self.link(index, *sender, i64::MAX));
        }
    }

    /// Goes through the copies by time, and links each to the previous copy of its cluster if nothing speaks
    /// against one history. Without these links, every snapshot of a stack that has no change log would be a head.
    ///
    /// Snapshots that a timeline accounts for are skipped. A copy with a lower revision than its predecessor is not
    /// linked, because the cluster may have been rolled back. Only the snapshots since `rescued` may lag.
    fn link_in_order(&mut self, rescued: Option<Timestamp>) {
        let mut order: Vec<usize> = (0..self.copies.len()).collect();
        order.retain(|index| {
            self.copies[*index].continued_by.is_empty() && self.copies[*index].one_of.is_empty()
        });
        order.sort_by_key(|index| (self.copies[*index].start.time, self.copies[*index].start.revision));
        let mut last_of: BTreeMap<Id, usize> = BTreeMap::new();
        for index in order {
            let last = last_of.entry(self.copies[index].cluster_id).or_insert(index);
            let (previous, before, copy) = (*last, &self.copies[*last], &self.copies[index]);
            let grows = before.end.revision <= copy.start.revision;
            let lags =
                !grows && copy.timeline.is_none() && rescued.is_some_and(|since| since <= copy.end.time);
            let follows = match (copy.origin(), self.before_gap(index)) {
                (Some(Origin::Branch), _) => false,
                // A timeline after a gap is already linked to its parent. It also follows a snapshot that was saved
                // in the gap, which is one that contains the parent.
                (_, Some(parent)) => {
                    grows && before.timeline.is_none() && self.within(previous, i64::MAX)[parent]
                }
                // Once a cluster has branches, the order in time does not say which timeline continues which.
                (Some(_), _) if before.timeline.is_some() && self.has_branches(copy.cluster_id) => false,
                _ if copy.timeline.is_none() => copy.links.is_empty() && (grows || lags),
                // Timelines that have a revision in common were compared by their segments, so the order in time
                // only links timelines that have none.
                _ => grows && (before.timeline.is_none() || before.end.revision < copy.start.revision),
            };
            // The next copy is compared with this copy, unless this is a snapshot that lags, or is unrelated to its
            // predecessor and ends before it.
            if !lags && (follows || copy.end.time >= before.end.time) {
                *last = index;
            }
            if follows {
                self.link(index, previous, i64::MAX);
            }
        }
    }
}
