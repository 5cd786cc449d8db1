//! Connections to the API server that are opened before they are needed.
//!
//! Each port-forward needs its own connection, which takes two round trips to open. Opening it early overlaps those
//! round trips with reading the pods.

use std::{
    collections::VecDeque,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    task::{Context, Poll},
    time::{Duration, Instant},
};

use futures::{FutureExt as _, future::BoxFuture};
use http::Uri;
use hyper_rustls::HttpsConnector;
use hyper_util::client::legacy::connect::HttpConnector;
use tokio::task::JoinHandle;
use tower::{BoxError, Service, ServiceExt as _};

/// How long a spare connection stays usable. Servers and load balancers close idle connections.
const MAX_AGE: Duration = Duration::from_secs(3);
/// The maximum number of spare connections. All of them might go unused, for example when none of the stacks in a
/// directory exists yet.
const MAX_SPARES: usize = 16;

type Https = HttpsConnector<HttpConnector>;
type Connection = <Https as Service<Uri>>::Response;
type Pool = VecDeque<(Instant, JoinHandle<Result<Connection, BoxError>>)>;

/// A connector that uses spare connections before it opens new ones. Clones share the same pool.
#[derive(Clone)]
pub struct Spares {
    https: Https,
    server: Uri,
    pool: Arc<Mutex<Pool>>,
}

impl Spares {
    /// Creates an empty pool.
    pub fn new(https: Https, server: Uri) -> Self {
        Spares { https, server, pool: Arc::default() }
    }

    /// Starts opening up to `count` more connections in the background.
    pub fn open(&self, count: usize) {
        let mut pool = self.lock_and_prune();
        for _ in 0..count.min(MAX_SPARES - pool.len()) {
            pool.push_back((Instant::now(), tokio::spawn(self.https.clone().oneshot(self.server.clone()))));
        }
    }

    fn lock_and_prune(&self) -> MutexGuard<'_, Pool> {
        let mut pool = self.pool.lock().unwrap_or_else(PoisonError::into_inner);
        pool.retain(|(opened, _)| opened.elapsed() < MAX_AGE);
        pool
    }
}

impl Service<Uri> for Spares {
    type Response = Connection;
    type Error = BoxError;
    type Future = BoxFuture<'static, Result<Connection, BoxError>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), BoxError>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, server: Uri) -> Self::Future {
        let spare = self.lock_and_prune().pop_front();
        let https = self.https.clone();
        async move {
            if let Some((_, opening)) = spare
                && let Ok(Ok(connection)) = opening.await
            {
                return Ok(connection);
            }
            https.oneshot(server).await
        }
        .boxed()
    }
}
