//! Interprets the API server's response to the dry run of each object.

use serde_json::Value;

use super::Comparison;
use crate::{
    desired::keys,
    plan::{
        Blocked, Code, Confidence, WarningCode,
        model::{admission_help, context::PlanContext},
        ownership::field_owner,
    },
    value::{field::takeover::Predecessor, object::Object},
    world::observed::{Conflict, DryRun, FailedRead},
};

impl Comparison {
    /// Returns the object as the API server would store it, and whether a dry run verified that. If the dry run
    /// did not succeed, adds any problem to the comparison and returns `None`. `predecessors` are the managers that
    /// give up their fields if the object is adopted.
    pub(super) fn dry_run_result(
        &mut self,
        context: PlanContext<'_>,
        object: &Object,
        predecessors: &[Predecessor],
    ) -> Option<(Confidence, Value)> {
        let PlanContext { observed, resolved_intent, .. } = context;
        let key = &object.key;
        // `status` plans an adoption from ordinary dry runs, which conflict with the managers that give up their fields.
        let is_unresolved = |conflict: &&Conflict| {
            !field_owner::is_taken(&resolved_intent.take, key, conflict)
                && !predecessors
                    .iter()
                    .any(|predecessor| predecessor.sets(&conflict.field, &conflict.manager))
        };
        let mut response = observed.dry_runs.get(key);
        while let Some(DryRun::Conflict { conflicts, forced }) = response
            && !conflicts.iter().any(|conflict| is_unresolved(&conflict))
        {
            response = Some(forced);
        }
        match response {
            Some(DryRun::Accepted { object, warnings }) => {
                self.warnings.extend(
                    warnings
                        .iter()
                        .map(|warning| WarningCode::ApiServerWarning.warning(format!("`{key}`: {warning}"))),
                );
                return Some((Confidence::Verified, object.body.clone()));
            }
            None | Some(DryRun::NamespaceMissing) => {
                return Some((Confidence::Predicted, object.body.clone()));
            }
            Some(DryRun::Conflict { conflicts, .. }) => {
                let unresolved = conflicts.iter().filter(is_unresolved);
                let live = observed.live.object(key);
                self.blocked
                    .extend(unresolved.map(|conflict| field_owner::conflict_reason(object, live, conflict)));
            }
            Some(DryRun::Exists) => {}
            Some(DryRun::Rejected { message, fields }) => self.block_rejected_object(object, message, fields),
            Some(DryRun::Failed(reason)) => {
                self.failed_reads.push(FailedRead::check(format!("`{key}`"), reason))
            }
        }
        None
    }

    fn block_rejected_object(&mut self, object: &Object, message: &str, fields: &[String]) {
        let key = &object.key;
        let named: Vec<String> =
            fields.iter().flat_map(|field| keys(key.kind, field)).map(|key| format!("`{key}`")).collect();
        let what = if named.is_empty() { "the stack file".to_owned() } else { named.join(" or ") };
        let help = &format!(
            "change {what} so that the API server accepts the object. If someone else's change caused the \
             error, revert that change with kubectl"
        );
        let fields = if fields.is_empty() { String::new() } else { format!(" ({})", fields.join(", ")) };
        let reason = format!("the API server rejects `{key}`{fields}: {message}");
        let of_platform = admission_help::blocked_by_platform(Code::Refused, &reason, message);
        self.blocked.push(of_platform.unwrap_or_else(|| Blocked::because(Code::Refused, reason, help)));
    }
}
