//! The types that describe a plan and its inputs.

pub mod access_update;
pub mod admission_help;
pub mod allowances;
pub mod backups;
pub mod blocked;
pub mod change;
pub mod check;
pub mod code;
pub mod command;
pub mod context;
pub mod defaults;
pub mod facts;
pub mod finished;
pub mod grant;
pub mod help;
pub mod intent;
pub mod known_after_apply;
pub mod needs;
pub mod object_owner;
pub mod once;
pub mod operation;
pub mod removal;
pub mod rollback;
pub mod safeguards;
pub mod source;
pub mod warning;
