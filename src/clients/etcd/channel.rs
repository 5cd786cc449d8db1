//! Sets up TLS and HTTP/2 on a stream to one member.

use std::{fmt, io, sync::Arc, time::Duration};

use futures::future::BoxFuture;
use hyper_util::rt::TokioIo;
use tonic::transport::{Channel, Endpoint, Uri};

use super::{CONNECT_TIMEOUT, Dial, Error, Stream, error::DialFailed, tls::Tls};

/// The interval between HTTP/2 pings while a request is pending. etcd closes connections that ping more often than
/// every 5 s (`--grpc-keepalive-min-time`), or that ping while idle.
const KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(10);

/// How long to wait for a ping to be acknowledged.
const KEEP_ALIVE_TIMEOUT: Duration = Duration::from_secs(5);

/// The HTTP/2 flow-control window for snapshots and watches. It allows 40 MiB/s at a round trip of 100 ms.
const BULK_WINDOW_BYTES: u32 = 4 << 20;

/// Everything needed to open connections to one member, with or without TLS.
#[derive(Clone)]
pub(super) struct Route {
    endpoint: Arc<Endpoint>,
    dial: Dial,
    pub(super) tls: Option<Tls>,
}

impl Route {
    pub(super) fn new(server_name: &str, dial: Dial, tls: Option<Tls>) -> Result<Route, Error> {
        let scheme = if tls.is_some() { "https" } else { "http" };
        // The URI only supplies the `:scheme` and `:authority` headers. Its host is never resolved.
        let endpoint = Endpoint::from_shared(format!("{scheme}://{server_name}:2379"))
            .map_err(|error| Error::Unusable(error.to_string()))?;
        Ok(Route { endpoint: Arc::new(endpoint.connect_timeout(CONNECT_TIMEOUT)), dial, tls })
    }

    /// Creates a channel for ordinary requests, with keep-alive pings to detect a lost member quickly.
    pub(super) fn channel(&self) -> Channel {
        let with_pings = Endpoint::clone(&self.endpoint)
            .http2_keep_alive_interval(KEEP_ALIVE_INTERVAL)
            .keep_alive_timeout(KEEP_ALIVE_TIMEOUT)
            .keep_alive_while_idle(false);
        self.lazy_channel(&with_pings)
    }

    /// Creates a channel for a snapshot or a watch. It sends no keep-alive pings, because on a slow network their
    /// acknowledgements would queue behind the data.
    pub(super) fn bulk_channel(&self) -> Channel {
        let endpoint = Endpoint::clone(&self.endpoint);
        self.lazy_channel(
            &endpoint
                .initial_stream_window_size(BULK_WINDOW_BYTES)
                .initial_connection_window_size(BULK_WINDOW_BYTES),
        )
    }

    /// Opens a connection for a single HTTP/1.1 request.
    pub(super) async fn open_http_stream(&self) -> io::Result<Box<dyn Stream>> {
        let stream = (self.dial)().await?;
        let Some(tls) = &self.tls else { return Ok(stream) };
        Ok(Box::new(tls.connect_for_http(stream).await?))
    }

    fn lazy_channel(&self, endpoint: &Endpoint) -> Channel {
        let Route { dial, tls, .. } = self.clone();
        endpoint.connect_with_connector_lazy(tower::service_fn(move |_: Uri| connect(dial(), tls.clone())))
    }
}

impl fmt::Debug for Route {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.endpoint.uri().fmt(f)
    }
}

async fn connect(
    dialling: BoxFuture<'static, io::Result<Box<dyn Stream>>>,
    tls: Option<Tls>,
) -> Result<TokioIo<Box<dyn Stream>>, Box<dyn std::error::Error + Send + Sync>> {
    let stream = dialling.await.map_err(DialFailed)?;
    let Some(tls) = tls else { return Ok(TokioIo::new(stream)) };
    let stream = tls.connect(stream).await?;
    match stream.get_ref().1.alpn_protocol() {
        Some(b"h2") => Ok(TokioIo::new(Box::new(stream))),
        _ => Err("the member does not use gRPC on this port".into()),
    }
}
