//! Finds the retained volumes that have outlived a stack's PVCs.
//!
//! For example, the namespace is deleted, and the volume of the backup PVC has the reclaim policy `Retain`. The volume
//! becomes Released. A new PVC with the same name gets an empty volume, so the stack seems to have no backups.

use jiff::SignedDuration;

use crate::{
    desired::{Desired, ORDINALS},
    plan::Command,
    value::message::{Message, message},
    world::observed::{Live, Volume},
};

/// How long after a `destroy` the volumes of its PVCs may become Released.
const RELEASE_DELAY: SignedDuration = SignedDuration::from_mins(1);

/// Describes each Released volume of the stack's members or backups, unless a `destroy` has given it up.
pub fn describe_lost(desired: &Desired, live: &Live) -> Vec<Message> {
    let members = (0..ORDINALS).map(|ordinal| desired.names.pvc(ordinal).name);
    let of_chart = format!("{}-snapshots", desired.names.stack);
    let pvcs = members.chain(desired.stack.backup_pvc_name().map(str::to_owned)).chain([of_chart]);
    pvcs.filter_map(|pvc| describe_volume_of(&pvc, desired, live)).collect()
}

/// Says how to bind the Released volume of this PVC again. If the PVC has had several, describes the last one.
pub fn describe_volume_of(pvc: &str, desired: &Desired, live: &Live) -> Option<Message> {
    let claim = format!("{}/{pvc}", desired.names.namespace);
    let volumes = live.released_volumes.iter().filter(|volume| volume.pvc.as_ref() == Some(&claim));
    let volume =
        volumes.filter(|volume| !is_given_up(volume, live)).max_by_key(|volume| volume.phase_since)?;
    let unbind = r#"{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}"#;
    Some(message!(
        "the Released volume `{name}` still has the data of PVC `{pvc}`. To use that data, run {patch}, and delete \
         any new PVC of that name, so that the next one is bound to this volume",
        name = volume.name,
        pvc,
        patch = Command::kubectl(["patch", "pv", &volume.name, "-p", unbind]),
    ))
}

fn is_given_up(volume: &Volume, live: &Live) -> bool {
    let both = volume.phase_since.zip(live.last_destroyed_at());
    both.is_some_and(|(released, destroyed)| released <= destroyed + RELEASE_DELAY)
}
