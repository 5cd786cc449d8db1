//! The bbolt database that a snapshot is.
//!
//! A bucket is a tree of pages; a small one is stored inline, as the value of its name. A page begins with a
//! header and an index, whose entries point to its keys and values.
//! <https://github.com/etcd-io/bbolt/tree/main/internal/common>

use bytes::Bytes;

mod write;

pub use write::Writer;

/// The bytes at the start of a page, and of each entry of its index.
const HEADER: u64 = 16;
/// The flag of a page that points to other pages.
pub const BRANCH: u64 = 1;
/// What follows the header of the first page.
pub const MAGIC: u64 = 0xED0C_DAED;
/// No tree is deeper, unless it is damaged.
const DEPTH: usize = 64;
/// How much of a key or value a lookup reads: more than any that is looked up.
const LONGEST: u64 = 64;

/// Fills a buffer with the bytes at an offset, if they exist.
pub type Read<'a> = &'a dyn Fn(u64, &mut [u8]) -> Option<()>;

/// A database that is being read. Whatever its bytes are, no method panics or runs forever.
pub struct Database<'a> {
    read: Read<'a>,
    page_size: u64,
    /// The page with the names of the buckets.
    root: u64,
    /// How many bytes its pages take.
    pub size: u64,
}

impl<'a> Database<'a> {
    pub fn open(read: Read<'a>) -> Option<Self> {
        let start = Database { read, page_size: 0, root: 0, size: 0 };
        let page_size = start.number(HEADER + 8, 4)?;
        // The first two pages each describe a transaction. In a member's own file, either can be the last.
        let transaction = |at: u64| start.number(at + 48, 8).filter(|_| start.number(at, 4) == Some(MAGIC));
        let last = HEADER + if transaction(page_size + HEADER) > transaction(HEADER) { page_size } else { 0 };
        let (root, size) =
            (start.number(last + 16, 8)?, start.number(last + 40, 8)?.saturating_mul(page_size));
        (start.number(HEADER, 4)? == MAGIC).then_some(Database { page_size, root, size, ..start })
    }

    /// A short value.
    pub fn get(&self, bucket: &str, key: &str) -> Option<Vec<u8>> {
        let (value, length) = self.find(self.top(bucket)?, key)?;
        self.bytes(value, length)
    }

    /// Where the tree of a bucket starts.
    pub fn top(&self, bucket: &str) -> Option<u64> {
        let (bucket, _) = self.find(self.page(self.root)?, bucket)?;
        match self.number(bucket, 8)? {
            0 => Some(bucket + HEADER),
            root => self.page(root),
        }
    }

    /// The keys and values of a bucket in order, or the buckets themselves, in a file of this size.
    pub fn entries(&self, bucket: Option<&str>, size: u64) -> Entries<'_> {
        let top = bucket.map_or_else(|| self.page(self.root), |bucket| self.top(bucket));
        Entries { database: self, pages: vec![top], leaf: Vec::new(), left: size }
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
        Some(number(&self.bytes(at, length)?))
    }

    fn bytes(&self, at: u64, length: u64) -> Option<Vec<u8>> {
        let mut bytes = vec![0; usize::try_from(length.min(LONGEST)).ok()?];
        (self.read)(at, &mut bytes).map(|()| bytes)
    }
}

/// Keys and values. An item is `None` where the database is damaged.
pub struct Entries<'a> {
    database: &'a Database<'a>,
    /// The pages that are still to be read, and the entries of the last leaf, each in reverse order.
    pages: Vec<Option<u64>>,
    leaf: Vec<(Bytes, Bytes)>,
    /// How much of the file is unread. Pages that point to each other use it up.
    left: u64,
}

impl Iterator for Entries<'_> {
    type Item = Option<(Bytes, Bytes)>;

    fn next(&mut self) -> Option<Self::Item> {
        while self.leaf.is_empty() {
            if self.pages.pop()?.and_then(|page| self.read(page)).is_none() {
                (self.pages, self.leaf) = Default::default();
                return Some(None);
            }
        }
        self.leaf.pop().map(Some)
    }
}

impl Entries<'_> {
    fn read(&mut self, page: u64) -> Option<()> {
        let header = self.bytes(page, HEADER)?;
        let index = self.bytes(page + HEADER, number(&header[10..12]) * HEADER)?;
        let index = index.chunks_exact(usize::try_from(HEADER).ok()?);
        if number(&header[8..10]) == BRANCH {
            let below = index.rev().map(|entry| number(&entry[8..]).checked_mul(self.database.page_size));
            self.pages.extend(below);
            return Some(());
        }
        // Where each key begins and ends, and where its value ends.
        let place = |(entry, at): (&[u8], u64)| {
            let key = at * HEADER + number(&entry[4..8]);
            [key, key + number(&entry[8..12]), key + number(&entry[8..12]) + number(&entry[12..])]
        };
        let places: Vec<[u64; 3]> = index.zip(1..).map(place).collect();
        let Some((first, last)) = places.first().zip(places.last()) else { return Some(()) };
        let data = self.bytes(page.checked_add(first[0])?, last[2].checked_sub(first[0])?)?;
        let within = |at: u64| usize::try_from(at.checked_sub(first[0])?).ok().filter(|at| *at <= data.len());
        for [key, value, end] in places.iter().rev().map(|place| place.map(within)) {
            self.leaf.push((data.slice(key?..value?), data.slice(value?..end?)));
        }
        Some(())
    }

    fn bytes(&mut self, at: u64, length: u64) -> Option<Bytes> {
        self.left = self.left.checked_sub(length)?;
        let mut bytes = vec![0; usize::try_from(length).ok()?];
        (self.database.read)(at, &mut bytes).map(|()| bytes.into())
    }
}

/// Numbers have their lowest byte first.
fn number(bytes: &[u8]) -> u64 {
    bytes.iter().rev().fold(0, |number, byte| number << 8 | u64::from(*byte))
}
