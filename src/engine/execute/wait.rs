//! Waits until a step is done.

use super::{
    Halt, Run, World,
    until::{Deadline, HALF_A_SECOND, PollOutcome, Probe},
};
use crate::plan::Wait;

impl<W: World> Run<'_, W> {
    /// Polls until the condition in `wait` holds, reporting progress. After the step timeout, fails with a diagnosis
    /// of the member that it was waiting for.
    ///
    /// Some waits do extra work on each poll: they record the bootstrap PVC, switch to data that is already on it,
    /// delete an outdated pod that would never start, fail if a member has lost its data or cannot start, or write a
    /// Raft entry to unblock a starting member.
    pub(super) async fn wait(&mut self, wait: &Wait) -> Result<(), Halt> {
        let mut last_nudge_check = self.world.now();
        let holds = self.poll_until_done(Deadline::Step, HALF_A_SECOND, async |run| {
            if let Wait::Bootstrapped { .. } = wait {
                run.record_bootstrap_pvc().await?;
            }
            let Some((ordinal, missing)) = run.check_wait_condition(wait).await? else {
                return Ok(Probe::Done(()));
            };
            if let Wait::Bootstrapped { .. } = wait {
                run.switch_to_shared_data_if_found().await?;
            }
            if let Wait::Bootstrapped { .. } | Wait::Joined { .. } = wait {
                run.delete_outdated_pod(ordinal).await?;
            }
            if let Wait::Joined { .. } | Wait::Voting { .. } = wait {
                run.fail_if_joiner_lost_data(ordinal).await?;
            }
            if let Wait::Joined { .. } | Wait::Voting { .. } | Wait::Restarted { .. } | Wait::Back { .. } =
                wait
            {
                run.unblock_starting_member(ordinal, &mut last_nudge_check).await?;
            }
            run.fail_if_unable_to_start().await?;
            let pod = run.summarize_pod(ordinal).await;
            run.report_waiting_for(format!("{missing} ({pod})"));
            Ok(Probe::NotYet((ordinal, missing)))
        });
        let PollOutcome::TimedOut((ordinal, missing)) = holds.await? else { return Ok(()) };
        let name = self.names.member(ordinal);
        let seconds = self.options.step_timeout.as_secs();
        let reason = format!("timed out on {name}: waited {seconds} s for {missing}");
        Err(match wait {
            Wait::Expanded { .. } | Wait::Grown { .. } => self.diagnose_growth_timeout(ordinal, reason).await,
            _ => self.diagnose_timeout(ordinal, reason).await,
        })
    }
}
