//! The quickstart example as input for unit tests: its stack file, and the recording of its healthy cluster.

use crate::{
    desired::{self, Desired},
    stack::parse_and_check,
    world::{observed::Observed, recording::Recording},
};

/// Returns the stack file, continued with `more`. Its last table is `[cluster]`.
pub fn stack_file(more: &str) -> String {
    format!("{}\n{more}", include_str!("../stacks/quickstart.toml"))
}

/// Returns the desired state of [`stack_file`].
pub fn desired(more: &str) -> Desired {
    desired::desired(&parse_and_check("stack.toml", &stack_file(more)).unwrap().stack)
}

/// Returns the recorded state of the cluster.
pub fn observed() -> Observed {
    Recording::read(include_str!("../state/quickstart.json")).unwrap().observed()
}
