//! Tests pods that wait for a disk: they either get it, or the tool says why not.

use serde_json::json;

use super::{Driver, node_of};
use crate::harness::{
    amid::text,
    kubernetes::{Place, says, wait_until},
    load::Load,
    s3::IMAGE,
    snapshots::{ALLOWED, has, saved},
};

const EXCLUSIVE: &str = "access_mode = 'ReadWriteOncePod'\n";
/// What the tool says about a backup PVC of 1Gi if disks have at least 2Gi.
const TOO_SMALL: [&str; 2] = ["PVC backups: ProvisioningFailed", "disks have 2Gi to"];

fn scheduled_backup() -> String {
    format!("[backup]\nclaim = 'backups'\nimage = '{IMAGE}'\nschedule = '@yearly'\n")
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_restore_stages_its_snapshot_on_a_disk_that_the_class_accepts() {
    let Some(driver) = Driver::start(&["-minimum", "4Gi"]) else { return };
    let place = Place::applied("orders", &(driver.stack(1, "4Gi") + EXCLUSIVE));
    let mut load = Load::start(&place);
    load.stop();
    place.put(&["key", "saved"]);
    saved(&place);
    place.put(&["key", "later"]);
    place.apply(&[&["--restore", "latest", "--step-timeout", "120s"], &ALLOWED[..]].concat());
    place.is_settled(1);
    assert_eq!(has(&place, "key"), "saved");
    load.restart_clients(&place);
    assert_eq!(load.verify(), [""; 0]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_apply_and_status_say_why_a_restore_pod_or_a_member_gets_no_disk() {
    let Some(driver) = Driver::start(&["-max-disks", "1"]) else { return };
    let place = Place::applied("orders", &(driver.stack(1, "1Gi") + EXCLUSIVE));
    let load = Load::start(&place);
    saved(&place);
    let member = place.uid("pod", "orders-0");
    let refusal = "the quota of 1 disks is used up";
    let restore = [&["--restore", "latest", "--step-timeout", "35s"], &ALLOWED[..]].concat();
    let stopped = place.apply_amid_changes(&restore).expect(5);
    println!("{}{}", stopped.stdout, stopped.stderr);
    says(&stopped, &["PVC orders-incoming-incoming: ProvisioningFailed", refusal]);
    assert_eq!(place.uid("pod", "orders-0"), member);
    place.sees(&["orders-incoming", refusal]);
    place.apply(&["--abandon"]);

    place.write(&(driver.stack(3, "1Gi") + EXCLUSIVE));
    let stopped = place.apply_amid_changes(&["--step-timeout", "35s"]).expect(5);
    println!("{}{}", stopped.stdout, stopped.stderr);
    says(&stopped, &["PVC data-orders-1: ProvisioningFailed", refusal]);
    place.sees(&["PVC data-orders-1: ProvisioningFailed", refusal]);
    load.finish("a quota of disks");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_backup_test_of_apply_says_why_the_backup_pvc_gets_no_disk() {
    let Some(driver) = Driver::start(&["-minimum", "2Gi"]) else { return };
    let place = Place::with_namespace("orders", &(driver.stack(1, "2Gi") + &scheduled_backup()));
    driver.create_backup_pvc(&place, "1Gi");
    says(&place.apply_amid_changes(&["--step-timeout", "40s"]), &TOO_SMALL);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_backup_commands_and_status_say_why_the_backup_pvc_gets_no_disk() {
    let Some(driver) = Driver::start(&["-minimum", "2Gi"]) else { return };
    let place = Place::with_namespace("orders", &(driver.stack(1, "2Gi") + &scheduled_backup()));
    driver.create_backup_pvc(&place, "2Gi");
    place.apply(&[]);
    place.kubectl(&["delete", "pvc", "backups"]).expect(0);
    driver.create_backup_pvc(&place, "1Gi");
    place.kubectl(&["create", "job", "by-hand", "--from=cronjob/orders-backup"]).expect(0);
    place.sees(&[&["is waiting for a volume"], &TOO_SMALL[..]].concat());
    let commands: [(&str, &[&str]); 4] = [
        ("backup", &["--step-timeout", "30s"]),
        ("backups", &[]),
        ("drill", &["latest"]),
        ("plan", &["--restore", "latest"]),
    ];
    std::thread::scope(|scope| {
        for (command, arguments) in commands {
            let place = &place;
            scope.spawn(move || {
                let ended = place.tool(command, arguments);
                println!("$ {command}\n{}{}", ended.stdout, ended.stderr);
                says(&ended, &TOO_SMALL);
                assert!(!text(&ended).contains("check `backup.image`"));
            });
        }
    });
}

/// Starts a backup Job that mounts the PVC on `node`, and never gets past its first container.
fn start_endless_backup(place: &Place, node: &str) {
    let create =
        ["create", "job", "endless", "--from=cronjob/orders-backup", "--dry-run=client", "-o", "json"];
    let mut job = place.kubectl(&create).expect(0).json();
    let pod = &mut job["spec"]["template"]["spec"];
    pod["nodeSelector"] = json!({ "kubernetes.io/hostname": node });
    pod["initContainers"] = json!([{ "name": "endless", "image": "localhost/pause:1" }]);
    place.kubectl_with(&job, &["create"]);
    wait_until("the Job has mounted the PVC", 120, || {
        let pods = place.kubectl(&["get", "pods", "-l", "job-name=endless", "-o", "json"]).expect(0).json();
        pods["items"][0]["status"]["initContainerStatuses"][0]["state"]["running"].is_object()
    });
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_backups_are_listed_taken_drilled_and_restored_while_a_job_holds_their_pvc() {
    let Some(driver) = Driver::start(&["-zonal=false"]) else { return };
    let place = Place::with_namespace("orders", &(driver.stack(1, "1Gi") + &scheduled_backup()));
    driver.create_backup_pvc(&place, "1Gi");
    place.apply(&[]);
    let mut load = Load::start(&place);
    // The restore pod has to run on the first member's node, so the Job gets another.
    let node = if node_of(&place, "orders-0") == "node-1" { "node-2" } else { "node-1" };
    start_endless_backup(&place, node);
    load.stop();
    place.put(&["key", "saved"]);
    let snapshot = saved(&place);
    assert!(snapshot.starts_with("pvc://backups/"), "{snapshot}");
    place.put(&["key", "later"]);

    says(&place.tool("backups", &[]).expect(0), &[snapshot.trim_start_matches("pvc://backups/")]);
    place.tool("drill", &["latest"]).expect(0);
    says(&place.tool("plan", &["--restore", "latest"]).expect(3), &[&snapshot]);
    let restored = place.apply(&[&["--restore", "latest", "--step-timeout", "120s"], &ALLOWED[..]].concat());
    println!("{}{}", restored.stdout, restored.stderr);
    says(&restored, &[&format!("is using the backup PVC on {node}")]);
    place.is_settled(1);
    assert_eq!(has(&place, "key"), "saved");
    load.restart_clients(&place);
    assert_eq!(load.verify(), [""; 0]);
}
