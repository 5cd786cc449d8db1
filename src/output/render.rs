//! How things look: values in, text out. Nothing here prints, and nothing here
//! reaches the network.
//!
//! ```text
//! plan      a plan for a person: diff (objects), new_object, field (of an object), steps
//! summary   several plans, a line each
//! json      a plan for a program
//! access    etcd's own users and roles
//! foreign   fields that other tools and users set, and keep
//! mismatch  why a plan is not the one that was approved
//! danger    how dangerous a plan is, for the order of several
//! detail    how much of a plan is shown
//! cost      what a plan costs, in words
//! drift     what changed outside this tool since the last apply
//! history   past runs, and who holds the lock
//! event     a run, line by line, and its end
//! live      what a terminal shows meanwhile
//! stream    a run for a program
//! status    a cluster as it is
//! remedy    what to do next about it
//! markdown  plans for a comment or a summary, within a limit
//! html      clusters or plans as a page
//! flags     one-time operations, as flags
//! style     colour, width, numbers
//! text      two long texts, and what differs
//! ```

mod access;
mod cost;
mod danger;
mod detail;
mod diff;
mod drift;
mod event;
mod field;
mod flags;
mod foreign;
mod history;
mod html;
mod json;
mod keys;
pub mod live;
mod markdown;
mod mismatch;
mod new_object;
mod outline;
mod path;
mod performance;
mod plan;
mod probe;
mod prometheus;
mod remedy;
mod status;
mod steps;
mod stream;
mod style;
mod summary;
mod text;
mod transfer;

pub use crate::report::reasons;
pub use detail::Detail;
pub use drift::{drift, drift_json, json_without_drift};
pub use event::cluster_down;
pub(crate) use event::{cluster_down_with, report_with};
pub use event::{event, report};
pub use flags::asked;
pub use history::history;
pub(crate) use html::in_contexts as clusters_in_contexts_html;
pub use html::{clusters as clusters_html, plans as plans_html};
pub use json::{json, json_without_plan, schema};
pub use markdown::{Limit, Links, Markdown, News, Told, Unit, by_danger, markdown};
pub use mismatch::mismatch;
pub(crate) use outline::outline;
pub(crate) use plan::blocked;
pub use plan::{About, Hint, View, plan};
pub(crate) use probe::probe;
pub use prometheus::prometheus;
pub(crate) use remedy::advice;
pub use remedy::remedy;
pub(crate) use status::status_with;
pub use status::{status, statuses};
pub(crate) use stream::run_event_json;
pub use stream::{
    Lock, event_json, events_schema, lock_json, planned_json, report_json, stopped_json, version_json,
};
pub use style::{Style, bytes as size, count, padded, plain, quoted, target, when};
pub use summary::summary;
pub use transfer::transfer;
