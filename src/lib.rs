//! Provisions etcd clusters on Kubernetes from a TOML stack file.
//!
//! A command goes from `cli` through `stack`, `desired`, `observe` and `plan` to `render`. An approved
//! plan continues through `apply` and `execute` to `report`.
//!
//! ```text
//! cli         arguments, prompts, exit codes              the only one that prints
//! input       files, pipes, replies -> bytes              each up to its `limit`
//! stack       text -> Stack                               all mistakes at once
//! desired     &Stack -> Desired                           objects, certificate requests
//! kubernetes  &Desired -> live objects, dry-runs          a Reader asks, a Writer writes
//! etcd        one member -> its list, its status          and the few writes
//! pki         issues and reads certificates
//! tunnel      one member, through the API server
//! snapshot    one member -> a file                        named only when it is verified
//! observe     &Stack -> Observed, and its plan            all reads, concurrently
//! observed    what was read                               data
//! step        what to do, what must hold before           shared by plan and run
//! rules       what must hold of members                   shared by plan and run
//! roster      every member, with all that is known        joined once
//! plan        desired, observed, intent, now -> Plan      pure, cannot fail
//! plan_file   a plan as a file
//! recording   what is live, as a file to plan against
//! report      what a run did, what `status` shows         data
//! render      &Plan -> terminal, JSON, Markdown, HTML
//! comment     &Saved -> a comment on a pull request
//! forge       GitHub, GitLab: comments and reviews
//! execute     (&Plan, &World, ...) -> Report              decides nothing
//! apply       an approved plan, from the lock to the end
//! bucket      snapshots in S3
//! backup      a snapshot, and the proof that it can be restored
//! image       this program as a container image
//! ```
//!
//! The other modules, from `access` to `version`, are plain values that all of these share.
//! `tests/layers.rs` enforces who may import whom.

pub mod access;
pub mod canonical;
pub mod certificate;
pub mod crash_log;
pub mod field;
pub mod limit;
pub mod member;
pub mod object;
pub mod options;
pub mod quantity;
pub mod version;

pub mod stack;

pub mod step;

pub mod desired;

pub mod observed;

pub mod roster;
pub mod rules;

pub mod plan;

pub mod observe;
pub mod snapshot;
pub mod tunnel;

pub mod plan_file;
pub mod recording;
pub mod report;

pub mod etcd;
pub mod input;
pub mod kubernetes;
pub mod pki;

pub mod apply;
pub mod backup;
pub mod bucket;
pub mod execute;
pub mod image;

pub mod cli;
pub mod comment;
pub mod forge;
pub mod render;

mod deprecated;
#[expect(deprecated, reason = "exported for others")]
pub use deprecated::{cluster, dial, last_words, saved};
