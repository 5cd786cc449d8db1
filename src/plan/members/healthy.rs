//! Decides which members count as healthy in `status`, the plan's header and the metrics.
//!
//! A member is healthy if etcd lists it, its volume holds its own data, its status shows no problem, and it accepts
//! new connections.
//!
//! For example, `orders-1` responds to this tool and follows the leader, but the CA that it loaded has expired. It
//! rejects every new client, so only two of three voters are healthy.

use jiff::Timestamp;

use crate::{
    desired::Desired,
    plan::trust::loaded_cas::outlived,
    value::member::{Member, Role},
    world::{
        observed::Observed,
        roster::{MemberFacts, Roster},
        rules::health,
    },
};

/// Returns the healthy voters and learners in ordinal order, or nothing if the member list could not be read.
pub fn members<'a>(
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'a>,
    now: Timestamp,
) -> Vec<&'a Member> {
    let Some(etcd_state) = roster.etcd_state else { return Vec::new() };
    let refusing = outlived(desired, observed, &Default::default(), now).refusing;
    let if_healthy = |facts: &MemberFacts<'a>| {
        let member = roster.entry_by_url_or_name(facts)?;
        let is_healthy = facts.identity_mismatch().is_none()
            && health::member_problem(etcd_state, member, &facts.name).is_none()
            && !refusing.contains(&facts.ordinal);
        is_healthy.then_some(member)
    };
    roster.members().filter_map(if_healthy).collect()
}

/// Returns the names of the healthy voters.
pub fn voters<'a>(
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'a>,
    now: Timestamp,
) -> Vec<&'a str> {
    let healthy = members(desired, observed, roster, now).into_iter();
    healthy.filter(|member| member.role == Role::Voter).map(|member| member.name.as_str()).collect()
}
