//! The results of a plan's checks, and the reasons why a plan can be blocked.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{
    code::Code,
    help::Help,
    warning::{Warning, WarningCode},
};
use crate::value::{
    command::Command,
    message::{Message, message},
    object::ObjectKey,
};

/// The reason shown for a check that was skipped because no request was sent to the API server.
pub const NOBODY_ASKED: &str = "no API server was contacted";

/// Why the plan cannot be applied.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Blocked {
    /// A stable code, such as `plan::foreign_object`.
    pub code: String,
    /// The reason, with names and numbers.
    pub reason: Message,
    /// Labelled details that accompany the reason.
    #[serde(default)]
    pub facts: Box<[Fact]>,
    /// What the user can do.
    pub help: Option<Help>,
    /// The stack file key that causes the problem, such as `storage.size`.
    #[serde(default)]
    pub key: Option<Box<str>>,
    /// The conflicting field, if the problem is a field ownership conflict.
    #[serde(default)]
    pub contested: Option<Box<Contested>>,
}

/// A field that the plan would change but another field manager owns.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Contested {
    /// The object that contains the field.
    pub object: ObjectKey,
    /// The field's path, as the API server prints it.
    pub field: String,
    /// The field's path as a list of keys. Empty if no owner is recorded.
    pub path: Vec<Value>,
    /// The desired value, or `None` if it is unset or may be secret.
    pub yours: Option<Value>,
    /// The live value, or `None` if it is unset or may be secret.
    pub theirs: Option<Value>,
    /// The field manager that owns the field.
    pub manager: String,
    /// The subresource that the manager wrote to, such as `scale`.
    pub subresource: Option<String>,
    /// The time of the manager's last write, in the API server's format.
    pub time: Option<String>,
    /// How the conflict affects the members.
    pub meaning: Option<String>,
}

/// A labelled detail about why a plan is blocked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Fact {
    /// A short label for the detail.
    pub label: String,
    /// The text of the detail.
    pub text: Message,
}

impl Fact {
    /// The label for a fact that is a shell command. Such facts are never line-wrapped.
    pub const COMMAND: &str = "run";

    pub(crate) fn new(label: &str, text: impl Into<Message>) -> Self {
        Fact { label: label.to_owned(), text: text.into() }
    }

    pub(crate) fn command(command: Command) -> Self {
        Fact::new(Fact::COMMAND, command.bare())
    }
}

impl Blocked {
    /// Creates a reason to block a plan, with a diagnostic code and a help text.
    pub fn because(code: Code, reason: impl Into<Message>, help: impl Into<Help>) -> Self {
        let code = code.as_str().to_owned();
        let help = Some(help.into());
        Blocked { code, reason: reason.into(), facts: Box::default(), help, key: None, contested: None }
    }

    /// Sets the stack file key that causes the problem.
    pub(crate) fn with_stack_key(self, key: &str) -> Self {
        Blocked { key: Some(key.into()), ..self }
    }

    pub(crate) fn with_facts(self, facts: impl IntoIterator<Item = Fact>) -> Self {
        Blocked { facts: facts.into_iter().collect(), ..self }
    }

    pub(crate) fn add_facts(&mut self, facts: impl IntoIterator<Item = Fact>) {
        self.facts = self.facts.iter().cloned().chain(facts).collect();
    }

    /// Joins the reason and its help into one line, for use as a warning.
    pub(crate) fn into_warning(self, code: WarningCode) -> Warning {
        code.warning(message!("{reason}; {help}", reason = self.reason, help = self.help_message()))
    }

    /// Returns the whole help, which is empty if there is none.
    pub fn help_message(&self) -> Message {
        self.help.as_ref().map_or_default(Help::message)
    }

    /// Returns the reason, the facts and the help.
    pub(crate) fn messages_mut(&mut self) -> impl Iterator<Item = &mut Message> {
        let facts = self.facts.iter_mut().map(|fact| &mut fact.text);
        [&mut self.reason].into_iter().chain(facts).chain(self.help.iter_mut().flat_map(Help::messages_mut))
    }

    pub(crate) fn is(&self, code: Code) -> bool {
        self.code == code.as_str()
    }
}
