//! What is recorded about a timeline, in the names of small objects beside its hours. None is ever written
//! twice, and a reader skips those that it does not know.
//!
//! ```text
//! first, branch, gap.TIMELINE   why it began
//! saved.SNAPSHOT                its streamer has saved that snapshot
//! same.TIMELINE.REVISION        both have the same changes for that revision
//! proven.FROM.TO                a snapshot at FROM and the log give the hash that a member had at TO
//! broken.FROM.TO                they do not
//! ```

use std::fmt;

use crate::world::observed::ancestry::Origin;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Note {
    Began(Origin),
    Saved(String),
    Same(String, i64),
    Proven(i64, i64),
    Broken(i64, i64),
}

impl Note {
    pub fn parse(name: &str) -> Option<Self> {
        Some(match name.split('.').collect::<Vec<_>>()[..] {
            ["first"] => Note::Began(Origin::First),
            ["branch"] => Note::Began(Origin::Branch),
            ["gap", timeline] => Note::Began(Origin::Gap(timeline.to_owned())),
            ["saved", snapshot] => Note::Saved(snapshot.to_owned()),
            ["same", timeline, revision] => Note::Same(timeline.to_owned(), revision.parse().ok()?),
            ["proven", from, to] => Note::Proven(from.parse().ok()?, to.parse().ok()?),
            ["broken", from, to] => Note::Broken(from.parse().ok()?, to.parse().ok()?),
            _ => return None,
        })
    }
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Note::Began(Origin::First) => f.write_str("first"),
            Note::Began(Origin::Branch) => f.write_str("branch"),
            Note::Began(Origin::Gap(timeline)) => write!(f, "gap.{timeline}"),
            Note::Saved(snapshot) => write!(f, "saved.{snapshot}"),
            Note::Same(timeline, revision) => write!(f, "same.{timeline}.{revision}"),
            Note::Proven(from, to) => write!(f, "proven.{from}.{to}"),
            Note::Broken(from, to) => write!(f, "broken.{from}.{to}"),
        }
    }
}
