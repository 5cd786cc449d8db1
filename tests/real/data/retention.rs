//! Tests that backups are only deleted as announced, and that a full PVC can be freed.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use serde_json::{Value, json};

use super::{
    continuous::private_key,
    scheduled::job,
    stores::{begin, create_pvc, leaves_no_pod},
    vanished::add_older_copies,
};
use crate::harness::{
    cleaning::Finally,
    kubernetes::{Ended, Place, fault, run, says, skip_unless_may_break, try_fault, wait_until},
    s3::{IMAGE, KEYS, Server, server, with_keys},
    snapshots::{ALLOWED, has},
};

/// The flag that ends automatic backups.
pub const END_BACKUPS: [&str; 2] = ["--allow-delete", "Safeguard/backups"];
/// The flag that applies a shorter retention to the existing backups.
pub const SHORTER_HISTORY: [&str; 2] = ["--allow-delete", "Safeguard/backup-history"];

/// Runs a scheduled backup, which must succeed, and returns its log.
#[track_caller]
pub fn back_up(place: &Place, name: &str) -> String {
    let (has_succeeded, log) = job(place, name);
    assert!(has_succeeded, "{log}");
    log
}

/// Returns one field of each listed snapshot, newest first.
pub fn listed(place: &Place, field: &str) -> Vec<Value> {
    let rows = with_keys(place, "backups", &["--json"]).expect(0).json();
    rows.as_array().expect("a list").iter().map(|row| row[field].clone()).collect()
}

fn file_name(path: &Value) -> &str {
    path.as_str().and_then(|path| path.rsplit('/').next()).expect("a path")
}

fn print(ended: Ended) -> Ended {
    println!("{}{}", ended.stdout, ended.stderr);
    ended
}

fn scheduled_file(cluster: &str, location: &str, settings: &str) -> String {
    format!(
        "[cluster]\nmembers = 1\n{cluster}\n[backup]\n{location}\nimage = '{IMAGE}'\nsecret = 'keys'\n\
         schedule = '0 0 29 2 *'\n{settings}"
    )
}

fn bucket(server: &Server) -> String {
    format!("bucket = 's3://backups'\nendpoint = 'http://{}'", server.address)
}

/// Returns the directory of the bound PVC `backups`.
fn volume(place: &Place) -> PathBuf {
    try_fault(&["volume", &place.namespace, "backups"]).expect(0).stdout.trim().into()
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_lower_keep_holds_the_existing_snapshots_until_the_allowance_ends_the_hold() {
    skip_unless_may_break!("scheduled backups");
    let server = server();
    let file = |keep: u8| scheduled_file("", &bucket(&server), &format!("keep = {keep}"));
    let place = Place::new("lower", &file(28));
    begin(&place, "");
    place.apply(&[]);
    for name in ["one", "two"] {
        place.put(&["key", name]);
        back_up(&place, name);
    }
    place.write(&file(1));
    print(place.apply(&[]));
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
    for name in ["three", "four"] {
        back_up(&place, name);
    }
    let held = json!([["keep"], ["held"], ["held"]]);
    assert_eq!(json!(listed(&place, "kept_for")), held);

    // The hold outlives the CronJob.
    place.write("[cluster]\nmembers = 1");
    place.tool("plan", &["--json"]).expect(3).diagnostic("plan::needs_delete");
    print(place.apply(&END_BACKUPS));
    place.write(&file(1));
    place.apply(&[]);
    back_up(&place, "five");
    assert_eq!(json!(listed(&place, "kept_for")), held);

    print(place.apply(&SHORTER_HISTORY));
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
    back_up(&place, "six");
    let files = fs::read_dir(server.dir.path().join("backups")).expect("a bucket").flatten();
    assert_eq!(files.filter(|file| file.path().is_file()).count(), 3, "the snapshot, its proof and its mark");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_install_keeps_the_snapshots_of_another_install_with_the_same_cluster_id() {
    skip_unless_may_break!("scheduled backups");
    let server = server();
    let with_token = scheduled_file("token = 'fixed'", &bucket(&server), "");
    let place = Place::new("twins", &with_token);
    begin(&place, "");
    place.apply(&[]);
    place.put(&["only-in", "first"]);
    with_keys(&place, "backup", &[]).expect(0);

    // The namespace is lost. The mark does not hide the only snapshot.
    begin(&place, "");
    let [only] = &listed(&place, "path")[..] else { panic!("one snapshot") };
    let plan = with_keys(&place, "plan", &["--restore", "latest"]).expect(0);
    says(&plan, &[file_name(only)]);

    // The user creates an empty cluster instead, and later removes the token from the stack file.
    place.write("[cluster]\nmembers = 1\ntoken = 'fixed'");
    place.apply(&[]);
    for value in ["1", "2", "3"] {
        place.put(&["other", value]);
    }
    place.write(&scheduled_file("", &bucket(&server), "keep = 1"));
    place.apply(&SHORTER_HISTORY);
    back_up(&place, "first");
    let install = listed(&place, "install")[0].clone();
    place.tool("destroy", &["--auto-approve", "--skip-snapshot"]).expect(0);
    place.apply(&[]);
    assert_eq!(back_up(&place, "second").matches("Deleted ").count(), 1);
    let ids = listed(&place, "cluster_id");
    assert_eq!((&ids[0], &listed(&place, "install")[0]), (&ids[1], &install));
    assert_eq!(json!(listed(&place, "kept_for")), json!([["keep"], ["other_history", "other_install"]]));

    begin(&place, "");
    let paths = listed(&place, "path");
    let undecided = print(with_keys(&place, "plan", &["--restore", "latest"]).expect(1));
    says(&undecided, &[file_name(&paths[0]), file_name(&paths[1])]);
    with_keys(&place, "backups", &["--auto-approve", "--delete", file_name(&paths[0])]).expect(3);
    place.apply(&["--restore", paths[1].as_str().expect("a path"), "--allow-rollback"]);
    assert_eq!(has(&place, "only-in"), "first");
    back_up(&place, "restored");
    with_keys(&place, "backups", &["--auto-approve", "--delete", file_name(&paths[0])]).expect(0);

    begin(&place, "");
    place.apply(&["--restore", "latest"]);
    assert_eq!(has(&place, "only-in"), "first");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_snapshots_that_no_key_opens_are_not_tested_and_displace_no_others() {
    skip_unless_may_break!("scheduled backups");
    let server = server();
    let (private, public) = private_key();
    let (other_private, other_public) = private_key();
    let file = |key: &str| scheduled_file("", &bucket(&server), &format!("keep = 2\nencrypt_to = ['{key}']"));
    let place = Place::new("keys", &file(&public));
    let put_into_secret = |keys: &str| {
        let patch = json!({ "stringData": { "ESTACK_AGE_KEY": keys } }).to_string();
        place.kubectl(&["patch", "secret", "keys", "-p", &patch]).expect(0);
    };
    begin(&place, &private);
    place.apply(&[]);
    back_up(&place, "first");
    let first = listed(&place, "path").remove(0);

    place.write(&file(&other_public));
    let refused = place.tool("plan", &["--json"]).expect(3);
    says(&refused, &["plan::needs_delete", "Safeguard/backup-key-check"]);
    assert!(!refused.stdout.contains(&private));

    // The key is kept offline, so nothing can notice that `encrypt_to` is wrong.
    put_into_secret("");
    place.apply(&[]);
    back_up(&place, "offline");

    put_into_secret(&private);
    let (has_succeeded, log) = job(&place, "wrong");
    println!("{log}");
    assert!(!has_succeeded && !log.contains("Deleted "), "{log}");
    place.kubectl(&["wait", "job/wrong", "--for=condition=Failed", "--timeout=60s"]).expect(0);
    let words = ["backup.encrypt_to"];
    says(&print(place.tool("status", &["--detailed-exitcode"]).expect(2)), &words);
    says(&print(with_keys(&place, "backup", &[]).expect(1)), &words);
    assert_eq!(json!(listed(&place, "decryption")), json!([null, null, "not_tested", "tested"]));
    assert_eq!(listed(&place, "proven_at")[..2], [Value::Null, Value::Null]);
    place.write(&format!("{}\ncompress = true", file(&other_public)));
    says(&print(place.apply(&[])), &["has failed its test", "ESTACK_AGE_KEY"]);

    // With the right key again, the first snapshot is one of only two that can be opened.
    place.write(&file(&public));
    place.apply(&[]);
    assert!(!back_up(&place, "right").contains("Deleted "));
    place.tool("status", &["--detailed-exitcode"]).expect(0);

    // A drill with the other key shows that its snapshots can be restored after all.
    put_into_secret(&format!("{private} {other_private}"));
    with_keys(&place, "drill", &[listed(&place, "path")[3].as_str().expect("a path")]).expect(0);
    assert_eq!(listed(&place, "decryption")[3], "tested");
    assert!(back_up(&place, "both").contains(file_name(&first)));
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_last_plain_snapshot_stays_until_a_drill_decrypts_a_newer_one() {
    skip_unless_may_break!("scheduled backups");
    let server = server();
    let (private, public) = private_key();
    let file = |more: &str| scheduled_file("", &bucket(&server), &format!("keep = 1\n{more}"));
    let place = Place::new("offline", &file(""));
    begin(&place, "");
    place.apply(&[]);
    back_up(&place, "plain");
    place.write(&file(&format!("encrypt_to = ['{public}']")));
    place.apply(&[]);
    back_up(&place, "encrypted");
    assert_eq!(json!(listed(&place, "kept_for")), json!([["keep"], ["known_to_open"]]));
    says(&print(place.tool("status", &["--detailed-exitcode"]).expect(0)), &["etcdctl-stack drill"]);

    run(place.command("drill", &[]).envs(KEYS).env("ESTACK_AGE_KEY", &private)).expect(0);
    back_up(&place, "later");
    assert_eq!(json!(listed(&place, "decryption")), json!(["not_tested", "tested"]));
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_restored_namespace_prunes_nothing_until_it_is_adopted() {
    skip_unless_may_break!("restoring a namespace");
    let server = server();
    let place = Place::new("cloned", &scheduled_file("", &bucket(&server), "keep = 1"));
    begin(&place, "");
    place.apply(&[]);
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
    back_up(&place, "original");
    let original = listed(&place, "path").remove(0);

    fault(&["restore", &place.namespace, &place.namespace]);
    wait_until("the member is back", 120, || place.is_ready("cloned-0"));
    for name in ["one", "two"] {
        place.put(&["key", name]);
        back_up(&place, name);
    }
    let installs = listed(&place, "install");
    assert!(installs.len() == 3 && installs[0] != installs[2], "{installs:?}");
    says(&print(place.tool("status", &[])), &["--adopt-restored"]);

    print(place.apply(&["--adopt-restored"]));
    place.tool("status", &["--detailed-exitcode"]).expect(0);
    back_up(&place, "three");
    assert_eq!(back_up(&place, "four").matches("Deleted ").count(), 1);
    assert_eq!(listed(&place, "path").last(), Some(&original));
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_pvc_that_fills_up_after_a_restore_is_freed_with_the_printed_command() {
    skip_unless_may_break!("a full PVC");
    let file = |keep: u8| scheduled_file("", "claim = 'backups'", &format!("keep = {keep}"));
    let place = Place::new("refill", &file(2));
    begin(&place, "");
    create_pvc(&place);
    place.apply(&[]);
    // The volume has room for three snapshots.
    fault(&["shrink", &place.namespace, "backups", "15"]);
    let _uncover = Finally(|| drop(try_fault(&["shrink", &place.namespace, "backups", "0"])));
    run(&mut place.filler(&["-size", "100000", "-keys", "40"])).expect(0);
    for name in ["one", "two"] {
        place.put(&["key", name]);
        back_up(&place, name);
    }
    let old = listed(&place, "path");
    let dir = place.file.with_file_name("snapshots");
    let restore = ["--restore", "latest", "--snapshot-dir", dir.to_str().expect("a path")];
    place.apply(&[&restore[..], &ALLOWED].concat());
    back_up(&place, "three");

    let (has_succeeded, log) = job(&place, "four");
    println!("{log}");
    assert!(!has_succeeded && log.contains("--delete") && log.contains(file_name(&old[1])), "{log}");
    place.kubectl(&["wait", "job/four", "--for=condition=Failed", "--timeout=180s"]).expect(0);
    let words = ["--delete NAME", file_name(&old[0]), file_name(&old[1])];
    says(&print(place.tool("status", &["--detailed-exitcode"]).expect(2)), &words);
    says(&print(place.tool("backup", &[]).expect(1)), &words);

    let delete = |name: &str| print(place.tool("backups", &["--auto-approve", "--delete", name]));
    delete(file_name(&listed(&place, "path")[0])).expect(3);
    says(&place.tool("backups", &["--delete", file_name(&old[1])]).expect(1), &["--auto-approve"]);
    delete(file_name(&old[1])).expect(0);
    leaves_no_pod(&place);
    back_up(&place, "five");
    place.tool("status", &["--detailed-exitcode"]).expect(0);

    // The PVC is full again. With a lower `keep`, the Job makes room by itself, although the snapshots are held.
    place.write(&file(1));
    place.apply(&[]);
    let log = back_up(&place, "six");
    assert!(log.find("Deleted ") < log.find("Stored "), "{log}");
    place.apply(&SHORTER_HISTORY);
    back_up(&place, "without-hold");
    assert_eq!(listed(&place, "kept_for")[0], json!(["keep"]));

    // The pods may still add files, but may no longer delete the existing ones.
    let refuse = "chown -R root . && chmod -R g+r . && chmod +t .";
    run(Command::new("sh").args(["-c", refuse]).current_dir(volume(&place))).expect(0);
    back_up(&place, "seven");
    says(
        &print(place.tool("status", &["--detailed-exitcode"]).expect(2)),
        &["could not delete expired backups"],
    );
}

/// Returns what `backups` lists without the locations, and the name of the snapshot that `latest` picks.
fn listing_and_latest(place: &Place, dir: Option<&Path>) -> (Value, String) {
    let tool = |command: &str, flags: &[&str]| {
        let mut tool = place.command(command, flags);
        tool.envs(KEYS).envs(dir.map(|dir| ("ESTACK_SNAPSHOT_DIR", dir)));
        run(&mut tool).expect(0)
    };
    let mut rows = tool("backups", &["--json"]).json();
    for row in rows.as_array_mut().expect("a list") {
        row["path"] = file_name(&row["path"]).into();
    }
    let plan = tool("plan", &[&["--restore", "latest"], &ALLOWED[..]].concat()).stdout;
    assert!(!plan.contains("may leave out"), "{plan}");
    let restored = plan.split_whitespace().find(|word| word.contains("Z.db")).expect("a snapshot");
    let name = restored.rsplit('/').next().and_then(|name| name.split('.').next());
    (rows, name.expect("a name").to_owned())
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_bucket_pvc_and_directory_list_the_same_backups_and_pick_the_same_latest() {
    skip_unless_may_break!("copying to a PVC");
    let server = server();
    let (private, public) = private_key();
    let place = Place::new("copies", &scheduled_file("", &bucket(&server), ""));
    begin(&place, &private);
    place.apply(&[]);
    let encrypt = format!("encrypt_to = ['{public}']");
    for settings in ["", &encrypt, &format!("{encrypt}\ncompress = true"), "compress = true"] {
        place.write(&scheduled_file("", &bucket(&server), settings));
        place.put(&["key", settings]);
        with_keys(&place, "backup", &[]).expect(0);
    }
    let in_bucket = listing_and_latest(&place, None);
    let rows = in_bucket.0.as_array().expect("a list");
    assert!(rows.len() == 4 && rows.iter().all(|row| row["proven_at"].is_string()), "{rows:#?}");
    assert_eq!(rows[0]["path"], format!("{}.db.zst", in_bucket.1));
    let copy_to = |dir: &Path| {
        let mut copy = Command::new("sh");
        copy.args(["-c", "mkdir -p \"$0\" && install -m 644 *Z.* \"$0\""]).arg(dir);
        run(copy.current_dir(server.dir.path().join("backups"))).expect(0);
    };

    create_pvc(&place);
    place.write(&scheduled_file("", "claim = 'backups'", ""));
    place.apply(&[]);
    copy_to(&volume(&place));
    assert_eq!(listing_and_latest(&place, None), in_bucket);

    let dir = place.file.with_file_name("copy");
    copy_to(&dir);
    place.write("[cluster]\nmembers = 1");
    place.apply(&END_BACKUPS);
    assert_eq!(listing_and_latest(&place, Some(&dir)), in_bucket);
    // Planning has unpacked the snapshot, which must not change the listing.
    assert_eq!(listing_and_latest(&place, Some(&dir)), in_bucket);

    let snapshot_dir_flags = ["--snapshot-dir", dir.to_str().expect("a path")];
    fs::remove_file(dir.join(format!("{}.db.proof.json", in_bucket.1))).expect("the proof");
    place.tool("drill", &snapshot_dir_flags).expect(0);
    let oldest = rows[3]["path"].as_str().expect("a name");
    place
        .tool("backups", &[&snapshot_dir_flags[..], &["--auto-approve", "--delete", oldest]].concat())
        .expect(0);
    let left = place.tool("backups", &[&snapshot_dir_flags[..], &["--json"]].concat()).expect(0).json();
    assert!(left[0]["proven_at"].is_string() && left[3].is_null(), "{left:#}");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_pruning_reads_each_snapshot_twice_at_most_and_lists_the_bucket_once() {
    skip_unless_may_break!("scheduled backups");
    let server = server();
    let place = Place::new("pruned", &scheduled_file("", &bucket(&server), "keep = 1"));
    begin(&place, "");
    place.apply(&[]);
    back_up(&place, "first");
    // Retention reads the snapshots of another cluster like its own, but spends no time on deleting them.
    let cluster = listed(&place, "cluster_id").remove(0);
    let of_other_cluster = |name: &str| name.replace(cluster.as_str().expect("an ID"), "1");
    let first = of_other_cluster(listed(&place, "path")[0].as_str().expect("a path"));
    let files = fs::read_dir(server.dir.path().join("backups")).expect("a bucket").flatten();
    for file in Vec::from_iter(files) {
        fs::rename(file.path(), of_other_cluster(&file.path().to_string_lossy())).expect("our own file");
    }
    for ages in [1..50, 50..5000] {
        let count = usize::try_from(ages.end).expect("few");
        add_older_copies(&server, &first, ages);
        let before = server.requests().len();
        back_up(&place, &format!("beside-{count}"));
        let requests = server.requests().split_off(before);
        let pages = requests.iter().filter(|line| line.contains("list-type=2")).count();
        println!("{count} snapshots: {} requests, {pages} of them pages", requests.len());
        assert!((count..2 * count + pages + 20).contains(&requests.len()));
        assert!(pages <= count * 3 / 1000 + 4);
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_settings_whose_backup_test_has_failed_are_in_force_and_need_consent_to_revert() {
    skip_unless_may_break!("scheduled backups");
    let mut server = server();
    let old = scheduled_file("", &bucket(&server), "keep = 2");
    let place = Place::new("tested", &old);
    let (private, public) = private_key();
    begin(&place, &private);
    place.apply(&[]);

    server.restart_with("another secret");
    place.write(&format!("{old}\nencrypt_to = ['{public}']\n[auth]\nenabled = true\n"));
    place.tool("apply", &["--auto-approve", "--allow-downtime"]).expect(5);
    place.write(&old);
    let refused = place.tool("apply", &["--auto-approve", "--allow-downtime"]).expect(3);
    says(&refused, &["Safeguard/auth", "Safeguard/backup-encryption"]);
}
