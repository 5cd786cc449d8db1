//! Validates `[monitoring]`.

use crate::stack::{Monitoring, file::MonitoringSection, finding::Finder, places::join_key_path, syntax};

pub(super) fn check_monitoring_section(section: MonitoringSection, f: &mut Finder) -> Monitoring {
    let MonitoringSection { pod_monitor, rules, labels, separate_job_labels, alert_labels, runbook_url } =
        section;
    let labels = labels.unwrap_or_default();
    let alert_labels = alert_labels.unwrap_or_default();
    super::check_labels(f, "monitoring.labels", &labels, syntax::validate_label_value);
    for name in alert_labels.keys() {
        super::check_syntax(
            f,
            &join_key_path("monitoring.alert_labels", name),
            name,
            "a valid Prometheus label",
            |name| {
                let is_plain = name.starts_with(|c: char| c.is_ascii_alphabetic())
                    && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
                syntax::require(
                    is_plain,
                    "its name must start with a letter and contain only letters, digits or `_`",
                )
            },
        );
    }
    if rules == Some(true) && pod_monitor.is_none() {
        f.warning(
            "stack::nothing_scrapes",
            "monitoring.rules",
            "alert rules are enabled, but no PodMonitor is configured to scrape the members",
        )
        .label("`EtcdNoQuorum` would fire all the time")
        .help("set `pod_monitor = true`, or `false` if something else scrapes the members");
    }
    Monitoring {
        pod_monitor: pod_monitor.unwrap_or(false),
        rules: rules.unwrap_or(false),
        labels,
        separate_job_labels: separate_job_labels.unwrap_or(false),
        alert_labels,
        runbook_url,
    }
}
