//! Tests changing `[tls.client]` and `[tls.peer]`, and rotating the CAs, on a running cluster.

use crate::harness::{
    changing::{bootstrapped, members},
    kubernetes::{Place, run, says},
    load::Load,
};

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_peer_tls_is_disabled_and_reenabled_without_losing_writes() {
    let place = bootstrapped("peers", 3);
    let load = Load::start(&place);
    for (mode, scheme) in [("off", "http"), ("mutual", "https")] {
        place.write(&format!("{}[tls.peer]\nmode = \"{mode}\"\n", members(3)));
        load.during(&format!("peer TLS {mode}"), || place.apply(&[]));
        place.is_settled(3);
        let list = place.etcdctl(&["member", "list"]).expect(0).stdout;
        for ordinal in 0..3 {
            let host = format!("{}.peers-peer.{}.svc", place.member(ordinal), place.namespace);
            assert!(list.contains(&format!(", {scheme}://{host}:2380, ")), "{list}");
        }
    }
    load.finish("members without TLS and with it again");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_client_and_peer_cas_are_rotated_without_losing_writes() {
    let place = bootstrapped("rotate", 3);
    let load = Load::start(&place);
    load.during("new authorities", || place.apply(&["--rotate-ca", "peer", "--rotate-ca", "client"]));
    says(&place.tool("plan", &["--detailed-exitcode"]).expect(0), &["--retire-ca client"]);
    load.restart_clients(&place);
    load.during("the old client authority is retired", || place.apply(&["--retire-ca", "client"]));
    place.is_settled(3);
    load.finish("both authorities replaced");
    for side in ["client", "peer"] {
        let secret = place.get("secret", &format!("rotate-{side}-ca"));
        let keys: Vec<&String> = secret["data"].as_object().expect("data").keys().collect();
        assert_eq!(keys, ["ca.crt", "tls.crt", "tls.key"], "the old {side} authority is still there");
    }
}

/// The ways in which curl reads a key through etcd's JSON gateway, and the client of
/// Debian's `python3-etcd3` through gRPC.
fn accepted(place: &Place) -> Vec<String> {
    let script = r#"
        address=${ETCDCTL_ENDPOINTS#*://}
        python() {
            # On a cluster of somebody else, it may not be installed.
            [ -z "$CLUSTER_NODES" ] || /usr/bin/python3 -c '
import etcd3, os, sys
host, port = sys.argv[1].rsplit(":", 1)
of = lambda part: os.environ["ETCDCTL_" + part]
tls = {"ca_cert": of("CACERT")} if sys.argv[2] != "plain" else {}
if sys.argv[2] == "certificate":
    tls.update(cert_cert=of("CERT"), cert_key=of("KEY"))
etcd3.client(host, int(port), timeout=5, **tls).get("a")' "$address" "$1"
        }
        read_key() {
            name=$1; shift
            curl -fs -m 5 -d '{"key": "YQ=="}' "$@/v3/kv/range" | grep -q cluster_id && python "$name" && echo "$name"
        }
        read_key plain "http://$address"
        read_key tls --cacert "$ETCDCTL_CACERT" "https://$address"
        read_key certificate --cacert "$ETCDCTL_CACERT" --cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY" \
            "https://$address"
        true"#;
    let ended = run(&mut place.command("connect", &["--", "bash", "-c", script])).expect(0);
    ended.stdout.lines().map(str::to_owned).collect()
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_client_tls_migrates_in_stages_from_plaintext_to_mutual() {
    let with = |client: &str| format!("[cluster]\nmembers = 1\n[tls.client]\n{client}\n");
    let place = Place::applied("clients", &with("mode = \"off\""));
    assert_eq!(accepted(&place), ["plain"]);
    place.write(&with("mode = \"mutual\""));
    place.is_blocked_by("plan::clients_cut_off", &["--allow-downtime"]);
    for (client, wanted) in [
        ("accept_plain = true", &["plain", "certificate"][..]),
        ("mode = \"server\"", &["tls", "certificate"]),
        ("mode = \"mutual\"", &["certificate"]),
    ] {
        place.write(&with(client));
        place.apply(&["--allow-downtime"]);
        place.is_settled(1);
        assert_eq!(accepted(&place), wanted, "{client}");
    }
}
