//! Tests that a removed client is locked out, while the client that remains keeps writing and watching.

use std::{
    collections::BTreeSet,
    fs,
    process::{Command, Stdio},
    sync::atomic::{AtomicBool, Ordering::SeqCst},
    thread,
};

use etcdctl_stack::{clients::pki, desired::desired, stack::parse_and_check, value::certificate::Pair};
use jiff::SignedDuration;
use k8s_openapi::ByteString;
use serde_json::json;

use super::healed;
use crate::{
    harness::{
        changing::members,
        cleaning::Finally,
        identities::Identity,
        kubernetes::{Ended, Place, kubectl, says, skip_unless_may_break, wait_until},
        snapshots::{ALLOWED, saved},
        typing::after,
    },
    process::Process,
};

pub const API: &str = "[[tls.users]]\nname = \"api\"\n";
pub const WEB: &str = "[[tls.users]]\nname = \"web\"\n";
pub const REMOVE_API: [&str; 2] = ["--allow-delete", "Secret/orders-user-api"];
pub const GUARD: &str = "[guard]\nimage = \"etcdctl-stack\"\nrepairs = [\"certificates\"]\n";

fn secret_text(place: &Place, secret: &str, key: &str) -> String {
    let bytes: ByteString =
        serde_json::from_value(place.get("secret", secret)["data"][key].take()).expect("base64");
    String::from_utf8(bytes.0).expect("text")
}

/// Returns a copy of a client's certificate and key, such as a leak would leave behind.
pub fn copy_of(place: &Place, client: &str) -> Pair {
    pair_in(place, &format!("orders-user-{client}"))
}

fn pair_in(place: &Place, secret: &str) -> Pair {
    Pair {
        certificate_pem: secret_text(place, secret, "tls.crt"),
        key_pem: secret_text(place, secret, "tls.key"),
    }
}

/// Starts the pod `client`, which has each copy under its name.
pub fn start_clients(place: &Place, copies: &[(&str, &Pair)]) {
    place.kubectl(&["delete", "--ignore-not-found", "pod/client", "secret/copies"]).expect(0);
    let mut data = json!({ "ca.crt": secret_text(place, "orders-operator", "ca.crt") });
    for (name, pair) in copies {
        data[format!("{name}.crt")] = json!(pair.certificate_pem);
        data[format!("{name}.key")] = json!(pair.key_pem);
    }
    let secret =
        json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "copies" }, "stringData": data });
    place.kubectl_with(&secret, &["create"]);
    place.start_client_with("copies");
}

/// Returns etcdctl's arguments for connecting to `host` with a copy.
fn connection(copy: &str, host: &str) -> [String; 4] {
    [
        format!("--endpoints=https://{host}:2379"),
        "--cacert=/tls/ca.crt".to_owned(),
        format!("--cert=/tls/{copy}.crt"),
        format!("--key=/tls/{copy}.key"),
    ]
}

fn put(place: &Place, copy: &str, host: &str, key: &str) -> Ended {
    let connection = connection(copy, host);
    place.client(&[&connection.each_ref().map(String::as_str)[..], &["put", key, "value"]].concat())
}

/// Checks that every member accepts `web`, and refuses each of these copies.
#[track_caller]
pub fn only_web_connects(place: &Place, count: usize, refused: &[&str]) {
    thread::scope(|scope| {
        for ordinal in 0..count {
            scope.spawn(move || {
                let host = format!("{}.orders-peer.{}.svc", place.member(ordinal), place.namespace);
                wait_until("web connects", 60, || put(place, "web", &host, "probe").code == 0);
                for copy in refused {
                    assert_ne!(put(place, copy, &host, "probe").code, 0, "{copy} can write through {host}");
                }
            });
        }
    });
}

/// A watch on the prefix `written/`.
struct Watch {
    _process: Process,
    output: std::path::PathBuf,
}

impl Watch {
    fn start(place: &Place, copy: &str) -> Self {
        let output = place.write_file(&format!("{copy}.watched"), "");
        let mut command = Command::new("kubectl");
        command.args(["-n", &place.namespace, "exec", "client", "--", "/usr/local/bin/etcdctl"]);
        command.args(connection(copy, "orders")).args(["watch", "--rev=1", "--prefix", "written/"]);
        command.stdout(fs::File::create(&output).expect("a file")).stderr(Stdio::null());
        Watch { _process: Process(command.spawn().expect("kubectl")), output }
    }

    fn keys(&self) -> BTreeSet<String> {
        let text = fs::read_to_string(&self.output).expect("a file");
        text.lines().filter(|line| line.starts_with("written/")).map(str::to_owned).collect()
    }

    #[track_caller]
    fn sees(&self, key: &str) {
        wait_until(&format!("a watch sees {key}"), 60, || self.keys().contains(key));
    }
}

/// Runs `remove` while the copies `api` and `web` both write and watch. Checks that the watch of `api` ends, and that
/// `web` sees every write that was acknowledged.
fn remove_under_load(place: &Place, remove: impl FnOnce()) {
    let [removed, remaining] = ["api", "web"].map(|copy| Watch::start(place, copy));
    put(place, "api", "orders", "written/before").expect(0);
    removed.sees("written/before");
    let is_over = AtomicBool::new(false);
    let write_until_over = |copy: &str| {
        let keys =
            (0..).take_while(|_| !is_over.load(SeqCst)).map(|number| format!("written/{copy}/{number}"));
        keys.filter(|key| put(place, copy, "orders", key).code == 0).collect::<BTreeSet<String>>()
    };
    let acknowledged: BTreeSet<String> = thread::scope(|scope| {
        let writers = ["api", "web"].map(|copy| scope.spawn(move || write_until_over(copy)));
        let stop = Finally(|| is_over.store(true, SeqCst));
        remove();
        drop(stop);
        writers.into_iter().flat_map(|writer| writer.join().expect("a writer")).collect()
    });
    put(place, "web", "orders", "written/after").expect(0);
    remaining.sees("written/after");
    assert!(acknowledged.iter().any(|key| key.starts_with("written/web/")), "web wrote nothing");
    assert_eq!(&acknowledged - &remaining.keys(), BTreeSet::new());
    only_web_connects(place, 3, &["api", "old"]);
    assert!(!removed.keys().contains("written/after"), "the watch of the removed client is still open");
}

/// Gives a client a certificate that is due for renewal and that no record names, and returns it.
pub fn give_aged_certificate(place: &Place, client: &str) -> Pair {
    let text = fs::read_to_string(&place.file).expect("a stack file");
    let wanted = desired(&parse_and_check("stack.toml", &text).expect("a good file").stack);
    let name = format!("orders-user-{client}");
    let secret = wanted.secrets.iter().find(|secret| secret.object.key.name == name).expect("a client");
    let issued = healed::now() - SignedDuration::from_hours(24 * (i64::from(secret.request.days) - 10));
    let aged =
        pki::leaf(&secret.request, &pair_in(place, "orders-client-ca"), issued).expect("a certificate");
    let mut live = place.get("secret", &name);
    live["data"]["tls.crt"] = json!(ByteString(aged.certificate_pem.clone().into_bytes()));
    live["data"]["tls.key"] = json!(ByteString(aged.key_pem.clone().into_bytes()));
    let old = live["metadata"].take();
    live["metadata"] = json!({ "name": name, "labels": old["labels"], "annotations": old["annotations"] });
    healed::apply(place, &live);
    aged
}

/// Lets the guard renew a client's certificate. Returns the certificate that it has replaced.
pub fn renew_by_guard(place: &Place, client: &str) -> Pair {
    let aged = give_aged_certificate(place, client);
    place.kubectl(&["delete", "pods", "-l", "app.kubernetes.io/name=etcdctl-stack-guard"]).expect(0);
    wait_until("the guard renews the certificate", 120, || copy_of(place, client) != aged);
    wait_until("the guard's run ends", 60, || place.tool("plan", &["--detailed-exitcode"]).code == 0);
    aged
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn removed_client_is_refused_and_its_watch_ends() {
    let place = Place::applied("orders", &format!("{}{API}{WEB}", members(3)));
    let old = copy_of(&place, "api");
    place.kubectl(&["delete", "secret", "orders-user-api"]).expect(0);
    place.apply(&[]);
    let web = copy_of(&place, "web");
    start_clients(&place, &[("old", &old), ("api", &copy_of(&place, "api")), ("web", &web)]);
    put(&place, "old", "orders", "probe").expect(0);

    place.write(&format!("{}{WEB}", members(3)));
    let deployer = Identity::beside(&place, "deployer", &["apply.yaml"]);
    remove_under_load(&place, || {
        deployer.tool("apply", &[&["--auto-approve"], &REMOVE_API[..]].concat()).expect(0);
    });
    assert_eq!(copy_of(&place, "web"), web);
    place.is_settled(3);
}

/// Follows the recipe in `docs/tls.md`.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_renaming_a_client_locks_out_its_leaked_credential() {
    let place = Place::applied("orders", &format!("{}{API}", members(1)));
    let leaked = copy_of(&place, "api");
    place.write(&format!("{}[[tls.users]]\nname = \"api-2\"\nsecret = \"orders-user-api\"\n", members(1)));
    let planner = Identity::beside(&place, "planner", &["plan-only.yaml", "plan-only-members.yaml"]);
    let allowed = ["--allow-downtime", "--allow-delete", "Client/api"];
    planner.tool("plan", &allowed).expect(0);
    place.tool("apply", &["--auto-approve", "--allow-downtime"]).expect(3);
    println!("{}", place.apply(&allowed).stdout);

    let get_with = |pair: &Pair| {
        let certificate = place.write_file("leaked.crt", &pair.certificate_pem);
        let key = place.write_file("leaked.key", &pair.key_pem);
        let certificate = format!("ETCDCTL_CERT={}", certificate.display());
        let key = format!("ETCDCTL_KEY={}", key.display());
        place.tool("connect", &["--", "env", &certificate, &key, "etcdctl", "get", "a"])
    };
    get_with(&copy_of(&place, "api")).expect(0);
    says(&get_with(&leaked).expect(1), &["Error: context deadline exceeded"]);
}

/// A stack file of one member with this etcd version.
fn one_member(version: &str) -> String {
    members(1).replace("[cluster]\n", &format!("[cluster]\nversion = \"{version}\"\n"))
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_revocation_on_etcd_3_7_lasts_through_a_restore_a_renewal_and_a_new_namespace() {
    skip_unless_may_break!("a guard");
    let cluster = one_member("3.7.5");
    let place = Place::applied("orders", &format!("{cluster}{GUARD}{API}{WEB}"));
    let snapshot = saved(&place);
    let first = copy_of(&place, "api");
    let old = renew_by_guard(&place, "api");
    let api = copy_of(&place, "api");
    let copies_with =
        |web: &Pair| start_clients(&place, &[("first", &first), ("old", &old), ("api", &api), ("web", web)]);
    let refused = ["first", "old", "api"];
    copies_with(&copy_of(&place, "web"));
    put(&place, "old", "orders", "probe").expect(0);

    place.write(&format!("{cluster}{GUARD}{WEB}"));
    place.apply(&[&REMOVE_API[..], &["--allow-downtime"]].concat());
    only_web_connects(&place, 1, &refused);

    place.apply(&[&["--restore", snapshot.as_str()], &ALLOWED[..]].concat());
    only_web_connects(&place, 1, &refused);

    renew_by_guard(&place, "web");
    let web = copy_of(&place, "web");
    copies_with(&web);
    only_web_connects(&place, 1, &refused);

    let snapshot = saved(&place);
    let exported =
        place.kubectl(&["get", "secret", "orders-client-ca", "orders-peer-ca", "-o", "yaml"]).expect(0);
    let file = place.write_file("authorities.yaml", exported.stdout);
    kubectl(&["delete", "namespace", &place.namespace]).expect(0);
    place.create_namespace();
    kubectl(&["create", "-f", &file.to_string_lossy()]).expect(0);
    place.apply(&["--restore", &snapshot]);
    copies_with(&web);
    only_web_connects(&place, 1, &refused);
    place.is_settled(1);
}

/// Returns a stack from which `api` was removed. The pod `client` has copies of both clients' certificates.
fn after_removal(cluster: &str) -> Place {
    let place = Place::applied("orders", &format!("{cluster}{API}{WEB}"));
    start_clients(&place, &[("api", &copy_of(&place, "api")), ("web", &copy_of(&place, "web"))]);
    place.write(&format!("{cluster}{WEB}"));
    place.apply(&[&REMOVE_API[..], &["--allow-downtime"]].concat());
    place
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_revocation_on_etcd_3_5_lasts_through_hibernation_destroy_release_and_a_new_ca() {
    let cluster = one_member("3.5.37");
    let place = after_removal(&cluster);
    let file = format!("{cluster}{WEB}");
    place.write(&file.replace("[cluster]\n", "[cluster]\nhibernate = true\n"));
    place.apply(&["--allow-downtime"]);
    place.write(&file);
    place.apply(&[]);
    only_web_connects(&place, 1, &["api"]);

    place.tool("destroy", &["--auto-approve"]).expect(0);
    place.apply(&[]);
    only_web_connects(&place, 1, &["api"]);

    place.tool("release", &["--auto-approve"]).expect(0);
    place.delete_pods(&["orders-0"]);
    only_web_connects(&place, 1, &["api"]);
    let refused = place.tool("plan", &[]).expect(3);
    let adoptions = after(&refused.stdout, " --adopt ").into_iter().flat_map(|object| ["--adopt", object]);
    place.apply(&Vec::from_iter(adoptions));
    only_web_connects(&place, 1, &["api"]);
    place.is_settled(1);

    // The old CA stays trusted until it is retired.
    place.apply(&["--rotate-ca", "client", "--allow-downtime"]);
    assert!(secret_text(&place, "orders-client-ca", "clients.json").contains("\"is_revoked\":true"));
    only_web_connects(&place, 1, &["api"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_malformed_or_missing_list_is_reported_and_rebuilt_without_a_quorum() {
    let place = after_removal(&members(1));
    let junk = r#"{"binaryData":{"clients.crl":"anVuaw=="}}"#;
    place.kubectl(&["patch", "configmap", "orders-revoked-clients", "--type=merge", "-p", junk]).expect(0);
    wait_until("the member refuses the tool", 180, || place.status()["has_quorum"].is_null());
    let pods = place.pods();
    let status = place.tool("status", &[]);
    println!("{}", status.stdout);
    says(&status, &["rebuilds the revocation list"]);
    println!("{}", place.apply(&[]).stdout);
    wait_until("the member accepts the tool", 180, || place.health() == true);
    only_web_connects(&place, 1, &["api"]);
    assert_eq!(place.pods(), pods);

    place.kubectl(&["delete", "configmap", "orders-revoked-clients"]).expect(0);
    says(&place.tool("status", &["--detailed-exitcode"]).expect(2), &["is missing"]);
    place.delete_pods(&["orders-0"]);
    let status = place.tool("status", &[]);
    println!("{}", status.stdout);
    says(&status, &["rebuilds the revocation list"]);
    println!("{}", place.apply(&[]).stdout);
    wait_until("the member starts", 180, || place.health() == true);
    only_web_connects(&place, 1, &["api"]);
    place.is_settled(1);
}
