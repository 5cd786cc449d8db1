//! Tests the first run on a stack whose journal has an earlier format. The stack's last edit was rolled back, so the peer
//! Service has a record.

use etcdctl_stack::{
    report::Outcome,
    world::observed::{
        Journal,
        journal::{Account, PastRun},
    },
};
use serde_json::json;

use super::{
    HARMLESS, OLD_VERSION, TOO_MUCH_CPU,
    user::{Executor, User, desired_of},
};
use crate::simulator::Fault;

const ANNOTATION: &str = "etcdctl-stack/template-change";

/// Returns the user, and the journal as this release would have written it.
fn rolled_back_by_an_earlier_release() -> (User, Journal) {
    let mut user = User::with_cluster(3, Executor::RollsBack);
    user.edit(OLD_VERSION, TOO_MUCH_CPU);
    user.apply();
    user.world.let_time_pass(60);
    let deleted = Account::User("gone".to_owned());
    user.world.state.borrow_mut().journal.as_mut().unwrap().accounts.deleted.insert(deleted);
    let current = user.world.read().journal.clone().unwrap();
    assert!(current.template_change.failure.is_some());

    let mut earlier = Journal { needs_migration: true, ..current.clone() };
    let record = json!(std::mem::take(&mut earlier.template_change)).to_string();
    let runs = earlier.run.iter_mut().map(|run| (&mut run.summary, &mut run.audit));
    for (summary, audit) in
        runs.chain(earlier.history.iter_mut().map(|run| (&mut run.summary, &mut run.audit)))
    {
        *summary = format!("{summary}; audit.v1 {}", json!(audit.take().unwrap()));
    }
    user.world.state.borrow_mut().journal = Some(earlier);
    user.world.edit(&user.world.desired.names.peer_service(), |service| {
        service["metadata"]["annotations"][ANNOTATION] = json!(record);
    });
    user.world.begin();
    (user, current)
}

#[track_caller]
fn assert_nothing_is_lost(user: &User, before: &Journal) {
    let journal = user.world.read().read_journal().unwrap();
    assert_eq!(journal.template_change.failure, before.template_change.failure);
    assert_eq!((&journal.members, journal.cluster_id), (&before.members, before.cluster_id));
    assert_eq!(journal.accounts.deleted, before.accounts.deleted);
    assert!(journal.history.ends_with(&before.history), "{:?}", journal.history);
    let rollback = before.run.as_ref().unwrap();
    let is_rollback = |run: &PastRun| run.summary == rollback.summary && run.audit == rollback.audit;
    assert!(journal.run == before.run || journal.history.iter().any(is_rollback), "{journal:?}");
}

#[test]
fn migration_that_is_killed_at_any_call_loses_nothing() {
    let (mut start, before) = rolled_back_by_an_earlier_release();
    start.edit(OLD_VERSION, HARMLESS);
    let mut undisturbed = start.clone();
    undisturbed.apply();
    for call in 0..undisturbed.world.calls() {
        for fault in [Fault::CrashBefore, Fault::CrashAfter, Fault::ResponseLost] {
            let mut user = start.clone();
            user.world.fault(call, fault);
            user.apply();
            assert_nothing_is_lost(&user, &before);

            user.world.let_time_pass(60);
            assert_eq!(
                user.apply().map(|report| report.outcome),
                Some(Outcome::Completed),
                "{call} {fault:?}"
            );
            assert_nothing_is_lost(&user, &before);
            let state = user.world.read();
            assert!(!state.journal.as_ref().unwrap().needs_migration);
            assert_eq!(state.objects[&state.names.peer_service()].annotation(ANNOTATION), None);
        }
    }
}

#[test]
fn migrating_run_that_is_rolled_back_leaves_no_annotation() {
    let (mut user, _) = rolled_back_by_an_earlier_release();
    // The label makes the run apply the peer Service, so the rollback restores that too.
    user.edit(OLD_VERSION, TOO_MUCH_CPU);
    user.file = user.file.replace("[stack]\n", "[stack]\nlabels = { team = 'a' }\n");
    user.world.desired = desired_of(&user.file);
    user.apply();
    assert!(user.has_begun_rollback() && user.are_all_ready());
    let state = user.world.read();
    assert_eq!(state.objects[&state.names.peer_service()].annotation(ANNOTATION), None);
}
