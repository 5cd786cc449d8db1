//! Recognizes members that have been down since a run changed their pod template, and says how to get them back.
//!
//! For example, a run raises the CPU request and is killed while `orders-2` is Pending. The StatefulSet keeps the new
//! template, so the next pod that is evicted would be Pending too. The volumes are sound, and the fix is to revert the
//! edit.

use std::collections::BTreeSet;

use jiff::{SignedDuration, Timestamp};

use super::{Draft, WarningCode, objects::adjust::has_settings_of};
use crate::{
    desired::Desired,
    value::{
        command::Command,
        member::Role,
        message::{Message, message},
        quantity::join_with_and,
    },
    world::{
        observed::{
            Journal, Live, Pod,
            template_record::{HelmRevision, TemplateRecord, Trial},
        },
        roster::{MemberFacts, Roster},
        rules::starting::{StartFailure, has_never_started},
    },
};

/// How long a member without errors counts as restarting.
const RESTART_TIME: SignedDuration = SignedDuration::from_mins(10);

/// The setting that cannot be reverted once a run has begun to grow the volumes, and the reason.
pub(super) const KEEP_SIZE: &str = "`storage.size`, because a volume can never shrink";

/// Returns the journal's record of changes to the pod template.
pub(crate) fn read_record(live: &Live) -> TemplateRecord {
    live.journal.found().map_or_default(|journal| journal.template_change.clone())
}

/// The members that have been down since their pod template changed.
pub(crate) struct FailedStart<'a> {
    desired: &'a Desired,
    live: &'a Live,
    trial: Trial,
    /// The members' ordinals and pods.
    pods: Vec<(usize, &'a Pod)>,
    /// Whether any of the members is known to be unable to start. The others may only be slow.
    pub has_errors: bool,
}

impl<'a> FailedStart<'a> {
    /// Finds the members whose pods have the new template and have never served. Members whose volumes show a fault are
    /// left out, because reverting the edit would not help them.
    pub fn find(desired: &'a Desired, live: &'a Live, roster: &Roster<'a>) -> Option<Self> {
        let trial = read_record(live).trial?;
        let run = live.journal.found()?.run.as_ref()?;
        let has_failed_since_change = |member: &MemberFacts<'_>, pod: &Pod| match run.finished_at {
            None => is_failing(member) || !pod.was_ready(),
            // A retry with nothing left to restart finishes the run, even though the last member is still down.
            Some(finished) => !pod.was_ready() && pod.created.is_some_and(|created| created <= finished),
        };
        let is_affected = |member: &&MemberFacts<'_>| {
            member.pod.is_some_and(|pod| {
                !pod.ready
                    && !pod.terminating
                    && has_new_template(&trial, pod)
                    && has_failed_since_change(member, pod)
            })
        };
        let down = roster.members().filter(|member| is_down_with_sound_volume(member));
        let down = down.filter(|member| !trial.already_down.contains(&member.ordinal));
        let affected = Vec::from_iter(down.filter(is_affected));
        let has_errors = affected.iter().any(|member| is_failing(member));
        let pods = Vec::from_iter(affected.iter().filter_map(|member| Some((member.ordinal, member.pod?))));
        (!pods.is_empty()).then_some(FailedStart { desired, live, trial, pods, has_errors })
    }

    fn includes(&self, ordinal: usize) -> bool {
        self.pods.iter().any(|(down, _)| *down == ordinal)
    }

    /// Whether the plan gives one of the members a new pod, which means that the stack file has changed again.
    pub fn is_addressed_by(&self, plan: &Draft) -> bool {
        let mut restarted = plan.steps.iter().flat_map(|step| step.rolling_restarts());
        restarted.any(|ordinal| self.includes(ordinal))
            && (!plan.resolved_intent.restart.is_empty() || !self.has_tried_this_file())
    }

    /// Whether an unfinished run of this stack file has given the members their current pods. A plan may still restart
    /// them, for example because it has yet to recreate the StatefulSet.
    fn has_tried_this_file(&self) -> bool {
        let run = self.live.journal.found().and_then(Journal::unfinished).filter(|run| run.steps.done > 0);
        let current = self.live.object(&self.desired.stateful_set.key).and_then(|set| set.update_revision());
        run.is_some_and(|run| has_settings_of(&run.stack, self.desired, self.live))
            && !self.is_file_reverted()
            && self.pods.iter().all(|(_, pod)| pod.revision.as_deref() == current)
    }

    /// Whether the stack file is back to what it was before the change.
    pub fn is_file_reverted(&self) -> bool {
        self.trial.is_reverted_by(&self.desired.stack_hash())
    }

    pub fn names(&self) -> String {
        join_with_and(&Vec::from_iter(self.pods.iter().map(|(_, pod)| pod.name.as_str())))
    }

    /// Says which members are down, and what that means for the others.
    pub fn describe(&self) -> String {
        let has = if self.pods.len() == 1 { "has" } else { "have" };
        let has_other_pods = self.live.pods.found().is_some_and(|all| all.len() > self.pods.len());
        let risk = if has_other_pods {
            ", and any other pod that is deleted or evicted may fail in the same way"
        } else {
            ""
        };
        format!("{} {has} been down since a run changed the pod template{risk}", self.names())
    }

    /// Says how to get the members back.
    pub fn describe_fix(&self) -> Message {
        let keep = settings_to_keep(&self.trial, self.live);
        let fix = describe_fix(self.desired, self.live, self.trial.helm.as_ref(), keep.as_deref());
        if self.has_errors {
            fix
        } else {
            message!(
                "wait for {members} to start. If that takes longer than usual, {fix}",
                members = self.names(),
                fix
            )
        }
    }
}

/// If the edit must not be reverted as a whole, says which settings have to stay, and why.
pub(super) fn settings_to_keep(trial: &Trial, live: &Live) -> Option<String> {
    let mut pods = live.pods.found().into_iter().flatten();
    let has_run = pods.any(|pod| has_new_template(trial, pod) && !has_never_started(pod));
    let settings = [
        (
            trial.changes_version && has_run,
            "`cluster.version`, because the new version of etcd may have opened the data",
        ),
        (
            trial.changes_trust,
            "the settings for TLS and authentication, because the run may already have applied them",
        ),
        (trial.grows_volumes, KEEP_SIZE),
    ];
    let kept = Vec::from_iter(settings.into_iter().filter_map(|(stays, text)| stays.then_some(text)));
    (!kept.is_empty()).then(|| kept.join(", and "))
}

/// Returns the members that are down with a fault which no recorded change to the pod template has caused.
pub(super) fn down_for_other_reasons(desired: &Desired, live: &Live, roster: &Roster<'_>) -> BTreeSet<usize> {
    let failed = FailedStart::find(desired, live, roster);
    let has_fault = |member: &&MemberFacts<'_>| {
        member
            .pod
            .is_some_and(|pod| !pod.ready && !pod.terminating && (is_failing(member) || pod.was_ready()))
    };
    let down = roster.members().filter(has_fault).map(|member| member.ordinal);
    down.filter(|ordinal| !failed.as_ref().is_some_and(|failed| failed.includes(*ordinal))).collect()
}

/// Says how to get rid of a bad edit. `keep` lists the settings that must not be reverted.
pub(super) fn describe_fix(
    desired: &Desired,
    live: &Live,
    helm: Option<&HelmRevision>,
    keep: Option<&str>,
) -> Message {
    match (keep, helm) {
        (Some(keep), Some(_)) => message!("correct the Helm values and upgrade again. Keep {keep}", keep),
        (Some(keep), None) => {
            message!("correct the edit in the stack file, and apply that file. Keep {keep}", keep)
        }
        (None, None) => "revert or correct the edit in the stack file, and apply that file".into(),
        (None, Some(helm)) => describe_helm_rollback(desired, live, helm),
    }
}

/// Says how to return a Helm release to its earlier values.
fn describe_helm_rollback(desired: &Desired, live: &Live, helm: &HelmRevision) -> Message {
    if live.journal.found().is_some_and(|journal| journal.expect_required_since.is_some()) {
        let revision =
            helm.number.map_or("the last good revision".to_owned(), |number| format!("revision {number}"));
        return message!(
            "upgrade the Helm release with corrected values or those of {revision}, and a new digest in \
             `tool.expect`. `helm rollback` would reuse an old digest, and may be refused",
            revision
        );
    }
    match helm.number {
        Some(number) => {
            let namespace = &desired.names.namespace;
            let rollback = Command::helm(["-n", namespace, "rollback", &helm.release]).arg(number);
            message!("correct the Helm values, or run {rollback}", rollback)
        }
        None => "correct or revert the Helm values, and upgrade or sync again".into(),
    }
}

fn has_new_template(trial: &Trial, pod: &Pod) -> bool {
    pod.revision.as_ref().is_some_and(|revision| {
        *revision != trial.previous_revision && !trial.older_revisions.contains(revision)
    })
}

/// Whether the member's pod cannot start. A pod in a crash loop also counts during the moments in which it runs.
fn is_failing(member: &MemberFacts<'_>) -> bool {
    let events = member.evidence().map_or(&[][..], |evidence| &evidence.events);
    member.pod.is_some_and(|pod| StartFailure::of(pod, events).is_some() || pod.restarts >= 2)
}

fn is_down_with_sound_volume(member: &MemberFacts<'_>) -> bool {
    let is_learner = member.listed.is_some_and(|entry| entry.role == Role::Learner);
    let has_fault =
        member.cannot_start_again() || member.recorded_pvc_problem().is_some() || member.is_out_of_disk();
    member.record.is_some() && !is_learner && member.response().is_none() && !has_fault
}

/// Warns if an applicable plan leaves members down that cannot start with a run's pod template.
pub(super) fn add_warning(plan: &mut Draft, desired: &Desired, live: &Live, roster: &Roster<'_>) {
    if let Some(failed) = FailedStart::find(desired, live, roster)
        && failed.has_errors
        && !failed.is_addressed_by(plan)
        && !failed.is_file_reverted()
        && plan.is_applicable()
        && plan.resolved_intent.end.is_none()
    {
        let text = message!("{problem}: {fix}", problem = failed.describe(), fix = failed.describe_fix());
        plan.warnings.push(WarningCode::FailedStart.warning(text));
    }
}

/// Returns the only member that is down, if an unfinished run has deleted its pod and the new pod shows no errors.
pub(super) fn restarting_member<'a>(live: &Live, roster: &'a Roster<'_>, now: Timestamp) -> Option<&'a str> {
    let run = live.journal.found().and_then(Journal::unfinished)?;
    let is_down = |member: &&MemberFacts<'_>| member.record.is_some() && member.response().is_none();
    let down = Vec::from_iter(roster.members().filter(is_down));
    let [member] = down.as_slice() else { return None };
    let is_recent = |at: Timestamp| now.duration_since(at) < RESTART_TIME;
    let is_restarting = match member.pod {
        Some(pod) if pod.terminating => {
            pod.finalizers.is_empty() && is_recent(pod.unready_since.unwrap_or(now))
        }
        Some(pod) => {
            // A pod's creation time has a resolution of one second.
            let is_new = |at: Timestamp| at.as_second() >= run.changing_since().as_second() && is_recent(at);
            pod.created.is_some_and(is_new)
                && pod.problem.is_none()
                && !is_failing(member)
                && pod.restarts == 0
                && !pod.was_ready()
        }
        None => member.is_pod_wanted && member.refusal.is_none() && is_recent(run.started_at),
    };
    let has_fault = member.not_ready_node().is_some() || member.certain_cause().is_some();
    let only_restarts = run.resolved_intent.replace.is_empty() && run.resolved_intent.restore.is_none();
    (is_restarting && only_restarts && !has_fault && is_down_with_sound_volume(member))
        .then_some(member.name.as_str())
}
