//! A stack file that was read and checked, and what it adds to a plan.

use std::{fs, path::Path};

use jiff::Timestamp;

use super::observe::{Planned, from_recording};
use crate::{
    clients::input,
    desired::Names,
    plan::{Against, Fact, Intent, Plan, renamed},
    stack::{Checked, parse_and_check},
    value::{limit, shell::quoted},
    world::observed::Observed,
};

/// A stack file that was read and found good.
#[derive(Clone, Debug)]
pub struct StackFile {
    /// Its path, as advice should name it.
    pub file: String,
    /// Its text.
    pub text: String,
    /// What it says.
    pub checked: Checked,
}

impl StackFile {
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
            plan.warnings.extend(renamed(desired, &observed.live, |stack| self.has_beside(stack)));
        }
    }

    /// Whether another file in this folder describes this stack, in the same namespace.
    fn has_beside(&self, stack: &str) -> bool {
        let folder = Path::new(&self.file).parent().filter(|folder| *folder != Path::new(""));
        let files = fs::read_dir(folder.unwrap_or(Path::new("."))).into_iter().flatten().flatten();
        let stacks = files.map(|file| file.path()).filter(|path| is_stack_file(path));
        let checked =
            stacks.filter_map(|path| parse_and_check("", &input::peek(path, limit::STACK_FILE)?).ok());
        let namespace = &self.checked.stack.namespace;
        checked.map(|checked| checked.stack).any(|one| one.name == stack && one.namespace == *namespace)
    }

    /// Adds where the stack file sets the key that blocks the plan, and its name to commands.
    fn locate(&self, plan: &mut Plan) {
        let file = format!(" {}", quoted(&self.file));
        plan.warnings.iter_mut().for_each(|warning| *warning = warning.replace(" FILE", &file));
        for blocked in &mut plan.blocked {
            blocked.help = blocked.help.as_ref().map(|help| help.replace(" FILE", &file));
            let place = blocked.key.as_ref().and_then(|key| self.checked.places.of(key));
            blocked.facts.extend(place.map(|text| Fact { label: "set at".to_owned(), text }));
        }
    }
}

/// Whether a file in a folder of stacks counts as one.
pub(crate) fn is_stack_file(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "toml")
}
