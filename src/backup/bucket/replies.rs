//! Limits the size of a bucket server's responses. `object_store` would otherwise buffer a listing or an error of
//! any length.

use futures::future::BoxFuture;
use object_store::{
    ClientOptions,
    client::{
        HttpClient, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpResponse, HttpService,
        ReqwestConnector,
    },
};

use super::outage::retryable_if_unsent;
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
