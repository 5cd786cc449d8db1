//! Validates `[pod]`: metadata, user and group IDs, and extra volumes.

use std::collections::BTreeSet;

use super::{check_annotations, check_labels, check_object_name, check_syntax, parse_bytes, parse_duration};
use crate::{
    stack::{
        Pod,
        file::PodSection,
        finding::Finder,
        kubernetes::{Volume, VolumeMount, to_canonical_json},
        syntax,
    },
    value::object::DATA_MOUNT,
};

/// The names of the certificate volumes in member pods. The data volume's name is checked separately.
const RESERVED_VOLUMES: [&str; 4] = ["tls-server", "tls-peer", "existing-server", "existing-peer"];

/// The directories where the tool mounts the data and the certificates.
const RESERVED_PATHS: [&str; 2] = [DATA_MOUNT, "/etc/etcd"];

/// The user and group that distroless images, such as etcd's, call `nonroot`.
const NONROOT: i64 = 65532;

pub(super) fn check_pod_section(section: PodSection, data_volume: &str, f: &mut Finder) -> Pod {
    let pod_labels = section.labels.unwrap_or_default();
    let pod_annotations = section.annotations.unwrap_or_default();
    check_labels(f, "pod.labels", &pod_labels, syntax::validate_label_value);
    check_annotations(f, "pod.annotations", &pod_annotations);
    check_object_name(f, "pod.service_account", &section.service_account, "a valid ServiceAccount name");
    let extra_volumes = section.extra_volumes.unwrap_or_default();
    let mounts = section.extra_volume_mounts.unwrap_or_default();
    check_volumes(f, &extra_volumes, &mounts, data_volume);
    check_mounts(f, &extra_volumes, &mounts);
    let platform_ids = section.platform_ids.unwrap_or(false);
    if platform_ids {
        reject_explicit_user_and_group(f);
    }
    Pod {
        labels: pod_labels,
        annotations: pod_annotations,
        sidecars_in_jobs: section.sidecars_in_jobs.unwrap_or(false),
        service_account: section.service_account,
        run_as_user: section.run_as_user.unwrap_or(NONROOT),
        is_user_explicit: section.run_as_user.is_some(),
        // Kubernetes only updates file ownership when the group changes. Root gets group 0, so that a later switch to a
        // non-root user changes the group and triggers that update.
        fs_group: section.fs_group.unwrap_or(if section.run_as_user == Some(0) { 0 } else { NONROOT }),
        platform_ids,
        termination_grace: parse_seconds(
            f,
            "pod.termination_grace",
            section.termination_grace.as_deref(),
            60,
        ),
        extra_volumes: extra_volumes.iter().map(to_canonical_json).collect(),
        extra_volume_mounts: mounts.iter().map(to_canonical_json).collect(),
    }
}

fn reject_explicit_user_and_group(f: &mut Finder) {
    for key in ["pod.run_as_user", "pod.fs_group"] {
        if f.is_key_set(key) {
            f.report_disallowed_key(key, format!("`{key}` cannot be used with `pod.platform_ids`"))
                .label("the platform assigns it")
                .help("remove one of them");
        }
    }
}

/// Parses a duration into whole seconds, the unit that Kubernetes uses. Reports values outside 1 to 3600.
pub(super) fn parse_seconds(f: &mut Finder, key: &str, value: Option<&str>, default: u64) -> u32 {
    let milliseconds = parse_duration(f, key, value).unwrap_or(default * 1000);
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

fn check_volumes(f: &mut Finder, volumes: &[Volume], mounts: &[VolumeMount], data_volume: &str) {
    let mut names = BTreeSet::new();
    for (index, volume) in volumes.iter().enumerate() {
        let path = format!("pod.extra_volumes[{index}]");
        check_volume_source(f, &path, volume);
        let Some(name) = &volume.name else { continue };
        let key = format!("{path}.name");
        check_syntax(f, &key, name, "a valid volume name", |name| syntax::validate_dns_label(name, 63));
        if name == data_volume || RESERVED_VOLUMES.contains(&name.as_str()) {
            f.error("stack::reserved", &key, format!("the volume name `{name}` is used by the tool"))
                .label("reserved")
                .help("choose another name");
        }
        if !names.insert(name) {
            f.error("stack::duplicate", &key, format!("the volume `{name}` is defined twice"))
                .label("defined again here");
        }
        if !mounts.iter().any(|mount| mount.name.as_ref() == Some(name))
            && f.has_no_errors_at(&["pod.extra_volume_mounts"])
        {
            f.warning("stack::unused", &key, format!("the volume `{name}` is not mounted"))
                .label("not used in `pod.extra_volume_mounts`");
        }
    }
}

/// Checks that a volume has exactly one source, and that any `emptyDir` size limit is valid.
fn check_volume_source(f: &mut Finder, path: &str, volume: &Volume) {
    let fields = to_canonical_json(volume);
    let count = fields.as_object().into_iter().flatten().filter(|(key, _)| *key != "name").count();
    if count != 1 && f.has_no_errors_at(&[path]) {
        f.report_conflicting_value(path, format!("`{path}` has {count} sources, but needs exactly 1"))
            .label("set one of `configMap`, `secret`, `emptyDir`, `hostPath`, ...");
    }
    let limit = volume.empty_dir.as_ref().and_then(|source| source.size_limit.as_deref());
    parse_bytes(f, &format!("{path}.emptyDir.sizeLimit"), limit);
}

/// Returns the reserved directory that equals or contains `path`, if any.
pub fn enclosing_reserved_directory(path: &str) -> Option<&'static str> {
    RESERVED_PATHS.into_iter().find(|reserved| path == *reserved || path.starts_with(&format!("{reserved}/")))
}

fn check_mounts(f: &mut Finder, volumes: &[Volume], mounts: &[VolumeMount]) {
    let mut paths = BTreeSet::new();
    for (index, mount) in mounts.iter().enumerate() {
        let path = format!("pod.extra_volume_mounts[{index}]");
        if let Some(name) = &mount.name {
            check_volume_exists(f, &format!("{path}.name"), name, volumes);
        }
        let Some(mount_path) = &mount.mount_path else { continue };
        let key = format!("{path}.mountPath");
        check_syntax(f, &key, mount_path, "an absolute path", syntax::validate_absolute_path);
        let trimmed = mount_path.trim_end_matches('/');
        if let Some(reserved) = enclosing_reserved_directory(trimmed) {
            f.error(
                "stack::reserved",
                &key,
                format!("`{mount_path}` is inside `{reserved}`, which the tool uses"),
            )
            .label("reserved")
            .help("mount it somewhere else");
        }
        if trimmed.is_empty() {
            f.error("stack::reserved", &key, "a volume cannot be mounted at `/`")
                .label("would hide etcd itself");
        }
        if !paths.insert(trimmed) {
            f.error("stack::duplicate", &key, format!("two volumes are mounted at `{trimmed}`"))
                .label("used again here");
        }
    }
}

fn check_volume_exists(f: &mut Finder, key: &str, name: &str, volumes: &[Volume]) {
    let is_defined = volumes.iter().any(|volume| volume.name.as_deref() == Some(name));
    if !is_defined && f.has_no_errors_at(&["pod.extra_volumes"]) {
        f.report_conflicting_value(key, format!("there is no volume `{name}`"))
            .label("not in `pod.extra_volumes`")
            .help("add it to `pod.extra_volumes`");
    }
}
