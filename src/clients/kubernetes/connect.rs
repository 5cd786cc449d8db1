//! Builds the HTTP clients from a kubeconfig.
//!
//! We avoid kube's default client because it opens a connection per concurrent request, retries for minutes, and
//! rejects X.509 version 1 certificates. It also leaves Nagle's algorithm on, which adds 40 ms to each call through
//! a port-forward.

mod files;
mod kubeconfig;
mod login;
mod oidc;
mod proxy;
mod tls;

pub(crate) use kubeconfig::runs_in_pod;

use std::{error::Error as _, path::PathBuf, sync::Arc, time::Duration};

use futures::FutureExt as _;
use http::{HeaderName, HeaderValue};
use hyper_rustls::{FixedServerNameResolver, HttpsConnectorBuilder};
use hyper_util::{
    client::legacy::{
        Client as HyperClient,
        connect::{Connect as Connector, HttpConnector},
    },
    rt::{TokioExecutor, TokioTimer},
};
use kube::{
    Config,
    client::{Body, ConfigExt, RustlsTlsError, middleware::AuthLayer},
};
use tokio::sync::Mutex;
use tower::{BoxError, ServiceBuilder, ServiceExt as _};

use super::{
    Error, plugin,
    request::Http,
    session::{Clients, Need, Session},
    spare_connections::Spares,
};
use crate::{
    clients::new_pod::{FailedAttempt, retry_until_admitted},
    value::url::without_login,
};
use login::Login;

/// The interval and the timeout of HTTP/2 keep-alive pings.
const KEEP_ALIVE: Duration = Duration::from_secs(5);

/// The timeout for a credential plugin. It leaves time for an interactive login.
const PLUGIN_DEADLINE: Duration = Duration::from_secs(60);

/// Which cluster to connect to.
#[derive(Clone, Debug, Default)]
pub struct Connect {
    /// The context to use. `None` selects the kubeconfig's current context.
    pub context: Option<String>,
    /// The path of the kubeconfig. `None` searches the same places as kubectl.
    pub kubeconfig: Option<PathBuf>,
}

impl Connect {
    /// Whether we run in a pod without a kubeconfig. Every context then refers to the pod's own cluster.
    pub(crate) fn is_in_cluster(&self) -> bool {
        kubeconfig::is_in_cluster(self)
    }

    /// Returns the users whose new OIDC refresh token this process could not save in the kubeconfig.
    pub(crate) fn users_with_unsaved_tokens() -> impl Iterator<Item = String> {
        oidc::users_with_unsaved_tokens().into_iter()
    }

    /// Resolves the context's name without connecting. `None` if the kubeconfig or the context is missing or
    /// invalid.
    pub(crate) fn context_name(&self) -> Option<String> {
        kubeconfig::choose(&kubeconfig::read(self).ok()??, self.context.as_deref()).ok()
    }
}

/// Returns the connection and the name of its context.
pub async fn connect(options: &Connect) -> Result<(Http, String), Error> {
    let mut login = Login::find(options).await?;
    let server = without_login(&login.config.cluster_url.to_string());
    let context = login.context.clone();
    let plugin = plugin_command(&login.config);
    // If our PID is 1, we are in a newly started pod, such as the guard or a Job of the chart. In a CI runner's
    // pod, the tool is not the first process and need not wait.
    if options.is_in_cluster() && std::process::id() == 1 {
        wait_for_network_access(&login.config).await;
    }
    let first = open_clients(&mut login, Need::Due).await?;
    let login = Arc::new(Mutex::new(login));
    let session = Session::new(first, move |need| {
        let login = login.clone();
        let renewed = async move {
            let mut login = login.lock().await;
            login.reload_credentials().await;
            open_clients(&mut login, need).await
        };
        renewed.boxed()
    });
    let session = Arc::new(session);
    Ok((Http { session, server, plugin, clock: None, response_cache: None, secrets: None }, context))
}

/// Waits until NetworkPolicies let this new pod reach the API server.
async fn wait_for_network_access(config: &Config) {
    let connect = async || {
        let mut tcp = tcp_connector(config);
        tcp.set_connect_timeout(Some(KEEP_ALIVE));
        let connected = tcp.oneshot(config.cluster_url.clone()).await;
        connected.map_err(|error| FailedAttempt::from_foreign(error.source().unwrap_or(&error)))
    };
    retry_until_admitted(connect, |_| {}).await;
}

/// Gets fresh credentials and builds clients that use them.
async fn open_clients(login: &mut Login, need: Need) -> Result<Clients, Error> {
    let plugin = plugin_command(&login.config);
    let (mut config, expiry) = login.credentials(need).await?;
    config.connect_timeout = Some(Duration::from_secs(10));
    let opened = run_blocking_with_timeout(PLUGIN_DEADLINE, || build_clients(config)).await;
    let opened = opened.ok_or_else(|| plugin::timeout_error(plugin.as_deref(), PLUGIN_DEADLINE))?;
    let (requests, upgrades, spares) = opened.map_err(|error| match error {
        kube::Error::Auth(error) => plugin::convert_auth_error(plugin.as_deref(), &error),
        kube::Error::ProxyProtocolUnsupported { proxy_url } => {
            Error::UnusableProxy(without_login(&proxy_url.to_string()))
        }
        other => Error::Context(format!("context `{}` cannot be used: {other}", login.context)),
    })?;
    Ok(Clients::new(requests, upgrades, spares, expiry))
}

fn plugin_command(config: &Config) -> Option<String> {
    config.auth_info.exec.as_ref()?.command.clone()
}

/// Runs a blocking call, and returns `None` if it times out. The call gets its own thread because a thread can be
/// abandoned, unlike a blocking task of the runtime.
async fn run_blocking_with_timeout<T: Send + 'static>(
    limit: Duration,
    call: impl FnOnce() -> T + Send + 'static,
) -> Option<T> {
    let (sender, receiver) = tokio::sync::oneshot::channel();
    let runtime = tokio::runtime::Handle::current();
    std::thread::spawn(move || {
        let _entered = runtime.enter();
        // The receiver is gone after a timeout.
        drop(sender.send(call()));
    });
    tokio::time::timeout(limit, receiver).await.ok()?.ok()
}

/// Builds one client for requests and one for connection upgrades, which HTTP/2 does not support.
///
/// Requests share one HTTP/2 connection if the server supports it, because with sixty separate connections the
/// handshakes would take longer than the requests. Through a proxy, a single HTTP/1 client does both jobs.
fn build_clients(mut config: Config) -> Result<(kube::Client, kube::Client, Option<Spares>), kube::Error> {
    move_impersonation_to_headers(&mut config).map_err(kube::Error::HttpError)?;
    // Building the TLS configuration and the auth layer each runs the `auth-provider` command. Build them once, and
    // share them between both clients.
    let tls = tls::of(&config)?;
    let auth = config.auth_layer()?;
    let name = config.tls_server_name.clone().map(TryInto::try_into).transpose();
    let name = name.map_err(|error| kube::Error::RustlsTls(RustlsTlsError::InvalidServerName(error)))?;
    let https = || {
        let https = HttpsConnectorBuilder::new().with_tls_config(tls.clone()).https_or_http();
        match Option::clone(&name) {
            Some(name) => https.with_server_name_resolver(FixedServerNameResolver::new(name)).enable_http1(),
            None => https.enable_http1(),
        }
    };
    if let Some(url) = &config.proxy_url {
        let builder = HyperClient::builder(TokioExecutor::new());
        let proxied = match proxy::connector(url, &config, tcp_connector(&config), tls.clone())? {
            proxy::Connector::Http(tunnel) => {
                build_client(&config, auth.as_ref(), builder.build(https().wrap_connector(tunnel)))
            }
            proxy::Connector::Socks(socks) => {
                build_client(&config, auth.as_ref(), builder.build(https().wrap_connector(socks)))
            }
        }?;
        return Ok((proxied.clone(), proxied, None));
    }
    let spares = Spares::new(https().wrap_connector(tcp_connector(&config)), config.cluster_url.clone());
    let upgrades = HyperClient::builder(TokioExecutor::new()).build(spares.clone());
    let requests = HyperClient::builder(TokioExecutor::new())
        .timer(TokioTimer::new())
        // Without keep-alive pings, a connection that died silently would be used forever.
        .http2_keep_alive_interval(KEEP_ALIVE)
        .http2_keep_alive_timeout(KEEP_ALIVE)
        .build(https().enable_http2().wrap_connector(tcp_connector(&config)));
    Ok((
        build_client(&config, auth.as_ref(), requests)?,
        build_client(&config, auth.as_ref(), upgrades)?,
        Some(spares),
    ))
}

/// Builds the headers for the kubeconfig's `as` and `as-groups`. kube would reject names that are not ASCII, although
/// kubectl and the API server accept them.
fn move_impersonation_to_headers(config: &mut Config) -> Result<(), http::Error> {
    let user = config.auth_info.impersonate.take().map(|user| ("impersonate-user", user));
    let groups = config.auth_info.impersonate_groups.take().unwrap_or_default();
    let groups = groups.into_iter().map(|group| ("impersonate-group", group));
    for (header, name) in user.into_iter().chain(groups) {
        config.headers.push((HeaderName::from_static(header), HeaderValue::from_bytes(name.as_bytes())?));
    }
    Ok(())
}

fn tcp_connector(config: &Config) -> HttpConnector {
    let mut tcp = HttpConnector::new();
    tcp.enforce_http(false);
    tcp.set_nodelay(true);
    tcp.set_connect_timeout(config.connect_timeout);
    tcp
}

fn build_client(
    config: &Config,
    auth: Option<&AuthLayer>,
    service: HyperClient<impl Connector + Clone + Send + Sync + 'static, Body>,
) -> Result<kube::Client, kube::Error> {
    let stack = ServiceBuilder::new()
        .layer(config.base_uri_layer())
        .option_layer(auth)
        .layer(config.extra_headers_layer()?)
        .map_err(BoxError::from)
        .service(service);
    Ok(kube::Client::new(stack, config.default_namespace.clone()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_call_that_hangs_is_abandoned() {
        let minute = Duration::from_secs(60);
        assert_eq!(run_blocking_with_timeout(minute, || 7).await, Some(7));
        assert_eq!(
            run_blocking_with_timeout(Duration::from_millis(10), move || std::thread::sleep(minute)).await,
            None
        );
    }
}
