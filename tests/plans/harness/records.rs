//! Sample runs and snapshots to put in a `Journal` or an `Intent`.

use etcdctl_stack::{
    plan::Restore,
    world::observed::journal::{Intended, Run, Snapshot},
};

use crate::harness::worlds::{NOW, days};

pub fn run(intended: Intended, snapshot: Option<Snapshot>) -> Run {
    Run {
        digest: "d".into(),
        who: "somebody".into(),
        tool_version: "0".into(),
        intended,
        snapshot,
        ..Run::started(NOW)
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
