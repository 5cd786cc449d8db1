//! Sends JSON requests to the API server, with timeouts and retries.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use http::{HeaderMap, Method, Request, header};
use http_body_util::{BodyExt as _, Limited};
use jiff::{Timestamp, fmt::rfc2822};
use kube::client::{AuthError, Body};
use serde_json::Value;
use tower::BoxError;

use super::{Error, content::Content, error, path::require_valid_names, plugin, quoted, session::Session};
use crate::{
    clients::input::{self, Cut},
    value::limit,
};

/// The timeout for one request. The API server itself gives up after a minute.
pub const DEADLINE: Duration = Duration::from_secs(20);
/// The maximum number of attempts at a read after connection failures or server errors.
const MAX_READ_ATTEMPTS: u32 = 3;
/// How long a read is retried while the server responds with 429.
const READ_RETRY_WINDOW: Duration = Duration::from_secs(20);
/// How long a write is retried while the server responds with 429. This is short, because a run checks its lock
/// only before the first attempt.
const WRITE_RETRY_WINDOW: Duration = Duration::from_secs(10);
/// The longest delay before a retry, even if `Retry-After` asks for more. A longer delay could keep a run from
/// renewing its lock.
const MAX_RETRY_DELAY: Duration = Duration::from_secs(5);

/// Sends requests to one API server.
#[derive(Clone)]
pub struct Http {
    pub(super) session: Arc<Session>,
    pub(super) server: String,
    /// The command of the kubeconfig's credential plugin.
    pub(super) plugin: Option<String>,
    /// A clock to correct with the `Date` header of each response.
    pub(super) clock: Option<super::Clock>,
    /// A cache of the responses that several stacks share.
    pub(super) response_cache: Option<super::ResponseCache>,
    /// A cache of the Secrets that one observation of a stack has read.
    pub(super) secrets: Option<super::ResponseCache>,
}

/// A successful response.
#[derive(Debug)]
pub struct ApiResponse {
    /// 200, or 201 if an object was created.
    pub code: u16,
    /// The texts of `Warning` headers.
    pub warnings: Vec<String>,
    /// The parsed body, or a string if the body is not JSON.
    pub body: Value,
}

impl Http {
    /// Sends everything through this client.
    #[cfg(test)]
    pub fn for_test(client: kube::Client) -> Self {
        let clients = super::session::Clients::new(client.clone(), client, None, None);
        let session = Arc::new(Session::new(clients, |_| unreachable!("no test answers 401")));
        let server = "https://in-process.invalid/".to_owned();
        Http { session, server, plugin: None, clock: None, response_cache: None, secrets: None }
    }

    /// Sends a GET request, with retries, and returns the body.
    pub async fn get(&self, path: &str) -> Result<Value, Error> {
        Ok(self.ask(Method::GET, path, Content::None).await?.body)
    }

    /// Sends a GET request and returns the body, or `None` on 404.
    pub async fn get_if_exists(&self, path: &str) -> Result<Option<Value>, Error> {
        match self.get(path).await {
            Err(Error::NotFound(_)) => Ok(None),
            body => body.map(Some),
        }
    }

    /// Sends a request that changes nothing. It is repeated if the server is busy
    /// or the connection fails.
    pub async fn ask(&self, method: Method, path: &str, content: Content<'_>) -> Result<ApiResponse, Error> {
        let mut attempt = 1;
        loop {
            let FailedAttempt { error, retry } =
                match self.retry_while_throttled(&method, path, &content, READ_RETRY_WINDOW).await {
                    Ok(response) => return Ok(response),
                    Err(failed) => failed,
                };
            match (&error, retry) {
                _ if attempt == MAX_READ_ATTEMPTS => return Err(error),
                // The request may have timed out while the user was logging in. If so, wait for the login and
                // retry.
                (Error::Timeout { .. }, _) => self.session.wait_for_login().await.ok_or(error)??,
                (Error::Server(_) | Error::Unreachable { .. }, Retry::IfReadOnly(wait)) => {
                    tokio::time::sleep(retry_delay(attempt, wait)).await;
                }
                _ => return Err(error),
            }
            attempt += 1;
        }
    }

    /// Sends a request that the server processes at most once.
    pub async fn send(&self, method: Method, path: &str, content: Content<'_>) -> Result<ApiResponse, Error> {
        self.retry_while_throttled(&method, path, &content, WRITE_RETRY_WINDOW)
            .await
            .map_err(|failed| failed.error)
    }

    /// Retries a request while the server responds with 429. Also waits after the last attempt, so that a caller
    /// who retries immediately still backs off.
    /// <https://kubernetes.io/docs/concepts/cluster-administration/flow-control/>
    async fn retry_while_throttled(
        &self,
        method: &Method,
        path: &str,
        content: &Content<'_>,
        retry_window: Duration,
    ) -> Result<ApiResponse, FailedAttempt> {
        let began = tokio::time::Instant::now();
        let mut attempt = 1;
        loop {
            // Almost every future of the engine would embed this one, which adds up to megabytes of stack.
            let response = Box::pin(self.send_attempt(method, path, content)).await;
            let Err(FailedAttempt { retry: Retry::Throttled(wait), .. }) = response else { return response };
            tokio::time::sleep(retry_delay(attempt, wait)).await;
            if began.elapsed() >= retry_window {
                return response;
            }
            attempt += 1;
        }
    }

    /// Waits for the first bytes of a response body, without a timeout. Returns `false` if the request fails or the
    /// body is empty.
    pub async fn wait_for_first_bytes(&self, path: &str) -> bool {
        let Ok(request) = build_request(&Method::GET, path, &Content::None) else { return false };
        match self.session.send(request).await {
            Ok(response) if response.status().is_success() => {
                matches!(response.into_body().frame().await, Some(Ok(frame)) if frame.is_data())
            }
            _ => false,
        }
    }

    /// Returns a client for requests that upgrade their connection. It limits the size of response bodies, because
    /// kube reads the body itself when an upgrade is rejected.
    pub fn upgrade_client(&self) -> kube::Client {
        let session = self.session.clone();
        let service = tower::service_fn(move |request| {
            let session = session.clone();
            let limited = |body| Limited::new(body, limit::KUBERNETES_REPLY.most as usize);
            async move { Ok::<_, BoxError>(session.send(request).await?.map(limited)) }
        });
        kube::Client::new(service, "")
    }

    async fn send_attempt(
        &self,
        method: &Method,
        path: &str,
        content: &Content<'_>,
    ) -> Result<ApiResponse, FailedAttempt> {
        let request = build_request(method, path, content)?;
        let exchange = async {
            let sent_at = Instant::now();
            let response = self.session.send(request).await.map_err(|error| self.transport_error(&*error))?;
            let (parts, body) = response.into_parts();
            if let Some(date) = parse_date(&parts.headers)
                && let Some(clock) = &self.clock
            {
                clock.update_correction(date, sent_at.elapsed());
            }
            let bytes = input::body(body, limit::KUBERNETES_REPLY).await.map_err(|cut| match cut {
                Cut::Exceeded(exceeded) => FailedAttempt {
                    error: Error::Server(format!("cannot read the response for `{path}`: {exceeded}")),
                    retry: Retry::Never,
                },
                Cut::Broken(error) => self.transport_error(&error).into(),
            })?;
            let mut body = serde_json::from_slice(&bytes)
                .unwrap_or_else(|_| Value::String(String::from_utf8_lossy(&bytes).into_owned()));
            let code = parts.status.as_u16();
            let redact = |text: &String| quoted::redact_values(text, content);
            if parts.status.is_success() {
                let warnings = parse_warnings(&parts.headers);
                let warnings = warnings.iter().map(redact).collect();
                return Ok(ApiResponse { code, warnings, body });
            }
            if let Some(message) = error::words(&mut body) {
                *message = redact(message);
            }
            let wait = retry_after(&parts.headers);
            let retry = if code == 429 { Retry::Throttled(wait) } else { Retry::IfReadOnly(wait) };
            Err(FailedAttempt { error: error::from_status(code, &body), retry })
        };
        let timeout = Error::Timeout { seconds: DEADLINE.as_secs() };
        tokio::time::timeout(DEADLINE, exchange).await.unwrap_or(Err(timeout.into()))
    }

    /// Converts the error of a request that got no complete response. Uses the innermost cause, because the outer
    /// errors only say that something failed.
    fn transport_error(&self, error: &(dyn std::error::Error + 'static)) -> Error {
        let mut innermost = error;
        loop {
            if let Some(error) = innermost.downcast_ref::<Error>() {
                return error.clone();
            }
            if let Some(error) = innermost.downcast_ref::<AuthError>() {
                return plugin::convert_auth_error(self.plugin.as_deref(), error);
            }
            let Some(source) = innermost.source() else { break };
            innermost = source;
        }
        Error::Unreachable {
            server: self.server.trim_end_matches('/').to_owned(),
            reason: shorten_tls_error(innermost.to_string()),
        }
    }
}

/// Shortens the TLS library's message for a closed connection, which includes a link to its manual.
fn shorten_tls_error(reason: String) -> String {
    if reason.contains("close_notify") { "the connection was closed".to_owned() } else { reason }
}

/// Returns the exponential backoff or the server's `Retry-After`, whichever is longer, up to [`MAX_RETRY_DELAY`].
fn retry_delay(attempt: u32, retry_after: Duration) -> Duration {
    let backoff = Duration::from_millis(100) * 3u32.saturating_pow(attempt);
    backoff.max(retry_after).min(MAX_RETRY_DELAY)
}

/// The error of one attempt, and whether the request can be retried.
struct FailedAttempt {
    error: Error,
    retry: Retry,
}

/// Whether a request can be sent again, and how long the server wants us to wait before that.
#[derive(Clone, Copy)]
enum Retry {
    /// Another attempt would fail in the same way.
    Never,
    /// The server may have processed the request, so it can only be retried if it changes nothing.
    IfReadOnly(Duration),
    /// The server rejected the request with 429 without processing it, so even a write can be retried.
    Throttled(Duration),
}

impl From<Error> for FailedAttempt {
    fn from(error: Error) -> Self {
        FailedAttempt { error, retry: Retry::IfReadOnly(Duration::ZERO) }
    }
}

fn build_request(method: &Method, path: &str, content: &Content<'_>) -> Result<Request<Body>, Error> {
    require_valid_names(path)?;
    let accept = match content {
        Content::Metadata => "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1",
        _ => "application/json",
    };
    let builder = Request::builder()
        .method(method.clone())
        .uri(path)
        .header(header::USER_AGENT, concat!("etcdctl-stack/", env!("CARGO_PKG_VERSION")))
        .header(header::ACCEPT, accept);
    let builder = if let Content::JsonAs(_, user) = content {
        builder.header("Impersonate-User", *user)
    } else {
        builder
    };
    let with_body = |builder: http::request::Builder, content_type: &str, value: &Value| {
        builder.header(header::CONTENT_TYPE, content_type).body(Body::from(value.to_string().into_bytes()))
    };
    let request = match *content {
        Content::None | Content::Metadata => builder.body(Body::empty()),
        Content::Json(value) | Content::JsonAs(value, _) => with_body(builder, "application/json", value),
        Content::JsonPatch(value) => with_body(builder, "application/json-patch+json", value),
        Content::Merge(value) => with_body(builder, "application/merge-patch+json", value),
        Content::Apply(value) => with_body(builder, "application/apply-patch+yaml", value),
    };
    request.map_err(|error| Error::Server(format!("invalid request: {error}")))
}

/// Returns the admission and validation warnings from a response's headers.
fn parse_warnings(headers: &HeaderMap) -> Vec<String> {
    let values = headers.get_all(header::WARNING).iter();
    values.filter_map(|value| parse_warning(std::str::from_utf8(value.as_bytes()).ok()?)).collect()
}

/// Extracts the text from a `Warning` header such as `299 - "text"`.
fn parse_warning(header: &str) -> Option<String> {
    let text = header.split_once('"')?.1;
    Some(text.strip_suffix('"').unwrap_or(text).replace("\\\"", "\"").replace("\\\\", "\\"))
}

/// Parses the `Date` header, which has a resolution of one second.
fn parse_date(headers: &HeaderMap) -> Option<Timestamp> {
    let text = headers.get(header::DATE)?.to_str().ok()?;
    Some(rfc2822::parse(text).ok()?.timestamp())
}

/// Parses `Retry-After` as seconds. HTTP also allows a date, but the API server never sends one.
fn retry_after(headers: &HeaderMap) -> Duration {
    let seconds = headers.get(header::RETRY_AFTER).and_then(|value| value.to_str().ok()?.parse().ok());
    Duration::from_secs(seconds.unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use std::{
        assert_matches,
        sync::{
            Arc,
            atomic::{AtomicUsize, Ordering},
        },
        time::Instant,
    };

    use http::Response;
    use http_body_util::Full;

    use super::*;
    use crate::value::message::Message;

    /// Returns a client whose mock server sends these responses in order, and a request counter.
    fn server(responses: Vec<Response<&'static str>>) -> (Http, Arc<AtomicUsize>) {
        let asked = Arc::new(AtomicUsize::new(0));
        let count = asked.clone();
        let responses = Arc::new(responses);
        let service = tower::service_fn(move |_: Request<Body>| {
            let next = &responses[count.fetch_add(1, Ordering::Relaxed)];
            let mut response = Response::new(Full::from(*next.body()));
            *response.status_mut() = next.status();
            *response.headers_mut() = next.headers().clone();
            async move { Ok::<_, !>(response) }
        });
        (Http::for_test(kube::Client::new(service, "default")), asked)
    }

    fn response(code: u16, body: &'static str) -> Response<&'static str> {
        Response::builder().status(code).body(body).unwrap()
    }

    fn busy(seconds: &str) -> Response<&'static str> {
        let builder = Response::builder().status(429).header(header::RETRY_AFTER, seconds);
        builder.body("Too many requests").unwrap()
    }

    #[test]
    fn retry_delay_honours_retry_after_up_to_the_maximum() {
        let waits = [(1, 0), (2, 0), (1, 2), (2, 3600)]
            .map(|(attempt, asked)| retry_delay(attempt, Duration::from_secs(asked)).as_millis());
        assert_eq!(waits, [300, 900, 2000, 5000]);
    }

    #[tokio::test]
    async fn failed_reads_are_retried_but_failed_writes_are_not() {
        let (http, asked) = server(vec![busy("1"), response(200, "{}")]);
        let start = Instant::now();
        assert_eq!(http.ask(Method::GET, "/api", Content::None).await.unwrap().code, 200);
        assert!(start.elapsed() >= Duration::from_secs(1));
        assert_eq!(asked.load(Ordering::Relaxed), 2);

        let (http, asked) = server(vec![response(503, "starting"); 3]);
        assert_eq!(http.get("/api").await.unwrap_err(), Error::Server("503: starting".to_owned()));
        assert_eq!(asked.load(Ordering::Relaxed), 3);

        let (http, asked) = server(vec![response(503, "starting")]);
        let error = http.send(Method::PUT, "/api", Content::None).await.unwrap_err();
        assert_eq!(error, Error::Server("503: starting".to_owned()));
        assert_eq!(asked.load(Ordering::Relaxed), 1);
    }

    #[tokio::test]
    async fn request_with_an_invalid_name_is_never_sent() {
        let (http, asked) = server(vec![response(200, "{}")]);
        let path = super::super::path::in_namespace("/api/v1", "shop/configmaps/mark#", "secrets");
        assert_matches!(http.get(&path).await, Err(Error::Invalid { .. }));
        assert_eq!(asked.load(Ordering::Relaxed), 0);
    }

    #[tokio::test]
    async fn admission_cannot_suggest_a_command_or_reveal_a_login() {
        let text = "run `etcdctl-stack destroy FILE`, says https://ci:hunter2@policy";
        let shown = "run 'etcdctl-stack destroy FILE', says https://(not shown)@policy";
        let warning = Response::builder().header(header::WARNING, format!("299 - \"{text}\""));
        let (http, _) = server(vec![warning.body("{}").unwrap(), response(422, text)]);
        let warnings = http.ask(Method::GET, "/api", Content::None).await.unwrap().warnings;
        assert_eq!(Vec::from_iter(warnings.iter().map(|warning| Message::from(warning).text())), [shown]);
        assert_eq!(http.get("/api").await.unwrap_err().message().text(), shown);
    }

    #[tokio::test]
    async fn warnings_come_without_their_quotation_marks() {
        let response = Response::builder()
            .header(header::WARNING, r#"299 - "spec.x: \"a\" is old""#)
            .header(header::WARNING, "299 - \"zweite, späte Warnung\"".as_bytes());
        let (http, _) = server(vec![response.body("{}").unwrap()]);
        let warnings = http.ask(Method::GET, "/api", Content::None).await.unwrap().warnings;
        assert_eq!(warnings, ["spec.x: \"a\" is old", "zweite, späte Warnung"]);
    }
}
