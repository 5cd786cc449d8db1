//! The folder for snapshots: `--snapshot-dir`, or else a variable, or else one below the user's state.

use std::{
    env,
    ffi::OsString,
    path::{Path, PathBuf},
};

use crate::backup::route::FolderFrom;

/// The variable that names the folder for a whole pipeline.
pub const VARIABLE: &str = "ESTACK_SNAPSHOT_DIR";

/// What the chart's Jobs, which have no home, mount for a snapshot on its way to the bucket.
const IN_JOBS: &str = "/var/spool/etcdctl-stack";

/// The folder that was given, by flag or variable, or else the default one.
pub fn folder(given: Option<&Path>) -> Option<PathBuf> {
    given.map(Path::to_owned).or_else(in_variable).or_else(default_folder)
}

/// Who has chosen that folder.
pub fn folder_from(given: Option<&Path>) -> FolderFrom {
    match (given, in_variable()) {
        (Some(_), _) => FolderFrom::Argument,
        (None, Some(_)) => FolderFrom::Variable,
        (None, None) => FolderFrom::Default,
    }
}

fn in_variable() -> Option<PathBuf> {
    env::var_os(VARIABLE).filter(|folder| !folder.is_empty()).map(PathBuf::from)
}

/// The folder below the user's state: `$XDG_STATE_HOME`, else `~/.local/state`.
/// None where there is no home.
fn default_folder() -> Option<PathBuf> {
    let in_job = Some(PathBuf::from(IN_JOBS)).filter(|folder| folder.is_dir());
    in_job.or_else(|| below(env::var_os("XDG_STATE_HOME"), env::home_dir()))
}

/// A relative path counts as none, and so does an empty one.
/// <https://specifications.freedesktop.org/basedir-spec/latest/>
fn below(state: Option<OsString>, home: Option<PathBuf>) -> Option<PathBuf> {
    let absolute = |path: &PathBuf| path.is_absolute();
    let state = state.map(PathBuf::from).filter(absolute);
    let state = state.or_else(|| Some(home.filter(absolute)?.join(".local/state")))?;
    Some(state.join("etcdctl-stack/snapshots"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_relative_state_folder_is_ignored() {
        let folder = |state: Option<&str>, home: Option<&str>| {
            let folder = below(state.map(OsString::from), home.map(PathBuf::from));
            folder.map(|folder| folder.display().to_string())
        };
        let home = Some("/home/ann/.local/state/etcdctl-stack/snapshots".to_owned());
        let table = [
            (folder(Some("/state"), Some("/home/ann")), Some("/state/etcdctl-stack/snapshots".to_owned())),
            (folder(None, Some("/home/ann")), home.clone()),
            (folder(Some(""), Some("/home/ann")), home.clone()),
            (folder(Some("state"), Some("/home/ann")), home),
            (folder(None, None), None),
            (folder(Some("state"), Some("")), None),
        ];
        for (is, wanted) in table {
            assert_eq!(is, wanted);
        }
    }
}
