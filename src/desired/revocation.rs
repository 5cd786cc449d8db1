//! The ConfigMap with the revocation list, and the parts of the pod template that make etcd enforce it.
//!
//! etcd refuses every client if its list is missing or malformed, while its probes still pass. The list is therefore an
//! object of its own that nothing else rewrites, and a pod cannot start without it.

use std::collections::BTreeSet;

use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::{Value, json};

use super::{Desired, guard, jobs::append, labels};
use crate::{
    stack::Stack,
    value::{
        canonical::sha256, certificate::Serial, field::Path, object::Object, revocation::encode_list,
        version::flag_of_variable,
    },
};

/// The pod template annotation that changes with the list. etcd only checks new connections against the list, so the
/// members have to restart to close the connections that are already open.
pub const STAMP: &str = "etcdctl-stack/revocations";

/// The etcd option that names the list.
pub const OPTION: &str = "client-crl-file";

/// The ConfigMap's key for the list in DER.
const LIST_KEY: &str = "clients.crl";

/// The ConfigMap's key for the same serial numbers as text, one on each line.
const SERIALS_KEY: &str = "serial-numbers";

const VOLUME: &str = "revoked-clients";
const MOUNT: &str = "/etc/etcd/tls/revoked";

/// Adds the ConfigMap that lists `serials`, and makes the pod template enforce that list.
pub fn add_list(desired: &mut Desired, serials: &BTreeSet<Serial>) {
    let key = desired.names.revocation_list();
    enforce(&mut desired.stateful_set.body["spec"]["template"], &key.name, &stamp_for(serials));
    desired.pod = desired.pod_of(0);
    let lines: String = serials.iter().map(|serial| format!("{serial}\n")).collect();
    let contents = json!({ "data": { SERIALS_KEY: lines }, "binaryData": { LIST_KEY: encoded(serials) } });
    desired.revocation_list = Some(labels::object(&desired.stack, &desired.names, key, contents));
    // The guard's Role names every object that it reads.
    desired.guard = guard::objects(desired);
}

fn enforce(template: &mut Value, config_map: &str, stamp: &str) {
    template["metadata"]["annotations"][STAMP] = json!(stamp);
    let items = json!([{ "key": LIST_KEY, "path": LIST_KEY }]);
    let source = json!({ "name": config_map, "items": items, "defaultMode": 0o444 });
    append(&mut template["spec"]["volumes"], [json!({ "name": VOLUME, "configMap": source })]);
    let etcd = &mut template["spec"]["containers"][0];
    append(&mut etcd["volumeMounts"], [json!({ "name": VOLUME, "mountPath": MOUNT, "readOnly": true })]);
    append(&mut etcd["args"], [json!(format!("--{OPTION}={MOUNT}/{LIST_KEY}"))]);
}

fn encoded(serials: &BTreeSet<Serial>) -> String {
    STANDARD.encode(encode_list(serials))
}

/// Returns the value of [`STAMP`] for a list of these serial numbers.
pub fn stamp_for(serials: &BTreeSet<Serial>) -> String {
    sha256(&json!(serials))[..16].to_owned()
}

/// Whether a StatefulSet's pod template enforces this tool's list.
pub fn is_enforced_by(stateful_set: &Object) -> bool {
    stamp_of(&stateful_set.body["spec"]["template"]).is_some()
}

/// Returns the [`STAMP`] of a pod template, or `None` if the template enforces no list.
pub fn stamp_of(template: &Value) -> Option<&str> {
    template["metadata"]["annotations"][STAMP].as_str()
}

/// Returns the serial numbers in the ConfigMap's text.
pub fn serials_in(list: &Object) -> BTreeSet<Serial> {
    let text = list.body["data"][SERIALS_KEY].as_str().unwrap_or_default();
    text.lines().filter_map(|line| line.parse().ok()).collect()
}

/// Whether the file that etcd reads is the one that this tool writes for the serial numbers in the ConfigMap.
pub fn is_intact(list: &Object) -> bool {
    list.body["binaryData"][LIST_KEY] == encoded(&serials_in(list))
}

/// Returns the fields of the ConfigMap that hold the list.
pub fn list_fields() -> [Path; 2] {
    [Path::of(&["binaryData", LIST_KEY]), Path::of(&["data", SERIALS_KEY])]
}

/// Whether the stack file gives etcd a revocation list of its own. etcd reads only one list.
pub fn has_own_list(stack: &Stack) -> bool {
    let etcd = &stack.etcd;
    let sets_option = |variable: &String| flag_of_variable(variable).is_some_and(|flag| flag == OPTION);
    etcd.extra_args.get(OPTION).is_some_and(|path| !path.is_empty()) || etcd.extra_env.keys().any(sets_option)
}
