//! Gives tests a plan's warnings as the user reads them, and checks what they say.

use etcdctl_stack::plan::Plan;

pub trait WarningTexts {
    /// Returns the message of each warning, in order.
    fn warning_texts(&self) -> Vec<String>;
}

impl WarningTexts for Plan {
    fn warning_texts(&self) -> Vec<String> {
        self.warnings.iter().map(|warning| warning.message.text()).collect()
    }
}

/// Checks that one of the plan's warnings has these words.
#[track_caller]
pub fn warns_of(plan: &Plan, words: &str) {
    let warnings = plan.warning_texts();
    assert!(warnings.iter().any(|text| text.contains(words)), "`{words}` is not in {warnings:#?}");
}

/// Checks that the plan's first warning starts with these words.
#[track_caller]
pub fn first_warning_starts(plan: &Plan, words: &str) {
    let warnings = plan.warning_texts();
    assert!(
        warnings.first().is_some_and(|text| text.starts_with(words)),
        "`{words}` does not start {warnings:#?}"
    );
}
