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
    plan::Blocked,
    value::shell::{FILE, PROGRAM, quoted},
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
    pub condition: String,
    /// What to do if the condition is true.
    pub step: Remedy,
}

impl From<Remedy> for Advice {
    /// Wraps a remedy. If the remedy quotes a `Blocked` help text that has a last resort, the last resort is extracted.
    fn from(remedy: Remedy) -> Self {
        if let Remedy::ByHand { what } = &remedy
            && let Some([help, condition, step]) = Blocked::split_last_resort(what)
        {
            return Advice::with_manual_last_resort(
                help.to_owned(),
                condition,
                Remedy::ByHand { what: step.to_owned() },
            );
        }
        Advice { remedy, last_resort: None }
    }
}

impl Advice {
    /// Creates advice with `step` as its last resort. The `remedy` field holds the conditional `step`.
    pub(super) fn conditional(try_first: String, condition: &str, step: Remedy) -> Self {
        let mut remedy = step.clone();
        if let Remedy::Apply { purpose, .. } | Remedy::Kubectl { purpose, .. } = &mut remedy {
            *purpose = format!("only if {condition}: {purpose}. Otherwise {try_first}");
        }
        Advice { remedy, ..Advice::with_manual_last_resort(try_first, condition, step) }
    }

    /// Creates advice with `step` as its last resort. The `remedy` field is a [`Remedy::ByHand`] that describes both
    /// steps.
    pub(super) fn with_manual_last_resort(try_first: String, condition: &str, step: Remedy) -> Self {
        let what = format!("{try_first}. Only if {condition}, {}", as_sentence(&step));
        let last_resort = LastResort {
            try_first: Remedy::ByHand { what: try_first },
            condition: condition.to_owned(),
            step,
        };
        Advice { remedy: Remedy::ByHand { what }, last_resort: Some(last_resort) }
    }

    /// Flattens the advice into a single remedy. `Advice::from` can extract the last resort again.
    pub(super) fn into_remedy(self) -> Remedy {
        let Some(LastResort { try_first, condition, step }) = self.last_resort else { return self.remedy };
        Remedy::ByHand {
            what: Blocked::with_last_resort(&as_sentence(&try_first), &condition, &as_sentence(&step)),
        }
    }

    /// Makes this advice conditional. If it already has a last resort, that step then requires both the old and the new
    /// condition.
    pub(super) fn only_if(self, condition: &str, try_first: String) -> Self {
        match self.last_resort {
            None => Advice::conditional(try_first, condition, self.remedy),
            Some(inner) => Advice::with_manual_last_resort(
                format!("{}. Also {try_first}", as_sentence(&inner.try_first)),
                &format!("{}, and {condition}", inner.condition),
                inner.step,
            ),
        }
    }
}

fn as_sentence(step: &Remedy) -> String {
    match step {
        Remedy::Apply { flags, purpose } => {
            format!("run `{PROGRAM} apply {FILE} {}`, which {purpose}", flags.join(" "))
        }
        Remedy::Kubectl { arguments, purpose } => {
            let words: Vec<String> = arguments.iter().map(|word| quoted(word)).collect();
            format!("run `kubectl {}`, which {purpose}", words.join(" "))
        }
        Remedy::Save { purpose, .. } | Remedy::Edit { purpose, .. } => purpose.clone(),
        Remedy::ByHand { what } | Remedy::NoCopy { what } | Remedy::Choose { what, .. } => what.clone(),
    }
}
