//! Implements `--changed-since`: finds the stacks that a branch changes, and warns about deleted stack files.

use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};

use super::{Entry, Refusal, clashes, git::Base};
use crate::{
    cli::{
        arguments::Depth,
        files::directories::{self, is_hidden},
        terminal::output::Output,
    },
    clients::input,
    engine::stack_file::{parent_directory, shared::normalized},
    stack::{Shared, Stack, Unusable, is_shared, parse_extended},
    value::{limit, message::message},
};

/// How the working tree differs from its merge base with another commit.
pub struct Changes<'a> {
    base: Base,
    /// The files and folders given on the command line.
    paths: &'a [PathBuf],
    /// The tracked files that were changed or deleted since the merge base.
    changed: BTreeSet<PathBuf>,
    /// The files at or under the command-line paths that existed in the merge base.
    base_files: BTreeSet<PathBuf>,
}

impl<'a> Changes<'a> {
    /// Compares the working tree with the merge base of `HEAD` and `other`.
    pub fn since(other: &str, paths: &'a [PathBuf]) -> Result<Self, Refusal> {
        let first = paths
            .first()
            .map_or(Path::new("."), |path| if path.is_dir() { path } else { parent_directory(path) });
        let base = Base::find(first, other)?;
        let places: Vec<PathBuf> = paths.iter().map(|path| absolute_git_path(path)).collect();
        let base_files = base.files(&places)?;
        match paths {
            [only] if base_files.is_empty() && directories::is_missing_dir(only) => Err(Refusal {
                what: directories::missing_dir_message(only),
                help: directories::CHECK_THE_NAME,
            }),
            _ => Ok(Changes { changed: base.changed_files()?, base_files, base, paths }),
        }
    }

    /// Returns true if the stack file is new, edited or invalid, or if an edit to a shared file changes the stack.
    pub fn affects(&self, entry: &Entry) -> bool {
        let file = absolute_git_path(&entry.found.path);
        !self.base_files.contains(&file)
            || entry.found.path.ancestors().any(|part| self.changed.contains(&canonicalize_parent(part)))
            || self.changed.contains(&canonicalize_or_keep(&file))
            || !is_unaffected_by_shared_files(entry, &file, &self.base)
    }

    /// Warns about each deleted stack file, unless one of `entries` still describes its stack.
    pub fn warn_of_deleted(&self, entries: &[Entry], depth: Depth, output: &Output) {
        let is_searched = |below: &&Path| *below == Path::new("") || depth.recursive && !is_hidden(below);
        // If another file describes the same stack, the file was only renamed.
        let is_orphaned = |stack: &Stack| {
            !entries.iter().filter_map(Entry::stack).any(|current| clashes::is_same_stack(current, stack))
        };
        for file in self.base_files.intersection(&self.changed).filter(|file| !file.exists()) {
            let typed = self.paths.iter().find_map(|dir| {
                let rest = file.strip_prefix(absolute_git_path(dir)).ok()?;
                rest.parent().filter(is_searched).map(|_| dir.join(rest))
            });
            if let Some((typed, stack)) =
                typed.zip(stack_of_deleted_file(&self.base, file).filter(is_orphaned))
            {
                warn_about_deleted_file(&typed, &stack, output);
            }
        }
    }
}

/// Returns an absolute path to compare with Git's paths. Symlinks to folders are resolved, but symlinks to files
/// are not.
fn absolute_git_path(path: &Path) -> PathBuf {
    if path.is_dir() { canonicalize_or_keep(path) } else { canonicalize_parent(path) }
}

/// Canonicalizes all but the last component, so that a symlink keeps its own path.
fn canonicalize_parent(path: &Path) -> PathBuf {
    path.file_name().map_or_else(
        || canonicalize_or_keep(path),
        |name| canonicalize_or_keep(parent_directory(path)).join(name),
    )
}

fn canonicalize_or_keep(path: &Path) -> PathBuf {
    fs::canonicalize(path).unwrap_or_else(|_| path.to_owned())
}

/// Returns true if no edit to a shared file since the merge base has changed this stack. Returns false for an
/// invalid file, so that it is never skipped.
fn is_unaffected_by_shared_files(entry: &Entry, file: &Path, base: &Base) -> bool {
    let Ok(loaded) = &entry.loaded else { return false };
    let text = input::peek(file, limit::STACK_FILE);
    text.is_some_and(|text| {
        text == loaded.text || parse_with_base_shared_files(base, file, &text).as_ref() == entry.stack()
    })
}

/// Returns the stack that a deleted file described in the merge base, or `None` if it was not a valid stack file.
fn stack_of_deleted_file(base: &Base, file: &Path) -> Option<Stack> {
    let name = file.file_name()?.to_str().filter(|name| name.ends_with(".toml"))?;
    let text = base.read_file(file).filter(|text| !is_shared(name, || Some(text.clone())))?;
    parse_with_base_shared_files(base, file, &text)
}

/// Parses a stack file's text, reading its shared files from the merge base.
fn parse_with_base_shared_files(base: &Base, file: &Path, text: &str) -> Option<Stack> {
    let read = |path: &str| {
        let text = base.read_file(&normalized(&parent_directory(file).join(path)));
        let missing = || Unusable::new("it did not exist", "");
        text.map(|text| Shared { name: path.to_owned(), text }).ok_or_else(missing)
    };
    parse_extended("", text, read).ok().map(|read| read.checked.stack)
}

fn warn_about_deleted_file(file: &Path, Stack { name, namespace, .. }: &Stack, output: &Output) {
    let what = message!(
        "`{file}` was deleted, but that does not delete stack `{name}` in namespace `{namespace}`. If the \
         stack is still running, restore the file, run `etcdctl-stack destroy` or `release`, and then \
         delete the file again",
        file = file.display(),
        name,
        namespace
    );
    output.say_wrapped("warning: ", 2, what);
}
