//! Kubernetes objects that are created, changed, recreated and pruned.

pub mod differences;
pub mod earlier_defaults;
pub mod gone;
pub mod keys;
pub mod meshes;
pub mod monitoring;
pub mod outside;
pub mod pruned;
pub mod quotas;
pub mod remade;
pub mod selected;
pub mod small_pods;
pub mod user_ids;
