//! Tests compressed snapshots on a real S3 server, including restoring them with `age`, `zstd` and
//! `etcdutl`.

use std::{fs, path::PathBuf, process::Command};

use sha2::{Digest as _, Sha256};

use crate::{
    SECRET, below, bucket,
    rig::{Rig, succeeds, versions},
    server,
};

/// Lets a streamer store a compressed snapshot, and checks a restore to a later point. Returns the snapshot's
/// address, its file on the server, and its revision.
async fn stream_and_restore(rig: &mut Rig) -> (String, PathBuf, i64) {
    rig.compresses = true;
    let member = &rig.members[0];
    let first = member.write(&["put", "in-the-snapshot", "1"]);
    let _streamer = rig.streamer("spool");
    rig.has_stored(1, first);
    let last = member.write(&["put", "in-the-log", "2"]);
    rig.has_stored(1, last);
    let restored =
        if rig.keys.is_some() { rig.restore_encrypted_log(last).await } else { rig.restore("@end") };
    assert_eq!(restored.state(last).1, member.state(last).1);
    let address = rig.backups(&[])[0]["path"].as_str().expect("an address").to_owned();
    let file = rig.path(&address.replace("s3://", "data/"));
    (address, file, first)
}

#[tokio::test]
#[ignore = "needs etcd and an S3 server: make test-all"]
async fn stored_snapshot_can_be_restored_with_age_zstd_and_etcdutl() {
    let mut rig = Rig::new(&versions()[1], 1).await;
    let key = rig.path("key");
    succeeds(Command::new("age-keygen").arg("-o").arg(&key));
    let public = succeeds(Command::new("age-keygen").arg("-y").arg(&key)).trim().to_owned();
    rig.keys = Some((fs::read_to_string(&key).expect("a key"), public));
    let (address, file, revision) = stream_and_restore(&mut rig).await;
    assert!(address.ends_with(".db.zst.age"), "{address}");
    let script = "age -d -i key \"$0\" | zstd -d -o plain.db";
    succeeds(Command::new("sh").args(["-c", script]).arg(file).current_dir(rig.path("")));
    assert_eq!(rig.restored(&rig.path("plain.db")).state(revision), rig.members[0].state(revision));
}

#[tokio::test]
#[ignore = "needs etcd and an S3 server: make test-all"]
async fn a_truncated_snapshot_is_refused_without_being_downloaded() {
    let mut rig = Rig::new(&versions()[1], 1).await;
    let (address, file, _) = stream_and_restore(&mut rig).await;
    let whole = fs::read(&file).expect("the object");
    fs::write(&file, &whole[..whole.len() / 2]).expect("room for it");
    let described = bucket(rig.server.port, SECRET).describe(&address.parse().expect("an address")).await;
    assert!(described.expect_err("it is truncated").to_string().contains("truncated"));
    let refused = rig.planned(&address).expect_err("it is truncated");
    assert!(refused.contains("damaged"), "{refused}");
}

#[tokio::test]
#[ignore = "needs an S3 server: make test-all"]
async fn large_snapshots_round_trip_whether_or_not_they_compress() {
    let server = server().await;
    let bucket = bucket(server.port, SECRET);
    let random: Vec<u8> = (0..9_u32 << 15).flat_map(|number| Sha256::digest(number.to_le_bytes())).collect();
    for (mut bytes, shrinks) in [(vec![0; random.len()], true), (random, false)] {
        let home = tempfile::tempdir().expect("a folder");
        let file = home.path().join("original.db");
        bytes.extend(Sha256::digest(&bytes));
        fs::write(&file, &bytes).expect("room for it");
        let address = below().below(&format!("{shrinks}.db.zst"));
        bucket.put(&file, &address).await.expect("it is stored");
        assert_eq!(bucket.size(&address).await.expect("its size") < Some(8 << 20), shrinks);
        assert_eq!(bucket.describe(&address).await.expect("its description").bytes, bytes.len() as u64);
        let copy = bucket.fetch(&address, home.path()).await.expect("it is read");
        assert!(fs::read(copy).expect("the copy") == bytes, "other bytes came back");
    }
}
