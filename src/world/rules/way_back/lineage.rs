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
    pub fn of(all: &'a Snapshots, rescued: Option<Timestamp>) -> Self {
        let timelines = &all.ancestry.timelines;
        let ends = |timeline: &KnownTimeline, one: &KnownSnapshot| {
            timeline.typed.as_ref() == Some(&one.path) && timeline.end.0 == one.revision
        };
        let logs = timelines.iter().map(|one| Copy {
            timeline: Some(one),
            known: all.found.iter().find(|known| ends(one, known)),
            ..Copy::new(&one.name, one.cluster_id, one.start, one.end)
        });
        let snapshots = all.found.iter().filter(|one| !timelines.iter().any(|timeline| ends(timeline, one)));
        let snapshots = snapshots.map(|one| {
            let moment = (one.revision, one.saved_at);
            Copy { known: Some(one), ..Copy::new(name_of(&one.path), one.cluster_id, moment, moment) }
        });
        let mut lineage = Lineage { copies: logs.chain(snapshots).collect() };
        for (one, timeline) in timelines.iter().enumerate() {
            let gap = lineage.before_gap(one).map(|other| (other, timeline.start.0));
            let same = timeline.same.iter().filter_map(|(name, up_to)| Some((lineage.named(name)?, *up_to)));
            for (other, up_to) in same.chain(gap).collect::<Vec<_>>() {
                lineage.link(one, other, up_to);
            }
        }
        lineage.link_snapshots(timelines);
        lineage.link_in_order(rescued);
        lineage
    }

    pub fn named(&self, name: &str) -> Option<usize> {
        self.copies.iter().rposition(|one| one.name == name)
    }

    /// For each copy, whether all of its writes are among those that this one has up to a revision.
    pub fn within(&self, one: usize, revision: i64) -> Vec<bool> {
        self.shared(one, revision)
            .into_iter()
            .zip(&self.copies)
            .map(|(up_to, copy)| copy.end.0 <= up_to)
            .collect()
    }

    /// Whether a streamer has seen other data under this ID.
    pub fn has_branches(&self, cluster: Id) -> bool {
        self.copies.iter().any(|one| one.cluster_id == cluster && one.origin() == Some(&Origin::Branch))
    }

    /// Whether both have the same data at this revision.
    pub fn agree(&self, one: usize, other: usize, revision: i64) -> bool {
        self.shared(one, revision)[other] >= revision
    }

    /// Those of some copies that none of the others contains, the highest revision first.
    pub fn heads(&self, counts: impl Fn(usize, &Copy<'_>) -> bool) -> Vec<usize> {
        let is_logged = |copy: &Copy<'_>| {
            !copy.one_of.is_empty() && copy.one_of.iter().all(|log| self.copies[*log].known.is_some())
        };
        let all = self.copies.iter().enumerate().filter(|(one, copy)| !is_logged(copy) && counts(*one, copy));
        let (mut left, mut heads) = (all.collect::<Vec<_>>(), Vec::new());
        left.sort_by_key(|(one, it)| {
            Reverse((it.end.0, it.known.is_some(), it.timeline.is_some(), it.end.1, *one))
        });
        while let Some(&(head, copy)) = left.first() {
            let within = self.within(head, copy.end.0);
            left.retain(|(one, _)| !within[*one]);
            heads.push(head);
        }
        heads
    }

    /// The timelines that a cluster with this ID may be on, the highest revision first. A branch is one of them
    /// even before its first write.
    pub fn open_timelines(&self, cluster: Id) -> Vec<usize> {
        let heads = self.heads(|_, one| one.timeline.is_some() && one.cluster_id == cluster);
        let is_open = |(one, copy): &(usize, &Copy<'_>)| {
            let is_continued = || {
                heads.iter().any(|head| {
                    self.copies[*head].start.1 > copy.start.1 && self.agree(*head, *one, copy.end.0)
                })
            };
            heads.contains(one)
                || copy.cluster_id == cluster && copy.origin() == Some(&Origin::Branch) && !is_continued()
        };
        let mut open: Vec<usize> =
            self.copies.iter().enumerate().filter(is_open).map(|(one, _)| one).collect();
        open.sort_by_key(|one| Reverse(self.copies[*one].end));
        open
    }

    /// For each copy, up to which revision it has the history of this one.
    fn shared(&self, one: usize, most: i64) -> Vec<i64> {
        let (mut shared, mut next) = (vec![EMPTY_REVISION; self.copies.len()], vec![(one, most)]);
        while let Some((one, up_to)) = next.pop() {
            let up_to = up_to.min(self.copies[one].end.0);
            if up_to > shared[one] {
                shared[one] = up_to;
                next.extend(self.copies[one].links.iter().map(|(other, link)| (*other, up_to.min(*link))));
            }
        }
        shared
    }

    fn link(&mut self, one: usize, other: usize, up_to: i64) {
        self.copies[one].links.push((other, up_to));
        self.copies[other].links.push((one, up_to));
    }

    fn before_gap(&self, one: usize) -> Option<usize> {
        let Origin::Gap(name) = self.copies[one].origin()? else { return None };
        self.named(name)
    }

    fn link_snapshots(&mut self, timelines: &'a [KnownTimeline]) {
        let (logs, snapshots) = self.copies.split_at(timelines.len());
        // A streamer of format 1 has not recorded its snapshot, but saved it as soon as it began.
        let first = |log: &Copy<'_>| {
            let covered = snapshots.iter().filter(|one| log.origin().is_none() && log.covers(one));
            covered.min_by_key(|one| one.end.1).map(|one| one.name)
        };
        let firsts: Vec<Option<&str>> = logs.iter().map(first).collect();
        for one in timelines.len()..self.copies.len() {
            let (copies, snapshot) = (&self.copies, &self.copies[one]);
            let those = |holds: &dyn Fn(usize) -> bool| {
                Vec::from_iter((0..timelines.len()).filter(|log| holds(*log)))
            };
            let covering = those(&|log| copies[log].covers(snapshot));
            let is_over = |log: usize| {
                covering
                    .iter()
                    .any(|next| copies[*next].origin().is_none() && copies[*next].start.1 > copies[log].end.1)
            };
            let are_twins = |log: usize, other: usize| {
                let is_branch = [log, other].iter().any(|it| copies[*it].origin() == Some(&Origin::Branch));
                log == other || !is_branch && self.agree(log, other, snapshot.end.0)
            };
            let by_evidence = [
                those(&|log| timelines[log].saved.iter().any(|name| name == snapshot.name)),
                those(&|log| firsts[log] == Some(snapshot.name) && !is_over(log)),
                those(&|log| covering.contains(&log) && !is_over(log)),
            ];
            let Some(senders) = by_evidence.iter().find(|senders| !senders.is_empty()) else { continue };
            if by_evidence[0].is_empty() && !senders.iter().all(|other| are_twins(senders[0], *other)) {
                self.copies[one].one_of.clone_from(senders);
                continue;
            }
            let continued_by =
                those(&|log| covering.contains(&log) && senders.iter().any(|it| are_twins(log, *it)));
            self.copies[one].continued_by = continued_by;
            senders.iter().for_each(|sender| self.link(one, *sender, i64::MAX));
        }
    }

    /// Links what nothing else accounts for to the last thing that was seen of its cluster.
    fn link_in_order(&mut self, rescued: Option<Timestamp>) {
        let mut order: Vec<usize> = (0..self.copies.len()).collect();
        order.retain(|one| self.copies[*one].continued_by.is_empty() && self.copies[*one].one_of.is_empty());
        order.sort_by_key(|one| (self.copies[*one].start.1, self.copies[*one].start.0));
        let mut last_of: BTreeMap<Id, usize> = BTreeMap::new();
        for one in order {
            let last = last_of.entry(self.copies[one].cluster_id).or_insert(one);
            let (other, before, copy) = (*last, &self.copies[*last], &self.copies[one]);
            let grows = before.end.0 <= copy.start.0;
            let lags = !grows && copy.timeline.is_none() && rescued.is_some_and(|since| since <= copy.end.1);
            let follows = match (copy.origin(), self.before_gap(one)) {
                (Some(Origin::Branch), _) => false,
                // A snapshot may have been saved in the gap.
                (_, Some(parent)) => {
                    grows && before.timeline.is_none() && self.within(other, i64::MAX)[parent]
                }
                (Some(_), _) if before.timeline.is_some() && self.has_branches(copy.cluster_id) => false,
                _ if copy.timeline.is_none() => copy.links.is_empty() && (grows || lags),
                // Timelines that have a revision in common were compared.
                _ => grows && (before.timeline.is_none() || before.end.0 < copy.start.0),
            };
            if !lags && (follows || copy.end.1 >= before.end.1) {
                *last = one;
            }
            if follows {
                self.link(one, other, i64::MAX);
            }
        }
    }
}
