//! Executes a rollback that `plan::rollback` has planned.
//!
//! The rollback is recorded as a run at its end. If it is killed, the journal therefore still shows the failed run as
//! unfinished, and applying the reverted stack file does the rest. Each part reads the live state first, so it can be
//! repeated after an outage of the API server.

use super::{
    Halt, Options, Run, StopSignal, World,
    template_change::Member,
    until::{Deadline, HALF_A_SECOND, PollOutcome, Probe, SOON},
};
use crate::{
    desired::Names,
    plan::{
        Expects, Wait,
        rollback::{RollbackPlan, Undo},
    },
    report::Event,
    value::{
        field::revert,
        message::{Message, message},
        object::{Kind, Named, Object, ObjectKey},
    },
    world::{
        observed::Lookup,
        rules::starting::{Start, has_never_started},
    },
};

/// What became of a rollback.
pub(crate) enum RollbackEnd {
    /// The template is restored, and the journal records the rollback.
    Restored {
        /// The members that got a new pod.
        recreated: Vec<String>,
        /// Sentences about the parts of the edit that stay applied.
        remains: Vec<Message>,
        /// Why the members have not all come back, or `None` if they have.
        unhealthy: Option<Message>,
        /// The members that are down, and the count of voters.
        voters: Vec<String>,
    },
    /// The rollback has stopped for this reason.
    Stopped { reason: Message, voters: Vec<String> },
    /// The run has lost its lock, and knows nothing about the cluster.
    LockLost(String),
}

/// Executes the rollback. Its progress is reported under the step `number`, and Ctrl-C does not stop it halfway.
pub(crate) async fn execute_rollback<W: World>(
    plan: &RollbackPlan,
    number: usize,
    names: &Names,
    world: &W,
    options: &Options,
    stop: &StopSignal,
    events: &mut dyn FnMut(Event),
) -> RollbackEnd {
    let mut run = Run { number, ..Run::new(world, names, options, stop, events) };
    match run.roll_back(plan).await {
        Ok(end) => end,
        Err(Halt::LockLost(reason)) => RollbackEnd::LockLost(format!(
            "{reason}. This run had begun to roll back its edit, and has not finished"
        )),
        Err(Halt::Interrupted | Halt::BrokenOff) => {
            RollbackEnd::Stopped { reason: "it was interrupted".into(), voters: Vec::new() }
        }
        Err(Halt::Stopped { reason, .. } | Halt::UnableToStart { reason, .. }) => {
            RollbackEnd::Stopped { reason, voters: run.describe_recorded_voters().await }
        }
    }
}

impl<W: World> Run<'_, W> {
    async fn roll_back(&mut self, plan: &RollbackPlan) -> Result<RollbackEnd, Halt> {
        let mut recreated = Vec::new();
        let mut unhealthy = None;
        self.repeat_after_outages(async |run| {
            run.journal = run.world.journal().await?;
            run.reconcile_data_dirs().await?;
            run.journal.template_change = plan.record.clone();
            run.write_journal().await?;
            if let Some(bootstrap) = &plan.bootstrap {
                run.undo_apply(bootstrap).await?;
            }
            run.restore_template(plan).await?;
            unhealthy = Box::pin(run.recreate_failing_pods(plan, &mut recreated)).await?;
            Ok(())
        })
        .await?;
        let mut remains = Vec::from_iter(plan.remains.iter().map(Message::from));
        remains.extend(self.undo_other_changes(plan).await?);
        self.record_rollback(plan).await?;
        let voters = self.describe_recorded_voters().await;
        Ok(RollbackEnd::Restored { recreated, remains, unhealthy, voters })
    }

    /// Undoes the changes that the members do not need in order to start. Returns a sentence for each one that stays.
    async fn undo_other_changes(&mut self, plan: &RollbackPlan) -> Result<Vec<Message>, Halt> {
        let mut remains = Vec::new();
        if let Some(old) = &plan.previous_owners {
            let result = self.repeat_after_outages(async |run| run.return_taken_fields(old).await).await;
            remains.extend(describe_if_refused(result, &old.key, "keeps the fields that the run took")?);
        }
        for undo in &plan.objects {
            let result = self.repeat_after_outages(async |run| run.undo_apply(undo).await).await;
            remains.extend(describe_if_refused(result, &undo.old.key, "keeps its new settings")?);
            if undo.old.key.kind == Kind::CronJob
                && let Lookup::Found(live) = self.world.object(&undo.old.key).await
            {
                remains.extend(undo.describe_jobs_started_since(&live));
            }
        }
        for key in &plan.created {
            let result = self.repeat_after_outages(async |run| run.delete_created_object(key).await).await;
            remains.extend(describe_if_refused(result, key, "still exists")?);
        }
        Ok(remains)
    }

    /// Applies the StatefulSet with the template of the previous ControllerRevision.
    async fn restore_template(&mut self, plan: &RollbackPlan) -> Result<(), Halt> {
        let Undo { applied, placeholders, old } = &plan.stateful_set;
        self.retry_transient_failures(SOON, async |run| {
            let live = run.read_applied_object(applied).await?;
            let mut reverted =
                revert::with_old_values(applied, &live.body, &old.body).unwrap_or(applied.clone());
            reverted.body["spec"] = applied.body["spec"].clone();
            let body = run.fill_placeholders(&reverted, placeholders, Some(&live))?;
            let uid = live.uid().unwrap_or_default();
            Ok(run.world.restore_template(&body, uid, &plan.terms.previous_revision).await)
        })
        .await
    }

    /// Deletes each pod that the new template keeps down, and waits until all members are back and steady. Returns the
    /// reason if they are not.
    ///
    /// A pod is only deleted while etcd is not running in it, or while all other members answer.
    async fn recreate_failing_pods(
        &mut self,
        plan: &RollbackPlan,
        recreated: &mut Vec<String>,
    ) -> Result<Option<Message>, Halt> {
        let restored = self.wait_for_observed_template().await?.revision;
        let all_back = Wait::Back { ordinals: self.recorded_ordinals() };
        let mut last_nudge_check = self.world.now();
        let mut refusals = Vec::new();
        let outcome = self.poll_until_done(Deadline::Step, HALF_A_SECOND, async |run| {
            let mut members = run.read_members().await?;
            // The restored template gets another revision if someone has edited the StatefulSet during the run.
            members.retain(|member| {
                member
                    .pod
                    .as_ref()
                    .is_some_and(|pod| plan.terms.has_new_template(pod) && pod.revision != restored)
            });
            Box::pin(run.reapply_if_new_version_has_run(plan, &members)).await?;
            let count_before = recreated.len();
            let unsteady = run.delete_pods_that_are_down(plan, &members, recreated, &mut refusals).await?;
            let missing = match unsteady {
                Some(ordinal) => Some((ordinal, format!("{} to keep running", run.names.member(ordinal)))),
                None => run.check_wait_condition(&all_back).await?,
            };
            let Some((ordinal, missing)) = missing else { return Ok(Probe::Done(())) };
            run.unblock_starting_member(ordinal, &mut last_nudge_check).await?;
            let pod = run.summarize_pod(ordinal).await;
            run.report_waiting_for(format!("{missing} ({pod})"));
            Ok(if recreated.len() > count_before { Probe::Progress(missing) } else { Probe::NotYet(missing) })
        });
        let PollOutcome::TimedOut(missing) = outcome.await? else { return Ok(None) };
        // A member that serves is not down, however recently it crashed.
        let is_anyone_down = self.check_wait_condition(&all_back).await?.is_some();
        let mut reasons = vec![message!(
            "waited {seconds} s for {missing}",
            seconds = self.options.step_timeout.as_secs(),
            missing
        )];
        refusals.sort_by_key(Message::text);
        reasons.extend(refusals);
        Ok(is_anyone_down.then(|| Message::join(reasons, "; ")))
    }

    /// Deletes the pods in which etcd has crashed, never started or never answered, and adds their names to `recreated`. Returns a member
    /// that is running but may crash again.
    ///
    /// A pod stays if deleting it could lose data. The reason is added to `refusals`.
    async fn delete_pods_that_are_down(
        &mut self,
        plan: &RollbackPlan,
        members: &[Member],
        recreated: &mut Vec<String>,
        refusals: &mut Vec<Message>,
    ) -> Result<Option<usize>, Halt> {
        let mut unsteady = None;
        for member in members {
            let Some(pod) = member.pod.as_ref().filter(|pod| !pod.terminating) else { continue };
            let start = self.judge_start(member).await;
            let has_crashed = start != Start::Steady && !pod.ready && pod.problem.is_some();
            let has_failed =
                plan.record.failure.as_ref().is_some_and(|failure| failure.ordinal == member.ordinal);
            if has_never_started(pod)
                || has_crashed
                || has_failed && self.is_only_unresponsive(member.ordinal).await
            {
                match self.require_data_survives(member.ordinal).await {
                    Err(Halt::Stopped { reason, .. }) => {
                        if !refusals.contains(&reason) {
                            refusals.push(reason);
                        }
                        continue;
                    }
                    result => result?,
                }
                self.delete(&self.names.pod(member.ordinal), &pod.uid).await?;
                if !recreated.contains(&pod.name) {
                    recreated.push(pod.name.clone());
                }
            } else if start != Start::Steady {
                unsteady = Some(member.ordinal);
            }
        }
        Ok(unsteady)
    }

    /// Fails if a new version of etcd has started at the last moment. First puts the new template back, so that the
    /// member's next pod does not get an older etcd.
    async fn reapply_if_new_version_has_run(
        &mut self,
        plan: &RollbackPlan,
        members: &[Member],
    ) -> Result<(), Halt> {
        let mut pods = members.iter().filter_map(|member| member.pod.as_ref());
        let Some(pod) = pods.find(|pod| plan.terms.has_run_new_version(pod)) else { return Ok(()) };
        for action in &plan.reapply {
            Box::pin(self.perform_action(action)).await?;
        }
        self.journal.template_change = plan.record_if_reapplied.clone();
        self.write_journal().await?;
        Err(Halt::because(format!(
            "{} has started the new version of etcd after all, so the StatefulSet keeps the new pod template",
            pod.name
        )))
    }

    /// Lets other managers own the fields of the pod template again that they owned in `old`. The next plan that changes
    /// such a field then needs `--take` again.
    async fn return_taken_fields(&mut self, old: &Object) -> Result<(), Halt> {
        self.retry_transient_failures(SOON, async |run| {
            let live = run.read_applied_object(old).await?;
            let Some(owners) = revert::with_old_template_owners(&live.body, &old.body) else {
                return Ok(Ok(()));
            };
            let patch =
                serde_json::json!({ "managedFields": owners, "resourceVersion": live.resource_version() });
            Ok(run.world.patch_metadata(&live.key, live.uid().unwrap_or_default(), &patch).await)
        })
        .await
    }

    async fn undo_apply(&mut self, Undo { applied, placeholders, old }: &Undo) -> Result<(), Halt> {
        let live = self.read_applied_object(applied).await?;
        let reverted = revert::with_old_values(applied, &live.body, &old.body)
            .ok_or_else(|| Halt::because("its previous settings may hold a secret, so they were not read"))?;
        Box::pin(self.apply(&reverted, &Expects::MadeBefore, placeholders, &[])).await
    }

    async fn delete_created_object(&mut self, key: &ObjectKey) -> Result<(), Halt> {
        let live = self.read_live_object(key).await?;
        let Some(uid) = live.as_ref().and_then(Object::uid) else { return Ok(()) };
        Box::pin(self.delete_if_ours(key, uid)).await
    }

    /// Reads the live state of an object that the run has applied. Fails if it is gone, or no longer the stack's.
    async fn read_applied_object(&mut self, object: &Object) -> Result<Object, Halt> {
        let live = self.read_expected_object(object, &Expects::MadeBefore).await?;
        live.ok_or_else(|| Halt::because(format!("`{}` is gone", object.key)))
    }
}

/// Describes an object that could not be restored, so that the rollback can go on with the others.
fn describe_if_refused(
    result: Result<(), Halt>,
    key: &ObjectKey,
    state: &str,
) -> Result<Option<Message>, Halt> {
    match result {
        Ok(()) => Ok(None),
        Err(Halt::Stopped { reason, .. }) => {
            Ok(Some(message!("{object} {state}: {reason}", object = Named::from(key), state, reason)))
        }
        Err(halt) => Err(halt),
    }
}
