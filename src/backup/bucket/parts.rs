//! Splits a file into the parts of an upload. The object's suffixes determine whether the data is compressed,
//! encrypted, or compressed and then encrypted.

use std::{io, path::Path};

use tokio::{fs::File, io::AsyncReadExt as _};

use super::{
    Described, Error,
    compression::Compressor,
    encryption::{Keys, UploadBuffer},
};
use crate::{stack::Address, value::snapshot_name::is_compressed};

/// The size of every part but the last.
const PART_SIZE: usize = 8 << 20;
/// How much of the file is read at a time.
const READ_SIZE: usize = 1 << 20;

/// A file that is being uploaded.
pub struct Parts {
    /// The size of the file.
    pub size: u64,
    file: File,
    /// The number of bytes left to read, or `None` after the last piece. An empty file yields one empty piece.
    unread: Option<u64>,
    compressor: Option<Compressor>,
    outgoing: UploadBuffer,
}

/// One part of an upload.
pub struct Part {
    /// The bytes to upload. Empty if there are no more parts.
    pub bytes: Vec<u8>,
    /// How much of the file was read for this part. Progress is counted in these bytes, because the compressed
    /// size is not known in advance.
    pub bytes_read: usize,
}

impl Parts {
    pub async fn open(path: &Path, to: &Address, keys: &Keys) -> Result<Self, Error> {
        let in_file = |reason| Error::File { path: path.to_owned(), reason };
        let file = File::open(path).await.map_err(in_file)?;
        let size = file.metadata().await.map_err(in_file)?.len();
        let compressor = if is_compressed(&to.path) {
            Some(Compressor::new(&Described::from_file(path)?).map_err(in_file)?)
        } else {
            None
        };
        Ok(Parts { size, file, unread: Some(size), compressor, outgoing: keys.upload_buffer(to)? })
    }

    /// Whether the upload is certain to fit in one part, even if encryption or compression makes it slightly larger.
    pub fn fits_in_one_part(&self) -> bool {
        self.size <= (PART_SIZE - READ_SIZE) as u64
    }

    pub async fn next(&mut self) -> io::Result<Part> {
        let mut bytes_read = 0;
        while let Some(unread) = self.unread
            && self.outgoing.ready() < PART_SIZE
        {
            let mut piece = vec![0; READ_SIZE.min(usize::try_from(unread).unwrap_or(READ_SIZE))];
            bytes_read += self.file.read_exact(&mut piece).await?;
            let is_last = unread == piece.len() as u64;
            self.unread = if is_last { None } else { Some(unread - piece.len() as u64) };
            if let Some(compressor) = &mut self.compressor {
                piece = if is_last { compressor.finish(&piece)? } else { compressor.compress(&piece)? };
            }
            if is_last {
                self.outgoing.finish(&piece)?;
            } else {
                self.outgoing.add(&piece)?;
            }
        }
        Ok(Part { bytes: self.outgoing.take(PART_SIZE), bytes_read })
    }
}
