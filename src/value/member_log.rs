//! Picks the lines of a member's log that best explain why it is not serving clients.
//!
//! We only show each line's message and error, because the other fields can contain the user's keys and requests.

use std::{cmp::Reverse, collections::BTreeSet, fmt};

use jiff::{SignedDuration, Timestamp};
use serde_json::Value;

use super::crash_log;

/// The maximum age of the lines that we keep, measured from the last relevant line of the log.
const MAX_LINE_AGE: SignedDuration = SignedDuration::from_secs(60);

/// Generic errors that say little about a fault, because almost any fault can cause them.
const VAGUE_ERRORS: [&str; 4] = ["context deadline exceeded", "context canceled", "etcdserver: ", "EOF"];

/// The log fields that identify a peer.
const PEER_FIELDS: [&str; 3] = ["remote-peer-id", "remote-member-id", "remote-addr"];

/// One line of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// When the line was logged.
    pub at: Timestamp,
    /// The log message, followed by the error if there is one.
    pub text: String,
    weight: Weight,
    /// The length in bytes of the message at the start of `text`.
    message: usize,
    /// The IDs and addresses of the peers that the line mentions.
    peers: Vec<String>,
}

/// How useful a log line is for diagnosis, from least to most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Weight {
    Information,
    Warning,
    /// A warning or error that names a specific cause.
    Specific,
    Fatal,
}

impl Line {
    /// Returns a key for deduplicating lines: the innermost error if it is specific, otherwise the message. Digits are
    /// removed, so that lines about different members match.
    pub(crate) fn deduplication_key(&self) -> String {
        let words = if self.weight == Weight::Specific { self.text.rsplit(": ").next() } else { None };
        words.or(self.text.get(..self.message)).unwrap_or(&self.text).replace(char::is_numeric, "")
    }

    /// Returns true if the line mentions a member by host name, or by one of the IDs and addresses in `aliases`.
    pub(crate) fn mentions_member(&self, name: &str, aliases: &[String]) -> bool {
        let matches_alias = |peer: &String| aliases.iter().any(|alias| peer.starts_with(alias.as_str()));
        self.peers.iter().any(matches_alias) || self.text.contains(&format!("{name}."))
    }

    /// Returns true if etcd exited after logging this line.
    pub(crate) fn is_fatal(&self) -> bool {
        self.weight == Weight::Fatal
    }

    /// Returns true if the line is fatal or names a specific cause.
    pub(crate) fn is_fatal_or_specific(&self) -> bool {
        self.weight >= Weight::Specific
    }
}

impl fmt::Display for Line {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.at.strftime("%H:%M:%S"), self.text)
    }
}

/// Parses a log whose lines start with timestamps, and returns the recent lines. `shown` redacts text for display.
pub fn lines(log: &str, shown: impl Fn(&str) -> String) -> Vec<Line> {
    let timed = log.lines().filter_map(|line| {
        let (at, rest) = line.split_once(' ')?;
        Some((at.parse::<Timestamp>().ok()?, rest))
    });
    let timed: Vec<(Timestamp, &str)> = timed.collect();
    let mut lines: Vec<Line> =
        timed.iter().filter_map(|(at, rest)| parse_json_line(*at, rest, &shown)).collect();
    // Panics and usage messages are multi-line plain text, so look for them after the last JSON line.
    let last_json = timed.iter().rposition(|(_, rest)| rest.starts_with('{'));
    let plain = &timed[last_json.map_or(0, |index| index + 1)..];
    let words = plain.iter().map(|(_, rest)| shown(rest)).collect::<Vec<_>>().join("\n");
    // Ignore all other plain-text lines. They can contain the user's keys, which we could not strip out.
    let is_fatal = words.contains("\ngoroutine ") || words.contains("\nUsage:");
    if is_fatal && let Some((at, _)) = plain.last() {
        let text = crash_log::said(&words);
        lines.push(Line { at: *at, message: text.len(), text, weight: Weight::Fatal, peers: Vec::new() });
    }
    // Problems logged before etcd became ready have been resolved.
    let became_ready = lines.iter().rposition(|line| line.text == "ready to serve client requests");
    lines.drain(..became_ready.unwrap_or(0));
    let end = lines.last().map_or_default(|last| last.at);
    lines.retain(|line| end.duration_since(line.at) <= MAX_LINE_AGE);
    lines
}

fn parse_json_line(at: Timestamp, json: &str, shown: impl Fn(&str) -> String) -> Option<Line> {
    let entry: Value = serde_json::from_str(json).ok()?;
    if !crash_log::is_informative(json) {
        return None;
    }
    let message = entry["msg"].as_str()?.trim();
    let error = entry["error"].as_str().or(entry["environment-variable"].as_str());
    // Skip connections from the loopback interface. They are this tool's own handshakes, some of which fail on purpose.
    let from = entry["remote-addr"].as_str().unwrap_or_default();
    if from.starts_with("127.0.0.1:") || from.starts_with("[::1]:") || message == "Health check error" {
        return None;
    }
    let weight = match entry["level"].as_str()? {
        // Skip the noise that etcd logs for every election attempt and every slow request.
        "debug" | "info" if entry["logger"] == "raft" || message.starts_with("trace[") => return None,
        "debug" | "info" => Weight::Information,
        "fatal" | "panic" => Weight::Fatal,
        _ if message == "request stats" => return None,
        _ if crash_log::reports_root_cause(message) => Weight::Specific,
        _ if error.is_some_and(|error| !VAGUE_ERRORS.iter().any(|vague| error.contains(vague))) => {
            Weight::Specific
        }
        _ => Weight::Warning,
    };
    let text = shown(&error.map_or_else(|| message.to_owned(), |error| format!("{message}: {error}")));
    let peers = PEER_FIELDS.iter().filter_map(|field| Some(entry[field].as_str()?.to_owned())).collect();
    Some(Line { at, text, weight, message: message.len(), peers })
}

/// Returns the errors that a member logged for the requests that it refused. `log` has no timestamps.
pub(crate) fn request_errors(log: &str) -> impl Iterator<Item = String> {
    log.lines().filter_map(|line| {
        let entry: Value = serde_json::from_str(line).ok()?;
        let error = match entry["msg"].as_str()? {
            "failed to apply request" | "failed to parse a JWT token" => entry["error"].as_str()?,
            message @ ("invalid auth token" | "invalid password") => message,
            _ => return None,
        };
        Some(error.to_owned())
    })
}

/// Returns the timestamp of the log's last line.
pub(crate) fn last_timestamp(log: &str) -> Option<Timestamp> {
    log.lines().next_back()?.split_once(' ')?.0.parse().ok()
}

/// Returns true if a member is still failing to publish itself to the cluster. etcd retries every few seconds and does
/// not always log a success, so only a recent failure counts.
pub(crate) fn is_failing_to_publish(log: &str, now: Timestamp) -> bool {
    let last = log.lines().rfind(|line| line.contains(" local member to cluster through raft"));
    last.filter(|line| line.contains("failed to publish"))
        .and_then(last_timestamp)
        .is_some_and(|at| now.duration_since(at).as_secs() < 30)
}

/// If a member failed to start because its database is older than its latest Raft snapshot, returns the Raft indexes of
/// the database and the snapshot.
pub(crate) fn stale_database_indexes(log: &str) -> Option<(u64, u64)> {
    let number = |message: &str, field: &str| {
        let (_, entry) = log.lines().rfind(|line| line.contains(message))?.split_once(' ')?;
        serde_json::from_str::<Value>(entry).ok()?[field].as_u64()
    };
    let both = number("restore consistentIndex", "index")
        .zip(number("failed to find [SNAPSHOT-INDEX]", "snapshot-index"));
    both.filter(|(database, log)| database < log)
}

/// Returns the latest warning of each kind, most useful first. Equally useful warnings are ordered newest first.
pub(crate) fn ranked_warnings<'a>(lines: impl DoubleEndedIterator<Item = &'a Line>) -> Vec<Line> {
    let mut seen = BTreeSet::new();
    let warnings =
        lines.rev().filter(|line| line.weight > Weight::Information && seen.insert(line.deduplication_key()));
    let mut warnings: Vec<Line> = warnings.cloned().collect();
    warnings.sort_by_key(|line| Reverse(line.weight));
    warnings
}

/// Returns the lines that best explain a member's state: its warnings, and its last line even at info level. If the
/// process hangs, the last line shows what it was about to do.
pub fn most_relevant_lines(lines: &[Line]) -> Vec<Line> {
    let last = lines.last().filter(|last| last.weight == Weight::Information);
    last.cloned().into_iter().chain(ranked_warnings(lines.iter())).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn parse_entries(entries: &[(u32, Value)]) -> Vec<Line> {
        let line = |(second, entry): &(u32, Value)| {
            let text = entry.as_str().map_or_else(|| entry.to_string(), str::to_owned);
            format!("2026-12-30T08:{:02}:{:02}.5Z {text}\n", second / 60, second % 60)
        };
        lines(&entries.iter().map(line).collect::<String>(), str::to_owned)
    }

    fn selected_lines(entries: &[(u32, Value)]) -> Vec<String> {
        most_relevant_lines(&parse_entries(entries)).iter().map(ToString::to_string).collect()
    }

    fn warning(message: &str, error: &str) -> Value {
        json!({ "level": "warn", "msg": message, "error": error, "request": "key:\"/secret\"", "remote-peer-id": "a1" })
    }

    #[test]
    fn recent_warnings_are_deduplicated_and_specific_errors_come_first() {
        let entries = [
            (0, warning("long ago", "no space left on device")),
            (70, warning("prober", "dial tcp 10.0.0.1:2380: i/o timeout")),
            (71, warning("prober", "dial tcp 10.0.0.2:2380: i/o timeout")),
            (72, warning("failed to publish", "etcdserver: request timed out")),
            (
                73,
                json!({ "level": "info", "logger": "raft", "msg": "a1 is starting a new election at term 2" }),
            ),
        ];
        assert_eq!(
            selected_lines(&entries),
            [
                "08:01:11 prober: dial tcp 10.0.0.2:2380: i/o timeout",
                "08:01:12 failed to publish: etcdserver: request timed out"
            ]
        );
        let line = &parse_entries(&entries)[0];
        assert!(line.mentions_member("x-1", &["a1".into()]) && !line.mentions_member("x-1", &["b2".into()]));
    }

    #[test]
    fn errors_of_refused_requests_are_found_without_their_keys() {
        let log = format!(
            "{}\n{}",
            warning("prober", "EOF"),
            warning("failed to apply request", "lease not found")
        );
        assert_eq!(Vec::from_iter(request_errors(&log)), ["lease not found"]);
    }

    #[test]
    fn a_hang_or_panic_is_explained_by_the_last_log_lines() {
        let locked = json!({ "level": "info", "msg": "db file is flocked by another process" });
        assert_eq!(
            selected_lines(&[(1, locked.clone())]),
            ["08:00:01 db file is flocked by another process"]
        );
        let ours =
            json!({ "level": "warn", "msg": "rejected", "remote-addr": "127.0.0.1:9", "error": "tls: bad" });
        assert_eq!(
            selected_lines(&[(1, locked.clone()), (200, ours)]),
            selected_lines(&[(1, locked.clone())])
        );
        let panic = [(1, locked), (2, json!("panic: bad page")), (2, json!("goroutine 1 [running]:"))];
        assert_eq!(selected_lines(&panic), ["08:00:02 bad page"]);
        assert_eq!(
            parse_entries(&[(
                1,
                json!("W | etcdserver: read-only range request key:\"/secret\" took too long")
            )]),
            []
        );
        assert_eq!(lines("no time\n{\"cut", str::to_owned), []);
    }
}
