//! Tests which certificates a plan revokes, and what `plan` and `status` say where a revocation is incomplete.

use etcdctl_stack::{
    desired::revocation::serials_in,
    plan::{Action, Plan, adjust_to_live},
    value::{
        certificate::Serial,
        object::{Kind, ObjectKey},
        revocation::{ClientCertificate, ClientRecord},
    },
    world::observed::{Lookup, Members, ResolvedIntent},
};
use serde_json::json;

use crate::harness::{
    records::run,
    warnings::{WarningTexts as _, warns_of},
    worlds::{NOW, World, codes, days, stack, stack_file, titles, uid},
};

pub const API: &str = "[[tls.users]]\nname = \"api\"\n";
pub const WEB: &str = "[[tls.users]]\nname = \"web\"\n";

pub fn secret(name: &str) -> ObjectKey {
    ObjectKey::new(Kind::Secret, "etcd-orders", name)
}

/// A stack of an earlier release, whose clients `api` and `web` have the serial numbers 0a and 0b.
pub fn unrecorded(more: &str) -> World {
    let text = format!("{more}{API}{WEB}");
    let mut world = World::applied(&text);
    for (name, serial) in [("orders-user-api", 0x0a), ("orders-user-web", 0x0b), ("orders-operator", 0x0f)] {
        world.certificate(&secret(name)).serial = Some(Serial(vec![serial]));
        world.certificate(&secret(name)).not_after = days(265);
        world.journal().inventory.record(&secret(name), &uid(&secret(name)));
    }
    let mut last = run(ResolvedIntent::default(), None);
    last.stack = stack_file(&text);
    last.finished_at = Some(NOW);
    world.journal().run = Some(last);
    world
}

/// The same stack with a record, in which `api` also has an earlier certificate with the serial number 01.
pub fn recorded(more: &str) -> World {
    let mut world = unrecorded(more);
    let mut entry = |name: &str| {
        ClientCertificate::issued(name, world.certificate(&secret(name))).expect("a certificate")
    };
    let earlier = ClientCertificate { serial: Serial(vec![1]), ..entry("orders-user-api") };
    let certificates = vec![earlier, entry("orders-user-api"), entry("orders-user-web")];
    set_record(&mut world, Ok(ClientRecord { certificates }));
    world
}

pub fn set_record(world: &mut World, record: Result<ClientRecord, String>) {
    world.live.secrets.get_mut(&secret("orders-client-ca")).expect("the client CA").clients = Some(record);
}

pub fn wanting(mut world: World, rest: &str) -> World {
    world.desired = adjust_to_live(&stack(rest), &world.live);
    world
}

/// Applies the removal of `api`.
pub fn after_removal(world: World) -> World {
    let mut world = wanting(world, WEB);
    let mut record = ClientRecord::default();
    record.add(&revoked_by(&world.plan()), NOW);
    set_record(&mut world, Ok(record));
    world.delete(&secret("orders-user-api"));
    world.store(world.desired.revocation_list.clone().expect("a revocation list"));
    world.stateful_set()["spec"]["template"] = world.desired.stateful_set.body["spec"]["template"].clone();
    world.journal().run.as_mut().expect("a run").stack = stack_file(WEB);
    wanting(world, WEB)
}

pub fn revoked_by(plan: &Plan) -> Vec<ClientCertificate> {
    let actions = plan.steps.iter().flat_map(|step| &step.actions);
    let revoked = actions.filter_map(|action| match action {
        Action::RevokeCertificates { certificates } => Some(certificates.clone()),
        _ => None,
    });
    revoked.flatten().collect()
}

pub fn listed(world: &World) -> Vec<String> {
    world.desired.revocation_list.iter().flat_map(serials_in).map(String::from).collect()
}

#[test]
fn removing_a_client_revokes_all_its_certificates_and_restarts_the_members() {
    let world = wanting(recorded(""), WEB);
    let plan = world.applicable_plan();
    assert_eq!(
        titles(&plan),
        [
            "revoke 2 certificates of `api`",
            "apply ConfigMap/etcd-orders/orders-revoked-clients, StatefulSet/etcd-orders/orders",
            "restart orders-2",
            "restart orders-1",
            "restart orders-0, which transfers leadership first",
            "delete Secret/etcd-orders/orders-user-api: it is no longer in the stack file",
        ]
    );
    assert_eq!((listed(&world), plan.warning_texts()), (vec!["01".to_owned(), "0a".to_owned()], Vec::new()));
    assert!(after_removal(recorded("")).plan().is_empty());
}

#[test]
fn stack_that_keeps_its_clients_gets_neither_list_nor_flag() {
    let moved = format!("{API}secret = \"elsewhere\"\n{WEB}");
    for rest in [format!("{API}{WEB}"), format!("{API}{WEB}[[tls.users]]\nname = \"new\"\n"), moved] {
        let world = wanting(recorded(""), &rest);
        assert_eq!(world.desired, adjust_to_live(&stack(&rest), &World::bootstrapped().live), "{rest}");
        assert_eq!(revoked_by(&world.plan()), [], "{rest}");
    }
}

#[test]
fn renaming_a_client_revokes_the_old_name_even_if_its_secret_stays() {
    let renamed = format!("[[tls.users]]\nname = \"api-2\"\nsecret = \"orders-user-api\"\n{WEB}");
    assert_eq!(listed(&wanting(recorded(""), &renamed)), ["01", "0a"]);
}

#[test]
fn copy_of_the_tools_own_certificate_is_never_revoked() {
    let mut world = unrecorded("");
    *world.certificate(&secret("orders-user-api")) = world.certificate(&secret("orders-operator")).clone();
    assert_eq!(wanting(world, WEB).desired.revocation_list, None);
}

#[test]
fn plan_and_status_say_how_long_certificates_of_an_earlier_release_may_work() {
    let words = "any earlier certificate of `api` is not revoked. It may work until 2027-10-07";
    let world = wanting(unrecorded(""), WEB);
    warns_of(&world.applicable_plan(), words);
    warns_of(&world.applicable_plan(), "--rotate-ca client");
    assert_eq!(listed(&world), ["0a"]);
    let mut world = after_removal(unrecorded(""));
    world.takes_template_up("orders-7d");
    let status = world.report();
    assert!(status.notes.iter().any(|note| note.text().contains(words)), "{:?}", status.notes);
    assert!(!status.needs_attention(), "{:?}", status.attention);
}

#[test]
fn client_whose_secret_is_gone_does_not_block_its_removal() {
    let mut world = unrecorded("");
    world.delete(&secret("orders-user-api"));
    warns_of(&wanting(world, WEB).unchecked_plan(), "no certificate of `api` is known, so none is revoked");
}

#[test]
fn plan_says_why_a_revocation_is_not_enforced() {
    let own_list = "[etcd.extra_args]\nclient-crl-file = \"/etc/crl/list\"\n";
    for (more, words) in [
        ("[tls.client]\nmode = \"server\"\n", "`api` can still connect"),
        (
            own_list,
            "add these serial numbers to that list and run `etcdctl-stack apply FILE --restart`: 01, 0a",
        ),
    ] {
        let world = wanting(recorded(more), &format!("{more}{WEB}"));
        let plan = world.applicable_plan();
        warns_of(&plan, words);
        assert_eq!((listed(&world).len(), plan.restarts().len(), revoked_by(&plan).len()), (0, 0, 2));
    }
}

#[test]
fn member_whose_pvc_is_being_deleted_is_not_restarted() {
    let mut world = wanting(recorded(""), WEB);
    world.pvcs()[1].terminating = true;
    let plan = world.plan();
    assert_eq!((codes(&plan), plan.restarts().len()), (vec!["plan::claim_lost"], 0));
}

#[test]
fn list_outlives_a_ca_secret_that_was_restored_from_an_older_export() {
    let mut world = after_removal(recorded(""));
    set_record(&mut world, Ok(ClientRecord::default()));
    assert!(wanting(world, WEB).plan().is_empty());
}

#[test]
fn list_or_record_that_cannot_be_read_is_not_taken_for_empty() {
    let mut world = after_removal(recorded(""));
    set_record(&mut world, Err("it is damaged".to_owned()));
    let mut world = wanting(world, WEB);
    assert_eq!(codes(&world.plan()), ["plan::authority_broken"]);

    set_record(&mut world, Ok(ClientRecord::default()));
    world.live.objects.insert(world.desired.names.revocation_list(), Lookup::Failed("forbidden".to_owned()));
    assert!(!wanting(world, WEB).unchecked_plan().is_applicable());
}

#[test]
fn missing_or_malformed_list_is_reported_and_rebuilt_without_a_quorum() {
    let rebuilds = ["apply ConfigMap/etcd-orders/orders-revoked-clients"];
    let mut world = after_removal(recorded(""));
    let key = world.desired.names.revocation_list();
    world.body(&key)["binaryData"]["clients.crl"] = json!("anVuaw==");
    world.members = Members::Failed("connection closed".to_owned());
    let plan = world.unchecked_plan();
    assert_eq!((titles(&plan), plan.is_applicable()), (rebuilds.to_vec(), true));
    warns_of(&plan, "does not hold the revocation list that this tool wrote");

    let mut world = after_removal(recorded(""));
    world.delete(&key);
    assert_eq!(titles(&world.applicable_plan()), rebuilds);
    let serving = std::mem::replace(&mut world.members, Members::Failed("no pod runs".to_owned()));
    assert!(world.unchecked_plan().is_applicable());
    world.members = serving;
    let attention = world.report().attention;
    assert!(
        attention.iter().any(|line| line.text().contains("no member's pod can start without it")),
        "{attention:?}"
    );
}

#[test]
fn record_in_format_1_is_read_without_loss() {
    let stored = include_str!("../../fixtures/client_records/1.json").trim_end();
    let record = ClientRecord::parse(stored.as_bytes()).unwrap();
    assert_eq!(record.to_json(), stored.as_bytes());
    assert_eq!(record.revoked().map(ClientCertificate::client).collect::<Vec<_>>(), ["api"]);
}

#[test]
fn released_list_can_be_adopted_again() {
    let mut world = after_removal(recorded(""));
    let list = world.desired.names.revocation_list();
    world.body(&list)["metadata"]["labels"] = json!({});
    world.body(&list)["metadata"]["managedFields"] = json!([]);
    assert_eq!(codes(&world.plan()), ["plan::foreign_object"]);
    world.intent.adopt = ["ConfigMap/orders-revoked-clients".parse().unwrap()].into();
    assert_eq!(codes(&world.plan()), [""; 0]);
}
