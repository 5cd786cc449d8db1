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
    pub fn of(backups: &'a Snapshots) -> Self {
        Judge::knowing(backups, None, None)
    }

    /// Also by what a stack has recorded: its cluster, and since when its last members are being saved.
    pub fn knowing(backups: &'a Snapshots, cluster: Option<Id>, rescued: Option<Timestamp>) -> Self {
        let lineage = Lineage::of(backups, rescued);
        let copies = &lineage.copies;
        let mut choice = backups.ancestry.choice.clone().or_else(|| unrecorded_restore(&lineage));
        let drill = choice.clone().filter(|choice| drill::was_drill(&lineage, choice));
        // A stack that has returned to a cluster has not given it up.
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
        let drill = drill.filter(|drill| drill::began_with_offered_data(&judge, drill));
        if let Some(drill) = &drill {
            drill::leftovers(&judge, drill, cluster).into_iter().for_each(|index| judge.abandoned[index] = true);
            judge.choices = judge.heads(|index, _| !judge.abandoned[index]);
        } else if let Some(choice) = &choice {
            judge.offer_source_of(choice);
        }
        judge
    }

    /// Makes up for it if no copy has what a person has chosen.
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

    /// Those of some copies that can be restored, and that none of the others contains.
    pub fn heads(&self, counts: impl Fn(usize, &KnownSnapshot) -> bool) -> Vec<KnownSnapshot> {
        let heads = self.lineage.heads(|index, copy| copy.known.is_some_and(|known| counts(index, known)));
        let mut heads: Vec<_> =
            heads.into_iter().filter_map(|index| self.lineage.copies[index].known.cloned()).collect();
        heads.sort_by_key(|backup| Reverse(backup.saved_at));
        heads
    }

    /// The copy that has everything.
    pub fn chosen(&self) -> Option<&KnownSnapshot> {
        self.choices.first().filter(|_| self.question().is_none())
    }

    /// Why a person has to choose.
    pub fn question(&self) -> Option<String> {
        let several = (self.choices.len() > 1).then(|| "no backup has every write".to_owned());
        several.into_iter().chain(self.doubt.clone()).reduce(|reasons, reason| format!("{reasons}, and {reason}"))
    }

    /// The ends of the histories that members with this ID may have.
    pub fn of_cluster(&self, cluster: Id) -> Vec<&KnownSnapshot> {
        self.choices.iter().filter(|backup| backup.cluster_id == cluster && !self.is_given_up(backup)).collect()
    }

    /// The choices that may have writes which members at this revision lack.
    pub fn beyond(&self, cluster: Id, revision: i64) -> Vec<&KnownSnapshot> {
        let of_cluster = self.of_cluster(cluster);
        let contained = of_cluster.first().copied().filter(|backup| of_cluster.len() == 1 && backup.revision <= revision);
        let source = self.source.as_ref().filter(|_| self.restored == Some(cluster));
        self.with_writes()
            .filter(|backup| ![contained, source].contains(&Some(*backup)) && !self.is_given_up(backup))
            .collect()
    }

    /// The same for a snapshot or a point.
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

    fn with_writes(&self) -> impl Iterator<Item = &KnownSnapshot> {
        self.choices.iter().filter(|backup| backup.revision > EMPTY_REVISION)
    }

    pub fn is_given_up(&self, choice: &KnownSnapshot) -> bool {
        self.source.as_ref() != Some(choice)
            && self.locate(&choice.path).is_some_and(|(index, _)| self.abandoned[index])
    }

    /// What a choice is, and what it leaves out.
    pub fn describe(&self, backup: &KnownSnapshot) -> String {
        let what =
            if self.source.as_ref() == Some(backup) { "what was last restored" } else { backup.as_the_newest() };
        let whose = self.question().map(|_| format!(" of cluster {}", backup.cluster_id)).unwrap_or_default();
        let lacks = only_in(&self.left_out_by(&backup.path)).map(|writes| format!(". It leaves out {writes}"));
        let caution = if backup.is_of_move() { COPY_OF_MOVE } else { "" };
        format!("{what}{whose}: {backup}{}{caution}", lacks.unwrap_or_default())
    }

    /// Says which writes are in the log, and still cannot be restored.
    pub fn gaps(&self) -> Vec<String> {
        let heads = self
            .lineage
            .heads(|index, _| !self.abandoned[index])
            .into_iter()
            .map(|index| &self.lineage.copies[index]);
        let lost = heads.filter(|copy| copy.known.is_none() && copy.end.0 > EMPTY_REVISION);
        lost.map(|copy| {
            format!(
                "the change log of cluster {} has a gap at revision {}, and no snapshot after it: the writes up to \
                 revision {}, at {}, cannot be restored",
                copy.cluster_id,
                copy.start.0,
                copy.end.0,
                to_the_second(copy.end.1)
            )
        })
        .collect()
    }

    /// The copy that has a snapshot or a point, and that point. Files that were fetched or built have such names too.
    pub fn locate(&self, path: &str) -> Option<(usize, KnownSnapshot)> {
        let (copies, name) = (&self.lineage.copies, name_of(path));
        let restorable = self.lineage.copies.iter().enumerate().filter_map(|(index, copy)| Some((index, copy.known?)));
        if let Some((index, known)) =
            restorable.filter(|(_, backup)| name_of(&backup.path) == name).max_by_key(|(_, backup)| backup.revision)
        {
            return Some((index, known.clone()));
        }
        let (base, revision) = name.rsplit_once('@')?;
        let (base, revision) = (self.lineage.named(name_of(base))?, revision.parse().ok()?);
        let leads_there = |index: usize| {
            copies[index].end.0 >= revision
                && copies[index].timeline.is_none_or(|log| log.first - 1 <= copies[base].end.0)
        };
        let index = *[base].iter().chain(&copies[base].continued_by).find(|index| leads_there(**index))?;
        let base = copies[base].known?;
        Some((index, KnownSnapshot { path: format!("{}@{revision}", base.path), revision, ..base.clone() }))
    }

    /// Adds what a choice gives up: all but the copies that are closest to the members' own data.
    pub fn settle(&self, mut choice: Choice) -> Choice {
        let copies = &self.lineage.copies;
        // Keys that are put back keep the cluster's ID, and its earlier snapshots have what they replace.
        let candidates = copies.iter().enumerate().filter(|(_, copy)| {
            let may_lag = copy.timeline.is_some() || choice.source.is_none();
            copy.cluster_id == choice.cluster_id
                && (copy.end.0 == choice.revision || may_lag && copy.end.0 < choice.revision)
        });
        let closest = candidates.clone().map(|(_, copy)| copy.end.0).max();
        let kept = candidates.filter(|(_, copy)| Some(copy.end.0) == closest);
        let kept: Vec<Vec<bool>> = kept.map(|(index, _)| self.lineage.within(index, i64::MAX)).collect();
        // Each is named, because the copy that contains it may be pruned, or be in the folder of one machine.
        let left = copies.iter().enumerate().filter(|(index, _)| !kept.iter().any(|within| within[*index]));
        choice.left.extend(left.map(|(_, copy)| (copy.name.to_owned(), copy.end.0)));
        choice
    }
}

/// Names the writes of these copies, if there are any.
pub fn only_in(backups: &[&KnownSnapshot]) -> Option<String> {
    let each = backups.iter().map(|backup| format!("of cluster {} up to {backup}", backup.cluster_id));
    Some(format!("writes {}", each.reduce(|list, next| format!("{list}, and {next}"))?))
}

fn abandoned(lineage: &Lineage<'_>, choice: &Choice) -> Vec<bool> {
    let named = lineage.heads(|_, copy| choice.left.get(copy.name) == Some(&copy.end.0));
    let left: Vec<Vec<bool>> = named.into_iter().map(|index| lineage.within(index, i64::MAX)).collect();
    let is_abandoned = lineage.copies.iter().enumerate().map(|(index, copy)| {
        // Until its first write, a cluster that was rolled back is part of what was given up.
        let is_chosen =
            copy.timeline.is_some() && (copy.cluster_id, copy.end.0) == (choice.cluster_id, choice.revision);
        // A drill elsewhere gives up nothing of a cluster that keeps running.
        let lives_on = copy.end.1.duration_since(choice.at) > lineage::QUIET;
        !is_chosen
            && !lives_on
            && (choice.left.get(copy.name) == Some(&copy.end.0) || left.iter().any(|within| within[index]))
    });
    is_abandoned.collect()
}

/// Earlier releases have recorded no choices. But only a restore makes a cluster begin at such a revision.
fn unrecorded_restore(lineage: &Lineage<'_>) -> Option<Choice> {
    let mut firsts: Vec<_> = lineage.copies.iter().collect();
    firsts.sort_by_key(|copy| (copy.cluster_id, copy.start.1));
    firsts.dedup_by_key(|copy| copy.cluster_id);
    firsts.retain(|copy| copy.start.0 > JUMP && copy.origin() != Some(&Origin::First));
    let first = firsts.into_iter().max_by_key(|copy| copy.start.1)?;
    let ((revision, at), cluster_id) = (first.start, first.cluster_id);
    let left = lineage.heads(|_, copy| copy.end.1 < at).into_iter().map(|index| &lineage.copies[index]);
    let left = left.map(|copy| (copy.name.to_owned(), copy.end.0)).collect();
    Some(Choice { at, cluster_id, revision, source: None, left })
}
