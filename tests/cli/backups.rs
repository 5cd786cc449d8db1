//! `backups` on a copy of a bucket, in which a real stack has stored two snapshots and a change log, with install marks
//! in format 1.

use std::{fs, process::Command};

use serde_json::{Value, json};

use crate::{err, one_line, out};

const OLDER: &str = "shop_orders-2c02ec55685d7c95-1-20270103T143844Z";
const PROVEN: &str = "shop_orders-2c02ec55685d7c95-2-20270103T143901Z";

#[test]
fn snapshot_in_a_directory_is_deleted_with_its_mark_unless_it_is_needed() {
    let dir = tempfile::tempdir().unwrap();
    let copy = dir.path().join("copy");
    assert!(Command::new("cp").args(["-r", "tests/fixtures/marks/1"]).arg(&copy).status().unwrap().success());
    fs::write(dir.path().join("stack.toml"), "[stack]\nname = 'orders'\nnamespace = 'shop'\n").unwrap();
    let backups = |flags: &[&str]| {
        let mut tool = Command::new(env!("CARGO_BIN_EXE_etcdctl-stack"));
        tool.args(["backups", "--snapshot-dir", "copy"]).args(flags);
        tool.env_clear().env("HOME", dir.path()).current_dir(dir.path()).output().unwrap()
    };
    let rows: Vec<Value> = serde_json::from_str(&out(&backups(&["--json"]))).unwrap();
    let installs = Vec::from_iter(rows.iter().map(|row| row["install"].clone()));
    assert_eq!(installs, vec![json!("f37f5173-0b7e-4954-a31c-f744ba5c509b"); 2]);

    for (name, code, words) in [
        (PROVEN, 3, "it is the newest proven snapshot"),
        (OLDER, 3, "the change log in this directory may need it"),
        (&format!("elsewhere/{OLDER}.db"), 1, "there is no snapshot"),
    ] {
        let refused = backups(&["--auto-approve", "--delete", name]);
        assert!(
            refused.status.code() == Some(code) && one_line(&err(&refused)).contains(words),
            "{refused:?}"
        );
    }
    fs::remove_dir_all(copy.join("shop_orders.changes")).unwrap();
    assert_eq!(backups(&["--delete", OLDER]).status.code(), Some(1));
    assert_eq!(backups(&["--auto-approve", "--delete", OLDER, "--delete", PROVEN]).status.code(), Some(3));
    assert_eq!(fs::read_dir(&copy).unwrap().count(), 5);

    let other_form = copy.join(format!("{OLDER}.db.zst"));
    fs::write(&other_form, "half").unwrap();
    assert_eq!(backups(&["--auto-approve", "--delete", &format!("{OLDER}.db.zst")]).status.code(), Some(1));
    fs::remove_file(other_form).unwrap();

    assert!(backups(&["--auto-approve", "--delete", &format!("copy/{OLDER}.db")]).status.success());
    let left = fs::read_dir(&copy).unwrap().map(|file| file.unwrap().file_name().into_string().unwrap());
    assert_eq!(Vec::from_iter(left.map(|name| name.starts_with(PROVEN))), [true; 3]);
}
