//! Warns when a new stack is created in a namespace that holds another stack's data.
//!
//! The user might have tried to rename a stack. Object names are derived from the stack's name, so a new name creates a
//! second, empty cluster.

use crate::{
    desired::{Desired, Names, parse_applied_stack},
    plan::{Warning, WarningCode},
    value::quantity::count,
    world::observed::{Live, Lookup},
};

/// Warns about a possible rename if the stack is new, and its namespace holds a stack that has no stack file.
pub fn renamed(desired: &Desired, live: &Live, is_described: impl Fn(&str) -> bool) -> Option<Warning> {
    let names = &desired.names;
    if !is_new(desired, live) {
        return None;
    }
    // An adopted stack has its own warning.
    let is_unexplained =
        |stack: &str| !adopted_stacks(live).any(|adopted| adopted == stack) && !is_described(stack);
    let others = live.other_stacks.iter().filter(|(stack, _)| is_unexplained(stack));
    let others: Vec<String> =
        others.map(|(stack, pvcs)| format!("stack `{stack}` ({})", count(*pvcs, "PVC"))).collect();
    (!others.is_empty()).then(|| {
        WarningCode::EmptyClusterBesideOtherData.warning(format!(
            "`{}` is a new stack, but namespace `{}` holds the data of {}. No stack file in this folder \
             matches that data. This plan creates a second, empty cluster and does not move any data. If \
             you renamed the stack, restore its old name",
            names.stack,
            names.namespace,
            others.join(" and of ")
        ))
    })
}

/// Returns true if [`renamed`] needs to know which stacks have a stack file.
pub(crate) fn may_be_renamed(desired: &Desired, live: &Live) -> bool {
    is_new(desired, live) && !live.other_stacks.is_empty()
}

/// Returns true if the stack has neither a StatefulSet nor a PVC.
pub(crate) fn is_new(desired: &Desired, live: &Live) -> bool {
    live.objects.get(&desired.names.stateful_set()).is_some_and(Lookup::is_absent)
        && live.pvcs.found().is_some_and(Vec::is_empty)
}

/// Warns that a new stack starts empty, although the namespace has an adopted cluster. Usually, the user has installed
/// this tool's Helm chart under a release name that differs from the adopted stack's name.
pub(crate) fn adopted_neighbour_warning(desired: &Desired, live: &Live) -> Option<Warning> {
    let adopted = Vec::from_iter(adopted_stacks(live).map(|stack| format!("`{stack}`")));
    (!adopted.is_empty()).then(|| {
        WarningCode::EmptyClusterBesideAdopted.warning(format!(
            "THIS CREATES A SECOND, EMPTY CLUSTER: `{}` is a new stack, and gets none of the keys of the \
             adopted stack {} in the same namespace. To manage the adopted cluster instead, use its \
             stack file, including `stack.name` and `[inherited]`",
            desired.names.stack,
            adopted.join(" or ")
        ))
    })
}

/// Returns the other stacks whose last applied file has an `[inherited]` section.
fn adopted_stacks(live: &Live) -> impl Iterator<Item = &str> {
    let is_adopted =
        |file: &str| parse_applied_stack(file).is_some_and(|stack| !Names::of(&stack).inherited.is_nothing());
    live.runs_of_other_stacks
        .iter()
        .filter(move |(_, run)| is_adopted(&run.stack))
        .map(|(stack, _)| stack.as_str())
}
