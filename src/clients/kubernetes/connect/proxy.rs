//! Chooses the proxy for an API server by kubectl's rules. We cannot leave this to kube, which matches `NO_PROXY`
//! against the proxy's address instead of the server's.

use std::net::IpAddr;

use http::Uri;
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::{
    legacy::connect::{
        HttpConnector,
        proxy::{SocksV5, Tunnel},
    },
    proxy::matcher::Matcher,
};
use kube::{Config, config::Kubeconfig};
use rustls::ClientConfig;

/// Opens a connection to the API server through a proxy.
pub enum Connector {
    Http(Tunnel<HttpsConnector<HttpConnector>>),
    Socks(SocksV5<HttpConnector>),
}

/// Builds a connector for the proxy at `url`, which may include a user and password. As in kubectl, an `https`
/// proxy is verified with the API server's TLS settings.
pub fn connector(
    url: &Uri,
    config: &Config,
    tcp: HttpConnector,
    tls: ClientConfig,
) -> Result<Connector, kube::Error> {
    let proxy = Matcher::builder().all(url.to_string()).build_lossy().intercept(&config.cluster_url);
    match (url.scheme_str(), proxy) {
        (Some("socks5"), Some(proxy)) => {
            let socks = SocksV5::new(proxy.uri().clone(), tcp);
            Ok(Connector::Socks(match proxy.raw_auth() {
                Some((user, password)) => socks.with_auth(user.to_owned(), password.to_owned()),
                None => socks,
            }))
        }
        (Some("http" | "https"), Some(proxy)) => {
            let https = HttpsConnectorBuilder::new().with_tls_config(tls).https_or_http().enable_http1();
            let tunnel = Tunnel::new(proxy.uri().clone(), https.wrap_connector(tcp));
            Ok(Connector::Http(match proxy.basic_auth() {
                Some(login) => tunnel.with_auth(login.clone()),
                None => tunnel,
            }))
        }
        _ => Err(kube::Error::ProxyProtocolUnsupported { proxy_url: Box::new(url.clone()) }),
    }
}

/// Returns the `proxy-url` of a context's cluster, which takes precedence over the environment.
pub fn proxy_from_kubeconfig(kubeconfig: &Kubeconfig, context: &str) -> Option<Uri> {
    let context = kubeconfig.contexts.iter().find(|entry| entry.name == context)?.context.as_ref()?;
    let cluster = kubeconfig.clusters.iter().find(|entry| entry.name == context.cluster)?.cluster.as_ref()?;
    cluster.proxy_url.as_ref()?.parse().ok()
}

/// Returns `HTTPS_PROXY`, unless `server` is on loopback or matches `NO_PROXY`.
pub fn proxy_from_environment(server: &Uri) -> Option<Uri> {
    let first_nonempty_var =
        |names: [&str; 2]| names.into_iter().flat_map(std::env::var).find(|value| !value.is_empty());
    let no_proxy = first_nonempty_var(["NO_PROXY", "no_proxy"]).unwrap_or_default();
    let proxy = first_nonempty_var(["HTTPS_PROXY", "https_proxy"])?;
    if bypasses_proxy(server, &no_proxy) { None } else { proxy.parse().ok() }
}

fn bypasses_proxy(server: &Uri, no_proxy: &str) -> bool {
    let host = server.host().unwrap_or_default().trim_matches(['[', ']']);
    let is_local = host == "localhost" || host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback());
    let matcher = Matcher::builder().all("http://proxy").no(no_proxy.replace("*.", ".")).build_lossy();
    is_local || no_proxy.split(',').any(|entry| entry.trim() == "*") || matcher.intercept(server).is_none()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loopback_and_exempt_servers_are_reached_directly() {
        let direct = |host: &str| {
            bypasses_proxy(&format!("https://{host}:6443").parse().unwrap(), "*.corp.test,10.0.0.0/8")
        };
        assert!(["127.0.0.1", "[::1]", "localhost", "api.corp.test", "10.1.2.3"].into_iter().all(direct));
        assert!(!["api.example.test", "192.0.2.1"].into_iter().any(direct));
        assert!(bypasses_proxy(&"https://192.0.2.1".parse().unwrap(), "*,"));
    }
}
