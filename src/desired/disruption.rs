//! How many members can be evicted at once.

use serde_json::json;

use super::{Names, labels};
use crate::{
    stack::Stack,
    value::{member::quorum, object::Object},
};

/// A budget that keeps a quorum. It is an integer, never a percentage, and never
/// `maxUnavailable`, whose base changes while the cluster shrinks. With one or
/// two members, none can be evicted.
pub fn budget(stack: &Stack, names: &Names) -> Object {
    let spec = json!({
        "minAvailable": must_stay_up(names, stack.members.into()),
        "selector": { "matchLabels": names.selector() },
    });
    labels::object(stack, names, names.budget(), json!({ "spec": spec }))
}

/// How many of this many voters a drain must leave running. A member without a volume loses its
/// copy of the data when it is evicted, so those go one at a time.
pub fn must_stay_up(names: &Names, voters: usize) -> usize {
    match names.data_in_pods {
        true => quorum(voters).max(voters.saturating_sub(1)),
        false => quorum(voters),
    }
}
