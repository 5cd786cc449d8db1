//! Decides whether and how a member's volume can grow.
//!
//! A StorageClass only says whether it allows expansion. The rest shows when the first PVC fails to grow. Volumes of one
//! class have the same driver, so that failure also predicts what would happen to the other members' PVCs.

use crate::{
    value::quantity::Quantity,
    world::observed::{ExpansionCause, Live, Pvc},
};

/// The first minor version of Kubernetes in which the feature `RecoverVolumeExpansionFailure` is on by default.
const FIRST_MINOR_WITH_RECOVERY: u32 = 32;

/// Whether Kubernetes reports on a PVC why its expansion has failed, and lets its request be lowered. Returns `true`
/// for an unknown version, since the API server will reject an unsupported request anyway.
pub fn has_expansion_recovery(live: &Live) -> bool {
    let minor =
        live.kubernetes.as_deref().and_then(|version| version.strip_prefix("1.")?.parse::<u32>().ok());
    minor.is_none_or(|minor| minor >= FIRST_MINOR_WITH_RECOVERY)
}

/// Returns the members' PVCs that have the StorageClass of `pvc`, including `pvc` itself.
fn with_same_class<'a>(live: &'a Live, pvc: &'a Pvc) -> impl Iterator<Item = &'a Pvc> {
    live.pvcs.found().into_iter().flatten().filter(|other| other.class == pvc.class)
}

/// Whether the PVC's StorageClass allows volume expansion. Returns `true` if StorageClasses could not be listed,
/// since the API server will reject an unsupported expansion anyway.
pub fn has_expandable_class(live: &Live, pvc: &Pvc) -> bool {
    let Some(classes) = live.storage_classes.found() else { return true };
    classes.iter().any(|class| pvc.class.as_ref() == Some(&class.name) && class.expandable)
}

/// Returns the PVC whose failed expansion shows that `pvc` cannot grow to any size while it belongs to a member.
pub fn find_proof_of_fixed_size<'a>(live: &'a Live, pvc: &'a Pvc) -> Option<&'a Pvc> {
    if pvc.expansion_cause() == Some(ExpansionCause::FileSystemRefused) {
        return Some(pvc);
    }
    with_same_class(live, pvc).find(|other| other.expansion_cause() == Some(ExpansionCause::NeedsDetach))
}

/// Whether nothing is known that keeps the PVC's volume from growing to some larger size.
pub fn may_allow_expansion(live: &Live, pvc: &Pvc) -> bool {
    has_expandable_class(live, pvc) && find_proof_of_fixed_size(live, pvc).is_none()
}

/// Returns the PVC for which the driver of `pvc` has refused exactly this size.
pub fn find_refusal_of_size<'a>(live: &'a Live, pvc: &'a Pvc, size: Quantity) -> Option<&'a Pvc> {
    with_same_class(live, pvc).find(|other| {
        other.expansion_cause() == Some(ExpansionCause::SizeRefused) && other.requested == Some(size)
    })
}

/// Whether the PVC's file system is expected to grow only when its pod restarts.
///
/// Every expansion waits for the kubelet for a while, so waiting alone is no evidence. It has to do on a Kubernetes that
/// reports no failures.
pub fn needs_remount(live: &Live, pvc: &Pvc) -> bool {
    with_same_class(live, pvc).any(|other| {
        other.expansion_cause() == Some(ExpansionCause::NeedsRemount)
            || other.waits_for_restart() && !has_expansion_recovery(live)
    })
}

/// Returns the PVC's request if that is larger than `size`, and can be lowered to `size`. Kubernetes only allows this
/// for a request that stays above the volume's capacity. A resizer that has begun to expand the volume ignores the lower
/// request, unless its attempt fails.
pub fn request_to_lower(live: &Live, pvc: &Pvc, size: Quantity) -> Option<Quantity> {
    let is_resizing = pvc.growing.is_some() && pvc.expansion_cause().is_none();
    let may_lower = has_expansion_recovery(live)
        && !is_resizing
        && pvc.assured_size().is_some_and(|assured| assured < size);
    pvc.requested.filter(|requested| may_lower && *requested > size)
}
