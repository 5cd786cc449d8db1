//! Restricts the Helm chart's Jobs to the plan whose digest is in `tool.expect`.
//!
//! Each upgrade starts two Jobs with the same digest, and a later sync runs both again. Only the first Job's plan
//! matches the digest. The other Jobs wait for the first, and succeed if nothing is left to do.

use std::time::{Duration, Instant};

use jiff::Timestamp;

use crate::{
    cli::{
        arguments::{Apply, Global},
        commands::apply::{apply_stack_file, required_digest},
        exit::Exit,
        terminal::output::Output,
    },
    clients::kubernetes::Error,
    engine::{handle::Handle, observe::Planned, stack_file::StackFile},
    plan::{Caller, Intent, is_promised_rollback},
    value::message::message,
};

/// Runs `apply`. Unlike on the command line, `--expect` also accepts any empty plan, and the rollback that an
/// interrupted run has promised.
pub async fn apply(
    loaded: &StackFile,
    arguments: &mut Apply,
    cluster: &Handle,
    global: &Global,
    output: &Output,
) -> Result<Exit, Exit> {
    let Some(approved) = arguments.how.expect.clone() else {
        // Refuse before `apply` asks the guard to interrupt a repair. `apply` checks again with each plan.
        let journal = cluster
            .reader()
            .journal(&loaded.names())
            .await
            .map_err(|error| output.report_cluster_error(&error))?;
        required_digest::require(loaded, arguments, journal.found().map(|(journal, _)| journal), output)?;
        return apply_stack_file(loaded.clone(), None, arguments, global, output).await;
    };
    let deadline = Instant::now() + arguments.how.lock_timeout;
    let mut refused = None;
    loop {
        let idle = wait_until_idle(cluster, loaded, deadline)
            .await
            .map_err(|error| output.report_cluster_error(&error))?;
        let Some(idle) = idle else {
            output.error(
                "another run still holds the lock",
                Some(message!("nothing was changed; retry the Helm upgrade when the other run has finished")),
            );
            return Err(Exit::Locked);
        };
        // Another run can cause a mismatch. Give up only if nothing has changed since the last mismatch, or if the
        // deadline has passed.
        if refused.as_ref() == Some(&idle) || Instant::now() >= deadline && refused.is_some() {
            return Err(Exit::Mismatch);
        }
        arguments.how.expect = Some(idle.exempt_plan.clone().unwrap_or_else(|| approved.clone()));
        let result = apply_stack_file(loaded.clone(), None, arguments, global, output).await;
        arguments.how.expect = Some(approved.clone());
        if result != Err(Exit::Mismatch) {
            return result;
        }
        refused = Some(idle);
    }
}

/// The state of the stack, read while no other run holds the lock.
#[derive(PartialEq)]
struct Idle {
    /// The plan's digest, if the plan needs no approval.
    exempt_plan: Option<String>,
    /// The start and end of the latest run, which show whether another Job has run in the meantime.
    last_run: Option<(Timestamp, Option<Timestamp>)>,
}

/// Waits until no other run holds the lock. Returns `None` if the lock is still held at `deadline`.
async fn wait_until_idle(
    cluster: &Handle,
    loaded: &StackFile,
    deadline: Instant,
) -> Result<Option<Idle>, Error> {
    let mut was_locked = false;
    loop {
        let Planned { plan, desired, observed } =
            cluster.preview(loaded, &Intent::default(), &Caller::default()).await?;
        let is_locked = observed.live.lock_holder(cluster.now()).is_some();
        if is_locked && Instant::now() >= deadline {
            return Ok(None);
        }
        // Plan once more after the lock becomes free. The first plan could have read the objects just before the other
        // run finished.
        if !is_locked && !was_locked {
            let run = observed.live.journal.found().and_then(|journal| journal.run.as_ref());
            let is_exempt = plan.is_empty() || is_promised_rollback(&plan, &desired, &observed.live);
            return Ok(Some(Idle {
                exempt_plan: if is_exempt && !plan.once.is_waiting {
                    plan.digest.clone().map(|digest| digest.0)
                } else {
                    None
                },
                last_run: run.map(|run| (run.started_at, run.finished_at)),
            }));
        }
        was_locked = is_locked;
        tokio::time::sleep(Duration::from_secs(2)).await;
    }
}
