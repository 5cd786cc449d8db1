//! Executes a plan, one step at a time.
//!
//! For each step, [`execute`] checks the preconditions, performs the actions, waits for their results and updates the
//! journal. Decisions that depend on the state during the run are delegated to `world::rules`.
//!
//! Every action is idempotent. If a response is lost, the action reads the live state again to see whether the request
//! took effect. A run can therefore be interrupted at any point, and the next plan resumes from there.
//!
//! ```text
//! precondition       checks before a step; `health` checks the voters
//! may_stop           checks that stopped members can start again, and that the cluster works without them
//! act                dispatches the actions, most of which have their own file
//! wait, awaited      conditions to wait for after a step; `diagnose` explains why a member is not ready
//! deliver, progress  snapshot transfers and their progress
//! template_change    watches the restarted members, and notices one that cannot start
//! roll_back          undoes a run after that
//! until              polling and retries
//! held               checks the lock before every write
//! api_outage         waits out an outage of the API server
//! early_end          reports on a run that stops or loses its lock
//! record_*           updates the journal, and the record on the first member's PVC
//! store_record       stores the stack's record beside the backups
//! world, live, fake  the trait for a run's reads and writes, its real implementation, and a fake for tests
//! ```

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::atomic::{AtomicU8, Ordering},
    time::Duration,
};

use crate::{
    desired::Names,
    plan::{
        Action, Plan, Precondition, Step, backup_choice::steps_until_restored_data_is_served,
        stops::stops_of_first_step, vanished::first_step_after_data_is_destroyed,
    },
    report::{Event, Outcome, Report, describe},
    value::message::Message,
    world::{
        observed::{
            Journal,
            audit::{Commit, Pipeline},
        },
        rules::stopping,
    },
};

mod act;
mod add_member;
mod adopt;
mod adopt_cluster;
mod api_outage;
mod ask_members;
mod awaited;
mod cas;
mod change_auth;
mod clean_stop;
mod delete_data;
mod delete_object;
mod deliver;
mod diagnose;
mod downgrade;
mod early_end;
mod end_of_stack;
mod failure;
#[cfg(test)]
mod fake;
mod grow;
mod health;
mod held;
mod key_restore;
mod leadership;
mod live;
mod maintain;
mod marked_removed;
mod may_stop;
mod move_in;
mod nudge;
mod outage;
mod precondition;
mod progress;
mod protect;
mod read_volumes;
mod record_bootstrap;
mod record_certificates;
mod record_missing_keys;
mod record_objects;
mod record_run;
mod record_served;
mod recoverability;
mod recreate;
mod remove_field;
mod remove_member;
mod replicas;
mod restart;
mod restore;
mod roll_back;
mod same_data;
mod save_snapshot;
mod set_peer_urls;
mod several_restarts;
mod shared_data;
mod store_record;
mod template_change;
mod unanswered;
mod until;
mod wait;
mod world;

pub use failure::Failure;
use held::Held;
pub use live::Person;
pub(crate) use live::SnapshotState;
pub use live::{LOCK_SECONDS, LiveWorld, UNRENEWED_SECONDS};
pub use read_volumes::OnVolume;
pub use record_run::{finished, update_journal};
pub(crate) use roll_back::{RollbackEnd, execute_rollback};
use template_change::UnableToStart;
pub(crate) use template_change::{Execution, TemplateChange, execute_template_change};
pub use world::World;

/// The settings of a run: its timeout, and the details to record in the journal.
#[derive(Clone, Debug)]
pub struct Options {
    /// The digest of the plan that was approved.
    pub approved: String,
    /// The number of steps that are already done, after which this plan's steps are numbered.
    pub steps_before: usize,
    /// Whether the stack's namespace was created for this plan. The lock lives in that namespace, so a new namespace
    /// is created first, and the rest is then planned again.
    pub made_namespace: bool,
    /// The user, host and process that run the plan.
    pub who: String,
    /// The tool's version.
    pub tool_version: String,
    /// The text of the stack file.
    pub stack: String,
    /// The Git commit of the stack file, if one is known.
    pub commit: Option<Commit>,
    /// The CI job and the approver.
    pub pipeline: Pipeline,
    /// The timeout for each wait within a step.
    pub step_timeout: Duration,
}

/// Lets a signal handler ask a run to stop.
#[derive(Debug, Default)]
pub struct StopSignal(AtomicU8);

impl StopSignal {
    /// Asks the run to stop: after the current step on the first call, immediately on the second. Returns how many
    /// calls there have been, including this call.
    pub fn ask(&self) -> u8 {
        self.0.fetch_add(1, Ordering::SeqCst) + 1
    }

    pub(crate) fn is_stop_requested(&self) -> bool {
        self.0.load(Ordering::SeqCst) > 0
    }

    fn is_immediate(&self) -> bool {
        self.0.load(Ordering::SeqCst) > 1
    }
}

/// Why a run ends before its last step.
#[derive(Debug)]
enum Halt {
    /// The run was asked to stop, and has stopped between two steps.
    Interrupted,
    /// The run was asked to stop immediately, and has stopped in the middle of a step.
    BrokenOff,
    /// The run has lost its lock, and must not write anything else.
    LockLost(String),
    /// An action, check or wait failed. `details` holds extra lines for the user, such as diagnostics and advice.
    Stopped { reason: Message, details: Vec<Message> },
    /// A member cannot start with the run's pod template, and the plan promises a rollback.
    UnableToStart { ordinal: usize, reason: Message },
}

impl Halt {
    fn because(reason: impl Into<Message>) -> Self {
        Halt::Stopped { reason: reason.into(), details: Vec::new() }
    }

    fn with_details(reason: impl Into<Message>, details: impl IntoIterator<Item: Into<Message>>) -> Self {
        Halt::Stopped { reason: reason.into(), details: details.into_iter().map(Into::into).collect() }
    }
}

impl From<Failure> for Halt {
    fn from(failure: Failure) -> Self {
        match failure {
            Failure::LockLost(reason) => Halt::LockLost(reason),
            failure => Halt::because(failure.message()),
        }
    }
}

/// The state of a plan's execution.
struct Run<'a, W> {
    world: Held<'a, W>,
    names: &'a Names,
    options: &'a Options,
    stop: &'a StopSignal,
    events: &'a mut dyn FnMut(Event),
    journal: Journal,
    volumes: record_served::Volumes,
    /// The number of the current step, as the user sees it.
    number: usize,
    /// The current step's preconditions. Some actions check them again.
    preconditions: Vec<Precondition>,
    /// Whether the current step has passed its initial checks, in which case it may have changed something.
    has_begun: bool,
    /// The indices of the current step's completed actions.
    acted: Vec<usize>,
    /// The last "waiting for" message of the current step, or `None` if there has been none.
    said: Option<String>,
    /// The ordinal of the voter to query first, normally the last one that returned the member list. `None` before the
    /// first response, or if no voter responded to the last attempt.
    answered: Option<usize>,
    /// The UIDs of pods that turned out not to need a restart. The run does not wait for them to be recreated.
    left_alone: BTreeSet<String>,
    /// Maps the UID that a pod has in the plan to the UID of its replacement. If a plan restarts a member twice, both
    /// restarts name the original pod, because its replacement did not exist when the plan was made.
    replaced: BTreeMap<String, String>,
    /// Whether this run is a repair started by a guard.
    is_repair: bool,
    /// The pod that `--move-in` started in advance to receive the snapshot. `deliver` consumes this value.
    waiting_pod: Option<deliver::WaitingPod>,
    /// Whether this run revokes certificates, or follows an unfinished run that may have done so.
    may_have_unstored_revocations: bool,
    /// Whether this run has tried in vain to store the stack's record.
    has_failed_to_store_record: bool,
    template_change: TemplateChange,
    first_failures: template_change::FirstFailures,
}

/// Executes a plan, passing its progress to `events`, and returns a report of how far it got.
pub async fn execute<W: World>(
    plan: &Plan,
    names: &Names,
    world: &W,
    options: &Options,
    stop: &StopSignal,
    events: &mut dyn FnMut(Event),
) -> Report {
    Run::new(world, names, options, stop, events).execute_plan(plan).await.report
}

/// Performs a single action without preconditions, waits or events, and without recording a run. Returns true on
/// success. A guard uses this to seal the bootstrap list after a repair has stopped early.
pub(crate) async fn perform_single_action<W: World>(
    action: &Action,
    names: &Names,
    world: &W,
    options: &Options,
) -> bool {
    let stop = StopSignal::default();
    let mut ignore_events = |_| {};
    let mut run = Run::new(world, names, options, &stop, &mut ignore_events);
    let Ok(journal) = world.journal().await else { return false };
    run.journal = journal;
    run.perform_action(action).await.is_ok()
}

impl<'a, W: World> Run<'a, W> {
    fn new(
        world: &'a W,
        names: &'a Names,
        options: &'a Options,
        stop: &'a StopSignal,
        events: &'a mut dyn FnMut(Event),
    ) -> Self {
        Run {
            world: Held::new(world),
            names,
            options,
            stop,
            events,
            journal: Journal::default(),
            volumes: record_served::Volumes::default(),
            number: 0,
            preconditions: Vec::new(),
            has_begun: false,
            acted: Vec::new(),
            said: None,
            answered: None,
            left_alone: BTreeSet::new(),
            replaced: BTreeMap::new(),
            is_repair: false,
            waiting_pod: None,
            may_have_unstored_revocations: false,
            has_failed_to_store_record: false,
            template_change: TemplateChange::default(),
            first_failures: BTreeMap::new(),
        }
    }

    /// Executes the plan, and reports how far it got.
    async fn execute_plan(&mut self, plan: &Plan) -> Execution {
        let steps_before = self.options.steps_before;
        self.number = steps_before;
        let began = self.world.now();
        let mut done = 0;
        let result = match self.run_all_steps(plan, &mut done).await {
            Ok(()) => Ok(()),
            Err(halt) => {
                let halt = Box::pin(self.blame_template_if_unable_to_start(halt)).await;
                Err(self.report_early_end(plan, done, halt).await)
            }
        };
        let left: Vec<String> = plan.steps[done..].iter().map(|step| step.title.clone()).collect();
        let title = left.first().cloned().unwrap_or_default();
        let mut unable_to_start = None;
        let outcome = match result {
            Ok(()) => Outcome::Completed,
            Err(Halt::Interrupted) => Outcome::Interrupted,
            Err(Halt::BrokenOff) => self.aborted_outcome(steps_before + done + 1, plan.steps.get(done)),
            Err(Halt::LockLost(reason)) => Outcome::LockLost(reason),
            Err(Halt::Stopped { reason, mut details }) => {
                details.extend(self.describe_oom_kills(began).await);
                Outcome::Stopped { number: steps_before + done + 1, title, reason, details }
            }
            Err(Halt::UnableToStart { ordinal, reason }) => {
                unable_to_start =
                    Some(UnableToStart { ordinal, performed: self.performed_actions(plan, done) });
                let mut details = self.diagnose_member(ordinal).await;
                details.extend(self.describe_oom_kills(began).await);
                Outcome::Stopped { number: steps_before + done + 1, title, reason, details }
            }
        };
        Execution { report: Report { outcome, done: steps_before + done, left }, unable_to_start }
    }

    /// Returns the actions of the `done` completed steps, and those of the current step that have been performed.
    fn performed_actions(&self, plan: &Plan, done: usize) -> Vec<Action> {
        let completed = plan.steps[..done].iter().flat_map(|step| &step.actions);
        let current = self.acted.iter().filter_map(|index| plan.steps.get(done)?.actions.get(*index));
        completed.chain(current).cloned().collect()
    }

    /// Executes the steps in order, and records the start and end of the run. `done` counts the completed steps, so
    /// that the caller knows how far a failed run got.
    async fn run_all_steps(&mut self, plan: &Plan, done: &mut usize) -> Result<(), Halt> {
        let steps_before = self.number;
        self.record_run_start(plan).await?;
        if steps_until_restored_data_is_served(plan, self.names) == Some(0) {
            self.record_choice().await?;
        }
        for (index, step) in plan.steps.iter().enumerate() {
            if self.stop.is_stop_requested() {
                return Err(Halt::Interrupted);
            }
            let began = self.world.now();
            self.number = steps_before + index + 1;
            self.preconditions.clone_from(&step.before);
            self.acted.clear();
            self.said = None;
            (self.events)(Event::StepStart {
                number: self.number,
                of: steps_before + plan.steps.len(),
                title: step.title.clone(),
            });
            if first_step_after_data_is_destroyed(plan) == Some(index) {
                self.record_destroy().await?;
            }
            if self.may_have_unstored_revocations
                && plan.step_that_applies(&self.names.revocation_list()) == Some(index)
            {
                Box::pin(self.store_record(plan)).await?;
            }
            self.execute_step(step, &stops_of_first_step(self.names, &plan.steps[index..])).await?;
            Box::pin(self.check_new_template_after_step(index + 1)).await?;
            if steps_until_restored_data_is_served(plan, self.names) == Some(index + 1) {
                self.record_choice().await?;
            }
            if store_record::deletes_accounts(step, plan) {
                Box::pin(self.store_record(plan)).await?;
            }
            *done = index + 1;
            self.has_begun = false;
            let milliseconds = self.world.now().duration_since(began).as_millis();
            (self.events)(Event::StepComplete {
                number: self.number,
                title: step.title.clone(),
                milliseconds: u64::try_from(milliseconds).unwrap_or(0),
            });
        }
        Box::pin(self.store_record(plan)).await?;
        let end =
            record_run::RunEnd { is_complete: plan.complete, has_restarted: !plan.restarts().is_empty() };
        self.record_run_end(end).await
    }

    /// Executes one step: checks its preconditions, performs its actions, waits for their results, and records it.
    /// `stops` lists the members that the step stops or removes.
    async fn execute_step(&mut self, step: &Step, stops: &[stopping::MemberStop]) -> Result<(), Halt> {
        let mut awaited = Vec::new();
        while let Err(halt) = self.check_and_perform_actions(step, stops, &mut awaited).await {
            if self.has_begun && !api_outage::can_start_again(step) {
                return Err(halt);
            }
            self.wait_out_outage(halt).await?;
        }
        self.repeat_after_outages(async |run| run.record_created_objects(step).await).await?;
        for (index, wait) in step.after.iter().enumerate() {
            if !awaited.contains(&index) {
                self.repeat_after_outages(async |run| run.wait(wait).await).await?;
            }
        }
        self.record_serving_after_step(step).await?;
        self.repeat_after_outages(async |run| run.record_step_done().await).await
    }

    /// Checks the step's preconditions, and performs those of its actions that are not done yet.
    ///
    /// If the step restarts several members, the checks run just before each restart instead, and the restarts may be
    /// reordered. `awaited` then collects the indices of the waits that are done. See `several_restarts`.
    async fn check_and_perform_actions(
        &mut self,
        step: &Step,
        stops: &[stopping::MemberStop],
        awaited: &mut Vec<usize>,
    ) -> Result<(), Halt> {
        let restarts_several = several_restarts::has_reorderable_restarts(step);
        if !restarts_several {
            self.wait_for_preconditions(&step.before, stops).await?;
        }
        self.has_begun = true;
        for planned in self.acted.len()..step.actions.len() {
            let index = if restarts_several { self.next_restart(step, awaited).await? } else { planned };
            let action = &step.actions[index];
            // A member that was down when the step began may be serving again.
            if restarts_several
                && self.wait_until_safe_to_stop(stops.get(index..=index).unwrap_or_default()).await?
            {
                self.require_precondition(&step.before[index]).await?;
            }
            self.fail_if_aborted()?;
            self.world.hold_lock().await?;
            self.record_pending_creation(action).await?;
            Box::pin(self.perform_action(action)).await?;
            self.acted.push(index);
        }
        Ok(())
    }

    /// Waits until the step's preconditions hold and its members are safe to stop.
    async fn wait_for_preconditions(
        &mut self,
        before: &[Precondition],
        stops: &[stopping::MemberStop],
    ) -> Result<(), Halt> {
        for precondition in before {
            self.require_precondition(precondition).await?;
        }
        // The cluster may change while we wait here, in which case the preconditions need checking again.
        let has_waited = self.wait_until_safe_to_stop(stops).await?;
        if has_waited {
            for precondition in before {
                self.require_precondition(precondition).await?;
            }
        }
        Ok(())
    }

    /// Reports what the step waits for, unless the text is unchanged since the last report.
    fn report_waiting_for(&mut self, text: String) {
        if self.said.as_ref() != Some(&text) {
            self.said = Some(text.clone());
            (self.events)(Event::StepProgress { number: self.number, waiting_for: text });
        }
    }

    /// Shows the user a note about the current step, for example that it is using a fallback.
    fn note(&mut self, text: impl Into<Message>) {
        (self.events)(Event::StepNote { number: self.number, text: text.into() });
    }

    /// Fails if the run was asked to stop immediately.
    fn fail_if_aborted(&self) -> Result<(), Halt> {
        if self.stop.is_immediate() { Err(Halt::BrokenOff) } else { Ok(()) }
    }

    /// Builds the outcome of a run that was aborted in the middle of a step. It lists the step's completed and
    /// remaining actions, and what the step was waiting for.
    fn aborted_outcome(&self, number: usize, step: Option<&Step>) -> Outcome {
        let mut acted = Vec::new();
        let mut not_acted = Vec::new();
        for (index, action) in step.into_iter().flat_map(|step| &step.actions).enumerate() {
            if self.acted.contains(&index) {
                acted.push(describe(action));
            } else {
                not_acted.push(describe(action));
            }
        }
        Outcome::BrokenOff {
            number,
            title: step.map_or_default(|step| step.title.clone()),
            acted,
            not_acted,
            waiting_for: self.said.clone(),
        }
    }
}
