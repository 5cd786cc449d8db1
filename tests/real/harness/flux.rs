//! Runs real Flux controllers for one test. The test stands in for the source controller.

use std::{path::Path, process::Command};

use serde_json::{Value, json};

use crate::harness::{
    kubernetes::{Place, run},
    script::Script,
};

/// The controllers, until this is dropped.
pub struct Flux<'a> {
    place: &'a Place,
    _script: Script,
}

impl<'a> Flux<'a> {
    pub fn watching(place: &'a Place) -> Self {
        let mut command = Command::new(std::env::var("CLUSTER_FLUX").expect("tests/cluster/enter sets it"));
        command.arg(&place.namespace).arg(place.file.with_file_name(""));
        let (script, first_line) = Script::start(&mut command);
        assert_eq!(first_line, "ready");
        Flux { place, _script: script }
    }

    pub fn apply(&self, version: &str, kind: &str, spec: &Value) {
        let object =
            json!({ "apiVersion": version, "kind": kind, "metadata": { "name": "shop" }, "spec": spec });
        self.place.kubectl_with(&object, &["apply"]);
    }

    /// Makes a folder the artifact of the source `shop`.
    pub fn publish(&self, kind: &str, dir: &Path, revision: &str) {
        let pack = "tar -czf ../artifact.tgz -C .. \"$(basename \"$PWD\")\" && sha256sum ../artifact.tgz";
        let sum = run(Command::new("sh").args(["-c", pack]).current_dir(dir)).expect(0).stdout;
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
        self.place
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

    pub fn release(&self, values: &Value) {
        let chart = json!({ "kind": "HelmChart", "name": "shop" });
        let spec = json!({ "interval": "5s", "chartRef": chart, "driftDetection": { "mode": "enabled" }, "values": values });
        self.apply("helm.toolkit.fluxcd.io/v2", "HelmRelease", &spec);
    }
}
