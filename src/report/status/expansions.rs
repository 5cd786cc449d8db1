//! Reports PVCs whose volumes have not grown to the size that they request.

use super::ClusterStatus;
use crate::{desired::Desired, value::message::message, world::roster::Roster};

/// A PVC keeps its request after `storage.size` is reverted. The volume is then large enough, so a note will do.
pub fn add(status: &mut ClusterStatus, desired: &Desired, roster: &Roster<'_>) {
    let staying = roster.members().filter(|member| member.ordinal < desired.stack.members.into());
    for pvc in staying.filter_map(|member| member.pvc) {
        let is_too_small = pvc.capacity < Some(desired.stack.storage.size);
        let list = if is_too_small { &mut status.attention } else { &mut status.notes };
        let fix = pvc.suggest_expansion_fix().map_or_default(|fix| message!(". To grow it, {fix}", fix));
        list.extend(pvc.describe_pending_expansion().map(|problem| message!("{problem}{fix}", problem, fix)));
    }
}
