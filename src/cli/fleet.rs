//! Support for commands that work on several stacks, possibly in different Kubernetes clusters.
//!
//! ```text
//! clashes   detects conflicting stack files
//! contexts  selects stacks by context, and works on them concurrently
//! changed   finds the stacks that a branch changes
//! running   finds the stacks in a Kubernetes cluster
//! git       reads files from the merge base, and finds the commit of a stack file
//! ```

use serde_json::Value;

use super::{
    arguments::Global,
    exit::Exit,
    files::{
        directories::Found,
        stacks::{self, Reported},
    },
    terminal::{commands, output::Output},
};
use crate::{engine::stack_file::StackFile, stack::Stack, value::command::Target};

pub mod changed;
pub mod clashes;
pub mod contexts;
pub mod git;
pub mod running;

/// One of the stack files that a command works on.
pub struct Entry {
    /// The file's location.
    pub found: Found,
    /// The loaded file, or its diagnostics as JSON. The diagnostics have already been printed for the user.
    pub loaded: Result<StackFile, Vec<Value>>,
}

impl AsRef<Entry> for Entry {
    fn as_ref(&self) -> &Entry {
        self
    }
}

impl Entry {
    /// Returns the stack, or `None` if the file failed to load.
    pub fn stack(&self) -> Option<&Stack> {
        self.loaded.as_ref().ok().map(|loaded| &loaded.checked.stack)
    }

    /// Returns the file's `stack.context`, if set.
    pub fn context(&self) -> Option<&str> {
        self.stack()?.context.as_deref()
    }

    /// Returns how suggested commands select this stack and its cluster.
    pub fn target(&self, global: &Global) -> Target {
        match &self.loaded {
            Ok(loaded) => commands::target(loaded, global),
            Err(_) => commands::target_of_file(&self.found.path, global),
        }
    }
}

/// An error that stops the whole command, not just one stack.
#[derive(Debug)]
pub struct Refusal {
    /// The error message.
    pub what: String,
    /// How to fix the error.
    pub help: &'static str,
}

impl Refusal {
    /// Prints the error and returns its exit code.
    pub fn print(&self, output: &Output) -> Exit {
        output.error(&self.what, Some(self.help.into()))
    }
}

/// Reads and checks stack files, and prints each finding once.
pub fn open(files: Vec<Found>, output: &Output) -> Vec<Entry> {
    load_entries(files, Reported::default(), output)
}

fn load_entries(files: Vec<Found>, mut reported: Reported, output: &Output) -> Vec<Entry> {
    let entry = |found: Found| Entry { loaded: stacks::open(&found.path, &mut reported, output), found };
    files.into_iter().map(entry).collect()
}

/// Loads stack files for `status` and `plan --drift`. Prints no file warnings, and skips the stacks that
/// `--context` excludes.
pub fn open_in_selected_contexts(
    files: Vec<Found>,
    global: &Global,
    output: &Output,
) -> Result<Vec<Entry>, Exit> {
    let mut entries = load_entries(files, Reported::without_warnings(), output);
    contexts::require_unambiguous(&entries, global, output).map_err(|refusal| refusal.print(output))?;
    contexts::retain_selected(&mut entries, global, output).map_err(|refusal| refusal.print(output))?;
    Ok(entries)
}
