//! Decides what the guard does next. The guard only makes a repair if the stack file lists the repair and the fault is
//! proven. Every repair runs as an ordinary plan.
//!
//! ```text
//! inactive   decides whether the guard may act at all; a user's run takes priority
//! proofs     finds the proven faults, and those that can only be reported
//! waits      tracks how long each fault has lasted
//! limits     rate limits and circuit breakers
//! vetting    the allowlist of actions for each repair
//! notice     the guard's Events
//! ```
//!
//! These modules use the following terms:
//!
//! - A *needed repair* is the repair for a proven fault of a member, a Secret or the whole cluster. It is *due*
//!   once the fault has lasted long enough and nothing blocks the repair.
//! - A *concern* is a fault that the guard cannot repair and only reports.
//! - A plan's *scope* is the set of repairs that it is limited to.
//! - `begun` always holds the repairs of the journal's unfinished run.
//!
//! For example, a stack of three members allows `lost-node`, and `guard.wait` is five minutes. At 10:00 the guard sees
//! that the node with the volume of `orders-2` was deleted. The decision has a notice and no task, and schedules
//! another check for 10:05. If the fault persists, the other two members are healthy and no limit is reached, the guard
//! then plans the equivalent of `apply --replace orders-2`. That plan becomes the task if it passes vetting.
//!
//! [`decide`] is called for every observation, and again once the guard holds the lock.

use std::collections::BTreeSet;

use jiff::Timestamp;

use super::{Intent, Plan, PlanInputs, Scope, plan};
use crate::{
    desired::Desired,
    value::repair::Repair,
    world::{
        observed::{
            Journal, Observed,
            guard::{DAY, Proofs},
        },
        roster::Roster,
    },
};

mod inactive;
mod limits;
mod notice;
mod proofs;
mod vetting;
mod waits;

pub use inactive::Inactive;
use limits::Limited;
pub(crate) use notice::describe_obstacle;
pub use notice::{Notice, Reason};
use proofs::NeededRepair;
pub(crate) use proofs::scaled_during;
pub use waits::Waits;

/// The guard's decision after one observation.
#[derive(Clone, Debug, Default)]
pub struct Decision {
    /// What the guard does now, if anything.
    pub task: Option<Task>,
    /// Why the guard is inactive, or `None` if it is active. An inactive guard has no task, except that it can
    /// still renew certificates while the members are `Unreachable`.
    pub inactive: Option<Inactive>,
    /// The repairs whose faults are proven, and the unfinished repairs. Includes repairs that are not allowed.
    pub needed: BTreeSet<Repair>,
    /// The notices to publish as Events.
    pub notices: BTreeSet<Notice>,
    /// When the next wait expires, if any is pending.
    pub again_at: Option<Timestamp>,
    /// True if there is no reason to observe the stack again soon.
    pub is_calm: bool,
}

/// Something that a guard does under the lock.
#[derive(Clone, Debug)]
pub enum Task {
    /// Execute the plan, which makes the listed repairs.
    Repair(Proofs, Box<Plan>),
    /// Open a repair's circuit breaker, for the given reason.
    OpenBreaker(Repair, String),
}

/// The inputs to one decision. `journal` is empty if none was found.
#[derive(Clone, Copy)]
struct GuardContext<'a> {
    desired: &'a Desired,
    observed: &'a Observed,
    roster: &'a Roster<'a>,
    journal: &'a Journal,
    now: Timestamp,
}

/// Decides what the guard does and reports after one observation.
///
/// `desired` is the approved stack after [`adjust_to_live`](super::adjust_to_live()), and `observed` has a dry-run
/// result or prediction for each of its objects. `waits` carries state between observations, so pass the same value to
/// every call.
pub fn decide(desired: &Desired, observed: &Observed, waits: &mut Waits, now: Timestamp) -> Decision {
    let mut decision = Decision::default();
    let roster = &Roster::of(&desired.names, observed);
    let no_journal = Journal::default();
    let journal = observed.live.journal.found().unwrap_or(&no_journal);
    let context = GuardContext { desired, observed, roster, journal, now };
    if let Some((why, message)) = inactive::inactive_reason(context) {
        decision.inactive = Some(why);
        decision.notices.extend(message.map(Notice::stood_down));
        // A user's run can look like a fault, so reset the waits. Only a paused guard continues to collect and
        // report proofs.
        if why != Inactive::Paused {
            *waits = Waits::default();
            decision.is_calm = why != Inactive::Unreadable;
            return decision;
        }
    }
    let needed_repairs = proofs::needed_repairs(context, waits);
    let concerns = proofs::find_concerns(context);
    let mut begun = journal.unfinished().map_or_default(|run| run.resolved_intent.repairs.clone());
    waits.forget_cleared_faults(context, &needed_repairs, &concerns);
    decision.needed =
        needed_repairs.iter().map(|needed| needed.repair).chain(begun.keys().copied()).collect();
    decision.is_calm = decision.needed.is_empty() && concerns.iter().all(|concern| concern.wait.is_zero());
    decision.notices.extend(needed_repairs.iter().map(|needed| Notice::for_needed_repair(context, needed)));
    decision.notices.extend(
        journal.guard.breakers.iter().map(|(repair, open)| Notice::for_suspended_repair(*repair, open)),
    );
    for concern in &concerns {
        let is_due = decision.is_due(waits.wait_deadline(&concern.key, concern.wait, now), now);
        if is_due {
            decision.notices.insert(Notice::for_concern(concern));
        }
    }
    let due = decision.due_repairs(context, waits, &needed_repairs, &mut begun);
    if decision.inactive.is_none() && decision.task.is_none() {
        decision.choose_task(context, waits, &due, begun);
    }
    // A guard that is paused or has no allowed repairs only reports.
    if decision.inactive.is_some()
        || desired.stack.guard.iter().flat_map(|guard| guard.allowed()).next().is_none()
    {
        decision.task = None;
    }
    decision.inactive = decision.inactive.or(roster.serves_unseen().then_some(Inactive::Unreachable));
    decision
}

impl Decision {
    /// Returns true if `time` has been reached. Otherwise, makes sure that the guard looks again by `time`, by updating
    /// `again_at`.
    fn is_due(&mut self, time: Timestamp, now: Timestamp) -> bool {
        if time > now {
            self.again_at = Some(self.again_at.map_or(time, |earliest| earliest.min(time)));
        }
        time <= now
    }

    /// Returns true if the limits allow a repair now.
    ///
    /// Otherwise, updates the decision with either a task to open the breaker, or a notice and a time to retry. An
    /// open breaker needs no update, because `decide` already reports it.
    fn is_within_limits(
        &mut self,
        context: GuardContext<'_>,
        repair: Repair,
        needed_repairs: &[&NeededRepair],
    ) -> bool {
        match limits::find_blocking_limit(context, repair, needed_repairs) {
            None => return true,
            Some(Limited::BreakerOpen) => {}
            Some(Limited::Exceeded(reason)) => self.task = Some(Task::OpenBreaker(repair, reason)),
            Some(Limited::Until(time, why)) => {
                self.is_due(time, context.now);
                self.notices.insert(Notice::blocked(repair, why, needed_repairs));
            }
        }
        false
    }

    /// Returns the needed repairs that are due: the stack file names them, they have no obstacle, their wait is
    /// over, and the limits allow them. A repair is made for all of its subjects, or for none.
    ///
    /// Unfinished repairs that are not allowed to resume are removed from `begun`.
    fn due_repairs<'a>(
        &mut self,
        context: GuardContext<'_>,
        waits: &mut Waits,
        all_needed_repairs: &'a [NeededRepair],
        begun: &mut Proofs,
    ) -> Vec<&'a NeededRepair> {
        let mut due = Vec::new();
        for repair in Repair::ALL.iter().copied() {
            let needed_repairs: Vec<&NeededRepair> =
                all_needed_repairs.iter().filter(|needed| needed.repair == repair).collect();
            let resumes = repair.ignores_obstacles_once_begun() && begun.contains_key(&repair);
            let wait_ends = needed_repairs
                .iter()
                .map(|needed| waits.wait_deadline(&needed.key(), needed.wait, context.now))
                .max();
            let Some(wait_ends) = wait_ends else { continue };
            if !context.is_repair_configured(repair) {
                continue;
            }
            let has_waited = self.is_due(wait_ends, context.now);
            if !resumes && let Some(why) = needed_repairs.iter().find_map(|needed| needed.obstacle.as_ref()) {
                self.notices.insert(Notice::blocked(repair, why, &needed_repairs));
                begun.retain(|unfinished, _| !repair.shares_obstacles_with(*unfinished));
            } else if has_waited && self.is_within_limits(context, repair, &needed_repairs) {
                due.extend(needed_repairs);
            } else {
                begun.retain(|unfinished, _| !repair.is_side_effect_of(*unfinished));
            }
        }
        due
    }

    /// Sets the task to the first of these plans that passes vetting:
    ///
    /// - The renewal of certificates. It comes first and alone, because members may not respond until their
    ///   certificates are renewed.
    /// - The unfinished repairs, together with the other repairs that are due.
    /// - Those other repairs alone.
    fn choose_task(
        &mut self,
        context: GuardContext<'_>,
        waits: &mut Waits,
        due: &[&NeededRepair],
        mut begun: Proofs,
    ) {
        let (renewals, others): (Vec<&NeededRepair>, Vec<&NeededRepair>) =
            due.iter().partition(|needed| needed.repair.must_run_first());
        if !renewals.is_empty() {
            self.task = self.plan_repair(context, waits, &renewals, Proofs::new());
        }
        // An unfinished renewal is only resumed alone, when no other repair is unfinished or due.
        if begun.len() > 1 || !others.is_empty() {
            begun.retain(|unfinished, _| !unfinished.must_run_first());
        }
        begun.retain(|repair, _| self.is_within_limits(context, *repair, &[]));
        if self.task.is_none() && !begun.is_empty() {
            self.task = self.plan_repair(context, waits, &others, begun);
        }
        // An unfinished repair that is stuck must not keep the other repairs waiting.
        if self.task.is_none() && !others.is_empty() {
            self.task = self.plan_repair(context, waits, &others, Proofs::new());
        }
    }

    /// Plans one run for `needed_repairs` and the unfinished repairs in `begun`. The plan counts the needed repairs
    /// against the guard's limits. If vetting rejects the plan, adds a notice and returns `None`. For example, the plan
    /// could be blocked, or have a step that is forbidden to the guard.
    fn plan_repair(
        &mut self,
        context: GuardContext<'_>,
        waits: &mut Waits,
        needed_repairs: &[&NeededRepair],
        begun: Proofs,
    ) -> Option<Task> {
        let GuardContext { desired, observed, now, .. } = context;
        let (scope, mut intent) = scope_and_intent(context, needed_repairs, begun.clone());
        intent.scope = Some(scope.clone());
        let recorded = context.journal.guard.repairs_within(DAY, now);
        let added = needed_repairs.iter().filter_map(|needed| limits::counter_entry_for(context, needed));
        let counters: Vec<_> = recorded.cloned().chain(added).collect();
        let plan = plan(PlanInputs {
            guard_counters: Some(&counters),
            ..PlanInputs::new(desired, observed, &intent, now)
        });
        if let Some(why) = vetting::objection(context, &scope, &plan) {
            self.notices
                .extend(scope.repairs.keys().map(|repair| Notice::blocked(*repair, &why, needed_repairs)));
            return None;
        }
        // The proof of a lost volume may be too old to justify deleting the PVC, so first recreate the pod to get a
        // fresh proof. We do this after vetting, to avoid repeatedly recreating the pod of a member that cannot be
        // replaced anyway.
        if let Some((needed, (ordinal, id))) =
            needed_repairs.iter().find_map(|needed| Some((*needed, needed.stale_proof?)))
        {
            waits.record_retry(id, needed.pod_uid.as_deref()?, now);
            let needed = needed
                .clone()
                .with_pod_recreation_only(ordinal, "the waiting period has ended, so the pod is recreated to check whether the volume still fails");
            return self.plan_repair(context, waits, &[&needed], begun);
        }
        Some(Task::Repair(scope.repairs, Box::new(plan)))
    }
}

/// Translates needed repairs into a request to the planner: the scope that the plan is limited to, and the flags that a
/// user would type. If a repair only asks for a new pod, the scope is reduced to recreating that pod, and no member is
/// replaced.
fn scope_and_intent(
    context: GuardContext<'_>,
    needed_repairs: &[&NeededRepair],
    begun: Proofs,
) -> (Scope, Intent) {
    let GuardContext { desired, roster, .. } = context;
    let mut scope =
        Scope { repairs: begun, recreate: needed_repairs.iter().find_map(|needed| needed.recreate) };
    for repair in needed_repairs.iter().map(|needed| needed.repair) {
        let proofs = needed_repairs
            .iter()
            .filter(|needed| needed.repair == repair)
            .map(|needed| needed.proof.as_str());
        scope.repairs.insert(repair, proofs.collect::<Vec<_>>().join("; "));
    }
    if scope.recreate.is_some() {
        scope.repairs.retain(|repair, _| *repair == Repair::LostVolume);
    }
    // Scaling down deletes the data of members without PVCs. Those members must be repaired in the same run, because no
    // member can join while another is down.
    if scope.any(Repair::scales)
        && context.is_repair_configured(Repair::LostPod)
        && proofs::has_lost_pods(context)
    {
        scope.repairs.entry(Repair::LostPod).or_insert_with(|| {
            "members have lost their pods while the StatefulSet was being scaled".to_owned()
        });
    }
    let shrinks = roster.members().skip(desired.stack.members.into()).any(|member| member.listed.is_some());
    // A guard keeps the PVCs of the members that leave in a shrink, so a shrink needs no snapshot.
    let needs_snapshot = |repair: Repair| {
        repair.needs_snapshot(desired.names.data_in_pods) && !(repair == Repair::Sizes && shrinks)
    };
    let replaced =
        needed_repairs.iter().filter(|needed| needed.repair.replaces() && scope.recreate.is_none());
    let intent = Intent {
        replace: replaced.map(|needed| needed.subject.clone()).collect(),
        skip_snapshot: !scope.any(needs_snapshot)
            || desired.stack.guard.as_ref().is_some_and(|guard| guard.skip_snapshot),
        ..Intent::default()
    };
    (scope, intent)
}

impl GuardContext<'_> {
    /// Returns true if `guard.repairs` lists the repair, regardless of `guard.mode`.
    fn is_repair_configured(&self, repair: Repair) -> bool {
        self.desired.stack.guard.as_ref().is_some_and(|guard| guard.repairs.contains(&repair))
    }
}
