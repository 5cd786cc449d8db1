//! The files that say which install saved a snapshot, and in which Kubernetes cluster.
//!
//! The snapshot `NAME.db` is marked by the file `NAME.install.v1.ID`. The mark is in the file's name, so one listing
//! shows the marks of all snapshots. Earlier releases ignore these files.
//!
//! A local snapshot also gets the file `NAME.kubernetes.v2.UID.CONTEXT`, because the stacks of a fleet share their names and
//! the snapshot directory. That file is not uploaded: a bucket is how data reaches a new Kubernetes cluster.

use std::{collections::BTreeMap, fmt::Display, fs, path::Path};

use super::Error;
use crate::value::{
    install::{Install, InstallMark},
    kubernetes_cluster::KubernetesCluster,
    snapshot_name::{cluster_of_snapshot, stem},
};

/// The contents of a mark's file. Some servers treat an empty object as a directory.
pub(crate) const CONTENTS: &[u8] = b"{}";

/// Returns the name of the file that marks a snapshot. `snapshot` may include a directory.
pub(crate) fn file_name(snapshot: &str, mark: &InstallMark) -> String {
    format!("{}.{mark}", stem(snapshot))
}

/// Returns the mark for a new snapshot with this name, or `None` if the install's ID is unknown.
pub(crate) fn for_new_snapshot(snapshot: &str, install: &Install) -> Option<InstallMark> {
    install.mark(cluster_of_snapshot(snapshot)?)
}

/// Finds a snapshot's marks among the files of its location.
pub(super) fn find(snapshot: &str, files: &BTreeMap<String, u64>) -> Vec<InstallMark> {
    names_after(format!("{}.", stem(snapshot)), files).filter_map(InstallMark::parse).collect()
}

/// Finds a snapshot's Kubernetes cluster among the files of its location.
pub(super) fn find_kubernetes_cluster(
    snapshot: &str,
    files: &BTreeMap<String, u64>,
) -> Option<KubernetesCluster> {
    names_after(kubernetes_file_name(snapshot, ""), files).find_map(KubernetesCluster::parse)
}

/// Returns the name of the file that records a snapshot's Kubernetes cluster. `snapshot` may include a directory.
pub(super) fn kubernetes_file_name(snapshot: &str, cluster: impl Display) -> String {
    format!("{}.kubernetes.{cluster}", stem(snapshot))
}

/// Returns the rest of each file name that starts with `prefix`.
pub(super) fn names_after(prefix: String, files: &BTreeMap<String, u64>) -> impl Iterator<Item = &str> {
    files.range(prefix.clone()..).map_while(move |(name, _)| name.strip_prefix(&prefix))
}

/// Marks a new local snapshot. Does nothing if the install's ID is unknown.
pub(crate) fn record(file: &Path, install: &Install) -> Result<(), Error> {
    let path = file.to_string_lossy();
    let Some(mark) = for_new_snapshot(&path, install) else { return Ok(()) };
    write(&file_name(&path, &mark))
}

/// Records the Kubernetes cluster that a new local snapshot came from.
pub(crate) fn record_kubernetes_cluster(file: &Path, cluster: &KubernetesCluster) -> Result<(), Error> {
    write(&kubernetes_file_name(&file.to_string_lossy(), cluster))
}

fn write(path: &str) -> Result<(), Error> {
    fs::write(path, CONTENTS).map_err(|reason| Error::from_failed_write(Path::new(path), reason))
}
