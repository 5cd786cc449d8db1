//! The commands and the library, as people and programs use them.

pub mod advice;
pub mod approved;
pub mod chart;
pub mod engine;
pub mod examples;
pub mod fleets;
pub mod locks;
pub mod looking;
pub mod recordings;
pub mod refusals;
pub mod several;
pub mod synced;
