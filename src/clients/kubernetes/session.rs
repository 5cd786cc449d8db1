//! Renews the credentials for a connection to the API server.
//!
//! A client certificate is part of the TLS handshake, so new credentials mean new clients. The new clients are
//! built shortly before the old credentials expire, and when the server answers 401. This module does not know
//! where credentials come from.

use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use futures::{
    FutureExt as _,
    future::{BoxFuture, Shared, pending, ready},
};
use http::{Request, Response, StatusCode};
use hyper_util::client::legacy::connect::capture_connection;
use jiff::Timestamp;
use kube::client::Body;
use tokio::sync::Notify;
use tower::BoxError;

use super::{Error, spare_connections::Spares};

/// Credentials are renewed this long before they expire.
const RENEWAL_MARGIN: Duration = Duration::from_secs(60);

/// The clients for one set of credentials.
pub struct Clients {
    requests: kube::Client,
    /// For requests that upgrade their connection.
    upgrades: kube::Client,
    /// Connections opened in advance for `upgrades`. `None` if a proxy is used.
    spares: Option<Spares>,
    renew_at: Option<Timestamp>,
}

impl Clients {
    /// Schedules the renewal for [`RENEWAL_MARGIN`] before `expiry`. If that time has already passed, the credentials are
    /// used until they expire, because logging in again would only return the same cached credentials.
    pub fn new(
        requests: kube::Client,
        upgrades: kube::Client,
        spares: Option<Spares>,
        expiry: Option<Timestamp>,
    ) -> Self {
        let early = |end: Timestamp| end.checked_sub(RENEWAL_MARGIN).ok().filter(|early| now() < *early);
        Clients { requests, upgrades, spares, renew_at: expiry.map(|end| early(end).unwrap_or(end)) }
    }

    fn needs_renewal(&self) -> bool {
        self.renew_at.is_some_and(|time| time <= now())
    }

    async fn send(
        &self,
        mut request: Request<Body>,
        connected: &Notify,
    ) -> Result<Response<Body>, kube::Error> {
        if request.headers().contains_key(http::header::UPGRADE) {
            return self.upgrades.send(request).await;
        }
        let mut connection = capture_connection(&mut request);
        let watch = async {
            if connection.wait_for_connection_metadata().await.is_some() {
                connected.notify_waiters();
            }
            pending().await
        };
        tokio::select! {
            response = self.requests.send(request) => response,
            never = watch => never,
        }
    }
}

/// Why new credentials are needed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Need {
    /// There are no credentials, or they are about to expire.
    Due,
    /// The server rejected the current credentials.
    Rejected,
}

/// The result of one login, shared by all requests that wait for it.
type Login = Shared<BoxFuture<'static, Result<Arc<Clients>, Error>>>;

/// Sends requests with the current credentials.
pub struct Session {
    log_in: Box<dyn Fn(Need) -> BoxFuture<'static, Result<Clients, Error>> + Send + Sync>,
    /// The latest login and its generation, which increases with each login.
    latest: Mutex<(Login, u64)>,
    /// Notified whenever a request obtains a connection.
    pub connected: Notify,
}

impl Session {
    /// Creates a session that uses `first`, and calls `log_in` whenever it needs new credentials.
    pub fn new(
        first: Clients,
        log_in: impl Fn(Need) -> BoxFuture<'static, Result<Clients, Error>> + Send + Sync + 'static,
    ) -> Self {
        let latest = Mutex::new((ready(Ok(Arc::new(first))).boxed().shared(), 0));
        Session { log_in: Box::new(log_in), latest, connected: Notify::new() }
    }

    /// Sends a request, and retries it once with new credentials after a 401. That is safe even for a write,
    /// because the server has not processed it.
    pub async fn send(&self, request: Request<Body>) -> Result<Response<Body>, BoxError> {
        let (head, body) = request.into_parts();
        let body = body.collect_bytes().await?;
        let request = || Request::from_parts(head.clone(), Body::from(body.clone()));
        let (login, generation) = self.current_login();
        let response = login.await?.send(request(), &self.connected).await?;
        if response.status() != StatusCode::UNAUTHORIZED {
            return Ok(response);
        }
        Ok(self.login_after_rejection(generation).await?.send(request(), &self.connected).await?)
    }

    /// Opens `count` connections in advance for upgrade requests. Does nothing while credentials are being renewed.
    pub fn preconnect_for_upgrades(&self, count: usize) {
        if let Some(Ok(clients)) = self.current_login().0.now_or_never()
            && let Some(spares) = &clients.spares
        {
            spares.open(count);
        }
    }

    /// Waits for a login that is under way; `None` if there is none.
    pub async fn wait_for_login(&self) -> Option<Result<(), Error>> {
        let login = self.lock_latest_login().0.clone();
        if login.peek().is_some() { None } else { Some(login.await.map(drop)) }
    }

    fn current_login(&self) -> (Login, u64) {
        let mut latest = self.lock_latest_login();
        let needs_login = match latest.0.clone().now_or_never() {
            Some(Ok(clients)) => clients.needs_renewal(),
            Some(Err(_)) => true,
            // A login is still in progress.
            None => false,
        };
        if needs_login {
            *latest = (self.spawn_login(Need::Due), latest.1 + 1);
        }
        latest.clone()
    }

    /// Returns the login that replaces generation `rejected`. Starts that login if no other request has started it.
    fn login_after_rejection(&self, rejected: u64) -> Login {
        let mut latest = self.lock_latest_login();
        if latest.1 == rejected {
            *latest = (self.spawn_login(Need::Rejected), rejected + 1);
        }
        latest.0.clone()
    }

    /// Spawns a login as a separate task, so that it outlives a request that times out. The user may be typing a
    /// password, or a refresh token may have been used while its replacement is not yet saved.
    fn spawn_login(&self, need: Need) -> Login {
        let task = tokio::spawn((self.log_in)(need));
        let join_error = |error| Error::Plugin(format!("the credentials were not renewed: {error}"));
        task.map(move |result| result.map_err(join_error)?.map(Arc::new)).boxed().shared()
    }

    fn lock_latest_login(&self) -> MutexGuard<'_, (Login, u64)> {
        self.latest.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Returns this machine's current time, for comparison with the expiry of credentials.
#[expect(clippy::disallowed_methods, reason = "a plugin sets the expiry by this machine's clock")]
pub fn now() -> Timestamp {
    Timestamp::now()
}
