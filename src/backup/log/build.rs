//! Turns a snapshot and the changes after it into the snapshot of another revision, or into its hash.
//!
//! etcd keeps each change under its revision, so those of the base, followed by those of the log, are
//! already in order. They are read twice: first to find the change that gave each key its value at the
//! compaction, then to keep those, and everything after the compaction.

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

/// For how many seconds a lease is granted that had ended before the streamer could ask about it.
const UNKNOWN_LEASE: i64 = 60;

/// Gives the segments in order, then `None`, and then all of them again. An error is why one cannot be read.
pub type Segments<'a> = &'a mut dyn FnMut() -> Option<Result<Segment, Error>>;

/// Writes the snapshot of a revision, with no older values. Returns what etcd's `HashKV` says about it.
pub fn snapshot(base: &Path, log: Segments<'_>, to: i64, path: &Path) -> Result<DataHash, Error> {
    let mut history = History { base: Records::open(base)?, log, to, leases: HashMap::new() };
    let mut others = history.base.others().ok_or(snapshot::Error::Unreadable)?;
    let in_folder = |reason| {
        Error::from(snapshot::Error::Folder { folder: path.parent().unwrap_or(path).to_owned(), reason })
    };
    snapshot::make(path, |file| {
        let (mut writer, mut leased) = (Writer::new(file).map_err(in_folder)?, BTreeSet::new());
        let hash = history.compacted_at(to, |key, change| {
            leased.insert(change.record.lease);
            writer.add(key, change.stored()).map_err(in_folder)
        })?;
        writer.end_bucket(KEYS).map_err(in_folder)?;
        // A key whose lease is missing would never expire.
        for id in leased.into_iter().filter(|id| *id != 0) {
            let lease = Lease { id, seconds: history.leases.get(&id).copied().unwrap_or(UNKNOWN_LEASE) };
            let (leases, key) = (others.entry("lease".to_owned()).or_default(), id.to_be_bytes().to_vec());
            leases.entry(key.into()).or_insert_with(|| lease.encode_to_vec().into());
        }
        let marks = COMPACTED.map(|name| (Bytes::from(name), records::key((to, 0), false)));
        others.entry("meta".to_owned()).or_default().extend(marks);
        for (name, entries) in others {
            entries.into_iter().try_for_each(|(key, value)| writer.add(key, value)).map_err(in_folder)?;
            writer.end_bucket(&name).map_err(in_folder)?;
        }
        writer.finish().map(|()| hash).map_err(in_folder)
    })
}

/// What `HashKV` says about a revision on a member that is compacted up to another.
pub fn hash(base: &Path, log: Segments<'_>, to: i64, compacted: i64) -> Result<DataHash, Error> {
    let mut history = History { base: Records::open(base)?, log, to, leases: HashMap::new() };
    history.compacted_at(compacted, |_, _| Ok(()))
}

/// Every change up to a revision.
struct History<'a> {
    base: Records,
    log: Segments<'a>,
    to: i64,
    /// The seconds of each lease in the log.
    leases: HashMap<i64, i64>,
}

/// What the first pass knows about a key.
#[derive(Clone, Copy, Default)]
struct Life {
    /// The change that gave it its value at the compaction.
    value: Option<Place>,
    changes_later: bool,
    /// At the last revision.
    exists: bool,
}

impl History<'_> {
    /// Shows the changes that are left after a compaction, each with its key in the database.
    fn compacted_at(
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
        let mut keys: HashMap<[u8; 16], Life> = HashMap::new();
        self.each(|place, change| {
            let name = Sha256::digest(&change.record.key).first_chunk().copied().unwrap_or_default();
            let exists = !change.is_delete;
            if place.0 > compacted {
                let life = keys.entry(name).or_default();
                (life.changes_later, life.exists) = (true, exists);
            } else if exists {
                keys.insert(name, Life { value: Some(place), changes_later: false, exists });
            } else {
                keys.remove(&name);
            }
            Ok(())
        })?;
        // etcd hashes an old value if it is still the current one, or if no key at all is left.
        let is_empty = !keys.values().any(|life| life.exists);
        let old = keys.into_values().filter_map(|life| Some((life.value?, is_empty || !life.changes_later)));
        let mut old: Vec<(Place, bool)> = old.collect();
        old.sort_unstable_by(|one, other| other.cmp(one));
        let mut hash = crc_fast::Digest::new(CrcAlgorithm::Crc32Iscsi);
        hash.update(KEYS.as_bytes());
        self.each(|place, change| {
            let is_hashed = old.pop_if(|(next, _)| *next == place).map(|(_, is_hashed)| is_hashed);
            if is_hashed.is_none() && place.0 < compacted {
                return Ok(());
            }
            let key = records::key(place, change.is_delete);
            if is_hashed.unwrap_or(place.0 > compacted) {
                hash.update(&key);
                hash.update(&change.stored());
            }
            keep(key, change)
        })?;
        Ok(DataHash { hash: u32::try_from(hash.finalize()).unwrap_or_default(), compacted })
    }

    fn each(&mut self, mut each: impl FnMut(Place, &Written) -> Result<(), Error>) -> Result<(), Error> {
        // The name of a snapshot may understate its revision, and an empty one has no record of it.
        let (to, mut has, mut last) = (self.to, self.base.compacted.max(1), Vec::new());
        self.base.each(|place, change| {
            if place.0 > has {
                (has, last) = (place.0, Vec::new());
            }
            last.extend((place.0 == has).then(|| change.clone()));
            if place.0 <= to { each(place, change) } else { Ok(()) }
        })?;
        let mut seam = (has, fingerprint(&last));
        while let Some(segment) = (self.log)() {
            let segment = segment.map_err(|error| error.after(has))?;
            // The streamer of a restored copy may have added to this timeline before it noticed.
            if segment.fingerprint_of(seam.0).is_some_and(|logged| logged != seam.1) {
                return Err(Error::OtherHistory(seam.0));
            }
            let Segment { revisions, leases, end } = segment;
            self.leases.extend(leases.into_iter().map(|lease| (lease.id, lease.seconds)));
            if end.last > seam.0 {
                seam = (end.last, end.fingerprint);
            }
            // A second streamer stores the same revisions again.
            for (stamp, changes) in revisions {
                if stamp.revision == has + 1 && has < to {
                    has += 1;
                    (0..).zip(&changes).try_for_each(|(within, change)| each((has, within), change))?;
                }
            }
        }
        if has < to {
            Err(Error::Segment(format!("revision {} is missing", has + 1)).after(has))
        } else {
            Ok(())
        }
    }
}
