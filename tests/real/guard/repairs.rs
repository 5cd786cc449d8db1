//! Tests guard repairs that disrupt no node and can therefore run in parallel.

use std::{fs, time::Duration};

use etcdctl_stack::{clients::pki, desired::desired, stack::parse_and_check, value::certificate::Pair};
use jiff::SignedDuration;
use k8s_openapi::ByteString;
use serde_json::json;

use super::{bucket, guarded, guarded_in_shared_directory, guarded_single_member};
use crate::{
    harness::{
        identities::Identity,
        kubernetes::{Place, run, says, skip_unless_may_break},
        load::Load,
        s3::{server, with_keys},
    },
    trust::healed,
};

fn snapshots(place: &Place) -> usize {
    with_keys(place, "backups", &["--json"]).expect(0).json().as_array().map_or(0, Vec::len)
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_guard_saves_a_snapshot_and_replaces_a_wiped_member() {
    skip_unless_may_break!("a wiped volume");
    let server = server();
    let place = guarded_in_shared_directory(&bucket(&server), "repairs = [\"lost-volume\"]\nwait = \"3s\"");
    let _granted = Identity::beside(&place, "deployer", &["apply.yaml", "guard.yaml"]);
    let load = Load::start(&place);
    let pvc = || place.uid("pvc", "data-orders-1");
    let first = pvc();
    place.expect_repair("lost-volume", 3, || place.empty("orders-1"));
    assert!(pvc() != first && snapshots(&place) == 1);
    let proofs = place.proofs("lost-volume");
    assert!(
        proofs.last().is_some_and(|proof| proof.ends_with("even after its pod was recreated")),
        "{proofs:?}"
    );
    says(&place.tool("history", &[]).expect(0), &["by the guard", "even after its pod was recreated"]);
    place.ends_well(3);
    load.finish("a volume is wiped");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_guard_follows_kubectl_scale_to_allowed_sizes_and_reverts_other_sizes() {
    skip_unless_may_break!("a guard");
    let place = guarded("", "sizes = [3, 5]\nskip_snapshot = true\nwait = \"3s\"");
    let load = Load::start(&place);
    let scale = |replicas: usize| {
        place.kubectl(&["scale", "statefulset", "orders", &format!("--replicas={replicas}")]).expect(0);
    };
    let budget = || place.get("poddisruptionbudget", "orders")["spec"]["minAvailable"].clone();
    load.during("3 to 5", || place.expect_repair("sizes", 5, || scale(5)));
    place.ends_well(5);
    assert_eq!(budget(), 3);

    let patch = ["patch", "statefulset", "orders", "-p", r#"{"spec":{"replicas":3}}"#];
    load.during("5 to 3", || place.expect_repair("sizes", 3, || drop(place.kubectl(&patch).expect(0))));
    place.ends_well(3);
    assert_eq!(budget(), 2);
    assert_ne!(place.uid("pvc", "data-orders-4"), "", "the claims are kept");

    load.during("3 to 2 is undone", || place.expect_repair("replicas", 3, || scale(2)));
    place.tells("ScaleRefused", "`guard.sizes`");
    place.ends_well(3);
    let verdict = load.finish("kubectl scale");
    assert!(verdict.longest_gap < Duration::from_secs(10), "the quorum was lost: {verdict}");

    place.expect_repair("replicas", 3, || scale(0));
    let log = place.kubectl(&["logs", "deployment/orders-guard"]).expect(0).stdout;
    let kinds: Vec<&str> = log.lines().filter_map(|line| line.split(' ').nth(1)).collect();
    let without_a_step = ["RepairCompleted:", "RepairStarted:", "RepairCompleted:"];
    assert!(
        kinds.contains(&"RepairCompleted:") && !kinds.windows(3).any(|three| three == without_a_step),
        "{log}"
    );
    assert_eq!(place.status()["guard_repairs"], json!(["replicas", "sizes"]));
}

/// Replaces every leaf by one that has expired, and returns the certificates of the CAs.
fn expire_leaves(place: &Place) -> impl Fn() -> Vec<String> {
    let text = fs::read_to_string(&place.file).expect("a stack file");
    let wanted = desired(&parse_and_check("stack.toml", &text).expect("a good file").stack);
    let read = |secret: &str, key: &str| {
        let bytes: ByteString =
            serde_json::from_value(place.get("secret", secret)["data"][key].clone()).expect("base64");
        String::from_utf8(bytes.0).expect("PEM")
    };
    for secret in &wanted.secrets {
        let Some(ca) = secret.ca.as_ref().map(|key| key.name.as_str()) else { continue };
        let ca = Pair { certificate_pem: read(ca, "tls.crt"), key_pem: read(ca, "tls.key") };
        let issued = healed::now() - SignedDuration::from_hours(24 * (i64::from(secret.request.days) + 1));
        let leaf = pki::leaf(&secret.request, &ca, issued).expect("a leaf");
        let mut live = place.get("secret", &secret.object.key.name);
        live["data"]["tls.crt"] = json!(ByteString(leaf.certificate_pem.into_bytes()));
        live["data"]["tls.key"] = json!(ByteString(leaf.key_pem.into_bytes()));
        let old = live["metadata"].take();
        live["metadata"] =
            json!({ "name": old["name"], "labels": old["labels"], "annotations": old["annotations"] });
        healed::apply(place, &live);
    }
    move || ["orders-client-ca", "orders-peer-ca"].map(|secret| read(secret, "tls.crt")).into()
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_guard_renews_expired_leaf_certificates_without_a_restart() {
    skip_unless_may_break!("a guard");
    let shop = crate::applications::shop();
    let users = ["open", "shut"].map(|name| {
        format!("[[tls.users]]\nname = '{name}'\nsecret = '{name}'\nnamespace = '{}'\n", shop.namespace)
    });
    let place = guarded_single_member(&users.concat(), "repairs = [\"certificates\"]");
    shop.kubectl(&[
        "create",
        "role",
        "open",
        "--verb=get,patch",
        "--resource=secrets",
        "--resource-name=open",
    ])
    .expect(0);
    shop.kubectl(&[
        "create",
        "rolebinding",
        "open",
        "--role=open",
        &format!("--serviceaccount={}:orders-guard", place.namespace),
    ])
    .expect(0);
    let members = || place.pods().into_iter().filter(|pod| !pod.0.contains("guard")).collect::<Vec<_>>();
    // The missing permission makes the guard poll, so it would renew each certificate as soon as that has expired.
    place.guard("pause", &[]).expect(0);
    let (pods, cas) = (members(), expire_leaves(&place));
    let before = cas();
    place.expect_repair("certificates", 1, || drop(place.guard("resume", &[]).expect(0)));
    assert_eq!(place.proofs("certificates").concat().matches("expired").count(), 5);
    place.until("the member answers", 180, || place.health() == true);
    place.tells("RepairBlocked", "/shut`. To grant the permission, run");
    assert_eq!(
        ["open", "shut"].map(|name| place.metric("application_secret_current", name)),
        [Some(1.0), Some(0.0)]
    );
    says(&place.tool("status", &[]), &["/open is current", "/shut is stale"]);
    place.apply(&[]);
    place.ends_well(1);
    assert_eq!((members(), cas()), (pods, before));
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_guard_frees_space_so_that_a_full_database_accepts_writes() {
    skip_unless_may_break!("a guard");
    let server = server();
    let sections = format!("[etcd]\nquota = \"32Mi\"\n{}", bucket(&server));
    let place = guarded(&sections, "repairs = [\"history\"]\nwait = \"3s\"");
    let load = Load::start(&place);
    place.guard("pause", &[]).expect(0);
    // A compaction frees a thousand revisions at a time, and etcd does not count the last of those.
    run(&mut place.filler(&["-keys", "5000", "-size", "10000"]));
    place.tells("RepairNeeded", "at least 80% of the quota is in use");
    place.until("the guard exports the alarm", 150, || place.metric("alarm", "NOSPACE") == Some(1.0));
    // Without the keys of the load.
    for (from, to) in [("\u{1}", "load"), ("loae", "~")] {
        place.etcdctl(&["del", from, to]).expect(0);
    }
    place.expect_repair("history", 3, || drop(place.guard("resume", &[]).expect(0)));
    place.etcdctl(&["put", "key", "again"]).expect(0);
    assert_eq!(snapshots(&place), 1);
    place.until("the exported alarm ends", 150, || place.metric("alarm", "NOSPACE") == Some(0.0));
    place.ends_well(3);
    load.finish("a full database");
}
