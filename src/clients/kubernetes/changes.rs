//! Waits until a stack's pods, its StatefulSet or its journal change. What has changed is not read, and
//! nothing is cached: this only says when to look again.
//! <https://kubernetes.io/docs/reference/using-api/api-concepts/#efficient-detection-of-changes>

use std::time::Duration;

use futures::future::{pending, select_all, try_join_all};
use http::Method;

use super::{Error, Reader, content::Content, path, read::pods_of};
use crate::{desired::Names, value::object::ObjectKey};

/// How long the server keeps a watch open. It is longer than any caller waits.
const SECONDS: u32 = 3600;

/// The least time between two watches of the same thing, so that a server that ends each one at once is
/// not flooded.
const REST: Duration = Duration::from_secs(30);

/// The state of a stack at one moment, as the URLs that report every later change.
#[derive(Debug, Default)]
pub struct Since(Vec<String>);

impl Reader {
    /// Notes the state that [`Reader::changed`] compares with.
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

    /// Returns once something has changed, or may have. Without a state to compare with, it never does.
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
