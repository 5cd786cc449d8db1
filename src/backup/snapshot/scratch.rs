//! The private directory for plain snapshots that must not outlive this process.
//!
//! A stack with `backup.encrypt_to` still needs plain files on this machine, to upload, read or restore them. They go
//! into a hidden directory inside the snapshot directory, whose disk the user has chosen for such files. The directory
//! belongs to the process, because one command plans several times and must not download a snapshot each time.
//!
//! | How the process ends | What deletes the directory |
//! |---|---|
//! | It exits. | [`delete_all`] |
//! | It is killed. | A shell that waits for the process to end |
//! | That shell is missing or is killed too, or the power fails. | [`delete_abandoned`], in a later command |

use std::{
    collections::BTreeMap,
    fs::{self, File, Permissions},
    io,
    os::unix::{fs::PermissionsExt as _, process::CommandExt as _},
    path::{self, Path, PathBuf},
    process::{Child, Command, Stdio},
    sync::{Mutex, MutexGuard, PoisonError},
};

use tempfile::TempDir;

use super::{Error, partial};
use crate::value::snapshot_name::plain;

const PREFIX: &str = ".etcdctl-stack-scratch-";

/// Deletes the directory `$1` once standard input is closed, which the kernel does however this process ends.
const DELETE_AT_END_OF_INPUT: &str = r#"trap '' HUP INT TERM; read -r line; rm -rf -- "$1""#;

/// This process's scratch directories, by the snapshot directory that contains each.
static DIRECTORIES: Mutex<BTreeMap<PathBuf, Scratch>> = Mutex::new(BTreeMap::new());

/// Returns the absolute path of this process's scratch directory in `dir`, and creates both if necessary.
pub(crate) fn directory_in(dir: &Path) -> Result<PathBuf, Error> {
    let dir_error = |reason| Error::Directory { dir: dir.to_owned(), reason };
    let dir = path::absolute(dir).map_err(dir_error)?;
    let mut directories = directories();
    if let Some(scratch) = directories.get(&dir) {
        return Ok(scratch.directory.path().to_owned());
    }
    let scratch = Scratch::create(&dir).map_err(dir_error)?;
    let path = scratch.directory.path().to_owned();
    directories.insert(dir, scratch);
    Ok(path)
}

/// Returns this process's plain copy of a snapshot, if it has one. `snapshot` is a path or an address.
pub(crate) fn copy_of(snapshot: &Path) -> Option<PathBuf> {
    let name = plain(snapshot.file_name()?.to_str()?);
    directories().values().map(|scratch| scratch.directory.path().join(name)).find(|copy| copy.is_file())
}

/// Deletes this process's scratch directories.
pub(crate) fn delete_all() {
    directories().clear();
}

/// Deletes the scratch directories in `dir` whose processes have ended. Empty directories are skipped, because a
/// running process might be about to lock them.
pub(crate) fn delete_abandoned(dir: &Path) {
    for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
        let path = entry.path();
        let is_scratch = entry.file_name().to_string_lossy().starts_with(PREFIX);
        let has_files = || fs::read_dir(&path).is_ok_and(|mut files| files.next().is_some());
        if is_scratch && has_files() && File::open(&path).is_ok_and(|directory| directory.try_lock().is_ok())
        {
            drop(fs::remove_dir_all(path));
        }
    }
}

fn directories() -> MutexGuard<'static, BTreeMap<PathBuf, Scratch>> {
    DIRECTORIES.lock().unwrap_or_else(PoisonError::into_inner)
}

struct Scratch {
    directory: TempDir,
    /// Tells other processes that the directory is in use.
    _lock: File,
    /// `None` if there is no shell, as in this tool's image.
    cleaner: Option<Child>,
}

impl Scratch {
    fn create(dir: &Path) -> io::Result<Self> {
        partial::create_private_dir(dir)?;
        delete_abandoned(dir);
        let private = Permissions::from_mode(0o700);
        let directory = tempfile::Builder::new().prefix(PREFIX).permissions(private).tempdir_in(dir)?;
        let lock = File::open(directory.path())?;
        // If the file system does not support locks, `delete_abandoned` cannot lock the directory either.
        let _unsupported = lock.try_lock();
        let cleaner = start_cleaner(directory.path()).ok();
        Ok(Scratch { directory, _lock: lock, cleaner })
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        // `wait` first closes the shell's standard input.
        if let Some(cleaner) = &mut self.cleaner {
            drop(cleaner.wait());
        }
    }
}

/// Starts the shell in a process group of its own, so that it survives a signal to this process's group.
fn start_cleaner(directory: &Path) -> io::Result<Child> {
    let mut shell = Command::new("/bin/sh");
    shell.args(["-c", DELETE_AT_END_OF_INPUT, "sh"]).arg(directory).process_group(0);
    shell.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null()).spawn()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn directory_is_private_and_is_deleted_once_its_process_is_gone() {
        let dir = tempfile::tempdir().unwrap();
        let mut scratch = Scratch::create(&dir.path().join("new")).unwrap();
        let path = scratch.directory.path().to_owned();
        fs::write(path.join("a.db"), "data").unwrap();
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o700);

        // All that the shell sees of a kill is the end of its input.
        scratch.cleaner.take().unwrap().wait().unwrap();
        assert!(!path.exists());
    }

    #[test]
    fn only_the_directories_of_ended_processes_are_deleted_later() {
        let dir = tempfile::tempdir().unwrap();
        let running = Scratch::create(dir.path()).unwrap();
        let abandoned = dir.path().join(format!("{PREFIX}old"));
        let all = [running.directory.path().to_owned(), abandoned, dir.path().join("moved")];
        for directory in &all {
            fs::create_dir_all(directory).unwrap();
            fs::write(directory.join("a.db"), "data").unwrap();
        }
        delete_abandoned(dir.path());
        assert_eq!(all.map(|directory| directory.exists()), [true, false, true]);
    }
}
