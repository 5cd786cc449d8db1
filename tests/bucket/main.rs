//! Tests snapshot storage against a real S3 server. `S3_BIN` is the path of the server's binary.
//! `tests/run` also sets `GCS_BIN` and `AZURITE_BIN` for the Google and Azure emulators.
//!
//! ```console
//! S3_BIN=/path/to/versitygw cargo test --test bucket -- --ignored
//! ```
//!
//! The streamer tests also need `age`, `zstd` and `ETCD_FOLDERS`, a colon-separated list of directories
//! that each hold the binaries of one etcd version.

mod branches;
mod clouds;
mod compressed;
mod failing;
mod outages;
mod port;
mod process;
mod rig;
mod s3;
mod streaming;

use std::{
    fs,
    net::Ipv4Addr,
    path::Path,
    process::{Command, Stdio},
    time::{Duration, Instant},
};

use etcdctl_stack::{backup::bucket::Bucket, stack::Address};
use futures::TryStreamExt as _;
use sha2::{Digest as _, Sha256};
use tempfile::TempDir;
use tokio::net::TcpStream;

use crate::process::Process;

/// Pages of a database, and its hash.
const SIZE: usize = 60_000 * 512 + 32;

const SECRET: &str = "a-secret-of-the-test";

/// A server with one bucket, `backups`.
struct Server {
    command: Command,
    process: Process,
    port: u16,
    dir: TempDir,
}

fn free_port() -> u16 {
    port::reserved(Ipv4Addr::LOCALHOST).port()
}

#[test]
fn reserved_test_port_is_not_assigned_to_another_listener() {
    let ours = [(); 50].map(|()| free_port());
    for _ in 0..5000 {
        let other = std::net::TcpListener::bind("127.0.0.1:0").and_then(|it| it.local_addr());
        assert!(!ours.contains(&other.expect("a free port").port()));
    }
}

async fn server() -> Server {
    let dir = tempfile::tempdir().expect("a folder");
    fs::create_dir_all(dir.path().join("data/backups")).expect("a bucket");
    fs::create_dir_all(dir.path().join("versions")).expect("a folder");
    let arguments = |port: u16| {
        format!(
            "--port 127.0.0.1:{port} --access test --secret {SECRET} posix --versioning-dir ../versions ."
        )
    };
    started("S3_BIN", dir, arguments).await
}

/// Starts the program that this variable names, in the folder `data`.
async fn started(variable: &str, dir: TempDir, arguments: impl Fn(u16) -> String) -> Server {
    let port = free_port();
    let program =
        std::env::var(variable).unwrap_or_else(|_| panic!("{variable} must name the server's program"));
    fs::create_dir_all(dir.path().join("data")).expect("a folder");
    let mut command = Command::new(program);
    command.args(arguments(port).split(' ')).current_dir(dir.path().join("data"));
    let process = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("the server starts");
    let server = Server { command, process: Process(process), port, dir };
    server.wait_until_listening().await;
    server
}

impl Server {
    async fn wait_until_listening(&self) {
        // Azurite takes over a minute on a busy machine.
        let deadline = Instant::now() + Duration::from_secs(180);
        while TcpStream::connect(("127.0.0.1", self.port)).await.is_err() {
            assert!(Instant::now() < deadline, "the server does not listen");
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    /// Kills the server, and starts it again after a pause.
    async fn restart_after(&mut self, pause: Duration) {
        self.process.0.kill().and_then(|()| self.process.0.wait()).expect("our own child");
        tokio::time::sleep(pause).await;
        self.process = Process(self.command.spawn().expect("the server starts"));
        self.wait_until_listening().await;
    }

    fn url(&self) -> String {
        format!("http://127.0.0.1:{}", self.port)
    }

    /// A request to the S3 server that the tool never makes.
    #[track_caller]
    fn curl(&self, path: &str, arguments: &[&str]) -> String {
        let mut curl = Command::new("curl");
        curl.args(["-sS", "--fail-with-body", "--noproxy", "*", "--aws-sigv4", "aws:amz:us-east-1:s3"]);
        curl.args(["--user", &format!("test:{SECRET}"), "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD"]);
        let output =
            curl.args(arguments).arg(format!("{}/{path}", self.url())).output().expect("curl starts");
        let response = String::from_utf8_lossy(&output.stdout).into_owned();
        assert!(output.status.success(), "{response}");
        response
    }
}

fn with(address: &Address, variables: &[(&str, &str)]) -> Bucket {
    let variables = variables.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
    Bucket::with(address, variables, None).expect("good settings")
}

fn bucket(port: u16, secret: &str) -> Bucket {
    let url = format!("http://127.0.0.1:{port}");
    let keys = [("AWS_ACCESS_KEY_ID", "test"), ("AWS_SECRET_ACCESS_KEY", secret)];
    with(&below(), &[&[("AWS_ENDPOINT_URL", &*url), ("AWS_REGION", "us-east-1")], &keys[..]].concat())
}

fn below() -> Address {
    "s3://backups/etcd".parse().expect("an address")
}

/// A snapshot of several parts.
fn large(dir: &Path) -> std::path::PathBuf {
    let file = dir.join("large.db");
    let pages = SIZE - 32;
    let mut bytes: Vec<u8> = (0..pages).map(|at| (at.wrapping_mul(2_654_435_761) >> 24) as u8).collect();
    let hash = Sha256::digest(&bytes);
    bytes.extend(hash);
    fs::write(&file, bytes).expect("room for it");
    file
}

#[tokio::test]
#[ignore = "needs an S3 server: make test-all"]
async fn snapshot_round_trips_through_s3_without_overwriting_a_local_file() {
    let (server, home) = (server().await, tempfile::tempdir().expect("a folder"));
    let (bucket, file, to) = (bucket(server.port, SECRET), large(home.path()), below().below("large.db"));
    bucket.put(&file, &to).await.expect("it is stored");
    assert_eq!(bucket.list(&below()).await.expect("a list"), [(to.clone(), SIZE as u64)]);
    let dir = home.path().join("copies");
    let copy = bucket.fetch(&to, &dir).await.expect("it is read");
    assert_eq!(bucket.fetch(&to, &dir).await.expect("it is there"), copy);
    let bytes = fs::read(&file).expect("the file");
    assert!(fs::read(&copy).expect("the copy") == bytes, "other bytes came back");
    assert!(bucket.read(&below().below("none")).await.expect("an answer").is_none());
    // Somebody else's file with that name stays as it is.
    fs::write(&copy, "mine").expect("room for it");
    let refused = bucket.fetch(&to, &dir).await.expect_err("it is another file").to_string();
    assert!(refused.contains("already exists") && fs::read(&copy).expect("the file") == b"mine", "{refused}");
}

#[tokio::test]
#[ignore = "needs an S3 server: make test-all"]
async fn error_about_a_wrong_s3_secret_does_not_quote_the_signed_request() {
    let server = server().await;
    let error = bucket(server.port, "wrong").list(&below()).await.expect_err("it is refused").to_string();
    assert!(error.contains("SignatureDoesNotMatch") && !error.contains("AWS4"), "{error}");
}

#[tokio::test]
#[ignore = "needs an S3 server: make test-all"]
async fn missing_bucket_error_names_the_bucket() {
    let server = server().await;
    fs::remove_dir(server.dir.path().join("data/backups")).expect("an empty bucket");
    let error = bucket(server.port, SECRET).list(&below()).await.expect_err("it is refused").to_string();
    assert!(error.contains("NoSuchBucket") && error.contains("s3://backups"), "{error}");
}

#[tokio::test]
#[ignore = "needs an S3 server: make test-all"]
async fn unreadable_snapshot_proof_is_not_treated_as_missing() {
    let server = server().await;
    let file = server.dir.path().join("data/backups/etcd/ns_orders-7f3a-2-20261225T094733Z.db");
    fs::create_dir(file.parent().expect("a folder")).expect("room for it");
    fs::write(&file, [0; 64]).expect("room for it");
    let list_snapshots = async || bucket(server.port, SECRET).list_snapshots(&below(), "ns", "orders").await;
    assert_eq!(list_snapshots().await.expect("a list").snapshots[0].unreadable, None);
    let proof = file.with_extension("proof.json");
    // The server can list a socket, but not read it.
    let _socket = std::os::unix::net::UnixListener::bind(proof).expect("a socket");
    let error = list_snapshots().await.expect("a list").snapshots.remove(0).unreadable.expect("a reason");
    assert!(error.contains("reading") && error.contains("proof.json"), "{error}");
}

#[tokio::test]
#[ignore = "needs an S3 server: make soak"]
async fn soak_slow_snapshot_download_does_not_time_out() {
    let (server, home) = (server().await, tempfile::tempdir().expect("a folder"));
    let (bucket, to) = (bucket(server.port, SECRET), below().below("large.db"));
    bucket.put(&large(home.path()), &to).await.expect("it is stored");
    let (mut pieces, mut read) = (bucket.get(&to).await.expect("it is there"), 0);
    while let Some(piece) = pieces.try_next().await.expect("the rest of it") {
        read += piece.len();
        tokio::time::sleep(Duration::from_secs(100).mul_f64(piece.len() as f64 / SIZE as f64)).await;
    }
    assert_eq!(read, SIZE);
}

#[test]
fn scheduled_test_command_waits_for_its_delay_before_connecting() {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
    listener.set_nonblocking(true).expect("a socket");
    let mut tool = Command::new(env!("CARGO_BIN_EXE_etcdctl-stack"));
    tool.args(["scheduled", "test", "--namespace=a", "--stack=b", "--bucket=s3://backups", "--delay=2"]);
    tool.envs([("AWS_ACCESS_KEY_ID", "test"), ("AWS_SECRET_ACCESS_KEY", SECRET)]);
    tool.env("AWS_ENDPOINT_URL", format!("http://{}", listener.local_addr().expect("an address")));
    let began = std::time::Instant::now();
    let _process = Process(tool.spawn().expect("it starts"));
    rig::eventually(|| "no connection".to_owned(), || listener.accept().is_ok());
    assert!(began.elapsed() >= Duration::from_secs(2));
}
