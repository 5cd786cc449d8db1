//! Plans that disable auth, or that enable it after any client could have created users and set passwords.

use etcdctl_stack::{
    plan::{PlanInputs, PlannedFile, plan},
    stack::parse_and_check,
    value::{
        access::{ROOT, User},
        canonical::sha256,
    },
    world::observed::{
        Lookup,
        journal::{HelmUpgrade, RunRecord},
    },
};
use jiff::SignedDuration;
use serde_json::json;

use super::access::{ORDERS, after, before, changes, there};
use crate::harness::{
    warnings::warns_of,
    worlds::{NOW, World, codes, stack_file},
};

const NO_AUTH: &str = "[[tls.users]]\nname = \"app\"\n";
const DISABLING: [&str; 1] = ["--allow-delete Safeguard/auth"];
const KEEPING_USERS: [&str; 1] = ["--allow-delete Safeguard/auth-users"];
/// The path of the stack file in the chart's Jobs.
const IN_JOBS: &str = "/values/stack.toml";
const NOTHING: [&str; 0] = [];

fn flags(world: &World) -> Vec<String> {
    world.unchecked_plan().grants().flags()
}

fn succeeded(file: &str) -> RunRecord {
    RunRecord { stack: stack_file(file), finished_at: Some(NOW), ..RunRecord::started(NOW) }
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
fn disabling_auth_needs_an_allowance_whatever_the_last_run_has_applied() {
    for file in [NO_AUTH, ORDERS] {
        let mut world = after(NO_AUTH);
        world.journal().run = Some(RunRecord { finished_at: None, ..succeeded(file) });
        assert_eq!(flags(&world), DISABLING);
    }
}

#[test]
fn only_a_prompt_helm_rollback_to_the_settings_before_the_upgrade_needs_no_token() {
    let rendered = |revision: u64, file: &str| {
        format!("# Applied by the Helm release shop.\n# {{\"revision\":{revision}}}\n{}", stack_file(file))
    };
    let needs_token = |revision: u64, file_before: &str, minutes: i64| {
        let mut world = after(NO_AUTH);
        let settings = parse_and_check("orders.toml", &stack_file(file_before)).expect("a valid file").stack;
        let earlier_settings = sha256(&json!(settings));
        let at = NOW - SignedDuration::from_mins(minutes);
        world.journal().helm_upgrade = Some(HelmUpgrade { revision: 2, at, earlier_settings });
        let text = rendered(revision, NO_AUTH);
        let checked = parse_and_check(IN_JOBS, &text).expect("a valid file");
        let file = PlannedFile { path: IN_JOBS, text: &text, checked: &checked, sibling_stacks: None };
        let observed = world.observed();
        let inputs = PlanInputs::new(&world.desired, &observed, &world.intent, NOW);
        !plan(PlanInputs { file: Some(file), ..inputs }).grants().is_empty()
    };
    assert!(!needs_token(1, NO_AUTH, 59));
    assert!(needs_token(1, NO_AUTH, 60));
    assert!(needs_token(3, NO_AUTH, 1));
    assert!(needs_token(1, "", 1));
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
