//! Tests adopting the etcd of a parent chart that behaves like APISIX's. When its subchart is disabled,
//! that chart silently falls back to a placeholder address and the user `root`.

use std::{fs, path::Path};

use super::{
    git_ops::{commit, types_the_steps},
    printed::{ALONE, Adoption, place, serves},
    subcharts::{enable_auth, parent, the_parent_reaches_etcd},
};
use crate::harness::{
    argo_cd::ArgoCd,
    kubernetes::{Place, says, wait_until},
    typing::quoted,
};

const CHART: &str = "apiVersion: v2\nname: apisix\nversion: 2.14.0\n\
                     dependencies: [{ name: etcd, version: 1.0.0, condition: etcd.enabled }]\n";

const POLICY: &str = "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: { name: kv }\n\
                      spec: { podSelector: { matchLabels: { app: kv } }, ingress: [{}] }\n";

#[derive(Clone, Copy, PartialEq)]
enum Login {
    Password,
    None,
}

/// Writes the parent chart, and returns its directory.
fn chart(place: &Place, login: Login) -> String {
    let labelled = "metadata: { name: kv, labels: { app.kubernetes.io/instance: shop } }";
    let chart = parent(place, &[ALONE[0], ALONE[1], ("metadata: { name: kv }", labelled)]);
    let user = if login == Login::Password { "root" } else { "" };
    for (file, text) in [
        ("Chart.yaml", CHART),
        ("values.yaml", "etcd: { enabled: true }\n"),
        ("templates/web.yaml", &include_str!("known_parent.yaml").replace("SUBCHART_USER", user)),
        ("charts/etcd/templates/policy.yaml", POLICY),
    ] {
        fs::write(format!("{chart}/{file}"), text).expect("a writable folder");
    }
    chart
}

fn begin(place: &Place, login: Login) -> Adoption<'_> {
    serves(place, 1);
    if login == Login::Password {
        enable_auth(place);
    }
    the_parent_reaches_etcd(place);
    Adoption::begin(place)
}

#[track_caller]
fn printed_values(text: &str) -> &str {
    text.split_whitespace().find(|word| word.starts_with(r#"{"etcd":"#)).expect("values for the parent")
}

/// Waits for the application's rollout, and checks that none of its revisions has had the placeholder address.
#[track_caller]
fn assert_connected(place: &Place) {
    place.kubectl(&["rollout", "status", "deployment/web", "--timeout=120s"]).expect(0);
    let revisions = place.kubectl(&["get", "replicasets", "-o", "json"]).expect(0).stdout;
    assert!(revisions.contains(".svc:2379") && !revisions.contains("placeholder"), "{revisions}");
    the_parent_reaches_etcd(place);
    place.kubectl(&["get", "networkpolicy/kv", "secret/kv-root", "serviceaccount/kv"]).expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes and Argo CD: make soak"]
fn soak_printed_values_keep_an_argo_cd_application_connected_after_adoption() {
    for (login, tracking) in [(Login::Password, "annotation"), (Login::None, "label")] {
        let place = place();
        let chart = chart(&place, login);
        let repository = Path::new(&chart);
        commit(repository);
        let _argo = ArgoCd::syncing(&place, "shop", repository, tracking);
        let adoption = begin(&place, login);
        let commit_values = |values: &str| {
            fs::write(repository.join("values.yaml"), values).expect("a writable folder");
            commit(repository);
        };

        types_the_steps(&place, &adoption);
        let values = printed_values(&adoption.init.stderr);
        commit_values(values);
        let deployment_has = |text: &str| place.get("deployment", "web")["spec"].to_string().contains(text);
        wait_until("Argo CD has synced", 120, || deployment_has(".svc:2379") && adoption.is_applicable());
        assert_connected(&place);
        adoption.apply();

        commit_values(&values.replacen('{', r#"{"color":"blue","#, 1));
        wait_until("the next commit is synced", 120, || deployment_has("blue"));
        assert_connected(&place);
        adoption.end("a known parent under Argo CD");
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_suggested_helm_upgrade_keeps_the_application_connected_after_adoption() {
    let place = place();
    let chart = chart(&place, Login::Password);
    let helm = format!("helm --namespace {}", place.namespace);
    place.types(&format!("{helm} install shop {chart}")).expect(0);
    let adoption = begin(&place, Login::Password);
    let plan = adoption.apply().stdout;

    place.types(&quoted(&plan, "helm --namespace")[0].replace("CHART", &chart)).expect(0);
    assert_connected(&place);
    let values = place.write_file("values.yaml", printed_values(&plan));
    place.types(&format!("{helm} upgrade shop {chart} -f {} --set color=blue", values.display())).expect(0);
    assert_connected(&place);

    let ours = concat!(env!("CARGO_MANIFEST_DIR"), "/deploy/chart");
    let second = format!("{helm} template store {ours} --set tool.image=unused | etcdctl-stack plan -");
    says(&place.types(&second).expect(0), &["A SECOND, EMPTY CLUSTER", "adopted stack `kv`"]);
    adoption.end("a known parent under Helm");
}
