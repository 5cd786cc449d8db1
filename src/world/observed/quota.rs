//! What a namespace can use, and what it uses.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::value::quantity::Quantity;

/// A ResourceQuota.
/// <https://kubernetes.io/docs/concepts/policy/resource-quotas/>
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quota {
    /// Its name.
    pub name: String,
    /// The limit for each resource, by its name in the quota.
    pub hard: BTreeMap<String, Quantity>,
    /// How much of it is in use.
    pub used: BTreeMap<String, Quantity>,
    /// Which pods it counts; all of them if empty.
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
