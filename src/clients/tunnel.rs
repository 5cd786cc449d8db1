//! Connections to members, through the API server or from a pod beside them. This joins `kubernetes`, which opens
//! streams to pods, with `etcd`, which speaks over streams.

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

/// Opens streams to a port of a pod.
pub fn dial(reader: &Reader, pod: ObjectKey, port: u16) -> etcd::Dial {
    let reader = reader.clone();
    Arc::new(move || {
        let (reader, pod) = (reader.clone(), pod.clone());
        async move {
            let stream = reader.forward(&pod, port).await?;
            Ok::<Box<dyn etcd::Stream>, io::Error>(Box::new(stream))
        }
        .boxed()
    })
}

/// How long a connection within the cluster may take. The address of a pod that is gone answers nothing.
const NEARBY: Duration = Duration::from_millis(1500);

/// Opens streams to a host, without the API server.
fn dial_directly(host: Option<String>, port: u16) -> etcd::Dial {
    Arc::new(move || {
        let host = host.clone();
        async move {
            let host = host.ok_or_else(|| io::Error::other("its pod has no address yet"))?;
            let stream = tokio::time::timeout(NEARBY, TcpStream::connect((host, port))).await??;
            stream.set_nodelay(true)?;
            Ok::<Box<dyn etcd::Stream>, io::Error>(Box::new(stream))
        }
        .boxed()
    })
}

/// Opens streams to a port of a member. From a pod, that goes to its address: a name may be out of date
/// in DNS, and TLS checks it anyway. Only the address of `pod` is known.
fn dial_member(reader: &Reader, names: &Names, ordinal: usize, pod: &Pod, port: u16) -> etcd::Dial {
    match reader.is_beside_pods() {
        false => dial(reader, names.pod(ordinal), port),
        true if names.member(ordinal) == pod.name => dial_directly(pod.ip.map(|ip| ip.to_string()), port),
        true => dial_directly(Some(names.host(ordinal)), port),
    }
}

/// How members know who is asking.
#[derive(Clone, Debug, Default)]
pub struct Operator {
    /// For members with TLS.
    pub credentials: Option<Credentials>,
    /// For members without, if they check passwords.
    pub password: Option<String>,
}

/// A client for one member, which uses TLS if the member does. Every connection is a new
/// port-forward, so the client survives restarts of the pod.
///
/// # Errors
///
/// If the credentials cannot be used. Nothing is dialled yet.
pub fn client(
    reader: &Reader,
    names: &Names,
    ordinal: usize,
    pod: &Pod,
    operator: &Operator,
) -> Result<etcd::Client, etcd::Error> {
    let at =
        |one: usize| (names.client_host(one), dial_member(reader, names, one, pod, client_port(names, pod)));
    let (host, dial) = at(ordinal);
    match &operator.credentials {
        _ if pod.plain.contains(&Side::Client) => {
            let others = (0..ORDINALS).filter(|one| *one != ordinal).map(at);
            etcd::Client::plain(&host, dial, operator.password.clone())?.among(others)
        }
        Some(credentials) => etcd::Client::new(&host, dial, credentials),
        None => Err(etcd::Error::Unreachable(format!("`{}` does not exist", names.operator_secret()))),
    }
}

/// The port that a member was started with: the stack file may have changed since.
pub fn client_port(names: &Names, pod: &Pod) -> u16 {
    pod.client_port.unwrap_or(names.ports.client)
}

/// What a member says in a TLS handshake in which these credentials are presented. `None`
/// if it cannot be reached or does not use TLS on this side.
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
        .map(|hello| describe(&hello))
}

/// A process of etcd, and the certificate that was presented to it: the pod's UID, its
/// restarts, and PEM text.
type Asked = (String, i32, Option<String>);

/// What processes of etcd have said to their peers.
static SAID: Mutex<BTreeMap<Asked, Handshake>> = Mutex::new(BTreeMap::new());

/// What a member [says](said) when another one connects. Each process is asked once,
/// because it logs each question as a rejected connection, and `status --watch` asks every
/// two seconds.
pub async fn said_to_peers(
    reader: &Reader,
    names: &Names,
    pod: &Pod,
    credentials: Option<&Credentials>,
) -> Option<Handshake> {
    let presented = credentials.map(|credentials| credentials.certificate_pem.clone());
    let asked: Asked = (pod.uid.clone(), pod.restarts, presented);
    if let Some(said) = SAID.lock().unwrap_or_else(PoisonError::into_inner).get(&asked) {
        return Some(said.clone());
    }
    let answer = said(reader, names, pod, Side::Peer, credentials).await?;
    SAID.lock().unwrap_or_else(PoisonError::into_inner).insert(asked, answer.clone());
    Some(answer)
}

/// What a member said when this client connected to it.
pub fn heard(client: &etcd::Client) -> Handshake {
    describe(&client.hello())
}

fn describe(Hello { presents, accepts, refused }: &Hello) -> Handshake {
    pki::handshake(presents.as_deref(), accepts.as_deref(), *refused)
}
