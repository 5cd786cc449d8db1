//! Plans that destroy or release a whole stack.

mod back_to_helm;
pub mod destroy;
pub mod end_of_stack;
mod manifest;
pub mod release;
mod unattended;
mod unfinished_adoption;

pub use unfinished_adoption::has_foreign_pods;
