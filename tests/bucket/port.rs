//! Ports for the servers that tests start.

use std::net::{IpAddr, SocketAddr};

use tokio::net::TcpSocket;

/// A port that stays reserved until the tests end, also while its server is stopped.
///
/// Linux hands out a released port again, even to the same test. It skips one that is bound, yet
/// lets a server listen there if both sockets have `SO_REUSEADDR`, which Go and Node.js set. Until
/// then, connections are refused.
pub fn reserved(host: impl Into<IpAddr>) -> SocketAddr {
    let socket = TcpSocket::new_v4().expect("a socket");
    socket.set_reuseaddr(true).expect("an option of the socket");
    socket.bind(SocketAddr::new(host.into(), 0)).expect("a free port");
    let address = socket.local_addr().expect("a bound port");
    std::mem::forget(socket);
    address
}
