//! The error of saving or proving a snapshot, on this machine or in a helper pod.

use std::time::Duration;

use thiserror::Error;

use super::snapshot;
use crate::{
    clients::kubernetes,
    value::{object::ObjectKey, version::Version},
};

/// An error from saving or proving a snapshot.
#[derive(Debug, Error)]
pub enum Error {
    /// No healthy member is available to send a snapshot.
    #[error("no healthy member can send a snapshot: {0}")]
    Nobody(String),
    /// The snapshot could not be saved or read.
    #[error("{0}")]
    Snapshot(#[from] snapshot::Error),
    /// The member was OOM-killed while it was sending the snapshot.
    #[error("the snapshot failed, because {0}")]
    Killed(String),
    /// A request to the API server failed.
    #[error("{0}")]
    Cluster(#[from] kubernetes::Error),
    /// The snapshot could not be restored, or the restored data could not be read.
    #[error("the snapshot cannot be restored: {0}")]
    Bad(String),
    /// The pod was deleted before it finished. The snapshot may be fine.
    #[error("`{0}` was deleted before it finished")]
    Deleted(ObjectKey),
    /// The pod was evicted from its node. The snapshot may be fine.
    #[error("`{0}` {1}")]
    Evicted(ObjectKey, String),
    /// The snapshot could not be sent to the pod.
    #[error("the snapshot could not be sent: {0}")]
    NotSent(String),
    /// A pod cannot transfer the snapshot, so this machine has to.
    #[error("{0}")]
    NeedsHelp(String),
    /// A pod has saved the snapshot, but could not prove it or store it.
    #[error("{0}")]
    NotStored(String),
    /// The pod mounts a Secret that does not exist.
    #[error(
        "the drill cannot start: {0}; run `apply` to create the Secret. Secrets listed in \
         `[tls.existing]` must be created manually. If the cluster has not been adopted yet, use \
         `backup --no-drill`"
    )]
    NoSecret(String),
    /// The stack's etcd image is too old to restore a snapshot.
    #[error(
        "etcd {0} has no `etcdutl`, which a drill needs; use `backup --no-drill` until the cluster runs 3.5"
    )]
    TooOld(Version),
    /// A pod that sends a few requests to the bucket did not start, so the bucket was never tried.
    #[error("gave up after {} s of {last}", .time.as_secs())]
    NotStarted {
        /// The timeout that expired.
        time: Duration,
        /// What we were waiting for.
        last: String,
    },
    /// The pod made no progress within the timeout.
    #[error("timed out after {} s: {last}; increase `--step-timeout` to wait longer", .time.as_secs())]
    Late {
        /// The timeout that expired.
        time: Duration,
        /// What we were waiting for.
        last: String,
    },
}
