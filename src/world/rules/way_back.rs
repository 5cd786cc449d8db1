//! Which copy of a stack's data has the most? Everything that names or advises a point to restore asks this one
//! judge, so that no two pieces of advice disagree.
//!
//! A copy is *chosen* if it contains all other copies, except for those that a person has given up, and if every
//! place with backups could be read. Otherwise the judge only offers choices, and a person has to pick.
//!
//! Terms:
//!
//! - A *head* is a copy that no other copy contains. `lineage` says which copy contains which.
//! - A *point* is a snapshot and a later revision that the change log leads to, written `SNAPSHOT@REVISION`.
//! - A `Choice` is the record, kept beside the backups, that a person has picked the data to continue with. Its
//!   field `left` names the copies that were *given up*, or *abandoned*, by that. They stay, but are not advised.
//! - `Judge::choices` is something else: the heads that are on offer now.
//! - A `KnownSnapshot` is any backup that can be restored, including the end of a change log.
//!
//! For example, cluster A has snapshots at revisions 100 and 200:
//!
//! 1. The snapshot at 200 contains the one at 100, so it is chosen.
//! 2. A person restores the snapshot at 100 to undo a mistake. That starts cluster B at revision 1,000,000,100, and
//!    records a `Choice` that gives up the snapshots of A.
//! 3. While B has no backup, the snapshot at 100 is chosen. Advising 200 would bring the mistake back.
//! 4. Once B has a backup, that backup is chosen.
//!
//! If B had instead started empty, with no `Choice`, and had a snapshot at revision 300, that snapshot would not
//! contain A's at 200, despite its higher revision. Both would be offered, and neither would be chosen.

mod drill;
mod lineage;

use std::cmp::Reverse;

use jiff::Timestamp;

use crate::{
    value::{member::Id, point::to_the_second},
    world::observed::{
        EMPTY_REVISION, KnownSnapshot, Snapshots,
        ancestry::{Choice, Origin},
    },
};
pub use lineage::{Lineage, name_of};

/// A restore raises the revision by a multiple of this number, so that no revision is used twice.
pub const JUMP: i64 = 1_000_000_000;

/// The warning that follows the description of a snapshot of a move's source.
const COPY_OF_MOVE: &str =
    ". That is the copy of a move: if its source has served since, it has more, and `--move-in` starts over";

/// The verdict on a stack's backups: which are given up, which are on offer, and whether one of them is chosen.
pub struct Judge<'a> {
    /// All copies, and which contains which.
    pub lineage: Lineage<'a>,
    /// For each copy, by its index in `lineage`, whether a person has given up all of its writes. The copies that a
    /// drill has left behind count as given up too.
    pub abandoned: Vec<bool>,
    /// The backups on offer: each has writes that no other has. The most recently saved comes first, except that
    /// `source` comes last.
    pub choices: Vec<KnownSnapshot>,
    /// Why a person has to choose even if only one backup is on offer: a place could not be read, or no backup has
    /// the data that was last chosen.
    doubt: Option<String>,
    /// The snapshot or point that the last restore began with, as long as no backup of the restored cluster has
    /// reached the revision of that restore. `None` otherwise, or if that snapshot is gone.
    pub source: Option<KnownSnapshot>,
    /// The cluster of the last `Choice`, as long as no backup of it has reached the revision of that choice.
    restored: Option<Id>,
}

impl<'a> Judge<'a> {
    /// Judges by the backups alone, for callers that do not have the stack's journal.
    pub fn of(backups: &'a Snapshots) -> Self {
        Judge::knowing(backups, None, None)
    }

    /// Judges by the backups and by what the stack has recorded.
    ///
    /// `cluster` is the stack's recorded cluster ID. `rescued` is the time since which an unfinished restore has
    /// been saving the members' data, and `None` if there is no such restore.
    pub fn knowing(backups: &'a Snapshots, cluster: Option<Id>, rescued: Option<Timestamp>) -> Self {
        let lineage = Lineage::of(backups, rescued);
        let copies = &lineage.copies;
        // Only the last choice counts.
        let mut choice = backups.ancestry.choice.clone().or_else(|| unrecorded_restore(&lineage));
        let drill = choice.clone().filter(|choice| drill::was_drill(&lineage, choice));
        // If the stack runs a cluster that the choice has given up, the stack has returned to that cluster or never
        // left it. The choice is then ignored.
        choice.take_if(|choice| {
            let is_left = copies
                .iter()
                .any(|copy| Some(copy.cluster_id) == cluster && choice.left.contains_key(copy.name));
            is_left && Some(choice.cluster_id) != cluster
        });
        let abandoned =
            choice.as_ref().map_or(vec![false; copies.len()], |choice| abandoned(&lineage, choice));
        let mut judge = Judge {
            lineage,
            abandoned,
            choices: Vec::new(),
            doubt: backups.unread.clone(),
            source: None,
            restored: None,
        };
        judge.choices = judge.heads(|index, _| !judge.abandoned[index]);
        // A drill is only disregarded if the data that it restored is still on offer without it. Otherwise its
        // choice is treated like that of any restore.
        let drill = drill.filter(|drill| drill::began_with_offered_data(&judge, drill));
        if let Some(drill) = &drill {
            drill::leftovers(&judge, drill, cluster)
                .into_iter()
                .for_each(|index| judge.abandoned[index] = true);
            judge.choices = judge.heads(|index, _| !judge.abandoned[index]);
        } else if let Some(choice) = &choice {
            judge.offer_source_of(choice);
        }
        judge
    }

    /// Handles the time after a person's choice in which no backup of the chosen cluster has reached the chosen
    /// revision. Does nothing once a backup has.
    ///
    /// Offers the restored snapshot or point again, so that the backups which the person has rejected are not
    /// advised in its place. If that snapshot is gone, or the choice names none, offers all heads, even those that
    /// were given up, and leaves the decision to a person.
    fn offer_source_of(&mut self, choice: &Choice) {
        let backed_up = self
            .choices
            .iter()
            .filter(|backup| backup.cluster_id == choice.cluster_id)
            .map(|backup| backup.revision)
            .max();
        if backed_up >= Some(choice.revision) {
            return;
        }
        self.source = choice.source.as_ref().and_then(|path| Some(self.locate(path)?.1));
        self.restored = Some(choice.cluster_id);
        self.choices.retain(|backup| Some(backup) != self.source.as_ref());
        self.choices.extend(self.source.clone());
        if self.source.is_none() {
            self.choices = self.heads(|_, _| true);
            let at = to_the_second(choice.at);
            self.doubt.get_or_insert(format!("no backup is known to have the data that was chosen on {at}"));
        }
    }

    /// Among the restorable copies that `counts` accepts, returns those that no other contains, the most recently
    /// saved first. `counts` gets the index of a copy and its backup.
    pub fn heads(&self, counts: impl Fn(usize, &KnownSnapshot) -> bool) -> Vec<KnownSnapshot> {
        let heads = self.lineage.heads(|index, copy| copy.known.is_some_and(|known| counts(index, known)));
        let mut heads: Vec<_> =
            heads.into_iter().filter_map(|index| self.lineage.copies[index].known.cloned()).collect();
        heads.sort_by_key(|backup| Reverse(backup.saved_at));
        heads
    }

    /// The backup that has every write that was not given up, and so can be used without asking. `None` if there is
    /// no backup, or if a person has to choose.
    pub fn chosen(&self) -> Option<&KnownSnapshot> {
        self.choices.first().filter(|_| self.question().is_none())
    }

    /// Why a person has to choose, in words that follow "because". `None` if nothing needs asking.
    pub fn question(&self) -> Option<String> {
        let several = (self.choices.len() > 1).then(|| "no backup has every write".to_owned());
        several
            .into_iter()
            .chain(self.doubt.clone())
            .reduce(|reasons, reason| format!("{reasons}, and {reason}"))
    }

    /// The choices that have this cluster ID and are not given up. There can be several, because histories can
    /// branch under one ID, and members with that ID may be on any of the branches.
    pub fn of_cluster(&self, cluster: Id) -> Vec<&KnownSnapshot> {
        self.choices
            .iter()
            .filter(|backup| backup.cluster_id == cluster && !self.is_given_up(backup))
            .collect()
    }

    /// The choices that may have writes which the members lack, if the members belong to this cluster and are at
    /// this revision. Continuing with the members' data would leave those writes out.
    pub fn beyond(&self, cluster: Id, revision: i64) -> Vec<&KnownSnapshot> {
        let of_cluster = self.of_cluster(cluster);
        // The members only surely contain their cluster's backup if the cluster has a single history. With several,
        // a revision does not say which history the members are on.
        let contained =
            of_cluster.first().copied().filter(|backup| of_cluster.len() == 1 && backup.revision <= revision);
        // A restored cluster contains the snapshot that it was restored from.
        let source = self.source.as_ref().filter(|_| self.restored == Some(cluster));
        self.with_writes()
            .filter(|backup| ![contained, source].contains(&Some(*backup)) && !self.is_given_up(backup))
            .collect()
    }

    /// The choices with writes that a restore of the snapshot or point at `path` may lose. A choice is listed
    /// unless the lineage shows that `path` contains it, so an unknown `path` leaves out every choice that has
    /// writes.
    pub fn left_out_by(&self, path: &str) -> Vec<&KnownSnapshot> {
        let located = self.locate(path);
        let contains = |backup: &KnownSnapshot| {
            let (index, point) = located.as_ref()?;
            Some(
                backup.revision <= point.revision
                    && self.lineage.agree(*index, self.locate(&backup.path)?.0, backup.revision),
            )
        };
        self.with_writes().filter(|backup| contains(backup) != Some(true)).collect()
    }

    /// The choices, without backups of a database that nothing was ever written to: those have nothing to lose.
    fn with_writes(&self) -> impl Iterator<Item = &KnownSnapshot> {
        self.choices.iter().filter(|backup| backup.revision > EMPTY_REVISION)
    }

    /// Whether a person has given up this backup. The `source` of the last restore never counts as given up,
    /// although its `Choice` lists it with the other copies of the former cluster.
    pub fn is_given_up(&self, choice: &KnownSnapshot) -> bool {
        self.source.as_ref() != Some(choice)
            && self.locate(&choice.path).is_some_and(|(index, _)| self.abandoned[index])
    }

    /// Describes a backup on offer for a person: what it is, and which writes a restore of it leaves out. Names its
    /// cluster only if the person has to choose.
    pub fn describe(&self, backup: &KnownSnapshot) -> String {
        let what = if self.source.as_ref() == Some(backup) {
            "what was last restored"
        } else {
            backup.as_the_newest()
        };
        let whose = self.question().map(|_| format!(" of cluster {}", backup.cluster_id)).unwrap_or_default();
        let lacks =
            only_in(&self.left_out_by(&backup.path)).map(|writes| format!(". It leaves out {writes}"));
        let caution = if backup.is_of_move() { COPY_OF_MOVE } else { "" };
        format!("{what}{whose}: {backup}{}{caution}", lacks.unwrap_or_default())
    }

    /// One sentence for each timeline whose writes are in the change log but cannot be restored, because there is
    /// no snapshot to replay them on. Timelines that are given up, or that another copy contains, are not reported.
    pub fn gaps(&self) -> Vec<String> {
        let heads = self
            .lineage
            .heads(|index, _| !self.abandoned[index])
            .into_iter()
            .map(|index| &self.lineage.copies[index]);
        let lost = heads.filter(|copy| copy.known.is_none() && copy.end.revision > EMPTY_REVISION);
        lost.map(|copy| {
            format!(
                "the change log of cluster {} has a gap at revision {}, and no snapshot after it: the writes up to \
                 revision {}, at {}, cannot be restored",
                copy.cluster_id,
                copy.start.revision,
                copy.end.revision,
                to_the_second(copy.end.time)
            )
        })
        .collect()
    }

    /// Finds the snapshot or point at `path`. Returns the index of the copy that has its data, and the snapshot or
    /// point as a backup. `None` if no known copy has it.
    ///
    /// Only the file's name is compared, so a file that was fetched from the bucket, or built from a point, is
    /// found too.
    pub fn locate(&self, path: &str) -> Option<(usize, KnownSnapshot)> {
        let (copies, name) = (&self.lineage.copies, name_of(path));
        let restorable =
            self.lineage.copies.iter().enumerate().filter_map(|(index, copy)| Some((index, copy.known?)));
        if let Some((index, known)) = restorable
            .filter(|(_, backup)| name_of(&backup.path) == name)
            .max_by_key(|(_, backup)| backup.revision)
        {
            return Some((index, known.clone()));
        }
        // No backup has this name, so it can only be a point: `SNAPSHOT@REVISION`.
        let (base, revision) = name.rsplit_once('@')?;
        let (base, revision) = (self.lineage.named(name_of(base))?, revision.parse().ok()?);
        // A copy leads to the point if it reaches the revision. A timeline must also still have every revision
        // after the snapshot.
        let leads_there = |index: usize| {
            copies[index].end.revision >= revision
                && copies[index].timeline.is_none_or(|log| log.first - 1 <= copies[base].end.revision)
        };
        let index = *[base].iter().chain(&copies[base].continued_by).find(|index| leads_there(**index))?;
        let base = copies[base].known?;
        Some((index, KnownSnapshot { path: format!("{}@{revision}", base.path), revision, ..base.clone() }))
    }

    /// Completes a person's choice before it is recorded, by adding the copies that it gives up to `left`.
    ///
    /// The copies of the chosen cluster that come closest to the chosen revision without passing it are kept, with
    /// all that they contain. Every other copy is given up, up to the revision at which it ends now.
    pub fn settle(&self, mut choice: Choice) -> Choice {
        let copies = &self.lineage.copies;
        // Putting keys back keeps the cluster's ID, and the cluster's earlier snapshots have the values that were
        // replaced. So if the choice has a source, only a timeline may end before the chosen revision.
        let candidates = copies.iter().enumerate().filter(|(_, copy)| {
            let may_lag = copy.timeline.is_some() || choice.source.is_none();
            copy.cluster_id == choice.cluster_id
                && (copy.end.revision == choice.revision || may_lag && copy.end.revision < choice.revision)
        });
        let closest = candidates.clone().map(|(_, copy)| copy.end.revision).max();
        let kept = candidates.filter(|(_, copy)| Some(copy.end.revision) == closest);
        let kept: Vec<Vec<bool>> = kept.map(|(index, _)| self.lineage.within(index, i64::MAX)).collect();
        // Every copy is named, not just the heads: the head that contains a copy may be pruned later, or exist only
        // in the folder of one machine.
        let left = copies.iter().enumerate().filter(|(index, _)| !kept.iter().any(|within| within[*index]));
        choice.left.extend(left.map(|(_, copy)| (copy.name.to_owned(), copy.end.revision)));
        choice
    }
}

/// Names the writes of these backups for a message: "writes of cluster … up to …". `None` if there are no backups.
pub fn only_in(backups: &[&KnownSnapshot]) -> Option<String> {
    let each = backups.iter().map(|backup| format!("of cluster {} up to {backup}", backup.cluster_id));
    Some(format!("writes {}", each.reduce(|list, next| format!("{list}, and {next}"))?))
}

/// For each copy, by its index, whether this choice has given up all of its writes: the choice names the copy, or
/// another that contains it. A name only counts while its copy ends at the recorded revision, because the person
/// has decided nothing about later writes.
fn abandoned(lineage: &Lineage<'_>, choice: &Choice) -> Vec<bool> {
    let named = lineage.heads(|_, copy| choice.left.get(copy.name) == Some(&copy.end.revision));
    let left: Vec<Vec<bool>> = named.into_iter().map(|index| lineage.within(index, i64::MAX)).collect();
    let is_abandoned = lineage.copies.iter().enumerate().map(|(index, copy)| {
        // Until its first write, the timeline of a cluster that was rolled back is contained in what was given up.
        // It is the chosen data all the same.
        let is_chosen = copy.timeline.is_some()
            && (copy.cluster_id, copy.end.revision) == (choice.cluster_id, choice.revision);
        // A copy that ends well after the choice is of a cluster that kept running. A drill elsewhere gives up
        // nothing of such a cluster.
        let lives_on = copy.end.time.duration_since(choice.at) > lineage::QUIET;
        !is_chosen
            && !lives_on
            && (choice.left.get(copy.name) == Some(&copy.end.revision)
                || left.iter().any(|within| within[index]))
    });
    is_abandoned.collect()
}

/// Infers the `Choice` of a restore that recorded none, as restores by earlier releases did not. `None` if no
/// cluster looks restored.
///
/// A restore makes a cluster begin above `JUMP`, so a cluster counts as restored if its oldest copy begins there,
/// unless that copy is recorded as the cluster's first timeline. The latest such cluster is taken as chosen, and
/// the copies that ended before its oldest copy as given up.
fn unrecorded_restore(lineage: &Lineage<'_>) -> Option<Choice> {
    let mut firsts: Vec<_> = lineage.copies.iter().collect();
    firsts.sort_by_key(|copy| (copy.cluster_id, copy.start.time));
    firsts.dedup_by_key(|copy| copy.cluster_id);
    firsts.retain(|copy| copy.start.revision > JUMP && copy.origin() != Some(&Origin::First));
    let first = firsts.into_iter().max_by_key(|copy| copy.start.time)?;
    let (revision, at, cluster_id) = (first.start.revision, first.start.time, first.cluster_id);
    let left = lineage.heads(|_, copy| copy.end.time < at).into_iter().map(|index| &lineage.copies[index]);
    let left = left.map(|copy| (copy.name.to_owned(), copy.end.revision)).collect();
    Some(Choice { at, cluster_id, revision, source: None, left })
}

#[cfg(test)]
mod tests;
