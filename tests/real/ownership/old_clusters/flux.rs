//! Clusters that Flux's real controllers apply. The tests play its source controller.

use std::{
    fs,
    io::{BufRead, BufReader},
    path::Path,
    process::{Child, Command, Stdio},
};

use serde_json::{Value, json};

use super::{
    git_ops::types_the_steps,
    printed::{ALONE, Adoption, place, plain, serves},
    subcharts::parent,
};
use crate::harness::kubernetes::{Place, run, says, wait_until};

/// The controllers, until this is dropped.
struct Flux<'a>(&'a Place, Child);

impl<'a> Flux<'a> {
    fn watching(place: &'a Place) -> Self {
        let mut script = Command::new(std::env::var("CLUSTER_FLUX").expect("tests/cluster/enter sets it"));
        script.arg(&place.namespace).arg(place.file.with_file_name(""));
        let mut flux =
            Flux(place, script.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("it starts"));
        let first = BufReader::new(flux.1.stdout.take().expect("piped")).lines().next();
        assert_eq!(first.and_then(Result::ok).as_deref(), Some("ready"));
        flux
    }

    fn apply(&self, version: &str, kind: &str, spec: &Value) {
        let object =
            json!({ "apiVersion": version, "kind": kind, "metadata": { "name": "shop" }, "spec": spec });
        let file = self.0.file.with_file_name("object.json");
        fs::write(&file, object.to_string()).expect("a writable folder");
        self.0.kubectl(&["apply", "-f", &file.to_string_lossy()]).expect(0);
    }

    /// Makes a folder the artifact of the source `shop`.
    fn publish(&self, kind: &str, folder: &Path, revision: &str) {
        let pack = "tar -czf ../artifact.tgz -C .. \"$(basename \"$PWD\")\" && sha256sum ../artifact.tgz";
        let sum = run(Command::new("sh").args(["-c", pack]).current_dir(folder)).expect(0).stdout;
        let (source, now) = ("source.toolkit.fluxcd.io/v1", "2026-01-01T00:00:00Z");
        let spec = match kind {
            "HelmChart" => {
                json!({ "interval": "1h", "chart": "shop", "sourceRef": { "kind": "GitRepository", "name": "shop" } })
            }
            _ => json!({ "interval": "1h", "url": "https://git.invalid/shop" }),
        };
        self.apply(source, kind, &spec);
        let ready = json!({ "type": "Ready", "status": "True", "reason": "Succeeded", "message": "", "lastTransitionTime": now, "observedGeneration": 1 });
        let artifact = json!({
            "url": "http://127.0.0.1:28090/artifact.tgz", "path": "artifact.tgz", "revision": revision,
            "digest": format!("sha256:{}", &sum[..64]), "lastUpdateTime": now,
        });
        let status =
            json!({ "status": { "observedGeneration": 1, "conditions": [ready], "artifact": artifact } });
        self.0
            .kubectl(&[
                "patch",
                kind,
                "shop",
                "--subresource=status",
                "--type=merge",
                "--patch",
                &status.to_string(),
            ])
            .expect(0);
    }

    fn release(&self, values: &Value) {
        let chart = json!({ "kind": "HelmChart", "name": "shop" });
        let spec = json!({ "interval": "5s", "chartRef": chart, "driftDetection": { "mode": "enabled" }, "values": values });
        self.apply("helm.toolkit.fluxcd.io/v2", "HelmRelease", &spec);
    }
}

impl Drop for Flux<'_> {
    fn drop(&mut self) {
        // Waiting closes its input, which ends it.
        self.1.wait().expect("our own child");
    }
}

#[track_caller]
fn adopted_once_flux_has_let_go(adoption: &Adoption<'_>) {
    wait_until("Flux has let go", 120, || adoption.plan().stdout.contains("Apply it:"));
    adoption.apply();
}

fn from_a_kustomization() {
    let place = place();
    let flux = Flux::watching(&place);
    let folder = place.file.with_file_name("repository");
    fs::create_dir(&folder).expect("a writable folder");
    let settings = |name: &str| {
        let text = format!("apiVersion: v1\nkind: ConfigMap\nmetadata: {{ name: {name} }}\n");
        fs::write(folder.join("settings.yaml"), text).expect("a writable folder");
        flux.publish("GitRepository", &folder, &format!("main@sha1:{name}"));
    };
    fs::write(folder.join("etcd.yaml"), plain(&ALONE)).expect("a writable folder");
    settings("first");
    let source = json!({ "kind": "GitRepository", "name": "shop" });
    let spec = json!({ "interval": "5s", "prune": true, "sourceRef": source, "path": "repository", "targetNamespace": place.namespace });
    flux.apply("kustomize.toolkit.fluxcd.io/v1", "Kustomization", &spec);
    serves(&place, 1);

    let adoption = Adoption::begin(&place);
    says(&adoption.init, &["Flux Kustomization", "applies it"]);
    types_the_steps(&place, &adoption);
    // Flux must not take the annotations off again.
    settings("second");
    wait_until("Flux prunes", 60, || place.uid("configmap", "first").is_empty());
    says(&adoption.plan(), &["applies it"]);
    fs::remove_file(folder.join("etcd.yaml")).expect("a file of this test");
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
    says(&adoption.init, &["Flux HelmRelease", "applies it"]);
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
fn soak_clusters_that_flux_applies_are_adopted() {
    from_a_kustomization();
    from_a_helm_release(true);
    from_a_helm_release(false);
}
