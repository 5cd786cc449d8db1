//! Deletes a StatefulSet so that it can be recreated.
//!
//! The StatefulSet is deleted without its pods, which keep running until the new StatefulSet adopts them. The live
//! replica count must still match the plan. For example, if the plan was made for 3 replicas and someone has since
//! scaled to 5, the new StatefulSet would stop two pods, so the run fails instead.

use super::{Halt, Run, World, until::SOON};
use crate::{
    desired::{ORDINALS, Window},
    value::{
        field::takeover::{self, Predecessor},
        object::ObjectKey,
        quantity::count,
    },
    world::observed::Pod,
};

impl<W: World> Run<'_, W> {
    /// Deletes the StatefulSet with this UID but keeps its pods, and waits until it is gone. Fails if it was
    /// recreated or scaled since the plan was made.
    pub(super) async fn delete_keeping_pods(
        &mut self,
        key: &ObjectKey,
        uid: &str,
        replicas: usize,
    ) -> Result<(), Halt> {
        self.protect_pods_from_pruning(replicas).await?;
        self.retry_transient_failures(SOON, async |run| {
            let Some(live) = run.read_live_object(key).await? else { return Ok(Ok(())) };
            let has = live.replicas();
            if has != Some(replicas) {
                return Err(Halt::because(format!(
                    "`{key}` now has {}, but the step was planned for {replicas}",
                    has.map_or("an unknown size".to_owned(), |has| count(has, "replica"))
                )));
            }
            if live.uid() != Some(uid) {
                return Err(Halt::because(format!("`{key}` was recreated after the plan was made")));
            }
            let version = live.resource_version().unwrap_or_default().to_owned();
            Ok(run.world.orphan(key, uid, &version).await)
        })
        .await?;
        self.wait_until_deleted(key, uid).await?;
        self.journal.inventory.forget(key);
        Ok(())
    }

    /// Fails if the object has foreign fields that the plan did not show. Recreating the object would silently drop
    /// them.
    pub(super) async fn require_same_managers(
        &mut self,
        key: &ObjectKey,
        planned_managers: &[Predecessor],
    ) -> Result<(), Halt> {
        let managers = self.read_live_object(key).await?.map_or_default(|live| takeover::others(&live.body));
        match managers.iter().find(|current| !planned_managers.iter().any(|planned| planned.covers(current)))
        {
            None => Ok(()),
            Some(unplanned) => Err(Halt::because(format!(
                "`{key}` was not recreated, because {} set fields in it after the plan was made: plan again",
                unplanned.manager
            ))),
        }
    }

    /// Fails unless the bootstrap list is sealed, so that no member can start without data.
    pub(super) async fn require_bootstrap_list_sealed(&mut self) -> Result<(), Halt> {
        let key = self.names.bootstrap();
        let live = self.read_live_object(&key).await?;
        match live.and_then(|live| Window::read(self.names, &live)) {
            Some(Window::Sealed) => Ok(()),
            _ => Err(Halt::because(format!(
                "`{key}` is no longer sealed (set to keep members without data from starting), so a new \
                 member may be joining"
            ))),
        }
    }

    /// Fails unless etcd lists exactly the ordinals `0..members` of this stack. Members that do not belong to the
    /// stack are ignored.
    pub(super) async fn require_planned_membership(&mut self, members: usize) -> Result<(), Halt> {
        let membership = self.wait_for_member_list().await?;
        let is_wrong =
            |ordinal: &usize| membership.at(&self.names.peer_url(*ordinal)).is_some() != (*ordinal < members);
        match (0..ORDINALS).find(is_wrong) {
            None => Ok(()),
            Some(ordinal) => {
                let name = self.names.member(ordinal);
                let how = if ordinal < members { "missing from" } else { "unexpectedly in" };
                Err(Halt::because(format!(
                    "the step was planned for {}, but {name} is {how} etcd's member list",
                    count(members, "member")
                )))
            }
        }
    }

    /// Fails if creating the StatefulSet with only `replicas` replicas would stop the pod of a current etcd member.
    pub(super) async fn require_no_member_beyond_replicas(&mut self, replicas: usize) -> Result<(), Halt> {
        let mut above = Vec::new();
        for ordinal in replicas..ORDINALS {
            if self.pod(ordinal).await?.is_some_and(|pod| !pod.terminating) {
                above.push(ordinal);
            }
        }
        if above.is_empty() {
            return Ok(());
        }
        let membership = self.wait_for_member_list().await?;
        match above.iter().find(|ordinal| membership.at(&self.names.peer_url(**ordinal)).is_some()) {
            None => Ok(()),
            Some(ordinal) => Err(Halt::because(format!(
                "creating `{}` with {} would stop {}, which etcd still lists as a member",
                self.names.stateful_set(),
                count(replicas, "replica"),
                self.names.member(*ordinal)
            ))),
        }
    }

    /// Returns `None` once the new StatefulSet has adopted all its pods. Until then, returns an ordinal and a
    /// description of what we are waiting for.
    pub(super) async fn why_pods_not_adopted(
        &mut self,
        replicas: usize,
    ) -> Result<super::awaited::Missing, Halt> {
        let key = self.names.stateful_set();
        let Some(live) = self.read_live_object(&key).await? else {
            return Err(Halt::because(format!("`{key}` was deleted after it was recreated")));
        };
        if !self.read_template_status().await?.settled {
            return Ok(Some((0, self.describe_controller_wait())));
        }
        for ordinal in 0..replicas {
            let name = self.names.member(ordinal);
            let is_adopted = |pod: &Pod| pod.owner.as_deref() == live.uid() && !pod.terminating;
            match self.pod(ordinal).await? {
                Some(pod) if is_adopted(&pod) => {}
                Some(pod) if pod.terminating => {
                    return Ok(Some((ordinal, super::awaited::describe_pod_deletion_wait(&pod))));
                }
                Some(_) => return Ok(Some((ordinal, format!("`{key}` to adopt {name}")))),
                None => return Ok(Some((ordinal, format!("{name} to be created")))),
            }
        }
        Ok(None)
    }
}
