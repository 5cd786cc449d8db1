//! Classifies Kubernetes, etcd and snapshot errors by how a run should react to them.

use thiserror::Error;

use crate::{
    backup::snapshot,
    clients::{etcd, kubernetes},
    value::message::{Message, message},
    value::unreached::Unreached,
};

/// Why a call failed, classified by what the run can do about it.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum Failure {
    /// The call had no effect, and retrying would not help.
    #[error("{}", .0.text())]
    Refused(Message),
    /// The call had no effect, but may succeed later. Examples are etcd's `unhealthy cluster` error, a lagging
    /// learner, and a pod that is still starting.
    #[error("{0}")]
    NotNow(String),
    /// Like `NotNow`, with advice for the case that the retries run out.
    #[error("{}", .0.text())]
    Busy(Message),
    /// No connection to the member could be opened. A run treats this like `NotNow`.
    #[error("{}", etcd::Error::Unreachable(.0.clone()))]
    Unreachable(Unreached),
    /// The call may or may not have taken effect. Read the live state to find out.
    #[error("{0}")]
    Unknown(String),
    /// The object was recreated or changed since it was read.
    #[error("{0}")]
    Stale(String),
    /// The run has lost its lock or could not renew it, and must not write anything else.
    #[error("{0}")]
    LockLost(String),
}

impl Failure {
    /// Describes the failure for the user. Only `Refused` and `Busy` can suggest a command.
    pub fn message(&self) -> Message {
        match self {
            Failure::Refused(reason) | Failure::Busy(reason) => reason.clone(),
            other => other.to_string().into(),
        }
    }

    /// Whether the same call may succeed if it is repeated. An earlier attempt may have taken effect.
    pub(super) fn is_retryable(&self) -> bool {
        matches!(self, Failure::NotNow(_) | Failure::Busy(_) | Failure::Unreachable(_) | Failure::Unknown(_))
    }

    /// Builds the failure of a run whose lock may have expired. `reason` says why the renewal failed.
    pub(super) fn unrenewed_lock(reason: &str) -> Self {
        Failure::LockLost(format!("it could not be renewed: {reason}"))
    }

    /// Converts a failure of `World::hold_lock` for a caller that does not wait for a later renewal.
    pub(super) fn into_lock_loss(self) -> Self {
        match self {
            Failure::Unknown(reason) => Failure::unrenewed_lock(&reason),
            lost => lost,
        }
    }
}

impl From<kubernetes::Error> for Failure {
    fn from(error: kubernetes::Error) -> Self {
        let text = error.to_string();
        match error {
            kubernetes::Error::PendingRelease { .. } if let Some(help) = error.help() => {
                Failure::Busy(message!("{text}: {help}", text, help))
            }
            error if error.is_stale() => Failure::Stale(text),
            error if error.is_ambiguous() => Failure::Unknown(text),
            error => Failure::Refused(error.message()),
        }
    }
}

impl From<etcd::Error> for Failure {
    fn from(error: etcd::Error) -> Self {
        let text = error.to_string();
        match error {
            etcd::Error::Unreachable(why) => Failure::Unreachable(why),
            error if error.is_transient() => Failure::NotNow(text),
            error if error.is_ambiguous() => Failure::Unknown(text),
            error => Failure::Refused(error.message()),
        }
    }
}

/// An interrupted or corrupted download may succeed on a retry. A problem with a local directory or file will persist.
impl From<snapshot::Error> for Failure {
    fn from(error: snapshot::Error) -> Self {
        let text = format!("{error}; {}", error.help());
        match error {
            snapshot::Error::Member(_)
            | snapshot::Error::NotSent(_)
            | snapshot::Error::Damaged { .. }
            | snapshot::Error::NoTrailer { .. }
            | snapshot::Error::Exists(_) => Failure::NotNow(text),
            snapshot::Error::Directory { .. }
            | snapshot::Error::File { .. }
            | snapshot::Error::Key(_)
            | snapshot::Error::Another(_)
            | snapshot::Error::Unreadable => Failure::Refused(text.into()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pending_helm_release_is_retried_and_suggests_a_rollback() {
        let pending =
            kubernetes::Error::PendingRelease { namespace: "a".to_owned(), release: "shop".to_owned() };
        let failure = Failure::from(pending);
        assert!(failure.is_retryable());
        assert_eq!(
            failure.message().text(),
            "Helm is changing release `shop`: wait for it to finish, or run `helm --namespace a rollback shop`"
        );
    }
}
