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

const PAGE_SIZE: usize = 4096;
/// The size of a page header, which is also the size of each element in the page's index.
const HEADER_SIZE: usize = 16;
/// The page flag of a leaf page.
const LEAF: u64 = 2;
/// The page flag of a meta page.
const META: u64 = 4;
/// The flag of a leaf element whose value is a bucket.
const BUCKET: u32 = 1;

/// A database that is being written, one bucket after another.
pub struct Writer<'a> {
    file: BufWriter<&'a File>,
    /// The ID of the next page.
    next_page_id: u64,
    /// The open pages of the current bucket, beginning with its leaf.
    levels: Vec<Page>,
    /// The top page of each finished bucket.
    buckets: BTreeMap<String, u64>,
}

/// A page being filled. A leaf maps keys to values, and a branch maps keys to child page IDs.
#[derive(Default)]
struct Page {
    entries: Vec<(Bytes, Bytes)>,
    bytes: usize,
}

impl<'a> Writer<'a> {
    /// Starts a database in `file`, which must be empty.
    pub fn new(file: &'a File) -> io::Result<Self> {
        let mut file = BufWriter::with_capacity(1 << 20, file);
        file.write_all(&[0; 2 * PAGE_SIZE])?;
        Ok(Writer { file, next_page_id: 2, levels: vec![Page::default()], buckets: BTreeMap::new() })
    }

    /// Adds an entry to the current bucket. Keys must be added in ascending order.
    pub fn add(&mut self, key: Bytes, value: Bytes) -> io::Result<()> {
        let mut entry = (key, value);
        for level in 0.. {
            let page = self.page_at_level(level);
            let is_full = page.entries.len() >= 2
                && HEADER_SIZE + page.bytes + entry_size(level, &entry)
                    > (HEADER_SIZE + page.bytes).next_multiple_of(PAGE_SIZE);
            let parent_entry = if is_full { Some(self.write_page(level, 0)?) } else { None };
            self.page_at_level(level).push(level, entry);
            let Some(parent_entry) = parent_entry else { break };
            entry = parent_entry;
        }
        Ok(())
    }

    /// Ends the current bucket, and gives it a name.
    pub fn end_bucket(&mut self, name: &str) -> io::Result<()> {
        // Add the last entry to the parent page even if that page is full. A new branch page would have a single entry,
        // which makes bbolt panic.
        for level in 1..self.levels.len() {
            let entry = self.write_page(level - 1, 0)?;
            self.page_at_level(level).push(level, entry);
        }
        self.buckets.insert(name.to_owned(), self.next_page_id);
        self.write_page(self.levels.len() - 1, 0)?;
        self.levels.truncate(1);
        Ok(())
    }

    /// Writes the root bucket, the meta pages, and the SHA-256 trailer that makes the database a snapshot.
    pub fn finish(mut self) -> io::Result<()> {
        for (name, top) in mem::take(&mut self.buckets) {
            self.page_at_level(0).push(0, (name.into(), [top.to_le_bytes(), [0; 8]].concat().into()));
        }
        let root = self.next_page_id;
        self.write_page(0, BUCKET)?;
        let mut file = self.file.into_inner()?;
        for id in 0..2 {
            file.write_all_at(&meta_page(id, root, self.next_page_id), id * PAGE_SIZE as u64)?;
        }
        let mut sha256 = Sha256::new();
        let mut piece = vec![0; 256 * PAGE_SIZE];
        for first in (0..self.next_page_id).step_by(256) {
            let pages = usize::try_from(self.next_page_id - first).map_or(256, |left| left.min(256));
            let piece = &mut piece[..pages * PAGE_SIZE];
            file.read_exact_at(piece, first * PAGE_SIZE as u64)?;
            sha256.update(piece);
        }
        file.seek(io::SeekFrom::End(0))?;
        file.write_all(&sha256.finalize())?;
        file.sync_all()
    }

    fn page_at_level(&mut self, level: usize) -> &mut Page {
        self.levels.resize_with(self.levels.len().max(level + 1), Page::default);
        &mut self.levels[level]
    }

    /// Writes the open page of a level, and returns the entry that points to it.
    fn write_page(&mut self, level: usize, flags: u32) -> io::Result<(Bytes, Bytes)> {
        let Page { entries, bytes } = mem::take(self.page_at_level(level));
        let id = self.next_page_id;
        let length = (HEADER_SIZE + bytes).next_multiple_of(PAGE_SIZE);
        let mut page = Vec::with_capacity(length);
        page.put_u64_le(id);
        page.put_uint_le(if level == 0 { LEAF } else { BRANCH }, 2);
        page.put_uint_le(entries.len() as u64, 2);
        page.put_uint_le((length / PAGE_SIZE - 1) as u64, 4);
        // The offset from the current element to its key.
        let mut key_offset = HEADER_SIZE * entries.len();
        for entry @ (key, value) in &entries {
            if level == 0 {
                page.put_u32_le(flags);
            }
            page.put_uint_le(key_offset as u64, 4);
            page.put_uint_le(key.len() as u64, 4);
            if level == 0 {
                page.put_uint_le(value.len() as u64, 4)
            } else {
                page.put_slice(value)
            }
            key_offset = key_offset + entry_size(level, entry) - 2 * HEADER_SIZE;
        }
        for (key, value) in &entries {
            page.put_slice(key);
            page.put_slice(if level == 0 { value } else { &[] });
        }
        page.resize(length, 0);
        self.file.write_all(&page)?;
        self.next_page_id += (length / PAGE_SIZE) as u64;
        // Copy the key, so that the page it was read from can be freed.
        let first = entries.first().map_or_default(|(key, _)| Bytes::copy_from_slice(key));
        Ok((first, Bytes::copy_from_slice(&id.to_le_bytes())))
    }
}

impl Page {
    fn push(&mut self, level: usize, entry: (Bytes, Bytes)) {
        self.bytes += entry_size(level, &entry);
        self.entries.push(entry);
    }
}

/// Returns the bytes that an entry takes up in a page. A branch stores the child's page ID in the element itself.
fn entry_size(level: usize, (key, value): &(Bytes, Bytes)) -> usize {
    HEADER_SIZE + key.len() + if level == 0 { value.len() } else { 0 }
}

/// Encodes a meta page, which ends with an FNV-1a checksum. Like etcd, we store no freelist.
fn meta_page(id: u64, root: u64, pages: u64) -> Vec<u8> {
    let fields =
        [MAGIC | 2 << 32, PAGE_SIZE as u64, root, 0, u64::MAX, pages, 1 - id].map(u64::to_le_bytes).concat();
    let hash = fields.iter().fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
        (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3)
    });
    [&id.to_le_bytes()[..], &META.to_le_bytes(), &fields, &hash.to_le_bytes()].concat()
}
