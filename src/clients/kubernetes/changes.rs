//! Waits until a stack's pods, StatefulSet or journal change. The watch events are neither parsed nor cached: they
//! only tell the caller when to read the stack again.
//! <https://kubernetes.io/docs/reference/using-api/api-concepts/#efficient-detection-of-changes>

use std::time::Duration;

use futures::future::{pending, select_all, try_join_all};
use http::Method;

use super::{Error, Reader, content::Content, path, read::pod_list_path};
use crate::{desired::Names, value::object::ObjectKey};

/// How long the server keeps a watch open. It is longer than any caller waits.
const WATCH_TIMEOUT_SECONDS: u32 = 3600;

/// If a watch closes without an event, we wait until this long after it started. This avoids flooding a server that
/// closes every watch immediately.
const MIN_WATCH_INTERVAL: Duration = Duration::from_secs(30);

/// The watch URLs that report every change to a stack after a point in time.
#[derive(Debug, Default)]
pub struct Since(Vec<String>);

impl Reader {
    /// Captures the current resource versions as the starting point for [`Reader::wait_for_change`].
    pub(crate) async fn capture_watch_start(&self, names: &Names) -> Result<Since, Error> {
        let list_url = |key: ObjectKey| {
            path::with_name(&path::collection(key.kind, key.namespace.as_deref()), &key.name)
        };
        let watch = async |list: String| {
            let response = self.http.ask(Method::GET, &format!("{list}&limit=1"), Content::Metadata).await?;
            let version = response.body["metadata"]["resourceVersion"].as_str().unwrap_or_default();
            Ok(format!("{list}&watch=true&resourceVersion={version}&timeoutSeconds={WATCH_TIMEOUT_SECONDS}"))
        };
        let lists = [pod_list_path(names), list_url(names.stateful_set()), list_url(names.journal())];
        try_join_all(lists.map(watch)).await.map(Since)
    }

    /// Waits until something may have changed. Never returns for `Since::default()`.
    pub(crate) async fn wait_for_change(&self, Since(watches): &Since) {
        let wait_for_event = async |url: &String| {
            let min_interval = tokio::time::sleep(MIN_WATCH_INTERVAL);
            if !self.http.wait_for_first_bytes(url).await {
                min_interval.await;
            }
        };
        if watches.is_empty() {
            return pending().await;
        }
        select_all(watches.iter().map(|url| Box::pin(wait_for_event(url)))).await.0
    }
}
