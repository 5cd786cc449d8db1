//! Works out whether a snapshot directory outlasts this run.

use std::{env, path::Path};

use crate::{
    cli::{is_automated, non_empty_env},
    clients::input,
    plan::destination::Lifetime,
    value::{limit, route::SnapshotDirOrigin},
};

/// The variables of well-known CI systems that do not always set `CI`: Azure Pipelines, Jenkins, TeamCity, Bamboo,
/// AWS CodeBuild, GoCD and Argo Workflows.
const CI_VARIABLES: [&str; 7] = [
    "TF_BUILD",
    "JENKINS_URL",
    "TEAMCITY_VERSION",
    "bamboo_buildKey",
    "CODEBUILD_BUILD_ID",
    "GO_PIPELINE_NAME",
    "ARGO_NODE_ID",
];

/// The files that Docker and Podman put into a container.
const CONTAINER_MARKERS: [&str; 2] = ["/.dockerenv", "/run/.containerenv"];

/// Returns how long `dir` lasts. A user who names a directory is trusted to know that it outlasts a runner or a
/// container.
pub fn lifetime_of(dir: &Path, from: SnapshotDirOrigin) -> Lifetime {
    let is_default = from == SnapshotDirOrigin::Default;
    if is_default && (is_automated() || CI_VARIABLES.into_iter().find_map(non_empty_env).is_some()) {
        Lifetime::CiRunner
    } else if dir.starts_with(env::temp_dir()) {
        Lifetime::Temporary
    } else if is_default && is_deleted_with_container(dir) {
        Lifetime::Container
    } else {
        Lifetime::Persistent
    }
}

/// A volume that is mounted into a Docker container outlasts it. A volume in a Kubernetes pod is often an `emptyDir`.
fn is_deleted_with_container(dir: &Path) -> bool {
    let is_on_volume = || {
        input::file("/proc/self/mounts", limit::SYSTEM_FILE)
            .is_ok_and(|mounts| is_below_mount(dir, &String::from_utf8_lossy(&mounts)))
    };
    non_empty_env("KUBERNETES_SERVICE_HOST").is_some()
        || CONTAINER_MARKERS.iter().any(|marker| Path::new(marker).exists()) && !is_on_volume()
}

/// Whether `dir` is on a file system other than the root, and not in memory. `mounts` has the format of `fstab`.
fn is_below_mount(dir: &Path, mounts: &str) -> bool {
    let mounts = mounts.lines().filter_map(|line| {
        let mut fields = line.split(' ').skip(1);
        fields.next().zip(fields.next())
    });
    let innermost = mounts.filter(|(point, _)| dir.starts_with(point)).max_by_key(|(point, _)| point.len());
    innermost.is_some_and(|(point, kind)| point != "/" && kind != "tmpfs")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_directory_on_a_mounted_disk_outlasts_a_container() {
        let mounts =
            "overlay / overlay rw 0 0\n/dev/sda /home/me ext4 rw 0 0\ntmpfs /home/me/run tmpfs rw 0 0\n";
        let lasts = ["/home/me/.local", "/home/meg/.local", "/home/me/run/a"]
            .map(|dir| is_below_mount(Path::new(dir), mounts));
        assert_eq!(lasts, [true, false, false]);
    }
}
