//! The `[once]` table as the user wrote it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// One change that needs an allowance, or that the rest of the file cannot express. Its token makes it happen once, so
/// the table can stay in the file afterwards.
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(in crate::stack) struct OnceSection {
    /// The token that `plan` prints. It gives the allowances of that plan, and is required by the other keys.
    #[schemars(extend("examples" = ["downtime-7f3a91c2d04e5"]))]
    #[serde(skip_serializing)]
    pub allow: Option<String>,
    /// Members to remove, delete the data of, and let join again.
    pub replace: Option<Vec<String>>,
    /// Whether to restart every member, one by one.
    pub restart: Option<bool>,
    /// CAs to replace.
    pub rotate_ca: Option<Vec<CaName>>,
    /// The CA whose predecessor is no longer to be trusted, once every client has restarted.
    pub retire_ca: Option<RetiredCa>,
    /// Unknown members to remove, by the ID that `etcdctl member list` prints.
    pub remove: Option<Vec<String>>,
    /// Fields to take from other field managers, each as `KIND/NAME:FIELD@MANAGER`.
    pub take: Option<Vec<String>>,
    /// Whether to compact the key history, defragment, and let a full database accept writes again.
    pub maintain: Option<bool>,
    /// The data to restore: `previous`, `@REVISION`, `@TIME`, or the address of a snapshot in the stack's backup
    /// location. For `latest` or `@end`, the plan prints the value to use instead.
    pub restore: Option<String>,
    /// Whether to recover a cluster that has lost quorum, from the data that is left on its members and their volumes.
    pub recover: Option<bool>,
    /// Whether to drop the operations of an unfinished run instead of resuming them.
    pub abandon: Option<bool>,
    /// etcd users and roles that someone else has created, and that are to be deleted. Each is `User/NAME` or `Role/NAME`.
    /// `Safeguard/backup-history` applies a shorter retention to the existing backups.
    pub delete: Option<Vec<String>>,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(in crate::stack) enum CaName {
    Client,
    Peer,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(in crate::stack) enum RetiredCa {
    Client,
}
