//! Finds the data directory of a running etcd.
//!
//! The options are not always enough. Without `--data-dir`, etcd uses `NAME.etcd`, and a relative path depends on a
//! working directory that the image or a script may have chosen.
//! <https://etcd.io/docs/v3.6/op-guide/configuration/#member>

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

use serde_json::{Value, json};

use crate::value::{
    data_directory::split_checked_path,
    object::items,
    options::{is_under_mount, runs_etcd_directly},
};

/// The path of the database file within the data directory.
const DATABASE: &str = "/member/snap/db";

/// Returns the data directory. A relative path stays relative if the working directory is unknown or the path
/// contains `..`.
///
/// `links` holds the `ls -l` output for the process's working directory and open files, followed by its mount
/// table. It is empty if no shell was available. `etcd` is the container's spec.
pub fn of(options: &BTreeMap<String, String>, links: &str, etcd: &Value) -> String {
    let targets = || links.lines().filter_map(|line| line.split_once(" -> "));
    if let Some(data_dir) = targets().find_map(|(_, target)| target.strip_suffix(DATABASE)) {
        return translate_to_mount_path(data_dir, links, etcd).unwrap_or_else(|| data_dir.to_owned());
    }
    let name = options.get("name").map_or("default", String::as_str);
    let path = options.get("data-dir").cloned().unwrap_or_else(|| format!("{name}.etcd"));
    // A member of a released stack may still run with the path that it first started with.
    if let Some((mount, data_dir)) = split_checked_path(&path) {
        return format!("{mount}{data_dir}");
    }
    let listed = targets().find(|(link, _)| link.ends_with("/cwd")).map(|(_, target)| target);
    // `workingDir` is only reliable without a start script, which may have changed directory.
    let declared = if runs_etcd_directly(etcd) { etcd["workingDir"].as_str() } else { None };
    match listed.or(declared) {
        Some(working) if !path.starts_with('/') && !path.contains("..") => {
            let parts = working.split('/').chain(path.split('/')).filter(|part| !["", "."].contains(part));
            parts.map(|part| format!("/{part}")).collect()
        }
        _ => path,
    }
}

/// Translates a path that the kernel reports into the equivalent path under one of the container's `mountPath`s.
///
/// The kernel resolves symbolic links, so its path differs if the `mountPath` contains a link. `/var/run/etcd` does
/// in most images. Returns `None` unless exactly one such mount matches.
fn translate_to_mount_path(data_dir: &str, links: &str, etcd: &Value) -> Option<String> {
    let mounted: Vec<&Path> =
        links.lines().filter(|line| !line.contains(" -> ")).filter_map(mount_point).collect();
    let declared: Vec<&Path> =
        items(&etcd["volumeMounts"]).filter_map(|mount| mount["mountPath"].as_str()).map(Path::new).collect();
    let data_dir = Path::new(data_dir);
    let innermost = data_dir.ancestors().find(|path| mounted.contains(path))?;
    let is_symlinked_mount =
        |path: &&Path| !mounted.contains(path) && path.file_name() == innermost.file_name();
    let [linked] = declared.iter().copied().filter(is_symlinked_mount).collect::<Vec<_>>()[..] else {
        return None;
    };
    let path: PathBuf =
        linked.components().chain(data_dir.strip_prefix(innermost).ok()?.components()).collect();
    (!declared.contains(&innermost)).then(|| path.display().to_string())
}

/// Returns the mount point in a line of `/proc/PID/mounts`.
fn mount_point(line: &str) -> Option<&Path> {
    line.split(' ').nth(1).map(Path::new)
}

/// Returns the container's volume mounts that contain `path`.
pub fn mounts_containing(etcd: &Value, path: &str) -> Vec<Value> {
    let location_fields = |mount: &Value| {
        let fields = ["name", "mountPath", "subPath", "subPathExpr"].into_iter();
        json!(fields.filter_map(|field| Some((field, mount.get(field)?))).collect::<BTreeMap<_, _>>())
    };
    items(&etcd["volumeMounts"]).filter(|mount| is_under_mount(path, mount)).map(location_fields).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn data_directory_comes_from_the_open_database_file_or_else_from_the_options() {
        let open = "lrwx------ 1 0 0 64 Jan  1 10:00 9 -> /real place/member/snap/db\n";
        let working = "lrwxrwxrwx 1 0 0 0 Jan  1 10:00 /proc/1/cwd -> /\n";
        let direct = json!({ "command": ["etcd"], "workingDir": "/data/" });
        let script = json!({ "command": ["sh"], "workingDir": "/data" });
        for (option, links, etcd, expected) in [
            (("data-dir", "/link"), open, &script, "/real place"),
            (("data-dir", "/db"), working, &direct, "/db"),
            (("name", "kv-0"), working, &direct, "/kv-0.etcd"),
            (("name", "kv-0"), "", &direct, "/data/kv-0.etcd"),
            (("data-dir", "./db"), "", &direct, "/data/db"),
            (("data-dir", "../db"), "", &direct, "../db"),
            (("data-dir", "/db/data/member/snap/db/../../../../data.a.b"), "", &direct, "/db/data.a.b"),
            (("cors", "*"), "", &script, "default.etcd"),
        ] {
            let options = [(option.0.to_owned(), option.1.to_owned())].into();
            assert_eq!(of(&options, links, etcd), expected, "{option:?}");
        }
    }

    #[test]
    fn data_path_is_mapped_to_a_volume_mount_only_if_the_mount_path_is_a_symlink() {
        let etcd = json!({ "volumeMounts": [{ "name": "data", "mountPath": "/var/run/etcd" }] });
        for (mounted, expected) in
            [("/run/etcd", "/var/run/etcd/a.etcd"), ("/var/run/etcd", "/run/etcd/a.etcd")]
        {
            let links = format!(
                "lrwx------ 1 0 0 64 Jan  1 10:00 9 -> /run/etcd/a.etcd/member/snap/db\n\
                 overlay / overlay rw 0 0\n/dev/sdb {mounted} ext4 rw 0 0\n"
            );
            assert_eq!(of(&BTreeMap::new(), &links, &etcd), expected);
        }
    }
}
