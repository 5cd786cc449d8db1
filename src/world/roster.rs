//! Collects everything that is known about each member of a stack.
//!
//! Kubernetes provides a member's pod and PVC. etcd provides its member list entry and status. The journal records what
//! earlier runs verified. This module combines the three sources for the planner and for `status`. `diagnosis` works
//! out what is wrong with a member.
//!
//! A member *responds* if it has returned its status to this tool. An *unknown member* is in etcd's member list,
//! but its address matches none of this stack's pods.

use crate::{
    desired::{Names, ORDINALS},
    value::member::{Alarm, Id, Member, MemberProblem, Role, Status, quorum, same_address},
    world::{
        observed::{
            DryRun, EtcdState, Members, Node, Observed, Pod, PodProblem, Pvc, journal::RecordedMember,
        },
        rules::{health, peer_connections},
    },
};

mod compared;
mod condition;
mod diagnosis;
mod endpoints;
mod unreached;

pub(crate) use condition::{Condition, PodFacts};
pub(crate) use diagnosis::DataLossProof;
use diagnosis::Diagnosis;
pub(crate) use endpoints::{Endpoint, Mismatch};

/// A stack's members, indexed by ordinal, together with the status of the etcd cluster.
#[derive(Debug)]
pub struct Roster<'a> {
    members: Vec<MemberFacts<'a>>,
    /// The status that etcd reported. `None` if no member is running or none could be queried.
    pub etcd_state: Option<&'a EtcdState>,
}

/// Everything known about one member. The optional fields are `None` if the member has never existed.
#[derive(Debug, Default)]
pub struct MemberFacts<'a> {
    /// The number at the end of the member's name; `usize::MAX` for an unknown member.
    pub ordinal: usize,
    /// The member's name, which is also its pod's.
    pub name: String,
    /// The member's entry in etcd's member list, found by its peer URL. `None` if there is none, or no list was
    /// read.
    pub listed: Option<&'a Member>,
    /// The member's etcd status, or the error from requesting it. `None` if the member was not queried.
    pub status: Option<&'a Result<Status, String>>,
    /// The member's pod.
    pub pod: Option<&'a Pod>,
    /// Whether the StatefulSet has a replica at this ordinal, and so creates the pod if it is missing.
    pub is_pod_wanted: bool,
    /// Why the API server refuses to create the member's pod. Only set if the pod is missing and the StatefulSet wants
    /// it.
    pub refusal: Option<&'a str>,
    /// The node of the member's pod. `None` if there is no scheduled pod, or the node was not found.
    pub node: Option<&'a Node>,
    /// The member's PVC. `None` if it does not exist, PVCs could not be read, or the pod should mount a PVC but
    /// does not.
    pub pvc: Option<&'a Pvc>,
    /// The member's record in the journal.
    pub record: Option<&'a RecordedMember>,
    /// What the member's pod, PVC, logs and etcd status imply.
    diagnosis: Diagnosis<'a>,
}

impl<'a> Roster<'a> {
    /// Builds and diagnoses one `MemberFacts` for every possible ordinal.
    pub fn of(names: &Names, observed: &'a Observed) -> Self {
        let live = &observed.live;
        let etcd_state = match &observed.members {
            Members::Read(etcd_state) => Some(etcd_state),
            Members::NotRunning | Members::Failed(_) => None,
        };
        let journal = live.journal.found();
        let replicas = live.object(&names.stateful_set()).and_then(|set| set.replicas()).unwrap_or(0);
        let member_at = |ordinal: usize| {
            let name = names.member(ordinal);
            let pod = live.pod(&name);
            let node = pod.and_then(|pod| pod.node.as_ref());
            let url = names.peer_url(ordinal);
            let mut listed = etcd_state.into_iter().flat_map(|etcd_state| &etcd_state.membership.members);
            let uses_pvc = names.data_in_pods || pod.is_none_or(|pod| !pod.mounts_no_pvc);
            let is_pod_wanted = ordinal < replicas;
            let rejection = observed.dry_runs.get(&names.pod(ordinal)).and_then(DryRun::rejection);
            let member = MemberFacts {
                ordinal,
                listed: listed.find(|member| all_peer_urls_have_address(member, &url)),
                status: etcd_state.and_then(|etcd_state| etcd_state.statuses.get(&name)),
                pod,
                is_pod_wanted,
                refusal: if pod.is_none() && is_pod_wanted { rejection } else { None },
                node: live
                    .nodes
                    .found()
                    .into_iter()
                    .flatten()
                    .find(|candidate| Some(&candidate.name) == node),
                pvc: if uses_pvc { live.pvc(&names.pvc(ordinal).name) } else { None },
                record: journal.and_then(|journal| journal.members.get(&name)),
                name,
                diagnosis: Diagnosis::default(),
            };
            MemberFacts { diagnosis: Diagnosis::of(&member, names, live, etcd_state), ..member }
        };
        Roster { members: (0..ORDINALS).map(member_at).collect(), etcd_state }
    }

    /// Every member that exists or could exist, by ordinal.
    pub fn members(&self) -> impl Iterator<Item = &MemberFacts<'a>> {
        self.members.iter()
    }

    /// The highest ordinal that etcd lists.
    pub(crate) fn highest_listed_ordinal(&self) -> Option<usize> {
        self.members.iter().rposition(|member| member.listed.is_some())
    }

    /// Whether etcd has raised NOSPACE.
    pub(crate) fn has_space_alarm(&self) -> bool {
        self.etcd_state.is_some_and(|etcd_state| etcd_state.alarms.iter().any(Alarm::is_of_space))
    }

    /// The member with this ordinal.
    pub fn at(&self, ordinal: usize) -> Option<&MemberFacts<'a>> {
        self.members.get(ordinal)
    }

    /// The member with this ID in etcd's list.
    pub fn with_id(&self, id: Id) -> Option<&MemberFacts<'a>> {
        self.members().find(|member| member.id() == Some(id))
    }

    /// Returns the entries in etcd's member list that do not belong to this stack.
    pub fn unknown(&self) -> impl Iterator<Item = &'a Member> {
        let listed = self.etcd_state.into_iter().flat_map(|etcd_state| &etcd_state.membership.members);
        listed.filter(|member| self.with_id(member.id).is_none())
    }

    /// Finds the member list entry of a member whose peer URL no longer matches its pod. Looks the entry up by the
    /// member ID in the journal.
    pub(crate) fn entry_with_changed_peer_url(&self, facts: &MemberFacts<'_>) -> Option<&'a Member> {
        self.unknown().find(|member| facts.record.is_some_and(|record| record.id == member.id))
    }

    /// Returns the cause of a member's failure to show to the user. If its Events and logs explain nothing, the cause
    /// is a changed peer URL, or else is called unknown.
    pub(crate) fn cause_to_display(&self, member: &MemberFacts<'_>) -> Option<String> {
        member.cause_to_display_or(match self.entry_with_changed_peer_url(member) {
            Some(_) => "its peers cannot reach it, because etcd lists it at another address than its pod's",
            None => "not known to this tool",
        })
    }

    /// Returns the member's entry in etcd's list. Falls back to matching by name, because the stack file may have
    /// changed the peer URL.
    pub(crate) fn entry_by_url_or_name(&self, facts: &MemberFacts<'a>) -> Option<&'a Member> {
        facts.listed.or_else(|| self.unknown().find(|member| member.name == facts.name))
    }

    /// How many voters etcd lists; 0 if no list was read.
    pub fn voters(&self) -> usize {
        self.etcd_state.map_or(0, |etcd_state| etcd_state.membership.voters())
    }

    /// Whether the stack has a single member, which therefore cannot be replaced. A learner counts if it is among the
    /// `wanted` members, because a plan promotes it first. If no list was read, the members with a PVC count.
    pub(crate) fn has_one_member(&self, wanted: usize) -> bool {
        let counts = |member: &&MemberFacts<'_>| match self.etcd_state {
            Some(_) => member.is_voter() || member.listed.is_some() && member.ordinal < wanted,
            None => member.pvc.is_some(),
        };
        self.members().filter(counts).count() == 1
    }

    /// Whether a quorum confirmed the member list. `false` does not prove an outage: see `serves_unseen`.
    pub fn has_quorum(&self) -> bool {
        self.etcd_state.is_some_and(|etcd_state| etcd_state.linearizable)
    }

    /// Whether the cluster has a quorum even though fewer than a quorum of voters respond to this tool. If so, at least
    /// one unresponsive voter is still voting.
    pub(crate) fn relies_on_unresponsive_voters(&self) -> bool {
        self.etcd_state.is_some_and(|etcd_state| {
            etcd_state.linearizable
                && peer_connections::responding_voters(etcd_state).count() < quorum(self.voters())
        })
    }

    /// Whether at least one member responds, with or without a quorum.
    pub fn has_responses(&self) -> bool {
        self.members().any(|member| member.response().is_some())
    }

    /// Whether some member appears to serve clients even though this tool could not query any member. Such a cluster
    /// must not be treated as down, because the fault may be in our own connection.
    pub fn serves_unseen(&self) -> bool {
        let serves = |member: &MemberFacts<'_>| {
            member.seems_to_serve() && member.pod.is_some_and(|pod| !pod.terminating)
        };
        self.etcd_state.is_none() && self.members().any(serves)
    }

    /// The leader. `None` if none is known, or if it is not one of this stack's members.
    pub fn leader(&self) -> Option<&MemberFacts<'a>> {
        self.with_id(self.etcd_state?.leader()?)
    }

    /// Returns the responding voter that has applied the most raft entries.
    pub(crate) fn most_up_to_date_voter(&self) -> Option<&MemberFacts<'a>> {
        let (_, status) = peer_connections::responding_voters(self.etcd_state?)
            .max_by_key(|(_, status)| status.raft_applied_index)?;
        self.with_id(status.member_id)
    }

    /// Describes what is wrong with a member, as a phrase to put after its name. If the member has the wrong
    /// volume, reports that instead of the symptom.
    ///
    /// Returns `None` if the member is healthy. Also returns `None` if etcd does not list the member, or the member
    /// list was not read.
    pub fn complaint(&self, member: &MemberFacts<'_>) -> Option<String> {
        self.member_problem(member).as_ref().map(MemberProblem::to_string)
    }

    /// Returns the member's health problem as a value. `complaint` returns it as text.
    pub(crate) fn member_problem(&self, member: &MemberFacts<'_>) -> Option<MemberProblem> {
        let shown = health::member_problem(self.etcd_state?, member.listed?, &member.name)?;
        Some(member.describe_identity_mismatch().map_or(shown, MemberProblem::IdentityMismatch))
    }
}

/// Returns the names of these members' PVCs.
pub(crate) fn pvc_names_of<'k, 'a: 'k>(members: impl Iterator<Item = &'k MemberFacts<'a>>) -> Vec<&'k str> {
    members.filter_map(|member| Some(member.pvc?.name.as_str())).collect()
}

/// Whether all of the member's peer URLs have the same address as `url`. A member has two URLs while peer TLS is
/// being switched on or off.
fn all_peer_urls_have_address(member: &Member, url: &str) -> bool {
    !member.peer_urls.is_empty() && member.peer_urls.iter().all(|peer_url| same_address(peer_url, url))
}

impl MemberFacts<'_> {
    /// Creates an entry for a member outside the stack, with only the name filled in.
    pub fn named(name: &str) -> Self {
        MemberFacts { ordinal: usize::MAX, name: name.to_owned(), ..MemberFacts::default() }
    }

    /// The member's ID in etcd's list; `None` if it is not listed.
    pub fn id(&self) -> Option<Id> {
        self.listed.map(|member| member.id)
    }

    /// Whether etcd lists the member as a voter.
    pub(crate) fn is_voter(&self) -> bool {
        self.listed.is_some_and(|member| member.role == Role::Voter)
    }

    /// Whether etcd lists the member with a name, which a member gets when it first starts.
    pub(crate) fn has_started(&self) -> bool {
        self.listed.is_some_and(|member| !member.name.is_empty())
    }

    /// Returns the name of the member's node if it is NotReady. Such a node cannot confirm that a pod has stopped.
    pub fn not_ready_node(&self) -> Option<&str> {
        self.node.filter(|node| !node.ready).map(|node| node.name.as_str())
    }

    /// Why the member's pod is not running. `None` if there is no pod, or nothing is wrong with it.
    pub(crate) fn pod_problem(&self) -> Option<&PodProblem> {
        self.pod?.problem.as_ref()
    }

    /// Returns the last output of the member's crashed process, if its pod is currently not running.
    pub(crate) fn crash_output(&self) -> Option<&str> {
        self.pod_problem()?.log_tail.as_deref()
    }

    /// Returns the member's etcd status, or `None` if it did not respond or was not queried.
    pub fn response(&self) -> Option<&Status> {
        self.status?.as_ref().ok()
    }
}
