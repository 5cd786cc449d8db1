//! Tests backup stores that only pods can reach, and snapshot formats that other tools produce.

use std::{fs, process::Command};

use serde_json::json;

use super::{continuous::private_key, scheduled::job};
use crate::harness::{
    changing::bootstrapped,
    cleaning::Finally,
    kubernetes::{Place, fault, kubectl, run, says, skip_unless_may_break, try_fault, wait_until},
    s3::{IMAGE, SECRET, with_keys},
    snapshots::{ALLOWED, has, saved},
};

fn file(store: &str, public: &str) -> String {
    format!(
        "[cluster]\nmembers = 1\n[backup]\n{store}\nimage = '{IMAGE}'\nsecret = 'keys'\nschedule = '0 0 29 2 *'\nencrypt_to = ['{public}']\n"
    )
}

/// A new namespace with only the Secret.
pub fn begin(place: &Place, private: &str) {
    kubectl(&["delete", "namespace", &place.namespace, "--ignore-not-found"]).expect(0);
    place.create_namespace();
    let keys =
        json!({ "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": SECRET, "ESTACK_AGE_KEY": private });
    place.gets(
        &json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "keys" }, "stringData": keys })
            .to_string(),
    );
    wait_until("pods can be created", 60, || place.kubectl(&["get", "serviceaccount", "default"]).code == 0);
}

pub fn create_pvc(place: &Place) {
    let spec = json!({ "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "1Gi" } } });
    place.gets(&json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": "backups" }, "spec": spec }).to_string());
}

pub fn leaves_no_pod(place: &Place) {
    wait_until("no pod reads the store", 60, || !place.kubectl(&["get", "pods"]).stdout.contains("-store-"));
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_lost_stack_is_restored_from_an_s3_server_that_only_pods_can_reach() {
    let (home, (private, public)) = (Place::new("minio", ""), private_key());
    begin(&home, "");
    home.kubectl(&["create", "secret", "generic", "etcd"]).expect(0);
    let program = std::env::var("CLUSTER_S3").expect("tests/cluster/enter sets it");
    let script = format!(
        "mkdir -p /tmp/s3/backups && exec {program} --port :9000 --access test --secret {SECRET} posix /tmp/s3"
    );
    home.runs("s3", json!({ "command": ["sh", "-c", script] }));
    home.kubectl(&["label", "pod", "s3", "app=s3"]).expect(0);
    home.kubectl(&["expose", "pod", "s3", "--port=9000"]).expect(0);
    // Only pods can look that name up.
    let store = format!(
        "bucket = 's3://backups/etcd'\nendpoint = 'http://s3.{}:9000'\ncontinuous = '1h'",
        home.namespace
    );
    let place = Place::new("inside", &file(&store, &public));
    begin(&place, &private);
    place.apply(&[]);
    with_keys(&place, "backup", &[]).expect(0);
    let revision = place.put(&["late", "only in the log"]);
    wait_until("the log has it", 120, || {
        with_keys(&place, "backups", &["--timelines", "--json"]).expect(0).json()[0]["to"]["revision"]
            == revision
    });

    begin(&place, &private);
    let restored = with_keys(&place, "apply", &["--auto-approve", "--restore", "@end"]).expect(0);
    println!("{}{}", restored.stdout, restored.stderr);
    assert!(!restored.stderr.contains("this machine") && !restored.stderr.contains("could not record"));
    assert_eq!(has(&place, "late"), "only in the log");
    leaves_no_pod(&place);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_lost_stack_is_restored_from_scheduled_snapshots_on_a_pvc() {
    let (private, public) = private_key();
    let place = Place::new("kept", &file("claim = 'backups'\nkeep = 2", &public));
    begin(&place, &private);
    place.is_blocked_by("plan::backup_claim", &[]);
    says(&place.tool("backups", &[]).expect(1), &["persistentvolumeclaim \"backups\" not found"]);
    create_pvc(&place);
    place.apply(&[]);
    for name in ["one", "two"] {
        place.put(&["key", name]);
        let (has_worked, log) = job(&place, name);
        assert!(has_worked, "{log}");
    }
    let all = place.tool("backups", &["--json"]).expect(0).json();
    assert!(
        all.as_array().expect("a list").len() == 2
            && all[1]["path"].as_str().is_some_and(|it| it.ends_with(".db.age")),
        "{all}"
    );
    says(&place.tool("drill", &[]).expect(0), &["pvc://backups/"]);

    let flags = [
        "--auto-approve",
        "--skip-snapshot",
        "--delete=PersistentVolumeClaim/data-kept-0",
        "--allow-data-loss=all",
    ];
    place.tool("destroy", &flags).expect(0);
    // On another node than the PVC, no pod can mount both volumes.
    let volume = place.get("pv", place.get("pvc", "backups")["spec"]["volumeName"].as_str().expect("bound"));
    let node =
        if volume["spec"]["nodeAffinity"].to_string().contains("node-1") { "node-2" } else { "node-1" };
    let pinned =
        format!("[cluster]\nmembers = 1\n[placement]\nnode_selector.'kubernetes.io/hostname' = '{node}'\n");
    place.apply(&["--restore", "latest"]);
    assert_eq!(has(&place, "key"), "two");
    place.tool("destroy", &flags).expect(0);
    place.write(&pinned);
    place.apply(&[]);
    place.write(&file("claim = 'backups'", &public));
    let older = [&["--restore", all[1]["path"].as_str().expect("a path")], &ALLOWED[..]].concat();
    says(&place.apply(&older), &["goes through this machine"]);
    assert_eq!(has(&place, "key"), "one");
    leaves_no_pod(&place);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_full_backup_pvc_is_reported_and_keeps_its_existing_snapshots() {
    skip_unless_may_break!("a full claim");
    let (private, public) = private_key();
    let place = Place::new("brim", &file("claim = 'backups'\nkeep = 1", &public));
    begin(&place, &private);
    create_pvc(&place);
    place.apply(&[]);
    // The first pod binds the PVC.
    place.tool("backups", &[]);
    leaves_no_pod(&place);
    fault(&["shrink", &place.namespace, "backups", "2"]);
    let _uncover = Finally(|| drop(try_fault(&["shrink", &place.namespace, "backups", "0"])));
    place.tool("backup", &[]).expect(0);
    let dir = try_fault(&["volume", &place.namespace, "backups"]).expect(0).stdout;
    let files = || run(Command::new("find").args([dir.trim(), "-type", "f"])).expect(0).stdout;
    let before = files();
    assert!(before.contains(".db.age"), "{before}");
    let open =
        run(Command::new("find").args([dir.trim(), "-mindepth", "1", "-perm", "/o=rwx,g=w"])).expect(0);
    assert_eq!(open.stdout, "", "other users have access");

    // A small snapshot is written at once, and a large one in parts.
    run(&mut place.filler(&["-size", "100000", "-keys", "30"])).expect(0);
    let refused = place.tool("backup", &["--no-drill"]).expect(1);
    println!("{}", refused.stderr);
    says(&refused, &["the PVC is full"]);
    run(&mut place.filler(&["-size", "100000", "-keys", "100"])).expect(0);
    let restore = ["--auto-approve", "--strict-snapshot", "--restore", "latest"];
    let stopped = place.tool("apply", &[&restore[..], &ALLOWED].concat()).expect(5);
    says(&stopped, &["the PVC is full"]);
    assert!(place.is_ready("brim-0"));
    assert_eq!(files(), before);

    // Now not even the description of a snapshot fits.
    let ballast = format!("{}/ballast", dir.trim());
    fs::write(&ballast, vec![1; 3 << 20]).expect_err("the claim has 2 MiB");
    says(&place.tool("backup", &["--no-drill"]).expect(1), &["about.json", "the PVC is full"]);
    fs::remove_file(ballast).expect("a part of it was written");
    assert_eq!(files(), before);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_snapshots_can_be_restored_from_a_zip_file_or_without_a_checksum() {
    let place = bootstrapped("packed", 1);
    place.put(&["key", "saved"]);
    fs::copy(saved(&place), place.file.with_file_name("x.db")).expect("a writable folder");
    let pack = "head -c -32 x.db > bare && touch x.rkestate && python3 -m zipfile -c x.zip x.db x.rkestate";
    run(Command::new("sh").args(["-c", pack]).current_dir(place.file.with_file_name(""))).expect(0);
    for typed in [&["x.zip"][..], &["bare", "--skip-hash-check"]] {
        place.put(&["key", "later"]);
        place.apply(&[&["--restore"], typed, &ALLOWED].concat());
        assert_eq!(has(&place, "key"), "saved");
    }
}
