//! Tests changes to etcd's users, roles and auth setting, with a fault injected at each call. A client
//! writes throughout, and etcd must never deny it access.

use etcdctl_stack::value::access::Change;

use crate::{
    drive::{Goal, bootstrapped, stack},
    operations::{all, wanting},
    simulator::Simulator,
    users::password,
};

const ACCESS: &str = r#"
[auth]
enabled = true
[[auth.roles]]
name = "keys"
permissions = [
  { access = "readwrite", prefix = "keys/" },
  { access = "read", key = "a" },
  { access = "readwrite", key = "b" },
  { access = "read", key = "c" },
]
[[auth.roles]]
name = "old"
[[auth.users]]
name = "app"
roles = ["keys", "old"]
[[auth.users]]
name = "legacy"
roles = ["keys"]
password_secret = "legacy"
[[auth.users]]
name = "late"
roles = ["keys"]
[[auth.users]]
name = "leaver"
roles = ["old"]
"#;

/// Another access to each key, a role and a user fewer, and a password for a user that had
/// none.
const OTHERWISE: &str = r#"
[auth]
enabled = true
[[auth.roles]]
name = "keys"
permissions = [
  { access = "readwrite", prefix = "keys/" },
  { access = "write", key = "a" },
  { access = "read", key = "b" },
  { access = "read", key = "d" },
]
[[auth.users]]
name = "app"
roles = ["keys"]
[[auth.users]]
name = "legacy"
roles = ["keys"]
password_secret = "legacy"
[[auth.users]]
name = "late"
roles = ["keys"]
password_secret = "late"
"#;

fn with_passwords(world: Simulator) -> Simulator {
    let passwords = ["legacy", "late"].map(|secret| (secret.to_owned(), password("1")));
    world.state.borrow_mut().passwords = passwords.into();
    world
}

/// A cluster of this size with auth enabled.
pub fn with_auth(members: usize) -> Simulator {
    let world = with_passwords(wanting(&bootstrapped(members), members, ACCESS));
    let goal = Goal { members, downtime: members < 3, ..Goal::default() };
    goal.reached_from(&world).expect("auth is enabled");
    world
}

#[test]
fn auth_is_enabled_while_clients_are_connected() {
    all(
        "auth on",
        [(1, 1), (3, 3), (3, 5)].map(|(from, to)| {
            let world = with_passwords(wanting(&bootstrapped(from), to, ACCESS));
            let goal = Goal { members: to, downtime: from < 3, ..Goal::default() };
            (format!("{from} to {to}"), world, goal)
        }),
    );
}

#[test]
fn new_cluster_enables_auth_before_clients_can_connect() {
    let world = with_passwords(Simulator::new(stack(3, ACCESS)));
    all("a new cluster with auth", [("3".to_owned(), world.clone(), Goal { members: 3, ..Goal::default() })]);
    Goal { members: 3, ..Goal::default() }.reached_from(&world).expect("it is founded");
    assert!(world.read().enabled_at.is_none(), "clients were connected before auth was on");
}

#[test]
fn permissions_and_passwords_change_while_the_cluster_is_resized() {
    let before = with_auth(3);
    before.state.borrow_mut().passwords.insert("legacy".into(), password("2"));
    all(
        "other access",
        [3, 5, 1].map(|to| {
            let world = wanting(&before, to, OTHERWISE);
            (format!("3 to {to}"), world, Goal { members: to, downtime: to < 3, ..Goal::default() })
        }),
    );
}

#[test]
fn removing_the_auth_section_disables_auth_and_deletes_managed_users_and_roles() {
    let world = wanting(&with_auth(3), 3, "");
    all("auth off", [("3".to_owned(), world, Goal { members: 3, deletes: true, ..Goal::default() })]);
}

#[test]
fn manually_disabled_auth_is_enabled_again() {
    let world = with_auth(3);
    world.state.borrow_mut().change_auth(0, &Change::Disable, None).expect("anybody can");
    all("auth off by hand", [("3".to_owned(), world, Goal { members: 3, ..Goal::default() })]);
}
