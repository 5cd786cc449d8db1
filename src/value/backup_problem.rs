//! The problems that a scheduled backup reports to `status`.
//!
//! The Job has no Kubernetes permissions, and `status` may have no access to the backups. The container therefore puts
//! the problem into its termination message, as JSON, and `status` reads it from the pod.

use std::{fmt, net::IpAddr};

use serde::{Deserialize, Serialize};

use super::{
    command::Command,
    message::{Message, message},
};

/// How many names are reported. A termination message holds at most 4 KiB.
const MAX_NAMES: usize = 10;

/// A problem with the backup location.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum BackupProblem {
    /// The snapshot could not be stored, even after retention had made what room it could.
    PvcFull(KeptForever),
    /// The snapshot was stored, but expired backups could not be deleted. The string gives the reason.
    NotPruned(String),
    /// An expired snapshot is kept, because no newer one is known to open.
    DecryptionUntested,
    /// The snapshot was stored, but nothing was deleted, because the namespace may be a restored copy.
    Unadopted {
        /// The cluster IP that the Job expected the client Service to have.
        service_ip: IpAddr,
    },
}

/// Says how to make room on a full backup PVC.
pub fn full_pvc_advice() -> Message {
    let delete = Command::tool("backups").args(["--delete", "NAME"]);
    message!("enlarge it, or delete a snapshot with {delete}", delete)
}

/// Explains [`BackupProblem::Unadopted`], as a phrase to put after "because".
pub fn describe_unadopted(service_ip: IpAddr) -> String {
    format!(
        "the namespace may have been restored or cloned: the name of the client Service did not resolve to \
         {service_ip}, its cluster IP at the last `apply`"
    )
}

/// The snapshots that retention will never delete.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeptForever {
    /// The first few file names.
    names: Vec<String>,
    total: usize,
}

impl KeptForever {
    pub fn new(mut names: Vec<String>) -> Self {
        let total = names.len();
        names.truncate(MAX_NAMES);
        KeptForever { names, total }
    }
}

/// Writes a further sentence, including the full stop before it. Writes nothing if there is no such snapshot.
impl fmt::Display for KeptForever {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.names.is_empty() {
            return Ok(());
        }
        write!(f, ". These snapshots are kept forever: {}", self.names.join(", "))?;
        match self.total.saturating_sub(self.names.len()) {
            0 => Ok(()),
            more => write!(f, ", and {more} more"),
        }
    }
}

/// Says what to do if `error` is about the certificate of the bucket's server. `trust` says where its CA belongs.
pub fn explain_certificate_error(error: &str, trust: &str) -> Option<String> {
    if error.contains("not valid for name") {
        Some("the certificate of the bucket's server is for another name: correct `backup.endpoint`, or that certificate".to_owned())
    } else if error.contains("UnknownIssuer") || error.contains("BadSignature") {
        Some(format!("the certificate of the bucket's server is not trusted: {trust}"))
    } else {
        error.contains("peer certificate").then(|| "check the certificate of the bucket's server".to_owned())
    }
}
