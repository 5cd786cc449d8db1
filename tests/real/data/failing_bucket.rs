//! Tests that a bucket which fails keeps no member down.

use crate::harness::{
    kubernetes::{Place, skip_unless_may_break},
    s3::{IMAGE, SECRET, Server, place_with_keys, server, store_keys},
    snapshots::{ALLOWED, has, lose_volumes, saved},
};

/// A stack whose bucket only its pods can use.
fn applied(name: &str, members: usize, server: &Server) -> Place {
    let file = format!(
        "[cluster]\nmembers = {members}\n[backup]\nbucket = 's3://backups'\nendpoint = 'http://{}'\n\
         image = '{IMAGE}'\nsecret = 'bucket'\n",
        server.address
    );
    let mut place = place_with_keys(name, &file);
    place.variables.extend([("AWS_ACCESS_KEY_ID", "test".into()), ("AWS_SECRET_ACCESS_KEY", "wrong".into())]);
    place.apply(&[]);
    place
}

/// Applies as a pipeline does, and returns whether a snapshot has stayed on this machine.
fn apply_strictly(place: &Place, flags: &[&str]) -> bool {
    let applied = place.apply(&[flags, &ALLOWED, &["--strict-snapshot", "--json"]].concat());
    applied.stdout.contains("apply::snapshot_not_in_bucket")
}

fn snapshot_count(server: &Server) -> usize {
    let files = std::fs::read_dir(server.dir.path().join("backups")).expect("a bucket").flatten();
    files.filter(|file| file.path().extension().is_some_and(|end| end == "db")).count()
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_recovery_needs_no_bucket_and_uploads_its_snapshot_once_the_members_are_back() {
    skip_unless_may_break!("a bucket");
    let server = server();
    let place = applied("recovered", 3, &server);
    place.put(&["key", "survives"]);
    for (secret, uploaded) in [("wrong", 0), (SECRET, 1)] {
        store_keys(&place, secret);
        lose_volumes(&place, &[1, 2]);
        assert_eq!(apply_strictly(&place, &["--recover"]), uploaded == 0);
        assert_eq!((has(&place, "key").as_str(), snapshot_count(&server)), ("survives", uploaded));
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_undo_raises_the_revision_while_the_bucket_is_down() {
    skip_unless_may_break!("a bucket");
    let server = server();
    let place = applied("undone", 1, &server);
    saved(&place);
    place.put(&["key", "newer"]);
    place.apply(&[&["--restore", "latest"], &ALLOWED[..]].concat());
    let restored_revision = place.put(&["other", "key"]);
    drop(server);
    assert!(apply_strictly(&place, &["--restore", "previous", "--skip-snapshot"]));
    assert_eq!(has(&place, "key"), "newer");
    assert!(place.put(&["other", "key"]) > restored_revision);
}
