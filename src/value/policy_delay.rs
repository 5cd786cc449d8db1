//! Allows for the delay before a NetworkPolicy lets a new pod's traffic through.
//!
//! Kubernetes only promises to apply the rules eventually. Until then, any of the pod's connections may be rejected or
//! dropped, including those to DNS and the API server. Each pod must retry by itself, because a Job's next attempt
//! would be a new pod with the same problem.
//! <https://kubernetes.io/docs/concepts/services-networking/network-policies/#pod-lifecycle>

use std::time::Duration;

/// How long a new pod retries failed connections.
pub const POLICY_DELAY: Duration = Duration::from_secs(120);

/// How old a pod must be before it can test a NetworkPolicy. The network plugin only filters a new pod's traffic once
/// it has noticed the pod. kube-router needs about a second for that.
pub const MINIMUM_AGE: Duration = Duration::from_secs(5);

/// Starts our error for a connection to etcd that timed out. Recordings and pods pass that error on only as text,
/// so [`stored_error_may_be_filtered`] recognizes it by this phrase. It must not be reworded.
pub(crate) const NO_CONNECTION: &str = "no connection within";

/// Substrings of the errors that a packet filter can cause. A server that is down causes the same errors.
const PACKET_FILTER_ERRORS: [&str; 8] = [
    "connection refused",
    "operation not permitted",
    "is unreachable",
    "no route to host",
    "timed out",
    "deadline has elapsed",
    // The errors of glibc and musl when no DNS server responds.
    "temporary failure in name resolution",
    "try again",
];

/// Returns true if a packet filter may have caused this error of the operating system or a library. Returns false if
/// the error shows that a server responded.
pub fn may_be_filtered(error: &str) -> bool {
    let error = error.to_lowercase();
    PACKET_FILTER_ERRORS.iter().any(|pattern| error.contains(pattern))
}

/// Like [`may_be_filtered`], for text that a recording can hold or a pod has printed. Such text may also be our own
/// error, possibly from an older image.
pub fn stored_error_may_be_filtered(error: &str) -> bool {
    error.contains(NO_CONNECTION) || may_be_filtered(error)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_errors_without_a_server_response_may_come_from_a_packet_filter() {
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
            assert_eq!(stored_error_may_be_filtered(error), is_filtered, "{error}");
        }
    }
}
