//! The one-time operations of a plan, as the flags that request them again.

use crate::plan::Intent;

/// The flags, ready to copy. Destroying and releasing the stack are not among
/// them: each is a command of its own.
pub fn asked(intent: &Intent) -> Vec<String> {
    intent.flags()
}
