//! The annotation that keeps Helm from deleting adopted objects.
//!
//! If a Helm release also contains other workloads, adoption keeps the release. Its older revisions still list the
//! etcd objects. After a rollback to such a revision, even a failed rollback, the next upgrade deletes those objects
//! unless they have this annotation.
//! <https://helm.sh/docs/howto/charts_tips_and_tricks/#tell-helm-not-to-uninstall-a-resource>

use crate::value::object::Object;

/// The name and value of the annotation that keeps Helm from deleting an object.
///
/// We set the annotation on every object of a stack with `[inherited]`, instead of recording which objects were
/// adopted. An object that is recreated after an interruption is therefore protected too.
pub const KEPT_FROM_HELM: (&str, &str) = ("helm.sh/resource-policy", "keep");

/// Copies [`KEPT_FROM_HELM`] from the live object, if present. An individually adopted object can have the annotation
/// even in a stack without `[inherited]`.
pub fn stay_kept_from_helm(object: &mut Object, live: &Object) {
    let (name, keep) = KEPT_FROM_HELM;
    if live.annotation(name) == Some(keep) {
        object.body["metadata"]["annotations"][name] = keep.into();
    }
}
