//! Tests that a stack with `backup.encrypt_to` leaves no plain snapshot on this machine, that the encrypted snapshots
//! which it does leave can be restored, and that removing the setting needs consent.

use std::{fs, process::Command};

use super::{continuous::private_key, stores::begin};
use crate::harness::{
    killing::killed_in,
    kubernetes::{Ended, Place, run, says, wait_until},
    s3::{IMAGE, SECRET, Server, server},
    snapshots::{ALLOWED, has, lose_volumes},
};

const STOP_ENCRYPTING: [&str; 2] = ["--allow-delete", "Safeguard/backup-encryption"];

fn file(members: u8, server: &Server, settings: &str) -> String {
    format!(
        "[cluster]\nmembers = {members}\n[backup]\nbucket = 's3://backups'\nendpoint = 'http://{}'\n{settings}",
        server.address
    )
}

/// Returns the files below the test's folder whose names match `pattern`, including hidden ones.
pub fn find(place: &Place, pattern: &str) -> Vec<String> {
    let found = run(Command::new("find").arg(place.file.with_file_name("")).args(["-name", pattern]));
    found.stdout.lines().map(str::to_owned).collect()
}

/// Returns the plain snapshots and temporary files that the tool has left.
pub fn plain_files(place: &Place) -> Vec<String> {
    ["*.db", "*.partial", "*scratch*"].into_iter().flat_map(|pattern| find(place, pattern)).collect()
}

/// Runs the tool, prints its output, and checks that it leaves nothing unencrypted.
#[track_caller]
fn tool(place: &Place, command: &str, rest: &[&str]) -> Ended {
    let ended = place.tool(command, rest);
    println!("$ {command} {}\n{}{}", rest.join(" "), ended.stdout, ended.stderr);
    assert_eq!(plain_files(place), [""; 0]);
    ended
}

#[track_caller]
fn restore(place: &Place, snapshot: &str) -> Ended {
    tool(place, "apply", &[&["--auto-approve", "--restore", snapshot][..], &ALLOWED].concat())
}

/// Gives this machine a secret for the bucket, and a private key, which may be empty.
fn set_keys(place: &mut Place, bucket_secret: &str, private: &str) {
    let all = [
        ("AWS_ACCESS_KEY_ID", "test"),
        ("AWS_SECRET_ACCESS_KEY", bucket_secret),
        ("ESTACK_AGE_KEY", private),
    ];
    place.variables = all.map(|(name, value)| (name, value.to_owned())).into();
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_destroy_leaves_no_local_snapshot_and_removing_the_key_needs_consent() {
    let server = server();
    let (private, public) = private_key();
    let pods = format!("image = '{IMAGE}'\nsecret = 'keys'\nschedule = '0 0 29 2 *'\n");
    let place = Place::new("private", &file(1, &server, &format!("{pods}encrypt_to = ['{public}']")));
    begin(&place, &private);
    place.apply(&[]);
    place.put(&["key", "final"]);
    says(&tool(&place, "destroy", &["--auto-approve"]).expect(0), &["s3://backups/"]);
    assert_eq!(find(&place, "*.age"), [""; 0]);

    // This machine has no private key, so a local file is decrypted with the one in the Secret.
    let mut stored = fs::read_dir(server.dir.path().join("backups")).expect("a bucket").flatten();
    let stored =
        stored.find(|file| file.path().extension().is_some_and(|end| end == "age")).expect("a snapshot");
    let copy = place.write_file("copy.db.age", fs::read(stored.path()).expect("readable"));
    place.apply(&[]);
    place.put(&["key", "later"]);
    restore(&place, &copy.to_string_lossy()).expect(0);
    assert_eq!(has(&place, "key"), "final");

    place.write(&file(1, &server, &pods));
    says(&tool(&place, "apply", &["--auto-approve"]).expect(3), &[&STOP_ENCRYPTING.join(" ")]);
    assert!(place.get("cronjob", "private-backup").to_string().contains(&public));
    place.apply(&STOP_ENCRYPTING);
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_snapshots_that_pass_through_this_machine_stay_only_encrypted() {
    let server = server();
    let (private, public) = private_key();
    let mut place = Place::new("passing", &file(1, &server, &format!("encrypt_to = ['{public}']")));
    set_keys(&mut place, SECRET, &private);
    place.apply(&[]);
    place.put(&["key", "uploaded"]);
    tool(&place, "backup", &[]).expect(0);
    place.put(&["key", "changed"]);
    tool(&place, "plan", &["--restore", "latest", "--prefix", "key"]);
    restore(&place, "latest").expect(0);
    assert_eq!((has(&place, "key").as_str(), find(&place, "*.age")), ("uploaded", Vec::new()));

    set_keys(&mut place, "refused", "");
    place.put(&["key", "local"]);
    let failed = tool(&place, "backup", &["--no-drill"]).expect(1);
    let [kept] = &find(&place, "*.age")[..] else { panic!("one snapshot stays") };
    says(&failed, &[kept]);
    says(&restore(&place, kept).expect(1), &["ESTACK_AGE_KEY"]);
    set_keys(&mut place, "refused", &private);
    tool(&place, "drill", &[kept]).expect(0);

    place.put(&["key", "changed"]);
    killed_in(&place, &[&["--restore", kept][..], &ALLOWED].concat(), "into a new folder");
    wait_until("the killed run's plain files are gone", 30, || plain_files(&place).is_empty());
    let resumed = tool(&place, "apply", &[&["--auto-approve"][..], &ALLOWED].concat()).expect(0);
    says(&resumed, &["not in the bucket"]);
    assert_eq!(has(&place, "key"), "local");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_recovery_and_destroy_work_without_the_bucket_and_the_private_key() {
    let server = server();
    let (private, public) = private_key();
    let mut place = Place::new("offline", &file(3, &server, &format!("encrypt_to = ['{public}']")));
    set_keys(&mut place, SECRET, "");
    place.apply(&[]);
    set_keys(&mut place, "refused", "");
    place.put(&["key", "survives"]);
    lose_volumes(&place, &[1, 2]);
    let recover = [&["--auto-approve", "--recover", "--allow-data-loss=all"][..], &ALLOWED].concat();
    tool(&place, "apply", &recover).expect(0);
    assert_eq!(has(&place, "key"), "survives");

    let before = find(&place, "*.age");
    tool(&place, "destroy", &["--auto-approve"]).expect(0);
    let last =
        find(&place, "*.age").into_iter().find(|file| !before.contains(file)).expect("a final snapshot");
    let pvcs = (0..3).map(|ordinal| format!("--delete=PersistentVolumeClaim/data-offline-{ordinal}"));
    let pvcs = Vec::from_iter(pvcs);
    let flags =
        ["--auto-approve", "--allow-data-loss=all"].into_iter().chain(pvcs.iter().map(String::as_str));
    says(&tool(&place, "destroy", &Vec::from_iter(flags)).expect(0), &[&last]);

    set_keys(&mut place, "refused", &private);
    place.write(&file(1, &server, &format!("encrypt_to = ['{public}']")));
    restore(&place, &last).expect(0);
    assert_eq!(has(&place, "key"), "survives");
}
