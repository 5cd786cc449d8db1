//! Fallback advice for an unhealthy cluster that matches no rule, so that `status` always has a next step.
//!
//! For example, the members have only just restarted, and the plain plan is empty. The advice is to run `status`
//! again in 45 seconds.

use jiff::{SignedDuration, Timestamp};

use super::{Advice, Remedy, blocker_help};
use crate::{
    plan::{Plan, data::restore::stalled},
    value::{
        command::Command,
        message::{Message, message},
    },
};

/// Advises the first of these that applies. `holder` is the holder of the lock, if any.
///
/// 1. Let the run that has the lock finish.
/// 2. Follow the help of a reason that blocks the plain plan.
/// 3. Check again later, if the plain plan is empty or cannot be applied.
/// 4. Run a plain `apply`. If its plan deletes data or objects, the advice is to read that plan first.
pub fn fallback_remedy(
    plain_plan: &Plan,
    rollback_caveat: &Message,
    holder: Option<&str>,
    now: Timestamp,
) -> Advice {
    let again = message!(
        "run {status} again at {time}",
        status = Command::tool("status"),
        time = stalled::format_time_of_day(now + SignedDuration::from_secs(45))
    );
    let needed = plain_plan.grants();
    let deletes = !needed.deleted_pvcs().is_empty() || !needed.deleted_objects().is_empty();
    let what = match (holder, plain_plan.blocked.iter().find(|reason| reason.help.is_some())) {
        (Some(holder), _) => message!("let the run of {holder} finish, and {again}", holder, again),
        (_, Some(reason)) => {
            let mut help = blocker_help(reason);
            let final_step = help.last_resort.as_mut().map_or(&mut help.advice, |resort| &mut resort.step);
            final_step.push(message!(". Then {again}", again));
            return help.into();
        }
        _ if plain_plan.is_empty() || !plain_plan.is_applicable() => {
            message!(
                "{again}: members may still be starting or catching up. If nothing has changed by then, \
                 fix what is shown above",
                again
            )
        }
        _ if !deletes && needed.safeguards().is_empty() => {
            let effect = if plain_plan.clears_space_alarm() {
                "clears the NOSPACE alarm, so that etcd accepts writes again. It "
            } else {
                ""
            };
            let purpose = message!(
                "{effect}shows how the cluster differs from the stack file, and asks before changing \
                 anything{rollback_caveat}",
                effect,
                rollback_caveat
            );
            return Remedy::Apply { flags: needed.flags(), purpose }.into();
        }
        _ => {
            let effect = match needed.safeguards().first() {
                Some(safeguard) if !deletes => safeguard.effect(),
                _ => "deletes data or objects",
            };
            let apply = Command::plain_apply();
            message!(
                "{apply} makes the cluster match the stack file, but read its plan first: it {effect}",
                apply,
                effect
            )
        }
    };
    Remedy::ByHand { what }.into()
}
