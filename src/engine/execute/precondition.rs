//! Checks a step's preconditions against the live cluster.
//!
//! A plan may be minutes old when a step begins, and users or controllers may have changed the cluster since. Most
//! checks fail immediately if their condition does not hold. Health checks retry for a while first.
//!
//! For example, a step that adds `orders-3` as a learner requires `PvcAbsent { ordinal: 3 }`. If the PVC
//! `data-orders-3` has appeared since the plan, the run halts, because a joining member needs an empty volume.

use futures::future::join_all;

use super::{Halt, Run, World};
use crate::{
    desired::{CLUSTER_ID, ORDINALS},
    plan::{Command, Precondition},
    value::{
        member::Role,
        message::{Message, message},
        object::Object,
        quantity::count,
    },
    world::{
        observed::Pvc,
        rules::pvcs::{PvcProblem, pvc_problem},
    },
};

impl<W: World> Run<'_, W> {
    /// Fails unless the precondition holds. The variants are documented on `Precondition`.
    pub(super) async fn require_precondition(&mut self, precondition: &Precondition) -> Result<(), Halt> {
        match precondition {
            Precondition::NeverBootstrapped => self.require_never_bootstrapped().await,
            Precondition::Replicas { one_of } => self.require_replica_count(one_of).await,
            Precondition::Listed { peer_url } => match self.wait_for_member_list().await?.at(peer_url) {
                Some(_) => Ok(()),
                None => Err(Halt::because(format!("etcd no longer lists {peer_url}"))),
            },
            Precondition::PvcAbsent { ordinal } => self.require_pvc_absent(*ordinal).await,
            Precondition::SameBootstrapPvc => self.record_bootstrap_pvc().await,
            Precondition::VotersHealthy
            | Precondition::Removable { .. }
            | Precondition::MayPause { .. }
            | Precondition::MayRestart { .. } => self.wait_until_healthy_enough(precondition).await,
            Precondition::PeersSpeak { tls } => self.require_peer_tls_setting(*tls).await,
            Precondition::Accepts { side, ca } => self.require_ca_loaded(*side, ca).await,
            Precondition::NotListed { peer_url } => match self.wait_for_member_list().await?.at(peer_url) {
                None => Ok(()),
                Some(member) => {
                    Err(Halt::because(format!("etcd lists member {} at {peer_url} again", member.id)))
                }
            },
            Precondition::PvcIsNot { ordinal, uid } => self.require_pvc_replaced(*ordinal, uid).await,
            Precondition::PvcsStay { ordinals } => self.require_pvcs_retained(ordinals).await,
            Precondition::SnapshotStaged { pod } => self.require_snapshot_staged(pod).await,
            Precondition::SnapshotReadable => self.require_snapshot_readable().await,
            Precondition::StreamerStarted => self.wait_for_streamer().await,
            Precondition::StillDown { ordinal } => self.require_still_down(*ordinal).await,
            Precondition::NoQuorum => self.require_recovery_still_safe().await,
            Precondition::SameData => self.require_voters_have_same_data().await,
            Precondition::NobodyMarkedRemoved => self.require_no_member_marked_removed().await,
            Precondition::NothingOfOthers => self.require_no_foreign_objects().await,
            Precondition::SetByNobodyElse { key } => self.require_no_other_manager(key).await,
            Precondition::SetByThese { key, these } => self.require_same_managers(key, these).await,
            Precondition::RecordedPvcs { ordinals } => self.require_pvcs_hold_data(ordinals).await,
            Precondition::Sealed => self.require_bootstrap_list_sealed().await,
            Precondition::FirstListed { members } => self.require_planned_membership(*members).await,
            Precondition::NoOtherLearner { peer_url } => self.require_no_other_learner(peer_url).await,
        }
    }

    /// Fails if etcd lists a learner at another peer URL, because etcd allows only one learner at a time.
    async fn require_no_other_learner(&mut self, peer_url: &str) -> Result<(), Halt> {
        let mut members = self.wait_for_member_list().await?.members.into_iter();
        let Some(learner) = members.find(|member| member.role == Role::Learner && !member.is_at(peer_url))
        else {
            return Ok(());
        };
        let id = learner.id;
        let urls = learner.peer_urls.join(", ");
        Err(Halt::because(format!(
            "member {id} at {urls} is already a learner, and etcd allows only one learner at a time"
        )))
    }

    /// Fails if a member that was down may be coming back, so that a guard does not repair a member that has
    /// recovered.
    ///
    /// A member counts as recovered if it responds. A member with a PVC also counts as recovered if its pod shows no
    /// errors. That pod is starting, so the volume might be available again.
    async fn require_still_down(&mut self, ordinal: usize) -> Result<(), Halt> {
        let name = self.names.member(ordinal);
        if self.world.status(ordinal).await.is_ok() {
            return Err(Halt::because(format!("{name} answers again")));
        }
        if !self.names.data_in_pods && self.pod(ordinal).await?.is_some_and(|pod| pod.problem.is_none()) {
            return Err(Halt::because(format!("{name} is starting again")));
        }
        Ok(())
    }

    /// Checks that a recovery can still stop the members. Fails if the cluster appears to be serving again. In a stack
    /// without volumes, also fails if a voter has writes that the saved snapshot lacks.
    async fn require_recovery_still_safe(&mut self) -> Result<(), Halt> {
        let stopped = |why: &str, next: Message| {
            Err(Halt::with_details(message!("{why}, so no member was stopped", why), [next]))
        };
        if self.might_be_serving().await {
            return stopped(
                "the cluster appears to be serving clients again",
                message!("run {abandon} to cancel the recovery", abandon = Command::abandon()),
            );
        }
        // Volumes are read again after the members have stopped, but data in a pod is lost with the pod.
        let saved = self.journal.run.as_ref().and_then(|run| Some(run.snapshot.as_ref()?.revision));
        let voters = join_all((0..ORDINALS).map(|via| self.world.status(via))).await.into_iter().flatten();
        let newest = voters.filter(|status| status.role == Role::Voter).map(|status| status.revision).max();
        if self.names.data_in_pods && newest > saved {
            return stopped(
                "clients have written since the snapshot was saved",
                message!("run {status} to see what to do next", status = Command::tool("status")),
            );
        }
        Ok(())
    }

    async fn read_stateful_set(&mut self) -> Result<Option<Object>, Halt> {
        self.read_live_object(&self.names.stateful_set()).await
    }

    /// Fails if the journal or the StatefulSet records a cluster ID. Another bootstrap would create a second, empty
    /// cluster in place of the recorded one.
    async fn require_never_bootstrapped(&mut self) -> Result<(), Halt> {
        let annotation = self
            .read_stateful_set()
            .await?
            .and_then(|object| object.annotation(CLUSTER_ID).map(str::to_owned));
        // After a restore, the StatefulSet still has the previous cluster's ID. Ignore that ID.
        let annotation = annotation.filter(|id| !id.parse().is_ok_and(|id| self.journal.is_dormant(id)));
        let Some(id) = self.journal.cluster_id.map(|id| id.to_string()).or(annotation) else { return Ok(()) };
        Err(Halt::because(format!("this stack already has cluster {id}, so it cannot be bootstrapped again")))
    }

    /// Fails unless the StatefulSet's replica count is in `one_of`. A missing StatefulSet counts as zero replicas.
    async fn require_replica_count(&mut self, one_of: &[usize]) -> Result<(), Halt> {
        let live = self.read_stateful_set().await?;
        match live.map_or(Some(0), |live| live.replicas()) {
            Some(replicas) if one_of.contains(&replicas) => Ok(()),
            actual => Err(Halt::because(format!(
                "`{}` has {}, but the step was planned for {}",
                self.names.stateful_set(),
                actual.map_or("an unknown size".to_owned(), |replicas| count(replicas, "replica")),
                one_of.iter().map(ToString::to_string).collect::<Vec<_>>().join(" or ")
            ))),
        }
    }

    async fn require_pvc_absent(&mut self, ordinal: usize) -> Result<(), Halt> {
        match self.read_member_pvc(ordinal).await? {
            None => Ok(()),
            Some(_) => Err(Halt::because(format!(
                "{} already exists, but a joining member needs an empty volume",
                self.names.describe_storage(ordinal)
            ))),
        }
    }

    /// Fails if the PVC at this ordinal still has `uid`, and so still holds the data of the removed member.
    async fn require_pvc_replaced(&mut self, ordinal: usize, uid: &str) -> Result<(), Halt> {
        match self.read_member_pvc(ordinal).await? {
            Some(pvc) if pvc.uid == uid => Err(Halt::because(format!(
                "{} still belongs to the removed member, but a joining member needs an empty volume",
                self.names.describe_storage(ordinal)
            ))),
            _ => Ok(()),
        }
    }

    /// Fails unless the PVC at each of these ordinals is known to hold its member's data.
    async fn require_pvcs_hold_data(&mut self, ordinals: &[usize]) -> Result<(), Halt> {
        for ordinal in ordinals {
            if let Some(problem) = self.why_pvc_not_trusted(*ordinal).await? {
                // A run can be killed between promoting a member and recording it. Starting that member is safe if
                // the cluster has a quorum: the cluster is sealed, so the member cannot start without its data.
                if problem == PvcProblem::Unrecorded && self.try_read_member_list(None).await?.has_succeeded()
                {
                    continue;
                }
                let storage = self.names.describe_storage(*ordinal);
                let name = self.names.member(*ordinal);
                return Err(Halt::because(format!(
                    "{storage} {problem}: {name} would come back without its data"
                )));
            }
        }
        Ok(())
    }

    /// Fails if one of the members' PVCs has an owner or is terminating, because such a PVC would be deleted along
    /// with the StatefulSet or pod. Missing PVCs are ignored.
    async fn require_pvcs_retained(&mut self, ordinals: &[usize]) -> Result<(), Halt> {
        for ordinal in ordinals {
            let Some(Pvc { name, owners, terminating, .. }) = self.read_member_pvc(*ordinal).await? else {
                continue;
            };
            if !owners.is_empty() {
                let owners = owners.join(", ");
                return Err(Halt::because(format!(
                    "PVC `{name}` belongs to {owners} and would be deleted with it"
                )));
            }
            if terminating {
                return Err(Halt::because(format!("PVC `{name}` {}", PvcProblem::Terminating)));
            }
        }
        Ok(())
    }

    /// Returns the reason why the member's PVC might not hold its data, or `None` if we trust the PVC.
    ///
    /// A recreated PVC is trusted if it is annotated with the cluster ID, since it is probably bound to the same
    /// volume. If the volume turns out to be empty, the bootstrap list prevents the member from starting.
    pub(super) async fn why_pvc_not_trusted(&mut self, ordinal: usize) -> Result<Option<PvcProblem>, Halt> {
        let pvc = self.read_member_pvc(ordinal).await?;
        let recorded = self.journal.members.get(&self.names.member(ordinal));
        let problem = pvc_problem(pvc.as_ref(), recorded, self.journal.cluster_id);
        // Until the first member is recorded, the UID of its PVC is only in the bootstrap record.
        let bootstrap_uid = self.journal.bootstrap.as_ref().and_then(|bootstrap| bootstrap.pvc_uid.as_ref());
        let is_bootstrap_pvc = pvc.is_some_and(|pvc| Some(&pvc.uid) == bootstrap_uid);
        Ok(match problem {
            Some(PvcProblem::Recreated) => None,
            Some(PvcProblem::Unrecorded) if is_bootstrap_pvc && self.journal.members.is_empty() => None,
            problem => problem,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::execute::fake::Fake;

    #[test]
    fn members_are_not_stopped_if_a_pvc_has_an_owner_or_is_terminating() {
        let fake = Fake::of(2);
        let precondition = Precondition::PvcsStay { ordinals: vec![0, 1, 2] };
        let failure_reason =
            |fake: &Fake| match fake.run(async |run| run.require_precondition(&precondition).await) {
                Ok(()) => None,
                Err(Halt::Stopped { reason, .. }) => Some(reason.text()),
                Err(other) => panic!("{other:?}"),
            };
        assert_eq!(failure_reason(&fake), None);
        fake.state().pvcs.get_mut(&1).expect("one").owners = vec!["StatefulSet/orders".to_owned()];
        let why = "PVC `data-orders-1` belongs to StatefulSet/orders and would be deleted with it";
        assert_eq!(failure_reason(&fake).as_deref(), Some(why));
        fake.state().pvcs.get_mut(&0).expect("one").terminating = true;
        let why = "PVC `data-orders-0` is being deleted";
        assert_eq!(failure_reason(&fake).as_deref(), Some(why));
    }
}
