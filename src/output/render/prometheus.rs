//! Metrics as text. <https://prometheus.io/docs/instrumenting/exposition_formats/>

use std::fmt::Write as _;

use crate::report::metrics::{Metric, Sample};

/// The samples of any number of stacks, grouped by metric.
pub fn prometheus(samples: &[Sample]) -> String {
    let mut text = String::new();
    for metric @ Metric { name, help, .. } in Metric::ALL {
        let mut of_it = samples.iter().filter(|sample| sample.metric == *metric).peekable();
        if of_it.peek().is_some() {
            let kind = if name.ends_with("_total") { "counter" } else { "gauge" };
            let _infallible = writeln!(text, "# HELP {name} {help}\n# TYPE {name} {kind}");
        }
        for Sample { labels, value, .. } in of_it {
            // Values are names of Kubernetes objects or of this tool, which need no escaping.
            let labels: Vec<String> =
                labels.iter().map(|(label, value)| format!("{label}={value:?}")).collect();
            let _infallible = writeln!(text, "{name}{{{}}} {value}", labels.join(","));
        }
    }
    text
}
