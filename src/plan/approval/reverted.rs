//! Cancels the replacements of an unfinished run once the edit that needed them is reverted.
//!
//! For example, a run was replacing all members to move them to the class `fast`, and got stuck on the first. The stack
//! file now says `local` again. The other two members still have PVCs of that class, so they are no longer replaced.

use std::collections::BTreeMap;

use crate::{
    desired::{Desired, parse_applied_stack},
    plan::{Intent, Warning, WarningCode, model::facts::matches_storage},
    world::{
        observed::{Live, journal::Replaced},
        roster::{MemberFacts, Roster},
    },
};

/// Removes a healthy member from `replace` if its PVC differed from the unfinished run's stack file, but does not
/// differ from the current file. If a default class is unknown, the PVC is kept. A member that `intent` names again is
/// still replaced. Returns a warning that lists the cancelled replacements, if there are any.
pub fn cancel_replacements(
    desired: &Desired,
    live: &Live,
    roster: &Roster<'_>,
    intent: &Intent,
    replace: &mut BTreeMap<String, Replaced>,
) -> Option<Warning> {
    if replace.is_empty() {
        return None;
    }
    let earlier = parse_applied_stack(&intent.unfinished_run(live)?.stack)?.storage;
    let current = &desired.stack.storage;
    if earlier.class == current.class && earlier.size == current.size {
        return None;
    }
    let is_needless = |member: &&MemberFacts<'_>| {
        let (Some(old), Some(pvc)) = (replace.get(&member.name), member.pvc) else { return false };
        let is_sound = member.is_voter()
            && roster.member_problem(member).is_none()
            && member.recorded_pvc_problem().is_none();
        is_sound
            && old.id == member.id()
            && !intent.replace.contains(&member.name)
            && matches_storage(pvc, &earlier, live) != Some(true)
            && matches_storage(pvc, current, live) != Some(false)
    };
    let cancelled: Vec<&str> =
        roster.members().filter(is_needless).map(|member| member.name.as_str()).collect();
    if cancelled.is_empty() {
        return None;
    }
    replace.retain(|name, _| !cancelled.contains(&name.as_str()));
    Some(WarningCode::ReplacementsCancelled.warning(format!(
        "this plan does not replace {}, as the unfinished run was asked to, because the edit of `[storage]` was \
         reverted. To replace a member anyway, pass `--replace` again",
        cancelled.join(", ")
    )))
}
