//! Tests the stack's Kubernetes objects, and how platforms restrict or modify them.

pub mod admission;
pub mod autoscaler;
pub mod first_apply;
pub mod monitoring;
pub mod outside;
pub mod platforms;
pub mod remade;
pub mod root_volumes;
pub mod strict_namespace;
