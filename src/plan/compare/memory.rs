//! Explains what to do when the namespace rejects the default memory limit.
//!
//! This can surprise users: the limit does not appear in the stack file, and a restored stack gets the current
//! default even if it used to run with a lower limit.

use super::Comparison;
use crate::{desired::Desired, plan::WarningCode, plan::model::context::PlanContext, value::object::Kind};

impl Comparison {
    /// Suggests a lower memory limit if the pod was rejected for its limit. The plan's checks report the rejection.
    pub(super) fn check_memory_limit(&mut self, PlanContext { desired, observed, .. }: PlanContext<'_>) {
        let is_too_high = |message: &str| {
            message.contains("maximum memory usage") || message.contains("memory max limit to request ratio")
        };
        let pods = observed.dry_runs.iter().filter(|(key, _)| key.kind == Kind::Pod);
        if pods.filter_map(|(_, response)| response.rejection()).any(is_too_high) {
            let advice = memory_limit_advice(desired);
            self.warnings.extend(advice.map(|advice| WarningCode::MemoryLimitAdvice.warning(advice)));
        }
    }
}

/// Suggests a lower memory limit if the stack uses the default, which is sized for a database of tiny values.
pub fn memory_limit_advice(desired: &Desired) -> Option<String> {
    let stack = &desired.stack;
    let limit = stack.resources.limits.get("memory")?;
    let lower = stack.legacy_default_memory_limit(stack.etcd.quota)?;
    (lower < *limit).then(|| {
        format!(
            "the memory limit of {limit} is a default that assumes the worst case: a database full of very \
             small values. If your etcd values are 200 bytes or larger, you can set `limits.memory = \
             \"{lower}\"` under `[resources]`"
        )
    })
}
