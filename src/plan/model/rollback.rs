//! A plan's promise to roll back its pod template.

use super::blocked::{Check, Outcome};

/// The name under which JSON, saved plans and digests list the promise among the checks.
const CHECK_NAME: &str = "rollback";

/// The promise that a run restores the previous pod template if a restarted member cannot start.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rollback {
    /// The promise holds for every member that the run restarts.
    Always,
    /// The plan may change the version of etcd, so the promise ends once the new version has run.
    UnlessNewVersionRan,
}

impl Rollback {
    /// Returns the sentence that announces the rollback, without its full stop. Digests and saved plans contain this
    /// text, so it must never change.
    pub fn describe(self) -> &'static str {
        match self {
            Rollback::Always => "If a member cannot start, the pod template is rolled back",
            Rollback::UnlessNewVersionRan => {
                "If a member cannot start, the pod template is rolled back, unless the new version of etcd has run"
            }
        }
    }

    /// Converts the promise to the form in which it is stored.
    pub(in crate::plan) fn to_check(self) -> Check {
        Check::new(CHECK_NAME, Outcome::Pass, self.describe())
    }

    /// Returns the promise that a stored check stands for, or `None` for any other check.
    pub(in crate::plan) fn from_check(check: &Check) -> Option<Self> {
        [Rollback::Always, Rollback::UnlessNewVersionRan]
            .into_iter()
            .find(|rollback| rollback.to_check() == *check)
    }
}
