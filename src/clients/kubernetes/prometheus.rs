//! Reads the rule and PodMonitor selectors of Prometheus, ThanosRuler and PrometheusAgent objects.

use futures::future::try_join3;
use serde_json::Value;

use super::{Error, Reader, content::Content, parse};
use crate::world::observed::{Lookup, Prometheus, Selection};

impl Reader {
    /// Lists the Prometheus, ThanosRuler and PrometheusAgent objects in all namespaces. The whole lookup fails if
    /// any of these kinds cannot be listed.
    pub(crate) async fn list_prometheus_instances(&self) -> Lookup<Vec<Prometheus>> {
        let list = async |kind: &'static str, resource: &str| {
            let path = format!("/apis/monitoring.coreos.com/{resource}");
            let listed =
                self.http.list_all_pages(&path, Content::None, |body| Some(parse_prometheus(kind, &body)));
            match self.http.cached_or_fetch(&path, listed).await {
                // The ThanosRuler and PrometheusAgent CRDs are optional. If the Prometheus CRD is missing, a
                // different operator reads the rules, and its selectors are unknown.
                Err(Error::NotFound(_)) if kind != "Prometheus" => Ok(Vec::new()),
                listed => listed,
            }
        };
        let all = try_join3(
            list("Prometheus", "v1/prometheuses"),
            list("ThanosRuler", "v1/thanosrulers"),
            list("PrometheusAgent", "v1alpha1/prometheusagents"),
        );
        match all.await {
            Ok((servers, rulers, agents)) => Lookup::Found([servers, rulers, agents].concat()),
            Err(error) => Lookup::Failed(error.to_string()),
        }
    }
}

fn parse_prometheus(kind: &'static str, body: &Value) -> Prometheus {
    let selection = |of: &str| Selection {
        objects: body["spec"][format!("{of}Selector")].clone(),
        namespaces: body["spec"][format!("{of}NamespaceSelector")].clone(),
    };
    Prometheus {
        kind,
        namespace: parse::metadata_field(body, "namespace").to_owned(),
        name: parse::metadata_field(body, "name").to_owned(),
        rules: selection("rule"),
        monitors: selection("podMonitor"),
    }
}
