//! Tests the streamer with real etcd members and a real S3 server. Snapshots built from the change log
//! are restored into etcd and compared with the original cluster.

use std::{fs, path::Path, process::Command, thread, time::Duration};

use proptest::{
    prelude::Rng as _,
    test_runner::{RngAlgorithm, TestRng},
};
use serde_json::Value;

use crate::rig::{Member, Rig, eventually, signal, succeeds, versions};

/// One random change. A lease may end at any time, so only a fresh one gets keys.
fn change(member: &Member, random: &mut TestRng) {
    let mut below = |limit: u32| random.next_u32() % limit;
    let (key, other) = (format!("/{}/{}", below(3), below(6)), format!("/other/{}", below(6)));
    // Some take several pages of the database.
    let value = below(1000).to_string().repeat([1, 1, 40, 5000][below(4) as usize]);
    match below(12) {
        0 | 1 => drop(member.ask(&["del", &key])),
        2 => drop(member.ask(&["del", "--prefix", &key[..3]])),
        3 | 4 => member.transact(&format!("put {key} {value}\ndel {other}\nput {key}/x 1")),
        5 => member.transact(&format!("del --prefix {}\nput {other} 2", &key[..3])),
        6 | 7 => {
            let lease = member.ask(&["lease", "grant", ["10", "900"][below(2) as usize]])["ID"].as_i64();
            let lease = format!("{:x}", lease.expect("an ID"));
            member.transact(&format!("put --lease={lease} {key} {value}\nput --lease={lease} {other} 3"));
            if below(3) == 0 {
                member.ask(&["lease", "revoke", &lease]);
            }
        }
        _ => drop(member.ask(&["put", &key, &value])),
    }
}

async fn random_history(programs: &Path, seed: u8, rounds: usize) {
    let (mut rig, mut random) =
        (Rig::new(programs, 1).await, TestRng::from_seed(RngAlgorithm::ChaCha, &[seed; 32]));
    let member = &rig.members[0];
    (0..10).for_each(|_| change(member, &mut random));
    let mut streamers = vec![rig.streamer("0")];
    let (mut compacted, mut points) = (member.write(&["put", "first", "1"]), Vec::new());
    rig.has_stored(1, compacted);
    for round in 1..=rounds {
        // Two of them store the same revisions, and the older one is killed.
        streamers.push(rig.streamer(&round.to_string()));
        let member = &rig.members[0];
        (0..30).for_each(|_| change(member, &mut random));
        streamers.remove(0);
        let last = member.write(&["put", "last", "1"]);
        rig.has_stored(1, last);
        compacted += 1 + i64::from(random.next_u32()) % (last - compacted);
        points.push((compacted, rig.members[0].compact(compacted)));
    }
    for (revision, state) in points {
        let copy = rig.restore(&format!("@{revision}"));
        assert!(copy.state(revision) == state, "seed {seed}, revision {revision} on {programs:?}");
    }
}

#[tokio::test]
#[ignore = "needs etcd and an S3 server: make test-all"]
async fn snapshot_built_for_any_revision_has_the_same_keys_and_hash_as_etcd() {
    for (seed, programs) in (1..).zip(versions()) {
        random_history(&programs, seed, 4).await;
    }
}

#[tokio::test]
#[ignore = "needs etcd and an S3 server: make soak"]
async fn soak_snapshots_built_from_long_histories_match_etcd() {
    for (seed, programs) in (10..16).zip(versions().iter().cycle()) {
        random_history(programs, seed, 15).await;
    }
}

pub fn value(member: &Member, key: &str) -> Value {
    member.ask(&["get", key])["kvs"][0]["value"].clone()
}

/// What is in backquotes and has an `@`.
pub fn points(text: &str) -> Vec<&str> {
    text.split('`').skip(1).step_by(2).filter(|part| part.contains('@')).collect()
}

#[tokio::test]
#[ignore = "needs etcd and an S3 server: make test-all"]
async fn segments_and_lease_ttls_survive_a_bucket_outage_and_a_streamer_crash() {
    let mut rig = Rig::new(&versions()[0], 1).await;
    let (member, streamer) = (&rig.members[0], rig.streamer("spool"));
    rig.has_stored(1, 1);
    signal(&rig.server.process.0, "-STOP");
    let lease = format!("{:x}", member.ask(&["lease", "grant", "900"])["ID"].as_i64().expect("an ID"));
    member.write(&["put", "leased", "1", "--lease", &lease]);
    let last = member.write(&["put", "key", "2"]);
    let is_closed =
        |file: fs::DirEntry| file.file_name().to_string_lossy().contains(&format!("-{last:019}-"));
    let waiting = || fs::read_dir(rig.path("spool/segments")).expect("a folder").flatten();
    eventually(|| rig.log(), || waiting().any(is_closed));
    // Now only the disk has them.
    let state = rig.members[0].compact(last);
    drop(streamer);
    signal(&rig.server.process.0, "-CONT");
    let _streamer = rig.streamer("spool");
    rig.has_stored(1, rig.members[0].write(&["put", "key", "3"]));
    let copy = rig.restore(&format!("@{last}"));
    assert_eq!(copy.state(last), state);
    assert_eq!(copy.ask(&["lease", "timetolive", &lease])["granted-ttl"], 900);
}

#[tokio::test]
#[ignore = "needs etcd and an S3 server: make test-all"]
async fn streamer_uploads_pending_changes_and_leases_on_sigterm() {
    let rig = Rig::new(&versions()[1], 1).await;
    let (member, streamer) = (&rig.members[0], rig.streamer("spool"));
    rig.has_stored(1, 1);
    let lease = format!("{:x}", member.ask(&["lease", "grant", "900"])["ID"].as_i64().expect("an ID"));
    let last = member.write(&["put", "leased", "1", "--lease", &lease]);
    let has_segment = || {
        rig.path("spool/segments/open").exists() || rig.backups(&["--timelines"])[0]["to"]["revision"] == last
    };
    eventually(|| rig.log(), has_segment);
    signal(&streamer.0, "-TERM");
    rig.has_stored(1, last);
    assert_eq!(rig.restore("@end").ask(&["lease", "timetolive", &lease])["granted-ttl"], 900);
}

#[tokio::test]
#[ignore = "needs etcd and an S3 server: make test-all"]
async fn streamer_fails_over_from_a_frozen_member_without_a_gap() {
    let rig = Rig::new(&versions()[1], 3).await;
    let _streamer = rig.streamer("spool");
    rig.has_stored(1, 1);
    let log = rig.log();
    let is_watched =
        |member: &&Member| log.rsplit("Watching ").next().is_some_and(|it| it.starts_with(&member.url));
    let (watched, others): (Vec<_>, Vec<_>) = rig.members.iter().partition(is_watched);
    watched[0].signal("-STOP");
    others[0].serves();
    rig.has_stored(1, others[0].write(&["put", "key", "1"]));
}

#[tokio::test]
#[ignore = "needs etcd and an S3 server: make test-all"]
async fn streamer_starts_a_new_timeline_when_missed_revisions_were_compacted() {
    let mut rig = Rig::new(&versions()[2], 1).await;
    let (member, streamer) = (&rig.members[0], rig.streamer("spool"));
    let before = member.write(&["put", "key", "before"]);
    rig.has_stored(1, before);
    drop(streamer);
    let [lost, kept, after] = ["lost", "kept", "after"].map(|value| member.write(&["put", "key", value]));
    let state = rig.members[0].compact(kept);
    let _streamer = rig.streamer("spool");
    rig.has_stored(2, after);
    let refused = rig.planned(&format!("@{lost}")).expect_err("nobody has it");
    assert_eq!(points(&refused), [format!("@{before}"), format!("@{after}")], "{refused}");
    assert_eq!(rig.backups(&["--timelines"])[0]["origin"], "gap");
    let file = rig.path("continuous.toml");
    let more = "image = 'tool:1'\nsecret = 'keys'\nschedule = '@daily'\ncontinuous = '1h'\n";
    fs::write(&file, fs::read_to_string(rig.path("stack.toml")).expect("a file") + more)
        .expect("room for it");
    let changes = succeeds(rig.tool().args(["changes", "--json", "--kubeconfig=/dev/null"]).arg(file));
    assert_eq!(
        serde_json::from_str::<Value>(&changes).expect("JSON")["gap"],
        serde_json::json!([lost, after])
    );
    let snapshot = rig.backups(&[])[0]["path"].as_str().expect("an address").to_owned();
    assert_eq!(rig.restore(&format!("{snapshot}@{kept}")).state(kept), state);
    assert_eq!(value(&rig.restore("@end"), "key"), value(&rig.members[0], "key"));
}

#[tokio::test]
#[ignore = "needs etcd and an S3 server: make test-all"]
async fn lost_cluster_stays_restorable_after_an_empty_cluster_reuses_its_id() {
    let mut rig = Rig::new(&versions()[1], 1).await;
    let streamer = rig.streamer("spool");
    rig.has_stored(1, 1);
    rig.has_stored(1, rig.members[0].write(&["put", "key", "precious"]));
    let precious = value(&rig.members[0], "key");
    drop(streamer);
    rig.members[0].stop();
    fs::remove_dir_all(&rig.members[0].data).expect("our own folder");
    rig.members[0].start();
    rig.members[0].serves();
    // It uses the same revision again.
    let last = rig.members[0].write(&["put", "key", "other"]);
    thread::sleep(Duration::from_secs(1));
    let _streamer = rig.streamer("spool");
    rig.has_stored(2, last);
    let refused = rig.planned("@end").expect_err("two timelines have an end");
    let values: Vec<Value> =
        points(&refused)[1..].iter().map(|point| value(&rig.restore(point), "key")).collect();
    assert_eq!(values, [value(&rig.members[0], "key"), precious], "{refused}");
}

#[tokio::test]
#[ignore = "needs etcd and an S3 server: make soak"]
async fn soak_streamer_starts_a_new_timeline_after_a_huge_backlog_or_revision() {
    let rig = Rig::new(&versions()[1], 1).await;
    let (member, streamer) = (&rig.members[0], rig.streamer("spool"));
    let fill = |flags: &[&str]| {
        let mut fill = Command::new(std::env::var("FILL_BIN").expect("FILL_BIN must be set"));
        succeeds(fill.args(["-endpoint", &member.url, "-size", "1"]).args(flags));
        member.write(&["put", "key", "1"])
    };
    rig.has_stored(1, 1);
    drop(streamer);
    let (last, _streamer) = (fill(&["-keys", "50001"]), rig.streamer("spool"));
    rig.has_stored(2, last);
    rig.has_stored(2, fill(&["-keys", "700", "-prefix", &"long".repeat(25_000)]));
    rig.has_stored(3, member.write(&["del", "--prefix", "long"]));
    rig.has_stored(3, member.write(&["put", "key", "2"]));
    assert_eq!(value(&rig.restore("@end"), "key"), value(member, "key"));
}

#[tokio::test]
#[ignore = "needs etcd, age and an S3 server: make test-all"]
async fn backup_encryption_is_compatible_with_the_age_cli_in_both_directions() {
    let mut rig = Rig::new(&versions()[1], 1).await;
    let (key, plain, dir) = (rig.path("key"), rig.path("plain.db"), rig.path("data/backups"));
    succeeds(Command::new("age-keygen").arg("-o").arg(&key));
    let public = succeeds(Command::new("age-keygen").arg("-y").arg(&key)).trim().to_owned();
    rig.keys = Some((fs::read_to_string(&key).expect("a key"), public.clone()));
    let member = &rig.members[0];
    let first = member.write(&["put", "a-known-key", "a-known-value"]);
    let _streamer = rig.streamer("spool");
    rig.has_stored(1, first);
    let last = member.write(&["put", "in-the-log", "a-known-value"]);
    rig.has_stored(1, last);
    // Compression alone would hide a value from this search.
    let search = "for file in $(find . -type f); do cat $file; gunzip < $file 2> /dev/null; done | grep -ac a-known || true";
    assert_eq!(succeeds(Command::new("sh").args(["-c", search]).current_dir(&dir)), "0\n");

    let address = rig.backups(&[])[0]["path"].as_str().expect("an address").to_owned();
    let object = dir.join(address.trim_start_matches("s3://backups/"));
    succeeds(Command::new("age").arg("-d").arg("-i").arg(&key).arg("-o").arg(&plain).arg(&object));
    assert_eq!(rig.restored(&plain).state(first), member.state(first));
    succeeds(Command::new("age").args(["-r", &public, "-o"]).arg(&object).arg(&plain));
    assert_eq!(value(&rig.restore_encrypted_log(last).await, "in-the-log"), value(member, "a-known-key"));

    rig.keys = Some((succeeds(&mut Command::new("age-keygen")), public));
    let refused = rig.planned("@end").expect_err("another key");
    assert!(refused.contains("ESTACK_AGE_KEY") && !refused.contains("AGE-SECRET"), "{refused}");
}
