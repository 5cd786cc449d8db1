//! A pod that runs on data which is not its member's. Nothing that it says counts.

use std::fmt;

use super::Journal;
use crate::value::member::{Id, Status};

/// What follows the tag of an image that stops such a pod.
const OF_CLUSTER: &str = "-stopped-has-cluster-";
const OF_MEMBER: &str = "-stopped-has-member-";

/// Whose data a pod has instead of its own.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Mixup {
    /// That of the cluster with this ID.
    Foreign(Id),
    /// That of the member with this name.
    Sibling(String),
    /// Anyone's or none: etcd has found nothing in the member's own folder, and does not start.
    Unseen,
}

impl Mixup {
    /// Compares the answer of the pod with this name with the journal. A member that joins is not recorded yet, and
    /// a cluster that a restore has replaced is on the same volumes.
    pub(crate) fn of(name: &str, status: &Status, journal: &Journal) -> Option<Self> {
        if status.cluster_id != journal.cluster_id? {
            return (!journal.is_dormant(status.cluster_id)).then_some(Mixup::Foreign(status.cluster_id));
        }
        let (owner, _) = journal.members.iter().find(|(_, record)| record.id == status.member_id)?;
        (owner != name).then(|| Mixup::Sibling(owner.clone()))
    }

    /// An image that does not exist. Given to the pod, it ends etcd and its clients' connections, keeps the
    /// StatefulSet from starting another pod, and says why to whoever looks next.
    pub(crate) fn stopping(&self, image: &str) -> Option<String> {
        let image = image.split('@').next().unwrap_or(image);
        match self {
            Mixup::Foreign(cluster) => Some(format!("{image}{OF_CLUSTER}{cluster}")),
            Mixup::Sibling(member) => Some(format!("{image}{OF_MEMBER}{member}")),
            Mixup::Unseen => None,
        }
    }

    /// Reads the name of such an image.
    pub(crate) fn stopped_by(image: &str) -> Option<Self> {
        let foreign = image.split_once(OF_CLUSTER).and_then(|(_, id)| id.parse().ok().map(Mixup::Foreign));
        foreign.or_else(|| Some(Mixup::Sibling(image.split_once(OF_MEMBER)?.1.to_owned())))
    }
}

impl fmt::Display for Mixup {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Mixup::Foreign(cluster) => write!(f, "the data of another cluster ({cluster})"),
            Mixup::Sibling(member) => write!(f, "the data of {member}"),
            Mixup::Unseen => write!(f, "none of its own data"),
        }
    }
}
