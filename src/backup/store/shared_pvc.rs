//! Lets a helper pod use the backup PVC while another pod, such as a scheduled backup, has it mounted.
//!
//! The scheduler does not know that a `ReadWriteOnce` volume is attached to a node. A pod that it puts on another node
//! waits until the first pod has exited, which can take hours.

use crate::{
    clients::kubernetes::Reader,
    desired::{backup_pvc_key, require_node},
    value::object::Object,
    world::rules::pvcs::disk_waits::{PvcUser, find_pvc_user},
};

/// Returns the pod that keeps the backup PVC of `pod` attached to one node. Returns `None` if `pod` mounts no such PVC,
/// or if the PVC or the pods cannot be read.
pub async fn backup_pvc_user(reader: &Reader, pod: &Object) -> Option<PvcUser> {
    let key = backup_pvc_key(pod)?;
    let (pvc, pods) = tokio::join!(reader.object(&key), reader.all_pods(key.namespace.as_deref()?));
    find_pvc_user(pvc.found()?, &pods)
}

/// Restricts a pod to the node that has its backup PVC, if any node does.
pub async fn beside_backup_pvc_user(reader: &Reader, mut pod: Object) -> Object {
    if let Some(user) = backup_pvc_user(reader, &pod).await {
        require_node(&mut pod.body["spec"], &user.node);
    }
    pod
}
