//! Tests disaster recovery when volumes, snapshots and change logs hold different versions of the data. The
//! tests run the commands that the tool prints.

use std::{
    env,
    net::Ipv4Addr,
    process::{Command, Stdio},
};

use super::continuous::Streamed;
use crate::{
    harness::{
        kubernetes::{Ended, Place, fault, run, says, skip_unless_may_break, try_fault, wait_until},
        snapshots::has,
        typing::quoted,
    },
    port,
    process::Process,
};

/// Types the choice that `status` describes with these words.
#[track_caller]
fn chooses(place: &Place, status: &Ended, words: &str) -> Ended {
    let mut choices = status.stdout.split(". etcdctl-stack ").skip(1);
    let chosen = choices.find(|one| one.split_whitespace().collect::<Vec<_>>().join(" ").contains(words));
    place.types(&format!(
        "etcdctl-stack {}",
        chosen.and_then(|one| one.lines().next()).expect("such a choice")
    ))
}

fn data_path(place: &Place) -> String {
    let volume = try_fault(&["volume", &place.namespace, &place.pvc(&place.member(0))]).stdout;
    format!("{}/{}", volume.trim(), place.data_directory())
}

/// A stack whose `key` is `new`, a copy of its volume in which it is `old`, and its revision.
fn copied(name: &str) -> (Streamed, tempfile::TempDir, i64) {
    let (streamed, copy) = (Streamed::new(name, 1, ""), tempfile::tempdir().expect("a folder"));
    let place = &streamed.place;
    // With `--force-new-cluster`, etcd drops the last entry unless a later one shows it as committed.
    for _ in 0..2 {
        place.put(&["key", "old"]);
    }
    run(Command::new("cp").args(["-a", &data_path(place)]).arg(copy.path().join("data"))).expect(0);
    let [.., last] = [(); 4].map(|()| place.put(&["key", "new"]));
    streamed.is_up_to_date();
    (streamed, copy, last)
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_restore_asks_which_timeline_to_use_once_a_clone_has_diverged_from_production() {
    skip_unless_may_break!("a streamer");
    let (streamed, copy, last) = copied("beside");
    let place = &streamed.place;
    let [url, peers] = [(); 2].map(|()| format!("http://{}", port::reserved(Ipv4Addr::LOCALHOST)));
    let mut etcd = Command::new(env::var("CLUSTER_ETCD").expect("tests/cluster/enter sets it"));
    etcd.args(["--force-new-cluster", "--listen-peer-urls", &peers, "--listen-client-urls", &url]);
    etcd.args(["--advertise-client-urls", &url, "--data-dir"]).arg(copy.path().join("data"));
    let mut streamer = Command::new(&place.program);
    streamer.args(["scheduled", "stream", "--namespace", &place.namespace, "--stack", &place.name]);
    streamer.args(["--endpoint", &url, "--bucket=s3://backups", "--port=0", "--folder"]).arg(copy.path());
    streamer
        .envs(place.variables.clone())
        .env("AWS_ENDPOINT_URL", format!("http://{}", streamed.server.address));
    let _running =
        [etcd, streamer].map(|mut it| Process(it.stderr(Stdio::null()).spawn().expect("it starts")));
    wait_until("both have a timeline", 90, || {
        streamed.timelines().iter().filter(|it| it["end"].is_string()).count() == 2
    });
    streamed.loses_its_namespace();
    streamed.namespace_with_keys();
    // Until the copy has a write of its own, production has all.
    says(&place.sees(&["--restore @end"]), &[&format!("change log: revision {last}")]);
    says(&place.tool("plan", &["--restore", "@end"]).expect(0), &[&format!("ends with revision {last}")]);

    run(Command::new("etcdctl").args(["--endpoints", &url, "put", "key", "drill"])).expect(0);
    let status = place.sees(&["Next: choose"]);
    says(&place.tool("plan", &["--restore", "@end"]).expect(1), &["no backup has every write"]);
    chooses(place, &status, &format!(": revision {last},")).expect(0);
    assert_eq!(has(place, "key"), "new");
    println!("{}", place.tool("backups", &["--timelines"]).stdout);
    says(
        &place.tool("plan", &["--restore", "@end"]).expect(3),
        &[&format!("ends with revision {}", 1_000_000_000 + last)],
    );
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn lost_cluster_can_be_restored_after_an_empty_cluster_has_taken_its_place() {
    skip_unless_may_break!("a streamer");
    let streamed = Streamed::new("replaced", 1, "");
    let place = &streamed.place;
    let lost = place.put(&["key", "precious"]);
    streamed.is_up_to_date();
    streamed.loses_its_namespace();
    streamed.namespace_with_keys();
    says(&place.apply(&["--allow-rollback"]), &["EMPTY cluster", "--restore @end"]);
    for _ in 0..3 {
        place.put(&["key", "other"]);
    }
    streamed.is_up_to_date();
    let keys = place.tool("plan", &["--restore", &format!("@{lost}"), "--prefix", "key"]).expect(3);
    println!("{}", keys.stdout);
    says(&keys, &["several clusters have"]);
    let of_the_lost = quoted(&keys.stdout, "s3://").pop().expect("a choice");
    says(
        &place.tool("plan", &["--restore", &of_the_lost, "--prefix", "key", "--overwrite"]),
        &["put back 1 key"],
    );
    let refused = place.tool("plan", &["--restore", "@end"]).expect(1);
    println!("{}", refused.stderr);
    let [_, precious] = quoted(&refused.stderr, "s3://").try_into().expect("two choices");
    let plan = place.tool("plan", &["--restore", &precious]).expect(3);
    says(&plan, &[&format!("ends with revision {lost}"), "may leave out writes of cluster"]);
    place.follows(&plan, "Apply it:").expect(0);
    assert_eq!(has(place, "key"), "precious");

    let seen = place.put(&["key", "later"]);
    streamed.is_up_to_date();
    streamed.loses_its_namespace();
    streamed.namespace_with_keys();
    says(&place.sees(&["--restore @end"]), &[&format!("change log: revision {seen}")]);
    let refused = place.tool("apply", &["--auto-approve", "--restore", &precious]).expect(3);
    says(&refused, &["may leave out writes", "--allow-rollback"]);
    println!("{}", place.apply(&["--restore", &precious, "--allow-rollback"]).stderr);
    assert!(place.put(&["key", "again"]) > seen);
    let ready = place.kubectl(&[
        "get",
        "deployment",
        "-o",
        "jsonpath={..conditions[?(@.type=='Available')].lastTransitionTime}",
    ]);
    let served = place.get("service", "replaced")["metadata"]["creationTimestamp"].take();
    assert!(
        !ready.stdout.is_empty() && Some(ready.stdout.as_str()) <= served.as_str(),
        "{ready:?}, {served}"
    );
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_stops_offering_the_newer_change_log_once_older_volumes_are_adopted() {
    skip_unless_may_break!("copies of volumes");
    let (streamed, copy, last) = copied("adopted");
    let place = &streamed.place;
    fault(&["freeze", &place.namespace]);
    run(Command::new("cp").arg("-aT").arg(copy.path().join("data")).arg(data_path(place))).expect(0);
    fault(&["restore", &place.namespace, &place.namespace]);
    let status = place.sees(&["adopts the objects"]);
    says(&status, &["Next: choose", "--restore @end", &format!("revision {last}")]);
    says(&chooses(place, &status, "adopts the objects").expect(0), &["may leave out writes"]);
    let since = place.put(&["key", "since"]);
    assert!(since < last);
    streamed.is_up_to_date();
    streamed.loses_its_namespace();
    says(&place.sees(&["--restore @end"]), &[&format!("change log: revision {since}")]);
}

const MEMORY: &str = "[storage]\nkind = \"memory\"\n";

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_lagging_survivor_is_snapshotted_before_the_newer_change_log_is_restored() {
    skip_unless_may_break!("a member that is cut off");
    let streamed = Streamed::new("lag", 3, MEMORY);
    let place = &streamed.place;
    place.put(&["key", "old"]);
    for peer in ["lag-0", "lag-2"] {
        fault(&["sever", &place.namespace, "lag-1", peer]);
    }
    wait_until("the others serve", 60, || place.etcdctl(&["get", "key"]).code == 0);
    let last = place.put(&["key", "new"]);
    wait_until("the log has it", 90, || streamed.timelines()[0]["to"]["revision"] == last);
    place.delete_pods(&["lag-0", "lag-2"]);
    fault(&["kill", &place.namespace, "lag-1", "STOP"]);
    assert!(!place.sees(&["keep the pod of lag-1, and bring"]).stdout.contains("destroy"));
    fault(&["kill", &place.namespace, "lag-1", "CONT"]);

    let status = place.sees(&["goes back to the end of the change log"]);
    says(&place.tool("plan", &["--recover"]).expect(3), &["the change log is newer"]);
    let blind = |verb, flags: &[&str]| run(place.command(verb, flags).env("AWS_SECRET_ACCESS_KEY", "wrong"));
    says(&blind("plan", &["--recover"]), &["a newer backup may exist", "was not searched"]);
    says(&blind("status", &[]), &["Next: choose", "backups that were not read"]);
    says(&place.follows(&status, "Next:").expect(0), &["save a snapshot of lag-1"]);
    assert_eq!(has(place, "key"), "new");
    says(&place.tool("plan", &["--restore", "@end"]), &["no key has to be put back"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_recovery_keeps_the_surviving_pod_if_its_snapshot_cannot_be_decrypted() {
    skip_unless_may_break!("a streamer");
    let mut streamed = Streamed::new("key", 3, MEMORY);
    streamed.place.put(&["key", "kept"]);
    streamed.is_up_to_date();
    let place = &mut streamed.place;
    place.variables.retain(|(name, _)| *name != "ESTACK_AGE_KEY");
    // Remove the key from the Secret too, or the CLI would read the snapshot through a pod.
    place.kubectl(&["patch", "secret", "bucket", "-p", r#"{"data":{"ESTACK_AGE_KEY":null}}"#]).expect(0);
    place.delete_pods(&["key-0", "key-2"]);
    let (survivor, status) = (place.uid("pod", "key-1"), place.sees(&["--recover --allow"]));
    let stopped = place.follows(&status, "Next:").expect(5);
    says(&stopped, &["cannot be read back", "ESTACK_AGE_KEY is not set", "no data was deleted"]);
    assert_eq!(place.uid("pod", "key-1"), survivor);

    place.variables.push(("ESTACK_SNAPSHOT_DIR", place.file.with_file_name("here").display().to_string()));
    // A pod then has to record the choice.
    place.variables.push(("AWS_SECRET_ACCESS_KEY", "wrong".to_owned()));
    let plan = place.types(&quoted(&stopped.stderr, "etcdctl-stack plan")[0]);
    place.follows(&plan, "Apply it:").expect(0);
    assert_eq!(has(place, "key"), "kept");
    place.variables.pop();
    assert_eq!(streamed.timelines().last().expect("the first one")["abandoned"], true);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_invalid_bucket_is_reported_and_session_token_is_not_sent_to_a_stored_endpoint() {
    skip_unless_may_break!("a streamer");
    let streamed = Streamed::new("tested", 1, "");
    let place = &streamed.place;
    streamed.edit("s3://backups", "s3://b/p");
    says(
        &place.tool("apply", &["--auto-approve", "--json"]).expect(5),
        &["apply::backup_test", "InvalidBucketName"],
    );
    says(&place.tool("status", &["--detailed-exitcode"]).expect(2), &["has failed its test"]);
    says(&place.tool("backups", &[]).expect(1), &["correct its name"]);
    streamed.edit("s3://b/p", "s3://backups");
    assert!(!place.apply(&[]).stderr.contains("has failed its test"));
    assert!(!place.tool("status", &[]).stdout.contains("has failed its test"));

    let by_name = |before: &str, verb: &str| {
        place.types(&format!("{before} etcdctl-stack {verb} -n {}", place.namespace))
    };
    by_name("", "backups").expect(0);
    // The token is not sent, so a pod reads the bucket with the stack's own keys.
    says(&by_name("AWS_SESSION_TOKEN=dummy", "backups").expect(0), &["waiting for pod tested-store-0"]);
    says(
        &by_name("", "destroy tested --auto-approve").expect(3),
        &["refusing to send the database", "AWS_ENDPOINT_URL="],
    );
    let refused = by_name("", "backup --no-drill").expect(1).stderr;
    let variable = refused.split_whitespace().find(|word| word.starts_with("AWS_ENDPOINT_URL="));
    by_name(variable.expect("what to set"), "backup --no-drill").expect(0);
}
