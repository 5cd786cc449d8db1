//! The annotation that keeps Helm from deleting adopted objects.
//!
//! A release that also runs other programs is not set aside, and its older revisions still list etcd.
//! After a rollback to one of them, even a failed one, the next upgrade deletes every object that it
//! no longer lists, unless the live object has this annotation.
//! <https://helm.sh/docs/howto/charts_tips_and_tricks/#tell-helm-not-to-uninstall-a-resource>

use crate::value::object::Object;

/// Its name and its value. Every object of a stack with `[inherited]` has it: that needs no record of
/// what was adopted, so it also holds for an object that is recreated after an interruption.
pub const KEPT_FROM_HELM: (&str, &str) = ("helm.sh/resource-policy", "keep");

/// Lets an object of any stack keep the annotation if it has it, as one that is adopted by itself may.
pub fn stay_kept_from_helm(object: &mut Object, live: &Object) {
    let (name, keep) = KEPT_FROM_HELM;
    if live.annotation(name) == Some(keep) {
        object.body["metadata"]["annotations"][name] = keep.into();
    }
}
