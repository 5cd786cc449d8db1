//! Loads and validates stack files.

use std::{collections::BTreeSet, fs, path::Path};

use crate::{
    clients::input,
    desired::Names,
    plan::PlannedFile,
    stack::{Checked, Extended, Findings, is_shared, parse_extended},
    value::limit,
};

pub(crate) mod shared;

/// A validated stack file.
#[derive(Clone, Debug)]
pub struct StackFile {
    /// The path to show in messages and suggested commands.
    pub file: String,
    /// The file's text, merged with any shared files that it `extends`.
    pub text: String,
    /// The parsed and validated contents.
    pub checked: Checked,
}

impl StackFile {
    /// Validates `text` as the contents of `file`, together with the shared files that it extends.
    ///
    /// # Errors
    ///
    /// Fails if any of the files is invalid or cannot be read.
    pub fn of(file: &str, text: &str) -> Result<Self, Findings> {
        let Extended { text, checked, .. } = parse_with_shared_files(file, text)?;
        Ok(StackFile { file: file.to_owned(), text, checked })
    }

    /// Tries to load an arbitrary file. Returns `None` if it is not a valid stack file.
    pub(crate) fn try_load(path: &Path) -> Option<Self> {
        StackFile::of(&path.display().to_string(), &input::peek(path, limit::STACK_FILE)?).ok()
    }

    /// Returns true if the stack came from the output of `helm template`, so commands cannot refer to it by
    /// path.
    pub(crate) fn is_from_helm_template(&self) -> bool {
        self.file.starts_with(crate::stack::helm::RENDERED)
    }

    /// Returns the names of the stack's objects.
    pub fn names(&self) -> Names {
        Names::of(&self.checked.stack)
    }

    /// Returns what the planner needs of this file. `sibling_stacks` is the result of [`Self::sibling_stacks`].
    pub(super) fn for_planner<'a>(&'a self, sibling_stacks: Option<&'a BTreeSet<String>>) -> PlannedFile<'a> {
        PlannedFile { path: &self.file, text: &self.text, checked: &self.checked, sibling_stacks }
    }

    /// Returns the names of the stacks in this namespace that have a file in the same directory.
    pub(super) fn sibling_stacks(&self) -> BTreeSet<String> {
        let files = fs::read_dir(parent_directory(Path::new(&self.file))).into_iter().flatten().flatten();
        let files = files.map(|file| file.path()).filter(|path| is_stack_file(path));
        let stacks = files.filter_map(|path| Some(StackFile::try_load(&path)?.checked.stack));
        stacks
            .filter(|stack| stack.namespace == self.checked.stack.namespace)
            .map(|stack| stack.name)
            .collect()
    }
}

/// Reads the shared files that a stack file extends, and validates the merged result.
pub(crate) fn parse_with_shared_files(file: &str, text: &str) -> Result<Extended, Findings> {
    parse_extended(file, text, |path| shared::read(Path::new(file), path))
}

/// Returns true if an invalid or unreadable stack file might set a wave.
pub(crate) fn may_have_wave(file: &Path) -> bool {
    let text = input::peek(file, limit::STACK_FILE);
    text.is_none_or(|text| crate::stack::may_have_wave(&text, |path| shared::read(file, path)))
}

/// Returns true if a file found in a directory should be treated as a stack file.
pub(crate) fn is_stack_file(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "toml") && !is_shared_file(path)
}

/// Returns true if the file holds shared defaults for stacks.
pub(crate) fn is_shared_file(path: &Path) -> bool {
    is_shared(&path.file_name().unwrap_or_default().to_string_lossy(), || {
        input::peek(path, limit::STACK_FILE)
    })
}

/// Returns the file's directory, or `.` for a bare file name.
pub(crate) fn parent_directory(file: &Path) -> &Path {
    file.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."))
}
