//! Decides which backup of a stack is the most complete. Every command that recommends a backup uses
//! `BackupAssessment`, so that their advice is consistent.
//!
//! A backup is chosen automatically if it contains all other backups that the user has not abandoned, and every
//! backup location could be read. Otherwise the user has to pick from a list of candidates.
//!
//! Terms:
//!
//! - A *copy* is a snapshot or a *timeline*, which is an unbroken run of revisions in the change log.
//! - A *head* is a copy that no other copy contains. `lineage` works out which copy contains which.
//! - A *restore point* is a snapshot plus the change log up to a later revision, written `SNAPSHOT@REVISION`.
//! - A `Choice` is stored beside the backups, and records which data the user decided to continue with. Its `left`
//!   field lists the copies that this decision *abandoned*. They are kept, but no longer recommended.
//! - The *candidates*, in `BackupAssessment::choices`, are the backups that we currently offer to restore.
//! - A `KnownSnapshot` is any backup that can be restored, including the end of a change log.
//!
//! For example, cluster A has snapshots at revisions 100 and 200:
//!
//! 1. The snapshot at 200 contains the one at 100, so it is chosen.
//! 2. The user restores the snapshot at 100 to undo a mistake. That starts cluster B at revision 1,000,000,100, and
//!    records a `Choice` that abandons A's snapshots.
//! 3. While B has no backup, the snapshot at 100 is chosen. Recommending 200 would bring the mistake back.
//! 4. Once B has a backup, that backup is chosen.
//!
//! Now suppose that B had started empty, with no `Choice`, and had a snapshot at revision 300. Despite its higher
//! revision, B's snapshot would not contain A's snapshot at 200. Both would be offered, and neither would be chosen.

mod installs;
mod lineage;
mod own;
mod rehearsal;

use std::cmp::Reverse;

use jiff::Timestamp;

use crate::{
    value::{member::Id, message::Message, point::format_utc_seconds},
    world::observed::{
        EMPTY_REVISION, KnownSnapshot, Snapshots,
        ancestry::{Choice, Origin},
    },
};
pub use lineage::{Lineage, snapshot_base_name};
pub use own::OwnClusters;

/// A restore raises the revision by a multiple of this number, so that no revision is used twice.
pub const JUMP: i64 = 1_000_000_000;

/// The warning appended to the description of a snapshot that `--move-in` took from its source cluster.
const MOVE_SNAPSHOT_WARNING: &str = ". That snapshot was taken during a move. It does not include later \
    writes to the source cluster. If there were any, run `--move-in` again";

/// An assessment of a stack's backups: which are abandoned, which are candidates for a restore, and whether one can
/// be chosen automatically.
pub struct BackupAssessment<'a> {
    /// All snapshots and timelines, and the history that they share.
    pub lineage: Lineage<'a>,
    /// For each copy in `lineage`, whether the user has abandoned all of its writes. Copies left by a restore
    /// rehearsal also count as abandoned.
    pub abandoned: Vec<bool>,
    /// The candidates for a restore, each of which has writes that the others lack. They are sorted newest first,
    /// except that `source` comes last.
    pub choices: Vec<KnownSnapshot>,
    /// Why the user must choose even if there is only one candidate: a backup location could not be read, or no
    /// backup has the data that the user last chose.
    reason_to_ask: Option<Message>,
    /// The backup that was last restored. `None` if that backup has been deleted. Also `None` once the restored cluster
    /// has its own backup of the restored revision.
    pub source: Option<KnownSnapshot>,
    /// The cluster ID in the last `Choice`. `None` once a backup of that cluster includes the chosen revision.
    restored_cluster: Option<Id>,
}

impl<'a> BackupAssessment<'a> {
    /// Assesses the backups without using the stack's journal.
    pub fn of(backups: &'a Snapshots) -> Self {
        BackupAssessment::with_journal_facts(backups, None, None)
    }

    /// Assesses the backups, using two facts from the stack's journal.
    ///
    /// `cluster` is the recorded cluster ID. If a restore is unfinished, `rescued` is the time at which it started
    /// saving the members' data.
    pub fn with_journal_facts(
        backups: &'a Snapshots,
        cluster: Option<Id>,
        rescued: Option<Timestamp>,
    ) -> Self {
        let lineage = Lineage::of(backups, rescued);
        let copies = &lineage.copies;
        // Only the user's most recent choice matters.
        let mut choice = backups.ancestry.choice.clone().or_else(|| infer_unrecorded_restore(&lineage));
        let rehearsal = choice.clone().filter(|choice| rehearsal::was_rehearsal(&lineage, choice));
        // Ignore the choice if it abandoned the stack's current cluster. The stack then either never left that cluster,
        // or has returned to it.
        choice.take_if(|choice| {
            let is_abandoned = copies
                .iter()
                .any(|copy| Some(copy.cluster_id) == cluster && choice.left.contains_key(copy.name));
            is_abandoned && Some(choice.cluster_id) != cluster
        });
        let abandoned = choice
            .as_ref()
            .map_or(vec![false; copies.len()], |choice| abandoned_flag_per_copy(&lineage, choice));
        let mut assessment = BackupAssessment {
            lineage,
            abandoned,
            choices: Vec::new(),
            reason_to_ask: backups.unread.clone(),
            source: None,
            restored_cluster: None,
        };
        assessment.choices = assessment.heads(|index, _| !assessment.abandoned[index]);
        // Only ignore a restore rehearsal if another candidate has the restored data. Otherwise treat the rehearsal as
        // a real restore.
        let rehearsal =
            rehearsal.filter(|rehearsal| rehearsal::restored_data_is_still_offered(&assessment, rehearsal));
        if let Some(rehearsal) = &rehearsal {
            for index in rehearsal::ignorable_backups(&assessment, rehearsal, cluster) {
                assessment.abandoned[index] = true;
            }
            assessment.choices = assessment.heads(|index, _| !assessment.abandoned[index]);
        } else if let Some(choice) = &choice {
            assessment.offer_last_restored_backup(choice);
        }
        assessment
    }

    /// Adds the last restored backup to the candidates, to avoid recommending backups that the user rejected. Does
    /// nothing once the restored cluster has its own backup of the chosen revision.
    ///
    /// If the restored backup is gone or was not recorded, the user must choose. The candidates are then the latest
    /// backup of every history, even an abandoned history.
    fn offer_last_restored_backup(&mut self, choice: &Choice) {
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
        self.restored_cluster = Some(choice.cluster_id);
        self.choices.retain(|backup| Some(backup) != self.source.as_ref());
        self.choices.extend(self.source.clone());
        if self.source.is_none() {
            self.choices = self.heads(|_, _| true);
            let at = format_utc_seconds(choice.at);
            self.reason_to_ask.get_or_insert(
                format!("no backup is known to contain the data that you chose to keep on {at}").into(),
            );
        }
    }

    /// Returns the restorable backups that match the predicate, newest first. Omits a backup if another matching backup
    /// contains it. The predicate receives each backup with its index in `lineage`.
    pub fn heads(&self, include: impl Fn(usize, &KnownSnapshot) -> bool) -> Vec<KnownSnapshot> {
        let heads = self.lineage.heads(|index, copy| copy.known.is_some_and(|known| include(index, known)));
        let mut heads: Vec<_> =
            heads.into_iter().filter_map(|index| self.lineage.copies[index].known.cloned()).collect();
        heads.sort_by_key(|backup| Reverse(backup.saved_at));
        heads
    }

    /// Returns the backup that can be restored without asking, because it has every write that was not abandoned.
    /// Returns `None` if there is no backup or the user must choose.
    pub fn chosen(&self) -> Option<&KnownSnapshot> {
        if self.why_user_must_choose().is_none() { self.choices.first() } else { None }
    }

    /// If the user must choose a backup, returns the reason as a clause to put after "because".
    pub fn why_user_must_choose(&self) -> Option<Message> {
        let several = (self.choices.len() > 1).then(|| {
            self.conflicting_installs_reason(&self.choices)
                .unwrap_or_else(|| "no backup has every write".to_owned())
        });
        several
            .map(Message::from)
            .into_iter()
            .chain(self.reason_to_ask.clone())
            .reduce(|reasons, reason| Message::join([reasons, reason], ", and "))
    }

    /// If some of these backups are only kept apart because different installs saved them, says so in a clause.
    pub fn conflicting_installs_reason(&self, backups: &[KnownSnapshot]) -> Option<String> {
        let conflicting = backups
            .iter()
            .filter(|backup| backups.iter().any(|other| self.are_conflicting(backup, other)))
            .count();
        let installs = match conflicting {
            0 => return None,
            2 => "two",
            _ => "several",
        };
        Some(format!(
            "the backups come from {installs} installations of this stack, which may or may not share their data \
             (a restored, cloned or recreated namespace is a new installation)"
        ))
    }

    fn are_conflicting(&self, first: &KnownSnapshot, second: &KnownSnapshot) -> bool {
        let both = self.locate(&first.path).zip(self.locate(&second.path));
        both.is_some_and(|((first, _), (second, _))| {
            self.lineage.are_from_conflicting_installs(first, second)
        })
    }

    /// Returns the candidates with this cluster ID that are not abandoned. There can be several, because a
    /// cluster's history can branch without its ID changing.
    pub fn candidates_of_cluster(&self, cluster: Id) -> Vec<&KnownSnapshot> {
        self.choices
            .iter()
            .filter(|backup| backup.cluster_id == cluster && !self.is_backup_abandoned(backup))
            .collect()
    }

    /// Returns the candidates that might have writes that the members lack. The members belong to `cluster` and are at
    /// `revision`. Continuing with the members' data would lose those writes.
    pub fn candidates_ahead_of(&self, cluster: Id, revision: i64) -> Vec<&KnownSnapshot> {
        let of_cluster = self.candidates_of_cluster(cluster);
        // Comparing revisions only works if the cluster has a single history. With several, we cannot tell which
        // history the members are on.
        let contained =
            of_cluster.first().copied().filter(|backup| of_cluster.len() == 1 && backup.revision <= revision);
        // A restored cluster contains the snapshot that it was restored from.
        let source = if self.restored_cluster == Some(cluster) { self.source.as_ref() } else { None };
        self.non_empty_candidates()
            .filter(|backup| {
                ![contained, source].contains(&Some(*backup)) && !self.is_backup_abandoned(backup)
            })
            .collect()
    }

    /// Returns the candidates whose writes may be lost by restoring `path`. A candidate is included unless `path`
    /// is known to contain it, so an unknown `path` returns every candidate that has writes.
    pub fn candidates_not_contained_in(&self, path: &str) -> Vec<&KnownSnapshot> {
        let located = self.locate(path);
        let contains = |backup: &KnownSnapshot| {
            let (index, point) = located.as_ref()?;
            Some(
                backup.revision <= point.revision
                    && self.lineage.have_same_data_at(*index, self.locate(&backup.path)?.0, backup.revision),
            )
        };
        self.non_empty_candidates().filter(|backup| contains(backup) != Some(true)).collect()
    }

    /// Returns the candidates, skipping backups of a database that was never written to.
    fn non_empty_candidates(&self) -> impl Iterator<Item = &KnownSnapshot> {
        self.choices.iter().filter(|backup| backup.revision > EMPTY_REVISION)
    }

    /// Whether the user has abandoned this backup. The last restored backup (`source`) never counts as abandoned,
    /// even though the `Choice` lists it among the old cluster's backups.
    pub fn is_backup_abandoned(&self, choice: &KnownSnapshot) -> bool {
        self.source.as_ref() != Some(choice)
            && self.locate(&choice.path).is_some_and(|(index, _)| self.abandoned[index])
    }

    /// Describes a candidate for the user, including the writes that restoring it would lose. The cluster ID is
    /// only shown if the user must choose.
    pub fn describe(&self, backup: &KnownSnapshot) -> String {
        let what = if self.source.as_ref() == Some(backup) {
            "what was last restored"
        } else {
            backup.describe_as_newest()
        };
        let whose =
            self.why_user_must_choose().map_or_default(|_| format!(" of cluster {}", backup.cluster_id));
        let others = self.candidates_not_contained_in(&backup.path);
        let leaves = if others.iter().any(|other| self.are_conflicting(backup, other)) {
            "may leave"
        } else {
            "leaves"
        };
        let lacks = describe_writes_in(&others).map(|writes| format!(". It {leaves} out {writes}"));
        let caution = if backup.is_from_move_source() { MOVE_SNAPSHOT_WARNING } else { "" };
        format!("{what}{whose}: {backup}{}{caution}", lacks.unwrap_or_default())
    }

    /// Returns a warning for each timeline that lacks a base snapshot, and so cannot be restored. Skips timelines that
    /// are abandoned or contained in another backup.
    pub fn describe_unrestorable_timelines(&self) -> Vec<String> {
        let heads = self
            .lineage
            .heads(|index, _| !self.abandoned[index])
            .into_iter()
            .map(|index| &self.lineage.copies[index]);
        let lost = heads.filter(|copy| copy.known.is_none() && copy.end.revision > EMPTY_REVISION);
        lost.map(|copy| {
            format!(
                "the change log of cluster {} has a gap at revision {}, and there is no snapshot after \
                 the gap. The writes from the gap up to revision {} ({}) cannot be restored",
                copy.cluster_id,
                copy.start.revision,
                copy.end.revision,
                format_utc_seconds(copy.end.time)
            )
        })
        .collect()
    }

    /// Finds the snapshot or restore point at `path`, and returns it with the index of the copy that holds its
    /// data.
    ///
    /// Only file names are compared, so this also recognises a file that was downloaded from the bucket or built
    /// from a restore point.
    pub fn locate(&self, path: &str) -> Option<(usize, KnownSnapshot)> {
        let copies = &self.lineage.copies;
        let name = snapshot_base_name(path);
        let restorable =
            self.lineage.copies.iter().enumerate().filter_map(|(index, copy)| Some((index, copy.known?)));
        if let Some((index, known)) = restorable
            .filter(|(_, backup)| snapshot_base_name(&backup.path) == name)
            .max_by_key(|(_, backup)| backup.revision)
        {
            return Some((index, known.clone()));
        }
        // No backup has this name, so try to parse it as `SNAPSHOT@REVISION`.
        let (base, revision) = name.rsplit_once('@')?;
        let base = self.lineage.named(snapshot_base_name(base))?;
        let revision = revision.parse().ok()?;
        // The copy must reach the requested revision. A timeline must also still have every revision since the
        // snapshot.
        let reaches_revision = |index: usize| {
            copies[index].end.revision >= revision
                && copies[index].timeline.is_none_or(|log| log.first - 1 <= copies[base].end.revision)
        };
        let index =
            *[base].iter().chain(&copies[base].continued_by).find(|index| reaches_revision(**index))?;
        let base = copies[base].known?;
        Some((index, KnownSnapshot { path: format!("{}@{revision}", base.path), revision, ..base.clone() }))
    }

    /// Fills in `choice.left` with the backups that the user's choice abandons. Call this before recording the
    /// choice.
    ///
    /// Among the chosen cluster's backups, we keep those that end at the chosen revision or closest below it. We also
    /// keep every backup that they contain. Every other backup is abandoned up to its current last revision.
    pub fn fill_in_abandoned_backups(&self, mut choice: Choice) -> Choice {
        let copies = &self.lineage.copies;
        // Restoring keys into a running cluster does not change the cluster ID. Earlier snapshots then have the chosen
        // ID, but hold the values that the restore overwrote. So after a restore, a snapshot must end exactly at the
        // chosen revision. Only a timeline is allowed to end earlier.
        let candidates = copies.iter().enumerate().filter(|(_, copy)| {
            let may_lag = copy.timeline.is_some() || choice.source.is_none();
            copy.cluster_id == choice.cluster_id
                && (copy.end.revision == choice.revision || may_lag && copy.end.revision < choice.revision)
        });
        let closest = candidates.clone().map(|(_, copy)| copy.end.revision).max();
        let kept = candidates.filter(|(_, copy)| Some(copy.end.revision) == closest);
        let kept: Vec<Vec<bool>> = kept.map(|(index, _)| self.lineage.copies_contained_in(index)).collect();
        // List every abandoned backup, even if a later backup contains it. The later backup might be pruned, or might
        // exist only on one machine.
        let left = copies.iter().enumerate().filter(|(index, _)| !kept.iter().any(|within| within[*index]));
        choice.left.extend(left.map(|(_, copy)| (copy.name.to_owned(), copy.end.revision)));
        choice
    }
}

/// Formats these backups as "writes of cluster … up to …". Returns `None` if the list is empty.
pub fn describe_writes_in(backups: &[&KnownSnapshot]) -> Option<String> {
    let each = backups.iter().map(|backup| format!("of cluster {} up to {backup}", backup.cluster_id));
    Some(format!("writes {}", each.reduce(|list, next| format!("{list}, and {next}"))?))
}

/// Returns, for each copy, whether `choice` abandoned it. A copy is abandoned if `choice.left` lists it, or if a listed
/// copy contains it. The entry for a copy that has since grown is ignored, because the user made no decision about the
/// later writes.
fn abandoned_flag_per_copy(lineage: &Lineage<'_>, choice: &Choice) -> Vec<bool> {
    let named = lineage.heads(|_, copy| choice.left.get(copy.name) == Some(&copy.end.revision));
    let left: Vec<Vec<bool>> = named.into_iter().map(|index| lineage.copies_contained_in(index)).collect();
    let is_abandoned = lineage.copies.iter().enumerate().map(|(index, copy)| {
        // After a rollback, the abandoned timeline contains the new timeline until a client writes. The new timeline
        // must not count as abandoned, because it holds the data that the user chose.
        let is_chosen = copy.timeline.is_some()
            && (copy.cluster_id, copy.end.revision) == (choice.cluster_id, choice.revision);
        // A backup from well after the choice shows that its cluster kept running. A restore rehearsal elsewhere
        // must not abandon such a backup.
        let kept_running = copy.end.time.duration_since(choice.at) > lineage::TIMELINE_GRACE_PERIOD;
        !is_chosen
            && !kept_running
            && (choice.left.get(copy.name) == Some(&copy.end.revision)
                || left.iter().any(|within| within[index]))
    });
    is_abandoned.collect()
}

/// Infers the `Choice` for a restore made by an earlier release. Those releases did not record choices. Returns `None`
/// if no cluster appears to have been restored.
///
/// A cluster counts as restored if its oldest backup starts above revision `JUMP`, unless that backup is recorded
/// as the cluster's first timeline. We assume that the user chose the newest such cluster, and abandoned everything
/// that ended before its oldest backup.
fn infer_unrecorded_restore(lineage: &Lineage<'_>) -> Option<Choice> {
    let mut oldest_per_cluster: Vec<_> = lineage.copies.iter().collect();
    oldest_per_cluster.sort_by_key(|copy| (copy.cluster_id, copy.start.time));
    oldest_per_cluster.dedup_by_key(|copy| copy.cluster_id);
    oldest_per_cluster.retain(|copy| copy.start.revision > JUMP && copy.origin() != Some(&Origin::First));
    let first = oldest_per_cluster.into_iter().max_by_key(|copy| copy.start.time)?;
    let revision = first.start.revision;
    let at = first.start.time;
    let cluster_id = first.cluster_id;
    let left = lineage.heads(|_, copy| copy.end.time < at).into_iter().map(|index| &lineage.copies[index]);
    let left = left.map(|copy| (copy.name.to_owned(), copy.end.revision)).collect();
    Some(Choice { at, cluster_id, revision, source: None, left })
}

#[cfg(test)]
mod tests;
