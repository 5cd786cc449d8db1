//! The selectors that determine which rules and monitors a Prometheus Operator instance loads.

use serde_json::Value;

/// A `Prometheus`, `ThanosRuler` or `PrometheusAgent` object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prometheus {
    /// `Prometheus`, `ThanosRuler` (only loads rules) or `PrometheusAgent` (only scrapes).
    pub kind: &'static str,
    /// The object's namespace.
    pub namespace: String,
    /// The object's name.
    pub name: String,
    /// The selectors for PrometheusRules.
    pub rules: Selection,
    /// The selectors for PodMonitors.
    pub monitors: Selection,
}

/// Label selectors for objects and their namespaces. An empty selector matches everything.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Selection {
    /// The object selector. Null matches nothing.
    pub objects: Value,
    /// The namespace selector. Null matches only the Prometheus object's own namespace.
    pub namespaces: Value,
}
