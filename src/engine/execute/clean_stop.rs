//! Confirms that the members have stopped cleanly, before a rebuild copies their databases.
//!
//! etcd acknowledges a write once it is in the write-ahead log, and commits it to the database up to 100 ms later. The
//! database of a member that was killed can therefore lack acknowledged writes, until the member starts again.

use super::{
    Halt, Run, World,
    until::{Probe, Retryable, SOON, halt_unless_retryable},
};
use crate::{desired::ORDINALS, value::message::message, world::observed::Pod};

/// The members' pods just before they are stopped.
pub(super) struct BeforeStop {
    /// The resource version of the list of pods.
    version: String,
    members: Vec<MemberPod>,
}

struct MemberPod {
    pod: Pod,
    /// Whether the member was Ready or responded.
    was_up: bool,
}

impl<W: World> Run<'_, W> {
    /// Notes the state of the members' pods. Fails if this run would not be able to see how they exit.
    pub(super) async fn prepare_clean_stop(&mut self) -> Result<BeforeStop, Halt> {
        let version =
            self.retry_transient_failures(SOON, async |run| Ok(run.world.pod_list_version().await)).await?;
        self.retry_transient_failures(SOON, async |run| {
            let watched = run.world.pods_deleted_since(&version).await;
            Ok(watched.map(drop))
        })
        .await
        .map_err(|halt| match halt {
            Halt::Stopped { reason, .. } => Halt::with_details(
                message!("this run cannot see how the members exit: {reason}", reason),
                ["no member was stopped; the `watch` permission on pods is in `deploy/apply.yaml`"],
            ),
            other => other,
        })?;
        let mut members = Vec::new();
        for ordinal in 0..ORDINALS {
            let Some(pod) = self.pod(ordinal).await? else { continue };
            let was_up = pod.ready || self.world.status(ordinal).await.is_ok();
            members.push(MemberPod { pod, was_up });
        }
        // A linearizable read makes a running member apply the writes that a member which is now down has acknowledged.
        self.wait_for_member_list().await?;
        Ok(BeforeStop { version, members })
    }

    /// Waits until the pods are gone, and fails unless every member that may have acknowledged a write since `before`
    /// has shut down cleanly.
    pub(super) async fn require_clean_stop(&mut self, before: &BeforeStop) -> Result<(), Halt> {
        self.poll_and_report_every(SOON, async |run| {
            let deleted = match halt_unless_retryable(run.world.pods_deleted_since(&before.version).await)? {
                Retryable::Succeeded(deleted) => deleted,
                Retryable::TryAgain(reason) => {
                    return Ok(Probe::NotYet(format!("the API server to answer: {reason}")));
                }
            };
            for MemberPod { pod, was_up } in &before.members {
                let Some(last) = deleted.iter().find(|deleted| deleted.uid == pod.uid) else {
                    return Ok(Probe::NotYet(format!("{} to stop", pod.name)));
                };
                if last.restarts != pod.restarts || *was_up && !last.has_shut_down() {
                    return Err(Halt::because(format!(
                        "{} did not shut down cleanly, so its database may lack the last writes until it starts again",
                        pod.name
                    )));
                }
            }
            Ok(Probe::Done(()))
        })
        .await
    }
}
