//! Tests that a revocation needs consent, hits only this tool's certificates, and lasts.

use etcdctl_stack::{
    plan::{Action, Plan, WarningCode},
    value::{
        binding::Bound,
        certificate::Serial,
        object::{Kind, ObjectKey},
    },
    world::observed::{Fetched, Lookup},
};
use serde_json::json;

use super::{
    access::password,
    revocation::{API, WEB, after_removal, listed, recorded, revoked_by, secret, unrecorded, wanting},
};
use crate::harness::{
    edits::sets,
    warnings::warns_of,
    worlds::{World, titles},
};

fn allowances(plan: &Plan) -> Vec<String> {
    plan.needs().delete.iter().map(ToString::to_string).collect()
}

#[test]
fn rename_needs_an_allowance_and_names_the_secret_whose_applications_must_restart() {
    let renamed = format!("[[tls.users]]\nname = \"api-2\"\nsecret = \"orders-user-api\"\n{WEB}");
    let plan = wanting(recorded(""), &renamed).applicable_plan();
    assert_eq!(allowances(&plan), ["Client/api"]);
    warns_of(&plan, "restart the applications that mount `Secret/etcd-orders/orders-user-api`");
}

#[test]
fn rename_names_the_secret_that_stays_in_the_applications_namespace() {
    let mut world = recorded("");
    world.body(&secret("orders-user-api"))["metadata"]["annotations"]["etcdctl-stack/copy"] =
        json!("shop/etcd");
    let renamed = format!("[[tls.users]]\nname = \"api-2\"\nnamespace = \"shop\"\nsecret = \"etcd\"\n{WEB}");
    warns_of(
        &wanting(world, &renamed).unchecked_plan(),
        "restart the applications that mount `Secret/shop/etcd`",
    );
}

#[test]
fn removal_needs_one_allowance_whether_or_not_the_secret_is_deleted() {
    assert_eq!(allowances(&wanting(recorded(""), WEB).applicable_plan()), ["Secret/orders-user-api"]);

    let mut world = recorded("");
    let annotation = json!({ "f:metadata": { "f:annotations": { "f:reflect": {} } } });
    world.body(&secret("orders-user-api"))["metadata"]["annotations"]["reflect"] = json!("true");
    sets(&mut world, &secret("orders-user-api"), "kubectl-annotate", annotation);
    assert_eq!(allowances(&wanting(world, WEB).applicable_plan()), ["Client/api"]);
}

#[test]
fn allowance_for_one_applications_secret_does_not_revoke_another_client() {
    let mut world = recorded("");
    for (user, copy) in [("api", "shop/etcd"), ("web", "billing/etcd")] {
        world.body(&secret(&format!("orders-user-{user}")))["metadata"]["annotations"]["etcdctl-stack/copy"] =
            json!(copy);
    }
    let web = format!("{WEB}namespace = \"billing\"\nsecret = \"etcd\"\nlogin = \"password\"\n");
    let auth = "[auth]\nenabled = true\nusers = [{ name = \"web\", roles = [] }]\n";
    let mut world = wanting(world, &format!("{web}{auth}"));
    world.etcd_state().auth = Fetched::Found(Default::default());
    assert!(allowances(&world.unchecked_plan()).contains(&"Client/web".to_owned()));
}

#[test]
fn certificate_that_another_issuer_has_written_is_not_revoked() {
    let mut world = recorded("");
    world.certificate(&secret("orders-user-api")).serial = Some(Serial(vec![0xce]));
    sets(&mut world, &secret("orders-user-api"), "cert-manager", json!({ "f:data": { "f:tls.crt": {} } }));
    let world = wanting(world, WEB);
    assert_eq!(listed(&world), ["01", "0a"]);
    let plan = world.applicable_plan();
    assert!(plan.warnings.iter().all(|warning| warning.code != WarningCode::SerialNumbersUnknown));
}

#[test]
fn client_that_moves_to_another_namespace_gets_a_new_key_after_the_old_one_is_revoked() {
    let mut world = recorded("");
    world.body(&secret("orders-user-api"))["metadata"]["annotations"]["etcdctl-stack/copy"] =
        json!("shop/etcd");
    world.live.bound.insert(ObjectKey::new(Kind::Secret, "billing", "etcd"), Ok(Bound::default()));
    let world = wanting(world, &format!("{API}namespace = \"billing\"\nsecret = \"etcd\"\n{WEB}"));
    let plan = world.unchecked_plan();
    assert_eq!(listed(&world), ["01", "0a"]);
    assert_eq!(titles(&plan)[1], "revoke 2 certificates of `api`");
    let issues = |action: &Action| matches!(action, Action::Issue { object, .. } if object.key.name == "orders-user-api");
    assert!(plan.steps[2].actions.iter().any(issues), "{:?}", titles(&plan));
    assert_ne!(allowances(&plan), [""; 0]);
}

#[test]
fn client_that_switches_to_a_password_loses_its_named_certificates() {
    let auth = "[auth]\nenabled = true\nusers = [{ name = \"api\", roles = [], password_secret = \"p\" }]\n";
    let mut world = wanting(recorded(""), &format!("{API}login = \"password\"\n{WEB}{auth}"));
    world.etcd_state().auth = Fetched::Found(Default::default());
    world.live.passwords.insert("p".into(), Lookup::Found(password("1")));
    let plan = world.unchecked_plan();
    assert_eq!((revoked_by(&plan).len(), allowances(&plan)), (2, vec!["Client/api".to_owned()]));
}

#[test]
fn status_names_the_members_that_still_accept_a_revoked_client() {
    let mut world = after_removal(recorded(""));
    let says = |world: &World| {
        world.report().attention.iter().map(|line| line.text()).collect::<Vec<String>>().concat()
    };
    let earlier = world.pods()[0].revision.clone();
    world.takes_template_up("orders-7d");
    assert!(!says(&world).contains("not yet in force"), "{}", says(&world));
    world.pods()[1].revision = earlier;
    assert!(
        says(&world).contains("the removed client can still connect to orders-1 until"),
        "{}",
        says(&world)
    );
}

#[test]
fn journal_rebuilds_the_list_that_no_secret_records() {
    let mut world = after_removal(unrecorded(""));
    world.live.secrets.get_mut(&secret("orders-client-ca")).expect("the CA").clients = None;
    world.delete(&world.desired.names.revocation_list());
    world.journal().access.revoked = [Serial(vec![0x0a])].into();
    let world = wanting(world, WEB);
    assert_eq!((listed(&world), allowances(&world.applicable_plan())), (vec!["0a".to_owned()], Vec::new()));
}

#[test]
fn plan_that_drops_the_list_needs_an_allowance() {
    let mut lost = after_removal(unrecorded(""));
    lost.live.secrets.get_mut(&secret("orders-client-ca")).expect("the CA").clients = None;
    lost.delete(&lost.desired.names.revocation_list());
    let lost = wanting(lost, WEB);
    let advice = format!("{:?}", lost.report());
    assert!(!advice.contains("rebuilds the revocation list"), "{advice}");

    let own_list = format!("[etcd.extra_args]\nclient-crl-file = \"/etc/crl/list\"\n{WEB}");
    for world in [lost, wanting(after_removal(recorded("")), &own_list)] {
        assert!(allowances(&world.unchecked_plan()).contains(&"Safeguard/revocations".to_owned()));
    }
}
