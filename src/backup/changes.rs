//! Summarizes puts and deletes by revision for the `changes` command, from the change log and etcd's own history.

use std::collections::VecDeque;

use futures::{StreamExt as _, stream};
use jiff::{SignedDuration, Timestamp};
use serde::Serialize;

use super::log::{self, Log, notes::Note, recipe, timeline};
use crate::{
    clients::etcd::{Client, Ended, Written},
    value::{key::Key, member::Id, point::Point},
    world::{observed::ancestry::Origin, rules::backup_choice::BackupAssessment},
};

/// How far back from its end the change log is read by default.
const DEFAULT_LOG_WINDOW: SignedDuration = SignedDuration::from_hours(1);
/// How many revisions of etcd's history are read by default. Replaying more slows the member down.
const DEFAULT_HISTORY_REVISIONS: i64 = 50_000;
/// How many segments are read ahead.
const READ_AHEAD: usize = 32;

/// The keys that one revision put and deleted.
#[derive(Clone, Debug, Serialize)]
pub struct Row {
    pub revision: i64,
    /// When the streamer received the revision. `None` for rows from etcd's history, which has no times.
    pub time: Option<Timestamp>,
    pub put: Keys,
    pub deleted: Keys,
}

/// A summary of a set of keys.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Keys {
    pub count: usize,
    pub first: Option<Key>,
    /// The longest common prefix of the keys.
    pub prefix: Key,
}

impl Keys {
    fn add(&mut self, key: &[u8]) {
        if self.first.is_none() {
            self.first = Some(Key(key.to_vec()));
            self.prefix = Key(key.to_vec());
        }
        let shared = self.prefix.0.iter().zip(key).take_while(|(left, right)| left == right).count();
        self.prefix.0.truncate(shared);
        self.count += 1;
    }
}

/// A query for changes, and the results collected so far.
#[derive(Debug, Default)]
pub struct Changes {
    pub prefix: Key,
    pub only_deleted: bool,
    /// The maximum number of rows to keep.
    pub most: usize,
    /// The most recent matching revisions, oldest first.
    pub rows: VecDeque<Row>,
    /// The number of matching revisions, including those dropped from `rows`.
    pub count: usize,
    /// The revision that deleted the most keys. The later revision wins a tie.
    pub worst: Option<Row>,
    /// The revisions searched: the start is exclusive and the end inclusive.
    pub range: Option<(i64, i64)>,
    /// The inclusive range of revisions that were skipped when switching from the change log to etcd's history.
    pub skipped: Option<(i64, i64)>,
    /// The first and last revision of a gap in the log just before `range`.
    pub gap: Option<(i64, i64)>,
}

impl Changes {
    /// Collects changes from one timeline of the change log. If `cluster` is `None`, the timelines of all clusters are
    /// candidates.
    pub async fn read_log(
        &mut self,
        log: &Log<'_>,
        cluster: Option<Id>,
        since: Option<Point>,
        now: Timestamp,
    ) -> Result<(), log::Error> {
        let catalog = log.catalog_without_proofs().await?;
        let assessment = BackupAssessment::of(&catalog.known);
        let is_ours = |id: Id| cluster.is_none_or(|cluster| id == cluster);
        let all: Vec<_> =
            catalog.timelines.iter().filter(|timeline| is_ours(timeline.name.cluster_id)).collect();
        let heads = assessment.lineage.heads(|index, copy| {
            copy.timeline.is_some() && is_ours(copy.cluster_id) && !assessment.abandoned[index]
        });
        // If there are several independent timelines, `since` has to select one.
        let newest = if heads.len() == 1 { Some(&catalog.timelines[heads[0]]) } else { None };
        let timeline = match (newest, since) {
            (Some(newest), None) => newest,
            (Some(newest), Some(Point::Revision(revision))) if revision >= newest.name.start => newest,
            (Some(newest), Some(Point::Time(time)))
                if time <= now && (time >= newest.name.began || all.len() == 1) =>
            {
                newest
            }
            _ => catalog.choose_timeline(&all, since.unwrap_or(Point::End), now)?,
        };
        let (last, ended) = timeline.end();
        let (listed, after) = match since.unwrap_or(Point::Time(ended - DEFAULT_LOG_WINDOW)) {
            Point::Time(time) => {
                let after = log.revision_at(timeline, time).await?.0;
                (log.list_segments(timeline, time, after, |_| false).await?, after)
            }
            Point::Revision(after) => (log.list_segments(timeline, ended, after, |_| false).await?, after),
            Point::End => (Vec::new(), last),
        };
        let after = listed
            .iter()
            .map(|segment| segment.name.first - 1)
            .min()
            .map_or(after, |oldest| oldest.max(after));
        let is_branch = timeline.notes.contains(&Note::Began(Origin::Branch));
        let before = all.iter().map(|timeline| timeline.end().0).filter(|end| *end < after).max();
        let is_truncated =
            after == timeline.name.start && !is_branch && since != Some(Point::Revision(after));
        self.gap = if is_truncated { before.map(|end| (end + 1, after)) } else { None };
        self.range = Some((after, after));
        let mut read = after;
        let chain = stream::iter(timeline::select_segment_chain(listed, after, last)?);
        let mut segments =
            chain.map(async |segment| recipe::read(log.bucket, &segment).await).buffered(READ_AHEAD);
        while let Some(segment) = segments.next().await {
            for (stamp, changes) in segment?.revisions {
                if stamp.revision > read {
                    for change in &changes {
                        self.add(change, Timestamp::from_millisecond(stamp.arrived).ok());
                    }
                    read = stamp.revision;
                }
            }
            self.range = Some((after, read));
        }
        Ok(())
    }

    /// Collects changes from etcd's history, starting where `read_log` stopped. Skips compacted revisions.
    pub async fn read_history(&mut self, member: &Client, since: Option<i64>) -> Result<(), Ended> {
        let now = member.cluster_id_and_revision().await?.1;
        let prefix = self.prefix.clone();
        let read = self.range.map(|(_, read)| read);
        let requested = if read.is_none() { since } else { None };
        let mut after = requested.unwrap_or(now - DEFAULT_HISTORY_REVISIONS).max(read.unwrap_or(1));
        while let Err(ended) =
            member.for_each_change(&prefix, (after + 1, now), |change| self.add(&change, None)).await
        {
            match ended {
                Ended::Compacted(oldest) if oldest > after => after = oldest,
                other => return Err(other),
            }
        }
        self.skipped = read.filter(|read| *read < after).map(|read| (read + 1, after));
        self.range = Some((self.range.map_or(after, |(first, _)| first), now));
        Ok(())
    }

    fn add(&mut self, Written { is_delete, record, .. }: &Written, time: Option<Timestamp>) {
        if !record.key.starts_with(&self.prefix.0) || self.only_deleted && !is_delete {
            return;
        }
        if self.rows.back().is_none_or(|row| row.revision != record.revision) {
            self.update_largest_delete();
            self.rows.drain(..(self.rows.len() + 1).saturating_sub(self.most).min(self.rows.len()));
            self.rows.push_back(Row {
                revision: record.revision,
                time,
                put: Keys::default(),
                deleted: Keys::default(),
            });
            self.count += 1;
        }
        let Some(row) = self.rows.back_mut() else { return };
        let keys = if *is_delete { &mut row.deleted } else { &mut row.put };
        keys.add(&record.key);
    }

    /// Updates `worst` from the last row. Call this once after reading, so that the final row is considered too.
    pub fn update_largest_delete(&mut self) {
        let most = self.worst.as_ref().map_or(1, |row| row.deleted.count);
        if let Some(row) = self.rows.back()
            && row.deleted.count >= most
        {
            self.worst = Some(row.clone());
        }
    }
}
