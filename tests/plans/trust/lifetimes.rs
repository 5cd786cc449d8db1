//! How long leaf certificates last, and who is told when they are due for renewal.

use etcdctl_stack::plan::{Action, due_renewals};
use serde_json::json;

use super::certificates::ending;
use crate::harness::worlds::{World, days, stack};

const USER: &str = "[[tls.users]]\nname = \"app\"\n";
const GUARD: &str = "[guard]\nimage = \"etcdctl-stack:0.1.0\"\n";

#[test]
fn leaves_end_with_their_ca_unless_something_else_sets_their_lifetime() {
    let table = [
        (String::new(), true),
        ("[tls.validity]\nca_days = 800\nrenew_before_days = 30\n".to_owned(), true),
        (format!("{GUARD}repairs = [\"space\"]\n"), true),
        (format!("{GUARD}repairs = [\"certificates\"]\nmode = \"report\"\n"), true),
        (format!("{GUARD}repairs = [\"certificates\"]\n"), false),
        ("[tls.validity]\nleaf_days = 365\n".to_owned(), false),
        ("[tls.ca]\nsecret = \"company-ca\"\n".to_owned(), false),
    ];
    for (settings, expected) in table {
        let secrets = stack(&format!("{settings}{USER}")).secrets;
        let leaves = secrets.iter().filter(|secret| secret.ca.is_some());
        assert_eq!(Vec::from_iter(leaves.map(|leaf| leaf.request.ends_with_ca)), [expected; 4], "{settings}");
    }
}

#[test]
fn omitting_leaf_days_does_not_change_the_hashed_stack() {
    assert_eq!(json!(stack("").stack), json!(stack("[tls.validity]\nleaf_days = 365\n").stack));
}

#[test]
fn one_year_certificate_is_kept_until_it_is_due_and_then_ends_with_its_ca() {
    let mut world = World::bootstrapped();
    let server = world.desired.names.server_secret();
    world.certificate(&server).not_after = days(120);
    assert!(world.plan().is_empty());
    world.certificate(&server).not_after = days(119);
    let plan = world.plan();
    let [Action::Issue { request, .. }] = &plan.steps[0].actions[..] else { panic!("{:?}", plan.steps) };
    assert!(request.ends_with_ca);
}

#[test]
fn plan_that_removes_the_guards_renewals_reissues_the_short_certificates() {
    for rest in [String::new(), format!("{GUARD}repairs = [\"space\"]\n")] {
        let mut world = World::applied(&format!("{GUARD}repairs = [\"certificates\"]\n"));
        world.desired = stack(&rest);
        for leaf in world.desired.secrets.clone().iter().filter(|secret| secret.ca.is_some()) {
            world.certificate(&leaf.object.key).not_after = days(265);
        }
        let plan = world.plan();
        let actions = plan.steps.iter().flat_map(|step| &step.actions);
        let reissued =
            actions.filter(|action| matches!(action, Action::Issue { request, .. } if request.ends_with_ca));
        assert_eq!((reissued.count(), plan.restarts().len()), (3, 0), "{rest}");
    }
}

#[test]
fn certificate_that_ends_with_its_ca_is_only_renewed_with_that_ca() {
    let mut world = World::bootstrapped();
    let names = world.desired.names.clone();
    for key in [names.server_secret(), names.operator_secret()] {
        world.certificate(&key).not_after = days(3650);
    }
    for (left, is_due) in [(3650, false), (485, false), (484, true)] {
        ending(&mut world, left);
        assert_eq!(world.plan().is_empty(), !is_due, "{left} days left");
    }
    // This tool cannot renew an intermediate CA, so new certificates would gain nothing.
    world.certificate(&names.client_ca()).issuer = "Example Root".into();
    ending(&mut world, 5);
    assert!(world.plan().is_empty());
}

#[test]
fn drift_lists_the_certificates_that_apply_would_renew() {
    let due = |world: &World| {
        Vec::from_iter(due_renewals(&world.desired, &world.live, days(0)).into_keys().map(|key| key.name))
    };
    let mut world = World::bootstrapped();
    let names = world.desired.names.clone();
    world.certificate(&names.peer_secret()).not_after = days(120);
    assert_eq!(due(&world), [""; 0]);
    world.certificate(&names.peer_secret()).not_after = days(119);
    assert_eq!(due(&world), ["orders-peer-tls"]);
    world.delete(&names.peer_secret());
    ending(&mut world, 484);
    assert_eq!(due(&world), ["orders-client-ca", "orders-operator", "orders-server"]);
}
