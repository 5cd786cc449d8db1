//! Tests manual edits to certificates, Services and bootstrap settings after which no member responds, or a
//! different cluster does.

use std::process::Command;

use serde_json::json;

use super::on_call::OnCall;
use crate::harness::{
    changing::{bootstrapped, members},
    kubernetes::{Place, run, says, skip_unless_may_break},
    typing::quoted,
};

/// Runs a script in the test's folder, with the namespace as `$1`. `put SECRET KEY` stores the file KEY in a Secret.
fn edits_secrets(place: &Place, script: &str) {
    let prelude = r#"
        namespace=$1
        get() { kubectl -n $namespace get secret $1 -o "go-template={{index .data \"$2\" | base64decode}}"; }
        put() { kubectl -n $namespace patch secret $1 -p "{\"data\":{\"$2\":\"$(base64 -w0 $2)\"}}"; }"#;
    let (script, dir) = (format!("{prelude}\n{script}"), place.file.parent().expect("a folder"));
    run(Command::new("sh").args(["-ec", &script, "sh", &place.namespace]).current_dir(dir)).expect(0);
}

fn restarts_all(place: &Place) {
    place.delete_pods(&["s-0", "s-1", "s-2", "--grace-period=3"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_advice_repairs_edited_certificates_and_an_edited_peer_service() {
    let place = Place::new("s", &members(3));
    peer_certificate_with_wrong_dns_names_is_reissued(&place);
    members_that_trust_the_wrong_ca_are_repaired(&place);
    peer_service_that_omits_unready_pods_is_patched(&place);
}

fn peer_certificate_with_wrong_dns_names_is_reissued(place: &Place) {
    let mut person = OnCall::of(place);
    let script = "
        get s-peer-ca tls.crt > ca.crt; get s-peer-ca tls.key > ca.key; get s-peer-tls tls.key > tls.key
        openssl req -x509 -key tls.key -out tls.crt -subj /CN=etcd-peer -days 300 -CA ca.crt -CAkey ca.key \
          -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth \
          -addext 'subjectAltName=DNS:*.s-peer.other.example'
        put s-peer-tls tls.crt";
    edits_secrets(place, script);
    restarts_all(place);
    person.follows(&["TLS between members", "--take Secret/s-peer-tls:data.tls.crt@kubectl-patch"]);
    place.wait_until_healthy();
    assert_eq!(person.ends("the peer certificate has other names", 3), 0);
}

fn members_that_trust_the_wrong_ca_are_repaired(place: &Place) {
    let mut person = OnCall::of(place);
    let script = "
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ca.key -out ca.crt -subj /CN=other
        put s-server ca.crt";
    edits_secrets(place, script);
    restarts_all(place);
    person.follows(&[
        "TLS: s-0, s-1, s-2 refuse",
        "accepts are [other]",
        "--take Secret/s-server:data.ca.crt",
    ]);
    assert_eq!(person.ends("the members trust another CA", 3), 0);
}

fn peer_service_that_omits_unready_pods_is_patched(place: &Place) {
    let mut person = OnCall::of(place);
    place
        .kubectl(&["patch", "service", "s-peer", "-p", r#"{"spec":{"publishNotReadyAddresses":false}}"#])
        .expect(0);
    restarts_all(place);
    person.follows(&["endpoints between members", "patch service s-peer"]);
    place.wait_until_healthy();
    assert_eq!(person.ends("the peer Service hides members that start", 3), 0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_backup_and_restore_keep_the_data_of_a_cluster_with_an_unexpected_id() {
    skip_unless_may_break!("a wiped volume");
    let place = bootstrapped("s", 1);
    let list = format!("s-0=https://s-0.s-peer.{}.svc:2380", place.namespace);
    // With the same token, the new cluster would get the same ID.
    let open =
        json!({ "initial-cluster": list, "initial-cluster-state": "new", "initial-cluster-token": "other" });
    let open = json!({ "data": open }).to_string();
    place.kubectl(&["patch", "configmap", "s-bootstrap", "-p", &open]).expect(0);
    place.empty("s-0");
    let status = place.sees(&["members: the members report a different cluster ID", "--restore SNAPSHOT"]);
    place.etcdctl(&["put", "written", "since"]).expect(0);

    let snapshot = place.types(&quoted(&status.stdout, "etcdctl-stack backup")[0]).expect(0).stdout;
    let restore = quoted(&status.stdout, "etcdctl-stack apply")[0].replace("SNAPSHOT", snapshot.trim());
    let takes = ["initial-cluster", "initial-cluster-state"]
        .map(|key| format!("--take 'ConfigMap/s-bootstrap:data.{key}@kubectl-patch'"));
    let restore = format!("{restore} --skip-snapshot");
    says(&place.types(&restore).expect(3), &[&takes[0], &takes[1]]);
    place.types(&format!("{restore} {} --allow-rollback --allow-downtime", takes.join(" "))).expect(0);
    place.tool("status", &["--detailed-exitcode"]).expect(0);
    says(&place.etcdctl(&["get", "written"]).expect(0), &["since"]);
}
