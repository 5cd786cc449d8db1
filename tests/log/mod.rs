//! The change log, without a bucket. `tests/bucket/streaming.rs` compares it with a real etcd.

mod choosing;
mod histories;
mod reading;
mod retention;
