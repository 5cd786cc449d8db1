//! Watches the members that a run has restarted, and notices if one cannot start. `rules::starting` decides what counts
//! as a failure.
//!
//! For example, `orders-2` becomes Ready, and is then OOM-killed twice. The run does not stop `orders-1` while
//! `orders-2` is unsteady. If the plan promises a rollback, the run ends with [`UnableToStart`].

use std::{collections::BTreeMap, time::Duration};

use futures::future::join_all;
use jiff::Timestamp;

use super::{
    Halt, Options, Run, StopSignal, World,
    until::{Deadline, HALF_A_SECOND, PollOutcome, Probe},
};
use crate::{
    desired::Names,
    plan::{Action, Plan},
    report::{Event, Report},
    world::{
        observed::{Lookup, Pod, template_record::TemplateRecord},
        rules::starting::{RollbackTerms, STEADY_TIME, Start, StartFailure, has_never_started},
    },
};

/// What a run does about its change to the pod template, besides the plan's steps.
#[derive(Default)]
pub(crate) struct TemplateChange {
    /// The record to store before the first step. `None` keeps the journal's record.
    pub record_at_start: Option<TemplateRecord>,
    /// The record to store after the last step.
    pub record_at_end: Option<TemplateRecord>,
    /// Whether the peer Service still has the record, as it did under earlier journal formats.
    pub is_on_peer_service: bool,
    /// The terms of the rollback, for as long as one is possible.
    pub terms: Option<RollbackTerms>,
    /// If an earlier run left the change unfinished, the ControllerRevision from before that change.
    pub resumed_from: Option<String>,
    /// The member for which the run has waited in vain.
    pub timed_out_on: Option<usize>,
}

/// How a plan's execution has ended.
pub(crate) struct Execution {
    pub report: Report,
    /// Set if the run has stopped for a reason that a rollback can fix.
    pub unable_to_start: Option<UnableToStart>,
}

/// A member cannot start with the run's pod template.
pub(crate) struct UnableToStart {
    pub ordinal: usize,
    /// The actions that the run has performed, in order.
    pub performed: Vec<Action>,
}

/// Each member's latest failure, and when the member first failed in that way. A crash-looping container runs now and
/// then, which does not reset the time.
pub(super) type FirstFailures = BTreeMap<usize, (StartFailure, Timestamp)>;

/// A member with its pod, if it has one.
pub(super) struct Member {
    pub ordinal: usize,
    pub pod: Option<Pod>,
}

/// Like `execute`, but keeps the record of the change, and gives up on a member that cannot start.
pub(crate) async fn execute_template_change<W: World>(
    plan: &Plan,
    names: &Names,
    world: &W,
    options: &Options,
    stop: &StopSignal,
    change: TemplateChange,
    events: &mut dyn FnMut(Event),
) -> Execution {
    Run { template_change: change, ..Run::new(world, names, options, stop, events) }.execute_plan(plan).await
}

impl<W: World> Run<'_, W> {
    /// If a rollback is still possible, waits until the members with the new template are steady. `done` is the number
    /// of completed steps.
    pub(super) async fn check_new_template_after_step(&mut self, done: usize) -> Result<(), Halt> {
        let Some(covered_steps) = self.template_change.terms.as_ref().map(|terms| terms.steps) else {
            return Ok(());
        };
        let timeout = self.options.step_timeout;
        self.repeat_after_outages(async |run| run.wait_for_steady_members(None, timeout).await.map(drop))
            .await?;
        if done >= covered_steps {
            self.template_change.terms = None;
        }
        Ok(())
    }

    /// Fails if a rollback is possible, and a member has been unable to start for too long.
    pub(super) async fn fail_if_unable_to_start(&mut self) -> Result<(), Halt> {
        if self.template_change.terms.is_some() {
            self.judge_new_pods().await?;
        }
        Ok(())
    }

    /// Turns any other failure of the run into `Halt::UnableToStart` if a member cannot start. A health check, for
    /// example, gives up sooner than the limit for failing pods.
    pub(super) async fn blame_template_if_unable_to_start(&mut self, halt: Halt) -> Halt {
        let Halt::Stopped { reason, .. } = &halt else { return halt };
        if !self.may_roll_back() {
            return halt;
        }
        match self.wait_for_steady_members(None, Duration::ZERO).await {
            Err(Halt::UnableToStart { ordinal, .. }) => {
                Halt::UnableToStart { ordinal, reason: reason.clone() }
            }
            Err(lost @ Halt::LockLost(_)) => lost,
            _ => match self.template_change.timed_out_on {
                Some(ordinal)
                    if self.runs_new_template(ordinal).await && self.is_only_unresponsive(ordinal).await =>
                {
                    Halt::UnableToStart { ordinal, reason: reason.clone() }
                }
                _ => halt,
            },
        }
    }

    async fn runs_new_template(&self, ordinal: usize) -> bool {
        let pod = self.world.pod(ordinal).await;
        let both = self.template_change.terms.as_ref().zip(pod.found());
        both.is_some_and(|(terms, pod)| pod.is_running() && terms.has_new_template(pod))
    }

    /// Whether the member does not answer while all others do, which shows that our own connection works.
    pub(super) async fn is_only_unresponsive(&self, ordinal: usize) -> bool {
        let ordinals = self.recorded_ordinals();
        let statuses = join_all(ordinals.iter().map(|ordinal| self.world.status(*ordinal))).await;
        ordinals.len() > 1
            && ordinals.iter().zip(statuses).all(|(of, status)| status.is_err() == (*of == ordinal))
    }

    /// Waits until no member that the run has restarted is failing or unsteady. The member `except` is ignored. Returns
    /// `true` if it had to wait.
    ///
    /// After `timeout`, gives up on a member as soon as it is failing. An unsteady member gets the time that it needs
    /// to become steady.
    pub(super) async fn wait_for_steady_members(
        &mut self,
        except: Option<usize>,
        timeout: Duration,
    ) -> Result<bool, Halt> {
        let began = self.world.now();
        let mut has_waited = false;
        let deadline = Deadline::After(timeout.saturating_add(STEADY_TIME * 2));
        let outcome = self.poll_until_done(deadline, HALF_A_SECOND, async |run| {
            let mut suspects = run.judge_new_pods().await?;
            suspects.retain(|(ordinal, _)| Some(*ordinal) != except);
            let Some(&(ordinal, start)) = suspects.first() else { return Ok(Probe::Done(None)) };
            if run.stop.is_stop_requested() {
                return Err(Halt::Interrupted);
            }
            if start != Start::Unsteady && run.has_elapsed(began, timeout) {
                return Ok(Probe::Done(Some(ordinal)));
            }
            has_waited = true;
            let pod = run.summarize_pod(ordinal).await;
            run.report_waiting_for(format!("{} to keep running ({pod})", run.names.member(ordinal)));
            Ok(Probe::NotYet(ordinal))
        });
        let outcome = outcome.await?;
        let describe =
            |ordinal| format!("{} does not keep running with its new pod", self.names.member(ordinal));
        match outcome {
            PollOutcome::Done(None) => Ok(has_waited),
            PollOutcome::Done(Some(ordinal)) if self.may_roll_back() => {
                Err(Halt::UnableToStart { ordinal, reason: describe(ordinal).into() })
            }
            PollOutcome::Done(Some(ordinal)) | PollOutcome::TimedOut(ordinal) => {
                let reason = describe(ordinal);
                Err(self.diagnose_timeout(ordinal, reason).await)
            }
        }
    }

    /// After Ctrl-C there is no rollback.
    fn may_roll_back(&self) -> bool {
        self.template_change.terms.is_some() && !self.stop.is_stop_requested()
    }

    /// Returns the failing members, followed by the unsteady ones. Only pods that the run has restarted, or that have its
    /// template, are judged. Fails if a rollback is possible, and a failure has lasted too long.
    async fn judge_new_pods(&mut self) -> Result<Vec<(usize, Start)>, Halt> {
        let resumed = self.read_resumed_revision().await?;
        if self.template_change.terms.is_none() && self.replaced.is_empty() && resumed.is_none() {
            return Ok(Vec::new());
        }
        let members = self.read_members().await?;
        let pods = || members.iter().filter_map(|member| member.pod.as_ref());
        self.template_change.terms.take_if(|terms| pods().any(|pod| terms.has_run_new_version(pod)));
        let mut suspects = Vec::new();
        for member in &members {
            let terms = self.template_change.terms.as_ref();
            let is_new = member.pod.as_ref().map_or(terms.is_some(), |pod| {
                self.replaced.values().any(|uid| *uid == pod.uid)
                    || terms.is_some_and(|terms| terms.has_new_template(pod))
                    || resumed.is_some() && pod.revision == resumed
            });
            let start = if is_new { self.judge_start(member).await } else { Start::Steady };
            self.track_failure(member, start)?;
            suspects.extend((start != Start::Steady).then_some((member.ordinal, start)));
        }
        suspects.sort_by_key(|(_, start)| *start == Start::Unsteady);
        Ok(suspects)
    }

    /// Returns the StatefulSet's revision, if this run continues an earlier run's change. That run may already have
    /// restarted members with it. Returns `None` once the change is reverted.
    async fn read_resumed_revision(&mut self) -> Result<Option<String>, Halt> {
        let Some(previous) = self.template_change.resumed_from.clone() else { return Ok(None) };
        Ok(self.read_template_status().await?.revision.filter(|current| *current != previous))
    }

    /// Notes since when a member has been failing. Fails if that is too long, and a rollback is possible.
    fn track_failure(&mut self, Member { ordinal, pod }: &Member, start: Start) -> Result<(), Halt> {
        let Start::Failing(failure) = start else {
            if start == Start::Steady && pod.as_ref().is_some_and(|pod| pod.ready) {
                self.first_failures.remove(ordinal);
            }
            return Ok(());
        };
        let since = match self.first_failures.get(ordinal) {
            Some((earlier, since)) if *earlier == failure => *since,
            _ => self.world.now(),
        };
        self.first_failures.insert(*ordinal, (failure, since));
        match self.template_change.terms.as_ref().and_then(|terms| terms.limit(failure)) {
            Some(limit) if self.may_roll_back() && self.has_elapsed(since, limit) => {
                let name = self.names.member(*ordinal);
                let reason = format!("{name} has been unable to start for {} s", limit.as_secs());
                Err(Halt::UnableToStart { ordinal: *ordinal, reason: reason.into() })
            }
            _ => Ok(()),
        }
    }

    /// Judges a member's pod. Events are only read if the pod's status leaves open why it has not started.
    pub(super) async fn judge_start(&self, Member { ordinal, pod }: &Member) -> Start {
        let is_unexplained = pod.as_ref().is_none_or(|pod| has_never_started(pod) && pod.problem.is_none());
        let events = if is_unexplained { self.world.events(*ordinal).await } else { Some(Vec::new()) };
        match events {
            Some(events) => Start::of(pod.as_ref(), &events, self.world.now()),
            None => Start::Failing(StartFailure::Unexplained),
        }
    }

    /// Returns the ordinals of the members that the journal records.
    pub(super) fn recorded_ordinals(&self) -> Vec<usize> {
        self.journal.members.keys().filter_map(|name| self.names.ordinal_named(name)).collect()
    }

    /// Reads the pods of all recorded members concurrently, and retries the reads that fail.
    pub(super) async fn read_members(&mut self) -> Result<Vec<Member>, Halt> {
        let ordinals = self.recorded_ordinals();
        let lookups = join_all(ordinals.iter().map(|ordinal| self.world.pod(*ordinal))).await;
        let mut members = Vec::new();
        for (ordinal, lookup) in ordinals.into_iter().zip(lookups) {
            let pod = match lookup {
                Lookup::Found(pod) => Some(pod),
                Lookup::Absent => None,
                Lookup::Failed(_) => self.pod(ordinal).await?,
            };
            members.push(Member { ordinal, pod });
        }
        Ok(members)
    }
}
