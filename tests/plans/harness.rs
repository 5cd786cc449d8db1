//! Fixtures and helpers shared by the plan tests.

pub mod allowances;
pub mod edits;
pub mod faults;
pub mod leaked;
pub mod records;
pub mod rendering;
pub mod warnings;
pub mod worlds;
