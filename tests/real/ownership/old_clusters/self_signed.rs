//! Tests adopting a cluster whose members use `--peer-auto-tls`.

use super::described;
use crate::harness::{
    kubernetes::{Place, wait_until},
    load::Load,
};

/// With five members, old and restarted followers must stay connected while another member stops.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_adoption_of_self_signed_peers_ends_with_mutual_tls_and_loses_no_write() {
    let place = Place::with_namespace("old", "");
    let manifest = place.write_file("self-signed.yaml", include_str!("self-signed.yaml"));
    place.kubectl(&["apply", "-f", &manifest.to_string_lossy()]).expect(0);
    wait_until("five members are Ready", 90, || (0..5).all(|ordinal| place.is_ready(&place.member(ordinal))));
    described(&place);
    let load = Load::without_tls(&place);

    place.tool("apply", &["--auto-approve", "--adopt", "StatefulSet/old"]).expect(5);
    place.tool("status", &["--detailed-exitcode"]).expect(2);
    load.lap("self-signed to plaintext");

    place.tool("apply", &["--auto-approve"]).expect(0);
    load.finish("plaintext to mutual TLS");
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
    assert!(!place.status().to_string().contains("unfinished"));
    let members = place.etcdctl(&["member", "list"]).expect(0).stdout;
    for ordinal in 0..5 {
        let name = place.member(ordinal);
        let peer_url = format!("https://{name}.old.{}.svc:2380", place.namespace);
        assert!(members.contains(&format!(", {name}, {peer_url}, ")), "{members}");
        assert!(place.get("pod", &name).to_string().contains("--peer-client-cert-auth=true"));
    }
}
