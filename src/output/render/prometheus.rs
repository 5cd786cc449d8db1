//! Renders metrics in the Prometheus text format. <https://prometheus.io/docs/instrumenting/exposition_formats/>

use std::{collections::BTreeSet, fmt::Write as _};

use super::style::plain;
use crate::report::metrics::{Metric, Sample};

/// Renders the samples of any number of stacks, grouped by metric. Drops duplicate series, which the format
/// forbids.
pub fn prometheus(samples: &[Sample]) -> String {
    let mut text = String::new();
    for metric @ Metric { name, help, .. } in Metric::ALL {
        let mut seen = BTreeSet::new();
        let series = samples.iter().filter(|sample| sample.metric == *metric);
        let mut series = series.filter(|sample| seen.insert(sample.labels.clone())).peekable();
        if series.peek().is_some() {
            let kind = if name.ends_with("_total") { "counter" } else { "gauge" };
            let _infallible = writeln!(text, "# HELP {name} {help}\n# TYPE {name} {kind}");
        }
        for Sample { labels, value, .. } in series {
            let labels: Vec<String> = labels
                .iter()
                .map(|(label, value)| format!("{label}=\"{}\"", escape_label_value(value)))
                .collect();
            let _infallible = writeln!(text, "{name}{{{}}} {value}", labels.join(","));
        }
    }
    text
}

/// Escapes a label value. Context and file names can contain any character, but the format has no escape for
/// control characters other than the line break.
fn escape_label_value(value: &str) -> String {
    let escape = |line| plain(line).replace('\\', "\\\\").replace('"', "\\\"");
    Vec::from_iter(value.split('\n').map(escape)).join("\\n")
}
