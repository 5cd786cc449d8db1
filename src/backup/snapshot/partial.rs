//! The hidden temporary file that holds a snapshot while it is being written. Only its owner can read it.

use std::{
    fs::{self, DirBuilder, File},
    io,
    os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _},
    path::Path,
};

use tempfile::NamedTempFile;

use super::{Error, bolt::Database};
use crate::{
    clients::disk::{self, Readers},
    value::quantity::Quantity,
};

const SUFFIX: &str = ".partial";

/// Creates a temporary file next to `path`, and any missing directories. The file is locked while it is open.
pub fn open(path: &Path) -> io::Result<NamedTempFile> {
    let dir = parent_dir(path);
    create_private_dir(dir)?;
    delete_abandoned_partial_files(dir);
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let mut private = File::options();
    private.read(true).write(true).create_new(true).mode(0o600);
    let prefix = format!(".{name}.");
    let file =
        tempfile::Builder::new().prefix(&prefix).suffix(SUFFIX).make_in(dir, |path| private.open(path))?;
    // If the file system does not support locks, `delete_abandoned_partial_files` cannot lock the file either and
    // leaves it alone.
    let _unsupported = file.as_file().try_lock();
    Ok(file)
}

/// Creates a file without a name on the disk of `dir`, and any missing directories.
pub fn open_unnamed(dir: &Path) -> io::Result<File> {
    create_private_dir(dir)?;
    delete_abandoned_partial_files(dir);
    tempfile::tempfile_in(dir)
}

/// Creates a directory and its missing parents, which only their owner can read.
pub fn create_private_dir(dir: &Path) -> io::Result<()> {
    let missing: Vec<&Path> = dir.ancestors().take_while(|dir| !dir.exists()).collect();
    DirBuilder::new().recursive(true).mode(0o700).create(dir)?;
    missing.into_iter().try_for_each(|created| sync_dir(parent_dir(created)))
}

/// Checks that the disk has room for the database that starts with these bytes. The first page records the
/// database's size, so we can fail before a download or an archive fills the disk.
pub fn require_free_space(file: &File, start: &[u8]) -> io::Result<()> {
    match Database::declared_size(start).zip(free_bytes(file)) {
        Some((size, free)) if size > free => {
            let needs = Quantity::in_mebibytes(size);
            let free = Quantity::in_whole_mebibytes(free);
            let why = format!("no space left for the snapshot: it needs {needs}, but only {free} is free");
            Err(io::Error::new(io::ErrorKind::StorageFull, why))
        }
        _ => Ok(()),
    }
}

/// Returns how many bytes a new snapshot in `dir` could take up, or `None` if that is unknown. Like saving a
/// snapshot, this first deletes abandoned temporary files.
pub fn room_in(dir: &Path) -> Option<u64> {
    delete_abandoned_partial_files(dir);
    free_bytes(&File::open(dir).ok()?)
}

fn free_bytes(file: &File) -> Option<u64> {
    // Some FUSE file systems report a size of zero.
    let disk = rustix::fs::fstatvfs(file).ok().filter(|disk| disk.f_blocks > 0)?;
    Some(disk.f_bavail.saturating_mul(disk.f_frsize))
}

/// Deletes the temporary files that killed processes left behind. These files can take up gigabytes. Empty files are
/// skipped, because a running process might be about to lock them.
fn delete_abandoned_partial_files(dir: &Path) {
    for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
        let name = entry.file_name();
        let is_partial = name
            .to_str()
            .is_some_and(|name| name.starts_with('.') && name.contains(".db.") && name.ends_with(SUFFIX));
        let has_data = || entry.metadata().is_ok_and(|found| found.is_file() && found.len() > 0);
        if is_partial && has_data() && File::open(entry.path()).is_ok_and(|file| file.try_lock().is_ok()) {
            drop(fs::remove_file(entry.path()));
        }
    }
}

/// Renames the temporary file to `path` and syncs the directory. Never overwrites an existing file.
pub fn rename_and_sync(partial: NamedTempFile, path: &Path) -> Result<(), Error> {
    let dir_error = |reason| Error::from_failed_write(path, reason);
    partial.persist_noclobber(path).map_err(|failed| match failed.error {
        error if error.kind() == io::ErrorKind::AlreadyExists => Error::Exists(path.to_owned()),
        error => dir_error(error),
    })?;
    sync_dir(parent_dir(path)).map_err(|error| {
        drop(fs::remove_file(path));
        dir_error(error)
    })
}

/// Like [`rename_and_sync`], but replaces an existing file.
pub fn replace_with(partial: NamedTempFile, path: &Path) -> io::Result<()> {
    partial.persist(path)?;
    sync_dir(parent_dir(path))
}

/// Creates or replaces a small file beside the snapshots. A crash or a full disk leaves the old contents intact.
pub fn replace(path: &Path, text: &str) -> io::Result<()> {
    disk::write_atomically(path, text, Readers::Umask)?;
    sync_dir(parent_dir(path))
}

/// Returns the parent of an absolute path, or the path itself if it is the root.
pub fn parent_dir(path: &Path) -> &Path {
    path.parent().unwrap_or(path)
}

fn sync_dir(dir: &Path) -> io::Result<()> {
    File::open(dir)?.sync_all()
}

#[cfg(test)]
mod tests {
    use std::io::Write as _;

    use super::*;

    #[test]
    fn replacing_a_file_never_modifies_the_old_file() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("choice.json");
        replace(&path, "old").unwrap();
        let old = File::open(&path).unwrap();
        replace(&path, "new").unwrap();
        assert_eq!(io::read_to_string(old).unwrap(), "old");
        assert_eq!(fs::read_to_string(&path).unwrap(), "new");
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1);
    }

    #[test]
    fn free_space_check_uses_the_size_in_the_meta_page() {
        let first_page = |pages: u64| {
            let mut bytes = vec![0; 512];
            for (at, number) in [(16, super::super::bolt::MAGIC), (24, 4096), (56, pages)] {
                bytes[at..at + 8].copy_from_slice(&number.to_le_bytes());
            }
            bytes
        };
        let file = tempfile::tempfile().unwrap();
        assert!(
            require_free_space(&file, &first_page(2)).is_ok()
                && require_free_space(&file, b"no database").is_ok()
        );
        assert_eq!(
            require_free_space(&file, &first_page(1 << 40)).unwrap_err().kind(),
            io::ErrorKind::StorageFull
        );
    }

    #[test]
    fn open_deletes_only_unlocked_partial_snapshots() {
        let dir = tempfile::tempdir().unwrap();
        let [left, other] = [".a.db.Xy12ab.partial", ".notes.partial"].map(|name| dir.path().join(name));
        let mut running = open(&dir.path().join("b.db")).unwrap();
        running.write_all(b"half").unwrap();
        for file in [&left, &other] {
            fs::write(file, "half").unwrap();
        }
        open(&dir.path().join("c.db")).unwrap();
        assert_eq!([left.exists(), other.exists(), running.path().exists()], [false, true, true]);
    }
}
