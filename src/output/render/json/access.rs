//! Converts changes to etcd's users and roles to the plan's JSON format.

use super::{
    change::{NO_OP, terraform_actions},
    document::{AccessChange, AccessKind},
};
use crate::plan::{self, Subject};

/// Converts one access change. A role or user that the stack does not manage gets the action `no-op`.
pub fn change(planned: &plan::AccessChange) -> AccessChange {
    let plan::AccessChange { of, verb, detail } = planned.clone();
    let (kind, name) = match of {
        Subject::Auth => (AccessKind::Auth, None),
        Subject::Role(name) => (AccessKind::Role, Some(name)),
        Subject::User(name) => (AccessKind::User, Some(name)),
    };
    AccessChange { kind, name, actions: verb.map_or(NO_OP, terraform_actions), detail }
}
