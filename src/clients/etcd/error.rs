//! Classifies failed requests.
//!
//! etcd uses the same gRPC code for different errors: `Unavailable` can mean a member that is down, a cluster
//! without a leader, or a change with an unknown outcome. Codes have also changed between versions, while messages
//! have not. So we classify an error response by its message (`api/v3rpc/rpctypes/error.go`), and a transport
//! failure by how far the connection got.

use std::{
    error::{self, Error as _},
    io,
    time::Duration,
};

use thiserror::Error;
use tokio::time::error::Elapsed;
use tonic::{Code, ConnectError, Status, TimeoutExpired};

use crate::value::{
    access::REFUSED,
    limit::{self, Exceeded},
    message::{Message, message},
    unreached::Unreached,
};

/// etcd's error message when auth is enabled and the client has neither a certificate nor a password.
pub const NO_USER: &str = "user name is empty";

/// Why a request failed. The caller is responsible for naming the member and the request.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Error {
    /// Some voters have not been connected for 5 s, or the change would leave too few healthy voters. This is
    /// normal for 5 s after a member starts or the membership changes.
    #[error("all voters must be connected for 5 s first")]
    UnhealthyCluster,
    /// A voter in the member list never started, or too few voters would remain.
    #[error("{}", describe_too_few_started().text())]
    NotEnoughStarted,
    /// A member already has this peer URL. An earlier request of ours may have added that member.
    #[error("a member with this peer URL already exists")]
    PeerUrlExists,
    /// The new member's ID is taken, because the same peer URL was added twice within the same second.
    #[error("a member with the same ID already exists")]
    MemberExists,
    /// There is already a learner; etcd allows one at a time.
    #[error("another learner exists; promote or remove it first")]
    TooManyLearners,
    /// The member to promote is already a voter.
    #[error("the member is not a learner")]
    NotLearner,
    /// The learner has less than 90% of the leader's log, or never started.
    #[error("the learner has not caught up with the leader")]
    NotInSync,
    /// No member has this ID, or it was removed earlier.
    #[error("no such member")]
    MemberNotFound,
    /// Only the leader can transfer leadership.
    #[error("the member is not the leader")]
    NotLeader,
    /// The target of a leadership transfer is not a voter.
    #[error("leadership can only be transferred to a voter that has started")]
    BadTransferee,
    /// A learner only serves status requests and serializable reads.
    #[error("the member is a learner, which does not support this request")]
    RpcNotSupportedForLearner,
    /// An election is in progress, or the quorum is lost.
    #[error("the cluster has no leader")]
    NoLeader,
    /// The member has too many entries to apply; nothing was proposed.
    #[error("too many requests")]
    TooManyRequests,
    /// The `NOSPACE` alarm is active: no writes until it is disarmed.
    #[error("etcd refuses writes until the NOSPACE alarm is cleared")]
    NoSpace,
    /// The `CORRUPT` alarm is active.
    #[error("the database is corrupt (alarm CORRUPT)")]
    Corrupt,
    /// The request was meant for another cluster.
    #[error("the member belongs to another cluster")]
    ClusterIdMismatch,
    /// The change may or may not have happened: there was a timeout, or the
    /// leader or the connection was lost. Read the state again to find out.
    #[error("the outcome is unknown: {0}")]
    Ambiguous(String),
    /// A snapshot is incomplete: the member or the connection was lost.
    #[error("interrupted after {received} bytes: {reason}")]
    BrokenOff {
        /// How many bytes were received.
        received: u64,
        /// Why the transfer stopped.
        reason: String,
    },
    /// There was no connection, so nothing was sent.
    #[error("cannot be reached: {0}")]
    Unreachable(Unreached),
    /// TLS or authentication failed on either side, so nothing was done.
    #[error("{REFUSED}{0}")]
    Refused(String),
    /// The server name or the credentials are invalid, or an HTTP request got an unexpected response.
    #[error("cannot use these credentials: {0}")]
    Unusable(String),
    /// Any other error response.
    #[error("{message} (gRPC code {code})")]
    Other {
        /// The gRPC status code; see <https://grpc.io/docs/guides/status-codes/>.
        code: i32,
        /// etcd's error message.
        message: String,
    },
}

impl Error {
    /// Builds the error for a connection that could not be opened, where the reason only matters to the user.
    pub fn unreachable(reason: impl Into<String>) -> Error {
        Error::Unreachable(Unreached::Other(reason.into()))
    }

    /// Describes the error for the user.
    pub fn message(&self) -> Message {
        match self {
            Error::NotEnoughStarted => describe_too_few_started(),
            other => other.to_string().into(),
        }
    }

    /// Classifies the failure of a request that had a deadline, so that a timeout can say how long the deadline was.
    pub(super) fn from_request_with_deadline(status: Status, deadline: Duration) -> Error {
        if error_chain(&status).any(|cause| cause.is::<TimeoutExpired>()) {
            Error::Ambiguous(format!("no answer within {} s", deadline.as_secs()))
        } else {
            Error::from(status)
        }
    }

    /// Treats an unknown user as a refusal. Only use this for a request that names no user, where etcd must mean the
    /// caller.
    pub(super) fn with_unknown_user_as_refusal(self) -> Error {
        match self {
            Error::Other { message, .. } if message == "user name not found" => Error::Refused(message),
            other => other,
        }
    }

    /// Returns true if the auth token has expired, or predates a change to users or roles.
    pub(super) fn is_stale_token(&self) -> bool {
        let refusals = ["invalid auth token", "revision of auth store is old", "revision in header is old"];
        matches!(self, Error::Refused(text) if refusals.contains(&text.as_str()))
    }

    /// Returns true if it is unknown whether the request took effect.
    pub fn is_ambiguous(&self) -> bool {
        matches!(self, Error::Ambiguous(_))
    }

    /// Returns true if the request had no effect, and a retry may succeed without any intervention.
    pub fn is_transient(&self) -> bool {
        matches!(
            self,
            Error::UnhealthyCluster
                | Error::MemberExists
                | Error::NotInSync
                | Error::NoLeader
                | Error::TooManyRequests
                | Error::BrokenOff { .. }
                | Error::Unreachable(_)
        )
    }
}

fn describe_too_few_started() -> Message {
    message!(
        "too few members have started for this change; start or remove the member that has never \
         started (`etcdctl member list` shows it without a name)"
    )
}

impl From<Status> for Error {
    fn from(status: Status) -> Error {
        match status.source() {
            Some(cause) => classify_transport_error(cause),
            None => classify_response(status.code(), status.message()),
        }
    }
}

/// Classifies an error response from etcd or from a proxy.
fn classify_response(code: Code, message: &str) -> Error {
    let text = message.strip_prefix("etcdserver: ").unwrap_or(message);
    if let Some(known) = classify_message(text) {
        return known;
    }
    let text = match text {
        "context deadline exceeded" | "request timed out" => "the member did not reach a quorum in time",
        _ => text,
    };
    match code {
        Code::Unauthenticated | Code::PermissionDenied => Error::Refused(text.to_owned()),
        Code::Cancelled | Code::DeadlineExceeded | Code::Unavailable | Code::Unknown | Code::Internal => {
            Error::Ambiguous(text.to_owned())
        }
        // tonic raises this error locally without reading the response, so the request may have succeeded.
        Code::OutOfRange if text.contains("decoded message length too large") => {
            Error::Ambiguous(format!("cannot read the answer: {}", Exceeded(limit::ETCD_REPLY)))
        }
        code => Error::Other { code: code.into(), message: text.to_owned() },
    }
}

fn classify_message(text: &str) -> Option<Error> {
    Some(match text {
        "unhealthy cluster" => Error::UnhealthyCluster,
        "re-configuration failed due to not enough started members" => Error::NotEnoughStarted,
        "Peer URLs already exists" => Error::PeerUrlExists,
        "member ID already exist" => Error::MemberExists,
        "too many learner members in cluster" => Error::TooManyLearners,
        "can only promote a learner member" => Error::NotLearner,
        "can only promote a learner member which is in sync with leader" => Error::NotInSync,
        "member not found" => Error::MemberNotFound,
        "not leader" => Error::NotLeader,
        "bad leader transferee" => Error::BadTransferee,
        "rpc not supported for learner" => Error::RpcNotSupportedForLearner,
        "no leader" => Error::NoLeader,
        "too many requests" => Error::TooManyRequests,
        "mvcc: database space exceeded" => Error::NoSpace,
        "corrupt cluster" => Error::Corrupt,
        "cluster ID mismatch" => Error::ClusterIdMismatch,
        "authentication failed, invalid user ID or password" | NO_USER | "revision of auth store is old" => {
            Error::Refused(text.to_owned())
        }
        // In 3.5, some errors come directly from the auth store, without a meaningful gRPC code.
        _ if let Some(reason) = text.strip_prefix("auth: ") => Error::Refused(reason.to_owned()),
        _ if text.starts_with("Service was not ready") => Error::unreachable(text),
        _ => return None,
    })
}

/// Classifies a failure without a response. The outcome is ambiguous unless connecting failed or the member sent a
/// TLS alert. An alert can arrive after we have sent the request, but it still means that the member never read the
/// request.
fn classify_transport_error(cause: &(dyn error::Error + 'static)) -> Error {
    let chain: Vec<_> = error_chain(cause).collect();
    let text = chain.last().map_or_default(ToString::to_string);
    if let Some(DialFailed(error)) = chain.iter().find_map(|cause| cause.downcast_ref()) {
        return Error::Unreachable(error.into());
    }
    if chain.iter().any(|cause| is_connect_timeout(*cause)) {
        return Error::Unreachable(Unreached::Timeout(super::CONNECT_TIMEOUT));
    }
    if text.contains("received fatal alert") {
        return Error::Refused(describe_tls_error(&text));
    }
    if !chain.iter().any(|cause| cause.is::<ConnectError>()) {
        return Error::Ambiguous(describe_disconnect(&text));
    }
    let has_stream_failed = chain.iter().any(|cause| is_stream_failure(*cause));
    if has_stream_failed {
        Error::unreachable(describe_disconnect(&text))
    } else {
        Error::Refused(describe_tls_error(&text))
    }
}

/// Returns the error, followed by its causes.
fn error_chain<'a>(
    error: &'a (dyn error::Error + 'static),
) -> impl Iterator<Item = &'a (dyn error::Error + 'static)> {
    std::iter::successors(Some(error), |&cause| cause.source())
}

fn is_connect_timeout(cause: &(dyn error::Error + 'static)) -> bool {
    let inner = cause.downcast_ref::<io::Error>().and_then(io::Error::get_ref);
    inner.is_some_and(|inner| inner.is::<Elapsed>())
}

/// Whether the stream itself failed, rather than TLS.
fn is_stream_failure(cause: &(dyn error::Error + 'static)) -> bool {
    cause.downcast_ref::<io::Error>().is_some_and(|error| error.kind() != io::ErrorKind::InvalidData)
}

/// Replaces known library messages about a lost connection with clearer ones.
fn describe_disconnect(text: &str) -> String {
    let meaning = [
        // The rustls message includes a link to its manual.
        ("close_notify", "the connection was closed"),
        ("tls handshake eof", "the connection was closed during the TLS handshake"),
        // An HTTP/2 keep-alive ping timed out.
        ("operation timed out", "the connection stopped responding"),
    ];
    let found = meaning.iter().find(|(pattern, _)| text.contains(pattern));
    found.map_or(text, |(_, meaning)| meaning).to_owned()
}

/// Explains a TLS error, keeping the original message in parentheses.
fn describe_tls_error(text: &str) -> String {
    let meaning = [
        ("UnknownIssuer", "the member's certificate was signed by another CA"),
        // The issuer has the same name as a trusted CA, but a different key.
        ("BadSignature", "the member's certificate was signed by another CA"),
        ("not valid for name", "the member's certificate is for different names"),
        ("invalid peer certificate", "the member's certificate is not valid"),
        ("InvalidContentType", "the member does not use TLS on this port"),
        ("HTTP/2 was not negotiated", "the member does not use gRPC on this port"),
        ("received fatal alert", "the member rejected the client certificate"),
    ];
    match meaning.iter().find(|(pattern, _)| text.contains(pattern)) {
        Some((_, meaning)) => format!("{meaning} ({text})"),
        None => text.to_owned(),
    }
}

/// Marks an error from the caller's `dial`, which means that nothing was sent. `dial` may use TLS itself, and its
/// errors must not be mistaken for a failed handshake with the member.
#[derive(Debug, Error)]
#[error("{0}")]
pub(super) struct DialFailed(pub io::Error);

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use futures::FutureExt;

    use super::*;

    /// tonic enforces the limit, so this test fails if its default ever differs from `limit::ETCD_REPLY`.
    #[tokio::test]
    async fn oversized_response_is_rejected_by_its_length_prefix() {
        use crate::clients::etcd::proto::{StatusRequest, maintenance_client::MaintenanceClient};

        let announcing = async |length: u64| {
            let head = [&[0][..], &u32::try_from(length).unwrap().to_be_bytes()].concat();
            let member = tower::service_fn(move |_: http::Request<tonic::body::Body>| {
                let body = http_body_util::Full::new(bytes::Bytes::from(head.clone()));
                async move { Ok::<_, !>(http::Response::new(body)) }
            });
            Error::from(MaintenanceClient::new(member).status(StatusRequest {}).await.unwrap_err())
                .to_string()
        };
        let refusal = "exceeds the limit of 4 MiB for a message from etcd";
        assert!(announcing(limit::ETCD_REPLY.most + 1).await.ends_with(refusal));
        assert!(!announcing(limit::ETCD_REPLY.most).await.ends_with(refusal));
    }
    use crate::{
        clients::etcd::{Client, Dial, Stream},
        value::certificate::Credentials,
    };

    fn error_for(code: Code, message: &str) -> Error {
        Error::from(Status::new(code, message))
    }

    #[test]
    fn unavailable_errors_are_classified_by_message() {
        let unavailable = |text: &str| error_for(Code::Unavailable, &format!("etcdserver: {text}"));
        assert_eq!(unavailable("unhealthy cluster"), Error::UnhealthyCluster);
        assert_eq!(unavailable("no leader"), Error::NoLeader);
        assert_eq!(unavailable("rpc not supported for learner"), Error::RpcNotSupportedForLearner);
        assert_eq!(unavailable("leader changed"), Error::Ambiguous("leader changed".to_owned()));
        assert_eq!(unavailable("server stopped"), Error::Ambiguous("server stopped".to_owned()));
    }

    #[test]
    fn known_message_is_recognized_regardless_of_grpc_code() {
        for code in [Code::Unavailable, Code::FailedPrecondition] {
            let got = error_for(code, "etcdserver: rpc not supported for learner");
            assert_eq!(got, Error::RpcNotSupportedForLearner);
        }
    }

    #[test]
    fn nospace_error_names_the_alarm_because_the_database_may_have_been_emptied() {
        let error = error_for(Code::ResourceExhausted, "etcdserver: mvcc: database space exceeded");
        assert_eq!(error.to_string(), "etcd refuses writes until the NOSPACE alarm is cleared");
    }

    #[test]
    fn timeouts_and_cancellations_are_ambiguous() {
        for (code, text) in [
            (Code::Unavailable, "etcdserver: request timed out"),
            (Code::Unavailable, "etcdserver: request timed out, possibly due to previous leader failure"),
            (Code::DeadlineExceeded, "context deadline exceeded"),
            (Code::Cancelled, "etcdserver: request canceled"),
            (Code::Unknown, "raft: stopped"),
        ] {
            let error = error_for(code, text);
            assert!(error.is_ambiguous() && !error.is_transient(), "{error:?}");
        }
    }

    #[test]
    fn a_permanent_error_keeps_its_text_and_code() {
        let error = error_for(Code::InvalidArgument, "etcdserver: given member URLs are invalid");
        assert_eq!(error.to_string(), "given member URLs are invalid (gRPC code 3)");
        assert!(!error.is_ambiguous() && !error.is_transient());
    }

    #[test]
    fn auth_failures_are_reported_as_refused() {
        let denied = error_for(Code::PermissionDenied, "etcdserver: permission denied");
        assert_eq!(denied, Error::Refused("permission denied".to_owned()));
        let login = "authentication failed, invalid user ID or password";
        let failed = error_for(Code::InvalidArgument, &format!("etcdserver: {login}"));
        assert_eq!(failed, Error::Refused(login.to_owned()));
        // etcd 3.5 rejects snapshot requests with these errors.
        for reason in ["permission denied", "user not found"] {
            let refused = error_for(Code::Unknown, &format!("auth: {reason}"));
            assert_eq!(refused, Error::Refused(reason.to_owned()));
        }
    }

    #[test]
    fn unknown_caller_is_reported_as_refused() {
        let unknown = error_for(Code::FailedPrecondition, "etcdserver: user name not found");
        assert_eq!(unknown.with_unknown_user_as_refusal().to_string(), "refused: user name not found");
        assert_eq!(Error::NoLeader.with_unknown_user_as_refusal(), Error::NoLeader);
    }

    #[tokio::test]
    async fn failed_dial_is_reported_as_unreachable() {
        let dial: Dial = Arc::new(|| async { Err(io::Error::other("pod `orders-0` is gone")) }.boxed());
        let error = Client::plain("orders-0", dial, None)
            .unwrap()
            .promote(crate::value::member::Id(1))
            .await
            .unwrap_err();
        assert_eq!(error, Error::unreachable("pod `orders-0` is gone"));
    }

    #[tokio::test]
    async fn eof_during_tls_handshake_is_reported_as_unreachable() {
        let dial: Dial = Arc::new(|| {
            async { Ok(Box::new(tokio::io::join(tokio::io::empty(), tokio::io::sink())) as Box<dyn Stream>) }
                .boxed()
        });
        let ca_pem = include_str!("../pki/fixtures/p256.crt").to_owned();
        let key_pem = include_str!("../pki/fixtures/p256-sec1.key").to_owned();
        let credentials =
            Credentials { ca_pem: ca_pem.clone(), certificate_pem: ca_pem, key_pem, next: None };
        let client = Client::new("orders-0", dial, &credentials).unwrap();
        assert_eq!(
            client.status().await,
            Err(Error::unreachable("the connection was closed during the TLS handshake"))
        );
    }

    #[tokio::test]
    async fn a_dial_that_hangs_is_abandoned_after_the_connect_timeout() {
        let dial: Dial = Arc::new(|| std::future::pending().boxed());
        let error = Client::plain("orders-0", dial, None).unwrap().status().await.unwrap_err();
        assert_eq!(error.to_string(), "cannot be reached: no connection within 5 s");
    }

    #[test]
    fn transport_errors_get_readable_messages() {
        let manual = "peer closed connection without sending TLS close_notify: https://docs.rs/rustls";
        assert_eq!(describe_disconnect(manual), "the connection was closed");
        assert_eq!(describe_disconnect("operation timed out"), "the connection stopped responding");
        assert_eq!(
            describe_disconnect("nothing is listening on port 2379"),
            "nothing is listening on port 2379"
        );
    }

    #[test]
    fn timeout_names_the_deadline() {
        let status = Status::from_error(Box::new(TimeoutExpired(())));
        let late = Error::from_request_with_deadline(status, Duration::from_secs(7));
        assert_eq!(late.to_string(), "the outcome is unknown: no answer within 7 s");
    }

    #[test]
    fn server_timeout_is_reported_as_missing_quorum() {
        let texts = [
            (Code::DeadlineExceeded, "context deadline exceeded"),
            (Code::Unavailable, "etcdserver: request timed out"),
        ];
        for (code, text) in texts {
            let message = error_for(code, text).to_string();
            assert_eq!(message, "the outcome is unknown: the member did not reach a quorum in time");
        }
    }
}
