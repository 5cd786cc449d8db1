//! Builds object bodies that apply the stack file's changes without affecting the cluster's membership.
//!
//! Some fields, such as the replica count, may only be changed by the steps that change membership ("moves").
//! Every other apply has to preserve their live values.

use serde_json::{Value, json};

use super::immutable;
use crate::{
    desired::{self, CLUSTER_ID, Desired, Names, Window, with_replicas},
    plan::model::facts::{current_data_dir, recorded_cluster},
    value::{member::Id, object::Object},
    world::observed::Live,
};

/// Returns the desired `object`, with live values for the fields that only membership steps may change.
///
/// For the StatefulSet, these are the replica count, the cluster ID and the immutable fields. For the bootstrap
/// ConfigMap, they are the `Window` (which members may start without data), the data directory and the cluster
/// token.
pub fn with_live_membership(desired: &Desired, live: &Live, object: &Object) -> Object {
    let Desired { names, stack, .. } = desired;
    let found = live.object(&object.key);
    if object.key == names.stateful_set() {
        let object = &found
            .map_or_else(|| object.clone(), |found| immutable::with_live_immutable_fields(object, found));
        let replicas = found.and_then(Object::replicas);
        let sized = replicas.map_or_else(|| object.clone(), |replicas| with_replicas(object, replicas));
        let recorded = recorded_cluster(desired, live).ok().flatten();
        let dormant_id = found.and_then(|found| dormant_cluster_id(live, found));
        return with_cluster_id(sized, dormant_id.or(recorded));
    }
    if object.key == names.bootstrap() {
        let open = found.and_then(|found| Window::read(names, found)).unwrap_or(Window::Sealed);
        let window = with_data_directory(
            desired::window(stack, names, &open),
            names,
            Some(&current_data_dir(desired, live)),
        );
        return with_live_cluster_token(window, found);
    }
    object.clone()
}

/// Returns the cluster ID on the StatefulSet if that cluster is dormant, meaning that its data directory is no longer
/// in use. The StatefulSet keeps the old ID until the members start with different data.
fn dormant_cluster_id(live: &Live, stateful_set: &Object) -> Option<Id> {
    let id = stateful_set.annotation(CLUSTER_ID)?.parse().ok()?;
    live.journal.found()?.is_dormant(id).then_some(id)
}

/// Annotates a StatefulSet with the etcd cluster ID, if it is known.
pub fn with_cluster_id(mut object: Object, cluster_id: Option<Id>) -> Object {
    if let Some(id) = cluster_id {
        let metadata = &mut object.body["metadata"];
        if !metadata["annotations"].is_object() {
            metadata["annotations"] = json!({});
        }
        metadata["annotations"][CLUSTER_ID] = json!(id);
    }
    object
}

/// Sets the data directory in the bootstrap ConfigMap. If `data_dir` is `None`, removes the data and log directories.
pub fn with_data_directory(mut object: Object, names: &Names, data_dir: Option<&str>) -> Object {
    match (data_dir, &mut object.body["data"]) {
        (Some(data_dir), data) => desired::set_data_dir(data, names, data_dir),
        (None, Value::Object(data)) => data.retain(|key, _| key != "data-folder" && key != desired::WAL_DIR),
        (None, _) => {}
    }
    object
}

/// Copies the initial cluster token from the live bootstrap ConfigMap, if there is one.
pub fn with_live_cluster_token(mut object: Object, live: Option<&Object>) -> Object {
    if let Some(token) = live.and_then(desired::token) {
        object.body["data"]["initial-cluster-token"] = json!(token);
    }
    object
}
