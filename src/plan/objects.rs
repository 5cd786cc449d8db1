//! Works out which body to apply for each Kubernetes object, and predicts what the API server will store.

pub mod adjust;
pub mod as_applied;
pub mod between_moves;
pub mod changes_by_moves;
pub mod dry_runs;
pub mod holds;
pub mod immutable;
pub mod limit_ranges;
pub mod plaintext_stage;
pub mod quantities;
pub mod recreate;
pub mod same_value;
mod size;
pub mod versions;
