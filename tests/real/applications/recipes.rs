//! Tests the manual's recipes for a Kubernetes API server, CoreDNS, and Go and Python clients across a
//! restart, a CA rotation and a restore.

use std::{env, net::UdpSocket, process::Command, time::Duration};

use serde_json::{Value, json};

use super::{installed, recipe, shop};
use crate::harness::{
    kubernetes::{Place, kubectl, run},
    snapshots::{ALLOWED, has, saved},
};

const POLLING: &str = "
import time
while True:
    try: print(client.get('/app/round')[0], flush=True)
    except Exception as error: print(repr(error), flush=True)
    time.sleep(1)
";

fn start(shop: &Place) {
    let mut server: Value = serde_saphyr::from_str(recipe("A Kubernetes API server", "yaml")).expect("YAML");
    let program = run(Command::new("sh").args(["-c", "command -v kube-apiserver"])).expect(0).stdout;
    let script = format!(
        "echo test,test,1,system:masters > /tmp/tokens && exec {} --cert-dir=/tmp --token-auth-file=/tmp/tokens \
         --service-account-issuer=https://test --service-account-key-file=/etcd/tls.crt --service-account-signing-key-file=/etcd/tls.key \"$@\"",
        program.trim()
    );
    server["command"] = json!(["sh", "-c", script, "sh"]);
    let dns = format!(
        "echo '{}' > /tmp/Corefile && exec {} -conf /tmp/Corefile",
        recipe("CoreDNS", "text"),
        installed("coredns")
    );
    shop.runs("dns", json!({ "env": server["env"], "command": ["sh", "-c", dns] }));
    shop.runs("server", server);
    assert!(
        include_str!("../../cluster/programs/fill/recipe/main.go")
            .replace('\t', "")
            .contains(&recipe("Go", "go").replace('\t', ""))
    );
    let go = std::path::PathBuf::from(env::var("CLUSTER_FILL").expect("tests/cluster/enter sets it"))
        .with_file_name("recipe");
    shop.runs("go", json!({ "command": [go] }));
    shop.runs(
        "python",
        json!({ "command": ["/usr/bin/python3", "-c", format!("{}{POLLING}", recipe("Python", "python"))] }),
    );
}

/// Whether this server says that `a.example.org` is this address.
fn resolves(server: &str, address: [u8; 4]) -> bool {
    let (socket, mut response) = (UdpSocket::bind("0.0.0.0:0").expect("a socket"), [0; 512]);
    socket.set_read_timeout(Some(Duration::from_secs(2))).expect("a timeout");
    socket
        .send_to(b"\0\x01\0\0\0\x01\0\0\0\0\0\0\x01a\x07example\x03org\0\0\x01\0\x01", (server, 1053))
        .expect("a route");
    socket.recv(&mut response).is_ok_and(|length| response[..length].ends_with(&address))
}

/// Each of them sees what is written now. Their pods never restart by themselves.
fn all_work(place: &Place, shop: &Place, round: u8) {
    let name = format!("round-{round}");
    place.put(&["/app/round", &name]);
    place.put(&["/skydns/org/example/a", &format!(r#"{{"host":"192.0.2.{round}"}}"#)]);
    for pod in ["go", "python"] {
        shop.works(pod, || shop.kubectl(&["logs", pod, "--tail=3"]).stdout.contains(&name));
    }
    shop.works("dns", || resolves(&shop.ip_of("dns"), [192, 0, 2, round]));
    let server = format!("--server=https://{}:6443", shop.ip_of("server"));
    let create = [
        "--kubeconfig=/dev/null",
        &server,
        "--token=test",
        "--insecure-skip-tls-verify",
        "create",
        "namespace",
        &name,
    ];
    shop.works("server", || kubectl(&create).code == 0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_application_recipes_work_after_a_restart_and_a_ca_rotation_and_a_restore() {
    let shop = shop();
    let user = recipe("Applications", "toml").replace("shop", &shop.namespace);
    let place = Place::applied("orders", &format!("[cluster]\nmembers = 1\n{user}"));
    shop.gets(recipe("etcdctl", "yaml"));
    shop.works("hello", || has(&place, "/app/hello") == "world");
    start(&shop);
    all_work(&place, &shop, 1);
    let snapshot = saved(&place);
    // This restarts the member.
    place.apply(&["--rotate-ca", "client", "--allow-downtime"]);
    all_work(&place, &shop, 2);
    start(&shop);
    place.apply(&["--retire-ca", "client", "--allow-downtime"]);
    all_work(&place, &shop, 3);
    place.apply(&[&["--restore", &snapshot], &ALLOWED[..]].concat());
    all_work(&place, &shop, 4);
}
