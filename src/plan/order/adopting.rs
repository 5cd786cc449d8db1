//! Adopts objects that others made, each in a step before the one that applies it.

use super::{Inputs, as_between_moves, sealed};
use crate::{
    plan::{Action, Step, ownership::adopt},
    value::object::{Object, ObjectKey},
};

pub fn adoptions(inputs: &Inputs<'_>, is_among: impl Fn(&ObjectKey) -> bool) -> Vec<Step> {
    let objects = inputs
        .desired
        .objects()
        .into_iter()
        .filter(|object| is_among(&object.key) && !waits(inputs, &object.key));
    objects.filter_map(|object| adoption(inputs, object)).collect()
}

/// Whether an object of others stays as it is for now: the client Service, until no
/// client can write to a cluster that could be bootstrapped again.
pub fn waits(inputs: &Inputs<'_>, key: &ObjectKey) -> bool {
    let bootstrapped = inputs.cluster_id.is_some() && sealed(inputs);
    *key == inputs.desired.names.client_service() && inputs.adopting.contains_key(key) && !bootstrapped
}

pub fn adoption(inputs: &Inputs<'_>, object: &Object) -> Option<Step> {
    let key = &object.key;
    let (Some(from), None) = (inputs.adopting.get(key), inputs.recreated.get(key)) else { return None };
    let uid = inputs.live.object(key)?.uid()?.to_owned();
    let action = Action::Adopt { object: as_between_moves(inputs, object), uid, from: from.clone() };
    Some(Step::new(format!("adopt {key} from {}", adopt::makers(from)), vec![action]))
}
