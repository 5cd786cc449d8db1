//! Sorts a snapshot's changes by key, without holding them all in memory. A snapshot has them in revision order.
//!
//! This is an external merge sort. Each batch is sorted in memory and appended to a file that has no name, and the
//! batches are merged as they are read back. The changes of one key keep their order. Another thread sorts each batch
//! while the next one is collected.
//!
//! In the file, a change is the length of its key, the length of its value or [`DELETED`], and the key.

use std::{
    cmp::Reverse,
    collections::{BinaryHeap, binary_heap::PeekMut},
    fs::File,
    io::{self, BufRead as _, BufReader, BufWriter, Read, Write as _},
    ops::Range,
    os::unix::fs::FileExt as _,
    path::Path,
    thread::{self, JoinHandle},
};

use crate::clients::progress::Meter;

/// The size at which a batch is written to the file.
const BATCH_BYTES: usize = 4 << 20;
/// How much of a batch is written or read at a time.
const BUFFER_BYTES: usize = 64 << 10;
/// The size of the two lengths that precede a key.
const HEADER_BYTES: usize = 8;
/// Stands for the length of the value in a deletion. bbolt limits values to half of this.
const DELETED: u32 = u32::MAX;

/// What happened to a key in one revision.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Change {
    Put { value_bytes: u32 },
    Delete,
}

/// Collects changes.
pub struct Sorter {
    sorted: Sorted,
    batch_bytes: usize,
    batch: Batch,
    /// The thread that sorts and writes the previous batch.
    writer: Option<JoinHandle<io::Result<()>>>,
}

impl Sorter {
    /// Creates a sorter whose file is on the disk of `dir`.
    pub fn new(dir: &Path) -> io::Result<Self> {
        let sorted = Sorted { file: tempfile::tempfile_in(dir)?, batches: Vec::new() };
        Ok(Sorter { sorted, batch_bytes: BATCH_BYTES, batch: Batch::default(), writer: None })
    }

    pub fn add(&mut self, key: &[u8], change: Change) -> io::Result<()> {
        let key_bytes = u32::try_from(key.len()).map_err(io::Error::other)?;
        let value_bytes = match change {
            Change::Put { value_bytes } => value_bytes,
            Change::Delete => DELETED,
        };
        let Batch { bytes, spans } = &mut self.batch;
        let start = bytes.len();
        bytes.extend_from_slice(&key_bytes.to_le_bytes());
        bytes.extend_from_slice(&value_bytes.to_le_bytes());
        bytes.extend_from_slice(key);
        spans.push(start..bytes.len());
        if bytes.len() >= self.batch_bytes { self.start_writing_batch() } else { Ok(()) }
    }

    pub fn finish(mut self) -> io::Result<Sorted> {
        self.start_writing_batch()?;
        self.wait_for_writer()?;
        Ok(self.sorted)
    }

    fn start_writing_batch(&mut self) -> io::Result<()> {
        self.wait_for_writer()?;
        let batch = std::mem::take(&mut self.batch);
        let start = self.sorted.bytes();
        self.sorted.batches.push(start..start + batch.bytes.len() as u64);
        let file = self.sorted.file.try_clone()?;
        self.writer = Some(thread::Builder::new().spawn(move || batch.append_sorted(file))?);
        Ok(())
    }

    fn wait_for_writer(&mut self) -> io::Result<()> {
        let Some(writer) = self.writer.take() else { return Ok(()) };
        writer.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    }
}

/// Changes that are sorted together in memory.
#[derive(Default)]
struct Batch {
    /// The encoded changes.
    bytes: Vec<u8>,
    /// Where each change is in `bytes`.
    spans: Vec<Range<usize>>,
}

impl Batch {
    fn append_sorted(self, file: File) -> io::Result<()> {
        let split = |span: Range<usize>| self.bytes[span].split_at(HEADER_BYTES);
        let mut changes: Vec<(&[u8], &[u8])> = self.spans.into_iter().map(split).collect();
        changes.sort_by_key(|(_, key)| *key);
        let mut writer = BufWriter::with_capacity(BUFFER_BYTES, file);
        for (header, key) in changes {
            writer.write_all(header)?;
            writer.write_all(key)?;
        }
        writer.flush()
    }
}

/// A file of sorted batches.
pub struct Sorted {
    file: File,
    /// Where each batch is in the file, oldest first.
    batches: Vec<Range<u64>>,
}

impl Sorted {
    /// Returns the size of the file.
    pub fn bytes(&self) -> u64 {
        self.batches.last().map_or(0, |batch| batch.end)
    }

    /// Calls `each` for every change, in key order. `meter` counts the bytes that are read from the file.
    pub fn for_each(&self, meter: &Meter, mut each: impl FnMut(&[u8], Change)) -> io::Result<()> {
        let mut readers = Vec::new();
        let mut heads = BinaryHeap::new();
        for (batch, unread) in self.batches.iter().cloned().enumerate() {
            let mut reader =
                BufReader::with_capacity(BUFFER_BYTES, Section { file: &self.file, unread, meter });
            let mut head = Head { key: Vec::new(), batch, change: Change::Delete };
            if head.advance(&mut reader)? {
                heads.push(Reverse(head));
            }
            readers.push(reader);
        }
        while let Some(mut first) = heads.peek_mut() {
            let Reverse(head) = &mut *first;
            each(&head.key, head.change);
            if !head.advance(&mut readers[head.batch])? {
                PeekMut::pop(first);
            }
        }
        Ok(())
    }
}

/// The next change of a batch. The order of the fields makes the older batch win a tie.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Head {
    key: Vec<u8>,
    batch: usize,
    change: Change,
}

impl Head {
    /// Reads the batch's next change. Returns `false` at the end of the batch.
    fn advance(&mut self, reader: &mut BufReader<Section<'_>>) -> io::Result<bool> {
        if reader.fill_buf()?.is_empty() {
            return Ok(false);
        }
        let mut header = [[0; 4]; 2];
        reader.read_exact(header.as_flattened_mut())?;
        let [key_bytes, value_bytes] = header;
        self.change = match u32::from_le_bytes(value_bytes) {
            DELETED => Change::Delete,
            value_bytes => Change::Put { value_bytes },
        };
        self.key.resize(u32::from_le_bytes(key_bytes) as usize, 0);
        reader.read_exact(&mut self.key)?;
        Ok(true)
    }
}

/// Reads a part of a file, independently of other readers of that file.
struct Section<'a> {
    file: &'a File,
    unread: Range<u64>,
    meter: &'a Meter,
}

impl Read for Section<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let left = usize::try_from(self.unread.end - self.unread.start).unwrap_or(usize::MAX);
        let length = buffer.len().min(left);
        self.file.read_exact_at(&mut buffer[..length], self.unread.start)?;
        self.unread.start += length as u64;
        self.meter.add(length);
        Ok(length)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_are_sorted_by_key_and_keep_their_order_within_a_key_across_batches() {
        let change = |number: u32| {
            let key = vec![(number * 7 % 5) as u8 * 60; (number * 11 % 4) as usize];
            (
                key,
                if number.is_multiple_of(3) {
                    Change::Delete
                } else {
                    Change::Put { value_bytes: 500 - number }
                },
            )
        };
        let mut changes: Vec<(Vec<u8>, Change)> = (0..500).map(change).collect();
        changes.insert(250, (vec![1; 3 * BUFFER_BYTES], Change::Delete));
        let mut expected = changes.clone();
        expected.sort_by(|left, right| left.0.cmp(&right.0));

        for batch_bytes in [1, 300, BATCH_BYTES] {
            let dir = tempfile::tempdir().unwrap();
            let mut sorter = Sorter { batch_bytes, ..Sorter::new(dir.path()).unwrap() };
            changes.iter().for_each(|(key, change)| sorter.add(key, *change).unwrap());
            let sorted = sorter.finish().unwrap();
            let meter = Meter::begin("merging", sorted.bytes());
            let mut merged = Vec::new();
            sorted.for_each(&meter, |key, change| merged.push((key.to_vec(), change))).unwrap();
            assert!(merged == expected, "batches of {batch_bytes} bytes");
            assert_eq!(meter.bytes(), sorted.bytes());
            assert_eq!(dir.path().read_dir().unwrap().count(), 0);
        }
    }
}
