//! Plans for generated certificates and CAs that are missing, expiring or invalid, both before and
//! after bootstrap.

use std::collections::BTreeMap;

use etcdctl_stack::{
    desired::{Names, SecretRequest},
    plan::{Action, IssueReason, Plan},
    value::{
        certificate::{Ca, Refused, Side},
        object::ObjectKey,
    },
    world::observed::{
        Conflict, FailedRead, Journal, Lookup, Members, Pvc, SecretFacts, journal::BootstrapRecord,
    },
};
use serde_json::{Value, json};

use crate::{
    harness::{
        warnings::WarningTexts,
        worlds::{Change, World, codes, days, good, handshakes, pod, pvc, reasons, stack, stops, titles},
    },
    texts::Texts as _,
};

const RENEW_ONE: &str = "renew 1 certificate: members load them at the next TLS handshake, without a restart";
const CUT_OFF: &str = "until certificates are issued, the members cannot connect to each other and this tool \
     cannot check them. Plan again once the certificates are issued";

/// Which certificates are issued, and why.
fn issues(plan: &Plan) -> Vec<(&str, IssueReason)> {
    let actions = plan.steps.iter().flat_map(|step| &step.actions);
    let issues = actions.filter_map(|action| match action {
        Action::Issue { object, reason, .. } => Some((object.key.name.as_str(), reason.clone())),
        _ => None,
    });
    issues.collect()
}

fn notes(plan: &Plan) -> Vec<&str> {
    plan.changes.iter().flat_map(|change| &change.notes).map(String::as_str).collect()
}

fn broken(why: &str) -> IssueReason {
    IssueReason::Broken(why.into())
}

#[test]
fn expiring_or_invalid_leaf_certificate_is_renewed_with_no_other_steps() {
    let server = World::bootstrapped().desired.names.server_secret();
    let table: [(IssueReason, Change<'_>); 10] = [
        (IssueReason::Expiring(119), &|world| world.certificate(&server).not_after = days(120) - second()),
        (IssueReason::Expiring(0), &|world| world.certificate(&server).not_after = days(0) + second()),
        (IssueReason::Expiring(-1), &|world| world.certificate(&server).not_after = days(0) - second()),
        (IssueReason::Names("adds localhost; drops db.example.com".into()), &|world| {
            let names = &mut world.certificate(&server).dns_names;
            names.remove("localhost");
            names.insert("db.example.com".into());
        }),
        (IssueReason::Names("subject `etcd-server` instead of `etcd`".into()), &|world| {
            world.certificate(&server).subject = "etcd".into();
        }),
        (IssueReason::NotYet(days(1)), &|world| world.certificate(&server).not_before = days(1)),
        // Of the same key.
        (IssueReason::Ca, &|world| {
            world.trusts(&server)[0].sha256 = "older".into();
        }),
        (broken("the CA in `ca.crt` did not sign it"), &|world| {
            world.certificate(&server).signed_by = None;
        }),
        (broken("the private key does not match the certificate"), &|world| {
            world.certificate(&server).key_matches = false
        }),
        (broken("not a certificate: truncated"), &|world| {
            let secret = world.live.secrets.get_mut(&server).expect("read");
            secret.certificate = Some(Err("not a certificate: truncated".into()));
        }),
    ];
    for (reason, change) in table {
        let mut world = World::bootstrapped();
        change(&mut world);
        let plan = world.plan();
        assert_eq!(issues(&plan), [("orders-server", reason)]);
        assert_eq!((titles(&plan), plan.is_applicable()), (vec![RENEW_ONE], true));
    }
}

fn second() -> jiff::SignedDuration {
    jiff::SignedDuration::from_secs(1)
}

#[test]
fn leaf_certificate_is_not_renewed_before_its_renewal_window() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.server_secret();
    world.certificate(&key).not_after = days(120);
    assert!(world.plan().is_empty());
    world.desired = stack("[tls.validity]\nrenew_before_days = 121\n");
    assert_eq!(issues(&world.plan()), [("orders-server", IssueReason::Expiring(120))]);
}

#[test]
fn leaf_certificate_is_issued_when_its_secret_is_missing_or_empty() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.server_secret();
    world.live.secrets.insert(key.clone(), SecretFacts::default());
    assert_eq!(issues(&world.plan()), [("orders-server", broken("the Secret holds no `tls.crt`"))]);
    world.delete(&key);
    let plan = world.plan();
    assert_eq!(issues(&plan), [("orders-server", IssueReason::Missing)]);
    assert_eq!((titles(&plan), plan.is_applicable()), (vec!["issue 1 certificate"], true));
}

#[test]
fn renewal_note_says_when_the_certificate_expires_or_expired() {
    let table =
        [(-3, "it expired 3 days ago"), (-1, "it expired within the last day"), (5, "it expires in 5 days")];
    for (end, words) in table {
        let mut world = World::bootstrapped();
        let key = world.desired.names.operator_secret();
        world.certificate(&key).not_after = days(end);
        let note = format!("issue certificate `root`, client, until its CA expires, because {words}");
        assert_eq!(notes(&world.plan()), [note]);
    }
}

#[test]
fn a_new_user_gets_a_certificate() {
    let plan = World::wanting("[[tls.users]]\nname = \"app\"\nsecret = \"orders-user-app\"\n").plan();
    assert_eq!(issues(&plan), [("orders-user-app", IssueReason::Missing)]);
    assert_eq!((titles(&plan), plan.is_applicable()), (vec!["issue 1 certificate"], true));
}

/// The client CA, which expires in this many days. So do its leaves, or earlier.
pub fn ending(world: &mut World, left: i64) {
    let names = world.desired.names.clone();
    world.certificate(&names.client_ca()).not_after = days(left);
    for key in [names.server_secret(), names.operator_secret()] {
        let leaf = world.certificate(&key);
        leaf.not_after = leaf.not_after.min(days(left));
        world.trusts(&key)[0].not_after = days(left);
    }
}

#[test]
fn ca_is_renewed_with_the_same_key_before_it_limits_leaf_validity() {
    let mut world = World::bootstrapped();
    ending(&mut world, 485);
    assert!(world.plan().is_empty());
    ending(&mut world, 484);
    let plan = world.plan();
    assert_eq!(
        issues(&plan),
        [
            ("orders-client-ca", IssueReason::Expiring(484)),
            ("orders-server", IssueReason::Ca),
            ("orders-operator", IssueReason::Ca),
        ]
    );
    let why = "because it expires in 484 days";
    let note = format!("renew CA `orders client authority` for 3650 days, with the same key, {why}");
    assert_eq!(notes(&plan)[0], note);
    let title = "renew 3 certificates: members load them at the next TLS handshake, without a restart";
    assert_eq!((titles(&plan), plan.is_applicable()), (vec![title], true));
    assert_eq!(plan.warning_texts(), Vec::<String>::new());
}

#[test]
fn short_lived_ca_is_not_renewed_on_every_apply() {
    let mut world = World::bootstrapped();
    world.desired = stack("[tls.validity]\nca_days = 366\n");
    for (left, due) in [(365, false), (243, false), (242, true)] {
        ending(&mut world, left);
        assert_eq!(world.plan().is_empty(), !due, "{left} days left");
    }
}

#[test]
fn leaf_certificates_are_reissued_after_an_interrupted_ca_renewal() {
    let mut world = World::bootstrapped();
    let names = world.desired.names.clone();
    world.certificate(&names.peer_ca()).sha256 = "newer".into();
    assert_eq!(issues(&world.plan()), [("orders-peer-tls", IssueReason::Ca)]);
}

#[test]
fn expiring_intermediate_ca_gets_a_warning_instead_of_a_renewal() {
    let mut world = World::bootstrapped();
    let names = world.desired.names.clone();
    ending(&mut world, 5);
    world.certificate(&names.client_ca()).issuer = "Example Root".into();
    let plan = world.plan();
    assert!(plan.is_empty());
    assert_eq!(plan.warning_texts(), ["the CA in `Secret/etcd-orders/orders-client-ca` expires in 5 days"]);
    // One that expires earlier.
    world.certificate(&names.server_secret()).not_after = days(4);
    assert_eq!(issues(&world.plan()), [("orders-server", IssueReason::Expiring(4))]);
}

const TAIL: &str = ", because it loads CAs only when it starts";

/// The client CA was renewed, and its former certificate expires in this many days.
fn renewed(world: &mut World, left: i64) {
    let names = world.desired.names.clone();
    for key in [names.server_secret(), names.operator_secret()] {
        let trusts = world.trusts(&key);
        let former = Ca { sha256: "former".into(), not_after: days(left), ..trusts[0].clone() };
        trusts.push(former);
    }
}

#[test]
fn members_restart_to_load_a_renewed_ca_when_the_old_one_nears_expiry() {
    let rolling = [
        format!("restart orders-2{TAIL}"),
        format!("restart orders-1{TAIL}"),
        format!("restart orders-0, which transfers leadership first{TAIL}"),
    ];
    // Renewed late, in one plan.
    let mut world = World::bootstrapped();
    ending(&mut world, 119);
    let plan = world.plan();
    let renewal = "renew 3 certificates: members load them at the next TLS handshake, without a restart";
    assert_eq!(
        (titles(&plan)[0], &titles(&plan)[1..]),
        (renewal, &rolling.each_ref().map(String::as_str)[..])
    );
    assert!(plan.is_applicable() && plan.needs().downtime.is_empty());

    // Renewed in time, and orders-1 has restarted since.
    let mut world = World::bootstrapped();
    renewed(&mut world, 120);
    let said = world.handshakes.get_mut("orders-1").expect("it runs").get_mut(&Side::Client);
    let accepts = said.expect("it does").accepts.as_mut().expect("it asks");
    accepts.push(accepts[0].clone());
    assert!(world.plan().is_empty());
    let key = world.desired.names.server_secret();
    world.trusts(&key)[1].not_after = days(119);
    assert_eq!(titles(&world.plan()), [rolling[0].as_str(), &rolling[2]]);
    let report = world.report();
    let note = "orders-0, orders-2 must restart soon: the loaded CA is expiring or being replaced";
    assert_eq!((report.healthy, report.notes.texts()), (Some(true), vec![note.to_owned()]));
}

/// Somebody put another key into the Secrets of a CA and its leaves: files that fit
/// each other, and members that have loaded neither.
#[test]
fn members_that_reject_current_certificates_are_unhealthy_and_restart_together() {
    let mut world = World::bootstrapped();
    for said in world.handshakes.values_mut() {
        said.get_mut(&Side::Peer).expect("it runs").refused = Some(Refused::Ca);
    }
    let report = world.report();
    let problem = "refuses new connections: the CA that it has loaded is not valid, or did not issue \
                   the certificates in use. etcd must restart to load a new CA";
    assert_eq!((report.healthy, report.members[2].problem.as_deref()), (Some(false), Some(problem)));
    let plan = world.plan();
    assert!(
        titles(&plan)[0].starts_with("restart orders-0, orders-1, orders-2 together"),
        "{:?}",
        titles(&plan)
    );
    assert_eq!(plan.needs().downtime.len(), 3);
}

#[test]
fn expired_ca_is_renewed_and_members_restart_together() {
    let together = "restart orders-0, orders-1, orders-2 together: they have not loaded the current \
                    CAs, and refuse new connections";
    let mut world = World::bootstrapped();
    world.members = Members::Failed("certificate has expired".into());
    ending(&mut world, -3);
    let plan = world.plan();
    assert_eq!(
        issues(&plan),
        [
            ("orders-client-ca", IssueReason::Expiring(-3)),
            ("orders-server", IssueReason::Expiring(-3)),
            ("orders-operator", IssueReason::Expiring(-3)),
        ]
    );
    let renewal = "renew 3 certificates: members load them at the next TLS handshake, without a restart";
    assert_eq!((titles(&plan), plan.is_applicable()), (vec![renewal, together], true));
    let all: Vec<&str> = ["orders-0", "orders-1", "orders-2"].into();
    assert_eq!(plan.needs().downtime.iter().map(String::as_str).collect::<Vec<_>>(), all);

    // The run was interrupted after issuing the certificates.
    let mut world = World::bootstrapped();
    world.members = Members::Failed("the member rejected the client certificate".into());
    renewed(&mut world, -3);
    let plan = world.plan();
    assert_eq!((titles(&plan), plan.is_applicable()), (vec![together], true));
}

#[test]
fn ca_that_did_not_issue_the_leaf_certificates_blocks_the_plan() {
    let names = World::bootstrapped().desired.names;
    for (ca, leaf) in [(names.peer_ca(), names.peer_secret()), (names.client_ca(), names.server_secret())] {
        let mut world = World::bootstrapped();
        let other = world.certificate(&ca);
        (other.sha256, other.key_sha256) = ("other".into(), "other key".into());
        let plan = world.plan();
        let reason = format!("`{ca}` holds a different CA from the one that issued `{leaf}`");
        assert_eq!(reasons(&plan)[0], ("plan::authority_replaced", reason.as_str()));
        assert!(codes(&plan).iter().all(|code| *code == "plan::authority_replaced"));
        assert_eq!(issues(&plan), []);
    }
}

/// Someone added these parts of a certificate with kubectl.
fn patched(world: &mut World, key: &ObjectKey, parts: &[&str]) {
    let fields: BTreeMap<String, Value> = parts.iter().map(|part| (format!("f:{part}"), json!({}))).collect();
    world.body(key)["metadata"]["managedFields"] = json!([{
        "manager": "kubectl-patch", "operation": "Update", "fieldsV1": { "f:data": fields },
    }]);
}

#[test]
fn certificate_set_by_another_manager_is_reissued_only_with_take() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.server_secret();
    patched(&mut world, &key, &["tls.crt"]);
    assert!(world.plan().is_empty());
    world.certificate(&key).key_matches = false;
    let plan = world.plan();
    let reason = "`data.tls.crt` of `Secret/etcd-orders/orders-server` was set by kubectl-patch, and the \
                  plan would change it";
    assert_eq!(reasons(&plan), [("plan::conflict", reason)]);
    let take = "Secret/orders-server:data.tls.crt@kubectl-patch";
    let shown = plan.blocked[0].facts.iter().find(|fact| fact.label == "take it").expect("a way out");
    assert_eq!(shown.text.text(), format!("--take '{take}'"));

    world.intent.take.insert(take.parse().expect("a field"));
    let plan = world.plan();
    assert_eq!((titles(&plan), plan.is_applicable()), (vec![RENEW_ONE], true));
    let Action::Issue { take, .. } = &plan.steps[0].actions[0] else { panic!("{:?}", plan.steps) };
    let taken = Conflict { field: "data.tls.crt".into(), manager: "kubectl-patch".into() };
    assert_eq!(take, &[taken]);
}

#[test]
fn ca_deleted_after_bootstrap_blocks_the_plan_and_is_not_recreated() {
    let names = World::bootstrapped().desired.names;
    for key in [names.client_ca(), names.peer_ca()] {
        let mut world = World::bootstrapped();
        world.delete(&key);
        let lost = format!("`{key}` is gone. It held a CA that this cluster's certificates depend on");
        stops(&world, "plan::authority_lost", &lost);
        assert_eq!(
            (world.plan().into_draft().steps, world.plan().into_draft().changes),
            (Vec::new(), Vec::new())
        );
    }
}

#[test]
fn ca_that_cannot_sign_blocks_the_plan_after_bootstrap() {
    let key = World::bootstrapped().desired.names.client_ca();
    let table: [(&str, Change<'_>); 4] = [
        ("the Secret holds no `tls.crt`", &|world| {
            world.live.secrets.insert(key.clone(), SecretFacts::default());
        }),
        ("not a certificate: truncated", &|world| {
            let secret = world.live.secrets.get_mut(&key).expect("read");
            secret.certificate = Some(Err("not a certificate: truncated".into()));
        }),
        ("the private key does not match the certificate", &|world| {
            world.certificate(&key).key_matches = false
        }),
        ("the CA in `ca.crt` did not sign it", &|world| {
            world.certificate(&key).signed_by = None;
        }),
    ];
    for (why, change) in table {
        let mut world = World::bootstrapped();
        change(&mut world);
        let reason = format!("`Secret/etcd-orders/orders-client-ca` cannot sign certificates: {why}");
        stops(&world, "plan::authority_broken", &reason);
        assert_eq!(world.plan().changes, Vec::new());
    }
}

#[test]
fn ca_with_a_different_subject_is_not_reissued() {
    let key = World::bootstrapped().desired.names.peer_ca();
    let mut world = World::bootstrapped();
    let ca = world.certificate(&key);
    (ca.subject, ca.issuer) = ("old authority".into(), "old authority".into());
    assert!(world.plan().is_empty());
}

/// A world in which issuing was interrupted: these Secrets have certificates.
fn interrupted(filled: impl Fn(&Names, &SecretRequest) -> bool) -> World {
    let mut world = World::with_namespace();
    for secret in world.desired.secrets.clone() {
        if filled(&world.desired.names, &secret) {
            world.live.secrets.insert(secret.object.key.clone(), good(&secret));
            world.store(secret.object);
        }
    }
    world
}

#[test]
fn empty_ca_secret_is_filled_before_bootstrap() {
    let mut world = interrupted(|_, secret| secret.ca.is_none());
    let key = world.desired.names.peer_ca();
    let leaves = ["orders-server", "orders-peer-tls", "orders-operator"];
    let names = |plan: &Plan| issues(plan).into_iter().map(|(name, _)| name.to_owned()).collect::<Vec<_>>();
    assert_eq!(names(&world.plan()), leaves);
    world.live.secrets.insert(key, SecretFacts::default());
    let plan = world.plan();
    assert_eq!(codes(&plan), Vec::<&str>::new());
    assert_eq!(names(&plan), [&["orders-peer-ca"][..], &leaves].concat());
}

#[test]
fn broken_ca_is_not_overwritten_even_before_bootstrap() {
    let mut world = interrupted(|_, _| true);
    let key = world.desired.names.peer_ca();
    world.certificate(&key).key_matches = false;
    let reason = "`Secret/etcd-orders/orders-peer-ca` cannot sign certificates: the private key does not match the \
         certificate";
    assert_eq!(reasons(&world.plan()), [("plan::authority_broken", reason)]);
}

#[test]
fn recreating_a_ca_reissues_its_leaf_certificates() {
    let why = "its CA is recreated";
    let expected = [
        ("orders-client-ca", IssueReason::Missing),
        ("orders-server", broken(why)),
        ("orders-operator", broken(why)),
    ];
    let mut world = interrupted(|_, _| true);
    let key = world.desired.names.client_ca();
    world.live.secrets.insert(key.clone(), SecretFacts::default());
    assert_eq!(issues(&world.plan()), expected);
    world.delete(&key);
    assert_eq!(issues(&world.plan()), expected);
}

/// Only certificates are planned, in a plan that can be applied.
#[track_caller]
fn only_certificates(plan: &Plan, reason: IssueReason) {
    let title = if reason == IssueReason::Missing { "issue 1 certificate" } else { RENEW_ONE };
    assert_eq!(issues(plan).into_iter().map(|(_, reason)| reason).collect::<Vec<_>>(), [reason]);
    assert_eq!((titles(plan), plan.warning_texts().as_slice()), (vec![title], &[CUT_OFF.to_owned()][..]));
    assert!(plan.is_applicable() && plan.digest.is_some(), "{:?} {:?}", plan.blocked, plan.failed_reads);
}

#[test]
fn plan_only_issues_certificates_if_the_operator_certificate_is_expired_or_missing() {
    let mut cut_off = World::wanting("[cluster]\nmembers = 3\n");
    cut_off.members = Members::Failed("certificate has expired".into());
    let key = cut_off.desired.names.operator_secret();
    cut_off.certificate(&key).not_after = days(-3);
    only_certificates(&cut_off.plan(), IssueReason::Expiring(-3));
    cut_off.delete(&key);
    only_certificates(&cut_off.plan(), IssueReason::Missing);
}

#[test]
fn expired_certificate_is_renewed_even_when_its_names_also_change() {
    let mut world = World::bootstrapped();
    world.members = Members::Failed("certificate has expired".into());
    let key = world.desired.names.operator_secret();
    world.certificate(&key).not_after = days(-3);
    world.certificate(&key).dns_names.insert("old.example.com".into());
    only_certificates(&world.plan(), IssueReason::Expiring(-3));
}

#[test]
fn only_renewal_is_planned_when_an_expired_peer_certificate_breaks_quorum() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.peer_secret();
    world.certificate(&key).not_after = days(-3);
    world.etcd_state().linearizable = false;
    only_certificates(&world.plan(), IssueReason::Expiring(-3));
}

#[test]
fn expired_certificate_does_not_defer_other_steps_while_members_respond() {
    let mut world = World::bootstrapped();
    let key = world.desired.names.peer_secret();
    world.certificate(&key).not_after = days(-3);
    world.live.journal = Lookup::Absent;
    assert_eq!(
        titles(&world.plan()),
        [
            RENEW_ONE,
            "record orders-0 in the journal",
            "record orders-1 in the journal",
            "record orders-2 in \
                                                                                         the journal"
        ]
    );
}

#[test]
fn unrelated_certificate_renewal_does_not_hide_unreachable_members() {
    let mut world = World::bootstrapped();
    world.members = Members::Failed("connection refused".into());
    let key = world.desired.names.operator_secret();
    world.certificate(&key).not_after = days(5);
    assert_eq!(world.plan().failed_reads, [FailedRead::members("connection refused")]);
    // A user's certificate is not needed to ask members.
    world.desired = stack("[[tls.users]]\nname = \"app\"\nsecret = \"orders-user-app\"\n");
    assert_eq!(world.plan().failed_reads, [FailedRead::members("connection refused")]);
}

#[test]
fn client_service_is_not_created_while_members_are_unreachable_and_bootstrap_is_open() {
    let mut world = World::bootstrapped();
    world.members = Members::Failed("certificate has expired".into());
    let names = world.desired.names.clone();
    world.certificate(&names.operator_secret()).not_after = days(-3);
    world.delete(&names.client_service());
    let open = format!("orders-0={}", names.peer_url(0));
    world.body(&names.bootstrap())["data"]["initial-cluster"] = open.into();
    world.body(&names.bootstrap())["data"]["initial-cluster-state"] = "new".into();
    only_certificates(&world.plan(), IssueReason::Expiring(-3));
}

/// If the first member starts with a CA from a clock that was ahead, it never
/// becomes the leader: it rejects every connection until its CA is valid.
#[test]
fn ca_that_is_not_yet_valid_is_renewed_before_bootstrap() {
    let mut world = interrupted(|_, _| true);
    for secret in world.desired.secrets.clone() {
        world.certificate(&secret.object.key).not_before = days(30);
        world.trusts(&secret.object.key).iter_mut().for_each(|ca| ca.not_before = days(30));
    }
    let plan = world.plan();
    let early = || IssueReason::NotYet(days(30));
    let names = ["orders-client-ca", "orders-peer-ca", "orders-server", "orders-peer-tls", "orders-operator"];
    assert_eq!(issues(&plan), names.map(|name| (name, early())));
    assert!(plan.is_applicable());
    // And the first member was started with it.
    let (desired, names) = (world.desired.clone(), world.desired.names.clone());
    world.store(desired.stateful_set.clone());
    world.body(&names.stateful_set())["spec"]["replicas"] = json!(1);
    world.store(desired.bootstrap.clone());
    let window = json!({ "initial-cluster": format!("orders-0={}", names.peer_url(0)), "initial-cluster-state": "new" });
    world.body(&names.bootstrap())["data"] = window;
    world.live.pods = Lookup::Found(vec![pod(&desired, 0)]);
    world.handshakes = handshakes(&desired, 1);
    world.live.pvcs = Lookup::Found(vec![Pvc { cluster_id: None, ..pvc(&desired, 0) }]);
    let bootstrap =
        BootstrapRecord { started_at: days(0), pvc_uid: Some(pvc(&desired, 0).uid), snapshot: None };
    world.live.journal = Lookup::Found(Journal { bootstrap: Some(bootstrap), ..Journal::default() });
    world.members = Members::Failed("certificate not valid yet".into());
    let plan = world.plan();
    let titles: Vec<&str> = titles(&plan).into_iter().filter(|title| !title.starts_with("apply")).collect();
    assert_eq!(
        titles[..3],
        [
            "renew 5 certificates: members load them at the next TLS handshake, without a restart",
            "restart orders-0: it has not loaded the current CAs, and refuses new connections",
            "record the cluster ID; from now on it can never be bootstrapped again",
        ]
    );
    assert!(
        plan.is_applicable() && plan.needs().downtime.is_empty(),
        "{:?} {:?}",
        plan.blocked,
        plan.failed_reads
    );
}
