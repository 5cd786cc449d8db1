//! Encrypts objects whose names end with `.age` on upload, and decrypts them on download. The format is compatible
//! with the `age` program.

use std::{
    io::{self, Write},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use age::{DecryptError, Decryptor, Identity, stream::StreamWriter};
use bytes::Bytes;
use futures::{
    AsyncReadExt as _, StreamExt as _, TryStreamExt as _,
    stream::{self, BoxStream},
};

use super::Error;
use crate::{
    clients::input,
    stack::Address,
    value::{
        limit,
        recipient::{self, ENCRYPTED, NO_PRIVATE_KEY, NOT_SET, VARIABLE},
    },
};

/// How much is decrypted at a time.
const CHUNK: usize = 64 << 10;

/// The encryption keys for a bucket.
#[derive(Default)]
pub struct Keys {
    /// New objects are encrypted to each of these.
    pub public: Vec<String>,
    /// The private keys from the environment: the output of `age-keygen`, or keys separated by whitespace or
    /// commas.
    pub private: String,
}

pub fn is_encrypted(address: &Address) -> bool {
    address.path.ends_with(ENCRYPTED)
}

/// Whether a pod's error message says that the pod has no private key, as opposed to a wrong one. The pod may run
/// an older image, and its termination message only has text.
pub fn reports_missing_key(message: &str) -> bool {
    [NOT_SET, NO_PRIVATE_KEY].iter().any(|why| message.contains(&format!("{VARIABLE} {why}")))
}

impl Keys {
    /// Returns an upload buffer for a new object. The buffer encrypts if the object's name ends with `.age`.
    pub fn upload_buffer(&self, to: &Address) -> Result<UploadBuffer, Error> {
        let ready = SharedBuffer::default();
        if !is_encrypted(to) {
            return Ok(UploadBuffer { encrypting: None, ready });
        }
        let failed = |why: String| Error::Key(format!("{to} cannot be encrypted: {why}"));
        let encrypting = recipient::encryptor(&self.public).map_err(failed)?.wrap_output(ready.clone());
        Ok(UploadBuffer { encrypting: Some(encrypting.map_err(|error| failed(error.to_string()))?), ready })
    }

    /// Decrypts a small object, or the first bytes of a large one.
    pub fn decrypt(&self, from: &Address, bytes: &[u8], most: u64) -> Result<Vec<u8>, Error> {
        let keys = self.identities(from)?;
        let opened =
            Decryptor::new_buffered(bytes).and_then(|file| file.decrypt(keys.iter().map(as_identity)));
        let plain = io::Read::take(opened.map_err(|error| header_error(from, error))?, most);
        input::all(plain, limit::SEGMENT).map_err(|error| read_error(from, error))
    }

    /// Decrypts an object piece by piece.
    pub async fn decrypt_stream<'a>(
        &self,
        from: &Address,
        pieces: BoxStream<'a, Result<Bytes, Error>>,
    ) -> Result<BoxStream<'a, Result<Bytes, Error>>, Error> {
        let keys = self.identities(from)?;
        let from = from.clone();
        let file = Decryptor::new_async_buffered(pieces.map_err(io::Error::other).into_async_read()).await;
        let plain = file.and_then(|file| file.decrypt_async(keys.iter().map(as_identity)));
        let plain = plain.map_err(|error| header_error(&from, error))?;
        let pieces = stream::try_unfold(plain, |mut plain| async move {
            let mut piece = vec![0; CHUNK];
            let length = plain.read(&mut piece).await?;
            Ok((length > 0).then(|| (Bytes::from(piece).slice(..length), plain)))
        });
        Ok(pieces.map_err(move |error| read_error(&from, error)).boxed())
    }

    /// Checks that a private key opens the object that starts with `bytes`. Only the object's header is needed.
    pub fn require_match(&self, from: &Address, bytes: &[u8]) -> Result<(), Error> {
        self.decrypt(from, bytes, 0).map(drop)
    }

    /// Whether there is any private key, even a mistyped one.
    pub fn has_private_key(&self) -> bool {
        !recipient::private_keys_in(&self.private).is_empty()
    }

    fn identities(&self, of: &Address) -> Result<Vec<Box<dyn Identity + Send + Sync>>, Error> {
        recipient::identities(&self.private)
            .map_err(|why| Error::Key(format!("{of} is encrypted, but {VARIABLE} {why}")))
    }
}

#[expect(clippy::borrowed_box, reason = "it is mapped over a list of boxes")]
fn as_identity(key: &Box<dyn Identity + Send + Sync>) -> &dyn Identity {
    key.as_ref()
}

fn header_error(from: &Address, error: DecryptError) -> Error {
    match error {
        DecryptError::NoMatchingKeys => {
            Error::Key(format!("{from} was not encrypted to any of the keys in {VARIABLE}"))
        }
        DecryptError::Io(error) => read_error(from, error),
        _ => damaged_object_error(from),
    }
}

/// Unwraps a download error that `age` reported as an I/O error. Any other I/O error means that the object is corrupt.
fn read_error(from: &Address, error: io::Error) -> Error {
    error.downcast().unwrap_or_else(|_| damaged_object_error(from))
}

fn damaged_object_error(from: &Address) -> Error {
    Error::Unusable(from.clone(), "it is damaged or truncated, and cannot be decrypted".to_owned())
}

/// Buffers the bytes of an upload, encrypting them if necessary.
pub struct UploadBuffer {
    encrypting: Option<StreamWriter<SharedBuffer>>,
    ready: SharedBuffer,
}

impl UploadBuffer {
    /// Appends the object's next bytes.
    pub fn add(&mut self, bytes: &[u8]) -> io::Result<()> {
        match &mut self.encrypting {
            Some(encrypting) => encrypting.write_all(bytes),
            None => self.ready.write_all(bytes),
        }
    }

    /// Appends the object's last bytes, and finishes the encryption.
    pub(crate) fn finish(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.add(bytes)?;
        if let Some(encrypting) = self.encrypting.take() {
            encrypting.finish()?;
        }
        Ok(())
    }

    /// Returns the number of bytes that are ready to send.
    pub fn ready(&self) -> usize {
        self.ready.bytes().len()
    }

    /// Removes and returns up to `most` bytes that are ready to send.
    pub fn take(&mut self, most: usize) -> Vec<u8> {
        let mut bytes = self.ready.bytes();
        let length = most.min(bytes.len());
        let rest = bytes.split_off(length);
        std::mem::replace(&mut bytes, rest)
    }
}

/// The bytes to send. The buffer is shared because `age` owns its writer until the encryption finishes.
#[derive(Clone, Default)]
struct SharedBuffer(Arc<Mutex<Vec<u8>>>);

impl SharedBuffer {
    fn bytes(&self) -> MutexGuard<'_, Vec<u8>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Write for SharedBuffer {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.bytes().write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
