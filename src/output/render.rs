//! Renders plans, runs and cluster status. This module only returns text or JSON, and performs no I/O.
//!
//! The model holds other people's text as it was read, so every string is escaped here. Most text passes
//! through `Style::wrap`, Markdown's `words` or HTML's `page`, which do that. Anything else needs
//! `style::escaped`.
//!
//! ```text
//! plan      a plan for the terminal, built from diff, new_object, field and steps
//! summary   several plans, one per line
//! shared_warnings  the warnings that several plans have in common
//! json      a plan as JSON
//! access    changes to etcd users and roles
//! foreign   fields set by other tools and users
//! mismatch  differences between the approved plan and the current plan
//! danger    risk levels, used to sort plans
//! detail    verbosity levels
//! cost      restarts, downtime and data loss that a plan causes
//! drift     what changed outside this tool since the last apply
//! history   past runs, and who holds the lock
//! event     the progress and final report of a run
//! live      the live progress display
//! stream    a run as JSON lines
//! status    the current state of a cluster
//! usage     the prefixes and keys that fill a database
//! remedy    the suggested fix for a problem
//! markdown  plans for a pull request comment or CI summary
//! html      clusters or plans as a web page
//! style     colours, line wrapping and number formats
//! text      diffs of long strings
//! volatile  labels for details that change while the plan stays the same
//! ```

mod access;
mod cost;
mod danger;
mod detail;
mod diff;
mod drift;
mod event;
mod field;
mod foreign;
mod history;
mod html;
mod json;
mod keys;
pub mod live;
mod markdown;
mod mismatch;
mod new_object;
mod path;
mod performance;
mod plan;
mod probe;
mod prometheus;
mod remedy;
mod shared_warnings;
mod status;
mod steps;
mod stream;
mod style;
mod summary;
mod text;
mod transfer;
mod usage;
pub(crate) mod volatile;

pub use detail::Detail;
pub use drift::{drift, drift_json, json_without_drift};
pub use event::{cluster_down, event, report};
pub use history::history;
pub use html::{clusters as clusters_html, plans as plans_html};
pub use json::{json, json_without_plan, schema};
pub use markdown::{Limit, Links, Markdown, News, PlanWithStatus, Unit, by_danger, markdown};
pub use mismatch::mismatch;
pub(crate) use plan::blockers;
pub use plan::{About, Hint, View, plan};
pub(crate) use probe::probe;
pub use prometheus::prometheus;
pub(crate) use remedy::advice;
pub use remedy::remedy;
pub use shared_warnings::{SharedWarnings, shared_warnings};
pub use status::{Metrics, status, statuses};
pub use stream::{
    Lock, event_json, events_schema, lock_json, planned_json, report_json, stopped_json, version_json,
};
pub use style::{Style, bytes as size, count, padded, plain, quoted, when};
pub use summary::summary;
pub use transfer::transfer;
pub use usage::usage;
