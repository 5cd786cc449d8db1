//! Interprets the files in a backup location. Directories, buckets and PVCs all use these rules, so a copy of a
//! bucket lists the same snapshots as the bucket. Does no I/O.
//!
//! These files belong to the snapshot `NAME`:
//!
//! ```text
//! NAME.db[.zst][.age]     the snapshot
//! NAME[.db].proof.json    its proof; with `.db` if the snapshot was compressed when it was proven
//! NAME[.db].about.json    its description, if it is encrypted; with `.db` if it is compressed
//! NAME.install.v1.ID      the mark of the install that saved it
//! NAME.kubernetes.*       the Kubernetes cluster that it came from, if it is in a local directory
//! ```

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

use super::{
    DrillProof, PROOF, StoredSnapshot, TRAILER,
    described::{Described, MAX_DESCRIPTION_BYTES, Undescribed},
    destroyed::DestroyMark,
    marks, named, require_trailer,
    stored::file_name_prefix,
};
use crate::value::{
    canonical::hex,
    install::InstallMark,
    member::Id,
    recipient::ENCRYPTED,
    snapshot_name::{is_compressed, plain, stem},
};

/// The extension of the file that describes an encrypted snapshot.
pub(crate) const DESCRIPTION: &str = "about.json";

/// The snapshots of a stack in one location.
#[derive(Clone, Default)]
pub struct Listing<T> {
    /// Newest first.
    pub snapshots: Vec<T>,
    /// A message for each file that looks like a backup of the stack, but is not listed.
    pub skipped: Vec<String>,
    /// The records of each `destroy` that deleted the stack's data.
    pub destroy_marks: Vec<DestroyMark>,
}

impl<T> Listing<T> {
    /// Returns this listing with other snapshots.
    pub(crate) fn with_snapshots<U>(&self, snapshots: Vec<U>) -> Listing<U> {
        Listing { snapshots, skipped: self.skipped.clone(), destroy_marks: self.destroy_marks.clone() }
    }
}

/// A snapshot of which only the names of its files are known.
pub(crate) struct Entry {
    /// The snapshot's file name.
    pub name: String,
    /// The file name of its proof, if there is one.
    pub proof: Option<String>,
    /// What the name says about the snapshot. The caller replaces `path`, which is only the file name.
    pub snapshot: StoredSnapshot,
}

/// The bytes that identify a snapshot's contents.
pub(crate) enum Identifier {
    /// The whole file with this name.
    File(String),
    /// This many bytes at the end of the snapshot.
    LastBytes(usize),
}

/// Finds a stack's snapshots among files, which are given as names with sizes.
pub(crate) fn find_snapshots(namespace: &str, stack: &str, files: &BTreeMap<String, u64>) -> Listing<Entry> {
    let entry = |(name, bytes): (&String, &u64)| {
        let snapshot = named(namespace, stack, plain(name))
            .filter(|snapshot| snapshot.cluster_id.parse::<Id>().is_ok())?;
        let proof = proof_names(name).into_iter().find(|proof| files.contains_key(proof));
        Some(Entry {
            name: name.clone(),
            proof,
            snapshot: StoredSnapshot {
                bytes: *bytes,
                marks: marks::find(name, files),
                kubernetes_cluster: marks::find_kubernetes_cluster(name, files),
                ..snapshot
            },
        })
    };
    let mut snapshots: Vec<Entry> = files.iter().filter_map(entry).collect();
    // If a snapshot was unpacked in place, the shortest name is the easiest to restore. `latest` picks the last one.
    snapshots
        .sort_by_key(|entry| Reverse((entry.snapshot.saved_at, entry.snapshot.revision, entry.name.len())));
    let prefix = file_name_prefix(namespace, stack);
    let stems: BTreeSet<&str> = snapshots.iter().map(|entry| stem(&entry.name)).collect();
    let is_listed = |name: &str| name.match_indices('.').any(|(dot, _)| stems.contains(&name[..dot]));
    let unlisted = files.keys().filter(|name| looks_like_snapshot(name, &prefix) && !is_listed(name));
    let skipped = unlisted.map(|name| {
        format!(
            "`{name}` looks like a snapshot of this stack, but is not listed, because it was renamed or \
             repacked. To use it, pass its path to `--restore`"
        )
    });
    Listing {
        skipped: skipped.collect(),
        snapshots,
        destroy_marks: DestroyMark::find(namespace, stack, files),
    }
}

/// Whether a name starts like a snapshot's name, up to the date, and has `.db` in it. Temporary files of an upload
/// to a PVC, which contain `#`, do not count.
fn looks_like_snapshot(name: &str, prefix: &str) -> bool {
    let time = name.strip_prefix(prefix).and_then(|rest| rest.splitn(3, '-').nth(2));
    let has_date = time.and_then(|time| time.split_once('T')).is_some_and(|(date, _)| date.len() == 8);
    let is_metadata = name.ends_with(".json") || name.contains(".install.") || name.contains(".kubernetes.");
    has_date && name.contains(".db") && !is_metadata && !name.contains('#')
}

/// Returns the name under which a snapshot's proof or description is written.
pub(crate) fn metadata_name(snapshot: &str, extension: &str) -> String {
    Path::new(snapshot.trim_end_matches(ENCRYPTED)).with_extension(extension).display().to_string()
}

/// Returns the names that a snapshot's proof can have, in order of preference. The proof keeps its name if a user
/// unpacks the snapshot.
fn proof_names(snapshot: &str) -> [String; 2] {
    let other_form = if is_compressed(snapshot) { "" } else { ".db" };
    [metadata_name(snapshot, PROOF), format!("{}{other_form}.{PROOF}", stem(snapshot))]
}

/// Returns the files to delete with a snapshot, including the snapshot itself, in a safe order. If the deletion is
/// interrupted, what remains is at worst an unproven snapshot that still has its mark.
pub(crate) fn files_to_delete(snapshot: &str, marks: &[InstallMark]) -> Vec<String> {
    let mut files = Vec::from(proof_names(snapshot));
    files.push(snapshot.to_owned());
    if snapshot.ends_with(ENCRYPTED) {
        files.push(metadata_name(snapshot, DESCRIPTION));
    }
    files.extend(marks.iter().map(|mark| marks::file_name(snapshot, mark)));
    files
}

impl Entry {
    /// Says what to read for [`Entry::complete`]. Returns `None` if the listing already tells everything.
    pub fn identifier(&self) -> Option<Identifier> {
        let is_compressed = is_compressed(&self.name);
        if self.proof.is_none() && !is_compressed {
            None
        } else if self.name.ends_with(ENCRYPTED) {
            Some(Identifier::File(metadata_name(&self.name, DESCRIPTION)))
        } else {
            Some(Identifier::LastBytes(if is_compressed { MAX_DESCRIPTION_BYTES } else { TRAILER }))
        }
    }

    /// Returns the snapshot as if its proof, if it has one, had been read and were valid.
    pub fn presumed(&self) -> StoredSnapshot {
        StoredSnapshot {
            proven_at: self.proof.as_ref().map(|_| self.snapshot.saved_at),
            ..self.snapshot.clone()
        }
    }

    /// Returns the snapshot with its proof and its uncompressed size. A missing file is passed as no bytes.
    pub fn complete(self, identifier: &[u8], proof: &[u8]) -> StoredSnapshot {
        let why = match self.sha256_and_size(identifier) {
            Ok((sha256, bytes)) => {
                let uncompressed_bytes = is_compressed(&self.name).then_some(bytes);
                return StoredSnapshot {
                    uncompressed_bytes,
                    ..self.snapshot.with_proof(DrillProof::of(proof, &sha256))
                };
            }
            Err(why) => why,
        };
        let reason = format!("`{}` cannot be used: {why}", self.name);
        match why {
            // The snapshot itself may be intact and proven, so it must not be passed over or deleted.
            Undescribed::NewerFormat => self.into_unreadable(reason),
            Undescribed::NoFile if self.proof.is_some() => self.into_unreadable(reason),
            Undescribed::NoFile | Undescribed::NoFrame | Undescribed::Truncated => {
                StoredSnapshot { unusable: Some(reason), ..self.snapshot }
            }
        }
    }

    /// Returns the snapshot, marked as unreadable. One such snapshot must not hide the others.
    pub fn into_unreadable(self, reason: String) -> StoredSnapshot {
        StoredSnapshot { unreadable: Some(reason), ..self.snapshot }
    }

    fn sha256_and_size(&self, identifier: &[u8]) -> Result<(String, u64), Undescribed> {
        let described = if self.name.ends_with(ENCRYPTED) {
            Described::from_json(identifier)
        } else if is_compressed(&self.name) {
            Described::from_last_bytes(identifier)
        } else {
            require_trailer(self.snapshot.bytes).map_err(|_| Undescribed::Truncated)?;
            return Ok((hex(identifier), self.snapshot.bytes));
        };
        described.map(|described| (described.sha256, described.bytes))
    }
}
