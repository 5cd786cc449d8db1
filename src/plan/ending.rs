//! Plans that destroy or release a whole stack.

pub mod destroy;
pub mod end_of_stack;
pub mod release;
mod unfinished_adoption;
