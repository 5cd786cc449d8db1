//! Tests the etcd client against real members, by default over mutual TLS with certificates issued by
//! `pki`.
//!
//! Each test starts its own members on free loopback ports and kills them when it finishes. The tests
//! need an etcd binary:
//!
//! ```console
//! ETCD_BIN=/path/to/etcd cargo test --test etcd_client -- --ignored
//! ```

use std::{
    assert_matches, fs,
    io::Write,
    net::Ipv4Addr,
    path::{Path, PathBuf},
    process::{Command, Stdio},
    sync::Arc,
    time::{Duration, Instant},
};

use etcdctl_stack::{
    clients::{
        etcd::{Client, Dial, Entry, Error, Stream},
        pki,
    },
    value::{
        certificate::{Credentials, Pair, Request, Usage},
        member::{Alarm, Id, Member, Membership, Role},
    },
};
use futures::FutureExt;
use tokio::net::TcpStream;

use crate::process::Process;

mod auth;
mod ca;
mod hello;
mod lagging;
mod metrics;
#[path = "../bucket/port.rs"]
mod port;
#[path = "../bucket/process.rs"]
mod process;
mod receiver;
mod sidecar;
mod snapshot;
mod usage;

const SERVER_NAME: &str = "orders-0.orders-peer.shop.svc";

#[tokio::test]
#[ignore = "needs a real etcd: ETCD_BIN"]
async fn etcd_client_reads_the_status_and_the_member_list_and_stored_values() {
    let world = World::new();
    let etcd = world.bootstrap();
    let client = world.client(&etcd);
    let status = eventually(async || client.status().await).await;
    assert_eq!((status.role, status.leader, status.errors.len()), (Role::Voter, status.member_id, 0));
    assert!(status.db_size > 0 && status.db_size_in_use > 0 && status.raft_term > 0);
    assert_eq!(status.db_size_quota > 0, !status.version.starts_with("3.5."));

    for linearizable in [true, false] {
        let member = Member {
            id: status.member_id,
            name: "m0".to_owned(),
            peer_urls: vec![etcd.peer_url()],
            client_urls: vec![etcd.client_url()],
            role: Role::Voter,
        };
        let wanted = Membership { cluster_id: status.cluster_id, members: vec![member] };
        assert_eq!(client.members(linearizable).await, Ok(wanted));
    }
    assert_eq!(client.alarms().await, Ok(vec![]));
    let not_raised = Alarm { member_id: Id(5), name: "CORRUPT".to_owned() };
    assert_eq!(client.disarm(&not_raised).await, Ok(()));

    assert_eq!(client.get("colour", true).await, Ok(None));
    let revision = client.put("colour", "green").await.unwrap();
    let wanted = Entry { value: b"green".to_vec(), mod_revision: revision };
    assert_eq!(client.get("colour", true).await, Ok(Some(wanted.clone())));
    assert_eq!(client.get("colour", false).await, Ok(Some(wanted)));
    assert_eq!(client.status().await.unwrap().revision, revision);

    // Run again after an interrupted one, this finds nothing to do.
    for _ in 0..2 {
        client.compact().await.unwrap();
        client.defragment().await.unwrap();
    }
}

#[tokio::test]
#[ignore = "needs a real etcd: ETCD_BIN"]
async fn invalid_membership_changes_return_distinct_errors() {
    let world = World::new();
    let etcd = world.bootstrap();
    let client = world.client(&etcd);
    let voter = eventually(async || client.status().await).await.member_id;
    let (first, second) = ("http://127.0.0.1:1", "http://127.0.0.1:2");

    let learner = eventually(async || client.add_learner(first).await).await;
    assert_eq!(client.members(true).await.unwrap().at(first).unwrap().role, Role::Learner);
    assert_eq!(client.promote(learner).await, Err(Error::NotInSync));
    assert_eq!(client.promote(voter).await, Err(Error::NotLearner));
    // IDs are based on the URL and the second: within the same one it is
    // `MemberExists`.
    tokio::time::sleep(Duration::from_millis(1100)).await;
    assert_eq!(client.add_learner(first).await, Err(Error::PeerUrlExists));
    assert_eq!(client.add_learner(second).await, Err(Error::TooManyLearners));
    assert_eq!(client.move_leader(learner).await, Err(Error::BadTransferee));
    assert_eq!(client.remove(learner).await, Ok(()));
    assert_eq!(client.remove(learner).await, Err(Error::MemberNotFound));
    assert_eq!(client.promote(Id(5)).await, Err(Error::MemberNotFound));
    assert_eq!(client.remove(voter).await, Err(Error::NotEnoughStarted));
}

#[tokio::test]
#[ignore = "needs a real etcd: ETCD_BIN"]
async fn learner_can_be_promoted_and_made_leader_once_it_has_caught_up() {
    let world = World::new();
    let etcd = world.bootstrap();
    let leader = world.client(&etcd);
    eventually(async || leader.status().await).await;

    let joiner = world.joiner(&etcd);
    let id = eventually(async || leader.add_learner(&joiner.peer_url()).await).await;
    let joiner = joiner.start();
    let learner = world.client(&joiner);
    assert_eq!(eventually(async || learner.status().await).await.role, Role::Learner);
    assert_eq!(learner.members(true).await, Err(Error::RpcNotSupportedForLearner));
    assert_eq!(learner.put("colour", "red").await, Err(Error::RpcNotSupportedForLearner));

    assert_ne!(leader.grant_lease(5).await, Ok(0));
    let target = leader.status().await.unwrap().raft_index;
    let until = Instant::now() + Duration::from_secs(10);
    while learner.status().await.unwrap().raft_applied_index < target {
        assert!(Instant::now() < until, "the learner did not reach {target}");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    eventually(async || leader.promote(id).await).await;
    eventually(async || learner.members(true).await).await;
    assert_eq!(learner.move_leader(id).await, Err(Error::NotLeader));
    assert_eq!(leader.move_leader(id).await, Ok(()));
    assert_eq!(leader.status().await.unwrap().leader, id);
}

#[tokio::test]
#[ignore = "needs a real etcd: ETCD_BIN"]
async fn etcd_client_reconnects_after_the_member_restarts() {
    let world = World::new();
    let mut etcd = world.bootstrap();
    let client = world.client(&etcd);
    let before = eventually(async || client.status().await).await;
    etcd.stop();
    let down = client.status().await.unwrap_err();
    assert_matches!(down, Error::Unreachable(_) | Error::Ambiguous(_), "{down}");
    let down = client.status().await.unwrap_err();
    assert_matches!(down, Error::Unreachable(_), "{down}");
    etcd.run();
    let after = eventually(async || client.status().await).await;
    assert_eq!(after.member_id, before.member_id);
}

#[tokio::test]
#[ignore = "needs a real etcd: ETCD_BIN"]
async fn write_without_quorum_returns_an_ambiguous_error() {
    let world = World::new();
    let etcd = world.bootstrap();
    let client = world.client(&etcd);
    eventually(async || client.status().await).await;
    let joiner = world.joiner(&etcd);
    let id = eventually(async || client.add_learner(&joiner.peer_url()).await).await;
    let mut joiner = joiner.start();
    eventually(async || client.promote(id).await).await;
    joiner.stop();
    let lost = client.put("colour", "blue").await.unwrap_err();
    assert!(lost.is_ambiguous() && !lost.is_transient(), "{lost:?}");
    let lost = client.members(true).await.unwrap_err();
    assert!(lost.is_ambiguous() || lost == Error::NoLeader, "{lost:?}");
}

#[tokio::test]
#[ignore = "needs a real etcd: ETCD_BIN"]
async fn an_untrusted_certificate_is_refused_with_the_reason() {
    let world = World::new();
    let etcd = world.bootstrap();
    let ours = world.client(&etcd);
    eventually(async || ours.status().await).await;
    let dial = || etcd.dial(etcd.client_port);
    let stranger = World::new();
    let refusal = |client: Result<Client, Error>| async move {
        match client.unwrap().status().await.unwrap_err() {
            Error::Refused(reason) => reason,
            other => panic!("{other:?}"),
        }
    };

    let wrong_ca = Credentials { ca_pem: stranger.credentials().ca_pem, ..world.credentials() };
    let reason = refusal(Client::new(SERVER_NAME, dial(), &wrong_ca)).await;
    assert!(reason.starts_with("the member's certificate was signed by another CA"), "{reason}");

    let reason = refusal(Client::new("payments-0.elsewhere", dial(), &world.credentials())).await;
    assert!(reason.starts_with("the member's certificate is for different names"), "{reason}");
    assert!(reason.contains(SERVER_NAME), "{reason}");

    let metrics = etcd.dial(etcd.metrics_port);
    let reason = refusal(Client::new(SERVER_NAME, metrics, &world.credentials())).await;
    assert!(reason.starts_with("the member does not use TLS on this port"), "{reason}");

    let wrong_client = Credentials { ca_pem: world.credentials().ca_pem, ..stranger.credentials() };
    for client in [Client::new(SERVER_NAME, dial(), &wrong_client), Client::plain(SERVER_NAME, dial(), None)]
    {
        // TLS 1.3 reports this after the handshake, as an alert or a closed
        // connection.
        let error = client.unwrap().status().await.unwrap_err();
        assert_matches!(error, Error::Refused(_) | Error::Ambiguous(_));
    }
    let garbled = Credentials { key_pem: "hello".to_owned(), ..world.credentials() };
    assert_matches!(Client::new(SERVER_NAME, dial(), &garbled), Err(Error::Unusable(_)));
}

#[tokio::test]
#[ignore = "needs a real etcd: ETCD_BIN"]
async fn etcd_client_works_with_server_only_tls_and_without_tls() {
    let world = World::new();
    let etcd = Etcd { tls: Tls::ServerOnly, ..world.first_member() }.start();
    let client = world.client(&etcd);
    eventually(async || client.status().await).await;
    assert_eq!(client.members(true).await.unwrap().voters(), 1);
    let hello = client.hello();
    assert!(hello.presents.is_some() && hello.accepts.is_none(), "{hello:?}");

    let world = World::new();
    let etcd = Etcd { tls: Tls::Off, ..world.first_member() }.start();
    let client = Client::plain(SERVER_NAME, etcd.dial(etcd.client_port), None).unwrap();
    eventually(async || client.status().await).await;
    assert_eq!(client.members(true).await.unwrap().voters(), 1);
}

/// Asks until there is an answer; fails with the last error after 30 seconds.
async fn eventually<T>(mut ask: impl AsyncFnMut() -> Result<T, Error>) -> T {
    let until = Instant::now() + Duration::from_secs(30);
    loop {
        match ask().await {
            Ok(response) => return response,
            Err(error) if Instant::now() > until => panic!("{error:?}"),
            Err(_) => tokio::time::sleep(Duration::from_millis(200)).await,
        }
    }
}

/// A directory, a CA, and certificates that the CA signed.
struct World {
    directory: tempfile::TempDir,
    ca: Pair,
    operator: Pair,
}

impl World {
    fn new() -> World {
        let directory = tempfile::tempdir().expect("a temporary directory");
        let now = now();
        let ca = pki::self_signed_ca(&request("ca", Usage::Ca), now).expect("an authority");
        let issue = |request: &Request| pki::leaf(request, &ca, now).expect("a leaf");
        let server = issue(&Request {
            dns_names: [SERVER_NAME.to_owned(), "localhost".to_owned()].into(),
            ip_addresses: [[127, 0, 0, 1].into()].into(),
            ..request("etcd-server", Usage::ServerAndClient)
        });
        let operator = issue(&request("root", Usage::Client));
        let world = World { directory, ca, operator };
        world.write("ca.crt", &world.ca.certificate_pem);
        world.write("server.crt", &server.certificate_pem);
        world.write("server.key", &server.key_pem);
        world
    }

    fn write(&self, name: &str, text: &str) {
        let mut file = fs::File::create(self.directory.path().join(name)).expect("a file");
        file.write_all(text.as_bytes()).expect("a written file");
    }

    fn credentials(&self) -> Credentials {
        Credentials {
            ca_pem: self.ca.certificate_pem.clone(),
            certificate_pem: self.operator.certificate_pem.clone(),
            key_pem: self.operator.key_pem.clone(),
            next: None,
        }
    }

    fn client(&self, etcd: &Etcd) -> Client {
        Client::new(SERVER_NAME, etcd.dial(etcd.client_port), &self.credentials()).expect("a client")
    }

    /// A running cluster of one.
    fn bootstrap(&self) -> Etcd {
        self.first_member().start()
    }

    /// The first member, not running yet.
    fn first_member(&self) -> Etcd {
        let etcd = Etcd::new("m0", self.directory.path());
        let list = format!("m0={}", etcd.peer_url());
        Etcd { list, state: "new", ..etcd }
    }

    /// A second member that is not running yet.
    fn joiner(&self, first: &Etcd) -> Etcd {
        let etcd = Etcd::new("m1", self.directory.path());
        let list = format!("m0={},m1={}", first.peer_url(), etcd.peer_url());
        Etcd { list, state: "existing", ..etcd }
    }
}

/// A failed test shows how the log of each member ends, before the directory is deleted.
impl Drop for World {
    #[expect(clippy::print_stderr, reason = "part of the report of a failed test")]
    fn drop(&mut self) {
        if !std::thread::panicking() {
            return;
        }
        let paths = fs::read_dir(self.directory.path()).into_iter().flatten().flatten().map(|one| one.path());
        for path in paths.filter(|path| path.extension().is_some_and(|ending| ending == "log")) {
            let log = fs::read_to_string(&path).unwrap_or_default();
            let lines: Vec<&str> = log.lines().collect();
            eprintln!("{} ends:\n{}", path.display(), lines[lines.len().saturating_sub(4)..].join("\n"));
        }
    }
}

/// One etcd process; killed when dropped.
struct Etcd {
    name: &'static str,
    directory: PathBuf,
    client_port: u16,
    peer_port: u16,
    /// Where other members find its peer port.
    advertised_port: u16,
    metrics_port: u16,
    flags: Vec<String>,
    list: String,
    state: &'static str,
    tls: Tls,
    process: Option<Process>,
}

/// What a member requires from its clients.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Tls {
    Mutual,
    ServerOnly,
    Off,
}

impl Etcd {
    fn new(name: &'static str, directory: &Path) -> Etcd {
        let [client_port, peer_port, metrics_port] =
            [(); 3].map(|()| port::reserved(Ipv4Addr::LOCALHOST).port());
        let directory = directory.to_owned();
        Etcd {
            name,
            directory,
            client_port,
            peer_port,
            advertised_port: peer_port,
            metrics_port,
            flags: Vec::new(),
            list: String::new(),
            state: "",
            tls: Tls::Mutual,
            process: None,
        }
    }

    fn client_url(&self) -> String {
        let scheme = if self.tls == Tls::Off { "http" } else { "https" };
        format!("{scheme}://127.0.0.1:{}", self.client_port)
    }

    fn peer_url(&self) -> String {
        format!("http://127.0.0.1:{}", self.advertised_port)
    }

    fn start(mut self) -> Etcd {
        self.run();
        self
    }

    fn stop(&mut self) {
        self.process = None;
    }

    fn run(&mut self) {
        let program = std::env::var_os("ETCD_BIN")
            .expect("ETCD_BIN is not set; run `ETCD_BIN=/path/to/etcd cargo test -- --ignored`");
        let file = |name: &str| self.directory.join(name);
        let log = fs::File::options().create(true).append(true).open(file(&format!("{}.log", self.name)));
        let child = Command::new(program)
            .args(["--name", self.name, "--initial-cluster", &self.list])
            .args(["--initial-cluster-state", self.state, "--unsafe-no-fsync"])
            .args(["--listen-client-urls", &self.client_url(), "--advertise-client-urls", &self.client_url()])
            .args(["--listen-peer-urls", &format!("http://127.0.0.1:{}", self.peer_port)])
            .args(["--initial-advertise-peer-urls", &self.peer_url()])
            .args(["--listen-metrics-urls", &format!("http://127.0.0.1:{}", self.metrics_port)])
            .arg(format!("--data-dir={}", file(self.name).display()))
            .args(self.tls_flags())
            .args(&self.flags)
            .stdout(Stdio::null())
            .stderr(log.expect("a log file"))
            .spawn()
            .expect("ETCD_BIN starts");
        self.process = Some(Process(child));
    }

    fn tls_flags(&self) -> Vec<String> {
        let flag = |flag: &str, file: &str| format!("--{flag}={}", self.directory.join(file).display());
        let serving = [flag("cert-file", "server.crt"), flag("key-file", "server.key")];
        let asking = ["--client-cert-auth".to_owned(), flag("trusted-ca-file", "ca.crt")];
        match self.tls {
            Tls::Mutual => [serving, asking].concat(),
            Tls::ServerOnly => serving.to_vec(),
            Tls::Off => vec![],
        }
    }

    /// Dials like a port-forward: the stream does not know any names.
    fn dial(&self, port: u16) -> Dial {
        Arc::new(move || {
            async move {
                let stream = TcpStream::connect(("127.0.0.1", port)).await?;
                stream.set_nodelay(true)?;
                Ok(Box::new(stream) as Box<dyn Stream>)
            }
            .boxed()
        })
    }
}

fn request(subject: &str, usage: Usage) -> Request {
    Request {
        subject: subject.to_owned(),
        usage,
        dns_names: Default::default(),
        ip_addresses: Default::default(),
        days: 1,
        ends_with_ca: false,
    }
}

#[expect(clippy::disallowed_methods, reason = "a real etcd looks at the real clock")]
fn now() -> jiff::Timestamp {
    jiff::Timestamp::now()
}
