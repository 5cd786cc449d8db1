//! Decides when the user may run `--recover` on a cluster that is down but might still regain quorum.
//!
//! After two minutes of downtime, whatever the cause, the user may rebuild the cluster from the data on its volumes.
//!
//! For example, the three pods have not been Ready since 10:00:00, 10:00:05 and 10:00:30. `--recover` is refused
//! until 10:02:30, two minutes after the last of them went down.

use jiff::{SignedDuration, Timestamp};

use crate::{
    plan::{Blocked, Code, model::context::PlanContext},
    world::roster::Roster,
};

/// How long the members must be down before `--recover` is allowed. This leaves time for an election, a restart or a
/// Secret update.
const MIN_DOWNTIME_BEFORE_RECOVERY: SignedDuration = SignedDuration::from_mins(2);

/// Returns the earliest time at which a cluster without a quorum may be recovered. Returns `None` if a member may be
/// serving clients, if there are no pods, or if we cannot tell when a pod went down. A pod that is Ready but not
/// serving counts as down since its creation.
pub fn recoverable_from(roster: &Roster<'_>) -> Option<Timestamp> {
    if roster.members().any(|member| member.may_serve_while_unreachable()) {
        return None;
    }
    let pods = roster.members().filter_map(|member| member.pod);
    let down_since = pods
        .map(|pod| if pod.ready { pod.created } else { pod.unready_since })
        .collect::<Option<Vec<_>>>()?;
    let last_went_down = down_since.into_iter().max()?;
    Some(last_went_down + MIN_DOWNTIME_BEFORE_RECOVERY)
}

/// Explains why it is too early for `--recover`: a member may be serving clients, or the members have only just gone
/// down. Returns `None` if all members are down but we cannot tell since when.
///
/// This does not check the clock. Only call it before the time that `recoverable_from` returns.
pub fn explain_premature_recovery(PlanContext { roster, .. }: PlanContext<'_>) -> Option<Blocked> {
    let (reason, help) = match recoverable_from(roster) {
        Some(from) => (
            format!(
                "the members have only been down since {}, and may still come back",
                format_time_of_day(from - MIN_DOWNTIME_BEFORE_RECOVERY)
            ),
            format!(
                "run `status` to see why the members are down. If they are still down at {}, you can use \
                 `--recover`",
                format_time_of_day(from)
            ),
        ),
        None => {
            let member = roster.members().find(|member| member.may_serve_while_unreachable())?;
            let why = match member.pod.is_some_and(|pod| pod.ready) {
                true => "its pod is Ready",
                false => "this tool can reach neither its node nor its log to confirm that it has stopped",
            };
            let help = match member.response() {
                Some(_) => {
                    "if the member has no quorum, its readiness probe will soon fail: run `status` again in a \
                 minute"
                }
                None => "run `status` to see why this tool cannot query the members, and fix that first",
            };
            (format!("{} may be serving clients: {why}", member.name), help.to_owned())
        }
    };
    Some(Blocked::because(Code::CannotRecover, reason, help))
}

/// Formats a moment as a time of day in UTC, without its date.
pub fn format_time_of_day(at: Timestamp) -> String {
    at.strftime("%H:%M:%S UTC").to_string()
}
