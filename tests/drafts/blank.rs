//! The draft that the fixtures of a plan start from, and the form in which a plan is saved.

use etcdctl_stack::{
    output::plan_file::{Content, StoredPlan},
    plan::{Basis, BeforeAfter, Draft, Intent},
    world::observed::{Lookup, Target},
};

use crate::drafts::finished;

/// A draft for the three members of `orders` that has no objects, no steps and no digest.
pub fn blank() -> Draft {
    Draft {
        stack: "orders".into(),
        namespace: "etcd-orders".into(),
        namespace_exists: true,
        target: Target { context: "prod-eu".into(), cluster_uid: Lookup::Found("7c1f".into()) },
        basis: Basis::default(),
        digest: None,
        changes: Vec::new(),
        unchanged: Vec::new(),
        foreign: Vec::new(),
        access: Vec::new(),
        steps: Vec::new(),
        blocked: Vec::new(),
        warnings: Vec::new(),
        rollback: None,
        checks: Vec::new(),
        etcd: None,
        recorded: None,
        version: "3.6.18".into(),
        resolved_intent: Default::default(),
        requested: Default::default(),
        saved: None,
        guard: Default::default(),
        kept_accounts: None,
        adopted_accounts: None,
        access_update: Default::default(),
        once: Default::default(),
        backups: None,
        keys: None,
        inventory: Default::default(),
        complete: true,
        voters: BeforeAfter { before: 3, after: 3 },
        can_lose: 1,
        failed_reads: Vec::new(),
        against: None,
    }
}

/// What a saved plan holds for this draft, if nothing was requested and no run came before.
pub fn content(draft: &Draft) -> Content {
    let plan = finished(draft);
    let stored = StoredPlan {
        stack: String::new(),
        intent: Intent::default(),
        plan,
        unfinished: None,
        last_run: None,
    };
    Content::Plan(Box::new(stored))
}
