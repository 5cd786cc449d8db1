//! The marker is the invisible first line of a comment. Later runs recognize the comment by its marker and
//! its author, and use the marker's timestamp to avoid overwriting a newer plan.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::json;

/// A marker is JSON wrapped in an HTML comment with this prefix.
const BEFORE: &str = "<!-- etcdctl-stack:comment v1 ";
const AFTER: &str = " -->";

/// Identifies a comment and the CI run that last wrote it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Marker {
    /// Distinguishes our comments on one pull request. This is the stack file's path or the `--combine` name.
    pub name: String,
    /// The stacks that the comment covers. Some may be omitted if `truncated` is set.
    pub stacks: Vec<Mentioned>,
    /// The commit that was planned.
    pub head: Option<String>,
    /// The commit that `head` will be merged into.
    pub base: Option<String>,
    /// When the earliest plan in the comment was made.
    pub run: Timestamp,
    /// The CI run's attempt number.
    pub attempt: u32,
    /// Whether part of the text or of `stacks` was omitted to fit the size limit.
    pub truncated: bool,
}

/// One stack's entry in a marker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mentioned {
    /// The stack file, as it was named on the command line.
    pub file: String,
    /// The stack's name. `None` if there is no plan, or if the marker had to be shortened.
    pub stack: Option<String>,
    /// The kubeconfig context and namespace, such as `prod-eu/etcd-orders`. `None` if `stack` is `None`, or
    /// if the plan was not made against a live cluster.
    pub target: Option<String>,
    /// The plan's full digest. `None` if there is nothing to approve.
    pub plan: Option<String>,
}

impl Marker {
    /// Serializes the marker as one line, without a line break. Values are escaped so that they cannot close
    /// the HTML comment.
    pub fn line(&self) -> String {
        let json = json!(self).to_string();
        // These sequences can only occur inside JSON strings, so Unicode escapes preserve their meaning.
        let json = json.replace("--", "-\\u002d").replace('<', "\\u003c").replace('>', "\\u003e");
        format!("{BEFORE}{json}{AFTER}")
    }

    /// Parses the first line of a comment. Returns `None` if that line is not a marker.
    pub fn read(comment: &str) -> Option<Self> {
        let line = comment.lines().next()?.trim_end();
        serde_json::from_str(line.strip_prefix(BEFORE)?.strip_suffix(AFTER)?).ok()
    }

    /// Returns true if this marker comes from a later run than `other`. The attempt number breaks ties.
    pub fn is_newer_than(&self, other: &Marker) -> bool {
        (self.run, self.attempt) > (other.run, other.attempt)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marker_values_cannot_close_the_html_comment() {
        let marker = Marker {
            name: "--> <b>--- @all\n".into(),
            stacks: vec![Mentioned {
                file: "a--><!--.toml".into(),
                stack: Some("orders".into()),
                target: Some("prod--eu/etcd-orders".into()),
                plan: Some("7f3a".into()),
            }],
            head: Some("41d9e0a".into()),
            base: None,
            run: Timestamp::UNIX_EPOCH,
            attempt: 2,
            truncated: false,
        };
        let line = marker.line();
        let inside = line.strip_prefix("<!--").and_then(|line| line.strip_suffix("-->")).unwrap();
        assert!(!inside.contains("--") && !inside.contains(['<', '>', '\n']), "{line}");
        assert_eq!(Marker::read(&format!("{line}\r\n### text")), Some(marker));
        assert_eq!(Marker::read("### text"), None);
    }
}
