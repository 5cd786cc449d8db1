//! The pod template as earlier releases made it.
//!
//! A newer release never restarts a member by itself. So every change to the template that an
//! unchanged stack file would get is listed here, with the way to undo it. A running stack keeps
//! its template until all members restart for another reason.
//!
//! To change a default, raise [`EDITION`](super::stateful_set::EDITION) and add a [`NewDefault`] that earlier editions lack. Undoing
//! it must put the earlier number back too, because that is part of the template. A change that shows
//! in the template itself, such as a new argument, needs no new number.

use serde_json::{Value, json};

use super::{
    Desired, desired,
    stateful_set::{EDITION_ANNOTATION, GO_MEMORY_LIMIT, SKIP_ADDRESSES, without_address_check},
};
use crate::{
    stack::Stack,
    value::object::{DATA_MOUNT, etcd_container, items},
};

/// A change to the pod template between two releases.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum NewDefault {
    /// The memory limit follows the quota, and Go is told about it.
    Memory,
    /// Pods have the annotations that protect them from Argo CD.
    Protection,
    /// The startup probe runs every second instead of every 5 seconds.
    StartupProbe,
    /// Members read the name of their data folder when they start, which a restore relies on.
    DataFolder,
    /// Members accept each other without looking up addresses, so that a new one joins at its first start.
    PeerAddresses,
}

impl NewDefault {
    const ALL: [NewDefault; 5] = [
        NewDefault::Memory,
        NewDefault::Protection,
        NewDefault::StartupProbe,
        NewDefault::DataFolder,
        NewDefault::PeerAddresses,
    ];

    /// What it is about, for a list.
    pub fn subject(self) -> &'static str {
        match self {
            NewDefault::Memory => "memory",
            NewDefault::Protection => "pod annotations",
            NewDefault::StartupProbe => "startup probe",
            NewDefault::DataFolder => "data folder",
            NewDefault::PeerAddresses => "peer addresses",
        }
    }

    /// Whether a pod template was made before this change.
    fn is_missing_from(self, stack: &Stack, template: &Value) -> bool {
        let edition = template["metadata"]["annotations"][EDITION_ANNOTATION].as_str();
        let edition: u32 = edition.and_then(|number| number.parse().ok()).unwrap_or(0);
        let Some(etcd) = etcd_container(template, "/spec/containers") else { return false };
        match self {
            NewDefault::Memory | NewDefault::Protection => edition < 1,
            NewDefault::StartupProbe => edition < 1 && etcd["startupProbe"]["periodSeconds"] == 5,
            NewDefault::DataFolder => {
                edition < 1 && items(&etcd["args"]).any(|argument| *argument == fixed_data_dir())
            }
            NewDefault::PeerAddresses => {
                let is_default = stack.tls.check_peer_addresses.is_none();
                is_default
                    && without_address_check(stack).is_some()
                    && !items(&etcd["args"]).any(skips_addresses)
            }
        }
    }

    /// Undoes it in the values that the stack file left open.
    fn undo_in_stack(self, stack: &mut Stack) {
        match self {
            NewDefault::Memory => {
                let former = stack.resources.former_memory_limit;
                stack.resources.limits.extend(former.map(|limit| ("memory".to_owned(), limit)));
            }
            NewDefault::StartupProbe if stack.probes.has_default_startup => {
                stack.probes.startup_threshold = 240
            }
            NewDefault::StartupProbe
            | NewDefault::Protection
            | NewDefault::DataFolder
            | NewDefault::PeerAddresses => {}
        }
    }

    /// Undoes the rest of it.
    fn undo_in_template(self, stack: &Stack, template: &mut Value) {
        let etcd = &mut template["spec"]["containers"][0];
        match self {
            NewDefault::Memory => without_go_memory_limit(stack, etcd),
            NewDefault::Protection if stack.pod.annotations.is_empty() => {
                template["metadata"].as_object_mut().map(|metadata| metadata.shift_remove("annotations"));
            }
            NewDefault::Protection => template["metadata"]["annotations"] = json!(stack.pod.annotations),
            NewDefault::StartupProbe => {
                etcd["startupProbe"]["periodSeconds"] = json!(5);
                etcd["startupProbe"]["timeoutSeconds"] = json!(5);
            }
            NewDefault::DataFolder => {
                without_variable(etcd, "DATA_FOLDER");
                let is_data_dir =
                    |one: &&mut Value| one.as_str().is_some_and(|one| one.starts_with("--data-dir="));
                let arguments = etcd["args"].as_array_mut().into_iter().flatten();
                arguments.filter(is_data_dir).for_each(|argument| *argument = fixed_data_dir());
            }
            NewDefault::PeerAddresses => {
                etcd["args"]
                    .as_array_mut()
                    .into_iter()
                    .for_each(|all| all.retain(|one| !skips_addresses(one)));
            }
        }
    }
}

/// The same desired state with the defaults of the release that made this pod template.
pub fn with_defaults_of(wanted: Desired, template: &Value) -> Desired {
    let waiting: Vec<NewDefault> =
        NewDefault::ALL.into_iter().filter(|one| one.is_missing_from(&wanted.stack, template)).collect();
    if waiting.is_empty() {
        return wanted;
    }
    let mut stack = wanted.stack;
    waiting.iter().for_each(|one| one.undo_in_stack(&mut stack));
    let mut kept = desired(&stack);
    waiting
        .iter()
        .for_each(|one| one.undo_in_template(&stack, &mut kept.stateful_set.body["spec"]["template"]));
    Desired { pod: kept.pod_of(0), waiting, ..kept }
}

/// Removes the variable that the tool derives from the memory limit, unless the stack file sets it.
pub fn without_go_memory_limit(stack: &Stack, etcd: &mut Value) {
    if !stack.etcd.extra_env.contains_key(GO_MEMORY_LIMIT) {
        without_variable(etcd, GO_MEMORY_LIMIT);
    }
}

fn without_variable(container: &mut Value, name: &str) {
    if let Some(variables) = container["env"].as_array_mut() {
        variables.retain(|variable| variable["name"] != name);
    }
}

fn skips_addresses(argument: &Value) -> bool {
    argument.as_str().is_some_and(|argument| argument.ends_with(SKIP_ADDRESSES))
}

fn fixed_data_dir() -> Value {
    json!(format!("--data-dir={DATA_MOUNT}/data"))
}
