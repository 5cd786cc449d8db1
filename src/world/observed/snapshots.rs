//! The snapshots of a stack that this machine can find.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::{Ancestry, Live, Lookup};
use crate::value::{member::Id, point::to_the_second};

/// The revision of a database that nothing was ever written to.
pub const EMPTY_REVISION: i64 = 1;

/// What was found, and where it was looked for.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Snapshots {
    /// In any order.
    pub found: Vec<KnownSnapshot>,
    /// The folder and the bucket that were listed.
    pub places: Vec<String>,
    /// Why one of them was not.
    pub unread: Option<String>,
    /// Where their data came from.
    #[serde(default)]
    pub ancestry: Ancestry,
}

/// A snapshot, as its name describes it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownSnapshot {
    /// The file, or its address in a bucket. The end of a change log is `@end`, perhaps after an address.
    pub path: String,
    /// The cluster that it is of.
    pub cluster_id: Id,
    /// The revision that it includes at least.
    pub revision: i64,
    /// When it was saved.
    pub saved_at: Timestamp,
    /// Its size.
    pub bytes: u64,
}

/// That a run has found the backup not to work.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailedTest {
    /// When.
    pub at: Timestamp,
    /// The cause.
    pub why: String,
}

impl Snapshots {
    /// Adds what another place has.
    pub(crate) fn add(&mut self, Snapshots { found, places, unread, ancestry }: Snapshots) {
        self.found.extend(found);
        self.places.extend(places);
        self.unread =
            self.unread.take().into_iter().chain(unread).reduce(|one, other| format!("{one}; {other}"));
        self.ancestry.timelines.extend(ancestry.timelines);
        let both = self.ancestry.choice.take().into_iter().chain(ancestry.choice);
        self.ancestry.choice = both.max_by_key(|choice| (choice.at, choice.left.len()));
    }

    /// Says that there is none, as far as that is known.
    pub fn describe_none(&self) -> String {
        let places: Vec<String> = self.places.iter().map(|place| format!("`{place}`")).collect();
        let looked = (!places.is_empty()).then(|| format!("there is no snapshot in {}", places.join(" or ")));
        let all: Vec<String> = looked.into_iter().chain(self.unread.clone()).collect();
        if all.is_empty() { "no snapshot is known".to_owned() } else { all.join(", and ") }
    }
}

impl Live {
    /// Whether everything was read that tells if data still exists.
    pub(crate) fn shows_what_is_left(&self) -> bool {
        !(matches!(self.claims, Lookup::Failed(_))
            || matches!(self.pods, Lookup::Failed(_))
            || matches!(self.journal, Lookup::Failed(_)))
    }
}

impl KnownSnapshot {
    /// The folder for the snapshots of a move's source, in the folder for snapshots.
    pub(crate) const MOVED: &str = "moved";

    /// Whether it is a snapshot of a move's source.
    pub(crate) fn is_of_move(&self) -> bool {
        self.path.rsplit('/').nth(1) == Some(Self::MOVED)
    }

    /// Whether it is the end of a change log.
    pub(crate) fn is_log(&self) -> bool {
        self.path.ends_with("@end")
    }

    /// What it is called if nothing has more writes.
    pub(crate) fn as_the_newest(&self) -> &'static str {
        if self.is_log() { "the end of the change log" } else { "the newest snapshot" }
    }
}

impl std::fmt::Display for KnownSnapshot {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if self.is_log() {
            return write!(f, "revision {}, streamed {}", self.revision, to_the_second(self.saved_at));
        }
        write!(f, "revision {}, saved {}", self.revision, self.saved_at.strftime("%Y-%m-%d %H:%M UTC"))
    }
}
