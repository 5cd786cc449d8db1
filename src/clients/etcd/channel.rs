//! The connection to one member: TLS and HTTP/2 over the stream that was dialled.

use std::{io, time::Duration};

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

/// A channel with TLS, or over the plain stream without.
pub(super) fn channel(server_name: &str, dial: Dial, tls: Option<Tls>) -> Result<Channel, Error> {
    let scheme = if tls.is_some() { "https" } else { "http" };
    // The address gives scheme and authority only; it is never resolved.
    let endpoint = Endpoint::from_shared(format!("{scheme}://{server_name}:2379"))
        .map_err(|error| Error::Unusable(error.to_string()))?;
    let endpoint = endpoint
        .connect_timeout(CONNECT_TIMEOUT)
        .http2_keep_alive_interval(KEEP_ALIVE)
        .keep_alive_timeout(KEEP_ALIVE_TIMEOUT)
        .keep_alive_while_idle(false);
    Ok(endpoint.connect_with_connector_lazy(tower::service_fn(move |_: Uri| connect(dial(), tls.clone()))))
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
