//! Waits until a step is done, and defines how long to wait for what.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};

use super::{Halt, Run, World};
use crate::plan::Wait;

/// How long etcd may report a healthy cluster as unhealthy: it requires five seconds of
/// connection to every peer after each start. (`server/etcdserver/server.go`,
/// `isConnectedFullySince`)
const HEALTH_INTERVAL: Duration = Duration::from_secs(60);
/// How long to wait before checking again what changes slowly.
pub(super) const SECOND: Duration = Duration::from_secs(1);

impl<W: World> Run<'_, W> {
    /// Returns once it holds. Fails when the step's time is over.
    pub(super) async fn wait(&mut self, wait: &Wait) -> Result<(), Halt> {
        let began = self.world.now();
        loop {
            if let Wait::Founded { .. } = wait {
                self.see_founding_claim().await?;
            }
            let Some((ordinal, missing)) = self.lacks(wait).await? else { return Ok(()) };
            if let Wait::Founded { .. } | Wait::Joined { .. } = wait {
                self.take_up_template(ordinal).await?;
            }
            let pod = self.pod_in_words(ordinal).await;
            self.say(format!("{missing}{pod}"));
            if self.is_over(began) {
                let name = self.names.member(ordinal);
                let seconds = self.options.step_timeout.as_secs();
                return Err(self
                    .gave_up(
                        ordinal,
                        format!(
                            "timed out on {name}: waited {seconds} s for \
                                                          {missing}"
                        ),
                    )
                    .await);
            }
            self.pause(Duration::from_millis(500)).await?;
        }
    }

    /// Whether the step's time is over.
    pub(super) fn is_over(&self, began: Timestamp) -> bool {
        self.passed(began, self.options.step_timeout)
    }

    /// How long to repeat a request that etcd refuses for now.
    pub(super) fn patience(&self) -> Duration {
        HEALTH_INTERVAL.min(self.options.step_timeout)
    }

    /// Whether this much time has passed.
    pub(super) fn passed(&self, began: Timestamp, time: Duration) -> bool {
        self.world.now().duration_since(began)
            >= SignedDuration::try_from(time).unwrap_or(SignedDuration::MAX)
    }
}
