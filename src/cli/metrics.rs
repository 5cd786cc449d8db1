//! Serves `/metrics` and `/readyz` for a guard or a streamer. Like the members' metrics port, it uses plain HTTP.

use std::{
    convert::Infallible,
    io,
    net::{IpAddr, Ipv4Addr, Ipv6Addr},
    time::Duration,
};

use http::{Request, Response, StatusCode, header};
use hyper::{body::Incoming, server::conn::http1, service::service_fn};
use hyper_util::rt::TokioIo;
use tokio::{net::TcpListener, time::timeout};

use crate::{
    output::render,
    report::metrics::Sample,
    world::observed::guard::{OBSTACLES, Obstacle},
};

/// The maximum lifetime of a connection, so that a vanished client cannot hold one open. Keep-alive is off.
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(10);

/// The current state that the endpoints report.
pub struct Served {
    pub samples: Vec<Sample>,
    /// Why the process is not ready, or `None` if it is.
    pub trouble: Option<&'static str>,
    /// The guard's obstacles, which `status` fetches through a port-forward.
    pub obstacles: Vec<Obstacle>,
}

/// Binds the port, and serves requests in the background until the process exits.
pub async fn serve(port: u16, current_state: impl Fn() -> Served + Clone + Send + 'static) -> io::Result<()> {
    // The IPv6 wildcard also accepts IPv4 connections. Fall back to IPv4 if the pod has no IPv6.
    let listener = match TcpListener::bind((Ipv6Addr::UNSPECIFIED, port)).await {
        Ok(listener) => listener,
        Err(_) => TcpListener::bind((Ipv4Addr::UNSPECIFIED, port)).await?,
    };
    tokio::spawn(async move {
        loop {
            let Ok((stream, from)) = listener.accept().await else {
                tokio::time::sleep(Duration::from_secs(1)).await;
                continue;
            };
            let current_state = current_state.clone();
            let service = service_fn(move |request| {
                std::future::ready(Ok::<_, Infallible>(handle_request(&request, from.ip(), current_state())))
            });
            let connection =
                http1::Builder::new().keep_alive(false).serve_connection(TokioIo::new(stream), service);
            tokio::spawn(timeout(CONNECTION_TIMEOUT, connection));
        }
    });
    Ok(())
}

fn handle_request(
    request: &Request<Incoming>,
    from: IpAddr,
    Served { samples, trouble, obstacles }: Served,
) -> Response<String> {
    // Obstacles quote servers' error messages, so only serve them over loopback, which is how port-forwards arrive.
    let is_forwarded = from.to_canonical() == Ipv4Addr::LOCALHOST || from == Ipv6Addr::LOCALHOST;
    let (code, text) = match (request.uri().path(), trouble) {
        ("/metrics", _) => (StatusCode::OK, render::prometheus(&samples)),
        (OBSTACLES, _) if is_forwarded => (StatusCode::OK, serde_json::json!(obstacles).to_string()),
        ("/readyz", None) => (StatusCode::OK, "ok\n".to_owned()),
        ("/readyz", Some(why)) => (StatusCode::SERVICE_UNAVAILABLE, format!("{why}; its log says why\n")),
        _ => (StatusCode::NOT_FOUND, "there are only /metrics and /readyz\n".to_owned()),
    };
    let mut response = Response::new(text);
    *response.status_mut() = code;
    response
        .headers_mut()
        .insert(header::CONTENT_TYPE, header::HeaderValue::from_static("text/plain; version=0.0.4"));
    response
}
