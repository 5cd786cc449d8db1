//! Executes a guard's task under the lock as an ordinary run, and records the outcome.

use std::time::Duration;

use crate::{
    desired::{Names, Window},
    engine::execute::{
        Failure, Options, StopSignal, World, execute, finished, perform_single_action, update_journal,
    },
    plan::{
        Action, Plan, action_hashes,
        guard::{Notice, Reason, Task, scaled_during},
        resumes,
    },
    report::{Event, Outcome},
    value::{
        command::Command,
        message::{Message, message},
    },
    world::observed::{
        Journal, Lookup, Pod, PodProblem,
        guard::{Breaker, Proofs},
    },
};

/// The timeout for each wait within a step. Runs that a user starts have the same default.
pub(super) const STEP_TIMEOUT: Duration = Duration::from_secs(10 * 60);

/// The outcome of a guard's task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ended {
    /// The task finished successfully.
    Completed,
    /// The task gave way to a user or another guard, or the guard's pod is shutting down.
    Yielded,
    /// Another fault interrupted the task, or someone scaled the StatefulSet. This does not count as a
    /// failure.
    Disturbed(Message),
    /// The task failed with this error.
    Failed(Message),
}

impl Ended {
    /// Returns the outcome as a metric label.
    pub fn label(&self) -> &'static str {
        match self {
            Ended::Completed => "completed",
            Ended::Yielded => "yielded",
            Ended::Disturbed(_) => "disturbed",
            Ended::Failed(_) => "failed",
        }
    }

    /// Adds a warning that the bootstrap list could not be sealed, so members without data might still start.
    /// `Failed` stays `Failed`, and every other outcome becomes `Disturbed`.
    fn with_unsealed_warning(self) -> Self {
        const UNSEALED_WARNING: &str = "the bootstrap list could not be sealed, so members without data \
             may be able to start until the next run";
        match self {
            Ended::Failed(why) => Ended::Failed(message!("{why}; {UNSEALED_WARNING}", why, UNSEALED_WARNING)),
            Ended::Disturbed(why) => {
                Ended::Disturbed(message!("{why}; {UNSEALED_WARNING}", why, UNSEALED_WARNING))
            }
            Ended::Completed | Ended::Yielded => Ended::Disturbed(UNSEALED_WARNING.into()),
        }
    }

    /// Returns a notice of this outcome for each repair.
    pub(super) fn notices(&self, proofs: &Proofs) -> Vec<Notice> {
        let (reason, outcome) = match self {
            Ended::Completed => (Reason::RepairCompleted, message!("is done")),
            Ended::Yielded => (Reason::RepairBlocked, message!("was asked to stop")),
            Ended::Disturbed(why) => (Reason::RepairBlocked, message!("was disturbed: {why}", why)),
            Ended::Failed(why) => (Reason::RepairFailed, message!("has failed: {why}", why)),
        };
        let next = Command::tool(if *self == Ended::Completed { "history" } else { "plan" });
        let notice = |(repair, proof): (_, &String)| {
            Notice::about(
                reason,
                repair,
                message!("{proof}. The run {outcome}. See {next}", proof, outcome, next),
            )
        };
        proofs.iter().map(|(repair, proof)| notice((*repair, proof))).collect()
    }
}

/// Executes a task under the identity `who`, which must hold the lock.
pub async fn carry_out<W: World>(
    task: &Task,
    names: &Names,
    world: &W,
    who: &str,
    stop: &StopSignal,
    events: &mut dyn FnMut(Event),
) -> Ended {
    let done = match task {
        Task::Repair(proofs, plan) => execute_repair(proofs, plan, names, world, who, stop, events).await,
        Task::OpenBreaker(repair, reason) => {
            let breaker = Breaker { at: world.now(), reason: reason.clone() };
            let open = |journal: &mut Journal| drop(journal.guard.breakers.insert(*repair, breaker));
            update_journal(world, open).await.map(|()| Ended::Completed)
        }
    };
    done.unwrap_or_else(|failure| Ended::Failed(failure.message()))
}

async fn execute_repair<W: World>(
    proofs: &Proofs,
    plan: &Plan,
    names: &Names,
    world: &W,
    who: &str,
    stop: &StopSignal,
    events: &mut dyn FnMut(Event),
) -> Result<Ended, Failure> {
    let journal = world.journal().await?;
    let options = repair_options(&journal, plan, who);
    let before = member_pods(&journal, names, world).await;
    let set = world.object(&names.stateful_set()).await;
    let has_nothing_to_resume =
        plan.steps.is_empty() && journal.unfinished().is_some() && plan.guard == journal.guard;
    let outcome = if has_nothing_to_resume {
        // The unfinished run has no work left: its remaining changes are already in place or no longer needed.
        finished(world, plan).await?;
        Outcome::Completed
    } else {
        execute(plan, names, world, &options, stop, events).await.outcome
    };
    let ended = match outcome {
        Outcome::Completed => Ended::Completed,
        Outcome::LockLost(_) => return Ok(Ended::Yielded),
        Outcome::Interrupted | Outcome::BrokenOff { .. } => Ended::Yielded,
        Outcome::Stopped { reason, .. } => {
            let now = world.object(&names.stateful_set()).await;
            match set.found().zip(now.found()).and_then(|(set, now)| scaled_during(plan, set, now)) {
                Some(scaled) => Ended::Disturbed(scaled.into()),
                None if was_pod_deleted_externally(plan, names, &before, world).await => {
                    Ended::Disturbed(reason)
                }
                None => Ended::Failed(reason),
            }
        }
    };
    let is_sealed = ended == Ended::Completed || seal_bootstrap_list(plan, names, world, &options).await;
    let ended = if is_sealed { ended } else { ended.with_unsealed_warning() };
    // The guard recreates a member's pod before each attempt to replace the member. A successful recreation must not
    // reset the failure count, because the replacement can still fail.
    let mut actions = plan.steps.iter().flat_map(|step| &step.actions);
    let only_recreates = actions.any(|action| matches!(action, Action::Restart { .. }));
    let count_failures = |journal: &mut Journal| match &ended {
        Ended::Completed if only_recreates => {}
        Ended::Completed => journal.guard.failures.retain(|repair, _| !proofs.contains_key(repair)),
        Ended::Failed(reason) => proofs
            .keys()
            .for_each(|repair| journal.guard.record_failure(*repair, &reason.text(), world.now())),
        Ended::Yielded | Ended::Disturbed(_) => {}
    };
    update_journal(world, count_failures).await?;
    Ok(ended)
}

/// Builds the options for a repair, using the previous run's stack file. If the repair resumes the previous run, it
/// reuses that run's digest, so that the run's snapshot is kept.
fn repair_options(journal: &Journal, plan: &Plan, who: &str) -> Options {
    let resumed = journal.unfinished().filter(|run| resumes(&run.actions, &action_hashes(&plan.steps)));
    let digest = resumed.map(|run| &run.digest).or(plan.digest.as_ref().map(|digest| &digest.0));
    Options {
        approved: digest.cloned().unwrap_or_default(),
        steps_before: 0,
        made_namespace: false,
        who: who.to_owned(),
        tool_version: env!("CARGO_PKG_VERSION").to_owned(),
        stack: journal.run.as_ref().map_or_default(|run| run.stack.clone()),
        commit: None,
        pipeline: Default::default(),
        step_timeout: STEP_TIMEOUT,
    }
}

/// Seals the bootstrap list after an incomplete repair, so that members without data cannot start. The plan's last
/// write to the list always seals it, so we perform that write. Returns false if sealing failed.
async fn seal_bootstrap_list<W: World>(plan: &Plan, names: &Names, world: &W, options: &Options) -> bool {
    let is_list =
        |action: &&Action| matches!(action, Action::Apply { object, .. } if object.key == names.bootstrap());
    let Some(sealing) = plan.steps.iter().flat_map(|step| &step.actions).rfind(is_list) else { return true };
    let list = world.object(&names.bootstrap()).await;
    list.found().is_some_and(|list| Window::read(names, list) == Some(Window::Sealed))
        || perform_single_action(sealing, names, world, options).await
}

/// Reads the pods of the members in the journal, with their ordinals.
async fn member_pods<W: World>(journal: &Journal, names: &Names, world: &W) -> Vec<(usize, Lookup<Pod>)> {
    let ordinals = journal.members.keys().filter_map(|name| names.ordinal_named(name));
    futures::future::join_all(ordinals.map(async |ordinal| (ordinal, world.pod(ordinal).await))).await
}

/// Returns true if a member's pod was deleted by something other than this run, for example by a node drain.
async fn was_pod_deleted_externally<W: World>(
    plan: &Plan,
    names: &Names,
    before: &[(usize, Lookup<Pod>)],
    world: &W,
) -> bool {
    for (ordinal, before) in before {
        let before = before.found().filter(|pod| !pod.terminating);
        let now = world.pod(*ordinal).await;
        let is_gone = |before: &Pod| {
            now.is_absent() || now.found().is_some_and(|now| now.uid != before.uid || now.terminating)
        };
        let has_lost_data =
            now.found().and_then(|pod| pod.problem.as_ref()).is_some_and(PodProblem::shows_data_loss);
        // The run itself deletes the pod of a member that it replaces.
        let is_replaced = plan.resolved_intent.replace.contains_key(&names.member(*ordinal));
        if before.is_some_and(is_gone) && (!is_replaced || names.data_in_pods && has_lost_data) {
            return true;
        }
    }
    false
}
