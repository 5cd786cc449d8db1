//! The invisible first line of a comment. The comment is found again by this line
//! and its author; the time in it shows which run is older.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::json;

/// What comes before and after the JSON of a marker.
const BEFORE: &str = "<!-- etcdctl-stack:comment v1 ";
const AFTER: &str = " -->";

/// Which comment it is, and which run wrote it last.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Marker {
    /// Distinguishes it from other comments of this tool on the same request.
    pub name: String,
    /// The stacks in it.
    pub stacks: Vec<Mentioned>,
    /// The commit that was planned.
    pub head: Option<String>,
    /// The commit that it is to be merged into.
    pub base: Option<String>,
    /// When its plans were made.
    pub run: Timestamp,
    /// The attempt of that run.
    pub attempt: u32,
    /// Whether something was left out.
    pub truncated: bool,
}

/// A stack in a comment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mentioned {
    /// The stack file, as it was named on the command line.
    pub file: String,
    /// Its name; `None` if there is no plan, or no room among hundreds of stacks.
    pub stack: Option<String>,
    /// Context and namespace, such as `prod-eu/etcd-orders`; left out like the name.
    pub target: Option<String>,
    /// The full digest; `None` if there is nothing to approve.
    pub plan: Option<String>,
}

impl Marker {
    /// The first line of a comment, without the line break. Nothing in it can end the
    /// HTML comment.
    pub fn line(&self) -> String {
        let json = json!(self).to_string();
        // In JSON these occur only in strings, where an escape means the same.
        let json = json.replace("--", "-\\u002d").replace('<', "\\u003c").replace('>', "\\u003e");
        format!("{BEFORE}{json}{AFTER}")
    }

    /// Reads the first line of a comment; `None` if it is not a marker.
    pub fn read(comment: &str) -> Option<Self> {
        let line = comment.lines().next()?.trim_end();
        serde_json::from_str(line.strip_prefix(BEFORE)?.strip_suffix(AFTER)?).ok()
    }

    /// Whether its run is newer than that of another one.
    pub fn is_newer_than(&self, other: &Marker) -> bool {
        (self.run, self.attempt) > (other.run, other.attempt)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_in_a_marker_ends_it() {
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
