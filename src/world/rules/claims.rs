//! Does a claim hold a member's data? Its name does not tell, because a claim can be deleted and created again.
//!
//! A *doubt* is a reason to think that the claim may not. Two things speak for a claim: the uid that the journal
//! records for the member, and the cluster ID with which the claim is annotated.
//!
//! For example, the journal records the uid `a1` for `data-orders-0`, and the claim now has the uid `b2`. With this
//! cluster's ID on the claim, the doubt is `Recreated`, and the data may well be there. Without it, the doubt is
//! `Another`.

use thiserror::Error;

use crate::{
    value::member::Id,
    world::observed::{Claim, journal::RecordedMember},
};

/// What is wrong with a member's claim, in words that follow its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum Doubt {
    /// There is no claim.
    #[error("is gone")]
    Absent,
    /// The claim will be gone once no pod uses it.
    #[error("is being deleted")]
    Terminating,
    /// The claim is not the one in the journal, but says that it holds data of this cluster: it may have been
    /// recreated around the same volume.
    #[error("was recreated")]
    Recreated,
    /// The claim is not the one in the journal, and nothing says that it holds data of this cluster.
    #[error("was recreated and is not annotated with the cluster ID")]
    Another,
    /// The journal has no record of the member, and nothing says that the claim holds data of this cluster.
    #[error("is not in the journal and is not annotated with the cluster ID")]
    Unrecorded,
}

/// Why the claim may not hold the member's data. `None` if the claim is not being deleted and has the uid in the
/// member's record, or, if there is no record, is annotated with the ID of `cluster`.
pub fn doubt(claim: Option<&Claim>, recorded: Option<&RecordedMember>, cluster: Option<Id>) -> Option<Doubt> {
    let Some(claim) = claim else { return Some(Doubt::Absent) };
    if claim.terminating {
        return Some(Doubt::Terminating);
    }
    let is_annotated = cluster.is_some() && claim.cluster_id == cluster;
    match recorded {
        Some(recorded) if recorded.claim_uid == claim.uid => None,
        Some(_) if is_annotated => Some(Doubt::Recreated),
        Some(_) => Some(Doubt::Another),
        None if is_annotated => None,
        None => Some(Doubt::Unrecorded),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_claim_is_known_by_its_uid_or_by_the_cluster_on_it() {
        let cluster = Id(7);
        let claim = |uid: &str, cluster_id: Option<u64>| -> Claim {
            let fields = serde_json::json!({
                "name": "data-orders-0", "uid": uid, "version": "", "phase": "Bound",
                "cluster_id": cluster_id.map(Id), "terminating": false, "owners": [],
            });
            serde_json::from_value(fields).unwrap()
        };
        let recorded = RecordedMember { peer_url: String::new(), id: Id(1), claim_uid: "its-own".to_owned() };
        let going = Claim { terminating: true, ..claim("its-own", Some(7)) };
        let table = [
            (Some(claim("its-own", Some(7))), true, None),
            (Some(claim("its-own", None)), true, None),
            (Some(claim("other", Some(7))), true, Some(Doubt::Recreated)),
            (Some(claim("other", Some(7))), false, None),
            (Some(claim("other", None)), true, Some(Doubt::Another)),
            (Some(claim("other", Some(5))), true, Some(Doubt::Another)),
            (Some(claim("its-own", None)), false, Some(Doubt::Unrecorded)),
            (Some(going), true, Some(Doubt::Terminating)),
            (None, true, Some(Doubt::Absent)),
        ];
        for (claim, is_recorded, expected) in table {
            let found = doubt(claim.as_ref(), is_recorded.then_some(&recorded), Some(cluster));
            assert_eq!(found, expected, "{claim:?}, {is_recorded}");
        }
        assert_eq!(doubt(Some(&claim("its-own", None)), None, None), Some(Doubt::Unrecorded));
    }
}
