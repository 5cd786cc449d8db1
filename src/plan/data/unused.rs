//! Can a new member join on a claim that already exists?
//!
//! If someone scales the StatefulSet from 3 to 4 by hand, Kubernetes creates a claim for ordinal 3, and etcd finds
//! no data on it. That claim is *unused*: when the stack later grows, the new member can take it, and nothing has
//! to be deleted.

use crate::world::roster::Known;

/// Whether a member can join on its claim as it is: neither etcd nor the journal knows the member, the claim is not
/// marked with a cluster ID and is not being deleted, and etcd has found no data there.
pub fn is_unused(known: &Known<'_>) -> bool {
    known.listed.is_none()
        && known.record.is_none()
        && known.claim.is_some_and(|claim| claim.cluster_id.is_none() && !claim.terminating)
        && known.has_found_no_data()
}
