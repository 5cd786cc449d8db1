//! The files that say which install saved a snapshot.
//!
//! The snapshot `NAME.db` is marked by the file `NAME.install.v1.ID`. The mark is in the file's name, so one listing
//! shows the marks of all snapshots. Earlier releases ignore these files.

use std::{collections::BTreeMap, fs, path::Path};

use super::{Error, partial::parent_folder};
use crate::value::{
    install::{Install, InstallMark},
    snapshot_name::stem,
};

/// The contents of a mark's file. Some servers treat an empty object as a directory.
pub(crate) const CONTENTS: &[u8] = b"{}";

/// Returns the name of the file that marks a snapshot. `snapshot` may include a directory.
pub(crate) fn file_name(snapshot: &str, mark: &InstallMark) -> String {
    format!("{}.{mark}", stem(snapshot))
}

/// Returns the mark for a new snapshot with this name, or `None` if the install's ID is unknown.
pub(crate) fn for_new_snapshot(snapshot: &str, install: &Install) -> Option<InstallMark> {
    let cluster_id = snapshot.rsplit('-').nth(2)?;
    install.mark(cluster_id.parse().ok()?)
}

/// Finds a snapshot's marks among the files of its location.
pub(super) fn find(snapshot: &str, files: &BTreeMap<String, u64>) -> Vec<InstallMark> {
    let prefix = format!("{}.", stem(snapshot));
    let extensions = files.range(prefix.clone()..).map_while(|(name, _)| name.strip_prefix(&prefix));
    extensions.filter_map(InstallMark::parse).collect()
}

/// Marks a new local snapshot. Does nothing if the install's ID is unknown.
pub(crate) fn record(file: &Path, install: &Install) -> Result<(), Error> {
    let path = file.to_string_lossy();
    let Some(mark) = for_new_snapshot(&path, install) else { return Ok(()) };
    fs::write(file_name(&path, &mark), CONTENTS)
        .map_err(|reason| Error::Folder { folder: parent_folder(file).to_owned(), reason })
}
