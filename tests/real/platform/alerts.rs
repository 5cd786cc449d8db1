//! Checks that the alerts of the production stack file are loaded and fire in an existing monitoring setup.

use std::fs;

use super::operator::{Monitoring, install_kinds, remove_kinds};
use crate::{
    guard::prometheus::Prometheus,
    harness::{
        cleaning::Finally,
        kubernetes::{Place, says, skip_unless_may_break, wait_until},
        production::{edited, filled_in},
        s3::{self, KEYS, SECRET, store_keys},
    },
};

/// The targets that etcd's mixin takes for members.
const OF_THE_MIXIN: &str = r#"up{job=~".*etcd.*"}"#;

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_prometheus_operator_loads_the_alerts_and_a_failing_backup_fires_one() {
    skip_unless_may_break!("the Prometheus operator");
    let _kinds = Finally(remove_kinds);
    install_kinds();
    let (mut place, mut bucket) = (Place::new("orders", ""), s3::server());
    place.namespace.push_str("-etcd");
    place.variables.extend(KEYS.map(|(name, value)| (name, value.to_owned())));
    place.create_namespace();
    store_keys(&place, SECRET);
    let file = edited(&filled_in(&place, &bucket), "cpu = \"500m\"", "cpu = \"50m\"");
    let file = edited(&file, "\"0 */6 * * *\"", "\"* * * * *\"\ncontinuous = \"1h\"");
    let apply = |file: &str| {
        fs::write(&place.file, file).expect("a writable file");
        place.apply(&[])
    };

    let without_key = edited(&file, "\nseparate_job_labels =", "\n#");
    apply(&edited(&without_key, "\nlabels =", "\n#"));
    // The operator starts after the objects exist, so its first configuration has already passed them over.
    let monitoring = Monitoring::watching(&place);
    let loaded = monitoring.loaded("the operator writes a configuration", |_| true);
    assert_eq!((loaded.jobs().len(), loaded.rules.len()), (0, 0));
    let status = place.tool("status", &[]).expect(0);
    says(&status, &[r#"`labels = { "release" = "prometheus" }`"#]);

    apply(&without_key);
    let loaded = monitoring.loaded("the label is enough", |it| (it.jobs().len(), it.rules.len()) == (3, 1));
    assert!(!place.tool("status", &[]).expect(0).stdout.contains("no Prometheus"));
    let prometheus = monitoring.prometheus(loaded);
    has(&prometheus, &format!("{OF_THE_MIXIN} == 1"), 5);

    says(&apply(&file), &["No restart"]);
    place.tool("plan", &["--verify", "--detailed-exitcode"]).expect(0);
    let loaded = monitoring.loaded("the jobs are renamed", |it| {
        let jobs = serde_json::json!(it.jobs()).to_string();
        jobs.contains("\"stack-guard\"") && jobs.contains("\"stack-streamer\"")
    });
    drop(prometheus);
    let prometheus = monitoring.prometheus(loaded);
    has(&prometheus, r#"up{job=~"stack-guard|stack-streamer"} == 1"#, 2);
    has(&prometheus, r#"up{job=~".*etcd.*",pod=~"orders-[0-9]"} == 1"#, 3);
    has(&prometheus, OF_THE_MIXIN, 3);

    has(&prometheus, "kube_cronjob_status_last_successful_time", 1);
    has(&prometheus, r#"{__name__=~"kube_.+_created"}"#, 0);
    // These are the alerts that a missing series raises. Those about disks depend on the machine.
    has(&prometheus, r#"ALERTS{alertname=~"Etcd(NoQuorum|MemberMissing|GuardMissing|.*Backup.*)"}"#, 0);

    bucket.restart_with("another-secret");
    wait_until("a backup is refused", 300, || refusals(&place).contains("SignatureDoesNotMatch"));
    has(&prometheus, r#"ALERTS{alertname="EtcdBackupFailing",alertstate="firing",stack="orders"}"#, 1);

    place.kubectl(&["delete", "cronjob", "orders-backup"]).expect(0);
    // While the CronJob has series, it could also be overdue.
    has(&prometheus, r#"{__name__=~"kube_cronjob_.+",cronjob="orders-backup"}"#, 0);
    let is_gone = r#"ALERTS{alertname="EtcdBackupStopped",alertstate="firing"} unless on() ALERTS{alertname="EtcdBackupFailing"}"#;
    has(&prometheus, is_gone, 1);
}

/// Waits until a query has so many series.
#[track_caller]
fn has(prometheus: &Prometheus, query: &str, series: usize) {
    wait_until(&format!("{series} series of {query}"), 240, || {
        prometheus.values(query).is_some_and(|values| values.len() == series)
    });
}

/// The end of the logs of the CronJob's pods.
fn refusals(place: &Place) -> String {
    place
        .kubectl(&["logs", "--selector", "batch.kubernetes.io/job-name", "--tail=20", "--ignore-errors"])
        .stdout
}
