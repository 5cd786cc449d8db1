//! Delays changes to an application's Secrets during `--move-in`.
//!
//! The application keeps using the source cluster until writes there are blocked, and returns to it after
//! `--abandon`. Its existing Secrets must therefore not change until the source has stopped.

use crate::{
    desired::Desired,
    plan::{Action, MovePart, Step},
    value::object::ObjectKey,
    world::observed::Live,
};

/// Returns the index just after the step that waits for the source cluster to stop, if there is such a step.
pub fn index_after_source_stops<'a>(steps: impl IntoIterator<Item = &'a Step>) -> Option<usize> {
    steps.into_iter().position(|step| has_move_part(step, MovePart::Stop)).map(|index| index + 1)
}

/// Returns true if these steps start a move. Blocking such a plan is safe, because the source is still untouched.
pub fn starts_move_in(steps: &[Step]) -> bool {
    steps.iter().any(|step| has_move_part(step, MovePart::Prepare))
}

fn has_move_part(step: &Step, wanted: MovePart) -> bool {
    step.actions.iter().any(|action| matches!(action, Action::MoveIn { part, .. } if *part == wanted))
}

/// Returns the user certificate Secrets that an application may already use, either directly or through a copy.
pub fn secrets_in_use(desired: &Desired, live: &Live) -> Vec<ObjectKey> {
    let has_copy = |key: &ObjectKey| {
        live.bound.get(key).is_some_and(|copy| copy.as_ref().is_ok_and(|bound| bound.exists))
    };
    let users = desired.stack.tls.users.iter().map(|user| (desired.names.user_secret(user), &user.mounted));
    let in_use =
        users.filter(|(original, mounted)| live.object(original).is_some() || mounted.iter().any(has_copy));
    in_use.map(|(original, _)| original).collect()
}
