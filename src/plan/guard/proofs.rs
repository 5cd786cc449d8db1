//! Finds the faults that the guard can prove. An unresponsive member is not proof by itself, and a condition that
//! cannot be checked counts as false.
//!
//! A proven fault becomes a `NeededRepair`, which may have an *obstacle*: a reason why repairing the fault now would be
//! unsafe. A fault that the guard cannot repair becomes a `Concern`, which is only reported.
//!
//! For example, etcd has raised NOSPACE with a quota of 2 GiB, and no database has more than 1 GiB in use. That proves
//! the need for `space`. With 1.8 GiB in use, it would prove the need for `history`. If `orders-1` is also down, that
//! unhealthy member is an obstacle to the repair. `orders-1` is then also a concern unless its data is proven to be
//! lost.

use jiff::SignedDuration;

use super::{GuardContext, Waits};
use crate::{
    plan::{
        data::lost_in_pods,
        trust::{
            bindings,
            certificates::{days_left, end},
            due_leaves::{expiring_certificates, leaves_to_renew, was_renewed},
        },
    },
    value::{
        command::Command,
        member::{Alarm, Id},
        message::{Message, message},
        repair::Repair,
    },
    world::{
        observed::{Members, guard::Unreached},
        roster::MemberFacts,
        rules::space::{NEARLY_FULL_PERCENT, is_defragmenting_enough},
    },
};

mod members;
mod size;

pub use size::{has_former_member_pvc, scaled_during};

/// A repair that is proven to be needed, for one subject.
#[derive(Clone, Debug)]
pub struct NeededRepair {
    pub repair: Repair,
    /// The member or the Secret; empty for the whole cluster.
    pub subject: String,
    /// Identifies this occurrence of the fault, so that its repair is counted once: a member's ID, a certificate's
    /// hash, a PVC's UID or the StatefulSet's generation. Empty if there is no such value.
    pub identity: String,
    /// The UID of the pod in which the volume appeared to be lost. `None` for other faults.
    pub pod_uid: Option<String>,
    /// A description of the evidence, for Events and the journal.
    pub proof: String,
    /// The command that makes the repair manually.
    pub command: Command,
    /// How long the proof must hold.
    pub wait: SignedDuration,
    /// A reason that the repair is currently unsafe, regardless of its plan.
    pub obstacle: Option<String>,
    /// If set, the guard only recreates the pod at this ordinal, and does not replace the member yet.
    pub recreate: Option<usize>,
    /// The member's ordinal and ID, set if the proof could be too old to justify deleting the PVC. Once the repair is
    /// due, the guard recreates the pod to get a fresh proof.
    pub stale_proof: Option<(usize, Id)>,
    /// Whether the repair is exempt from being counted against the limits.
    pub is_exempt_from_limits: bool,
}

/// A fault that the guard cannot repair and only reports.
pub struct Concern {
    /// Identifies the concern across observations.
    pub key: String,
    pub message: Message,
    /// How long the concern must last before it is reported. Zero for faults that cannot be transient.
    pub wait: SignedDuration,
    /// Whether the concern is a missing permission. If so, the message says how to grant the permission.
    pub is_of_access: bool,
    /// The running members that the guard cannot connect to, if that is the concern.
    pub unreached: Vec<Unreached>,
}

impl NeededRepair {
    /// Creates a cluster-wide repair that a plain `apply` would make.
    fn new(context: GuardContext<'_>, repair: Repair, proof: String) -> Self {
        NeededRepair {
            repair,
            subject: String::new(),
            identity: String::new(),
            pod_uid: None,
            proof,
            command: Command::plain_apply(),
            wait: required_wait(context, repair),
            obstacle: None,
            recreate: None,
            stale_proof: None,
            is_exempt_from_limits: false,
        }
    }

    /// Reduces the repair to recreating a member's pod. `why` is appended to the proof.
    pub fn with_pod_recreation_only(self, ordinal: usize, why: &str) -> Self {
        let proof = format!("{}; {why}", self.proof);
        let wait = SignedDuration::ZERO;
        NeededRepair {
            proof,
            wait,
            recreate: Some(ordinal),
            stale_proof: None,
            is_exempt_from_limits: true,
            ..self
        }
    }

    /// Returns the key that identifies this needed repair in `Waits`. It is stable across observations.
    pub fn key(&self) -> String {
        match &self.pod_uid {
            Some(uid) => NeededRepair::key_of_lost_volume(uid),
            None => format!("{} {} {}", self.repair, self.subject, self.identity),
        }
    }

    /// Returns the key for a lost volume. It includes the pod's UID, so each new pod starts a new wait.
    pub fn key_of_lost_volume(pod_uid: &str) -> String {
        format!("volume in {pod_uid}")
    }
}

/// Returns how long a fault must last before it is repaired. This is also the delay before retrying a failed
/// repair.
pub fn required_wait(context: GuardContext<'_>, repair: Repair) -> SignedDuration {
    let limit = match repair {
        Repair::LostPod | Repair::Certificates | Repair::Sizes => 0,
        Repair::Replicas => 30,
        Repair::Space => 60,
        Repair::LostVolume | Repair::LostNode | Repair::History => u32::MAX,
    };
    wait_capped_at(context, limit)
}

/// Returns `guard.wait`, capped at `seconds`.
fn wait_capped_at(context: GuardContext<'_>, seconds: u32) -> SignedDuration {
    let wait = context.desired.stack.guard.as_ref().map_or(seconds, |guard| guard.wait.min(seconds));
    SignedDuration::from_secs(wait.into())
}

/// Returns all repairs that are proven to be needed, including those that the stack file does not allow.
pub fn needed_repairs(context: GuardContext<'_>, waits: &mut Waits) -> Vec<NeededRepair> {
    let mut needed_repairs = certificate_repairs(context);
    needed_repairs.extend(members::lost_member_repairs(context, waits));
    needed_repairs.extend(full_database_repair(context));
    needed_repairs.extend(size::scaling_repairs(context));
    needed_repairs
}

/// Returns true if any member has lost the data that it kept in its pod. The member need not have a new pod yet.
pub fn has_lost_pods(GuardContext { desired, roster, .. }: GuardContext<'_>) -> bool {
    desired.names.data_in_pods
        && lost_in_pods::members_to_replace(roster, desired.stack.members.into()).next().is_some()
}

/// Returns a repair for each leaf certificate that is due for renewal. The guard never renews a CA.
fn certificate_repairs(context: GuardContext<'_>) -> Vec<NeededRepair> {
    let due = leaves_to_renew(context.desired, &context.observed.live, context.now).into_iter();
    due.map(|(key, leaf)| {
        let proof = format!("the certificate in `{}` {}", key.name, end(days_left(leaf, context.now)));
        let needed = NeededRepair::new(context, Repair::Certificates, proof);
        NeededRepair { subject: key.name.clone(), identity: leaf.sha256.clone(), ..needed }
    })
    .collect()
}

/// Returns the repair that frees space in the databases. Returns `None` without a NOSPACE alarm, or if no member
/// reports its size. Defragmenting stalls a member's clients, so it is only done once writes fail anyway.
///
/// The repair is `space` if defragmenting frees enough, and otherwise `history`, which also deletes old values.
fn full_database_repair(context: GuardContext<'_>) -> Option<NeededRepair> {
    if !context.roster.has_space_alarm() {
        return None;
    }
    let used =
        context.roster.etcd_state?.statuses.values().flatten().map(|status| status.db_size_in_use).max()?;
    let quota = context.desired.stack.etcd.quota;
    let is_mostly_free = is_defragmenting_enough(u64::try_from(used).ok()?, quota);
    let (repair, than) =
        if is_mostly_free { (Repair::Space, "less than") } else { (Repair::History, "at least") };
    let proof = format!("etcd has raised NOSPACE, and {than} {NEARLY_FULL_PERCENT}% of the quota is in use");
    Some(NeededRepair {
        obstacle: health_obstacle(context, None),
        command: Command::maintain(),
        ..NeededRepair::new(context, repair, proof)
    })
}

/// Explains why it is unsafe to stall a member or delete its PVC now. Returns `None` if it is safe.
///
/// Safety requires a quorum and at least three voters, all healthy. `except` is the member to be replaced, which counts
/// as a voter but need not be healthy.
fn health_obstacle(context: GuardContext<'_>, except: Option<&MemberFacts<'_>>) -> Option<String> {
    let is_other = |member: &&MemberFacts<'_>| except.is_none_or(|except| except.ordinal != member.ordinal);
    let others = || context.roster.members().filter(is_other).filter(|member| member.is_voter());
    let unhealthy = || others().find(|member| context.roster.member_problem(member).is_some());
    quorum_obstacle(context)
        .or_else(|| unhealthy().map(|member| format!("{} is not healthy", member.name)))
        .or_else(|| {
            (others().count() + usize::from(except.is_some()) < 3)
                .then(|| "there are fewer than three voters".to_owned())
        })
}

fn quorum_obstacle(context: GuardContext<'_>) -> Option<String> {
    (!context.roster.has_quorum()).then(|| "there is no quorum".to_owned())
}

/// Returns the faults that the guard reports but cannot repair: a missing quorum, unhealthy members without a proof
/// of loss, alarms other than NOSPACE, Secrets of applications that are out of date or cannot be written, and
/// expiring certificates that the guard cannot renew.
pub fn find_concerns(context: GuardContext<'_>) -> Vec<Concern> {
    let GuardContext { desired, observed, roster, now, .. } = context;
    let concern = |key: String, message: Message| Concern {
        key,
        message,
        wait: wait_capped_at(context, 60),
        is_of_access: false,
        unreached: Vec::new(),
    };
    let live = &observed.live;
    let mut concerns = Vec::new();
    let unreached = |member: &MemberFacts<'_>| members::unreached(context, member);
    let cluster_concern = |key: &str, message: Message| Concern {
        unreached: roster.members().filter_map(unreached).collect(),
        ..concern(key.to_owned(), message)
    };
    match &observed.members {
        Members::Failed(why) => {
            concerns.push(cluster_concern("members", message!("no member answers the guard: {why}", why)))
        }
        _ if !roster.has_quorum() => {
            let message = "there is no quorum, so the guard cannot replace any member";
            concerns.push(cluster_concern("quorum", message.into()));
        }
        _ => concerns.extend(members::unhealthy_without_proof(context).map(|(member, message)| Concern {
            unreached: Vec::from_iter(unreached(member)),
            ..concern(member.name.clone(), message.into())
        })),
    }
    let alarms = roster.etcd_state.into_iter().flat_map(|etcd_state| &etcd_state.alarms);
    let alarms = alarms.filter(|alarm| !alarm.is_of_space()).map(Alarm::describe);
    concerns.extend(
        alarms.map(|alarm| concern(alarm.clone(), message!("the {alarm} must be resolved manually", alarm))),
    );
    for (key, problem) in bindings::written_secret_states(desired, live) {
        let Some(problem) = problem else { continue };
        concerns.push(match bindings::guard_rbac_commands(desired, &key) {
            Some(grant) if bindings::lacks_permission(live, &key) => {
                let message = message!(
                    "the guard has no permission to renew `{key}`. To grant the permission, run {grant}",
                    key,
                    grant
                );
                Concern { is_of_access: true, ..concern(key.to_string(), message) }
            }
            _ => concern(key.to_string(), problem),
        });
    }
    let renewed = leaves_to_renew(desired, live, now);
    for (key, facts) in
        expiring_certificates(desired, live, now).filter(|(key, _)| !renewed.contains_key(key))
    {
        // Other controllers renew a certificate after two thirds of its lifetime, which may be only hours before it
        // expires. So we only report it in the last quarter.
        let is_late =
            facts.not_after.duration_since(now) < facts.not_after.duration_since(facts.not_before) / 4;
        if is_late && !was_renewed(live, key, facts, now) {
            let end = end(days_left(facts, now));
            let message = message!(
                "the certificate in `{secret}` {end}, and the guard cannot renew it",
                secret = key.name,
                end
            );
            concerns.push(Concern { wait: SignedDuration::ZERO, ..concern(key.to_string(), message) });
        }
    }
    concerns
}
