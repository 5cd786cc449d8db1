//! Advises on a first `apply` whose first member cannot start.
//!
//! For example, the PVC of `orders-0` waits for a provisioner that is not installed. Resuming the run would only wait
//! for the step timeout again, so the advice is to install the provisioner or to name another class. Once the stack
//! file names another class, `apply` has something to change, and this module has no advice.

use super::Remedy;
use crate::{
    plan::{Action, Plan, members::member_state::current_revision, model::context::PlanContext},
    value::{
        command::Command,
        message::{Message, message},
        reason::Reason,
    },
    world::roster::MemberFacts,
};

/// Advises fixing what keeps the first member from starting, if the plain plan would only wait for that member.
pub fn fix_cause(context: PlanContext<'_>, plain_plan: &Plan) -> Option<Remedy> {
    let live = &context.observed.live;
    let first = context.roster.at(0)?;
    let revision = current_revision(live, live.object(&context.desired.names.stateful_set())?);
    // The run recreates an outdated pod while it waits.
    let has_current_template = first.pod?.revision.as_deref() == revision;
    let only_waits = plain_plan.steps.first()?.actions.contains(&Action::RecordCluster);
    if !only_waits || !has_current_template || !plain_plan.is_applicable() {
        return None;
    }
    let what =
        message!("{fix}. Then run {apply}", fix = describe_fix(first)?, apply = Command::plain_apply());
    Some(Remedy::ByHand { what })
}

/// Returns `None` if no cause is known, because the member may still be starting.
pub fn describe_fix(first: &MemberFacts<'_>) -> Option<Message> {
    let name = &first.name;
    if let Some(cause) = first.certain_cause() {
        return Some(cause.suggest_fix(name).into());
    }
    let problem = first.pod_problem()?;
    Some(if problem.is_of_image() {
        message!("let the nodes pull the image of {name}, or correct `[image]`", name)
    } else if problem.reason == Reason::Unschedulable {
        message!(
            "provide a node and a volume for {name}, or correct `[placement]`, `[resources]` or `[storage]`",
            name
        )
    } else {
        message!("fix what keeps {name} from starting: {problem}", name, problem = problem.describe())
    })
}
