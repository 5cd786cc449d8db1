//! Completes the commands that messages suggest, so that the user can copy and run them.
//!
//! Each command gets the stack, the connection flags, and the `--allow` flags that its own plan needs:
//!
//! ```text
//! etcdctl-stack apply FILE --recover   etcdctl-stack apply orders.toml --context eu --recover --allow-rollback
//! kubectl delete node a                kubectl --context eu delete node a
//! ```

use jiff::Timestamp;

use super::{Draft, make::draft, served};
use crate::{
    desired::Desired,
    stack::helm::Release,
    value::{
        command::{Command, Target},
        message::{Message, message},
    },
    world::observed::{Live, Observed},
};

/// Completes suggested commands for one stack.
#[derive(Clone, Debug)]
pub struct Commands {
    /// How the user selected the stack and its cluster.
    pub target: Target,
    /// A hash of the Helm values, if the stack file was rendered by Helm.
    pub values_hash: Option<String>,
}

/// A stack's desired and observed state, and the current time. Used to plan a suggested command.
#[derive(Clone, Copy)]
pub struct Found<'a> {
    /// The desired state.
    pub desired: &'a Desired,
    /// The observed state.
    pub observed: &'a Observed,
    /// The current time.
    pub now: Timestamp,
}

impl Commands {
    /// Points every command in the message at the stack, and adds the `--allow` flags that it needs.
    pub fn complete(&self, message: &mut Message, found: Found<'_>) {
        message.set_target(&self.target);
        for command in message.commands_mut() {
            add_allowances(command, found);
        }
    }

    /// Completes the commands in a plan's warnings and blockers.
    pub(super) fn complete_in_plan(&self, plan: &mut Draft, found: Found<'_>) {
        let have_values_changed = self.have_values_changed(&found.observed.live);
        for message in plan.advice_mut() {
            self.complete(message, found);
            if have_values_changed {
                self.replace_from_exported_file(message);
            }
        }
    }

    /// Returns true if the stack comes from Helm, and the last run had other values.
    fn have_values_changed(&self, live: &Live) -> bool {
        let last = live.journal.found().and_then(|journal| Release::of(&journal.run.as_ref()?.stack));
        self.values_hash.is_some() && self.values_hash != last.map(|last| last.hash())
    }

    /// Points `--replace` commands at an exported stack file.
    ///
    /// Selecting the stack by name would use the last run's values, so the new member would get the old settings.
    fn replace_from_exported_file(&self, message: &mut Message) {
        let exported = Target { stack: vec!["stack.toml".to_owned()], ..self.target.clone() };
        let mut needs_file = false;
        for command in message.commands_mut() {
            let replaces = command.intent().is_some_and(|intent| !intent.replace.is_empty());
            if replaces && !command.only_plans() && !command.is_bare() {
                command.set_final_target(&exported);
                needs_file = true;
            }
        }
        if needs_file {
            message.push(message!(
                ". That command needs a local stack file. Create the file with {export}, and edit it to match your \
                 change to the Helm values",
                export = Command::tool("history").syntax("--print-file > stack.toml").with_target(&self.target),
            ));
        }
    }
}

/// Plans the command and appends the `--allow` flags that it needs. If that plan is blocked, a replacement is followed
/// by the reason, and any other command is left as it is.
///
/// A command that gains `--allow-rollback` is followed by a note about the writes that it would lose. A command on a
/// line of its own has no room for that note, so it gets no flags at all.
fn add_allowances(command: &mut Command, Found { desired, observed, now }: Found<'_>) {
    let Some(intent) = command.intent() else { return };
    if command.only_plans() {
        return;
    }
    let plan = draft(desired, observed, intent, now);
    if !plan.is_applicable() {
        if !intent.replace.is_empty()
            && let Some(blocked) = plan.blocked.first()
        {
            let note = format!("is blocked for now: {}", blocked.reason.text());
            *command = command.clone().with_allowances(Vec::new(), Some(note));
        }
        return;
    }
    let grants = plan.grants();
    let lost_writes = served::describe_discarded_writes(&plan, desired, &observed.live);
    if command.is_bare() && lost_writes.is_some() {
        return;
    }
    *command = command.clone().with_allowances(grants.flags(), lost_writes);
}
