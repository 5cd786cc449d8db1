//! Writes a new database from sorted entries, with one open page for each level of a tree.

use std::{
    collections::BTreeMap,
    fs::File,
    io::{self, BufWriter, Seek as _, Write as _},
    mem,
    os::unix::fs::FileExt as _,
};

use bytes::{BufMut as _, Bytes};
use sha2::{Digest as _, Sha256};

use super::{BRANCH, MAGIC};

const PAGE: usize = 4096;
/// The bytes at the start of a page, and of each entry of its index.
const HEADER: usize = 16;
/// The flags of a page with values and of the first two pages, and that of a value which is a bucket.
const LEAF: u64 = 2;
const META: u64 = 4;
const BUCKET: u32 = 1;

/// A database that is being written, one bucket after another.
pub struct Writer<'a> {
    file: BufWriter<&'a File>,
    /// The number of the next page.
    next: u64,
    /// The open pages of the current bucket, beginning with its leaf.
    levels: Vec<Page>,
    /// The top page of each finished bucket.
    buckets: BTreeMap<String, u64>,
}

/// Keys with their values, or with the numbers of the pages below.
#[derive(Default)]
struct Page {
    entries: Vec<(Bytes, Bytes)>,
    bytes: usize,
}

impl<'a> Writer<'a> {
    /// Begins in an empty file.
    pub fn new(file: &'a File) -> io::Result<Self> {
        let mut file = BufWriter::with_capacity(1 << 20, file);
        file.write_all(&[0; 2 * PAGE])?;
        Ok(Writer { file, next: 2, levels: vec![Page::default()], buckets: BTreeMap::new() })
    }

    /// Adds a key to the current bucket. It is greater than all before it.
    pub fn add(&mut self, key: Bytes, value: Bytes) -> io::Result<()> {
        let mut entry = (key, value);
        for level in 0.. {
            let page = self.level(level);
            let is_full = page.entries.len() >= 2
                && HEADER + page.bytes + size(level, &entry) > (HEADER + page.bytes).next_multiple_of(PAGE);
            let above = if is_full { Some(self.close(level, 0)?) } else { None };
            self.level(level).push(level, entry);
            let Some(above) = above else { break };
            entry = above;
        }
        Ok(())
    }

    /// Ends the current bucket, and gives it a name.
    pub fn end_bucket(&mut self, name: &str) -> io::Result<()> {
        // The last entry joins its page even if that is full: bbolt panics at a branch with a single entry.
        for level in 1..self.levels.len() {
            let entry = self.close(level - 1, 0)?;
            self.level(level).push(level, entry);
        }
        self.buckets.insert(name.to_owned(), self.next);
        self.close(self.levels.len() - 1, 0)?;
        self.levels.truncate(1);
        Ok(())
    }

    /// Writes the list of buckets, the first two pages, and the SHA-256 that makes a snapshot of it.
    pub fn finish(mut self) -> io::Result<()> {
        for (name, top) in mem::take(&mut self.buckets) {
            self.level(0).push(0, (name.into(), [top.to_le_bytes(), [0; 8]].concat().into()));
        }
        let root = self.next;
        self.close(0, BUCKET)?;
        let mut file = self.file.into_inner()?;
        for id in 0..2 {
            file.write_all_at(&meta(id, root, self.next), id * PAGE as u64)?;
        }
        let (mut sha256, mut piece) = (Sha256::new(), vec![0; 256 * PAGE]);
        for first in (0..self.next).step_by(256) {
            let piece =
                &mut piece[..usize::try_from(self.next - first).map_or(256, |left| left.min(256)) * PAGE];
            file.read_exact_at(piece, first * PAGE as u64)?;
            sha256.update(piece);
        }
        file.seek(io::SeekFrom::End(0))?;
        file.write_all(&sha256.finalize())?;
        file.sync_all()
    }

    fn level(&mut self, level: usize) -> &mut Page {
        self.levels.resize_with(self.levels.len().max(level + 1), Page::default);
        &mut self.levels[level]
    }

    /// Writes the open page of a level, and returns the entry that points to it.
    fn close(&mut self, level: usize, flags: u32) -> io::Result<(Bytes, Bytes)> {
        let Page { entries, bytes } = mem::take(self.level(level));
        let (id, length) = (self.next, (HEADER + bytes).next_multiple_of(PAGE));
        let mut page = Vec::with_capacity(length);
        page.put_u64_le(id);
        page.put_uint_le(if level == 0 { LEAF } else { BRANCH }, 2);
        page.put_uint_le(entries.len() as u64, 2);
        page.put_uint_le((length / PAGE - 1) as u64, 4);
        // From an entry of the index to its key.
        let mut distance = HEADER * entries.len();
        for entry @ (key, value) in &entries {
            if level == 0 {
                page.put_u32_le(flags);
            }
            page.put_uint_le(distance as u64, 4);
            page.put_uint_le(key.len() as u64, 4);
            if level == 0 {
                page.put_uint_le(value.len() as u64, 4)
            } else {
                page.put_slice(value)
            }
            distance = distance + size(level, entry) - 2 * HEADER;
        }
        for (key, value) in &entries {
            page.put_slice(key);
            page.put_slice(if level == 0 { value } else { &[] });
        }
        page.resize(length, 0);
        self.file.write_all(&page)?;
        self.next += (length / PAGE) as u64;
        // A copy, so that the page which the key was read from can be freed.
        let first = entries.first().map(|(key, _)| Bytes::copy_from_slice(key)).unwrap_or_default();
        Ok((first, Bytes::copy_from_slice(&id.to_le_bytes())))
    }
}

impl Page {
    fn push(&mut self, level: usize, entry: (Bytes, Bytes)) {
        self.bytes += size(level, &entry);
        self.entries.push(entry);
    }
}

/// The number of a page below is part of the index.
fn size(level: usize, (key, value): &(Bytes, Bytes)) -> usize {
    HEADER + key.len() + if level == 0 { value.len() } else { 0 }
}

/// One of the first two pages. It names no list of free pages, as with etcd, and ends with an FNV-1a hash.
fn meta(id: u64, root: u64, pages: u64) -> Vec<u8> {
    let fields =
        [MAGIC | 2 << 32, PAGE as u64, root, 0, u64::MAX, pages, 1 - id].map(u64::to_le_bytes).concat();
    let hash = fields.iter().fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
        (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3)
    });
    [&id.to_le_bytes()[..], &META.to_le_bytes(), &fields, &hash.to_le_bytes()].concat()
}
