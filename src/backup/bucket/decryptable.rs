//! Tests whether the private keys open the backups: those that a client would write, and those that are stored.

use futures::{StreamExt as _, stream};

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

    /// Like [`Self::require_decryptable`], but tells a missing key from a wrong one. Returns `None` if this client does
    /// not encrypt.
    pub(crate) fn decryption_of_new_snapshots(&self, below: &Address) -> Option<Decryption> {
        if self.keys.public.is_empty() {
            None
        } else if !self.keys.has_private_key() {
            Some(Decryption::NotTested)
        } else if self.require_decryptable(below).is_ok() {
            Some(Decryption::Tested)
        } else {
            Some(Decryption::Failed)
        }
    }

    /// Tries the private keys on each proven, encrypted snapshot, and updates its `decryption`. Does nothing without a
    /// private key.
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
            let can_decrypt = self.can_decrypt(snapshot).await;
            snapshot.decryption = Some(if can_decrypt { Decryption::Tested } else { Decryption::Failed });
        };
        stream::iter(encrypted).for_each_concurrent(CONCURRENT_HEADER_READS, test).await;
    }

    async fn can_decrypt(&self, snapshot: &StoredSnapshot) -> bool {
        let Ok(address) = snapshot.path.to_string_lossy().parse::<Address>() else { return false };
        let header = self.read_range(&address, 0..snapshot.bytes.min(MAX_HEADER_BYTES)).await;
        header.is_ok_and(|header| self.keys.require_match(&address, &header).is_ok())
    }
}
