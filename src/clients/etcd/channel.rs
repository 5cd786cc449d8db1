//! The connection to one member: TLS and HTTP/2 over the stream that was dialled.

use std::{fmt, io, sync::Arc, time::Duration};

use futures::future::BoxFuture;
use hyper_util::rt::TokioIo;
use tonic::transport::{Channel, Endpoint, Uri};

use super::{CONNECT_TIMEOUT, Dial, Error, Stream, error::DialFailed, tls::Tls};

/// How often a connection with a pending request is probed. etcd closes
/// connections that are probed more often than every 5 s
/// (`--grpc-keepalive-min-time`) or without a pending request, so idle
/// connections are not probed.
const KEEP_ALIVE: Duration = Duration::from_secs(10);

/// How long the answer to a probe can take.
const KEEP_ALIVE_TIMEOUT: Duration = Duration::from_secs(5);

/// How many bytes of a snapshot can be on their way: enough for 40 MiB/s with a round trip of 100 ms.
const WINDOW: u32 = 4 << 20;

/// How one member is reached: with TLS, or over the plain stream without.
#[derive(Clone)]
pub(super) struct Route {
    endpoint: Arc<Endpoint>,
    dial: Dial,
    pub(super) tls: Option<Tls>,
}

impl Route {
    pub(super) fn new(server_name: &str, dial: Dial, tls: Option<Tls>) -> Result<Route, Error> {
        let scheme = if tls.is_some() { "https" } else { "http" };
        // The address gives scheme and authority only; it is never resolved.
        let endpoint = Endpoint::from_shared(format!("{scheme}://{server_name}:2379"))
            .map_err(|error| Error::Unusable(error.to_string()))?;
        Ok(Route { endpoint: Arc::new(endpoint.connect_timeout(CONNECT_TIMEOUT)), dial, tls })
    }

    /// A channel for requests, which finds out soon that the member is gone.
    pub(super) fn channel(&self) -> Channel {
        let probed = Endpoint::clone(&self.endpoint)
            .http2_keep_alive_interval(KEEP_ALIVE)
            .keep_alive_timeout(KEEP_ALIVE_TIMEOUT)
            .keep_alive_while_idle(false);
        self.lazily(&probed)
    }

    /// A channel for a snapshot. It is not probed: on a slow link, the answer would wait behind the data.
    pub(super) fn bulk_channel(&self) -> Channel {
        let endpoint = Endpoint::clone(&self.endpoint);
        self.lazily(&endpoint.initial_stream_window_size(WINDOW).initial_connection_window_size(WINDOW))
    }

    /// A connection for one request of HTTP/1.1.
    pub(super) async fn for_http(&self) -> io::Result<Box<dyn Stream>> {
        let stream = (self.dial)().await?;
        let Some(tls) = &self.tls else { return Ok(stream) };
        Ok(Box::new(tls.connect_for_http(stream).await?))
    }

    fn lazily(&self, endpoint: &Endpoint) -> Channel {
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
