//! The client for the Kubernetes API server.
//!
//! A [`Reader`] only sends reads and dry runs, and planning never gets a [`Writer`]. Callers see a Secret's key
//! names and facts about its contents. Private keys are only returned as `Credentials`, to connect to a member or
//! sign a certificate.
//!
//! Only this module uses `kube` and `k8s-openapi`. `kube` handles kubeconfigs, authentication and port-forwards.
//! Requests and responses are plain JSON, because a typed read would drop the fields that a newer server has.

mod adopt;
mod backup_job;
mod binding;
mod budgets;
mod changes;
mod client_record;
mod clock;
mod connect;
mod content;
mod credentials;
mod deleted_pods;
mod disk_waits;
mod dry_run;
mod error;
mod event;
mod evidence;
mod exec;
mod git_ops;
mod helm;
mod journal;
mod lease;
mod limit_range;
mod list;
mod member;
mod neighbours;
mod network;
mod parse;
mod parse_expansion;
mod path;
mod pause;
mod permissions;
mod plugin;
mod port_forward;
mod previous_owner;
mod probe;
mod prometheus;
mod quota;
mod quoted;
mod read;
mod redact;
mod refusal;
mod release;
mod remove;
mod request;
mod response_cache;
mod restore_template;
mod secret;
mod session;
mod spare_connections;
mod started;
mod storage_classes;
mod their_cluster;
mod user_name;
mod volumes;
mod webhook;
mod write;

pub(crate) use binding::BindingOutcome;
pub(crate) use changes::Since;
pub use clock::Clock;
pub use connect::Connect;
pub(crate) use connect::runs_in_pod;
pub use error::Error;
pub use journal::Version;
pub use lease::{Held, Lock};
pub(crate) use probe::{Printed, ProbeFailure};
pub use response_cache::ResponseCache;
pub use their_cluster::TheirCluster;
pub use write::{Claimed, Expect};

use jiff::Timestamp;
use request::Http;

/// A connection to one API server.
#[derive(Clone)]
pub struct Cluster {
    http: Http,
    context: String,
}

/// A read-only client. Cheap to clone.
#[derive(Clone)]
pub struct Reader {
    http: Http,
    context: String,
    has_direct_pod_access: bool,
}

/// A client that can modify objects.
#[derive(Clone)]
pub struct Writer {
    http: Http,
    watch: lease::Watch,
}

impl Cluster {
    /// Sets up the connection as kubectl would, without sending an API request.
    ///
    /// # Errors
    ///
    /// [`Error::Kubeconfig`] if the kubeconfig is missing or unreadable, [`Error::Context`] if the context is
    /// missing or unusable, and another [fatal](Error::is_fatal) error for an unusable proxy or missing credentials.
    pub async fn connect(options: &Connect) -> Result<Self, Error> {
        let (http, context) = connect::connect(options).await?;
        Ok(Cluster { http, context })
    }

    /// Keeps `clock` in sync with the dates in the API server's responses.
    pub(crate) fn with_clock(mut self, clock: &Clock) -> Self {
        self.http.clock = Some(clock.clone());
        self
    }

    /// Caches responses in `cache`, so that data shared by several stacks is fetched only once.
    pub(crate) fn with_response_cache(mut self, cache: &ResponseCache) -> Self {
        self.http.response_cache = Some(cache.clone());
        self
    }

    /// Returns the context's name, or `in-cluster` when using a pod's service account.
    pub fn context(&self) -> &str {
        &self.context
    }

    /// Returns a reader.
    pub fn reader(&self) -> Reader {
        Reader { http: self.http.clone(), context: self.context.clone(), has_direct_pod_access: false }
    }

    /// Returns a writer.
    pub fn writer(&self) -> Writer {
        Writer { http: self.http.clone(), watch: lease::Watch::default() }
    }
}

impl Reader {
    /// Declares that this process runs in a pod, so it can reach other pods without port-forwards.
    pub(crate) fn with_direct_pod_access(self) -> Self {
        Reader { has_direct_pod_access: true, ..self }
    }

    pub(crate) fn has_direct_pod_access(&self) -> bool {
        self.has_direct_pod_access
    }

    /// Opens connections in advance for `count` expected port-forwards.
    pub(crate) fn preconnect_for_forwards(&self, count: usize) {
        if !self.has_direct_pod_access {
            self.http.session.preconnect_for_upgrades(count);
        }
    }

    /// Runs both futures concurrently, but delays `rest` until `first` has opened a connection to share. Otherwise
    /// every request in `rest` would open its own connection.
    pub(crate) async fn join_on_one_connection<A, B>(
        &self,
        first: impl Future<Output = Result<A, Error>>,
        rest: impl Future<Output = Result<B, Error>>,
    ) -> Result<(A, B), Error> {
        let connected = self.http.session.connected.notified();
        tokio::pin!(first);
        let early_result = tokio::select! {
            result = &mut first => Some(result?),
            () = connected => None,
        };
        let first = async { if let Some(result) = early_result { Ok(result) } else { first.await } };
        tokio::try_join!(first, rest)
    }

    /// Converts local time to the API server's time. Returns `time` unchanged if the connection has no [`Clock`].
    pub(crate) fn to_server_time(&self, time: Timestamp) -> Timestamp {
        self.http.clock.as_ref().map_or(time, |clock| time + clock.correction())
    }
}
