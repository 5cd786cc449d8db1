//! Reproduces the pod templates of earlier releases.
//!
//! Upgrading the tool must never restart members. This module therefore lists every change that a release has made
//! to the default pod template, and how to undo it. A running stack keeps its old template until all members
//! restart for another reason.
//!
//! To change a default, add a [`NewDefault`]. Some changes, such as a new argument, can be detected from the template
//! itself. For any other change, also increment [`EDITION`](super::stateful_set::EDITION). The edition is part of the
//! template, so undoing such a change must restore the earlier edition number.

use serde_json::{Value, json};

use super::{
    Desired, Names, desired,
    stateful_set::{
        EDITION_ANNOTATION, GO_MEMORY_LIMIT, allowed_peers_argument, data_volume_size_limit,
        is_allowed_peers_argument, is_skip_address_check_argument, skip_address_check_argument,
    },
};
use crate::{
    stack::{Stack, USUAL_SNAPSHOT_COUNT},
    value::{
        object::{DATA_MOUNT, etcd_container, items},
        options::option,
        quantity::Quantity,
    },
};

/// A change to the pod template between two releases.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum NewDefault {
    /// The memory limit is derived from the quota, and `GOMEMLIMIT` is set.
    Memory,
    /// Pods have the annotations that protect them from Argo CD.
    Protection,
    /// The startup probe runs every second instead of every 5 seconds.
    StartupProbe,
    /// Members read the name of their data directory at startup, which a restore relies on.
    DataDir,
    /// Members skip the DNS check of peer addresses, so that a new member can join on its first start.
    PeerAddresses,
    /// Data on the node's disk has a storage request instead of a `sizeLimit`. Reaching that limit evicted all
    /// members.
    NodeDisk,
    /// `--snapshot-count` is derived from the quota, so that the WAL and the database both fit on the volume.
    LogSize,
    /// The memory limit is high enough for a database that is full of tiny values.
    TinyValues,
    /// With an external peer CA, members reject certificates that were not issued for this stack.
    PeerNames,
}

impl NewDefault {
    const ALL: [NewDefault; 9] = [
        NewDefault::Memory,
        NewDefault::Protection,
        NewDefault::StartupProbe,
        NewDefault::DataDir,
        NewDefault::PeerAddresses,
        NewDefault::NodeDisk,
        NewDefault::LogSize,
        NewDefault::TinyValues,
        NewDefault::PeerNames,
    ];

    /// A short name for the change, for use in messages.
    pub fn subject(self) -> &'static str {
        match self {
            NewDefault::Memory => "memory",
            NewDefault::Protection => "pod annotations",
            NewDefault::StartupProbe => "startup probe",
            NewDefault::DataDir => "data folder",
            NewDefault::PeerAddresses => "peer addresses",
            NewDefault::NodeDisk => "disk limit",
            NewDefault::LogSize => "log size",
            NewDefault::TinyValues => "memory limit",
            NewDefault::PeerNames => "allowed peers",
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
            NewDefault::DataDir => {
                edition < 1 && items(&etcd["args"]).any(|argument| *argument == fixed_data_dir_argument())
            }
            NewDefault::PeerAddresses => {
                let is_default = stack.tls.check_peer_addresses.is_none();
                is_default
                    && skip_address_check_argument(stack).is_some()
                    && !items(&etcd["args"]).any(is_skip_address_check_argument)
            }
            NewDefault::NodeDisk => {
                stack.storage.is_on_node_disk() && data_volume_size_limit(stack, &template["spec"]).is_some()
            }
            NewDefault::LogSize => has_old_wal_defaults(stack, etcd),
            NewDefault::TinyValues => {
                edition >= 1
                    && !is_resizing_memory_volume(stack, template)
                    && has_lower_memory_limit(stack, etcd)
            }
            NewDefault::PeerNames => {
                allowed_peers_argument(stack, &Names::of(stack)).is_some()
                    && !items(&etcd["args"]).any(is_allowed_peers_argument)
            }
        }
    }

    /// Restores the earlier default for settings that the stack file omits.
    fn undo_in_stack(self, stack: &mut Stack) {
        match self {
            NewDefault::Memory => {
                let former = stack.resources.former_memory_limit;
                stack.resources.limits.extend(former.map(|limit| ("memory".to_owned(), limit)));
            }
            NewDefault::StartupProbe if stack.probes.has_default_startup => {
                stack.probes.startup_threshold = 240
            }
            NewDefault::NodeDisk => stack.resources.disk_for_data = None,
            NewDefault::LogSize => {
                stack.etcd.snapshot_count = USUAL_SNAPSHOT_COUNT;
                stack.etcd.log_files = None;
            }
            NewDefault::TinyValues => {
                let former = stack.legacy_default_memory_limit(stack.etcd.quota);
                stack.resources.limits.extend(former.map(|limit| ("memory".to_owned(), limit)));
            }
            NewDefault::StartupProbe
            | NewDefault::PeerNames
            | NewDefault::Protection
            | NewDefault::DataDir
            | NewDefault::PeerAddresses => {}
        }
    }

    /// Undoes the parts of the change that `undo_in_stack` cannot express as settings.
    fn undo_in_template(self, stack: &Stack, template: &mut Value) {
        let etcd = &mut template["spec"]["containers"][0];
        match self {
            NewDefault::Memory => remove_go_memory_limit(stack, etcd),
            NewDefault::Protection if stack.pod.annotations.is_empty() => {
                template["metadata"].as_object_mut().map(|metadata| metadata.shift_remove("annotations"));
            }
            NewDefault::Protection => template["metadata"]["annotations"] = json!(stack.pod.annotations),
            NewDefault::StartupProbe => {
                etcd["startupProbe"]["periodSeconds"] = json!(5);
                etcd["startupProbe"]["timeoutSeconds"] = json!(5);
            }
            NewDefault::DataDir => {
                remove_env_var(etcd, "DATA_FOLDER");
                let is_data_dir = |argument: &&mut Value| {
                    argument.as_str().is_some_and(|argument| argument.starts_with("--data-dir="))
                };
                let arguments = etcd["args"].as_array_mut().into_iter().flatten();
                arguments.filter(is_data_dir).for_each(|argument| *argument = fixed_data_dir_argument());
            }
            NewDefault::PeerAddresses => remove_matching(&mut etcd["args"], is_skip_address_check_argument),
            NewDefault::PeerNames => remove_matching(&mut etcd["args"], is_allowed_peers_argument),
            NewDefault::NodeDisk => {
                let volumes = template["spec"]["volumes"].as_array_mut().into_iter().flatten();
                let data = volumes.filter(|volume| volume["name"] == stack.inherited.claim);
                data.for_each(|volume| volume["emptyDir"]["sizeLimit"] = json!(stack.storage.size));
            }
            NewDefault::LogSize | NewDefault::TinyValues => {}
        }
    }
}

/// Rebuilds `wanted` with the defaults of the release that created `template`.
pub fn with_defaults_of(wanted: Desired, template: &Value) -> Desired {
    let waiting: Vec<NewDefault> = NewDefault::ALL
        .into_iter()
        .filter(|change| change.is_missing_from(&wanted.stack, template))
        .collect();
    if waiting.is_empty() {
        return wanted;
    }
    let mut stack = wanted.stack;
    waiting.iter().for_each(|change| change.undo_in_stack(&mut stack));
    let mut kept = desired(&stack);
    waiting
        .iter()
        .for_each(|change| change.undo_in_template(&stack, &mut kept.stateful_set.body["spec"]["template"]));
    Desired { pod: kept.pod_of(0), waiting, ..kept }
}

/// Removes `GOMEMLIMIT` from the etcd container, unless the stack file sets it explicitly.
pub fn remove_go_memory_limit(stack: &Stack, etcd: &mut Value) {
    if !stack.etcd.extra_env.contains_key(GO_MEMORY_LIMIT) {
        remove_env_var(etcd, GO_MEMORY_LIMIT);
    }
}

fn remove_env_var(container: &mut Value, name: &str) {
    remove_matching(&mut container["env"], |variable| variable["name"] == name);
}

fn remove_matching(list: &mut Value, should_remove: impl Fn(&Value) -> bool) {
    if let Some(items) = list.as_array_mut() {
        items.retain(|item| !should_remove(item));
    }
}

fn numeric_option(etcd: &Value, name: &str) -> Option<u64> {
    option(etcd, name)?.parse().ok()
}

/// Returns true if the container has etcd's own WAL defaults, and our current defaults differ from them.
fn has_old_wal_defaults(stack: &Stack, etcd: &Value) -> bool {
    let wanted = &stack.etcd;
    let lacks_files = wanted.log_files.is_some() && numeric_option(etcd, "max-wals").is_none();
    wanted.has_default_snapshot_count
        && numeric_option(etcd, "snapshot-count") == Some(USUAL_SNAPSHOT_COUNT)
        && (wanted.snapshot_count != USUAL_SNAPSHOT_COUNT || lacks_files)
}

/// Returns true if the container has the default memory limit from before [`NewDefault::TinyValues`], and the
/// current default is higher.
fn has_lower_memory_limit(stack: &Stack, etcd: &Value) -> bool {
    let limit = etcd["resources"]["limits"]["memory"].as_str().and_then(|text| text.parse::<Quantity>().ok());
    let former = |quota| stack.legacy_default_memory_limit(quota);
    let Some(running_quota) = numeric_option(etcd, "quota-backend-bytes") else { return false };
    // For a small quota, the two defaults are the same. Any higher limit then comes from an edit of the stack file.
    limit.is_some_and(|limit| limit < stack.default_memory_limit_for(running_quota))
        && limit == former(running_quota)
        && former(stack.etcd.quota).as_ref() < stack.resources.limits.get("memory")
}

/// Returns true if the members keep their data in memory, and `storage.size` has been edited. That size is part of the
/// default memory limit, so the running limit could match an earlier default by chance.
fn is_resizing_memory_volume(stack: &Stack, template: &Value) -> bool {
    let data = items(&template["spec"]["volumes"]).find(|volume| volume["name"] == stack.inherited.claim);
    let size = data.and_then(|volume| volume["emptyDir"]["sizeLimit"].as_str()?.parse::<Quantity>().ok());
    stack.storage.is_in_memory() && size != Some(stack.storage.size)
}

fn fixed_data_dir_argument() -> Value {
    json!(format!("--data-dir={DATA_MOUNT}/data"))
}
