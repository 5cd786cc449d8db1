//! Tests edits with which a member cannot start, while a client writes.

use std::{
    io::{BufRead, BufReader},
    process::Child,
    thread,
    time::Duration,
};

use serde_json::Value;

use super::earlier::binary;
use crate::{
    data::scheduled::job,
    harness::{
        changing::{bootstrapped, members},
        killing::kill,
        kubernetes::{Ended, Place, may_break, run, says, skip_unless_may_break, try_fault, wait_until},
        load::Load,
        s3::{IMAGE, KEYS, place_with_keys, server, with_keys},
        typing::quoted,
    },
};

fn with_too_much_cpu(count: usize) -> String {
    members(count).replace("\"50m\"", "\"640\"")
}

fn apply_failing(place: &Place, flags: &[&str]) -> Ended {
    let flags = [&["--auto-approve", "--step-timeout", "45s"], flags].concat();
    let stopped = place.tool("apply", &flags).expect(5);
    println!("{}{}", stopped.stdout, stopped.stderr);
    stopped
}

fn spawn_failing(place: &Place) -> Child {
    place.apply_command().args(["--step-timeout", "45s"]).envs(KEYS).spawn().expect("the tool starts")
}

fn wait_for_failure(run: Child) -> Ended {
    let stopped = Ended::of(run.wait_with_output().expect("our own child")).expect(5);
    println!("{}{}", stopped.stdout, stopped.stderr);
    stopped
}

fn template(place: &Place) -> Value {
    place.get("statefulset", &place.name)["spec"]["template"].take()
}

fn require_no_lost_write(mut load: Load) {
    load.stop();
    assert_eq!(load.verify(), [""; 0]);
}

/// Applies `edited`, and checks that the run reports `cause` and rolls back. Calls `afterwards` while the stack file
/// still has the edit, and then checks that reverting the file restarts nothing.
fn is_rolled_back(place: &Place, count: usize, edited: &str, cause: &str, afterwards: impl FnOnce(&Place)) {
    let before = template(place);
    let load = Load::start(place);
    place.write(edited);
    let flags: &[&str] = if count == 1 { &["--allow-downtime"] } else { &[] };
    says(&apply_failing(place, flags), &[cause]);
    assert_eq!(template(place), before);
    place.wait_until_healthy();

    afterwards(place);
    place.write(&members(count));
    wait_until("the reverted file can be applied", 60, || place.tool("plan", &[]).code == 0);
    let pods = place.pods();
    place.apply(&[]);
    place.is_settled(count);
    assert_eq!(place.pods(), pods);
    require_no_lost_write(load);
}

fn deleted_pod_comes_back(place: &Place) {
    let first = place.member(0);
    place.delete_pods(&[&first]);
    wait_until("the deleted pod is back", 120, || place.is_ready(&first));
}

#[test]
#[ignore = "needs a real Kubernetes: make test"]
fn edit_with_which_a_member_cannot_be_scheduled_is_rolled_back() {
    is_rolled_back(
        &bootstrapped("greedy", 3),
        3,
        &with_too_much_cpu(3),
        "Insufficient cpu",
        deleted_pod_comes_back,
    );
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_missing_image_and_rejected_flag_and_repeated_crashes_are_rolled_back() {
    let place = bootstrapped("mistyped", 3);
    let missing_image = format!("{}[image]\nrepository = \"missing.invalid/etcd\"\n", members(3));
    is_rolled_back(&place, 3, &missing_image, "cannot be pulled", |_| ());
    let rejected_flag =
        format!("{}[etcd.extra_args]\ncipher-suites = \"ECDHE-RSA-AES128-GCM-SHA256\"\n", members(3));
    is_rolled_back(&place, 3, &rejected_flag, "unexpected TLS cipher suite", |_| ());
    if may_break("killed processes") {
        members_that_crash_once_they_are_ready_are_rolled_back(&place);
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_member_that_is_ready_but_refuses_every_client_is_rolled_back() {
    let missing_list = format!("{}[etcd.extra_args]\nclient-crl-file = \"/nope\"\n", members(3));
    is_rolled_back(&bootstrapped("refusing", 3), 3, &missing_list, "to answer", deleted_pod_comes_back);
}

fn members_that_crash_once_they_are_ready_are_rolled_back(place: &Place) {
    let before = template(place);
    let old_revision = place.get("statefulset", &place.name)["status"]["updateRevision"].take();
    let load = Load::start(place);
    place.write(&format!("{}[etcd]\nlog_level = 'warn'\n", members(3)));
    let mut run = spawn_failing(place);
    while run.try_wait().expect("our own child").is_none() {
        for pod in place.kubectl(&["get", "pods", "-o", "json"]).json()["items"].as_array().expect("a list") {
            let is_new = pod["metadata"]["labels"]["controller-revision-hash"] != old_revision;
            if is_new && pod["status"]["containerStatuses"][0]["ready"] == true {
                try_fault(&["kill", &place.namespace, pod["metadata"]["name"].as_str().expect("a name")]);
            }
        }
        thread::sleep(Duration::from_millis(500));
    }
    wait_for_failure(run);
    place.wait_until_healthy();
    assert_eq!(template(place), before);
    require_no_lost_write(load);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_single_member_is_brought_back_by_a_rollback() {
    is_rolled_back(
        &bootstrapped("only", 1),
        1,
        &with_too_much_cpu(1),
        "Insufficient cpu",
        deleted_pod_comes_back,
    );
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_mistyped_secret_and_config_map_and_pvc_are_rolled_back() {
    let place = bootstrapped("unmounted", 3);
    for (kind, source) in [
        ("secret", "secret = { secretName = 'nope' }"),
        ("configmap", "configMap = { name = 'nope' }"),
        ("persistentvolumeclaim", "persistentVolumeClaim = { claimName = 'nope' }"),
    ] {
        let edited = format!(
            "{}[pod]\nextra_volumes = [{{ name = 'x', {source} }}]\n\
             extra_volume_mounts = [{{ name = 'x', mountPath = '/x' }}]\n",
            members(3)
        );
        is_rolled_back(&place, 3, &edited, &format!("{kind} \"nope\" not found"), |_| ());
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_rollback_keeps_hand_edits_and_their_owners() {
    let with_limit = |file: String, limit: &str| {
        file.replace("[resources]\n", &format!("[resources]\nlimits.memory = '{limit}'\n"))
    };
    let place = Place::applied("edited", &with_limit(members(3), "512Mi"));
    place.kubectl(&["set", "resources", "sts/edited", "--limits=memory=1Gi"]).expect(0);
    place.kubectl(&["set", "env", "sts/edited", "TOKEN=hunter2"]).expect(0);
    let before = template(&place);
    let load = Load::start(&place);

    place.write(&with_limit(with_too_much_cpu(3), "1Gi"));
    apply_failing(&place, &[]);
    place.wait_until_healthy();
    assert_eq!(template(&place), before);

    place.write(&with_limit(with_too_much_cpu(3), "2Gi"));
    let blocked = place.tool("plan", &["--json"]).expect(3).stdout;
    let take =
        "StatefulSet/edited:spec.template.spec.containers[name=\"etcd\"].resources.limits.memory@kubectl-set";
    assert!(blocked.contains("kubectl-set"), "{blocked}");
    let stopped = apply_failing(&place, &["--take", take]);
    place.wait_until_healthy();
    assert!(!format!("{stopped:?}").contains("hunter2"));
    assert_eq!(template(&place), before);

    // The old file must not lower the limit without `--take`.
    place.write(&with_limit(members(3), "512Mi"));
    let conflict = place.is_blocked_by("plan::conflict", &[]);
    assert!(conflict.to_string().contains("kubectl-set"), "{conflict}");
    require_no_lost_write(load);
}

/// The volumes have 10Gi and have to grow, so the journal gets a stack file that no run has applied.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_backups_and_the_guard_work_after_a_rollback_that_leaves_grown_volumes() {
    skip_unless_may_break!("scheduled backups");
    backups_and_the_guard_work_afterwards("grows", "12Gi", "`storage.size` is 12Gi");
}

/// The volumes of this class are large enough already, so only the volume claim template changes.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_backups_and_the_guard_work_after_a_rollback_that_leaves_a_new_pvc_template() {
    skip_unless_may_break!("scheduled backups");
    backups_and_the_guard_work_afterwards("local", "2Gi", "StatefulSet/kept was recreated");
}

/// Applies an edit that also changes the backups' prefix and `storage.size`. The run has to print `remains`.
fn backups_and_the_guard_work_afterwards(class: &str, size: &str, remains: &str) {
    let server = server();
    let file = |members: String, prefix: &str, size: &str| {
        format!(
            "{members}[storage]\nclass = '{class}'\nsize = '{size}'\n\
             [backup]\nbucket = 's3://backups/{prefix}'\n\
             endpoint = 'http://{}'\nschedule = '@yearly'\nimage = '{IMAGE}'\nsecret = 'bucket'\n\
             [guard]\nimage = '{IMAGE}'\nrepairs = ['replicas']\nwait = '3s'\n",
            server.address
        )
    };
    let place = place_with_keys("kept", &file(members(3), "old", "1Gi"));
    run(place.apply_command().envs(KEYS)).expect(0);
    let before = template(&place);
    let load = Load::start(&place);
    place.write(&file(with_too_much_cpu(3), "new", size));
    let stopped = wait_for_failure(spawn_failing(&place));
    says(&stopped, &[remains]);
    assert_eq!(template(&place), before);

    let (has_succeeded, logs) = job(&place, "afterwards");
    assert!(has_succeeded && logs.contains("s3://backups/old/"), "{logs}");
    let by_name =
        ["-n", &place.namespace, "kept", "--restore", "latest", "--allow-downtime", "--allow-rollback"];
    let restore = run(std::process::Command::new(&place.program).arg("plan").args(by_name).envs(KEYS));
    says(&restore.expect(0), &["s3://backups/old/"]);

    place.kubectl(&["scale", "sts/kept", "--replicas=2"]).expect(0);
    wait_until("the guard undoes the scale", 120, || {
        place.get("statefulset", "kept")["spec"]["replicas"] == 3
    });
    wait_until("the member is back", 120, || place.is_ready("kept-2"));
    wait_until("the guard has released the lock", 120, || {
        place.get("lease", "kept-lock")["spec"]["holderIdentity"].is_null()
    });
    says(&with_keys(&place, "status", &[]), &["The last run was rolled back"]);
    require_no_lost_write(load);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_rollback_names_a_backup_job_that_is_stuck_with_the_edit() {
    skip_unless_may_break!("scheduled backups");
    let server = server();
    let file = |members: String| {
        format!(
            "{members}[backup]\nbucket = 's3://backups/stuck'\nendpoint = 'http://{}'\n\
             schedule = '* * * * *'\nimage = '{IMAGE}'\nsecret = 'bucket'\n",
            server.address
        )
    };
    let place = place_with_keys("stuck", &file(members(3)));
    run(place.apply_command().envs(KEYS)).expect(0);
    let load = Load::start(&place);
    place.write(&file(with_too_much_cpu(3)));
    let stopped = run(place.apply_command().args(["--step-timeout", "90s"]).envs(KEYS)).expect(5);
    println!("{}", stopped.stderr);

    let last_success = || place.get("cronjob", "stuck-backup")["status"]["lastSuccessfulTime"].take();
    let before = last_success();
    let [delete_job] = &quoted(&stopped.stderr, "kubectl ")[..] else { panic!("{}", stopped.stderr) };
    place.types(delete_job).expect(0);
    wait_until("a scheduled backup succeeds", 180, || last_success() != before);
    require_no_lost_write(load);
}

#[test]
#[ignore = "needs a real Kubernetes and earlier releases: make soak"]
fn soak_rollback_of_an_earlier_release_that_was_killed_is_finished() {
    // The first records a rollback when it begins, and the second when it ends.
    for release in ["d0c24ed", "7b646fe"] {
        killed_rollback_is_finished(release);
    }
}

fn killed_rollback_is_finished(release: &str) {
    let mut place = Place::new("halfway", &members(3));
    let current = std::mem::replace(&mut place.program, binary(release));
    place.apply(&[]);
    let before = template(&place);
    let load = Load::start(&place);
    place.write(&with_too_much_cpu(3));
    let mut run = spawn_failing(&place);
    let mut progress = BufReader::new(run.stderr.take().expect("piped")).lines().map_while(Result::ok);
    assert!(progress.any(|line| line.contains("Rolling back")));
    kill(&mut run);

    place.program = current;
    place.sees(&["Next:"]);
    place.write(&members(3));
    place.apply(&[]);
    place.is_settled(3);
    assert_eq!(template(&place), before);
    assert!(!place.kubectl(&["get", "services", "-o", "yaml"]).expect(0).stdout.contains("template-change"));
    require_no_lost_write(load);
}
