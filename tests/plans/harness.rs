//! What the tests of plans share.

pub mod edits;
pub mod faults;
pub mod records;
pub mod told;
pub mod worlds;
