//! Gives the containers that store a backup what they need to store the stack's record too.
//!
//! They have no Kubernetes permissions, so they mount one key of the client CA's Secret and one key of the journal. An
//! image of an earlier release ignores the files.

use serde_json::{Value, json};

use super::append;
use crate::{
    desired::Names,
    value::revocation::{ACCESS_KEY, RECORD_KEY},
};

/// The directory with the files [`RECORD_KEY`] and [`ACCESS_KEY`]. Either may be missing.
pub const RECORD_MOUNT: &str = "/etc/record";

/// The name of the volume.
pub const RECORD_VOLUME: &str = "record";

/// Mounts the two files in a container. `pod` is its pod or pod template.
pub fn mount(pod: &mut Value, container: &mut Value, names: &Names) {
    let only = |name: String, key: &str| json!({ "name": name, "items": [{ "key": key, "path": key }], "optional": true });
    let sources = json!([
        { "secret": only(names.client_ca().name, RECORD_KEY) },
        { "configMap": only(names.journal().name, ACCESS_KEY) },
    ]);
    let volume = json!({ "name": RECORD_VOLUME, "projected": { "defaultMode": 0o444, "sources": sources } });
    append(&mut pod["spec"]["volumes"], [volume]);
    append(
        &mut container["volumeMounts"],
        [json!({ "name": RECORD_VOLUME, "mountPath": RECORD_MOUNT, "readOnly": true })],
    );
}
