//! Carries over the volumes and the user ID that members need to read their files after the adoption.

use serde_json::Value;

use crate::{
    stack::{
        check::enclosing_reserved_directory,
        draft::{Row, row, to_inline_toml},
    },
    value::object::items,
};

const MOVED_MOUNTS: &str = "/inherited";

/// Carries over the volumes that hold files named in `options`, such as the key that signs auth tokens.
///
/// A mount that collides with one of this tool's directories is moved below `/inherited`, and `options` are
/// rewritten to match.
pub fn volume_rows(etcd: &Value, pod: &Value, options: &mut [Row]) -> Vec<Row> {
    let mut volumes: Vec<Value> = Vec::new();
    let mut mounts = Vec::new();
    for mount in items(&etcd["volumeMounts"]) {
        let Some(path) = mount["mountPath"].as_str() else { continue };
        let Some(volume) = items(&pod["spec"]["volumes"]).find(|volume| volume["name"] == mount["name"])
        else {
            continue;
        };
        let uses_mount =
            |option: &Row| option.key != "config-file" && !find_paths_within(&option.value, path).is_empty();
        if !options.iter().any(uses_mount) {
            continue;
        }
        let mut mount = mount.clone();
        if enclosing_reserved_directory(path).is_some() {
            mount["mountPath"] = format!("{MOVED_MOUNTS}{path}").into();
            for option in options.iter_mut() {
                for offset in find_paths_within(&option.value, path).into_iter().rev() {
                    option.value.insert_str(offset, MOVED_MOUNTS);
                }
            }
        }
        mounts.push(mount);
        if !volumes.contains(volume) {
            volumes.push(volume.clone());
        }
    }
    let lists = [("extra_volumes", volumes), ("extra_volume_mounts", mounts)].into_iter();
    lists
        .filter(|(_, entries)| !entries.is_empty())
        .map(|(key, entries)| {
            row(key, to_inline_toml(&entries.into()), "holds a file that an etcd option refers to")
        })
        .collect()
}

/// Returns the byte offset of each path in an option's quoted value that is `mount_path` or lies below it. A value can
/// contain several paths, as in `"jwt,pub-key=/keys/a,priv-key=/keys/b"` or `"stderr,file:///logs/etcd"`.
fn find_paths_within(value: &str, mount_path: &str) -> Vec<usize> {
    let mount_path = mount_path.trim_end_matches('/');
    let is_match = |&offset: &usize| {
        let before = &value[..offset];
        let after = &value[offset + mount_path.len()..];
        let starts_path = before.ends_with(['"', '=', ',']) || before.ends_with("://");
        starts_path && after.starts_with(['/', '"', ','])
    };
    value.match_indices(mount_path).map(|(offset, _)| offset).filter(is_match).collect()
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

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// Converts a pod with the volumes `a` and `b`. Each mount is a volume name and a path.
    fn convert(mounts: &[(&str, &str)], options: &mut [Row]) -> Vec<Row> {
        let mounts: Value =
            mounts.iter().map(|(name, path)| json!({ "name": name, "mountPath": path })).collect();
        let pod = json!({ "spec": { "volumes": [{ "name": "a" }, { "name": "b" }] } });
        volume_rows(&json!({ "volumeMounts": mounts }), &pod, options)
    }

    #[test]
    fn volume_with_two_mounts_is_listed_once() {
        let mut options = [
            row("auth-token", r#""jwt,pub-key=/public.pem,priv-key=/private/key.pem""#, ""),
            row("log-outputs", r#""stderr,file:///logs/etcd.log""#, ""),
        ];
        let rows = convert(&[("a", "/public.pem"), ("b", "/logs"), ("a", "/private/")], &mut options);
        assert_eq!(rows[0].value, to_inline_toml(&json!([{ "name": "a" }, { "name": "b" }])));
        assert_eq!(rows[1].value.matches("mountPath").count(), 3);
    }

    #[test]
    fn mount_is_dropped_if_its_path_is_only_a_substring_of_a_path_in_an_option() {
        let mut options = [row("auth-token", r#""jwt,priv-key=/database/keys/key.pem""#, "")];
        assert!(convert(&[("a", "/data"), ("b", "/keys")], &mut options).is_empty());
    }

    #[test]
    fn moving_a_mount_rewrites_exactly_the_paths_inside_it() {
        let mut options = [row("log-outputs", r#""/var/lib/etcd-logs/a,/var/lib/etcd/b""#, "")];
        convert(&[("a", "/var/lib/etcd")], &mut options);
        assert_eq!(options[0].value, r#""/var/lib/etcd-logs/a,/inherited/var/lib/etcd/b""#);
    }
}
