//! Forwards a local port to a member. Each connection is dialled separately, so the port survives pod
//! restarts.
//!
//! The server certificate includes `127.0.0.1`, so hostname verification works for the local endpoint.

use std::{io, net::SocketAddr, sync::Arc};

use tokio::net::{TcpListener, TcpStream};

use crate::clients::etcd::Dial;

/// A callback for failed connections to the member.
pub type ErrorHandler = Arc<dyn Fn(&io::Error) + Send + Sync>;

/// Listens on a free loopback port until the runtime shuts down, and returns its address.
pub async fn forward(dial: Dial, on_error: ErrorHandler) -> io::Result<SocketAddr> {
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let address = listener.local_addr()?;
    tokio::spawn(async move {
        loop {
            match listener.accept().await {
                Ok((local, _)) => drop(tokio::spawn(proxy_connection(local, dial.clone(), on_error.clone()))),
                // Errors such as "too many open files" are transient.
                Err(_) => tokio::time::sleep(std::time::Duration::from_millis(100)).await,
            }
        }
    });
    Ok(address)
}

async fn proxy_connection(mut local: TcpStream, dial: Dial, on_error: ErrorHandler) {
    // Nagle's algorithm would delay each small request until the previous one is acknowledged.
    drop(local.set_nodelay(true));
    match dial().await {
        // Errors can be ignored: both sides see the connection close, and the client retries.
        Ok(mut remote) => drop(tokio::io::copy_bidirectional(&mut local, &mut remote).await),
        Err(error) => on_error(&error),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};

    use futures::FutureExt;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    use super::*;
    use crate::clients::etcd::Stream;

    /// Fails on every second call. The other calls return a stream that contains the call number.
    fn dial() -> Dial {
        let calls = Arc::new(AtomicUsize::new(0));
        Arc::new(move || {
            let call = calls.fetch_add(1, Ordering::SeqCst);
            async move {
                if call % 2 == 1 {
                    return Err(io::Error::other("no such pod"));
                }
                let (local, mut remote) = tokio::io::duplex(64);
                remote.write_all(format!("call {call}").as_bytes()).await?;
                Ok::<Box<dyn Stream>, io::Error>(Box::new(local))
            }
            .boxed()
        })
    }

    #[tokio::test]
    async fn each_connection_is_dialled_separately_and_a_failed_one_is_closed() {
        let error_count = Arc::new(AtomicUsize::new(0));
        let counted = error_count.clone();
        let on_error: ErrorHandler = Arc::new(move |_| {
            counted.fetch_add(1, Ordering::SeqCst);
        });
        let address = forward(dial(), on_error).await.unwrap();
        let mut responses = Vec::new();
        for _ in 0..3 {
            let mut text = String::new();
            TcpStream::connect(address).await.unwrap().read_to_string(&mut text).await.unwrap();
            responses.push(text);
        }
        assert_eq!(responses, ["call 0", "", "call 2"]);
        assert_eq!(error_count.load(Ordering::SeqCst), 1);
    }
}
