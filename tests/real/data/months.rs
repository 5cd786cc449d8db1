//! Tests enabling compression and daily retention for a bucket that already holds snapshots.

use std::fs;

use serde_json::json;

use super::scheduled::job;
use crate::harness::{
    kubernetes::{Place, skip_unless_may_break},
    s3::{IMAGE, Server, place_with_keys, server, with_keys},
    snapshots::{ALLOWED, has},
};

pub fn file(server: &Server, image: &str, keys: &str) -> String {
    format!(
        "[cluster]\nmembers = 1\n[backup]\nbucket = 's3://backups'\nendpoint = 'http://{}'\nsecret = 'bucket'\n\
         image = '{image}'\nschedule = '0 0 29 2 *'\nkeep = 1\n{keys}",
        server.address
    )
}

/// Creates a stack with one uncompressed, proven snapshot, in which `key` is `old`, and renames that to an earlier day.
pub fn with_an_old_snapshot(name: &str, server: &Server) -> Place {
    let place = place_with_keys(name, &file(server, IMAGE, ""));
    place.apply(&[]);
    place.put(&["key", "old"]);
    with_keys(&place, "backup", &[]).expect(0);
    let files = Vec::from_iter(fs::read_dir(server.dir.path().join("backups")).expect("a bucket").flatten());
    for file in files {
        let name = file.file_name().to_string_lossy().into_owned();
        if let Some(end) = name.find("Z.") {
            let date = &name[end - "20200101T030000".len()..][..8];
            let renamed = file.path().with_file_name(name.replace(&format!("-{date}T"), "-20200101T"));
            fs::rename(file.path(), renamed).expect("a file of ours");
        }
    }
    place
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_daily_retention_keeps_an_old_snapshot_restorable_after_compression_is_enabled() {
    skip_unless_may_break!("scheduled backups");
    let server = server();
    let place = with_an_old_snapshot("months", &server);
    let member = place.uid("pod", "months-0");
    place.write(&file(&server, IMAGE, "keep_daily = 2\ncompress = true"));
    place.apply(&[]);
    assert_eq!(place.uid("pod", "months-0"), member);
    for name in ["first", "second"] {
        place.put(&["key", name]);
        let (succeeded, log) = job(&place, name);
        assert!(succeeded, "{log}");
    }
    let listed = with_keys(&place, "backups", &["--json"]).expect(0).json();
    let reasons = Vec::from_iter(listed.as_array().expect("a list").iter().map(|row| &row["kept_for"]));
    assert_eq!(json!(reasons), json!([["keep", "keep_daily"], ["keep_daily"]]));
    let [new, old] = [0, 1].map(|index| listed[index]["path"].as_str().expect("an address"));
    assert!(new.ends_with(".db.zst") && old.ends_with(".db"), "{listed}");

    with_keys(&place, "drill", &[new]).expect(0);
    for (flags, value) in
        [(&["--restore", old][..], "old"), (&["--restore", new, "--prefix", "key", "--overwrite"], "second")]
    {
        with_keys(&place, "apply", &[flags, &["--auto-approve"], &ALLOWED].concat()).expect(0);
        assert_eq!(has(&place, "key"), value);
    }
}
