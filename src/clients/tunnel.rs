//! Connects to members through a port-forward or, from inside the pod network, directly.
//!
//! This combines the `kubernetes` client, which opens streams to pods, with the `etcd` client, which uses
//! them.

use std::{
    collections::BTreeMap,
    io,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};

use futures::FutureExt;
use tokio::net::TcpStream;

use crate::{
    clients::{
        etcd::{self, Hello},
        kubernetes::Reader,
        pki,
    },
    desired::{Names, ORDINALS},
    value::{
        certificate::{Credentials, Handshake, Side},
        object::ObjectKey,
    },
    world::observed::Pod,
};

/// Returns a dialer that opens a new port-forward to `pod` for each connection.
pub fn dial(reader: &Reader, pod: ObjectKey, port: u16) -> etcd::Dial {
    let reader = reader.clone();
    Arc::new(move || {
        let reader = reader.clone();
        let pod = pod.clone();
        async move {
            let stream = reader.forward(&pod, port).await?;
            Ok::<Box<dyn etcd::Stream>, io::Error>(Box::new(stream))
        }
        .boxed()
    })
}

/// Opens a port-forward to a member's client port at once, so that it does not have to wait for the list of pods.
/// Returns a dialer that hands out this port-forward first. Returns `None` inside the pod network.
pub fn dial_early(reader: &Reader, names: &Names, ordinal: usize) -> Option<etcd::Dial> {
    if reader.has_direct_pod_access() {
        return None;
    }
    let dial = dial(reader, names.pod(ordinal), names.ports.client);
    let first = Mutex::new(Some(tokio::spawn(dial())));
    Some(Arc::new(move || match first.lock().unwrap_or_else(PoisonError::into_inner).take() {
        Some(opening) => async { opening.await? }.boxed(),
        None => dial(),
    }))
}

/// Direct connections need a timeout, because the IP address of a deleted pod does not respond at all.
const DIRECT_CONNECT_TIMEOUT: Duration = Duration::from_millis(1500);

/// Returns a plain TCP dialer. `host` is `None` if the pod has no IP address yet, in which case dialling
/// fails.
fn dial_directly(host: Option<String>, port: u16) -> etcd::Dial {
    Arc::new(move || {
        let host = host.clone();
        async move {
            let host = host.ok_or_else(|| io::Error::other("its pod has no address yet"))?;
            let stream =
                tokio::time::timeout(DIRECT_CONNECT_TIMEOUT, TcpStream::connect((host, port))).await??;
            stream.set_nodelay(true)?;
            Ok::<Box<dyn etcd::Stream>, io::Error>(Box::new(stream))
        }
        .boxed()
    })
}

/// Returns a dialer for the member with this ordinal.
///
/// Inside the pod network we prefer the IP address, because DNS may be stale. TLS still verifies the member's host
/// name. We only know the IP address of `pod`, so other members are dialled by host name.
fn dial_member(reader: &Reader, names: &Names, ordinal: usize, pod: &Pod, port: u16) -> etcd::Dial {
    match reader.has_direct_pod_access() {
        false => dial(reader, names.pod(ordinal), port),
        true if names.member(ordinal) == pod.name => dial_directly(pod.ip.map(|ip| ip.to_string()), port),
        true => dial_directly(Some(names.host(ordinal)), port),
    }
}

/// The credentials with which this tool authenticates to members.
#[derive(Clone, Debug, Default)]
pub struct Operator {
    /// The client certificate, key and CA for members that use TLS.
    pub credentials: Option<Credentials>,
    /// The password for members that have authentication enabled but do not use TLS.
    pub password: Option<String>,
}

/// Creates a client for one member, using TLS if the member does. Outside the pod network, each connection
/// opens a new port-forward, so the client survives pod restarts.
///
/// # Errors
///
/// Fails if the credentials are missing or invalid. No connection is made yet.
pub fn client(
    reader: &Reader,
    names: &Names,
    ordinal: usize,
    pod: &Pod,
    operator: &Operator,
) -> Result<etcd::Client, etcd::Error> {
    client_with_early_dial(reader, names, ordinal, pod, operator, None)
}

/// Like [`client`], but uses the result of [`dial_early`] if the pod listens on that port.
pub(crate) fn client_with_early_dial(
    reader: &Reader,
    names: &Names,
    ordinal: usize,
    pod: &Pod,
    operator: &Operator,
    early: Option<etcd::Dial>,
) -> Result<etcd::Client, etcd::Error> {
    let port = client_port(names, pod);
    let endpoint_of =
        |member: usize| (names.client_host(member), dial_member(reader, names, member, pod, port));
    let (host, dial) = match early {
        Some(dial) if port == names.ports.client => (names.client_host(ordinal), dial),
        _ => endpoint_of(ordinal),
    };
    match &operator.credentials {
        _ if pod.plain.contains(&Side::Client) => {
            let others = (0..ORDINALS).filter(|member| *member != ordinal).map(endpoint_of);
            etcd::Client::plain(&host, dial, operator.password.clone())?.among(others)
        }
        Some(credentials) => etcd::Client::new(&host, dial, credentials),
        None => Err(etcd::Error::unreachable(format!("`{}` does not exist", names.operator_secret()))),
    }
}

/// Returns the client port that the pod was started with, which may differ from the current stack file.
pub fn client_port(names: &Names, pod: &Pod) -> u16 {
    pod.client_port.unwrap_or(names.ports.client)
}

/// Performs a TLS handshake with a member, presenting `credentials`. Returns `None` if the member is
/// unreachable or does not use TLS on this side.
pub async fn said(
    reader: &Reader,
    names: &Names,
    pod: &Pod,
    side: Side,
    credentials: Option<&Credentials>,
) -> Option<Handshake> {
    if pod.plain.contains(&side) {
        return None;
    }
    let ordinal = names.ordinal_named(&pod.name)?;
    let port = match side {
        Side::Client => client_port(names, pod),
        Side::Peer => names.ports.peer,
    };
    etcd::hello(&dial_member(reader, names, ordinal, pod, port), credentials)
        .await
        .ok()
        .map(|hello| parse_handshake(&hello))
}

/// The cache key of a handshake: the pod's UID, its restart count, and the PEM certificate that we presented. The UID
/// and the restart count together identify an etcd process.
type HandshakeKey = (String, i32, Option<String>);

static PEER_HANDSHAKES: Mutex<BTreeMap<HandshakeKey, Handshake>> = Mutex::new(BTreeMap::new());

/// Performs a [handshake](said) on a member's peer port, and caches the result per etcd process and
/// certificate.
///
/// Without the cache, `status --watch` would make etcd log a rejected connection every two seconds.
pub async fn said_to_peers(
    reader: &Reader,
    names: &Names,
    pod: &Pod,
    credentials: Option<&Credentials>,
) -> Option<Handshake> {
    let presented = credentials.map(|credentials| credentials.certificate_pem.clone());
    let cache_key: HandshakeKey = (pod.uid.clone(), pod.restarts, presented);
    if let Some(said) = PEER_HANDSHAKES.lock().unwrap_or_else(PoisonError::into_inner).get(&cache_key) {
        return Some(said.clone());
    }
    let handshake = said(reader, names, pod, Side::Peer, credentials).await?;
    PEER_HANDSHAKES.lock().unwrap_or_else(PoisonError::into_inner).insert(cache_key, handshake.clone());
    Some(handshake)
}

/// Returns the details of the TLS handshake that `client` has already made.
pub fn heard(client: &etcd::Client) -> Handshake {
    parse_handshake(&client.hello())
}

fn parse_handshake(Hello { presents, accepts, refused }: &Hello) -> Handshake {
    pki::handshake(presents.as_deref(), accepts.as_deref(), *refused)
}
