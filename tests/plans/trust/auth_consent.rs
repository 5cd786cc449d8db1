//! Plans that disable auth, or that enable it after any client could have created users and set passwords.

use etcdctl_stack::{
    plan::{settings_after_success, settings_before},
    value::access::{ROOT, User},
    world::observed::{Lookup, journal::RunRecord},
};

use super::access::{ORDERS, after, before, changes, there};
use crate::{
    data::vanished::helm_token,
    harness::{
        warnings::warns_of,
        worlds::{NOW, World, codes, stack_file},
    },
};

const NO_AUTH: &str = "[[tls.users]]\nname = \"app\"\n";
const DISABLING: [&str; 1] = ["--allow-delete Safeguard/auth"];
const KEEPING_USERS: [&str; 1] = ["--allow-delete Safeguard/auth-users"];
const NOTHING: [&str; 0] = [];

/// The allowances that the plan needs. They depend on the last run's stack file, which a recording lacks.
fn flags(world: &World) -> Vec<String> {
    world.unchecked_plan().grants().flags()
}

fn succeeded(file: &str) -> RunRecord {
    RunRecord { stack: stack_file(file), finished_at: Some(NOW), ..RunRecord::started(NOW) }
}

/// A run of `file` that has failed, after a run of `earlier` that succeeded.
fn failed(earlier: &str, file: &str) -> RunRecord {
    RunRecord { settings_before: settings_before(&succeeded(earlier), &stack_file(file)), ..succeeded(file) }
}

fn with_role(role: &str) -> User {
    User { roles: [role.to_owned()].into(), ..User::default() }
}

#[test]
fn disabling_auth_needs_an_allowance_unless_the_file_says_so() {
    let without_key = ORDERS.replace("enabled = true", "");
    let explicit = ORDERS.replace("enabled = true", "enabled = false");
    for (file, expected) in [(NO_AUTH, &DISABLING[..]), (&without_key, &DISABLING), (&explicit, &NOTHING)] {
        let mut world = after(file);
        world.journal().run = Some(succeeded(ORDERS));
        assert_eq!(flags(&world), expected, "{file}");
        warns_of(&world.plan(), "every client with a certificate will be able to read and write everything");
    }
}

#[test]
fn reverting_a_failed_run_that_enabled_auth_needs_no_allowance() {
    let mut world = after(NO_AUTH);
    world.journal().run = Some(failed(NO_AUTH, ORDERS));
    assert_eq!(flags(&world), NOTHING);
    world.journal().run = Some(failed(ORDERS, NO_AUTH));
    assert_eq!(flags(&world), DISABLING);
}

#[test]
fn run_that_succeeds_without_disabling_auth_gives_no_consent_to_the_next() {
    let mut world = after(NO_AUTH);
    world.journal().run = Some(failed(ORDERS, NO_AUTH));
    let settings_before = settings_after_success(world.journal());
    world.journal().run = Some(RunRecord { settings_before, ..succeeded(NO_AUTH) });
    assert_eq!(flags(&world), DISABLING);

    world.journal().auth.enabled = false;
    assert_eq!(settings_after_success(world.journal()), None);
}

#[test]
fn helm_token_does_not_disable_auth_a_second_time() {
    let mut world = after(NO_AUTH);
    let first = helm_token(&world);
    world.pods().iter_mut().for_each(|pod| pod.uid.push_str(" after auth was enabled again"));
    assert_ne!(helm_token(&world), first);
}

#[test]
fn enabling_auth_again_recreates_the_users_of_the_stack() {
    let mut world = after(ORDERS);
    there(&mut world).enabled = false;
    let plan = world.applicable_plan();
    let mut deletions = changes(&plan);
    deletions.retain(|change| change.starts_with("delete"));
    assert_eq!(deletions, ["delete user app", "delete user legacy", "delete user root"]);
    assert_eq!(flags(&world), NOTHING);

    world.live.passwords.insert("legacy-etcd".into(), Lookup::Absent);
    assert_eq!(codes(&world.plan()), ["plan::no_password"]);
}

#[test]
fn enabling_auth_needs_an_allowance_if_a_user_of_someone_else_gets_access() {
    for (name, user, expected) in [
        (ROOT, User::default(), &KEEPING_USERS[..]),
        ("app", User::default(), &KEEPING_USERS),
        ("extra", with_role(ROOT), &KEEPING_USERS),
        ("extra", User::default(), &NOTHING),
        // This user gets the password from the stack file.
        ("legacy", with_role(ROOT), &NOTHING),
    ] {
        let mut world = before(ORDERS);
        there(&mut world).users.insert(name.to_owned(), user);
        assert_eq!(flags(&world), expected, "{name}");
        if !expected.is_empty() {
            warns_of(&world.plan(), &format!("first run `etcdctl user delete {name}`"));
        }
    }
}

#[test]
fn reverting_a_failed_run_that_disabled_auth_needs_no_allowance() {
    let mut world = before(ORDERS);
    there(&mut world).users.insert("extra".into(), with_role(ROOT));
    world.journal().run = Some(failed(ORDERS, NO_AUTH));
    assert_eq!(flags(&world), NOTHING);
    world.journal().run = Some(succeeded(ORDERS));
    assert_eq!(flags(&world), KEEPING_USERS);
}
