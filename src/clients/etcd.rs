//! A client for individual etcd members.
//!
//! A [`Client`] talks to exactly one member, over any byte stream that a [`Dial`] opens, such as a port-forward or
//! a socket. It does not fail over or load-balance, because most requests concern a specific member. Responses are
//! converted to the types in `value::member`.
//!
//! This module knows nothing about Kubernetes and makes no decisions. It is the only user of `tonic`.

mod auth;
mod change;
mod channel;
mod client;
mod deadlines;
mod error;
mod http;
mod keys;
mod login;
mod metrics;
mod pages;
mod receiver;
mod response;
mod snapshot;
mod source;
mod tls;
mod watch;

// Generated from etcd.proto by tools/generate-proto.
#[rustfmt::skip]
mod proto;

use std::{io, sync::Arc};

use futures::future::BoxFuture;
use tokio::io::{AsyncRead, AsyncWrite};

pub(crate) use auth::{decode_stored_role, decode_stored_user};
pub use change::Change;
pub use client::Client;
pub use deadlines::{CHANGE_DEADLINE, CONNECT_TIMEOUT, READ_DEADLINE, STATUS_DEADLINE};
pub use error::{Error, NO_USER};
pub(crate) use http::fetch_body;
pub use keys::KeyWrite;
pub(crate) use keys::{Reach, Record};
pub use receiver::{send_signal, send_snapshot};
pub(crate) use response::decode_stored_alarm;
pub use snapshot::{SILENCE, Snapshot, TRAILER};
pub(crate) use source::{SourceCluster, dial_tcp};
pub use tls::{Hello, hello};
pub(crate) use watch::{Ended, Watch, Watched, Written};

/// A bidirectional byte stream.
pub trait Stream: AsyncRead + AsyncWrite + Unpin + Send {}

impl<T: AsyncRead + AsyncWrite + Unpin + Send> Stream for T {}

/// Opens a connection to one port of a member. A client calls it for the first request and after losing the
/// connection, and also for each snapshot, watch and HTTP request.
pub type Dial = Arc<dyn Fn() -> BoxFuture<'static, io::Result<Box<dyn Stream>>> + Send + Sync>;

/// The value of a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The bytes stored under the key.
    pub value: Vec<u8>,
    /// The revision at which the key was last modified.
    pub mod_revision: i64,
}
