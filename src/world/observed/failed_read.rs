//! What could not be read, and why.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::Lookup;

/// Something that could not be read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Stored")]
pub struct FailedRead {
    /// The subject of the error message, such as `pods` or an object's name in backticks.
    pub what: String,
    /// The operation that failed.
    pub tried: Tried,
    /// The error message from the API server or the member.
    pub reason: String,
}

/// The kind of operation that failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Tried {
    /// A read.
    Read,
    /// A server-side dry run.
    Check,
    /// A query to the etcd members.
    Ask,
    /// The plan was saved by an earlier release, which stored only the message.
    Unknown,
}

impl FailedRead {
    /// Describes a failed read.
    pub fn read(what: impl fmt::Display, reason: &str) -> Self {
        FailedRead { what: what.to_string(), tried: Tried::Read, reason: reason.to_owned() }
    }

    /// Describes a failed lookup. Returns `None` if the lookup succeeded.
    pub fn of<T>(what: impl fmt::Display, found: &Lookup<T>) -> Option<Self> {
        match found {
            Lookup::Failed(reason) => Some(FailedRead::read(what, reason)),
            Lookup::Found(_) | Lookup::Absent => None,
        }
    }

    /// Describes a dry run that returned no result.
    pub fn check(what: impl fmt::Display, reason: &str) -> Self {
        FailedRead { tried: Tried::Check, ..FailedRead::read(what, reason) }
    }

    /// Describes a failure to query the members.
    pub fn members(reason: &str) -> Self {
        FailedRead { tried: Tried::Ask, ..FailedRead::read("the members", reason) }
    }

    /// Whether a permission is missing.
    pub fn is_forbidden(&self) -> bool {
        self.reason.contains("forbidden: User ")
    }
}

impl fmt::Display for FailedRead {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}{}", self.what, self.tried.describe(), self.reason)
    }
}

impl Tried {
    /// Returns the text that goes between the subject and the reason in the error message.
    pub fn describe(self) -> &'static str {
        match self {
            Tried::Read => " cannot be read: ",
            Tried::Check => " cannot be checked: ",
            Tried::Ask => " cannot be queried: ",
            Tried::Unknown => "",
        }
    }
}

/// The forms of [`FailedRead`] in saved plans. Earlier releases stored plain text.
#[derive(Deserialize)]
#[serde(untagged)]
enum Stored {
    Parts { what: String, tried: Tried, reason: String },
    Text(String),
}

impl From<Stored> for FailedRead {
    fn from(stored: Stored) -> Self {
        match stored {
            Stored::Parts { what, tried, reason } => FailedRead { what, tried, reason },
            Stored::Text(reason) => FailedRead { what: String::new(), tried: Tried::Unknown, reason },
        }
    }
}

/// Joins (member, error message) pairs into one line. Messages that differ only in names and IDs appear once:
/// `a-0: refused; same for a-1; a-2: no answer`.
pub fn each_once(reasons: Vec<(String, String)>) -> String {
    let mut groups: Vec<(String, Vec<String>)> = Vec::new();
    for (name, reason) in reasons {
        match groups.iter_mut().find(|(seen, _)| without_names(seen) == without_names(&reason)) {
            Some((_, names)) => names.push(name),
            None => groups.push((reason, vec![name])),
        }
    }
    let messages = groups.into_iter().map(|(reason, names)| match names.split_first() {
        Some((name, [])) => format!("{name}: {reason}"),
        Some((name, more)) => format!("{name}: {reason}; same for {}", more.join(", ")),
        None => reason,
    });
    messages.collect::<Vec<_>>().join("; ")
}

/// Strips quoted names and IDs from an error message, so that messages about different objects can be compared.
pub fn without_names(reason: &str) -> String {
    let is_id = |word: &str| {
        let mut parts = word.split(|c: char| !c.is_ascii_alphanumeric());
        parts.any(|part| part.len() >= 8 && part.contains(|c: char| c.is_ascii_digit()))
    };
    let is_quoted = |word: &str| word.starts_with(['`', '"', '\'']);
    let words = reason.split_whitespace().filter(|word| !is_quoted(word) && !is_id(word));
    words.collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn errors_that_differ_only_in_names_are_grouped() {
        let reasons = [
            ("a-0", "cannot forward a port of `Pod/n/a-0`: pod 8777f7e70741: refused"),
            ("a-1", "cannot forward a port of `Pod/n/a-1`: pod 23dd15cbe9e5: refused"),
            ("a-2", "no answer"),
        ];
        let reasons = reasons.map(|(name, why)| (name.to_owned(), why.to_owned())).to_vec();
        let expected = "a-0: cannot forward a port of `Pod/n/a-0`: pod 8777f7e70741: refused; same for a-1; a-2: no answer";
        assert_eq!(each_once(reasons), expected);
    }

    #[test]
    fn plain_text_read_error_from_an_older_saved_plan_is_loaded_unchanged() {
        let text = "pods cannot be read: the server is busy";
        let read: FailedRead = serde_json::from_value(serde_json::json!(text)).expect("readable");
        assert_eq!(read.to_string(), text);
    }
}
