//! Tests members that are unavailable because of their environment, such as a file lock, a DNS outage or a
//! full disk. `status` must show evidence of the cause, and offer a last resort if the cause cannot be
//! fixed.

use std::{fs, path::PathBuf, process::Command, thread};

use super::{clients::probe, damage::files, on_call::OnCall};
use crate::harness::{
    changing::{members, steady},
    cleaning::Finally,
    kubernetes::{Place, fault, may_break, run, says, skip_unless_may_break, try_fault},
    typing::{after, last_resort, quoted},
};

/// Kills a member, and holds the lock on its database from then on.
fn locked(place: &Place, member: &str) -> fs::File {
    let file = fs::File::open(files(place, member).join("snap/db")).expect("a database");
    thread::scope(|scope| {
        scope.spawn(|| file.lock().expect("the lock"));
        fault(&["kill", &place.namespace, member]);
    });
    file
}

fn volume(place: &Place, member: &str) -> PathBuf {
    try_fault(&["volume", &place.namespace, &place.pvc(member)]).expect(0).stdout.trim().into()
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_locked_database_is_reported_and_its_member_starts_once_the_lock_is_released() {
    skip_unless_may_break!("a lock on a database");
    let place = Place::new("locked", &steady(1));
    let person = OnCall::of(&place);
    let lock = locked(&place, "locked-0");
    let status = person.sees(&[
        "cause: its database file is either locked",
        "db file is flocked",
        "Next: stop the process",
    ]);
    assert!(!status.stdout.contains("no member is running"), "{}", status.stdout);
    says(&place.tool("plan", &[]), &["db file is flocked"]);
    drop(lock);
    place.wait_until_healthy();
    assert_eq!(person.ends("a locked database", 1), 0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_recovery_from_two_locked_databases_loses_no_writes() {
    skip_unless_may_break!("a lock on a database");
    let place = Place::new("stuck", &steady(3));
    let mut person = OnCall::of(&place);
    let _first = locked(&place, "stuck-1");
    person.sees(&["can lose 0", "stuck-1 does not answer", "cause: its database file is either locked"]);
    let _second = locked(&place, "stuck-2");
    person.sees(&["no quorum", "`status` offers a recovery"]);
    place.is_blocked_by("plan::cannot_recover", &["--recover"]);
    let status = person.sees(&["Last resort: only if the fault cannot be fixed"]);
    person.types(last_resort(&status.stdout));
    assert_eq!(person.ends("two locked databases", 3), 0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_alone_dns_outage_is_reported_by_status_and_the_probe_and_the_step_timeout_error() {
    skip_unless_may_break!("the cluster's DNS");
    let place = Place::new("names", &steady(3));
    let undisturbed = Place::applied("s", &steady(1));
    let mut person = OnCall::of(&place);
    fault(&["dns", "STOP"]);
    let thaw = Finally(|| fault(&["dns", "CONT"]));
    let stopped = thread::scope(|scope| {
        scope.spawn(|| {
            says(&probe(&undisturbed, &undisturbed, 2), &["name: the pod cannot look up", "Next: fix DNS"])
        });
        place.tool("apply", &["--auto-approve", "--restart", "--step-timeout", "45s"]).expect(5)
    });
    println!("{}", stopped.stderr);
    says(&stopped, &["likely: the members' names do not resolve", "lookup names-"]);
    let status = person.sees(&["likely: the members' names do not resolve", "Next: fix DNS"]);
    for text in [stopped.stderr, status.stdout, place.tool("plan", &[]).stdout] {
        assert!(!text.contains("--replace") && !text.contains("FailedMount"), "{text}");
    }
    drop(thaw);
    let status = person.sees(&["· healthy", "to resume"]);
    person.types(after(&status.stdout, "Next: ")[0]);
    assert_eq!(person.ends("DNS is down", 3), 0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_recovery_replaces_full_unexpandable_volumes_with_larger_ones() {
    skip_unless_may_break!("full disks");
    let file = |size: &str| format!("{}[storage]\nsize = \"{size}\"\n", members(3));
    let place = Place::new("brim", &file("256Mi"));
    let mut person = OnCall::of(&place);
    let shell = |script: &str, dir: &PathBuf| run(Command::new("sh").args(["-ec", script, "sh"]).arg(dir));
    let dirs = ["brim-0", "brim-1"].map(|member| (member, volume(&place, member)));
    let _unmount = Finally(|| dirs.iter().for_each(|(_, dir)| drop(shell("umount -l \"$1\"", dir))));
    for (member, _) in &dirs {
        fault(&["kill", &place.namespace, member, "STOP"]);
    }
    for (member, dir) in &dirs {
        // With a free inode, etcd would start between its crashes, and briefly restore the quorum.
        let script = r#"cd "$1"; rm -f data.*/member/wal/*.tmp; mount -t tmpfs -o size=80M,nr_inodes=100 full "$1"
                        cp -a --sparse=always data.* "$1"; rm -r data.*; cd "$1"
                        cat /dev/zero > filler || true; seq 100 | xargs touch || true"#;
        shell(script, dir).expect(0);
        place.delete_pods(&[member, "--grace-period=1"]);
    }
    place.write(&file(&person.is_told_to_set("storage.size")));
    let status = person.sees(&["Next: free space on the volume of brim-0", "--recover --allow-data-loss"]);
    person.types(last_resort(&status.stdout));
    assert_eq!(place.get("pvc", "data-brim-2")["spec"]["resources"]["requests"]["storage"], "512Mi");
    assert_eq!(person.ends("full volumes that cannot grow", 3), 0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_advice_repairs_foreign_edits_and_a_missing_volume_path() {
    let place = Place::new("edits", &steady(3));
    status_advice_reverts_foreign_edits_to_services_and_peer_urls(&place);
    if may_break("a missing disk") {
        status_reports_a_missing_volume_path_and_offers_a_last_resort(&place);
    }
}

fn status_advice_reverts_foreign_edits_to_services_and_peer_urls(place: &Place) {
    let mut person = OnCall::of(place);
    let patch = |service: &str, patch: &str| {
        place.kubectl(&["patch", "service", service, "--field-manager=controller", "-p", patch]).expect(0)
    };
    patch("edits", r#"{"spec":{"ports":[{"port":2379,"targetPort":9}]}}"#);
    person.follows(&["--take"]);

    patch("edits-peer", r#"{"spec":{"selector":{"team":"a"}}}"#);
    place.delete_pods(&["edits-1", "edits-2"]);
    person.follows(&["--take"]);
    let status = person.sees(&["· healthy"]);
    if let Some(resume) = after(&status.stdout, "Next: ").first() {
        person.types(resume);
    }

    let id = place.status()["members"][1]["id"].as_str().expect("an ID").to_owned();
    place.etcdctl(&["member", "update", &id, "--peer-urls=https://elsewhere:2390"]).expect(0);
    let status = person.sees(&["the peer URL of edits-1 was changed"]);
    assert!(!place.tool("plan", &[]).stdout.contains("removed"));
    place.types(&quoted(&status.stdout, "etcdctl-stack connect")[0]).expect(0);
    assert_eq!(person.ends("what others have changed", 3), 0);
}

fn status_reports_a_missing_volume_path_and_offers_a_last_resort(place: &Place) {
    let mut person = OnCall::of(place);
    let dir = volume(place, "edits-1");
    fault(&["kill", &place.namespace, "edits-1", "STOP"]);
    fs::remove_dir_all(&dir).expect("the tests run as root");
    let _back = Finally(|| drop(fs::create_dir(&dir)));
    place.delete_pods(&["edits-1", "--grace-period=1"]);
    let status = person.sees(&[
        "cause: its volume's directory or device does not exist",
        "event: FailedMount",
        "mount the disk",
        "only if the disk of edits-1 is lost for good",
    ]);
    person.types(last_resort(&status.stdout));
    assert_eq!(person.ends("a disk is gone", 3), 0);
}
