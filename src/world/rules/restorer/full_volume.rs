//! Detects a restore that filled a member's volume. The user needs different advice than when the pod's own disk is
//! full.

use serde_json::Value;

use super::termination_message;
use crate::{
    value::{
        crash_log::{self, OsError},
        object::{Object, items},
        quantity::Quantity,
    },
    world::rules::room::NEW_LOG,
};

/// If a container failed because the restore filled the member's PVC, returns an explanation and advice. The text goes
/// after the pod's name. The second argument is the container's status.
pub(super) fn explain_full_volume(pod: &Object, failed_container: &Value) -> Option<String> {
    termination_message(failed_container)
        .filter(|message| crash_log::find_os_error(message) == Some(OsError::DiskFull))?;
    let named =
        |list: &'static str, name: &Value| items(&pod.body["spec"][list]).find(|item| item["name"] == *name);
    let container = named("containers", &failed_container["name"])?;
    let pvc = items(&container["volumeMounts"])
        .filter(|mount| mount["readOnly"] != true)
        .find_map(|mount| named("volumes", &mount["name"])?["persistentVolumeClaim"]["claimName"].as_str())?;
    let flag =
        |name: &str| items(&container["args"]).find_map(|argument| argument.as_str()?.strip_prefix(name));
    let member = flag("--name=")?;
    let data_dir = flag("--data-dir=")?.rsplit('/').next()?;
    Some(format!(
        "cannot write, because the volume of {member} (PVC {pvc}) is full. The volume needs room for \
         the snapshot, plus {} for etcd's write-ahead log. Free up space on the volume and resume the \
         run. The incomplete directory `{}` can be deleted. Alternatively, use `--abandon`, then either \
         apply a larger `storage.size` or get an empty volume with `--replace {member}`",
        Quantity::in_mebibytes(NEW_LOG),
        data_dir.replace("$(POD_UID)", pod.uid()?),
    ))
}
