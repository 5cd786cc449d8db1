//! Runs clients that write and read continuously while a test changes the cluster, and checks for lost
//! writes and stale reads.
//!
//! ```text
//! let load = Load::start(&place);
//! ...
//! load.lap("scale 1 -> 3");   // Reports the figures since the last lap.
//! load.finish("scaling");     // Reads back every acknowledged key.
//! ```
//!
//! When etcd loses its leader, it drops the proposals in flight, and their writers would wait for seven
//! seconds. Each write therefore times out after half a second and is retried under a new key. A write
//! without a response may or may not have been committed, so it counts as ambiguous. Clients connect
//! directly to pods, as in-cluster clients do.

mod check;
mod members;
mod pace;
mod record;

use std::{
    fmt,
    sync::{
        Arc, Mutex, MutexGuard,
        atomic::{AtomicBool, AtomicU32, Ordering},
    },
    time::{Duration, Instant},
};

use etcdctl_stack::clients::etcd::Error;
use tokio::{runtime::Runtime, task::JoinHandle};

use crate::harness::kubernetes::Place;
use members::{Caller, Members};
use pace::Pace;
use record::{Record, Written};

const WRITERS: usize = 4;
const READERS: usize = 2;
const DEADLINE: Duration = Duration::from_millis(500);
/// After this time a client turns to the next member, so that all are used, also those that came
/// later. Each turn costs a TLS handshake.
const PER_MEMBER: Duration = Duration::from_secs(4);
/// How long a key may stay unreadable at the end.
const PATIENCE: Duration = Duration::from_secs(60);

/// A load that runs until it is finished or dropped.
pub struct Load {
    shared: Arc<Shared>,
    tasks: Vec<JoinHandle<()>>,
    /// `None` only while it is dropped.
    runtime: Option<Runtime>,
}

/// What was counted since the last lap, or since the start.
#[derive(Clone, Copy, Debug)]
pub struct Verdict {
    pub acknowledged: usize,
    /// Writes that may have happened or not.
    pub ambiguous: usize,
    /// The longest time without an acknowledged write of anybody.
    pub longest_gap: Duration,
    /// From the first try of a write to its acknowledgement, under whatever
    /// key it was.
    pub slowest_write: Duration,
    pub reads: usize,
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Verdict { acknowledged, ambiguous, longest_gap, slowest_write, reads } = self;
        let (gap, slowest) = (longest_gap.as_secs_f64(), slowest_write.as_secs_f64());
        write!(
            f,
            "{acknowledged} writes acknowledged, {ambiguous} ambiguous, longest gap {gap:.2} s, \
             slowest write {slowest:.2} s, {reads} reads"
        )
    }
}

struct Shared {
    /// Of every key: no load reads what another one wrote.
    prefix: String,
    record: Mutex<Record>,
    members: Members,
    ended: AtomicBool,
}

impl Shared {
    fn record(&self) -> MutexGuard<'_, Record> {
        self.record.lock().expect("no panic while held")
    }

    /// The key that one writer writes again and again, with growing values.
    fn hot_key(&self, writer: usize) -> String {
        format!("{}/hot/{writer}", self.prefix)
    }

    fn resumes(&self) -> bool {
        !self.ended.load(Ordering::Relaxed)
    }
}

impl Load {
    /// Starts against a stack that serves, and waits for the first writes.
    pub fn start(place: &Place) -> Load {
        Load::of(place, false)
    }

    /// The same with clients that do not use TLS.
    pub fn without_tls(place: &Place) -> Load {
        Load::of(place, true)
    }

    fn of(place: &Place, plain: bool) -> Load {
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build();
        let runtime = runtime.expect("threads for the load");
        let members = runtime.block_on(Members::of(place, plain));
        let record = Mutex::new(Record::new(WRITERS));
        let shared = Arc::new(Shared { prefix: prefix(), record, members, ended: AtomicBool::new(false) });
        let mut tasks = vec![runtime.spawn(look_for_members(Arc::clone(&shared)))];
        tasks.extend((0..WRITERS).map(|writer| runtime.spawn(write(Arc::clone(&shared), writer))));
        tasks.extend((0..READERS).map(|reader| runtime.spawn(read(Arc::clone(&shared), reader))));
        let load = Load { shared, tasks, runtime: Some(runtime) };
        crate::harness::kubernetes::wait_until("the load writes", 30, || {
            load.shared.record().total().acknowledged >= WRITERS
        });
        load.shared.record().count_from_here();
        load
    }

    /// Does something, and prints what clients saw meanwhile.
    #[track_caller]
    pub fn during<T>(&self, what: &str, change: impl FnOnce() -> T) -> T {
        self.shared.record().lap();
        let done = change();
        self.lap(what);
        done
    }

    /// Lets all clients use the certificate that is in the operator's Secret now.
    pub fn restart_clients(&self, place: &Place) {
        let runtime = self.runtime.as_ref().expect("it is not dropped yet");
        runtime.block_on(self.shared.members.restart_clients(place));
    }

    /// What happened since the last lap, in one line; fails when a promise was
    /// broken.
    #[track_caller]
    pub fn lap(&self, what: &str) -> Verdict {
        let verdict = self.figures(what);
        self.kept();
        verdict
    }

    /// The same without judging, for a restore, which is meant to set writes aside.
    pub fn figures(&self, what: &str) -> Verdict {
        let (verdict, took) = self.shared.record().lap();
        println!("load: {what}: {:.1} s, {verdict}", took.as_secs_f64());
        verdict
    }

    /// What readers and writers saw that must not be.
    pub fn faults(&self) -> Vec<String> {
        self.shared.record().faults.clone()
    }

    #[track_caller]
    fn kept(&self) {
        let faults = self.faults();
        assert!(faults.is_empty(), "{} broken promises, the first are\n{}", faults.len(), first(&faults));
    }

    /// Ends the load; fails when something that was acknowledged is gone, or
    /// something old was read. Gives the figures of the whole run.
    #[track_caller]
    pub fn finish(mut self, what: &str) -> Verdict {
        self.stop();
        let verdict = self.shared.record().total();
        println!("load: {what}, in all: {verdict}");
        self.kept();
        let lost = self.verify();
        assert!(
            lost.is_empty(),
            "{} of {} acknowledged keys are lost, the first are\n{}",
            lost.len(),
            verdict.acknowledged,
            first(&lost)
        );
        verdict
    }

    /// Ends writers and readers; the record stays.
    pub fn stop(&mut self) {
        self.shared.record().lap();
        self.shared.ended.store(true, Ordering::Relaxed);
        let runtime = self.runtime.as_ref().expect("it is not dropped yet");
        for task in self.tasks.drain(..) {
            runtime.block_on(task).expect("the load does not panic");
        }
    }

    /// How many writes were acknowledged in all.
    pub fn acknowledged(&self) -> usize {
        self.shared.record().written.len()
    }

    /// The revision of the last write that was acknowledged.
    pub fn newest(&self) -> i64 {
        self.shared.record().revision
    }

    /// Forgets the writes after a revision. Returns for how long they were acknowledged.
    pub fn forget_after(&self, revision: i64) -> Duration {
        let mut record = self.shared.record();
        record.written.retain(|one| one.revision <= revision);
        let lost = record.times.split_off(&(revision + 1));
        lost.values().max().zip(lost.values().min()).map_or(Duration::ZERO, |(last, first)| *last - *first)
    }

    /// Reads every acknowledged key back, linearizably; the keys that are not
    /// as they were acknowledged, and what is there instead.
    pub fn verify(&self) -> Vec<String> {
        let runtime = self.runtime.as_ref().expect("it is not dropped yet");
        let written = self.shared.record().written.clone();
        let share = written.len().div_ceil(8).max(1);
        let checks: Vec<_> = written
            .chunks(share)
            .enumerate()
            .map(|(caller, chunk)| runtime.spawn(missing(Arc::clone(&self.shared), caller, chunk.to_vec())))
            .collect();
        let refreshed = Arc::clone(&self.shared);
        let looking = runtime.spawn(async move { refreshed.members.keep_looking(|| true).await });
        let lost = checks
            .into_iter()
            .flat_map(|check| runtime.block_on(check).expect("it does not panic"))
            .collect();
        looking.abort();
        lost
    }
}

impl Drop for Load {
    fn drop(&mut self) {
        self.shared.ended.store(true, Ordering::Relaxed);
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_background();
        }
    }
}

fn prefix() -> String {
    static COUNTER: AtomicU32 = AtomicU32::new(0);
    format!("load-{}-{}", std::process::id(), COUNTER.fetch_add(1, Ordering::Relaxed))
}

fn first(lines: &[String]) -> String {
    lines.iter().take(10).cloned().collect::<Vec<_>>().join("\n")
}

async fn look_for_members(shared: Arc<Shared>) {
    shared.members.keep_looking(|| shared.resumes()).await;
}

async fn write(shared: Arc<Shared>, writer: usize) {
    let mut caller = Caller::new(shared.members.clone(), writer);
    let (mut number, mut pace) = (0, Pace::default());
    while shared.resumes() {
        let began = Instant::now();
        let is_hot = number % 4 == 0;
        // Another try has another number: another key, or a newer value.
        loop {
            number += 1;
            let put = put(&shared, &mut caller, writer, number, is_hot).await;
            if put {
                shared.record().wrote(began.elapsed());
                break;
            }
            if !shared.resumes() {
                break;
            }
            tokio::time::sleep(pace::before_retry(began.elapsed())).await;
        }
        tokio::time::sleep(pace.pause_after(began.elapsed())).await;
    }
}

/// One try. Says whether it was acknowledged.
async fn put(shared: &Shared, caller: &mut Caller, writer: usize, number: u64, is_hot: bool) -> bool {
    let Some(client) = caller.client().await else { return false };
    let key = if is_hot { shared.hot_key(writer) } else { format!("{}/{writer}/{number:08}", shared.prefix) };
    let value = number.to_string();
    let known = shared.record().revision;
    let response =
        tokio::time::timeout(shared.members.with_logins(DEADLINE), client.put(key.as_str(), value.as_str()))
            .await;
    let mut record = shared.record();
    match response {
        Ok(Ok(revision)) => {
            record.acknowledged(known, Written { key, value, revision }, is_hot.then_some((writer, number)));
            return true;
        }
        Ok(Err(error)) if surely_not_done(&error) => {}
        Ok(Err(_)) | Err(_) => record.unknown(is_hot.then_some((writer, number))),
    }
    caller.turn();
    false
}

/// Everything else may have been done: an error that comes after the proposal
/// says nothing about it.
fn surely_not_done(error: &Error) -> bool {
    matches!(
        error,
        Error::Unreachable(_) | Error::Refused(_) | Error::RpcNotSupportedForLearner | Error::TooManyRequests
    )
}

async fn read(shared: Arc<Shared>, reader: usize) {
    let mut caller = Caller::new(shared.members.clone(), WRITERS + reader);
    let (mut turn, mut pace) = (reader, Pace::default());
    while shared.resumes() {
        let began = Instant::now();
        turn += 1;
        let writer = turn % WRITERS;
        let Some(client) = caller.client().await else { continue };
        let known = shared.record().hot[writer].clone();
        match tokio::time::timeout(
            shared.members.with_logins(DEADLINE),
            client.get(shared.hot_key(writer), true),
        )
        .await
        {
            Ok(Ok(entry)) => shared.record().read(writer, &known, entry, caller.name()),
            Ok(Err(_)) | Err(_) => caller.turn(),
        }
        tokio::time::sleep(pace.pause_after(began.elapsed())).await;
    }
}

/// Those of the keys that are not as they were acknowledged.
async fn missing(shared: Arc<Shared>, caller: usize, written: Vec<Written>) -> Vec<String> {
    let mut caller = Caller::new(shared.members.clone(), caller);
    let mut lost = Vec::new();
    for Written { key, value, revision } in written {
        let until = Instant::now() + PATIENCE;
        let entry = loop {
            if let Some(client) = caller.client().await {
                // After one linearizable read, the member has every write that is looked for here.
                match tokio::time::timeout(DEADLINE * 10, client.get(key.as_str(), caller.is_new())).await {
                    Ok(Ok(entry)) => break Some(entry),
                    Ok(Err(_)) | Err(_) => caller.turn(),
                }
            }
            if Instant::now() > until {
                break None;
            }
        };
        let wanted = (value.into_bytes(), revision);
        match entry {
            Some(Some(entry)) if (&entry.value, entry.mod_revision) == (&wanted.0, wanted.1) => {}
            Some(Some(entry)) => lost.push(format!(
                "{key}: acknowledged at revision {revision}, and now of revision {}",
                entry.mod_revision
            )),
            Some(None) => lost.push(format!("{key}: acknowledged at revision {revision}, and gone")),
            None => lost.push(format!("{key}: acknowledged at revision {revision}, and cannot be read")),
        }
    }
    lost
}
