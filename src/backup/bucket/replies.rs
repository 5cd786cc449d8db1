//! Wraps the HTTP client of `object_store`, which would otherwise buffer a listing or an error of any length, and give
//! up on some requests that are safe to retry.

use std::{error::Error, iter};

use futures::future::BoxFuture;
use object_store::{
    ClientOptions,
    client::{
        HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse, HttpService,
        ReqwestConnector,
    },
};

use crate::{
    clients::input::{self, Cut},
    value::limit,
};

/// Marks a request whose response is streamed, and is therefore exempt from the size limit.
#[derive(Clone, Copy, Debug)]
pub struct Streamed;

/// Wraps the default HTTP client to limit the size of responses.
#[derive(Debug)]
pub struct Connector;

impl HttpConnector for Connector {
    fn connect(&self, options: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(HttpClient::new(Limited(ReqwestConnector::default().connect(options)?)))
    }
}

#[derive(Debug)]
struct Limited(HttpClient);

impl HttpService for Limited {
    fn call<'s: 'f, 'f>(&'s self, request: HttpRequest) -> BoxFuture<'f, Result<HttpResponse, HttpError>> {
        Box::pin(async move {
            let is_streamed = request.extensions().get::<Streamed>().is_some();
            // Azure deletes through its batch API.
            let deletes = request.method() == http::Method::DELETE
                || request.uri().query().is_some_and(|query| query.contains("comp=batch"));
            let make_retryable = if deletes { retryable_if_broken } else { retryable_if_unsent };
            let response = self.0.execute(request).await.map_err(make_retryable)?;
            if is_streamed && response.status().is_success() {
                return Ok(response);
            }
            let (parts, body) = response.into_parts();
            match input::body(body, limit::BUCKET_REPLY).await {
                Ok(bytes) => Ok(HttpResponse::from_parts(parts, bytes.into())),
                // `object_store` does not retry `Decode` errors.
                Err(Cut::Exceeded(exceeded)) => Err(HttpError::new(HttpErrorKind::Decode, exceeded)),
                Err(Cut::Broken(error)) => Err(error),
            }
        })
    }
}

/// Lets the library retry a request whose connection was closed before the request was sent. A load balancer without a
/// server behind it closes connections that early, and the library would give up at once.
fn retryable_if_unsent(error: HttpError) -> HttpError {
    let causes = iter::successors(error.source(), |&cause| cause.source());
    let is_unsent = causes.filter_map(|cause| cause.downcast_ref()).any(hyper::Error::is_canceled);
    if is_unsent { HttpError::new(HttpErrorKind::Request, error) } else { error }
}

/// Lets the library retry a deletion whose connection broke. The library would not, but a deletion is safe to repeat.
fn retryable_if_broken(error: HttpError) -> HttpError {
    match error.kind() {
        HttpErrorKind::Interrupted | HttpErrorKind::Timeout => HttpError::new(HttpErrorKind::Request, error),
        _ => retryable_if_unsent(error),
    }
}

#[cfg(test)]
mod tests {
    use hyper::client::conn::http1;
    use hyper_util::rt::TokioIo;
    use tokio::{io::AsyncWriteExt as _, net::TcpListener};

    use super::*;
    use crate::backup::bucket::Bucket;

    #[tokio::test]
    async fn deletion_is_retried_if_its_connection_is_reset() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let endpoint = format!("http://{}", listener.local_addr().unwrap());
        tokio::spawn(async move {
            let (first, _) = listener.accept().await.unwrap();
            // Closing a socket with unread data resets its connection.
            first.peek(&mut [0]).await.unwrap();
            drop(first);
            let (mut second, _) = listener.accept().await.unwrap();
            second.peek(&mut [0]).await.unwrap();
            second.write_all(b"HTTP/1.1 204 No Content\r\n\r\n").await.unwrap();
            std::future::pending::<()>().await;
        });
        let variables = [
            ("AWS_ENDPOINT_URL", endpoint.as_str()),
            ("AWS_ACCESS_KEY_ID", "id"),
            ("AWS_SECRET_ACCESS_KEY", "key"),
        ];
        let variables = variables.map(|(name, value)| (name.to_owned(), value.to_owned()));
        let address = "s3://backups/a.db".parse().unwrap();
        Bucket::with(&address, variables, None).unwrap().delete(&address).await.unwrap();
    }

    #[tokio::test]
    async fn request_is_retried_if_its_connection_closes_before_it_is_sent() {
        let (near, _far) = tokio::io::duplex(64);
        let (mut sender, connection) = http1::handshake(TokioIo::new(near)).await.unwrap();
        let response = sender.send_request(http::Request::new(String::new()));
        drop(connection);
        let unsent = HttpError::new(HttpErrorKind::Unknown, response.await.unwrap_err());
        assert_eq!(retryable_if_unsent(unsent).kind(), HttpErrorKind::Request);

        let other = HttpError::new(HttpErrorKind::Unknown, std::io::Error::other("connection closed"));
        assert_eq!(retryable_if_unsent(other).kind(), HttpErrorKind::Unknown);
    }
}
