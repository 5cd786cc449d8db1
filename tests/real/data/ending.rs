//! Tests `destroy` and `release`, including in a namespace that other stacks and objects share.

use std::{collections::BTreeMap, time::Duration};

use serde_json::{Value, json};

use crate::harness::{
    kubernetes::{Ended, Place, kubectl, says, wait_until},
    load::Load,
};

const KINDS: &str = "statefulsets,services,endpointslices,secrets,configmaps,poddisruptionbudgets,\
                     persistentvolumeclaims,pods,controllerrevisions,serviceaccounts,leases";

/// Every object of a namespace, whole, that is not of this stack.
fn of_others(place: &Place) -> BTreeMap<String, Value> {
    let all = place.kubectl(&["get", KINDS, "-o", "json", "--show-managed-fields"]).expect(0).json();
    let others = |item: &&Value| item["metadata"]["labels"]["etcdctl-stack/stack"] != place.name.as_str();
    let name = |item: &Value| format!("{}/{}", item["kind"], item["metadata"]["name"]);
    all["items"]
        .as_array()
        .expect("a list")
        .iter()
        .filter(others)
        .map(|item| (name(item), item.clone()))
        .collect()
}

/// The same, once controllers have nothing more to say of it.
fn at_rest(place: &Place) -> BTreeMap<String, Value> {
    let mut before = of_others(place);
    wait_until("what others have is at rest", 60, || {
        std::thread::sleep(Duration::from_secs(5));
        let last = std::mem::replace(&mut before, of_others(place));
        last == before
    });
    before
}

#[track_caller]
fn is_untouched(place: &Place, before: &BTreeMap<String, Value>) {
    let after = of_others(place);
    let names = before.keys().chain(after.keys());
    let changed: Vec<&String> = names.filter(|name| before.get(*name) != after.get(*name)).collect();
    assert_eq!(changed, Vec::<&String>::new());
}

/// What is left of a stack, as `kind/name`.
fn left(place: &Place) -> Vec<String> {
    let selector = format!("etcdctl-stack/stack={}", place.name);
    let all = place.kubectl(&["get", KINDS, "-l", &selector, "-o", "name"]).expect(0).stdout;
    all.lines().map(str::to_owned).collect()
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_destroy_leaves_other_stacks_and_objects_in_the_namespace_untouched() {
    let user = "[[tls.users]]\nname = \"app\"\nsecret = \"ends-app\"\n";
    let place = Place::new("ends", &format!("[cluster]\nmembers = 1\n{user}"));
    place.tool("apply", &["--auto-approve"]).expect(0);
    let second = place.beside("stays", "[cluster]\nmembers = 1\n");
    second.tool("apply", &["--auto-approve"]).expect(0);
    place.kubectl(&["create", "configmap", "somebodys", "--from-literal=a=b"]).expect(0);
    let before = at_rest(&place);
    what_the_file_no_longer_names_goes(&place);

    let digest = place.tool("plan", &["--destroy", "--json"]).expect(0).json()["digest"].clone();
    place.tool("destroy", &["--expect", digest.as_str().expect("a digest")]).expect(0);
    let mut expected = [
        "persistentvolumeclaim/data-ends-0",
        "secret/ends-client-ca",
        "secret/ends-peer-ca",
        "configmap/ends-journal",
        "lease.coordination.k8s.io/ends-lock",
    ];
    wait_until("Kubernetes has collected its garbage", 60, || left(&place).len() <= expected.len());
    let mut is = left(&place);
    is.sort();
    expected.sort();
    assert_eq!(is, expected);
    is_untouched(&place, &before);

    // Nothing is left to do, and the rest goes by name.
    place.tool("destroy", &["--auto-approve"]).expect(0);
    let delete = "PersistentVolumeClaim/data-ends-0,Secret/ends-client-ca,Secret/ends-peer-ca";
    place.is_blocked_by("plan::needs_data_loss", &["--destroy", "--delete", delete]);
    let allow = ["--allow-data-loss", "all", "--allow-delete", "Secret/ends-client-ca,Secret/ends-peer-ca"];
    let whole = format!("{delete},Namespace/{}", place.namespace);
    place.is_blocked_by("plan::namespace_not_empty", &["--destroy", "--delete", &whole]);
    place.tool("destroy", &[&["--auto-approve", "--delete", delete], &allow[..]].concat()).expect(0);
    assert_eq!(left(&place), [""; 0]);
    is_untouched(&place, &before);
}

fn what_the_file_no_longer_names_goes(place: &Place) {
    place.write("[cluster]\nmembers = 1\n[disruption]\nbudget = \"off\"\n");
    place.is_blocked_by("plan::needs_delete", &[]);
    // Revoking the client's certificate restarts the only member.
    place.apply(&["--allow-delete", "Secret/ends-app", "--allow-downtime"]);
    let gone = ["secret/ends-app", "poddisruptionbudget/ends"];
    assert!(gone.iter().all(|object| place.kubectl(&["get", object]).code == 1));
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make test"]
fn destroy_saves_all_acknowledged_writes_before_deleting_pvcs_and_namespace() {
    let place = Place::new("allgone", "[cluster]\nmembers = 1\n[storage]\non_destroy = \"delete\"\n");
    place.tool("apply", &["--auto-approve"]).expect(0);
    let namespace = format!("Namespace/{}", place.namespace);
    let delete = format!("Secret/allgone-client-ca,Secret/allgone-peer-ca,{namespace}");
    let plan = place.tool("plan", &["--destroy", "--delete", &delete, "--json"]).expect(3).json();
    assert_eq!(plan["summary"]["needs"]["data_loss"], json!(["data-allgone-0"]));
    assert_eq!((&plan["end"], &plan["applyable"]), (&json!("destroy"), &json!(false)));
    let flags = [
        "--auto-approve",
        "--delete",
        &delete,
        "--allow-data-loss",
        "data-allgone-0",
        "--allow-delete",
        &delete,
    ];
    let mut load = Load::start(&place);
    let ended = place.tool("destroy", &flags).expect(0);
    load.stop();
    // Writers kept their connections, and what they were promised was saved.
    let acknowledged = load.newest();
    assert!(saved_revision(&ended) >= acknowledged, "{acknowledged} was acknowledged: {}", ended.stderr);
    assert_eq!(kubectl(&["get", "namespace", &place.namespace]).code, 1);
    place.tool("destroy", &["--auto-approve"]).expect(0);
}

/// The revision of the snapshot that a run saved, as its file's name has it.
fn saved_revision(ran: &Ended) -> i64 {
    let name = ran.stderr.split_whitespace().find(|word| word.ends_with(".db")).expect("a saved file");
    let revision = name.rsplit('-').nth(1).and_then(|revision| revision.parse().ok());
    revision.unwrap_or_else(|| panic!("no revision in {name}"))
}

/// The same file brings it back: the members start with their own volumes, and
/// clients that trust the old CA trust the new certificates.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_apply_after_destroy_reuses_the_pvcs_and_ca_and_keeps_the_data() {
    let place = Place::new("back", "[cluster]\nmembers = 3\n");
    place.tool("apply", &["--auto-approve"]).expect(0);
    place.etcdctl(&["put", "greeting", "hello"]).expect(0);
    let pvcs = |place: &Place| {
        let list = place.kubectl(&["get", "pvc", "-o", "jsonpath={.items[*].metadata.uid}"]);
        list.expect(0).stdout
    };
    let ca = |place: &Place| place.get("secret", "back-client-ca")["data"]["tls.crt"].clone();
    let before = (pvcs(&place), ca(&place));
    place.tool("destroy", &["--auto-approve"]).expect(0);
    place.tool("apply", &["--auto-approve"]).expect(0);
    assert_eq!((pvcs(&place), ca(&place)), before);
    let read = place.etcdctl(&["get", "greeting", "--print-value-only"]).expect(0);
    assert_eq!(read.stdout.trim(), "hello");
    let status = place.tool("status", &["--json"]).expect(0).json();
    assert_eq!((&status["healthy"], status["members"].as_array().map(Vec::len)), (&json!(true), Some(3)));
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn released_stack_keeps_serving_with_unchanged_pods() {
    let place = Place::new("handed", "[cluster]\nmembers = 1\n");
    place.tool("apply", &["--auto-approve"]).expect(0);
    place.etcdctl(&["put", "greeting", "hello"]).expect(0);
    let pods = place.pods();
    let spec = place.get("statefulset", "handed")["spec"].clone();
    let secrets = place.get("secret", "handed-server")["data"].clone();
    place.tool("release", &["--auto-approve"]).expect(0);
    assert_eq!(place.pods(), pods);
    assert_eq!(place.get("statefulset", "handed")["spec"], spec);
    assert_eq!(place.get("secret", "handed-server")["data"], secrets);
    let read = place.etcdctl(&["get", "greeting", "--print-value-only"]).expect(0);
    assert_eq!(read.stdout.trim(), "hello");
    place.is_blocked_by("plan::foreign_object", &[]);
    place.is_blocked_by("plan::foreign_object", &["--destroy"]);
    place.tool("release", &["--auto-approve"]).expect(0);
    assert!(place.kubectl(&["get", "configmap", "handed-journal"]).code == 1);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_released_stack_comes_back_with_one_flag_and_manages_its_users() {
    let file = |users: &str| format!("[cluster]\nmembers = 1\n[auth]\nenabled = true\nusers = [{users}]\n");
    let place = Place::new("returned", &file("{ name = 'listed', roles = [] }"));
    place.tool("apply", &["--auto-approve"]).expect(0);
    place.tool("connect", &["--", "etcdctl", "user", "add", "unlisted", "--no-password"]).expect(0);
    let pods = place.pods();
    place.tool("release", &["--auto-approve"]).expect(0);
    place.apply(&["--adopt", "StatefulSet/returned"]);
    assert_eq!(place.pods(), pods);
    place.write(&file(""));
    place.apply(&[]);
    let users = place.tool("connect", &["--", "etcdctl", "user", "list"]).expect(0);
    assert_eq!(users.stdout, "root\nunlisted\n");
}

/// Nobody is asked for the loss of data that a plan says it keeps.
#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn destroy_is_blocked_while_the_stateful_set_owns_the_pvcs() {
    let place = Place::new("tied", "[cluster]\nmembers = 1\n");
    place.tool("apply", &["--auto-approve"]).expect(0);
    let retain = |how: &str| {
        let patch = json!({ "spec": { "persistentVolumeClaimRetentionPolicy": { "whenDeleted": how } } });
        let patch = ["patch", "statefulset", "tied", "--type=merge", "-p", &patch.to_string()];
        place.kubectl(&patch).expect(0);
    };
    let owners = || place.get("pvc", "data-tied-0")["metadata"]["ownerReferences"].clone();
    retain("Delete");
    wait_until("the claim belongs to the StatefulSet", 60, || owners().is_array());
    let refused = place.tool("destroy", &["--auto-approve"]).expect(3);
    says(&refused, &["plan::claims_not_kept", "PersistentVolumeClaim/data-tied-0"]);
    assert_eq!(place.get("statefulset", "tied")["metadata"]["deletionTimestamp"], Value::Null);
    retain("Retain");
    wait_until("the claim belongs to nothing", 60, || owners().is_null());
    place.tool("destroy", &["--auto-approve"]).expect(0);
    assert_eq!(place.get("pvc", "data-tied-0")["status"]["phase"], "Bound");
    // What is gone went because of it, and is no drift.
    says(&place.tool("plan", &["--drift"]).expect(0), &["No drift"]);
}
