//! Detects features that only the cluster from `tests/cluster` has, and reports the checks that a test
//! skips on other clusters.

use std::io::Write as _;

/// Says that the current test has not tested this. `tests/run` counts these lines in its summary.
pub fn left_out(what: &str) {
    let line = format!("\nleft out by {}: {what}\n", std::thread::current().name().unwrap_or("a test"));
    // `eprint!` is hidden if the test passes.
    std::io::stderr().write_all(line.as_bytes()).expect("standard error is open");
}

/// A variable that `tests/cluster/enter` sets for the tests' own cluster. Without it, `what` is left out.
pub fn own(variable: &str, what: &str) -> Option<String> {
    let value = std::env::var(variable).ok();
    if value.is_none() {
        left_out(&format!("{what}, which needs the tests' own cluster"));
    }
    value
}

/// The path of the API server's audit log.
pub fn audit_log() -> Option<String> {
    own("CLUSTER_AUDIT_LOG", "what the audit log shows")
}
