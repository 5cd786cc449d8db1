//! Tests backup selection on random histories of one stack. The generator records which writes each
//! backup contains, and that record is the oracle.
//!
//! Only a streamer can distinguish a cloned cluster from its original. The generator therefore gives
//! each clone a streamer from the start, and a cluster whose ID has been cloned only uploads snapshots
//! while it has a streamer.

use std::collections::{BTreeMap, BTreeSet};

use jiff::{SignedDuration, Timestamp};
use proptest::{
    prelude::Rng as _,
    test_runner::{RngAlgorithm, TestRng},
};

use super::choosing::{at, install, segment, snapshot};
use crate::{
    backup::{
        log::{
            catalog::{Catalog, name},
            names::{SegmentName, TimelineName, hour_dir_name},
            notes::Note,
            retention::Retention,
            timeline::Timeline,
            upkeep::outdated_hours,
        },
        snapshot::StoredSnapshot,
    },
    value::{member::Id, point::Point},
    world::{
        observed::{
            Snapshots,
            ancestry::{Choice, Origin},
        },
        rules::backup_choice::{BackupAssessment, JUMP},
    },
};

/// Maps each revision after the first to a unique write ID. A negative ID marks the revision jump of a restore.
type Data = BTreeMap<i64, i64>;

fn revision(data: &Data) -> i64 {
    data.keys().last().copied().unwrap_or(1)
}

fn up_to(data: &Data, last: i64) -> Data {
    data.range(..=last).map(|(revision, write)| (*revision, *write)).collect()
}

fn writes<'a>(all: impl IntoIterator<Item = &'a Data>) -> BTreeSet<i64> {
    all.into_iter().flat_map(Data::values).copied().collect()
}

#[derive(Clone)]
struct Cluster {
    id: Id,
    data: Data,
    streamers: Vec<TimelineName>,
}

/// Whether a streamer saves a base snapshot when it begins a timeline.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Base {
    Saved,
    Missing,
}

impl Base {
    fn random(below: &mut dyn FnMut(usize) -> usize) -> Self {
        if below(4) > 0 { Base::Saved } else { Base::Missing }
    }
}

#[derive(Default)]
struct History {
    now: Timestamp,
    count: i64,
    running: Vec<Cluster>,
    copied: BTreeSet<Id>,
    bucket: Vec<StoredSnapshot>,
    local_snapshots: Vec<StoredSnapshot>,
    timelines: Vec<Timeline>,
    /// The first revision in each hour of each timeline.
    firsts: BTreeMap<(TimelineName, String), i64>,
    choice: Option<Choice>,
    /// The data in each snapshot and timeline, by name.
    record: BTreeMap<String, Data>,
    abandoned: BTreeSet<i64>,
    chosen: BTreeSet<i64>,
    /// Whether the bucket might lack the evidence that one backup contains another.
    is_obscure: bool,
    story: Vec<String>,
}

impl History {
    fn step(&mut self, below: &mut dyn FnMut(usize) -> usize) {
        self.now += SignedDuration::from_secs([2, 40, 4000, 9000][below(4)]);
        self.store_segments();
        let event = if self.running.is_empty() { 18 + below(2) } else { below(20) };
        let one = below(self.running.len().max(1));
        self.story.push(format!("{}: event {event} on cluster {one}", self.now));
        match event {
            0..=6 => (0..=below(4)).for_each(|_| self.write(one, 1)),
            7..=10
                if self.running[one].streamers.is_empty() && self.copied.contains(&self.running[one].id) => {}
            7..=9 => self.scheduled_backup(one),
            10 => {
                let saved = self.save(one);
                self.local_snapshots.insert(0, saved);
            }
            11 => drop(self.running[one].streamers.pop()),
            12 | 13 => self.start_streamer(one, below(2) == 0, Base::random(below)),
            14 => {
                // A revision that is too large for the streamer leaves a gap in the log.
                let Some(before) = std::mem::take(&mut self.running[one].streamers).pop() else { return };
                self.write(one, 1);
                self.begin_timeline(one, Origin::Gap(before.to_string()), Base::random(below));
            }
            15 => self.roll_back(one, below),
            16 if !self.running[one].streamers.is_empty() && !self.running[one].data.is_empty() => {
                self.choose(one, None)
            }
            16 | 17 => drop(self.running.remove(one)),
            18 => self.bootstrap_cluster(Data::new()),
            _ => self.restore(below),
        }
        self.store_segments();
    }

    fn write(&mut self, one: usize, ahead: i64) {
        self.count += 1;
        let data = &mut self.running[one].data;
        data.insert(revision(data) + ahead, if ahead > 1 { -self.count } else { self.count });
    }

    fn bootstrap_cluster(&mut self, data: Data) {
        self.count += 1;
        self.running.insert(0, Cluster { id: Id(self.count.unsigned_abs()), data, streamers: Vec::new() });
    }

    /// Each streamer stores a segment.
    fn store_segments(&mut self) {
        for timeline in &mut self.timelines {
            let Some(cluster) =
                self.running.iter().find(|cluster| cluster.streamers.contains(&timeline.name))
            else {
                continue;
            };
            let first = timeline.end().0 + 1;
            timeline.newest.name = SegmentName::new(first, revision(&cluster.data), self.now);
            timeline.hours.push(hour_dir_name(self.now));
            timeline.hours.dedup();
            self.firsts.entry((timeline.name, hour_dir_name(self.now))).or_insert(first);
            self.record.insert(timeline.name.to_string(), cluster.data.clone());
        }
    }

    fn save(&mut self, one: usize) -> StoredSnapshot {
        let Cluster { id, data, .. } = &self.running[one];
        let path = format!("{id}-{}-{}", revision(data), self.story.len());
        self.record.insert(path.clone(), data.clone());
        StoredSnapshot {
            path: path.into(),
            saved_at: self.now,
            revision: revision(data),
            ..snapshot(id.0, 0)
        }
    }

    fn begin_timeline(&mut self, one: usize, origin: Origin, base: Base) {
        let start = revision(&self.running[one].data);
        let timeline = TimelineName::new(self.running[one].id, start, self.now);
        let mut notes = vec![Note::Began(origin)];
        if base == Base::Saved {
            let saved = StoredSnapshot { proven_at: None, ..self.save(one) };
            notes.push(Note::Saved(name(&saved).to_owned()));
            self.bucket.insert(0, saved);
        }
        let first = start + 1;
        let newest = segment(start + 1, start, 0);
        self.timelines.push(Timeline {
            name: timeline,
            hours: Vec::new(),
            first,
            newest,
            notes,
            bases: Vec::new(),
        });
        self.running[one].streamers.push(timeline);
        self.store_segments();
    }

    /// Starts a streamer. If the cluster already has a streamer, the new streamer starts a separate timeline.
    fn start_streamer(&mut self, one: usize, is_compacted: bool, base: Base) {
        let Cluster { id, data, streamers } = self.running[one].clone();
        let catalog = self.catalog();
        if let Some(first) = self.timelines.iter().find(|it| streamers.contains(&it.name)) {
            let Note::Began(origin) = first.notes[0].clone() else { panic!("its origin comes first") };
            return self.begin_timeline(one, origin, Base::Saved);
        }
        let assessment = BackupAssessment::of(&catalog.known);
        let open = assessment.lineage.open_timelines(id);
        let mut parents = Vec::new();
        for index in &open {
            let timeline = catalog.timelines[*index].name;
            let last = catalog.timelines[*index].end().0;
            let is_taken = self.running.iter().any(|it| it.streamers.contains(&timeline));
            if is_compacted && last < revision(&data) {
                parents.extend((!assessment.abandoned[*index]).then(|| timeline.to_string()));
            } else if self.record[&timeline.to_string()] == up_to(&data, last) && !is_taken {
                return self.running[one].streamers.push(timeline);
            }
        }
        let origin = match &parents[..] {
            _ if open.is_empty() => Origin::First,
            [parent] => Origin::Gap(parent.clone()),
            _ => Origin::Branch,
        };
        self.is_obscure |= self.copied.contains(&id);
        self.begin_timeline(one, origin, base);
    }

    /// Starts a clone of a cluster from an earlier, possibly empty state. The original either stops or keeps running.
    fn roll_back(&mut self, one: usize, below: &mut dyn FnMut(usize) -> usize) {
        let Cluster { id, mut data, streamers } = self.running[one].clone();
        let own = data.values().rev().take_while(|write| **write > 0).count();
        if streamers.is_empty() || own == 0 {
            return;
        }
        data = up_to(&data, revision(&data) - 1 - i64::try_from(below(own)).expect("few"));
        let is_logged =
            self.timelines.iter().any(|it| it.name == streamers[0] && it.first - 1 <= revision(&data));
        self.is_obscure |= !self.copied.insert(id) || !is_logged;
        self.running.drain(one..one + below(2));
        self.running.insert(0, Cluster { id, data, streamers: Vec::new() });
        self.begin_timeline(0, Origin::Branch, Base::Saved);
    }

    fn restore(&mut self, below: &mut dyn FnMut(usize) -> usize) {
        let catalog = self.catalog();
        let all = self.all_known_backups(&self.catalog());
        let Some(source) = all.found.get(below(all.found.len() + 1)) else { return };
        let (path, data) = self.resolve_restore_argument(&catalog, &source.path);
        self.running.truncate(usize::from(below(4) == 0));
        self.bootstrap_cluster(data);
        self.write(0, JUMP * i64::try_from(self.story.len()).expect("few"));
        if below(3) > 0 {
            self.begin_timeline(0, Origin::First, Base::Saved);
        }
        self.choose(0, Some(path));
    }

    /// Simulates a user who chooses one cluster's data and abandons all other writes in the backups.
    fn choose(&mut self, one: usize, source: Option<String>) {
        let Cluster { id, data, .. } = &self.running[one];
        let all = self.all_known_backups(&self.catalog());
        let choice =
            Choice { at: self.now, cluster_id: *id, revision: revision(data), source, left: [].into() };
        self.choice = Some(BackupAssessment::of(&all).fill_in_abandoned_backups(choice));
        // A `Choice` identifies data by its revision number, which two branches can share.
        self.is_obscure |= self.copied.contains(id)
            && self.record.values().any(|it| revision(it) == revision(data) && it != data);
        // `BackupAssessment` assumes that a cluster that keeps running has not been abandoned.
        self.is_obscure |= self.running.len() > 1;
        self.chosen = writes([data]);
        self.abandoned = &writes(self.record.values()) - &writes([data]);
    }

    fn scheduled_backup(&mut self, one: usize) {
        let saved = self.save(one);
        let since = self.now - SignedDuration::from_hours(2);
        self.bucket.insert(0, saved.clone());
        let catalog = self.catalog();
        let before = writes(&self.restorable_data(&catalog));
        let keep_daily = self.story.len().is_multiple_of(2).then_some(2);
        let retention = Retention { keep: Some(1), keep_daily, since: Some(since), held: Vec::new() };
        let id: Id = saved.cluster_id.parse().unwrap();
        let gone = retention.outdated(&catalog, name(&saved), &install("a", &[id.0]));
        self.bucket.retain(|snapshot| !gone.contains(snapshot));
        let catalog = self.catalog();
        self.timelines.clone_from(&catalog.timelines);
        self.timelines.retain_mut(|timeline| {
            timeline.hours.drain(..outdated_hours(&catalog, timeline, since).len());
            timeline.bases.clear();
            timeline
                .hours
                .first()
                .map(|hour| timeline.first = self.firsts[&(timeline.name, hour.clone())])
                .is_some()
        });
        assert_eq!(
            writes(&self.restorable_data(&self.catalog())),
            before,
            "pruning has lost writes: {:#?}",
            self.story
        );
    }

    /// Builds the bucket's catalog, including the `Note::Same` notes that comparing segments would add.
    fn catalog(&self) -> Catalog {
        let mut timelines = self.timelines.clone();
        for one in &mut timelines {
            let own = one.name;
            let revisions = one.revisions_to_compare();
            for other in
                self.timelines.iter().filter(|it| it.name != own && it.name.cluster_id == own.cluster_id)
            {
                let data = |name: TimelineName, last| up_to(&self.record[&name.to_string()], last);
                let shared = revisions.iter().filter(|last| (other.first - 1..=other.end().0).contains(last));
                let same = shared.filter(|last| data(own, **last) == data(other.name, **last));
                one.notes.extend(same.map(|last| Note::Same(other.name.to_string(), *last)));
            }
        }
        Catalog::new(self.bucket.clone(), timelines, self.choice.clone())
    }

    fn all_known_backups(&self, bucket: &Catalog) -> Snapshots {
        let mut all = Catalog::new(self.local_snapshots.clone(), Vec::new(), None).known;
        all.add(bucket.known.clone());
        all
    }

    /// Returns the data of every restorable backup: each snapshot, and each timeline that has a base.
    fn restorable_data(&self, catalog: &Catalog) -> Vec<Data> {
        let has_base = |timeline: &&Timeline| {
            let is_own = |snapshot: &StoredSnapshot| {
                timeline.first - 1 <= snapshot.revision
                    && timeline.notes.contains(&Note::Saved(name(snapshot).to_owned()))
            };
            !timeline.bases.is_empty() || self.bucket.iter().any(is_own)
        };
        let logs = catalog.timelines.iter().filter(has_base).map(|it| it.name.to_string());
        let snapshots =
            self.bucket.iter().chain(&self.local_snapshots).map(|snapshot| name(snapshot).to_owned());
        logs.chain(snapshots).map(|name| self.record[&name].clone()).collect()
    }

    /// Resolves the `--restore` argument `typed`. Returns the resolved argument and the data that it restores.
    fn resolve_restore_argument(&self, catalog: &Catalog, typed: &str) -> (String, Data) {
        let (base, last) = match typed.split_once('@') {
            None => return (typed.to_owned(), self.record[typed].clone()),
            Some(("", _)) => {
                catalog.end().map(|(base, end)| (name(base), end.revision)).expect("it is clear")
            }
            Some((base, "end")) => (
                base,
                catalog
                    .choose_timeline(&catalog.timelines_with_base(base), Point::End, self.now)
                    .expect("it is clear")
                    .end()
                    .0,
            ),
            Some((base, last)) => (base, last.parse().expect("a revision")),
        };
        let mut data = self.record[base].clone();
        if revision(&data) < last {
            let timeline = catalog
                .timelines_with_base(base)
                .into_iter()
                .filter(|it| it.end().0 >= last)
                .map(|it| it.name)
                .min();
            let logged = &self.record[&timeline.expect("a log leads there").to_string()];
            assert_eq!(up_to(logged, revision(&data)), data, "{typed} mixes two histories");
            data = up_to(logged, last);
        }
        (format!("{base}@{last}"), data)
    }

    /// Checks `BackupAssessment` against the oracle, and returns whether it chose a backup automatically.
    fn check(&self) -> Result<bool, String> {
        let catalog = self.catalog();
        let all = self.all_known_backups(&catalog);
        let copies = self.restorable_data(&catalog);
        let assessment = BackupAssessment::of(&all);
        let wanted = &writes(&copies) - &self.abandoned;
        let holds = |is_true: bool, what: &str| {
            is_true.then_some(()).ok_or_else(|| format!("{what}: {:?}", assessment.choices))
        };
        let has_all = |has: BTreeSet<i64>| wanted.difference(&has).all(|write| *write < 0);
        let offered: Vec<Data> = assessment
            .choices
            .iter()
            .map(|choice| self.resolve_restore_argument(&catalog, &choice.path).1)
            .collect();
        holds(has_all(writes(&offered)), "a write is in none of the choices")?;
        for (choice, data) in assessment.choices.iter().zip(&offered) {
            holds(revision(data) == choice.revision, "a choice restores another revision than it says")?;
            holds(
                has_all(writes([data])) || assessment.describe(choice).contains("leaves out"),
                "a choice hides a loss",
            )?;
        }
        let everything = &wanted | &self.chosen;
        let is_clear = copies.iter().any(|data| writes([data]) == everything) && !self.is_obscure;
        holds(assessment.chosen().is_some() || !is_clear, "a question is needless")?;
        holds(
            assessment.chosen().is_none() || has_all(writes(&offered[..1])),
            "the chosen copy lacks a write",
        )?;
        for mut read in
            [catalog.known.clone(), Catalog::new(self.local_snapshots.clone(), Vec::new(), None).known]
        {
            read.add(Snapshots { unread: Some("the other place".into()), ..Snapshots::default() });
            holds(BackupAssessment::of(&read).chosen().is_none(), "a place was not read")?;
        }
        Ok(assessment.chosen().is_some())
    }
}

#[test]
fn automatically_chosen_backup_has_every_write_that_was_not_abandoned() {
    let mut chosen = 0;
    let mut obscure = 0;
    let mut all = 0;
    for seed in 0..std::env::var("CASES").map_or(100_u32, |cases| cases.parse().expect("a number")) {
        let mut random = TestRng::from_seed(RngAlgorithm::ChaCha, &seed.to_le_bytes().repeat(8));
        let mut history = History { now: at(0), ..History::default() };
        history.bootstrap_cluster(Data::new());
        history.begin_timeline(0, Origin::First, Base::Saved);
        for _ in 0..30 {
            history.step(&mut |limit| random.next_u32() as usize % limit);
            let is_chosen = history.check().unwrap_or_else(|why| {
                panic!(
                    "seed {seed}: {why}\n{:#?}\n{:?}\n{:?}",
                    history.story,
                    history.catalog().known,
                    history.record
                )
            });
            chosen += u32::from(is_chosen);
            obscure += u32::from(history.is_obscure);
            all += 1;
        }
    }
    assert!(
        chosen > all / 2 && chosen < all * 9 / 10 && obscure < all / 3,
        "{all} moments: {chosen} without a question, {obscure} that may lack evidence"
    );
}
