//! Planner tests that need no cluster. A typical test changes one thing in an in-memory `World` and
//! checks the resulting plan.

mod data;
#[path = "../expected/file.rs"]
mod expected;
mod failed_reads;
mod foreign_text;
mod golden;
mod guard;
mod harness;
mod members;
mod objects;
mod once;
mod ownership;
mod permissions;
mod safety;
mod stored;
#[path = "../messages/texts.rs"]
mod texts;
mod trust;
#[path = "../schema/valid.rs"]
mod valid;

#[path = "../drafts/file.rs"]
mod drafts;
