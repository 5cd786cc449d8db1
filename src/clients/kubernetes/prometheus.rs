//! The Prometheus objects of the cluster, as far as they choose rules and monitors.

use serde_json::Value;

use super::{Error, Reader, parse};
use crate::world::observed::{Lookup, Prometheus, Selection};

const PROMETHEUSES: &str = "/apis/monitoring.coreos.com/v1/prometheuses";

impl Reader {
    /// Those of all namespaces, if we are allowed to list them.
    pub(crate) async fn prometheuses(&self) -> Result<Lookup<Vec<Prometheus>>, Error> {
        let listed = self.http.optional(PROMETHEUSES, "Prometheus objects", |one| Some(prometheus(one)));
        self.http.once(PROMETHEUSES, listed).await
    }
}

fn prometheus(body: &Value) -> Prometheus {
    let selection = |of: &str| Selection {
        objects: body["spec"][format!("{of}Selector")].clone(),
        namespaces: body["spec"][format!("{of}NamespaceSelector")].clone(),
    };
    Prometheus {
        namespace: parse::metadata(body, "namespace").to_owned(),
        name: parse::metadata(body, "name").to_owned(),
        rules: selection("rule"),
        monitors: selection("podMonitor"),
    }
}
