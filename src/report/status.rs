//! Builds the cluster report that `status` shows.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde::Serialize;

use super::{
    changed,
    failed_reads::grouped,
    in_numbers,
    path::{Changed, Checked, Likely},
    requested, short_name,
    unfinished::describe_requested_operations,
};
use crate::{
    desired::Desired,
    plan::{self, Against, Code, Help, LastResort, Plan, Remedy, days_left, new_defaults, recorded_cluster},
    value::{
        certificate::{Handshake, Side},
        member::{Alarm, Id, Role, quorum},
        message::{Message, message},
        metrics::Performance,
        object::{Kind, Named, ObjectKey},
        repair::{self, Repair},
    },
    world::{
        observed::{FailedRead, Journal, KnownSnapshot, Live, Members, Observed},
        roster::Roster,
        rules::{peer_connections, restarts},
    },
};

mod advice;
mod alarms;
mod attention;
mod client_path;
mod clients;
mod cluster_stages;
mod differences;
mod disk_waits;
mod disks;
mod expansions;
mod findings;
mod guard;
mod health;
mod job_pod;
mod member;
mod monitoring;
pub(super) mod rejected;
mod schedule;
mod slowness;
mod stored;
mod streamer;
mod trust;
mod zones;

pub(crate) use crate::world::observed::Clue;
use advice::{RunState, Situation};
pub use attention::SOON;
pub use member::members;
pub use stored::StoredBackups;

/// The status of a cluster at one point in time.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ClusterStatus {
    /// The stack's name.
    pub stack: String,
    /// The stack's namespace.
    pub namespace: String,
    /// The cluster ID, from etcd or from the journal.
    pub cluster_id: Option<Id>,
    /// The overall state.
    pub state: State,
    /// Whether the cluster is healthy. `None` if its state is unknown or it is hibernating.
    pub healthy: Option<bool>,
    /// The number of voters needed for a quorum. `None` if the member list could not be read.
    pub quorum: Option<usize>,
    /// The number of healthy voters. `None` if the member list could not be read.
    pub voters_up: Option<usize>,
    /// How many more voters can fail without losing quorum, in the worst case. `None` if the member list could not
    /// be read.
    pub can_lose: Option<usize>,
    /// Whether a quorum responded, regardless of its members' health. `None` if the member list could not be read.
    pub has_quorum: Option<bool>,
    /// The members, sorted by name.
    pub members: Vec<MemberStatus>,
    /// The members that are known to keep restarting, even if they are healthy at this moment. Omitted if there are
    /// none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub restarting: Vec<String>,
    /// Cluster-wide problems. Each member's own problem is in `members`.
    pub problems: Vec<Message>,
    /// The stages of the client path, and any failing stages between peers.
    pub path: Vec<Checked>,
    /// Recent changes. Omitted unless a stage in `path` has failed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub changed: Vec<Changed>,
    /// Informational messages, for example about an operation in progress.
    pub notes: Vec<Message>,
    /// The active etcd alarms.
    pub alarms: Vec<Alarm>,
    /// Certificates, by Secret.
    pub certificates: Vec<CertificateStatus>,
    /// The address for clients inside the Kubernetes cluster. Omitted if the client Service does not exist.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// The Secrets that applications mount, each `current`, `stale` or `unreadable`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub application_secrets: BTreeMap<ObjectKey, &'static str>,
    /// When a scheduled backup last succeeded. `None` if backups are not scheduled or have never succeeded.
    pub last_backup: Option<Timestamp>,
    /// What is in the store. Omitted unless a scheduled or continuous backup has succeeded.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stored_backups: Option<StoredBackups>,
    /// Whether the bucket has every write that is older than 30 s. Omitted unless `backup.continuous` is set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub continuous_backup: Option<bool>,
    /// The repairs that the guard is allowed to make, according to the applied stack file. Omitted if there is no
    /// guard.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub guard_repairs: Option<Vec<Repair>>,
    /// Whether etcd auth is enabled. `None` if the stack does not manage auth or the setting could not be read.
    pub auth: Option<bool>,
    /// What `plan` would show.
    pub pending: Pending,
    /// How many fields, objects and members were changed outside this tool since the last apply. `None` if a run is
    /// unfinished, the stack was destroyed, or a read failed.
    pub changed_by_others: Option<usize>,
    /// Conditions that will become problems unless the user acts.
    pub attention: Vec<Message>,
    /// The failed reads, grouped by cause.
    #[serde(rename = "unread")]
    pub failed_reads: Vec<String>,
    /// What to do next, if anything.
    pub next: Option<Next>,
    /// Specific advice, for cases where a plain `apply` does not help.
    pub remedy: Option<Remedy>,
    /// `remedy` split into a harmless step, a condition, and a step to take only under that condition. Omitted if
    /// the advice has no such parts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_resort: Option<LastResort>,
    /// If the stack no longer exists, a snapshot from which it could be restored.
    pub snapshot: Option<KnownSnapshot>,
    /// The recording that this status was computed from. `None` for a live cluster.
    pub against: Option<Against>,
}

/// The state of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// The cluster has not been created yet, or only its snapshots remain.
    Absent,
    /// Every voter is healthy, all agree on a leader, and no alarm is raised. Learners are ignored, because the cluster
    /// does not depend on them.
    Healthy,
    /// All members are stopped, because the stack file asks for hibernation.
    Hibernating,
    /// The cluster exists but is not healthy.
    Unhealthy,
    /// Too few members could be checked, and there is no other evidence of a fault.
    Unknown,
}

/// What to do next.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Next {
    /// Run `apply` to create the stack.
    Apply,
    /// Run `apply` again to resume an interrupted run.
    ApplyAgain,
    /// Run `plan` to see the pending changes or what blocks them.
    Plan,
    /// Get the permissions that the plan lists.
    Rights,
}

/// What an apply of the stack file would change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Pending {
    /// Whether changes are pending.
    pub state: PendingState,
    /// A one-line summary.
    pub summary: Message,
}

/// Whether an apply of the stack file would change anything.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum PendingState {
    /// The cluster matches the file.
    None,
    /// An apply would make changes.
    Changes,
    /// The plan is blocked.
    Blocked,
    /// Not everything could be read.
    Unknown,
}

/// The status of one member.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct MemberStatus {
    /// The name of the member and its pod.
    pub name: String,
    /// The member ID, if the member is in etcd's member list.
    pub id: Option<Id>,
    /// Whether the member is in etcd's member list. `None` if no member is reachable.
    pub listed: Option<bool>,
    /// Voter or learner, if the member is in etcd's member list.
    pub role: Option<Role>,
    /// Whether the member is the leader. `None` if no member is reachable.
    pub leader: Option<bool>,
    /// Whether the member responds, agrees on the leader and reports no error. `None` if unknown.
    pub healthy: Option<bool>,
    /// The member's problem, as a phrase that follows its name, such as `has not started`.
    pub problem: Option<String>,
    /// The proven cause of the problem, or a statement that the cause is unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
    /// A cause that the evidence suggests but does not prove.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub likely: Option<Likely>,
    /// Evidence from Kubernetes, the member's log and its peers, if the member is not serving clients.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub evidence: Vec<Clue>,
    /// The etcd version.
    pub version: Option<String>,
    /// The node that the member's pod is scheduled on.
    pub node: Option<String>,
    /// The zone of that node.
    pub zone: Option<String>,
    /// The database size in bytes.
    pub db_size: Option<i64>,
    /// How many of those bytes are in use.
    pub db_size_in_use: Option<i64>,
    /// The backend quota that the member is running with, in bytes.
    pub quota: Option<u64>,
    /// The container's restart count.
    pub restarts: Option<i32>,
    /// When the container was OOM-killed, if that was its last termination.
    pub killed_for_memory: Option<Timestamp>,
    /// The results of TLS handshakes on the client and peer ports. They show which CAs the member has loaded.
    pub tls: BTreeMap<Side, Handshake>,
    /// Disk and peer latencies and other figures. Only present for a voter whose metrics were read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub performance: Option<Performance>,
}

/// A certificate and its expiry.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct CertificateStatus {
    /// The Secret that holds the certificate.
    pub secret: String,
    /// The certificate's subject.
    pub subject: String,
    /// When the certificate expires.
    pub not_after: Timestamp,
    /// The number of whole days until expiry.
    pub days_left: i64,
}

/// Builds the status from an observation and the plan that was made from it.
pub fn of(plan: &Plan, desired: &Desired, observed: &Observed, now: Timestamp) -> ClusterStatus {
    let live = &observed.live;
    let roster = Roster::of(&desired.names, observed);
    let etcd_state = roster.etcd_state;
    let mut members = members(desired, observed);
    let outlived = plan::outlived(desired, observed, &BTreeMap::new(), now);
    trust::add_handshakes(&mut members, observed, &roster, &outlived);
    if plan.against.is_some() {
        // Recordings omit database sizes because they change constantly.
        for member in &mut members {
            member.db_size = None;
            member.db_size_in_use = None;
        }
    }
    let voters = etcd_state.map(|etcd_state| etcd_state.membership.voters());
    let healthy = plan::healthy::voters(desired, observed, &roster, now);
    let (connection_failures, unconfirmed_failures): (Vec<_>, Vec<_>) = etcd_state
        .into_iter()
        .flat_map(peer_connections::reported_failures)
        .partition(|failure| failure.is_confirmed);
    let healthy_voters = healthy.len();
    let can_lose = voters.map(|voters| peer_connections::can_lose(&healthy, voters, &connection_failures));
    let alarms = etcd_state.map_or_default(|etcd_state| etcd_state.alarms.clone());
    let recorded = recorded_cluster(desired, live).ok().flatten();
    let (drift, changed_by_others) = changed::by_others(desired, observed).unzip();
    let gone = drift.iter().flat_map(|drift| &drift.gone).filter(|key| key.kind != Kind::Service);
    let tls = trust::failures(desired, observed, &roster, &outlived, now);
    let mut path = client_path::check_client_path(desired, live, &roster, drift.as_ref(), tls, now);
    let mut problems = health::cluster_wide_problems(desired, observed, &roster, &members, healthy_voters);
    problems.extend(plan::revocation::describe_altered_list(desired, live));
    problems.extend(cluster_stages::no_leader_failure(&roster, now).map(|failure| failure.problem));
    problems.extend(connection_failures.iter().map(ToString::to_string));
    problems.extend(path.iter().flat_map(Checked::failures).map(|failure| failure.problem.clone()));
    let is_unfinished = live.journal.found().and_then(Journal::unfinished).is_some();
    // During an unfinished restore, the new cluster can be running before its ID is recorded.
    let expected_cluster = if is_unfinished { None } else { recorded };
    let other_cluster = cluster_stages::wrong_cluster_id_failure(&roster, expected_cluster, now);
    problems.extend(other_cluster.iter().map(|failure| failure.problem.clone()));
    problems.extend(health::describe_unexplained_pvcs(desired, observed));
    let has_fault = !problems.is_empty() || !alarms.is_empty();
    let state = health::state(plan, desired, observed, &roster, has_fault, healthy_voters);
    if matches!(state, State::Absent | State::Hibernating) {
        path.retain(Checked::has_failed);
    } else if !members.is_empty() {
        path.extend(cluster_stages::check_cluster_stages(
            &roster,
            &members,
            other_cluster,
            healthy_voters,
            now,
        ));
    }
    let has_failed = path.iter().any(Checked::has_failed);
    let changed =
        if has_failed { changed::recent_changes(desired, observed, drift.as_ref(), now) } else { Vec::new() };
    let failed_reads = describe_failed_reads(plan, observed);
    let has_learner = members.iter().any(|member| member.role == Some(Role::Learner));
    let lock_holder = live.lock_holder(now).map(|holder| holder.identity.as_str());
    let run = if lock_holder.is_some() {
        RunState::InProgress
    } else if has_learner || recorded.is_none() || is_unfinished {
        RunState::Interrupted
    } else {
        RunState::Finished
    };
    let next = match advice::basic_next_step(plan, state, run) {
        Some(Next::ApplyAgain) if plan::rollback::repeated_failure(desired, live).is_some() => {
            Some(Next::Plan)
        }
        next => next,
    };
    let advice = advice::remedy(Situation { plan, desired, observed, state, next, lock_holder, now });
    let (remedy, last_resort) =
        advice.map_or((None, None), |advice| (Some(advice.remedy), advice.last_resort));
    let interrupted = if lock_holder.is_none() { describe_interrupted_run(live) } else { None };
    let repeated_restarts = restarts::repeated(live, now);
    let postponed_defaults = if plan.blocked.is_empty() { new_defaults::waiting(desired) } else { None };
    let mut status = ClusterStatus {
        attention: interrupted
            .into_iter()
            .chain(gone.map(describe_deletion))
            .map(Message::from)
            .chain(new_defaults::data_loss_warnings(desired).into_iter().map(|warning| warning.message))
            .collect(),
        stack: plan.stack.clone(),
        namespace: plan.namespace.clone(),
        cluster_id: etcd_state.map(|etcd_state| etcd_state.membership.cluster_id).or(recorded),
        state,
        healthy: (!matches!(state, State::Unknown | State::Hibernating)).then_some(state == State::Healthy),
        quorum: voters.map(quorum),
        voters_up: voters.map(|_| healthy_voters),
        can_lose,
        has_quorum: etcd_state.map(|etcd_state| etcd_state.linearizable),
        members,
        restarting: repeated_restarts.iter().map(|restart| restart.pod.name.clone()).collect(),
        problems: problems.into_iter().map(Message::from).collect(),
        path,
        changed,
        notes: lock_and_outage_notes(plan, has_learner, lock_holder, remedy.as_ref(), &repeated_restarts)
            .into_iter()
            .chain(unconfirmed_failures.iter().map(|failure| failure.to_string().into()))
            .chain(trust::restart_note(&roster, &outlived).map(Message::from))
            .chain(postponed_defaults.map(|warning| warning.message))
            .collect(),
        alarms,
        certificates: certificate_statuses(live, now),
        address: live.object(&desired.names.client_service()).map(|_| desired.client_service_url()),
        application_secrets: BTreeMap::new(),
        last_backup: last_backup_time(desired, live),
        stored_backups: None,
        continuous_backup: None,
        guard_repairs: live
            .object(&desired.names.guard(Kind::ConfigMap))
            .map(|mandate| repair::repairs_in_mandate(&mandate.body)),
        auth: etcd_state.and_then(|etcd_state| etcd_state.auth.found()).map(|auth| auth.enabled),
        pending: summarize_pending_changes(plan, &failed_reads),
        changed_by_others: if failed_reads.is_empty() { changed_by_others } else { None },
        next,
        remedy,
        last_resort,
        snapshot: plan::vanished::snapshot(desired, live),
        against: plan.against.clone(),
        failed_reads,
    };
    findings::add(&mut status, plan, desired, observed, &roster, now);
    status
}

pub(super) fn last_backup_time(desired: &Desired, live: &Live) -> Option<Timestamp> {
    live.object(&desired.names.backup()).and_then(schedule::succeeded)
}

impl ClusterStatus {
    fn add_notes(&mut self, notes: impl IntoIterator<Item: Into<Message>>) {
        self.notes.extend(notes.into_iter().map(Into::into));
    }

    fn add_attention(&mut self, conditions: impl IntoIterator<Item: Into<Message>>) {
        self.attention.extend(conditions.into_iter().map(Into::into));
    }

    /// Returns one sentence per kind of alarm, naming the members that raised it.
    pub fn describe_alarms(&self) -> Vec<String> {
        let mut kinds: BTreeMap<&str, (&Alarm, Vec<String>)> = BTreeMap::new();
        for alarm in &self.alarms {
            let member = self.members.iter().find(|member| member.id == Some(alarm.member_id));
            let name =
                member.map_or_else(|| format!("member {}", alarm.member_id), |member| member.name.clone());
            kinds.entry(&alarm.name).or_insert((alarm, Vec::new())).1.push(name);
        }
        kinds
            .values()
            .map(|(alarm, names)| alarms::describe(alarm, &names.join(", "), &self.members))
            .collect()
    }

    /// Whether the user needs to act: the cluster is neither healthy nor hibernating, `attention` has entries, or a
    /// read failed.
    pub fn needs_attention(&self) -> bool {
        let is_fine = matches!(self.state, State::Healthy | State::Hibernating);
        !is_fine || !self.attention.is_empty() || !self.failed_reads.is_empty()
    }
}

fn describe_failed_reads(plan: &Plan, observed: &Observed) -> Vec<String> {
    let mut all = plan.failed_reads.clone();
    if let Members::Failed(reason) = &observed.members
        && !all.iter().any(|read| read.reason == *reason)
    {
        all.push(FailedRead::members(reason));
    }
    grouped(&all)
}

fn describe_deletion(key: &ObjectKey) -> String {
    format!("{} was deleted since the last apply", Named::from(key))
}

fn describe_interrupted_run(live: &Live) -> Option<String> {
    let run = live.journal.found()?.unfinished()?;
    let asked = requested(&describe_requested_operations(&run.resolved_intent));
    Some(format!("the last run, by {}, did not finish{asked}", short_name(&run.who)))
}

fn lock_and_outage_notes(
    plan: &Plan,
    has_learner: bool,
    lock_holder: Option<&str>,
    remedy: Option<&Remedy>,
    repeated_restarts: &[restarts::Restart<'_>],
) -> Vec<Message> {
    let note = match (has_learner, lock_holder) {
        (true, Some(holder)) => Some(format!("a learner is joining: {holder} holds the lock")),
        (true, None) => Some("a learner is left over from an unfinished apply: apply again".to_owned()),
        (false, Some(holder)) => Some(format!("{holder} holds the lock")),
        (false, None) => None,
    };
    // After a loss of quorum or data, the on-call engineer needs to know which actions to avoid.
    let outage = plan.blocked.iter().find(|blocked| blocked.is(Code::NoQuorum) || blocked.is(Code::DataGone));
    let outage = match remedy {
        Some(Remedy::Save { .. } | Remedy::Choose { .. }) => None,
        // The help warns against restarts, but members that keep being killed need new pods.
        Some(Remedy::Apply { .. })
            if repeated_restarts.iter().any(|restart| restart.exit.failed_probe.is_some()) =>
        {
            None
        }
        _ => outage,
    };
    let help = outage.and_then(|blocked| blocked.help.as_ref()).map(Help::without_next_step);
    note.map(Message::from).into_iter().chain(help).collect()
}

fn certificate_statuses(live: &Live, now: Timestamp) -> Vec<CertificateStatus> {
    let held = live.secrets.iter().filter_map(|(key, facts)| Some((key, facts.readable_certificate()?)));
    held.map(|(key, facts)| CertificateStatus {
        secret: key.name.clone(),
        subject: facts.subject.clone(),
        not_after: facts.not_after,
        days_left: days_left(facts, now),
    })
    .collect()
}

fn summarize_pending_changes(plan: &Plan, failed_reads: &[String]) -> Pending {
    let (state, summary) = if !failed_reads.is_empty() {
        (PendingState::Unknown, message!("not everything could be read"))
    } else if let Some(blocked) = plan.blocked.first() {
        (PendingState::Blocked, message!("{reason} (run plan for details)", reason = blocked.reason))
    } else if plan.is_empty() {
        (PendingState::None, message!("the cluster matches it"))
    } else {
        (PendingState::Changes, in_numbers(plan).into())
    };
    Pending { state, summary }
}
