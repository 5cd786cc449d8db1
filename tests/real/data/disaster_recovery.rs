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

fn streamer_was_ready_before_clients_could_connect(place: &Place) {
    let path = "jsonpath={..conditions[?(@.type=='Available')].lastTransitionTime}";
    let ready = place.kubectl(&["get", "deployment", "-o", path]).stdout;
    let served = place.get("service", &place.name)["metadata"]["creationTimestamp"].take();
    assert!(!ready.is_empty() && Some(ready.as_str()) <= served.as_str(), "{ready}, {served}");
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
    place.tool("plan", &["--restore", "@end"]).expect(1);
    chooses(place, &status, &format!(": revision {last},")).expect(0);
    assert_eq!(has(place, "key"), "new");
    streamer_was_ready_before_clients_could_connect(place);
    says(
        &place.tool("plan", &["--restore", "@end"]).expect(3),
        &[&format!("ends with revision {}", 1_000_000_000 + last)],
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
    says(&status, &["--restore @end", &format!("revision {last}")]);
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
    says(&blind("plan", &["--recover"]), &["was not searched"]);
    says(&blind("status", &[]), &["not read"]);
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
    says(&stopped, &["ESTACK_AGE_KEY"]);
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
