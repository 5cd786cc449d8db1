//! Reads a live stack, plans it, and carries the plan out. It neither prints nor asks.

pub mod apply;
pub mod execute;
pub mod observe;
