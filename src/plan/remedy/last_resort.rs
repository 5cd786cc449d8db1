//! What is left to say about an unhealthy cluster that no remedy fits.

use jiff::{SignedDuration, Timestamp};

use super::{Remedy, describe};
use crate::plan::{Command, Intent, Plan, data::restore::stalled, needed};

/// `holder` is whoever has the lock.
pub fn last_resort(plain_plan: &Plan, holder: Option<&str>, now: Timestamp) -> Remedy {
    let again = format!(
        "run `etcdctl-stack status FILE` again at {}",
        stalled::time(now + SignedDuration::from_secs(45))
    );
    let needed = needed(plain_plan);
    let what = match (holder, plain_plan.blocked.iter().find(|reason| reason.help.is_some())) {
        (Some(holder), _) => format!("let the run of {holder} finish, and {again}"),
        (_, Some(reason)) => format!("{}. Then {again}", describe(reason)),
        _ if plain_plan.is_empty() || !plain_plan.is_applicable() => {
            format!(
                "{again}: members may only be starting or catching up. If nothing has changed by then, fix what is shown above"
            )
        }
        _ if needed.data_loss.is_empty() && needed.delete.is_empty() => {
            let purpose =
                "shows how the cluster differs from the stack file, and asks before it changes that"
                    .to_owned();
            return Remedy::Apply { flags: needed.flags(), purpose };
        }
        _ => format!(
            "{} makes the cluster match the stack file, but read its plan first: it deletes data or objects",
            Command::apply(Intent::default())
        ),
    };
    Remedy::ByHand { what }
}
