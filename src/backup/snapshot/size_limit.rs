//! Stops the unpacking of a snapshot that is much larger than its database. A small archive could otherwise fill the
//! disk before its checksum is known.

use thiserror::Error;

use super::bolt::Database;
use crate::value::{limit, quantity::Quantity};

/// How much data may follow a database's last page. bbolt grows its file 16 MiB ahead of the pages in use, so a file
/// copied from a member's volume has that much unused space.
const SLACK_BYTES: u64 = 17 << 20;
/// Enough bytes for both meta pages, at the largest page size.
const META_PAGES_BYTES: usize = 128 << 10;

/// Counts unpacked bytes against the size that the database declares in its meta pages.
#[derive(Default)]
pub(crate) struct SizeLimit {
    /// The first bytes, up to `META_PAGES_BYTES`.
    start: Vec<u8>,
    bytes: u64,
}

/// Why unpacking was stopped.
#[derive(Debug, Error)]
pub(crate) enum TooLarge {
    #[error("the data continues far beyond the {} that its database declares", Quantity::in_mebibytes(*.0))]
    ForItsDatabase(u64),
    #[error("{0}")]
    ForAnyDatabase(limit::Exceeded),
}

impl SizeLimit {
    /// Counts the next piece. Data that does not start with a database counts as declaring a size of zero.
    pub fn admit(&mut self, piece: &[u8]) -> Result<(), TooLarge> {
        let wanted = META_PAGES_BYTES - self.start.len();
        self.start.extend(piece.iter().take(wanted));
        self.bytes += piece.len() as u64;
        let declared = Database::declared_size(&self.start).unwrap_or(0);
        if self.bytes > declared.saturating_add(SLACK_BYTES) {
            return Err(TooLarge::ForItsDatabase(declared));
        }
        limit::UNPACKED.admit(self.bytes).map_err(TooLarge::ForAnyDatabase)
    }
}
