//! From a kubeconfig to a connection, built by hand: kube's own client opens one
//! for each concurrent request, keeps Nagle's algorithm on, which costs 40 ms per
//! call through a port-forward, and retries for minutes. Behind a proxy we use
//! kube's client without the retries.

mod files;
mod kubeconfig;
mod proxy;

use std::{path::PathBuf, sync::Arc, time::Duration};

use http::{Request, header};
use http_body_util::Limited;
use hyper_rustls::{FixedServerNameResolver, HttpsConnector, HttpsConnectorBuilder};
use hyper_util::{
    client::legacy::{Client as HyperClient, connect::HttpConnector},
    rt::{TokioExecutor, TokioTimer},
};
use kube::{
    Config,
    client::{Body, ClientBuilder, ConfigExt, RustlsTlsError, middleware::AuthLayer},
    config::KubeConfigOptions,
};
use tower::{BoxError, ServiceBuilder};

use super::{
    Error,
    plugin::{self, Plugin, Token},
    request::{Heard, Http},
};
use crate::value::limit;

/// How often a connection is probed, and how long the answer can take.
const KEEP_ALIVE: Duration = Duration::from_secs(5);

/// How long a credential plugin can take: a person may have to log in.
const PLUGIN_DEADLINE: Duration = Duration::from_secs(60);

/// Which cluster to connect to.
#[derive(Clone, Debug, Default)]
pub struct Connect {
    /// The context; the kubeconfig's current one if `None`.
    pub context: Option<String>,
    /// The kubeconfig; found like kubectl finds it if `None`.
    pub kubeconfig: Option<PathBuf>,
    /// Called with the server's time.
    pub heard: Option<Heard>,
}

/// The connection, and the name of the context.
pub async fn connect(options: &Connect) -> Result<(Http, String), Error> {
    let (mut config, context) = configuration(options).await?;
    config.connect_timeout = Some(Duration::from_secs(10));
    let server = config.cluster_url.to_string();
    let plugin = config.auth_info.exec.as_ref().and_then(|exec| exec.command.clone());
    let token = log_in(&mut config).await?.map(Arc::new);
    let opened = in_time(PLUGIN_DEADLINE, || clients(config)).await;
    let opened = opened.ok_or_else(|| plugin::silent(plugin.as_deref(), PLUGIN_DEADLINE))?;
    let (client, upgrades) = opened.map_err(|error| match error {
        kube::Error::Auth(error) => plugin::refused(plugin.as_deref(), &error),
        other => Error::Context(format!("context `{context}` cannot be used: {other}")),
    })?;
    let (client, upgrades) = (wrapped(client, token.clone()), wrapped(upgrades, token));
    Ok((Http { client, upgrades, server, plugin, heard: options.heard, clock: None }, context))
}

/// Runs the credential plugin, if there is one. A certificate goes into the configuration.
async fn log_in(config: &mut Config) -> Result<Option<Token>, Error> {
    let user = &mut config.auth_info;
    let Some(plugin) = Plugin::take_from(user) else { return Ok(None) };
    let issued = tokio::time::timeout(PLUGIN_DEADLINE, plugin.run()).await;
    let issued = issued.map_err(|_| plugin::silent(Some(plugin.name()), PLUGIN_DEADLINE))??;
    let Some((certificate, key)) = issued.certificate() else { return Ok(Some(Token::new(plugin, issued))) };
    user.client_certificate_data = Some(files::base64(certificate.as_bytes()));
    user.client_key_data = Some(files::base64(key.as_bytes()).into());
    Ok(None)
}

/// A client that sends the plugin's token. It also limits the replies that kube reads by itself:
/// those that refuse an upgrade.
fn wrapped(client: kube::Client, token: Option<Arc<Token>>) -> kube::Client {
    let namespace = client.default_namespace().to_owned();
    let service = tower::service_fn(move |mut request: Request<Body>| {
        let (client, token) = (client.clone(), token.clone());
        async move {
            if let Some(token) = token
                && let Some(value) = token.header().await?
            {
                request.headers_mut().insert(header::AUTHORIZATION, value);
            }
            let is_upgrade = request.headers().contains_key(header::UPGRADE);
            let most = if is_upgrade { limit::KUBERNETES_REPLY.most as usize } else { usize::MAX };
            Ok::<_, BoxError>(client.send(request).await?.map(|body| Limited::new(body, most)))
        }
    });
    kube::Client::new(service, namespace)
}

/// The result of a blocking call, or `None` if it takes too long. Its thread is
/// then abandoned, which would not be possible with a task of the runtime.
async fn in_time<T: Send + 'static>(limit: Duration, call: impl FnOnce() -> T + Send + 'static) -> Option<T> {
    let (tell, told) = tokio::sync::oneshot::channel();
    let runtime = tokio::runtime::Handle::current();
    std::thread::spawn(move || {
        let _entered = runtime.enter();
        // After the timeout, nobody is listening.
        drop(tell.send(call()));
    });
    tokio::time::timeout(limit, told).await.ok()?.ok()
}

async fn configuration(options: &Connect) -> Result<(Config, String), Error> {
    let Some(mut kubeconfig) = kubeconfig::read(options)? else {
        let config = Config::incluster().map_err(|_| kubeconfig::nothing_found())?;
        return Ok((config, "in-cluster".to_owned()));
    };
    let context = kubeconfig::choose(&kubeconfig, options.context.as_deref())?;
    files::screen(&mut kubeconfig, &context)?;
    let choice = KubeConfigOptions { context: Some(context.clone()), ..KubeConfigOptions::default() };
    let configured = proxy::configured(&kubeconfig, &context);
    let config = Config::from_custom_kubeconfig(kubeconfig, &choice).await;
    let mut config = config.map_err(|error| {
        Error::Context(format!("context `{context}` cannot be used: {}", kubeconfig::reason(&error)))
    })?;
    config.proxy_url = configured.or_else(|| proxy::proxy_from_environment(&config.cluster_url));
    Ok((config, context))
}

/// One client for requests and one for upgrades, which HTTP/2 does not have.
/// Requests share a connection over HTTP/2 where the server speaks it: sixty
/// handshakes would take longer than the sixty answers.
fn clients(mut config: Config) -> Result<(kube::Client, kube::Client), kube::Error> {
    if config.proxy_url.is_some() {
        config.default_retry = false;
        let client = ClientBuilder::try_from(config)?.build();
        return Ok((client.clone(), client));
    }
    // Each of these two runs the command of an `auth-provider`, so both clients share them.
    let (tls, auth) = (config.rustls_client_config()?, config.auth_layer()?);
    let name = config.tls_server_name.clone().map(TryInto::try_into).transpose();
    let name = name.map_err(|error| kube::Error::RustlsTls(RustlsTlsError::InvalidServerName(error)))?;
    let https = || {
        let https = HttpsConnectorBuilder::new().with_tls_config(tls.clone()).https_or_http();
        match Option::clone(&name) {
            Some(name) => https.with_server_name_resolver(FixedServerNameResolver::new(name)).enable_http1(),
            None => https.enable_http1(),
        }
    };
    let upgrades = HyperClient::builder(TokioExecutor::new()).build(https().wrap_connector(tcp(&config)));
    let requests = HyperClient::builder(TokioExecutor::new())
        .timer(TokioTimer::new())
        // Otherwise a connection that died silently would be used forever.
        .http2_keep_alive_interval(KEEP_ALIVE)
        .http2_keep_alive_timeout(KEEP_ALIVE)
        .build(https().enable_http2().wrap_connector(tcp(&config)));
    Ok((client(&config, auth.as_ref(), requests)?, client(&config, auth.as_ref(), upgrades)?))
}

fn tcp(config: &Config) -> HttpConnector {
    let mut tcp = HttpConnector::new();
    tcp.enforce_http(false);
    tcp.set_nodelay(true);
    tcp.set_connect_timeout(config.connect_timeout);
    tcp
}

fn client(
    config: &Config,
    auth: Option<&AuthLayer>,
    service: HyperClient<HttpsConnector<HttpConnector>, Body>,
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
    use serde_json::json;

    use super::*;

    #[tokio::test]
    async fn the_certificate_of_a_plugin_is_presented() {
        let made = rcgen::generate_simple_self_signed(["me".to_owned()]).unwrap();
        let (certificate, key) = (made.cert.pem(), made.signing_key.serialize_pem());
        let printed = json!({ "status": { "clientCertificateData": certificate, "clientKeyData": key } });
        let exec = json!({ "command": "printf", "args": ["%s", printed.to_string()] });
        let mut config = Config::new("https://here.invalid".parse().unwrap());
        config.root_cert = Some(vec![made.cert.der().to_vec()]);
        config.auth_info.exec = Some(serde_json::from_value(exec).unwrap());
        assert!(log_in(&mut config).await.unwrap().is_none() && config.auth_info.exec.is_none());
        assert!(config.rustls_client_config().unwrap().client_auth_cert_resolver.has_certs());
    }

    #[tokio::test]
    async fn a_call_that_hangs_is_abandoned() {
        let minute = Duration::from_secs(60);
        assert_eq!(in_time(minute, || 7).await, Some(7));
        assert_eq!(in_time(Duration::from_millis(10), move || std::thread::sleep(minute)).await, None);
    }
}
