//! Tests of the change log that need no bucket. `tests/bucket/streaming.rs` compares the log with a
//! real etcd.

mod choosing;
mod deleting;
mod edits;
mod histories;
mod installs;
mod lost_stacks;
mod reading;
mod retention;
