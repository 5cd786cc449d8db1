//! Plans that take read access away, and restart the members to close the watches that are already open.

use etcdctl_stack::{
    plan::{Plan, adjust_to_live},
    value::access::{Access, Keys, User},
    world::observed::Lookup,
};

use super::access::{ORDERS, after, changes, password, there};
use crate::{
    harness::{
        records::run,
        warnings::warns_of,
        worlds::{World, codes, stack, titles},
    },
    members::in_pods,
};

const PERMISSION: &str = r#"{ access = "readwrite", prefix = "orders/" }"#;
const ROLES_OF_APP: &str = "name = \"app\"\nroles = [\"orders\"]";

fn with_permissions(permissions: &str) -> World {
    after(&ORDERS.replace(PERMISSION, permissions))
}

/// The stack file in which `app` has lost its role.
fn without_role() -> String {
    ORDERS.replace(ROLES_OF_APP, "name = \"app\"\nroles = []")
}

/// The first word of each step's title.
fn verbs(plan: &Plan) -> Vec<&str> {
    titles(plan).into_iter().filter_map(|title| title.split(' ').next()).collect()
}

#[test]
fn taking_a_role_away_restarts_every_member_after_the_revocation() {
    let plan = after(&without_role()).applicable_plan();
    assert_eq!(verbs(&plan), ["revoke", "restart", "restart", "restart"]);
    warns_of(&plan, "the members restart to close the watches of `app`, because");
}

#[test]
fn changing_a_role_restarts_members_only_if_some_key_becomes_unreadable() {
    for (permissions, restarts) in [
        (r#"{ access = "readwrite", prefix = "orders/eu/" }"#, 3),
        (r#"{ access = "write", prefix = "orders/" }"#, 3),
        (r#"{ access = "read", prefix = "orders/" }"#, 0),
        (r#"{ access = "readwrite", prefix = "order" }"#, 0),
    ] {
        let plan = with_permissions(permissions).applicable_plan();
        assert!(verbs(&plan).contains(&"revoke"), "{permissions}");
        assert_eq!(plan.restarts().len(), restarts, "{permissions}");
    }
}

#[test]
fn moving_a_user_to_a_wider_role_restarts_nothing() {
    let all = "[[auth.roles]]\nname = 'all'\npermissions = [{ access = 'read', prefix = '' }]\n";
    for role in ["all", "root"] {
        let file = ORDERS.replace(ROLES_OF_APP, &format!("name = \"app\"\nroles = [\"{role}\"]")) + all;
        let plan = after(&file).applicable_plan();
        assert_eq!((verbs(&plan), plan.warnings.len()), (vec!["grant", "revoke"], 0));
    }
}

#[test]
fn deleting_a_role_restarts_members_if_a_user_outside_the_stack_file_has_it() {
    for (roles, restarts) in [(vec![], 0), (vec!["old".to_owned()], 3)] {
        let mut world = after(ORDERS);
        world.journal().auth.roles.insert("old".into());
        there(&mut world).roles.insert("old".into(), [(Keys::one("a"), Access::Read)].into());
        there(&mut world)
            .users
            .insert("audit".into(), User { roles: roles.into_iter().collect(), ..User::default() });
        let plan = world.applicable_plan();
        assert_eq!((changes(&plan), plan.restarts().len()), (vec!["delete role old".to_owned()], restarts));
    }
}

#[test]
fn members_restart_when_a_password_stops_working_but_not_for_a_first_password() {
    let mut changed = after(ORDERS);
    changed.live.passwords.insert("legacy-etcd".into(), Lookup::Found(password("2")));
    let removed = after(&ORDERS.replace("password_secret = \"legacy-etcd\"\n", ""));
    let first =
        after(&ORDERS.replace(ROLES_OF_APP, &format!("{ROLES_OF_APP}\npassword_secret = \"legacy-etcd\"")));
    assert_eq!([changed, removed, first].map(|world| world.applicable_plan().restarts().len()), [3, 3, 0]);
}

#[test]
fn restart_for_a_new_pod_template_also_closes_the_watches() {
    let mut world = after(ORDERS);
    let file = format!("{}[pod]\nannotations = {{ a = 'b' }}\n", without_role());
    world.desired = adjust_to_live(&stack(&file), &world.live);
    let plan = world.applicable_plan();
    assert_eq!(verbs(&plan), ["apply", "revoke", "restart", "restart", "restart"]);
}

#[test]
fn run_that_is_killed_after_the_revocation_still_owes_the_restarts() {
    let mut world = after(&without_role());
    world.journal().run = Some(run(world.plan().resolved_intent.clone(), None));
    there(&mut world).users.insert("app".into(), User::default());
    assert_eq!(verbs(&world.applicable_plan()), ["restart", "restart", "restart"]);
}

#[test]
fn access_is_revoked_although_a_terminating_pvc_blocks_the_restarts() {
    let mut world = after(&without_role());
    world.pvcs()[1].terminating = true;
    let plan = world.applicable_plan();
    assert_eq!((verbs(&plan), plan.complete), (vec!["revoke"], false));
    warns_of(&plan, "watches that are already open keep their old access");
    warns_of(&plan, "has to be replaced");

    world.journal().run = Some(run(plan.resolved_intent.clone(), None));
    there(&mut world).users.insert("app".into(), User::default());
    assert_eq!(codes(&world.plan()), ["plan::claim_lost"]);
    world.intent.replace = ["orders-1".to_owned()].into();
    assert_eq!(world.applicable_plan().restarts(), ["orders-2", "orders-0"]);
}

#[test]
fn blocked_restarts_are_postponed_although_the_guards_mandate_changes() {
    const GUARD: &str = "[guard]\nimage = 'etcdctl-stack'\nrepairs = ['certificates']\n";
    let mut world = after(&format!("{ORDERS}{GUARD}"));
    world.desired = adjust_to_live(&stack(&format!("{}{GUARD}", without_role())), &world.live);
    world.pvcs()[1].terminating = true;
    let plan = world.applicable_plan();
    assert_eq!((verbs(&plan), plan.complete), (vec!["apply", "revoke"], false));
}

#[test]
fn blocked_restarts_are_not_postponed_if_the_plan_changes_anything_else() {
    let mut world = after(ORDERS);
    let file = format!("{}[pod]\nannotations = {{ a = 'b' }}\n", without_role());
    world.desired = adjust_to_live(&stack(&file), &world.live);
    world.pvcs()[1].terminating = true;
    assert_eq!(codes(&world.plan()), ["plan::claim_lost"]);
}

#[test]
fn members_without_pvcs_keep_running_and_the_plan_says_which_watches_stay_open() {
    let mut applied = after(ORDERS);
    let mut world = in_pods::bootstrapped_with(&format!("{}[storage]\nkind = 'memory'\n", without_role()));
    world.live.passwords = applied.live.passwords.clone();
    world.journal().auth = applied.journal().auth.clone();
    world.etcd_state().auth = applied.etcd_state().auth.clone();
    let plan = world.applicable_plan();
    assert_eq!(verbs(&plan), ["revoke"]);
    warns_of(&plan, "the open watches of `app` keep receiving changes");
    warns_of(&plan, "--restart` afterwards");
}
