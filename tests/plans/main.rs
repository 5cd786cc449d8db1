//! Ring 0: worlds with one thing changed, and the resulting plan.

mod data;
mod foreign_text;
mod guard;
mod harness;
mod members;
mod objects;
mod ownership;
mod permissions;
mod safety;
mod stored;
mod trust;
#[path = "../schema/valid.rs"]
mod valid;
