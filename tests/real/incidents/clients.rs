//! Tests how `probe` and `status` diagnose clients that fail while the members are healthy.

use std::process::{Command, Stdio};

use serde_json::{Value, json};

use crate::{
    applications::shop,
    harness::{
        changing::steady,
        identities::Identity,
        kubernetes::{Ended, Place, fault, may_break, run, says, signal, skip_unless_may_break, wait_until},
        typing::{last_resort, quoted},
    },
};

/// A stack whose user `app` has a Secret in the shop, and may only use keys below /app/.
pub fn serving(shop: &Place, members: usize, user: &str, more: &str) -> (Place, Ended) {
    let user = format!(
        "[[tls.users]]\nname = \"app\"\nnamespace = \"{}\"\nsecret = \"etcd\"\n{user}",
        shop.namespace
    );
    let auth = r#"[auth]
enabled = true
roles = [{ name = "app", permissions = [{ access = "readwrite", prefix = "/app/" }] }]
users = [{ name = "app", roles = ["app"] }]
"#;
    let place = Place::new("s", &format!("{}{user}{auth}{more}", steady(members)));
    let applied = place.apply(&[]);
    (place, applied)
}

#[track_caller]
pub fn probe(place: &Place, shop: &Place, code: i32) -> Ended {
    let ended = place.tool("probe", &["--from", &shop.namespace]).expect(code);
    println!("{}{}", ended.stderr, ended.stdout);
    ended
}

fn probes_in(shop: &Place) -> Vec<Value> {
    let pods = shop.kubectl(&["get", "pods", "-o", "json"]).expect(0).json();
    let is_probe =
        |pod: &&Value| pod["metadata"]["name"].as_str().is_some_and(|name| name.contains("-probe-"));
    let pods = pods["items"].as_array().into_iter().flatten().filter(is_probe);
    pods.filter(|pod| pod["metadata"]["deletionTimestamp"].is_null()).cloned().collect()
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn probe_from_the_application_namespace_detects_dropped_connections() {
    let shop = shop();
    let (place, applied) = serving(&shop, 1, "login = \"password\"\n", "");
    let suggested = place.types(&quoted(&applied.stderr, "etcdctl-stack probe")[0]).expect(0);
    says(
        &suggested,
        &["links passed name, connection, TLS, quorum, login, members", "no keys under `/app/`"],
    );
    if may_break("a packet filter") {
        fault(&["drop", &place.namespace, "s-0"]);
        says(&place.tool("status", &["--detailed-exitcode"]).expect(0), &["not checked name, connection"]);
        says(&probe(&place, &shop, 2), &["connection:", "i/o timeout"]);
    }
    assert_eq!(probes_in(&shop), [] as [Value; 0]);
    shop.kubectl(&["delete", "secret", "etcd"]).expect(0);
    says(&probe(&place, &shop, 1), &["not checked", "/etcd` does not exist"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_and_probe_diagnose_the_clients_of_a_healthy_member() {
    let shop = shop();
    let (place, _) = serving(&shop, 1, "", "");
    if may_break("the cluster's DNS and a packet filter") {
        full_uri_works_without_a_dns_search_list(&place, &shop);
        probe_pod_waits_five_seconds_before_connecting(&place, &shop);
    }
    status_reports_rejected_clients_and_a_foreign_network_policy_but_exits_zero(&place, &shop);
    probe_in_a_script_refuses_a_custom_image_from_the_journal(&place, &shop);
}

fn full_uri_works_without_a_dns_search_list(place: &Place, shop: &Place) {
    let container = json!({
        "name": "it", "image": "registry.k8s.io/etcd:v3.6.18",
        "command": ["etcdctl", "put", "/app/a", "b", "--cacert=/etcd/ca.crt", "--cert=/etcd/tls.crt", "--key=/etcd/tls.key"],
        "env": [{ "name": "ETCDCTL_ENDPOINTS", "valueFrom": { "secretKeyRef": { "name": "etcd", "key": "full_uri" } } }],
        "volumeMounts": [{ "name": "etcd", "mountPath": "/etcd" }],
    });
    let spec = json!({
        "containers": [container], "volumes": [{ "name": "etcd", "secret": { "secretName": "etcd" } }],
        "restartPolicy": "Never", "dnsPolicy": "None", "dnsConfig": { "nameservers": ["172.30.0.1"] },
    });
    shop.gets(
        &json!({ "apiVersion": "v1", "kind": "Pod", "metadata": { "name": "direct" }, "spec": spec })
            .to_string(),
    );
    shop.kubectl(&["wait", "pod", "direct", "--for=jsonpath={.status.phase}=Succeeded", "--timeout=60s"])
        .expect(0);
    shop.delete_pods(&["direct"]);
    shop.kubectl(&["patch", "secret", "etcd", "-p", r#"{"data":{"full_host":null,"full_uri":null}}"#])
        .expect(0);
    says(&place.tool("status", &["--detailed-exitcode"]).expect(0), &["/etcd is current"]);
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
}

fn probe_pod_waits_five_seconds_before_connecting(place: &Place, shop: &Place) {
    // The filter keeps the pod running for long enough to read the times that the kubelet has recorded.
    fault(&["reject", &place.namespace, "s-0"]);
    std::thread::scope(|scope| {
        let mut command = place.command("probe", &["--from", &shop.namespace]);
        scope.spawn(move || run(&mut command).expect(2));
        let mut age = None;
        wait_until("the pod connects", 90, || {
            age = probes_in(shop).first().and_then(|pod| {
                let started = |list: &str| {
                    pod["status"][list][0]["state"]["running"]["startedAt"]
                        .as_str()?
                        .parse::<jiff::Timestamp>()
                        .ok()
                };
                Some(
                    started("containerStatuses")?.duration_since(started("initContainerStatuses")?).as_secs(),
                )
            });
            age.is_some()
        });
        assert!(age >= Some(5), "{age:?}");
    });
    fault(&["admit", &place.namespace, "s-0"]);
}

fn status_reports_rejected_clients_and_a_foreign_network_policy_but_exits_zero(place: &Place, shop: &Place) {
    let host = format!("s.{}.svc", place.namespace);
    shop.kubectl(&[
        "create",
        "service",
        "externalname",
        "etcd",
        "--external-name",
        &format!("{host}.cluster.local"),
    ])
    .expect(0);
    let tls = ["--cacert=/etcd/ca.crt", "--cert=/etcd/tls.crt", "--key=/etcd/tls.key"];
    let client = |name: &str, url: &str, tls: &[&str]| {
        let command = [
            &["etcdctl", "get", "a", "--dial-timeout=200s", "--command-timeout=200s", "--endpoints", url],
            tls,
        ];
        let mounts = json!([{ "name": "etcd", "mountPath": "/etcd" }]);
        json!({ "name": name, "image": "registry.k8s.io/etcd:v3.6.18", "command": command.concat(), "volumeMounts": mounts })
    };
    let spec = json!({
        "containers": [client("alias", "https://etcd:2379", &tls), client("plain", &format!("http://{host}:2379"), &[])],
        "volumes": [{ "name": "etcd", "secret": { "secretName": "etcd" } }],
        "terminationGracePeriodSeconds": 0,
    });
    shop.gets(
        &json!({ "apiVersion": "v1", "kind": "Pod", "metadata": { "name": "app" }, "spec": spec })
            .to_string(),
    );
    place.sees(&[
        &format!("pod {}/app", shop.namespace),
        "must use https://",
        "connected to etcd, but the server certificate is not valid for that name",
        "extra_dns_names",
    ]);

    let spec = json!({ "podSelector": {}, "ingress": [{ "from": [{ "podSelector": {} }] }] });
    let metadata = json!({ "name": "same-namespace" });
    place.gets(&json!({ "apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": metadata, "spec": spec }).to_string());
    let words = ["NetworkPolicy same-namespace", &shop.namespace, "`network.allow_clients`"];
    says(&place.tool("status", &["--detailed-exitcode"]).expect(0), &words);
    says(&place.tool("plan", &["--verify"]).expect(0), &words);
    assert!(!place.tool("plan", &[]).expect(0).stdout.contains("NetworkPolicy"));
}

fn probe_in_a_script_refuses_a_custom_image_from_the_journal(place: &Place, shop: &Place) {
    let journal = place.get("configmap", "s-journal").to_string();
    let edited =
        journal.replace("[[tls.users]]", r"[image]\\nrepository = 'example.invalid/etcd'\\n[[tls.users]]");
    place.kubectl_with(&serde_json::from_str(&edited).expect("JSON"), &["replace"]);
    let command = format!("etcdctl-stack probe -n {} s --from {}", place.namespace, shop.namespace);
    let refused = place.types(&command).expect(1);
    println!("{}", refused.stderr);
    says(&refused, &["example.invalid/etcd", "--print-file"]);
    assert_eq!(probes_in(shop), [] as [Value; 0]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_probe_reports_setup_and_login_failures_and_leaves_no_pod() {
    let shop = shop();
    let (place, _) = serving(&shop, 1, "login = \"password\"\n", "");
    says(&place.tool("probe", &["--from", "default"]).expect(1), &["defines no application Secret"]);
    place.tool("probe", &["--from", &place.namespace]).expect(0);
    let deployer = Identity::beside(&place, "deployer", &["apply.yaml"]);
    says(&deployer.tool("probe", &["--from", &shop.namespace]).expect(1), &["not checked", "create pods"]);
    says(&deployer.tool("status", &[]).expect(0), &["links passed Service, endpoints"]);

    shop.kubectl(&["patch", "secret", "etcd", "-p", r#"{"stringData":{"password":"wrong"}}"#]).expect(0);
    says(&probe(&place, &shop, 2), &["login: the user is refused", "to update the application's Secret"]);
    shop.kubectl(&["patch", "secret", "etcd", "-p", r#"{"data":{"uri":null}}"#]).expect(0);
    says(&probe(&place, &shop, 1), &["not checked", "couldn't find key uri"]);
    place.apply(&[]);
    place
        .tool("connect", &["--", "etcdctl", "role", "revoke-permission", "app", "/app/", "--prefix"])
        .expect(0);
    says(&probe(&place, &shop, 2), &["login: the user is refused", "permission denied"]);
    place.apply(&[]);
    says(&probe(&place, &shop, 0), &["with image registry.k8s.io/etcd:", "and Secret etcd"]);
    shop.kubectl(&["annotate", "secret", "etcd", "etcdctl-stack/copy-of-"]).expect(0);
    says(&probe(&place, &shop, 1), &["does not belong to this stack"]);
    shop.kubectl(&["annotate", "secret", "etcd", &format!("etcdctl-stack/copy-of={}/s", place.namespace)])
        .expect(0);

    if may_break("a packet filter") {
        fault(&["drop", &place.namespace, "s-0"]);
        let mut command = place.command("probe", &["--from", &shop.namespace]);
        let mut child = command.stderr(Stdio::null()).spawn().expect("the tool starts");
        wait_until("the pod exists", 30, || !probes_in(&shop).is_empty());
        signal(&child, "-INT");
        assert_eq!(child.wait().expect("it ends").code(), Some(130));
    }
    assert_eq!(probes_in(&shop), [] as [Value; 0]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_prints_fixes_for_a_missing_pod_label_and_a_foreign_endpoint_slice() {
    let shop = shop();
    let (place, _) = serving(&shop, 3, "", "");
    let before = place.pods();
    place.kubectl(&["label", "pod", "s-2", "etcdctl-stack/stack-"]).expect(0);
    let status = place.sees(&["endpoints: the pod of s-2 lacks a label", "without etcdctl-stack/stack=s"]);
    for text in [&status.stdout, &place.tool("plan", &[]).stdout] {
        assert!(!text.contains("no pod") && !text.contains("--replace"), "{text}");
    }
    place.follows(&status, "Next:").expect(0);
    place.wait_until_healthy();
    assert_eq!(place.pods(), before);

    // The address of a pod that listens on no port.
    shop.runs("idle", json!({}));
    let address = shop.get("pod", "idle")["status"]["podIP"].take();
    let labels =
        json!({ "kubernetes.io/service-name": "s", "endpointslice.kubernetes.io/managed-by": "by-hand" });
    let slice = json!({
        "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4",
        "metadata": { "name": "s-old", "labels": labels },
        "ports": [{ "name": "client", "port": 2379 }], "endpoints": [{ "addresses": [address] }],
    });
    place.gets(&slice.to_string());
    let status = place.sees(&["UNHEALTHY", ":2379, which is not an etcd member", "EndpointSlice s-old"]);
    place.types(last_resort(&status.stdout)).expect(0);
    place.tool("status", &["--detailed-exitcode"]).expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_shows_that_the_guard_cannot_reach_a_healthy_member() {
    skip_unless_may_break!("a packet filter");
    let shop = shop();
    let (place, _) = serving(&shop, 3, "", "[guard]\nimage = \"etcdctl-stack\"\nwait = \"10s\"\n");
    place.kubectl(&["rollout", "status", "deployment/s-guard", "--timeout=120s"]).expect(0);
    fault(&["drop", &place.namespace, "s-1"]);
    let address =
        format!("{}:2379", place.get("pod", "s-1")["status"]["podIP"].as_str().expect("an address"));
    let failed = format!("connection: the guard gets no answer from s-1 at {address}");
    let status = place.sees(&[&failed, "likely: the pod network to node-", "Next: allow traffic"]);
    says(
        &place.kubectl(&["events", "--for", "statefulset/s"]),
        &[&format!("does not answer the guard at {address}")],
    );
    says(
        &place.types(&quoted(&status.stdout, "etcdctl-stack probe")[0]).expect(2),
        &["the pod cannot connect to", "s-1"],
    );
    fault(&["pass", &place.namespace, "s-1"]);
    place.wait_until_healthy();
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_reports_a_server_certificate_that_breaks_the_http_api() {
    let existing = "[tls.existing]\nclient_secret = \"srv\"\noperator_secret = \"op\"\n";
    let place = Place::new("s", &format!("[cluster]\nmembers = 1\n{existing}"));
    let script = r#"
        kubectl create namespace "$1"
        key='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
        openssl req -x509 $key -keyout ca.key -out ca.crt -subj /CN=ca -days 90
        issue() {
          openssl req -x509 $key -keyout tls.key -out tls.crt -subj "/CN=$3" -days 90 -CA ca.crt -CAkey ca.key \
            -addext basicConstraints=CA:FALSE -addext "extendedKeyUsage=$4" \
            -addext "subjectAltName=DNS:s.$1.svc,DNS:*.s-peer.$1.svc,IP:127.0.0.1"
          kubectl -n "$1" create secret generic "$2" --from-file=ca.crt --from-file=tls.crt --from-file=tls.key
        }
        issue "$1" srv server serverAuth
        issue "$1" op root clientAuth"#;
    let dir = place.file.parent().expect("a folder");
    run(Command::new("sh").args(["-ec", script, "sh", &place.namespace]).current_dir(dir)).expect(0);
    says(&place.apply(&[]), &["lacks the usage `client auth`"]);
    let curl = r#"curl -sS --cacert $ETCDCTL_CACERT --cert $ETCDCTL_CERT --key $ETCDCTL_KEY -d '{"key":"YQ=="}' $ETCDCTL_ENDPOINTS/v3/kv/range"#;
    says(&place.tool("connect", &["--", "sh", "-c", curl]), &["\"code\":14"]);
    says(
        &place.tool("status", &["--detailed-exitcode"]).expect(0),
        &["lacks the usage `client auth`", "Patroni"],
    );
}
