//! What the journal remembers about the tokens of `[once]`.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// The token that a run has spent. A run that resumes it gets the same allowances.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SpentToken {
    /// A hash of the token and the operations in its table.
    pub table: String,
    /// A hash of the stack's settings.
    pub stack: String,
    /// The `--allow-…` flags that the token has given, each with one value.
    pub allowances: BTreeSet<String>,
}
