//! Asks the adviser what to do about a plan that the cluster's health blocks. Such a blocker only states the fact.

use super::{
    Advice, Blocked, Code, Intent, Plan, PlanInputs, commands::Found, finish::plan_without_advice,
    remedy::advice,
};
use crate::value::command::Target;

/// The blockers that are about the cluster's health.
const OF_HEALTH: [Code; 7] = [
    Code::Alarm,
    Code::Gap,
    Code::MemberLost,
    Code::NoQuorum,
    Code::PvcLost,
    Code::Unhealthy,
    Code::UnstartedVoter,
];

/// Plans the changes from the observed state to the desired state.
pub fn plan(inputs: PlanInputs<'_>) -> Plan {
    let PlanInputs { desired, observed, now, file, caller, .. } = inputs;
    let mut plan = plan_without_advice(inputs);
    if let Some(index) =
        plan.blocked.iter().position(|blocked| OF_HEALTH.iter().any(|code| blocked.is(*code)))
        && !names_operation(&plan.blocked[index])
        && let Some(advice) = advice_for(inputs, &plan)
    {
        let mut step = advice.into_message();
        match (caller.and_then(|caller| caller.commands.as_ref()), file) {
            (Some(commands), _) => commands.complete(&mut step, Found { desired, observed, now }),
            (None, Some(file)) => step.set_target(&Target::file(file.path)),
            (None, None) => {}
        }
        plan.set_next_step(index, step);
    }
    plan
}

/// Whether the blocker's own help has a command to run. A lost quorum's has, because that also blocks an unfinished
/// `destroy`, about which the adviser says nothing.
fn names_operation(blocked: &Blocked) -> bool {
    blocked.help_message().commands().any(|command| command.intent().is_some())
}

/// Suggests a fix if `plan`, which was made from `inputs`, is blocked or would leave the cluster unhealthy.
pub(crate) fn advice_for(inputs: PlanInputs<'_>, plan: &Plan) -> Option<Advice> {
    let PlanInputs { desired, observed, intent, now, .. } = inputs;
    let plain = Intent::default();
    if *intent == plain {
        return advice(desired, observed, plan, now);
    }
    if plan.blocked.is_empty() || intent.end.is_some() || intent.scope.is_some() || plan.against.is_some() {
        return None;
    }
    advice(desired, observed, &plan_without_advice(PlanInputs::new(desired, observed, &plain, now)), now)
}
