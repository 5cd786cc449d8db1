//! Tests adopting a cluster that stores two certificates in one Secret, as kamaji-etcd does.

use std::{fs, process::Command};

use super::printed::place;
use crate::harness::{
    kubernetes::{run, says, wait_until},
    load::Load,
    typing::after,
};

/// The certificate for clients names the pods only with the cluster's domain. That of root has no CA beside it.
const CERTIFICATES: &str = r#"
set -e
new="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
names() { for pod in 0 1 2; do printf 'DNS:kv-%s.kv-peers.%s.%s,' $pod "$NAMESPACE" "$1"; done; }
issue() {
  printf 'extendedKeyUsage=serverAuth,clientAuth\nsubjectAltName=%sIP:127.0.0.1\n' "$2" > more
  openssl req $new -subj "/CN=$1" -keyout "$1.key" | openssl x509 -req -CA ca.crt -CAkey ca.key -days 365 -extfile more -out "$1.crt"
}
openssl req -x509 $new -subj /CN=authority -days 365 -keyout ca.key -out ca.crt
issue front "$(names svc.cluster.local)"
issue mesh "$(names svc.cluster.local)$(names svc)"
issue root ""
kubectl -n "$NAMESPACE" create secret generic kv-keys --from-file={ca.crt,front.crt,front.key,mesh.crt,mesh.key}
kubectl -n "$NAMESPACE" create secret tls kv-root --cert root.crt --key root.key
"#;

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_cluster_with_two_certificates_in_one_secret_is_adopted_without_downtime() {
    let place = place();
    let mut shell = Command::new("bash");
    shell.args(["-c", CERTIFICATES]).env("NAMESPACE", &place.namespace);
    run(shell.current_dir(place.file.with_file_name(""))).expect(0);
    let manifest = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/real/ownership/old_clusters/own_keys.yaml");
    place.kubectl(&["apply", "-f", manifest]).expect(0);
    wait_until("three members are Ready", 120, || (0..3).all(|one| place.is_ready(&place.member(one))));
    fs::remove_file(&place.file).expect("a file of this test");
    let init =
        place.types(&format!("etcdctl-stack init {} --from {}/kv", place.file.display(), place.namespace));
    let plan = || place.types(after(&init.stdout, "then run: ")[0]);
    let text = fs::read_to_string(&place.file).expect("a stack file");
    println!("{text}");
    assert!(text.contains("port metrics (2381) of the Service"), "{text}");

    let with = |lines: &str| {
        fs::write(&place.file, text.replace("[tls.existing]\n", &format!("[tls.existing]\n{lines}")))
    };
    with("operator_secret = \"kv-root\"\n").expect("a writable file");
    says(&plan(), &["`tls.existing.operator_keys`"]);
    with("operator_secret = \"kv-root\"\noperator_keys = {}\n").expect("a writable file");
    let (load, plan) = (Load::start(&place), plan().expect(0));
    says(&plan, &["metrics (2381)"]);
    assert!(!plan.stdout.contains("--allow-downtime"), "{}", plan.stdout);
    place.types(after(&plan.stdout, "Apply it:")[0]).expect(0);
    load.finish("adopting two certificates in one Secret");
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
    says(&place.tool("connect", &["--", "etcdctl", "member", "list"]), &[".svc.cluster.local:2379"]);
    place.tool("backup", &[]).expect(0);
}
