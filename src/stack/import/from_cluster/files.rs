//! Carries over the volumes and the user ID that members need to read their files after the adoption.

use serde_json::Value;

use crate::{
    stack::{
        check::enclosing_reserved_directory,
        draft::{Row, row, to_inline_toml},
    },
    value::object::items,
};

/// Carries over the volumes that hold files named in `options`, such as the key that signs auth tokens.
///
/// A mount that collides with one of this tool's directories is moved below `/inherited`, and `options` are
/// rewritten to match.
pub fn volume_rows(etcd: &Value, pod: &Value, options: &mut [Row]) -> Vec<Row> {
    let volume_and_mount = |mount: &Value| {
        let path = mount["mountPath"].as_str()?;
        options.iter().find(|option| option.key != "config-file" && option.value.contains(path))?;
        let volume = items(&pod["spec"]["volumes"]).find(|volume| volume["name"] == mount["name"])?;
        let mut mount = mount.clone();
        if enclosing_reserved_directory(path).is_some() {
            let moved = format!("/inherited{path}");
            // A path starts either after the value's opening quote or after a `name=` inside the value.
            for option in options.iter_mut() {
                for start in ['"', '='] {
                    option.value =
                        option.value.replace(&format!("{start}{path}"), &format!("{start}{moved}"));
                }
            }
            mount["mountPath"] = moved.into();
        }
        Some((volume.clone(), mount))
    };
    let (mut volumes, mounts): (Vec<Value>, Vec<Value>) =
        items(&etcd["volumeMounts"]).filter_map(volume_and_mount).unzip();
    volumes.dedup();
    let lists = [("extra_volumes", volumes), ("extra_volume_mounts", mounts)].into_iter();
    lists
        .filter(|(_, entries)| !entries.is_empty())
        .map(|(key, entries)| {
            row(key, to_inline_toml(&entries.into()), "holds a file that an etcd option refers to")
        })
        .collect()
}

/// Keeps the user and group that own the data, because Kubernetes cannot change ownership on every kind of
/// volume.
pub fn user_and_group_rows(etcd: &Value, pod: &Value) -> Vec<Row> {
    let id_row = |(key, field): (&str, &str)| {
        let id = [etcd, &pod["spec"]].into_iter().find_map(|spec| spec["securityContext"][field].as_i64())?;
        (id > 0).then(|| row(key, id.to_string(), "owns the data"))
    };
    [("run_as_user", "runAsUser"), ("fs_group", "fsGroup")].into_iter().filter_map(id_row).collect()
}
