//! Adopts an object that another tool created.

use super::{Halt, Run, World, until::SOON};
use crate::value::{
    field::takeover::{self, Predecessor},
    object::Object,
};

impl<W: World> Run<'_, W> {
    /// Takes ownership of the object's fields from the field managers in `from`, which the plan showed to the user.
    /// Other field managers keep their fields. This is idempotent.
    pub(super) async fn adopt(
        &mut self,
        object: &Object,
        uid: &str,
        from: &[Predecessor],
    ) -> Result<(), Halt> {
        self.retry_transient_failures(SOON, async |run| {
            let live = run.read_planned_object(&object.key, uid).await?;
            require_planned_managers(object, &live, from)?;
            Ok(run.world.adopt(object, uid, live.resource_version()).await)
        })
        .await
    }
}

/// Fails if the adoption would now take fields, or affect field managers, that the approved plan did not show.
fn require_planned_managers(object: &Object, live: &Object, from: &[Predecessor]) -> Result<(), Halt> {
    let live_managers = takeover::predecessors(&live.body, &object.body);
    match live_managers.iter().find(|manager| !from.iter().any(|planned| planned.covers(manager))) {
        None => Ok(()),
        Some(unplanned) => Err(Halt::because(format!(
            "`{}` was changed by {} after the plan was made: plan again",
            object.key, unplanned.manager
        ))),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::value::object::{Kind, ObjectKey};

    fn object(managers: Value) -> Object {
        let key = ObjectKey::new(Kind::Service, "ns", "orders");
        Object {
            key,
            body: json!({ "metadata": { "managedFields": managers }, "spec": { "type": "ClusterIP" } }),
        }
    }

    #[test]
    fn adoption_fails_if_it_would_take_fields_not_in_the_plan() {
        let set_by = |manager: &str, fields: Value| json!({ "manager": manager, "operation": "Update", "fieldsV1": { "f:spec": fields } });
        let helm = || set_by("helm", json!({ "f:type": {} }));
        let planned = object(json!([helm()]));
        let from = takeover::predecessors(&planned.body, &planned.body);
        let is_accepted =
            |managers: Value| require_planned_managers(&planned, &object(managers), &from).is_ok();
        assert!(is_accepted(json!([helm()])));
        assert!(is_accepted(json!([helm(), set_by("ann", json!({ "f:note": {} }))])));
        assert!(!is_accepted(json!([helm(), set_by("kubectl-edit", json!({ "f:type": {} }))])));
        assert!(!is_accepted(json!([set_by("helm", json!({ "f:type": {}, "f:ports": {} }))])));
        // This tool already owns the field.
        assert!(is_accepted(
            json!([{ "manager": "etcdctl-stack", "operation": "Apply", "fieldsV1": { "f:spec": { "f:type": {} } } }])
        ));
    }
}
