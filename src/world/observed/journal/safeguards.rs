//! What the safeguards need to know, but cannot always read from the live objects.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::value::retention::{Hold, StoreRetention};

/// The backup settings of the last run. They outlive the backup CronJob, and a stack without a schedule has none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct BackupRecord {
    /// The last retention, even if `[backup]` has been removed since. `None` if the stack has never had that table.
    pub retention: Option<StoreRetention>,
    /// The holds on the backups from before the retention was shortened.
    pub holds: Vec<Hold>,
    /// `backup.encrypt_to`.
    pub encrypt_to: Vec<String>,
    /// The hash of `[backup]`.
    pub table: String,
    /// The hash of `[backup]` before its last change, skipping settings that failed their test.
    pub earlier_table: String,
}

/// The last upgrade of the stack's Helm release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HelmUpgrade {
    /// The revision that the upgrade created.
    pub revision: u64,
    /// When the first run of that revision started.
    pub at: Timestamp,
    /// The hash of the stack's settings before the upgrade.
    pub earlier_settings: String,
}
