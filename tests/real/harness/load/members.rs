//! Tracks member addresses as pods are recreated, and chooses a member for each load client. A client
//! switches members periodically, and when its member stops responding.

use std::{
    net::SocketAddr,
    pin::pin,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use etcdctl_stack::{
    clients::{
        etcd::{Client, Dial, Stream},
        kubernetes::{Cluster, Connect, Reader},
        tunnel,
    },
    desired::Names,
    stack::parse_and_check,
    value::{
        certificate::Credentials,
        object::{Kind, ObjectKey},
    },
    world::observed::Lookup,
};
use futures::{AsyncReadExt as _, FutureExt};
use serde_json::Value;
use tokio::net::TcpStream;

use super::{DEADLINE, PER_MEMBER};
use crate::harness::kubernetes::Place;

/// How often the pods are listed at most.
const LOOK: Duration = Duration::from_millis(300);

/// The members that are Ready now. Clones share the list.
#[derive(Clone)]
pub struct Members {
    names: Names,
    namespace: String,
    /// None for clients without TLS.
    credentials: Arc<Mutex<Option<Credentials>>>,
    /// Of clients without TLS, if members ask for it.
    password: Option<String>,
    server: kube::Client,
    access: PodAccess,
    ready: Arc<Mutex<Vec<Member>>>,
}

/// How a pod is reached.
#[derive(Clone)]
enum PodAccess {
    /// By its address: tests run where pods are routed to.
    Direct,
    /// Through the API server, on a cluster that is not the tests' own.
    Forwarded(Box<Reader>),
}

/// One that is Ready.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Member {
    name: String,
    address: SocketAddr,
}

impl Members {
    /// Those of a stack that was applied.
    pub async fn of(place: &Place, plain: bool) -> Members {
        let reader = Cluster::connect(&Connect::default()).await.expect("a kubeconfig").reader();
        let credentials = if plain { None } else { Some(credentials(&reader, place).await) };
        let direct = std::env::var_os("CLUSTER_NODES").is_some();
        let members = Members {
            names: names(place),
            namespace: place.namespace.clone(),
            credentials: Arc::new(Mutex::new(credentials)),
            password: reader.root_password(&names(place)).await.expect("a password"),
            server: kube::Client::try_default().await.expect("a kubeconfig"),
            access: if direct { PodAccess::Direct } else { PodAccess::Forwarded(Box::new(reader)) },
            ready: Arc::default(),
        };
        members.look().await;
        members
    }

    /// Reads the certificate of the clients again, as their restart would.
    pub async fn restart_clients(&self, place: &Place) {
        let reader = Cluster::connect(&Connect::default()).await.expect("a kubeconfig").reader();
        let now = credentials(&reader, place).await;
        *self.credentials.lock().expect("no panic while held") = Some(now);
    }

    /// Lists the pods whenever one has changed.
    pub async fn keep_looking(&self, resumes: impl Fn() -> bool) {
        while resumes() {
            let version = self.look().await;
            tokio::time::sleep(LOOK).await;
            let mut changed = pin!(tokio::time::timeout(LOOK * 20, self.changed(version)));
            while resumes() && tokio::time::timeout(LOOK, &mut changed).await.is_err() {}
        }
    }

    /// Returns at the first change after this version of the list, or if there is no way to know.
    async fn changed(&self, version: Option<String>) -> Option<()> {
        let path = format!("/api/v1/namespaces/{}/pods?watch=1&resourceVersion={}", self.namespace, version?);
        let request = http::Request::get(path).body(Vec::new()).expect("a fixed shape");
        pin!(self.server.request_stream(request).await.ok()?).read_exact(&mut [0]).await.ok()
    }

    /// Returns the version of the list. What is known stays when the API server does not answer.
    async fn look(&self) -> Option<String> {
        let path = format!("/api/v1/namespaces/{}/pods?resourceVersion=0", self.namespace);
        let request = http::Request::get(path).body(Vec::new()).expect("a fixed shape");
        let asked = tokio::time::timeout(LOOK * 10, self.server.request::<Value>(request)).await;
        let list = asked.ok()?.ok()?;
        let is_member = |member: &Member| {
            let ordinal = member.name.strip_prefix(&format!("{}-", self.names.stack));
            ordinal.is_some_and(|ordinal| ordinal.parse::<usize>().is_ok())
        };
        let all = list["items"].as_array().into_iter().flatten();
        let all = all.filter_map(|pod| member(pod, self.names.ports.client));
        let mut ready: Vec<Member> = all.filter(is_member).collect();
        ready.sort();
        *self.ready.lock().expect("no panic while held") = ready;
        list["metadata"]["resourceVersion"].as_str().map(str::to_owned)
    }

    /// A time after which a client connects again, which is longer if it then has to log in. The slow hash of
    /// one password would make other calls time out, whose clients would log in too, and nobody would write.
    pub fn with_logins(&self, time: Duration) -> Duration {
        if self.password.is_some() { time * 10 } else { time }
    }

    /// The first for this caller, or the one after the named.
    fn choose(&self, after: Option<&str>, caller: usize) -> Option<Member> {
        let ready = self.ready.lock().expect("no panic while held");
        let place = match after {
            Some(name) => ready.iter().position(|member| member.name.as_str() > name).unwrap_or(0),
            None => caller % ready.len().max(1),
        };
        ready.get(place).cloned()
    }

    fn client(&self, member: &Member) -> Client {
        let domain = if self.names.existing.names_with_domain { ".cluster.local" } else { "" };
        let host =
            format!("{}.{}.{}.svc{domain}", member.name, self.names.peer_service().name, self.namespace);
        let credentials = self.credentials.lock().expect("no panic while held").clone();
        let client = match credentials {
            Some(credentials) => Client::new(&host, self.dial(member), &credentials),
            None => Client::plain(&host, self.dial(member), self.password.clone()),
        };
        client.expect("the credentials of an applied stack")
    }

    fn dial(&self, member: &Member) -> Dial {
        let address = member.address;
        match &self.access {
            PodAccess::Direct => Arc::new(move || {
                async move {
                    let stream = TcpStream::connect(address).await?;
                    stream.set_nodelay(true)?;
                    Ok(Box::new(stream) as Box<dyn Stream>)
                }
                .boxed()
            }),
            PodAccess::Forwarded(reader) => {
                let pod = ObjectKey::new(Kind::Pod, &self.namespace, &member.name);
                tunnel::dial(reader, pod, address.port())
            }
        }
    }
}

fn names(place: &Place) -> Names {
    let text = std::fs::read_to_string(&place.file).expect("a stack file");
    Names::of(&parse_and_check("stack.toml", &text).expect("a good file").stack)
}

async fn credentials(reader: &Reader, place: &Place) -> Credentials {
    match reader.credentials(&names(place)).await {
        Lookup::Found(credentials) => credentials,
        other => panic!("{} has no credentials: {other:?}", place.name),
    }
}

fn member(pod: &Value, usual: u16) -> Option<Member> {
    let conditions = pod["status"]["conditions"].as_array()?;
    let ready = conditions.iter().any(|one| one["type"] == "Ready" && one["status"] == "True");
    if !ready || !pod["metadata"]["deletionTimestamp"].is_null() {
        return None;
    }
    let ports = pod["spec"]["containers"][0]["ports"].as_array();
    let named = ports.and_then(|ports| ports.iter().find(|port| port["name"] == "client"));
    let port = named.map_or(Some(u64::from(usual)), |port| port["containerPort"].as_u64())?;
    let address = pod["status"]["podIP"].as_str()?.parse().ok()?;
    Some(Member {
        name: pod["metadata"]["name"].as_str()?.to_owned(),
        address: SocketAddr::new(address, u16::try_from(port).ok()?),
    })
}

/// One client's way to the cluster: to one member, and to another when that
/// one is silent.
pub struct Caller {
    members: Members,
    number: usize,
    /// The member last spoken to.
    last: Option<String>,
    /// Its connection, and since when it has that.
    open: Option<(Client, Instant)>,
    is_new: bool,
}

impl Caller {
    /// Callers of different numbers begin with different members.
    pub fn new(members: Members, number: usize) -> Caller {
        Caller { members, number, last: None, open: None, is_new: true }
    }

    /// A client whose member has just answered, or answered the last call;
    /// nothing, after a moment, when there is none.
    pub async fn client(&mut self) -> Option<Client> {
        self.open.take_if(|(_, since)| since.elapsed() > self.members.with_logins(PER_MEMBER));
        self.is_new = self.open.is_none();
        if let Some((client, _)) = &self.open {
            return Some(client.clone());
        }
        let Some(member) = self.members.choose(self.last.as_deref(), self.number) else {
            tokio::time::sleep(LOOK / 10).await;
            return None;
        };
        let client = self.members.client(&member);
        self.last = Some(member.name);
        // So that a connection that does not come about is no ambiguous write.
        if let Ok(Ok(_)) = tokio::time::timeout(self.members.with_logins(DEADLINE), client.status()).await {
            self.open = Some((client.clone(), Instant::now()));
            return Some(client);
        }
        tokio::time::sleep(LOOK / 10).await;
        None
    }

    /// Whether the last client has only just connected.
    pub fn is_new(&self) -> bool {
        self.is_new
    }

    /// Leaves this member; its connection is not used again.
    pub fn turn(&mut self) {
        self.open = None;
    }

    /// The member last spoken to.
    pub fn name(&self) -> &str {
        self.last.as_deref().unwrap_or("nobody")
    }
}
