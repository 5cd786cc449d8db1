//! Tests changes to replicas, volumes and pods while the guard is waiting or making a repair.

use std::{fs, path::Path, time::Duration};

use super::{MEMORY, guarded, guarded_in_shared_directory};
use crate::harness::{
    identities::Identity,
    kubernetes::{Place, fault, skip_unless_may_break, try_fault},
    load::Load,
};

impl Place {
    fn guard_log(&self) -> String {
        self.kubectl(&["logs", "deployment/orders-guard"]).stdout
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_guard_cancels_its_scale_up_and_keeps_quorum_when_someone_scales_back() {
    skip_unless_may_break!("a guard");
    for moment in ["start orders-4 and wait", "waits for orders-4 to restart"] {
        let place = guarded("", "sizes = [3, 5]\nskip_snapshot = true");
        let load = Load::start(&place);
        let scale = |replicas: usize| {
            let patch = format!(r#"{{"spec":{{"replicas":{replicas}}}}}"#);
            place.kubectl(&["patch", "statefulset", "orders", "-p", &patch]).expect(0);
        };
        scale(5);
        place.until(moment, 240, || place.guard_log().contains(moment));
        place.expect_repair("sizes", 3, || scale(3));
        place.tells("RepairBlocked", "was disturbed: kubectl-patch has set the replicas to 3");
        assert_eq!(place.metric("guard_repairs_total", "\"sizes\",result=\"failed\""), Some(0.0));
        place.ends_well(3);
        println!("{}", place.guard_log());
        let verdict = load.finish("a scale back");
        assert!(verdict.longest_gap < Duration::from_secs(10), "the quorum was lost: {verdict}");
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_guard_keeps_a_pvc_whose_data_reappears_just_before_the_repair() {
    skip_unless_may_break!("a volume that is not mounted");
    let place =
        guarded_in_shared_directory("", "repairs = [\"lost-volume\"]\nwait = \"60s\"\nskip_snapshot = true");
    let _granted = Identity::beside(&place, "deployer", &["apply.yaml", "guard.yaml"]);
    let (load, pvc) = (Load::start(&place), place.uid("pvc", "data-orders-1"));
    let volume = try_fault(&["volume", &place.namespace, "data-orders-1"]).expect(0).stdout;
    let (data, away) = (Path::new(volume.trim()).join("data"), Path::new(volume.trim()).join("away"));
    fault(&["kill", &place.namespace, "orders-1", "STOP"]);
    fs::rename(&data, &away).expect("a folder with data");
    fault(&["kill", &place.namespace, "orders-1"]);
    place.tells("RepairNeeded", "even after its pod was recreated");
    // The kubelet's next attempt is 40 s away.
    place.until("the third restart has failed", 90, || {
        let etcd = place.get("pod", "orders-1")["status"]["containerStatuses"][0].take();
        etcd["restartCount"] == 3 && etcd["state"]["running"].is_null()
    });
    fs::remove_dir_all(&data).expect("the folder that etcd has created");
    fs::rename(&away, &data).expect("the volume");
    place.until("orders-1 is back", 120, || place.is_ready("orders-1"));
    println!("{}", place.guard_log());
    assert_eq!(place.uid("pvc", "data-orders-1"), pvc);
    place.ends_well(3);
    load.finish("a volume that returns");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_guard_does_not_bootstrap_an_empty_cluster_after_all_pods_are_lost() {
    skip_unless_may_break!("a guard");
    for is_repairing in [false, true] {
        let place = guarded(MEMORY, "repairs = [\"lost-pod\"]\nwait = \"3s\"");
        let mut load = Load::start(&place);
        if is_repairing {
            place.delete_pods(&["orders-0"]);
            place.until("the bootstrap list is open", 90, || !place.has_a_sealed_list());
        }
        place.loses_all_pods();
        place.tells("RepairBlocked", if is_repairing { "was disturbed" } else { "no member answers" });
        place.until("the bootstrap list is sealed", 60, || place.has_a_sealed_list());
        place.stays_without_a_cluster();
        println!("{}", place.guard_log());
        load.stop();
    }
}
