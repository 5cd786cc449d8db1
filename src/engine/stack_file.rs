//! A stack file that was read and checked, and what it adds to a plan.

use std::{cell::LazyCell, collections::BTreeSet, fs, path::Path};

use jiff::Timestamp;

use super::observe::{Planned, from_recording};
use crate::{
    clients::input,
    desired::Names,
    plan::{Against, Fact, Intent, Plan, beside_adopted, renamed},
    report::helm,
    stack::{Checked, Extended, Findings, is_shared, parse_extended},
    value::{
        limit,
        shell::{quoted, with_stack},
    },
    world::observed::Observed,
};

pub(crate) mod shared;

/// A stack file that was read and found good.
#[derive(Clone, Debug)]
pub struct StackFile {
    /// Its path, as advice should name it.
    pub file: String,
    /// Its text; with `extends`, merged with that of its shared files.
    pub text: String,
    /// What it says.
    pub checked: Checked,
}

impl StackFile {
    /// Checks the text of the file at this path, together with the shared files that it extends.
    ///
    /// # Errors
    ///
    /// If any of them has a mistake, or cannot be read.
    pub fn of(file: &str, text: &str) -> Result<Self, Findings> {
        let Extended { text, checked, .. } = extended(file, text)?;
        Ok(StackFile { file: file.to_owned(), text, checked })
    }

    /// The same for a file that may be anything else.
    pub(crate) fn peek(path: &Path) -> Option<Self> {
        StackFile::of(&path.display().to_string(), &input::peek(path, limit::STACK_FILE)?).ok()
    }

    /// Whether it was read from the output of `helm template`, so that no command can name it as a file.
    pub(crate) fn is_rendered(&self) -> bool {
        self.file.starts_with(crate::stack::helm::RENDERED)
    }

    /// What the stack's objects are called.
    pub fn names(&self) -> Names {
        Names::of(&self.checked.stack)
    }

    /// Makes the plan from what was recorded, without a cluster.
    pub fn plan_offline(
        &self,
        recorded: Observed,
        intent: &Intent,
        now: Timestamp,
        against: Against,
    ) -> Planned {
        let mut planned = from_recording(&self.checked.stack, recorded, intent, now, against);
        self.locate(&mut planned.plan);
        planned
    }

    /// Adds to the plan for a live cluster what only the file and its folder can tell.
    pub(super) fn complete(&self, planned: &mut Planned, intent: &Intent) {
        let Planned { plan, desired, observed } = planned;
        self.locate(plan);
        if plan.is_applicable() && intent.end.is_none() {
            if plan.intended.restore.is_none()
                && let Some(warning) = beside_adopted(desired, &observed.live)
            {
                plan.warnings.insert(0, warning);
            }
            plan.warnings.extend(helm::warnings(&self.file, &self.text, &self.checked.stack, &observed.live));
            let beside = LazyCell::new(|| self.beside());
            plan.warnings.extend(renamed(desired, &observed.live, |stack| beside.contains(stack)));
        }
    }

    /// The stacks in the same namespace that the files in this folder describe.
    fn beside(&self) -> BTreeSet<String> {
        let files = fs::read_dir(folder_of(Path::new(&self.file))).into_iter().flatten().flatten();
        let files = files.map(|file| file.path()).filter(|path| is_stack_file(path));
        let stacks = files.filter_map(|path| Some(StackFile::peek(&path)?.checked.stack));
        stacks.filter(|one| one.namespace == self.checked.stack.namespace).map(|one| one.name).collect()
    }

    /// A text whose commands name this file.
    fn named_in(&self, text: &str) -> String {
        with_stack(text, &quoted(&self.file))
    }

    /// Adds where the stack file sets the key that blocks the plan, and its name to commands.
    fn locate(&self, plan: &mut Plan) {
        plan.warnings.iter_mut().for_each(|warning| *warning = self.named_in(warning));
        for blocked in &mut plan.blocked {
            blocked.help = blocked.help.as_ref().map(|help| self.named_in(help));
            let place = blocked.key.as_ref().and_then(|key| self.checked.places.of(key));
            blocked.facts.extend(place.map(|text| Fact { label: "set at".to_owned(), text }));
        }
    }
}

/// Reads the shared files of a stack file from disk, and checks all of them as one.
pub(crate) fn extended(file: &str, text: &str) -> Result<Extended, Findings> {
    parse_extended(file, text, |path| shared::read(Path::new(file), path))
}

/// Whether a file that cannot be used may be meant to have a wave.
pub(crate) fn may_have_wave(file: &Path) -> bool {
    let text = input::peek(file, limit::STACK_FILE);
    text.is_none_or(|text| crate::stack::may_have_wave(&text, |path| shared::read(file, path)))
}

/// Whether a file in a folder of stacks counts as one.
pub(crate) fn is_stack_file(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "toml") && !is_shared_file(path)
}

/// Whether a file holds defaults for stacks.
pub(crate) fn is_shared_file(path: &Path) -> bool {
    is_shared(&path.file_name().unwrap_or_default().to_string_lossy(), || {
        input::peek(path, limit::STACK_FILE)
    })
}

/// The folder that a file is in.
pub(crate) fn folder_of(file: &Path) -> &Path {
    file.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}
