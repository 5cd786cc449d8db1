//! What happens to etcd's own users and roles, for a program.

use super::{
    change::{NO_OP, actions},
    document::{AccessChange, AccessKind},
};
use crate::plan::{self, Subject};

/// One change, or a role or user of others.
pub fn change(one: &plan::AccessChange) -> AccessChange {
    let plan::AccessChange { of, verb, detail } = one.clone();
    let (kind, name) = match of {
        Subject::Auth => (AccessKind::Auth, None),
        Subject::Role(name) => (AccessKind::Role, Some(name)),
        Subject::User(name) => (AccessKind::User, Some(name)),
    };
    AccessChange { kind, name, actions: verb.map_or(NO_OP, actions), detail }
}
