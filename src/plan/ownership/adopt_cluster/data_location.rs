//! Checks that each member's data is on the volume that it would restart with.
//!
//! A StatefulSet can have a volume that etcd never writes to. The member's container then holds the only copy
//! of the data, and the adoption's first restart deletes it. No stack file setting can fix that, so the
//! adoption is refused unless the running process is known to write to the volume.

use serde_json::Value;

use super::new_stack_advice;
use crate::{
    desired::Desired,
    value::{
        message::message,
        object::{Object, items},
        options::{Refusal, data_outside, data_path, data_volume_name, debug_shell_commands},
    },
    world::observed::Live,
};

/// Refuses the adoption if a member might restart without its data. A StatefulSet without a claim template
/// passes, because its members rejoin with new volumes.
pub fn refusal(desired: &Desired, live: &Live, set: &Object) -> Option<Refusal> {
    let pvc = set.pvc_template()?;
    let members = live.as_each_started(set);
    let mut containers = members.iter().map(|(_, set)| set).chain([set]).filter_map(Object::etcd);
    if let Some((etcd, path)) = containers.find_map(|etcd| Some((etcd, data_outside(etcd, pvc)?))) {
        return Some(Refusal {
            why: format!("its data is in `{path}`, which is not on the volume of its first claim template"),
            help: match data_host_path(set, etcd) {
                Some(_) => new_stack_advice(),
                None => message!(
                    "do not delete or restart its pods, because they may hold the only copy of the \
                     cluster's data. Instead, {new_stack}",
                    new_stack = new_stack_advice()
                ),
            },
        });
    }
    let relative = |(pod, set): &(&str, Object)| {
        let path = data_path(set.etcd()?).filter(|path| !path.starts_with('/'))?;
        Some((pod.to_string(), path))
    };
    let (pods, paths): (Vec<String>, Vec<String>) = members.iter().filter_map(relative).unzip();
    let (pod, path) = pods.first().zip(paths.first())?;
    let container = set.etcd()?["name"].as_str().unwrap_or("etcd");
    Some(Refusal {
        why: format!(
            "{pod} writes to the relative path `{path}` and its working directory cannot be read, so its \
             data may not be on its volume"
        ),
        help: message!(
            "do not delete or restart its pods, because they may hold the only copy of the cluster's data. \
             To locate the data, add a debug container, which needs no restart: {debug}. Then plan again \
             with the permissions in deploy/adopt.yaml. Alternatively, {new_stack}",
            debug = debug_shell_commands(&desired.names.namespace, container, &pods),
            new_stack = new_stack_advice()
        ),
    })
}

/// Describes where the members store their data if the StatefulSet has no claim template. In a message, the result
/// follows the words "keep their data".
pub fn describe_without_pvc(set: &Object) -> String {
    match set.etcd().and_then(|etcd| data_host_path(set, etcd)) {
        Some(dir) => format!("in the directory `{dir}` of their nodes"),
        None => "inside their pods, without a PVC".to_owned(),
    }
}

/// Returns the path of the `hostPath` volume that holds the data, if any.
fn data_host_path<'a>(set: &'a Object, etcd: &Value) -> Option<&'a str> {
    let name = data_volume_name(etcd)?;
    let volume =
        items(&set.body["spec"]["template"]["spec"]["volumes"]).find(|volume| volume["name"] == name)?;
    volume["hostPath"]["path"].as_str()
}
