//! Decides which backups with the same cluster ID come from different clusters, using the marks of their installs.
//!
//! If the cluster ID came from a fixed token, each install is a different cluster. If the ID is random, a second
//! install can only have got it together with the first install's volumes. If the second install's snapshots begin
//! after the first install's have ended, it is the same cluster: its journal was deleted, or a backup tool restored its
//! namespace. If their snapshots overlap in time, the second install is a clone.
//!
//! A *line* is one install, or several that are the same cluster. It is named after its first install.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use crate::value::{install::InstallMark, member::Id};

/// A snapshot or a timeline, with the marks of the installs that saved it.
pub(super) struct MarkedBackup<'a> {
    pub cluster_id: Id,
    /// When a snapshot was saved. `None` for a timeline, which a later install may have continued.
    pub snapshot_time: Option<Timestamp>,
    pub marks: &'a [InstallMark],
}

/// The times of an install's first and last snapshot.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct SnapshotSpan {
    first: Timestamp,
    last: Timestamp,
}

/// Returns the lines that each backup belongs to. An unmarked backup belongs to none, and so rules nothing out.
pub(super) fn install_lines_per_backup<'a>(backups: &[MarkedBackup<'a>]) -> Vec<BTreeSet<&'a str>> {
    let random = backups.iter().filter(|backup| backup.marks.iter().any(|mark| mark.has_random_cluster_id));
    let random_ids: BTreeSet<Id> = random.map(|backup| backup.cluster_id).collect();
    let lines_by_random_id: BTreeMap<Id, _> =
        random_ids.into_iter().map(|cluster| (cluster, join_successors(spans(backups, cluster)))).collect();
    let lines_of = |backup: &MarkedBackup<'a>| {
        let installs = backup.marks.iter().map(|mark| mark.install.as_str());
        match lines_by_random_id.get(&backup.cluster_id) {
            Some(lines) => installs.filter_map(|install| lines.get(install).copied()).collect(),
            None => installs.collect(),
        }
    };
    backups.iter().map(lines_of).collect()
}

/// Returns the span of each install that has saved a snapshot of this cluster.
fn spans<'a>(backups: &[MarkedBackup<'a>], cluster: Id) -> BTreeMap<&'a str, SnapshotSpan> {
    let mut spans = BTreeMap::new();
    for backup in backups.iter().filter(|backup| backup.cluster_id == cluster) {
        let Some(time) = backup.snapshot_time else { continue };
        for mark in backup.marks {
            let span = spans.entry(mark.install.as_str()).or_insert(SnapshotSpan { first: time, last: time });
            *span = SnapshotSpan { first: span.first.min(time), last: span.last.max(time) };
        }
    }
    spans
}

/// Returns the line of each install. An install continues the line of the install before it, unless they overlap.
fn join_successors(spans: BTreeMap<&str, SnapshotSpan>) -> BTreeMap<&str, &str> {
    let mut installs = Vec::from_iter(spans);
    installs.sort_by_key(|(_, span)| *span);
    let mut lines = BTreeMap::new();
    let mut previous: Option<(&str, Timestamp)> = None;
    for (install, span) in installs {
        let line = previous.filter(|(_, last)| *last < span.first).map_or(install, |(line, _)| line);
        lines.insert(install, line);
        previous = Some((line, span.last));
    }
    lines
}
