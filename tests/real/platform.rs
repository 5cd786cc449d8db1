//! The file of `init --production` among the programs that a platform runs it with. They come from
//! `tests/cluster/build platform`.

mod act;
mod alerts;
mod operator;
mod workflows;

use std::path::PathBuf;

/// A program that was downloaded into a folder of the cache.
fn downloaded(folder: &str, name: &str) -> PathBuf {
    let cache = std::env::var("CLUSTER_CACHE").expect("tests/cluster/enter sets it");
    let program = PathBuf::from(cache).join(folder).join("bin").join(name);
    assert!(program.exists(), "there is no {name}: run `tests/cluster/build platform`");
    program
}
