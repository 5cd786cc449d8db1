//! Removes secrets from text that the cluster returns, such as the message of an Event or a condition.

use super::{content::Content, quoted, secret};
use crate::value::{crash_log, object::NOT_SHOWN};

/// Redacts quoted objects, passwords and PEM blocks from untrusted text and joins its lines. The result is limited
/// to 1024 characters, since Kubernetes limits an Event to 1 KiB.
pub(super) fn redact_text(text: &str) -> String {
    let text = secret::redact_command_line(&quoted::redact_values(text, &Content::None));
    let text =
        text.split_once("-----BEGIN").map_or(text.clone(), |(before, _)| format!("{before}{NOT_SHOWN}"));
    text.split_whitespace().collect::<Vec<_>>().join(" ").chars().take(1024).collect()
}

/// Redacts untrusted text and shortens it to about two terminal lines.
pub(super) fn redact_and_shorten(text: &str) -> String {
    crash_log::truncate_middle(&redact_text(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn untrusted_text_is_redacted_and_shortened() {
        let text = "dial https://ann:hunter2@proxy/a\n--password hunter2 {\"value\":\"hunter2\"} `apply FILE` -----BEGIN hunter2";
        let wanted =
            "dial https://(not shown)@proxy/a --password (not shown) {(not shown)} `apply FILE` (not shown)";
        assert_eq!(redact_and_shorten(text), wanted);
        assert_eq!(
            redact_and_shorten("a://b@`kubectl get pods`://b@c"),
            "a://(not shown)@`kubectl get pods`://(not shown)@c"
        );
        assert!(redact_and_shorten(&"word ".repeat(10_000)).len() < 240);
    }
}
