//! Detects a pod that runs on another member's or another cluster's data. Such a pod's responses must be ignored.

use std::fmt;

use super::Journal;
use crate::value::member::{Id, Status};

/// Suffixes that are added to the image tag to stop a pod that has the wrong data. Each suffix is followed by the
/// cluster ID or member name that the data belongs to.
const WRONG_CLUSTER_SUFFIX: &str = "-stopped-has-cluster-";
const WRONG_MEMBER_SUFFIX: &str = "-stopped-has-member-";

/// Whose data a pod has instead of its own.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum IdentityMismatch {
    /// The pod has the data of the cluster with this ID.
    Foreign(Id),
    /// The pod has the data of the member with this name.
    Sibling(String),
    /// etcd found nothing in the member's data directory and does not start. The volume may be empty or hold
    /// anyone's data.
    Unseen,
}

impl IdentityMismatch {
    /// Checks the IDs that the named pod reports against the journal.
    ///
    /// An unrecorded member ID is accepted, because a joining member is not recorded yet. A dormant cluster's ID is
    /// also accepted, because a restore leaves the old cluster on the same volumes.
    pub(crate) fn detect(name: &str, status: &Status, journal: &Journal) -> Option<Self> {
        if status.cluster_id != journal.cluster_id? {
            return (!journal.is_dormant(status.cluster_id))
                .then_some(IdentityMismatch::Foreign(status.cluster_id));
        }
        let (owner, _) = journal.members.iter().find(|(_, record)| record.id == status.member_id)?;
        (owner != name).then(|| IdentityMismatch::Sibling(owner.clone()))
    }

    /// Returns the name of a nonexistent image, which is used to stop the pod. Returns `None` if etcd cannot start
    /// anyway.
    ///
    /// Setting this image on the pod terminates etcd and its client connections. The pod remains, so the
    /// StatefulSet does not start another, and the tag tells anyone who inspects the pod why it was stopped.
    pub(crate) fn image_to_stop_pod(&self, image: &str) -> Option<String> {
        let image = image.split('@').next().unwrap_or(image);
        match self {
            IdentityMismatch::Foreign(cluster) => Some(format!("{image}{WRONG_CLUSTER_SUFFIX}{cluster}")),
            IdentityMismatch::Sibling(member) => Some(format!("{image}{WRONG_MEMBER_SUFFIX}{member}")),
            IdentityMismatch::Unseen => None,
        }
    }

    /// Parses an image name produced by [`Self::image_to_stop_pod`].
    pub(crate) fn from_stop_image(image: &str) -> Option<Self> {
        let foreign = image
            .split_once(WRONG_CLUSTER_SUFFIX)
            .and_then(|(_, id)| id.parse().ok().map(IdentityMismatch::Foreign));
        foreign
            .or_else(|| Some(IdentityMismatch::Sibling(image.split_once(WRONG_MEMBER_SUFFIX)?.1.to_owned())))
    }
}

impl fmt::Display for IdentityMismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            IdentityMismatch::Foreign(cluster) => write!(f, "the data of another cluster ({cluster})"),
            IdentityMismatch::Sibling(member) => write!(f, "the data of {member}"),
            IdentityMismatch::Unseen => write!(f, "none of its own data"),
        }
    }
}
