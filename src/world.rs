//! The observed state of a stack, and the rules that both the planner and the executor apply to it.

pub mod observed;
pub mod recording;
pub mod roster;
pub mod rules;
pub mod step;
