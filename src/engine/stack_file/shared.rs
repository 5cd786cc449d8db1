//! Finds the shared files of a stack file on disk.
//!
//! These paths may come from a pull request, and error messages quote the files' contents. A path must
//! therefore stay inside the repository and contain no symbolic links.

use std::{
    fs,
    io::{self, ErrorKind},
    path::{Component, Path, PathBuf},
};

use super::parent_directory;
use crate::{
    clients::input,
    stack::{Shared, Unusable},
    value::limit,
};

/// Reads the shared file at `path`, which `stack_file` extends.
pub(crate) fn read(stack_file: &Path, path: &str) -> Result<Shared, Unusable> {
    let (name, found) = resolve_path(stack_file, path)?;
    let text = input::text(found, limit::STACK_FILE).map_err(|error| unreadable_file_error(&name, &error))?;
    let shared = Shared { name, text };
    // A failed shell redirect or a bad merge can leave an empty file. Accepting it would reset every stack to
    // the defaults.
    if shared.is_empty() {
        let help = "restore the file's contents, or remove it from `extends`";
        return Err(Unusable::new(&format!("`{}` sets no key", shared.name), help));
    }
    Ok(shared)
}

/// Returns the shared file's display name and absolute path.
fn resolve_path(stack_file: &Path, path: &str) -> Result<(String, PathBuf), Unusable> {
    let name = normalized(&parent_directory(stack_file).join(path)).display().to_string();
    let unreadable = |error: io::Error| unreadable_file_error(&name, &error);
    let dir = fs::canonicalize(parent_directory(stack_file)).map_err(unreadable)?;
    let found = normalized(&dir.join(path));
    let (root, outside) = allowed_root(&dir);
    if !found.starts_with(&root) {
        return Err(outside);
    }
    for part in found.ancestors().take_while(|part| *part != root) {
        let kind = fs::symlink_metadata(part).map_err(unreadable)?.file_type();
        if kind.is_symlink() || part == found && !kind.is_file() {
            let why =
                if kind.is_symlink() { "its path has a symbolic link" } else { "it is not a regular file" };
            return Err(Unusable::new(why, "use the direct path to a regular file"));
        }
    }
    Ok((name, found))
}

/// Returns the directory that must contain all shared files, and the error to report for a file outside it.
fn allowed_root(dir: &Path) -> (PathBuf, Unusable) {
    if let Some(repository) = dir.ancestors().find(|above| above.join(".git").exists()) {
        let outside = Unusable::new("it is outside the repository", "move it into the repository");
        return (repository.to_owned(), outside);
    }
    let here = fs::canonicalize(".").ok().filter(|here| dir.starts_with(here));
    let help =
        "if the files are not in a Git repository, run the command in a folder that contains both files";
    (here.unwrap_or_else(|| dir.to_owned()), Unusable::new("it is outside the current folder", help))
}

fn unreadable_file_error(name: &str, error: &io::Error) -> Unusable {
    let (why, help) = match error.kind() {
        ErrorKind::NotFound => {
            ("does not exist".to_owned(), "the path is relative to the folder that contains this file")
        }
        ErrorKind::InvalidData => (format!("cannot be read: {error}"), "save it as UTF-8 text"),
        _ => (format!("cannot be read: {error}"), "check that this is the right file"),
    };
    Unusable::new(&format!("`{name}` {why}"), help)
}

/// Removes `.` and resolves `..` lexically, so that a shared file has the same name in every stack. Leading
/// `..` components are kept.
pub(crate) fn normalized(path: &Path) -> PathBuf {
    let mut plain = PathBuf::new();
    for part in path.components() {
        match (part, plain.components().next_back()) {
            (Component::CurDir, _) | (Component::ParentDir, Some(Component::RootDir)) => {}
            (Component::ParentDir, Some(Component::Normal(_))) => drop(plain.pop()),
            _ => plain.push(part),
        }
    }
    plain
}
