//! Tests drivers that cannot simply grow a disk while it is in use.

use std::process::Command;

use super::{Driver, capacities, of_pvcs, paste, volumes};
use crate::harness::{
    amid::text,
    kubernetes::{Ended, Place, run, says},
    load::Load,
};

/// With a fixed quota, a new size does not change the pod template.
const FIXED_QUOTA: &str = "[etcd]\nquota = '256Mi'\n";

/// Runs an `apply` that must stop as soon as the driver has refused, and not after its timeout.
#[track_caller]
fn apply_until_refused(place: &Place) -> Ended {
    let stopped = place.apply_amid_changes(&["--step-timeout", "240s"]).expect(5);
    println!("{}{}", stopped.stdout, stopped.stderr);
    assert!(!text(&stopped).contains("timed out") && !text(&stopped).contains("ExternalProvisioning"));
    stopped
}

/// The size of each member's file system in gibibytes, rounded up, from the volume that its kubelet has mounted.
fn file_system_sizes(place: &Place) -> [u64; 3] {
    volumes(place).map(|volume| {
        let script =
            r#"findmnt -rnbo SIZE,TARGET | awk -v volume="/$1/" 'index($2, volume) { print $1; exit }'"#;
        let size = run(Command::new("sh").args(["-c", script, "sh", &volume]));
        size.expect(0).stdout.trim().parse::<u64>().expect("a mounted volume").div_ceil(1 << 30)
    })
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_file_systems_that_need_a_remount_grow_in_two_applies_along_with_the_quota() {
    let Some(driver) = Driver::start(&["-expansion", "remount"]) else { return };
    let place = Place::applied("orders", &driver.stack(3, "1Gi"));
    let load = Load::start(&place);
    let kept = volumes(&place);
    place.write(&driver.stack(3, "2Gi"));
    let why = "when the pod restarts";
    says(&apply_until_refused(&place), &[why, "a mounted file system cannot grow"]);
    place.sees(&[why]);

    println!("{}", load.during("the second apply", || place.apply(&["--step-timeout", "240s"])).stdout);
    place.is_settled(3);
    assert_eq!((file_system_sizes(&place), volumes(&place)), ([2; 3], kept));
    assert_eq!(capacities(&place), ["2Gi"; 3]);
    load.finish("growth that needs a remount");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_size_that_the_driver_refuses_is_reported_and_corrected() {
    let Some(driver) = Driver::start(&["-maximum", "10Gi"]) else { return };
    let file = |size: &str| driver.stack(3, size) + FIXED_QUOTA;
    let place = Place::applied("orders", &file("2Gi"));
    let load = Load::start(&place);
    let before = (place.pods(), volumes(&place));
    place.write(&file("80Gi"));
    let refusal = ["disks have 0Gi to 10Gi, not 80Gi"];
    says(&apply_until_refused(&place), &refusal);
    says(&place.tool("plan", &[]).expect(3), &refusal);
    place.sees(&refusal);

    place.write(&file("2Gi"));
    place.apply(&[]);
    place.sees(&refusal);

    place.write(&file("8Gi"));
    place.apply(&[]);
    place.is_settled(3);
    assert_eq!([capacities(&place), of_pvcs(&place, "/spec/resources/requests/storage")], [["8Gi"; 3]; 2]);
    assert_eq!((place.pods(), volumes(&place)), before);
    load.finish("a size that was refused");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_disks_that_only_grow_while_detached_are_replaced_as_advised() {
    let Some(driver) = Driver::start(&["-expansion", "detached"]) else { return };
    let place = Place::applied("orders", &driver.stack(3, "1Gi"));
    let load = Load::start(&place);
    place.write(&driver.stack(3, "2Gi"));
    let why = "that no pod uses";
    let stopped = apply_until_refused(&place);
    says(&stopped, &[why]);
    place.sees(&[why]);

    let blocked = paste(&place, &stopped, "etcdctl-stack plan").expect(3);
    let replace = format!("etcdctl-stack apply {} --replace", place.file.display());
    load.during("the replacements", || paste(&place, &blocked, &replace).expect(0));
    place.is_settled(3);
    assert_eq!(file_system_sizes(&place), [2; 3]);
    load.finish("growth by replacement");
}
