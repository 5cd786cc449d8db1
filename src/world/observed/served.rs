//! Tracks which data directory on the members' volumes last served clients.
//!
//! A restore points the members at another directory and then starts them. A run can be interrupted before,
//! during or after that start, and the bootstrap ConfigMap looks the same in all three cases:
//!
//! ```text
//! the members use `data`       last: data
//! they point at `data-7`       last: data                   a start would lose the writes in `data`
//! a member is started          last: data, since: data-7    either directory may have the newest writes
//! it is seen serving clients   last: data-7
//! ```

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::journal::{Journal, RestoreSource};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Served {
    /// The last data directory that members were seen serving clients from.
    pub last: Option<String>,
    /// The directories that members were started on after `last`. They might have served clients from these too.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub since: BTreeSet<String>,
}

impl Served {
    /// Returns the state after members were seen serving clients from `data_dir`.
    pub fn seen_serving_from(data_dir: &str) -> Self {
        Served { last: Some(data_dir.to_owned()), since: BTreeSet::new() }
    }

    /// Infers the state from the journal, because earlier releases did not store it. `data_dir` is the active data
    /// directory. The journal does not say whether members were started on `data_dir`, so we treat that as possible.
    pub fn infer_from_journal(journal: &Journal, data_dir: &str) -> Self {
        let may_have_started = |last: Option<&str>| Served {
            last: last.map(str::to_owned),
            since: [data_dir.to_owned()].into(),
        };
        let restore = journal.unfinished_restore();
        if let Some(rollback) =
            restore.filter(|restore| matches!(&restore.source, RestoreSource::DataDir(to) if to == data_dir))
        {
            may_have_started(rollback.instead_of.as_deref())
        } else if journal.cluster_id.is_some() {
            Served::seen_serving_from(data_dir)
        } else if journal.bootstrap.is_some() {
            may_have_started(journal.previous().map(|(before, _)| before))
        } else {
            Served::default()
        }
    }

    /// Records that members may have served clients from `data_dir` since `last`.
    pub fn mark_possibly_served(&mut self, data_dir: &str) {
        if self.last.as_deref() != Some(data_dir) {
            self.since.insert(data_dir.to_owned());
        }
    }

    /// Whether clients were last served from another directory, and no run has started members on `data_dir` since.
    pub fn has_last_served_elsewhere(&self, data_dir: &str) -> bool {
        self.last.as_deref().is_some_and(|last| last != data_dir) && !self.since.contains(data_dir)
    }

    /// Whether it is certain that no member has served clients from these volumes.
    pub fn is_nothing(&self) -> bool {
        *self == Served::default()
    }

    /// Returns the directories that may have writes that `data_dir` lacks, starting with `last`.
    pub fn directories_other_than<'a>(&'a self, data_dir: &'a str) -> impl Iterator<Item = &'a str> {
        self.last.iter().chain(&self.since).map(String::as_str).filter(move |other| *other != data_dir)
    }
}
