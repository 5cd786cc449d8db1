//! Serves `/metrics` and `/readyz` for a guard or a streamer. Like the members' metrics port, it uses plain HTTP.

use std::{
    collections::VecDeque,
    io,
    net::{IpAddr, Ipv4Addr, Ipv6Addr},
    time::Duration,
};

use http::{Request, Response, StatusCode, header};
use hyper::{body::Incoming, server::conn::http1, service::service_fn};
use hyper_util::rt::TokioIo;
use tokio::{net::TcpListener, task::AbortHandle, time::timeout};

use crate::{
    output::render,
    report::metrics::Sample,
    world::observed::{
        ancestry::LogGap,
        guard::{JOURNAL_FORMAT_PATH, OBSTACLES_PATH, Obstacle},
        journal,
    },
};

/// The maximum lifetime of a connection, so that a vanished client cannot hold one open. Keep-alive is off.
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(10);

/// How many connections may be open. Any pod can reach this port, and must not be able to use up our memory.
const MAX_CONNECTIONS: usize = 64;
/// The limit for a request's line and headers, with room for a scraper's bearer token.
const MAX_HEADER_BYTES: usize = 16 << 10;

/// The current state that the endpoints report.
pub struct EndpointState {
    pub samples: Vec<Sample>,
    /// Why the process is not ready, or `None` if it is.
    pub problem: Option<&'static str>,
    /// The guard's obstacles, which `status` fetches through a port-forward.
    pub obstacles: Vec<Obstacle>,
    /// The gaps in the streamer's change log, which `status` fetches in the same way.
    pub gaps: Vec<LogGap>,
}

/// Binds the port, and serves requests in the background until the process exits.
pub async fn serve(
    port: u16,
    current_state: impl Fn() -> EndpointState + Clone + Send + 'static,
) -> io::Result<()> {
    // The IPv6 wildcard also accepts IPv4 connections. Fall back to IPv4 if the pod has no IPv6.
    let listener = match TcpListener::bind((Ipv6Addr::UNSPECIFIED, port)).await {
        Ok(listener) => listener,
        Err(_) => TcpListener::bind((Ipv4Addr::UNSPECIFIED, port)).await?,
    };
    tokio::spawn(accept_connections(listener, current_state));
    Ok(())
}

async fn accept_connections(
    listener: TcpListener,
    current_state: impl Fn() -> EndpointState + Clone + Send + 'static,
) {
    let mut open: VecDeque<AbortHandle> = VecDeque::new();
    loop {
        let Ok((stream, from)) = listener.accept().await else {
            tokio::time::sleep(Duration::from_secs(1)).await;
            continue;
        };
        open.retain(|task| !task.is_finished());
        // At the limit, close the oldest connection. If new connections had to wait, a few idle clients could make
        // the readiness probe fail.
        if open.len() >= MAX_CONNECTIONS
            && let Some(oldest) = open.pop_front()
        {
            oldest.abort();
        }
        let current_state = current_state.clone();
        let service = service_fn(move |request| {
            std::future::ready(Ok::<_, !>(handle_request(&request, from.ip(), current_state())))
        });
        let connection = http1::Builder::new()
            .keep_alive(false)
            .max_buf_size(MAX_HEADER_BYTES)
            .serve_connection(TokioIo::new(stream), service);
        open.push_back(tokio::spawn(timeout(CONNECTION_TIMEOUT, connection)).abort_handle());
    }
}

fn handle_request(
    request: &Request<Incoming>,
    from: IpAddr,
    EndpointState { samples, problem, obstacles, gaps }: EndpointState,
) -> Response<String> {
    // Obstacles quote servers' error messages, so only serve obstacles to loopback clients. Port-forwards connect
    // over loopback.
    let is_forwarded = from.to_canonical() == Ipv4Addr::LOCALHOST || from == Ipv6Addr::LOCALHOST;
    let (code, text) = match (request.uri().path(), problem) {
        ("/metrics", _) => (StatusCode::OK, render::prometheus(&samples)),
        (OBSTACLES_PATH, _) if is_forwarded => (StatusCode::OK, serde_json::json!(obstacles).to_string()),
        (JOURNAL_FORMAT_PATH, _) => (StatusCode::OK, serde_json::json!(journal::FORMAT_VERSION).to_string()),
        (LogGap::PATH, _) if is_forwarded => (StatusCode::OK, serde_json::json!(gaps).to_string()),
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

#[cfg(test)]
mod tests {
    use tokio::{
        io::{AsyncReadExt as _, AsyncWriteExt as _},
        net::TcpStream,
    };

    use super::*;

    async fn is_served(mut stream: TcpStream, header_bytes: usize) -> bool {
        let request = format!("GET /readyz HTTP/1.1\r\nx: {}\r\n\r\n", "a".repeat(header_bytes));
        let mut status = [0; 12];
        stream.write_all(request.as_bytes()).await.is_ok()
            && stream.read_exact(&mut status).await.is_ok()
            && status == *b"HTTP/1.1 200"
    }

    #[tokio::test]
    async fn metrics_server_rejects_large_headers_and_drops_the_oldest_connection_when_full() {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
        let address = listener.local_addr().unwrap();
        tokio::spawn(accept_connections(listener, || EndpointState {
            samples: Vec::new(),
            problem: None,
            obstacles: Vec::new(),
            gaps: Vec::new(),
        }));
        let connect = async || TcpStream::connect(address).await.unwrap();
        assert!(!is_served(connect().await, 4 * MAX_HEADER_BYTES).await);
        let mut idle = Vec::new();
        for _ in 0..MAX_CONNECTIONS {
            idle.push(connect().await);
        }
        assert!(is_served(connect().await, MAX_HEADER_BYTES / 2).await);
        assert!(!is_served(idle.remove(0), 1).await);
        assert!(is_served(idle.remove(0), 1).await);
    }
}
