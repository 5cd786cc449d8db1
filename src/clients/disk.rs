//! Atomic file writes.

use std::{
    fs::{self, Permissions},
    io::{self, Write as _},
    os::unix::fs::PermissionsExt as _,
    path::Path,
};

/// Who may read a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Readers {
    /// Only the file's owner.
    Owner,
    /// Everyone. Use this for files that contain no secrets and belong in a repository.
    All,
    /// Whoever the umask allows, as for any new file.
    Umask,
}

/// Atomically creates or replaces a file, by syncing a temporary file and renaming it.
pub fn write_atomically(path: &Path, text: &str, readers: Readers) -> io::Result<()> {
    let dir = path.parent().filter(|dir| *dir != Path::new("")).unwrap_or(Path::new("."));
    let mode = if readers == Readers::Umask { 0o666 } else { 0o600 };
    let mut file = tempfile::Builder::new()
        .prefix(".etcdctl-stack-")
        .permissions(Permissions::from_mode(mode))
        .tempfile_in(dir)?;
    file.write_all(text.as_bytes())?;
    // The umask only applies when a file is created.
    if readers == Readers::All {
        file.as_file().set_permissions(Permissions::from_mode(0o644))?;
    }
    file.as_file().sync_all()?;
    file.persist(path)?;
    Ok(())
}

/// Creates any missing parent folders of `path`.
pub fn create_parent_dirs(path: &Path) -> io::Result<()> {
    path.parent().map_or(Ok(()), fs::create_dir_all)
}
