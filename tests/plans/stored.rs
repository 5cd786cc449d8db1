//! Digests, saved plans, recordings and journals.

pub mod digests;
mod growing;
pub mod guarded;
mod journal_formats;
pub mod journals;
pub mod recorded;
pub mod required;
mod safeguarded;
pub mod saved;
