//! What has happened to the keys, revision by revision: from the change log, and from etcd's own history.

use std::collections::VecDeque;

use futures::{StreamExt as _, stream};
use jiff::{SignedDuration, Timestamp};
use serde::Serialize;

use super::log::{self, Log, notes::Note, recipe, timeline};
use crate::{
    clients::etcd::{Client, Ended, Written},
    value::{key::Key, member::Id, point::Point},
    world::{observed::ancestry::Origin, rules::way_back::Judge},
};

/// How far back the log and etcd are read unless a point is named. Catching up further slows a member down.
const LAST: SignedDuration = SignedDuration::from_hours(1);
const REVISIONS: i64 = 50_000;
/// How many segments are read ahead.
const AHEAD: usize = 32;

/// What one revision has done.
#[derive(Clone, Debug, Serialize)]
pub struct Row {
    pub revision: i64,
    /// When the streamer saw it; etcd keeps no times.
    pub time: Option<Timestamp>,
    pub put: Keys,
    pub deleted: Keys,
}

/// Some keys.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Keys {
    pub count: usize,
    pub first: Option<Key>,
    /// What all of them begin with.
    pub prefix: Key,
}

impl Keys {
    fn add(&mut self, key: &[u8]) {
        if self.first.is_none() {
            (self.first, self.prefix) = (Some(Key(key.to_vec())), Key(key.to_vec()));
        }
        let shared = self.prefix.0.iter().zip(key).take_while(|(one, other)| one == other).count();
        self.prefix.0.truncate(shared);
        self.count += 1;
    }
}

/// The revisions that were asked for.
#[derive(Debug, Default)]
pub struct Changes {
    pub prefix: Key,
    pub only_deleted: bool,
    /// How many rows are kept.
    pub most: usize,
    /// The newest ones.
    pub rows: VecDeque<Row>,
    /// How many there were.
    pub count: usize,
    /// The last of those that have deleted the most keys.
    pub worst: Option<Row>,
    /// The revision after which they were looked for, and up to which.
    pub range: Option<(i64, i64)>,
    /// The first and the last revision in between that could not be read.
    pub skipped: Option<(i64, i64)>,
    /// The same for a gap in the log just before the range.
    pub gap: Option<(i64, i64)>,
}

impl Changes {
    /// Reads the log of this cluster, or the newest one.
    pub async fn read_log(
        &mut self,
        log: &Log<'_>,
        cluster: Option<Id>,
        since: Option<Point>,
        now: Timestamp,
    ) -> Result<(), log::Error> {
        let catalog = log.outline().await?;
        let judge = Judge::of(&catalog.known);
        let is_ours = |id: Id| cluster.is_none_or(|cluster| id == cluster);
        let all: Vec<_> = catalog.timelines.iter().filter(|one| is_ours(one.name.cluster_id)).collect();
        let heads = judge
            .lineage
            .heads(|index, one| one.timeline.is_some() && is_ours(one.cluster_id) && !judge.abandoned[index]);
        // With several, the point has to say which is meant.
        let newest = heads.first().filter(|_| heads.len() == 1).map(|head| &catalog.timelines[*head]);
        let timeline = match (newest, since) {
            (Some(newest), None) => newest,
            (Some(newest), Some(Point::Revision(revision))) if revision >= newest.name.start => newest,
            (Some(newest), Some(Point::Time(time)))
                if time <= now && (time >= newest.name.began || all.len() == 1) =>
            {
                newest
            }
            _ => catalog.choose(&all, since.unwrap_or(Point::End), now)?,
        };
        let (last, ended) = timeline.end();
        let (listed, after) = match since.unwrap_or(Point::Time(ended - LAST)) {
            Point::Time(time) => {
                let after = log.revision_at(timeline, time).await?.0;
                (log.segments(timeline, time, after, |_| false).await?, after)
            }
            Point::Revision(after) => (log.segments(timeline, ended, after, |_| false).await?, after),
            Point::End => (Vec::new(), last),
        };
        let after =
            listed.iter().map(|one| one.name.first - 1).min().map_or(after, |oldest| oldest.max(after));
        let is_branch = timeline.notes.contains(&Note::Began(Origin::Branch));
        let before = all.iter().map(|one| one.end().0).filter(|end| *end < after).max();
        let is_cut = after == timeline.name.start && !is_branch && since != Some(Point::Revision(after));
        self.gap = before.filter(|_| is_cut).map(|end| (end + 1, after));
        let (_, mut read) = *self.range.insert((after, after));
        let chain = stream::iter(timeline::chain(listed, after, last)?);
        let mut segments = chain.map(async |one| recipe::read(log.bucket, &one).await).buffered(AHEAD);
        while let Some(segment) = segments.next().await {
            for (stamp, changes) in segment?.revisions {
                if stamp.revision > read {
                    changes
                        .iter()
                        .for_each(|change| self.add(change, Timestamp::from_millisecond(stamp.arrived).ok()));
                    read = stamp.revision;
                }
            }
            self.range = Some((after, read));
        }
        Ok(())
    }

    /// Reads from etcd what the log has not had, as far as etcd still has it.
    pub async fn read_history(&mut self, member: &Client, since: Option<i64>) -> Result<(), Ended> {
        let (now, prefix) = (member.revision().await?.1, self.prefix.clone());
        let read = self.range.map(|(_, read)| read);
        let mut after = since.filter(|_| read.is_none()).unwrap_or(now - REVISIONS).max(read.unwrap_or(1));
        while let Err(ended) =
            member.changes(&prefix, (after + 1, now), |change| self.add(&change, None)).await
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
            self.judge_last();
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
        if *is_delete { &mut row.deleted } else { &mut row.put }.add(&record.key);
    }

    /// Notes whether the last row is the worst so far. Call it once more at the end.
    pub fn judge_last(&mut self) {
        let most = self.worst.as_ref().map_or(1, |row| row.deleted.count);
        self.worst = self.rows.back().filter(|row| row.deleted.count >= most).cloned().or(self.worst.take());
    }
}
