//! Sample runs and snapshots to put in a `Journal` or an `Intent`.

use etcdctl_stack::{
    plan::Restore,
    world::observed::journal::{Intended, Run, Snapshot, StepCount},
};

use crate::harness::worlds::{NOW, days};

pub fn run(intended: Intended, snapshot: Option<Snapshot>) -> Run {
    Run {
        digest: "d".into(),
        actions: Vec::new(),
        removed: Default::default(),
        not_ours: Default::default(),
        who: "somebody".into(),
        tool_version: "0".into(),
        started_at: NOW,
        finished_at: None,
        earliest_start: None,
        intended,
        summary: String::new(),
        steps: StepCount::default(),
        snapshot,
        stack: String::new(),
    }
}

pub fn snapshot() -> Option<Restore> {
    Some(Restore::Snapshot {
        path: "/backups/monday.db".into(),
        sha256: "5a".repeat(32),
        bytes: 1 << 20,
        contents: Default::default(),
    })
}

pub fn saved() -> Option<Snapshot> {
    Some(Snapshot { path: "/s/orders.db".into(), revision: 7, sha256: "5a".into(), saved_at: days(-40) })
}
