//! What `release` does about the guard's alerts, and about the certificates that nothing renews afterwards.

use etcdctl_stack::{
    plan::{Action, Ending, Plan},
    value::object::{Kind, Object, items},
};
use serde_json::json;

use crate::harness::{
    warnings::WarningTexts,
    worlds::{World, days, stack, titles},
};

const RULES: &str = "[monitoring]\nrules = true\n";
const GUARD: &str = "[guard]\nimage = \"etcdctl-stack:0.1.0\"\nrepairs = [\"certificates\"]\n";
const APPLICATION: &str = "[[tls.users]]\nname = \"app\"\nnamespace = \"shop\"\n";

fn releasing(settings: &str) -> World {
    let mut world = World::applied(settings);
    world.intent.end = Some(Ending::Release);
    world
}

fn alert_names(rules: &Object) -> Vec<&str> {
    items(&rules.body["spec"]["groups"][0]["rules"]).filter_map(|rule| rule["alert"].as_str()).collect()
}

fn applied(plan: &Plan) -> Vec<&Object> {
    let actions = plan.steps.iter().flat_map(|step| &step.actions);
    let objects = actions.filter_map(|action| match action {
        Action::Apply { object, .. } => Some(object),
        _ => None,
    });
    objects.collect()
}

#[test]
fn release_removes_exactly_the_alerts_that_need_the_guard() {
    let mut world = releasing(&format!("{RULES}{GUARD}{APPLICATION}"));
    let plan = world.unblocked_plan();
    assert_eq!(titles(&plan)[1], "remove the guard's alerts from PrometheusRule/etcd-orders/orders");
    let unguarded = stack(&format!("{RULES}{APPLICATION}"));
    let mut expected = alert_names(&unguarded.monitoring[0]);
    assert_eq!(expected.pop(), Some("EtcdCertificateExpiring"));
    let kept = applied(&plan)[0];
    assert_eq!(alert_names(kept), expected);

    // A resumed release does not repeat the step.
    world.body(&kept.key)["spec"] = kept.body["spec"].clone();
    assert_eq!(applied(&world.unblocked_plan()), [] as [&Object; 0]);
}

#[test]
fn release_leaves_alerts_that_someone_else_has_edited() {
    let mut world = releasing(&format!("{RULES}{GUARD}"));
    let key = world.desired.names.monitoring(Kind::PrometheusRule);
    world.body(&key)["metadata"]["managedFields"] = json!([{
        "manager": "kubectl-edit", "operation": "Update", "fieldsV1": { "f:spec": { "f:groups": {} } },
    }]);
    let plan = world.unblocked_plan();
    assert_eq!(applied(&plan), [] as [&Object; 0]);
    assert!(plan.warning_texts().concat().contains("the guard's alerts stay in"), "{:?}", plan.warnings);
}

#[test]
fn release_gives_the_date_of_the_first_expiry() {
    let table = [
        (format!("{RULES}{GUARD}"), "No alert of this stack will announce that"),
        (
            RULES.to_owned(),
            "The alert `EtcdCertificateExpiring` has a fixed date, so update the alert after each renewal",
        ),
    ];
    for (settings, alert) in table {
        let mut world = releasing(&settings);
        world.certificate(&world.desired.names.peer_secret()).not_after = days(130);
        let warning = format!(
            "after the release, you must renew the certificates yourself. The first one expires on {}, in \
             `Secret/etcd-orders/orders-peer-tls`. {alert}",
            days(130).strftime("%Y-%m-%d")
        );
        assert_eq!(world.unblocked_plan().warning_texts()[0], warning);
    }
}

#[test]
fn release_describes_what_the_new_owner_has_to_operate() {
    let warning = releasing("").unblocked_plan().warning_texts().remove(1);
    for words in ["`OnDelete`", "orders-bootstrap` is sealed", "`--adopt StatefulSet/orders`"] {
        assert!(warning.contains(words), "{warning}");
    }
}
