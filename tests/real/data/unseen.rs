//! Tests that a backup that has stopped is noticed, and that no backup is assumed to exist.

use std::fs;

use serde_json::{Value, json};

use super::{
    continuous::Streamed,
    retention::listed,
    stores::{begin, create_pvc, leaves_no_pod},
};
use crate::harness::{
    kubernetes::{Ended, Place, fault, says, skip_unless_may_break, try_fault, wait_until},
    s3::{IMAGE, SECRET, Server, place_with_keys, server, store_keys, with_keys},
};

const NEVER: &str = "0 0 29 2 *";

fn on_pvc(cluster: &str, backup: &str) -> String {
    format!("[backup]\nclaim = 'backups'\nimage = '{IMAGE}'\n{backup}\n[cluster]\nmembers = 1\n{cluster}\n")
}

fn in_bucket(server: &Server, cluster: &str, backup: &str) -> String {
    let bucket =
        format!("bucket = 's3://backups'\nendpoint = 'http://{}'\nsecret = 'bucket'", server.address);
    format!("[backup]\n{bucket}\nimage = '{IMAGE}'\n{backup}\n[cluster]\nmembers = 1\n{cluster}\n")
}

fn with_bucket_secret(name: &str, file: &str) -> Place {
    let place = place_with_keys(name, file);
    place.apply(&[]);
    place
}

fn on_one_line(ended: &Ended) -> String {
    ended.stdout.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Waits until `status` says these words, and returns its output.
fn status_with(place: &Place, words: &str) -> Ended {
    let mut status = None;
    wait_until(&format!("status says `{words}`"), 180, || {
        status = Some(place.tool("status", &["--detailed-exitcode"]));
        status.as_ref().is_some_and(|status| on_one_line(status).contains(words))
    });
    status.inspect(|status| println!("{}", status.stdout)).expect("it was waited for")
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_local_backup_pvc_is_neither_trusted_blindly_nor_stranded_silently() {
    skip_unless_may_break!("deleting files from a PVC");
    let schedule = format!("schedule = '{NEVER}'\nkeep = 3");
    let place = Place::new("unseen", &on_pvc("", &schedule));
    begin(&place, "");
    create_pvc(&place);
    place.apply(&[]);
    let plan_for = |file: String| {
        place.write(&file);
        let plan = place.tool("plan", &[]);
        println!("{}", plan.stdout);
        plan
    };
    says(&plan_for(on_pvc("", &schedule.replace(NEVER, "@hourly"))), &["--holds"]);
    let hibernation = plan_for(on_pvc("hibernate = true\n[placement]\nautoscaler = true", &schedule));
    says(&hibernation, &["--allow-data-loss data-unseen-0", "PVC `backups` may be lost"]);
    let moved = plan_for(on_pvc("[placement]\nautoscaler = true\nnode_selector.pool = 'new'", &schedule));
    says(&moved, &["no backup can be saved to PVC `backups`"]);

    place.write(&on_pvc("", &schedule));
    place.tool("destroy", &["--auto-approve"]).expect(0);
    let delete = ["--delete", "PersistentVolumeClaim/data-unseen-0", "--allow-data-loss", "all"];
    let destroy = |flags: &[&str]| place.tool("destroy", &[&delete, flags].concat());
    leaves_no_pod(&place);
    let plan = place.tool("plan", &[&delete[..], &["--destroy"]].concat()).expect(0);
    println!("{}", plan.stdout);
    says(&plan, &["Not checked snapshot: whether `pvc://backups/"]);
    assert!(!plan.stderr.contains("-store-") && !on_one_line(&plan).contains("was saved to"));

    let volume = try_fault(&["volume", &place.namespace, "backups"]).expect(0).stdout;
    let name = listed(&place, "path")[0].as_str().expect("a path").replace("pvc://backups", volume.trim());
    let hidden = format!("{}/hidden", volume.trim());
    fs::rename(&name, &hidden).expect("the final snapshot");
    says(&destroy(&["--auto-approve"]).expect(3), &["plan::no_snapshot", "--skip-snapshot"]);
    fs::rename(&hidden, &name).expect("the final snapshot");
    let digest =
        place.tool("plan", &[&delete[..], &["--destroy", "--json"]].concat()).json()["digest"].take();
    destroy(&["--expect", digest.as_str().expect("a digest")]).expect(0);
    assert_eq!(place.uid("pvc", "data-unseen-0"), "");
    leaves_no_pod(&place);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_destroy_is_blocked_while_the_bucket_with_its_snapshot_cannot_be_read() {
    skip_unless_may_break!("a bucket");
    let server = server();
    let mut place = with_bucket_secret("refusing", &in_bucket(&server, "", ""));
    place.tool("destroy", &["--auto-approve", "--strict-snapshot"]).expect(0);
    place.variables.extend([("AWS_ACCESS_KEY_ID", "test".into()), ("AWS_SECRET_ACCESS_KEY", "wrong".into())]);
    let flags =
        ["--delete", "PersistentVolumeClaim/data-refusing-0", "--allow-data-loss", "all", "--auto-approve"];
    store_keys(&place, "wrong");
    let blocked = place.tool("destroy", &flags).expect(3);
    println!("{}", blocked.stdout);
    says(&blocked, &["plan::no_snapshot", "--skip-snapshot"]);
    store_keys(&place, SECRET);
    says(&place.tool("destroy", &flags).expect(0), &["s3://backups/"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_reports_a_stuck_job_and_a_failed_one_while_the_next_runs() {
    skip_unless_may_break!("scheduled backups");
    let server = server();
    let place = with_bucket_secret("jobs", &in_bucket(&server, "", &format!("schedule = '{NEVER}'")));
    let patch = |patch: Value| {
        place
            .kubectl(&["patch", "cronjob", "jobs-backup", "--type=json", "-p", &patch.to_string()])
            .expect(0);
    };
    let containers = "/spec/jobTemplate/spec/template/spec/containers";
    let command = ["etcd", "--data-dir=/tmp/idle", "--listen-peer-urls=http://127.0.0.1:3380"];
    let listen =
        ["--listen-client-urls=http://127.0.0.1:3379", "--advertise-client-urls=http://127.0.0.1:3379"];
    let sidecar = json!({
        "name": "proxy", "image": "registry.k8s.io/etcd:v3.6.18", "command": command, "args": listen,
        "volumeMounts": [{ "name": "incoming", "mountPath": "/tmp" }],
    });
    store_keys(&place, "wrong");
    patch(json!([{ "op": "replace", "path": "/spec/schedule", "value": "* * * * *" }]));
    let failed = status_with(&place, "the last scheduled backup failed").expect(2);
    says(&failed, &["SignatureDoesNotMatch"]);
    let active = place.get("cronjob", "jobs-backup")["status"]["active"][0]["name"].take();

    patch(json!([{ "op": "add", "path": format!("{containers}/-"), "value": sidecar }]));
    store_keys(&place, SECRET);
    place.kubectl(&["delete", "job", active.as_str().expect("the Job still retries")]).expect(0);
    let stuck = status_with(&place, "has finished its backup").expect(2);
    says(&stuck, &["keeps running: proxy", "pod.sidecars_in_jobs"]);
    assert!(!on_one_line(&stuck).contains("backup failed"));
    let job = place.get("cronjob", "jobs-backup")["status"]["active"][0]["name"].take();
    says(&stuck, &[&format!("delete job {}", job.as_str().expect("a Job"))]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_dates_a_stopped_streamer_truly_and_notes_the_gap() {
    skip_unless_may_break!("a streamer");
    let mut streamed = Streamed::new("gap", 1, "");
    streamed.place.kubectl(&["scale", "deployment/gap-streamer", "--replicas=0"]).expect(0);
    let pods = ["get", "pods", "--selector=app.kubernetes.io/name=etcdctl-stack-streamer", "-o", "name"];
    wait_until("the streamer is gone", 60, || streamed.place.kubectl(&pods).stdout.is_empty());
    let end = streamed.timelines()[0]["to"]["time"].as_str().expect("a time")[11..19].to_owned();
    says(&status_with(&streamed.place, "is scaled to 0").expect(2), &[&end]);

    // This machine has no access to the bucket from here on.
    streamed.place.variables.clear();
    let place = &streamed.place;
    let revision = ["a", "b", "c"].map(|value| place.put(&["key", value]))[2];
    place.etcdctl(&["compact", &revision.to_string()]).expect(0);
    let stopped = status_with(place, "is scaled to 0");
    assert!(!on_one_line(&stopped).contains("since 20"));
    place.kubectl(&["scale", "deployment/gap-streamer", "--replicas=1"]).expect(0);
    says(&status_with(place, "the change log has a gap from"), &[&end]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_latest_names_both_installations_of_a_restored_namespace_only_once_the_stack_is_lost() {
    skip_unless_may_break!("restoring a namespace");
    let server = server();
    let place = with_bucket_secret("revived", &in_bucket(&server, "token = 'fixed'", ""));
    place.put(&["key", "first"]);
    with_keys(&place, "backup", &[]).expect(0);
    fault(&["restore", &place.namespace, &place.namespace]);
    wait_until("the member is back", 120, || place.is_ready("revived-0"));
    place.apply(&["--adopt-restored"]);
    place.put(&["key", "second"]);
    let own = with_keys(&place, "backup", &[]).expect(0).stdout;
    let own = own.trim().rsplit('/').next().expect("a name");
    says(&with_keys(&place, "plan", &["--restore", "latest"]).expect(3), &[own]);

    // Without a journal, nothing says which installation is meant.
    place.deletes_its_namespace();
    let refused = with_keys(&place, "plan", &["--restore", "latest"]).expect(1);
    println!("{}", refused.stderr);
    says(&refused, &["two installations"]);
}
