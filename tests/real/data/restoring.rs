//! Tests saving and restoring snapshots, undoing a restore and clearing a NOSPACE alarm.

use std::{
    fs,
    process::{Child, Command, Stdio},
};

use serde_json::Value;

use crate::harness::{
    amid::names_one_of,
    changing::{bootstrapped, members},
    killing::{When, apply_killed, kill, killed_after_each_step, killed_in},
    kubernetes::{Ended, Place, run, says, wait_until},
    load::Load,
    snapshots::{ALLOWED, has, saved},
};

/// Restores with these flags, and then applies without them until nothing is left. Each run is killed
/// after one step, except the first, which gets as far as stopping the members: until then, every run
/// starts with the same steps again. The second phase of an undo starts over until it has switched the members.
fn kill_midway(place: &Place, flags: &[&str]) {
    let is_undo = flags.contains(&"previous");
    let until_stopped = if is_undo { 2 } else { 3 };
    assert!(apply_killed(place, When::AfterSteps(until_stopped), &[flags, &ALLOWED].concat()));
    if is_undo {
        killed_in(place, &ALLOWED, "copy the newest database");
        killed_in(place, &ALLOWED, "is the leader");
    }
    let kills = 1 + 2 * usize::from(is_undo) + killed_after_each_step(place, &[], &ALLOWED, 30);
    println!("{}: killed {kills} times", flags.join(" "));
}

/// The newest snapshot that `history` lists.
fn last_saved(place: &Place) -> Value {
    let history = place.tool("history", &["--json"]).expect(0).json();
    let mut snapshots = history["runs"].as_array().into_iter().flatten().map(|run| &run["snapshot"]);
    snapshots.find(|snapshot| !snapshot.is_null()).expect("a run saved a snapshot").clone()
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn snapshot_restore_and_its_undo_complete_despite_repeated_kills() {
    let place = Place::applied("restored", "");
    place.etcdctl(&["put", "key", "old"]).expect(0);
    let lease = || {
        let granted = place.etcdctl(&["lease", "grant", "3600"]).expect(0).stdout;
        granted.split_whitespace().nth(1).expect("an ID").to_owned()
    };
    let kept = lease();
    let file = saved(&place);
    place.etcdctl(&["put", "key", "new"]).expect(0);
    lease();

    let refused = place.tool("apply", &["--restore", &file, "--auto-approve"]).expect(3);
    says(&refused, &["--allow-downtime", "--allow-rollback"]);
    let elsewhere = ["--restore", "latest", "--snapshot-dir", "empty", "--auto-approve"];
    says(&place.tool("apply", &elsewhere).expect(1), &["no proven snapshot"]);
    // An approved plan stops nobody if its snapshot has changed since.
    let plan = place.file.with_file_name("plan.json").display().to_string();
    place.tool("plan", &["--restore", &file, "--out", &plan]);
    let aside = format!("{file}.aside");
    fs::rename(&file, &aside).expect("the snapshot");
    fs::write(&file, "another one").expect("a writable folder");
    let refused = place.carries_out_with(&plan, &[&ALLOWED[..], &["--auto-approve"]].concat());
    says(&refused, &["has changed"]);
    assert_eq!(has(&place, "key"), "new");
    fs::rename(&aside, &file).expect("the snapshot");
    // Clients that watch hear that they have missed something, and leases are those of the snapshot.
    place.start_client();
    let service = format!("--endpoints=https://restored.{}.svc:2379", place.namespace);
    let as_root = [&service, "--cacert=/tls/ca.crt", "--cert=/tls/tls.crt", "--key=/tls/tls.key"];
    let mut watch = Command::new("kubectl");
    watch.args(["-n", &place.namespace, "exec", "client", "--", "/usr/local/bin/etcdctl", "watch", "key"]);
    let log = place.file.with_file_name("watch.log");
    let events = fs::File::create(&log).expect("a writable folder");
    let mut watch =
        watch.arg("--rev=1").args(as_root).stdout(events).stderr(Stdio::piped()).spawn().expect("kubectl");
    wait_until("the watch has caught up", 60, || {
        fs::read_to_string(&log).is_ok_and(|seen| seen.contains("new"))
    });
    // The first run is killed, and the second has the same approval but a copy of the snapshot.
    let digest = place.tool("plan", &["--restore", &file, "--json"]).json()["digest"].clone();
    let digest = digest.as_str().expect("a digest");
    let first = [&["--restore", &file, "--expect", digest], &ALLOWED[..]].concat();
    assert!(apply_killed(&place, When::AfterSteps(2), &first));
    // Clients can still write, unless the kill came so late that the members are already stopping.
    let late = place.etcdctl(&["put", "late", "write", "-w", "json"]);
    let is_running = place.get("statefulset", &place.name)["spec"]["replicas"] == 3;
    fs::rename(&file, &aside).expect("the snapshot");
    kill_midway(&place, &["--restore", &aside, "--expect", digest]);
    if is_running {
        assert_eq!(last_saved(&place)["revision"], late.expect(0).json()["header"]["revision"]);
    }
    fs::rename(&aside, &file).expect("the snapshot");
    place.is_settled(3);
    assert_eq!(has(&place, "key"), "old");
    place.etcdctl(&["put", "key", "newest"]).expect(0);
    wait_until("the watch ends", 180, || watch.try_wait().expect("our own child").is_some());
    let watched = Ended::of(watch.wait_with_output().expect("it ends"));
    // etcdctl gives up earlier if it finds a member without a leader. A client then watches again.
    let compacted = "required revision has been compacted";
    names_one_of(&watched, &[compacted, "no leader"]);
    says(
        &place.tool("connect", &["--", "timeout", "30", "etcdctl", "watch", "key", "--rev=4"]),
        &[compacted],
    );
    // `apply` grants a short lease of its own, to see that a new member gets writes.
    let leases = || place.etcdctl(&["lease", "list"]);
    wait_until("only one lease is left", 60, || leases().stdout.contains("found 1 leases"));
    says(&leases().expect(0), &[&kept]);
    kill_midway(&place, &["--restore", "previous"]);
    place.is_settled(3);
    assert_eq!(has(&place, "key"), "new");
    let journal = place.get("configmap", &format!("{}-journal", place.name)).to_string();
    assert!(!journal.contains("PersistentVolumeClaim/"), "{journal}");

    // One flipped byte is found before anything begins.
    let mut bytes = fs::read(&file).expect("the snapshot");
    bytes[9000] ^= 1;
    let damaged = place.write_file("damaged.db", bytes);
    let damaged = damaged.to_string_lossy();
    says(&place.tool("plan", &["--restore", &damaged]).expect(1), &["is damaged"]);
    says(&place.tool("drill", &[&damaged]).expect(1), &["is damaged"]);
    let all = place.tool("backups", &["--json", "--max-age", "1h"]).expect(0).json();
    let proven: Vec<_> =
        all.as_array().into_iter().flatten().filter(|one| !one["proven_at"].is_null()).collect();
    assert!(proven.len() == 1 && proven[0]["path"] == *file, "{all}");

    place.kubectl(&["delete", "secret", &format!("{}-server", place.name)]).expect(0);
    says(&place.tool("drill", &[&file]).expect(1), &["was kept"]);
}

const UNDO: [&str; 5] = ["--restore", "previous", "--allow-downtime", "--allow-rollback", "--auto-approve"];

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_undo_that_cannot_raise_the_revision_can_be_repeated_and_a_redo_ends_watches() {
    let place = bootstrapped("watched", 1);
    place.put(&["key", "old"]);
    let file = saved(&place);
    place.put(&["key", "new"]);
    place.apply(&[&["--restore", &file], &ALLOWED[..]].concat());
    place.put(&["key", "restored"]);
    failed_undo_serves_the_earlier_data(&place);
    repeated_undo_keeps_later_writes(&place);
    redo_ends_a_watch(&place);
    place.is_settled(1);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_undo_does_not_copy_the_database_of_a_member_that_was_killed() {
    let place = Place::applied("killed", &format!("{}[pod]\ntermination_grace = '1s'\n", members(1)));
    let file = saved(&place);
    place.put(&["key", "new"]);
    place.apply(&[&["--restore", &file], &ALLOWED[..]].concat());
    failed_undo_serves_the_earlier_data(&place);
    // etcd waits several seconds for an open watch to end, which is longer than its grace period.
    let (mut watch, _) = start_watch(&place);
    let undo = place.tool("apply", &UNDO);
    kill(&mut watch);
    says(&undo.expect(5), &["did not shut down cleanly"]);
    assert_eq!([has(&place, "key"), place.data_directory()], ["watched".to_owned(), place.named_directory()]);
}

fn failed_undo_serves_the_earlier_data(place: &Place) {
    // The pod that reads a volume has a deadline, and the members have none.
    place.kubectl(&["create", "quota", "no-jobs", "--hard=pods=0", "--scopes=Terminating"]).expect(0);
    wait_until("the quota is in force", 60, || !place.get("quota", "no-jobs")["status"]["used"].is_null());
    says(&place.tool("apply", &UNDO).expect(5), &["could not be read"]);
    assert_eq!(has(place, "key"), "new");
    place.kubectl(&["delete", "quota", "no-jobs"]).expect(0);
}

fn repeated_undo_keeps_later_writes(place: &Place) {
    place.put(&["key", "between"]);
    let mut load = Load::start(place);
    place.tool("apply", &UNDO).expect(0);
    load.stop();
    assert!(load.verify().is_empty(), "acknowledged writes were lost");
    assert_eq!(has(place, "key"), "between");
}

/// Returns a running watch, and the flag for the revision that it has started from.
fn start_watch(place: &Place) -> (Child, String) {
    place.start_client();
    let written = place.etcdctl(&["put", "key", "watched", "-w", "json"]).expect(0).json();
    let from = format!("--rev={}", written["header"]["revision"]);
    let service = format!("--endpoints=https://{}.{}.svc:2379", place.name, place.namespace);
    let log = place.file.with_file_name("watch.log");
    // The watch ends with its pod, even if this test fails.
    let watch = Command::new("kubectl")
        .args(["-n", &place.namespace, "exec", "client", "--", "/usr/local/bin/etcdctl", "watch", "key"])
        .args([&from, &service, "--cacert=/tls/ca.crt", "--cert=/tls/tls.crt", "--key=/tls/tls.key"])
        .stdout(fs::File::create(&log).expect("a writable folder"))
        .stderr(Stdio::piped())
        .spawn()
        .expect("kubectl");
    wait_until("the watch has caught up", 60, || {
        fs::read_to_string(&log).is_ok_and(|seen| seen.contains("watched"))
    });
    (watch, from)
}

fn redo_ends_a_watch(place: &Place) {
    let (mut watch, from) = start_watch(place);
    place.tool("apply", &UNDO).expect(0);
    assert_eq!(has(place, "key"), "restored");
    wait_until("the watch ends", 180, || watch.try_wait().expect("our own child").is_some());
    let watched = Ended::of(watch.wait_with_output().expect("it ends"));
    println!("{}", watched.stderr);
    // etcdctl gives up earlier if it finds a member without a leader. A client then watches again.
    let compacted = "required revision has been compacted";
    names_one_of(&watched, &[compacted, "no leader"]);
    says(&place.tool("connect", &["--", "timeout", "30", "etcdctl", "watch", "key", &from]), &[compacted]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_new_cluster_bootstraps_from_a_snapshot_on_etcd_3_5_and_3_7() {
    for version in ["3.5.37", "3.7.5"] {
        let cluster = format!("[cluster]\nmembers = 1\nversion = \"{version}\"\n");
        let place = Place::applied("source", &cluster);
        place.etcdctl(&["put", "from", version]).expect(0);
        let is_downgrading = version == "3.7.5";
        if is_downgrading {
            // The restored cluster must not inherit the downgrade.
            place.etcdctl(&["downgrade", "enable", "3.6"]).expect(0);
        }
        let file = saved(&place);
        let copy = Place::new("copy", &cluster);
        if is_downgrading {
            // The first attempt leaves a pod that can never start.
            copy.write(&format!("{cluster}[image]\nrepository = \"localhost/no-such-etcd\"\n"));
            let stopped = copy.tool("apply", &["--auto-approve", "--restore", &file, "--step-timeout", "3s"]);
            says(&stopped.expect(5), &["copy-restore"]);
            copy.write("[cluster]\nversion = \"3.5.37\"\n");
            copy.is_blocked_by("plan::cannot_restore", &["--restore", &file]);
            // The second attempt leaves a first member that crashes.
            copy.write(&format!("{cluster}[etcd.extra_args]\ncipher-suites = \"no-such-suite\"\n"));
            let stopped =
                copy.tool("apply", &["--auto-approve", "--restore", &file, "--step-timeout", "20s"]);
            says(&stopped.expect(5), &["timed out on copy-0"]);
        }
        copy.write(&cluster);
        copy.apply(&["--restore", &file]);
        assert_eq!(has(&copy, "from"), version);
        copy.is_settled(1);
    }
}

/// Writes a megabyte under each of these keys, as long as etcd takes them.
fn fill(place: &Place, keys: std::ops::Range<usize>) -> usize {
    let script = "head -c 1000000 /dev/zero | tr '\\0' x | kubectl -n $NAMESPACE exec -i full-0 -c etcd -- etcdctl put big-$KEY";
    let takes = |key: &usize| {
        let environment = [("NAMESPACE", place.namespace.clone()), ("KEY", key.to_string())];
        let mut is_taken = false;
        wait_until("etcd takes it, or says that it is full", 60, || {
            let ended = run(Command::new("bash").args(["-c", script]).envs(environment.clone()));
            is_taken = ended.code == 0;
            is_taken || ended.stderr.contains("database space exceeded")
        });
        is_taken
    };
    keys.take_while(takes).count()
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_full_database_accepts_writes_after_maintenance_or_restore_to_a_larger_quota() {
    let place = Place::applied("full", &format!("{}[etcd]\nquota = \"16Mi\"\n", members(1)));
    let written = fill(&place, 0..30);
    // A write copies its neighbours too, so the file may grow much faster than the data.
    assert!((4..20).contains(&written), "{written} megabytes");
    says(&place.tool("status", &[]).expect(0), &["NOSPACE", "--maintain"]);
    // With more room, a copy takes writes, although its snapshot has the alarm.
    let copy = Place::new("roomy", &members(1));
    copy.apply(&["--restore", &saved(&place)]);
    copy.etcdctl(&["put", "key", "taken"]).expect(0);
    drop(copy);
    place.etcdctl(&["del", "big", "--prefix"]).expect(0);
    place.apply(&["--maintain", "--allow-downtime"]);
    place.is_settled(1);
    assert_eq!(fill(&place, 0..3), 3);
}
