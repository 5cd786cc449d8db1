//! Reads a live stack, plans it, and carries the plan out. It neither prints nor asks.
//!
//! Start with [`handle::Handle`].

pub mod apply;
pub mod execute;
pub mod guard;
pub mod handle;
pub(crate) mod identity;
pub mod observe;
pub mod stack_file;
