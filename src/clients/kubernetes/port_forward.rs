//! A byte stream to a port of a pod, through the API server and the kubelet.
//!
//! If the kubelet cannot reach a port, it says why on a separate channel, and the
//! stream simply ends. [`Forwarded`] turns that into an error with the kubelet's
//! reason, because "unexpected end of file" in the middle of a handshake explains
//! nothing.
//!
//! Each message of the WebSocket starts with a byte for its channel, and the first message on each channel holds
//! only the port number. We avoid kube's own forwarder because it sends messages of 4 KiB, which makes uploads
//! slow.

use std::{
    future::pending,
    io, mem,
    pin::Pin,
    task::{Context, Poll},
};

use futures::{FutureExt, SinkExt as _, StreamExt as _, future::BoxFuture};
use tokio::{
    io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _, DuplexStream, ReadBuf},
    sync::oneshot,
};

use super::{Reader, error::root_cause_message, path, request::DEADLINE};
use crate::value::{object::ObjectKey, unreached::Unreached};

/// The channel that carries the forwarded bytes. The other channel carries the kubelet's error message.
const DATA_CHANNEL: u8 = 0;
/// The maximum payload of one WebSocket message, in bytes.
const MAX_MESSAGE_BYTES: usize = 32 << 10;
const BUFFER_BYTES: usize = 256 << 10;

impl Reader {
    /// Opens a stream to a port of a pod. It is closed when dropped.
    ///
    /// # Errors
    ///
    /// If the API server refuses, or the pod does not exist. If nothing is
    /// listening on the port, the first read fails.
    pub async fn forward(
        &self,
        pod: &ObjectKey,
        port: u16,
    ) -> io::Result<impl AsyncRead + AsyncWrite + Unpin + Send + 'static> {
        path::require_valid_names(&path::object(pod)).map_err(io::Error::other)?;
        let pods = kube::core::Request::new(path::collection(pod.kind, pod.namespace.as_deref()));
        let request = pods.portforward(&pod.name, &[port]).map_err(io::Error::other)?;
        let opening = tokio::time::timeout(DEADLINE, self.http.upgrade_client().connect(request)).await;
        let socket = opening
            .map_err(|_| timeout_error(pod))?
            .map_err(|error| connect_error(pod, error))?
            .into_stream();
        let (stream, inner) = tokio::io::duplex(BUFFER_BYTES);
        let (reason_sender, reason) = oneshot::channel();
        tokio::spawn(async move {
            let (mut outgoing, mut incoming) = socket.split();
            let (mut from, mut to) = tokio::io::split(inner);
            let upload = async {
                let mut message = vec![DATA_CHANNEL; 1 + MAX_MESSAGE_BYTES];
                while let Ok(read @ 1..) = from.read(&mut message[1..]).await {
                    if outgoing.send(message[..=read].to_vec().into()).await.is_err() {
                        // Keep the task alive, so that what the pod has already sent can still be read.
                        pending::<()>().await;
                    }
                }
            };
            let download = async {
                let mut reason_sender = Some(reason_sender);
                let mut has_seen_port = [false; 2];
                while let Some(Ok(message)) =
                    incoming.next().await.filter(|next| !next.as_ref().is_ok_and(|frame| frame.is_close()))
                {
                    let bytes = if message.is_binary() { message.into_data() } else { continue };
                    let [channel, rest @ ..] = &*bytes else { continue };
                    if !mem::replace(&mut has_seen_port[usize::from(*channel != DATA_CHANNEL)], true) {
                        continue;
                    }
                    if *channel == DATA_CHANNEL {
                        to.write_all(rest).await.ok()?;
                    } else if !rest.is_empty()
                        && let Some(reason_sender) = reason_sender.take()
                    {
                        reason_sender.send(String::from_utf8_lossy(rest).into_owned()).ok()?;
                    }
                }
                Some(())
            };
            tokio::select! {
                () = upload => {}
                _ = download => {}
            }
            drop((from, to));
            drop(tokio::time::timeout(DEADLINE, outgoing.close()).await);
        });
        Ok(Forwarded { pod: pod.clone(), port, stream, reason: reason.map(Result::ok).boxed() })
    }
}

/// A forwarded stream that reports the kubelet's error message, if there is one, when it closes.
struct Forwarded {
    pod: ObjectKey,
    port: u16,
    stream: DuplexStream,
    reason: BoxFuture<'static, Option<String>>,
}

impl Forwarded {
    /// Takes the kubelet's error. Call this after the stream has closed: any error has arrived by then, because it
    /// is sent over the same connection.
    fn take_kubelet_error(&mut self, cx: &mut Context<'_>) -> Option<io::Error> {
        let Poll::Ready(reason) = self.reason.poll_unpin(cx) else { return None };
        self.reason = pending().boxed();
        let text = describe_kubelet_error(&self.pod, self.port, reason?.trim());
        Some(io::Error::new(io::ErrorKind::ConnectionRefused, text))
    }
}

impl AsyncRead for Forwarded {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let before = buffer.filled().len();
        let room = buffer.remaining();
        let read = Pin::new(&mut self.stream).poll_read(cx, buffer);
        let ended = matches!(read, Poll::Ready(Ok(()))) && room > 0 && buffer.filled().len() == before;
        if ended && let Some(reason) = self.take_kubelet_error(cx) {
            return Poll::Ready(Err(reason));
        }
        read
    }
}

impl AsyncWrite for Forwarded {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        match Pin::new(&mut self.stream).poll_write(cx, bytes) {
            Poll::Ready(Err(error)) => Poll::Ready(Err(self.take_kubelet_error(cx).unwrap_or(error))),
            written => written,
        }
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

fn timeout_error(pod: &ObjectKey) -> io::Error {
    let text = format!("cannot forward a port of `{pod}`: no answer within {} s", DEADLINE.as_secs());
    io::Error::new(io::ErrorKind::TimedOut, text)
}

fn connect_error(pod: &ObjectKey, error: kube::Error) -> io::Error {
    let text = match error {
        kube::Error::Api(status) if status.code == 404 => format!("`{pod}` does not exist"),
        kube::Error::Api(status) if status.message.contains("does not have a host assigned") => {
            format!("`{pod}` has not been assigned to a node yet")
        }
        kube::Error::Api(status) => {
            format!("cannot forward a port of `{pod}`: {}", status.message)
        }
        other => {
            let cause = root_cause_message(&other);
            return io::Error::other(Unreached::ApiServer { pod: pod.clone(), cause });
        }
    };
    io::Error::other(text)
}

/// Shortens the kubelet's error message, which wraps the container runtime's error and includes sandbox IDs and
/// namespace paths.
fn describe_kubelet_error(pod: &ObjectKey, port: u16, message: &str) -> String {
    if message.contains("connection refused") {
        return format!("nothing is listening on port {port} of `{pod}`: connection refused");
    }
    if message.contains("connection reset by peer") || message.contains("broken pipe") {
        return format!("port {port} of `{pod}` closed the connection");
    }
    format!("cannot forward port {port} of `{pod}`: {message}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::value::object::Kind;

    fn pod() -> ObjectKey {
        ObjectKey::new(Kind::Pod, "etcd-orders", "orders-0")
    }

    #[test]
    fn the_errors_of_kubelet_and_runtime_become_one_sentence() {
        let prefix = r#"error forwarding port 2379 to pod e28c64453d79, uid : failed to execute portforward in network namespace "/run/netns/cni-dac44d30": "#;
        let closed = r#"failed to connect to localhost:2379 inside namespace "e28c64453d79", IPv4: dial tcp4 127.0.0.1:2379: connect: connection refused IPv6 dial tcp6: address localhost: no suitable address found"#;
        let reset = "read tcp4 127.0.0.1:39932->127.0.0.1:2379: read: connection reset by peer";
        for (message, wanted) in [
            (
                format!("{prefix}{closed}"),
                "nothing is listening on port 2379 of `Pod/etcd-orders/orders-0`: connection refused",
            ),
            (format!("{prefix}{reset}"), "port 2379 of `Pod/etcd-orders/orders-0` closed the connection"),
            (
                "no such sandbox".to_owned(),
                "cannot forward port 2379 of `Pod/etcd-orders/orders-0`: no such sandbox",
            ),
        ] {
            assert_eq!(describe_kubelet_error(&pod(), 2379, &message), wanted);
        }
    }

    #[test]
    fn an_unreachable_api_server_is_reported_with_the_innermost_reason() {
        let refused_by_system = io::Error::from(io::ErrorKind::ConnectionRefused);
        let error = connect_error(&pod(), kube::Error::Service(Box::new(refused_by_system)));
        assert_eq!(
            error.to_string(),
            "cannot get `Pod/etcd-orders/orders-0` from the API server: connection refused"
        );
    }
}
