//! Sample runs and snapshots to put in a `Journal` or an `Intent`.

use etcdctl_stack::{
    plan::Restore,
    world::observed::journal::{ResolvedIntent, RunRecord, Snapshot},
};

use crate::harness::worlds::{NOW, days};

pub fn run(resolved_intent: ResolvedIntent, snapshot: Option<Snapshot>) -> RunRecord {
    RunRecord {
        digest: "d".into(),
        who: "somebody".into(),
        tool_version: "0".into(),
        resolved_intent,
        snapshot,
        ..RunRecord::started(NOW)
    }
}

pub fn snapshot() -> Option<Restore> {
    snapshot_at("/backups/monday.db", &"5a".repeat(32), 1 << 20)
}

/// A request to restore the snapshot at this path.
pub fn snapshot_at(path: &str, sha256: &str, bytes: u64) -> Option<Restore> {
    Some(Restore::Snapshot { path: path.into(), sha256: sha256.into(), bytes, contents: Default::default() })
}

pub fn saved() -> Option<Snapshot> {
    Some(Snapshot { path: "/s/orders.db".into(), revision: 7, sha256: "5a".into(), saved_at: days(-40) })
}
