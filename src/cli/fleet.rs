//! Several stacks in one command: which of them it is about, and each of them in its own context.
//!
//! ```text
//! clashes   stacks that cannot both be right
//! contexts  those of one context, and work on all of them at once
//! changed   those that a branch changes
//! running   those that a cluster has
//! git       what the repository held earlier
//! ```

use serde_json::Value;

use super::{
    arguments::Global,
    exit::Exit,
    files::{
        folders::Found,
        stacks::{self, Reported},
    },
    terminal::output::Output,
};
use crate::{engine::stack_file::StackFile, stack::Stack};

pub mod changed;
pub mod clashes;
pub mod contexts;
mod git;
pub mod running;

/// One file of a command.
pub struct Entry {
    /// Where it is.
    pub found: Found,
    /// Its stack, or its findings for programs. People were told already.
    pub loaded: Result<StackFile, Vec<Value>>,
}

impl AsRef<Entry> for Entry {
    fn as_ref(&self) -> &Entry {
        self
    }
}

impl Entry {
    /// Its stack, if the file can be used.
    pub fn stack(&self) -> Option<&Stack> {
        self.loaded.as_ref().ok().map(|loaded| &loaded.checked.stack)
    }

    /// The context that it names.
    pub fn context(&self) -> Option<&str> {
        self.stack()?.context.as_deref()
    }
}

/// Why nothing is done for any of the files.
#[derive(Debug)]
pub struct Refusal {
    /// What is wrong.
    pub what: String,
    /// What to do.
    pub help: &'static str,
}

impl Refusal {
    /// Prints it.
    pub fn print(&self, output: &Output) -> Exit {
        output.error(&self.what, Some(self.help))
    }
}

/// Reads and checks stack files, and prints each finding once.
pub fn open(files: Vec<Found>, output: &Output) -> Vec<Entry> {
    read(files, Reported::default(), output)
}

fn read(files: Vec<Found>, mut reported: Reported, output: &Output) -> Vec<Entry> {
    let entry = |found: Found| Entry { loaded: stacks::open(&found.path, &mut reported, output), found };
    files.into_iter().map(entry).collect()
}

/// The same for a command that only asks the clusters: without warnings, and without the stacks that
/// `--context` leaves out.
pub fn of_contexts(files: Vec<Found>, global: &Global, output: &Output) -> Result<Vec<Entry>, Exit> {
    let mut entries = read(files, Reported::without_warnings(true), output);
    let checked = contexts::check(&entries, global, output);
    checked.and_then(|()| contexts::select(&mut entries, global, output)).map_err(|why| why.print(output))?;
    Ok(entries)
}
