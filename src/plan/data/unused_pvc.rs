//! Decides whether a new member can use a PVC that already exists.
//!
//! If someone scales the StatefulSet from 3 to 4 by hand, Kubernetes creates a PVC for ordinal 3, and etcd finds no
//! data on it. When the stack later grows, the new member can use that PVC, so nothing has to be deleted.

use crate::world::roster::MemberFacts;

/// Returns true if the member can join with its existing PVC: the PVC has never held etcd data and is not being
/// deleted.
pub fn is_unused(member: &MemberFacts<'_>) -> bool {
    member.listed.is_none()
        && member.record.is_none()
        && member.pvc.is_some_and(|pvc| pvc.cluster_id.is_none() && !pvc.terminating)
        && member.has_logged_empty_volume()
}
