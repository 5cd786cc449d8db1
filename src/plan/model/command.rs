//! A command that advice tells someone to type.

use std::fmt;

use super::intent::{Intent, Restore};
use crate::{
    value::shell::{FILE, PROGRAM},
    world::observed::journal::Ending,
};

/// Prints as `` `etcdctl-stack apply FILE --replace orders-1` ``, with its backquotes. That spelling later gets
/// the stack, the connection and the allowances. Any other text in backquotes stays as it is.
#[derive(Clone, Debug)]
pub struct Command {
    verb: Verb,
    intent: Intent,
    /// The PVC whose data may be deleted.
    loses: Option<String>,
}

#[derive(Clone, Copy, Debug)]
enum Verb {
    Plan,
    /// `destroy` or `release`, if the intent ends the stack.
    Apply,
}

impl Command {
    pub fn plan(intent: Intent) -> Self {
        Command { verb: Verb::Plan, intent, loses: None }
    }

    pub fn apply(intent: Intent) -> Self {
        Command { verb: Verb::Apply, intent, loses: None }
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

    /// Restores the whole cluster.
    pub fn restore(snapshot: &str) -> Self {
        Command::apply(Intent { restore: Some(Restore::unread(snapshot.to_owned())), ..Intent::default() })
    }

    /// The same with a snapshot that the reader has to choose.
    pub fn restore_any() -> Self {
        Command::restore("SNAPSHOT")
    }

    /// With the allowance to delete the data of this PVC. Only for Events, whose commands nobody plans.
    pub fn losing(self, claim: Option<String>) -> Self {
        Command { loses: claim, ..self }
    }
}

impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ending = self.intent.end.map(|end| match end {
            Ending::Destroy => "destroy",
            Ending::Release => "release",
        });
        let (verb, first) = match self.verb {
            Verb::Plan => ("plan", ending.map(|ending| format!("--{ending}"))),
            Verb::Apply => (ending.unwrap_or("apply"), None),
        };
        let allowance = self.loses.as_ref().map(|claim| format!("--allow-data-loss {claim}"));
        let flags: String = first
            .into_iter()
            .chain(self.intent.flags())
            .chain(allowance)
            .map(|flag| format!(" {flag}"))
            .collect();
        write!(f, "`{PROGRAM} {verb} {FILE}{flags}`")
    }
}
