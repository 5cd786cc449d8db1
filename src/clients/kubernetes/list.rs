//! Paginated lists. Each page has its own deadline and puts little load on the server.
//! <https://kubernetes.io/docs/reference/using-api/api-concepts/#retrieving-large-results-sets-in-chunks>

use std::collections::BTreeMap;

use http::Method;
use serde_json::Value;

use super::{Error, Reader, content::Content, path, read::to_lookup_unless_fatal, request::Http};
use crate::{
    value::{
        limit,
        object::{Kind, ObjectKey},
        reason::Phase,
    },
    world::observed::Lookup,
};

/// The number of items per page, as in kubectl.
const PAGE_SIZE: usize = 500;

impl Reader {
    /// Finds a running pod with these labels that is not being deleted.
    pub(crate) async fn running_pod(
        &self,
        namespace: &str,
        labels: &BTreeMap<String, String>,
    ) -> Result<Option<ObjectKey>, Error> {
        let running = |pod: Value| {
            let is_running = Phase::of(&pod["status"]) == Phase::Running
                && pod.pointer("/metadata/deletionTimestamp").is_none();
            if !is_running {
                return None;
            }
            Some(ObjectKey::new(Kind::Pod, namespace, pod["metadata"]["name"].as_str()?))
        };
        Ok(self
            .http
            .list_all_pages(&path::pods_with_labels(namespace, labels), Content::None, running)
            .await?
            .pop())
    }
}

impl Http {
    /// Fetches all pages of a list and filter-maps the items through `keep`. Never returns a partial list, and
    /// buffers only one page of JSON at a time.
    pub async fn list_all_pages<T>(
        &self,
        path: &str,
        content: Content<'_>,
        keep: impl Fn(Value) -> Option<T>,
    ) -> Result<Vec<T>, Error> {
        let first_url = format!("{path}{}limit={PAGE_SIZE}", if path.contains('?') { '&' } else { '?' });
        let mut all = Vec::new();
        let mut next_url = first_url.clone();
        for _ in 0..limit::KUBERNETES_LIST.most {
            let mut page = self.ask(Method::GET, &next_url, content).await?.body;
            let items = page.get_mut("items").and_then(Value::as_array_mut).map(std::mem::take);
            all.extend(items.into_iter().flatten().filter_map(&keep));
            let Some(token) = page["metadata"]["continue"].as_str().filter(|token| !token.is_empty()) else {
                return Ok(all);
            };
            next_url = format!("{first_url}&continue={}", path::encoded(token));
        }
        let exceeded = limit::Exceeded(limit::KUBERNETES_LIST);
        Err(Error::Server(format!("cannot read the response for `{path}`: {exceeded}")))
    }

    /// Fetches all items of a list. Errors that are not [fatal](Error::is_fatal) are reported in the `Lookup`.
    pub async fn list_items(&self, path: &str) -> Result<Lookup<Vec<Value>>, Error> {
        to_lookup_unless_fatal(self.list_all_pages(path, Content::None, Some).await.map(Some), |all| all)
    }

    /// Fetches a list that planning can do without. A timeout is not fatal here, because in a large cluster one
    /// list may time out while all other requests succeed.
    pub async fn list_optional<T>(
        &self,
        path: &str,
        what: &str,
        keep: impl Fn(&Value) -> Option<T>,
    ) -> Result<Lookup<Vec<T>>, Error> {
        match self.list_all_pages(path, Content::None, |item| keep(&item)).await {
            Err(Error::Forbidden(_)) => Ok(Lookup::Failed(format!("not allowed to list {what}"))),
            Err(timeout @ Error::Timeout { .. }) => {
                Ok(Lookup::Failed(format!("cannot list {what}: {timeout}")))
            }
            listed => to_lookup_unless_fatal(listed.map(Some), |all| all),
        }
    }

    /// Like [`Http::list_optional`], but reuses the result if this connection shares responses.
    pub async fn list_optional_cached<T: Clone + Send + Sync + 'static>(
        &self,
        path: &str,
        what: &str,
        keep: impl Fn(&Value) -> Option<T>,
    ) -> Result<Lookup<Vec<T>>, Error> {
        self.cached_or_fetch(path, self.list_optional(path, what, keep)).await
    }
}
