//! What someone asks for by scaling the StatefulSet: another size, or nothing that can be had.

use super::{Need, Scene, no_quorum, too_frail};
use crate::{
    plan::{
        data::unused::is_unused,
        model::facts::{replicas, scalers, was_scaled_to_zero},
    },
    value::{repair::Repair, shell::quoted},
    world::roster::Known,
};

pub fn scaled(scene: Scene<'_>) -> Vec<Need> {
    let Scene { desired, observed, journal, .. } = scene;
    let Some(set) = observed.live.object(&desired.names.stateful_set()) else { return Vec::new() };
    let Some(scaler) = scalers(set).into_iter().next() else {
        let need = || Need::new(scene, Repair::Replicas, "someone has set the replicas to 0".to_owned(), "");
        return Vec::from_iter(was_scaled_to_zero(set).then(need));
    };
    let (now, wanted) = (replicas(set), desired.stack.members);
    let scaled = format!("{} has set the replicas to {now}", scaler.manager);
    if now != usize::from(wanted) {
        let (why, flags) = match desired.stack.sizes() {
            None => (
                format!("but the cluster has {wanted} members"),
                format!("--take {}", quoted(&scaler.to_string())),
            ),
            Some(sizes) if sizes.iter().any(|size| usize::from(*size) == now) => {
                (format!("which leaves no quorum of {wanted} members"), String::new())
            }
            Some(_) => ("which is not one of `guard.sizes`".to_owned(), String::new()),
        };
        return vec![Need::new(scene, Repair::Replicas, format!("{scaled}, {why}"), &flags)];
    }
    let Some(size) = journal.guard.size.filter(|size| *size != wanted) else { return Vec::new() };
    let need = Need::new(scene, Repair::Sizes, format!("{scaled}, and the cluster has {size} members"), "");
    if wanted < size {
        return vec![Need { obstacle: no_quorum(scene), is_free: true, ..need }];
    }
    let new = || scene.roster.members().take(now).filter(|known| known.listed.is_none());
    let old_claims = new().filter(|known| has_old_claim(scene, known)).filter_map(|known| {
        let (subject, claim) = (known.name.clone(), known.claim?);
        let proof = format!("claim `{}` has the data of a former member", claim.name);
        Some(Need { subject, identity: claim.uid.clone(), proof, ..need.clone() })
    });
    // A learner that never starts would keep every other member from being replaced.
    let waits = new().find(|known| !can_join(scene, known));
    let obstacle = waits.map(|known| format!("the pod of {} has not started yet", known.name));
    let growth = Need { obstacle: too_frail(scene, None).or(obstacle), ..need.clone() };
    [growth].into_iter().chain(old_claims).collect()
}

/// Whether the pod of a new member has a node, and it is known what is on its volume.
fn can_join(scene: Scene<'_>, known: &Known<'_>) -> bool {
    let is_known = scene.desired.names.data_in_pods || is_unused(known) || has_old_claim(scene, known);
    is_known && known.pod.is_some_and(|pod| pod.phase == "Running" && !pod.terminating)
}

/// Whether a claim has the data of a member that was removed from this cluster.
pub fn has_old_claim(scene: Scene<'_>, known: &Known<'_>) -> bool {
    let is_ours = known
        .claim
        .is_some_and(|claim| claim.cluster_id.is_some() && claim.cluster_id == scene.journal.cluster_id);
    is_ours && known.listed.is_none()
}
