//! Tests metrics and alerts with a real Prometheus. The tests configure it from the objects that
//! `[monitoring]` creates, as the Prometheus operator would.

use std::{
    collections::BTreeSet,
    fs,
    net::Ipv4Addr,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use etcdctl_stack::{desired::desired, stack::parse_and_check, value::object::Kind};
use serde_json::{Value, json};

use super::file;
use crate::{
    harness::kubernetes::{Place, run, skip_unless_may_break, wait_until},
    objects::monitoring::kinds,
    port,
    process::Process,
};

pub const MONITORING: &str = "[monitoring]\npod_monitor = true\nrules = true\n";

fn program(name: &str) -> Command {
    Command::new(
        Path::new(&std::env::var("CLUSTER_PROMETHEUS").expect("tests/cluster/enter sets it")).join(name),
    )
}

/// JSON is YAML.
fn write(dir: &Path, name: &str, content: &Value) -> PathBuf {
    fs::write(dir.join(name), content.to_string()).expect("a writable folder");
    dir.join(name)
}

pub struct Prometheus {
    _process: Process,
    address: String,
}

impl Prometheus {
    pub fn scraping(place: &Place, monitors: &[&str]) -> Self {
        // Each server needs its own folder. It is deleted along with the test's.
        let dir = &tempfile::tempdir_in(place.file.with_file_name("")).expect("a folder").keep();
        let rules = write(dir, "rules.json", &place.get("prometheusrule", "orders")["spec"]);
        let jobs: Vec<Value> = monitors.iter().map(|name| job(place, name)).collect();
        let every = json!({ "scrape_interval": "1s", "evaluation_interval": "1s" });
        let config = json!({ "global": every, "rule_files": [rules], "scrape_configs": jobs });
        Prometheus::start(program("prometheus"), dir, &config)
    }

    /// Keeps its configuration and its series in this folder.
    pub fn start(mut server: Command, dir: &Path, config: &Value) -> Self {
        let address = port::reserved(Ipv4Addr::LOCALHOST).to_string();
        server.arg("--config.file").arg(write(dir, "prometheus.json", config));
        server.arg("--storage.tsdb.path").arg(dir.join("series")).args(["--web.listen-address", &address]);
        let child = server.stderr(Stdio::null()).spawn().expect("the server starts");
        Prometheus { _process: Process(child), address }
    }

    /// The values of a query; `None` if it fails.
    pub fn values(&self, query: &str) -> Option<Vec<String>> {
        let url = format!("http://{}", self.address);
        let response = run(program("promtool").args(["query", "instant", "-o", "json", &url, query]));
        let all: Vec<Value> = serde_json::from_str(&response.stdout).ok()?;
        all.iter().map(|one| one["value"][1].as_str().map(str::to_owned)).collect()
    }
}

/// The pods and the port that a PodMonitor selects.
fn job(place: &Place, name: &str) -> Value {
    let spec = place.get("podmonitor", name)["spec"].clone();
    let labels = spec["selector"]["matchLabels"].as_object().expect("labels").iter();
    let labels: Vec<String> =
        labels.map(|(key, value)| format!("{key}={}", value.as_str().unwrap_or(""))).collect();
    let pods = place.kubectl(&["get", "pods", "-l", &labels.join(","), "-o", "json"]).expect(0).json();
    let endpoint = &spec["podMetricsEndpoints"][0];
    let target = |pod: &Value| {
        let ports = pod["spec"]["containers"][0]["ports"].as_array()?;
        let port = &ports.iter().find(|port| port["name"] == endpoint["port"])?["containerPort"];
        let labels = json!({ "namespace": place.namespace, "pod": pod["metadata"]["name"] });
        Some(json!({ "targets": [format!("{}:{port}", pod["status"]["podIP"].as_str()?)], "labels": labels }))
    };
    let targets: Vec<Value> = pods["items"].as_array().into_iter().flatten().filter_map(target).collect();
    json!({ "job_name": name, "honor_labels": endpoint["honorLabels"] == true, "static_configs": targets })
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn scraped_guard_metrics_match_status_and_the_dashboard_queries() {
    skip_unless_may_break!("a guard");
    let place = Place::new("orders", &file(MONITORING, "").replace("members = 3", "members = 1"));
    kinds(&place);
    place.apply(&[]);
    place.guard_runs();
    // Its first look may come before the run has ended, and then knows of no drift.
    place.until("the guard has seen the run end", 180, || place.metric("run_unfinished", "") == Some(0.0));
    let prometheus = Prometheus::scraping(&place, &["orders", "orders-guard"]);
    let (served, printed) =
        (place.metrics(), place.tool("status", &["--format", "prometheus"]).expect(0).stdout);
    for text in [&served, &printed] {
        let path = place.write_file("metrics.txt", text);
        run(program("promtool").args(["check", "metrics"]).stdin(fs::File::open(path).expect("it is there")))
            .expect(0);
    }
    let series = |text: &str| -> BTreeSet<String> {
        let of_stack = text.lines().filter(|line| !line.contains("_guard_") && !line.starts_with('#'));
        of_stack.filter_map(|line| Some(line.rsplit_once(' ')?.0.to_owned())).collect()
    };
    let of_file = |one: &String| one.contains("_readable{") || one.contains("_exists{");
    assert_eq!(series(&served), series(&printed).into_iter().filter(|one| !of_file(one)).collect());

    let voters =
        format!("etcdctl_stack_voters_healthy{{namespace=\"{}\",stack=\"orders\"}}", place.namespace);
    wait_until("it is scraped", 60, || prometheus.values(&voters) == Some(vec!["1".to_owned()]));
    wait_until("no alert is pending", 30, || prometheus.values("ALERTS") == Some(Vec::new()));
    let dashboard: Value =
        serde_json::from_str(include_str!("../../../deploy/grafana-dashboard.json")).expect("JSON");
    let panels = dashboard["panels"].as_array().into_iter().flatten();
    let queries = panels.flat_map(|panel| panel["targets"].as_array().into_iter().flatten());
    let of_guard: Vec<&str> =
        queries.filter_map(|one| one["expr"].as_str()).filter(|one| one.contains("etcdctl_stack_")).collect();
    assert_eq!(of_guard.len(), 5);
    for query in of_guard {
        let query =
            query.replace("$namespace", &place.namespace).replace("$stack", "orders").replace("> 0", ">= 0");
        wait_until(&query, 30, || prometheus.values(&query).is_some_and(|values| !values.is_empty()));
    }
}

/// What a healthy stack of three serves for three hours, a sample each minute.
const HEALTHY: [(&str, &str); 31] = [
    ("up{MEMBER}", "1x180"),
    ("etcd_server_has_leader{MEMBER}", "1x180"),
    ("etcd_server_is_learner{MEMBER}", "0x180"),
    ("etcd_server_leader_changes_seen_total{MEMBER}", "1x180"),
    ("etcd_mvcc_db_total_size_in_bytes{MEMBER}", "10x180"),
    ("etcd_server_quota_backend_bytes{MEMBER}", "100x180"),
    ("etcd_disk_wal_fsync_duration_seconds_bucket{MEMBER,le=\"0.004\"}", "0+9x180"),
    ("etcd_disk_wal_fsync_duration_seconds_bucket{MEMBER,le=\"1\"}", "0+9x180"),
    ("etcd_disk_wal_fsync_duration_seconds_bucket{MEMBER,le=\"+Inf\"}", "0+9x180"),
    ("etcd_disk_backend_commit_duration_seconds_bucket{MEMBER,le=\"0.004\"}", "0+9x180"),
    ("etcd_disk_backend_commit_duration_seconds_bucket{MEMBER,le=\"1\"}", "0+9x180"),
    ("etcd_disk_backend_commit_duration_seconds_bucket{MEMBER,le=\"+Inf\"}", "0+9x180"),
    ("etcdctl_stack_guard_info{STACK}", "1x180"),
    ("etcdctl_stack_guard_active{STACK,reason=\"paused\"}", "0x180"),
    ("etcdctl_stack_guard_repair_needed{STACK,repair=\"space\"}", "0x180"),
    ("etcdctl_stack_certificate_expiry_timestamp_seconds{STACK,secret=\"orders-peer\"}", "2700000x180"),
    ("go_memstats_heap_alloc_bytes{MEMBER}", "1000000x180"),
    (
        "kubelet_volume_stats_capacity_bytes{namespace=\"shop\",persistentvolumeclaim=\"data-orders-0\"}",
        "100x180",
    ),
    (AVAILABLE, "50x180"),
    ("kube_cronjob_status_last_successful_time{JOB}", "70x180"),
    ("kube_cronjob_next_schedule_time{JOB}", "86400x180"),
    ("kube_cronjob_spec_suspend{JOB}", "0x180"),
    ("kube_cronjob_info{JOB}", "1x180"),
    ("etcdctl_stack_changes_stored_timestamp_seconds{STACK}", "0+60x180"),
    ("etcdctl_stack_application_secret_current{STACK,secret=\"Secret/db/etcd\"}", "1x180"),
    (
        "certmanager_certificate_renewal_timestamp_seconds{exported_namespace=\"shop\",name=\"peers\"}",
        "86400x180",
    ),
    ("kube_cronjob_status_last_schedule_time{JOB}", "60x180"),
    ("kube_statefulset_replicas{namespace=\"shop\",statefulset=\"orders\"}", "3x180"),
    (STARTED, "1x100 2x80"),
    (NO_SPACE, "1x116 0x64"),
    (CORRUPT, "0x180"),
];

const STARTED: &str = "process_start_time_seconds{MEMBER}";
const NO_SPACE: &str = "etcdctl_stack_alarm{STACK,name=\"NOSPACE\"}";
const CORRUPT: &str = "etcdctl_stack_alarm{STACK,name=\"CORRUPT\"}";

const AVAILABLE: &str =
    "kubelet_volume_stats_available_bytes{namespace=\"shop\",persistentvolumeclaim=\"data-orders-0\"}";

/// Each alert, and the one series that makes it fire.
const SICK: [(&str, &str, &str); 26] = [
    ("EtcdNoSpace", NO_SPACE, "1x180"),
    ("EtcdNoSpace", NO_SPACE, "1x117 stale"),
    ("EtcdCorrupt", CORRUPT, "1x180"),
    ("EtcdMemberRestarting", STARTED, "0+60x180"),
    ("EtcdBackupFailing", HEALTHY[19].0, "50x180"),
    ("EtcdBackupFailing", HEALTHY[19].0, "_x180"),
    ("EtcdBackupStopped", HEALTHY[20].0, "60x180"),
    ("EtcdBackupStopped", HEALTHY[21].0, "1x180"),
    ("EtcdBackupStopped", HEALTHY[22].0, "1x10"),
    ("EtcdContinuousBackupBehind", HEALTHY[23].0, "60x180"),
    ("EtcdSecretStale", HEALTHY[24].0, "0x180"),
    ("EtcdCertificateNotRenewed", HEALTHY[25].0, "60x180"),
    ("EtcdNoQuorum", HEALTHY[1].0, "0x180"),
    ("EtcdMemberMissing", HEALTHY[0].0, "0x180"),
    ("EtcdLearnerLeft", HEALTHY[2].0, "1x180"),
    ("EtcdManyLeaderChanges", HEALTHY[3].0, "0+1x180"),
    ("EtcdDatabaseNearlyFull", HEALTHY[4].0, "90x180"),
    ("EtcdSlowLog", HEALTHY[6].0, "0x180"),
    ("EtcdSlowCommits", HEALTHY[9].0, "0x180"),
    ("EtcdGuardMissing", HEALTHY[12].0, "1x10"),
    ("EtcdGuardInactive", "etcdctl_stack_guard_active{STACK,reason=\"mandate\"}", "0x180"),
    ("EtcdRepairOverdue", HEALTHY[14].0, "1x180"),
    ("EtcdGuardBreakerOpen", "etcdctl_stack_guard_breaker_open{STACK,repair=\"space\"}", "1x180"),
    ("EtcdCertificateExpiring", HEALTHY[15].0, "2500000x180"),
    ("EtcdMemoryNearlyFull", "go_memstats_heap_alloc_bytes{MEMBER}", "15000000000x180"),
    ("EtcdVolumeNearlyFull", AVAILABLE, "10x180"),
];

/// A rule test in which only this alert fires, or none.
fn rule_test(sick: Option<(&str, &str, &str)>) -> Value {
    let mut all = std::collections::BTreeMap::new();
    for (series, values) in HEALTHY.into_iter().chain(sick.map(|(_, series, values)| (series, values))) {
        for ordinal in 0..3 {
            let member = format!("namespace=\"shop\",pod=\"orders-{ordinal}\"");
            all.insert(
                series
                    .replace("MEMBER", &member)
                    .replace("JOB", "namespace=\"shop\",cronjob=\"orders-backup\"")
                    .replace("STACK", "namespace=\"shop\",stack=\"orders\""),
                values,
            );
        }
    }
    let input: Vec<Value> =
        all.iter().map(|(series, values)| json!({ "series": series, "values": values })).collect();
    let fires = sick.map(|(alert, ..)| json!({ "labels": format!("{{alertname=\"{alert}\"}}"), "value": 1 }));
    let firing = "group by (alertname) (ALERTS{alertstate=\"firing\"})";
    let test = json!({ "expr": firing, "eval_time": "2h", "exp_samples": Vec::from_iter(fires) });
    json!({ "interval": "1m", "input_series": input, "promql_expr_test": [test] })
}

#[test]
#[ignore = "needs promtool: make test-all"]
fn each_alert_fires_only_for_its_own_cause_in_promtool() {
    skip_unless_may_break!("promtool");
    let rest = "[backup]\nbucket = 's3://b'\nimage = 'i'\nschedule = '@daily'\ncontinuous = '1h'\n\
                [tls]\nusers = [{ name = 'a', namespace = 'db' }]\nexisting.peer_secret = 'peers'\n";
    let rules = rules_of(&file(&format!("{MONITORING}{rest}"), ""));
    let alerts = rules["groups"][0]["rules"].as_array().into_iter().flatten();
    let alerts: BTreeSet<&str> = alerts.filter_map(|alert| alert["alert"].as_str()).collect();
    assert_eq!(alerts, SICK.iter().map(|(alert, ..)| *alert).collect());
    assert_eq!(
        alerts,
        include_str!("../../../docs/alerts.md").lines().filter_map(|line| line.strip_prefix("## ")).collect()
    );
    passes(&rules.to_string(), [None].into_iter().chain(SICK.map(Some)).map(rule_test).collect());
    for (date, sick) in
        [("2700000", None), ("2500000", Some(("EtcdCertificateExpiring", HEALTHY[0].0, HEALTHY[0].1)))]
    {
        passes(&rules_of(MONITORING).to_string().replace("+Inf", date), vec![rule_test(sick)]);
    }
}

fn rules_of(sections: &str) -> Value {
    let text = format!("[stack]\nname = \"orders\"\nnamespace = \"shop\"\n{sections}");
    let wanted = desired(&parse_and_check("stack.toml", &text).expect("a good file").stack);
    wanted.monitoring.into_iter().find(|object| object.key.kind == Kind::PrometheusRule).expect("rules").body
        ["spec"]
        .take()
}

fn passes(rules: &str, tests: Vec<Value>) {
    let dir = tempfile::tempdir().expect("a folder");
    let rules = write(dir.path(), "rules.json", &serde_json::from_str(rules).expect("JSON"));
    run(program("promtool").args(["check", "rules"]).arg(&rules)).expect(0);
    let tests = write(dir.path(), "tests.json", &json!({ "rule_files": [rules], "tests": tests }));
    run(program("promtool").args(["test", "rules"]).arg(tests)).expect(0);
}
