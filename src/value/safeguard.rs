//! The protections that a plan may only give up with `--allow-delete`, although it deletes no object.
//!
//! For example, removing `backup.encrypt_to` only edits a CronJob, but that CronJob then stores plain snapshots. The step
//! therefore gives up [`Safeguard::BackupEncryption`], and needs `--allow-delete Safeguard/backup-encryption`.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::object::{Kind, Named};

/// A protection that a step gives up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Safeguard {
    /// etcd keeps checking permissions.
    Auth,
    /// Once auth is enabled, only the users that this tool has created have access.
    AuthUsers,
    /// Backups that are encrypted now stay encrypted.
    BackupEncryption,
    /// Each backup is kept for as long as the retention that it was saved under says.
    BackupHistory,
    /// If the bucket's Secret has private keys, one of them can decrypt new backups.
    BackupKeyCheck,
    /// Scheduled and continuous backups keep running.
    Backups,
    /// The NetworkPolicy keeps restricting the ports that nothing else protects.
    NetworkPolicy,
    /// The members keep refusing revoked certificates.
    Revocations,
}

impl Safeguard {
    const ALL: [Safeguard; 8] = [
        Safeguard::Auth,
        Safeguard::AuthUsers,
        Safeguard::BackupEncryption,
        Safeguard::BackupHistory,
        Safeguard::BackupKeyCheck,
        Safeguard::Backups,
        Safeguard::NetworkPolicy,
        Safeguard::Revocations,
    ];

    /// Returns the safeguard that a value of `--allow-delete` names, or `None` if the value names anything else.
    pub fn named(named: &Named) -> Option<Safeguard> {
        Safeguard::ALL.into_iter().find(|safeguard| safeguard.allowance() == *named)
    }

    /// Returns the value of `--allow-delete` that allows a plan to give up this safeguard.
    pub fn allowance(self) -> Named {
        let name = fmt::from_fn(|f| self.serialize(f));
        Named { kind: Kind::Safeguard, name: name.to_string() }
    }

    /// Says what giving up this safeguard means. The text completes "the plan ...", and must also be true if the
    /// Secret could not be read.
    pub fn effect(self) -> &'static str {
        match self {
            Safeguard::Auth => "lets every client read and write every key",
            Safeguard::AuthUsers => "enables auth with users that someone else created",
            Safeguard::BackupEncryption => "stops encrypting new backups",
            Safeguard::BackupHistory => "lets scheduled backups delete older backups",
            Safeguard::BackupKeyCheck => "relies on backups that no known private key can decrypt",
            Safeguard::Backups => "ends automatic backups",
            Safeguard::NetworkPolicy => "opens a port that only the NetworkPolicy protects",
            Safeguard::Revocations => "may let removed clients back in",
        }
    }

    /// Returns the [effect](Self::effect) as a sentence without a subject, such as `Lets scheduled backups ...`.
    pub fn headline(self) -> String {
        let (first, rest) = self.effect().split_at(1);
        format!("{}{rest}.", first.to_uppercase())
    }
}
