//! Sample runs and snapshots to put in a `Journal` or an `Intent`, and a check of stored recordings.

use etcdctl_stack::{
    plan::Restore,
    world::{
        observed::journal::{ResolvedIntent, RunRecord, Snapshot},
        recording::{FORMAT_VERSION, Recording},
    },
};
use serde_json::{Value, json};

use crate::harness::worlds::{NOW, days};

/// Reads a recording whose journal had an earlier format, and fails unless it is written back whole.
#[track_caller]
pub fn read_earlier_recording(text: &str) -> Recording {
    let recording = Recording::read(text).unwrap();
    let mut expected: Value = serde_json::from_str(text).unwrap();
    expected["format_version"] = json!(FORMAT_VERSION);
    expected["journal"]["needs_migration"] = json!(true);
    assert_eq!(serde_json::from_str::<Value>(&recording.text()).unwrap(), expected);
    recording
}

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
