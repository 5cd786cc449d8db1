//! What the tests of plans share.

pub mod told;
pub mod worlds;
