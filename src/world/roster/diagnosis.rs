//! Works out what is wrong with one member, and defines how much evidence each decision requires.
//!
//! The thresholds differ on purpose. Letting the guard delete a PVC takes stronger evidence than advising the user to
//! delete it. `src/world/roster/diagnosis/table.txt` lists the result for each combination of evidence. The pod, the
//! PVC and the etcd status are read at different times, so any combination of their states can occur.
//!
//! Terms:
//!
//! - An *identity mismatch* means that a member's volume holds the data of another member or cluster.
//!   `IdentityMismatch::Unseen` is a suspected mismatch: etcd found none of its own data on the volume.
//! - A member *serves* or *votes unseen* if it does so while this tool or Kubernetes has lost contact with it.
//! - A member is *stranded* if no node can reach its volume.
//! - `Evidence` holds the Events and logs collected for a member that is not serving.
//!
//! For example, `orders-2` is unresponsive, and its pod is Pending because no node can reach its volume. If the
//! other members no longer hear from it, `should_be_replaced` advises the user to replace it. But the node may come
//! back, so `proof_of_data_loss` does not let the guard act until the volume's only node has been deleted.

use super::MemberFacts;
use crate::{
    desired::{Names, bootstrap_data_dir},
    value::{
        crash_log::{self, Loss, OsError},
        reason::Phase,
    },
    world::{
        observed::{Clue, EtcdState, Evidence, IdentityMismatch, Live, Lookup, PodProblem},
        rules::{
            causes::{self, Cause},
            finalizers::Hold,
            peer_connections::{self, PeerFailure},
            placement::volume_on_deleted_node,
            pvcs::{PvcProblem, expansion::may_allow_expansion, pvc_problem},
        },
    },
};

/// Facts derived from a member's pod, PVC, logs and etcd status. Only the methods in this file interpret them.
#[derive(Debug, Default)]
pub struct Diagnosis<'a> {
    /// What is wrong with the PVC. An unreadable PVC looks absent, so check `are_pvcs_read` too.
    pvc_problem: Option<PvcProblem>,
    /// `false` if listing the PVCs failed.
    are_pvcs_read: bool,
    /// Whether the PVC is annotated with this cluster's ID. Any ID counts if the journal records none.
    is_annotated: bool,
    /// Whether the PVC's StorageClass is known not to allow volume expansion.
    cannot_grow: bool,
    /// The name of the member's volume, if it is pinned to a node that no longer exists.
    volume_without_node: Option<&'a str>,
    /// Whether the member keeps its data in the pod, and the pod was recreated after the member was recorded in the
    /// journal.
    is_new_pod: bool,
    /// The data loss that etcd reported when it crashed. `None` if the log also shows an operating system error,
    /// because the data may then be intact but unreadable.
    loss: Option<Loss>,
    /// See [`EtcdState::is_corrupt`](crate::world::observed::EtcdState::is_corrupt).
    is_corrupt: bool,
    /// Whether the other voters say that the member takes part in the cluster.
    is_heard: bool,
    /// Set if the member's volume holds, or may hold, the data of another member or cluster.
    identity_mismatch: Option<IdentityMismatch>,
    /// A confirmed connection failure between the member and another voter.
    peer_failure: Option<PeerFailure>,
    /// The Events and logs about the member, if it is not serving.
    evidence: Option<Evidence>,
    /// The cause of failure found in `evidence`.
    cause: Option<Cause>,
}

impl<'a> Diagnosis<'a> {
    /// Gathers the facts about one member. `member` has no diagnosis yet.
    pub(super) fn of(
        member: &MemberFacts<'_>,
        names: &Names,
        live: &'a Live,
        etcd_state: Option<&EtcdState>,
    ) -> Self {
        let MemberFacts { pod, pvc, record, .. } = *member;
        let cluster = live.journal.found().and_then(|journal| journal.cluster_id);
        let volume = volume_on_deleted_node(live, &names.pvc(member.ordinal));
        let evidence = current_evidence(member, live);
        let cause = evidence.as_ref().and_then(|evidence| {
            let pods = Vec::from_iter(live.pods.found().into_iter().flatten());
            causes::find_in_evidence(&member.name, evidence, &pods, &names.peer_url(member.ordinal))
        });
        let peer_failure = etcd_state
            .into_iter()
            .flat_map(peer_connections::confirmed_failures)
            .find(|failure| failure.involves_member(&member.name));
        // Search the whole log: the termination message may be too short to say why etcd could not read its data.
        let mut log = evidence.iter().flat_map(|evidence| evidence.log.iter().flatten());
        let has_os_error = log.any(|line| crash_log::find_os_error_message(&line.text).is_some());
        let loss = if has_os_error { None } else { member.crash_output().and_then(crash_log::loss) };
        // If the data directory has a unique path, someone else's volume looks empty to etcd. So missing data counts
        // as an identity mismatch whenever the volume could belong to someone else.
        let data_dir =
            live.object(&names.bootstrap()).and_then(bootstrap_data_dir).unwrap_or(names.default_data_dir());
        let is_suspected_mismatch = names.has_unique_data_path(data_dir)
            && loss == Some(Loss::VolumeEmpty)
            && member.may_have_wrong_volume(etcd_state);
        let mismatch = live
            .identity_mismatches
            .get(&member.name)
            .cloned()
            .or_else(|| member.mismatch_that_caused_stop());
        Diagnosis {
            evidence,
            is_heard: etcd_state
                .zip(member.id())
                .is_some_and(|(etcd_state, id)| peer_connections::is_heard_by_peers(etcd_state, id)),
            identity_mismatch: mismatch.or(is_suspected_mismatch.then_some(IdentityMismatch::Unseen)),
            cause,
            pvc_problem: pvc_problem(pvc, record, cluster),
            are_pvcs_read: !matches!(live.pvcs, Lookup::Failed(_)),
            is_annotated: pvc.and_then(|pvc| pvc.cluster_id).is_some_and(|id| cluster.unwrap_or(id) == id),
            cannot_grow: pvc.is_some_and(|pvc| !may_allow_expansion(live, pvc)),
            volume_without_node: if names.data_in_pods {
                None
            } else {
                volume.map(|volume| volume.name.as_str())
            },
            is_new_pod: names.data_in_pods
                && pod.zip(record).is_some_and(|(pod, record)| record.pvc_uid != pod.uid),
            loss,
            is_corrupt: etcd_state.zip(member.id()).is_some_and(|(etcd_state, id)| etcd_state.is_corrupt(id)),
            peer_failure,
        }
    }
}

/// Returns the Events and logs about a member, leaving out Events whose problem has since been resolved.
fn current_evidence(member: &MemberFacts<'_>, live: &Live) -> Option<Evidence> {
    let mut evidence = live.evidence.get(&member.name)?.clone();
    if let Some(pod) = member.pod {
        let existing: Vec<_> =
            live.objects.values().filter_map(Lookup::found).map(|object| &object.key).collect();
        evidence.events.retain(|event| !event.is_obsolete(pod, &existing));
    }
    Some(evidence)
}

/// The best evidence that a member is running. The variants are ordered from strongest to weakest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SignOfLife {
    /// The member has returned its status to this tool.
    Answers,
    /// The other voters hear from the member, although its node is NotReady or no node can reach its volume.
    VotesUnseen,
    /// The member's pod is Ready.
    PodIsReady,
    /// The pod's kubelet is not known to work, so the state of the pod may be out of date.
    StatusMayBeStale,
    /// A working kubelet reports that the pod is not Ready, or the pod is missing or unscheduled.
    Nothing,
}

/// Proof that a member's data is lost.
pub enum DataLossProof<'a> {
    /// The member kept its data in the pod, and the pod has been recreated.
    NewPod,
    /// etcd exited because its data is lost. The text explains its error message.
    Exit(&'static str),
    /// The named volume is pinned to a node that no longer exists.
    NodeDeleted(&'a str),
}

/// Detecting a member that has the wrong volume.
impl MemberFacts<'_> {
    /// If the member appears to have the wrong volume, returns whose data is on it.
    pub(crate) fn identity_mismatch(&self) -> Option<&IdentityMismatch> {
        self.diagnosis.identity_mismatch.as_ref()
    }

    /// Returns the identity mismatch that caused the member to stop, if any. There are two cases. The user stopped the
    /// member with an image tag that describes the mismatch, or etcd exited because it found none of its own data.
    pub(crate) fn mismatch_that_caused_stop(&self) -> Option<IdentityMismatch> {
        let detected_by_etcd =
            self.identity_mismatch().filter(|mismatch| **mismatch == IdentityMismatch::Unseen).cloned();
        detected_by_etcd.or_else(|| IdentityMismatch::from_stop_image(self.pod?.image.as_deref()?))
    }

    /// Whether a recorded member is down and might have the volume of another member or cluster. Returns `false` for a
    /// newly provisioned volume, which we recognise because its name ends in the new PVC's UID. Also returns
    /// `false` for the new PVC of a removed member, which is expected to be empty.
    fn may_have_wrong_volume(&self, etcd_state: Option<&EtcdState>) -> bool {
        let is_removed =
            self.listed.is_none() && etcd_state.is_some_and(|etcd_state| etcd_state.linearizable);
        self.pvc.zip(self.record).is_some_and(|(pvc, record)| {
            let is_provisioned = pvc.volume.as_ref().is_some_and(|name| name.ends_with(&pvc.uid));
            let is_new = pvc.uid != record.pvc_uid && (is_provisioned || is_removed);
            !is_new && self.response().is_none() && self.id().is_none_or(|id| id == record.id)
        })
    }

    /// Whether the pod has the data of another cluster.
    pub(crate) fn has_other_cluster_data(&self) -> bool {
        matches!(self.identity_mismatch(), Some(IdentityMismatch::Foreign(_)))
    }

    /// Whether the member appears to serve clients, because its pod is Ready. Returns `false` if the member was stopped
    /// for having the wrong volume, or never opened its client port.
    pub(crate) fn seems_to_serve(&self) -> bool {
        self.pod.is_some_and(|pod| pod.ready)
            && self.mismatch_that_caused_stop().is_none()
            && !self.is_ready_without_client_port()
    }

    /// Whether the pod's Ready status is misleading. The member is unresponsive, and its log shows that it has not
    /// opened its client port.
    pub(crate) fn is_ready_without_client_port(&self) -> bool {
        self.response().is_none() && self.cause_from_evidence() == Some(&Cause::Unpublished)
    }

    /// If the member has the wrong volume, describes that as a phrase to put after its name.
    pub(crate) fn describe_identity_mismatch(&self) -> Option<String> {
        let volume = self.pvc.map(|pvc| {
            let volume = pvc.volume.as_ref().map(|name| format!(" (volume {name})"));
            format!(" on PVC {}{}", pvc.name, volume.unwrap_or_default())
        });
        let data = format!("{}{}", self.identity_mismatch()?, volume.unwrap_or_default());
        Some(match self.mismatch_that_caused_stop() {
            Some(IdentityMismatch::Unseen) => {
                format!("finds {data}, which is empty or belongs to another member or cluster")
            }
            Some(_) if self.pod?.is_running() => format!("is being stopped, because it has {data}"),
            Some(_) => format!("was stopped, because it has {data}"),
            None if self.has_other_cluster_data() && self.seems_to_serve() => {
                format!("lets clients read and write {data}")
            }
            None => format!("runs on {data}"),
        })
    }
}

/// Deciding whether the member's data is lost. The methods that require the strongest evidence come first.
impl MemberFacts<'_> {
    /// Returns proof that the member's data is lost, which lets the guard replace the member without asking.
    ///
    /// Always returns `None` if the member might be running. Also returns `None` if the member has the wrong volume,
    /// because its own data might be intact on another volume.
    pub(crate) fn proof_of_data_loss(&self) -> Option<DataLossProof<'_>> {
        let is_down = self.response().is_none()
            && !self.is_unresponsive_but_voting()
            && self.identity_mismatch().is_none();
        let pod = self.pod.filter(|pod| !pod.terminating && !pod.ready && is_down)?;
        if self.diagnosis.is_new_pod && pod.phase == Phase::Running {
            Some(DataLossProof::NewPod)
        } else if self.pod_problem().is_some_and(PodProblem::shows_data_loss) {
            self.describe_logged_data_loss().map(DataLossProof::Exit)
        } else if pod.phase == Phase::Pending && pod.node.is_none() {
            self.diagnosis.volume_without_node.map(DataLossProof::NodeDeleted)
        } else {
            None
        }
    }

    /// If etcd's last crash message reports lost data, returns an explanation of that message. It does so even if the
    /// process was then killed or now responds again. Removal from the cluster does not count as lost data.
    pub(crate) fn describe_logged_data_loss(&self) -> Option<&'static str> {
        self.diagnosis.loss.filter(|loss| *loss != Loss::RemovedFromCluster)?;
        crash_log::meaning(self.crash_output()?)
    }

    /// Whether the member is down and can never start again: its PVC or volume is gone, its crash message reports a
    /// loss, or it has another cluster's data. It [may still hold data](Self::may_hold_data).
    pub(crate) fn cannot_start_again(&self) -> bool {
        let is_pvc_lost = match self.diagnosis.pvc_problem {
            Some(PvcProblem::Absent) => self.diagnosis.are_pvcs_read,
            Some(PvcProblem::Terminating | PvcProblem::Another) => true,
            // A recreated PVC may be bound to the original volume. Only the member's log can show that data is
            // missing.
            Some(PvcProblem::Recreated | PvcProblem::Unrecorded) | None => false,
        };
        self.response().is_none()
            && (is_pvc_lost
                || self.diagnosis.loss.is_some()
                || self.volume_is_gone()
                || self.has_other_cluster_data())
    }

    /// Whether the member cannot help to regain a quorum. That is the case if it cannot start again, its volume is
    /// full and cannot be expanded, or its data has peer URLs in another namespace.
    pub(crate) fn cannot_serve_again(&self) -> bool {
        self.cannot_start_again()
            || self.is_full_and_unexpandable()
            || matches!(self.cause_from_evidence(), Some(Cause::LooksIn(_)))
    }

    /// Whether to advise the user to replace the member. This needs less evidence than `proof_of_data_loss`, because
    /// the user makes the final decision.
    pub(crate) fn should_be_replaced(&self) -> bool {
        let is_stuck = self.is_volume_unreachable() || self.is_full_and_unexpandable();
        self.cannot_start_again() || self.recorded_pvc_problem().is_some() || is_stuck || self.is_corrupt()
    }

    /// Whether the member's PVC is bound and may hold this cluster's data, because it is recorded in the journal or
    /// annotated with the cluster ID. Only reading the volume can confirm that.
    pub(crate) fn may_hold_data(&self) -> bool {
        let Some(pvc) = self.pvc.filter(|pvc| pvc.phase == Phase::Bound && !self.has_other_cluster_data())
        else {
            return false;
        };
        self.diagnosis.is_annotated || self.record.is_some_and(|record| record.pvc_uid == pvc.uid)
    }

    /// For a member that keeps its data in the pod, whether that data appears to still exist.
    pub(crate) fn has_data_in_pod(&self) -> bool {
        let is_replaced = self.diagnosis.is_new_pod && self.record.map(|record| record.id) == self.id();
        self.pod.is_some() && !is_replaced && self.diagnosis.loss.is_none()
    }

    /// Whether the member is down because it has [lost Raft entries](PodProblem::shows_lost_entries).
    pub(crate) fn has_lost_entries(&self) -> bool {
        self.response().is_none() && self.pod_problem().is_some_and(PodProblem::shows_lost_entries)
    }

    /// Whether etcd's last crash message says that it found no data, even if the process was then killed.
    pub(crate) fn has_logged_empty_volume(&self) -> bool {
        self.diagnosis.loss == Some(Loss::VolumeEmpty)
    }

    /// Whether the member's data counts as corrupt.
    pub(crate) fn is_corrupt(&self) -> bool {
        self.diagnosis.is_corrupt
    }
}

/// Checking that the member could restart from its PVC. A PVC problem does not always stop a running member.
impl MemberFacts<'_> {
    /// Returns what is wrong with the PVC that the journal records for this member. `apply` does not restart a
    /// member with such a problem, because it might not start again.
    ///
    /// Returns `None` if the PVC is fine, PVCs could not be read, or the journal has no record with this member's
    /// ID. A PVC that is being deleted is always reported.
    pub(crate) fn recorded_pvc_problem(&self) -> Option<PvcProblem> {
        let is_recorded = self.record.is_some_and(|record| self.id().is_none_or(|id| id == record.id));
        let is_known = is_recorded && self.diagnosis.are_pvcs_read;
        self.diagnosis.pvc_problem.filter(|problem| is_known || *problem == PvcProblem::Terminating)
    }

    /// Returns a PVC problem that could keep the member from starting again. `destroy` checks this before it restarts
    /// the pod to disconnect clients. Unlike `recorded_pvc_problem`, this also reports a PVC that is unreadable or was recorded
    /// for a former member.
    pub(crate) fn pvc_problem_before_destroy(&self) -> Option<PvcProblem> {
        self.diagnosis.pvc_problem.filter(|problem| self.pod.is_some() && *problem != PvcProblem::Unrecorded)
    }

    /// Whether the recorded PVC was replaced by a new PVC that is not annotated with the cluster ID.
    pub(crate) fn has_new_unannotated_pvc(&self) -> bool {
        self.diagnosis.pvc_problem == Some(PvcProblem::Another)
    }

    /// Whether the member's PVC is being deleted.
    pub(crate) fn is_pvc_terminating(&self) -> bool {
        self.diagnosis.pvc_problem == Some(PvcProblem::Terminating)
    }

    /// Whether the PVC's volume was deleted, which leaves the PVC unusable.
    pub(crate) fn volume_is_gone(&self) -> bool {
        self.pvc.is_some_and(|pvc| pvc.phase == Phase::Lost)
    }
}

/// Deciding whether the member is really down, and why.
impl MemberFacts<'_> {
    fn sign_of_life(&self) -> SignOfLife {
        let has_lost_contact = self.not_ready_node().is_some() || self.is_volume_unreachable();
        if self.response().is_some() {
            SignOfLife::Answers
        } else if has_lost_contact && self.diagnosis.is_heard && self.identity_mismatch().is_none() {
            SignOfLife::VotesUnseen
        } else if self.pod.is_some_and(|pod| pod.ready) {
            SignOfLife::PodIsReady
        } else if self.pod.is_some_and(|pod| pod.node.is_some()) && !self.has_working_kubelet() {
            SignOfLife::StatusMayBeStale
        } else {
            SignOfLife::Nothing
        }
    }

    /// Whether the pod's node is Ready. If the node is unknown, as it is to the Helm chart's Jobs, a response from its
    /// kubelet counts instead.
    fn has_working_kubelet(&self) -> bool {
        match self.node {
            Some(node) => node.ready,
            None => self.has_kubelet_responded(),
        }
    }

    fn has_kubelet_responded(&self) -> bool {
        self.evidence().is_some_and(Evidence::has_kubelet_responded)
    }

    /// Whether the member might be serving clients. Only `false` if it is known to be down.
    pub(crate) fn may_be_serving(&self) -> bool {
        self.sign_of_life() != SignOfLife::Nothing
    }

    /// Whether the member might be serving clients even if this tool cannot reach it. While this is true of any
    /// member, an apparent loss of quorum is not treated as real.
    ///
    /// A pod that is not Ready does not count if its kubelet has responded, because the pod's status is then up to date.
    pub(crate) fn may_serve_while_unreachable(&self) -> bool {
        let may_run_unseen = match self.sign_of_life() {
            SignOfLife::VotesUnseen | SignOfLife::PodIsReady | SignOfLife::StatusMayBeStale => true,
            SignOfLife::Answers | SignOfLife::Nothing => false,
        };
        self.seems_to_serve()
            || may_run_unseen && self.identity_mismatch().is_none() && !self.has_kubelet_responded()
    }

    /// Returns the name of the member's node if the member is unresponsive and the node is NotReady. The member may
    /// still be running there.
    pub(crate) fn not_ready_node_if_unresponsive(&self) -> Option<&str> {
        if self.response().is_none() { self.not_ready_node() } else { None }
    }

    /// Whether the member is unresponsive, but the other voters still hear from it. Only applies if the member's node
    /// is NotReady, or no node can reach its volume.
    pub(crate) fn is_unresponsive_but_voting(&self) -> bool {
        self.sign_of_life() == SignOfLife::VotesUnseen
    }

    /// Whether no node can reach the member's volume. Only the user can know whether that is permanent.
    pub(crate) fn is_volume_unreachable(&self) -> bool {
        self.pvc.is_some() && self.pod_problem().is_some_and(PodProblem::is_volume_affinity_conflict)
    }

    /// Whether the member is unresponsive because its volume is full.
    pub(crate) fn is_out_of_disk(&self) -> bool {
        self.response().is_none() && self.os_errors().any(|os_error| os_error == OsError::DiskFull)
    }

    /// Whether the member is unresponsive because its volume is full, and the volume cannot be expanded.
    pub(crate) fn is_full_and_unexpandable(&self) -> bool {
        self.is_out_of_disk() && self.diagnosis.cannot_grow
    }

    /// Whether the member hit an operating system error that leaves its data intact, such as a full disk.
    pub(crate) fn has_recoverable_os_error(&self) -> bool {
        self.os_errors().any(OsError::leaves_data_intact)
    }

    /// Whether the member is unresponsive because it lacks permission to write to its volume.
    pub(crate) fn lacks_write_permission(&self) -> bool {
        self.response().is_none() && self.os_errors().any(|os_error| os_error == OsError::VolumeUnwritable)
    }

    /// Returns the operating system errors found in the member's log and termination message.
    fn os_errors(&self) -> impl Iterator<Item = OsError> {
        let logged = match self.cause_from_evidence() {
            Some(Cause::OsError(os_error)) => Some(*os_error),
            _ => None,
        };
        logged.into_iter().chain(self.pod_problem().and_then(PodProblem::logged_os_error))
    }

    /// Whether the API server rejects the member's pod. Always `false` while its PVC is being deleted.
    pub(crate) fn is_pod_rejected(&self) -> bool {
        self.refusal.is_some() && !self.is_pvc_terminating()
    }

    /// Returns the finalizers that we advise the user to remove. They block the deletion of an unresponsive member's
    /// pod, or of a removed member's PVC. A member only counts as removed if a quorum confirmed the member list.
    pub(crate) fn finalizers_to_remove(&self, has_quorum: bool) -> Option<Hold> {
        let pod = if self.response().is_none() { self.pod } else { None };
        let pvc = if has_quorum && self.listed.is_none() { self.pvc } else { None };
        Hold::blocking_deletion(pod, pvc).next()
    }

    /// Describes why the member is unhealthy, if known. In order of preference: its condition, a broken peer connection,
    /// or a cause found in Events and logs.
    pub(crate) fn describe_why_down(&self) -> Option<String> {
        let condition = self.condition().filter(|condition| !condition.is_only_symptom());
        condition
            .map(|condition| condition.describe())
            .or_else(|| self.diagnosis.peer_failure.as_ref().map(PeerFailure::to_string))
            .or_else(|| self.cause_from_evidence().map(Cause::describe))
    }
}

/// Events and logs about a member that is not serving.
impl MemberFacts<'_> {
    /// Returns the member's Events and logs. `None` if it is serving or they were not read, as in a recording.
    pub(crate) fn evidence(&self) -> Option<&Evidence> {
        self.diagnosis.evidence.as_ref()
    }

    /// Returns the Events and log lines to show to the user.
    pub(crate) fn clues(&self) -> Vec<Clue> {
        self.evidence().map_or_default(|evidence| evidence.clues(self.pod))
    }

    /// Returns the cause of failure found in the member's Events and logs, if any.
    pub(crate) fn cause_from_evidence(&self) -> Option<&Cause> {
        self.diagnosis.cause.as_ref()
    }

    /// Returns the cause of failure if it is only inferred from symptoms.
    pub(crate) fn likely_cause(&self) -> Option<&Cause> {
        self.cause_from_evidence().filter(|cause| cause.is_inferred_from_symptoms())
    }

    /// Returns the cause of failure if etcd or the kubelet reported it directly.
    pub(crate) fn certain_cause(&self) -> Option<&Cause> {
        self.cause_from_evidence().filter(|cause| !cause.is_inferred_from_symptoms())
    }

    /// Returns the cause of failure to show to the user, if it is certain and not already part of the pod's
    /// description.
    ///
    /// If Events and logs were read but nothing explains the failure, returns `fallback`. That text is omitted if the
    /// member responds, because it may just be waiting for its peers.
    pub(super) fn cause_to_display_or(&self, fallback: &str) -> Option<String> {
        let is_unexplained =
            self.evidence().is_some() && self.response().is_none() && self.describe_why_down().is_none();
        let unknown = || is_unexplained.then(|| fallback.to_owned());
        let is_already_shown =
            |cause: &Cause| self.pod_problem().is_some_and(|problem| cause.is_shown_by(problem));
        self.certain_cause().filter(|cause| !is_already_shown(cause)).map(Cause::to_string).or_else(unknown)
    }
}

#[cfg(test)]
mod tests;
