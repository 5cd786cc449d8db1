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
            let response = self.0.execute(request).await.map_err(retryable_if_unsent)?;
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

#[cfg(test)]
mod tests {
    use hyper::client::conn::http1;
    use hyper_util::rt::TokioIo;

    use super::*;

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
