//! Why a call failed, classified by what the run can do about it. Each client's errors are mapped to these classes.

use thiserror::Error;

use crate::{
    backup::snapshot,
    clients::{etcd, kubernetes},
};

/// Why a call failed, classified by what the run can do about it.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum Failure {
    /// Nothing was done, and a retry would not help.
    #[error("{0}")]
    Refused(String),
    /// Nothing was done, and waiting may help: `unhealthy cluster`, a learner
    /// that lags, a pod that does not answer yet.
    #[error("{0}")]
    NotNow(String),
    /// It is unknown whether the call had its effect: read the live state, then decide.
    #[error("{0}")]
    Unknown(String),
    /// The object was recreated or changed since it was read.
    #[error("{0}")]
    Stale(String),
    /// Another run holds the lock: nothing more may be written.
    #[error("{0}")]
    LockLost(String),
}

impl From<kubernetes::Error> for Failure {
    fn from(error: kubernetes::Error) -> Self {
        let text = error.to_string();
        match error {
            error if error.is_stale() => Failure::Stale(text),
            error if error.is_ambiguous() => Failure::Unknown(text),
            _ => Failure::Refused(text),
        }
    }
}

impl From<etcd::Error> for Failure {
    fn from(error: etcd::Error) -> Self {
        let text = error.to_string();
        match error {
            error if error.is_transient() => Failure::NotNow(text),
            error if error.is_ambiguous() => Failure::Unknown(text),
            _ => Failure::Refused(text),
        }
    }
}

/// A snapshot that broke off or arrived damaged may be whole on a retry, but an unusable folder or file stays
/// unusable.
impl From<snapshot::Error> for Failure {
    fn from(error: snapshot::Error) -> Self {
        let text = format!("{error}; {}", error.help());
        match error {
            snapshot::Error::Member(_)
            | snapshot::Error::NotSent(_)
            | snapshot::Error::Damaged { .. }
            | snapshot::Error::NoTrailer { .. }
            | snapshot::Error::Exists(_) => Failure::NotNow(text),
            snapshot::Error::Folder { .. }
            | snapshot::Error::File { .. }
            | snapshot::Error::Another(_)
            | snapshot::Error::Unreadable => Failure::Refused(text),
        }
    }
}
