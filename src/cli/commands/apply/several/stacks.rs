//! The stacks that are applied together: their order, and how far each has come.

use std::{cell::RefCell, collections::BTreeSet, fmt, path::Path};

use crate::{
    cli::{
        arguments::{Applies as Arguments, Global},
        commands::plan,
        exit::Exit,
        files::{
            folders::{self, Found, Kind},
            plan_file,
        },
        fleet::{self, Entry, clashes, contexts},
        terminal::output::Output,
    },
    engine::stack_file::{StackFile, may_have_wave},
    output::plan_file::Saved,
    review::comment::Followed,
    stack::parse_stored,
};

/// When a stack is applied; the earliest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Wave {
    /// Its file cannot be used, so it may be the canary.
    Unknown,
    /// `stack.wave`.
    Number(u16),
    /// It has none.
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

/// How far a stack has come.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stage {
    /// It has yet to be planned, in the first round or once another stack has created its namespace.
    Later,
    /// There is nothing to do.
    Unchanged,
    /// It cannot be applied, as these words after its name say.
    Refused(Exit, &'static str),
    /// It is to be applied.
    Approved(Terms),
    /// Its run is over.
    Ended(Exit),
}

/// Which plan the run of a stack may carry out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Terms {
    /// The saved plan, which is its own approval.
    Saved,
    /// The one with this digest.
    Digest(String),
    /// `--auto-approve`: the one that was shown, or a later one with the same subject.
    Any { shown: String, subject: String },
}

impl Stage {
    /// What it adds to the exit code of the command.
    pub fn exit(&self) -> Option<Exit> {
        match self {
            Stage::Refused(exit, _) | Stage::Ended(exit) => Some(*exit),
            Stage::Later | Stage::Unchanged | Stage::Approved(_) => None,
        }
    }
}

/// What a saved plan says of itself.
pub struct SavedPlan {
    /// The stack file that it was made from, if it can be read.
    pub file: Option<String>,
    /// Whether `apply` has anything to do.
    pub has_work: bool,
    /// Whether it destroys or releases its stack.
    pub ends: bool,
}

/// One of them.
pub struct Stack {
    /// Its file.
    pub entry: Entry,
    /// What its lines begin with.
    pub label: String,
    /// When it is applied.
    pub wave: Wave,
    /// `None` for a stack file.
    pub saved: Option<SavedPlan>,
    /// What its run has reported.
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
        let name = match entry.stack().filter(|_| saved.is_none()) {
            Some(stack) => stack.name.as_ref(),
            None => path.file_stem().unwrap_or_default(),
        };
        let wave = entry.stack().map_or(Wave::Unknown, |stack| stack.wave.map_or(Wave::Last, Wave::Number));
        Stack {
            label: below.join(name).display().to_string(),
            wave,
            entry,
            saved,
            run: RefCell::default(),
            stage: RefCell::new(Stage::Later),
        }
    }

    /// How far it has come.
    pub fn stage(&self) -> Stage {
        self.stage.borrow().clone()
    }

    /// Records how far it has come.
    pub fn set(&self, stage: Stage) {
        self.stage.replace(stage);
    }

    /// Whether it has a run to come.
    pub fn is_waiting(&self) -> bool {
        matches!(self.stage(), Stage::Later | Stage::Approved(_))
    }

    /// Its name in a sentence.
    pub fn describe(&self) -> String {
        match self.wave {
            Wave::Number(_) => format!("`{}` of {}", self.label, self.wave),
            Wave::Unknown | Wave::Last => format!("`{}`", self.label),
        }
    }

    /// The stack file that it is about, by the name that a comment has for it.
    pub fn stack_file(&self) -> String {
        self.saved.as_ref().and_then(|saved| saved.file.clone()).unwrap_or_else(|| self.entry.found.name())
    }

    /// That file and the shared files that it gets values from.
    pub fn sources(&self) -> Vec<String> {
        let shared = self.entry.loaded.iter().flat_map(|loaded| loaded.checked.places.shared.values());
        std::iter::once(self.stack_file()).chain(BTreeSet::from_iter(shared.cloned())).collect()
    }

    /// Whether it has a wave. A mistake in the only file that has one must not set all other stacks free.
    pub fn may_have_wave(&self) -> bool {
        match self.wave {
            Wave::Unknown if self.saved.as_ref().is_some_and(|saved| saved.file.is_none()) => true,
            Wave::Unknown => may_have_wave(Path::new(&self.stack_file())),
            wave => wave != Wave::Last,
        }
    }
}

/// Reads the stack files and saved plans of a command, and sorts them by wave.
pub fn open(arguments: &Arguments, global: &Global, output: &Output) -> Result<Vec<Stack>, Exit> {
    let (mut files, mut plans) = (Vec::new(), Vec::new());
    for found in folders::files(&arguments.files, Kind::Either, arguments.depth, output)? {
        match plan_file::peek(&found.path) {
            Some(saved) => plans.push(of_plan(found, saved.ok())),
            None => files.push(found),
        }
    }
    files.sort_by_cached_key(Found::name);
    let entries = fleet::open(files, output);
    clashes::any(&entries).map_err(|why| why.print(output))?;
    let mut all: Vec<Stack> = entries.into_iter().map(|entry| Stack::new(entry, None)).chain(plans).collect();
    contexts::check(&all, global, output).map_err(|why| why.print(output))?;
    contexts::select(&mut all, global, output).map_err(|why| why.print(output))?;
    let labels: Vec<String> = all.iter().map(|stack| stack.label.clone()).collect();
    // As with one name in two contexts.
    for stack in
        all.iter_mut().filter(|stack| labels.iter().filter(|label| **label == stack.label).count() > 1)
    {
        stack.label = stack.entry.found.path.with_extension("").display().to_string();
    }
    all.sort_by_key(|stack| stack.wave);
    Ok(all)
}

/// What is wrong with a saved plan is left to its run to say.
fn of_plan(found: Found, saved: Option<Saved>) -> Stack {
    let made = saved.as_ref().and_then(Saved::made);
    let loaded = saved.as_ref().zip(made).and_then(|(Saved { file, .. }, made)| {
        Some(StackFile {
            file: file.clone(),
            text: made.stack.clone(),
            checked: parse_stored(file, &made.stack).ok()?,
        })
    });
    // If there is no plan because a cluster was gone, the stack file still says when and where that counts.
    let loaded = loaded.or_else(|| StackFile::peek(Path::new(&saved.as_ref()?.file)));
    let saved = SavedPlan {
        has_work: made.is_none_or(|made| plan::has_work(&made.plan, made.unfinished.as_ref())),
        ends: made.is_some_and(|made| made.intent.end.is_some()),
        file: saved.as_ref().map(|saved| saved.file.clone()),
    };
    Stack::new(Entry { found, loaded: loaded.ok_or_else(Vec::new) }, Some(saved))
}
