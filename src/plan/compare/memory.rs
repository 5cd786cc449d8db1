//! A default memory limit that the namespace does not allow. Nothing in the stack file points to it, and a
//! stack that is restored gets it even if it ran with a lower one.

use super::Comparison;
use crate::{desired::Desired, plan::model::given::Given, value::object::Kind, world::observed::Proposal};

impl Comparison {
    /// The rejection itself is reported with the checks.
    pub(super) fn memory_limit(&mut self, Given { desired, observed, .. }: Given<'_>) {
        let is_too_high = |answer: &Proposal| {
            matches!(answer, Proposal::Rejected { message, .. }
                if message.contains("maximum memory usage") || message.contains("memory max limit to request ratio"))
        };
        if observed.proposals.iter().any(|(key, answer)| key.kind == Kind::Pod && is_too_high(answer)) {
            self.warnings.extend(lower_memory_limit(desired));
        }
    }
}

/// How to get by with less, if the limit is the default for tiny values.
pub fn lower_memory_limit(desired: &Desired) -> Option<String> {
    let stack = &desired.stack;
    let (limit, lower) =
        (stack.resources.limits.get("memory")?, stack.limit_without_tiny_values(stack.etcd.quota)?);
    (lower < *limit).then(|| {
        format!(
            "the memory limit of {limit} is a default. `limits.memory = \"{lower}\"` under `[resources]` is enough \
             for values of 200 bytes or more"
        )
    })
}
