//! What the API server says about each object, and what follows.

use serde_json::Value;

use super::Comparison;
use crate::{
    desired::keys,
    plan::{
        Blocked, Code, Confidence,
        model::{admission_help, given::Given},
        ownership::field_owner,
    },
    value::object::Object,
    world::observed::{Conflict, Proposal, Unread},
};

impl Comparison {
    /// The object as it would be stored, and how certain that is; `None` once a refusal
    /// has been reported.
    pub(super) fn proposal(&mut self, given: Given<'_>, object: &Object) -> Option<(Confidence, Value)> {
        match given.observed.proposals.get(&object.key) {
            None => Some((Confidence::Predicted, object.body.clone())),
            Some(proposal) => self.proposed(given, object, proposal),
        }
    }

    fn proposed(
        &mut self,
        given: Given<'_>,
        object: &Object,
        proposal: &Proposal,
    ) -> Option<(Confidence, Value)> {
        let Given { observed, intended, .. } = given;
        let key = &object.key;
        match proposal {
            Proposal::Accepted { object, warnings } => {
                self.warnings.extend(warnings.iter().map(|warning| format!("`{key}`: {warning}")));
                return Some((Confidence::Verified, object.body.clone()));
            }
            Proposal::NamespaceMissing => return Some((Confidence::Predicted, object.body.clone())),
            Proposal::Conflict { conflicts, forced } => {
                let open: Vec<&Conflict> =
                    conflicts.iter().filter(|one| !field_owner::is_taken(&intended.take, key, one)).collect();
                if open.is_empty() {
                    return self.proposed(given, object, forced);
                }
                let live = observed.live.object(key);
                let cards = open.iter().map(|one| field_owner::conflict_reason(object, live, one));
                self.blocked.extend(cards);
            }
            Proposal::Exists => {}
            Proposal::Rejected { message, fields } => self.rejected(object, message, fields),
            Proposal::Failed(reason) => self.unread.push(Unread::check(format!("`{key}`"), reason)),
        }
        None
    }

    fn rejected(&mut self, object: &Object, message: &str, fields: &[String]) {
        let key = &object.key;
        let named: Vec<String> =
            fields.iter().flat_map(|field| keys(key.kind, field)).map(|key| format!("`{key}`")).collect();
        let what = if named.is_empty() { "the stack file".to_owned() } else { named.join(" or ") };
        let help = &format!(
            "change {what} so that the server accepts it, or use kubectl to undo what someone else set"
        );
        let fields = if fields.is_empty() { String::new() } else { format!(" ({})", fields.join(", ")) };
        let reason = format!("the API server rejects `{key}`{fields}: {message}");
        let of_platform = admission_help::of_platform(Code::Refused, &reason, message);
        self.blocked.push(of_platform.unwrap_or_else(|| Blocked::because(Code::Refused, reason, help)));
    }
}
