//! Interprets the output of `probe --from` to find the stage of the client path at which each request stopped.
//!
//! An *attempt* is one container's request, to the Service or to one member.
//!
//! For example, the attempts to reach the Service and `orders-0` fail with `dial tcp …: i/o timeout`, and the other
//! attempts succeed. The DNS stage then passes, and the connection stage fails for those two targets. Later stages are
//! reported as not checked.

mod advice;
mod large_request;
pub mod notes;

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde_json::{Value, json};

use super::{
    changed,
    path::{Changed, Checked, Seen, StageFailure, Verdict},
    status::{ClusterStatus, State, rejected},
};
use crate::{
    desired::{Desired, probe::Sender},
    plan::{Plan, Remedy, applications::probes},
    value::{
        binding::COPY_OF,
        crash_log::truncate_middle,
        member::Id,
        message::{Message, message},
        path_stage::PathStage,
    },
    world::{
        observed::{Journal, Lookup, Observed},
        rules::policies::{Client, isolates, restricts},
    },
};

/// The stages in the order in which a read passes them. etcd waits for a quorum before it checks permissions.
const STAGE_ORDER: [PathStage; 6] = [
    PathStage::Name,
    PathStage::Connection,
    PathStage::Tls,
    PathStage::Quorum,
    PathStage::Login,
    PathStage::Member,
];

/// One container's request.
pub struct Attempt {
    /// The target member, or `None` for the Service.
    pub member: Option<String>,
    /// The output of etcdctl.
    pub log: String,
}

impl Attempt {
    fn target(&self) -> &str {
        self.member.as_deref().unwrap_or("the Service")
    }

    /// Returns the lines of the log that are JSON.
    fn entries(&self) -> Vec<Value> {
        self.log.lines().filter_map(|line| serde_json::from_str(line).ok()).collect()
    }
}

/// The context needed to interpret a probe.
#[derive(Clone, Copy)]
pub struct Probing<'a> {
    /// The plan without one-time operations.
    pub plan: &'a Plan,
    pub desired: &'a Desired,
    pub observed: &'a Observed,
    /// The cluster's status, which this tool read through port-forwards.
    pub status: &'a ClusterStatus,
    pub sender: &'a Sender<'a>,
    /// The labels of the namespace that the probe runs in, or `None` if they could not be read.
    pub namespace_labels: Option<&'a Value>,
    /// The node that the probe's pod ran on, once that is known.
    pub node: Option<&'a str>,
    /// The note on the requests that members refused while the pod ran, if there is one.
    pub refusals: Option<&'a str>,
    /// The request to the Service that needs several packets, if the pod has sent one.
    pub large_request: Option<&'a Attempt>,
}

impl<'a> Probing<'a> {
    /// Returns a client that represents any pod in the probe's namespace, regardless of the pod's labels.
    fn any_pod_in_namespace(self) -> Client<'a> {
        Client { namespace: self.sender.namespace, namespace_labels: self.namespace_labels, labels: None }
    }
}

/// The result of a probe.
pub struct Probed {
    pub path: Vec<Checked>,
    /// Failed requests whose errors could not be attributed to a stage.
    pub unclassified: Vec<StageFailure>,
    pub changed: Vec<Changed>,
    /// Problems that could affect the application even if they did not affect the probe's pod.
    pub notes: Vec<Message>,
    pub next: Option<Remedy>,
}

#[derive(Debug, PartialEq, Eq)]
enum AttemptOutcome {
    Passed,
    /// The request failed at this stage with this error.
    Failed(PathStage, String),
    /// etcdctl sent nothing, because loading its certificates failed with this error.
    Unsent(String),
    /// The request passed every stage before the given stage. The text explains why the remaining results are unknown.
    Undecided(PathStage, &'static str),
    /// The request failed with an error that matches no stage.
    Unclassified(String),
}

impl Probed {
    pub fn has_failed(&self) -> bool {
        !self.unclassified.is_empty() || self.path.iter().any(Checked::has_failed)
    }

    pub fn has_passed(&self) -> bool {
        self.path.iter().all(|checked| checked.verdict == Verdict::Ok)
    }
}

/// Explains why the probe would prove nothing. Returns `None` if the probe is worth running.
pub fn reason_to_skip_probe(
    probing @ Probing { desired, status, sender, namespace_labels, .. }: Probing<'_>,
) -> Option<Message> {
    match status.state {
        State::Absent => Some(message!("the stack has not been created")),
        State::Hibernating => Some(message!("the stack is hibernating")),
        _ if !probes::is_refused(desired, sender, namespace_labels) => None,
        _ if probes::is_blocked_by_policy(desired, probing.any_pod_in_namespace()) => Some(message!(
            "`network.allow_clients` keeps the namespace `{namespace}` out{other}",
            namespace = sender.namespace,
            other = suggest_other_probe(desired),
        )),
        _ => Some(message!(
            "`network.allow_clients` does not admit this pod. Use `--label NAME=VALUE` to give the probe the \
             labels of an allowed pod"
        )),
    }
}

/// Returns a sentence to append to an error, which suggests another probe to run. Empty if no usable probe is known.
pub fn suggest_other_probe(desired: &Desired) -> Message {
    probes::command(desired).map_or_default(|command| message!(". This probe can run: {command}", command))
}

/// Explains why the probe's pod must not mount its Secret. Returns `None` if mounting the Secret is allowed.
///
/// The stack file chooses both the image and the Secret, but the file's author might have no permissions in the
/// application's namespace. So a Secret in that namespace must be annotated with this stack's name. Only someone with
/// write access to the Secret can add the annotation.
pub fn secret_mount_refusal(Probing { desired, observed, sender, .. }: Probing<'_>) -> Option<String> {
    let names = &desired.names;
    if sender.namespace == names.namespace {
        return None;
    }
    let secret = sender.mounted()?;
    let finding = match observed.live.bound.get(secret) {
        Some(Ok(bound)) if bound.is_ours => return None,
        Some(Ok(_)) => "does not belong to this stack".to_owned(),
        Some(Err(error)) => format!("cannot be read ({error})"),
        None => "was not read".to_owned(),
    };
    Some(format!(
        "`{secret}` {finding}. To be mounted by the probe, a Secret outside the stack's namespace must \
         have the annotation `{COPY_OF}: {}/{}`",
        names.namespace, names.stack
    ))
}

/// Turns the attempts into verdicts and advice. `own_policies` are the NetworkPolicies in the pod's namespace.
pub fn diagnose_attempts(
    probing: Probing<'_>,
    attempts: &[Attempt],
    own_policies: &Lookup<Vec<Value>>,
    now: Timestamp,
) -> Probed {
    let Probing { desired, observed, status, sender, .. } = probing;
    let outcomes: Vec<(&str, AttemptOutcome)> =
        attempts.iter().map(|attempt| (attempt.target(), classify_attempt(probing, attempt))).collect();
    let is_in_use = |checked: &Checked| match checked.stage {
        PathStage::Tls => desired.uses_tls() || checked.has_failed(),
        PathStage::Login => status.auth != Some(false) || checked.has_failed(),
        _ => true,
    };
    let path = STAGE_ORDER
        .into_iter()
        .map(|stage| Checked::client_stage(stage, stage_verdict(stage, &outcomes, now)));
    // A single request usually reaches a member even if some of the Service's endpoints are wrong. The probe can
    // therefore miss routing failures, so include those that `status` found.
    let is_routing_failure = |checked: &&Checked| {
        matches!(checked.stage, PathStage::Service | PathStage::Endpoints) && checked.has_failed()
    };
    let path = status.path.iter().filter(is_routing_failure).cloned().chain(path);
    let egress: Vec<&Value> =
        own_policies.found().into_iter().flatten().filter(|policy| restricts(policy, "Egress")).collect();
    let (applying, others): (Vec<&Value>, Vec<&Value>) =
        egress.iter().partition(|policy| isolates(policy, "Egress", &json!(sender.labels)));
    let unclassified = outcomes.iter().filter_map(|(target, outcome)| match outcome {
        AttemptOutcome::Unclassified(text) => Some((*target, text.as_str())),
        _ => None,
    });
    let unclassified = merge_failures(unclassified, now, |target| {
        format!("the request to {target} has failed with an unrecognised error")
    });
    let mut notes = Vec::from_iter(match own_policies {
        Lookup::Failed(why) => Some(format!(
            "NetworkPolicies in {} could not be read, so the probe's result may not apply to the \
             application: {why}",
            sender.namespace
        )),
        Lookup::Found(_) | Lookup::Absent => untested_policies_note(&others),
    });
    notes.extend(rejected::notes_for_namespace(desired, &observed.live, sender.namespace));
    let mut probed = Probed {
        path: path.filter(is_in_use).collect(),
        unclassified: Vec::from_iter(unclassified),
        changed: Vec::new(),
        notes: notes.into_iter().map(Message::from).collect(),
        next: None,
    };
    probed.notes.extend(notes::stack_notes(probing, now));
    probed.notes.extend(probing.refusals.map(Message::from));
    probed
        .notes
        .extend(notes::slow_request_note(attempts.iter().chain(probing.large_request)).map(Message::from));
    if probed.has_passed() {
        large_request::add_result(probing, &mut probed, now);
    }
    if probed.next.is_some() {
        return probed;
    }
    if probed.has_failed() {
        let drift = changed::by_others(desired, observed).map(|(drift, _)| drift);
        let egress = applying.iter().map(|policy| changed::describe_policy_change(policy, "this pod"));
        probed.changed = changed::keep_newest_changes(
            egress.chain(changed::recent_changes(desired, observed, drift.as_ref(), now)).collect(),
        );
        probed.next = advice::advise_reverting_edit(probing, &probed, now).or_else(|| {
            Some(Remedy::ByHand {
                what: advice::describe_next_step(probing, &probed, &outcomes, &applying, now),
            })
        });
    } else if probed.has_passed() {
        probed.next = Some(Remedy::ByHand { what: advice::describe_step_after_passing(probing, &probed) });
    }
    probed
}

/// Lists any egress policies that do not select the probe's pod but might select the application.
fn untested_policies_note(policies: &[&Value]) -> Option<String> {
    let names: Vec<&str> = policies.iter().filter_map(|policy| policy["metadata"]["name"].as_str()).collect();
    (!names.is_empty()).then(|| {
        format!(
            "NetworkPolicy {} may restrict the application, but does not select the probe's pod. Use \
             `--label` to give the probe the application's labels",
            names.join(" or ")
        )
    })
}

fn classify_attempt(
    Probing { desired, observed, sender, .. }: Probing<'_>,
    attempt: &Attempt,
) -> AttemptOutcome {
    let entries = attempt.entries();
    if let Some(header) = entries.iter().find_map(|entry| entry.get("header")) {
        return check_cluster_and_member_ids(
            header,
            attempt.member.as_deref(),
            observed.live.journal.found(),
        );
    }
    // etcdctl logs the real error for each retry. Its last line only says that it gave up.
    let last_line = attempt.log.lines().next_back().unwrap_or("nothing was printed");
    let mut errors = entries.iter().rev().filter_map(|entry| entry["error"].as_str()).chain([last_line]);
    match errors.find_map(|error| Some((PathStage::failed_stage(error)?, error))) {
        Some((PathStage::Login, error))
            if error.ends_with("permission denied") && sender.readable_key(desired).is_none() =>
        {
            AttemptOutcome::Undecided(PathStage::Login, "the stack file does not let this user read any key")
        }
        Some((PathStage::Tls, error)) if entries.is_empty() => AttemptOutcome::Unsent(innermost_error(error)),
        Some((stage, error)) => AttemptOutcome::Failed(stage, innermost_error(error)),
        None => AttemptOutcome::Unclassified(truncate_middle(last_line)),
    }
}

/// Strips gRPC's wrapping from an error message.
fn innermost_error(error: &str) -> String {
    let inner = error.rsplit("desc = ").next().unwrap_or(error).trim_matches('"');
    truncate_middle(inner.trim_start_matches("transport: ").trim_start_matches("Error while dialing: "))
}

/// Checks that a response header comes from the recorded cluster and from the requested member.
fn check_cluster_and_member_ids(
    header: &Value,
    member: Option<&str>,
    journal: Option<&Journal>,
) -> AttemptOutcome {
    let [cluster, id] = ["cluster_id", "member_id"].map(|field| Id(header[field].as_u64().unwrap_or(0)));
    let Some((journal, recorded)) = journal.and_then(|journal| Some((journal, journal.cluster_id?))) else {
        return AttemptOutcome::Undecided(PathStage::Member, "the expected cluster ID is unknown");
    };
    match member.and_then(|name| journal.members.get(name)) {
        _ if cluster != recorded => {
            AttemptOutcome::Failed(PathStage::Member, format!("cluster {cluster} answers, not {recorded}"))
        }
        Some(record) if record.id != id => {
            AttemptOutcome::Failed(PathStage::Member, format!("member {id} answers, not {}", record.id))
        }
        _ => AttemptOutcome::Passed,
    }
}

fn stage_verdict(stage: PathStage, outcomes: &[(&str, AttemptOutcome)], now: Timestamp) -> Verdict {
    let position = |stage: &PathStage| STAGE_ORDER.iter().position(|other| other == stage);
    let failed = outcomes.iter().filter_map(|(target, outcome)| match outcome {
        AttemptOutcome::Failed(at, text) if *at == stage => Some((*target, text.as_str())),
        AttemptOutcome::Unsent(text) if stage == PathStage::Tls => Some((*target, text.as_str())),
        _ => None,
    });
    let unchecked_reason = outcomes.iter().find_map(|(_, outcome)| match outcome {
        AttemptOutcome::Passed => None,
        AttemptOutcome::Failed(at, _) => {
            (position(at) < position(&stage)).then_some("a request failed at an earlier stage")
        }
        AttemptOutcome::Undecided(at, why) => (position(at) <= position(&stage)).then_some(*why),
        AttemptOutcome::Unsent(_) => Some("no request was sent"),
        AttemptOutcome::Unclassified(_) => Some("a request has failed with an unrecognised error"),
    });
    let problem = |target: &str| match stage {
        PathStage::Name => format!("the pod cannot look up {target}"),
        PathStage::Connection => format!("the pod cannot connect to {target}"),
        PathStage::Tls => format!("the pod cannot complete a handshake with {target}"),
        PathStage::Quorum => format!("the pod cannot complete a quorum read from {target}"),
        PathStage::Login => format!("the user is refused by {target}"),
        _ => format!("the wrong cluster or member answers for {target}"),
    };
    Verdict::from_failures_or(
        Vec::from_iter(merge_failures(failed, now, problem)),
        unchecked_reason.map_or(Verdict::Ok, Verdict::not_checked),
    )
}

/// Merges `(target, error)` pairs into one failure, listing each kind of error once. Returns `None` if `attempts` is
/// empty.
fn merge_failures<'a>(
    attempts: impl Iterator<Item = (&'a str, &'a str)>,
    now: Timestamp,
    problem: impl Fn(&str) -> String,
) -> Option<StageFailure> {
    let attempts = Vec::from_iter(attempts);
    let all = Vec::from_iter(attempts.iter().map(|(target, _)| *target));
    let mut kinds = BTreeSet::new();
    let distinct = attempts.iter().filter(|(_, text)| kinds.insert(text.replace(char::is_numeric, "")));
    let mut seen = distinct.map(|(target, text)| Seen::new(format!("etcdctl to {target}"), now, *text));
    let mut failure = StageFailure::new(problem(&all.join(", ")), seen.next()?);
    failure.seen.extend(seen);
    Some(failure)
}

#[cfg(test)]
mod tests;
