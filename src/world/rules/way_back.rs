//! The one judge of which copy of a stack's data has the most. Whatever names or advises a point asks it.
//!
//! A copy is chosen if it contains all others, except for what a person has given up, and if every place was
//! read. Otherwise there are only choices.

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

/// By how many revisions a restore jumps ahead at least.
pub const JUMP: i64 = 1_000_000_000;

const COPY_OF_MOVE: &str =
    ". That is the copy of a move: if its source has served since, it has more, and `--move-in` starts over";

pub struct Judge<'a> {
    pub lineage: Lineage<'a>,
    /// For each copy, whether a person has given up all that it has.
    pub abandoned: Vec<bool>,
    /// The copies that have writes which no other has, the one with the last write first.
    pub choices: Vec<KnownSnapshot>,
    /// Why even a single one of them is not chosen.
    doubt: Option<String>,
    /// What the last restore began with, if its cluster has no backup yet; and that cluster.
    pub source: Option<KnownSnapshot>,
    restored: Option<Id>,
}

impl<'a> Judge<'a> {
    /// Judges by the backups alone.
    pub fn of(all: &'a Snapshots) -> Self {
        Judge::knowing(all, None, None)
    }

    /// Also by what a stack has recorded: its cluster, and since when its last members are being saved.
    pub fn knowing(all: &'a Snapshots, cluster: Option<Id>, rescued: Option<Timestamp>) -> Self {
        let lineage = Lineage::of(all, rescued);
        let copies = &lineage.copies;
        let mut choice = all.ancestry.choice.clone().or_else(|| unrecorded_restore(&lineage));
        let drill = choice.clone().filter(|choice| drill::was_one(&lineage, choice));
        // A stack that has returned to a cluster has not given it up.
        choice.take_if(|choice| {
            let is_left = copies
                .iter()
                .any(|one| Some(one.cluster_id) == cluster && choice.left.contains_key(one.name));
            is_left && Some(choice.cluster_id) != cluster
        });
        let abandoned =
            choice.as_ref().map_or(vec![false; copies.len()], |choice| abandoned(&lineage, choice));
        let mut judge = Judge {
            lineage,
            abandoned,
            choices: Vec::new(),
            doubt: all.unread.clone(),
            source: None,
            restored: None,
        };
        judge.choices = judge.heads(|one, _| !judge.abandoned[one]);
        let drill = drill.filter(|drill| drill::began_with_offered_data(&judge, drill));
        if let Some(drill) = &drill {
            drill::leftovers(&judge, drill, cluster).into_iter().for_each(|one| judge.abandoned[one] = true);
            judge.choices = judge.heads(|one, _| !judge.abandoned[one]);
        } else if let Some(choice) = &choice {
            judge.look_for(choice);
        }
        judge
    }

    /// Makes up for it if no copy has what a person has chosen.
    fn look_for(&mut self, choice: &Choice) {
        let own = self
            .choices
            .iter()
            .filter(|one| one.cluster_id == choice.cluster_id)
            .map(|one| one.revision)
            .max();
        if own >= Some(choice.revision) {
            return;
        }
        self.source = choice.source.as_ref().and_then(|path| Some(self.locate(path)?.1));
        self.restored = Some(choice.cluster_id);
        self.choices.retain(|one| Some(one) != self.source.as_ref());
        self.choices.extend(self.source.clone());
        if self.source.is_none() {
            self.choices = self.heads(|_, _| true);
            let at = to_the_second(choice.at);
            self.doubt.get_or_insert(format!("no backup is known to have the data that was chosen on {at}"));
        }
    }

    /// Those of some copies that can be restored, and that none of the others contains.
    pub fn heads(&self, counts: impl Fn(usize, &KnownSnapshot) -> bool) -> Vec<KnownSnapshot> {
        let heads = self.lineage.heads(|one, copy| copy.known.is_some_and(|known| counts(one, known)));
        let mut heads: Vec<_> =
            heads.into_iter().filter_map(|one| self.lineage.copies[one].known.cloned()).collect();
        heads.sort_by_key(|one| Reverse(one.saved_at));
        heads
    }

    /// The copy that has everything.
    pub fn chosen(&self) -> Option<&KnownSnapshot> {
        self.choices.first().filter(|_| self.question().is_none())
    }

    /// Why a person has to choose.
    pub fn question(&self) -> Option<String> {
        let several = (self.choices.len() > 1).then(|| "no backup has every write".to_owned());
        several.into_iter().chain(self.doubt.clone()).reduce(|one, other| format!("{one}, and {other}"))
    }

    /// The ends of the histories that members with this ID may have.
    pub fn of_cluster(&self, cluster: Id) -> Vec<&KnownSnapshot> {
        self.choices.iter().filter(|one| one.cluster_id == cluster && !self.is_given_up(one)).collect()
    }

    /// The choices that may have writes which members at this revision lack.
    pub fn beyond(&self, cluster: Id, revision: i64) -> Vec<&KnownSnapshot> {
        let own = self.of_cluster(cluster);
        let own = own.first().copied().filter(|one| own.len() == 1 && one.revision <= revision);
        let source = self.source.as_ref().filter(|_| self.restored == Some(cluster));
        self.with_writes()
            .filter(|one| ![own, source].contains(&Some(*one)) && !self.is_given_up(one))
            .collect()
    }

    /// The same for a snapshot or a point.
    pub fn left_out_by(&self, path: &str) -> Vec<&KnownSnapshot> {
        let own = self.locate(path);
        let has = |other: &KnownSnapshot| {
            let (one, point) = own.as_ref()?;
            Some(
                other.revision <= point.revision
                    && self.lineage.agree(*one, self.locate(&other.path)?.0, other.revision),
            )
        };
        self.with_writes().filter(|other| has(other) != Some(true)).collect()
    }

    fn with_writes(&self) -> impl Iterator<Item = &KnownSnapshot> {
        self.choices.iter().filter(|one| one.revision > EMPTY_REVISION)
    }

    pub fn is_given_up(&self, choice: &KnownSnapshot) -> bool {
        self.source.as_ref() != Some(choice)
            && self.locate(&choice.path).is_some_and(|(one, _)| self.abandoned[one])
    }

    /// What a choice is, and what it leaves out.
    pub fn describe(&self, one: &KnownSnapshot) -> String {
        let what =
            if self.source.as_ref() == Some(one) { "what was last restored" } else { one.as_the_newest() };
        let whose = self.question().map(|_| format!(" of cluster {}", one.cluster_id)).unwrap_or_default();
        let lacks = only_in(&self.left_out_by(&one.path)).map(|writes| format!(". It leaves out {writes}"));
        let caution = if one.is_of_move() { COPY_OF_MOVE } else { "" };
        format!("{what}{whose}: {one}{}{caution}", lacks.unwrap_or_default())
    }

    /// Says which writes are in the log, and still cannot be restored.
    pub fn gaps(&self) -> Vec<String> {
        let heads = self
            .lineage
            .heads(|one, _| !self.abandoned[one])
            .into_iter()
            .map(|one| &self.lineage.copies[one]);
        let lost = heads.filter(|one| one.known.is_none() && one.end.0 > EMPTY_REVISION);
        lost.map(|one| {
            format!(
                "the change log of cluster {} has a gap at revision {}, and no snapshot after it: the writes up to \
                 revision {}, at {}, cannot be restored",
                one.cluster_id,
                one.start.0,
                one.end.0,
                to_the_second(one.end.1)
            )
        })
        .collect()
    }

    /// The copy that has a snapshot or a point, and that point. Files that were fetched or built have such names too.
    pub fn locate(&self, path: &str) -> Option<(usize, KnownSnapshot)> {
        let (copies, name) = (&self.lineage.copies, name_of(path));
        let found = self.lineage.copies.iter().enumerate().filter_map(|(one, copy)| Some((one, copy.known?)));
        if let Some((one, known)) =
            found.filter(|(_, it)| name_of(&it.path) == name).max_by_key(|(_, it)| it.revision)
        {
            return Some((one, known.clone()));
        }
        let (base, revision) = name.rsplit_once('@')?;
        let (base, revision) = (self.lineage.named(name_of(base))?, revision.parse().ok()?);
        let leads_there = |one: usize| {
            copies[one].end.0 >= revision
                && copies[one].timeline.is_none_or(|log| log.first - 1 <= copies[base].end.0)
        };
        let one = *[base].iter().chain(&copies[base].continued_by).find(|one| leads_there(**one))?;
        let base = copies[base].known?;
        Some((one, KnownSnapshot { path: format!("{}@{revision}", base.path), revision, ..base.clone() }))
    }

    /// Adds what a choice gives up: all but the copies that are closest to the members' own data.
    pub fn settle(&self, mut choice: Choice) -> Choice {
        let copies = &self.lineage.copies;
        // Keys that are put back keep the cluster's ID, and its earlier snapshots have what they replace.
        let own = copies.iter().enumerate().filter(|(_, one)| {
            let may_lag = one.timeline.is_some() || choice.source.is_none();
            one.cluster_id == choice.cluster_id
                && (one.end.0 == choice.revision || may_lag && one.end.0 < choice.revision)
        });
        let closest = own.clone().map(|(_, one)| one.end.0).max();
        let kept = own.filter(|(_, one)| Some(one.end.0) == closest);
        let kept: Vec<Vec<bool>> = kept.map(|(one, _)| self.lineage.within(one, i64::MAX)).collect();
        // Each is named, because the copy that contains it may be pruned, or be in the folder of one machine.
        let left = copies.iter().enumerate().filter(|(one, _)| !kept.iter().any(|within| within[*one]));
        choice.left.extend(left.map(|(_, one)| (one.name.to_owned(), one.end.0)));
        choice
    }
}

/// Names the writes of these copies, if there are any.
pub fn only_in(all: &[&KnownSnapshot]) -> Option<String> {
    let each = all.iter().map(|one| format!("of cluster {} up to {one}", one.cluster_id));
    Some(format!("writes {}", each.reduce(|one, other| format!("{one}, and {other}"))?))
}

fn abandoned(lineage: &Lineage<'_>, choice: &Choice) -> Vec<bool> {
    let named = lineage.heads(|_, one| choice.left.get(one.name) == Some(&one.end.0));
    let left: Vec<Vec<bool>> = named.into_iter().map(|one| lineage.within(one, i64::MAX)).collect();
    let all = lineage.copies.iter().enumerate().map(|(one, copy)| {
        // Until its first write, a cluster that was rolled back is part of what was given up.
        let is_chosen =
            copy.timeline.is_some() && (copy.cluster_id, copy.end.0) == (choice.cluster_id, choice.revision);
        // A drill elsewhere gives up nothing of a cluster that keeps running.
        let lives_on = copy.end.1.duration_since(choice.at) > lineage::QUIET;
        !is_chosen
            && !lives_on
            && (choice.left.get(copy.name) == Some(&copy.end.0) || left.iter().any(|within| within[one]))
    });
    all.collect()
}

/// Earlier releases have recorded no choices. But only a restore makes a cluster begin at such a revision.
fn unrecorded_restore(lineage: &Lineage<'_>) -> Option<Choice> {
    let mut firsts: Vec<_> = lineage.copies.iter().collect();
    firsts.sort_by_key(|one| (one.cluster_id, one.start.1));
    firsts.dedup_by_key(|one| one.cluster_id);
    firsts.retain(|one| one.start.0 > JUMP && one.origin() != Some(&Origin::First));
    let first = firsts.into_iter().max_by_key(|one| one.start.1)?;
    let ((revision, at), cluster_id) = (first.start, first.cluster_id);
    let left = lineage.heads(|_, one| one.end.1 < at).into_iter().map(|one| &lineage.copies[one]);
    let left = left.map(|one| (one.name.to_owned(), one.end.0)).collect();
    Some(Choice { at, cluster_id, revision, source: None, left })
}
