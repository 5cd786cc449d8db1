//! Decides whether a stack is healthy enough for the next wave of a rollout to start.

use super::status::{ClusterStatus, MemberStatus, State};
use crate::value::message::{Message, message};

/// Returns the reason why this stack blocks the next wave, if it does. The reason is a phrase that follows the stack's
/// name.
///
/// `before` is the status at the previous poll. It reveals members that crashed and recovered in between.
pub fn objection(now: &ClusterStatus, before: Option<&ClusterStatus>) -> Option<Message> {
    let member_problems =
        now.members.iter().filter_map(|member| Some(format!("{} {}", member.name, member.problem.as_ref()?)));
    let alarms_and_reads =
        now.describe_alarms().into_iter().chain(now.failed_reads.clone()).map(Message::from);
    let mut problems = member_problems.map(Message::from).chain(now.problems.clone()).chain(alarms_and_reads);
    let mut with_first_problem = |what: &str| {
        Some(problems.next().map_or(what.into(), |problem| message!("{what}: {problem}", what, problem)))
    };
    let has_restarted = |member: &&MemberStatus| {
        let mut earlier = before.into_iter().flat_map(|before| &before.members);
        earlier.any(|earlier| earlier.name == member.name && earlier.restarts < member.restarts)
    };
    match now.state {
        State::Absent => Some(message!("does not exist")),
        State::Unknown => with_first_problem("cannot be checked"),
        State::Unhealthy => with_first_problem("is not healthy"),
        State::Healthy | State::Hibernating => now
            .members
            .iter()
            .find(has_restarted)
            .map(|member| message!("is not stable: {name} has restarted", name = member.name)),
    }
}
