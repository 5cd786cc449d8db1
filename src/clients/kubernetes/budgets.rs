//! Lists the PodDisruptionBudgets of a namespace.

use serde_json::Value;

use super::{Error, Reader, parse, path};
use crate::{
    value::object::Kind,
    world::observed::{Budget, Lookup},
};

impl Reader {
    /// Lists the PodDisruptionBudgets of a namespace. The permission for this is optional.
    pub(crate) async fn disruption_budgets(&self, namespace: &str) -> Result<Lookup<Vec<Budget>>, Error> {
        let path = path::collection(Kind::PodDisruptionBudget, Some(namespace));
        let budget = |body: &Value| {
            let name = parse::metadata_field(body, "name").to_owned();
            Some(Budget { name, selector: body["spec"]["selector"].clone() })
        };
        self.http.list_optional_cached(&path, "PodDisruptionBudgets", budget).await
    }
}
