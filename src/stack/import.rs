//! Stack files that the tool writes: for a running cluster, for the values of a chart, or to start from.

pub mod from_cluster;
pub mod from_values;
pub mod starter;
