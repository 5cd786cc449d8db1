//! Certificates that the user provides with `[tls.existing]`, and CAs imported with `[tls.ca]`.

use std::collections::BTreeSet;

use etcdctl_stack::{
    report::status,
    value::{
        access::Auth,
        certificate::{Ca, Facts, Refused, Side, Usage},
        object::{Kind, ObjectKey},
    },
    world::observed::{Fetched, Members, SecretFacts},
};

use crate::{
    harness::{
        warnings::{WarningTexts, warns_of},
        worlds::{self, World, codes, days, stack, titles},
    },
    trust::certificates::ending,
};

const BOTH: &str = "[tls.existing]\nclient_secret = \"server-cert\"\npeer_secret = \"peer-cert\"\n";
const NO_HTTP_API: &str = "[etcd.extra_args]\nenable-grpc-gateway = \"false\"\n";

fn key(name: &str) -> ObjectKey {
    ObjectKey::new(Kind::Secret, "etcd-orders", name)
}

fn ca(name: &str) -> Ca {
    Ca { not_after: days(1000), ..worlds::ca(name) }
}

fn provided(world: &World, cas: &[&str]) -> SecretFacts {
    let hosts = (0..3).map(|ordinal| world.desired.names.host(ordinal));
    let facts = Facts {
        subject: String::new(),
        issuer: cas[0].to_owned(),
        usage: Usage::ServerAndClient,
        dns_names: hosts.collect(),
        ip_addresses: BTreeSet::new(),
        not_before: days(-10),
        not_after: days(80),
        sha256: "of the leaf".to_owned(),
        key_sha256: "of its key".to_owned(),
        signed_by: Some(format!("key of {}", cas[0])),
        key_matches: true,
        serial: None,
    };
    let trusts = cas.iter().map(|name| ca(name)).collect();
    SecretFacts { certificate: Some(Ok(facts)), trusts, ..SecretFacts::default() }
}

/// Three members that run with certificates of the CA `root`.
fn running() -> World {
    let mut world = World::applied(BOTH);
    for name in ["server-cert", "peer-cert"] {
        let facts = provided(&world, &["root"]);
        world.live.secrets.insert(key(name), facts);
    }
    for said in world.handshakes.values_mut().flat_map(|said| said.values_mut()) {
        (said.issuer, said.accepts) = (Some("root".into()), Some(vec!["root".into()]));
    }
    world
}

type Change = dyn Fn(&mut Facts);

#[test]
fn unusable_existing_certificate_blocks_the_plan_with_the_reason() {
    assert!(running().plan().is_empty(), "{:?}", running().plan().blocked);
    let table: [(&str, &Change); 6] = [
        ("the private key does not match", &|facts| facts.key_matches = false),
        ("none of its CAs signed", &|facts| facts.signed_by = None),
        ("the certificate expired 3 days ago", &|facts| facts.not_after = days(-3)),
        ("TLS servers and TLS clients", &|facts| facts.usage = Usage::Server),
        ("lacks 1 of the members' names", &|facts| drop(facts.dns_names.pop_last())),
        ("lacks 3 of the members' names", &|facts| {
            facts.dns_names = ["*.orders-peer.etcd-orders.svc".to_owned()].into();
        }),
    ];
    for (words, change) in table {
        let mut world = running();
        change(world.certificate(&key("peer-cert")));
        let plan = world.plan();
        assert_eq!(codes(&plan), ["plan::existing_certificate"], "{words}");
        assert!(plan.blocked[0].reason.text().contains(words), "{:?}", plan.blocked);
    }
    let mut world = running();
    world.certificate(&key("peer-cert")).dns_names.pop_last();
    let help = world.plan().blocked[0].help.clone().expect("names to copy");
    assert!(help.text().ends_with("dnsNames: [orders-2.orders-peer.etcd-orders.svc]"), "{help:?}");
    world.live.secrets.remove(&key("peer-cert"));
    assert!(world.plan().blocked[0].reason.text().contains("it does not exist"));

    for (usage, words) in [
        (Usage::Server, "does not allow client authentication"),
        (Usage::Client, "does not allow server authentication"),
    ] {
        let mut world = running();
        world.certificate(&key("server-cert")).usage = usage;
        assert!(world.plan().blocked[0].reason.text().contains(words));
    }
    let mut world = running();
    world.trusts(&key("peer-cert"))[0].not_after = days(5);
    assert!(world.plan().warning_texts()[0].contains("expires in 5 days, before the certificate does"));
    world.trusts(&key("peer-cert"))[0].not_after = days(-2);
    assert!(world.plan().blocked[0].reason.text().contains("its CA expired 2 days ago"));

    // Clients accept a wildcard. A certificate may be meant to be short-lived.
    let mut world = running();
    let server = world.certificate(&key("server-cert"));
    server.dns_names = ["*.orders-peer.etcd-orders.svc".to_owned()].into();
    server.not_after = days(5);
    assert_eq!(world.plan().warning_texts(), [""; 0]);
    world.certificate(&key("server-cert")).not_before = days(-85);
    let plan = world.plan();
    assert!(plan.blocked.is_empty() && plan.steps.is_empty(), "{:?}", plan.blocked);
    assert!(
        plan.warning_texts()[0].contains("expires in 5 days, and has not been renewed"),
        "{:?}",
        plan.warnings
    );
}

/// As an earlier release made the members.
fn without_allowed_peers(world: &mut World) {
    let set = world.body(&world.desired.names.stateful_set());
    let arguments =
        set["spec"]["template"]["spec"]["containers"][0]["args"].as_array_mut().expect("arguments");
    arguments.retain(|one| !one.to_string().contains("peer-cert-allowed-"));
}

#[test]
fn existing_peer_ca_gets_an_allowed_hostname_flag_or_the_plan_warns_that_it_is_missing() {
    let options = |rest: &str| {
        let set = stack(rest).stateful_set;
        let arguments = set.etcd().expect("a container")["args"].as_array().expect("arguments").iter();
        arguments.filter_map(|one| one.as_str()?.strip_prefix("--peer-cert-allowed-")).collect::<String>()
    };
    assert_eq!(options(BOTH), "hostname=orders-0.orders-peer.etcd-orders.svc");
    assert_eq!(options(&format!("{BOTH}[etcd.extra_args]\npeer-cert-allowed-cn = \"peer\"")), "cn=peer");
    let adopted = format!("{BOTH}[inherited]\nclaim = \"etcd-data\"\nlabels.app = \"etcd\"\n");
    for rest in ["", &format!("{BOTH}[etcd.extra_env]\nETCD_PEER_CERT_ALLOWED_CN = \"peer\""), &adopted] {
        assert_eq!(options(rest), "", "{rest}");
    }
    let warnings = World::applied(&adopted).plan().warning_texts().concat();
    assert!(warnings.contains("set `peer-cert-allowed-hostname = \"orders-0.orders-peer."), "{warnings}");

    let mut world = running();
    without_allowed_peers(&mut world);
    world.desired = etcdctl_stack::plan::adjust_to_live(&world.desired, &world.live);
    let plan = world.plan();
    assert!(
        plan.is_empty()
            && plan.warning_texts()[0].ends_with("To prevent that, run `etcdctl-stack apply FILE --restart`"),
        "{plan:?}"
    );
}

#[test]
fn auth_with_existing_certificates_requires_the_common_name_root() {
    let mut world = running();
    world.desired = stack(&format!("{BOTH}[auth]\nenabled = true\n"));
    let plan = world.plan();
    assert_eq!(codes(&plan), ["plan::existing_certificate"]);
    assert!(plan.blocked[0].reason.text().contains("common name must be `root`"), "{:?}", plan.blocked);
    world.certificate(&key("server-cert")).subject = "root".into();
    world.desired = stack(&format!("{BOTH}[auth]\nenabled = true\n{NO_HTTP_API}"));
    assert!(world.plan().is_applicable());
    assert!(!world.plan().warning_texts().concat().contains("pose as"));
    without_allowed_peers(&mut world);
    world.desired = etcdctl_stack::plan::adjust_to_live(&world.desired, &world.live);
    warns_of(&world.plan(), "a client can pose as a member");

    // Auth has to be disabled with it.
    let mut disabled = running();
    disabled.journal().auth.enabled = true;
    assert_eq!(codes(&disabled.plan()), ["plan::existing_certificate"]);
}

#[test]
fn changed_ca_bundle_causes_a_rolling_restart() {
    let mut world = running();
    for name in ["server-cert", "peer-cert"] {
        let facts = provided(&world, &["root", "next root"]);
        world.live.secrets.insert(key(name), facts);
    }
    let plan = world.plan();
    assert!(plan.is_applicable() && plan.needs().downtime.is_empty(), "{:?}", plan.blocked);
    assert_eq!(plan.restarts(), ["orders-2", "orders-1", "orders-0"]);
}

#[test]
fn ca_reissued_under_the_same_name_causes_a_rolling_restart() {
    let another_key = Ca { name: "root".into(), ..ca("next") };
    let renewed = Ca { not_before: days(-1), ..ca("root") };
    for (bundle, restarts) in
        [(vec![ca("root"), another_key], 3), (vec![renewed], 3), (vec![ca("root"); 2], 0)]
    {
        let mut world = running();
        *world.trusts(&key("peer-cert")) = bundle;
        let plan = world.plan();
        assert_eq!((plan.restarts().len(), plan.needs().downtime.len()), (restarts, 0));
    }
}

/// As when cert-manager gets another key for its CA, or a running stack first uses
/// certificates of another program.
#[test]
fn existing_certificates_from_an_untrusted_ca_restart_all_members_together() {
    let together = "restart orders-0, orders-1, orders-2 together: they have not loaded the current \
                    CAs, and refuse new connections";
    let mut changed = running();
    let mut switched = World::bootstrapped();
    switched.desired = stack(BOTH);
    for world in [&mut changed, &mut switched] {
        for name in ["server-cert", "peer-cert"] {
            let facts = provided(world, &["another root"]);
            world.live.secrets.insert(key(name), facts);
        }
        for said in world.handshakes.values_mut().filter_map(|said| said.get_mut(&Side::Peer)) {
            said.refused = Some(Refused::Ca);
        }
        let plan = world.plan();
        assert!(titles(&plan).contains(&together), "{:?} {:?}", titles(&plan), plan.blocked);
        assert_eq!(plan.needs().downtime.len(), 3);
    }
}

#[test]
fn server_certificate_that_is_named_after_a_user_blocks_auth_and_is_reported_once_it_runs() {
    let words = "a request to etcd's HTTP API can run as that user without a password";
    let mut world = running();
    world.certificate(&key("server-cert")).subject = "root".into();
    world.desired = stack(&format!("{BOTH}[auth]\nenabled = true\n"));
    let plan = world.plan();
    assert_eq!(codes(&plan), ["plan::existing_certificate"]);
    assert!(plan.blocked[0].reason.text().contains(words), "{:?}", plan.blocked);

    world.etcd_state().auth = Fetched::Found(Auth { enabled: true, ..Auth::default() });
    warns_of(&world.unblocked_plan(), words);
    assert!(world.report().attention.iter().any(|line| line.text().contains(words)));
}

const CA: &str = "[tls.ca]\nsecret = \"company-ca\"\n";

/// A running cluster with a generated CA, and this one to import.
fn importing(change: &Change) -> World {
    let mut world = World::wanting(CA);
    let mut facts = provided(&world, &["Company Issuing"]);
    let certificate = facts.certificate.as_mut().expect("one").as_mut().expect("good");
    certificate.usage = Usage::Ca;
    certificate.subject = "Company Issuing".into();
    change(certificate);
    world.live.secrets.insert(key("company-ca"), facts);
    world
}

#[test]
fn imported_ca_replaces_the_generated_ca_without_cutting_off_clients() {
    let plan = importing(&|_| {}).plan();
    assert!(codes(&plan).is_empty(), "{:?}", plan.blocked);
    assert_eq!(titles(&plan)[0], "create `Company Issuing`, and add it to the trusted CAs");
    let copied = "copy the CA from `Secret/etcd-orders/company-ca`, so that `Company Issuing` can replace \
                  the current one";
    let notes: Vec<&String> = plan.changes.iter().flat_map(|change| &change.notes).collect();
    assert!(notes.iter().any(|note| *note == copied), "{notes:?}");
    assert_eq!(plan.restarts(), ["orders-2", "orders-1", "orders-0"]);
    warns_of(&plan, "--retire-ca client");
}

#[test]
fn importing_an_unusable_ca_blocks_the_plan() {
    let table: [(&str, &Change); 4] = [
        ("it is not a CA certificate", &|facts| facts.usage = Usage::Client),
        ("the private key does not match", &|facts| facts.key_matches = false),
        ("has expired", &|facts| facts.not_after = days(-1)),
        ("Issue the new CA under another name", &|facts| facts.subject = "orders client authority".into()),
    ];
    for (words, change) in table {
        let plan = importing(change).plan();
        assert!(codes(&plan).contains(&"plan::imported_authority"), "{words}: {:?}", plan.blocked);
        assert!(
            plan.blocked.iter().any(|one| one.reason.text().contains(words)),
            "{words}: {:?}",
            plan.blocked
        );
    }
}

#[test]
fn plan_digest_depends_on_the_key_of_the_imported_ca() {
    let other = importing(&|facts| (facts.sha256, facts.key_sha256) = ("x".into(), "y".into()));
    assert_ne!(importing(&|_| {}).plan().digest, other.plan().digest);
}

#[test]
fn imported_intermediate_ca_works_without_its_root() {
    for mut world in [World::wanting(CA), World::bootstrapped()] {
        let copy = world.desired.names.client_ca();
        let facts = world.certificate(&copy);
        (facts.issuer, facts.signed_by) = ("Company Root".into(), None);
        world.live.secrets.insert(key("company-ca"), world.live.secrets[&copy].clone());
        let plan = world.plan();
        assert!(plan.is_empty() && plan.blocked.is_empty(), "{:?} {:?}", titles(&plan), plan.blocked);
        // The root is added; then a run is interrupted after copying it.
        for secret in [key("company-ca"), copy] {
            world.certificate(&secret).signed_by = Some("key of the root".into());
            assert_eq!(world.plan().is_empty(), world.desired.names.imported().is_none());
        }
    }
}

#[test]
fn imported_ca_replaces_an_expired_ca_immediately() {
    let mut world = importing(&|_| {});
    world.members = Members::Failed("certificate has expired".into());
    ending(&mut world, -3);
    let plan = world.plan();
    assert!(plan.is_applicable() && titles(&plan)[0].starts_with("renew 3 "), "{:?}", titles(&plan));
    assert_eq!(plan.needs().downtime.len(), 3);

    // The run was interrupted after copying it.
    let copy = world.desired.names.client_ca();
    *world.certificate(&copy) = world.certificate(&key("company-ca")).clone();
    let plan = world.plan();
    assert!(plan.is_applicable() && titles(&plan)[0].starts_with("renew 2 "), "{:?}", plan.blocked);
}

#[test]
fn plan_warns_when_an_existing_certificate_lacks_the_advertised_address() {
    let warns = |name: &str| {
        let mut world = running();
        world.desired = stack(&format!("{BOTH}[service]\nadvertised_address = \"etcd.example.com\"\n"));
        world.certificate(&key("server-cert")).dns_names.insert(name.to_owned());
        world.plan().warning_texts().concat().contains("is not valid for etcd.example.com")
    };
    assert_eq!(["example.com", "etcd.example.com", "*.example.com"].map(warns), [true, false, false]);
}

#[test]
fn expired_existing_peer_certificate_is_left_to_its_issuer() {
    let mut world = running();
    world.certificate(&key("peer-cert")).not_after = days(-1);
    world.pods()[2].ready = false;
    let status = status::of(&world.plan(), &world.desired, &world.observed(), days(0));
    let text = format!("{:?} {:?}", status.attention, status.remedy);
    assert!(
        text.contains("in Secret peer-cert") && text.contains("do not restart orders-0 or orders-1:"),
        "{text}"
    );
    assert!(!text.contains("apply"), "{text}");
}

fn advice(world: &World) -> String {
    format!("{:?}", status::of(&world.plan(), &world.desired, &world.observed(), days(0)).remedy)
}

#[test]
fn advice_on_an_expired_peer_certificate_claims_no_quorum_that_is_lost() {
    let mut world = running();
    world.certificate(&key("peer-cert")).not_after = days(-1);
    world.etcd_state().linearizable = false;
    let text = advice(&world);
    assert!(text.contains("in Secret peer-cert") && !text.contains("keep the quorum"), "{text}");
}

#[test]
fn not_ready_node_outranks_an_expired_client_certificate_but_not_an_expired_peer_certificate() {
    let mut world = running();
    world.certificate(&key("server-cert")).not_after = days(-1);
    assert!(advice(&world).contains("in Secret server-cert"), "{}", advice(&world));

    world.nodes()[2].ready = false;
    world.etcd_state().statuses.insert("orders-2".into(), Err("no connection within 5 s".into()));
    assert!(advice(&world).contains("node-3"), "{}", advice(&world));

    world.certificate(&key("peer-cert")).not_after = days(-1);
    assert!(advice(&world).contains("in Secret peer-cert"), "{}", advice(&world));
}
