//! Tests the CLI commands, the Helm chart and the engine on its own.

pub mod advice;
pub mod approved;
pub mod audited;
pub mod chart;
pub mod engine;
pub mod examples;
pub mod fleets;
pub mod locks;
pub mod looking;
pub mod recordings;
pub mod refusals;
pub mod several;
pub mod synced;
pub mod usage;
