//! Grows a member's volume, and stops the run as soon as the storage driver reports that waiting will not help.

use super::{Failure, Halt, Run, World, until::SOON};
use crate::{
    value::{
        message::{Message, message},
        quantity::Quantity,
    },
    world::observed::{Event, Pvc},
};

impl<W: World> Run<'_, W> {
    /// Makes the PVC with this UID request `size`. A larger request is only lowered if it equals `lowers_from`. Fails if
    /// the PVC is gone, is being deleted, or was recreated.
    pub(super) async fn request_pvc_size(
        &mut self,
        ordinal: usize,
        uid: &str,
        size: Quantity,
        lowers_from: Option<Quantity>,
    ) -> Result<(), Halt> {
        let key = self.names.pvc(ordinal);
        self.retry_transient_failures(SOON, async |run| {
            let pvc = run.read_member_pvc(ordinal).await?;
            let Some(pvc) = pvc.filter(|pvc| pvc.uid == uid && !pvc.terminating) else {
                return Err(Halt::because(format!(
                    "PVC `{}` was recreated after the plan was made",
                    key.name
                )));
            };
            let is_lowering = lowers_from.is_some() && pvc.requested == lowers_from;
            if pvc.requested >= Some(size) && !is_lowering {
                return Ok(Ok(()));
            }
            match run.world.grow(&key, uid, &pvc.version, size).await {
                Err(Failure::Refused(reason)) if is_lowering => Err(Halt::Stopped {
                    reason,
                    details: vec![message!(
                        "if this Kubernetes does not let a request be lowered, give {name} a new PVC with \
                         `--replace`, or set `storage.size` back to its previous value",
                        name = run.names.member(ordinal)
                    )],
                }),
                result => Ok(result),
            }
        })
        .await
    }

    /// Returns `None` once the volume has grown to `size`, even if its file system has not. Until then, returns a
    /// phrase to print after "waiting for".
    pub(super) async fn why_volume_too_small(
        &mut self,
        ordinal: usize,
        size: Quantity,
    ) -> Result<Option<String>, Halt> {
        let pvc = self.read_growing_pvc(ordinal).await?;
        if pvc.waits_for_restart() { Ok(None) } else { self.why_capacity_is_less(ordinal, &pvc, size).await }
    }

    /// Like `why_volume_too_small`, but also waits for the file system.
    pub(super) async fn why_file_system_too_small(
        &mut self,
        ordinal: usize,
        size: Quantity,
    ) -> Result<Option<String>, Halt> {
        let pvc = self.read_growing_pvc(ordinal).await?;
        self.why_capacity_is_less(ordinal, &pvc, size).await
    }

    async fn read_growing_pvc(&mut self, ordinal: usize) -> Result<Pvc, Halt> {
        let pvc = self.read_member_pvc(ordinal).await?;
        pvc.ok_or_else(|| Halt::because(format!("PVC `{}` is gone", self.names.pvc(ordinal).name)))
    }

    /// Fails if the expansion cannot finish by itself.
    async fn why_capacity_is_less(
        &self,
        ordinal: usize,
        pvc: &Pvc,
        size: Quantity,
    ) -> Result<Option<String>, Halt> {
        if pvc.capacity >= Some(size) {
            return Ok(None);
        }
        if let Some(fix) = pvc.suggest_expansion_fix() {
            return Err(Halt::Stopped {
                reason: message!(
                    "the volume of {name} has not grown to {size}",
                    name = self.names.member(ordinal),
                    size
                ),
                details: pvc
                    .describe_pending_expansion()
                    .into_iter()
                    .map(Message::from)
                    .chain([message!("to grow it, {fix}", fix)])
                    .collect(),
            });
        }
        let name = &pvc.name;
        let has = pvc.capacity.map_or("unknown".to_owned(), |capacity| capacity.to_string());
        Ok(Some(if pvc.waits_for_restart() {
            format!(
                "the file system of PVC {name} to grow from {has} to {size}: some storage drivers do not \
                 resize it until the pod restarts, so the next plan includes a restart"
            )
        } else {
            format!("the volume of PVC {name} to grow from {has} to {size}")
        }))
    }

    /// Builds the error for a volume that has not grown in time, from its PVC and that PVC's Events.
    pub(super) async fn diagnose_growth_timeout(&self, ordinal: usize, reason: String) -> Halt {
        let pvc = self.world.pvc(ordinal).await;
        let mut details = Vec::from_iter(pvc.found().and_then(Pvc::describe_pending_expansion));
        let events = self.world.events(ordinal).await.unwrap_or_default();
        details.extend(events.iter().filter(|event| event.pvc.is_some()).map(Event::to_string));
        Halt::with_details(reason, details)
    }
}
