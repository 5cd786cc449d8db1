//! Expands the files and folders on the command line into a list of files.

use std::{
    collections::BTreeSet,
    fs, io,
    path::{Path, PathBuf},
};

use crate::{
    cli::{arguments::Depth, exit::Exit, terminal::output::Output},
    engine::stack_file::{is_shared_file, is_stack_file},
    value::{command::Command, message::message},
};

/// A file, and where it was found.
#[derive(Clone, Debug)]
pub struct Found {
    /// The file's path.
    pub path: PathBuf,
    /// The file's subfolder, relative to the folder on the command line. May be empty. Saved plans and recordings
    /// use the same subfolder.
    pub below: PathBuf,
}

impl Found {
    /// Wraps a file that was named directly on the command line.
    pub fn from_argument(path: &Path) -> Self {
        Found { path: path.to_owned(), below: PathBuf::new() }
    }

    /// Returns the file's name as it appears in messages and plans.
    pub fn name(&self) -> String {
        self.path.display().to_string()
    }
}

/// The kind of files to collect from a folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Stack files.
    Stacks,
    /// Stack files. An empty or missing folder is accepted, because its last stack file may have been deleted.
    Remaining,
    /// Saved plans.
    Plans,
    /// Stack files, or saved plans if there is no stack file.
    Either,
}

/// Returns the file if the user named exactly one. Returns `None` for a folder, even if it contains a single file,
/// so that the shape of the JSON output does not depend on the folder's contents.
pub fn single_named_file<'a>(found: &'a [Found], named: &[PathBuf]) -> Option<&'a Found> {
    found.first().filter(|first| found.len() == 1 && named == [first.path.clone()])
}

/// Returns true if `path` is a folder, or does not exist and ends with `/`.
pub fn is_dir_path(path: &Path) -> bool {
    path.is_dir() || is_missing_dir(path)
}

/// Returns true if `path` ends with `/` and does not exist.
pub fn is_missing_dir(path: &Path) -> bool {
    path.as_os_str().as_encoded_bytes().ends_with(b"/")
        && fs::metadata(path).is_err_and(|error| error.kind() == io::ErrorKind::NotFound)
}

/// Returns the error message for a missing folder.
pub fn missing_dir_message(dir: &Path) -> String {
    format!("folder `{}` does not exist", dir.display())
}

/// The help text for a missing folder.
pub const CHECK_THE_NAME: &str =
    "check the path. Git does not track empty folders, so they are missing from a checkout";

/// Lists the given files and the files in the given folders, without duplicates.
pub fn collect_files(
    named: &[PathBuf],
    kind: Kind,
    depth: Depth,
    output: &Output,
) -> Result<Vec<Found>, Exit> {
    // A missing folder fails immediately if it is the only path. Otherwise it is reported later, with the results
    // for the other paths.
    if let [only] = named
        && is_missing_dir(only)
    {
        return match kind {
            Kind::Remaining => Ok(Vec::new()),
            _ => Err(output.error(missing_dir_message(only), Some(CHECK_THE_NAME.into()))),
        };
    }
    let mut all = Vec::new();
    for path in named {
        // Skip shared files if there are several paths, because a glob such as `stacks/*.toml` matches them too.
        if path.is_dir() {
            all.extend(files_in_dir(path, kind, depth, output)?);
        } else if named.len() == 1 || !is_shared_file(path) {
            all.push(Found::from_argument(path));
        }
    }
    // If only shared files were named, keep the first one. Loading it then reports that it is not a stack file.
    if let Some(shared) = named.first().filter(|first| all.is_empty() && !first.is_dir()) {
        all.push(Found::from_argument(shared));
    }
    let mut seen = BTreeSet::new();
    // Canonicalise paths so that `a.toml` equals `./a.toml`. Missing files are compared by the path as typed.
    all.retain(|Found { path, .. }| seen.insert(fs::canonicalize(path).unwrap_or_else(|_| path.clone())));
    Ok(all)
}

fn files_in_dir(path: &Path, kind: Kind, depth: Depth, output: &Output) -> Result<Vec<Found>, Exit> {
    let unreadable = |(dir, error): (PathBuf, io::Error)| {
        output.error(format!("cannot read folder `{}`: {error}", dir.display()), None)
    };
    let found = filter_by_kind(list_entries(path, Path::new(""), depth).map_err(unreadable)?, kind);
    if !found.is_empty() {
        return Ok(found);
    }
    let deeper = list_entries(path, Path::new(""), Depth { recursive: true }).unwrap_or_default();
    let has_deeper = !filter_by_kind(deeper, kind).is_empty();
    let recursive = message!("add --recursive to include its subfolders");
    let (what, help) = match kind {
        Kind::Stacks | Kind::Remaining if has_deeper => ("stack files", recursive),
        Kind::Plans if has_deeper => ("saved plans", recursive),
        Kind::Either if has_deeper => ("stack files or saved plans", recursive),
        Kind::Remaining => return Ok(found),
        Kind::Stacks => ("stack files", message!("stack file names must end in `.toml`")),
        Kind::Plans | Kind::Either => (
            "saved plans",
            message!(
                "save a plan with {save}. The file name must end in `.json`",
                save = Command::tool("plan").syntax("--out PLAN")
            ),
        ),
    };
    Err(output.error(format!("folder `{}` contains no {what}", path.display()), Some(help)))
}

fn filter_by_kind(files: Vec<Found>, kind: Kind) -> Vec<Found> {
    let (stacks, mut plans): (Vec<_>, Vec<_>) = files.into_iter().partition(|file| is_stack_file(&file.path));
    plans.retain(|file| file.path.extension().is_some_and(|extension| extension == "json"));
    if kind == Kind::Plans || kind == Kind::Either && stacks.is_empty() { plans } else { stacks }
}

/// Lists a folder's entries in name order. The error includes the path of the unreadable folder.
fn list_entries(dir: &Path, below: &Path, depth: Depth) -> Result<Vec<Found>, (PathBuf, io::Error)> {
    let failed = |error| (dir.to_owned(), error);
    let mut entries = fs::read_dir(dir).and_then(Iterator::collect::<Result<Vec<_>, _>>).map_err(failed)?;
    entries.sort_by_key(fs::DirEntry::file_name);
    let mut all = Vec::new();
    for entry in entries {
        // `file_type` does not follow symlinks, which could lead out of the repository or form a cycle.
        if !depth.recursive || !entry.file_type().map_err(failed)?.is_dir() {
            all.push(Found { path: entry.path(), below: below.to_owned() });
        } else if !is_hidden(Path::new(&entry.file_name())) {
            all.extend(list_entries(&entry.path(), &below.join(entry.file_name()), depth)?);
        }
    }
    Ok(all)
}

/// Returns true if any component of `below` starts with a dot. Recursive searches skip such folders.
pub fn is_hidden(below: &Path) -> bool {
    below.iter().any(|name| name.as_encoded_bytes().starts_with(b"."))
}
