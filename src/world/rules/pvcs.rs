//! Checks whether a PVC holds a member's data. The PVC's name is not enough, because a PVC can be deleted and
//! recreated.
//!
//! We compare the PVC's UID with the journal, and look for the cluster ID in its annotations.
//!
//! For example, the journal records the UID `a1` for `data-orders-0`, but the PVC now has the UID `b2`. If the PVC
//! is annotated with this cluster's ID, the result is `PvcProblem::Recreated`, and the data may well be there.
//! Otherwise it is `PvcProblem::Another`.

use thiserror::Error;

use crate::{
    value::member::Id,
    world::observed::{
        Pvc,
        journal::{BootstrapRecord, RecordedMember},
    },
};

pub mod disk_waits;
pub(crate) mod expansion;

/// Why a PVC might not hold its member's data. Displays as a phrase to put after the PVC's name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum PvcProblem {
    /// The PVC does not exist.
    #[error("is gone")]
    Absent,
    /// The PVC is being deleted, and will disappear once no pod uses it.
    #[error("is being deleted")]
    Terminating,
    /// The PVC's UID differs from the journal, but it is annotated with the cluster ID. It may have been recreated
    /// and bound to the same volume.
    #[error("was recreated")]
    Recreated,
    /// The PVC's UID differs from the journal, and it is not annotated with the cluster ID.
    #[error("was recreated and is not annotated with the cluster ID")]
    Another,
    /// The journal has no record of the member, and the PVC is not annotated with the cluster ID.
    #[error("is not in the journal and is not annotated with the cluster ID")]
    Unrecorded,
}

/// Returns why the PVC might not hold the member's data, or `None` if it can be trusted.
///
/// A trusted PVC is not being deleted and has the recorded UID. If the member has no record, the PVC must be
/// annotated with the ID `cluster` instead.
pub fn pvc_problem(
    pvc: Option<&Pvc>,
    recorded: Option<&RecordedMember>,
    cluster: Option<Id>,
) -> Option<PvcProblem> {
    let Some(pvc) = pvc else { return Some(PvcProblem::Absent) };
    if pvc.terminating {
        return Some(PvcProblem::Terminating);
    }
    let is_annotated = cluster.is_some() && pvc.cluster_id == cluster;
    match recorded {
        Some(recorded) if recorded.pvc_uid == pvc.uid => None,
        Some(_) if is_annotated => Some(PvcProblem::Recreated),
        Some(_) => Some(PvcProblem::Another),
        None if is_annotated => None,
        None => Some(PvcProblem::Unrecorded),
    }
}

/// Whether the first member's PVC has never had a volume, and neither has an earlier PVC of this bootstrap.
///
/// If the bootstrap recorded another UID, that earlier PVC may have been bound before it was deleted, so the result is
/// `false`.
pub(crate) fn was_never_bound(pvc: &Pvc, bootstrap: &BootstrapRecord) -> bool {
    let is_original = bootstrap.pvc_uid.as_ref().is_none_or(|uid| *uid == pvc.uid);
    is_original && pvc.is_unbound()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pvc_is_identified_by_its_uid_or_cluster_id_annotation() {
        let cluster = Id(7);
        let pvc = |uid: &str, cluster_id: Option<u64>| -> Pvc {
            let fields = serde_json::json!({
                "name": "data-orders-0", "uid": uid, "version": "", "phase": "Bound",
                "cluster_id": cluster_id.map(Id), "terminating": false, "owners": [],
            });
            serde_json::from_value(fields).unwrap()
        };
        let recorded = RecordedMember { peer_url: String::new(), id: Id(1), pvc_uid: "its-own".to_owned() };
        let terminating = Pvc { terminating: true, ..pvc("its-own", Some(7)) };
        let table = [
            (Some(pvc("its-own", Some(7))), true, None),
            (Some(pvc("its-own", None)), true, None),
            (Some(pvc("other", Some(7))), true, Some(PvcProblem::Recreated)),
            (Some(pvc("other", Some(7))), false, None),
            (Some(pvc("other", None)), true, Some(PvcProblem::Another)),
            (Some(pvc("other", Some(5))), true, Some(PvcProblem::Another)),
            (Some(pvc("its-own", None)), false, Some(PvcProblem::Unrecorded)),
            (Some(terminating), true, Some(PvcProblem::Terminating)),
            (None, true, Some(PvcProblem::Absent)),
        ];
        for (pvc, is_recorded, expected) in table {
            let found = pvc_problem(pvc.as_ref(), is_recorded.then_some(&recorded), Some(cluster));
            assert_eq!(found, expected, "{pvc:?}, {is_recorded}");
        }
        assert_eq!(pvc_problem(Some(&pvc("its-own", None)), None, None), Some(PvcProblem::Unrecorded));
    }
}
