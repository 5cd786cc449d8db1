//! Random histories of edits to `[backup]`, without any consent. The planner makes each CronJob, and that CronJob's
//! arguments decide what its backups delete.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};
use proptest::{collection::vec, option, prelude::*, sample::select, test_runner::RngSeed};

use super::{
    choosing::{at, install, snapshot},
    retention::{catalog, day, policy},
};
use crate::{
    backup::{
        log::{catalog::name, retention::Retention},
        snapshot::{Decryption, StoredSnapshot},
    },
    desired::{
        Desired, desired,
        install::{holds_in, set_holds},
        parse_applied_stack,
    },
    plan::{PlannedBackups, adjust_to_live},
    value::{object::items, retention::Policy},
    world::observed::{Journal, Live, Lookup},
};

/// The schedules, and the hours between their runs.
const SCHEDULES: [(&str, i64); 3] = [("@hourly", 1), ("@every 6h", 6), ("0 3 * * *", 24)];

#[derive(Clone, Copy, Debug, PartialEq)]
struct Settings {
    policy: Policy,
    schedule: (&'static str, i64),
    /// One of two addresses of the same server.
    host: char,
}

#[derive(Clone, Debug)]
enum Event {
    /// A run starts with these settings, or without `[backup]`. If it fails, it does so before it changes the CronJob.
    Apply { settings: Option<Settings>, fails: bool },
    /// A run returns to the settings from before the last one.
    Revert,
    /// The CronJob saves a snapshot. `None` is a plain one, and `NotTested` is one whose key the Secret lacks.
    Backup(Option<Decryption>),
    /// No backup succeeds for this many hours.
    Outage(i64),
}

fn event() -> impl Strategy<Value = Event> {
    let settings = (policy(), select(&SCHEDULES[..]), select(&['a', 'a', 'b'][..]))
        .prop_map(|(policy, schedule, host)| Settings { policy, schedule, host });
    let decryption = prop_oneof![1 => Just(None), 1 => Just(Some(Decryption::Tested)), 4 => Just(Some(Decryption::NotTested))];
    prop_oneof![
        3 => (option::weighted(0.8, settings), prop::bool::weighted(0.3))
            .prop_map(|(settings, fails)| Event::Apply { settings, fails }),
        1 => Just(Event::Revert),
        12 => decryption.prop_map(Event::Backup),
        1 => (1..100_i64).prop_map(Event::Outage),
    ]
}

fn stack(settings: Option<Settings>) -> Desired {
    let mut file = "[stack]\nname = 'a'\nnamespace = 'b'\n".to_owned();
    if let Some(Settings { policy, schedule: (schedule, _), host }) = settings {
        file += &format!("[backup]\nbucket = 's3://c'\nimage = 'd:1'\nschedule = '{schedule}'\n");
        file += &format!("endpoint = 'https://{host}'\n");
        file.extend(policy.keep.map(|keep| format!("keep = {keep}\n")));
        file.extend(policy.keep_daily.map(|days| format!("keep_daily = {days}\n")));
        file.extend(policy.continuous.map(|seconds| format!("continuous = '{seconds}s'\n")));
    }
    desired(&parse_applied_stack(&file).unwrap())
}

struct History {
    now: Timestamp,
    live: Live,
    /// The settings of the last two runs, newest first.
    files: [Option<Settings>; 2],
    /// The settings of the live CronJob.
    running: Option<Settings>,
    bucket: Vec<StoredSnapshot>,
    /// For each snapshot, the time until which the retention that it was saved under keeps it.
    promised: BTreeMap<String, Timestamp>,
    /// The `keep_daily` that the newest snapshot was saved under.
    daily: u32,
}

impl History {
    fn apply(&mut self, settings: Option<Settings>, fails: bool) {
        let is_unchanged = self.files[0] == settings && self.running == settings;
        self.files = [settings, self.files[0]];
        let mut desired = adjust_to_live(&stack(settings), &self.live);
        let record = PlannedBackups::after_applying(&desired, &self.live).record_at(self.now);
        let has_new_hold = record.holds.iter().any(|hold| hold.saved_before >= self.now);
        assert!(!(is_unchanged && has_new_hold), "unchanged settings keep more than they say");
        if !fails {
            self.running = settings;
            let cron_job = desired.schedules.pop().map_or(Lookup::Absent, |mut cron_job| {
                set_holds(&mut cron_job.body, Some(&record.holds));
                Lookup::Found(cron_job)
            });
            self.live.objects.insert(desired.names.backup(), cron_job);
        }
        self.live.journal = Lookup::Found(Journal { backups: Some(record), ..Journal::default() });
    }

    fn back_up(&mut self, number: i64, decryption: Option<Decryption>) {
        let Some(Settings { policy, schedule: (_, hours), .. }) = self.running else { return };
        self.now += SignedDuration::from_hours(hours);
        let newest = StoredSnapshot { saved_at: self.now, decryption, ..snapshot(1, number) };
        let lifetime = policy.keep.map(|keep| SignedDuration::from_hours(i64::from(keep) * hours));
        self.promised.insert(name(&newest).to_owned(), lifetime.map_or(Timestamp::MAX, |age| self.now + age));
        if let Some(last_of_day) = self.bucket.last().filter(|last| day(last.saved_at) < day(self.now)) {
            let until = last_of_day.saved_at + SignedDuration::from_hours(24 * (i64::from(self.daily) - 1));
            self.promised
                .entry(name(last_of_day).to_owned())
                .and_modify(|earlier| *earlier = until.max(*earlier));
        }
        self.daily = policy.keep_daily.unwrap_or(0);
        self.bucket.push(newest.clone());

        let cron_job = &self.live.objects.values().find_map(Lookup::found).unwrap().body;
        let store = &cron_job["spec"]["jobTemplate"]["spec"]["template"]["spec"]["containers"][0];
        let arguments = Vec::from_iter(items(&store["args"]).filter_map(|argument| argument.as_str()));
        let retention =
            Retention::of(Policy::from_arguments(&arguments), &holds_in(cron_job).unwrap(), self.now);
        let could_open = self.can_open_a_snapshot();
        for deleted in retention.outdated(&catalog(&self.bucket), name(&newest), &install("a", &[1])) {
            assert!(self.promised[name(&deleted)] <= self.now, "{} was deleted early", name(&deleted));
            self.bucket.retain(|snapshot| *snapshot != deleted);
        }
        assert_eq!(self.can_open_a_snapshot(), could_open, "the last snapshot that opens was deleted");
    }

    fn can_open_a_snapshot(&self) -> bool {
        self.bucket.iter().any(|snapshot| snapshot.decryption != Some(Decryption::NotTested))
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(7), ..ProptestConfig::with_cases(60) })]

    #[test]
    fn no_edit_deletes_a_snapshot_early_or_the_last_one_that_opens(events in vec(event(), 1..60)) {
        let mut history = History {
            now: at(0),
            live: Live::default(),
            files: [None; 2],
            running: None,
            bucket: Vec::new(),
            promised: BTreeMap::new(),
            daily: 0,
        };
        for (number, event) in (1..).zip(events) {
            history.now += SignedDuration::from_secs(1);
            match event {
                Event::Apply { settings, fails } => history.apply(settings, fails),
                Event::Revert => history.apply(history.files[1], false),
                Event::Backup(decryption) => history.back_up(number, decryption),
                Event::Outage(hours) => history.now += SignedDuration::from_hours(hours),
            }
        }
    }
}
