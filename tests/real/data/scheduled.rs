//! Tests pods that transfer snapshots to and from a real S3 server, on a schedule or on request.

use std::fs;

use serde_json::Value;

use crate::{
    data::transfers::{Watched, filled},
    harness::{
        kubernetes::{Place, says, skip_unless_may_break, wait_until},
        link::Link,
        s3::{IMAGE, KEYS, SECRET, place_with_keys, server, store_keys, with_keys},
        snapshots::{ALLOWED, has},
    },
};

/// Runs the job now, and returns whether it succeeded and what it said.
pub fn job(place: &Place, name: &str) -> (bool, String) {
    place.kubectl(&["create", "job", name, &format!("--from=cronjob/{}-backup", place.name)]).expect(0);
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
fn scheduled_snapshots_are_verified_and_can_be_restored() {
    skip_unless_may_break!("scheduled backups");
    let server = server();
    let backup = format!(
        "[cluster]\nmembers = 1\n[backup]\nbucket = \"s3://backups/nightly\"\nendpoint = \"http://{}\"\n",
        server.address
    );
    let place = Place::new("scheduled", "");
    place.write(&format!(
        "{backup}schedule = \"@yearly\"\nkeep = 1\nimage = \"{IMAGE}\"\nsecret = \"bucket\"\n"
    ));
    // Without the Secret, nothing can rule out an earlier cluster.
    let failed = place.tool("apply", &["--auto-approve", "--allow-rollback"]).expect(5);
    println!("{}", failed.stderr);
    says(&failed, &["\"bucket\" not found"]);
    says(&place.tool("status", &[]), &["has failed its test"]);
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
        assert!(succeeded, "{logs}");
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

    // Without `backup.image`, the CLI downloads a temporary copy, which is deleted even if the drill fails.
    copy.kubectl(&["delete", "secret", &format!("{}-server", copy.name)]).expect(0);
    let failed = with_keys(&copy, "drill", &[&by_hand]).expect(1);
    says(&failed, &["the drill cannot start"]);
    assert!(!failed.stderr.contains("was kept"), "{}", failed.stderr);
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn pods_transfer_snapshots_directly_to_and_from_the_bucket_when_backup_image_is_set() {
    skip_unless_may_break!("pods that move snapshots");
    let server = server();
    let address: std::net::SocketAddr = server.address.parse().expect("an address");
    let to_bucket = Link::to(address, address.ip(), 0);
    let file = |image: &str| {
        let bucket = format!("bucket = \"s3://backups\"\nendpoint = \"http://{}\"\n", to_bucket.address);
        format!("[cluster]\nmembers = 1\n[backup]\n{bucket}image = \"{image}\"\nsecret = \"bucket\"\n")
    };
    let place = place_with_keys("short", &file(IMAGE));
    filled(&place, 25);
    let (link, config) = Link::to_api_server(&place, 0);
    let tool = |command: &str, rest: &[&str]| {
        with_keys(&place, command, &[rest, &["--kubeconfig", &config]].concat())
    };
    let applying = |flags: &[&str]| {
        Watched::start(
            place.apply_command().envs(KEYS).args(["--kubeconfig", &config]).args(ALLOWED).args(flags),
        )
    };

    let saved = tool("backup", &["--json"]).expect(0);
    let (saved, proven_at) = (saved.json()["path"].clone(), saved.json()["proven_at"].clone());
    let saved = saved.as_str().filter(|_| proven_at.is_string()).expect("a proven snapshot");
    tool("drill", &[saved]).expect(0);
    place.etcdctl(&["put", "key", "new"]).expect(0);

    let mut bytes = fs::read(server.dir.path().join(saved.trim_start_matches("s3://"))).expect("the object");
    fs::write(server.dir.path().join("backups/short.db"), &bytes[..1 << 20]).expect("room for it");
    says(&tool("plan", &["--restore", "s3://backups/short.db"]).expect(1), &["SHA-256"]);
    bytes[9_000_000] ^= 1;
    fs::write(server.dir.path().join("backups/flipped.db"), &bytes).expect("room for it");
    let refused = applying(&["--restore", "s3://backups/flipped.db"]).ends_with(5);
    assert!(refused.contains("the snapshot is damaged") && has(&place, "key") == "new", "{refused}");

    to_bucket.set_rate(2 << 20);
    applying(&["--restore", "latest"]).amid("reading");
    to_bucket.set_rate(3 << 20);
    applying(&[]).amid("writing");
    to_bucket.set_rate(0);
    let resumed = applying(&[]).ends_with(0);
    assert!(resumed.contains("saved s3://backups/") && has(&place, "key") == "old", "{resumed}");
    assert!(
        link.passed().iter().all(|passed| *passed < bytes.len() as u64 / 4),
        "a snapshot went through the API server"
    );
    assert!(!place.file.with_file_name("etcdctl-stack").exists(), "a snapshot went through this machine");

    place.write(&file("localhost/no-such-tool:1"));
    says(&tool("backup", &["--no-drill"]).expect(0), &["goes through this machine", "s3://backups/"]);
    let relayed = applying(&["--restore", saved]).ends_with(0);
    assert!(relayed.contains("goes through this machine") && relayed.contains("saved s3://"), "{relayed}");

    // No pod can reach the members of a stack that is being destroyed.
    place.write(&file(IMAGE));
    let destroyed = tool("destroy", &["--auto-approve"]).expect(0);
    says(&destroyed, &["writing the snapshot to the bucket", "saved s3://backups/"]);
}
