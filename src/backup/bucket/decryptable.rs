//! Tests whether the private keys open the backups: those that a client would write, and those that are stored.

use futures::{StreamExt as _, TryStreamExt as _, future, stream};

use super::{Bucket, Error, is_encrypted};
use crate::{
    backup::snapshot::{Decryption, StoredSnapshot},
    stack::Address,
};

/// How much of a snapshot is read to get its age header. A post-quantum recipient takes about 1.6 KiB.
const MAX_HEADER_BYTES: u64 = 64 << 10;
/// How many headers are read at once.
const CONCURRENT_HEADER_READS: usize = 8;

impl Bucket {
    /// Checks that the private keys can decrypt what this client writes. Sends no request.
    pub(crate) fn require_decryptable(&self, below: &Address) -> Result<(), Error> {
        let address = below.below(&self.name_with_suffixes("*"));
        let bytes = self.encrypt_if_needed(&address, b"")?;
        if is_encrypted(&address) { self.keys.require_match(&address, &bytes) } else { Ok(()) }
    }

    /// Whether this client has private keys, of which none opens what it writes.
    pub(crate) fn has_wrong_key(&self, below: &Address) -> bool {
        self.keys.has_private_key() && self.require_decryptable(below).is_err()
    }

    /// Reads a stored snapshot back, and decrypts all of it. Returns `None` if the snapshot is not encrypted, and fails
    /// only if it is damaged.
    pub(super) async fn decrypt_stored(&self, snapshot: &Address) -> Result<Option<Decryption>, Error> {
        if !is_encrypted(snapshot) {
            return Ok(None);
        }
        if !self.keys.has_private_key() {
            return Ok(Some(Decryption::NotTested));
        }
        let read = async { self.stream_decrypted(snapshot).await?.try_for_each(|_| future::ok(())).await };
        Ok(Some(match read.await {
            Ok(()) => Decryption::Tested,
            Err(error @ Error::Unusable(..)) => return Err(error),
            Err(Error::Key(_)) => Decryption::Failed,
            Err(_) => Decryption::NotTested,
        }))
    }

    /// Tries the private keys on each proven, encrypted snapshot, and marks those that they do not open. Does nothing
    /// without a private key.
    ///
    /// The proof is not enough, because the keys may have changed since it was written, and earlier releases also
    /// proved snapshots that no key opens. A snapshot whose header cannot be read counts as failed, which only causes
    /// more backups to be kept.
    pub(crate) async fn test_decryption(&self, snapshots: &mut [StoredSnapshot]) {
        if !self.keys.has_private_key() {
            return;
        }
        let encrypted = snapshots.iter_mut().filter(|snapshot| snapshot.decryption.is_some());
        let test = async |snapshot: &mut StoredSnapshot| {
            if !self.can_decrypt(snapshot).await {
                snapshot.decryption = Some(Decryption::Failed);
            }
        };
        stream::iter(encrypted).for_each_concurrent(CONCURRENT_HEADER_READS, test).await;
    }

    async fn can_decrypt(&self, snapshot: &StoredSnapshot) -> bool {
        let Ok(address) = snapshot.path.to_string_lossy().parse::<Address>() else { return false };
        let header = self.read_range(&address, 0..snapshot.bytes.min(MAX_HEADER_BYTES)).await;
        header.is_ok_and(|header| self.keys.require_match(&address, &header).is_ok())
    }
}
