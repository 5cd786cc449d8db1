//! Tests restores when several clusters of one stack stream their changes to the same bucket.

use std::{fs, process::Command};

use crate::{
    rig::{Member, Rig, eventually, succeeds, versions},
    streaming::{points, value},
};

/// Waits until two timelines can restore these revisions. `@end` then offers the data of each member.
fn are_offered(rig: &Rig, members: [&Member; 2], revisions: [i64; 2]) {
    let is_stored = |revision: i64| {
        rig.backups(&["--timelines"])
            .iter()
            .any(|one| one["to"]["revision"] == revision && one["end"].is_string())
    };
    eventually(|| rig.log(), || revisions.into_iter().all(is_stored));
    let refused = rig.planned("@end").expect_err("neither has every write");
    let offered: Vec<_> =
        points(&refused)[1..].iter().map(|point| value(&rig.restore(point), "key")).collect();
    assert!(
        offered.len() == 2 && members.iter().all(|one| offered.contains(&value(one, "key"))),
        "{refused}"
    );
}

#[tokio::test]
#[ignore = "needs etcd and an S3 server: make test-all"]
async fn restored_cluster_becomes_a_restore_candidate_only_after_its_first_write() {
    let rig = Rig::new(&versions()[1], 1).await;
    let (production, streamer) = (&rig.members[0], rig.streamer("production"));
    rig.has_stored(1, production.write(&["put", "key", "old"]));
    let copy = [rig.copy()];
    rig.has_stored(1, production.write(&["put", "key", "new"]));
    let _of_copy = rig.streamer_of("copy", &copy, &rig.server.url());
    rig.has_stored(2, 2);
    assert_eq!(value(&rig.restore("@end"), "key"), value(production, "key"));
    // A new streamer finds its own timeline, although the other one is newer.
    drop(streamer);
    let _streamer = rig.streamer("again");
    are_offered(
        &rig,
        [production, &copy[0]],
        [production.write(&["put", "key", "newer"]), copy[0].write(&["put", "key", "drill"])],
    );
    assert_eq!(rig.backups(&["--timelines"]).len(), 2);
}

#[tokio::test]
#[ignore = "needs etcd and an S3 server: make soak"]
async fn soak_idle_cluster_and_its_clone_get_separate_timelines_after_a_write() {
    let rig = Rig::new(&versions()[1], 1).await;
    let (production, _streamer) = (&rig.members[0], rig.streamer("production"));
    rig.has_stored(1, production.write(&["put", "key", "old"]));
    let copy = [rig.copy()];
    let _of_copy = rig.streamer_of("copy", &copy, &rig.server.url());
    eventually(|| rig.log(), || rig.log().contains(&format!("Watching {}", copy[0].url)));
    let drill = copy[0].write(&["put", "key", "drill"]);
    eventually(|| rig.log(), || rig.log().contains("begins, because another cluster with this ID"));
    production.write(&["put", "key", "new"]);
    are_offered(&rig, [production, &copy[0]], [production.write(&["put", "key", "newer"]), drill]);
}

/// An empty cluster replaced a lost one, was lost too, and a person chose the first.
#[tokio::test]
#[ignore = "needs etcd and an S3 server: make test-all"]
async fn change_log_in_format_1_1_can_still_be_listed_and_restored() {
    let rig = Rig::new(&versions()[1], 1).await;
    succeeds(Command::new("cp").args(["-r", "tests/fixtures/log/1.1/."]).arg(rig.path("data/backups")));
    let (file, own) = (rig.path("stack.toml"), fs::read_to_string(rig.path("stack.toml")).unwrap());
    fs::write(&file, own.replace("etcd-quickstart", "shop").replace("quickstart", "orders")).unwrap();
    let (all, newest) = (rig.backups(&["--timelines"]), rig.backups(&[]).remove(0));
    fs::write(&file, own).unwrap();
    assert!(all.len() == 3 && all[0]["end"] == "@end", "{all:#?}");
    for (one, written) in all.iter().zip(["later", "other", "precious"]) {
        assert!(one["origin"] == "first" && one["abandoned"] == (written != "later"), "{one}");
        let base = if one["end"] == "@end" { newest["path"].as_str().unwrap() } else { "" };
        rig.members[0].write(&["put", "key", written]);
        let restored = rig.restore(&format!("{base}{}", one["end"].as_str().unwrap()));
        assert_eq!(value(&restored, "key"), value(&rig.members[0], "key"));
    }
}
