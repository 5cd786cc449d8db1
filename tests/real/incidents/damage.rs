//! Tests members that cannot start because their volumes are damaged, empty or not writable.

use std::{fs, os::unix::fs::FileExt, path::PathBuf};

use super::on_call::OnCall;
use crate::{
    harness::{
        changing::{members, steady},
        kubernetes::{Place, fault, says, skip_unless_may_break, try_fault},
    },
    objects::root_volumes::host_volume,
};

/// The folder with a member's log and database.
pub fn files(place: &Place, member: &str) -> PathBuf {
    let volume = try_fault(&["volume", &place.namespace, &place.pvc(member)]).expect(0).stdout;
    PathBuf::from(volume.trim()).join(place.data_directory()).join("member")
}

/// Freezes all three members, does something to their files, and ends them. The leader goes last, so its
/// database has everything that it acknowledged: etcd writes that file up to 100 ms after the log.
pub fn power_cut(place: &Place, harm: impl FnOnce(&[String])) {
    let (leader, mut all) = (place.leader(), [0, 1, 2].map(|ordinal| place.member(ordinal)));
    all.sort_by_key(|member| *member == leader);
    all.iter().for_each(|member| fault(&["kill", &place.namespace, member, "STOP"]));
    harm(&all);
    all.iter().for_each(|member| fault(&["kill", &place.namespace, member, "KILL"]));
}

/// Changes a byte of one of the last keys in the log, so that its checksum is wrong.
fn damage_log(place: &Place, member: &str) {
    let logs = fs::read_dir(files(place, member).join("wal")).expect("a log").flatten();
    let log = logs.map(|one| one.path()).filter(|path| path.extension().is_some_and(|it| it == "wal")).max();
    let log = log.expect("a log");
    let key = fs::read(&log).expect("a log")[..4 << 20].windows(5).rposition(|bytes| bytes == b"/hot/");
    let file = fs::OpenOptions::new().write(true).open(log).expect("the tests run as root");
    file.write_all_at(b"?", key.expect("a key of the load") as u64).expect("a writable volume");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_power_cuts_that_damage_every_wal_or_one_database_lose_no_writes() {
    skip_unless_may_break!("damaged volumes");
    let place = Place::new("power", &steady(3));
    damaged_wals_are_recovered(&place);
    member_with_a_damaged_database_is_replaced(&place);
}

fn damaged_wals_are_recovered(place: &Place) {
    let mut person = OnCall::of(place);
    place.tool("backup", &["--no-drill"]).expect(0);
    power_cut(place, |all| all.iter().for_each(|member| damage_log(place, member)));
    let status = person.sees(&["write-ahead log", "--recover"]);
    assert!(!status.stdout.contains("lost"), "{}", status.stdout);
    person.follows(&[]);
    assert_eq!(person.ends("every log is damaged", 3), 0);
}

/// Overwrites every page but the two that say where the others are.
fn damage_database(place: &Place, member: &str) {
    let path = files(place, member).join("snap/db");
    let mut bytes = fs::read(&path).expect("a database");
    bytes[8192..].fill(0x5a);
    fs::write(path, bytes).expect("a writable volume");
}

fn member_with_a_damaged_database_is_replaced(place: &Place) {
    let mut person = OnCall::of(place);
    power_cut(place, |_| damage_database(place, "power-1"));
    person.follows(&["the database on its volume is damaged", "--replace power-1"]);
    assert_eq!(person.ends("one database is damaged", 3), 0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_recovery_loses_no_writes_with_two_missing_wals_and_one_damaged_database() {
    skip_unless_may_break!("damaged volumes");
    let place = Place::new("logless", &steady(3)).in_shared_directory();
    let mut person = OnCall::of(&place);
    power_cut(&place, |all| {
        damage_database(&place, &all[0]);
        all[1..].iter().for_each(|one| fs::remove_dir_all(files(&place, one).join("wal")).expect("a log"));
    });
    person.follows(&["--recover"]);
    assert_eq!(person.ends("two logs are gone and one database is damaged", 3), 0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_offers_a_restore_after_recovery_finds_the_only_volume_empty() {
    skip_unless_may_break!("a wiped volume");
    let place = Place::new("empty", &members(1)).in_shared_directory();
    let mut person = OnCall::of(&place);
    place.tool("backup", &["--no-drill"]).expect(0);
    place.wipe("empty-0");
    person.sees(&["--recover"]);
    let read = place.tool("apply", &["--auto-approve", "--recover", "--allow-rollback"]).expect(5);
    says(&read, &["no volume has a usable database"]);
    person.follows(&["--restore"]);
    person.ends("the only volume is empty", 1);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_plan_and_status_report_a_volume_that_only_root_can_write() {
    skip_unless_may_break!("hostPath volumes");
    let place = Place::new("owned", &format!("{}[storage]\nclass = \"\"\n", members(1)));
    let _volume = host_volume(&place, 0);
    place.tool("apply", &["--auto-approve", "--step-timeout", "15s"]).expect(5);
    for command in ["plan", "status"] {
        let output = place.tool(command, &[]).expect(0);
        println!("{}", output.stdout);
        says(&output, &["fsGroup", "chown", "run_as_user"]);
    }
    std::os::unix::fs::chown(place.file.with_file_name("volume-0"), Some(65532), None).expect("root");
    place.apply(&["--step-timeout", "120s"]);
    place.is_settled(1);
}
