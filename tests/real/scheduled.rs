//! Snapshots that a CronJob saves in a bucket of a real S3 server.

use std::{
    fs,
    net::TcpStream,
    process::{Child, Command, Stdio},
};

use serde_json::Value;

use crate::kubernetes::{Ended, Place, may_break, run, says, wait_until};

const SECRET: &str = "a-secret-of-the-test";

/// The server, at an address that pods and this process reach, with a bucket `backups`.
struct Server {
    process: Child,
    address: String,
    _folder: tempfile::TempDir,
}

impl Drop for Server {
    fn drop(&mut self) {
        let _gone = self.process.kill();
        let _gone = self.process.wait();
    }
}

fn server() -> Server {
    let folder = tempfile::tempdir().expect("a folder");
    fs::create_dir(folder.path().join("backups")).expect("a bucket");
    let host = std::env::var("CLUSTER_SERVER").expect("tests/cluster/enter sets CLUSTER_SERVER");
    let host = host.trim_start_matches("https://").split(':').next().unwrap_or_default().to_owned();
    let listener = std::net::TcpListener::bind((host.as_str(), 0)).expect("a free port");
    let address = listener.local_addr().expect("an address").to_string();
    drop(listener);
    let program = std::env::var("CLUSTER_S3").expect("tests/cluster/enter sets CLUSTER_S3");
    let process = Command::new(program)
        .args(["--port", &address, "--access", "test", "--secret", SECRET, "posix"])
        .arg(folder.path())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .expect("the server starts");
    let server = Server { process, address, _folder: folder };
    wait_until("the server listens", 20, || TcpStream::connect(&server.address).is_ok());
    server
}

/// The tool with the keys to the bucket.
fn with_keys(place: &Place, command: &str, rest: &[&str]) -> Ended {
    let keys = [("AWS_ACCESS_KEY_ID", "test"), ("AWS_SECRET_ACCESS_KEY", SECRET)];
    run(place.command(command, rest).envs(keys))
}

fn store_keys(place: &Place, secret: &str) {
    place.kubectl(&["delete", "secret", "bucket", "--ignore-not-found"]).expect(0);
    let keys = ["AWS_ACCESS_KEY_ID=test", &format!("AWS_SECRET_ACCESS_KEY={secret}")];
    let keys = keys.map(|key| format!("--from-literal={key}"));
    place.kubectl(&["create", "secret", "generic", "bucket", &keys[0], &keys[1]]).expect(0);
}

/// Runs the job now, and returns whether it succeeded and what it said.
fn job(place: &Place, name: &str) -> (bool, String) {
    place.kubectl(&["create", "job", name, "--from=cronjob/scheduled-backup"]).expect(0);
    let mut status = Value::Null;
    wait_until("the job ends", 180, || {
        status = place.get("job", name)["status"].clone();
        status["succeeded"] == 1 || !status["failed"].is_null()
    });
    let of_job = format!("job-name={name}");
    let logs = |part: &str| place.kubectl(&["logs", "-l", &of_job, "-c", part, "--tail=-1"]).stdout;
    (status["succeeded"] == 1, logs("save") + &logs("store"))
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn snapshots_are_saved_on_a_schedule_proven_and_restored() {
    if !may_break("scheduled backups") {
        return;
    }
    let server = server();
    let image = concat!("etcdctl-stack:", env!("CARGO_PKG_VERSION"));
    let backup = format!(
        "[cluster]\nmembers = 1\n[backup]\nbucket = \"s3://backups/nightly\"\nendpoint = \"http://{}\"\n",
        server.address
    );
    let place = Place::new("scheduled", "");
    place.write(&format!(
        "{backup}schedule = \"@yearly\"\nkeep = 1\nimage = \"{image}\"\nsecret = \"bucket\"\n"
    ));
    says(&place.apply(&[]), &["copies all data to s3://"]);
    place.etcdctl(&["put", "key", "kept"]).expect(0);

    store_keys(&place, "another");
    let (succeeded, logs) = job(&place, "wrong");
    assert!(!succeeded && logs.contains("SignatureDoesNotMatch") && !logs.contains("AWS4"), "{logs}");
    // It would try again, with the keys that it now finds.
    place.kubectl(&["delete", "job", "wrong", "--cascade=foreground"]).expect(0);
    store_keys(&place, SECRET);
    let all =
        || with_keys(&place, "backups", &["--json"]).expect(0).json().as_array().cloned().unwrap_or_default();
    assert_eq!(all(), Vec::<Value>::new());
    for name in ["first", "second"] {
        let (succeeded, logs) = job(&place, name);
        assert!(succeeded && logs.contains("a restored copy was read"), "{logs}");
        println!("{logs}");
    }
    let found = all();
    assert!(found.len() == 1 && found.iter().all(|one| !one["proven_at"].is_null()), "{found:?}");
    let by_hand = with_keys(&place, "backup", &[]).expect(0).stdout.trim().to_owned();
    assert!(by_hand.starts_with("s3://backups/nightly/") && all().len() == 2, "{by_hand}");
    with_keys(&place, "drill", &[&by_hand]).expect(0);

    let copy = Place::new("scheduled-copy", "");
    copy.write(&backup);
    says(&with_keys(&copy, "plan", &["--restore", "latest"]).expect(1), &["no proven snapshot"]);
    with_keys(&copy, "apply", &["--auto-approve", "--restore", &by_hand]).expect(0);
    assert_eq!(copy.etcdctl(&["get", "key", "--print-value-only"]).expect(0).stdout.trim(), "kept");
}
