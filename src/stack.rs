//! Parses and validates stack files.
//!
//! The result is a [`Stack`], in which defaults are filled in, every value is in range, and no two keys conflict.
//! The types in `stack::file` hold the raw input.

mod advertised;
mod backup;
mod changed_keys;
mod check;
mod draft;
mod file;
mod finding;
mod guard;
pub(crate) mod helm;
mod import;
mod invisible;
mod kubernetes;
mod larger_settings;
mod mask;
mod memory;
mod merged;
mod model;
mod once;
mod places;
pub(crate) mod production;
mod rolled_back;
mod route;
mod runaway;
mod schema;
mod shared;
mod source;
mod syntax;
mod syntax_errors;
mod wal;
mod walk;
mod yaml;

use serde_json::Value;

pub use advertised::Advertised;
pub use backup::{Address, Backup, BucketPods, Cloud, ScheduledBackup};
pub(crate) use changed_keys::changed_keys;
pub use draft::Generated;
pub(crate) use draft::quoted as toml_string;
pub use finding::{Finding, Findings, Severity};
pub use guard::{Guard, GuardMode};
pub use import::from_cluster::{HostNames, Theirs, from_cluster, selector};
pub(crate) use import::from_values::not_values;
pub use import::from_values::{
    CHARTS, Chart, FromValues, StackNames, UnusableValues, ValuesChoice, ValuesFile, from_values,
};
pub use import::starter::starter;
pub use model::*;
pub use once::{IN_SYNC_JOB, Once, Pinning};
pub use places::{Place, Places, Position};
pub(crate) use rolled_back::with_volumes_of;
pub use schema::schema;
pub use shared::{Extended, Shared, Unusable, is_shared, may_have_wave, parse_extended};
pub(crate) use wal::USUAL_SNAPSHOT_COUNT;

/// The default repository of the etcd image.
pub(crate) const DEFAULT_REPOSITORY: &str = "registry.k8s.io/etcd";

/// A stack file without errors.
#[derive(Clone, Debug)]
pub struct Checked {
    /// The validated settings, with defaults filled in.
    pub stack: Stack,
    /// The `[once]` table. Unless it has operations, its token may come from Helm's `tool.allow.once`.
    pub once: Once,
    /// Warnings about the file, sorted by position.
    pub warnings: Vec<Finding>,
    /// Where each key is in the file.
    pub places: Places,
}

/// Parses and validates a stack file. `name` is the file name to show in diagnostics.
///
/// All errors are reported at once: an invalid key is dropped, and the rest of the file is checked without it. Syntax
/// errors must be fixed first, though. Use [`parse_extended`] for a file with `extends`.
pub fn parse_and_check(name: &str, text: &str) -> Result<Checked, Findings> {
    let help = "run `etcdctl-stack check --print FILE` to merge the files, and use its output";
    let reject_extends = |_: &str| {
        Err(Unusable::new("`extends` is only supported in a stack file that is read from disk", help))
    };
    parse_extended(name, text, reject_extends).map(|read| read.checked)
}

/// Parses a stack file that is stored in a journal or a saved plan.
///
/// An earlier release may have stored values that are now rejected because they can never work. Those values only
/// cause warnings here, so that the file can still be read.
pub fn parse_stored(name: &str, text: &str) -> Result<Checked, Findings> {
    let (tree, mut finder) = walk::parse_against_schema(name, text);
    finder.unworkable = Severity::Warning;
    validate_tree(tree, finder, text)
}

/// Validates the tree that the schema check returned for a file without `extends`.
fn validate_tree(tree: Value, mut finder: finding::Finder, text: &str) -> Result<Checked, Findings> {
    let (stack, mut once) = check::check(walk::to_stack_file(tree), &mut finder);
    let helm_token = helm::Release::of(text).and_then(|release| Some(release.settings?.allow.once));
    if let Some(token) = helm_token.filter(|token| !token.is_empty() && once.operations.is_empty()) {
        once.token = token;
    }
    let (found, mut places) = finder.finish();
    // Text that was merged through `extends` keeps the name of the user's file, but not its line numbers. Drop the
    // positions, because they would point to the wrong lines.
    if merged::is_merged(text) {
        places.keys.clear();
    }
    Checked::from_findings(stack, once, found, places)
}

impl Checked {
    fn from_findings(
        stack: Stack,
        once: Once,
        found: Vec<Finding>,
        places: Places,
    ) -> Result<Self, Findings> {
        if found.iter().any(|finding| finding.severity == Severity::Error) {
            return Err(Findings { all: found });
        }
        Ok(Checked { stack, once, warnings: found, places })
    }
}
