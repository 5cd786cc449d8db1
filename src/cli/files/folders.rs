//! The files that a command line names, directly or by their folders.

use std::{
    collections::BTreeSet,
    fs, io,
    path::{Path, PathBuf},
};

use crate::{
    cli::{arguments::Depth, exit::Exit, terminal::output::Output},
    engine::stack_file::{is_shared_file, is_stack_file},
};

/// A file, and where it was found.
#[derive(Clone, Debug)]
pub struct Found {
    /// The file.
    pub path: PathBuf,
    /// Its subfolder of the folder that was named, if any. Its plan and its recording are in a subfolder
    /// of that name too.
    pub below: PathBuf,
}

impl Found {
    /// A file that was named itself.
    pub fn named(path: &Path) -> Self {
        Found { path: path.to_owned(), below: PathBuf::new() }
    }

    /// Its name in messages and plans.
    pub fn name(&self) -> String {
        self.path.display().to_string()
    }
}

/// Which files of a folder count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Stack files.
    Stacks,
    /// Stack files, of which a folder may have none left. The folder may then be gone too.
    Remaining,
    /// Saved plans.
    Plans,
    /// Stack files, or saved plans if there is no stack file.
    Either,
}

/// The only file, if exactly one was named. A folder counts as several even while it holds one: what
/// reads the JSON must not depend on how many there are.
pub fn only<'a>(found: &'a [Found], named: &[PathBuf]) -> Option<&'a Found> {
    found.first().filter(|first| found.len() == 1 && named == [first.path.clone()])
}

/// Whether a path is a folder, or is written as one, with `/` at its end.
pub fn means_folder(path: &Path) -> bool {
    path.is_dir() || is_missing_folder(path)
}

/// Whether a path is written as a folder, but nothing is there.
pub fn is_missing_folder(path: &Path) -> bool {
    path.as_os_str().as_encoded_bytes().ends_with(b"/")
        && fs::metadata(path).is_err_and(|error| error.kind() == io::ErrorKind::NotFound)
}

/// What to say of a folder that does not exist.
pub fn does_not_exist(folder: &Path) -> String {
    format!("folder `{}` does not exist", folder.display())
}

/// What to do about a folder that does not exist.
pub const CHECK_THE_NAME: &str = "check its name. Git does not keep a folder that has no files";

/// The files that were named, and those in the folders that were named, each once.
pub fn files(named: &[PathBuf], kind: Kind, depth: Depth, output: &Output) -> Result<Vec<Found>, Exit> {
    // Among several, a missing folder is one error beside the results of the others.
    if let [only] = named
        && is_missing_folder(only)
    {
        return match kind {
            Kind::Remaining => Ok(Vec::new()),
            _ => Err(output.error(&does_not_exist(only), Some(CHECK_THE_NAME))),
        };
    }
    let mut all = Vec::new();
    for path in named {
        // The shell puts a shared file among `stacks/*.toml`.
        if path.is_dir() {
            all.extend(folder(path, kind, depth, output)?);
        } else if named.len() == 1 || !is_shared_file(path) {
            all.push(Found::named(path));
        }
    }
    // Then the error is that it is no stack file.
    if let Some(shared) = named.first().filter(|first| all.is_empty() && !first.is_dir()) {
        all.push(Found::named(shared));
    }
    let mut seen = BTreeSet::new();
    // `one.toml` and `./one.toml` are one file. One that does not exist has only its name.
    all.retain(|Found { path, .. }| seen.insert(fs::canonicalize(path).unwrap_or_else(|_| path.clone())));
    Ok(all)
}

fn folder(path: &Path, kind: Kind, depth: Depth, output: &Output) -> Result<Vec<Found>, Exit> {
    let unreadable = |(folder, error): (PathBuf, io::Error)| {
        output.error(&format!("cannot read folder `{}`: {error}", folder.display()), None)
    };
    let found = of_kind(listed(path, Path::new(""), depth).map_err(unreadable)?, kind);
    if !found.is_empty() {
        return Ok(found);
    }
    let deeper = listed(path, Path::new(""), Depth { recursive: true }).unwrap_or_default();
    let has_deeper = !of_kind(deeper, kind).is_empty();
    let recursive = "add --recursive to include its subfolders";
    let (what, help) = match kind {
        Kind::Stacks | Kind::Remaining if has_deeper => ("stack files", recursive),
        Kind::Plans if has_deeper => ("saved plans", recursive),
        Kind::Either if has_deeper => ("stack files or saved plans", recursive),
        Kind::Remaining => return Ok(found),
        Kind::Stacks => ("stack files", "the name of a stack file ends in `.toml`"),
        Kind::Plans | Kind::Either => (
            "saved plans",
            "create one with `etcdctl-stack plan FILE --out PLAN`; its name must end in `.json`",
        ),
    };
    Err(output.error(&format!("folder `{}` contains no {what}", path.display()), Some(help)))
}

fn of_kind(files: Vec<Found>, kind: Kind) -> Vec<Found> {
    let (stacks, mut plans): (Vec<_>, Vec<_>) = files.into_iter().partition(|one| is_stack_file(&one.path));
    plans.retain(|one| one.path.extension().is_some_and(|extension| extension == "json"));
    if kind == Kind::Plans || kind == Kind::Either && stacks.is_empty() { plans } else { stacks }
}

/// Everything in a folder, sorted; or the folder that cannot be read.
fn listed(folder: &Path, below: &Path, depth: Depth) -> Result<Vec<Found>, (PathBuf, io::Error)> {
    let failed = |error| (folder.to_owned(), error);
    let mut entries =
        fs::read_dir(folder).and_then(Iterator::collect::<Result<Vec<_>, _>>).map_err(failed)?;
    entries.sort_by_key(fs::DirEntry::file_name);
    let mut all = Vec::new();
    for entry in entries {
        // This does not follow a link, which could lead out of the repository or in a circle.
        if !depth.recursive || !entry.file_type().map_err(failed)?.is_dir() {
            all.push(Found { path: entry.path(), below: below.to_owned() });
        } else if !is_hidden(Path::new(&entry.file_name())) {
            all.extend(listed(&entry.path(), &below.join(entry.file_name()), depth)?);
        }
    }
    Ok(all)
}

/// Whether a subfolder, or one that it is in, is left out.
pub fn is_hidden(below: &Path) -> bool {
    below.iter().any(|name| name.as_encoded_bytes().starts_with(b"."))
}
