//! Tests that `status` notices backups that have been deleted from the bucket.

use std::{fs, path::Path};

use super::scheduled::job;
use crate::harness::{
    kubernetes::{Place, skip_unless_may_break, wait_until},
    load::Load,
    s3::{IMAGE, place_with_keys, server, with_keys},
};

/// Whether `status`, with credentials for the bucket, sees a snapshot and vouches for the change log.
fn seen(place: &Place) -> (bool, bool) {
    let status = with_keys(place, "status", &["--json"]).json();
    assert_eq!(status["stored_backups"]["checked"], true, "{status}");
    (status["stored_backups"]["newest_snapshot"].is_string(), status["continuous_backup"] == true)
}

fn needs_attention(place: &Place) -> bool {
    let status = with_keys(place, "status", &["--detailed-exitcode"]);
    println!("{}", status.stdout);
    status.code == 2
}

fn delete_snapshots(bucket: &Path) {
    let paths = fs::read_dir(bucket).expect("a bucket").flatten().map(|entry| entry.path());
    for snapshot in paths.filter(|path| path.extension().is_some_and(|end| end == "db")) {
        fs::remove_file(snapshot).expect("our own file");
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_does_not_vouch_for_deleted_snapshots_or_a_deleted_bucket() {
    skip_unless_may_break!("a bucket");
    let server = server();
    let file = format!(
        "[cluster]\nmembers = 1\n[backup]\nbucket = 's3://backups'\nendpoint = 'http://{}'\nimage = '{IMAGE}'\n\
         secret = 'bucket'\nschedule = '@yearly'\ncontinuous = '1h'\n",
        server.address
    );
    let place = place_with_keys("missing", &file);
    place.apply(&[]);
    assert!(job(&place, "first").0);
    // A cluster without any write has a change log too.
    wait_until("the streamer is up to date", 120, || place.status()["continuous_backup"] == true);
    assert_eq!(seen(&place), (true, true));
    assert!(!needs_attention(&place));

    let mut load = Load::start(&place);
    let bucket = server.dir.path().join("backups");
    delete_snapshots(&bucket);
    assert_eq!(seen(&place), (false, false));
    assert!(needs_attention(&place));
    assert_eq!(place.status()["stored_backups"]["checked"], false, "this has no credentials");

    fs::rename(&bucket, server.dir.path().join("deleted")).expect("our own folder");
    assert_eq!(seen(&place), (false, false));
    assert!(needs_attention(&place));
    load.stop();
}
