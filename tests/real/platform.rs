//! Tests the `init --production` stack file with the GitHub workflows and the Prometheus operator.
//! `tests/cluster/build platform` provides the programs that these tests need.

mod act;
mod alerts;
mod operator;
mod other_ci;
mod untrusted;
mod workflows;
