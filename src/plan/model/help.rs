//! What the user can do about a blocked plan.

use serde::{Deserialize, Serialize, Serializer};

use crate::value::message::{Message, message};

/// The help for a blocker. JSON and saved plans hold it as one text.
#[derive(Clone, Debug, Deserialize)]
#[serde(from = "Message")]
pub struct Help {
    /// What is always safe to do.
    pub advice: Message,
    /// What to do if the advice cannot work.
    pub last_resort: Option<Box<ConditionalStep>>,
    /// The adviser's next step, if the blocker is about the cluster's health.
    pub next_step: Option<Box<Message>>,
}

/// A step that is only safe under a condition which this tool cannot check.
#[derive(Clone, Debug)]
pub struct ConditionalStep {
    /// What must be true, in words that follow "only if".
    pub condition: Message,
    /// What to do if the condition is true.
    pub step: Message,
}

impl Help {
    /// Creates a help whose `step` is only safe if `condition` holds.
    pub(crate) fn with_last_resort(
        advice: impl Into<Message>,
        condition: impl Into<Message>,
        step: impl Into<Message>,
    ) -> Self {
        let last_resort = ConditionalStep { condition: condition.into(), step: step.into() };
        Help { advice: advice.into(), last_resort: Some(Box::new(last_resort)), next_step: None }
    }

    /// Returns the whole help.
    pub fn message(&self) -> Message {
        let mut whole = self.without_next_step();
        if let Some(step) = self.next_step.as_deref() {
            whole.push(message!(". Next: {step}", step));
        }
        whole
    }

    /// Returns the advice and the last resort, for output that has a `Next:` line of its own.
    pub(crate) fn without_next_step(&self) -> Message {
        let advice = &self.advice;
        match self.last_resort.as_deref() {
            None => advice.clone(),
            Some(ConditionalStep { condition, step }) => {
                message!("{advice}. As a last resort, only if {condition}: {step}", advice, condition, step)
            }
        }
    }

    /// Renders the whole help.
    #[allow(dead_code, reason = "the tests read each help as one text")]
    pub fn text(&self) -> String {
        self.message().text()
    }

    pub(crate) fn messages_mut(&mut self) -> impl Iterator<Item = &mut Message> {
        let last_resort = self.last_resort.as_deref_mut().into_iter();
        let last_resort = last_resort.flat_map(|ConditionalStep { condition, step }| [condition, step]);
        [&mut self.advice].into_iter().chain(last_resort).chain(self.next_step.as_deref_mut())
    }
}

impl<T: Into<Message>> From<T> for Help {
    fn from(advice: T) -> Self {
        Help { advice: advice.into(), last_resort: None, next_step: None }
    }
}

/// Compares the texts, so that a help equals its copy in a saved plan.
impl PartialEq for Help {
    fn eq(&self, other: &Self) -> bool {
        self.message() == other.message()
    }
}

impl Eq for Help {}

impl Serialize for Help {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.message().serialize(serializer)
    }
}
