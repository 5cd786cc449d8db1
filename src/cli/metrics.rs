//! `/metrics` and `/readyz` of a guard or a streamer, over plain HTTP as for the members.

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

/// How long a connection may last. Each serves one request, so that none is kept by a client that is gone.
const PATIENCE: Duration = Duration::from_secs(10);

/// What there is to say at a moment.
pub struct Served {
    pub samples: Vec<Sample>,
    /// Why it is not ready.
    pub trouble: Option<&'static str>,
    /// Those of a guard, for `status`.
    pub obstacles: Vec<Obstacle>,
}

/// Serves until the program ends.
pub async fn serve(port: u16, now: impl Fn() -> Served + Clone + Send + 'static) -> io::Result<()> {
    // This one accepts both families, where the pod has IPv6 at all.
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
            let now = now.clone();
            let service = service_fn(move |request| {
                std::future::ready(Ok::<_, Infallible>(answer(&request, from.ip(), now())))
            });
            let connection =
                http1::Builder::new().keep_alive(false).serve_connection(TokioIo::new(stream), service);
            tokio::spawn(timeout(PATIENCE, connection));
        }
    });
    Ok(())
}

fn answer(
    request: &Request<Incoming>,
    from: IpAddr,
    Served { samples, trouble, obstacles }: Served,
) -> Response<String> {
    // Obstacles quote servers, so they are only for whoever may forward this port.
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
