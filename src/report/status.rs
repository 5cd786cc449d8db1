//! The state of a cluster: what `status` shows.

use std::collections::BTreeMap;

use jiff::Timestamp;
use serde::Serialize;

use super::{
    changed, in_numbers,
    path::{Changed, Checked, Likely},
    requested, short_name,
    unfinished::asked_for,
    unread::grouped,
};
use crate::{
    desired::Desired,
    plan::{self, Against, Code, LastResort, Plan, Remedy, days_left, new_defaults, recorded_cluster},
    value::{
        certificate::{Handshake, Side},
        member::{Alarm, Id, Role, quorum},
        object::{Kind, Named, ObjectKey},
        repair::{self, Repair},
        shell::inert,
        vitals::Performance,
    },
    world::{
        observed::{Journal, KnownSnapshot, Live, Members, Observed, Unread},
        roster::Roster,
        rules::links,
    },
};

mod advice;
mod attention;
mod clients;
mod differences;
mod disks;
mod findings;
mod guard;
mod health;
mod member;
mod monitoring;
pub(super) mod rejected;
mod schedule;
mod slowness;
mod streamer;
mod trust;
mod way_in;
mod within;

pub(crate) use crate::world::observed::Clue;
use advice::Situation;
pub use attention::SOON;
pub use member::members;

/// One cluster, at one moment.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ClusterStatus {
    /// The stack's name.
    pub stack: String,
    /// Its namespace.
    pub namespace: String,
    /// The cluster ID, from etcd or from the journal.
    pub cluster_id: Option<Id>,
    /// The state in a word.
    pub state: State,
    /// Whether it is healthy; `None` if that is unknown.
    pub healthy: Option<bool>,
    /// Voters that must agree; `None` unless etcd lists them.
    pub quorum: Option<usize>,
    /// Voters that are healthy; `None` unless etcd lists them.
    pub voters_up: Option<usize>,
    /// How many more voters can fail, whichever they are; `None` unless etcd lists them.
    pub can_lose: Option<usize>,
    /// Whether a quorum just responded, whether or not its members are healthy;
    /// `None` unless etcd lists them.
    pub has_quorum: Option<bool>,
    /// Each member, by ordinal.
    pub members: Vec<MemberStatus>,
    /// What is wrong with the cluster, apart from single members.
    pub problems: Vec<String>,
    /// The links that a client's request passes through, and those between members that fail.
    pub path: Vec<Checked>,
    /// What has changed lately; left out unless a link fails.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub changed: Vec<Changed>,
    /// What is not a problem, but not finished either.
    pub notes: Vec<String>,
    /// The alarms that are raised.
    pub alarms: Vec<Alarm>,
    /// Certificates, by Secret.
    pub certificates: Vec<CertificateStatus>,
    /// Where clients in the Kubernetes cluster connect; left out while there is no Service.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// The Secrets that applications mount, each `current`, `stale` or `unreadable`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub application_secrets: BTreeMap<ObjectKey, &'static str>,
    /// When a scheduled backup last succeeded; `None` if none is scheduled, or none has yet.
    pub last_backup: Option<Timestamp>,
    /// Whether the bucket has every write that is older than 30 s; left out without `backup.continuous`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub continuous_backup: Option<bool>,
    /// The repairs that the applied stack file allows its guard; left out without a guard.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub guard_repairs: Option<Vec<Repair>>,
    /// Whether etcd checks permissions; `None` if the stack has nothing to do with that, or if
    /// it could not be read.
    pub auth: Option<bool>,
    /// What `plan` would show.
    pub pending: Pending,
    /// How many fields, objects and members were changed outside this tool since the
    /// last apply; `None` while a run is unfinished, after a destroy, and if not
    /// everything could be read.
    pub changed_by_others: Option<usize>,
    /// What is not wrong yet, but will be if nobody looks after it.
    pub attention: Vec<String>,
    /// What could not be read, grouped by cause.
    pub unread: Vec<String>,
    /// What to do next, if anything.
    pub next: Option<Next>,
    /// The same exactly, if a plain `apply` is not what helps.
    pub remedy: Option<Remedy>,
    /// `remedy` as a harmless step, a condition, and the step that needs the condition; left out if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_resort: Option<LastResort>,
    /// The snapshot that would bring back a stack that no longer exists.
    pub snapshot: Option<KnownSnapshot>,
    /// The recording that this is from; `None` if it is from the cluster.
    pub against: Option<Against>,
}

/// The state of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// It has not been created yet, or nothing but snapshots is left of it.
    Absent,
    /// Every voter is healthy, all agree on a leader, and no alarm is raised.
    /// A learner does not count: nothing depends on it.
    Healthy,
    /// All members are stopped, as the stack file says.
    Hibernating,
    /// It exists, but is not healthy.
    Unhealthy,
    /// No member could be checked, or too few to judge a cluster that nothing else speaks against.
    Unknown,
}

/// What to do next.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Next {
    /// Apply: nothing has been created yet.
    Apply,
    /// Apply again: a run was interrupted.
    ApplyAgain,
    /// Plan: it shows the reasons that block it.
    Plan,
    /// Get the permissions that the plan lists.
    Rights,
}

/// What an apply of the stack file would change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Pending {
    /// Whether it would.
    pub state: PendingState,
    /// In one line.
    pub summary: String,
}

/// Whether an apply of the stack file would change anything.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum PendingState {
    /// The cluster matches the file.
    None,
    /// It would.
    Changes,
    /// The plan is blocked.
    Blocked,
    /// Not everything could be read.
    Unknown,
}

/// One member.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct MemberStatus {
    /// Its name, which is its pod's.
    pub name: String,
    /// Its ID, once it is listed.
    pub id: Option<Id>,
    /// Whether etcd lists it; `None` if no member can be reached.
    pub listed: Option<bool>,
    /// Voter or learner, once it is listed.
    pub role: Option<Role>,
    /// Whether it leads; `None` if no member can be reached.
    pub leader: Option<bool>,
    /// Whether it responds, agrees on the leader and reports no error; `None` if
    /// that is unknown.
    pub healthy: Option<bool>,
    /// What is wrong with it, in words that follow its name.
    pub problem: Option<String>,
    /// Why, if the evidence shows that; or that this is not known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
    /// What the evidence suggests, and does not prove.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub likely: Option<Likely>,
    /// What Kubernetes, its log and its peers say, if it does not serve.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub evidence: Vec<Clue>,
    /// Its version.
    pub version: Option<String>,
    /// The node of its pod.
    pub node: Option<String>,
    /// The zone of that node.
    pub zone: Option<String>,
    /// The size of its database, in bytes.
    pub db_size: Option<i64>,
    /// How many of those bytes are in use.
    pub db_size_in_use: Option<i64>,
    /// The quota that it runs with, in bytes.
    pub quota: Option<u64>,
    /// How often its container was restarted.
    pub restarts: Option<i32>,
    /// When it was killed for memory, if that is how its container last ended.
    pub killed_for_memory: Option<Timestamp>,
    /// What it says in TLS handshakes with clients and with other members: which
    /// authorities it has loaded.
    pub tls: BTreeMap<Side, Handshake>,
    /// How fast its disk and its links are, if it is a voter whose metrics were read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub performance: Option<Performance>,
}

/// One certificate.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct CertificateStatus {
    /// The Secret that holds it.
    pub secret: String,
    /// Its subject.
    pub subject: String,
    /// When it expires.
    pub not_after: Timestamp,
    /// Whole days until then.
    pub days_left: i64,
}

/// The status of an observed cluster, and of the plan that was made from it.
pub fn of(plan: &Plan, desired: &Desired, observed: &Observed, now: Timestamp) -> ClusterStatus {
    let live = &observed.live;
    let roster = Roster::of(&desired.names, observed);
    let reading = roster.reading;
    let mut members = members(desired, observed);
    let outlived = plan::outlived(desired, observed, &BTreeMap::new(), now);
    trust::add_handshakes(&mut members, observed, &roster, &outlived);
    if plan.against.is_some() {
        // A recording does not hold what changes all the time.
        members.iter_mut().for_each(|member| (member.db_size, member.db_size_in_use) = (None, None));
    }
    let voters = reading.map(|reading| reading.membership.voters());
    let healthy = plan::healthy::voters(desired, observed, &roster, Some(now));
    let (cuts, doubts): (Vec<_>, Vec<_>) =
        reading.into_iter().flat_map(links::gaps).partition(|gap| gap.is_cut);
    let (up, can_lose) = (healthy.len(), voters.map(|voters| links::can_lose(&healthy, voters, &cuts)));
    let alarms = reading.map(|reading| reading.alarms.clone()).unwrap_or_default();
    let recorded = recorded_cluster(desired, live).ok().flatten();
    let (drift, changed_by_others) = changed::by_others(desired, observed).unzip();
    let gone = drift.iter().flat_map(|drift| &drift.gone).filter(|key| key.kind != Kind::Service);
    let tls = trust::failures(desired, observed, &roster, &outlived, now);
    let mut path = way_in::links(desired, live, &roster, drift.as_ref(), tls, now);
    let mut problems = health::problems(desired, observed, &roster, &members, up);
    problems.extend(within::without_leader(&roster, now).map(|failure| failure.problem));
    problems.extend(cuts.iter().map(ToString::to_string));
    problems.extend(path.iter().flat_map(Checked::failures).map(|failure| failure.problem.clone()));
    let is_unfinished = live.journal.found().and_then(Journal::unfinished).is_some();
    // An unfinished restore serves a cluster that it has yet to record.
    let other_cluster = within::other_cluster(&roster, recorded.filter(|_| !is_unfinished), now);
    problems.extend(other_cluster.iter().map(|failure| failure.problem.clone()));
    problems.extend(health::unexplained_data(desired, observed));
    let has_fault = !problems.is_empty() || !alarms.is_empty();
    let state = health::state(plan, desired, observed, &roster, has_fault, up);
    if matches!(state, State::Absent | State::Hibernating) {
        path.retain(Checked::has_failed);
    } else if !members.is_empty() {
        path.extend(within::links(&roster, &members, other_cluster, up, now));
    }
    let has_failed = path.iter().any(Checked::has_failed);
    let changed =
        if has_failed { changed::around(desired, observed, drift.as_ref(), now) } else { Vec::new() };
    let unread = unread(plan, observed);
    let learner = members.iter().any(|member| member.role == Some(Role::Learner));
    let busy = live.lease.found().filter(|holder| holder.holds_at(now)).map(|holder| inert(&holder.identity));
    let busy = busy.as_deref();
    let next = advice::next(plan, state, learner || recorded.is_none() || is_unfinished, busy.is_some());
    let advice = advice::remedy(Situation { plan, desired, observed, state, next, busy, now });
    let (remedy, last_resort) =
        advice.map_or((None, None), |advice| (Some(advice.remedy), advice.last_resort));
    let interrupted = if busy.is_none() { interrupted(live) } else { None };
    let mut status = ClusterStatus {
        attention: interrupted
            .into_iter()
            .chain(gone.map(deleted))
            .chain(new_defaults::dangers(desired))
            .collect(),
        stack: plan.stack.clone(),
        namespace: plan.namespace.clone(),
        cluster_id: reading.map(|reading| reading.membership.cluster_id).or(recorded),
        state,
        healthy: (!matches!(state, State::Unknown | State::Hibernating)).then_some(state == State::Healthy),
        quorum: voters.map(quorum),
        voters_up: voters.map(|_| up),
        can_lose,
        has_quorum: reading.map(|reading| reading.linearizable),
        members,
        problems,
        path,
        changed,
        notes: notes(plan, learner, busy, remedy.as_ref())
            .into_iter()
            .chain(doubts.iter().map(ToString::to_string))
            .chain(trust::restart_note(&roster, &outlived))
            .chain(new_defaults::waiting(desired))
            .collect(),
        alarms,
        certificates: certificates(live, now),
        address: live.object(&desired.names.client_service()).map(|_| desired.address()),
        application_secrets: BTreeMap::new(),
        last_backup: last_backup(desired, live),
        continuous_backup: None,
        guard_repairs: live
            .object(&desired.names.guard(Kind::ConfigMap))
            .map(|one| repair::mandated(&one.body)),
        auth: reading.and_then(|reading| reading.auth.found()).map(|auth| auth.enabled),
        pending: pending(plan, &unread),
        changed_by_others: if unread.is_empty() { changed_by_others } else { None },
        next,
        remedy,
        last_resort,
        snapshot: plan::snapshot_of_vanished(desired, live),
        against: plan.against.clone(),
        unread,
    };
    findings::add(&mut status, plan, desired, observed, now);
    status
}

pub(super) fn last_backup(desired: &Desired, live: &Live) -> Option<Timestamp> {
    live.object(&desired.names.backup()).and_then(schedule::succeeded)
}

impl ClusterStatus {
    /// A sentence for each kind of alarm, with the members that raised it.
    pub fn describe_alarms(&self) -> Vec<String> {
        let mut kinds: BTreeMap<&str, (&Alarm, Vec<String>)> = BTreeMap::new();
        for alarm in &self.alarms {
            let member = self.members.iter().find(|member| member.id == Some(alarm.member_id));
            let name = member.map_or_else(|| format!("member {}", alarm.member_id), |one| one.name.clone());
            kinds.entry(&alarm.name).or_insert((alarm, Vec::new())).1.push(name);
        }
        kinds.values().map(|(alarm, names)| alarm.on(&names.join(", "))).collect()
    }

    /// Whether someone should look after it.
    pub fn needs_attention(&self) -> bool {
        let is_fine = matches!(self.state, State::Healthy | State::Hibernating);
        !is_fine || !self.attention.is_empty() || !self.unread.is_empty()
    }
}

fn unread(plan: &Plan, observed: &Observed) -> Vec<String> {
    let mut all = plan.unread.clone();
    if let Members::Failed(reason) = &observed.members
        && !all.iter().any(|one| one.reason == *reason)
    {
        all.push(Unread::members(reason));
    }
    grouped(&all)
}

fn deleted(key: &ObjectKey) -> String {
    format!("{} was deleted since the last apply", Named::from(key))
}

fn interrupted(live: &Live) -> Option<String> {
    let run = live.journal.found()?.unfinished()?;
    let asked = requested(&asked_for(&run.intended));
    Some(format!("the last run, by {}, did not finish{asked}", inert(short_name(&run.who))))
}

fn notes(plan: &Plan, learner: bool, busy: Option<&str>, remedy: Option<&Remedy>) -> Vec<String> {
    let note = match (learner, busy) {
        (true, Some(holder)) => Some(format!("a learner is joining: {holder} holds the lock")),
        (true, None) => Some("a learner is left over from an unfinished apply: apply again".to_owned()),
        (false, Some(holder)) => Some(format!("{holder} holds the lock")),
        (false, None) => None,
    };
    // Whoever was woken up needs to know what not to do now.
    let safe = plan.blocked.iter().find(|blocked| blocked.is(Code::NoQuorum) || blocked.is(Code::DataGone));
    let safe = if let Some(Remedy::Save { .. } | Remedy::Choose { .. }) = remedy { None } else { safe };
    note.into_iter().chain(safe.and_then(|blocked| blocked.help.clone())).collect()
}

fn certificates(live: &Live, now: Timestamp) -> Vec<CertificateStatus> {
    let held = live
        .secrets
        .iter()
        .filter_map(|(key, facts)| Some((key, facts.certificate.as_ref()?.as_ref().ok()?)));
    held.map(|(key, facts)| CertificateStatus {
        secret: key.name.clone(),
        subject: facts.subject.clone(),
        not_after: facts.not_after,
        days_left: days_left(facts, now),
    })
    .collect()
}

fn pending(plan: &Plan, unread: &[String]) -> Pending {
    let (state, summary) = if !unread.is_empty() {
        (PendingState::Unknown, "not everything could be read".to_owned())
    } else if let Some(blocked) = plan.blocked.first() {
        (PendingState::Blocked, format!("{} (run plan for details)", blocked.reason))
    } else if plan.is_empty() {
        (PendingState::None, "the cluster matches it".to_owned())
    } else {
        (PendingState::Changes, in_numbers(plan))
    };
    Pending { state, summary }
}
