//! What the system itself says about a member that does not serve, before anything is concluded from it.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde::Serialize;

use super::{Event, Pod};
use crate::value::member_log::Line;

/// How many events, lines of the member's log, and lines of its peers' logs are shown.
const MOST: [usize; 3] = [2, 3, 2];

/// What Kubernetes, a member and its peers report about that member.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Evidence {
    /// The current warnings about its pod, its claim or its StatefulSet, the newest first.
    pub events: Vec<Event>,
    /// What keeps its pod from being Ready besides etcd, and how etcd last ended if it runs again.
    pub pod: Vec<String>,
    /// What its log says, the most telling line first; `None` if that was not read.
    pub log: Option<Vec<Line>>,
    /// When its log ends, if that is well before its pod stopped being Ready.
    pub log_ends: Option<Timestamp>,
    /// Whether its last attempt to announce itself has failed. It opens its client port only after that.
    pub is_unpublished: bool,
    /// The entry at which its database ends, and a later one that its write-ahead log continues from.
    pub database_behind: Option<(u64, u64)>,
    /// What other members have logged about it, each with the name of that member.
    pub reports: Vec<(String, Line)>,
    /// Whether its metrics say that it has a leader. They are only read if no member answers; `None` if they were not.
    pub has_leader: Option<bool>,
    /// When the logs were read, by the API server's clock; `None` if that is not known.
    pub read_at: Option<Timestamp>,
    /// What could not be read, each with the command that reads it.
    pub unread: Vec<String>,
}

/// One piece of evidence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Clue {
    /// Who says it: `event`, `pod`, `log`, another member's log as in `log of orders-0`, or `not read`.
    pub source: String,
    /// What they say.
    pub text: String,
    /// What is the same if several members have it.
    #[serde(skip)]
    kind: String,
}

impl Evidence {
    /// As much as is shown. Events that only repeat the state of this pod are left out.
    pub(crate) fn clues(&self, pod: Option<&Pod>) -> Vec<Clue> {
        let clue = |source: &str, text: String, kind: String| Clue { source: source.to_owned(), text, kind };
        let words =
            |source: &str, text: String| clue(source, text.clone(), text.replace(char::is_numeric, ""));
        let events = self.events.iter().filter(|event| pod.is_none_or(|pod| event.adds_to(pod)));
        let events = events.take(MOST[0]).map(|event| {
            let mut clue = words("event", event.to_string());
            if let Some(age) = self.read_at.and_then(|now| event.age(now)) {
                clue.text += &format!(" ({age})");
            }
            clue
        });
        let log =
            self.log.iter().flatten().take(MOST[1]).map(|line| clue("log", line.to_string(), line.kind()));
        let ends = self.log_ends.map(|at| {
            words(
                "log",
                format!(
                    "nothing since {}, although its probes fail. Any lines below are from before that",
                    at.strftime("%Y-%m-%d %H:%M:%S")
                ),
            )
        });
        let reports = self.reports.iter().take(MOST[2]);
        let reports =
            reports.map(|(peer, line)| clue(&format!("log of {peer}"), line.to_string(), line.kind()));
        let unread = self.unread.iter().map(|text| clue("not read", text.clone(), text.clone()));
        let pod = self.pod.iter().map(|text| words("pod", text.clone()));
        events.chain(pod).chain(ends).chain(log).chain(reports).chain(unread).collect()
    }
}

impl Clue {
    /// A line for each of these clues, except those of a kind that was `shown` already, as for another member.
    pub(crate) fn lines(clues: &[Clue], shown: &mut BTreeSet<String>) -> Vec<String> {
        let new = clues.iter().filter(|clue| shown.insert(clue.kind.clone()));
        let lines: Vec<String> = new.map(|clue| format!("{}: {}", clue.source, clue.text)).collect();
        if lines.is_empty() && !clues.is_empty() {
            vec!["the evidence is the same as above".to_owned()]
        } else {
            lines
        }
    }
}
