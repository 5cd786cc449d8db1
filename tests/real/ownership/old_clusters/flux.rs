//! Tests adopting clusters that real Flux controllers manage. The test stands in for the source controller.

use std::fs;

use serde_json::json;

use super::{
    git_ops::types_the_steps,
    printed::{ALONE, Adoption, place, plain, serves},
    subcharts::parent,
};
use crate::harness::{
    flux::Flux,
    kubernetes::{says, wait_until},
};

#[track_caller]
fn adopted_once_flux_has_let_go(adoption: &Adoption<'_>) {
    wait_until("Flux has let go", 120, || adoption.is_applicable());
    adoption.apply();
}

fn from_a_kustomization() {
    let place = place();
    let flux = Flux::watching(&place);
    let dir = place.file.with_file_name("repository");
    fs::create_dir(&dir).expect("a writable folder");
    let settings = |name: &str| {
        let text = format!("apiVersion: v1\nkind: ConfigMap\nmetadata: {{ name: {name} }}\n");
        fs::write(dir.join("settings.yaml"), text).expect("a writable folder");
        flux.publish("GitRepository", &dir, &format!("main@sha1:{name}"));
    };
    fs::write(dir.join("etcd.yaml"), plain(&ALONE)).expect("a writable folder");
    settings("first");
    let source = json!({ "kind": "GitRepository", "name": "shop" });
    let spec = json!({ "interval": "5s", "prune": true, "sourceRef": source, "path": "repository", "targetNamespace": place.namespace });
    flux.apply("kustomize.toolkit.fluxcd.io/v1", "Kustomization", &spec);
    serves(&place, 1);

    let adoption = Adoption::begin(&place);
    says(&adoption.init, &["Flux Kustomization"]);
    types_the_steps(&place, &adoption);
    // Flux must not take the annotations off again.
    settings("second");
    wait_until("Flux prunes", 60, || place.uid("configmap", "first").is_empty());
    assert!(!adoption.is_applicable());
    fs::remove_file(dir.join("etcd.yaml")).expect("a file of this test");
    settings("third");
    adopted_once_flux_has_let_go(&adoption);
    place.kubectl(&["delete", "kustomization", "shop"]).expect(0);
    place.kubectl(&["get", "serviceaccount", "kv"]).expect(0);
    adoption.end("a Kustomization");
}

fn from_a_helm_release(is_subchart: bool) {
    let place = place();
    let flux = Flux::watching(&place);
    let chart = parent(&place, &ALONE);
    let chart = if is_subchart { chart } else { format!("{chart}/charts/etcd") };
    let moved = place.file.with_file_name("chart");
    fs::rename(chart, &moved).expect("a folder of this test");
    flux.publish("HelmChart", &moved, "1.0.0");
    flux.release(&json!({}));
    serves(&place, 1);
    place.kubectl(&["wait", "helmrelease/shop", "--for=condition=Ready", "--timeout=90s"]).expect(0);

    let adoption = Adoption::begin(&place);
    says(&adoption.init, &["Flux HelmRelease"]);
    types_the_steps(&place, &adoption);
    if is_subchart {
        flux.release(&json!({ "store": { "enabled": false } }));
        adopted_once_flux_has_let_go(&adoption);
        flux.release(&json!({ "store": { "enabled": false }, "color": "blue" }));
        wait_until("the parent is upgraded", 90, || {
            place.get("deployment", "web")["metadata"]["annotations"]["color"] == "blue"
        });
        place.kubectl(&["delete", "helmrelease", "shop"]).expect(0);
    } else {
        place.kubectl(&["delete", "helmrelease", "shop"]).expect(0);
        adopted_once_flux_has_let_go(&adoption);
    }
    place.kubectl(&["get", "secret/kv-root", "serviceaccount/kv"]).expect(0);
    adoption.end(if is_subchart { "a HelmRelease of a parent" } else { "a HelmRelease of etcd alone" });
}

#[test]
#[ignore = "needs a real Kubernetes and Flux: make soak"]
fn soak_clusters_managed_by_a_flux_kustomization_or_helm_release_are_adopted() {
    from_a_kustomization();
    from_a_helm_release(true);
    from_a_helm_release(false);
}
