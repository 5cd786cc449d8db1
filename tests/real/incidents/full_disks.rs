//! Tests real ext4 volumes that fill up. The tool must not suggest deleting data, and freeing space must be
//! enough to recover.

use super::on_call::OnCall;
use crate::harness::{
    changing::members,
    ext4::Disks,
    identities::Identity,
    kubernetes::{Place, fault, run, says, skip_unless_may_break, wait_until},
    snapshots::{ALLOWED, saved},
    typing::after,
};

fn restarts(place: &Place, member: &str) -> i64 {
    place.get("pod", member)["status"]["containerStatuses"][0]["restartCount"].as_i64().unwrap_or(0)
}

/// Writes more than the full volumes hold. The writes may fail.
fn overflow(place: &Place) {
    run(&mut place.filler(&["-size", "1000000", "-keys", "40"]));
}

/// Frees the volumes, and spares the members the rest of their back-off.
fn free(disks: &Disks, place: &Place, all: &[&str]) {
    all.iter().for_each(|member| disks.free(place, member));
    place.delete_pods(all);
    place.wait_until_healthy();
}

/// etcd's last error differs from crash to crash, and the plan must expand the volume after each of them.
fn plan_expands_the_volume_during_four_crashes(place: &Place, member: &str) {
    let mut crashes = std::collections::BTreeSet::new();
    wait_until("the member has crashed four times", 300, || {
        let plan = place.tool("plan", &[]).expect(0);
        says(&plan, &["1Gi -> 2Gi"]);
        assert!(!plan.stdout.contains("--replace") && !plan.stdout.contains("damaged"), "{}", plan.stdout);
        crashes.extend(after(&plan.stdout, "log: ").iter().map(|line| line[9..].to_owned()));
        restarts(place, member) >= 4
    });
    println!("{crashes:#?}");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_plan_expands_a_full_volume_and_the_guard_deletes_no_pvc_when_disks_are_full() {
    skip_unless_may_break!("loop devices");
    let disks = Disks::new();
    let guard =
        "[guard]\nimage = 'etcdctl-stack'\nrepairs = ['lost-volume']\nwait = '3s'\nskip_snapshot = true\n";
    let file = |size: &str| format!("{}{}{guard}", members(3), disks.storage(size));
    let place = Place::new("orders", &file("1Gi"));
    let person = OnCall::of(&place);
    let _granted = Identity::beside(&place, "deployer", &["apply.yaml", "guard.yaml"]);
    let pvcs = Disks::pvcs(&place);
    disks.fill(&place, "orders-2", 200);
    overflow(&place);
    place.write(&file(&person.is_told_to_set("storage.size")));
    plan_expands_the_volume_during_four_crashes(&place, "orders-2");
    place.write(&file("1Gi"));
    person.sees(&["the guard is blocked: orders-2 is not running", "no proof that its data is lost"]);

    for member in ["orders-0", "orders-1"] {
        fault(&["kill", &place.namespace, member, "STOP"]);
        disks.use_up_inodes(&place, member);
        fault(&["kill", &place.namespace, member]);
    }
    wait_until("all members keep crashing", 300, || (0..2).all(|n| restarts(&place, &place.member(n)) >= 3));
    let status = person.sees(&["the disk is full", "`storage.size`"]).stdout;
    println!("{status}");
    assert!(
        !["--replace", "--recover", "--restore", "damaged"].iter().any(|word| status.contains(word)),
        "{status}"
    );

    free(&disks, &place, &["orders-0", "orders-1", "orders-2"]);
    assert!(!place.tool("history", &[]).expect(0).stdout.contains("by the guard"));
    assert_eq!(Disks::pvcs(&place), pvcs);
    assert_eq!(person.ends("three full disks beside a guard", 3), 0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_restore_without_disk_space_is_blocked_or_reports_the_full_volume() {
    skip_unless_may_break!("loop devices");
    let disks = Disks::new();
    let place = Place::new("tight", &(members(3) + &disks.storage("1Gi")));
    let mut person = OnCall::of(&place);
    // A member that stops frees the 64 MB of its next log file, which a small snapshot could do with.
    place.fill(&["-size", "1000000", "-keys", "50"]);
    let (pvcs, snapshot) = (Disks::pvcs(&place), saved(&place));
    let restore = [&["--restore", &snapshot], &ALLOWED[..]].concat();
    disks.fill(&place, "tight-0", 20 << 10);
    wait_until("the kubelet has measured the volume", 300, || {
        place.tool("plan", &restore).stdout.contains("plan::no_room")
    });
    let apply = [&["--auto-approve"], &restore[..]].concat();
    let pods = place.pods();
    says(&place.tool("apply", &apply).expect(3), &["plan::no_room", "data-tight-0"]);
    assert_eq!(place.pods(), pods);

    // This identity may not ask the kubelets.
    let stopped = Identity::beside(&place, "deployer", &["apply.yaml"]).tool("apply", &apply).expect(5);
    println!("{}{}", stopped.stdout, stopped.stderr);
    says(
        &stopped,
        &["it was not measured", "the volume of tight-0 (PVC data-tight-0) is full", "`--abandon`"],
    );
    assert!(!stopped.stderr.contains("\\t") && !stopped.stderr.contains("probe"), "{}", stopped.stderr);
    let abandon = stopped.stderr.lines().map(str::trim).find(|line| line.ends_with(" --abandon"));
    disks.free(&place, "tight-0");
    person.types(abandon.expect("the way back"));
    assert_eq!(Disks::pvcs(&place), pvcs);
    assert_eq!(person.ends("a restore without room", 3), 0);
}
