//! Runs real Flux controllers for one test. The test stands in for the source controller.

use std::{
    fs,
    io::{BufRead, BufReader},
    path::Path,
    process::{Child, Command, Stdio},
};

use serde_json::{Value, json};

use crate::harness::kubernetes::{Place, run};

/// The controllers, until this is dropped.
pub struct Flux<'a>(&'a Place, Child);

impl<'a> Flux<'a> {
    pub fn watching(place: &'a Place) -> Self {
        let mut script = Command::new(std::env::var("CLUSTER_FLUX").expect("tests/cluster/enter sets it"));
        script.arg(&place.namespace).arg(place.file.with_file_name(""));
        let mut flux =
            Flux(place, script.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("it starts"));
        let first = BufReader::new(flux.1.stdout.take().expect("piped")).lines().next();
        assert_eq!(first.and_then(Result::ok).as_deref(), Some("ready"));
        flux
    }

    pub fn apply(&self, version: &str, kind: &str, spec: &Value) {
        let object =
            json!({ "apiVersion": version, "kind": kind, "metadata": { "name": "shop" }, "spec": spec });
        let file = self.0.file.with_file_name("object.json");
        fs::write(&file, object.to_string()).expect("a writable folder");
        self.0.kubectl(&["apply", "-f", &file.to_string_lossy()]).expect(0);
    }

    /// Makes a folder the artifact of the source `shop`.
    pub fn publish(&self, kind: &str, folder: &Path, revision: &str) {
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

    pub fn release(&self, values: &Value) {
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
