//! Why no connection to a pod could be opened.

use std::{io, time::Duration};

use thiserror::Error;

use super::{
    object::ObjectKey,
    policy_delay::{NO_CONNECTION, may_be_filtered},
};

/// How far an attempt to connect got.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Unreached {
    /// A port-forward failed before the API server responded.
    #[error("cannot get `{pod}` from the API server: {cause}")]
    ApiServer {
        /// The pod whose port was to be forwarded.
        pod: ObjectKey,
        /// The error of the connection to the API server.
        cause: String,
    },
    /// The attempt timed out, somewhere on the way.
    #[error("{NO_CONNECTION} {} s", .0.as_secs())]
    Timeout(Duration),
    /// Any other failure, with its description.
    #[error("{0}")]
    Other(String),
}

impl Unreached {
    /// Returns true if a packet filter may have stopped the connection.
    pub(crate) fn may_be_filtered(&self) -> bool {
        match self {
            Unreached::Timeout(_) => true,
            Unreached::ApiServer { cause, .. } | Unreached::Other(cause) => may_be_filtered(cause),
        }
    }
}

/// Recovers the value that a dialer has wrapped in an I/O error. Any other error becomes `Other`.
impl From<&io::Error> for Unreached {
    fn from(error: &io::Error) -> Self {
        let wrapped = error.get_ref().and_then(|inner| inner.downcast_ref::<Unreached>());
        wrapped.cloned().unwrap_or_else(|| Unreached::Other(error.to_string()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn our_timeout_is_recognized_by_its_type_and_not_by_its_words() {
        let timeout = Unreached::Timeout(Duration::from_secs(5));
        assert!(timeout.may_be_filtered());
        assert!(!Unreached::Other(timeout.to_string()).may_be_filtered());
        assert!(Unreached::Other("Connection refused (os error 111)".to_owned()).may_be_filtered());
    }
}
