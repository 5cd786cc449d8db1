//! How long a short-lived pod may take to start.

use std::time::Duration;

/// How long a pod may take to get a node, mount its volumes and pull its image, unless `--step-timeout` applies to the
/// pod. An autoscaler needs up to two minutes to add a node.
pub const START_TIMEOUT: Duration = Duration::from_secs(180);
