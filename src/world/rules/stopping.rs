//! Checks that a member is safe to stop or remove: it must be able to start again, and the rest of the cluster must
//! keep working without it.
//!
//! The planner checks every step, and the executor checks again before each one. `health` checks the other members'
//! current state, whereas this module predicts what would go wrong after the stop. Stopping a member that is
//! already down costs nothing, so these checks never block its repair.
//!
//! For example, a step restarts `orders-1`, the leader of three healthy voters. If `orders-0` and `orders-2` cannot
//! reach each other, they could not elect a new leader. That broken connection is an `Obstacle`.

use std::{collections::BTreeSet, fmt};

use jiff::Timestamp;

use super::{
    admission::{self, Admission},
    certificates::{self, Flaw, TrustMismatch},
    finalizers::Hold,
    health,
    peer_connections::{self, PeerFailure},
};
use crate::{
    value::{command::Command, object::ObjectKey},
    world::observed::{DryRun, EtcdState, Pod, Pvc, SecretFacts},
};

/// Describes how a step stops a member, including what later steps do to that member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemberStop {
    pub ordinal: usize,
    pub name: String,
    pub deletes_pod: bool,
    pub deletes_pvc: bool,
    /// Whether the member is expected to start again.
    pub returns: bool,
    /// Whether the other members must keep serving clients while this member is down.
    pub others_serve: bool,
}

/// The cluster state needed to decide whether a member is safe to stop.
pub struct Evidence<'a> {
    pub etcd_state: Option<&'a EtcdState>,
    pub pod: Option<&'a Pod>,
    pub pvc: Option<&'a Pvc>,
    /// The result of dry-running the replacement pod.
    pub admission: Option<&'a DryRun>,
    /// The Secrets that the replacement pod mounts. A missing Secret has `None`, and an unreadable one is left out.
    pub mounted: Vec<(ObjectKey, Option<&'a SecretFacts>)>,
    /// A certificate trust mismatch that would keep this tool from connecting to the replacement pod.
    pub trust_mismatch: Option<TrustMismatch>,
    /// Finalizers to ignore, because their controllers remove them automatically.
    pub trusted_finalizers: &'a BTreeSet<String>,
    pub now: Timestamp,
}

/// A reason why a member is not safe to stop.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// Two of the remaining members cannot reach each other.
    PeerFailure(PeerFailure),
    /// The API server would reject the replacement pod with this message.
    Refused(String),
    /// A third-party finalizer would block the deletion of the pod or PVC.
    Held(Hold),
    /// A Secret that the replacement pod mounts is missing or invalid.
    Flawed(ObjectKey, Flaw),
    /// TLS between this tool and the replacement pod would fail because of an untrusted certificate.
    TrustMismatch(TrustMismatch),
}

/// Returns every obstacle to stopping a member, whether or not it currently [serves](Evidence::serves) clients.
pub fn obstacles(stop: &MemberStop, evidence: &Evidence<'_>) -> Vec<Obstacle> {
    let mut obstacles = Vec::new();
    if stop.others_serve
        && let Some(etcd_state) = evidence.etcd_state
    {
        let peer_failures = peer_connections::confirmed_failures(etcd_state).into_iter();
        obstacles.extend(
            peer_failures.filter(|failure| !failure.involves_member(&stop.name)).map(Obstacle::PeerFailure),
        );
    }
    let pod = if stop.deletes_pod { evidence.pod.and_then(Hold::of_pod) } else { None };
    let pvc = if stop.deletes_pvc { evidence.pvc.and_then(Hold::of_pvc) } else { None };
    let untrusted =
        |hold: Hold| hold.filter_finalizers(|finalizer| !evidence.trusted_finalizers.contains(finalizer));
    obstacles.extend(pod.into_iter().chain(pvc).filter_map(untrusted).map(Obstacle::Held));
    if stop.needs_a_pod() {
        let freed = evidence.pod.map(|pod| &pod.counted);
        let verdict = evidence.admission.map(|dry_run| admission::of_replacement_pod(dry_run, freed));
        if let Some(Admission::Refused(message)) = verdict {
            obstacles.push(Obstacle::Refused(message.to_owned()));
        }
        for (key, secret) in &evidence.mounted {
            let flaw = certificates::usable(*secret, evidence.now).err();
            obstacles.extend(flaw.map(|flaw| Obstacle::Flawed(key.clone(), flaw)));
        }
        obstacles.extend(evidence.trust_mismatch.clone().map(Obstacle::TrustMismatch));
    }
    obstacles
}

impl MemberStop {
    /// Whether obstacles block this stop. Returns `false` if the whole cluster is hibernating or shutting down
    /// permanently.
    pub fn is_blocked_by_obstacles(&self) -> bool {
        self.returns || self.others_serve
    }

    /// Whether a new pod has to start.
    pub fn needs_a_pod(&self) -> bool {
        self.deletes_pod && self.returns
    }
}

impl Evidence<'_> {
    /// Whether the member is currently serving clients. Falls back to the pod's readiness if etcd cannot be
    /// queried.
    pub fn serves(&self) -> bool {
        let Some(pod) = self.pod.filter(|pod| !pod.terminating) else { return false };
        let Some(etcd_state) = self.etcd_state else { return pod.ready };
        let Some(member) = etcd_state.membership.members.iter().find(|member| member.name == pod.name) else {
            return false;
        };
        match etcd_state.statuses.get(&pod.name) {
            Some(Ok(_)) => {
                peer_connections::responding_voters(etcd_state).any(|(name, _)| *name == pod.name)
                    && health::member_problem(etcd_state, member, &pod.name).is_none()
            }
            _ => pod.ready,
        }
    }
}

impl Obstacle {
    /// Describes what would go wrong if the member `name` were stopped.
    pub fn describe_consequence(&self, name: &str) -> String {
        match self {
            Obstacle::PeerFailure(_) => format!("the other members may lose quorum without {name}"),
            Obstacle::Held(_) => format!("{name} would stop, but its deletion would not finish"),
            Obstacle::Refused(_) | Obstacle::Flawed(..) => format!("{name} would not come back"),
            Obstacle::TrustMismatch(_) => format!("this tool would be unable to reconnect to {name}"),
        }
    }

    /// What to do about the obstacle.
    pub fn help(&self) -> &'static str {
        match self {
            Obstacle::PeerFailure(PeerFailure { is_one_way: true, .. }) => {
                "revert the last change to the pod that cannot connect, or check whether DNS, \
                 NetworkPolicies or a proxy block its outgoing connections"
            }
            Obstacle::PeerFailure(_) => {
                "check routes, firewalls, NetworkPolicies, DNS and the MTU between their pods"
            }
            Obstacle::Refused(_) => "fix the webhook, policy or quota that rejects the pod",
            Obstacle::Held(_) => {
                "if a controller removes this finalizer automatically, list it in `ownership.finalizers`; \
                 otherwise remove the finalizer yourself"
            }
            Obstacle::Flawed(..) => "restore or renew that Secret",
            Obstacle::TrustMismatch(_) => TrustMismatch::HELP,
        }
    }

    /// The command that removes the obstacle, if there is one.
    pub fn command(&self, namespace: &str) -> Option<Command> {
        let Obstacle::Held(hold) = self else { return None };
        Some(hold.removal_command(namespace))
    }
}

impl fmt::Display for Obstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Obstacle::PeerFailure(failure) => failure.fmt(f),
            Obstacle::Refused(message) => write!(f, "the API server would refuse a new pod: {message}"),
            Obstacle::Held(hold) => hold.fmt(f),
            Obstacle::Flawed(key, flaw) => write!(f, "`{key}` cannot be used: {flaw}"),
            Obstacle::TrustMismatch(mismatch) => mismatch.fmt(f),
        }
    }
}
