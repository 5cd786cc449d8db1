//! What a plan says about the stack file's `[once]` table.

use serde::{Deserialize, Serialize};

use crate::{
    plan::{Draft, Grant},
    world::observed::journal::SpentToken,
};

/// How a plan uses the `[once]` table, and which table it lacks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OnceUse {
    /// Whether the table requests operations that this plan does not have, so that the command has to plan again.
    #[serde(skip)]
    pub is_waiting: bool,
    /// The operations that the table has requested of this plan, each as a line of TOML.
    pub operations: Vec<String>,
    /// The token that the run spends, or has spent before it was interrupted.
    pub spent: Option<SpentToken>,
    /// The table that would allow this plan. `None` if the plan has all that a token can give.
    pub needed: Option<NeededTable>,
}

/// The `[once]` table that the user has to commit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NeededTable {
    /// The value of `allow`.
    pub token: String,
    /// The whole table.
    pub toml: String,
    /// Whether the file has operations that this table leaves out, because they are done.
    pub drops_operations: bool,
}

impl OnceUse {
    /// Whether the plan has nothing to do with the table.
    pub fn is_empty(&self) -> bool {
        self.operations.is_empty() && self.spent.is_none() && self.needed.is_none()
    }

    /// Whether the token gives this grant.
    pub fn gives(&self, grant: &Grant) -> bool {
        self.spent.as_ref().is_some_and(|spent| spent.allowances.contains(&grant.flag().to_string()))
    }
}

impl NeededTable {
    /// Returns the sentence that comes before the table that `plan` needs.
    pub fn introduction(&self, plan: &Draft) -> &'static str {
        if plan.replaces_lost_cluster() {
            "To get the data back, put `restore = \"latest\"` or `\"@end\"` under `[once]` in the stack file. Only to start with an \
             EMPTY cluster, use this table instead:"
        } else if self.drops_operations {
            "To allow this one change, replace the whole `[once]` table in the stack file with:"
        } else {
            "To allow this one change, use this table in the stack file:"
        }
    }
}
