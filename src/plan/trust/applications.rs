//! In a move, the application works until the fence, and again after `--abandon`. So a Secret that it already has changes only
//! once the source has stopped.

use crate::{
    desired::Desired,
    plan::{Action, MovePart, Step},
    value::object::ObjectKey,
    world::observed::Live,
};

/// Where among the steps the source has stopped; `None` if they do not wait for that.
pub fn after_the_stop<'a>(steps: impl IntoIterator<Item = &'a Step>) -> Option<usize> {
    steps.into_iter().position(|step| does(step, MovePart::Stop)).map(|index| index + 1)
}

/// Whether these steps begin a move, so that a blocked plan leaves the source as it is.
pub fn begin_a_move(steps: &[Step]) -> bool {
    steps.iter().any(|step| does(step, MovePart::Prepare))
}

fn does(step: &Step, wanted: MovePart) -> bool {
    step.actions.iter().any(|action| matches!(action, Action::MoveIn { part, .. } if *part == wanted))
}

/// The Secrets with the certificates of users whose application already has one. A copy follows its original.
pub fn secrets_in_use(desired: &Desired, live: &Live) -> Vec<ObjectKey> {
    let has_copy =
        |key: &ObjectKey| live.bound.get(key).is_some_and(|copy| copy.as_ref().is_ok_and(|it| it.exists));
    let users = desired.stack.tls.users.iter().map(|user| (desired.names.user_secret(user), &user.mounted));
    let in_use =
        users.filter(|(original, mounted)| live.object(original).is_some() || mounted.iter().any(has_copy));
    in_use.map(|(original, _)| original).collect()
}
