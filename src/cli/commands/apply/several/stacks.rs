//! Loads the stacks of a rollout, orders them by wave and tracks their progress.

use std::{cell::RefCell, collections::BTreeSet, fmt, path::Path};

use crate::{
    cli::{
        arguments::{Applies as Arguments, Global},
        exit::Exit,
        files::{
            directories::{self, Found, Kind},
            plan_file,
        },
        fleet::{self, Entry, clashes, contexts},
        terminal::output::Output,
    },
    engine::stack_file::{StackFile, may_have_wave},
    output::plan_file::{PlanFile, StoredPlan},
    review::comment::Followed,
    stack::parse_stored,
};

/// A stack's position in the rollout. Earlier waves sort first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Wave {
    /// The stack file is invalid or unreadable. This variant sorts first, in case the stack is the canary.
    Unknown,
    /// The value of `stack.wave`.
    Number(u16),
    /// The file does not set `stack.wave`.
    Last,
}

impl fmt::Display for Wave {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Wave::Unknown => f.write_str("an unknown wave"),
            Wave::Number(number) => write!(f, "wave {number}"),
            Wave::Last => f.write_str("the last wave"),
        }
    }
}

/// A stack's progress in the rollout.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stage {
    /// The stack has not been planned yet, or must be planned again once another stack has created its namespace.
    Unplanned,
    /// There is nothing to do.
    Unchanged,
    /// The stack cannot be applied. The text follows the stack's name in messages, as in "is blocked".
    Refused(Exit, &'static str),
    /// The stack is approved, and its run has not finished.
    Approved(Terms),
    /// The stack's run has exited.
    Ended(Exit),
}

/// Specifies which plan a child process may apply.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Terms {
    /// The saved plan, which needs no further approval.
    Saved,
    /// The plan with this digest.
    Digest(String),
    /// The plan that this reviewer has approved in a pull request.
    Reviewed { digest: String, by: String },
    /// Any plan with the same `subject`, which is a hash of the stack's settings and its Kubernetes cluster. Used for
    /// `--auto-approve`. `shown` is the digest of the plan that the user saw.
    Any { shown: String, subject: String },
}

impl Stage {
    /// Returns the stack's contribution to the command's exit code.
    pub fn exit(&self) -> Option<Exit> {
        match self {
            Stage::Refused(exit, _) | Stage::Ended(exit) => Some(*exit),
            Stage::Unplanned | Stage::Unchanged | Stage::Approved(_) => None,
        }
    }
}

/// A summary of a saved plan.
pub struct SavedPlan {
    /// The stack file that was planned, or `None` if the saved plan cannot be parsed.
    pub file: Option<String>,
    /// Whether `apply` has anything to do.
    pub has_work: bool,
    /// Whether the plan destroys or releases the stack.
    pub ends_stack: bool,
}

/// A stack in a rollout.
pub struct Stack {
    /// The file's location and parsed contents.
    pub entry: Entry,
    /// The prefix for this stack's output lines.
    pub label: String,
    /// The wave in which the stack is applied.
    pub wave: Wave,
    /// The saved plan, or `None` if the stack is applied from a stack file.
    pub saved: Option<SavedPlan>,
    /// The state collected from the child process's events.
    pub run: RefCell<Followed>,
    stage: RefCell<Stage>,
}

impl AsRef<Entry> for Stack {
    fn as_ref(&self) -> &Entry {
        &self.entry
    }
}

impl Stack {
    fn new(entry: Entry, saved: Option<SavedPlan>) -> Self {
        let Found { path, below } = &entry.found;
        let name = match entry.stack() {
            Some(stack) if saved.is_none() => stack.name.as_ref(),
            _ => path.file_stem().unwrap_or_default(),
        };
        let wave = entry.stack().map_or(Wave::Unknown, |stack| stack.wave.map_or(Wave::Last, Wave::Number));
        Stack {
            label: below.join(name).display().to_string(),
            wave,
            entry,
            saved,
            run: RefCell::default(),
            stage: RefCell::new(Stage::Unplanned),
        }
    }

    /// Returns the stack's current stage.
    pub fn stage(&self) -> Stage {
        self.stage.borrow().clone()
    }

    /// Moves the stack to a new stage.
    pub fn set_stage(&self, stage: Stage) {
        self.stage.replace(stage);
    }

    /// Returns true if the stack still has to be planned or applied.
    pub fn is_waiting(&self) -> bool {
        matches!(self.stage(), Stage::Unplanned | Stage::Approved(_))
    }

    /// Formats the stack's label and wave for use in a sentence.
    pub fn describe(&self) -> String {
        match self.wave {
            Wave::Number(_) => format!("`{}` of {}", self.label, self.wave),
            Wave::Unknown | Wave::Last => format!("`{}`", self.label),
        }
    }

    /// Returns the stack file's name as it appears in pull request comments.
    pub fn stack_file(&self) -> String {
        self.saved.as_ref().and_then(|saved| saved.file.clone()).unwrap_or_else(|| self.entry.found.name())
    }

    /// Returns the stack file and the shared files that it inherits values from.
    pub fn source_files(&self) -> Vec<String> {
        let shared = self.entry.loaded.iter().flat_map(|loaded| loaded.checked.places.shared.values());
        std::iter::once(self.stack_file()).chain(BTreeSet::from_iter(shared.cloned())).collect()
    }

    /// Returns true if the stack sets `stack.wave`. A file that cannot be loaded also counts if it might set a wave.
    /// Otherwise a typo in the only file with a wave would let all other stacks proceed without their canary.
    pub fn may_have_wave(&self) -> bool {
        match self.wave {
            Wave::Unknown if self.saved.as_ref().is_some_and(|saved| saved.file.is_none()) => true,
            Wave::Unknown => may_have_wave(Path::new(&self.stack_file())),
            wave => wave != Wave::Last,
        }
    }
}

/// Reads the stack files and saved plans of a command, and sorts them by wave.
pub fn load_sorted_by_wave(
    arguments: &Arguments,
    global: &Global,
    output: &Output,
) -> Result<Vec<Stack>, Exit> {
    let mut files = Vec::new();
    let mut plans = Vec::new();
    for found in directories::collect_files(&arguments.files, Kind::Either, arguments.depth, output)? {
        match plan_file::peek(&found.path) {
            Some(saved) => plans.push(stack_from_saved_plan(found, saved.ok())),
            None => files.push(found),
        }
    }
    files.sort_by_cached_key(Found::name);
    let entries = fleet::open(files, output);
    clashes::require_no_clashes(&entries).map_err(|why| why.print(output))?;
    let mut all: Vec<Stack> = entries.into_iter().map(|entry| Stack::new(entry, None)).chain(plans).collect();
    contexts::require_unambiguous(&all, global, output).map_err(|why| why.print(output))?;
    contexts::retain_selected(&mut all, global, output).map_err(|why| why.print(output))?;
    let labels: Vec<String> = all.iter().map(|stack| stack.label.clone()).collect();
    // Use the file's path if labels collide, for example when two contexts have a stack with the same name.
    for stack in
        all.iter_mut().filter(|stack| labels.iter().filter(|label| **label == stack.label).count() > 1)
    {
        stack.label = stack.entry.found.path.with_extension("").display().to_string();
    }
    all.sort_by_key(|stack| stack.wave);
    Ok(all)
}

/// Builds a `Stack` from a saved plan. If the plan is invalid, the child process reports the error later.
fn stack_from_saved_plan(found: Found, saved: Option<PlanFile>) -> Stack {
    let stored = saved.as_ref().and_then(PlanFile::stored_plan);
    let loaded = saved.as_ref().zip(stored).and_then(|(PlanFile { file, .. }, stored)| {
        Some(StackFile {
            file: file.clone(),
            text: stored.stack.clone(),
            checked: parse_stored(file, &stored.stack).ok()?,
        })
    });
    // If planning failed, for example because the cluster was unreachable, take the wave and context from the stack
    // file on disk.
    let loaded = loaded.or_else(|| StackFile::try_load(Path::new(&saved.as_ref()?.file)));
    let saved = SavedPlan {
        has_work: stored.is_none_or(StoredPlan::has_work),
        ends_stack: stored.is_some_and(|stored| stored.intent.end.is_some()),
        file: saved.as_ref().map(|saved| saved.file.clone()),
    };
    Stack::new(Entry { found, loaded: loaded.ok_or_else(Vec::new) }, Some(saved))
}
