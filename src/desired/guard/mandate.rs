//! The mandate is a ConfigMap that records what the user has approved. The guard cannot write to it.
//!
//! The guard reads the stack file from the journal. The guard can also write to the journal, so the file stored there
//! does not prove approval. The mandate therefore holds the hash of the approved file.

use serde_json::{Map, Value, json};

use crate::{
    stack::{Guard, Stack, StorageKind, parse_stored},
    value::{
        object::Object,
        repair::{MAY, Repair},
        version::PLAN_SEMANTICS,
    },
};

const HASH_KEY: &str = "stack-sha256";
const SEMANTICS_KEY: &str = "plan-semantics";

pub fn config_map_data(stack: &Stack, guard: &Guard) -> Value {
    let mut data = Map::new();
    data.insert("mode".to_owned(), json!(guard.mode_name()));
    data.insert(format!("{MAY}read"), json!("may read all data in etcd and the keys of the authorities"));
    for repair in guard.allowed() {
        data.insert(
            format!("{MAY}{repair}"),
            json!(format!("{}, without asking", describe_repair(stack, guard, repair))),
        );
    }
    data.insert(HASH_KEY.to_owned(), json!(guard.stack_sha256));
    data.insert(SEMANTICS_KEY.to_owned(), json!(PLAN_SEMANTICS.to_string()));
    Value::Object(data)
}

fn describe_repair(stack: &Stack, guard: &Guard, repair: Repair) -> String {
    let snapshot = if guard.skip_snapshot { "with no snapshot" } else { "after a snapshot" };
    let limited = format!("{snapshot}, at most {} times a day", guard.max_replacements);
    match repair {
        Repair::LostPod => "may remove a member that has lost its pod, and let it join again".to_owned(),
        Repair::LostVolume => {
            format!("may delete the claim of a member whose volume is empty or damaged, {limited}")
        }
        Repair::LostNode => format!("may delete the claim of a member whose node was deleted, {limited}"),
        Repair::Certificates => "may renew certificates that are due, except authorities".to_owned(),
        Repair::Space => "may defragment a full database, at most 3 times a day".to_owned(),
        Repair::History => {
            format!("may delete the history of a full database, {snapshot}, at most 3 times a day")
        }
        Repair::Replicas => {
            "may change the StatefulSet to undo a scale, which lets it run any image in the namespace"
                .to_owned()
        }
        Repair::Sizes => {
            let sizes: Vec<String> = guard.sizes.iter().map(u8::to_string).collect();
            let pvcs = match stack.storage.kind {
                StorageKind::Volume => {
                    format!(", and delete the claims of former members for that, {limited}")
                }
                StorageKind::Memory | StorageKind::Node => String::new(),
            };
            format!("may resize the cluster to {} members when it is scaled{pvcs}", sizes.join(" or "))
        }
    }
}

/// Makes a mandate that approves the stack `from` approve `to` instead. Any other mandate is left alone, because the
/// guard could have written the file that `from` was read from.
pub fn transfer_approval(mandate: &mut Object, from: &Stack, to: &Stack) {
    if let Some((from, to)) = from.guard.as_ref().zip(to.guard.as_ref())
        && mandate.body["data"][HASH_KEY] == from.stack_sha256
    {
        mandate.body["data"][HASH_KEY] = json!(to.stack_sha256);
    }
}

/// Parses the stack file in `text`, and checks that the mandate approves it.
///
/// # Errors
///
/// Fails if the mandate records a different `PLAN_SEMANTICS` version, if the file is invalid, or if its hash does not
/// match.
pub fn approved(text: &str, mandate: &Object) -> Result<Stack, String> {
    let key = &mandate.key;
    let data = &mandate.body["data"];
    let version_advice = "the guard's image must match the version of etcdctl-stack that applied the stack";
    let semantics = data[SEMANTICS_KEY].as_str().unwrap_or("none");
    if semantics != PLAN_SEMANTICS.to_string() {
        return Err(format!(
            "`{key}` was written for plan semantics version {semantics}, but this guard uses version \
             {PLAN_SEMANTICS}: {version_advice}"
        ));
    }
    let stack = parse_stored("the journal", text).map_err(|findings| {
        format!("the stack file in the journal has {}: {version_advice}", findings.count())
    })?;
    match &stack.stack.guard {
        Some(guard) if data[HASH_KEY] == guard.stack_sha256 => Ok(stack.stack),
        _ => Err(format!(
            "the stack file in the journal does not match the approved hash in `{key}`. Run `apply` to \
             update both. Note that {version_advice}"
        )),
    }
}
