//! The extensions that say how a snapshot is stored: `NAME.db[.zst][.age]`.

use super::{member::Id, recipient::ENCRYPTED};

const COMPRESSED: &str = ".zst";

/// How new snapshots are stored in a bucket or on a PVC.
#[derive(Clone, Copy, Debug, Default)]
pub struct Encoding<'a> {
    /// Whether snapshots are compressed. Compression happens before encryption.
    pub compress: bool,
    /// The public keys that snapshots are encrypted to, if any.
    pub encrypt_to: &'a [String],
}

impl Encoding<'_> {
    /// Adds the compression and encryption extensions to the file name `plain`. Only snapshots get `.zst`, because
    /// change log segments are already compressed.
    pub fn encoded_name(self, plain: &str) -> String {
        let compressed = if self.compress && plain.ends_with(".db") { COMPRESSED } else { "" };
        let encrypted = if self.encrypt_to.is_empty() { "" } else { ENCRYPTED };
        format!("{plain}{compressed}{encrypted}")
    }
}

/// Whether this is the name of a compressed snapshot, encrypted or not.
pub fn is_compressed(name: &str) -> bool {
    name.trim_end_matches(ENCRYPTED).strip_suffix(COMPRESSED).is_some_and(|rest| rest.ends_with(".db"))
}

/// Returns the name of a snapshot once it is decrypted and decompressed.
pub fn plain(name: &str) -> &str {
    let decrypted = name.trim_end_matches(ENCRYPTED);
    if is_compressed(name) { decrypted.trim_end_matches(COMPRESSED) } else { decrypted }
}

/// Returns the name of a snapshot without any of its extensions.
pub fn stem(name: &str) -> &str {
    plain(name).trim_end_matches(".db")
}

/// Returns the namespace and the stack in a snapshot's file name.
pub fn stack_of_snapshot(name: &str) -> Option<(&str, &str)> {
    name.rsplitn(4, '-').nth(3)?.split_once('_')
}

/// Returns the ID of the cluster in a snapshot's file name or path.
pub fn cluster_of_snapshot(name: &str) -> Option<Id> {
    name.rsplit('-').nth(2)?.parse().ok()
}
