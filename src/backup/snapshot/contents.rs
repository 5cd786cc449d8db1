//! What a snapshot says about its cluster, read from the bbolt database that it is.
//!
//! A bucket is a tree of pages; a small one is stored inline, as the value of its name. Only a
//! lookup by key is needed here. <https://github.com/etcd-io/bbolt/tree/main/internal/common>

use std::{fs::File, os::unix::fs::FileExt as _, path::Path};

use serde_json::Value;

use crate::value::{
    member::{Contents, Id},
    version::Version,
};

/// The bytes at the start of a page, and of each entry of its index.
const HEADER: u64 = 16;
/// The flag of a page that points to other pages.
const BRANCH: u64 = 1;
/// What follows the header of the first page.
const MAGIC: u64 = 0xED0C_DAED;
/// No tree is deeper, unless it is damaged.
const DEPTH: usize = 64;
/// How much of a key or value is read: more than any that is needed here.
const LONGEST: u64 = 64;

/// Fills a buffer with the bytes at an offset, if they exist.
type Read<'a> = &'a dyn Fn(u64, &mut [u8]) -> Option<()>;

/// Reads it. What cannot be read is left out: etcd has the last word on a snapshot.
pub fn contents(path: &Path) -> Contents {
    File::open(path)
        .map(|file| contents_of(&|at, into| file.read_exact_at(into, at).ok()))
        .unwrap_or_default()
}

/// The same from anything that can be read at an offset.
pub fn contents_of(read: Read<'_>) -> Contents {
    let Some(database) = Database::open(read) else { return Contents::default() };
    let version = database.get("meta", "storageVersion").and_then(|text| String::from_utf8(text).ok());
    let downgrade = database.get("cluster", "downgrade").and_then(|json| {
        Some(serde_json::from_slice::<Value>(&json).ok()?["target-version"].as_str()?.to_owned())
    });
    let minor = |version: String| Some(version.parse::<Version>().ok()?.minor);
    Contents {
        format: version.and_then(minor),
        downgrade: downgrade.and_then(minor),
        has_auth: database.get("auth", "authEnabled").is_some_and(|value| value == [1]),
    }
}

/// Which of these members it marks as removed; `None` if its list of them cannot be found.
pub fn marked_removed(file: File, among: &[Id]) -> Option<Vec<Id>> {
    let read = |at: u64, into: &mut [u8]| file.read_exact_at(into, at).ok();
    let database = Database::open(&read)?;
    database.find(database.page(database.root)?, "members_removed")?;
    let is_marked = |id: &Id| database.get("members_removed", &id.to_string()).is_some();
    Some(among.iter().copied().filter(is_marked).collect())
}

struct Database<'a> {
    read: Read<'a>,
    page_size: u64,
    /// The page with the names of the buckets.
    root: u64,
}

impl<'a> Database<'a> {
    fn open(read: Read<'a>) -> Option<Self> {
        let start = Database { read, page_size: 0, root: 0 };
        let (page_size, root) = (start.number(HEADER + 8, 4)?, start.number(HEADER + 16, 8)?);
        (start.number(HEADER, 4)? == MAGIC).then_some(Database { page_size, root, ..start })
    }

    fn get(&self, bucket: &str, key: &str) -> Option<Vec<u8>> {
        let (bucket, _) = self.find(self.page(self.root)?, bucket)?;
        let page = match self.number(bucket, 8)? {
            0 => bucket + HEADER,
            root => self.page(root)?,
        };
        let (value, length) = self.find(page, key)?;
        self.bytes(value, length)
    }

    /// Where the value of a key is, and its length, in the tree that starts at this offset.
    fn find(&self, mut page: u64, key: &str) -> Option<(u64, u64)> {
        for _ in 0..DEPTH {
            let mut entries = (1..=self.number(page + 10, 2)?).map(|index| page + index * HEADER);
            if self.number(page + 8, 2)? != BRANCH {
                let entry =
                    entries.find(|entry| self.key(*entry, 4).is_some_and(|one| one == key.as_bytes()))?;
                let value = entry + self.number(entry + 4, 4)? + key.len() as u64;
                return Some((value, self.number(entry + 12, 4)?));
            }
            let entry =
                entries.rfind(|entry| self.key(*entry, 0).is_some_and(|one| *one <= *key.as_bytes()))?;
            page = self.page(self.number(entry + 8, 8)?)?;
        }
        None
    }

    /// The key of an entry, which has its offset and length after `skip` bytes.
    fn key(&self, entry: u64, skip: u64) -> Option<Vec<u8>> {
        self.bytes(entry + self.number(entry + skip, 4)?, self.number(entry + skip + 4, 4)?)
    }

    /// The offset of a page that exists.
    fn page(&self, id: u64) -> Option<u64> {
        id.checked_mul(self.page_size).filter(|at| self.bytes(*at, HEADER).is_some())
    }

    fn number(&self, at: u64, length: u64) -> Option<u64> {
        Some(self.bytes(at, length)?.iter().rev().fold(0, |number, byte| number << 8 | u64::from(*byte)))
    }

    fn bytes(&self, at: u64, length: u64) -> Option<Vec<u8>> {
        let mut bytes = vec![0; usize::try_from(length.min(LONGEST)).ok()?];
        (self.read)(at, &mut bytes).map(|()| bytes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_that_is_cut_off_or_points_to_itself_says_nothing() {
        const PAGE: usize = 512;
        let mut bytes = vec![0; 2 * PAGE];
        // Its root is page 1: a branch with one entry, which has an empty key and points to page 1.
        for (at, number) in
            [(16, MAGIC), (24, PAGE as u64), (32, 1), (PAGE + 8, BRANCH | 1 << 16), (PAGE + 24, 1)]
        {
            bytes[at..at + 8].copy_from_slice(&number.to_le_bytes());
        }
        let file = tempfile::NamedTempFile::new().unwrap();
        for length in [0, 20, PAGE, PAGE + 20, 2 * PAGE] {
            std::fs::write(file.path(), &bytes[..length]).unwrap();
            assert_eq!(contents(file.path()), Contents::default());
            assert_eq!(marked_removed(file.reopen().unwrap(), &[Id(1)]), None);
        }
    }
}
