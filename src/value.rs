//! Plain values that all other modules share. They read no file, no clock and no network.

pub mod access;
pub mod binding;
pub mod canonical;
pub mod certificate;
pub mod claim_metadata;
pub mod crash_log;
pub mod field;
pub(crate) mod git_ops;
pub mod key;
pub mod limit;
pub mod member;
pub mod member_log;
pub mod object;
pub mod options;
pub(crate) mod point;
pub mod put_back;
pub mod quantity;
pub(crate) mod recipient;
pub(crate) mod references;
pub mod repair;
pub(crate) mod service_ports;
pub mod shell;
pub(crate) mod streamer;
pub mod transfer;
pub mod version;
pub mod vitals;
