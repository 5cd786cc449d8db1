//! Which of the folders on the members' volumes clients were last served from.
//!
//! A restore points the members at another folder, and then starts them. A run can end before that start,
//! during it, or after it, and the bootstrap ConfigMap looks the same in all three cases:
//!
//! ```text
//! the members use `data`       last: data
//! they point at `data-7`       last: data                   a start would lose the writes in `data`
//! one of them is started       last: data, since: data-7    either folder may have the newest writes
//! it is seen to serve          last: data-7
//! ```

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::journal::{Journal, Source};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Served {
    /// The last folder whose members were seen to serve.
    pub last: Option<String>,
    /// The other folders whose members were started after that. They may have served too.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub since: BTreeSet<String>,
}

impl Served {
    /// The members were seen to serve this folder.
    pub fn only(folder: &str) -> Self {
        Served { last: Some(folder.to_owned()), since: BTreeSet::new() }
    }

    /// What a journal alone shows, as that of an earlier release must. `folder` is the one in use. A journal does
    /// not say whether members were started, so they may have been.
    pub fn by_journal(journal: &Journal, folder: &str) -> Self {
        let may_have_started =
            |last: Option<&str>| Served { last: last.map(str::to_owned), since: [folder.to_owned()].into() };
        let restore = journal.unfinished_restore();
        if let Some(returned) = restore.filter(|it| matches!(&it.source, Source::Folder(to) if to == folder))
        {
            may_have_started(returned.instead_of.as_deref())
        } else if journal.cluster_id.is_some() {
            Served::only(folder)
        } else if journal.founding.is_some() {
            may_have_started(journal.previous().map(|(before, _)| before))
        } else {
            Served::default()
        }
    }

    /// Notes that members may have served clients from this folder since `last`.
    pub fn may_include(&mut self, folder: &str) {
        if self.last.as_deref() != Some(folder) {
            self.since.insert(folder.to_owned());
        }
    }

    /// Whether another folder has served clients, and no run has started members on this one since.
    pub fn excludes(&self, folder: &str) -> bool {
        self.last.as_deref().is_some_and(|last| last != folder) && !self.since.contains(folder)
    }

    /// Whether clients have certainly not been served from these volumes.
    pub fn is_nothing(&self) -> bool {
        *self == Served::default()
    }

    /// The folders that may have writes which this one lacks. The one that is known to have served comes first.
    pub fn other_than<'a>(&'a self, folder: &'a str) -> impl Iterator<Item = &'a str> {
        self.last.iter().chain(&self.since).map(String::as_str).filter(move |other| *other != folder)
    }
}
