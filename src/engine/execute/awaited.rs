//! Checks the conditions that a step waits for after its actions.
//!
//! Each function checks once, and the `wait` module does the polling. A check returns `None` if its condition is met,
//! or else a phrase that completes "waiting for ...". An error halts the run, for example if waiting cannot help.
//!
//! After orders-1 is restarted, successive checks might return "orders-1 to be recreated", "orders-1 to answer",
//! "orders-1 to catch up: entry 900 of 1000", "orders-1 to be Ready", and finally `None`. If orders-1 comes back with
//! a different member ID, it no longer has its original data, and the run fails.

use super::{Failure, Halt, Run, World, unanswered, until::Retryable};
use crate::{
    clients::etcd::NO_USER,
    plan::Wait,
    value::{
        command::Command,
        member::{Member, MemberProblem, Membership, Role},
        message::message,
    },
    world::observed::Pod,
};

/// The ordinal of the member to wait for, and a phrase that completes "waiting for ...". `None` if the wait is over.
pub(super) type Missing = Option<(usize, String)>;

enum Contact {
    Made(Member),
    Failed { waiting_for: String },
}

impl<W: World> Run<'_, W> {
    /// Checks a wait's condition once. Returns what to keep waiting for, or `None` if the condition is met.
    pub(super) async fn check_wait_condition(&mut self, wait: &Wait) -> Result<Missing, Halt> {
        let (ordinal, missing) = match wait {
            Wait::Bootstrapped { ordinal } => (*ordinal, self.why_not_bootstrapped(*ordinal).await?),
            Wait::Joined { ordinal, peer_url } => (*ordinal, self.why_not_joined(*ordinal, peer_url).await?),
            Wait::Voting { ordinal, peer_url } => (*ordinal, self.why_not_voting(*ordinal, peer_url).await?),
            Wait::Gone { ordinal } => {
                (*ordinal, self.pod(*ordinal).await?.map(|pod| describe_pod_deletion_wait(&pod)))
            }
            Wait::PvcGone { ordinal, uid } => (*ordinal, self.why_pvc_not_gone(*ordinal, uid).await?),
            Wait::Emptied { ordinal, pvc_uid } => {
                (*ordinal, self.why_pvc_not_recreated(*ordinal, pvc_uid).await?)
            }
            Wait::Restarted { ordinal, peer_url, pod_uid } => {
                (*ordinal, self.why_not_restarted(*ordinal, peer_url, pod_uid).await?)
            }
            Wait::Back { ordinals } => return self.first_unready_voter(ordinals).await,
            Wait::Adopted { replicas } => return self.why_pods_not_adopted(*replicas).await,
            Wait::Presents { side, ca } => {
                return self.first_member_with_other_issuer(*side, ca).await;
            }
            Wait::DataOf { minor, settled } => {
                return self.first_with_other_storage_version(minor, *settled).await;
            }
            Wait::Expanded { ordinal, size } => (*ordinal, self.why_volume_too_small(*ordinal, *size).await?),
            Wait::Grown { ordinal, size } => {
                (*ordinal, self.why_file_system_too_small(*ordinal, *size).await?)
            }
        };
        Ok(missing.map(|missing| (ordinal, missing)))
    }

    /// Checks that the first member of a new or restored cluster responds, is the leader and reports no errors. Its
    /// pod must also be Ready, or clients cannot connect.
    ///
    /// `--move-in` blocks writes to its source with a CORRUPT alarm, which the snapshot inherits. This check clears
    /// that alarm. Any other alarm except NOSPACE fails the run, because the user must decide whether to trust the
    /// data.
    async fn why_not_bootstrapped(&mut self, ordinal: usize) -> Result<Option<String>, Halt> {
        let name = self.names.member(ordinal);
        let mut status = match self.world.status(ordinal).await {
            Ok(status) => status,
            Err(Failure::Refused(reason)) if reason.text().contains(NO_USER) => {
                return self.handle_auth_rejection(ordinal).await;
            }
            Err(failure) => return Ok(Some(unanswered::describe_wait_for_response(&name, &failure))),
        };
        if status.repeats_alarms() && Box::pin(self.lift_inherited_fence()).await? {
            return Ok(Some(format!("{name} to accept writes")));
        }
        // A snapshot includes its cluster's alarms, and etcd never clears an alarm by itself. NOSPACE can be ignored
        // here, because it is cleared when the cluster is recorded.
        status.forget_alarms_of_space();
        if status.repeats_alarms() {
            return Err(Halt::because(message!(
                "the data on {name} contains an alarm ({alarms}). First make sure that you trust this data \
                 and that no other cluster is serving a copy of it. Then run {disarm} and apply again",
                name,
                alarms = status.errors.join(", ").trim_end(),
                disarm = Command::tool("connect").args(["--member", &name]).syntax("-- etcdctl alarm disarm")
            )));
        }
        if status.leader != status.member_id || status.leader.0 == 0 || !status.errors.is_empty() {
            return Ok(Some(format!("{name} to become the leader")));
        }
        self.why_not_ready(ordinal).await
    }

    /// Handles a member that cannot authenticate this tool: auth is enabled in the data, but the member does not check
    /// client certificates. A newer pod template may fix that, so an outdated pod is deleted and the wait continues.
    /// Fails if the pod already uses the current template.
    async fn handle_auth_rejection(&mut self, ordinal: usize) -> Result<Option<String>, Halt> {
        let name = self.names.member(ordinal);
        match self.pod(ordinal).await?.filter(|pod| !pod.terminating) {
            Some(pod) if self.check_current_or_delete_pod(ordinal, &pod).await? => {
                Err(Halt::because(format!(
                    "the data on {name} has auth enabled, so members must check client certificates: under \
                 `[tls.client]`, set `mode = \"mutual\"`, and apply again"
                )))
            }
            _ => Ok(Some(format!("{name} to start from the new template"))),
        }
    }

    async fn why_not_ready(&mut self, ordinal: usize) -> Result<Option<String>, Halt> {
        let is_ready = self.pod(ordinal).await?.is_some_and(|pod| pod.ready && !pod.terminating);
        Ok((!is_ready).then(|| format!("{} to be Ready", self.names.member(ordinal))))
    }

    /// Checks that a new member has joined. etcd lists a member without a name until it has started.
    async fn why_not_joined(&mut self, ordinal: usize, peer_url: &str) -> Result<Option<String>, Halt> {
        let name = self.names.member(ordinal);
        Ok(match self.contact_member(ordinal, peer_url).await? {
            Contact::Failed { waiting_for } => Some(waiting_for),
            Contact::Made(member) if member.name.is_empty() => Some(format!("{name} to publish its name")),
            Contact::Made(_) => None,
        })
    }

    async fn why_not_voting(&mut self, ordinal: usize, peer_url: &str) -> Result<Option<String>, Halt> {
        let name = self.names.member(ordinal);
        Ok(match self.contact_member(ordinal, peer_url).await? {
            Contact::Failed { waiting_for } => Some(waiting_for),
            Contact::Made(member) if member.role != Role::Voter => Some(format!("{name} to become a voter")),
            Contact::Made(_) => self.why_not_ready(ordinal).await?,
        })
    }

    /// Asks a member for its status, and looks it up in the member list. Fails if the member belongs to another
    /// cluster, or if etcd no longer lists it.
    async fn contact_member(&mut self, ordinal: usize, peer_url: &str) -> Result<Contact, Halt> {
        let name = self.names.member(ordinal);
        let status = match self.world.status(ordinal).await {
            Ok(status) => status,
            Err(failure) => {
                return Ok(Contact::Failed {
                    waiting_for: unanswered::describe_wait_for_response(&name, &failure),
                });
            }
        };
        if let Some(id) = self.journal.cluster_id
            && id != status.cluster_id
        {
            return Err(Halt::because(format!(
                "{name} belongs to cluster {}, not to {id}",
                status.cluster_id
            )));
        }
        match self.wait_for_member_list().await?.at(peer_url) {
            Some(member) => Ok(Contact::Made(member.clone())),
            None => Err(Halt::because(format!("etcd no longer lists {name}"))),
        }
    }

    /// Checks that the PVC with this UID is gone. A new PVC with the same name is ignored.
    async fn why_pvc_not_gone(&mut self, ordinal: usize, uid: &str) -> Result<Option<String>, Halt> {
        let pvc = self.read_member_pvc(ordinal).await?.filter(|pvc| pvc.uid == uid);
        Ok(pvc.map(|_| format!("{} to be deleted", self.names.describe_storage(ordinal))))
    }

    /// Checks that the PVC with this UID has been replaced by a new one, and that the member has a pod again.
    async fn why_pvc_not_recreated(&mut self, ordinal: usize, pvc_uid: &str) -> Result<Option<String>, Halt> {
        let storage = self.names.describe_storage(ordinal);
        Ok(match self.read_member_pvc(ordinal).await? {
            Some(pvc) if pvc.uid != pvc_uid && !pvc.terminating => {
                let is_missing = self.pod(ordinal).await?.is_none();
                is_missing.then(|| format!("the pod of {} to be recreated", self.names.member(ordinal)))
            }
            Some(_) => match self.pod(ordinal).await? {
                Some(pod) if pod.terminating => Some(describe_pod_deletion_wait(&pod)),
                _ => Some(format!("{storage} to be deleted")),
            },
            None => Some(format!("{storage} to be recreated")),
        })
    }

    /// Checks that a member has finished restarting. It must have a new pod from the current template, unless the
    /// restart turned out to be unnecessary. It must also be healthy, caught up and Ready.
    ///
    /// On success, remembers the new pod's UID, because a later step may restart the member again.
    async fn why_not_restarted(
        &mut self,
        ordinal: usize,
        peer_url: &str,
        pod_uid: &str,
    ) -> Result<Option<String>, Halt> {
        let name = self.names.member(ordinal);
        let old_uid = self.replaced.get(pod_uid).map_or(pod_uid, String::as_str).to_owned();
        let template = self.read_template_status().await?;
        if !template.settled {
            return Ok(Some(self.describe_controller_wait()));
        }
        let template = template.revision;
        let pod = match self.pod(ordinal).await? {
            None => return Ok(Some(format!("{name} to be recreated"))),
            Some(pod) if self.left_alone.contains(&pod.uid) => pod,
            Some(pod) if pod.uid == old_uid || pod.terminating => {
                return Ok(Some(describe_pod_deletion_wait(&pod)));
            }
            Some(pod) => pod,
        };
        if template.is_some() && pod.revision.is_some() && pod.revision != template {
            return Ok(Some(format!("{name} to start from the new template")));
        }
        if let Err(failure) = self.world.status(ordinal).await {
            return Ok(Some(unanswered::describe_wait_for_response(&name, &failure)));
        }
        let membership = match self.try_read_member_list(None).await? {
            Retryable::Succeeded(membership) => membership,
            Retryable::TryAgain(reason) => return Ok(Some(format!("a voter to answer: {reason}"))),
        };
        if let Some(missing) = self.why_not_caught_up(ordinal, peer_url, &membership).await? {
            return Ok(Some(missing));
        }
        if !pod.ready {
            return Ok(Some(format!("{name} to be Ready")));
        }
        self.replaced.insert(pod_uid.to_owned(), pod.uid);
        Ok(None)
    }

    /// Checks that a restarted member is healthy and has caught up with the voter that returned the member list. Fails
    /// if the restarted member reports a different ID than etcd lists, because it has then lost its original data.
    async fn why_not_caught_up(
        &mut self,
        ordinal: usize,
        peer_url: &str,
        membership: &Membership,
    ) -> Result<Option<String>, Halt> {
        let name = self.names.member(ordinal);
        let Some(member) = membership.at(peer_url) else {
            return Err(Halt::because(format!("etcd no longer lists {name}")));
        };
        let Ok(voter_status) = self.status_of_last_voter().await else {
            return Ok(Some("a voter to answer".to_owned()));
        };
        let Ok(status) = self.wait_until_applied(ordinal, voter_status.raft_index).await else {
            return Ok(Some(format!("{name} to answer")));
        };
        if status.member_id != member.id {
            return Err(Halt::because(format!(
                "{name} restarted with member ID {}, but etcd lists it as {}, so it no longer has its original data",
                status.member_id, member.id
            )));
        }
        let applied = status.raft_applied_index;
        let due = voter_status.raft_index;
        if membership.lags(&status, due) {
            return Ok(Some(format!("{name} to catch up: entry {applied} of {due}")));
        }
        let problem = MemberProblem::from_status(&status, membership, member.id, voter_status.leader, due);
        Ok(problem.map(|problem| format!("{name} to be healthy: it {problem}")))
    }

    /// Returns the first voter in `ordinals` that is unresponsive, disagrees about the leader, or is not Ready. If the
    /// member list cannot be read, every ordinal is treated as a voter.
    async fn first_unready_voter(&mut self, ordinals: &[usize]) -> Result<Missing, Halt> {
        let listed = self
            .try_read_member_list(None)
            .await?
            .response()
            .map(|membership| self.voter_ordinals(&membership));
        let mut leader = None;
        // Only wait for voters. A learner is never Ready, and a member that etcd does not list serves no clients.
        for ordinal in
            ordinals.iter().filter(|ordinal| listed.as_ref().is_none_or(|list| list.contains(ordinal)))
        {
            let name = self.names.member(*ordinal);
            let missing = |what: &str| Ok(Some((*ordinal, format!("{name} {what}"))));
            let status = match self.world.status(*ordinal).await {
                Ok(status) => status,
                Err(failure) => {
                    return Ok(Some((*ordinal, unanswered::describe_wait_for_response(&name, &failure))));
                }
            };
            if status.leader.0 == 0 || status.leader != *leader.get_or_insert(status.leader) {
                return missing("to agree on a leader");
            }
            if !self.pod(*ordinal).await?.is_some_and(|pod| pod.ready) {
                return missing("to be Ready");
            }
        }
        Ok(None)
    }
}

/// Returns the "waiting for" phrase for a pod's deletion. If the pod is terminating, the phrase names its node,
/// because the kubelet there must confirm that the pod has stopped.
pub(super) fn describe_pod_deletion_wait(pod: &Pod) -> String {
    match &pod.node {
        Some(node) if pod.terminating => format!("{} to stop on {node}", pod.name),
        _ => format!("{} to be gone", pod.name),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::{
        engine::execute::fake::{Fake, FakeState},
        value::member::{Id, Role},
    };

    fn check(fake: &Fake, wait: &Wait) -> Result<Missing, Halt> {
        fake.run(async |run| run.check_wait_condition(wait).await)
    }

    /// Deletion is not immediate. A PVC remains while it is in use, and a pod remains until its kubelet stops it.
    #[test]
    fn deletion_waits_tell_old_and_new_objects_apart_by_uid() {
        let fake = Fake::of(3);
        let lacks = |wait: &Wait| check(&fake, wait).unwrap().is_some();
        let peer_url = fake.names.peer_url(1);
        let [gone, pvc_gone, emptied, restarted] = [
            Wait::Gone { ordinal: 1 },
            Wait::PvcGone { ordinal: 1, uid: "claim-1".into() },
            Wait::Emptied { ordinal: 1, pvc_uid: "claim-1".into() },
            Wait::Restarted { ordinal: 1, peer_url, pod_uid: "pod-1".into() },
        ];
        assert!([&gone, &pvc_gone, &emptied, &restarted].into_iter().all(lacks));
        fake.state().pvcs.get_mut(&1).unwrap().terminating = true;
        fake.state().pods.get_mut(&1).unwrap().terminating = true;
        assert!([&gone, &pvc_gone, &emptied, &restarted].into_iter().all(lacks));
        for (uid, terminating) in [("new", true), ("new", false)] {
            let mut state = fake.state();
            let pvc = state.pvcs.get_mut(&1).unwrap();
            pvc.uid = uid.into();
            pvc.terminating = terminating;
            let pod = state.pods.get_mut(&1).unwrap();
            pod.uid = uid.into();
            pod.terminating = terminating;
            drop(state);
            assert_eq!([lacks(&gone), lacks(&pvc_gone)], [true, false]);
            assert_eq!([lacks(&emptied), lacks(&restarted)], [terminating; 2]);
        }
        fake.state().pods.remove(&1);
        fake.state().pvcs.remove(&1);
        assert_eq!([&gone, &pvc_gone, &emptied, &restarted].map(lacks), [false, false, true, true]);
    }

    #[test]
    fn bootstrap_waits_until_the_first_pod_is_ready() {
        let fake = Fake::of(1);
        let lacks = || check(&fake, &Wait::Bootstrapped { ordinal: 0 }).unwrap();
        assert_eq!(lacks(), None);
        fake.state().pods.get_mut(&0).unwrap().ready = false;
        assert_eq!(lacks(), Some((0, "orders-0 to be Ready".to_owned())));
    }

    #[test]
    fn corrupt_alarm_in_restored_data_fails_the_run_immediately() {
        let fake = Fake::of(1);
        fake.raise_alarm(2, "CORRUPT");
        let ended = check(&fake, &Wait::Bootstrapped { ordinal: 0 });
        assert!(format!("{ended:?}").contains("alarm disarm"), "{ended:?}");
    }

    #[test]
    fn recording_a_restored_cluster_clears_its_nospace_alarm() {
        let fake = Fake::of(1);
        fake.raise_alarm(2, "NOSPACE");
        fake.run(async |run| run.record_cluster_id().await).unwrap();
        assert_eq!(fake.state().alarms, []);
    }

    #[test]
    fn auth_error_after_a_restore_fails_the_run_unless_the_pod_is_outdated() {
        let fake = Fake::of(1);
        fake.state().requires_auth = true;
        let lacks = || check(&fake, &Wait::Bootstrapped { ordinal: 0 });
        fake.set_observed_template(2, "new");
        fake.state().pods.get_mut(&0).unwrap().revision = Some("new".into());
        assert!(format!("{:?}", lacks()).contains("has auth enabled"));
        fake.state().pods.get_mut(&0).unwrap().revision = Some("old".into());
        assert!(lacks().is_ok());
        assert_eq!(fake.state().log, ["delete orders-0"]);
    }

    type Change = dyn Fn(&mut FakeState);

    #[test]
    fn restart_waits_until_the_member_is_updated_healthy_caught_up_and_ready() {
        let lacks = |change: &Change| {
            let fake = Fake::of(3);
            fake.set_observed_template(2, "new");
            let pod =
                Pod { uid: "new".into(), revision: Some("new".into()), ..fake.state().pods[&1].clone() };
            fake.state().pods.insert(1, pod);
            change(&mut fake.state());
            let peer_url = fake.names.peer_url(1);
            let wait = Wait::Restarted { ordinal: 1, peer_url, pod_uid: "pod-1".into() };
            check(&fake, &wait).unwrap().map(|(_, missing)| missing)
        };
        assert_eq!(lacks(&|_| {}), None);
        let table: [(&Change, &str); 5] = [
            (&|state| state.set["metadata"]["generation"] = json!(3), "the controller to observe"),
            (&|state| state.pods.get_mut(&1).unwrap().revision = None, ""),
            (&|state| state.pods.get_mut(&1).unwrap().revision = Some("old".into()), "the new template"),
            (&|state| state.statuses.get_mut(&1).unwrap().leader = Id(0), "to be healthy"),
            (&|state| state.pods.get_mut(&1).unwrap().ready = false, "to be Ready"),
        ];
        for (change, missing) in table {
            let found = lacks(change).unwrap_or_default();
            assert!(found.contains(missing) && found.is_empty() == missing.is_empty(), "{missing}: {found}");
        }
        let behind = lacks(&|state| {
            state.statuses.values_mut().for_each(|status| status.raft_index = 1000);
            state.statuses.get_mut(&1).unwrap().raft_applied_index = 1;
        });
        assert_eq!(behind.as_deref(), Some("orders-1 to catch up: entry 1 of 1000"));
    }

    #[test]
    fn waiting_for_voters_ignores_learners_and_unlisted_members() {
        let fake = Fake::of(4);
        {
            let mut state = fake.state();
            let members = &mut state.membership.as_mut().unwrap().members;
            members.truncate(3);
            members[2].role = Role::Learner;
            for ordinal in [2, 3] {
                state.pods.get_mut(&ordinal).unwrap().ready = false;
            }
        }
        let lacks = |ordinals: &[usize]| {
            let wait = Wait::Back { ordinals: ordinals.to_vec() };
            check(&fake, &wait).unwrap()
        };
        assert_eq!(lacks(&[0, 1, 2, 3]), None);
        fake.state().pods.get_mut(&1).unwrap().ready = false;
        assert_eq!(lacks(&[0, 1, 2]), Some((1, "orders-1 to be Ready".to_owned())));
        fake.state().membership = None;
        fake.state().pods.get_mut(&1).unwrap().ready = true;
        assert_eq!(lacks(&[0, 1, 2]), Some((2, "orders-2 to be Ready".to_owned())));
    }
}
