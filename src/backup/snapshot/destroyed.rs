//! The file that a `destroy` leaves beside the backups once it has deleted the stack's data.
//!
//! The file is named `NAMESPACE_STACK.destroyed.v1.TIME[.UID]`, so the listing shows everything. It tells a later
//! `apply` that the earlier backups are of data that was deleted on purpose, and not lost. Earlier releases ignore it.

use std::collections::BTreeMap;

use jiff::{Timestamp, civil::DateTime, tz::TimeZone};

use super::{TIME, marks::names_after};

/// The record of a `destroy` that deleted a stack's data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DestroyMark {
    /// When the data was deleted.
    pub at: Timestamp,
    /// The UID of the stack's Kubernetes cluster, if it could be read.
    pub kubernetes_cluster: Option<String>,
}

impl DestroyMark {
    /// Returns the name of the file that stores this mark.
    pub(crate) fn file_name(&self, namespace: &str, stack: &str) -> String {
        let uid = self.kubernetes_cluster.as_ref().map(|uid| format!(".{uid}")).unwrap_or_default();
        format!("{}{}{uid}", prefix(namespace, stack), self.at.strftime(TIME))
    }

    /// Finds a stack's marks among the files of a location.
    pub(super) fn find(namespace: &str, stack: &str, files: &BTreeMap<String, u64>) -> Vec<Self> {
        names_after(prefix(namespace, stack), files).filter_map(Self::parse).collect()
    }

    fn parse(text: &str) -> Option<Self> {
        let (time, uid) = text.split_once('.').map_or((text, None), |(time, uid)| (time, Some(uid)));
        let at = DateTime::strptime(TIME, time).ok()?.to_zoned(TimeZone::UTC).ok()?.timestamp();
        Some(DestroyMark { at, kubernetes_cluster: uid.map(str::to_owned) })
    }

    /// Whether the mark applies to a backup in the same location that was begun at `time`. It does not apply to a
    /// backup that is known to come from another Kubernetes cluster.
    pub(crate) fn covers(&self, time: Timestamp, kubernetes_cluster: Option<&str>) -> bool {
        let both = self.kubernetes_cluster.as_deref().zip(kubernetes_cluster);
        time <= self.at && both.is_none_or(|(destroyed, saved)| destroyed == saved)
    }
}

fn prefix(namespace: &str, stack: &str) -> String {
    format!("{namespace}_{stack}.destroyed.v1.")
}
