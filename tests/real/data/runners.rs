//! Tests that a snapshot does not count as saved if it is about to be deleted with a CI runner, or is already gone.

use std::{
    fs,
    io::{BufRead as _, BufReader},
    path::PathBuf,
};

use crate::harness::{
    killing::kill,
    kubernetes::{Ended, Place, run, says, skip_unless_may_break},
    s3::{IMAGE, KEYS, SECRET, Server, place_with_keys, server},
    typing::quoted,
};

fn file(version: &str, more: &str) -> String {
    format!("[cluster]\nmembers = 1\nversion = '{version}'\n[storage]\non_destroy = 'delete'\n{more}")
}

fn bucket(server: &Server) -> String {
    format!("[backup]\nbucket = 's3://backups'\nendpoint = 'http://{}'\n", server.address)
}

fn snapshots(server: &Server) -> Vec<PathBuf> {
    let files = fs::read_dir(server.dir.path().join("backups")).expect("a bucket").flatten();
    files.map(|file| file.path()).filter(|path| path.extension().is_some_and(|end| end == "db")).collect()
}

/// Runs the tool on a CI runner that has this secret for the bucket.
fn in_ci(place: &Place, secret: &str, command: &str, flags: &[&str]) -> Ended {
    let mut tool = place.command(command, flags);
    let ended = run(tool.env("CI", "true").envs(KEYS).env("AWS_SECRET_ACCESS_KEY", secret));
    println!("$ {command} {}\n{}{}", flags.join(" "), ended.stdout, ended.stderr);
    ended
}

const UPGRADE: [&str; 2] = ["--auto-approve", "--allow-downtime"];
const DESTROY: [&str; 3] = ["--auto-approve", "--allow-data-loss", "all"];

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_ci_runner_neither_upgrades_nor_destroys_until_the_snapshot_gets_to_the_bucket() {
    skip_unless_may_break!("a bucket");
    let server = server();
    let place = Place::applied("runner", &file("3.5.37", ""));
    let service = place.uid("service", "runner");
    place.write(&file("3.6.18", ""));
    in_ci(&place, SECRET, "plan", &["--allow-downtime"]).expect(0);
    for strict in [&[][..], &["--strict-snapshot"]] {
        let refused = in_ci(&place, SECRET, "apply", &[&UPGRADE, strict].concat()).expect(3);
        says(&refused, &["backup.bucket", "--snapshot-dir", "--skip-snapshot --allow-downtime"]);
    }
    in_ci(&place, SECRET, "destroy", &DESTROY).expect(3);
    let temporary = std::env::temp_dir().join("state").display().to_string();
    for (variable, value) in
        [("TF_BUILD", "True"), ("KUBERNETES_SERVICE_HOST", "a"), ("XDG_STATE_HOME", &temporary)]
    {
        says(&run(place.command("destroy", &DESTROY).env(variable, value)).expect(3), &["plan::no_snapshot"]);
    }

    // Without `backup.image`, this machine uploads the snapshot.
    place.write(&file("3.6.18", &bucket(&server)));
    for (command, flags) in [("apply", &UPGRADE[..]), ("destroy", &DESTROY)] {
        says(&in_ci(&place, "wrong", command, flags).expect(3), &["plan::no_snapshot"]);
    }
    assert_eq!(place.uid("service", "runner"), service);
    in_ci(&place, SECRET, "apply", &UPGRADE).expect(0);
    assert_eq!(snapshots(&server).len(), 1);

    // If neither a pod nor this machine can upload the snapshot, the copy on the runner is not enough.
    place.write(&file("3.6.18", &format!("{}image = 'localhost/no-such-tool:1'\n", bucket(&server))));
    says(&in_ci(&place, "wrong", "destroy", &DESTROY).expect(5), &["outlasts this run"]);
    assert_ne!(place.uid("pvc", "data-runner-0"), "");

    place.write(&file("3.6.18", ""));
    let refused = in_ci(&place, SECRET, "destroy", &DESTROY).expect(3);
    let command = &quoted(&refused.stdout, "etcdctl-stack destroy ")[0];
    place.types(&format!("CI=true {command} --auto-approve")).expect(0);
    assert_eq!(place.uid("pvc", "data-runner-0"), "");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_resumed_upgrade_saves_another_snapshot_if_a_pod_cannot_find_the_first() {
    skip_unless_may_break!("a bucket");
    let server = server();
    let backup = format!("{}image = '{IMAGE}'\nsecret = 'bucket'\n", bucket(&server));
    let in_version = |version: &str| format!("[cluster]\nversion = '{version}'\n{backup}");
    let mut place = place_with_keys("resumed", &in_version("3.5.37"));
    // Only the key in the Secret can read the bucket.
    place.variables.extend([("AWS_ACCESS_KEY_ID", "test".into()), ("AWS_SECRET_ACCESS_KEY", "wrong".into())]);
    place.apply(&[]);

    place.write(&in_version("3.6.18"));
    let mut killed =
        place.apply_command().args(["--json", "--strict-snapshot"]).spawn().expect("the tool starts");
    let mut events = BufReader::new(killed.stdout.take().expect("it is piped")).lines().map_while(Result::ok);
    let is_recorded = ["step_saved", "step_complete"].map(|kind| events.any(|event| event.contains(kind)));
    kill(&mut killed);
    assert_eq!(is_recorded, [true; 2]);
    let first = snapshots(&server).pop().expect("a snapshot");
    fs::remove_file(&first).expect("our own file");

    says(&in_ci(&place, "wrong", "plan", &[]).expect(0), &["Not checked snapshot"]);
    let digest = place.tool("plan", &["--json"]).json()["digest"].take();
    let flags =
        ["--expect", digest.as_str().expect("a digest"), "--strict-snapshot", "--lock-timeout", "60s"];
    in_ci(&place, "wrong", "apply", &flags).expect(0);
    assert_eq!(snapshots(&server).len(), 1);
    place.is_settled(3);
}
