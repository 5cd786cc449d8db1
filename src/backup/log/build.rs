//! Replays the change log on a base snapshot, to produce a snapshot at another revision or just its hash.
//!
//! etcd stores changes by revision, so the base's changes followed by the log's are already in database order. We
//! compact them in two passes. The first finds the change that holds each key's value at the compaction revision. The
//! second keeps those changes, and every change from the compaction revision on.

use std::{
    collections::{BTreeSet, HashMap},
    path::Path,
};

use bytes::Bytes;
use crc_fast::CrcAlgorithm;
use prost::Message as _;
use sha2::{Digest as _, Sha256};

use super::{
    Error,
    segment::{Lease, Segment, fingerprint},
};
use crate::{
    backup::snapshot::{
        self,
        bolt::Writer,
        records::{self, COMPACTED, KEYS, Place, Records},
    },
    clients::etcd::Written,
    value::member::DataHash,
};

/// The TTL in seconds for a lease that is missing from both the base and the log. For example, a lease can expire
/// before the streamer looks it up.
const FALLBACK_LEASE_TTL: i64 = 60;

/// Yields the segments in order, then `None`, and then starts again for the second pass.
pub type Segments<'a> = &'a mut dyn FnMut() -> Option<Result<Segment, Error>>;

/// Writes a snapshot at revision `to`, compacted up to that revision. Returns the hash that `HashKV` would report.
pub fn snapshot(base: &Path, log: Segments<'_>, to: i64, path: &Path) -> Result<DataHash, Error> {
    let mut history = History { base: Records::open(base)?, log, to, leases: HashMap::new() };
    let mut others = history.base.read_other_buckets().ok_or(snapshot::Error::Unreadable)?;
    let write_error = |reason| Error::from(snapshot::Error::from_failed_write(path, reason));
    snapshot::write_atomically(path, |file| {
        let mut writer = Writer::new(file).map_err(write_error)?;
        let mut leased = BTreeSet::new();
        let hash = history.compact(to, |key, change| {
            leased.insert(change.record.lease);
            writer.add(key, change.stored()).map_err(write_error)
        })?;
        writer.end_bucket(KEYS).map_err(write_error)?;
        // A key whose lease is missing would never expire.
        for id in leased.into_iter().filter(|id| *id != 0) {
            let lease = Lease { id, seconds: history.leases.get(&id).copied().unwrap_or(FALLBACK_LEASE_TTL) };
            let leases = others.entry("lease".to_owned()).or_default();
            let key = id.to_be_bytes().to_vec();
            leases.entry(key.into()).or_insert_with(|| lease.encode_to_vec().into());
        }
        let compaction_entries = COMPACTED.map(|name| (Bytes::from(name), records::key((to, 0))));
        others.entry("meta".to_owned()).or_default().extend(compaction_entries);
        for (name, entries) in others {
            entries.into_iter().try_for_each(|(key, value)| writer.add(key, value)).map_err(write_error)?;
            writer.end_bucket(&name).map_err(write_error)?;
        }
        writer.finish().map(|()| hash).map_err(write_error)
    })
}

/// Computes the hash that `HashKV` would report for revision `to` on a member compacted up to `compacted`.
pub fn hash(base: &Path, log: Segments<'_>, to: i64, compacted: i64) -> Result<DataHash, Error> {
    let mut history = History { base: Records::open(base)?, log, to, leases: HashMap::new() };
    history.compact(compacted, |_, _| Ok(()))
}

/// The changes in the base and the log, up to revision `to`.
struct History<'a> {
    base: Records,
    log: Segments<'a>,
    to: i64,
    /// The granted TTL in seconds of each lease in the log, by lease ID.
    leases: HashMap<i64, i64>,
}

/// A key's value at the compaction revision, which the compaction keeps.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct SurvivingValue {
    place: Place,
    is_hashed: bool,
}

/// What the first pass knows about a key.
#[derive(Clone, Copy, Default)]
struct KeyState {
    /// The change that holds the key's value at the compaction revision. `None` if the key did not exist then.
    value: Option<Place>,
    /// Whether the key changes after the compaction revision.
    changes_later: bool,
    /// Whether the key exists at the last revision.
    exists: bool,
}

impl History<'_> {
    /// Simulates a compaction and returns the resulting hash. Calls `keep` with each surviving change and its
    /// database key.
    fn compact(
        &mut self,
        compacted: i64,
        mut keep: impl FnMut(Bytes, &Written) -> Result<(), Error>,
    ) -> Result<DataHash, Error> {
        if self.base.compacted > compacted.max(0) {
            return Err(Error::Compacted {
                wanted: compacted,
                oldest: self.base.compacted,
                base: String::new(),
            });
        }
        let mut keys: HashMap<[u8; 16], KeyState> = HashMap::new();
        self.for_each_change(|place, change| {
            let name = Sha256::digest(&change.record.key).first_chunk().copied().unwrap_or_default();
            let exists = !change.is_delete;
            if place.0 > compacted {
                let state = keys.entry(name).or_default();
                state.changes_later = true;
                state.exists = exists;
            } else if exists {
                keys.insert(name, KeyState { value: Some(place), changes_later: false, exists });
            } else {
                keys.remove(&name);
            }
            Ok(())
        })?;
        // etcd's hash only includes a value from before the compaction if the key has not changed since. The exception
        // is a database in which every key has been deleted.
        let is_empty = !keys.values().any(|state| state.exists);
        let old = keys.into_values().filter_map(|state| {
            Some(SurvivingValue { place: state.value?, is_hashed: is_empty || !state.changes_later })
        });
        let mut old: Vec<SurvivingValue> = old.collect();
        old.sort_unstable_by(|left, right| right.cmp(left));
        let mut hash = crc_fast::Digest::new(CrcAlgorithm::Crc32Iscsi);
        hash.update(KEYS.as_bytes());
        self.for_each_change(|place, change| {
            let is_hashed = old.pop_if(|next| next.place == place).map(|value| value.is_hashed);
            if is_hashed.is_none() && place.0 < compacted {
                return Ok(());
            }
            let key = if change.is_delete { records::tombstone_key(place) } else { records::key(place) };
            if is_hashed.unwrap_or(place.0 > compacted) {
                hash.update(&key);
                hash.update(&change.stored());
            }
            keep(key, change)
        })?;
        Ok(DataHash { hash: u32::try_from(hash.finalize()).unwrap_or_default(), compacted })
    }

    /// Makes one pass over all changes, in order. Fails if a revision is missing or fingerprints disagree.
    fn for_each_change(
        &mut self,
        mut visit: impl FnMut(Place, &Written) -> Result<(), Error>,
    ) -> Result<(), Error> {
        // Take the base's revision from its records, because the revision in its name is only a lower bound. An empty
        // snapshot has no records, so start from the compaction revision.
        let to = self.to;
        let mut reached = self.base.compacted.max(1);
        let mut last = Vec::new();
        self.base.for_each_change(|place, change| {
            if place.0 > reached {
                reached = place.0;
                last = Vec::new();
            }
            if place.0 == reached {
                last.push(change.clone());
            }
            if place.0 <= to { visit(place, change) } else { Ok(()) }
        })?;
        let mut checkpoint = (reached, fingerprint(&last));
        while let Some(segment) = (self.log)() {
            let segment = segment.map_err(|error| error.with_last_restorable_revision(reached))?;
            // A restored cluster's streamer can append to this timeline before it notices that its history has
            // diverged.
            if segment.fingerprint_of(checkpoint.0).is_some_and(|logged| logged != checkpoint.1) {
                return Err(Error::OtherHistory(checkpoint.0));
            }
            let Segment { revisions, leases, end } = segment;
            self.leases.extend(leases.into_iter().map(|lease| (lease.id, lease.seconds)));
            if end.last > checkpoint.0 {
                checkpoint = (end.last, end.fingerprint);
            }
            // Segments overlap if two streamers were running, so skip the revisions that we have already seen.
            for (stamp, changes) in revisions {
                if stamp.revision == reached + 1 && reached < to {
                    reached += 1;
                    (0..).zip(&changes).try_for_each(|(within, change)| visit((reached, within), change))?;
                }
            }
        }
        if reached < to {
            Err(Error::Segment(format!("revision {} is missing", reached + 1))
                .with_last_restorable_revision(reached))
        } else {
            Ok(())
        }
    }
}
