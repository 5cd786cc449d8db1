//! Chooses the advice that `status` prints after `Next:`.

use jiff::Timestamp;

use super::{Next, State};
use crate::{
    desired::Desired,
    plan::{self, Advice, Code, Plan, Remedy, move_in::Unfinished},
    value::message::{Message, message},
    world::observed::Observed,
};

/// The observation and conclusions that the advice is based on.
#[derive(Clone, Copy)]
pub struct Situation<'a> {
    /// The plan without one-time operations.
    pub plan: &'a Plan,
    pub desired: &'a Desired,
    pub observed: &'a Observed,
    pub state: State,
    pub next: Option<Next>,
    /// The run that holds the lock.
    pub lock_holder: Option<&'a str>,
    pub now: Timestamp,
}

/// Returns the first advice that applies:
///
/// 1. The result of the rules in `plan::remedy`.
/// 2. Correct an edit that was rolled back, or resume an unfinished run.
/// 3. A fallback, so that the user always gets advice when the cluster is down, or when a run cannot be resumed.
pub fn remedy(
    Situation { plan, desired, observed, state, next, lock_holder, now }: Situation<'_>,
) -> Option<Advice> {
    let is_down = state == State::Unhealthy || Unfinished::of(desired, observed).is_some();
    let cannot_resume = state == State::Healthy && next == Some(Next::Plan);
    let needs_advice = (is_down || cannot_resume) && next != Some(Next::ApplyAgain) && plan.against.is_none();
    let rollback_caveat = plan::rollback_caveat(plan, desired, &observed.live);
    if let Some(advice) = plan::advice(desired, observed, plan, now) {
        return Some(advice);
    }
    let rolled_back = if lock_holder.is_none() {
        plan::rollback::advice_after_rollback(plan, desired, &observed.live)
    } else {
        None
    };
    rolled_back
        .map(|what| Remedy::ByHand { what })
        .or_else(|| resume_advice_with_allowances(plan, &rollback_caveat, next))
        .map(Advice::from)
        .or_else(|| needs_advice.then(|| plan::fallback_remedy(plan, &rollback_caveat, lock_holder, now)))
}

/// The state of the stack's latest run.
#[derive(Clone, Copy)]
pub enum RunState {
    /// A run holds the lock.
    InProgress,
    /// The last run did not finish, a learner is left over, or no cluster is recorded.
    Interrupted,
    Finished,
}

/// Returns the basic next step, without flags. Returns `None` while a run is in progress or if there is no step to
/// suggest.
pub fn basic_next_step(plan: &Plan, state: State, run: RunState) -> Option<Next> {
    let is_interrupted = match run {
        RunState::InProgress => return None,
        RunState::Interrupted => true,
        RunState::Finished => false,
    };
    let forbidden = plan.blocked.iter().any(|blocked| blocked.is(Code::MissingPermissions));
    match state {
        State::Absent | State::Unknown if forbidden => Some(Next::Rights),
        State::Absent if plan.is_applicable() => Some(Next::Apply),
        State::Absent | State::Unknown => Some(Next::Plan),
        State::Healthy | State::Unhealthy | State::Hibernating if plan.is_applicable() && is_interrupted => {
            Some(Next::ApplyAgain)
        }
        State::Healthy if is_interrupted && !plan.blocked.is_empty() => Some(Next::Plan),
        State::Unhealthy if !plan.is_empty() || !plan.blocked.is_empty() => Some(Next::Plan),
        State::Healthy | State::Unhealthy | State::Hibernating => None,
    }
}

/// Returns the command that resumes an unfinished run, if that command needs `--allow` flags.
fn resume_advice_with_allowances(
    plan: &Plan,
    rollback_caveat: &Message,
    next: Option<Next>,
) -> Option<Remedy> {
    let flags = plan.grants().flags();
    let purpose = message!("resumes the run that did not finish{rollback_caveat}", rollback_caveat);
    (next == Some(Next::ApplyAgain) && !flags.is_empty()).then_some(Remedy::Apply { flags, purpose })
}
