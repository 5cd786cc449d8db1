//! Notes hold a timeline's metadata, encoded in the names of small objects next to its hourly folders.
//! A note never changes, and readers skip notes that they do not recognize.
//!
//! ```text
//! first, branch, gap.TIMELINE   why the timeline began
//! saved.SNAPSHOT                the timeline's streamer saved SNAPSHOT
//! install.v1.ID                 that install's streamer has written to the timeline
//! same.TIMELINE.REVISION        this timeline and TIMELINE have the same changes at REVISION
//! proven.FROM.TO                replaying the log on a snapshot at FROM gave the hash that a member had at TO
//! broken.FROM.TO                that replay gave a different hash, or the stored data was unusable
//! ```

use std::fmt;

use crate::{value::install::InstallMark, world::observed::ancestry::Origin};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Note {
    Began(Origin),
    Saved(String),
    Install(InstallMark),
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
            _ => Note::Install(InstallMark::parse(name)?),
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
            Note::Install(mark) => mark.fmt(f),
            Note::Same(timeline, revision) => write!(f, "same.{timeline}.{revision}"),
            Note::Proven(from, to) => write!(f, "proven.{from}.{to}"),
            Note::Broken(from, to) => write!(f, "broken.{from}.{to}"),
        }
    }
}
