//! Tests the `init --production` stack file with the GitHub workflows and the Prometheus operator.
//! `tests/cluster/build platform` provides the programs that these tests need.

mod act;
mod alerts;
mod operator;
mod other_ci;
mod untrusted;
mod workflows;

use std::path::PathBuf;

/// A program that was downloaded into a folder of the cache.
fn downloaded(dir: &str, name: &str) -> PathBuf {
    let cache = std::env::var("CLUSTER_CACHE").expect("tests/cluster/enter sets it");
    let program = PathBuf::from(cache).join(dir).join("bin").join(name);
    assert!(program.exists(), "there is no {name}: run `tests/cluster/build platform`");
    program
}
