//! Builds the commands that messages suggest to the user.

use std::fmt;

use super::intent::{Intent, Restore};
use crate::{
    value::shell::{FILE, PROGRAM},
    world::observed::journal::Ending,
};

/// A suggested command. It is displayed with backquotes, as in `` `etcdctl-stack apply FILE --replace orders-1` ``.
/// The CLI recognizes this exact format, and fills in the stack, the connection flags and the allowances before
/// printing it.
#[derive(Clone, Debug)]
pub struct Command {
    verb: Verb,
    intent: Intent,
    /// The PVC whose data may be deleted.
    data_loss_pvc: Option<String>,
}

#[derive(Clone, Copy, Debug)]
enum Verb {
    Plan,
    /// Printed as `destroy` or `release` instead if `Intent::end` is set.
    Apply,
}

impl Command {
    pub fn plan(intent: Intent) -> Self {
        Command { verb: Verb::Plan, intent, data_loss_pvc: None }
    }

    pub fn apply(intent: Intent) -> Self {
        Command { verb: Verb::Apply, intent, data_loss_pvc: None }
    }

    pub fn replace(member: &str) -> Self {
        Command::apply(Intent { replace: [member.to_owned()].into(), ..Intent::default() })
    }

    pub fn restart() -> Self {
        Command::apply(Intent { restart: true, ..Intent::default() })
    }

    pub fn maintain() -> Self {
        Command::apply(Intent { maintain: true, ..Intent::default() })
    }

    pub fn abandon() -> Self {
        Command::apply(Intent { abandon: true, ..Intent::default() })
    }

    pub fn recover() -> Self {
        Command::apply(Intent { restore: Some(Restore::Survivors), ..Intent::default() })
    }

    /// Returns the command that restores the whole cluster from `snapshot`.
    pub fn restore(snapshot: &str) -> Self {
        Command::apply(Intent {
            restore: Some(Restore::unread_snapshot(snapshot.to_owned())),
            ..Intent::default()
        })
    }

    /// Returns a restore command with the placeholder `SNAPSHOT` for the user to fill in.
    pub fn restore_with_placeholder() -> Self {
        Command::restore("SNAPSHOT")
    }

    /// Adds `--allow-data-loss` for this PVC. Only use this in Events, where allowances are not filled in
    /// automatically.
    pub fn with_data_loss_allowance(self, claim: Option<String>) -> Self {
        Command { data_loss_pvc: claim, ..self }
    }
}

impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ending = self.intent.end.map(|end| match end {
            Ending::Destroy => "destroy",
            Ending::Release => "release",
        });
        let (verb, ending_flag) = match self.verb {
            Verb::Plan => ("plan", ending.map(|ending| format!("--{ending}"))),
            Verb::Apply => (ending.unwrap_or("apply"), None),
        };
        let allowance = self.data_loss_pvc.as_ref().map(|claim| format!("--allow-data-loss {claim}"));
        let flags: String = ending_flag
            .into_iter()
            .chain(self.intent.flags())
            .chain(allowance)
            .map(|flag| format!(" {flag}"))
            .collect();
        write!(f, "`{PROGRAM} {verb} {FILE}{flags}`")
    }
}
