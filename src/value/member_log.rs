//! The few lines of a member's log that tell why it does not serve.
//!
//! Only the message and the error of a line are kept: its other fields can hold keys and requests.

use std::{cmp::Reverse, collections::BTreeSet, fmt};

use jiff::{SignedDuration, Timestamp};
use serde_json::Value;

use super::crash_log;

/// A line is current if the log has not continued for longer than this since.
const CURRENT: SignedDuration = SignedDuration::from_secs(60);

/// Errors that follow from almost any fault, and so say least about it.
const VAGUE: [&str; 4] = ["context deadline exceeded", "context canceled", "etcdserver: ", "EOF"];

/// The fields by which a line names another member.
const PEERS: [&str; 3] = ["remote-peer-id", "remote-member-id", "remote-addr"];

/// One line of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// When it was written.
    pub at: Timestamp,
    /// Its message and its error.
    pub text: String,
    weight: Weight,
    /// The length of the message, which the error follows.
    message: usize,
    /// The IDs and addresses of the members that it is about.
    peers: Vec<String>,
}

/// How much a line says, from least to most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Weight {
    Information,
    Warning,
    /// With an error that is not vague.
    Specific,
    Fatal,
}

impl Line {
    /// What is the same in every repetition, for whichever member: the error or else the message, without numbers.
    pub(crate) fn kind(&self) -> String {
        let words = if self.weight == Weight::Specific { self.text.rsplit(": ").next() } else { None };
        words.or(self.text.get(..self.message)).unwrap_or(&self.text).replace(char::is_numeric, "")
    }

    /// Whether it names a member by its ID, its address or its host name.
    pub(crate) fn is_about(&self, name: &str, aliases: &[String]) -> bool {
        let is_it = |peer: &String| aliases.iter().any(|alias| peer.starts_with(alias.as_str()));
        self.peers.iter().any(is_it) || self.text.contains(&format!("{name}."))
    }

    /// Whether the process has ended after writing it.
    pub(crate) fn is_fatal(&self) -> bool {
        self.weight == Weight::Fatal
    }

    /// Whether it reports an error that is not vague.
    pub(crate) fn is_specific(&self) -> bool {
        self.weight >= Weight::Specific
    }
}

impl fmt::Display for Line {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.at.strftime("%H:%M:%S"), self.text)
    }
}

/// The current lines of a log that has a time before each line. `shown` removes what may not be printed.
pub fn lines(log: &str, shown: impl Fn(&str) -> String) -> Vec<Line> {
    let timed = log.lines().filter_map(|line| {
        let (at, rest) = line.split_once(' ')?;
        Some((at.parse::<Timestamp>().ok()?, rest))
    });
    let timed: Vec<(Timestamp, &str)> = timed.collect();
    let mut lines: Vec<Line> = timed.iter().filter_map(|(at, rest)| entry(*at, rest, &shown)).collect();
    // A panic or a usage text takes many lines, and is not JSON.
    let plain =
        &timed[timed.iter().rposition(|(_, rest)| rest.starts_with('{')).map_or(0, |last| last + 1)..];
    let words = plain.iter().map(|(_, rest)| shown(rest)).collect::<Vec<_>>().join("\n");
    // Other plain lines have no fields to leave out, and can hold keys.
    let is_fatal = words.contains("\ngoroutine ") || words.contains("\nUsage:");
    if let Some((at, _)) = plain.last().filter(|_| is_fatal) {
        let text = crash_log::said(&words);
        lines.push(Line { at: *at, message: text.len(), text, weight: Weight::Fatal, peers: Vec::new() });
    }
    // What held up its start is over.
    lines.drain(..lines.iter().rposition(|line| line.text == "ready to serve client requests").unwrap_or(0));
    let end = lines.last().map(|last| last.at).unwrap_or_default();
    lines.retain(|line| end.duration_since(line.at) <= CURRENT);
    lines
}

fn entry(at: Timestamp, json: &str, shown: impl Fn(&str) -> String) -> Option<Line> {
    let entry: Value = serde_json::from_str(json).ok().filter(|_| crash_log::is_informative(json))?;
    let (message, error) =
        (entry["msg"].as_str()?.trim(), entry["error"].as_str().or(entry["environment-variable"].as_str()));
    // This tool's own handshakes come through the loopback interface, and some are meant to be rejected.
    let from = entry["remote-addr"].as_str().unwrap_or_default();
    if from.starts_with("127.0.0.1:") || from.starts_with("[::1]:") || message == "Health check error" {
        return None;
    }
    let weight = match entry["level"].as_str()? {
        // Every attempt at an election, and every slow request.
        "debug" | "info" if entry["logger"] == "raft" || message.starts_with("trace[") => return None,
        "debug" | "info" => Weight::Information,
        "fatal" | "panic" => Weight::Fatal,
        _ if message == "request stats" => return None,
        _ if crash_log::is_lasting_fault(message) => Weight::Specific,
        _ if error.is_some_and(|error| !VAGUE.iter().any(|vague| error.contains(vague))) => Weight::Specific,
        _ => Weight::Warning,
    };
    let text = shown(&error.map_or_else(|| message.to_owned(), |error| format!("{message}: {error}")));
    let peers = PEERS.iter().filter_map(|field| Some(entry[field].as_str()?.to_owned())).collect();
    Some(Line { at, text, weight, message: message.len(), peers })
}

/// When the last line was written.
pub(crate) fn end(log: &str) -> Option<Timestamp> {
    log.lines().next_back()?.split_once(' ')?.0.parse().ok()
}

/// Whether a member keeps failing to announce itself. It tries every few seconds, and may not log a success.
pub(crate) fn is_unpublished(log: &str, now: Timestamp) -> bool {
    let last = log.lines().rfind(|line| line.contains(" local member to cluster through raft"));
    last.filter(|line| line.contains("failed to publish"))
        .and_then(end)
        .is_some_and(|at| now.duration_since(at).as_secs() < 30)
}

/// The last entry in the database and that of the last Raft snapshot, if a member could not start for their distance.
pub(crate) fn database_behind(log: &str) -> Option<(u64, u64)> {
    let number = |message: &str, field: &str| {
        let (_, entry) = log.lines().rfind(|line| line.contains(message))?.split_once(' ')?;
        serde_json::from_str::<Value>(entry).ok()?[field].as_u64()
    };
    let both = number("restore consistentIndex", "index")
        .zip(number("failed to find [SNAPSHOT-INDEX]", "snapshot-index"));
    both.filter(|(database, log)| database < log)
}

/// The newest warning of each kind: those that say most, and of those the newest, come first.
pub(crate) fn warnings<'a>(lines: impl DoubleEndedIterator<Item = &'a Line>) -> Vec<Line> {
    let mut seen = BTreeSet::new();
    let warnings = lines.rev().filter(|line| line.weight > Weight::Information && seen.insert(line.kind()));
    let mut warnings: Vec<Line> = warnings.cloned().collect();
    warnings.sort_by_key(|line| Reverse(line.weight));
    warnings
}

/// What a member says about itself. Its last line counts at any level: a process that hangs has logged
/// what it was about to do.
pub fn telling(lines: &[Line]) -> Vec<Line> {
    let last = lines.last().filter(|last| last.weight == Weight::Information);
    last.cloned().into_iter().chain(warnings(lines.iter())).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn log(entries: &[(u32, Value)]) -> Vec<Line> {
        let line = |(second, entry): &(u32, Value)| {
            let text = entry.as_str().map_or_else(|| entry.to_string(), str::to_owned);
            format!("2026-12-30T08:{:02}:{:02}.5Z {text}\n", second / 60, second % 60)
        };
        lines(&entries.iter().map(line).collect::<String>(), str::to_owned)
    }

    fn told(entries: &[(u32, Value)]) -> Vec<String> {
        telling(&log(entries)).iter().map(ToString::to_string).collect()
    }

    fn warning(message: &str, error: &str) -> Value {
        json!({ "level": "warn", "msg": message, "error": error, "request": "key:\"/secret\"", "remote-peer-id": "a1" })
    }

    #[test]
    fn each_current_warning_is_told_once_and_specific_errors_come_first() {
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
            told(&entries),
            [
                "08:01:11 prober: dial tcp 10.0.0.2:2380: i/o timeout",
                "08:01:12 failed to publish: etcdserver: request timed out"
            ]
        );
        let line = &log(&entries)[0];
        assert!(line.is_about("x-1", &["a1".into()]) && !line.is_about("x-1", &["b2".into()]));
    }

    #[test]
    fn a_process_that_hangs_or_panics_is_told_by_its_last_words() {
        let locked = json!({ "level": "info", "msg": "db file is flocked by another process" });
        assert_eq!(told(&[(1, locked.clone())]), ["08:00:01 db file is flocked by another process"]);
        let ours =
            json!({ "level": "warn", "msg": "rejected", "remote-addr": "127.0.0.1:9", "error": "tls: bad" });
        assert_eq!(told(&[(1, locked.clone()), (200, ours)]), told(&[(1, locked.clone())]));
        let panic = [(1, locked), (2, json!("panic: bad page")), (2, json!("goroutine 1 [running]:"))];
        assert_eq!(told(&panic), ["08:00:02 bad page"]);
        assert_eq!(
            log(&[(1, json!("W | etcdserver: read-only range request key:\"/secret\" took too long"))]),
            []
        );
        assert_eq!(lines("no time\n{\"cut", str::to_owned), []);
    }
}
