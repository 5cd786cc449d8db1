//! The validated `[once]` table. It is no part of a [`Stack`], so digests and the guard do not depend on it.

use serde_json::{Map, Value};

use super::{Address, Stack};
use crate::value::{
    intent::{Intent, Restore},
    point::Point,
};

/// The path of the stack file inside the Job from `deploy/sync`.
pub const IN_SYNC_JOB: &str = "/stack/stack.toml";

/// The operations that a stack file requests once, and the token that allows them. Empty if the file has no such table.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Once {
    /// The token, or an empty string.
    pub token: String,
    /// The keys that request something, with their values as written.
    pub operations: Map<String, Value>,
    /// The same operations. A snapshot to restore has not been looked up.
    pub intent: Intent,
}

/// Whether a value of `once.restore` always names the same data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pinning {
    /// It does.
    Fixed,
    /// It names the newest data, like `latest` and `@end`.
    Moving,
}

impl Once {
    /// Returns the operations as lines of TOML, which writes such values as JSON does.
    pub fn lines(&self) -> Vec<String> {
        self.operations.iter().map(|(key, value)| format!("{key} = {value}")).collect()
    }

    /// Returns the value of `restore`, unless that is `previous`.
    pub fn data_to_restore(&self) -> Option<&str> {
        match &self.intent.restore {
            Some(Restore::Snapshot { path, .. }) => Some(path),
            _ => None,
        }
    }
}

impl Stack {
    /// Classifies a snapshot or a restore point. Returns `None` unless it is in the stack's own backup location, because
    /// an untrusted file must not make a pipeline read anything else.
    pub fn pinning_of(&self, data: &str) -> Option<Pinning> {
        let store = &self.backup.as_ref()?.bucket;
        let (snapshot, point) = match data.rsplit_once('@') {
            Some((snapshot, point)) => (snapshot, Some(point.parse::<Point>().ok()?)),
            None => (data, None),
        };
        let is_in_store = |address: Address| address.parent() == *store;
        let is_allowed = match snapshot {
            "latest" => true,
            "" => point.is_some(),
            address => address.parse().is_ok_and(is_in_store),
        };
        let moves = snapshot == "latest" || point == Some(Point::End);
        is_allowed.then_some(if moves { Pinning::Moving } else { Pinning::Fixed })
    }
}
