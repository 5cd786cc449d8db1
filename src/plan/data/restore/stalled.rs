//! From when on may a person give up a cluster that might come back by itself, but has not?
//!
//! The cause does not matter: after a while, a person may continue with the data on the cluster's volumes.
//!
//! For example, the three pods have not been Ready since 10:00:00, 10:00:05 and 10:00:30. `--recover` is refused
//! until 10:02:30, two minutes after the last of them went down.

use jiff::{SignedDuration, Timestamp};

use crate::{
    plan::{Blocked, Code, model::given::Given},
    world::roster::Roster,
};

/// How long the members must have been down: longer than an election, a restart, or a change of a Secret takes.
const A_WHILE: SignedDuration = SignedDuration::from_mins(2);

/// The time from which a cluster without a quorum may be given up. `None` if a member may be serving, if there are
/// no pods, or if a pod does not tell since when it is down. A pod that is Ready although it serves nobody counts
/// from its creation.
pub fn recoverable_from(roster: &Roster<'_>) -> Option<Timestamp> {
    if roster.members().any(|known| known.may_serve_unseen()) {
        return None;
    }
    let pods = roster.members().filter_map(|known| known.pod);
    Some(
        pods.map(|pod| if pod.ready { pod.created } else { pod.unready_since })
            .collect::<Option<Vec<_>>>()?
            .into_iter()
            .max()?
            + A_WHILE,
    )
}

/// Why it is too early to give the cluster up: a member may be serving, or the members only went down a moment ago.
/// It does not look at the clock, so the caller must know that `recoverable_from` has not been reached. `None` if
/// no member may be serving and the pods tell no time.
pub fn too_early(Given { roster, .. }: Given<'_>) -> Option<Blocked> {
    let (reason, help) = match recoverable_from(roster) {
        Some(from) => (
            format!(
                "the members have only been down since {}, and may still come back",
                time(from - A_WHILE)
            ),
            format!(
                "`status` shows what keeps them down. If that lasts until {}, `--recover` is allowed",
                time(from)
            ),
        ),
        None => {
            let known = roster.members().find(|known| known.may_serve_unseen())?;
            let why = match known.pod.is_some_and(|pod| pod.ready) {
                true => "its pod is Ready",
                false => "neither its node nor its log can be read",
            };
            let help = match known.answer() {
                Some(_) => "without a quorum, its probe soon fails: run `status` again in a minute",
                None => "first fix what keeps this tool from asking the members: `status` shows it",
            };
            (format!("{} may be serving clients: {why}", known.name), help.to_owned())
        }
    };
    Some(Blocked::because(Code::CannotRecover, reason, help))
}

/// Formats a moment as a time of day in UTC, without its date.
pub fn time(at: Timestamp) -> String {
    at.strftime("%H:%M:%S UTC").to_string()
}
