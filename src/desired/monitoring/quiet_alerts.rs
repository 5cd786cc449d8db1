//! Alerts for failed backups and certificate renewals, which clients do not notice. They use metrics from
//! kube-state-metrics and cert-manager, so they work without a guard.

use serde_json::Value;

use super::alert;
use crate::{desired::Names, stack::Stack};

pub fn alerts(stack: &Stack, names: &Names) -> Vec<Value> {
    let is_scheduled =
        stack.backup.as_ref().is_some_and(|backup| backup.schedule.is_some()) && !stack.hibernate;
    let mut rules = Vec::new();
    if is_scheduled {
        rules.extend(backup_alerts(stack, names));
    }
    rules.extend(cert_manager_alert(stack, names));
    rules
}

fn backup_alerts(stack: &Stack, names: &Names) -> [Value; 2] {
    let namespace = &names.namespace;
    let job = |series: &str| {
        format!("max(kube_cronjob_{series}{{namespace=\"{namespace}\",cronjob=\"{}\"}})", names.backup().name)
    };
    let failing = format!(
        "{} > ({} or vector(0))",
        job("status_last_schedule_time"),
        job("status_last_successful_time")
    );
    // The StatefulSet's series proves that kube-state-metrics is running. We avoid `kube_*_created`, which
    // OpenShift drops.
    let is_gone = format!(
        "max(kube_statefulset_replicas{{namespace=\"{namespace}\",statefulset=\"{}\"}}) unless {}",
        names.stack,
        job("info")
    );
    let stopped =
        format!("{} < time() or {} == 1 or ({is_gone})", job("next_schedule_time"), job("spec_suspend"));
    [
        alert(
            stack,
            "EtcdBackupFailing",
            "warning",
            "1h",
            failing,
            "the last scheduled backup has not succeeded",
        ),
        alert(
            stack,
            "EtcdBackupStopped",
            "warning",
            "1h",
            stopped,
            "the backup CronJob is overdue, suspended or deleted",
        ),
    ]
}

/// Alerts if cert-manager is late in renewing a certificate. The query also matches `exported_namespace`, because
/// Prometheus renames the `namespace` label unless `honorLabels` is set.
fn cert_manager_alert(stack: &Stack, names: &Names) -> Option<Value> {
    let secrets = names
        .provided()
        .values()
        .map(|provided| provided.secret.clone())
        .reduce(|pattern, secret| format!("{pattern}|{secret}"))?;
    let due = ["namespace", "exported_namespace"].map(|label| {
        format!(
            "certmanager_certificate_renewal_timestamp_seconds{{{label}=\"{}\",name=~\"{secrets}\"}}",
            names.namespace
        )
    });
    let overdue = format!("max by (name) ({}) < time()", due.join(" or "));
    Some(alert(
        stack,
        "EtcdCertificateNotRenewed",
        "warning",
        "1h",
        overdue,
        "cert-manager has not renewed certificate {{ $labels.name }} on time",
    ))
}
