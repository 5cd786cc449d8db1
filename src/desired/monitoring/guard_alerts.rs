//! Alerts based on the guard's metrics.

use serde_json::Value;

use super::{RULES_POINTER, alert};
use crate::{desired::Names, stack::Stack, value::object::Object};

/// The starts of the names of the metrics that these alerts use, and that only the guard exports. The alerts for etcd's
/// alarms also use a metric of the guard, but they work without it.
const METRIC_PREFIXES: [&str; 3] =
    ["etcdctl_stack_guard_", "etcdctl_stack_certificate_", "etcdctl_stack_application_secret_"];

/// Returns a PrometheusRule without the alerts that need a guard, or `None` if it has no such alert.
pub fn without_guard_alerts(rules: &Object) -> Option<Object> {
    let needs_guard = |rule: &Value| {
        let expression = rule["expr"].as_str().unwrap_or_default();
        METRIC_PREFIXES.iter().any(|prefix| expression.contains(prefix))
    };
    let mut kept = rules.clone();
    kept.body.pointer_mut(RULES_POINTER)?.as_array_mut()?.retain(|rule| !needs_guard(rule));
    (kept != *rules).then_some(kept)
}

pub fn alerts(stack: &Stack, names: &Names) -> Vec<Value> {
    if stack.guard.is_none() || stack.hibernate {
        return Vec::new();
    }
    let selector = format!("namespace=\"{}\",stack=\"{}\"", names.namespace, names.stack);
    let metric = |name: &str| format!("etcdctl_stack_{name}{{{selector}}}");
    let warning = |name, duration, expression, summary: &str| {
        alert(stack, name, "warning", duration, expression, summary)
    };
    let days = super::expiry::warning_days(stack);
    let expiry = metric("certificate_expiry_timestamp_seconds");
    let stale_secret = stack.tls.users.iter().any(|user| user.mounted.is_some()).then(|| {
        warning(
            "EtcdSecretStale",
            "15m",
            format!("min by (secret) ({}) == 0", metric("application_secret_current")),
            "{{ $labels.secret }} is out of date or the guard cannot access it, so its certificate will expire",
        )
    });
    let always = [
        warning(
            "EtcdGuardMissing",
            "15m",
            format!("absent({})", metric("guard_info")),
            "the guard is not reporting metrics, so automatic repairs may have stopped",
        ),
        warning(
            "EtcdGuardInactive",
            "15m",
            // A user who pauses the guard or runs `apply` expects the guard to be inactive.
            format!(
                "max by (reason) (etcdctl_stack_guard_active{{{selector},reason!~\"paused|run_in_progress\"}}) == 0"
            ),
            "the guard is not making repairs ({{ $labels.reason }}); see the StatefulSet's Events for the cause",
        ),
        warning(
            "EtcdRepairOverdue",
            "15m",
            format!("max by (repair) ({}) == 1", metric("guard_repair_needed")),
            "the {{ $labels.repair }} repair is overdue; see the StatefulSet's Events for the cause",
        ),
        warning(
            "EtcdGuardBreakerOpen",
            "1m",
            format!("max by (repair) ({}) == 1", metric("guard_breaker_open")),
            "the guard's circuit breaker has stopped {{ $labels.repair }} repairs",
        ),
        warning(
            "EtcdCertificateExpiring",
            "1h",
            format!("min by (secret) ({expiry}) - time() < {days} * 86400"),
            &format!("the certificate in {{{{ $labels.secret }}}} expires within {days} days"),
        ),
    ];
    always.into_iter().chain(stale_secret).collect()
}
