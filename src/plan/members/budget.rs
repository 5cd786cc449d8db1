//! Adjusts the PodDisruptionBudget while members join or leave, so that a node drain can never break quorum.
//!
//! The stack file determines the final `minAvailable`. Until then, the value follows the current number of voters.
//! A removed member's pod may still count as Ready, so the value is one higher until that pod is deleted.
//!
//! ```text
//! 5 -> 3 members   minAvailable 3, raised to 4, remove 4, remove 3, lowered to 2
//! replace 1 of 3   minAvailable 2, raised to 3, remove 1, delete its pod, lowered to 2, add 1
//! ```

use serde_json::json;

use super::procedures::{Moved, State, Volume};
use crate::{
    desired::must_stay_up,
    plan::{
        Action, Step, Verb,
        actions::{Inputs, apply},
        compare::Comparison,
        model::context::PlanContext,
        ownership::field_owner,
    },
    value::{field::Path, object::Object},
};

const MIN_AVAILABLE_PATH: &str = "spec.minAvailable";

/// When the budget is applied, and with which `minAvailable`.
#[derive(Debug, Default)]
pub struct Schedule {
    /// The value to apply along with the other objects, before the first move.
    first: Option<usize>,
    /// An increase, applied at the start of a move.
    raise: Option<Adjustment>,
    /// A decrease, applied after a move.
    lower: Option<Adjustment>,
    /// Whether `minAvailable` ends up below its live value. Such a decrease always gets its own step.
    is_permanent_decrease: bool,
}

/// A change to `minAvailable` that accompanies one move.
#[derive(Clone, Copy, Debug)]
struct Adjustment {
    move_index: usize,
    min_available: usize,
}

/// Decides when the budget changes during the moves. A decrease that must wait for a later plan is removed from
/// `comparison`.
pub fn schedule(context: PlanContext<'_>, moves: &[Moved], comparison: &mut Comparison) -> Schedule {
    let Some(budget) = &context.desired.budget else { return Schedule::default() };
    let live = context.observed.live.object(&budget.key);
    let is_changed = comparison.changes.iter().any(|change| change.key == budget.key);
    // The stack file may leave the field to another manager.
    let Some(wanted) = min_available(budget) else {
        return Schedule { first: is_changed.then_some(0), ..Schedule::default() };
    };
    let live_value = live.and_then(min_available);
    let now = min_available_now(context);
    let needs: Vec<usize> = moves.iter().map(|moved| min_available_during_move(context, moved)).collect();
    let last = wanted.max(moves.last().map_or(now, |moved| min_available_for_state(context, &moved.after)));
    let peak = needs.iter().copied().fold(last, usize::max);
    let first = if peak.max(now) > wanted { wanted.max(now).max(live_value.unwrap_or(0)) } else { wanted };
    let raise = needs
        .iter()
        .position(|need| *need > first)
        .map(|move_index| Adjustment { move_index, min_available: peak });
    let highest_value = raise.map_or(first, |raise| raise.min_available);
    let after = needs.iter().rposition(|need| *need > last).or(moves.len().checked_sub(1));
    let lower = if highest_value > last {
        after.map(|move_index| Adjustment { move_index, min_available: last })
    } else {
        None
    };
    let final_value = lower.map_or(highest_value, |lower| lower.min_available);
    let has_other_changes = has_changes_besides_min_available(comparison, budget);
    if Some(final_value) == live_value && final_value != wanted {
        postpone_min_available(comparison, budget);
    }
    let first = (has_other_changes
        || is_changed && live_value.is_none()
        || live_value.is_some_and(|live_value| live_value != first))
    .then_some(first);
    // A dry run only reports a field manager conflict for a value that it changes. `minAvailable` ends at its live
    // value here, so the dry run misses the temporary change. We look for other managers ourselves.
    if let Some(live) = live
        && live_value == Some(wanted)
        && highest_value != wanted
    {
        let field = [Path::of(&["spec", "minAvailable"])];
        comparison.blocked.extend(field_owner::field_conflict_blockers(context, budget, live, &field));
    }
    let is_permanent_decrease = live_value.is_some_and(|live_value| live_value > last);
    Schedule { first, raise, lower, is_permanent_decrease }
}

impl Schedule {
    /// Returns the action that applies the budget before the first move, if one is needed.
    pub fn initial_action(&self, inputs: &Inputs<'_>) -> Option<Action> {
        apply_min_available(inputs, self.first?)
    }

    /// Adds the scheduled budget changes to the step of move `index`. A decrease may become a second step.
    pub fn with_budget_steps(&self, inputs: &Inputs<'_>, index: usize, mut step: Step) -> Vec<Step> {
        let due = |adjustment: Option<Adjustment>| {
            let adjustment = adjustment?;
            (adjustment.move_index == index).then_some(adjustment.min_available)
        };
        step.actions.splice(0..0, due(self.raise).and_then(|value| apply_min_available(inputs, value)));
        let Some((least, lower)) =
            due(self.lower).and_then(|value| Some((value, apply_min_available(inputs, value)?)))
        else {
            return vec![step];
        };
        // The budget can only be lowered once the pod no longer counts as Ready. If this step does not delete the pod,
        // a separate step lowers the budget after this step's waits.
        let deletes_pod = |action: &Action| matches!(action, Action::Empty { .. } | Action::DeletePvc { .. });
        if !self.is_permanent_decrease && step.actions.iter().any(deletes_pod) {
            step.actions.push(lower);
            return vec![step];
        }
        let key = inputs.desired.names.budget();
        let members = inputs.desired.stack.members;
        let of = if least <= members.into() { format!(" of {members}") } else { String::new() };
        vec![step, Step::new(format!("apply {key}: {least}{of} must stay up"), vec![lower])]
    }
}

fn apply_min_available(inputs: &Inputs<'_>, least: usize) -> Option<Action> {
    let mut budget = inputs.desired.budget.clone()?;
    if let Some(field) = budget.body.pointer_mut("/spec/minAvailable") {
        *field = json!(least);
    }
    Some(apply(inputs, &budget, Vec::new()))
}

fn min_available(budget: &Object) -> Option<usize> {
    usize::try_from(budget.body.pointer("/spec/minAvailable")?.as_u64()?).ok()
}

/// Returns true if the budget has changes besides `minAvailable`. Removing foreign fields does not count, because
/// it needs no apply.
fn has_changes_besides_min_available(comparison: &Comparison, budget: &Object) -> bool {
    let mut changes = comparison.changes.iter().filter(|change| change.key == budget.key);
    changes.any(|change| {
        change.verb != Verb::Update || change.fields.iter().any(|field| field.path != MIN_AVAILABLE_PATH)
    })
}

fn postpone_min_available(comparison: &mut Comparison, budget: &Object) {
    let Some(index) = comparison.changes.iter().position(|change| change.key == budget.key) else { return };
    let change = &mut comparison.changes[index];
    change.fields.retain(|field| field.path != MIN_AVAILABLE_PATH);
    if change.verb == Verb::Update && change.fields.is_empty() {
        comparison.changes.remove(index);
        comparison.unchanged.push(budget.key.clone());
    }
}

/// Returns the `minAvailable` that the current voters need. Uses the journal's count if no member responds.
fn min_available_now(PlanContext { desired, observed, roster, .. }: PlanContext<'_>) -> usize {
    let recorded = || observed.live.journal.found().map_or(0, |journal| journal.members.len());
    let voters = if roster.etcd_state.is_some() { roster.voters() } else { recorded() };
    let has_pods = roster.members().any(|member| member.pod.is_some());
    if has_pods { must_stay_up(&desired.names, voters) } else { 0 }
}

fn min_available_for_state(context: PlanContext<'_>, state: &State) -> usize {
    if state.replicas == 0 && state.recreate.gone.is_none() {
        return 0;
    }
    // During a restore, `state` does not list the members that are about to stop.
    if state.restore.is_some() {
        return min_available_now(context);
    }
    let has_left = |ordinal: &usize| {
        !state.members.contains_key(ordinal) && state.pvcs.get(ordinal) == Some(&Volume::Old)
    };
    must_stay_up(&context.desired.names, state.tally().voters) + (0..state.replicas).filter(has_left).count()
}

fn min_available_during_move(context: PlanContext<'_>, Moved { before, after, .. }: &Moved) -> usize {
    // Scaling down removes the voter before its pod, so there is briefly one extra Ready pod.
    let retires = after.voters() < before.voters() && after.replicas < before.replicas;
    min_available_for_state(context, before)
        .max(min_available_for_state(context, after) + usize::from(retires))
}
