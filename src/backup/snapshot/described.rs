//! The description of a snapshot, which lets us plan with a compressed or encrypted snapshot without unpacking it.
//!
//! An encrypted snapshot has its description in a JSON file next to it. A compressed snapshot ends with a skippable
//! zstd frame that holds `etcdctl-stack/1 `, followed by the JSON.
//! <https://www.rfc-editor.org/rfc/rfc8878#section-3.1.2>

use std::{io, path::Path};

use serde::{Deserialize, Serialize};

use super::{Error, contents, tail};
use crate::value::{canonical::hex, member::Contents};

/// The magic number of a skippable frame.
const SKIPPABLE: u32 = 0x184D_2A50;
/// Precedes the description. The number is the version of this format.
const MARKER: &[u8] = b"etcdctl-stack/1 ";
/// How many bytes to read from the end of a compressed snapshot to find its description.
pub(crate) const MAX_DESCRIPTION_BYTES: usize = 16 << 10;

/// A snapshot's metadata. It is stored as JSON next to an encrypted snapshot, and at the end of a compressed
/// snapshot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Described {
    /// The SHA-256 in the snapshot's trailer. It is not verified until the whole snapshot is read.
    pub sha256: String,
    /// The snapshot's size before compression and encryption.
    pub bytes: u64,
    /// The cluster's state as recorded in the snapshot.
    pub contents: Contents,
}

/// Why a snapshot's description cannot be read.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Undescribed {
    #[error("the snapshot was written by a later release of etcdctl-stack; upgrade to read it")]
    NewerFormat,
    #[error(
        "the metadata at the end of the file is missing. If another tool compressed the snapshot, pass a \
         local copy of it to `--restore` instead"
    )]
    NoFrame,
    #[error(
        "its `.about.json` file is missing or damaged; decrypt a local copy of the snapshot with `age -d`, \
         and pass the decrypted file instead"
    )]
    NoFile,
    #[error("it is truncated")]
    Truncated,
}

impl Described {
    /// Describes a plain snapshot file.
    pub(crate) fn from_file(file: &Path) -> Result<Self, Error> {
        let in_file = |reason| Error::File { path: file.to_owned(), reason };
        let tail = tail(file).map_err(in_file)?;
        let found = file.metadata().map_err(in_file)?;
        Ok(Described { sha256: hex(&tail), bytes: found.len(), contents: contents(file) })
    }

    /// Parses the file next to an encrypted snapshot.
    pub(crate) fn from_json(json: &[u8]) -> Result<Self, Undescribed> {
        serde_json::from_slice(json).map_err(|_| Undescribed::NoFile)
    }

    /// Parses the last bytes of a compressed snapshot.
    pub(crate) fn from_last_bytes(tail: &[u8]) -> Result<Self, Undescribed> {
        if has_newer_format(tail) {
            return Err(Undescribed::NewerFormat);
        }
        let marker = tail.windows(MARKER.len()).rposition(|window| window == MARKER);
        let json = &tail[marker.ok_or(Undescribed::NoFrame)? + MARKER.len()..];
        serde_json::from_slice(json).map_err(|_| Undescribed::NoFrame)
    }

    /// Returns the frame that ends a compressed snapshot.
    pub(crate) fn to_frame(&self) -> io::Result<Vec<u8>> {
        let payload = [MARKER, &serde_json::to_vec(self)?].concat();
        let length = u32::try_from(payload.len()).map_err(io::Error::other)?;
        Ok([&SKIPPABLE.to_le_bytes()[..], &length.to_le_bytes(), &payload].concat())
    }
}

/// Whether the last bytes of a file have the marker of a later version of this format.
fn has_newer_format(tail: &[u8]) -> bool {
    let unversioned = b"etcdctl-stack/";
    tail.windows(8 + MARKER.len()).any(|frame| {
        let marker = &frame[8..];
        frame.starts_with(&SKIPPABLE.to_le_bytes()) && marker.starts_with(unversioned) && marker != MARKER
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_newer_format_is_not_mistaken_for_damage() {
        let described = Described { sha256: "5a".into(), bytes: 1, contents: Contents::default() };
        let mut frame = described.to_frame().unwrap();
        assert_eq!(Described::from_last_bytes(&frame), Ok(described));
        frame[8 + MARKER.len() - 2] = b'2';
        assert_eq!(Described::from_last_bytes(&frame), Err(Undescribed::NewerFormat));
    }
}
