//! Waits until a stack's pods, StatefulSet or journal change. The watch events are neither parsed nor cached: they
//! only tell the caller when to read the stack again.
//! <https://kubernetes.io/docs/reference/using-api/api-concepts/#efficient-detection-of-changes>

use std::time::Duration;

use futures::future::{pending, select_all, try_join_all};
use http::Method;

use super::{Error, Reader, content::Content, path, read::pods_of};
use crate::{desired::Names, value::object::ObjectKey};

/// How long the server keeps a watch open. It is longer than any caller waits.
const SECONDS: u32 = 3600;

/// The minimum wait after starting a watch that closes without an event. This avoids flooding a server that closes
/// every watch immediately.
const REST: Duration = Duration::from_secs(30);

/// The watch URLs that report every change to a stack after a point in time.
#[derive(Debug, Default)]
pub struct Since(Vec<String>);

impl Reader {
    /// Captures the current resource versions as the starting point for [`Reader::changed`].
    pub(crate) async fn since_now(&self, names: &Names) -> Result<Since, Error> {
        let named = |key: ObjectKey| {
            let all = path::collection(key.kind, key.namespace.as_deref());
            format!("{all}?fieldSelector=metadata.name%3D{}", key.name)
        };
        let watch = async |list: String| {
            let answer = self.http.ask(Method::GET, &format!("{list}&limit=1"), Content::Metadata).await?;
            let version = answer.body["metadata"]["resourceVersion"].as_str().unwrap_or_default();
            Ok(format!("{list}&watch=true&resourceVersion={version}&timeoutSeconds={SECONDS}"))
        };
        let lists = [pods_of(names), named(names.stateful_set()), named(names.journal())];
        try_join_all(lists.map(watch)).await.map(Since)
    }

    /// Waits until something may have changed. Never returns for `Since::default()`.
    pub(crate) async fn changed(&self, Since(watches): &Since) {
        let one = async |url: &String| {
            let rested = tokio::time::sleep(REST);
            if !self.http.sends_anything(url).await {
                rested.await;
            }
        };
        match watches.is_empty() {
            true => pending().await,
            false => select_all(watches.iter().map(|url| Box::pin(one(url)))).await.0,
        }
    }
}
