//! The guard of one stack, from a pod beside its members: observe, decide, and repair under the lock.
//!
//! ```text
//! round      reads the mandate and the stack, and does what `plan::guard` decides
//! repair     one task under the lock; the simulator runs this too
//! bucket     whether a snapshot could be stored
//! pace       when the next round is due
//! telling    Events, for each change and while it lasts
//! ```
//!
//! There is no leader election: the stack's lock keeps two guards apart, and is only held during a task.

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
    world::observed::guard::{ClusterView, GUARD_USER},
};

mod bucket;
mod pace;
mod repair;
mod round;
mod telling;

use bucket::BucketTest;
use pace::Pace;
pub use repair::{Ended, carry_out};
use telling::Told;

/// How often the members are asked whether anything has changed.
const PULSE: Duration = Duration::from_secs(5);

/// What a guard knows, for whoever serves its metrics.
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
    /// Always the same one: it remembers for how long a lock has not been renewed.
    writer: Writer,
    /// Until the mandate is read, only the names that no stack file can change are right.
    names: Names,
    who: String,
    status: &'a Shared,
    log: &'a dyn Fn(&str),
    /// Turns true when the pod is to end.
    ends: watch::Receiver<bool>,
    waits: Waits,
    told: Told,
    /// What it may list outside its namespace, as last checked.
    view: ClusterView,
    bucket: &'a BucketTest,
    since: Since,
    pulse: Pulse,
}

/// Guards the stack that `status` is about, until `ends` turns true. `log` gets a line for everything that
/// happens.
pub(crate) async fn run(handle: &Handle, status: &Shared, log: &dyn Fn(&str), ends: watch::Receiver<bool>) {
    let names = {
        let status = status.get();
        Names::by_default(&status.stack, &status.namespace)
    };
    let bucket = BucketTest::default();
    let mut guard = Guard {
        handle,
        reader: handle.reader().beside_pods(),
        writer: handle.writer(),
        names,
        who: identity::of_user(GUARD_USER, handle.now()),
        status,
        log,
        ends,
        waits: Waits::default(),
        told: Told::default(),
        view: ClusterView::default(),
        bucket: &bucket,
        since: Since::default(),
        pulse: Pulse::default(),
    };
    tokio::select! {
        () = guard.rounds() => {}
        never = Box::pin(bucket.run(handle, log)) => match never {},
    }
}

impl Guard<'_> {
    async fn rounds(&mut self) {
        let (mut pace, mut ends, mut tested) = (Pace::default(), self.ends.clone(), self.bucket.results());
        while !*ends.borrow() {
            let next = Box::pin(self.round()).await;
            let (least, most) = pace.after(next, self.handle.now());
            let changed = async {
                sleep(least).await;
                tokio::select! {
                    () = self.reader.changed(&self.since) => {}
                    () = self.while_steady() => {}
                    _ = tested.changed() => {}
                }
            };
            tokio::select! {
                () = changed => {}
                () = sleep(most) => {}
                _ = ends.changed() => {}
            }
        }
    }

    /// Returns once a member answers otherwise than it did. That needs no API server.
    async fn while_steady(&self) {
        loop {
            sleep(PULSE).await;
            let Some(before) = self.status.get().members().cloned() else { continue };
            let Some(members) = self.pulse.if_steady(&before).await else { return };
            self.status.get().confirm(members, self.handle.now());
        }
    }
}
