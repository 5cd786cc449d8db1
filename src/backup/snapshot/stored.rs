//! A stored snapshot, its name and its proof.
//!
//! A snapshot's name identifies its stack, cluster, revision and time. Its proof is a small file next to it that
//! records a successful drill. The proof contains the snapshot's hash, so it does not apply to a different file
//! with the same name.

use std::{
    fs::{self, File},
    io::{self, Read as _, Seek as _, SeekFrom},
    path::{Path, PathBuf},
};

use jiff::{Timestamp, civil::DateTime, tz::Offset};
use serde::{Deserialize, Serialize};

use super::TRAILER;
use crate::{
    clients::input,
    value::{install::InstallMark, kubernetes_cluster::KubernetesCluster, limit, recipient::ENCRYPTED},
};

/// A snapshot of a stack.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct StoredSnapshot {
    /// The file's path, or its address in a bucket.
    pub path: PathBuf,
    /// When the snapshot was saved.
    pub saved_at: Timestamp,
    /// A lower bound on the snapshot's revision.
    pub revision: i64,
    /// The ID of the cluster that the snapshot was taken from.
    pub cluster_id: String,
    /// The file's size.
    pub bytes: u64,
    /// The size of a compressed snapshot once it is unpacked. `None` if it is not compressed, or cannot be read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub uncompressed_bytes: Option<u64>,
    /// When the snapshot passed a drill; `None` if it never has.
    pub proven_at: Option<Timestamp>,
    /// Whether the snapshot is known to decrypt. `None` unless it is both encrypted and proven.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub decryption: Option<Decryption>,
    /// The error, if the snapshot or its proof cannot be read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unreadable: Option<String>,
    /// The reason, if the file was read but is truncated or lacks its description. It then counts as not proven.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unusable: Option<String>,
    /// Whether the change log was verified from the previous snapshot up to this snapshot.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub proves_log: bool,
    /// Which install saved the snapshot. Empty if an earlier release saved it.
    #[serde(skip)]
    pub marks: Vec<InstallMark>,
    /// The Kubernetes cluster that a local snapshot came from, if that was recorded.
    #[serde(skip)]
    pub kubernetes_cluster: Option<KubernetesCluster>,
    /// Whether this is the last snapshot before a `destroy` deleted the data.
    #[serde(skip)]
    pub is_final: bool,
}

/// Whether a private key has opened an encrypted snapshot. A backup runs its drill before it encrypts the snapshot, so
/// passing that drill does not show this.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Decryption {
    /// The stored file has been decrypted.
    Tested,
    /// The stored file has not been decrypted, for example because the private key is kept offline.
    NotTested,
    /// The proof is from an earlier release.
    NotRecorded,
    /// This process has private keys, but could not decrypt the snapshot with them. No proof says this.
    Failed,
}

impl StoredSnapshot {
    /// Whether the snapshot may take the place of older ones: it is proven, and has not failed to decrypt.
    pub(crate) fn is_dependable(&self) -> bool {
        self.proven_at.is_some() && self.decryption != Some(Decryption::Failed)
    }

    /// Whether the snapshot is proven, and is either plain or has been decrypted.
    pub(crate) fn is_known_to_open(&self) -> bool {
        self.proven_at.is_some() && matches!(self.decryption, None | Some(Decryption::Tested))
    }

    /// Returns the disk space that the snapshot needs in order to be restored.
    pub(crate) fn restored_bytes(&self) -> u64 {
        self.uncompressed_bytes.unwrap_or(self.bytes)
    }

    /// Fills in the fields that come from the snapshot's proof.
    pub(crate) fn with_proof(self, proof: Option<DrillProof>) -> Self {
        let proves_log = proof.as_ref().is_some_and(|proof| proof.proves_log);
        let decryption = proof.as_ref().map(|proof| proof.decryption.unwrap_or(Decryption::NotRecorded));
        let decryption = decryption.filter(|_| is_encrypted(&self.path));
        StoredSnapshot { proven_at: proof.map(|proof| proof.proven_at), decryption, proves_log, ..self }
    }
}

/// The record of a successful drill.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct DrillProof {
    /// `None` in format 1. Later formats only add fields, so every release can read every proof.
    format: Option<u32>,
    sha256: String,
    proven_at: Timestamp,
    /// Only set for encrypted snapshots, since format 2.
    #[serde(skip_serializing_if = "Option::is_none")]
    decryption: Option<Decryption>,
    /// Only set for change logs in format 1.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    proves_log: bool,
}

impl DrillProof {
    /// Parses a proof. Returns `None` if it is invalid or was written for a different SHA-256.
    pub fn of(json: &[u8], sha256: &str) -> Option<Self> {
        serde_json::from_slice::<DrillProof>(json).ok().filter(|proof| proof.sha256 == sha256)
    }
}

/// The version of the proofs that this release writes.
const PROOF_FORMAT: u32 = 2;

/// The extension of a proof file.
pub(crate) const PROOF: &str = "proof.json";

pub(crate) const TIME: &str = "%Y%m%dT%H%M%SZ";

/// Returns the snapshots that are older than the `keep` newest dependable snapshots. Snapshots of an earlier cluster
/// with the same name are never returned, because they cannot be taken again.
pub fn outdated<'a>(all: &'a [StoredSnapshot], cluster_id: &str, keep: usize) -> Vec<&'a StoredSnapshot> {
    let mut same_cluster: Vec<&StoredSnapshot> =
        all.iter().filter(|snapshot| snapshot.cluster_id == cluster_id).collect();
    same_cluster.sort_by_key(|snapshot| std::cmp::Reverse(snapshot.saved_at));
    // With a Helm chart, a new cluster can get the old cluster's ID, but its revisions start over. Keep the old
    // cluster's snapshots. Also keep the new cluster's first snapshot, whose lower revision is the only sign that the
    // cluster was recreated.
    if let Some(first) = same_cluster.windows(2).position(|pair| pair[0].revision < pair[1].revision) {
        same_cluster.truncate(first);
    }
    let mut counted = same_cluster.iter().filter(|snapshot| snapshot.is_dependable());
    let Some(oldest) = keep.checked_sub(1).and_then(|last| counted.nth(last)) else { return Vec::new() };
    same_cluster.iter().copied().filter(|snapshot| snapshot.saved_at < oldest.saved_at).collect()
}

/// Records that this snapshot was restored and read.
pub fn record_proof(path: &Path, sha256: &str, now: Timestamp) -> io::Result<()> {
    let proof = DrillProof {
        format: Some(PROOF_FORMAT),
        sha256: sha256.to_owned(),
        proven_at: now,
        decryption: is_encrypted(path).then_some(Decryption::Tested),
        proves_log: false,
    };
    fs::write(proof_of(path), serde_json::to_string(&proof)?)
}

/// Adds to the proof of a local snapshot whether its encrypted copy in a bucket decrypts.
pub(crate) fn record_decryption(path: &Path, decryption: Decryption) -> io::Result<()> {
    let proof: DrillProof = serde_json::from_slice(&input::file(proof_of(path), limit::PROOF)?)?;
    let proof = DrillProof { format: Some(PROOF_FORMAT), decryption: Some(decryption), ..proof };
    fs::write(proof_of(path), serde_json::to_string(&proof)?)
}

/// Whether this is the path or address of an encrypted snapshot.
pub(crate) fn is_encrypted(path: &Path) -> bool {
    path.to_string_lossy().ends_with(ENCRYPTED)
}

/// Returns the path of a snapshot's proof.
pub fn proof_of(path: &Path) -> PathBuf {
    Path::new(path.to_string_lossy().trim_end_matches(ENCRYPTED)).with_extension(PROOF)
}

/// Returns the file name prefix of a stack's snapshots. The separator is an underscore, because namespaces and
/// stack names can contain hyphens but not underscores.
pub(super) fn file_name_prefix(namespace: &str, stack: &str) -> String {
    format!("{namespace}_{stack}-")
}

/// Parses `<namespace>_<stack>-<cluster id>-<revision>-<time>.db`. Returns `None` if the name has another format or
/// belongs to another stack.
pub fn named(namespace: &str, stack: &str, name: &str) -> Option<StoredSnapshot> {
    let rest = name.strip_suffix(".db")?.strip_prefix(&file_name_prefix(namespace, stack))?;
    let [cluster_id, revision, time] = rest.split('-').collect::<Vec<_>>().try_into().ok()?;
    Some(StoredSnapshot {
        path: PathBuf::from(name),
        saved_at: parse_time(time, TIME)?,
        revision: revision.parse().ok()?,
        cluster_id: cluster_id.to_owned(),
        ..StoredSnapshot::default()
    })
}

/// Parses the UTC time in a file name.
pub(crate) fn parse_time(text: &str, format: &str) -> Option<Timestamp> {
    Offset::UTC.to_timestamp(DateTime::strptime(format, text).ok()?).ok()
}

/// Reads the SHA-256 in a snapshot's trailer, without verifying it.
///
/// # Errors
///
/// If the file is missing or too short.
pub fn tail(path: &Path) -> io::Result<[u8; TRAILER]> {
    let mut file = File::open(path)?;
    let mut tail = [0; TRAILER];
    file.seek(SeekFrom::End(-i64::try_from(TRAILER).unwrap_or_default()))?;
    file.read_exact(&mut tail)?;
    Ok(tail)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn proven(cluster_id: &str, day: i64) -> StoredSnapshot {
        StoredSnapshot { proven_at: Some(Timestamp::UNIX_EPOCH), ..unproven(cluster_id, day) }
    }

    fn unproven(cluster_id: &str, day: i64) -> StoredSnapshot {
        StoredSnapshot {
            path: PathBuf::from(format!("{cluster_id}-{day}")),
            saved_at: Timestamp::from_second(day * 86_400).unwrap(),
            revision: day,
            cluster_id: cluster_id.to_owned(),
            bytes: 1,
            ..StoredSnapshot::default()
        }
    }

    #[test]
    fn snapshots_are_outdated_once_enough_newer_ones_are_proven() {
        let all = [
            proven("a", 5),
            unproven("a", 4),
            proven("a", 3),
            unproven("a", 2),
            proven("a", 1),
            proven("b", 1),
        ];
        let outdated_revisions = |cluster_id: &str, keep: usize| {
            outdated(&all, cluster_id, keep).into_iter().map(|snapshot| snapshot.revision).collect::<Vec<_>>()
        };
        assert_eq!(
            [1, 2, 3, 4].map(|keep| outdated_revisions("a", keep)),
            [vec![4, 3, 2, 1], vec![2, 1], vec![], vec![]]
        );
        assert!(
            [outdated_revisions("b", 1), outdated_revisions("c", 1), outdated_revisions("a", 0)]
                .concat()
                .is_empty()
        );
    }

    #[test]
    fn snapshots_of_an_earlier_cluster_with_the_same_id_stay() {
        let outdated_revisions = |revisions: &[(i64, i64)]| {
            let all: Vec<StoredSnapshot> = revisions
                .iter()
                .map(|(day, revision)| StoredSnapshot { revision: *revision, ..proven("a", *day) })
                .collect();
            outdated(&all, "a", 1).into_iter().map(|snapshot| snapshot.revision).collect::<Vec<_>>()
        };
        assert!(outdated_revisions(&[(3, 1), (2, 50), (1, 40)]).is_empty());
        // The old cluster's snapshots are kept even after the new cluster has reached a higher revision.
        assert_eq!(outdated_revisions(&[(5, 90), (4, 70), (3, 1), (2, 50), (1, 40)]), [70]);
    }

    #[test]
    fn proofs_of_every_format_are_read_and_only_encrypted_snapshots_report_decryption() {
        for (format, path, decryption) in [
            (1, "a.db.age", Some(Decryption::NotRecorded)),
            (1, "a.db", None),
            (2, "a.db.age", Some(Decryption::NotTested)),
            (2, "a.db", None),
        ] {
            let json = fs::read(format!("tests/fixtures/proofs/{format}.json")).unwrap();
            let snapshot = StoredSnapshot { path: path.into(), ..StoredSnapshot::default() };
            let snapshot = snapshot.with_proof(DrillProof::of(&json, &"5a".repeat(32)));
            assert_eq!(
                (snapshot.is_dependable(), snapshot.decryption),
                (true, decryption),
                "{format} {path}"
            );
        }
    }

    #[test]
    fn a_hyphen_in_a_name_does_not_mix_up_two_stacks() {
        let name = format!("{}9f1e-812-20261220T030000Z.db", file_name_prefix("shop", "eu-orders"));
        assert!(named("shop", "eu-orders", &name).is_some() && named("shop-eu", "orders", &name).is_none());
    }
}
