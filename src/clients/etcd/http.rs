//! Sends HTTP/1.1 requests to a member, using a new connection for each.

use std::{io, time::Duration};

use bytes::Bytes;
use http::{Request, Response, StatusCode};
use http_body_util::{BodyExt, Full, combinators::BoxBody};
use hyper::{body::Incoming, client::conn::http1};
use hyper_util::rt::TokioIo;

use super::{Error, READ_DEADLINE, Stream};
use crate::{clients::input, value::limit};

pub(super) type Body = BoxBody<Bytes, io::Error>;

pub(super) fn build_get_request(host: &str, path: &str) -> http::Result<Request<Body>> {
    let empty_body = Full::default().map_err(|never| match never {}).boxed();
    Request::builder().uri(path).header("host", host).body(empty_body)
}

/// Sends a GET request for `path` and returns the response body.
pub(crate) async fn fetch_body(
    stream: impl Future<Output = io::Result<Box<dyn Stream>>>,
    path: &str,
) -> Result<Vec<u8>, Error> {
    fetch_body_if_found(stream, path).await?.ok_or_else(|| status_error(path, StatusCode::NOT_FOUND))
}

/// Sends a GET request for `path`. Returns the response body, or `None` on a 404.
pub(super) async fn fetch_body_if_found(
    stream: impl Future<Output = io::Result<Box<dyn Stream>>>,
    path: &str,
) -> Result<Option<Vec<u8>>, Error> {
    let page = async {
        let response = send_request(stream.await, build_get_request("localhost", path)).await?;
        match response.status() {
            StatusCode::NOT_FOUND => return Ok(None),
            status if !status.is_success() => return Err(status_error(path, status)),
            _ => {}
        }
        let page = input::body(response.into_body(), limit::ETCD_REPLY).await;
        page.map(Some).map_err(|_| Error::Ambiguous(format!("`{path}` was cut off")))
    };
    with_timeout(READ_DEADLINE, page).await
}

fn status_error(path: &str, status: StatusCode) -> Error {
    Error::Unusable(format!("`{path}` answered {status}"))
}

/// Sends a single request over `stream`.
pub(super) async fn send_request(
    stream: io::Result<Box<dyn Stream>>,
    request: http::Result<Request<Body>>,
) -> Result<Response<Incoming>, Error> {
    let request = request.map_err(|error| Error::Unusable(error.to_string()))?;
    let stream = stream.map_err(|error| Error::Unreachable((&error).into()))?;
    let opened = http1::handshake(TokioIo::new(stream)).await;
    let (mut sender, connection) = opened.map_err(|error| Error::unreachable(error.to_string()))?;
    // The task exits once the response body has been read or dropped.
    tokio::spawn(connection);
    sender.send_request(request).await.map_err(|error| {
        let cause = std::error::Error::source(&error).map(ToString::to_string);
        Error::Ambiguous(cause.unwrap_or_else(|| error.to_string()))
    })
}

/// Awaits a response, and reports a timeout as `Error::Ambiguous`.
pub(super) async fn with_timeout<T>(
    time: Duration,
    response: impl Future<Output = Result<T, Error>>,
) -> Result<T, Error> {
    let timeout_error = || Error::Ambiguous(format!("no answer within {} s", time.as_secs()));
    tokio::time::timeout(time, response).await.unwrap_or_else(|_| Err(timeout_error()))
}
