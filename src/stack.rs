//! What the user asked for: the stack file, parsed and checked.
//!
//! [`Stack`] is what is true: every default filled in, every value in range,
//! no two keys in contradiction. What was typed stays in `stack::file`.

mod advertised;
mod backup;
mod broken;
mod check;
mod cron;
mod draft;
mod file;
mod finding;
mod guard;
pub(crate) mod helm;
mod import;
mod invisible;
mod kubernetes;
mod log;
mod mask;
mod memory;
mod merged;
mod model;
mod places;
pub(crate) mod production;
mod raising;
mod schema;
mod shared;
mod source;
mod syntax;
mod walk;
mod yaml;

use serde_json::Value;

pub use advertised::Advertised;
pub use backup::{Address, Backup, BucketPods, Cloud, ScheduledBackup};
pub use finding::{Finding, Findings, Severity};
pub use guard::{Guard, GuardMode};
pub(crate) use import::from_cluster::from_cluster_with;
pub use import::from_cluster::{Theirs, from_cluster, selector};
pub(crate) use import::from_values::not_values;
pub use import::from_values::{
    CHARTS, Chart, FromValues, StackNames, UnusableValues, ValuesChoice, ValuesFile, from_values,
    from_values_files,
};
pub use import::starter::starter;
pub(crate) use log::USUAL_SNAPSHOT_COUNT;
pub use model::*;
pub use places::{Place, Places, Position};
pub use schema::schema;
pub use shared::{Extended, Shared, Unusable, is_shared, may_have_wave, parse_extended};

/// Where the image comes from unless the stack file says otherwise.
pub(crate) const DEFAULT_REPOSITORY: &str = "registry.k8s.io/etcd";

/// A stack file without errors.
#[derive(Clone, Debug)]
pub struct Checked {
    /// What it says.
    pub stack: Stack,
    /// What the user should know, in the order of the file.
    pub warnings: Vec<Finding>,
    /// Where each key is in the file.
    pub places: Places,
}

/// Reads a stack file. `name` is what the file is called in findings and places.
///
/// All mistakes are reported at once: a wrong key is left out, and the rest is
/// checked as if the key were not there. A file with `extends` needs [`parse_extended`].
pub fn parse_and_check(name: &str, text: &str) -> Result<Checked, Findings> {
    let help = "use the merged text, which `etcdctl-stack check --print FILE` prints";
    let not_here = |_: &str| Err(Unusable::new("only a file on disk can extend others", help));
    parse_extended(name, text, not_here).map(|read| read.checked)
}

/// Reads the stack file in a journal or a saved plan. The release that stored it may have accepted
/// values that can never work: those are only warnings here.
pub fn parse_stored(name: &str, text: &str) -> Result<Checked, Findings> {
    let (tree, mut finder) = walk::walk(name, text);
    finder.unworkable = Severity::Warning;
    checked(tree, finder, text)
}

/// Checks the valid part of a file that stands alone.
fn checked(tree: Value, mut finder: finding::Finder, text: &str) -> Result<Checked, Findings> {
    let stack = check::check(walk::typed(tree), &mut finder);
    let (found, mut places) = finder.finish();
    // Its lines are not those of the file that it is named after.
    if merged::is_merged(text) {
        places.keys.clear();
    }
    Checked::unless_wrong(stack, found, places)
}

impl Checked {
    fn unless_wrong(stack: Stack, found: Vec<Finding>, places: Places) -> Result<Self, Findings> {
        if found.iter().any(|finding| finding.severity == Severity::Error) {
            return Err(Findings { all: found });
        }
        Ok(Checked { stack, warnings: found, places })
    }
}
