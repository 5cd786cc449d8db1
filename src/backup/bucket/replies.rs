//! Limits what is read from the server of a bucket: `object_store` keeps all of a listing or an
//! error in memory, however long it is.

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

/// Marks a request whose reply is read piece by piece, and so can have any size.
#[derive(Clone, Copy, Debug)]
pub struct Streamed;

/// Makes the usual clients, with a limit on their replies.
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
            let response = self.0.execute(request).await?;
            if is_streamed && response.status().is_success() {
                return Ok(response);
            }
            let (parts, body) = response.into_parts();
            match input::body(body, limit::BUCKET_REPLY).await {
                Ok(bytes) => Ok(HttpResponse::from_parts(parts, bytes.into())),
                // This kind is not retried.
                Err(Cut::Exceeded(exceeded)) => Err(HttpError::new(HttpErrorKind::Decode, exceeded)),
                Err(Cut::Broken(error)) => Err(error),
            }
        })
    }
}
