//! Runs the Prometheus operator and kube-state-metrics as local processes, and starts Prometheus with the
//! configuration that the operator generates. The nodes have no Prometheus image, so the Prometheus
//! resource has zero replicas.

use std::{
    env, fs,
    io::Read as _,
    net::{Ipv4Addr, SocketAddr},
    path::{Path, PathBuf},
    process::Command,
};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::{Value, json};

use crate::{
    guard::prometheus::Prometheus,
    harness::kubernetes::{Place, kubectl, wait_until},
    port,
    process::Process,
};

/// The resources that only the operator needs. Other tests also use PodMonitors and PrometheusRules, so those stay.
const OWN_KINDS: [&str; 3] = ["prometheuses", "servicemonitors", "probes"];

/// That of `tests/cluster/build`, whose program does not report it. The operator writes what this version can read.
const VERSION: &str = "v2.34.0";

/// What kube-prometheus-stack sets up as the Helm release `prometheus`, until it is dropped.
pub struct Monitoring {
    home: Place,
    processes: Vec<Process>,
    state_metrics: SocketAddr,
}

/// What the operator gives to Prometheus.
pub struct Loaded {
    config: Value,
    /// The content of each rule file.
    pub rules: Vec<Value>,
}

/// Installs the operator's own definitions of its resources.
pub fn install_kinds() {
    for kind in OWN_KINDS.into_iter().chain(["podmonitors", "prometheusrules"]) {
        let file = of_operator(&format!("monitoring.coreos.com_{kind}.yaml")).display().to_string();
        kubectl(&["apply", "--server-side", "--force-conflicts", "-f", &file]).expect(0);
        // `kubectl wait` fails at once while a definition has no conditions yet.
        let is_established = || kubectl(&["wait", "--for=condition=Established", "-f", &file]).code == 0;
        wait_until("the API server knows the kind", 60, is_established);
    }
}

/// Removes those that no other test needs.
pub fn remove_kinds() {
    for kind in OWN_KINDS {
        kubectl(&["delete", "crd", &format!("{kind}.monitoring.coreos.com"), "--ignore-not-found"]);
    }
}

impl Monitoring {
    /// Watches the namespace of this stack, from a namespace of its own.
    pub fn watching(place: &Place) -> Self {
        let address = || port::reserved(Ipv4Addr::LOCALHOST);
        let mut made = Monitoring {
            home: Place::new("monitoring", ""),
            processes: Vec::new(),
            state_metrics: address(),
        };
        made.home.create_namespace();
        made.home.gets(&prometheus_object().to_string());
        let namespaces = format!("--namespaces={},{}", place.namespace, made.home.namespace);
        made.start(
            &of_operator("operator"),
            &[&namespaces, &format!("--web.listen-address={}", address()), "--log-level=warn"],
        );
        made.start(
            Path::new(&variable("CLUSTER_STATE_METRICS")),
            &[
                &namespaces,
                &format!("--kubeconfig={}", variable("KUBECONFIG")),
                &format!("--port={}", made.state_metrics.port()),
                &format!("--telemetry-port={}", address().port()),
                "--host=127.0.0.1",
                "--telemetry-host=127.0.0.1",
                // As on OpenShift.
                "--metric-denylist=^kube_.+_created$",
            ],
        );
        made
    }

    fn start(&mut self, program: &Path, arguments: &[&str]) {
        let mut command = Command::new(program);
        command.args(arguments).env("TMPDIR", self.home.file.with_file_name(""));
        self.processes.push(Process(command.spawn().expect("tests/cluster/build platform builds it")));
    }

    /// Waits until the operator has written something that is as expected.
    #[track_caller]
    pub fn loaded(&self, what: &str, is_expected: impl Fn(&Loaded) -> bool) -> Loaded {
        let mut found = None;
        wait_until(what, 120, || {
            found = self.written().filter(&is_expected);
            found.is_some()
        });
        found.expect("it was waited for")
    }

    fn written(&self) -> Option<Loaded> {
        let secret = self.home.kubectl(&["get", "secret", "prometheus-main", "-o", "json"]).stdout;
        let secret: Value = serde_json::from_str(&secret).ok()?;
        let packed = STANDARD.decode(secret["data"]["prometheus.yaml.gz"].as_str()?).expect("base64");
        let mut config = String::new();
        flate2::read::GzDecoder::new(&packed[..]).read_to_string(&mut config).expect("gzip");
        // The operator's sidecar fills these in.
        let config = config.replace("$(SHARD)", "0").replace("$(POD_NAME)", "prometheus-main-0");
        let maps = self
            .home
            .kubectl(&["get", "configmaps", "-l", "prometheus-name=main", "-o", "json"])
            .expect(0)
            .json();
        let files = maps["items"].as_array()?.iter().filter_map(|map| map["data"].as_object()).flatten();
        let yaml = |text: &str| serde_saphyr::from_str::<Value>(text).expect("YAML");
        Some(Loaded {
            config: yaml(&config),
            rules: files.filter_map(|(_, text)| text.as_str().map(yaml)).collect(),
        })
    }

    /// Runs a Prometheus on that, outside of a pod. Alerts that wait for an hour wait for ten seconds.
    pub fn prometheus(&self, Loaded { mut config, rules }: Loaded) -> Prometheus {
        let dir = tempfile::tempdir_in(self.home.file.with_file_name("")).expect("a folder").keep();
        for (number, file) in rules.iter().enumerate() {
            let text = file.to_string().replace(r#""for":"1h""#, r#""for":"10s""#);
            fs::write(dir.join(format!("{number}.rules")), text).expect("a writable folder");
        }
        config["rule_files"] = json!([dir.join("*.rules")]);
        let jobs = config["scrape_configs"].as_array_mut().expect("jobs");
        for job in &mut *jobs {
            job["kubernetes_sd_configs"][0]["kubeconfig_file"] = json!(variable("KUBECONFIG"));
        }
        jobs.push(json!({ "job_name": "kube-state-metrics", "static_configs": [{ "targets": [self.state_metrics] }] }));
        let program = std::env::var("CLUSTER_PROMETHEUS_3").expect("tests/cluster/enter sets it");
        Prometheus::start(Command::new(program), &dir, &config)
    }
}

impl Drop for Monitoring {
    fn drop(&mut self) {
        self.processes.clear();
        // The operator is no longer there to remove its finalizer.
        self.home.kubectl(&[
            "patch",
            "prometheus/main",
            "--type=merge",
            "-p",
            r#"{"metadata":{"finalizers":null}}"#,
        ]);
    }
}

impl Loaded {
    /// The scrape jobs, one for each PodMonitor.
    pub fn jobs(&self) -> &[Value] {
        self.config["scrape_configs"].as_array().map_or(&[], Vec::as_slice)
    }
}

/// With the selectors that kube-prometheus-stack has by default.
fn prometheus_object() -> Value {
    let of_release = json!({ "matchLabels": { "release": "prometheus" } });
    json!({
        "apiVersion": "monitoring.coreos.com/v1", "kind": "Prometheus", "metadata": { "name": "main" },
        "spec": {
            "replicas": 0, "version": VERSION, "scrapeInterval": "3s", "evaluationInterval": "3s",
            "ruleSelector": of_release, "ruleNamespaceSelector": {},
            "podMonitorSelector": of_release, "podMonitorNamespaceSelector": {},
        },
    })
}

/// The operator's program, or the definition of one of its resources.
fn of_operator(name: &str) -> PathBuf {
    Path::new(&variable("CLUSTER_OPERATOR")).join(name)
}

fn variable(name: &str) -> String {
    env::var(name).expect("tests/cluster/enter sets it")
}
