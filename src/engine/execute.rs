//! Carries out a plan: precondition, act, wait, record.
//!
//! [`execute`] decides nothing itself: a question that can only be answered during a run goes to `world::rules`. It
//! takes a plan's steps in order. For each step, it checks the preconditions, does the actions, and waits for what
//! must hold afterwards. Every action can be repeated: if an answer was lost, the live state is read again and
//! decides. So a run may end anywhere, and the next plan resumes from the state that the run has left.
//!
//! ```text
//! precondition       what must hold before a step; `health` is about the voters
//! may_stop           whether the members that a step stops can come back, and the others carry on
//! act                each action; most have a file of their own
//! wait, awaited      what must hold after a step; `diagnose` says why a member is not there yet
//! deliver, moving    a snapshot on its way
//! until, held        how a run waits; the lock, checked before every write
//! record_*           the journal, and the record on the first member's PVC
//! world, live, fake  what a run can read and write: the trait, the real cluster, and a fake for tests
//! ```

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::atomic::{AtomicU8, Ordering},
    time::Duration,
};

use crate::{
    desired::Names,
    plan::{Action, Plan, Precondition, Step, stops::stops, way_back::chosen_after},
    report::{Event, Outcome, Report, describe},
    world::{observed::Journal, rules::stopping},
};

mod act;
mod add_member;
mod adopt;
mod adopt_cluster;
mod ask_members;
mod authorities;
mod awaited;
mod change_auth;
mod delete_data;
mod delete_object;
mod deliver;
mod diagnose;
mod downgrade;
mod end_of_stack;
mod failure;
#[cfg(test)]
mod fake;
mod health;
mod held;
mod leadership;
mod live;
mod maintain;
mod marked_removed;
mod may_stop;
mod move_in;
mod moving;
mod nudge;
mod outage;
mod precondition;
mod protect;
mod put_back;
mod read_volumes;
mod record_bootstrap;
mod record_missing_keys;
mod record_objects;
mod record_run;
mod record_served;
mod recreate;
mod remove_field;
mod remove_member;
mod replicas;
mod restart;
mod restore;
mod same_data;
mod save_snapshot;
mod set_peer_urls;
mod several_restarts;
mod until;
mod wait;
mod way_back;
mod world;

pub use failure::Failure;
use held::Held;
pub(crate) use live::Person;
pub use live::{LOCK_SECONDS, LiveWorld, UNRENEWED_SECONDS};
pub use read_volumes::OnVolume;
pub use record_run::finished;
pub use world::World;

/// Who runs the plan and by what approval, and how long a step may take.
#[derive(Clone, Debug)]
pub struct Options {
    /// The digest of the plan that was approved.
    pub approved: String,
    /// How many steps of the approved plan were done before it was planned again: the namespace is created before
    /// the lock that lives in it.
    pub steps_before: usize,
    /// User, host and process.
    pub who: String,
    /// The tool's version.
    pub tool_version: String,
    /// The text of the stack file.
    pub stack: String,
    /// How long one wait may take.
    pub step_timeout: Duration,
}

/// A request to stop, set by a signal.
#[derive(Debug, Default)]
pub struct Stop(AtomicU8);

impl Stop {
    /// Asks the run to stop: after the current step on the first call, immediately on the second. Returns how many
    /// calls there have been, including this call.
    pub fn ask(&self) -> u8 {
        self.0.fetch_add(1, Ordering::SeqCst) + 1
    }

    fn after_the_step(&self) -> bool {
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
    /// The run has lost its lock, so it may write nothing more.
    LockLost(String),
    /// Something failed or did not hold. `details` are further lines for the user, such as evidence and help.
    Stopped { reason: String, details: Vec<String> },
}

impl Halt {
    fn because(reason: impl Into<String>) -> Self {
        Halt::Stopped { reason: reason.into(), details: Vec::new() }
    }
}

impl From<Failure> for Halt {
    fn from(failure: Failure) -> Self {
        match failure {
            Failure::LockLost(reason) => Halt::LockLost(reason),
            failure => Halt::because(failure.to_string()),
        }
    }
}

/// One run: the world, and what the run records.
struct Run<'a, W> {
    world: Held<'a, W>,
    names: &'a Names,
    options: &'a Options,
    stop: &'a Stop,
    events: &'a mut dyn FnMut(Event),
    journal: Journal,
    volumes: record_served::Volumes,
    /// The number of the current step, as the user sees it.
    number: usize,
    /// What had to hold when the current step began. Some actions check these preconditions again.
    preconditions: Vec<Precondition>,
    /// Whether the current step has passed its first checks, so that its actions may have begun.
    has_begun: bool,
    /// Which actions of the step are done, by index.
    acted: Vec<usize>,
    /// What the step waits for, as last reported.
    said: String,
    /// The ordinal of the voter to ask first, normally the voter that last returned the member list. `None` before
    /// the first answer, and after a round in which no voter answered.
    answered: Option<usize>,
    /// The uids of pods that turned out to need no restart, so that no wait expects them to be replaced.
    left_alone: BTreeSet<String>,
    /// The pods that have replaced pods of the plan during this run: from the uid in the plan to the new uid. A
    /// plan that restarts a member twice cannot know the uid of the pod in between.
    replaced: BTreeMap<String, String>,
    /// Whether this is the run of a guard.
    is_repair: bool,
    /// The pod that a move has started ahead of its snapshot, until the snapshot is delivered to it.
    waiting_pod: Option<deliver::WaitingPod>,
}

/// Carries out a plan.
pub async fn execute<W: World>(
    plan: &Plan,
    names: &Names,
    world: &W,
    options: &Options,
    stop: &Stop,
    events: &mut dyn FnMut(Event),
) -> Report {
    execute_after(options.steps_before, plan, names, world, options, stop, events).await
}

/// Carries out a plan that continues an earlier plan: its steps are numbered from `steps_before + 1`.
pub(crate) async fn execute_after<W: World>(
    steps_before: usize,
    plan: &Plan,
    names: &Names,
    world: &W,
    options: &Options,
    stop: &Stop,
    events: &mut dyn FnMut(Event),
) -> Report {
    let mut run = Run::new(world, names, options, stop, events);
    run.number = steps_before;
    let (began, mut done) = (world.now(), 0);
    let ended = run.run_all_steps(plan, &mut done).await;
    if ended.is_err() {
        run.report_outage(plan, done).await;
        run.report_unfinished_move().await;
    }
    let left: Vec<String> = plan.steps[done..].iter().map(|step| step.title.clone()).collect();
    let title = left.first().cloned().unwrap_or_default();
    let outcome = match ended {
        Ok(()) => Outcome::Completed,
        Err(Halt::Interrupted) => Outcome::Interrupted,
        Err(Halt::BrokenOff) => run.aborted(steps_before + done + 1, plan.steps.get(done)),
        Err(Halt::LockLost(reason)) => Outcome::LockLost(reason),
        Err(Halt::Stopped { reason, mut details }) => {
            details.extend(run.killed_for_memory(began).await);
            Outcome::Stopped { number: steps_before + done + 1, title, reason, details }
        }
    };
    Report { outcome, done: steps_before + done, left }
}

/// Does one action of a plan whose run has ended early, without preconditions, waits or events, and without
/// recording a run. A guard seals the bootstrap list this way. Returns `true` if the action succeeded.
pub(crate) async fn act_alone<W: World>(
    action: &Action,
    names: &Names,
    world: &W,
    options: &Options,
) -> bool {
    let (stop, mut quiet) = (Stop::default(), |_| {});
    let mut run = Run::new(world, names, options, &stop, &mut quiet);
    let Ok(journal) = world.journal().await else { return false };
    run.journal = journal;
    run.act(action).await.is_ok()
}

impl<'a, W: World> Run<'a, W> {
    fn new(
        world: &'a W,
        names: &'a Names,
        options: &'a Options,
        stop: &'a Stop,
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
            said: String::new(),
            answered: None,
            left_alone: BTreeSet::new(),
            replaced: BTreeMap::new(),
            is_repair: false,
            waiting_pod: None,
        }
    }

    /// Records the start of the run, takes every step in order, and records the end. `done` counts the finished
    /// steps, so that the caller knows how far the run got if it halts.
    async fn run_all_steps(&mut self, plan: &Plan, done: &mut usize) -> Result<(), Halt> {
        let steps_before = self.number;
        self.begin(plan).await?;
        if chosen_after(plan, self.names) == Some(0) {
            self.record_choice().await?;
        }
        for (index, step) in plan.steps.iter().enumerate() {
            if self.stop.after_the_step() {
                return Err(Halt::Interrupted);
            }
            let began = self.world.now();
            self.number = steps_before + index + 1;
            self.preconditions.clone_from(&step.before);
            self.acted.clear();
            self.said.clear();
            (self.events)(Event::StepStart {
                number: self.number,
                of: steps_before + plan.steps.len(),
                title: step.title.clone(),
            });
            self.step(step, &stops(self.names, &plan.steps[index..])).await?;
            if chosen_after(plan, self.names) == Some(index + 1) {
                self.record_choice().await?;
            }
            (*done, self.has_begun) = (index + 1, false);
            let milliseconds = self.world.now().duration_since(began).as_millis();
            (self.events)(Event::StepComplete {
                number: self.number,
                title: step.title.clone(),
                milliseconds: u64::try_from(milliseconds).unwrap_or(0),
            });
        }
        self.finish(plan.complete, !plan.restarts().is_empty()).await
    }

    /// Takes one step: checks that it may begin, does its actions, waits for their results, and records it. `stops`
    /// are the members that the step stops or removes.
    ///
    /// A step that restarts several members is checked member by member instead, just before each restart, and may
    /// change their order: see `several_restarts`.
    async fn step(&mut self, step: &Step, stops: &[stopping::Stop]) -> Result<(), Halt> {
        let restarts_several = several_restarts::are_in(step);
        if !restarts_several {
            self.may_begin(&step.before, stops).await?;
        }
        self.has_begun = true;
        let mut awaited = Vec::new();
        for planned in 0..step.actions.len() {
            let index = if restarts_several { self.next_restart(step, &mut awaited).await? } else { planned };
            let action = &step.actions[index];
            // A member that was down when the step began may be serving again.
            if restarts_several && self.may_stop(stops.get(index..=index).unwrap_or_default()).await? {
                self.precondition(&step.before[index]).await?;
            }
            self.fail_if_aborted()?;
            self.world.hold_lock().await?;
            self.announce(action).await?;
            self.act(action).await?;
            self.acted.push(index);
        }
        self.record_created_objects(step).await?;
        for (_, wait) in step.after.iter().enumerate().filter(|(index, _)| !awaited.contains(index)) {
            self.wait(wait).await?;
        }
        self.record_return(step).await?;
        self.step_done().await
    }

    /// Returns once the step's preconditions hold and its members are safe to stop. Fails if waiting does not help.
    async fn may_begin(&mut self, before: &[Precondition], stops: &[stopping::Stop]) -> Result<(), Halt> {
        for precondition in before {
            self.precondition(precondition).await?;
        }
        // A precondition that held before `may_stop` waited may no longer hold.
        let has_waited = self.may_stop(stops).await?;
        if has_waited {
            for precondition in before {
                self.precondition(precondition).await?;
            }
        }
        Ok(())
    }

    /// Reports what the step waits for, unless the text is unchanged since the last report.
    fn say(&mut self, text: String) {
        if text != self.said {
            self.said.clone_from(&text);
            (self.events)(Event::StepProgress { number: self.number, waiting_for: text });
        }
    }

    /// Reports that the step takes another way than expected.
    fn note(&mut self, text: String) {
        (self.events)(Event::StepNote { number: self.number, text });
    }

    /// Fails if the run was asked to stop immediately.
    fn fail_if_aborted(&self) -> Result<(), Halt> {
        if self.stop.is_immediate() { Err(Halt::BrokenOff) } else { Ok(()) }
    }

    /// The outcome of a run that was stopped in the middle of a step: which actions of the step were done, which
    /// were not, and what the step was waiting for.
    fn aborted(&self, number: usize, step: Option<&Step>) -> Outcome {
        let describe_actions = |are_done: bool| {
            let actions = step.into_iter().flat_map(|step| &step.actions).enumerate();
            actions
                .filter(|(index, _)| self.acted.contains(index) == are_done)
                .map(|(_, action)| describe(action))
                .collect()
        };
        Outcome::BrokenOff {
            number,
            title: step.map(|step| step.title.clone()).unwrap_or_default(),
            acted: describe_actions(true),
            not_acted: describe_actions(false),
            waiting_for: Some(self.said.clone()).filter(|said| !said.is_empty()),
        }
    }
}
