//! Decides which objects and fields belong to the stack, and how plans treat those that other tools manage.

pub mod adopt;
pub mod adopt_cluster;
pub mod drift;
pub mod field_owner;
pub mod foreign;
pub mod inventory;
pub mod name_taken;
pub mod prune;
pub mod renamed_stack;
pub mod restored;
