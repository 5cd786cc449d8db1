//! The guard's main loop. A guard runs in a pod next to one stack's members, observes them, and makes repairs
//! under the stack's lock.
//!
//! ```text
//! round      reads the mandate and the stack, and does what `plan::guard` decides
//! repair     runs one task under the lock (also used by the simulator)
//! bucket     tests that a snapshot can be stored
//! pace       schedules the next round
//! notices    publishes Events, and repeats them while a problem persists
//! ```
//!
//! There is no leader election. The lock prevents two guards from acting at once, and is only held during a
//! task.

use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use tokio::{sync::watch, time::sleep};

use super::{handle::Handle, identity, observe::Pulse};
use crate::{
    clients::kubernetes::{Reader, Since, Writer},
    desired::Names,
    plan::guard::Waits,
    report::guard::GuardStatus,
    value::message::Message,
    world::observed::guard::{ClusterView, GUARD_USER},
};

mod bucket;
mod notices;
mod pace;
mod repair;
mod round;

use bucket::BucketTest;
use notices::Published;
use pace::Pace;
pub use repair::{Ended, carry_out};

/// How often to poll the members' status between rounds.
const POLL_INTERVAL: Duration = Duration::from_secs(5);

/// The guard's status, shared with the metrics server.
#[derive(Clone, Debug)]
pub(crate) struct Shared(Arc<Mutex<GuardStatus>>);

impl Shared {
    pub(crate) fn new(namespace: &str, stack: &str) -> Self {
        Shared(Arc::new(Mutex::new(GuardStatus::new(namespace, stack))))
    }

    pub(crate) fn get(&self) -> MutexGuard<'_, GuardStatus> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

struct Guard<'a> {
    handle: &'a Handle,
    reader: Reader,
    /// The writer is reused across rounds, because it tracks how long a lock has gone without renewal.
    writer: Writer,
    /// The names of the stack's objects. Until the mandate is read, these are the default names, which ignore any
    /// overrides in the stack file.
    names: Names,
    who: String,
    status: &'a Shared,
    log: &'a dyn Fn(Message),
    /// Becomes true when the pod is shutting down.
    shutdown: watch::Receiver<bool>,
    waits: Waits,
    published: Published,
    /// What the guard has permission to list outside its namespace, as of the last check.
    view: ClusterView,
    bucket: &'a BucketTest,
    since: Since,
    pulse: Pulse,
}

/// Guards the stack named in `status` until `shutdown` becomes true. All activity is reported to `log`.
pub(crate) async fn run(
    handle: &Handle,
    status: &Shared,
    log: &dyn Fn(Message),
    shutdown: watch::Receiver<bool>,
) {
    let names = {
        let status = status.get();
        Names::with_default_settings(&status.stack, &status.namespace)
    };
    let bucket = BucketTest::default();
    let mut guard = Guard {
        handle,
        reader: handle.reader().with_direct_pod_access(),
        writer: handle.writer(),
        names,
        who: identity::with_user_name(GUARD_USER, handle.now()),
        status,
        log,
        shutdown,
        waits: Waits::default(),
        published: Published::default(),
        view: ClusterView::default(),
        bucket: &bucket,
        since: Since::default(),
        pulse: Pulse::default(),
    };
    let log_text = |line: &str| log(line.into());
    tokio::select! {
        () = guard.run_rounds() => {}
        never = Box::pin(bucket.run(handle, &log_text)) => match never {},
    }
}

impl Guard<'_> {
    async fn run_rounds(&mut self) {
        let mut pace = Pace::default();
        let mut shutdown = self.shutdown.clone();
        let mut tested = self.bucket.subscribe_to_results();
        while !*shutdown.borrow() {
            let next = Box::pin(self.run_round()).await;
            let (min_delay, max_delay) = pace.after(next, self.handle.now());
            let changed = async {
                sleep(min_delay).await;
                tokio::select! {
                    () = self.reader.wait_for_change(&self.since) => {}
                    () = self.wait_for_member_change() => {}
                    _ = tested.changed() => {}
                }
            };
            tokio::select! {
                () = changed => {}
                () = sleep(max_delay) => {}
                _ = shutdown.changed() => {}
            }
        }
    }

    /// Polls the members until their status changes. This does not involve the API server.
    async fn wait_for_member_change(&self) {
        loop {
            sleep(POLL_INTERVAL).await;
            let Some(before) = self.status.get().members().cloned() else { continue };
            let Some(members) = self.pulse.poll_if_unchanged(&before).await else { return };
            self.status.get().refresh_members(members, self.handle.now());
        }
    }
}
