//! Restore points: the revision, time or `end` that the user types after `@`.

use std::{fmt, str::FromStr};

use jiff::{Timestamp, civil::DateTime};

use super::version::Version;

/// The oldest etcd version whose watches report every deletion, including those at the compaction revision.
pub const WATCHES_FROM: Version = Version::new(3, 5, 18);

/// A point in the cluster's history to restore to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Point {
    /// Just after this revision.
    Revision(i64),
    /// The last revision that the streamer had seen at this time.
    Time(Timestamp),
    /// The last revision in the change log.
    End,
}

impl FromStr for Point {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        // Accept our own output format, which ends in " UTC".
        let zoned = text.strip_suffix(" UTC").map_or(text.to_owned(), |time| format!("{time}Z"));
        match (text.parse::<i64>(), zoned.parse::<Timestamp>(), text.parse::<DateTime>()) {
            _ if text == "end" => Ok(Point::End),
            (Ok(revision @ 1..), ..) => Ok(Point::Revision(revision)),
            (Ok(_), ..) => Err(format!("there is no revision {text}: the first one is 1")),
            (_, Ok(time), _) => Ok(Point::Time(time)),
            (.., Ok(time)) => Err(format!(
                "`{text}` has no time zone: write `{time}Z` for UTC, or add an offset such as +01:00"
            )),
            _ => Err(format!(
                "`{}` is not a restore point: write a revision, a time such as 2026-12-29T14:03:10Z, or `end`",
                text.escape_debug()
            )),
        }
    }
}

impl fmt::Display for Point {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Point::Revision(revision) => revision.fmt(f),
            Point::Time(time) => time.fmt(f),
            Point::End => f.write_str("end"),
        }
    }
}

/// Splits `s3://BUCKET/NAME@REVISION` into the snapshot's URL and the revision. Returns `None` for local paths, because
/// a file name may contain `@`, whereas a snapshot URL never does.
pub fn split_url_and_revision(name: &str) -> Option<(&str, i64)> {
    let (base, revision) = name.rsplit_once('@').filter(|(base, _)| base.contains("://"))?;
    Some((base, revision.parse().ok()?))
}

/// Formats a time as `2026-12-29 14:03:10 UTC`, which can be parsed back as a `Point`.
pub fn format_utc_seconds(time: Timestamp) -> String {
    time.strftime("%Y-%m-%d %H:%M:%S UTC").to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn restore_points_parse_from_a_revision_a_zoned_time_or_end() {
        let time = "2026-12-29T14:03:10Z".parse().unwrap();
        for (text, point) in [
            ("48113", Point::Revision(48113)),
            ("end", Point::End),
            ("2026-12-29T15:03:10+01:00", Point::Time(time)),
            (&format_utc_seconds(time), Point::Time(time)),
        ] {
            assert_eq!((text.parse(), point.to_string().parse()), (Ok(point), Ok(point)));
        }
        for (text, advice) in [
            ("2026-12-29 14:03", "write `2026-12-29T14:03:00Z` for UTC"),
            ("0", "the first one is 1"),
            ("yesterday", "is not a restore point"),
            ("", "is not a restore point"),
        ] {
            assert!(text.parse::<Point>().unwrap_err().contains(advice), "{text}");
        }
        assert_eq!(
            [split_url_and_revision("s3://b/a.db@7"), split_url_and_revision("/a.db@7")],
            [Some(("s3://b/a.db", 7)), None]
        );
    }
}
