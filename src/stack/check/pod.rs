//! Validates `[pod]`: metadata, user and group IDs, and extra volumes.

use std::collections::BTreeSet;

use super::{annotations, bytes, duration, labels, text};
use crate::{
    stack::{
        Pod,
        file::PodSection,
        finding::Finder,
        kubernetes::{Volume, VolumeMount, canonical},
        syntax,
    },
    value::object::DATA_MOUNT,
};

/// The volume names that the tool uses in member pods, besides that of the data volume.
const OUR_VOLUMES: [&str; 4] = ["tls-server", "tls-peer", "existing-server", "existing-peer"];

/// The directories where the tool mounts the data and the certificates.
const OUR_PATHS: [&str; 2] = [DATA_MOUNT, "/etc/etcd"];

/// The user and group that distroless images, such as etcd's, call `nonroot`.
const NONROOT: i64 = 65532;

pub(super) fn pod(section: PodSection, data: &str, f: &mut Finder) -> Pod {
    let (given, notes) = (section.labels.unwrap_or_default(), section.annotations.unwrap_or_default());
    labels(f, "pod.labels", &given, syntax::label_value);
    annotations(f, "pod.annotations", &notes);
    if let Some(account) = &section.service_account {
        text(f, "pod.service_account", account, "a valid ServiceAccount name", syntax::dns_subdomain);
    }
    let extra_volumes = section.extra_volumes.unwrap_or_default();
    let mounts = section.extra_volume_mounts.unwrap_or_default();
    volumes(f, &extra_volumes, &mounts, data);
    self::mounts(f, &extra_volumes, &mounts);
    let platform_ids = section.platform_ids.unwrap_or(false);
    if platform_ids {
        no_own_ids(f);
    }
    Pod {
        labels: given,
        annotations: notes,
        sidecars_in_jobs: section.sidecars_in_jobs.unwrap_or(false),
        service_account: section.service_account,
        run_as_user: section.run_as_user.unwrap_or(NONROOT),
        is_user_explicit: section.run_as_user.is_some(),
        // Kubernetes only updates file ownership if the group changes. Using group 0 for root ensures that it
        // does when the user later switches back to non-root.
        fs_group: section.fs_group.unwrap_or(if section.run_as_user == Some(0) { 0 } else { NONROOT }),
        platform_ids,
        termination_grace: seconds(f, "pod.termination_grace", section.termination_grace.as_deref(), 60),
        extra_volumes: extra_volumes.iter().map(canonical).collect(),
        extra_volume_mounts: mounts.iter().map(canonical).collect(),
    }
}

fn no_own_ids(f: &mut Finder) {
    for key in ["pod.run_as_user", "pod.fs_group"] {
        if f.given(key) {
            f.misplaced(key, format!("`{key}` cannot be used with `pod.platform_ids`"))
                .label("the platform assigns it")
                .help("remove one of them");
        }
    }
}

/// Parses a duration into whole seconds, the unit that Kubernetes uses. Reports values outside 1 to 3600.
pub(super) fn seconds(f: &mut Finder, key: &str, value: Option<&str>, default: u64) -> u32 {
    let milliseconds = duration(f, key, value).unwrap_or(default * 1000);
    if !milliseconds.is_multiple_of(1000) || !(1000..=3_600_000).contains(&milliseconds) {
        f.error(
            "stack::out_of_range",
            key,
            format!("`{key}` must be a whole number of seconds, from 1 to 3600"),
        )
        .label("for example \"60s\"");
    }
    u32::try_from(milliseconds / 1000).unwrap_or(u32::MAX)
}

fn volumes(f: &mut Finder, volumes: &[Volume], mounts: &[VolumeMount], data: &str) {
    let mut names = BTreeSet::new();
    for (index, volume) in volumes.iter().enumerate() {
        let path = format!("pod.extra_volumes[{index}]");
        sources(f, &path, volume);
        let Some(name) = &volume.name else { continue };
        let key = format!("{path}.name");
        text(f, &key, name, "a valid volume name", |it| syntax::dns_label(it, 63));
        if name == data || OUR_VOLUMES.contains(&name.as_str()) {
            f.error("stack::reserved", &key, format!("the volume name `{name}` is used by the tool"))
                .label("reserved")
                .help("choose another name");
        }
        if !names.insert(name) {
            f.error("stack::duplicate", &key, format!("the volume `{name}` is defined twice"))
                .label("defined again here");
        }
        if !mounts.iter().any(|mount| mount.name.as_ref() == Some(name))
            && f.right(&["pod.extra_volume_mounts"])
        {
            f.warning("stack::unused", &key, format!("the volume `{name}` is not mounted"))
                .label("not used in `pod.extra_volume_mounts`");
        }
    }
}

/// Checks that a volume has exactly one source, and that any `emptyDir` size limit is valid.
fn sources(f: &mut Finder, path: &str, volume: &Volume) {
    let fields = canonical(volume);
    let count = fields.as_object().into_iter().flatten().filter(|(key, _)| *key != "name").count();
    if count != 1 && f.right(&[path]) {
        f.contradiction(path, format!("`{path}` has {count} sources, but needs exactly 1"))
            .label("set one of `configMap`, `secret`, `emptyDir`, `hostPath`, ...");
    }
    let limit = volume.empty_dir.as_ref().and_then(|source| source.size_limit.as_deref());
    bytes(f, &format!("{path}.emptyDir.sizeLimit"), limit);
}

/// Returns the reserved directory that equals or contains `path`, if any.
pub fn reserved_folder(path: &str) -> Option<&'static str> {
    OUR_PATHS.into_iter().find(|ours| path == *ours || path.starts_with(&format!("{ours}/")))
}

fn mounts(f: &mut Finder, volumes: &[Volume], mounts: &[VolumeMount]) {
    let mut paths = BTreeSet::new();
    for (index, mount) in mounts.iter().enumerate() {
        let path = format!("pod.extra_volume_mounts[{index}]");
        if let Some(name) = &mount.name {
            named(f, &format!("{path}.name"), name, volumes);
        }
        let Some(mount_path) = &mount.mount_path else { continue };
        let key = format!("{path}.mountPath");
        text(f, &key, mount_path, "an absolute path", syntax::absolute_path);
        let plain = mount_path.trim_end_matches('/');
        if let Some(ours) = reserved_folder(plain) {
            f.error(
                "stack::reserved",
                &key,
                format!("`{mount_path}` is inside `{ours}`, which the tool uses"),
            )
            .label("reserved")
            .help("mount it somewhere else");
        }
        if plain.is_empty() {
            f.error("stack::reserved", &key, "a volume cannot be mounted at `/`")
                .label("would hide etcd itself");
        }
        if !paths.insert(plain) {
            f.error("stack::duplicate", &key, format!("two volumes are mounted at `{plain}`"))
                .label("used again here");
        }
    }
}

fn named(f: &mut Finder, key: &str, name: &str, volumes: &[Volume]) {
    let known = volumes.iter().any(|volume| volume.name.as_deref() == Some(name));
    if !known && f.right(&["pod.extra_volumes"]) {
        f.contradiction(key, format!("there is no volume `{name}`"))
            .label("not in `pod.extra_volumes`")
            .help("add it to `pod.extra_volumes`");
    }
}
