//! Tells which Kubernetes cluster a local snapshot came from.
//!
//! The stacks of a fleet share their names and the snapshot directory, so a snapshot may be another stack's. The
//! cluster's UID cannot show that by itself, because a cluster that is rebuilt after a disaster gets a new UID too.

use std::fmt;

use super::canonical::sha256;

/// The number of hexadecimal digits that are kept of a context's hash.
const HASH_LENGTH: usize = 16;

/// A Kubernetes cluster. It is stored as the end of a file name: `v2.UID.CONTEXT`, or `v1.UID` without a context.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KubernetesCluster {
    /// The UID of the namespace `kube-system`.
    pub uid: String,
    /// A hash of the kubeconfig context, whose name may not fit into a file name. `None` in format 1.
    context_hash: Option<String>,
}

impl KubernetesCluster {
    /// Returns the cluster with this UID, as reached through this kubeconfig context.
    pub fn new(uid: &str, context: &str) -> Self {
        let hash = sha256(&context.into());
        KubernetesCluster { uid: uid.to_owned(), context_hash: Some(hash[..HASH_LENGTH].to_owned()) }
    }

    /// Parses the text that `Display` writes. Returns `None` for an unknown format.
    pub fn parse(text: &str) -> Option<Self> {
        let (uid, context_hash) = match Vec::from_iter(text.split('.'))[..] {
            ["v1", uid] => (uid, None),
            ["v2", uid, hash] => (uid, Some(hash.to_owned())),
            _ => return None,
        };
        Some(KubernetesCluster { uid: uid.to_owned(), context_hash })
    }

    /// Whether this is known to be neither `other` nor a cluster that `other` has replaced under the same context.
    pub fn is_unrelated_to(&self, other: &Self) -> bool {
        let contexts = self.context_hash.as_ref().zip(other.context_hash.as_ref());
        self.uid != other.uid && contexts.is_some_and(|(own, others)| own != others)
    }
}

impl fmt::Display for KubernetesCluster {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.context_hash {
            Some(hash) => write!(f, "v2.{}.{hash}", self.uid),
            None => write!(f, "v1.{}", self.uid),
        }
    }
}
