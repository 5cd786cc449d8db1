//! A namespace's resource quotas and current usage.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::value::quantity::Quantity;

/// A ResourceQuota.
/// <https://kubernetes.io/docs/concepts/policy/resource-quotas/>
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quota {
    /// The quota's name.
    pub name: String,
    /// The limit for each resource, by its name in the quota.
    pub hard: BTreeMap<String, Quantity>,
    /// The current usage of each resource.
    pub used: BTreeMap<String, Quantity>,
    /// The scopes that select which pods count against the quota. Empty means all pods.
    pub scopes: Vec<Scope>,
}

/// Which pods a quota counts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scope {
    /// `BestEffort`, `NotTerminating`, `PriorityClass`, ...
    pub name: String,
    /// `Exists`, `In`, `NotIn`, `DoesNotExist`.
    pub operator: String,
    /// The values of `In` and `NotIn`.
    pub values: Vec<String>,
}
