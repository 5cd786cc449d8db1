//! Builds the steps that adopt existing objects. Each object is adopted in its own step, before it is applied.

use super::{Inputs, is_sealed, with_live_membership_fields};
use crate::{
    plan::{Action, Step, ownership::adopt},
    value::object::{Object, ObjectKey},
};

pub fn adoptions(inputs: &Inputs<'_>, is_selected: impl Fn(&ObjectKey) -> bool) -> Vec<Step> {
    let objects = inputs
        .desired
        .objects()
        .into_iter()
        .filter(|object| is_selected(&object.key) && !must_wait_for_bootstrap(inputs, &object.key));
    objects.filter_map(|object| adoption_step(inputs, object)).collect()
}

/// Returns true if adopting `key` must wait until the bootstrap has finished. This only applies to the client
/// Service, so that clients cannot write to a cluster that might be bootstrapped again.
pub fn must_wait_for_bootstrap(inputs: &Inputs<'_>, key: &ObjectKey) -> bool {
    let bootstrapped = inputs.context.recorded.is_some() && is_sealed(inputs);
    *key == inputs.desired.names.client_service() && inputs.adopting.contains_key(key) && !bootstrapped
}

pub fn adoption_step(inputs: &Inputs<'_>, object: &Object) -> Option<Step> {
    let key = &object.key;
    let (Some(from), None) = (inputs.adopting.get(key), inputs.recreated.get(key)) else { return None };
    let uid = inputs.live.object(key)?.uid()?.to_owned();
    let action =
        Action::Adopt { object: with_live_membership_fields(inputs, object), uid, from: from.clone() };
    Some(Step::new(format!("adopt {key} from {}", adopt::makers(from)), vec![action]))
}
