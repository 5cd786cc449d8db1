//! Describes etcd's alarms. A NOSPACE alarm stays active after space was freed, so it does not prove that the database
//! is full.

use super::{MemberStatus, attention::percent_of_quota};
use crate::{value::member::Alarm, world::rules::space::NEARLY_FULL_PERCENT};

/// etcd raises NOSPACE for the first request that does not fit, so a full database is slightly below its quota.
const FULL_PERCENT: u64 = 97;

/// Describes an alarm and its effect. `raised_by` names the members that raised it.
pub fn describe(alarm: &Alarm, raised_by: &str, members: &[MemberStatus]) -> String {
    let fullest = members.iter().filter_map(percent_of_quota).max();
    let has_room = |member| percent_of_quota(member).is_some_and(|percent| percent < NEARLY_FULL_PERCENT);
    let effect = if alarm.is_of_corruption() {
        "etcd refuses every write"
    } else if alarm.is_of_space() && fullest >= Some(FULL_PERCENT) {
        "the database is full, and etcd refuses every write"
    } else if alarm.is_of_space() && members.iter().all(has_room) {
        "the database is well below its quota, but etcd refuses every write until the alarm is cleared"
    } else {
        return alarm.on(raised_by);
    };
    format!("{} alarm on {raised_by}: {effect}", alarm.name)
}
