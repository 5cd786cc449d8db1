//! Which members count as healthy? `status`, the head of a plan and the metrics all ask here.
//!
//! A member is healthy if etcd lists it, its volume has its own data, nothing in its answer is wrong, and it accepts
//! new connections.
//!
//! For example, `orders-1` answers this tool and follows the leader, but the CA that it has loaded has expired. It
//! refuses every new client, so only two of three voters are healthy.

use jiff::Timestamp;

use crate::{
    desired::Desired,
    plan::trust::loaded_authorities::outlived,
    value::member::{Member, Role},
    world::{
        observed::Observed,
        roster::{Known, Roster},
        rules::health,
    },
};

/// The healthy members, learners too, by ordinal; none if no member list was read. Without `now`, a member that has
/// loaded an expired CA counts as healthy.
pub fn members<'a>(
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'a>,
    now: Option<Timestamp>,
) -> Vec<&'a Member> {
    let Some(reading) = roster.reading else { return Vec::new() };
    let refusing =
        now.map(|now| outlived(desired, observed, &Default::default(), now).refusing).unwrap_or_default();
    let if_healthy = |known: &Known<'a>| {
        let member = roster.listed_or_named(known)?;
        let is_healthy = known.mixup().is_none()
            && health::ailment(reading, member, &known.name).is_none()
            && !refusing.contains(&known.ordinal);
        is_healthy.then_some(member)
    };
    roster.members().filter_map(if_healthy).collect()
}

/// The names of the voters among the healthy members.
pub fn voters<'a>(
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'a>,
    now: Option<Timestamp>,
) -> Vec<&'a str> {
    let healthy = members(desired, observed, roster, now).into_iter();
    healthy.filter(|member| member.role == Role::Voter).map(|member| member.name.as_str()).collect()
}
