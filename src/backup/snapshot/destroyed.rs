//! The file that a `destroy` leaves beside the backups once it has deleted the stack's data.
//!
//! The file is named `NAMESPACE_STACK.destroyed.v1.AT.SINCE.INSTALL[.UID]`, so the listing shows everything. It tells a
//! later `apply` that the backups are of data that was deleted on purpose, and not lost. Earlier releases ignore it.

use std::collections::BTreeMap;

use jiff::Timestamp;

use super::{StoredSnapshot, TIME, marks::names_after, parse_time};
use crate::value::install::InstallMark;

/// The record of a `destroy` that deleted a stack's data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DestroyMark {
    /// When the data was deleted.
    pub at: Timestamp,
    /// When the destroyed install began. The user has restored or given up the backups from before that time.
    pub since: Timestamp,
    /// The ID of the destroyed install.
    pub install: String,
    /// The UID of the stack's Kubernetes cluster, if it could be read.
    pub kubernetes_cluster: Option<String>,
}

/// What is known about a snapshot or a timeline.
pub(crate) struct Backup<'a> {
    /// For a snapshot, this equals `ended`.
    pub began: Timestamp,
    pub ended: Timestamp,
    pub marks: &'a [InstallMark],
    pub kubernetes_cluster: Option<&'a str>,
}

impl<'a> Backup<'a> {
    pub(crate) fn of(snapshot: &'a StoredSnapshot) -> Self {
        Backup {
            began: snapshot.saved_at,
            ended: snapshot.saved_at,
            marks: &snapshot.marks,
            kubernetes_cluster: snapshot.kubernetes_cluster.as_ref().map(|cluster| cluster.uid.as_str()),
        }
    }
}

impl DestroyMark {
    /// Returns a mark for a location that no other install uses. It covers every earlier backup.
    pub(crate) fn for_all_installs(at: Timestamp) -> Self {
        DestroyMark { at, since: at, install: "all".to_owned(), kubernetes_cluster: None }
    }

    /// Returns the name of the file that stores this mark.
    pub(crate) fn file_name(&self, namespace: &str, stack: &str) -> String {
        let [at, since] = [self.at, self.since].map(|time| time.strftime(TIME));
        let uid = self.kubernetes_cluster.as_ref().map_or_default(|uid| format!(".{uid}"));
        format!("{}{at}.{since}.{}{uid}", prefix(namespace, stack), self.install)
    }

    /// Finds a stack's marks among the files of a location.
    pub(super) fn find(namespace: &str, stack: &str, files: &BTreeMap<String, u64>) -> Vec<Self> {
        names_after(prefix(namespace, stack), files).filter_map(Self::parse).collect()
    }

    fn parse(text: &str) -> Option<Self> {
        let mut parts = text.split('.');
        Some(DestroyMark {
            at: parse_time(parts.next()?, TIME)?,
            since: parse_time(parts.next()?, TIME)?,
            install: parts.next()?.to_owned(),
            kubernetes_cluster: parts.next().map(str::to_owned),
        })
    }

    /// Whether the mark applies to a backup in the same location. It does not apply to a backup from another Kubernetes
    /// cluster, or from another install that ran at the same time, such as the original of a clone.
    pub(crate) fn covers(&self, backup: &Backup<'_>) -> bool {
        let may_be_own =
            backup.marks.is_empty() || backup.marks.iter().any(|mark| mark.install == self.install);
        // A streamer can store its last segment after the `destroy`, so the install's own backups count from their start.
        let is_in_time = backup.ended <= self.since || may_be_own && backup.began <= self.at;
        is_in_time && self.may_be_beside(backup)
    }

    /// Whether a backup may come from the Kubernetes cluster of the destroyed stack.
    pub(crate) fn may_be_beside(&self, backup: &Backup<'_>) -> bool {
        let both = self.kubernetes_cluster.as_deref().zip(backup.kubernetes_cluster);
        both.is_none_or(|(destroyed, saved)| destroyed == saved)
    }
}

fn prefix(namespace: &str, stack: &str) -> String {
    format!("{namespace}_{stack}.destroyed.v1.")
}
