//! Classifies API server errors and describes them for the user.

use serde_json::Value;
use thiserror::Error;

use super::webhook;
use crate::{
    value::{
        command::Command,
        message::{Message, message},
        object::ObjectKey,
    },
    world::observed::{Conflict, guard::is_guard},
};

/// Why a request failed.
#[derive(Clone, Debug, Error, PartialEq)]
pub enum Error {
    /// No usable kubeconfig.
    #[error("{0}")]
    Kubeconfig(String),
    /// The kubeconfig's context is wrong, missing or incomplete.
    #[error("{0}")]
    Context(String),
    /// The proxy's URL has an unsupported scheme. Holds that URL without its login.
    #[error("cannot use the proxy `{0}`")]
    UnusableProxy(String),
    /// The kubeconfig's credential plugin returned no credentials.
    #[error("{0}")]
    Plugin(String),
    /// The kubeconfig's credential plugin cannot be found.
    #[error("{0}")]
    PluginNotInstalled(String),
    /// The kubeconfig's OIDC provider returned no token.
    #[error("cannot refresh the OIDC token of user `{user}`: {reason}")]
    TokenNotRefreshed {
        /// The user's name in the kubeconfig.
        user: String,
        /// Why the refresh failed.
        reason: String,
    },
    /// The connection failed, or the server's certificate is not trusted.
    #[error("cannot reach the API server at {server}: {reason}")]
    Unreachable {
        /// The server's URL.
        server: String,
        /// The underlying connection error.
        reason: String,
    },
    /// The request timed out. A write may still have taken effect.
    #[error("the API server did not answer within {seconds} s")]
    Timeout {
        /// How long we waited.
        seconds: u64,
    },
    /// 401.
    #[error("the API server rejected the credentials: the token or certificate has expired or is unknown")]
    Unauthorized,
    /// 403, because of a missing permission.
    #[error("{0}")]
    Forbidden(String),
    /// 403, because the namespace is being deleted.
    #[error("the namespace is being deleted: {0}")]
    NamespaceTerminating(String),
    /// 404.
    #[error("{0}")]
    NotFound(String),
    /// 409, because other field managers own some of the fields.
    #[error("fields are owned by other managers: {}", .0.iter().map(|conflict| format!("{} by {}", conflict.field, conflict.manager)).collect::<Vec<_>>().join(", "))]
    Conflict(Vec<Conflict>),
    /// The object was modified, recreated or deleted after we read it. Usually a 409.
    #[error("the object has changed since it was read: {0}")]
    Stale(String),
    /// 409 on a create.
    #[error("{0}")]
    AlreadyExists(String),
    /// 422, or any other rejection of the object by validation, a quota or a policy.
    #[error("{message}")]
    Invalid {
        /// The server's error message.
        message: String,
        /// The fields that the server rejected.
        fields: Vec<String>,
    },
    /// 500 or 400, because a webhook did not respond: nothing was stored, and a
    /// retry does not help.
    #[error("{0}")]
    Webhook(String),
    /// 429, 5xx: the server is busy or broken.
    #[error("the API server returned an error: {0}")]
    Server(String),
    /// The last revision of a Helm release is pending, so the release was not edited.
    #[error("Helm is changing release `{release}`")]
    PendingRelease {
        /// The namespace in which the release is stored.
        namespace: String,
        /// The release's name.
        release: String,
    },
    /// Another run holds the lock.
    #[error("{} holds the lock: {holder}, until {until} unless it is renewed", if is_guard(holder) { "the guard" } else { "another run" })]
    Locked {
        /// The holder's identity.
        holder: String,
        /// When the lock expires unless it is renewed.
        until: jiff::Timestamp,
    },
    /// The lock is held, but its holder may have died.
    #[error(
        "{holder} holds the lock but may no longer be running. The lock expires if it is not renewed for \
         {seconds} s"
    )]
    Unrenewed {
        /// The holder's identity.
        holder: String,
        /// How long the lock must go unrenewed before it expires.
        seconds: u32,
    },
    /// A newer version of the tool has written the journal, so this version must not change the stack.
    #[error("a newer version of etcdctl-stack manages this stack: `{journal}` {evidence}")]
    NewerJournal {
        /// The ConfigMap.
        journal: ObjectKey,
        /// What shows that the journal is newer, such as its format.
        evidence: String,
    },
    /// The journal has an earlier format, and the writer is not a user's run.
    #[error("`{0}` has an earlier format, which only `apply` migrates")]
    EarlierJournal(ObjectKey),
}

impl Error {
    /// Whether the object was created, modified or deleted after we read it.
    pub fn is_stale(&self) -> bool {
        matches!(self, Error::Stale(_) | Error::AlreadyExists(_))
    }

    /// Whether a write may have taken effect despite this error.
    pub fn is_ambiguous(&self) -> bool {
        matches!(self, Error::Timeout { .. } | Error::Unreachable { .. } | Error::Server(_))
    }

    /// Whether every request would fail in the same way. Such an error only needs to be reported once.
    pub fn is_fatal(&self) -> bool {
        matches!(
            self,
            Error::Unauthorized
                | Error::Unreachable { .. }
                | Error::Timeout { .. }
                | Error::Kubeconfig(_)
                | Error::Context(_)
                | Error::UnusableProxy(_)
                | Error::Plugin(_)
                | Error::PluginNotInstalled(_)
                | Error::TokenNotRefreshed { .. }
        )
    }

    /// Converts `NotFound` to `Stale`, for requests about an object that we have already seen.
    pub(super) fn stale_if_not_found(self) -> Self {
        match self {
            Error::NotFound(message) => Error::Stale(message),
            other => other,
        }
    }

    /// Describes the error for the user. The message of an admission policy or a credential plugin may have
    /// several lines. They are joined, so that none of them can start a line of our output.
    pub fn message(&self) -> Message {
        let text = self.to_string();
        Vec::from_iter(text.lines().map(str::trim).filter(|line| !line.is_empty())).join(" ").into()
    }

    /// Returns advice on how to fix the error.
    pub fn help(&self) -> Option<Message> {
        Some(match self {
            Error::UnusableProxy(_) => message!(
                "the proxy's URL must start with `http://`, `https://` or `socks5://`. It is set by \
                 `proxy-url` in the kubeconfig, or else by HTTPS_PROXY"
            ),
            Error::Context(_) => message!(
                "pass --context, or change the current context with `kubectl config use-context`; {list} \
                 lists them",
                list = Command::kubectl(["config", "get-contexts"])
            ),
            Error::Unreachable { reason, .. } if reason.contains("UnknownIssuer") => message!(
                "the server's certificate was signed by a CA that the kubeconfig does not trust: check \
                 `certificate-authority` of this cluster in the kubeconfig"
            ),
            Error::Invalid { message, .. } if message.contains("HTTP request to an HTTPS server") => {
                message!("use `https://` in the `server` URL of this cluster in the kubeconfig")
            }
            Error::Kubeconfig(_) => {
                message!("set KUBECONFIG or pass --kubeconfig; `kubectl config get-contexts` lists contexts")
            }
            Error::TokenNotRefreshed { .. } => {
                message!("log in again, and check the settings under `auth-provider` in the kubeconfig")
            }
            Error::PluginNotInstalled(_) => message!("install the plugin, or add its directory to PATH"),
            Error::Plugin(_) => message!("log in again, or run the plugin yourself to see what is wrong"),
            Error::Unreachable { .. } => message!(
                "check that the cluster is up and that this machine can reach it: {check}",
                check = Command::kubectl(["version"])
            ),
            Error::Unauthorized => message!(
                "log in again, then check with {whoami}",
                whoami = Command::kubectl(["auth", "whoami"])
            ),
            Error::Timeout { .. } | Error::Server(_) => message!(
                "check the API server's health: {check}",
                check = Command::kubectl(["get", "--raw", "/readyz?verbose"])
            ),
            Error::Webhook(_) => message!(
                "restore the webhook, or exclude these objects from its rules; {list} lists the webhooks",
                list = Command::kubectl([
                    "get",
                    "validatingwebhookconfigurations,mutatingwebhookconfigurations"
                ])
            ),
            Error::Forbidden(_) => {
                message!("ask an administrator for the permission, or use another identity")
            }
            Error::PendingRelease { namespace, release } => message!(
                "wait for it to finish, or run {rollback}",
                rollback = Command::helm(["--namespace", namespace, "rollback", release])
            ),
            Error::NewerJournal { .. } => {
                message!("upgrade etcdctl-stack, then repeat the command. Under Helm, update `tool.image`")
            }
            Error::EarlierJournal(_) => {
                message!("run {apply}, then repeat the command", apply = Command::plain_apply())
            }
            Error::NamespaceTerminating(_) => {
                message!("wait until the namespace is deleted, then plan again")
            }
            Error::Locked { .. } | Error::Unrenewed { .. } => message!(
                "wait for that run to finish. If that run has crashed, its lock expires by itself. To make \
                 `apply` wait for either, add `--lock-timeout 5m`"
            ),
            _ => return None,
        })
    }
}

/// Classifies an error response by its HTTP status code and `Status` body.
/// <https://kubernetes.io/docs/reference/using-api/api-concepts/#errors>
pub fn from_status(code: u16, body: &Value) -> Error {
    let message = extract_message(body);
    let causes: &[Value] = body["details"]["causes"].as_array().map_or(&[], Vec::as_slice);
    let has_cause = |reason: &str| causes.iter().any(|cause| cause["reason"] == reason);
    let fields = || causes.iter().filter_map(|cause| cause["field"].as_str().map(str::to_owned)).collect();
    match code {
        400 | 500 if webhook::is_webhook_failure(&message) => Error::Webhook(message),
        401 => Error::Unauthorized,
        403 if has_cause("NamespaceTerminating") => Error::NamespaceTerminating(message),
        403 if body["kind"] == "Status" && !is_missing_permission(&message) => {
            Error::Invalid { message, fields: fields() }
        }
        403 => Error::Forbidden(message),
        404 => Error::NotFound(message),
        409 if has_cause("FieldManagerConflict") => {
            Error::Conflict(causes.iter().map(parse_conflict).collect())
        }
        409 if body["reason"] == "AlreadyExists" => Error::AlreadyExists(message),
        409 => Error::Stale(message),
        // The apply names the UID of an object that was recreated in the
        // meantime.
        422 if causes.iter().any(|cause| cause["field"] == "metadata.uid") => Error::Stale(message),
        // If the request body does not match the schema, the server returns a 500 without a `reason`.
        500 if message.contains("failed to create typed patch object") => {
            Error::Invalid { message, fields: Vec::new() }
        }
        400 | 413 | 415 | 422 => Error::Invalid { message, fields: fields() },
        _ => Error::Server(format!("{code}: {message}")),
    }
}

/// Extracts the error message from a `Status`, or from a plain-text body such as a proxy's.
fn extract_message(body: &Value) -> String {
    let text = body["message"].as_str().or_else(|| body.as_str()).map_or_default(str::trim);
    if text.is_empty() { "no reason given".to_owned() } else { text.lines().collect::<Vec<_>>().join("\n") }
}

/// Returns the error message in a response body, so that the caller can edit it.
pub fn words(body: &mut Value) -> Option<&mut String> {
    let words = if body.is_string() { Some(body) } else { body.get_mut("message") };
    match words {
        Some(Value::String(words)) => Some(words),
        _ => None,
    }
}

/// Whether a 403 is due to a missing permission, as in `pods is forbidden: User "x" cannot list resource`. Quotas,
/// Pod Security, policies and webhooks also return 403, but with other messages
/// (`k8s.io/apiserver/pkg/endpoints/handlers/responsewriters/errors.go`).
fn is_missing_permission(message: &str) -> bool {
    message.contains("forbidden: User \"")
}

/// Parses one cause of a field conflict. Even a malformed cause yields a conflict. If we dropped it, a forced apply
/// could take a field that the user did not name.
///
/// The manager's name comes first, in Go's quoting: `"kubectl" with subresource "scale" using apps/v1`. If the name
/// contains escapes we keep the whole text, and users cannot refer to that manager. See
/// `managedfields/internal/conflict.go` in `k8s.io/apimachinery`.
fn parse_conflict(cause: &Value) -> Conflict {
    let text = |key: &str| cause[key].as_str().unwrap_or_default();
    let field = text("field");
    let message = text("message");
    let manager = message.strip_prefix("conflict with ").unwrap_or(message);
    let quoted = manager.strip_prefix('"').and_then(|rest| Some(rest.split_once('"')?.0));
    let manager = quoted.filter(|name| !name.contains('\\')).unwrap_or(manager);
    Conflict { field: field.strip_prefix('.').unwrap_or(field).to_owned(), manager: manager.to_owned() }
}

/// Returns the message of the root cause. The errors that wrap it only say that something failed.
pub(super) fn root_cause_message(error: &(dyn std::error::Error + 'static)) -> String {
    std::iter::successors(Some(error), |error| error.source()).last().unwrap_or(error).to_string()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn status(code: u16, message: &str, causes: Value) -> Error {
        from_status(code, &json!({ "kind": "Status", "message": message, "details": { "causes": causes } }))
    }

    #[test]
    fn missing_permission_is_forbidden_and_admission_denial_is_invalid() {
        let denied = "pods is forbidden: User \"nobody\" cannot list resource \"pods\"";
        assert_eq!(status(403, denied, json!([])), Error::Forbidden(denied.to_owned()));
        let rejections = [
            "pods \"a\" is forbidden: exceeded quota: small, requested: pods=1, used: pods=0, limited: pods=0",
            "pods \"a\" is forbidden: violates PodSecurity \"restricted:latest\": runAsNonRoot != true",
            "pods \"a\" is forbidden: ValidatingAdmissionPolicy 'p' denied request: User \"you\" may not",
            "admission webhook \"guard.example.test\" denied the request: no",
        ];
        for text in rejections {
            let expected = Error::Invalid { message: text.to_owned(), fields: Vec::new() };
            assert_eq!(status(403, text, json!([])), expected);
        }
    }

    #[test]
    fn unreachable_webhook_is_classified_as_a_webhook_error() {
        let dead =
            "Internal error occurred: failed calling webhook \"guard.example.test\": connection refused";
        let error = status(500, dead, json!([]));
        assert_eq!(error, Error::Webhook(dead.to_owned()));
        assert!(!error.is_ambiguous() && !error.is_fatal() && !error.is_stale());
        let old = "admission webhook \"guard.example.test\" does not support dry run";
        assert_eq!(status(400, old, json!([])), Error::Webhook(old.to_owned()));
    }

    #[test]
    fn proxy_error_body_becomes_the_message() {
        let proxy = json!("<h1>access denied by proxy</h1>\n");
        assert_eq!(from_status(403, &proxy), Error::Forbidden("<h1>access denied by proxy</h1>".to_owned()));
        assert_eq!(from_status(502, &json!("")), Error::Server("502: no reason given".to_owned()));
    }

    #[test]
    fn immutable_uid_error_is_classified_as_a_stale_object() {
        let causes =
            json!([{ "reason": "FieldValueInvalid", "field": "metadata.uid", "message": "immutable" }]);
        assert!(status(422, "metadata.uid: field is immutable", causes).is_stale());
    }

    #[test]
    fn the_help_matches_the_error() {
        let unreachable = |reason: &str| Error::Unreachable {
            server: "https://here.invalid".to_owned(),
            reason: reason.to_owned(),
        };
        let invalid = Error::Invalid {
            message: "Client sent an HTTP request to an HTTPS server.".to_owned(),
            fields: Vec::new(),
        };
        let mismatch = "the stack file is for context `a`, and this is `b`";
        let table = [
            (unreachable("invalid peer certificate: UnknownIssuer"), "certificate-authority"),
            (unreachable("Connection refused"), "kubectl version"),
            (invalid, "https://"),
            (Error::Context(mismatch.to_owned()), "--context"),
            (Error::Kubeconfig("no kubeconfig found".to_owned()), "--kubeconfig"),
        ];
        for (error, part) in table {
            let help = error.help().unwrap_or_default().text();
            assert!(help.contains(part), "{error}: {help}");
        }
    }

    #[test]
    fn commands_in_the_help_name_the_context() {
        use crate::value::command::Target;

        let kubectl_connection = vec!["--context".to_owned(), "eu".to_owned()];
        let target = Target { kubectl_connection, ..Target::default() };
        let unreachable =
            Error::Unreachable { server: "https://here.invalid".to_owned(), reason: "refused".to_owned() };
        let pending = Error::PendingRelease { namespace: "a".to_owned(), release: "shop".to_owned() };
        for (error, command) in [
            (unreachable, "`kubectl --context eu version`"),
            (pending, "`helm --kube-context eu --namespace a rollback shop`"),
        ] {
            let help = error.help().unwrap_or_default().with_target(&target).text();
            assert!(help.contains(command), "{help}");
        }
    }
}
