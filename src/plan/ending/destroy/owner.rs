//! Blocks `destroy` if the cluster may belong to someone else.
//!
//! `release` deletes the journal and removes the stack's labels, but leaves the pods and the PVCs as they are. Their
//! labels and the cluster ID on the PVCs therefore do not show that the stack still owns the data.

use super::{Blocked, Desired, InStackFile, Kind, Live, Lookup, Named, pvc_key, recorded_inventory};
use crate::{
    plan::{
        Code, Command,
        model::object_owner::{released_stateful_set, stays_because, why_not_ours},
    },
    value::message::message,
};

/// Returns the reason why nothing may be deleted, or `None` if the cluster belongs to the stack.
pub fn foreign_cluster_reason(desired: &Desired, live: &Live) -> Option<Blocked> {
    let key = desired.names.stateful_set();
    let set = match live.objects.get(&key)? {
        Lookup::Found(set) => set,
        Lookup::Absent => return unknown_owner_reason(desired, live),
        Lookup::Failed(_) => return None,
    };
    let why = match released_stateful_set(desired, live) {
        Some(_) => "it has been released, so this stack no longer manages it".to_owned(),
        None => {
            let inventory = recorded_inventory(desired, live);
            why_not_ours(set, &inventory, InStackFile::Described, &desired.stack.name)?
        }
    };
    Some(Blocked::because(
        Code::ForeignObject,
        format!("`{key}` cannot be deleted, because {why}"),
        message!(
            "destroying the rest of the stack would break the StatefulSet's pods. To destroy the cluster \
             anyway, adopt the StatefulSet first. Run {plan} to see how",
            plan = Command::tool("plan")
        ),
    ))
}

/// Blocks the plan if pods or PVCs are left without a StatefulSet, and nothing shows that they are still the stack's.
///
/// A `destroy` that keeps PVCs also keeps the journal. If someone deletes that journal, the labels of the CA Secrets
/// still tell a destroyed stack from a released one.
fn unknown_owner_reason(desired: &Desired, live: &Live) -> Option<Blocked> {
    if live.has_stored_journal() || matches!(live.journal, Lookup::Failed(_)) {
        return None;
    }
    let wanted = desired.objects().into_iter().filter(|object| object.key.kind != Kind::Namespace);
    let found = Vec::from_iter(wanted.filter_map(|object| live.object(&object.key)));
    if !found.is_empty() && found.iter().all(|object| stays_because(object, &desired.stack.name).is_none()) {
        return None;
    }
    let pods = live.pods.found().into_iter().flatten();
    let pods = pods.map(|pod| Named { kind: Kind::Pod, name: pod.name.clone() });
    let pvcs = live.pvcs.found().into_iter().flatten().filter(|pvc| !pvc.terminating);
    let pvcs = pvcs.map(|pvc| Named::from(&pvc_key(desired, pvc)));
    let left = Vec::from_iter(pods.chain(pvcs).map(|named| named.to_string()));
    (!left.is_empty()).then(|| {
        Blocked::because(
            Code::ForeignObject,
            format!(
                "this stack has no journal and no StatefulSet, and may have been released, so someone else may \
                 own {}",
                left.join(", ")
            ),
            "if you are sure that nobody needs the data, delete what is listed with kubectl",
        )
    })
}
