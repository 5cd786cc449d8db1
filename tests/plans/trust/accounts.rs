//! Users and roles that the stack file does not list: those that appear between two applies, and those that a restore
//! brings back.

use std::collections::BTreeSet;

use etcdctl_stack::{
    plan::{Plan, WarningCode, drift},
    value::access::{ROOT, User},
    world::observed::{
        ResolvedIntent,
        journal::{Account, RestoreSource, Restored},
    },
};

use super::access::{ORDERS, after, changes, there};
use crate::harness::{
    records::{run, snapshot},
    warnings::warns_of,
    worlds::{NOW, World},
};

fn user(name: &str) -> Account {
    Account::User(name.to_owned())
}

fn add_user(world: &mut World, name: &str, role: &str) {
    there(world).users.insert(name.to_owned(), User { roles: [role.to_owned()].into(), ..User::default() });
}

fn drifted(world: &World) -> Vec<String> {
    let drift = drift(&world.desired, &world.observed(), NOW);
    drift.access.iter().map(|change| format!("{}: {}", change.of, change.detail.join(", "))).collect()
}

fn names_accounts(plan: &Plan) -> bool {
    plan.warnings.iter().any(|warning| warning.code == WarningCode::AccountsAppeared)
}

/// The members have switched to a snapshot that has the user `billing`, which a run had deleted.
fn restored() -> World {
    let mut world = after(ORDERS);
    add_user(&mut world, "billing", "orders");
    let restore =
        Restored { source: RestoreSource::Survivors, instead_of: Some("old".into()), old_version: None };
    let journal = world.journal();
    journal.run = Some(run(ResolvedIntent { restore: Some(restore), ..ResolvedIntent::default() }, None));
    journal.accounts.deleted = [user("billing")].into();
    journal.accounts.kept = Some(BTreeSet::new());
    world
}

#[test]
fn user_that_appears_is_drift_until_an_apply_has_named_it() {
    let mut world = after(ORDERS);
    world.journal().accounts.kept = Some(BTreeSet::new());
    add_user(&mut world, "extra", ROOT);
    there(&mut world).roles.insert("spare".into(), Default::default());
    assert_eq!(drifted(&world), ["role spare: ", "user extra: role root"]);
    let plan = world.plan();
    assert!(plan.is_empty());
    warns_of(&plan, "the role `spare`, the user `extra` (role `root`) appeared since the last apply");

    world.journal().accounts.kept = plan.kept_accounts.clone();
    assert_eq!((drifted(&world), names_accounts(&world.plan())), (vec![], false));
}

#[test]
fn users_are_not_drift_if_no_apply_has_recorded_them() {
    let mut world = after(ORDERS);
    add_user(&mut world, "extra", ROOT);
    let plan = world.plan();
    assert_eq!((drifted(&world), names_accounts(&plan)), (vec![], false));
    assert_eq!(plan.kept_accounts, Some([user("extra")].into()));
}

#[test]
fn restore_deletes_a_deleted_user_again_and_names_the_other_new_users() {
    let mut world = restored();
    add_user(&mut world, "audit", "orders");
    add_user(&mut world, "known", "orders");
    world.journal().accounts.kept = Some([user("known")].into());
    let plan = world.applicable_plan();
    assert_eq!((changes(&plan), plan.restarts().len()), (vec!["delete user billing".to_owned()], 3));
    assert!(plan.needs().delete.is_empty());
    warns_of(&plan, "the user `audit` (role `orders`) came with the restored data. It is not");
    assert_eq!(plan.kept_accounts, Some([user("audit"), user("known")].into()));
}

#[test]
fn user_that_someone_created_with_the_name_of_a_deleted_user_is_kept() {
    let mut without_restore = restored();
    without_restore.journal().run = None;
    let mut created_before_restore = restored();
    created_before_restore.journal().accounts.kept = Some([user("billing")].into());
    for world in [without_restore, created_before_restore] {
        assert_eq!(changes(&world.applicable_plan()), [""; 0]);
    }
}

#[test]
fn restore_keeps_the_users_that_were_only_deleted_because_auth_was_disabled() {
    let mut world = restored();
    world.journal().accounts.deleted.insert(user(ROOT));
    assert_eq!(changes(&world.applicable_plan()), [""; 0]);
}

#[test]
fn restore_records_the_users_that_the_cluster_has_just_before() {
    let mut world = after(ORDERS);
    world.journal().accounts.kept = Some([user("deleted by hand")].into());
    add_user(&mut world, "extra", ROOT);
    world.intent.restore = snapshot();
    let plan = world.applicable_plan();
    assert_eq!((names_accounts(&plan), &plan.kept_accounts), (true, &Some([user("extra")].into())));
}
