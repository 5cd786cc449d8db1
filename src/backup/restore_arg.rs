//! Parses the argument of `--restore`. A [`Finder`] then resolves it to a specific snapshot or revision.

use std::{
    fmt,
    path::{Path, PathBuf},
    str::FromStr,
};

use crate::{
    plan::Restore,
    stack::{Address, Cloud},
    value::point::Point,
};

mod finder;

pub use finder::{Error, Finder};

/// The value of `--restore`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RestoreArg {
    /// The data that the members had before the last restore.
    Previous,
    Data(Data),
}

/// A snapshot or restore point. Both `--restore` and `drill` accept these.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Data {
    Snapshot(Snapshot),
    /// A point on the given snapshot's timeline, or in the stack's own history if no snapshot is given.
    Point(Option<Snapshot>, Point),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Snapshot {
    /// The newest proven snapshot, or the last snapshot before a `destroy`.
    Latest,
    File(PathBuf),
    Address(Address),
}

impl RestoreArg {
    /// Returns a placeholder `Restore` without reading any snapshot. The placeholder is enough to print the flag and to
    /// work out the required allowances. Never apply a plan that was made from it.
    pub fn placeholder_restore(&self) -> Restore {
        match self {
            RestoreArg::Previous => Restore::Previous,
            RestoreArg::Data(data) => Restore::unread_snapshot(data.to_string()),
        }
    }
}

impl FromStr for RestoreArg {
    type Err = String;

    fn from_str(typed: &str) -> Result<Self, String> {
        if typed == "previous" { Ok(RestoreArg::Previous) } else { typed.parse().map(RestoreArg::Data) }
    }
}

impl FromStr for Data {
    type Err = String;

    /// Parses `SNAPSHOT`, `SNAPSHOT@POINT` or `@POINT`. The `@` is not a separator if the whole text names an
    /// existing file, or if it is part of a directory name.
    fn from_str(typed: &str) -> Result<Self, String> {
        if typed.contains('@') && Path::new(typed).exists() {
            return typed.parse().map(Data::Snapshot);
        }
        Data::in_store(typed)
    }
}

impl Data {
    /// Parses a value without looking for a local file with that name.
    pub fn in_store(typed: &str) -> Result<Self, String> {
        match typed
            .rsplit_once('@')
            .filter(|(_, point)| !point.contains('/') || point.parse::<Point>().is_ok())
        {
            None => typed.parse().map(Data::Snapshot),
            Some(("", point)) => Ok(Data::Point(None, point.parse()?)),
            Some((snapshot, point)) => Ok(Data::Point(Some(snapshot.parse()?), point.parse()?)),
        }
    }
}

impl FromStr for Snapshot {
    type Err = String;

    fn from_str(typed: &str) -> Result<Self, String> {
        match typed {
            "" => Err("the value is empty; specify a snapshot or a restore point".to_owned()),
            "latest" => Ok(Snapshot::Latest),
            _ if Cloud::of(typed).is_some() => {
                typed.parse().map(Snapshot::Address).map_err(|why| format!("`{typed}` {why}"))
            }
            _ => Ok(Snapshot::File(typed.into())),
        }
    }
}

impl fmt::Display for Data {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Data::Snapshot(snapshot) => snapshot.fmt(f),
            Data::Point(None, point) => write!(f, "@{point}"),
            Data::Point(Some(snapshot), point) => write!(f, "{snapshot}@{point}"),
        }
    }
}

impl fmt::Display for Snapshot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Snapshot::Latest => f.write_str("latest"),
            Snapshot::File(path) => path.display().fmt(f),
            Snapshot::Address(address) => address.fmt(f),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_restore_argument_round_trips_through_display() {
        let dir = tempfile::tempdir().unwrap();
        let existing = dir.path().join("a.db@7");
        std::fs::write(&existing, "").unwrap();
        let file = |path: &str| Snapshot::File(path.into());
        let address = || Snapshot::Address("s3://backups/a.db.age".parse().unwrap());
        for (typed, data) in [
            ("latest", Data::Snapshot(Snapshot::Latest)),
            ("./latest", Data::Snapshot(file("./latest"))),
            ("ann@home/a.db", Data::Snapshot(file("ann@home/a.db"))),
            (existing.to_str().unwrap(), Data::Snapshot(Snapshot::File(existing.clone()))),
            ("s3://backups/a.db.age", Data::Snapshot(address())),
            ("a.db.age", Data::Snapshot(file("a.db.age"))),
            ("@end", Data::Point(None, Point::End)),
            ("a.db@7", Data::Point(Some(file("a.db")), Point::Revision(7))),
            ("latest@end", Data::Point(Some(Snapshot::Latest), Point::End)),
            ("s3://backups/a.db.age@7", Data::Point(Some(address()), Point::Revision(7))),
        ] {
            assert_eq!((typed, typed.parse()), (&*data.to_string(), Ok(RestoreArg::Data(data))));
        }
        assert_eq!("previous".parse(), Ok(RestoreArg::Previous));
    }

    #[test]
    fn invalid_restore_arguments_are_rejected_with_a_reason() {
        for (typed, why) in [
            ("", "the value is empty"),
            ("@", "is not a restore point"),
            ("latest@yesterday", "is not a restore point"),
            ("s3://", "`s3://` "),
        ] {
            assert!(typed.parse::<RestoreArg>().unwrap_err().contains(why), "{typed}");
        }
    }
}
