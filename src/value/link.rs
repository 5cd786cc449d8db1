//! The links that a request passes through, and the link at which an error stopped it.
//!
//! For example, `dial tcp 10.96.4.7:2379: i/o timeout` has an address, so the name has resolved, and the request
//! stopped at the connection. Why no packet came back is not known, and is not claimed.

use std::fmt;

use serde::Serialize;

/// One link on the way from a client, or from another member, to etcd's data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Link {
    /// The name resolves in DNS.
    Name,
    /// The Service exists, with its selector and its port.
    Service,
    /// The Service leads to the healthy voters, and to nothing else.
    Endpoints,
    /// Packets get through, in both directions.
    Connection,
    /// Each side accepts the other's certificate.
    Tls,
    /// etcd accepts the user, and lets it read.
    Login,
    /// Each member answers as itself.
    Member,
    /// A majority of the voters confirms a request.
    Quorum,
}

/// Words in the errors of etcd and etcdctl. The first that occur decide, because one error wraps another: a failed
/// lookup is reported as a failed dial, and every failed dial as a deadline that has passed.
const ERRORS: [(&str, Link); 21] = [
    ("lookup ", Link::Name),
    ("dial tcp ", Link::Connection),
    ("x509: ", Link::Tls),
    ("tls: ", Link::Tls),
    (".crt: no such file", Link::Tls),
    (".key: no such file", Link::Tls),
    // A handshake that gets no answer says nothing about certificates. Large packets may be dropped.
    ("handshake failed: context deadline exceeded", Link::Connection),
    ("i/o timeout", Link::Connection),
    ("waiting for connections to become ready", Link::Connection),
    // A proxy that closes the connection looks the same as TLS on only one side.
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
    /// The link at which a request of etcd or etcdctl ended with this error; `None` if the text is not known.
    pub(crate) fn stopped_at(error: &str) -> Option<Link> {
        ERRORS.iter().find(|(words, _)| error.contains(words)).map(|(_, link)| *link)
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
    fn each_recorded_error_stops_at_its_link() {
        let recorded = include_str!("link/errors.txt").lines().filter(|line| !line.starts_with('#'));
        for (link, error) in recorded.map(|line| line.split_once('\t').unwrap()) {
            assert_eq!(
                Link::stopped_at(error).map(|link| link.to_string()).as_deref(),
                Some(link),
                "{error}"
            );
        }
        assert_eq!(Link::stopped_at("gremlins in the wires"), None);
    }
}
