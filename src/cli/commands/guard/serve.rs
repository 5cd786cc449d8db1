//! `/metrics` and `/readyz` of a guard, over plain HTTP as for the members.

use std::{
    convert::Infallible,
    io,
    net::{Ipv4Addr, Ipv6Addr},
    time::Duration,
};

use http::{Request, Response, StatusCode, header};
use hyper::{body::Incoming, server::conn::http1, service::service_fn};
use hyper_util::rt::TokioIo;
use tokio::{net::TcpListener, time::timeout};

use crate::{clients::kubernetes::Clock, desired::guard::PORT, engine::guard::Shared, output::render};

/// How long a connection may last. Each serves one request, so that none is kept by a client that is gone.
const PATIENCE: Duration = Duration::from_secs(10);

/// Serves until the program ends.
pub async fn start(status: Shared, clock: Clock) -> io::Result<()> {
    // This one accepts both families, where the pod has IPv6 at all.
    let listener = match TcpListener::bind((Ipv6Addr::UNSPECIFIED, PORT)).await {
        Ok(listener) => listener,
        Err(_) => TcpListener::bind((Ipv4Addr::UNSPECIFIED, PORT)).await?,
    };
    tokio::spawn(async move {
        loop {
            let Ok((stream, _)) = listener.accept().await else {
                tokio::time::sleep(Duration::from_secs(1)).await;
                continue;
            };
            let (status, clock) = (status.clone(), clock.clone());
            let service = service_fn(move |request| {
                std::future::ready(Ok::<_, Infallible>(answer(&request, &status, &clock)))
            });
            let connection =
                http1::Builder::new().keep_alive(false).serve_connection(TokioIo::new(stream), service);
            tokio::spawn(timeout(PATIENCE, connection));
        }
    });
    Ok(())
}

fn answer(request: &Request<Incoming>, status: &Shared, clock: &Clock) -> Response<String> {
    let (code, text) = match request.uri().path() {
        "/metrics" => (StatusCode::OK, render::prometheus(&status.get().samples(clock.now()))),
        "/readyz" if status.get().is_ready() => (StatusCode::OK, "ok\n".to_owned()),
        "/readyz" => {
            (StatusCode::SERVICE_UNAVAILABLE, "the guard has stood down; its log says why\n".to_owned())
        }
        _ => (StatusCode::NOT_FOUND, "there are only /metrics and /readyz\n".to_owned()),
    };
    let mut response = Response::new(text);
    *response.status_mut() = code;
    response
        .headers_mut()
        .insert(header::CONTENT_TYPE, header::HeaderValue::from_static("text/plain; version=0.0.4"));
    response
}
