//! Tests replaying change logs written by a real streamer, both intact and corrupted. The format 1
//! fixture must be kept permanently.

use std::{
    assert_matches, fs,
    io::{Read as _, Write as _},
    path::{Path, PathBuf},
};

use flate2::{Compression, read::GzDecoder, write::GzEncoder};
use proptest::{
    prelude::Rng as _,
    test_runner::{RngAlgorithm, TestRng},
};

use crate::{
    backup::{
        log::{
            Error, build,
            names::{SegmentName, TimelineName},
            segment::Segment,
        },
        snapshot,
    },
    value::member::Id,
};

/// The fixture's last revision. `HASHES` holds etcd's `HashKV` results for it, before and after a full compaction.
const LAST: i64 = 11;
const HASHES: (u32, u32) = (4_164_618_879, 4_078_303_768);

fn files(dir: &Path) -> Vec<PathBuf> {
    let mut all: Vec<PathBuf> = fs::read_dir(dir).expect("a folder").flatten().map(|it| it.path()).collect();
    all.sort();
    all
}

fn name(path: &Path) -> &str {
    path.file_name().and_then(|name| name.to_str()).expect("a plain name")
}

struct Stored {
    base: PathBuf,
    cluster: Id,
    segments: Vec<(SegmentName, Vec<u8>)>,
}

impl Stored {
    fn new() -> Self {
        Stored::at(Path::new("tests/fixtures/log/1"))
    }

    fn at(dir: &Path) -> Self {
        let [base, log] = files(dir).try_into().expect("a snapshot and its log");
        let timeline = files(&log).remove(0);
        let read = |path: PathBuf| {
            (SegmentName::parse(name(&path)).expect("a segment"), fs::read(&path).expect("a file"))
        };
        // Since format 1.1, notes are stored next to the hourly folders.
        let hours = files(&timeline).into_iter().filter(|path| path.is_dir());
        let segments = hours.flat_map(|hour| files(&hour)).map(read).collect();
        Stored {
            base,
            cluster: TimelineName::parse(name(&timeline)).expect("a timeline").cluster_id,
            segments,
        }
    }

    /// Returns a callback that yields every segment, then `None`, and then starts again.
    fn segment_reader(&self) -> impl FnMut() -> Option<Result<Segment, Error>> {
        let mut all = self.segments.iter().map(Some).chain([None]).cycle();
        move || {
            all.next()?
                .map(|(name, packed)| Segment::decode(packed, self.cluster, name).map_err(Error::Segment))
        }
    }

    fn hash(&self, compacted: i64) -> Result<u32, Error> {
        build::hash(&self.base, &mut self.segment_reader(), LAST, compacted).map(|hash| hash.hash)
    }
}

/// Flips a bit, cuts the end off, or overwrites a few bytes.
fn damaged(bytes: &[u8], random: &mut TestRng) -> Vec<u8> {
    let mut bytes = bytes.to_vec();
    let at = random.next_u32() as usize % bytes.len();
    match random.next_u32() % 4 {
        0 => bytes.truncate(at),
        1 => bytes[at..].iter_mut().take(8).for_each(|byte| *byte = 0xff),
        _ => bytes[at] ^= 1 << (random.next_u32() % 8),
    }
    bytes
}

fn seeded_rng() -> TestRng {
    TestRng::from_seed(RngAlgorithm::ChaCha, &[7; 32])
}

#[test]
fn replaying_a_format_1_change_log_reproduces_the_etcd_hash() {
    let stored = Stored::new();
    let dir = tempfile::tempdir().expect("a folder");
    assert_eq!((stored.hash(-1).expect("a hash"), stored.hash(LAST).expect("a hash")), HASHES);
    let built = dir.path().join("built.db");
    build::snapshot(&stored.base, &mut stored.segment_reader(), LAST, &built).expect("it is built");
    snapshot::sha256(&built).expect("a whole snapshot");
    assert_eq!(build::hash(&built, &mut || None, LAST, LAST).expect("a hash").hash, HASHES.1);
}

#[test]
fn replaying_the_change_log_of_each_release_reproduces_the_etcd_hash() {
    let mut releases = files(Path::new("tests/releases"));
    releases.retain(|release| release.join("log").exists());
    assert!(!releases.is_empty());
    for release in releases {
        let said = fs::read(release.join("log.json")).expect("what etcd said");
        let said: serde_json::Value = serde_json::from_slice(&said).expect("JSON");
        let [revision, compacted, hash] =
            ["revision", "compact_revision", "hash"].map(|field| said[field].as_i64().expect("a number"));
        let stored = Stored::at(&release.join("log"));
        let built =
            build::hash(&stored.base, &mut stored.segment_reader(), revision, compacted).expect("a hash");
        assert_eq!(i64::from(built.hash), hash, "{release:?}");
    }
}

#[test]
fn corrupted_or_misnamed_log_segment_is_rejected() {
    let Stored { cluster, segments, .. } = Stored::new();
    let mut random = seeded_rng();
    for (name, packed) in &segments {
        let whole = Segment::decode(packed, cluster, name).expect("a segment");
        let mut records = Vec::new();
        GzDecoder::new(&packed[..]).read_to_end(&mut records).expect("gzip");
        for _ in 0..500 {
            // Some damage is harmless, such as a change to the timestamp in the gzip header.
            assert!(
                !Segment::decode(&damaged(packed, &mut random), cluster, name)
                    .is_ok_and(|read| read != whole)
            );
            // With a valid gzip checksum, decoding can miss a changed value. Only a comparison with etcd's hash finds
            // it.
            let mut again = GzEncoder::new(Vec::new(), Compression::none());
            let changed = damaged(&records, &mut random);
            again.write_all(&changed).expect("memory");
            let read = Segment::decode(&again.finish().expect("memory"), cluster, name);
            assert!(read.is_err() || changed.len() == records.len());
        }
        let later = SegmentName::new(name.first + 1, name.last + 1, name.closed);
        assert!(
            Segment::decode(packed, cluster, &later).is_err()
                && Segment::decode(packed, Id(1), name).is_err()
        );
    }
}

#[test]
fn missing_or_damaged_segment_error_names_the_last_restorable_revision() {
    for at in 1..Stored::new().segments.len() {
        let mut stored = Stored::new();
        let reaches = format!("`@{}`", stored.segments[at].0.first - 1);
        stored.segments[at].1.pop();
        assert!(stored.hash(LAST).expect_err("it is damaged").to_string().ends_with(&reaches));
        stored.segments.remove(at);
        assert!(stored.hash(LAST).expect_err("it is missing").to_string().ends_with(&reaches));
    }
}

#[test]
fn damaged_snapshot_fails_its_checksum_and_never_causes_a_panic() {
    let mut stored = Stored::new();
    let dir = tempfile::tempdir().expect("a folder");
    let mut random = seeded_rng();
    let whole = fs::read(&stored.base).expect("a snapshot");
    // Pages are mostly empty, so start the damage at a non-zero byte.
    let used: Vec<usize> = (0..whole.len()).filter(|at| whole[*at] != 0).collect();
    stored.base = dir.path().join("base.db");
    for round in 0..1500 {
        let mut bytes = whole.clone();
        let from = used[random.next_u32() as usize % used.len()];
        let piece = from..whole.len().min(from + 8);
        bytes.splice(piece.clone(), damaged(&whole[piece], &mut random));
        fs::write(&stored.base, &bytes).expect("room for it");
        assert_eq!(snapshot::sha256(&stored.base).is_ok(), bytes == whole);
        // Use the damaged file anyway, as if its SHA-256 had been updated to match.
        let _either = stored.hash(LAST);
        if round % 10 == 0 {
            let _either = build::snapshot(
                &stored.base,
                &mut stored.segment_reader(),
                LAST,
                &dir.path().join(round.to_string()),
            );
        }
    }
}

#[test]
fn change_log_is_not_replayed_onto_a_snapshot_from_another_history() {
    let mut stored = Stored::new();
    let dir = tempfile::tempdir().expect("a folder");
    let mut bytes = fs::read(&stored.base).expect("a snapshot");
    while let Some(at) = bytes.windows(8).position(|found| found == b"the last") {
        bytes[at] = b'T';
    }
    stored.base = dir.path().join("base.db");
    fs::write(&stored.base, bytes).expect("room for it");
    assert_matches!(stored.hash(LAST), Err(Error::OtherHistory(_)));
}
