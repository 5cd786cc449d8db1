//! A NetworkPolicy admits a new pod late: Kubernetes only promises that its rules apply eventually. Until then,
//! the pod's connections are rejected or dropped, to members, to a bucket, to DNS and to the API server alike.
//! A Job's next attempt is a new pod, so each pod has to wait by itself.
//! <https://kubernetes.io/docs/concepts/services-networking/network-policies/#pod-lifecycle>

use std::time::Duration;

/// How long a new pod keeps trying.
pub const POLICY_DELAY: Duration = Duration::from_secs(120);

/// How errors end that a packet filter causes. A server that is down looks the same.
const FILTERED: [&str; 9] = [
    "connection refused",
    "operation not permitted",
    "is unreachable",
    "no route to host",
    "timed out",
    "no connection within",
    "deadline has elapsed",
    // The resolvers of glibc and musl, when no name server answers.
    "temporary failure in name resolution",
    "try again",
];

/// Whether a packet filter may have caused this error. Anything that a server has answered proves that none did.
pub fn may_be_filtered(error: &str) -> bool {
    let error = error.to_lowercase();
    FILTERED.iter().any(|words| error.contains(words))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_error_without_an_answer_may_be_a_filter() {
        for (error, is_filtered) in [
            ("orders-0: cannot be reached: Connection refused (os error 111)", true),
            ("orders-0: cannot be reached: no connection within 5 s", true),
            ("failed to lookup address information: Temporary failure in name resolution", true),
            ("failed to lookup address information: Try again", true),
            ("failed to lookup address information: Name or service not known", false),
            ("orders-0: refused: invalid peer certificate: UnknownIssuer", false),
            ("AccessDenied: Access Denied", false),
            ("orders-0 has no leader", false),
        ] {
            assert_eq!(may_be_filtered(error), is_filtered, "{error}");
        }
    }
}
