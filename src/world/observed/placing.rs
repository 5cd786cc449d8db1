//! What determines where a member's pod can run: nodes and existing volumes.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::value::quantity::Quantity;

/// A node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Node {
    /// Its name.
    pub name: String,
    /// Its zone, by label.
    pub zone: Option<String>,
    /// Whether it is Ready.
    pub ready: bool,
    /// Whether new pods can be assigned to it.
    pub schedulable: bool,
    /// What determines which pods can run on it; `None` in a recording, which it
    /// would make too large.
    #[serde(skip)]
    pub traits: Option<Traits>,
}

/// What determines which pods can run on a node.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Traits {
    /// Its labels.
    pub labels: BTreeMap<String, String>,
    /// Its taints, including one for a cordon.
    pub taints: Vec<Value>,
}

/// A PersistentVolume that can be bound to a claim.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Volume {
    /// Its name.
    pub name: String,
    /// The claim that it is or was last bound to, as `NAMESPACE/NAME`.
    pub claim: Option<String>,
    /// Whether that claim is gone. A new one may have the same name.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub released: bool,
    /// Whether it is available for a claim.
    pub free: bool,
    /// Whether more are created on demand, so that no claim needs a free one.
    #[serde(default)]
    pub on_demand: bool,
    /// Whether it is emptied or deleted after its claim is deleted.
    pub emptied: bool,
    /// How large it is.
    pub capacity: Option<Quantity>,
    /// How it may be mounted.
    pub access_modes: Vec<String>,
    /// `Filesystem` or `Block`.
    pub mode: String,
    /// The nodes that can use it, as a node selector; all nodes if null.
    pub nodes: Value,
}
