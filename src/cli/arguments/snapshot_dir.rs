//! Chooses the local directory for snapshots: `--snapshot-dir`, then `ESTACK_SNAPSHOT_DIR`, then a default.

use crate::value::route::SnapshotDirOrigin;
use std::{
    env,
    ffi::OsString,
    path::{Path, PathBuf},
};

/// The environment variable that sets the snapshot directory.
pub const VARIABLE: &str = "ESTACK_SNAPSHOT_DIR";

/// Where the Helm chart's Jobs keep a snapshot until it is uploaded. The Jobs have no home directory.
const CHART_SPOOL_DIR: &str = "/var/spool/etcdctl-stack";

/// Returns the snapshot directory. `given` is the value of `--snapshot-dir`.
pub fn choose_snapshot_dir(given: Option<&Path>) -> Option<PathBuf> {
    given.map(Path::to_owned).or_else(dir_in_environment).or_else(default_dir)
}

/// Returns whether the snapshot directory comes from the flag, the environment or the default.
pub fn snapshot_dir_origin(given: Option<&Path>) -> SnapshotDirOrigin {
    match (given, dir_in_environment()) {
        (Some(_), _) => SnapshotDirOrigin::Argument,
        (None, Some(_)) => SnapshotDirOrigin::Variable,
        (None, None) => SnapshotDirOrigin::Default,
    }
}

fn dir_in_environment() -> Option<PathBuf> {
    env::var_os(VARIABLE).filter(|dir| !dir.is_empty()).map(PathBuf::from)
}

/// Returns the chart's spool directory if it exists, and otherwise a directory under the user's state directory.
fn default_dir() -> Option<PathBuf> {
    let in_job = Some(PathBuf::from(CHART_SPOOL_DIR)).filter(|dir| dir.is_dir());
    in_job.or_else(|| dir_in_state_home(env::var_os("XDG_STATE_HOME"), env::home_dir()))
}

/// Returns a directory under `$XDG_STATE_HOME` or `~/.local/state`. Ignores relative and empty paths, as the XDG
/// specification requires: <https://specifications.freedesktop.org/basedir-spec/latest/>
fn dir_in_state_home(state: Option<OsString>, home: Option<PathBuf>) -> Option<PathBuf> {
    let absolute = |path: &PathBuf| path.is_absolute();
    let state = state.map(PathBuf::from).filter(absolute);
    let state = state.or_else(|| Some(home.filter(absolute)?.join(".local/state")))?;
    Some(state.join("etcdctl-stack/snapshots"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn relative_xdg_state_home_is_ignored() {
        let dir = |state: Option<&str>, home: Option<&str>| {
            let dir = dir_in_state_home(state.map(OsString::from), home.map(PathBuf::from));
            dir.map(|dir| dir.display().to_string())
        };
        let home = Some("/home/ann/.local/state/etcdctl-stack/snapshots".to_owned());
        let table = [
            (dir(Some("/state"), Some("/home/ann")), Some("/state/etcdctl-stack/snapshots".to_owned())),
            (dir(None, Some("/home/ann")), home.clone()),
            (dir(Some(""), Some("/home/ann")), home.clone()),
            (dir(Some("state"), Some("/home/ann")), home),
            (dir(None, None), None),
            (dir(Some("state"), Some("")), None),
        ];
        for (actual, expected) in table {
            assert_eq!(actual, expected);
        }
    }
}
