//! Loads and validates stack files, and adds file names, source locations and warnings to their plans.

use std::{cell::LazyCell, collections::BTreeSet, fs, path::Path};

use jiff::Timestamp;

use super::observe::{Planned, from_recording};
use crate::{
    clients::input,
    desired::Names,
    plan::{Against, Fact, Intent, Plan, adopted_neighbour_warning, helm, renamed},
    stack::{Checked, Extended, Findings, is_shared, parse_extended},
    value::{
        limit,
        shell::{fill_stack_placeholder, quoted},
    },
    world::observed::Observed,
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

    /// Computes a plan from a recording, without contacting a cluster.
    pub fn plan_offline(
        &self,
        recorded: Observed,
        intent: &Intent,
        now: Timestamp,
        against: Against,
    ) -> Planned {
        let mut planned = from_recording(&self.checked.stack, recorded, intent, now, against);
        self.add_expect_requirement(&mut planned);
        self.add_source_locations(&mut planned.plan);
        planned
    }

    /// Adds the step that turns `tool.require_expect` on or off, if a Helm release supplies this file.
    pub(super) fn add_expect_requirement(&self, Planned { plan, desired, observed }: &mut Planned) {
        if let Some(require_expect) = helm::require_expect_value(&self.file, &self.text) {
            plan.add_expect_requirement(require_expect, desired, observed);
        }
    }

    /// Adds this file's source locations to the plan. Also adds the warnings that depend on this file or on other
    /// stack files in its directory.
    pub(super) fn add_locations_and_warnings(&self, planned: &mut Planned, intent: &Intent) {
        let Planned { plan, desired, observed } = planned;
        self.add_source_locations(plan);
        if plan.is_applicable() && intent.end.is_none() {
            if plan.intended.restore.is_none()
                && let Some(warning) = adopted_neighbour_warning(desired, &observed.live)
            {
                plan.warnings.push(warning);
            }
            plan.warnings.extend(helm::warnings(&self.file, &self.text, &self.checked.stack, &observed.live));
            let sibling_stacks = LazyCell::new(|| self.sibling_stacks());
            plan.warnings.extend(renamed(desired, &observed.live, |stack| sibling_stacks.contains(stack)));
        }
    }

    /// Returns the names of the stacks in this namespace that have a file in the same directory.
    fn sibling_stacks(&self) -> BTreeSet<String> {
        let files = fs::read_dir(parent_directory(Path::new(&self.file))).into_iter().flatten().flatten();
        let files = files.map(|file| file.path()).filter(|path| is_stack_file(path));
        let stacks = files.filter_map(|path| Some(StackFile::try_load(&path)?.checked.stack));
        stacks
            .filter(|stack| stack.namespace == self.checked.stack.namespace)
            .map(|stack| stack.name)
            .collect()
    }

    /// Inserts this file's path into the commands in `text`.
    fn fill_file_placeholder(&self, text: &str) -> String {
        fill_stack_placeholder(text, &quoted(&self.file))
    }

    /// Adds the source location of each key that blocks the plan, and inserts the file's path into suggested
    /// commands.
    fn add_source_locations(&self, plan: &mut Plan) {
        plan.warnings
            .iter_mut()
            .for_each(|warning| warning.message = self.fill_file_placeholder(&warning.message));
        for blocked in &mut plan.blocked {
            blocked.help = blocked.help.as_ref().map(|help| self.fill_file_placeholder(help));
            let place = blocked.key.as_ref().and_then(|key| self.checked.places.of(key));
            blocked.facts.extend(place.map(|text| Fact { label: "set at".to_owned(), text }));
        }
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
    file.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}
