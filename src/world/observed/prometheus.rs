//! Which rules and monitors a Prometheus of the Prometheus operator loads.

use serde_json::Value;

/// A `Prometheus`, or an object that does part of its work.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prometheus {
    /// `Prometheus`, `ThanosRuler`, which only loads rules, or `PrometheusAgent`, which only scrapes.
    pub kind: &'static str,
    /// Its namespace.
    pub namespace: String,
    /// Its name.
    pub name: String,
    /// How it chooses PrometheusRules.
    pub rules: Selection,
    /// How it chooses PodMonitors.
    pub monitors: Selection,
}

/// Two label selectors. An empty one selects everything.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Selection {
    /// For the objects; null selects none.
    pub objects: Value,
    /// For their namespaces; null selects that of the Prometheus.
    pub namespaces: Value,
}
