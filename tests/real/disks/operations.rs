//! Tests the usual operations on disks that take a few seconds to attach.

use super::{Driver, paste, volumes, wait_until_deleted};
use crate::harness::{
    identities::Identity,
    kubernetes::{Place, says, wait_until},
    load::Load,
    s3::IMAGE,
    snapshots::{ALLOWED, has, lose_volumes},
};

const SLOW: [&str; 2] = ["-delay", "3s"];

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_members_are_added_replaced_and_removed() {
    let Some(driver) = Driver::start(&SLOW) else { return };
    let file = |count: usize| format!("{}on_scale_down = 'delete'\n", driver.stack(count, "1Gi"));
    let place = Place::applied("orders", &file(3));
    let load = Load::start(&place);
    place.write(&file(4));
    load.during("3 to 4", || place.apply(&[]));
    place.is_settled(4);

    let [_, replaced, _] = volumes(&place);
    load.during("a replacement", || {
        place.apply(&["--replace", "orders-1", "--allow-data-loss", "data-orders-1"])
    });
    wait_until_deleted(&replaced);

    place.write(&file(3));
    load.during("4 to 3", || place.apply(&["--allow-data-loss", "data-orders-3"]));
    place.is_settled(3);
    load.finish("scaling and replacing on CSI disks");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_backup_on_a_disk_is_restored_and_a_lost_quorum_is_recovered() {
    let Some(driver) = Driver::start(&[&SLOW[..], &["-zonal=false"]].concat()) else { return };
    let backup = format!("[backup]\nclaim = 'backups'\nimage = '{IMAGE}'\n");
    let place = Place::with_namespace("orders", &(driver.stack(3, "1Gi") + &backup));
    driver.create_backup_pvc(&place, "1Gi");
    place.apply(&[]);
    let mut load = Load::start(&place);

    // A restore discards later writes on purpose, so the snapshot is taken after the last write that must survive.
    load.stop();
    place.put(&["key", "saved"]);
    let snapshot = place.tool("backup", &[]).expect(0).stdout.trim().to_owned();
    place.put(&["key", "later"]);
    place.apply(&[&["--restore", &snapshot], &ALLOWED[..]].concat());
    place.is_settled(3);
    assert_eq!(has(&place, "key"), "saved");
    load.restart_clients(&place);
    assert_eq!(load.verify(), [""; 0]);

    // A recovery keeps what the last member has. That member might lack the writes of the final moment.
    let mut load = Load::start(&place);
    wait_until("the load has written", 60, || load.acknowledged() > 100);
    load.stop();
    place.etcdctl(&["get", "key"]).expect(0);
    lose_volumes(&place, &[1, 2]);
    let blocked = place.tool("plan", &[]).expect(3);
    paste(&place, &blocked, &format!("etcdctl-stack apply {} --recover", place.file.display())).expect(0);
    place.is_settled(3);
    load.restart_clients(&place);
    assert_eq!(load.verify(), [""; 0]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_guard_replaces_a_member_whose_disk_was_deleted() {
    let Some(driver) = Driver::start(&SLOW) else { return };
    let guard =
        format!("[guard]\nimage = '{IMAGE}'\nrepairs = ['lost-volume']\nskip_snapshot = true\nwait = '3s'\n");
    let place = Place::applied("orders", &(driver.stack(3, "1Gi") + &guard));
    let _granted = Identity::beside(&place, "deployer", &["apply.yaml", "guard.yaml"]);
    let load = Load::start(&place);
    let [_, lost, _] = volumes(&place);
    place.kubectl(&["delete", "pvc", "data-orders-1", "--wait=false"]).expect(0);
    place.delete_pods(&["orders-1"]);
    wait_until_deleted(&lost);
    wait_until("the guard has repaired the member", 400, || {
        place.health() == true && place.is_ready("orders-1")
    });
    says(&place.tool("history", &[]).expect(0), &["by the guard"]);
    load.finish("a CSI disk is deleted");
}
