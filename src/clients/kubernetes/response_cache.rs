//! Caches the responses that stacks in one Kubernetes cluster share: nodes, classes, namespaces and permissions.
//! A second cache holds the Secrets of one observation.

use std::{
    any::Any,
    collections::HashMap,
    sync::{Arc, Mutex, PoisonError},
};

use tokio::sync::OnceCell;

use super::{Reader, request::Http};

/// A cache of one API server's responses, including errors. Clones share the cache.
///
/// Entries never expire, so create a new cache for each pass over the stacks or each observation. The steps of a run
/// must never use a cache.
#[derive(Clone, Default)]
pub struct ResponseCache(Arc<Mutex<HashMap<String, Arc<dyn Any + Send + Sync>>>>);

impl ResponseCache {
    pub(super) async fn get_or_fetch<T: Clone + Send + Sync + 'static>(
        &self,
        key: String,
        request: impl Future<Output = T>,
    ) -> T {
        let cell = {
            let mut cache = self.0.lock().unwrap_or_else(PoisonError::into_inner);
            cache.entry(key).or_insert_with(|| Arc::new(OnceCell::<T>::new())).clone()
        };
        let cell = cell.downcast::<OnceCell<T>>().expect("a question has one type of answer");
        cell.get_or_init(|| request).await.clone()
    }
}

impl Reader {
    /// Returns a reader that fetches each Secret only once, for a single observation of a stack. A user's Secret is
    /// needed for its own facts, for its dry run, and for the comparison with its copy.
    pub(crate) fn with_secret_cache(&self) -> Self {
        let mut reader = self.clone();
        reader.http.secrets = Some(ResponseCache::default());
        reader
    }
}

impl Http {
    /// Returns the cached response for the key. Runs the request on a miss, or if the connection has no cache.
    pub(super) fn cached_or_fetch<T: Clone + Send + Sync + 'static>(
        &self,
        key: impl Into<String>,
        request: impl Future<Output = T>,
    ) -> impl Future<Output = T> {
        // Box the request outside the async block, so that it does not add to the size of every caller's future.
        let key = key.into();
        let request = Box::pin(request);
        async move {
            match &self.response_cache {
                Some(cache) => cache.get_or_fetch(key, request).await,
                None => request.await,
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    #[tokio::test]
    async fn concurrent_and_later_callers_share_one_request() {
        let cache = ResponseCache::default();
        let request_count = Cell::new(0);
        let request = |key: &str| {
            cache.get_or_fetch(key.to_owned(), async {
                tokio::task::yield_now().await;
                request_count.replace(request_count.get() + 1)
            })
        };
        assert_eq!(tokio::join!(request("nodes"), request("nodes")), (0, 0));
        assert_eq!((request("classes").await, request("nodes").await), (1, 0));
    }
}
