//! One round of the guard: read the approved stack file, observe the stack, and run the task that is due.

use std::time::Duration;

use futures::future::join;
use tokio::time::sleep;

use super::{Ended, Guard, carry_out, pace::Next, repair::STEP_TIMEOUT};
use crate::{
    clients::kubernetes::{Error, Since},
    desired::{
        Desired, Names,
        guard::{SNAPSHOTS, approved, repairs_needing_cluster_view, rules_to_repair},
    },
    engine::{
        execute::{LiveWorld, SnapshotState, StopSignal},
        identity,
        observe::observe_for_guard,
    },
    plan::guard::{Decision, Inactive, Notice, Reason, Task, decide},
    report::Event,
    stack::Stack,
    value::{
        command::Command,
        message::{Message, message},
        object::Kind,
        repair::Repair,
        route::Saver,
    },
    world::observed::{Lookup, guard::ClusterView},
};

/// How long a step is allowed to continue after a user asks for the lock. Without a limit, a step that waits for an
/// unschedulable pod would keep the user waiting too.
const GRACE: Duration = Duration::from_secs(15);

/// Why the guard does nothing in this round.
struct StoodDown(Inactive, Message);

impl From<Error> for StoodDown {
    fn from(error: Error) -> Self {
        match error {
            Error::NewerJournal { .. } => StoodDown(
                Inactive::Mandate,
                message!("{problem}. Update `guard.image`", problem = error.message()),
            ),
            Error::EarlierJournal(_) => StoodDown(Inactive::Mandate, error.message()),
            Error::Forbidden(_) => StoodDown(Inactive::Forbidden, with_reapply_help(error.message())),
            _ => StoodDown(Inactive::Unreadable, error.message()),
        }
    }
}

fn with_reapply_help(problem: impl Into<Message>) -> Message {
    message!(
        "{problem}. {apply} restores the guard's objects",
        problem = problem.into(),
        apply = Command::plain_apply()
    )
}

impl Guard<'_> {
    pub(super) async fn run_round(&mut self) -> Next {
        let StoodDown(why, message) = match self.try_round().await {
            Ok(next) => return next,
            Err(stood_down) => stood_down,
        };
        // Reset the watches, or the same change would keep waking the guard.
        self.since = Since::default();
        self.status.get().stand_down(why);
        self.publish_problem(Notice::stood_down(message)).await;
        Next::Soon(None)
    }

    async fn try_round(&mut self) -> Result<Next, StoodDown> {
        let Some((desired, decision)) = self.observe_and_decide().await? else { return Ok(Next::Soon(None)) };
        self.publish_new_notices(decision.notices, decision.is_calm).await;
        let Some(task) = decision.task else {
            return Ok(match decision.inactive {
                _ if !decision.is_calm => Next::Soon(decision.again_at),
                Some(_) => Next::Inactive,
                // Keep polling, because granting the permission does not wake the guard.
                None if matches!(self.view, ClusterView::Lacks(_)) => Next::Inactive,
                None => Next::Idle,
            });
        };
        self.require_permissions(&desired, &task).await?;
        let reader = self.reader.clone();
        let writer = self.writer.clone();
        let clock = self.handle.machine_clock();
        let snapshots = SnapshotState::new(Some(SNAPSHOTS.into()), STEP_TIMEOUT);
        let locked =
            LiveWorld::locked(reader, writer, &desired, &self.who, clock, identity::is_dead, snapshots);
        let world = match locked.await {
            Ok(world) => world,
            Err(Error::Locked { .. } | Error::Unrenewed { .. }) => {
                return Ok(Next::Soon(self.handle.now().checked_add(Duration::from_secs(3)).ok()));
            }
            Err(error) => return Err(error.into()),
        };
        world.set_snapshot_route(desired.stack.snapshot_route(Saver::Guard)).await;
        let done = self.run_task_under_lock(&desired, &world).await;
        world.unlock().await;
        done
    }

    /// Observes the stack and decides what to do. Returns `None` if a user's run is changing the mandate.
    async fn observe_and_decide(&mut self) -> Result<Option<(Desired, Decision)>, StoodDown> {
        let Some(stack) = self.read_approved_stack().await? else { return Ok(None) };
        self.names = Names::of(&stack);
        self.since = self.reader.capture_watch_start(&self.names).await?;
        let (desired, observed, pulse) = observe_for_guard(&self.reader, &stack).await?;
        let now = self.handle.now();
        let mut decision = decide(&desired, &observed, &mut self.waits, now);
        self.check_cluster_permissions(&desired, &mut decision).await;
        self.bucket.set_stack(&stack);
        if let Some(why) = self.bucket.last_failure() {
            let notice = |repair| Notice::bucket_test_failed(repair, &why, &desired.names);
            decision.notices.extend(stack.repairs_needing_snapshot().map(notice));
        }
        let set = observed.live.object(&self.names.stateful_set());
        self.published.stateful_set_uid = set.and_then(|set| set.uid()).map(str::to_owned);
        self.pulse = pulse;
        // The stack file may have changed between the two reads of the journal.
        let text =
            observed.live.journal.found().and_then(|journal| Some(journal.run.as_ref()?.stack.as_str()));
        let mandate = observed.live.object(&self.names.guard(Kind::ConfigMap));
        let is_approved =
            text.zip(mandate).is_some_and(|(text, mandate)| approved(text, mandate) == Ok(stack));
        self.status.get().observe(desired.clone(), observed, &decision, now);
        Ok((is_approved || decision.task.is_none()).then_some((desired, decision)))
    }

    /// Warns in advance if the guard lacks the cluster-wide permissions that its repairs need. While the stack is
    /// unhealthy, granted permissions are not rechecked: if they were revoked, the guard's list requests would fail.
    async fn check_cluster_permissions(&mut self, desired: &Desired, decision: &mut Decision) {
        if decision.is_calm || self.view != ClusterView::Granted {
            self.view = self.reader.own_cluster_access(desired).await;
        }
        if let ClusterView::Lacks(lacks) = &self.view {
            let notice = |repair| Notice::missing_list_permission(repair, lacks, &desired.names);
            decision.notices.extend(repairs_needing_cluster_view(&desired.stack).map(notice));
        }
    }

    /// Returns the last applied stack if the guard's mandate (a ConfigMap) approves that stack. If not, returns
    /// `None` while a run is in progress, and an error otherwise.
    async fn read_approved_stack(&mut self) -> Result<Option<Stack>, StoodDown> {
        let key = self.names.guard(Kind::ConfigMap);
        let unreadable = Inactive::Unreadable;
        let (journal, mandate) = join(self.reader.journal(&self.names), self.reader.object(&key)).await;
        let gone = |key| StoodDown(Inactive::Mandate, with_reapply_help(format!("`{key}` does not exist")));
        let (journal, mandate) = match (journal?, mandate) {
            (Lookup::Found((journal, _)), Lookup::Found(mandate)) => (journal, mandate),
            (Lookup::Failed(why), _) | (_, Lookup::Failed(why)) => {
                return Err(StoodDown(unreadable, why.into()));
            }
            (Lookup::Absent, _) => return Err(gone(self.names.journal())),
            (_, Lookup::Absent) => return Err(gone(key)),
        };
        if journal.needs_migration {
            return Err(Error::EarlierJournal(self.names.journal()).into());
        }
        let why = match approved(journal.run.as_ref().map_or("", |run| &run.stack), &mandate) {
            Ok(stack) => return Ok(Some(stack)),
            Err(why) => why,
        };
        let holder = self.reader.lease(&self.names).await;
        let in_progress = journal.unfinished().zip(holder.found());
        if in_progress.is_some_and(|(run, holder)| {
            run.who == holder.identity && holder.holds_lock_at(self.handle.now())
        }) {
            self.since = Since::default();
            self.status.get().stand_down(Inactive::RunInProgress);
            return Ok(None);
        }
        let set = self.reader.object(&self.names.stateful_set()).await;
        self.published.stateful_set_uid = set.found().and_then(|set| set.uid()).map(str::to_owned);
        Err(StoodDown(Inactive::Mandate, why.into()))
    }

    /// Checks up front that the guard has the permissions for `task`, so that a repair is not refused halfway
    /// through.
    async fn require_permissions(&self, desired: &Desired, task: &Task) -> Result<(), StoodDown> {
        let repairs: Vec<Repair> = match task {
            Task::Repair(proofs, _) => proofs.keys().copied().collect(),
            Task::OpenBreaker(..) => return Ok(()),
        };
        let lacking =
            self.reader.missing_permissions(&desired.names, &rules_to_repair(desired, repairs)).await?;
        let lacking: Vec<String> =
            lacking.iter().map(|permission| format!("{} {}", permission.verb, permission.resource)).collect();
        if lacking.is_empty() {
            return Ok(());
        }
        Err(Error::Forbidden(format!(
            "a repair is due, but the guard has no permission to {}",
            lacking.join(", ")
        ))
        .into())
    }

    /// Observes the stack again, now that the lock keeps other runs from changing it. Then runs the task that is due.
    async fn run_task_under_lock(
        &mut self,
        locked_for: &Desired,
        world: &LiveWorld,
    ) -> Result<Next, StoodDown> {
        let again = self.observe_and_decide().await?.filter(|(desired, _)| desired.stack == locked_for.stack);
        let Some(task) = again.and_then(|(_, decision)| decision.task) else { return Ok(Next::Immediately) };
        let proofs = match &task {
            Task::Repair(proofs, _) => proofs.clone(),
            Task::OpenBreaker(..) => Default::default(),
        };
        // If a repair was planned without a quorum, its run stays unfinished until a later plan has no steps. That
        // empty plan only marks the run as finished, so we publish no notice for it.
        let only_closes = matches!(&task, Task::Repair(_, plan) if plan.steps.is_empty() && proofs == self.published.completed);
        if !only_closes {
            for (repair, proof) in &proofs {
                let message = message!(
                    "{proof}. To stop the repair, run {pause}",
                    proof,
                    pause = Command::tool("guard pause")
                );
                self.publish(&Notice::about(Reason::RepairStarted, *repair, message)).await;
            }
        }
        let stop = StopSignal::default();
        let mut log = |event| log_line(event).into_iter().for_each(self.log);
        let ended: Ended = tokio::select! {
            ended = Box::pin(carry_out(&task, &self.names, world, &self.who, &stop, &mut log)) => ended,
            never = self.stop_on_pause_or_shutdown(&stop) => match never {},
        };
        let is_completed = ended == Ended::Completed;
        self.published.completed = if is_completed { proofs.clone() } else { Default::default() };
        if only_closes && is_completed {
            return Ok(Next::Immediately);
        }
        for notice in ended.notices(&proofs) {
            self.publish(&notice).await;
        }
        self.status.get().count(proofs.into_keys(), ended.label());
        if let (Task::OpenBreaker(repair, reason), Ended::Failed(why)) = (&task, &ended) {
            let message = message!(
                "{reason}. The guard tried to suspend this kind of repair, but failed: {why}",
                reason,
                why
            );
            self.publish_problem(Notice::about(Reason::RepairBlocked, *repair, message)).await;
        }
        Ok(if matches!(ended, Ended::Failed(_)) { Next::Failed } else { Next::Immediately })
    }

    /// Stops the run after its current step if a user pauses the guard. Stops it immediately if that step
    /// outlasts the grace period, or if the pod is shutting down.
    async fn stop_on_pause_or_shutdown(&self, stop: &StopSignal) -> ! {
        let asked = async {
            let pause = async || self.reader.read_pause(&self.names).await;
            while pause().await.is_none_or(|pause| pause.until <= self.handle.now()) {
                sleep(Duration::from_secs(1)).await;
            }
            stop.ask();
            sleep(GRACE).await;
        };
        let mut shutdown = self.shutdown.clone();
        tokio::select! {
            () = asked => {}
            _ = shutdown.wait_for(|shutdown| *shutdown) => {}
        }
        while stop.ask() < 2 {}
        std::future::pending().await
    }
}

fn log_line(event: Event) -> Option<Message> {
    match event {
        Event::StepStart { number, of, title } => {
            Some(message!("step {number} of {of}: {title}", number, of, title))
        }
        Event::StepProgress { number, waiting_for } => {
            Some(message!("step {number} waits for {waiting_for}", number, waiting_for))
        }
        Event::StepNote { number, text } => Some(message!("step {number}: {text}", number, text)),
        Event::StepSaved { number, path } => Some(message!("step {number} has saved {path}", number, path)),
        Event::StepTransfer { .. }
        | Event::StepComplete { .. }
        | Event::Warning { .. }
        | Event::ClusterDown { .. } => None,
    }
}
