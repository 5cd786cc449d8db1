//! Reads the key changes in a snapshot. etcd indexes them by revision, so they are read in chronological order.

use std::{collections::BTreeMap, fs::File, os::unix::fs::FileExt as _, path::Path};

use bytes::Bytes;

use super::{Error, bolt::Database, contents_of};
use crate::clients::etcd::Written;

/// The bbolt bucket that holds the changes.
pub const KEYS: &str = "key";
/// The keys in the `meta` bucket that hold the scheduled and the finished compaction revision.
pub const COMPACTED: [&str; 2] = ["scheduledCompactRev", "finishedCompactRev"];
/// The newest etcd minor version whose database format we support.
const NEWEST_FORMAT: u16 = 7;

/// The revision and sub-revision of a change.
pub type Place = (i64, i64);

/// A snapshot in a file.
pub struct Records {
    file: File,
    /// The size of the file, including its trailer.
    pub size: u64,
    /// The compaction revision, which is the oldest readable revision; 0 if there was no compaction.
    pub compacted: i64,
}

impl Records {
    /// Opens a snapshot whose SHA-256 was verified.
    pub fn open(path: &Path) -> Result<Self, Error> {
        let file = File::open(path).map_err(|reason| Error::File { path: path.to_owned(), reason })?;
        Records::from_file(file, path)
    }

    /// Like [`Records::open`], for a file that is already open. `path` only appears in errors.
    pub fn from_file(file: File, path: &Path) -> Result<Self, Error> {
        let size = file.metadata().map_err(|reason| Error::File { path: path.to_owned(), reason })?.len();
        let read = |at: u64, into: &mut [u8]| file.read_exact_at(into, at).ok();
        if contents_of(&read).format > Some(NEWEST_FORMAT) {
            return Err(Error::Unreadable);
        }
        let compacted = Database::open(&read).ok_or(Error::Unreadable)?.get("meta", COMPACTED[0]);
        let compacted = compacted.and_then(|key| decode_key(&key)).map_or(0, |key| key.place.0);
        Ok(Records { file, size, compacted })
    }

    /// Calls `each` for every change, in revision order.
    pub fn for_each_change<E: From<Error>>(
        &self,
        mut each: impl FnMut(Place, &Written) -> Result<(), E>,
    ) -> Result<(), E> {
        let read = |at: u64, into: &mut [u8]| self.file.read_exact_at(into, at).ok();
        let mut last = (0, 0);
        for entry in Database::open(&read).ok_or(Error::Unreadable)?.entries(Some(KEYS), self.size) {
            let (key, value) = entry.ok_or(Error::Unreadable)?;
            let DecodedKey { place, is_delete } =
                decode_key(&key).filter(|key| key.place > last).ok_or(Error::Unreadable)?;
            each(place, &Written::decode(is_delete, value).ok_or(Error::Unreadable)?)?;
            last = place;
        }
        Ok(())
    }

    /// Reads every bucket except [`KEYS`]: leases, members, users and so on. Returns `None` if the file is corrupt.
    pub fn read_other_buckets(&self) -> Option<BTreeMap<String, BTreeMap<Bytes, Bytes>>> {
        let read = |at: u64, into: &mut [u8]| self.file.read_exact_at(into, at).ok();
        let database = Database::open(&read)?;
        let mut all = BTreeMap::new();
        for entry in database.entries(None, self.size) {
            let name = String::from_utf8(entry?.0.into()).ok()?;
            if name != KEYS {
                let entries = database.entries(Some(&name), self.size).collect::<Option<_>>()?;
                all.insert(name, entries);
            }
        }
        Some(all)
    }
}

/// Encodes a revision and sub-revision. The result is also the bbolt key of a put.
pub fn key((revision, sub_revision): Place) -> Bytes {
    [&revision.to_be_bytes()[..], b"_", &sub_revision.to_be_bytes()].concat().into()
}

/// Encodes the bbolt key of a deletion, which has a trailing `t`.
pub(crate) fn tombstone_key(place: Place) -> Bytes {
    [&key(place)[..], b"t"].concat().into()
}

struct DecodedKey {
    place: Place,
    is_delete: bool,
}

/// Decodes the bbolt key of a change.
fn decode_key(key: &[u8]) -> Option<DecodedKey> {
    let number = |at: usize| Some(i64::from_be_bytes(key.get(at..at + 8)?.try_into().ok()?));
    Some(DecodedKey { place: (number(0)?, number(9)?), is_delete: key.len() > 17 })
}
