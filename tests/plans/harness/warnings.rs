//! Gives tests a plan's warnings as the user reads them.

use etcdctl_stack::plan::Plan;

pub trait WarningTexts {
    /// Returns the message of each warning, in order.
    fn warning_texts(&self) -> Vec<String>;
}

impl WarningTexts for Plan {
    fn warning_texts(&self) -> Vec<String> {
        self.warnings.iter().map(|warning| warning.message.clone()).collect()
    }
}
