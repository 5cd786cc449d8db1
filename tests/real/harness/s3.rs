//! Runs a real S3 server for one test, and provides its credentials to the tool and to pods.

use std::{
    fs,
    net::{Ipv4Addr, TcpStream},
    path::Path,
    process::{Command, Stdio},
};

use crate::{
    harness::{
        killing::kill,
        kubernetes::{Ended, Place, run, wait_until},
    },
    port,
    process::Process,
};

pub const SECRET: &str = "a-secret-of-the-test";
pub const KEYS: [(&str, &str); 2] = [("AWS_ACCESS_KEY_ID", "test"), ("AWS_SECRET_ACCESS_KEY", SECRET)];
/// To use an image that `tests/cluster/load-tool` has loaded under another name, compile with `TOOL_IMAGE` set.
pub const IMAGE: &str = match option_env!("TOOL_IMAGE") {
    Some(image) => image,
    None => concat!("etcdctl-stack:", env!("CARGO_PKG_VERSION")),
};

const ACCESS_LOG: &str = "access.log";

/// The server, at an address that pods and this process reach, with a bucket `backups`.
pub struct Server {
    process: Process,
    pub address: String,
    pub dir: tempfile::TempDir,
}

pub fn server() -> Server {
    let dir = tempfile::tempdir().expect("a folder");
    fs::create_dir(dir.path().join("backups")).expect("a bucket");
    let host = std::env::var("CLUSTER_SERVER").expect("tests/cluster/enter sets CLUSTER_SERVER");
    let host = host.trim_start_matches("https://").split(':').next().unwrap_or_default();
    let address = port::reserved(host.parse::<Ipv4Addr>().expect("an address")).to_string();
    let server = Server { process: started(&address, dir.path(), &["--secret", SECRET]), address, dir };
    server.listens();
    server
}

impl Server {
    /// The same bucket, which now takes another secret.
    pub fn restart_with(&mut self, secret: &str) {
        self.restart(&["--secret", secret]);
    }

    /// From now on, the server refuses every write.
    pub fn restart_read_only(&mut self) {
        self.restart(&["--secret", SECRET, "--readonly"]);
    }

    fn restart(&mut self, options: &[&str]) {
        kill(&mut self.process.0);
        self.process = started(&self.address, self.dir.path(), options);
        self.listens();
    }

    /// One line for each request since the server started.
    pub fn requests(&self) -> Vec<String> {
        let log = fs::read_to_string(self.dir.path().join(ACCESS_LOG)).expect("a log");
        log.lines().map(str::to_owned).collect()
    }

    fn listens(&self) {
        wait_until("the server listens", 20, || TcpStream::connect(&self.address).is_ok());
    }
}

fn started(address: &str, dir: &Path, options: &[&str]) -> Process {
    let child = Command::new(std::env::var("CLUSTER_S3").expect("tests/cluster/enter sets CLUSTER_S3"))
        .args(options)
        .args(["--port", address, "--access", "test", "--access-log"])
        .arg(dir.join(ACCESS_LOG))
        .arg("posix")
        .arg(dir)
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn();
    Process(child.expect("the server starts"))
}

/// The tool with the keys to the bucket.
pub fn with_keys(place: &Place, command: &str, rest: &[&str]) -> Ended {
    run(place.command(command, rest).envs(KEYS))
}

/// A stack whose namespace exists and holds the keys to the bucket.
pub fn place_with_keys(name: &str, rest: &str) -> Place {
    let place = Place::with_namespace(name, rest);
    store_keys(&place, SECRET);
    place
}

pub fn store_keys(place: &Place, secret: &str) {
    place.kubectl(&["delete", "secret", "bucket", "--ignore-not-found"]).expect(0);
    let keys = ["AWS_ACCESS_KEY_ID=test", &format!("AWS_SECRET_ACCESS_KEY={secret}")];
    let keys = keys.map(|key| format!("--from-literal={key}"));
    place.kubectl(&["create", "secret", "generic", "bucket", &keys[0], &keys[1]]).expect(0);
}
