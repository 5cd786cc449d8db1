//! Which copies of a stack's data contain which.
//!
//! A revision does not identify data: a restored volume and an empty replacement count through the same
//! numbers. So two copies are only compared along links, each of which says that both have the same history up
//! to a revision.
//!
//! ```text
//! timeline, timeline   their segments agree; or the streamer has recorded a gap between them
//! snapshot, timeline   its streamer has saved it; or no other timeline was running with that revision
//! anything else        the copy before it has its cluster ID, and no higher revision
//! ```

use std::{cmp::Reverse, collections::BTreeMap};

use jiff::{SignedDuration, Timestamp};

use crate::{
    value::{member::Id, recipient::ENCRYPTED},
    world::observed::{
        EMPTY_REVISION, KnownSnapshot, Snapshots,
        ancestry::{KnownTimeline, Moment, Origin},
    },
};

/// An idle streamer stores a segment every minute.
pub const QUIET: SignedDuration = SignedDuration::from_secs(90);

/// A snapshot or a timeline.
pub struct Copy<'a> {
    pub name: &'a str,
    pub cluster_id: Id,
    pub start: Moment,
    pub end: Moment,
    pub timeline: Option<&'a KnownTimeline>,
    /// `None` if it cannot be restored.
    pub known: Option<&'a KnownSnapshot>,
    /// The timelines that continue a snapshot.
    pub continued_by: Vec<usize>,
    /// The timelines of which one has a snapshot's data, if nothing says which.
    one_of: Vec<usize>,
    links: Vec<(usize, i64)>,
}

/// The copies, which are named by their indices. The timelines come first, in their order.
pub struct Lineage<'a> {
    pub copies: Vec<Copy<'a>>,
}

/// What a snapshot is called wherever it is kept.
pub fn name_of(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or_default().trim_end_matches(ENCRYPTED).trim_end_matches(".db")
}

impl<'a> Copy<'a> {
    fn new(name: &'a str, cluster_id: Id, start: Moment, end: Moment) -> Self {
        let (timeline, known, continued_by, one_of, links) = Default::default();
        Copy { name, cluster_id, start, end, timeline, known, continued_by, one_of, links }
    }

    pub fn origin(&self) -> Option<&'a Origin> {
        self.timeline?.origin.as_ref()
    }

    /// Whether a timeline has the revision of a snapshot, and was running when that was saved.
    fn covers(&self, snapshot: &Copy<'_>) -> bool {
        self.cluster_id == snapshot.cluster_id
            && (self.start.0..=self.end.0).contains(&snapshot.end.0)
            && self.start.1 <= snapshot.end.1
            && snapshot.end.1.duration_since(self.end.1) <= QUIET
    }
}

impl<'a> Lineage<'a> {
    /// Snapshots since `rescued` may be of members that lag behind, so their revisions need not grow.
    pub fn of(backups: &'a Snapshots, rescued: Option<Timestamp>) -> Self {
        let timelines = &backups.ancestry.timelines;
        let ends = |timeline: &KnownTimeline, backup: &KnownSnapshot| {
            timeline.typed.as_ref() == Some(&backup.path) && timeline.end.0 == backup.revision
        };
        let logs = timelines.iter().map(|timeline| Copy {
            timeline: Some(timeline),
            known: backups.found.iter().find(|known| ends(timeline, known)),
            ..Copy::new(&timeline.name, timeline.cluster_id, timeline.start, timeline.end)
        });
        let snapshots = backups.found.iter().filter(|backup| !timelines.iter().any(|timeline| ends(timeline, backup)));
        let snapshots = snapshots.map(|backup| {
            let moment = (backup.revision, backup.saved_at);
            Copy { known: Some(backup), ..Copy::new(name_of(&backup.path), backup.cluster_id, moment, moment) }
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

    pub fn named(&self, name: &str) -> Option<usize> {
        self.copies.iter().rposition(|copy| copy.name == name)
    }

    /// For each copy, whether all of its writes are among those that this one has up to a revision.
    pub fn within(&self, index: usize, revision: i64) -> Vec<bool> {
        self.shared(index, revision)
            .into_iter()
            .zip(&self.copies)
            .map(|(up_to, copy)| copy.end.0 <= up_to)
            .collect()
    }

    /// Whether a streamer has seen other data under this ID.
    pub fn has_branches(&self, cluster: Id) -> bool {
        self.copies.iter().any(|copy| copy.cluster_id == cluster && copy.origin() == Some(&Origin::Branch))
    }

    /// Whether both have the same data at this revision.
    pub fn agree(&self, first: usize, second: usize, revision: i64) -> bool {
        self.shared(first, revision)[second] >= revision
    }

    /// Those of some copies that none of the others contains, the highest revision first.
    pub fn heads(&self, counts: impl Fn(usize, &Copy<'_>) -> bool) -> Vec<usize> {
        let is_logged = |copy: &Copy<'_>| {
            !copy.one_of.is_empty() && copy.one_of.iter().all(|log| self.copies[*log].known.is_some())
        };
        let counted = self.copies.iter().enumerate().filter(|(index, copy)| !is_logged(copy) && counts(*index, copy));
        let (mut remaining, mut heads) = (counted.collect::<Vec<_>>(), Vec::new());
        remaining.sort_by_key(|(index, copy)| {
            Reverse((copy.end.0, copy.known.is_some(), copy.timeline.is_some(), copy.end.1, *index))
        });
        while let Some(&(head, copy)) = remaining.first() {
            let within = self.within(head, copy.end.0);
            remaining.retain(|(index, _)| !within[*index]);
            heads.push(head);
        }
        heads
    }

    /// The timelines that a cluster with this ID may be on, the highest revision first. A branch is one of them
    /// even before its first write.
    pub fn open_timelines(&self, cluster: Id) -> Vec<usize> {
        let heads = self.heads(|_, copy| copy.timeline.is_some() && copy.cluster_id == cluster);
        let is_open = |(index, copy): &(usize, &Copy<'_>)| {
            let is_continued = || {
                heads.iter().any(|head| {
                    self.copies[*head].start.1 > copy.start.1 && self.agree(*head, *index, copy.end.0)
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

    /// For each copy, up to which revision it has the history of this one.
    fn shared(&self, from: usize, most: i64) -> Vec<i64> {
        let (mut shared, mut next) = (vec![EMPTY_REVISION; self.copies.len()], vec![(from, most)]);
        while let Some((index, up_to)) = next.pop() {
            let up_to = up_to.min(self.copies[index].end.0);
            if up_to > shared[index] {
                shared[index] = up_to;
                next.extend(self.copies[index].links.iter().map(|(linked, link)| (*linked, up_to.min(*link))));
            }
        }
        shared
    }

    fn link(&mut self, first: usize, second: usize, up_to: i64) {
        self.copies[first].links.push((second, up_to));
        self.copies[second].links.push((first, up_to));
    }

    fn before_gap(&self, index: usize) -> Option<usize> {
        let Origin::Gap(name) = self.copies[index].origin()? else { return None };
        self.named(name)
    }

    fn link_snapshots(&mut self, timelines: &'a [KnownTimeline]) {
        let (logs, snapshots) = self.copies.split_at(timelines.len());
        // A streamer of format 1 has not recorded its snapshot, but saved it as soon as it began.
        let first = |log: &Copy<'_>| {
            let covered = snapshots.iter().filter(|snapshot| log.origin().is_none() && log.covers(snapshot));
            covered.min_by_key(|snapshot| snapshot.end.1).map(|snapshot| snapshot.name)
        };
        let firsts: Vec<Option<&str>> = logs.iter().map(first).collect();
        for index in timelines.len()..self.copies.len() {
            let (copies, snapshot) = (&self.copies, &self.copies[index]);
            let timelines_where = |holds: &dyn Fn(usize) -> bool| {
                Vec::from_iter((0..timelines.len()).filter(|log| holds(*log)))
            };
            let covering = timelines_where(&|log| copies[log].covers(snapshot));
            let is_over = |log: usize| {
                covering
                    .iter()
                    .any(|next| copies[*next].origin().is_none() && copies[*next].start.1 > copies[log].end.1)
            };
            let are_twins = |log: usize, other_log: usize| {
                let is_branch = [log, other_log].iter().any(|twin| copies[*twin].origin() == Some(&Origin::Branch));
                log == other_log || !is_branch && self.agree(log, other_log, snapshot.end.0)
            };
            let by_evidence = [
                timelines_where(&|log| timelines[log].saved.iter().any(|name| name == snapshot.name)),
                timelines_where(&|log| firsts[log] == Some(snapshot.name) && !is_over(log)),
                timelines_where(&|log| covering.contains(&log) && !is_over(log)),
            ];
            let Some(senders) = by_evidence.iter().find(|senders| !senders.is_empty()) else { continue };
            if by_evidence[0].is_empty() && !senders.iter().all(|other_log| are_twins(senders[0], *other_log)) {
                self.copies[index].one_of.clone_from(senders);
                continue;
            }
            let continued_by =
                timelines_where(&|log| covering.contains(&log) && senders.iter().any(|sender| are_twins(log, *sender)));
            self.copies[index].continued_by = continued_by;
            senders.iter().for_each(|sender| self.link(index, *sender, i64::MAX));
        }
    }

    /// Links what nothing else accounts for to the last thing that was seen of its cluster.
    fn link_in_order(&mut self, rescued: Option<Timestamp>) {
        let mut order: Vec<usize> = (0..self.copies.len()).collect();
        order.retain(|index| self.copies[*index].continued_by.is_empty() && self.copies[*index].one_of.is_empty());
        order.sort_by_key(|index| (self.copies[*index].start.1, self.copies[*index].start.0));
        let mut last_of: BTreeMap<Id, usize> = BTreeMap::new();
        for index in order {
            let last = last_of.entry(self.copies[index].cluster_id).or_insert(index);
            let (previous, before, copy) = (*last, &self.copies[*last], &self.copies[index]);
            let grows = before.end.0 <= copy.start.0;
            let lags = !grows && copy.timeline.is_none() && rescued.is_some_and(|since| since <= copy.end.1);
            let follows = match (copy.origin(), self.before_gap(index)) {
                (Some(Origin::Branch), _) => false,
                // A snapshot may have been saved in the gap.
                (_, Some(parent)) => {
                    grows && before.timeline.is_none() && self.within(previous, i64::MAX)[parent]
                }
                (Some(_), _) if before.timeline.is_some() && self.has_branches(copy.cluster_id) => false,
                _ if copy.timeline.is_none() => copy.links.is_empty() && (grows || lags),
                // Timelines that have a revision in common were compared.
                _ => grows && (before.timeline.is_none() || before.end.0 < copy.start.0),
            };
            if !lags && (follows || copy.end.1 >= before.end.1) {
                *last = index;
            }
            if follows {
                self.link(index, previous, i64::MAX);
            }
        }
    }
}
