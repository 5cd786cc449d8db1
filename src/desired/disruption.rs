//! The PodDisruptionBudget, which limits how many members can be evicted at once.

use serde_json::json;

use super::{Names, labels};
use crate::{
    stack::Stack,
    value::{member::quorum, object::Object},
};

/// Builds a PodDisruptionBudget that preserves quorum. With one or two members, it allows no evictions.
///
/// We use an integer `minAvailable`, because percentages and `maxUnavailable` depend on the replica count, which
/// changes while the cluster shrinks.
pub fn budget(stack: &Stack, names: &Names) -> Object {
    let spec = json!({
        "minAvailable": must_stay_up(names, stack.members.into()),
        "selector": { "matchLabels": names.selector() },
    });
    labels::object(stack, names, names.budget(), json!({ "spec": spec }))
}

/// Returns how many of `voters` a drain must leave running. Members without volumes lose their data on eviction,
/// so at most one of them may be evicted at a time.
pub fn must_stay_up(names: &Names, voters: usize) -> usize {
    match names.data_in_pods {
        true => quorum(voters).max(voters.saturating_sub(1)),
        false => quorum(voters),
    }
}
