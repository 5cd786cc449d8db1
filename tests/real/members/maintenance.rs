//! Takes one cluster through the runbook's operations while clients write. The test log provides figures
//! for `docs/measured.md`.

use std::fs;

use crate::harness::{
    killing::{When, apply_killed},
    kubernetes::{Place, kubectl, says, skip_unless_may_break, wait_until},
    load::Load,
    snapshots::{ALLOWED, lose_volumes, saved},
};

const NEWEST: &str = "[cluster]\nversion = \"3.7.5\"\n";

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_one_cluster_survives_upgrade_then_maintenance_then_recovery_then_restore() {
    skip_unless_may_break!("reading volumes");
    let place = Place::new("nights", "[cluster]\nversion = \"3.5.37\"\n").in_shared_directory();
    place.apply(&[]);
    let mut load = Load::start(&place);
    upgrades(&place, &load);
    load.during("--maintain", || place.apply(&["--maintain"]));
    load.during("backup", || saved(&place));
    load.during("hibernate and wake", || {
        place.write(&format!("{NEWEST}hibernate = true\n"));
        place.apply(&ALLOWED);
        place.write(NEWEST);
        place.apply(&[]);
    });
    load.during("lose two of three volumes, and --recover", || {
        lose_volumes(&place, &[0, 1]);
        says(&place.tool("plan", &[]).expect(3), &["--recover"]);
        place.apply(&[&["--recover"], &ALLOWED[..]].concat());
    });
    load.stop();
    restores(&place);
    old_data_dirs_go_with_their_members(&place);
    load.finish("everything before the snapshot");
}

fn upgrades(place: &Place, load: &Load) {
    load.during("3.5 -> 3.6, with a pod that dies once the template has changed", || {
        place.write("[cluster]\nversion = \"3.6.18\"\n");
        let follower = place.follower();
        assert!(apply_killed(place, When::AfterSteps(2), &[]));
        assert!(place.get("statefulset", "nights")["spec"].to_string().contains("v3.6.18"));
        place.delete_pods(&[&follower]);
        wait_until("the rest is applied", 180, || place.tool("apply", &["--auto-approve"]).code == 0);
    });
    place.write(NEWEST);
    load.during("3.6 -> 3.7", || place.apply(&[]));
}

fn restores(place: &Place) {
    let file = saved(place);
    let mut since = Load::start(place);
    since.stop();
    for (what, source) in
        [("--restore", file.as_str()), ("--restore previous", "previous"), ("--restore again", &file)]
    {
        let load = Load::start(place);
        place.apply(&[&["--restore", source], &ALLOWED[..]].concat());
        load.figures(what);
        assert_eq!(since.verify().is_empty(), source == "previous", "writes after the snapshot, {what}");
    }
}

fn old_data_dirs_go_with_their_members(place: &Place) {
    let count_data_dirs = |member: &str| {
        let pvc = place.get("pvc", &place.pvc(member));
        let volume = pvc["spec"]["volumeName"].as_str().expect("it is bound");
        let path = kubectl(&["get", "pv", volume, "-o", "jsonpath={.spec.local.path}"]).expect(0).stdout;
        fs::read_dir(path).expect("a local volume").count()
    };
    let member = place.member(0);
    assert!(count_data_dirs(&member) > 1);
    place.apply(&["--replace", &member, "--allow-data-loss", "all"]);
    assert_eq!(count_data_dirs(&member), 1);
    place.is_settled(3);
}
