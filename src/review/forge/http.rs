//! Sends HTTP requests to a forge, retries them, and converts failed responses into errors.
//!
//! Any request can be retried after a pause if the server did not accept it: a 429, a 403 that signals a rate
//! limit, or a failure to connect. After a 5xx or a broken connection the server may have processed the
//! request, so only idempotent requests are retried. A 503 with `Retry-After` counts as a rate limit.
//!
//! No other file in `forge` uses `reqwest`.

use std::{
    fmt,
    sync::Arc,
    sync::atomic::{AtomicU64, Ordering},
    time::Duration,
};

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use reqwest::{
    Client, Method, StatusCode,
    header::{CONTENT_TYPE, HeaderMap, HeaderName, HeaderValue},
    redirect::Policy,
};
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::Error;
use crate::{
    clients::input::{self, Cut},
    value::{
        limit,
        object::{items, words},
        url::without_login,
    },
};

/// The largest page size that GitHub and GitLab allow.
/// <https://docs.github.com/en/rest/using-the-rest-api/using-pagination-in-the-rest-api>,
/// <https://docs.gitlab.com/api/rest/#pagination>
pub(super) const PAGE: usize = 100;

/// The maximum number of attempts for one request. `Forge::create` uses the same limit for its own retries.
pub(super) const MAX_ATTEMPTS: usize = 5;

/// The timeout for one attempt. GitHub itself gives up after ten seconds.
/// <https://docs.github.com/en/rest/using-the-rest-api/troubleshooting-the-rest-api#timeouts>
const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

/// The number of seconds to wait if a rate limit response gives no reset time.
/// <https://docs.github.com/en/rest/using-the-rest-api/rate-limits-for-the-rest-api#exceeding-the-rate-limit>
const DEFAULT_RATE_LIMIT_SECONDS: u64 = 60;

/// An API token. It is sent in a header and hidden from `Debug` output.
#[derive(Clone)]
pub struct Token(HeaderValue);

impl Token {
    /// Creates a token, trimming any surrounding whitespace.
    ///
    /// # Errors
    ///
    /// Fails if `text` is not a valid HTTP header value. The error does not contain the token.
    pub fn new(text: &str) -> Result<Self, String> {
        let value = HeaderValue::from_str(text.trim());
        let mut value = value.map_err(|_| "the token contains a line break or another control character")?;
        value.set_sensitive(true);
        Ok(Token(value))
    }

    /// Returns `Bearer TOKEN`, for the `Authorization` header.
    pub(super) fn bearer_header_value(&self) -> HeaderValue {
        let text = [b"Bearer ", self.0.as_bytes()].concat();
        let mut value = HeaderValue::from_bytes(&text).expect("checked by `Token::new`");
        value.set_sensitive(true);
        value
    }

    pub(super) fn header_value(&self) -> HeaderValue {
        self.0.clone()
    }
}

impl fmt::Debug for Token {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Token(hidden)")
    }
}

/// The time budget for waiting between retries (`--patience`), shared by all requests.
#[derive(Clone, Debug)]
pub struct RetryBudget {
    /// The remaining budget in milliseconds.
    left: Arc<AtomicU64>,
    /// Returns the Unix time in seconds. Some rate limits give their reset time as a timestamp.
    now: fn() -> i64,
}

impl RetryBudget {
    /// Creates a budget that allows waiting for `longest` in total. `now` must return the current Unix time in seconds.
    pub fn new(longest: Duration, now: fn() -> i64) -> Self {
        let milliseconds = u64::try_from(longest.as_millis()).unwrap_or(u64::MAX);
        RetryBudget { left: Arc::new(AtomicU64::new(milliseconds)), now }
    }

    /// Deducts `wait` from the budget. If the budget is too small, leaves it unchanged and returns false.
    fn deduct_wait(&self, wait: Duration) -> bool {
        let wanted = u64::try_from(wait.as_millis()).unwrap_or(u64::MAX);
        let take = |left: u64| left.checked_sub(wanted);
        self.left.try_update(Ordering::Relaxed, Ordering::Relaxed, take).is_ok()
    }
}

/// Returns the delay after `tries` failed attempts. It starts at 250 ms and doubles up to 8 s.
pub(super) fn backoff(tries: usize) -> Duration {
    let step = u32::try_from(tries.saturating_sub(1)).unwrap_or(u32::MAX).min(5);
    Duration::from_millis(250).saturating_mul(2u32.pow(step))
}

/// An HTTP request, without its headers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sent {
    /// The HTTP method, such as `POST`.
    pub method: &'static str,
    /// The URL.
    pub url: String,
    /// The body, as JSON.
    pub body: Option<Value>,
}

/// Whether a request can be retried when the server may already have processed it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Retry {
    /// The request is idempotent.
    Safe,
    /// A retry could create a duplicate.
    Unsafe,
}

/// Describes an API operation: whether it can be retried, and which action and permission to name if it fails.
#[derive(Clone, Copy, Debug)]
pub(super) struct Purpose {
    pub(super) what: &'static str,
    pub(super) right: &'static str,
    pub(super) retry: Retry,
}

/// A successful response.
#[derive(Debug)]
pub(super) struct Response {
    pub(super) headers: HeaderMap,
    pub(super) body: Value,
}

/// An HTTP client for one forge.
#[derive(Debug)]
pub(super) struct Http {
    client: Client,
    server: String,
    /// Tells from the headers of a response whether a list has ended.
    is_last_page: fn(&HeaderMap) -> bool,
    retry_budget: RetryBudget,
}

impl Http {
    /// Creates a client for the server at `url`. It uses the environment's proxy settings and the system's CAs.
    pub(super) fn new(
        url: &str,
        headers: &[(&'static str, HeaderValue)],
        is_last_page: fn(&HeaderMap) -> bool,
        retry_budget: RetryBudget,
    ) -> Result<Self, Error> {
        let server = reqwest::Url::parse(url).ok().and_then(|url| url.host_str().map(str::to_owned));
        let unusable = |reason: String| Error::Unreachable { server: without_login(url), reason };
        let server = server.ok_or_else(|| unusable("it is not a URL".to_owned()))?;
        let map = headers.iter().map(|(name, value)| (HeaderName::from_static(name), value.clone()));
        let client = Client::builder()
            .user_agent(concat!("etcdctl-stack/", env!("CARGO_PKG_VERSION")))
            .default_headers(map.collect())
            // A redirect could leak the token to another host, or turn a POST into a GET.
            .redirect(Policy::none())
            .connect_timeout(Duration::from_secs(10))
            .timeout(REQUEST_TIMEOUT)
            .build()
            .map_err(|error| unusable(innermost_cause(&error)))?;
        Ok(Http { client, server, is_last_page, retry_budget })
    }

    /// Sends a request, and retries if that may help.
    pub(super) async fn send(&self, sent: &Sent, purpose: Purpose) -> Result<Response, Error> {
        let mut tries = 1;
        loop {
            let (error, wait) = match self.send_once(sent, purpose).await {
                Ok(response) => return Ok(response),
                Err(AttemptFailure::Permanent(error)) => return Err(error),
                Err(AttemptFailure::Limited(seconds)) => {
                    let left = self.retry_budget.left.load(Ordering::Relaxed) / 1000;
                    let error = Error::Limited { server: self.server.clone(), seconds, left };
                    (error, Duration::from_secs(seconds).max(backoff(tries)))
                }
                Err(AttemptFailure::Transient(error)) => {
                    if error.is_lost() && purpose.retry == Retry::Unsafe {
                        return Err(error);
                    }
                    (error, backoff(tries))
                }
            };
            if tries >= MAX_ATTEMPTS || !self.retry_budget.deduct_wait(wait) {
                return Err(error);
            }
            tokio::time::sleep(wait).await;
            tries += 1;
        }
    }

    async fn send_once(&self, sent: &Sent, purpose: Purpose) -> Result<Response, AttemptFailure> {
        let method = Method::from_bytes(sent.method.as_bytes()).unwrap_or(Method::GET);
        let mut request = self.client.request(method, &sent.url);
        if let Some(body) = &sent.body {
            request = request.header(CONTENT_TYPE, "application/json").body(body.to_string());
        }
        let response = request.send().await.map_err(|error| self.transport_failure(&error))?;
        let status = response.status();
        let headers = response.headers().clone();
        let bytes = input::body(reqwest::Body::from(response), limit::FORGE_REPLY).await;
        let bytes = bytes.map_err(|cut| match cut {
            Cut::Exceeded(exceeded) => {
                AttemptFailure::Permanent(self.unexpected_response_error(&exceeded.to_string()))
            }
            Cut::Broken(error) => self.transport_failure(&error),
        })?;
        let body = serde_json::from_str::<Value>(&String::from_utf8_lossy(&bytes));
        if status.is_success() {
            let body = body.map_err(|error| {
                AttemptFailure::Permanent(self.unexpected_response_error(&error.to_string()))
            })?;
            return Ok(Response { headers, body });
        }
        let message = error_message(status, body.ok().as_ref());
        Err(self.status_failure(status, &headers, message, sent, purpose))
    }

    /// Converts a transport error into a retryable failure. The URL is omitted because it adds nothing.
    fn transport_failure(&self, error: &reqwest::Error) -> AttemptFailure {
        let server = self.server.clone();
        let reason = innermost_cause(error);
        let error = if error.is_connect() {
            Error::Unreachable { server, reason }
        } else {
            Error::Lost { server, reason }
        };
        AttemptFailure::Transient(error)
    }

    fn status_failure(
        &self,
        status: StatusCode,
        headers: &HeaderMap,
        message: String,
        sent: &Sent,
        Purpose { what, right, .. }: Purpose,
    ) -> AttemptFailure {
        let server = self.server.clone();
        if let Some(seconds) = self.rate_limit_seconds(status, headers, &message) {
            return AttemptFailure::Limited(seconds);
        }
        AttemptFailure::Permanent(match status.as_u16() {
            401 => Error::Unauthorized { server, message },
            403 => Error::Forbidden { what, message, right },
            404 => Error::NotFound { what, url: without_login(without_query(&sent.url)) },
            400 | 413 | 422 if message.contains("too long") || status.as_u16() == 413 => {
                Error::TooLong(message)
            }
            300..=399 => Error::Refused { what, message: format!("{server} redirects elsewhere ({status})") },
            500..=599 => return AttemptFailure::Transient(Error::Server { server, message }),
            _ => Error::Refused { what, message },
        })
    }

    /// Returns the number of seconds to wait, or `None` if the response is not a rate limit.
    fn rate_limit_seconds(&self, status: StatusCode, headers: &HeaderMap, message: &str) -> Option<u64> {
        let number = |name: &str| headers.get(name)?.to_str().ok()?.trim().parse::<i64>().ok();
        let retry_after = number("retry-after").and_then(|seconds| u64::try_from(seconds).ok());
        let is_used_up = number("x-ratelimit-remaining") == Some(0);
        let mentions_rate_limit = message.to_lowercase().contains("rate limit");
        match status.as_u16() {
            429 => {}
            403 if is_used_up || mentions_rate_limit || retry_after.is_some() => {}
            // A server that is temporarily down can give the expected downtime in `Retry-After`.
            503 => return retry_after,
            _ => return None,
        }
        let reset = number("x-ratelimit-reset").or_else(|| number("ratelimit-reset"));
        let seconds = match (retry_after, reset) {
            (Some(seconds), _) => seconds,
            (None, Some(reset)) if is_used_up => {
                u64::try_from(reset - (self.retry_budget.now)()).unwrap_or(0) + 1
            }
            _ => DEFAULT_RATE_LIMIT_SECONDS,
        };
        Some(seconds)
    }

    /// Sends a GET request and deserializes the JSON response.
    pub(super) async fn get_json<T: DeserializeOwned>(
        &self,
        url: String,
        purpose: Purpose,
    ) -> Result<T, Error> {
        self.parse_body(self.send(&Sent { method: "GET", url, body: None }, purpose).await?.body)
    }

    /// Fetches every page of a list. `url` must end in `?` or `&`.
    ///
    /// We build each page's URL ourselves. Following the server's links could send the token to another host.
    pub(super) async fn read_all_pages<T: DeserializeOwned>(
        &self,
        url: &str,
        purpose: Purpose,
    ) -> Result<Vec<T>, Error> {
        let mut all = Vec::new();
        for page in 1.. {
            limit::FORGE_LIST
                .admit(page)
                .map_err(|exceeded| self.unexpected_response_error(&exceeded.to_string()))?;
            let url = format!("{url}per_page={PAGE}&page={page}");
            let response = self.send(&Sent { method: "GET", url, body: None }, purpose).await?;
            all.extend(self.parse_body::<Vec<T>>(response.body)?);
            if (self.is_last_page)(&response.headers) {
                break;
            }
        }
        Ok(all)
    }

    pub(super) fn parse_body<T: DeserializeOwned>(&self, body: Value) -> Result<T, Error> {
        serde_json::from_value(body).map_err(|error| self.unexpected_response_error(&error.to_string()))
    }

    pub(super) fn unexpected_response_error(&self, reason: &str) -> Error {
        Error::Unexpected { server: self.server.clone(), reason: reason.to_owned() }
    }
}

/// Percent-encodes `text` for use as one segment of a URL path.
pub(super) fn encode_path_segment(text: &str) -> String {
    const RESERVED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');
    utf8_percent_encode(text, RESERVED).to_string()
}

/// Why one attempt at a request failed.
enum AttemptFailure {
    /// Retrying does not help.
    Permanent(Error),
    /// Retrying may help.
    Transient(Error),
    /// Retrying helps after this many seconds.
    Limited(u64),
}

/// Extracts the error message from a response, falling back to the HTTP status.
///
/// GitHub uses `message` and `errors`. GitLab uses either `message`, which may be a map, or `error`.
fn error_message(status: StatusCode, body: Option<&Value>) -> String {
    let body = body.unwrap_or(&Value::Null);
    let first = if body["message"].is_null() { &body["error"] } else { &body["message"] };
    let errors = items(&body["errors"])
        .map(|error| if error["message"].is_null() { error } else { &error["message"] });
    let parts = std::iter::once(first).chain(errors).filter(|part| !part.is_null());
    let parts: Vec<String> = parts.map(words).filter(|text| !text.is_empty()).collect();
    if parts.is_empty() { status.to_string() } else { format!("{} ({})", parts.join(": "), status.as_u16()) }
}

fn without_query(url: &str) -> &str {
    url.split_once('?').map_or(url, |(base, _)| base)
}

/// Describes an error by its innermost cause, which is the most specific.
fn innermost_cause(error: &reqwest::Error) -> String {
    if error.is_timeout() {
        return format!("no answer within {} s", REQUEST_TIMEOUT.as_secs());
    }
    let causes = std::iter::successors(std::error::Error::source(error), |cause| cause.source());
    causes.last().map_or_else(|| "the connection broke".to_owned(), ToString::to_string)
}
