//! The disruption budget while the number of voters changes: at no step may a drain take the quorum.
//!
//! The stack file gives the budget for the end. Until then it follows the voters that etcd has. The
//! pod of a member that was just removed may still count as Ready, so one more pod must stay up until
//! that one is deleted.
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
        model::given::Given,
        ownership::field_owner,
    },
    value::{field::Path, object::Object},
};

const FIELD: &str = "spec.minAvailable";

/// When the budget is applied, and with which `minAvailable`.
#[derive(Debug, Default)]
pub struct Schedule {
    /// Before any move, together with the other objects.
    first: Option<usize>,
    /// At the start of the move with this index.
    raise: Option<(usize, usize)>,
    /// After the move with this index.
    lower: Option<(usize, usize)>,
    /// Whether the lowering is part of what the stack file asks for, and so worth a step of its own.
    is_lasting: bool,
}

/// Schedules the budget around the moves. A lower budget that has to wait for a later plan is taken
/// out of the changes.
pub fn schedule(given: Given<'_>, moves: &[Moved], found: &mut Comparison) -> Schedule {
    let Some(budget) = &given.desired.budget else { return Schedule::default() };
    let live = given.observed.live.object(&budget.key);
    let is_changed = found.changes.iter().any(|change| change.key == budget.key);
    // The stack file may leave the field to another manager.
    let Some(wanted) = min_available(budget) else {
        return Schedule { first: is_changed.then_some(0), ..Schedule::default() };
    };
    let (has, now) = (live.and_then(min_available), needed_now(given));
    let needs: Vec<usize> = moves.iter().map(|one| needed_during(given, one)).collect();
    let last = wanted.max(moves.last().map_or(now, |one| needed_in(given, &one.after)));
    let peak = needs.iter().copied().fold(last, usize::max);
    let first = if peak.max(now) > wanted { wanted.max(now).max(has.unwrap_or(0)) } else { wanted };
    let raise = needs.iter().position(|need| *need > first).map(|index| (index, peak));
    let held = raise.map_or(first, |(_, raised)| raised);
    let after = needs.iter().rposition(|need| *need > last).or(moves.len().checked_sub(1));
    let lower = if held > last { after.map(|index| (index, last)) } else { None };
    let ends = lower.map_or(held, |(_, lowered)| lowered);
    let has_other_changes = other_changes(found, budget);
    if Some(ends) == has && ends != wanted {
        postpone(found, budget);
    }
    let first = (has_other_changes || is_changed && has.is_none() || has.is_some_and(|has| has != first))
        .then_some(first);
    // The dry-run only finds other owners if the value that it asks about differs.
    if let Some(live) = live
        && has == Some(wanted)
        && held != wanted
    {
        let field = [Path::of(&["spec", "minAvailable"])];
        found.blocked.extend(field_owner::contested(given, budget, live, &field));
    }
    let is_lasting = has.is_some_and(|has| has > last);
    Schedule { first, raise, lower, is_lasting }
}

impl Schedule {
    /// The apply that comes with the other objects, if there is one.
    pub fn first(&self, inputs: &Inputs<'_>) -> Option<Action> {
        set_to(inputs, self.first?)
    }

    /// The step of a move with what the budget needs of it, and the step that follows it, if any.
    pub fn with_budget_steps(&self, inputs: &Inputs<'_>, index: usize, mut step: Step) -> Vec<Step> {
        let due =
            |entry: Option<(usize, usize)>| entry.filter(|(at, _)| *at == index).map(|(_, value)| value);
        step.actions.splice(0..0, due(self.raise).and_then(|value| set_to(inputs, value)));
        let Some((least, lower)) = due(self.lower).and_then(|value| Some((value, set_to(inputs, value)?)))
        else {
            return vec![step];
        };
        // A pod that the step itself has deleted no longer counts. Any other must be waited for.
        let deletes_pod =
            |action: &Action| matches!(action, Action::Empty { .. } | Action::DeleteClaim { .. });
        if !self.is_lasting && step.actions.iter().any(deletes_pod) {
            step.actions.push(lower);
            return vec![step];
        }
        let (key, members) = (inputs.desired.names.budget(), inputs.desired.stack.members);
        let of = if least <= members.into() { format!(" of {members}") } else { String::new() };
        vec![step, Step::new(format!("apply {key}: {least}{of} must stay up"), vec![lower])]
    }
}

fn set_to(inputs: &Inputs<'_>, least: usize) -> Option<Action> {
    let mut budget = inputs.desired.budget.clone()?;
    if let Some(field) = budget.body.pointer_mut("/spec/minAvailable") {
        *field = json!(least);
    }
    Some(apply(inputs, &budget, Vec::new()))
}

fn min_available(budget: &Object) -> Option<usize> {
    usize::try_from(budget.body.pointer("/spec/minAvailable")?.as_u64()?).ok()
}

/// Whether the budget changes in more than its number. Foreign fields are removed without an apply.
fn other_changes(found: &Comparison, budget: &Object) -> bool {
    let mut changes = found.changes.iter().filter(|change| change.key == budget.key);
    changes.any(|change| change.verb != Verb::Update || change.fields.iter().any(|field| field.path != FIELD))
}

fn postpone(found: &mut Comparison, budget: &Object) {
    let Some(index) = found.changes.iter().position(|change| change.key == budget.key) else { return };
    let change = &mut found.changes[index];
    change.fields.retain(|field| field.path != FIELD);
    if change.verb == Verb::Update && change.fields.is_empty() {
        found.changes.remove(index);
        found.unchanged.push(budget.key.clone());
    }
}

/// What the members need as they are. If none answers, the journal knows how many vote.
fn needed_now(Given { desired, observed, roster, .. }: Given<'_>) -> usize {
    let recorded = || observed.live.journal.found().map_or(0, |journal| journal.members.len());
    let voters = if roster.reading.is_some() { roster.voters() } else { recorded() };
    let has_pods = roster.members().any(|known| known.pod.is_some());
    if has_pods { must_stay_up(&desired.names, voters) } else { 0 }
}

fn needed_in(given: Given<'_>, state: &State) -> usize {
    if state.replicas == 0 && state.recreate.gone.is_none() {
        return 0;
    }
    // The members that a restore stops are not part of its state.
    if state.restore.is_some() {
        return needed_now(given);
    }
    let has_left = |ordinal: &usize| {
        !state.members.contains_key(ordinal) && state.claims.get(ordinal) == Some(&Volume::Old)
    };
    must_stay_up(&given.desired.names, state.tally().voters) + (0..state.replicas).filter(has_left).count()
}

fn needed_during(given: Given<'_>, Moved { before, after, .. }: &Moved) -> usize {
    // Such a move removes the voter first, and its pod second.
    let retires = after.voters() < before.voters() && after.replicas < before.replicas;
    needed_in(given, before).max(needed_in(given, after) + usize::from(retires))
}
