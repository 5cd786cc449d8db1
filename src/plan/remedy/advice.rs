//! Separates the step that is always safe from one that is only safe under a condition.
//!
//! A tired user pastes the command after `Next:` without reading on. But some commands are only safe under a condition
//! that this tool cannot check. A rule that advises such a command must name a harmless step first, even if that step
//! is to wait:
//!
//! ```text
//! Next: start node-2 again, or wait until it is back
//! Last resort: only if node-2 will never come back:
//!       kubectl delete node node-2
//! ```

use serde::Serialize;

use super::Remedy;
use crate::{
    plan::Help,
    value::{
        command::Command,
        message::{Message, message},
    },
};

/// What a rule advises.
#[derive(Clone, Debug)]
pub(crate) struct Advice {
    /// The whole advice in a single remedy, whose text includes any condition. Programs written against earlier
    /// releases read only this field.
    pub remedy: Remedy,
    /// The harmless step, the condition and the risky step as separate fields. `None` if the advice has no
    /// condition.
    pub last_resort: Option<LastResort>,
}

/// A step that is only safe under a condition which this tool cannot check, and the harmless step that comes first.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LastResort {
    /// The harmless step, which is printed after `Next:`.
    pub try_first: Remedy,
    /// What must be true, in words that follow "only if".
    pub condition: Message,
    /// What to do if the condition is true.
    pub step: Remedy,
}

impl LastResort {
    /// Returns the texts of both steps, and the condition.
    pub fn messages_mut(&mut self) -> impl Iterator<Item = &mut Message> {
        let LastResort { try_first, condition, step } = self;
        try_first.messages_mut().chain([condition]).chain(step.messages_mut())
    }
}

impl From<Remedy> for Advice {
    fn from(remedy: Remedy) -> Self {
        Advice { remedy, last_resort: None }
    }
}

impl From<Help> for Advice {
    fn from(Help { advice, last_resort, .. }: Help) -> Self {
        match last_resort {
            None => Remedy::ByHand { what: advice }.into(),
            Some(last_resort) => {
                let step = Remedy::ByHand { what: last_resort.step };
                Advice::with_manual_last_resort(advice, last_resort.condition, step)
            }
        }
    }
}

impl Advice {
    /// Creates advice with `step` as its last resort. The `remedy` field holds the conditional `step`.
    pub(super) fn conditional(try_first: Message, condition: impl Into<Message>, step: Remedy) -> Self {
        let condition = condition.into();
        let mut remedy = step.clone();
        if let Remedy::Apply { purpose, .. } | Remedy::Kubectl { purpose, .. } = &mut remedy {
            *purpose = message!(
                "only if {condition}: {purpose}. Otherwise {try_first}",
                condition,
                purpose,
                try_first
            );
        }
        Advice { remedy, ..Advice::with_manual_last_resort(try_first, condition, step) }
    }

    /// Creates advice with `step` as its last resort. The `remedy` field is a [`Remedy::ByHand`] that describes both
    /// steps.
    pub(super) fn with_manual_last_resort(
        try_first: Message,
        condition: impl Into<Message>,
        step: Remedy,
    ) -> Self {
        let condition = condition.into();
        let what = message!(
            "{try_first}. Only if {condition}, {step}",
            try_first,
            condition,
            step = as_sentence(&step)
        );
        let last_resort = LastResort { try_first: Remedy::ByHand { what: try_first }, condition, step };
        Advice { remedy: Remedy::ByHand { what }, last_resort: Some(last_resort) }
    }

    /// Flattens the advice into a single remedy, for a place that has no room for a separate last resort.
    pub(super) fn into_remedy(self) -> Remedy {
        if self.last_resort.is_some() { Remedy::ByHand { what: self.into_message() } } else { self.remedy }
    }

    /// Flattens the advice into one text.
    pub(in crate::plan) fn into_message(self) -> Message {
        let Some(LastResort { try_first, condition, step }) = self.last_resort else {
            return as_sentence(&self.remedy);
        };
        Help::with_last_resort(as_sentence(&try_first), condition, as_sentence(&step)).message()
    }

    /// Turns the last resort's step, if there is one, into written instructions.
    pub(super) fn with_last_resort_as_sentence(mut self) -> Self {
        if let Some(LastResort { step, .. }) = &mut self.last_resort {
            *step = Remedy::ByHand { what: as_sentence(step) };
        }
        self
    }

    /// Makes this advice conditional. If it already has a last resort, that step then requires both the old and the new
    /// condition.
    pub(super) fn only_if(self, condition: &str, try_first: Message) -> Self {
        match self.last_resort {
            None => Advice::conditional(try_first, condition, self.remedy),
            Some(inner) => Advice::with_manual_last_resort(
                message!("{inner}. Also {try_first}", inner = as_sentence(&inner.try_first), try_first),
                message!("{inner}, and {condition}", inner = inner.condition, condition),
                inner.step,
            ),
        }
    }
}

fn as_sentence(step: &Remedy) -> Message {
    match step {
        Remedy::Apply { purpose, .. } | Remedy::Kubectl { purpose, .. } | Remedy::Save { purpose, .. } => {
            let command = step.command().map_or_default(Message::from);
            message!("run {command}, which {purpose}", command, purpose)
        }
        Remedy::Edit { set, purpose } => {
            message!("set {values}, because {purpose}", values = Remedy::describe_values(set), purpose)
        }
        Remedy::Choose { what, .. } => message!(
            "choose the data to continue with, because {what}. {status} lists the choices",
            what,
            status = Command::tool("status")
        ),
        Remedy::ByHand { what } | Remedy::NoCopy { what } => what.clone(),
    }
}
