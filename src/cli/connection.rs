//! The Kubernetes clusters that a command works on.

use std::{
    collections::BTreeMap,
    sync::{
        Arc, Mutex, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
};

use jiff::Timestamp;
use tokio::sync::OnceCell;

use crate::{
    clients::kubernetes::{Clock, Connect, Error},
    engine::handle::Handle,
};

type Connected = Arc<OnceCell<Result<Handle, Error>>>;

/// All stacks of a context share the connection, or the failure: a credential plugin takes about a
/// second, and may ask a person to log in.
#[derive(Clone)]
pub struct Connection {
    /// The time of the first API server, once it has answered. Each other one has a clock of its own.
    pub clock: Clock,
    /// By the context that was asked for; `None` is the current one.
    handles: Arc<Mutex<BTreeMap<Option<String>, Connected>>>,
    /// Whether stack files cannot choose their context.
    stays: Arc<AtomicBool>,
}

impl Connection {
    /// Keeps all stacks in the context of the command. One that names another is then an error.
    pub fn stay(&self) {
        self.stays.store(true, Ordering::Relaxed);
    }

    /// The context that a stack file names, if it may choose one.
    pub fn chosen<'a>(&self, named: Option<&'a str>) -> Option<&'a str> {
        if self.stays.load(Ordering::Relaxed) { None } else { named }
    }

    /// Connects, the first time.
    pub async fn handle(&self, options: &Connect) -> Result<Handle, Error> {
        let (connected, clock) = {
            let mut all = self.handles.lock().unwrap_or_else(PoisonError::into_inner);
            let clock = if all.is_empty() { self.clock.clone() } else { Clock::new(machine_time) };
            (all.entry(options.context.clone()).or_default().clone(), clock)
        };
        connected.get_or_init(|| Handle::connect(options, clock)).await.clone()
    }
}

impl Default for Connection {
    fn default() -> Self {
        Connection { clock: Clock::new(machine_time), handles: Arc::default(), stays: Arc::default() }
    }
}

impl std::fmt::Debug for Connection {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Connection").finish_non_exhaustive()
    }
}

/// What this machine's clock says.
#[expect(clippy::disallowed_methods, reason = "this is where the clock is asked")]
pub fn machine_time() -> Timestamp {
    Timestamp::now()
}
