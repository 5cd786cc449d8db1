//! A new stack in a namespace that holds another one's data: it may have been renamed,
//! and its name is part of everything that it has.

use crate::{
    desired::Desired,
    value::quantity::count,
    world::observed::{Live, Lookup},
};

/// What to tell someone who may have renamed a stack; `None` unless the stack is new and
/// there is another one that no file describes.
pub fn renamed(desired: &Desired, live: &Live, is_described: impl Fn(&str) -> bool) -> Option<String> {
    let names = &desired.names;
    let is_new = live.objects.get(&names.stateful_set()).is_some_and(Lookup::is_absent)
        && live.claims.found().is_some_and(Vec::is_empty);
    let others = live.neighbours.stacks.iter().filter(|(stack, _)| is_new && !is_described(stack));
    let others: Vec<String> = others.map(|(stack, claims)| describe(stack, *claims)).collect();
    (!others.is_empty()).then(|| {
        format!(
            "`{}` is a new stack, but namespace `{}` holds the data of {}, which no stack file in this \
             folder describes. If you renamed the stack, restore its old name: this plan creates a second, \
             empty cluster and does not move any data",
            names.stack,
            names.namespace,
            others.join(" and of ")
        )
    })
}

fn describe(stack: &str, claims: usize) -> String {
    format!("stack `{stack}` ({})", count(claims, "PVC"))
}
