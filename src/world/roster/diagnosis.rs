//! What is wrong with one member, and how much evidence each decision needs.
//!
//! The thresholds differ on purpose: a guard that deletes a claim needs more than a person who is
//! advised to. `tests/diagnosis/table.txt` shows them for each combination of evidence. Pod, claim
//! and answer are read at different moments, so no state of one rules out a state of another.
//!
//! Terms:
//!
//! - A member *answers* if it has returned its own status to this tool.
//! - Its *last words* are what its process logged before it died.
//! - It is *unseen* if it may be running although this tool or Kubernetes cannot see it. `Mixup::Unseen` is
//!   something else: etcd has found no data of its own, on a volume that may have someone else's.
//! - It is *stranded* if no node can reach its volume.
//! - `Evidence` is the events and logs that are read about a member that does not serve.
//!
//! For example, `orders-2` does not answer, and its pod is Pending because no node can reach its volume. If the
//! other members no longer hear it, `should_be_replaced` advises a person to replace it. But the node may come
//! back, so `proof_of_loss` gives a guard nothing until the volume's only node has been deleted.

use super::Known;
use crate::{
    desired::Names,
    value::crash_log::{self, Hindrance, Loss},
    world::{
        observed::{Clue, EtcdReading, Evidence, Live, Lookup, Mixup, Trouble},
        rules::{
            causes::{self, Cause},
            claims::{Doubt, doubt},
            finalizers::Hold,
            links::{self, Gap},
            placement::{may_grow, without_its_node},
        },
    },
};

/// What a member's pod and claim mean, given the rest of what was read. Only the methods in this
/// file draw conclusions from it.
#[derive(Debug, Default)]
pub struct Diagnosis<'a> {
    /// What is wrong with the claim. A claim that could not be read looks absent, so check `are_claims_read` too.
    doubt: Option<Doubt>,
    /// `false` if listing the claims has failed.
    are_claims_read: bool,
    /// Whether the claim names this cluster, or any cluster if the journal names none.
    is_annotated: bool,
    /// Whether the claim's storage class is known not to allow a larger volume.
    cannot_grow: bool,
    /// The volume of the claim, if its only node does not exist.
    volume_without_node: Option<&'a str>,
    /// Whether the data was in a pod, and the journal records another pod than the present one.
    is_new_pod: bool,
    /// The loss that the last words of the process report. `None` also if the log shows that the operating system
    /// has refused something, because the last words then prove nothing about the data.
    loss: Option<Loss>,
    /// Whether etcd has a CORRUPT alarm for the member.
    is_corrupt: bool,
    /// Whether the other voters say that the member takes part in the cluster.
    is_heard: bool,
    /// Whose data the pod has, if not its own.
    mixup: Option<Mixup>,
    /// A proven gap between the member and another voter.
    cut: Option<Gap>,
    /// What is reported about the member, if it does not serve.
    evidence: Option<Evidence>,
    /// The cause that `evidence` shows.
    cause: Option<Cause>,
}

impl<'a> Diagnosis<'a> {
    /// Gathers the facts about one member. `known` has no diagnosis yet.
    pub(super) fn of(
        known: &Known<'_>,
        names: &Names,
        live: &'a Live,
        reading: Option<&EtcdReading>,
    ) -> Self {
        let Known { pod, claim, record, .. } = *known;
        let cluster = live.journal.found().and_then(|journal| journal.cluster_id);
        let volume = without_its_node(live, &names.claim(known.ordinal));
        let evidence = current_evidence(known, live);
        let cause = evidence.as_ref().and_then(|evidence| {
            let pods = Vec::from_iter(live.pods.found().into_iter().flatten());
            causes::shown(&known.name, evidence, &pods, &names.peer_url(known.ordinal))
        });
        let cut = reading.into_iter().flat_map(links::cuts).find(|cut| cut.touches(&known.name));
        // The last words may be too short to include why etcd could not read its data.
        let mut log = evidence.iter().flat_map(|evidence| evidence.log.iter().flatten());
        let is_hindered = log.any(|line| crash_log::refusal(&line.text).is_some());
        let loss = known.last_words().and_then(crash_log::loss).filter(|_| !is_hindered);
        // If each member has its own folder on its volume, another member's volume looks empty to etcd. So an empty
        // folder on a volume that may be someone else's counts as a mixup.
        let is_unseen =
            names.own_folder.is_some() && loss == Some(Loss::VolumeEmpty) && known.may_have_another_volume();
        let mixup = live.mixups.get(&known.name).cloned().or_else(|| known.stopped_for());
        Diagnosis {
            evidence,
            is_heard: reading.zip(known.id()).is_some_and(|(reading, id)| links::is_heard(reading, id)),
            mixup: mixup.or(is_unseen.then_some(Mixup::Unseen)),
            cause,
            doubt: doubt(claim, record, cluster),
            are_claims_read: !matches!(live.claims, Lookup::Failed(_)),
            is_annotated: claim
                .and_then(|claim| claim.cluster_id)
                .is_some_and(|id| cluster.unwrap_or(id) == id),
            cannot_grow: claim.is_some_and(|claim| !may_grow(live, claim)),
            volume_without_node: if names.data_in_pods {
                None
            } else {
                volume.map(|volume| volume.name.as_str())
            },
            is_new_pod: names.data_in_pods
                && pod.zip(record).is_some_and(|(pod, record)| record.claim_uid != pod.uid),
            loss,
            is_corrupt: reading.zip(known.id()).is_some_and(|(reading, id)| reading.is_corrupt(id)),
            cut,
        }
    }
}

/// What is reported about a member, without the Events that a later change has answered.
fn current_evidence(known: &Known<'_>, live: &Live) -> Option<Evidence> {
    let mut evidence = live.evidence.get(&known.name)?.clone();
    if let Some(pod) = known.pod {
        let existing: Vec<_> =
            live.objects.values().filter_map(Lookup::found).map(|object| &object.key).collect();
        evidence.events.retain(|event| !event.is_answered(pod, &existing));
    }
    Some(evidence)
}

/// The strongest sign that a member is running, from the strongest to none.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SignOfLife {
    /// The member has returned its status to this tool.
    Answers,
    /// The other voters hear the member, although Kubernetes has lost sight of its node or its volume.
    VotesUnseen,
    /// The member's pod is Ready.
    PodIsReady,
    /// The pod's node is unknown or not Ready, so the state of the pod may be out of date.
    NodeIsSilent,
    /// A node that answers says that the pod is not Ready, or no node has the pod.
    Nothing,
}

/// Why a member's data is certainly lost.
pub enum Proof<'a> {
    /// The data was in a pod, and another pod has started.
    NewPod,
    /// etcd has exited because its data is lost. The text says what its last words mean.
    Exit(&'static str),
    /// The only node of this volume does not exist.
    NodeDeleted(&'a str),
}

/// Whose data the pod has.
impl Known<'_> {
    /// Whose data the pod has instead of its own; `None` if nothing shows a mixup.
    pub(crate) fn mixup(&self) -> Option<&Mixup> {
        self.diagnosis.mixup.as_ref()
    }

    /// The mixup for which the member was stopped: by a person, who gave the pod an image that names the mixup, or
    /// by etcd itself, which found none of its own data. `None` if the member was not stopped for a mixup.
    pub(crate) fn stopped_for(&self) -> Option<Mixup> {
        let by_itself = self.mixup().filter(|mixup| **mixup == Mixup::Unseen).cloned();
        by_itself.or_else(|| Mixup::stopped_by(self.pod?.image.as_deref()?))
    }

    /// Whether a recorded member is down on a volume that someone else may have used. Provisioners name a volume
    /// that they create for a new claim after that claim.
    fn may_have_another_volume(&self) -> bool {
        self.claim.zip(self.record).is_some_and(|(claim, record)| {
            let is_new = claim.uid != record.claim_uid
                && claim.volume.as_ref().is_some_and(|name| name.ends_with(&claim.uid));
            !is_new && self.answer().is_none() && self.id().is_none_or(|id| id == record.id)
        })
    }

    /// Whether the pod has the data of another cluster.
    pub(crate) fn is_foreign(&self) -> bool {
        matches!(self.mixup(), Some(Mixup::Foreign(_)))
    }

    /// Whether the pod is Ready, and nothing shows that it does not serve this cluster's clients.
    pub(crate) fn seems_to_serve(&self) -> bool {
        self.pod.is_some_and(|pod| pod.ready) && self.stopped_for().is_none() && !self.is_only_ready()
    }

    /// Whether the pod is Ready although the member serves nobody: it does not answer, and its log shows that it
    /// has not opened its client port.
    pub(crate) fn is_only_ready(&self) -> bool {
        self.answer().is_none() && self.shown_cause() == Some(&Cause::Unpublished)
    }

    /// The mixup, in words that follow the member's name; `None` if there is none.
    pub(crate) fn describe_mixup(&self) -> Option<String> {
        let volume = self.claim.map(|claim| {
            let volume = claim.volume.as_ref().map(|name| format!(" (volume {name})"));
            format!(" on PVC {}{}", claim.name, volume.unwrap_or_default())
        });
        let data = format!("{}{}", self.mixup()?, volume.unwrap_or_default());
        Some(match self.stopped_for() {
            Some(Mixup::Unseen) => {
                format!("finds {data}, which is empty or belongs to another member or cluster")
            }
            Some(_) if self.pod?.runs() => format!("is being stopped, because it has {data}"),
            Some(_) => format!("was stopped, because it has {data}"),
            None if self.is_foreign() && self.seems_to_serve() => {
                format!("lets clients read and write {data}")
            }
            None => format!("runs on {data}"),
        })
    }
}

/// Whether the member's data is lost, from the most evidence to the least.
impl Known<'_> {
    /// The proof that lets a guard give the member's data up without asking; `None` if there is none. A member that
    /// may be up has no proof, and neither has one with a mixup, whose data may be intact on another volume.
    pub(crate) fn proof_of_loss(&self) -> Option<Proof<'_>> {
        let is_down = self.answer().is_none() && !self.votes_unseen() && self.mixup().is_none();
        let pod = self.pod.filter(|pod| !pod.terminating && !pod.ready && is_down)?;
        if self.diagnosis.is_new_pod && pod.phase == "Running" {
            Some(Proof::NewPod)
        } else if self.trouble().is_some_and(Trouble::shows_loss) {
            self.logged_loss().map(Proof::Exit)
        } else if pod.phase == "Pending" && pod.node.is_none() {
            self.diagnosis.volume_without_node.map(Proof::NodeDeleted)
        } else {
            None
        }
    }

    /// What the last words of the process mean, if they report lost data, even if the process was killed then or
    /// answers again. Having been removed from the cluster does not count as lost data.
    pub(crate) fn logged_loss(&self) -> Option<&'static str> {
        self.diagnosis.loss.filter(|loss| *loss != Loss::RemovedFromCluster)?;
        crash_log::meaning(self.last_words()?)
    }

    /// Whether the member is down and can never start again: its claim or volume is gone, its last words report a
    /// loss, or it has another cluster's data. It [may hold data](Self::may_hold_data) all the same.
    pub(crate) fn cannot_start_again(&self) -> bool {
        let lacks_its_claim = match self.diagnosis.doubt {
            Some(Doubt::Absent) => self.diagnosis.are_claims_read,
            Some(Doubt::Terminating | Doubt::Another) => true,
            // A claim that was bound again may have all its data: only the member's log shows that it has not.
            Some(Doubt::Recreated | Doubt::Unrecorded) | None => false,
        };
        self.answer().is_none()
            && (lacks_its_claim
                || self.diagnosis.loss.is_some()
                || self.volume_is_gone()
                || self.is_foreign())
    }

    /// Whether the member cannot start again, or can never join the others as it is: its volume is full and cannot
    /// grow, or its data lists the members in another namespace. Such a member is no help towards a future quorum.
    pub(crate) fn cannot_serve_again(&self) -> bool {
        self.cannot_start_again()
            || self.is_full_for_good()
            || matches!(self.shown_cause(), Some(Cause::LooksIn(_)))
    }

    /// Whether a person is advised to replace the member. This needs less evidence than `proof_of_loss`, because
    /// the person still decides.
    pub(crate) fn should_be_replaced(&self) -> bool {
        let is_stuck = self.is_stranded() || self.is_full_for_good();
        self.cannot_start_again() || self.lost_claim().is_some() || is_stuck || self.is_corrupt()
    }

    /// Whether the member's claim is bound and may have this cluster's data: the journal records the claim, or the
    /// claim is annotated with the cluster's ID. Only reading the volume shows what is left.
    pub(crate) fn may_hold_data(&self) -> bool {
        let Some(claim) = self.claim.filter(|claim| claim.phase == "Bound" && !self.is_foreign()) else {
            return false;
        };
        self.diagnosis.is_annotated || self.record.is_some_and(|record| record.claim_uid == claim.uid)
    }

    /// Whether a member without a volume still has the pod with its data, as far as anything tells.
    pub(crate) fn has_data_in_pod(&self) -> bool {
        let is_replaced = self.diagnosis.is_new_pod && self.record.map(|record| record.id) == self.id();
        self.pod.is_some() && !is_replaced && self.diagnosis.loss.is_none()
    }

    /// Whether etcd has found no data at all, even if it was killed then.
    pub(crate) fn has_found_no_data(&self) -> bool {
        self.diagnosis.loss == Some(Loss::VolumeEmpty)
    }

    /// Whether the member has raised CORRUPT: its data differs from that of the others.
    pub(crate) fn is_corrupt(&self) -> bool {
        self.diagnosis.is_corrupt
    }
}

/// Whether the member would come back on its claim. A running member does not show that it would not.
impl Known<'_> {
    /// What has happened to the claim with which this very member was recorded. `apply` does not restart such a
    /// member, because it might not come back.
    ///
    /// `None` if the claim is in order, claims could not be read, or the journal has no record with this member's
    /// ID. A claim that is being deleted is always reported.
    pub(crate) fn lost_claim(&self) -> Option<Doubt> {
        let is_recorded = self.record.is_some_and(|record| self.id().is_none_or(|id| id == record.id));
        let is_known = is_recorded && self.diagnosis.are_claims_read;
        self.diagnosis.doubt.filter(|doubt| is_known || *doubt == Doubt::Terminating)
    }

    /// Why a member with a pod might not come back when `destroy` restarts it to disconnect clients; `None` if
    /// nothing says so. Unlike `lost_claim`, this also reports a claim that could not be read, or that was recorded
    /// for a former member.
    pub(crate) fn doubt_before_last_restart(&self) -> Option<Doubt> {
        self.diagnosis.doubt.filter(|doubt| self.pod.is_some() && *doubt != Doubt::Unrecorded)
    }

    /// Whether the recorded claim is gone, and nothing says that its successor holds any data.
    pub(crate) fn has_another_claim(&self) -> bool {
        self.diagnosis.doubt == Some(Doubt::Another)
    }

    /// Whether the claim only exists for as long as a pod or a finalizer keeps it.
    pub(crate) fn claim_is_terminating(&self) -> bool {
        self.diagnosis.doubt == Some(Doubt::Terminating)
    }

    /// Whether the volume of the claim was deleted, so that no pod can use the claim.
    pub(crate) fn volume_is_gone(&self) -> bool {
        self.claim.is_some_and(|claim| claim.phase == "Lost")
    }
}

/// Why the member is down, and whether it really is.
impl Known<'_> {
    fn sign_of_life(&self) -> SignOfLife {
        let is_out_of_sight = self.silent_node().is_some() || self.is_stranded();
        if self.answer().is_some() {
            SignOfLife::Answers
        } else if is_out_of_sight && self.diagnosis.is_heard && self.mixup().is_none() {
            SignOfLife::VotesUnseen
        } else if self.pod.is_some_and(|pod| pod.ready) {
            SignOfLife::PodIsReady
        } else if self.pod.is_some_and(|pod| pod.node.is_some()) && !self.node.is_some_and(|node| node.ready)
        {
            SignOfLife::NodeIsSilent
        } else {
            SignOfLife::Nothing
        }
    }

    /// Whether nothing rules out that the member serves.
    pub(crate) fn may_be_serving(&self) -> bool {
        self.sign_of_life() != SignOfLife::Nothing
    }

    /// Whether the member may be serving clients without this tool seeing it. While any member may, a cluster that
    /// seems to have no quorum is not given up.
    ///
    /// If the pod is not Ready and its log could be read, the member does not count: a kubelet that has just sent a
    /// log would also report that the pod is Ready.
    pub(crate) fn may_serve_unseen(&self) -> bool {
        let has_sent_log = self.evidence().is_some_and(|evidence| evidence.log.is_some());
        let may_run_unseen = match self.sign_of_life() {
            SignOfLife::VotesUnseen | SignOfLife::PodIsReady | SignOfLife::NodeIsSilent => true,
            SignOfLife::Answers | SignOfLife::Nothing => false,
        };
        self.seems_to_serve() || may_run_unseen && self.mixup().is_none() && !has_sent_log
    }

    /// The name of the member's node, if neither the member nor the node answers. The member may still be running
    /// there.
    pub(crate) fn unseen_on(&self) -> Option<&str> {
        if self.answer().is_none() { self.silent_node() } else { None }
    }

    /// Whether the other voters still hear the member, although it does not answer this tool and Kubernetes has
    /// lost sight of its node or its volume.
    pub(crate) fn votes_unseen(&self) -> bool {
        self.sign_of_life() == SignOfLife::VotesUnseen
    }

    /// Whether no node can reach the volume. Only people know whether such a node comes back.
    pub(crate) fn is_stranded(&self) -> bool {
        self.claim.is_some() && self.trouble().is_some_and(Trouble::is_of_stranded_volume)
    }

    /// Whether the member does not answer, because its volume is full.
    pub(crate) fn is_out_of_disk(&self) -> bool {
        self.answer().is_none() && self.hindrances().any(|hindrance| hindrance == Hindrance::DiskFull)
    }

    /// Whether the member does not answer because its volume is full, and that volume cannot grow.
    pub(crate) fn is_full_for_good(&self) -> bool {
        self.is_out_of_disk() && self.diagnosis.cannot_grow
    }

    /// Whether the member is down for a known reason that says nothing against its data, such as a full disk.
    pub(crate) fn is_hindered(&self) -> bool {
        self.hindrances().any(Hindrance::spares_data)
    }

    /// Whether the member does not answer, because its user may not write to its volume.
    pub(crate) fn may_not_write(&self) -> bool {
        self.answer().is_none() && self.hindrances().any(|hindrance| hindrance == Hindrance::VolumeUnwritable)
    }

    /// What the operating system has refused the member, according to its log and its last words.
    fn hindrances(&self) -> impl Iterator<Item = Hindrance> {
        let logged = match self.shown_cause() {
            Some(Cause::Hindered(hindrance)) => Some(*hindrance),
            _ => None,
        };
        logged.into_iter().chain(self.trouble().and_then(Trouble::hindrance))
    }

    /// Whether the API server refuses the pod, for another reason than a claim that is being deleted.
    pub(crate) fn is_refused(&self) -> bool {
        self.refusal.is_some() && !self.claim_is_terminating()
    }

    /// The finalizers that a person is advised to remove: those that keep the pod of a member that does not answer,
    /// or the claim of a member that was removed. Only a member list that a quorum has confirmed shows a removal.
    pub(crate) fn hold_to_lift(&self, has_quorum: bool) -> Option<Hold> {
        let pod = if self.answer().is_none() { self.pod } else { None };
        Hold::on_deletion(pod, if has_quorum && self.listed.is_none() { self.claim } else { None }).next()
    }

    /// Describes what keeps the member's pod or claim from being deleted, or its pod from being created: another
    /// program's finalizer, or the API server's refusal. `None` if neither does.
    pub(crate) fn held_up(&self) -> Option<String> {
        let hold = Hold::on_deletion(self.pod, self.claim).next().map(|hold| hold.to_string());
        hold.or_else(|| Some(format!("the StatefulSet could not create its pod: {}", self.refusal?)))
    }

    /// Describes a cause that the state of the pod does not show. The first that applies counts: what holds the pod
    /// up, a voter that the member cannot reach, or what the evidence shows.
    pub(crate) fn outside_cause(&self) -> Option<String> {
        let cut = || self.diagnosis.cut.as_ref().map(Gap::to_string);
        self.held_up().or_else(cut).or_else(|| self.shown_cause().map(Cause::hedged))
    }

    /// Describes why the member is down. The first that applies counts: what holds the pod up, why the pod is not
    /// running, or what the evidence shows. `None` if no reason is known.
    pub(crate) fn why_down(&self) -> Option<String> {
        let shown = || self.shown_cause().map(Cause::hedged);
        self.held_up().or_else(|| Some(self.trouble()?.describe())).or_else(shown)
    }
}

/// What is reported about a member that does not serve.
impl Known<'_> {
    /// The evidence; `None` if the member serves, or nothing was read, as in a recording.
    pub(crate) fn evidence(&self) -> Option<&Evidence> {
        self.diagnosis.evidence.as_ref()
    }

    /// The part of the evidence that is shown to the user.
    pub(crate) fn clues(&self) -> Vec<Clue> {
        self.evidence().map(|evidence| evidence.clues(self.pod)).unwrap_or_default()
    }

    /// The cause that the evidence shows; `None` if it shows none.
    pub(crate) fn shown_cause(&self) -> Option<&Cause> {
        self.diagnosis.cause.as_ref()
    }

    /// What the evidence suggests, and does not prove.
    pub(crate) fn likely(&self) -> Option<&Cause> {
        self.shown_cause().filter(|cause| cause.is_only_likely())
    }

    /// The cause that the failing program gives itself.
    pub(crate) fn certain_cause(&self) -> Option<&Cause> {
        self.shown_cause().filter(|cause| !cause.is_only_likely())
    }

    /// What to tell the user about the cause: the cause that the evidence shows, unless that is only `likely`, or the
    /// description of the pod's state already includes it.
    ///
    /// If evidence was read and nothing explains why the member is down, says that the cause is not known. That is
    /// not said of a member that answers, which may only lack the others, nor if its pod is being deleted or its
    /// node is silent. `None` if there is nothing to add.
    pub(crate) fn verdict(&self) -> Option<String> {
        let is_open = self.outside_cause().or_else(|| self.why_down()).is_none()
            && self.answer().is_none()
            && self.pod.is_none_or(|pod| !pod.terminating)
            && self.unseen_on().is_none();
        let unknown = || self.evidence().filter(|_| is_open).map(|_| "not known to this tool".to_owned());
        let is_told =
            |cause: &String| self.trouble().is_some_and(|trouble| trouble.describe().contains(cause));
        self.certain_cause().map(Cause::to_string).filter(|cause| !is_told(cause)).or_else(unknown)
    }
}

#[cfg(test)]
#[path = "../../../tests/diagnosis/table.rs"]
mod tests;
