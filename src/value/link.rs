//! The stages that a request to etcd passes through, and how to tell from an error which stage failed.
//!
//! For example, `dial tcp 10.96.4.7:2379: i/o timeout` contains an IP address, so DNS worked and the connection failed.
//! The error does not say why no packet came back, and we do not guess.

use std::fmt;

use serde::Serialize;

/// One stage of the path from a client or a peer to etcd's data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Link {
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
const ERROR_PATTERNS: [(&str, Link); 21] = [
    ("lookup ", Link::Name),
    ("dial tcp ", Link::Connection),
    ("x509: ", Link::Tls),
    ("tls: ", Link::Tls),
    (".crt: no such file", Link::Tls),
    (".key: no such file", Link::Tls),
    // A handshake timeout is not a certificate problem. The network may be dropping large packets.
    ("handshake failed: context deadline exceeded", Link::Connection),
    ("i/o timeout", Link::Connection),
    ("waiting for connections to become ready", Link::Connection),
    // EOF is ambiguous: a proxy may have closed the connection, or only one side may be using TLS.
    ("handshake failed: EOF", Link::Connection),
    ("server preface: EOF", Link::Connection),
    ("connection error", Link::Connection),
    ("etcdserver: authentication failed", Link::Login),
    ("etcdserver: permission denied", Link::Login),
    ("etcdserver: user name", Link::Login),
    ("etcdserver: invalid auth token", Link::Login),
    ("etcdserver: corrupt cluster", Link::Member),
    ("etcdserver: rpc not supported for learner", Link::Member),
    ("etcdserver: request timed out", Link::Quorum),
    ("etcdserver: no leader", Link::Quorum),
    ("desc = context deadline exceeded", Link::Quorum),
];

impl Link {
    /// Returns the stage at which an etcd or etcdctl request failed, or `None` if the error is not recognized.
    pub(crate) fn failed_stage(error: &str) -> Option<Link> {
        ERROR_PATTERNS.iter().find(|(pattern, _)| error.contains(pattern)).map(|(_, link)| *link)
    }
}

impl fmt::Display for Link {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Link::Name => "name",
            Link::Service => "Service",
            Link::Endpoints => "endpoints",
            Link::Connection => "connection",
            Link::Tls => "TLS",
            Link::Login => "login",
            Link::Member => "members",
            Link::Quorum => "quorum",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_recorded_error_maps_to_the_stage_that_failed() {
        let recorded = include_str!("link/errors.txt").lines().filter(|line| !line.starts_with('#'));
        for (link, error) in recorded.map(|line| line.split_once('\t').unwrap()) {
            assert_eq!(
                Link::failed_stage(error).map(|link| link.to_string()).as_deref(),
                Some(link),
                "{error}"
            );
        }
        assert_eq!(Link::failed_stage("gremlins in the wires"), None);
    }
}
