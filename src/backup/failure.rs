//! Why a backup or a drill has failed, and what to do about it.

use std::{
    io,
    path::{Path, PathBuf},
};

use super::{Error, bucket, snapshot, store};
use crate::{
    clients::etcd,
    desired::{DISK, SHARED},
    value::{
        backup_problem::KeptForever,
        command::Command,
        message::{Message, message},
        recipient::VARIABLE,
    },
};

/// A failure of `backup`, `drill` or one of their pods.
#[derive(Debug, thiserror::Error)]
pub enum BackupFailure {
    #[error("{0}")]
    NotSaved(#[from] Error),
    /// A pod has failed to save the snapshot.
    #[error("{0}")]
    InPod(Error),
    /// The drill failed. The path is where the unproven snapshot remains, unless it was a temporary copy.
    #[error("{0}")]
    NotProven(Error, Option<PathBuf>),
    /// The restored cluster's hash differs from the member's.
    #[error("{0}")]
    Differs(String),
    /// Replaying the change log gives a hash that differs from the member's.
    #[error("{0}")]
    LogDiffers(String),
    /// The snapshot was stored here without a proof. A pod's error has no separate help, so the text has the advice.
    #[error(
        "the keys in {VARIABLE} cannot decrypt the new snapshot, so it does not count as tested, and no old \
         backups were deleted. Correct `backup.encrypt_to`, or add its private key to {VARIABLE}. To keep the \
         private key offline, remove {VARIABLE} from the Secret. The snapshot is {0}"
    )]
    WrongKey(store::Location),
    #[error("{0}")]
    Damaged(snapshot::Error),
    #[error("{0}")]
    Store(#[from] store::Error),
    #[error("{0}")]
    Bucket(#[from] bucket::Error),
    #[error("{0}{1}")]
    PvcFull(bucket::Error, KeptForever),
    #[error("{0}")]
    NoTempDir(io::Error),
    #[error("cannot record the drill result next to `{}`: {reason}", .file.display())]
    ProofNotWritten { file: PathBuf, reason: io::Error },
    #[error("cannot write to `{SHARED}`: {0}")]
    NotShared(io::Error),
    #[error("cannot read the details of the saved snapshot: {0}")]
    NotHandedOver(io::Error),
    #[error("the stack's record was not stored, because it cannot be read: {0}")]
    RecordUnread(String),
    #[error("the restored cluster cannot be read: {0}")]
    CopyUnread(etcd::Error),
}

impl BackupFailure {
    /// Whether the stored data is corrupt or cannot be decrypted, so that neither a retry nor another network path would help.
    pub fn is_damage(&self) -> bool {
        match self {
            BackupFailure::Store(store::Error::Log(error)) => error.is_damage(),
            _ => matches!(
                self,
                BackupFailure::Damaged(_) | BackupFailure::LogDiffers(_) | BackupFailure::WrongKey(_)
            ),
        }
    }

    /// Describes the failure for the user.
    pub fn message(&self) -> Message {
        match self {
            BackupFailure::Store(error) => error.message(),
            BackupFailure::Bucket(error) => error.message(),
            BackupFailure::PvcFull(error, kept) => message!("{error}{kept}", error = error.message(), kept),
            BackupFailure::NotSaved(Error::Cluster(error))
            | BackupFailure::InPod(Error::Cluster(error))
            | BackupFailure::NotProven(Error::Cluster(error), _) => error.message(),
            other => other.to_string().into(),
        }
    }

    /// Returns advice for the user.
    pub fn help(&self) -> Option<Message> {
        let (error, extra_help) = match self {
            BackupFailure::NotSaved(error) => (error, None),
            BackupFailure::InPod(error) => {
                (error, Some("`--snapshot-dir DIR` saves the snapshot on this machine instead".to_owned()))
            }
            BackupFailure::NotProven(error, file) => (error, file.as_deref().map(file_kept_message)),
            BackupFailure::Differs(_) => {
                return Some("check the members with `status`, then save another snapshot".into());
            }
            BackupFailure::Damaged(_) => {
                return Some(message!(
                    "{backups} lists the other snapshots",
                    backups = Command::tool("backups")
                ));
            }
            BackupFailure::Store(error) => return error.help(),
            _ => return None,
        };
        let cause_help = match error {
            Error::Evicted(..) => "an eviction does not mean that the snapshot is damaged; try again",
            _ if error.is_disk_request_rejected() => {
                "a drill needs twice the snapshot's size in ephemeral-storage: ask your administrator to \
                 raise the namespace's LimitRange or ResourceQuota"
            }
            _ if let Some(help) = bucket::help_for_wrong_setting(&error.to_string()) => help,
            _ => return extra_help.map(Message::from),
        };
        Some(
            extra_help
                .map_or(cause_help.to_owned(), |extra_help| format!("{cause_help}; {extra_help}"))
                .into(),
        )
    }
}

impl Error {
    /// Whether the API server rejected a pod because of its ephemeral storage request.
    pub(super) fn is_disk_request_rejected(&self) -> bool {
        matches!(self, Error::Cluster(error) if error.to_string().contains(DISK))
    }
}

/// Tells the user where an unproven snapshot was left.
pub(super) fn file_kept_message(file: &Path) -> String {
    format!("the file was kept: {}", file.display())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wrong_region_in_a_pod_gets_the_advice_to_set_the_region() {
        let error = Error::NotStored("listing s3://a failed: AuthorizationHeaderMalformed".to_owned());
        assert!(BackupFailure::InPod(error).help().unwrap().text().starts_with("set `backup.region`"));
    }
}
