//! Tests backup pods whose connections are rejected, temporarily or permanently, and the fallback paths
//! that get a snapshot into the bucket.

use crate::harness::{
    kubernetes::{Ended, Place, fault, run, says, skip_unless_may_break, wait_until},
    s3::{IMAGE, KEYS, SECRET, Server, place_with_keys, server, store_keys},
    snapshots::{ALLOWED, has, saved},
};

fn file(server: &Server, image: &str, more: &str) -> String {
    let bucket =
        format!("bucket = 's3://backups'\nendpoint = 'http://{}'\nsecret = 'bucket'", server.address);
    format!("[cluster]\nmembers = 1\n[backup]\n{bucket}\nimage = '{image}'\nschedule = '0 0 29 2 *'\n{more}")
}

fn backed_up(name: &str, server: &Server) -> Place {
    let place = place_with_keys(name, &file(server, IMAGE, ""));
    place.apply(&[]);
    place
}

fn snapshots(server: &Server) -> usize {
    let files = std::fs::read_dir(server.dir.path().join("backups")).expect("a bucket").flatten();
    files.filter(|file| file.path().extension().is_some_and(|end| end == "db")).count()
}

/// Runs a restore, which saves a snapshot first. The bucket refuses the secret that this machine has.
fn restore(place: &Place, snapshot: &str, flags: &[&str]) -> Ended {
    let mut command = place.apply_command();
    command.args(["--restore", snapshot]).args(ALLOWED).args(flags);
    run(command.envs(KEYS).env("AWS_SECRET_ACCESS_KEY", "another"))
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn backup_pod_retries_rejected_connections_and_stores_the_snapshot() {
    skip_unless_may_break!("a packet filter");
    let server = server();
    let place = backed_up("late", &server);
    fault(&["reject", &place.namespace, "late-0"]);
    place.kubectl(&["create", "job", "once", "--from=cronjob/late-backup"]).expect(0);
    wait_until("the pod is rejected", 120, || {
        place.kubectl(&["logs", "job/once", "-c", "save"]).stdout.contains("Connection refused")
    });
    fault(&["admit", &place.namespace, "late-0"]);
    place.kubectl(&["wait", "job/once", "--for=condition=Complete", "--timeout=180s"]).expect(0);
    let pods = place.kubectl(&["get", "pods", "-l", "job-name=once", "-o", "name"]).expect(0).stdout;
    assert_eq!((pods.lines().count(), snapshots(&server)), (1, 1), "{pods}");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_cli_relays_the_snapshot_when_backup_pods_cannot_reach_the_member() {
    skip_unless_may_break!("a packet filter");
    let server = server();
    let place = backed_up("never", &server);
    let first = place.tool("backup", &["--snapshot-dir", "kept"]).expect(0).stdout.trim().to_owned();
    fault(&["reject", &place.namespace, "never-0"]);
    place.write(&file(&server, IMAGE, "keep = 9"));
    says(&place.tool("apply", &["--auto-approve"]).expect(5), &["never-0", "Connection refused"]);
    says(&place.tool("status", &["--detailed-exitcode"]).expect(2), &["has failed its test"]);

    // The bucket refuses this machine, so a second pod stores what this machine has got from the member.
    let restored = restore(&place, &first, &["--strict-snapshot"]).expect(0);
    println!("{}", restored.stderr);
    says(&restored, &["a local copy remains", "s3://backups/"]);
    assert_eq!(snapshots(&server), 1);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_failed_snapshot_upload_is_an_error_with_strict_snapshot_and_a_warning_without() {
    skip_unless_may_break!("a bucket");
    let server = server();
    let place = Place::applied("stays", "[cluster]\nmembers = 1\n");
    let before = saved(&place);
    place.put(&["key", "new"]);
    store_keys(&place, SECRET);
    place.write(&file(&server, "localhost/no-such-tool:1", ""));

    let stopped = restore(&place, &before, &["--strict-snapshot"]).expect(5);
    println!("{}", stopped.stderr);
    says(&stopped, &["SignatureDoesNotMatch"]);
    assert_eq!(has(&place, "key"), "new");

    let warned = restore(&place, &before, &["--json"]).expect(0);
    says(&warned, &["apply::snapshot_not_in_bucket"]);
    assert_eq!((has(&place, "key").as_str(), snapshots(&server)), ("", 0));
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_refused_bucket_connection_is_reported_with_the_egress_network_policy() {
    skip_unless_may_break!("a bucket");
    let server = server();
    let place = Place::new("egress", &file(&server, IMAGE, ""));
    let address = server.address.clone();
    // The test cluster enforces no policies, so a closed port does the refusing.
    drop(server);
    place.create_namespace();
    store_keys(&place, SECRET);
    place.gets(
        "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: { name: deny }\n\
         spec: { podSelector: {}, policyTypes: [Egress] }",
    );
    says(
        &place.tool("apply", &["--auto-approve", "--allow-rollback"]).expect(5),
        &["Connection refused", "NetworkPolicy `deny`", &address],
    );
}
