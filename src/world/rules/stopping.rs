//! The question before every step that stops or removes a member: can it come back, and can the
//! others carry on without it?
//!
//! A plan asks it for all its steps, and a run again before each one. `health` asks whether the others
//! are well now; this asks what would go wrong next. A member that is down has nothing to lose, so
//! nothing here holds up its repair.
//!
//! For example, a step is to restart `orders-1`, the leader of three healthy voters. If `orders-0` and `orders-2`
//! cannot reach each other, they could not elect a new leader, so that cut is an *obstacle*.

use std::{collections::BTreeSet, fmt};

use jiff::Timestamp;

use super::{
    admission::{self, Admission},
    certificates::{self, Flaw, Misfit},
    finalizers::Hold,
    health,
    links::{self, Gap},
};
use crate::{
    value::object::ObjectKey,
    world::observed::{Claim, EtcdReading, Pod, Proposal, SecretFacts},
};

/// What a step begins to do to a member, and the steps after it finish.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stop {
    pub ordinal: usize,
    pub name: String,
    pub deletes_pod: bool,
    pub deletes_claim: bool,
    /// Whether the member is to start again.
    pub returns: bool,
    /// Whether the others are to serve meanwhile.
    pub others_serve: bool,
}

/// What is known when the question is asked.
pub struct Evidence<'a> {
    pub reading: Option<&'a EtcdReading>,
    /// The member's pod and claim.
    pub pod: Option<&'a Pod>,
    pub claim: Option<&'a Claim>,
    /// The answer to a dry-run of the next pod.
    pub admission: Option<&'a Proposal>,
    /// The Secrets that the next pod mounts, except those of which nothing is known. A Secret that does not exist
    /// has `None`.
    pub mounted: Vec<(ObjectKey, Option<&'a SecretFacts>)>,
    /// Why this tool could not connect to the next pod.
    pub misfit: Option<Misfit>,
    /// The finalizers that their programs remove by themselves.
    pub trusted_finalizers: &'a BTreeSet<String>,
    pub now: Timestamp,
}

/// Why the answer is no.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// Two of the members that stay cannot reach each other.
    Cut(Gap),
    /// The API server's words about the next pod.
    Refused(String),
    /// Another program's finalizer would keep the pod or the claim from being deleted.
    Held(Hold),
    /// A Secret that the next pod mounts cannot be used.
    Flawed(ObjectKey, Flaw),
    /// This tool and the next pod would refuse each other's certificates.
    Misfit(Misfit),
}

/// Everything that stands against a stop, whether or not the member [serves](Evidence::serves).
pub fn obstacles(stop: &Stop, evidence: &Evidence<'_>) -> Vec<Obstacle> {
    let mut obstacles = Vec::new();
    if stop.others_serve
        && let Some(reading) = evidence.reading
    {
        let cuts = links::cuts(reading).into_iter();
        obstacles.extend(cuts.filter(|cut| !cut.touches(&stop.name)).map(Obstacle::Cut));
    }
    let pod = if stop.deletes_pod { evidence.pod.and_then(Hold::of_pod) } else { None };
    let claim = if stop.deletes_claim { evidence.claim.and_then(Hold::of_claim) } else { None };
    let untrusted = |hold: Hold| hold.only(|finalizer| !evidence.trusted_finalizers.contains(finalizer));
    obstacles.extend(pod.into_iter().chain(claim).filter_map(untrusted).map(Obstacle::Held));
    if stop.needs_a_pod() {
        let freed = evidence.pod.map(|pod| &pod.counted);
        let judged = evidence.admission.map(|answer| admission::of_successor(answer, freed));
        if let Some(Admission::Refused(message)) = judged {
            obstacles.push(Obstacle::Refused(message.to_owned()));
        }
        for (key, held) in &evidence.mounted {
            let flaw = certificates::usable(*held, evidence.now).err();
            obstacles.extend(flaw.map(|flaw| Obstacle::Flawed(key.clone(), flaw)));
        }
        obstacles.extend(evidence.misfit.clone().map(Obstacle::Misfit));
    }
    obstacles
}

impl Stop {
    /// Whether anything depends on the outcome of the stop. Nothing does if the whole cluster stops for good, or
    /// sleeps.
    pub fn is_binding(&self) -> bool {
        self.returns || self.others_serve
    }

    /// Whether a new pod has to start.
    pub fn needs_a_pod(&self) -> bool {
        self.deletes_pod && self.returns
    }
}

impl Evidence<'_> {
    /// Whether the member serves clients, so that a step that cannot end would cost something. If it
    /// cannot be asked, its pod tells.
    pub fn serves(&self) -> bool {
        let Some(pod) = self.pod.filter(|pod| !pod.terminating) else { return false };
        let Some(reading) = self.reading else { return pod.ready };
        let Some(member) = reading.membership.members.iter().find(|member| member.name == pod.name) else {
            return false;
        };
        match reading.statuses.get(&pod.name) {
            Some(Ok(_)) => {
                links::answering(reading).any(|(name, _)| *name == pod.name)
                    && health::complaint(reading, member, &pod.name).is_none()
            }
            _ => pod.ready,
        }
    }
}

impl Obstacle {
    /// What would come of the stop, as a sentence about this member.
    pub fn consequence(&self, name: &str) -> String {
        match self {
            Obstacle::Cut(_) => format!("the other members may not carry on without {name}"),
            Obstacle::Held(_) => format!("{name} would stop, but not be deleted"),
            Obstacle::Refused(_) | Obstacle::Flawed(..) => format!("{name} would not come back"),
            Obstacle::Misfit(_) => format!("this tool could not connect to {name} again"),
        }
    }

    /// What to do about the obstacle.
    pub fn help(&self) -> &'static str {
        match self {
            Obstacle::Cut(Gap { is_one_way: true, .. }) => {
                "revert the last change to its pod, or check what keeps it from dialling: DNS, NetworkPolicies, a proxy"
            }
            Obstacle::Cut(_) => "check routes, firewalls, NetworkPolicies and DNS between their pods",
            Obstacle::Refused(_) => "fix what refuses the pod",
            Obstacle::Held(_) => {
                "if the program that set a finalizer removes it by itself, list it in `ownership.finalizers`; \
                 otherwise remove it"
            }
            Obstacle::Flawed(..) => "restore or renew that Secret",
            Obstacle::Misfit(_) => Misfit::HELP,
        }
    }

    /// The command that removes the obstacle, if there is one.
    pub fn command(&self, namespace: &str) -> Option<String> {
        let Obstacle::Held(hold) = self else { return None };
        Some(hold.command(namespace))
    }
}

impl fmt::Display for Obstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Obstacle::Cut(cut) => cut.fmt(f),
            Obstacle::Refused(message) => write!(f, "the API server would refuse a new pod: {message}"),
            Obstacle::Held(hold) => hold.fmt(f),
            Obstacle::Flawed(key, flaw) => write!(f, "`{key}` cannot be used: {flaw}"),
            Obstacle::Misfit(misfit) => misfit.fmt(f),
        }
    }
}
