//! Raw Events, pod status and log lines for a member that is not serving clients. Diagnosis happens elsewhere.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde::Serialize;

use super::{Event, Pod};
use crate::value::{
    member_log::Line,
    message::{Message, message},
};

// Limits on the evidence shown for one member.
const MAX_EVENTS: usize = 2;
const MAX_LOG_LINES: usize = 3;
const MAX_PEER_LOG_LINES: usize = 2;

/// What Kubernetes, a member and its peers report about that member.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Evidence {
    /// The current warning Events for the member's pod, PVC or StatefulSet, newest first.
    pub events: Vec<Event>,
    /// Notes on the pod's status. They give any reason outside etcd why the pod is not Ready. If etcd has restarted,
    /// they also say how it last exited.
    pub pod: Vec<String>,
    /// Lines from the member's log, most relevant first. `None` if the log was not read.
    pub log: Option<Vec<Line>>,
    /// Whether the kubelet, when asked for the log, responded that etcd's container has not started yet.
    pub is_waiting_to_start: bool,
    /// The time of the last log line, if the log went quiet before the pod stopped being Ready.
    pub log_ends: Option<Timestamp>,
    /// Whether the member recently failed to publish itself to the cluster through Raft. etcd only opens its
    /// client port once that succeeds.
    pub is_unpublished: bool,
    /// Set if entries are missing between the database and the write-ahead log. Holds the database's last Raft index,
    /// and the index that the log continues from.
    pub database_behind: Option<(u64, u64)>,
    /// What peers have logged about the member, as (peer name, log line).
    pub reports: Vec<(String, Line)>,
    /// Whether the member's metrics show a leader. The metrics are only read if no member responds. `None` if they were
    /// not read.
    pub has_leader: Option<bool>,
    /// When the logs were read, by the API server's clock; `None` if that is not known.
    pub read_at: Option<Timestamp>,
    /// The evidence that could not be read, each with a command that the user can run to read it.
    pub unread: Vec<Message>,
}

/// One piece of evidence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Clue {
    /// Where the clue comes from: `event`, `pod`, `log`, a peer's log such as `log of orders-0`, or `not read`.
    pub source: String,
    /// The text to display.
    pub text: Message,
    /// The key used to recognize the same clue on several members.
    #[serde(skip)]
    kind: String,
}

impl Evidence {
    /// Whether the pod's kubelet responded to the request for the log.
    pub(crate) fn has_kubelet_responded(&self) -> bool {
        self.log.is_some() || self.is_waiting_to_start
    }

    /// Returns the clues to display, omitting Events that only repeat the pod's status.
    pub(crate) fn clues(&self, pod: Option<&Pod>) -> Vec<Clue> {
        let clue = |source: &str, text: String, kind: String| Clue {
            source: source.to_owned(),
            text: text.into(),
            kind,
        };
        let text_clue =
            |source: &str, text: String| clue(source, text.clone(), text.replace(char::is_numeric, ""));
        let events = self.events.iter().filter(|event| pod.is_none_or(|pod| event.adds_information_to(pod)));
        let events = events.take(MAX_EVENTS).map(|event| {
            let mut clue = text_clue("event", event.to_string());
            if let Some(age) = self.read_at.and_then(|now| event.describe_age(now)) {
                clue.text.push(format!(" ({age})"));
            }
            clue
        });
        let log = self
            .log
            .iter()
            .flatten()
            .take(MAX_LOG_LINES)
            .map(|line| clue("log", line.to_string(), line.deduplication_key()));
        let log_end = self.log_ends.map(|at| {
            text_clue(
                "log",
                format!(
                    "no output since {}, although the pod's probes are failing. Any log lines below are older",
                    at.strftime("%Y-%m-%d %H:%M:%S")
                ),
            )
        });
        let reports = self.reports.iter().take(MAX_PEER_LOG_LINES);
        let reports = reports
            .map(|(peer, line)| clue(&format!("log of {peer}"), line.to_string(), line.deduplication_key()));
        let unread = self.unread.iter().map(|text| Clue {
            source: "not read".to_owned(),
            text: text.clone(),
            kind: text.text(),
        });
        let pod = self.pod.iter().map(|text| text_clue("pod", text.clone()));
        events.chain(pod).chain(log_end).chain(log).chain(reports).chain(unread).collect()
    }
}

impl Clue {
    /// Formats one line per clue and adds the clue to `shown`. Skips clues that were already shown, for example
    /// for another member.
    pub(crate) fn format_new_clues(clues: &[Clue], shown: &mut BTreeSet<String>) -> Vec<Message> {
        let new = clues.iter().filter(|clue| shown.insert(clue.kind.clone()));
        let lines =
            Vec::from_iter(new.map(|Clue { source, text, .. }| message!("{source}: {text}", source, text)));
        if lines.is_empty() && !clues.is_empty() {
            vec!["the evidence is the same as above".into()]
        } else {
            lines
        }
    }
}
