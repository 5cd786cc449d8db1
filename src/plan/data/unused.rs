//! Claims that a StatefulSet has created because someone scaled it up.

use crate::world::roster::Known;

/// Whether a member can join on this claim as it is: no member was ever recorded on it, and etcd has
/// found no data there.
pub fn is_unused(known: &Known<'_>) -> bool {
    known.listed.is_none()
        && known.record.is_none()
        && known.claim.is_some_and(|claim| claim.cluster_id.is_none() && !claim.terminating)
        && known.has_found_no_data()
}
