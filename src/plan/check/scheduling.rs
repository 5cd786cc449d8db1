//! Finds the scheduling constraints that a member's next pod will have, including those that others have added to the
//! pod template.
//!
//! For example, someone has patched a `nodeSelector` into the StatefulSet. The running pods do not have it yet, but
//! each restarted pod will, so the node checks must apply it too.

use serde_json::Value;

use super::placement;
use crate::{
    desired::Desired,
    plan::{Foreign, compare::template::Template, model::context::PlanContext},
    value::{field::Owned, object::Kind},
    world::observed::Live,
};

/// The fields of a pod's spec that the node checks read.
const FIELDS: [&str; 4] = ["nodeSelector", "affinity", "tolerations", "topologySpreadConstraints"];

/// Returns the desired state, with the constraints that the API server will store in the pod template. If those are
/// unknown, only the stack file's constraints apply.
pub fn with_foreign_constraints(desired: &Desired, live: &Live, template: &Template) -> Desired {
    let stored = match template {
        Template::Stays => live.object(&desired.stateful_set.key).map(|set| &set.body["spec"]["template"]),
        Template::Becomes(template) => Some(template),
        Template::Changes => None,
    };
    let mut merged = desired.clone();
    if let Some(stored) = stored {
        for field in FIELDS {
            merged.pod.body["spec"][field] = Value::clone(&stored["spec"][field]);
        }
    }
    merged
}

/// Returns the foreign scheduling constraints that `--take` can remove.
pub fn removable_fields(foreign: &[Foreign]) -> Vec<Owned> {
    let is_constraint = |foreign: &Foreign| {
        let field = foreign.field.strip_prefix("spec.template.spec.").unwrap_or_default();
        foreign.key.kind == Kind::StatefulSet && FIELDS.iter().any(|name| field.starts_with(name))
    };
    let removable = foreign.iter().filter(|foreign| foreign.removable && !foreign.tolerated);
    removable.filter(|foreign| is_constraint(foreign)).map(Foreign::owned).collect()
}

/// Whether a node could run this member with the stack file's constraints, but not with those of the live template.
pub fn is_excluded_by_foreign_fields(
    PlanContext { desired, observed, .. }: PlanContext<'_>,
    ordinal: usize,
) -> bool {
    let live = &observed.live;
    let has_node =
        |desired: &Desired| placement::find_node_for_restart(desired, live, ordinal, &[].into()).is_ok();
    has_node(desired) && !has_node(&with_foreign_constraints(desired, live, &Template::Stays))
}
