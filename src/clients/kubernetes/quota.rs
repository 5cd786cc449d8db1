//! Reads the ResourceQuotas of a namespace.

use std::collections::BTreeMap;

use serde_json::Value;

use super::{Error, Reader, path};
use crate::{
    value::{object::items, quantity::Quantity},
    world::observed::{Lookup, Quota, Scope},
};

impl Reader {
    /// Lists the quotas of a namespace, if we have permission.
    pub(super) async fn quotas(&self, namespace: &str) -> Result<Lookup<Vec<Quota>>, Error> {
        let path = path::in_namespace("/api/v1", namespace, "resourcequotas");
        self.http.list_optional_cached(&path, "quotas", |body| Some(parse_quota(body))).await
    }
}

fn string_or_empty(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

fn parse_quota(body: &Value) -> Quota {
    let plain = items(&body["spec"]["scopes"]).map(|name| Scope {
        name: string_or_empty(name),
        operator: "Exists".to_owned(),
        values: Vec::new(),
    });
    let selected = items(&body["spec"]["scopeSelector"]["matchExpressions"]).map(|expression| Scope {
        name: string_or_empty(&expression["scopeName"]),
        operator: string_or_empty(&expression["operator"]),
        values: items(&expression["values"]).map(string_or_empty).collect(),
    });
    Quota {
        name: string_or_empty(&body["metadata"]["name"]),
        hard: parse_quantities(&body["spec"]["hard"]),
        used: parse_quantities(&body["status"]["used"]),
        scopes: plain.chain(selected).collect(),
    }
}

fn parse_quantities(table: &Value) -> BTreeMap<String, Quantity> {
    let all = table.as_object().into_iter().flatten();
    all.filter_map(|(name, amount)| Some((name.clone(), amount.as_str()?.parse().ok()?))).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_quota_is_read_with_its_scopes() {
        let read = parse_quota(&json!({
            "metadata": { "name": "team" },
            "spec": {
                "hard": { "requests.cpu": "2", "pods": "10" },
                "scopes": ["NotTerminating"],
                "scopeSelector": { "matchExpressions": [
                    { "scopeName": "PriorityClass", "operator": "In", "values": ["high"] },
                ] },
            },
            "status": { "used": { "requests.cpu": "1500m", "pods": "3" } },
        }));
        let scope = |name: &str, operator: &str, values: &[&str]| Scope {
            name: name.into(),
            operator: operator.into(),
            values: values.iter().map(|value| (*value).to_owned()).collect(),
        };
        let amounts = |cpu: &str, pods: &str| {
            [("pods", pods), ("requests.cpu", cpu)]
                .map(|(name, amount)| (name.to_owned(), amount.parse().unwrap()))
                .into()
        };
        assert_eq!(read.name, "team");
        assert_eq!((read.hard, read.used), (amounts("2", "10"), amounts("1500m", "3")));
        let scopes = [scope("NotTerminating", "Exists", &[]), scope("PriorityClass", "In", &["high"])];
        assert_eq!(read.scopes, scopes);
    }
}
