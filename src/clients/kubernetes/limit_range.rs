//! Reads a namespace's LimitRanges, and adjusts short-lived pods to satisfy them.

use serde_json::Value;

use super::{Error, Reader, path, request::Http};
use crate::{
    desired::limit_range,
    value::object::{Kind, Object},
    world::observed::Lookup,
};

impl Reader {
    /// Lists the `spec.limits` entries of all LimitRanges in a namespace. The permission for this is optional.
    pub(crate) async fn limit_ranges(&self, namespace: &str) -> Result<Lookup<Vec<Value>>, Error> {
        self.http.limit_ranges(namespace).await
    }
}

impl Http {
    async fn limit_ranges(&self, namespace: &str) -> Result<Lookup<Vec<Value>>, Error> {
        let path = path::in_namespace("/api/v1", namespace, "limitranges");
        let limits = |range: &Value| range["spec"]["limits"].as_array().cloned();
        Ok(self.list_optional_cached(&path, "LimitRanges", limits).await?.map(|ranges| ranges.concat()))
    }

    /// If a LimitRange rejected a short-lived pod because its resource requests are too low, returns an adjusted
    /// pod to retry with. `None` for any other object or error, and if the LimitRanges cannot be listed.
    pub(super) async fn fit_rejected_pod_to_limit_ranges(
        &self,
        pod: &Object,
        refusal: &Error,
    ) -> Option<Value> {
        let is_short_lived = pod.key.kind == Kind::Pod && pod.body["spec"]["restartPolicy"] == "Never";
        if !is_short_lived || !limit_range::is_fixable_rejection(&refusal.to_string()) {
            return None;
        }
        let ranges = self.limit_ranges(pod.key.namespace.as_deref()?).await.ok()?;
        let mut body = pod.body.clone();
        limit_range::fit_to_limit_ranges(&mut body["spec"], ranges.found()?).then_some(body)
    }
}
