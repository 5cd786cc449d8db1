//! The stages that a request to etcd passes through, and how to tell from an error which stage failed.
//!
//! For example, `dial tcp 10.96.4.7:2379: i/o timeout` contains an IP address, so DNS worked and the connection failed.
//! The error does not say why no packet came back, and we do not guess.

use std::fmt;

use serde::Serialize;

/// One stage of the path from a client or a peer to etcd's data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum PathStage {
    /// The name resolves in DNS.
    Name,
    /// The Service exists, with its selector and its port.
    Service,
    /// The Service routes to exactly the healthy voters.
    Endpoints,
    /// Packets get through, in both directions.
    Connection,
    /// Each side accepts the other's certificate.
    Tls,
    /// etcd authenticates the user and allows reads.
    Login,
    /// The expected member responds at each address.
    Member,
    /// A majority of the voters confirms a request.
    Quorum,
}

/// Maps substrings of etcd and etcdctl errors to the stage that failed. The first matching entry wins. Order matters
/// because errors are nested: a DNS error is wrapped in a dial error, which is wrapped in a deadline error.
const ERROR_PATTERNS: [(&str, PathStage); 21] = [
    ("lookup ", PathStage::Name),
    ("dial tcp ", PathStage::Connection),
    ("x509: ", PathStage::Tls),
    ("tls: ", PathStage::Tls),
    (".crt: no such file", PathStage::Tls),
    (".key: no such file", PathStage::Tls),
    // A handshake timeout is not a certificate problem. The network may be dropping large packets.
    ("handshake failed: context deadline exceeded", PathStage::Connection),
    ("i/o timeout", PathStage::Connection),
    ("waiting for connections to become ready", PathStage::Connection),
    // EOF is ambiguous: a proxy may have closed the connection, or only one side may be using TLS.
    ("handshake failed: EOF", PathStage::Connection),
    ("server preface: EOF", PathStage::Connection),
    ("connection error", PathStage::Connection),
    ("etcdserver: authentication failed", PathStage::Login),
    ("etcdserver: permission denied", PathStage::Login),
    ("etcdserver: user name", PathStage::Login),
    ("etcdserver: invalid auth token", PathStage::Login),
    ("etcdserver: corrupt cluster", PathStage::Member),
    ("etcdserver: rpc not supported for learner", PathStage::Member),
    ("etcdserver: request timed out", PathStage::Quorum),
    ("etcdserver: no leader", PathStage::Quorum),
    ("desc = context deadline exceeded", PathStage::Quorum),
];

impl PathStage {
    /// Returns the stage at which an etcd or etcdctl request failed, or `None` if the error is not recognized.
    pub(crate) fn failed_stage(error: &str) -> Option<PathStage> {
        ERROR_PATTERNS.iter().find(|(pattern, _)| error.contains(pattern)).map(|(_, stage)| *stage)
    }
}

impl fmt::Display for PathStage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            PathStage::Name => "name",
            PathStage::Service => "Service",
            PathStage::Endpoints => "endpoints",
            PathStage::Connection => "connection",
            PathStage::Tls => "TLS",
            PathStage::Login => "login",
            PathStage::Member => "members",
            PathStage::Quorum => "quorum",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_recorded_error_maps_to_the_stage_that_failed() {
        let recorded = include_str!("path_stage/errors.txt").lines().filter(|line| !line.starts_with('#'));
        for (stage, error) in recorded.map(|line| line.split_once('\t').unwrap()) {
            assert_eq!(
                PathStage::failed_stage(error).map(|stage| stage.to_string()).as_deref(),
                Some(stage),
                "{error}"
            );
        }
        assert_eq!(PathStage::failed_stage("gremlins in the wires"), None);
    }
}
