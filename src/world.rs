//! What is there, as data, and the rules that a plan and a run both judge it by.

pub mod observed;
pub mod recording;
pub mod roster;
pub mod rules;
pub mod step;
