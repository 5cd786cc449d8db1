//! Converts a plan's one-time operations back into command-line flags.

use crate::plan::Intent;

/// Returns the flags that request the operations in `intent`. Destroy and release are omitted, because they are
/// subcommands.
pub fn intent_flags(intent: &Intent) -> Vec<String> {
    intent.flags()
}
