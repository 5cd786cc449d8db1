//! A cluster that might come back by itself, but has not. Why does not matter: after a while, a person may
//! give it up and continue with the data on its volumes.

use jiff::{SignedDuration, Timestamp};

use crate::{
    plan::{Blocked, Code, model::given::Given},
    world::roster::Roster,
};

/// Longer than an election, a restart, or a change of a Secret takes.
const A_WHILE: SignedDuration = SignedDuration::from_mins(2);

/// From when on a cluster without a quorum may be given up; `None` if a member may be serving, or no pod
/// tells since when none has.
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

/// Why it is too early for that, if a member may be serving or did so a moment ago.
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

/// A moment of today.
pub fn time(at: Timestamp) -> String {
    at.strftime("%H:%M:%S UTC").to_string()
}
