//! Validates `[storage]` and `[resources]`.

use std::collections::BTreeMap;

use super::{Texts, check_syntax, parse_bytes, parse_quantity};
use crate::{
    stack::{
        OnScaleDown, Resources, Storage, StorageKind,
        file::{ResourcesSection, StorageSection},
        finding::Finder,
        memory,
        places::join_key_path,
        syntax,
    },
    value::{object::DISK, pvc_metadata::PvcMetadata, quantity::Quantity},
};

pub(super) fn check_storage_section(
    section: StorageSection,
    data_dir_prefix: Option<String>,
    f: &mut Finder,
) -> Storage {
    let StorageSection { kind, size, class, access_mode, on_scale_down, on_destroy, labels, annotations } =
        section;
    let metadata =
        PvcMetadata { labels: labels.unwrap_or_default(), annotations: annotations.unwrap_or_default() };
    super::check_labels(f, "storage.labels", &metadata.labels, syntax::validate_label_value);
    super::check_annotations(f, "storage.annotations", &metadata.annotations);
    let kind = kind.unwrap_or_default();
    let default = Quantity::mebi(if kind == StorageKind::Memory { 1024 } else { 8 * 1024 });
    let key = "storage.size";
    let given = parse_bytes(f, key, size.as_deref());
    if let Some(size) = given.filter(|size| *size < Quantity::mebi(1024)) {
        f.warning(
            "stack::small_volume",
            key,
            format!("`{key}` is only {size}, so etcd's write-ahead log alone can fill the volume"),
        )
        .label("less than 1Gi")
        .help(
            "in addition to the database, etcd needs space for at least 3 WAL files of 61Mi each and for \
             30 s of writes",
        );
    }
    if let Some(class) = class.as_deref().filter(|class| !class.is_empty()) {
        check_syntax(f, "storage.class", class, "a valid StorageClass name", syntax::validate_dns_subdomain);
    }
    if kind != StorageKind::Volume {
        reject_pvc_settings(f);
    }
    let data_dir_prefix = check_data_directory_name(f, data_dir_prefix);
    Storage {
        kind,
        size: given.unwrap_or(default),
        class,
        data_dir_prefix: if kind == StorageKind::Volume { data_dir_prefix } else { None },
        access_mode: access_mode.unwrap_or_else(|| "ReadWriteOnce".to_owned()),
        on_scale_down: on_scale_down.unwrap_or(OnScaleDown::Retain),
        on_destroy: on_destroy.unwrap_or(OnScaleDown::Retain),
        metadata,
    }
}

fn check_data_directory_name(f: &mut Finder, data_dir_prefix: Option<String>) -> Option<String> {
    let key = "cluster.data_folder";
    super::check_optional_syntax(f, key, &data_dir_prefix, "a valid name", |name| {
        syntax::validate_dns_label(name, 63)
    });
    if data_dir_prefix.is_some() && f.is_key_set("inherited") {
        f.report_disallowed_key(key, format!("`{key}` is only for a new cluster"))
            .label("cannot be used with `[inherited]`")
            .help("remove it: an adopted cluster keeps its data where it is");
    }
    data_dir_prefix
}

/// Reports PVC settings in a stack whose members have no PVCs.
fn reject_pvc_settings(f: &mut Finder) {
    let keys = ["class", "access_mode", "on_scale_down", "on_destroy", "labels", "annotations"]
        .map(|key| format!("storage.{key}"));
    for key in keys.iter().filter(|key| f.is_key_set(key)).collect::<Vec<_>>() {
        f.report_disallowed_key(key, format!("`{key}` needs `storage.kind = \"volume\"`"))
            .label("has no effect")
            .help("remove it: this stack has no PVCs, so a member's data is deleted with its pod");
    }
}

/// Requires at least 3 members if there are no PVCs, because a recreated pod must copy its data from the
/// others.
pub(super) fn check_members_without_pvcs(f: &mut Finder, kind: StorageKind, members: u8) {
    if kind != StorageKind::Volume && members < 3 {
        let key = "cluster.members";
        let blamed = if f.is_key_set(key) { key } else { "storage.kind" };
        f.report_conflicting_value(
            blamed,
            format!("`{key}` is {members}, but a cluster without PVCs needs at least 3 members"),
        )
        .label("at least 3")
        .help(
            "use 3 members or persistent volumes: without a PVC, a recreated pod must copy its data from \
             the other members",
        );
    }
}

pub(super) fn check_resources_section(
    section: ResourcesSection,
    storage: &Storage,
    quota: u64,
    f: &mut Finder,
) -> Resources {
    let ResourcesSection { requests, limits } = section;
    let mut requests = requests.unwrap_or_default();
    let in_memory = storage.memory_backed_size();
    let requests_disk = storage.is_on_node_disk() && !requests.contains_key(DISK);
    requests.retain(|name, amount| name != DISK || amount != "none");
    let mut requests = parse_resource_amounts(f, "resources.requests", requests);
    let mut limits = limits.unwrap_or_default();
    let is_unlimited = limits.get("memory").is_some_and(|amount| amount == "none");
    limits.retain(|_, amount| amount != "none");
    let mut limits = parse_resource_amounts(f, "resources.limits", limits);
    for (name, request) in &requests {
        if let Some(limit) = limits.get(name).filter(|limit| *limit < request) {
            let key = join_key_path("resources.requests", name);
            f.report_conflicting_value(&key, format!("`{key}` is {request}, more than its limit of {limit}"))
                .label("must not be more than the limit")
                .help(format!("lower it to {limit}, or raise `{}`", join_key_path("resources.limits", name)));
        }
    }
    let explicit_limit = limits.get("memory").copied();
    if let Some(limit) = explicit_limit {
        check_memory_limit(f, limit, in_memory, quota);
    }
    // Defaults adapt to the explicit values: a default limit is never less than the request, and a default
    // request is never more than the limit.
    let former =
        (Quantity::mebi(2048) + in_memory).max(requests.get("memory").copied().unwrap_or(Quantity::ZERO));
    limits.entry("memory".to_owned()).or_insert(memory::default_memory_limit(quota, in_memory).max(former));
    for (name, default) in [("cpu", Quantity::milli(250)), ("memory", Quantity::mebi(512) + in_memory)] {
        let limit = limits.get(name).copied().unwrap_or(default);
        requests.entry(name.to_owned()).or_insert(default.min(limit));
    }
    if is_unlimited {
        limits.remove("memory");
    }
    let disk = limits.get(DISK).map_or(storage.size, |limit| storage.size.min(*limit));
    Resources {
        requests,
        limits,
        former_memory_limit: (explicit_limit.is_none() && !is_unlimited).then_some(former),
        disk_for_data: requests_disk.then_some(disk),
    }
}

/// Reports a memory limit that members would exceed before their database is full.
fn check_memory_limit(f: &mut Finder, limit: Quantity, in_memory: Quantity, quota: u64) {
    let key = "resources.limits.memory";
    let suggested = memory::min_memory_limit_rounded_up(quota, in_memory);
    if limit <= in_memory {
        f.report_conflicting_value(
            key,
            format!("`{key}` is {limit}, but the data alone can take {in_memory} of memory"),
        )
        .label("must be more than `storage.size`")
        .help(format!("raise it to {suggested}, or lower `storage.size`"));
    } else if limit < memory::min_memory_limit(quota, in_memory)
        && f.has_no_errors_at(&["etcd.quota", "storage.size"])
    {
        let help = match memory::largest_quota(limit, in_memory) {
            Some(quota) => format!(
                "set `etcd.quota` to \"{quota}\" if that is enough for your data, or raise the limit to \
                 {suggested}"
            ),
            None => format!("raise it to {suggested}"),
        };
        f.warning(
            "stack::small_memory",
            key,
            format!("`{key}` is {limit}, too little for the quota of {}", Quantity::from_bytes(quota)),
        )
        .label("members can be OOM-killed before the database is full")
        .help(help);
    }
}

fn parse_resource_amounts(f: &mut Finder, table: &str, texts: Texts) -> BTreeMap<String, Quantity> {
    let mut amounts = BTreeMap::new();
    for (name, value) in texts {
        let key = join_key_path(table, &name);
        let is_known = ["cpu", "memory", DISK].contains(&name.as_str())
            || name.starts_with("hugepages-")
            || name.contains('/') && syntax::validate_label_key(&name).is_ok();
        if !is_known {
            f.key_error("stack::unknown_key", &key, format!("`{name}` is not a resource"))
                .label("not known to Kubernetes")
                .help("use `cpu`, `memory`, `ephemeral-storage`, or a name with a domain, such as \"example.com/gpu\"");
        }
        let amount = match name.as_str() {
            "memory" | DISK => parse_bytes(f, &key, Some(&value)),
            _ => parse_positive_quantity(f, &key, &value),
        };
        amounts.extend(amount.map(|amount| (name, amount)));
    }
    amounts
}

fn parse_positive_quantity(f: &mut Finder, key: &str, value: &str) -> Option<Quantity> {
    let amount = parse_quantity(f, key, Some(value))?;
    if !amount.is_positive() {
        f.error("stack::out_of_range", key, format!("`{key}` is {amount}, which is out of range"))
            .label("must be more than 0");
    }
    amount.is_positive().then_some(amount)
}

/// Rejects hibernation without PVCs, because stopping all pods would delete the data.
pub fn check_hibernation(f: &mut Finder, kind: StorageKind, hibernate: bool) {
    if hibernate && kind != StorageKind::Volume {
        let what = "a cluster without PVCs cannot hibernate: deleting its pods would lose all data";
        f.error("stack::hibernate", "cluster.hibernate", what.to_owned()).help("remove `hibernate`");
    }
}
