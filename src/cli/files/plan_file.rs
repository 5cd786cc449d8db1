//! Saved plans on disk.

use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
};

use super::{
    directories::{self, Found, Kind},
    stacks::{self, Reported, Wanted},
};
use crate::{
    cli::{arguments::Depth, exit::Exit, terminal::output::Output},
    clients::{
        disk::{self, Readers},
        input,
    },
    engine::stack_file::StackFile,
    output::plan_file::{PlanFile, StoredPlan, Unreadable},
    value::{limit, message::message},
};

/// The destination of `plan --out`.
#[derive(Clone, Debug)]
pub enum Out {
    /// The file for a single stack's plan.
    File(PathBuf),
    /// A folder with one plan per stack, each named after its stack file.
    Directory(PathBuf),
}

impl Out {
    /// Returns the path at which to save the plan for `stack_file`.
    pub fn path_for(&self, stack_file: &Found) -> PathBuf {
        match self {
            Out::File(file) => file.clone(),
            Out::Directory(dir) => dir.join(relative_plan_path(stack_file)),
        }
    }

    /// Creates the output folders before planning starts. Fails if two plans would be saved to the same path.
    pub fn prepare_dirs(&self, stack_files: &[Found], output: &Output) -> Result<(), Exit> {
        let Out::Directory(dir) = self else { return Ok(()) };
        let mut sources: BTreeMap<PathBuf, &Found> = BTreeMap::new();
        for file in stack_files {
            if let Some(other) = sources.insert(relative_plan_path(file), file) {
                let other = other.name();
                let name = relative_plan_path(file);
                let file = file.name();
                let what = format!(
                    "the plans of `{other}` and `{file}` would both be saved as `{}`",
                    name.display()
                );
                return Err(
                    output.error(what, Some(message!("nothing was planned. Save them to different folders")))
                );
            }
        }
        let subdirs = stack_files.iter().map(|file| dir.join(&file.below));
        std::iter::once(dir.clone()).chain(subdirs).try_for_each(|dir| {
            fs::create_dir_all(&dir).map_err(|error| {
                let what = format!("cannot create folder `{}`: {error}", dir.display());
                output.error(what, Some(message!("for several files or a folder, --out must name a folder")))
            })
        })
    }
}

fn relative_plan_path(stack_file: &Found) -> PathBuf {
    stack_file.below.join(stack_file.path.file_name().unwrap_or_default()).with_extension("json")
}

/// Saves a plan to a file that only the file's owner can read.
pub fn write(path: &Path, saved: &PlanFile, output: &Output) -> Result<(), Exit> {
    disk::write_atomically(path, &saved.text(), Readers::Owner)
        .map_err(|error| output.error(format!("cannot save the plan to `{}`: {error}", path.display()), None))
}

/// Reads a saved plan.
pub fn read(path: &Path, output: &Output) -> Result<PlanFile, Exit> {
    let text = stacks::read(path, Wanted::Plan, output).map_err(|_| Exit::Error)?;
    parse_saved_plan(path, &text, output)
}

/// Reads the given saved plans and the `*.json` files in the given folders, skipping duplicates.
pub fn read_plans(named: &[PathBuf], depth: Depth, output: &Output) -> Result<Vec<PlanFile>, Exit> {
    directories::collect_files(named, Kind::Plans, depth, output)?
        .iter()
        .map(|file| read(&file.path, output))
        .collect()
}

/// Parses a saved plan without printing errors. Returns `None` if the file is unreadable or does not look like a
/// plan.
pub fn peek(path: &Path) -> Option<Result<PlanFile, Unreadable>> {
    input::peek(path, limit::SAVED_PLAN)
        .filter(|text| PlanFile::looks_like_one(text))
        .map(|text| PlanFile::read(&text))
}

fn parse_saved_plan(path: &Path, text: &str, output: &Output) -> Result<PlanFile, Exit> {
    PlanFile::read(text).map_err(|error| {
        output.error(format!("cannot use `{}`: {error}", path.display()), Some(error.help()))
    })
}

/// Reads the argument of `apply`, which is a stack file or a saved plan with an embedded stack file.
pub fn read_stack_or_plan(
    path: &Path,
    warnings_shown: bool,
    output: &Output,
) -> Result<(StackFile, Option<StoredPlan>), Exit> {
    let text = stacks::read(path, Wanted::Stack, output).map_err(|_| Exit::Error)?;
    let checked = |file: &str, text: &str| {
        let mut reported = if warnings_shown { Reported::without_warnings() } else { Reported::default() };
        stacks::parse_and_report(file, text, &mut reported, output).map_err(|_| Exit::Error)
    };
    if !PlanFile::looks_like_one(&text) {
        return Ok((checked(&path.display().to_string(), &text)?, None));
    }
    let PlanFile { file, content, .. } = parse_saved_plan(path, &text, output)?;
    let crate::output::plan_file::Content::Plan(stored) = content else {
        let what = format!("`{}` contains no plan: `{file}` could not be planned", path.display());
        return Err(output.error(what, Some(message!("`etcdctl-stack show PLAN` says why"))));
    };
    let loaded = checked(&file, &stored.stack)?;
    warn_if_edited(&loaded, output);
    Ok((loaded, Some(*stored)))
}

/// Warns if the settings on disk have changed since the plan was saved, because `apply` uses the saved version.
fn warn_if_edited(loaded: &StackFile, output: &Output) {
    let on_disk = input::peek(&loaded.file, limit::STACK_FILE);
    let parse_stack = |text: &str| StackFile::of(&loaded.file, text).ok().map(|file| file.checked.stack);
    if on_disk.is_some_and(|on_disk| {
        on_disk != loaded.text && parse_stack(&on_disk).as_ref() != Some(&loaded.checked.stack)
    }) {
        output.say(format!(
            "`{}` was edited after this plan was saved; the edits are not part of this plan.",
            loaded.file
        ));
    }
}
