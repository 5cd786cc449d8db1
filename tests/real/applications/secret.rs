//! Tests copying an etcd user's Secret into an application's namespace.

use serde_json::json;

use super::{recipe, shop};
use crate::harness::{
    identities::Identity,
    kubernetes::{Place, kubectl, says},
    typing::quoted,
};

/// One member, and the manual's user with a generated password.
fn file(shop: &Place) -> String {
    format!("[cluster]\nmembers = 1\n{}", recipe("Patroni", "toml").replace("shop", &shop.namespace))
}

/// A new pod reads a key with the Secret alone.
#[track_caller]
fn reads(shop: &Place, name: &str) {
    let variable = |name: &str, key: &str| json!({ "name": name, "valueFrom": { "secretKeyRef": { "name": "etcd", "key": key } } });
    let container = json!({
        "name": "it", "image": "registry.k8s.io/etcd:v3.6.18",
        "command": ["etcdctl", "get", "/service/a", "--cacert=/etcd/ca.crt", "--cert=/etcd/tls.crt", "--key=/etcd/tls.key", "--dial-timeout=60s"],
        "env": [variable("ETCDCTL_ENDPOINTS", "uri"), variable("ETCDCTL_USER", "username"), variable("ETCDCTL_PASSWORD", "password")],
        "volumeMounts": [{ "name": "etcd", "mountPath": "/etcd" }],
    });
    let spec = json!({ "restartPolicy": "Never", "containers": [container], "volumes": [{ "name": "etcd", "secret": { "secretName": "etcd" } }] });
    shop.gets(
        &json!({ "apiVersion": "v1", "kind": "Pod", "metadata": { "name": name }, "spec": spec }).to_string(),
    );
    shop.works(name, || shop.kubectl(&["logs", name]).stdout.contains("its-value"));
}

fn put(place: &Place) {
    place.tool("connect", &["--", "etcdctl", "put", "/service/a", "its-value"]).expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn app_secret_lets_a_pod_read_from_etcd_before_and_after_ca_rotation() {
    let shop = shop();
    let place = Place::new("pg", &file(&shop));
    let address = format!("https://pg.{}.svc:2379", place.namespace);
    says(&place.apply(&[]), &["/service/", &address]);
    put(&place);
    reads(&shop, "before");
    let password = shop.get("secret", "etcd")["data"]["password"].take();
    place.apply(&["--rotate-ca", "client", "--allow-downtime"]);
    shop.kubectl(&["patch", "secret", "etcd", "-p", r#"{"data":{"tls.crt":""}}"#]).expect(0);
    says(&place.tool("status", &[]), &["/etcd is stale", &address]);
    place.is_blocked_by("plan::clients_have_not_moved", &["--retire-ca", "client"]);
    place.apply(&[]);
    place.apply(&["--retire-ca", "client", "--allow-downtime"]);
    reads(&shop, "after");
    assert_eq!(shop.get("secret", "etcd")["data"]["password"], password);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_app_secret_in_another_namespace_keeps_its_password_after_the_stack_is_restored() {
    let shop = Place::new("app", "");
    let place = Place::new("pg", &file(&shop));
    let follow =
        |said: &str| quoted(said, "kubectl ").iter().for_each(|line| drop(place.types(line).expect(0)));
    follow(&place.tool("plan", &[]).expect(3).stdout);
    shop.kubectl(&["create", "secret", "generic", "etcd", "--from-literal=theirs=x"]).expect(0);
    follow(&place.tool("plan", &[]).expect(3).stdout);
    place.tool("plan", &[]).expect(0);
    shop.kubectl(&["delete", "secret", "etcd"]).expect(0);

    let deployer = Identity::new(&place, "deployer", &["apply.yaml"]);
    follow(&deployer.tool("plan", &[]).expect(3).stdout.replace("=USER", &format!("={}", deployer.user)));
    deployer.tool("apply", &["--auto-approve"]).expect(0);
    let binding = format!("etcdctl-stack:{}:pg:etcd", place.namespace);
    shop.kubectl(&["delete", "rolebinding", &binding]).expect(0);
    says(&deployer.tool("apply", &["--auto-approve"]).expect(0), &["It stays as it is"]);
    drop(deployer);

    put(&place);
    let (snapshot, password) =
        (crate::harness::snapshots::saved(&place), shop.get("secret", "etcd")["data"]["password"].take());
    kubectl(&["delete", "namespace", &place.namespace]).expect(0);
    place.apply(&["--restore", &snapshot, "--allow-rollback"]);
    assert_eq!(shop.get("secret", "etcd")["data"]["password"], password);
    reads(&shop, "restored");

    place.write(&file(&place));
    place.tool("plan", &[]).expect(3);
    // The user's old certificate is revoked, which restarts the only member.
    place.apply(&["--allow-delete", "Secret/etcd,Secret/pg-user-patroni", "--allow-downtime"]);
    assert_eq!(shop.get("secret", "etcd")["data"], json!(null));
    place.write(&format!("{}[tls.validity]\nleaf_days = 400\nrenew_before_days = 380\n", file(&place)));
    place.apply(&[]);
    reads(&place, "beside");
    assert_eq!(place.get("secret", "etcd")["data"]["password"], password);
}
