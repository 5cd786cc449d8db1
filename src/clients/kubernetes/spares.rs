//! Connections to the API server that are opened before they are needed.
//!
//! Each port-forward takes a connection of its own, which costs two round trips. Those can pass while
//! the pods are still being read.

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

/// How long a spare is used. Servers and load balancers close a connection that sends no request.
const FRESH: Duration = Duration::from_secs(3);
/// How many spares there can be. A folder of stacks that do not exist yet uses none of them.
const MOST: usize = 16;

type Https = HttpsConnector<HttpConnector>;
type Connection = <Https as Service<Uri>>::Response;
type Waiting = VecDeque<(Instant, JoinHandle<Result<Connection, BoxError>>)>;

/// A connector that hands out its spares first. Clones share them.
#[derive(Clone)]
pub struct Spares {
    https: Https,
    server: Uri,
    waiting: Arc<Mutex<Waiting>>,
}

impl Spares {
    /// Starts without any.
    pub fn new(https: Https, server: Uri) -> Self {
        Spares { https, server, waiting: Arc::default() }
    }

    /// Begins to open so many more.
    pub fn open(&self, count: usize) {
        let mut waiting = self.fresh();
        for _ in 0..count.min(MOST - waiting.len()) {
            waiting
                .push_back((Instant::now(), tokio::spawn(self.https.clone().oneshot(self.server.clone()))));
        }
    }

    fn fresh(&self) -> MutexGuard<'_, Waiting> {
        let mut waiting = self.waiting.lock().unwrap_or_else(PoisonError::into_inner);
        waiting.retain(|(opened, _)| opened.elapsed() < FRESH);
        waiting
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
        let (spare, https) = (self.fresh().pop_front(), self.https.clone());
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
