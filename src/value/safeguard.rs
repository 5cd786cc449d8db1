//! The protections that a plan may only give up with `--allow-delete`, although it deletes no object.
//!
//! For example, lowering `backup.keep` only edits a CronJob, but that CronJob then deletes backups. The step therefore
//! gives up [`Safeguard::BackupHistory`], and needs `--allow-delete Safeguard/backup-history`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{
    object::{Kind, Named},
    retention::StoreRetention,
};

/// A protection that a step gives up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Safeguard {
    /// etcd keeps checking permissions.
    Auth,
    /// Once auth is enabled, only the users that this tool has created have access.
    AuthUsers,
    /// New backups are encrypted if the last applied stack file says so.
    BackupEncryption,
    /// Existing backups are kept for as long as the last applied stack file says.
    BackupHistory,
    /// If the bucket's Secret has private keys, one of them can decrypt new backups.
    BackupKeyCheck,
    /// The NetworkPolicy keeps restricting the ports that nothing else protects.
    NetworkPolicy,
}

impl Safeguard {
    const ALL: [Safeguard; 6] = [
        Safeguard::Auth,
        Safeguard::AuthUsers,
        Safeguard::BackupEncryption,
        Safeguard::BackupHistory,
        Safeguard::BackupKeyCheck,
        Safeguard::NetworkPolicy,
    ];

    /// Returns the safeguard that a value of `--allow-delete` names, or `None` if the value names anything else.
    pub fn named(named: &Named) -> Option<Safeguard> {
        Safeguard::ALL.into_iter().find(|safeguard| safeguard.allowance() == *named)
    }

    /// Returns the value of `--allow-delete` that allows a plan to give up this safeguard.
    pub fn allowance(self) -> Named {
        let name = match self {
            Safeguard::Auth => "auth",
            Safeguard::AuthUsers => "auth-users",
            Safeguard::BackupEncryption => "backup-encryption",
            Safeguard::BackupHistory => "backup-history",
            Safeguard::BackupKeyCheck => "backup-key-check",
            Safeguard::NetworkPolicy => "network-policy",
        };
        Named { kind: Kind::Safeguard, name: name.to_owned() }
    }

    /// Says what giving up this safeguard means. The text completes "the plan ...", and must also be true if the store
    /// or the Secret could not be read.
    pub fn effect(self) -> &'static str {
        match self {
            Safeguard::Auth => "lets every client read and write every key",
            Safeguard::AuthUsers => "enables auth with users that someone else created",
            Safeguard::BackupEncryption => "stops encrypting new backups",
            Safeguard::BackupHistory => "lets scheduled backups delete older backups",
            Safeguard::BackupKeyCheck => "relies on backups that no known private key can decrypt",
            Safeguard::NetworkPolicy => "opens a port that only the NetworkPolicy protects",
        }
    }

    /// Returns the [effect](Self::effect) as a sentence without a subject, such as `Lets scheduled backups ...`.
    pub fn headline(self) -> String {
        let (first, rest) = self.effect().split_at(1);
        format!("{}{rest}.", first.to_uppercase())
    }
}

/// The settings of a stack file that the safeguards compare with those of the next file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SafeguardSettings {
    /// `auth.enabled`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_auth: bool,
    /// Where backups are kept, and for how long. `None` if the file has no `[backup]`.
    pub retention: Option<StoreRetention>,
    /// `backup.encrypt_to`.
    pub encrypt_to: Vec<String>,
    /// The names of the ports that the NetworkPolicy does not open to everyone.
    pub restricted_ports: Vec<String>,
}
