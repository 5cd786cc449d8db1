//! The empty plan that all other plans start from.

use jiff::Timestamp;

use super::{AccessUpdate, Basis, BeforeAfter, Draft, members::cluster_health, recorded_cluster};
use crate::{
    desired::Desired,
    world::{
        observed::{Inventory, Observed, ResolvedIntent, guard::GuardRecord},
        roster::Roster,
    },
};

/// Returns a plan that describes the stack's current state and has no changes or steps.
pub fn empty(desired: &Desired, observed: &Observed, roster: &Roster<'_>, now: Timestamp) -> Draft {
    let live = &observed.live;
    let voters = roster.voters();
    Draft {
        stack: desired.stack.name.clone(),
        namespace: desired.stack.namespace.clone(),
        namespace_exists: live.object(&desired.namespace.key).is_some(),
        target: live.target.clone(),
        against: None,
        digest: None,
        basis: Basis::default(),
        changes: Vec::new(),
        unchanged: Vec::new(),
        foreign: Vec::new(),
        access: Vec::new(),
        kept_accounts: live.journal.found().and_then(|journal| journal.accounts.kept.clone()),
        adopted_accounts: None,
        access_update: AccessUpdate {
            undecided_accounts: live
                .journal
                .found()
                .map_or_default(|journal| journal.undecided_accounts.clone()),
            ..AccessUpdate::default()
        },
        once: Default::default(),
        backups: None,
        keys: None,
        steps: Vec::new(),
        blocked: Vec::new(),
        warnings: Vec::new(),
        checks: Vec::new(),
        rollback: None,
        etcd: cluster_health::summary(desired, observed, roster, now),
        recorded: recorded_cluster(desired, live).ok().flatten(),
        version: desired.stack.version.to_string(),
        resolved_intent: ResolvedIntent::default(),
        requested: ResolvedIntent::default(),
        saved: None,
        inventory: Inventory::default(),
        guard: guard_record(desired, observed),
        complete: true,
        voters: BeforeAfter { before: voters, after: voters },
        can_lose: 0,
        failed_reads: Vec::new(),
    }
}

/// Returns the guard's journal record, which is cleared once the stack file no longer has a guard.
fn guard_record(desired: &Desired, observed: &Observed) -> GuardRecord {
    let stack = &desired.stack;
    let journal = stack.guard.as_ref().and(observed.live.journal.found());
    let recorded = journal.map_or_default(|journal| journal.guard.clone());
    GuardRecord { size: stack.sizes().map(|_| stack.members), ..recorded }
}
