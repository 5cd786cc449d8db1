//! Caches the connections to Kubernetes, one per kubeconfig context.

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

type LazyHandle = Arc<OnceCell<Result<Handle, Error>>>;

/// Connects to each context at most once. All stacks in the context share the connection, or the connection error. This
/// matters because a credential plugin takes about a second to run, and can ask the user to log in.
#[derive(Clone)]
pub struct Connection {
    /// Follows the time of the first API server that we connect to. Each other context gets its own clock.
    pub clock: Clock,
    /// The connections by context name. `None` is the kubeconfig's current context.
    handles: Arc<Mutex<BTreeMap<Option<String>, LazyHandle>>>,
    /// Whether `stack.context` is ignored when choosing a context.
    is_context_pinned: Arc<AtomicBool>,
}

impl Connection {
    /// Pins all stacks to `--context` or the current context. A stack with a different `stack.context` then fails.
    pub fn pin_context(&self) {
        self.is_context_pinned.store(true, Ordering::Relaxed);
    }

    /// Returns the context that a stack file names, or `None` if the context is pinned.
    pub fn context_unless_pinned<'a>(&self, named: Option<&'a str>) -> Option<&'a str> {
        if self.is_context_pinned.load(Ordering::Relaxed) { None } else { named }
    }

    /// Returns the connection to a context, connecting on first use.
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
        Connection {
            clock: Clock::new(machine_time),
            handles: Arc::default(),
            is_context_pinned: Arc::default(),
        }
    }
}

impl std::fmt::Debug for Connection {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Connection").finish_non_exhaustive()
    }
}

/// Returns the time on the local clock, which may differ from the API server's.
#[expect(clippy::disallowed_methods, reason = "this is where the clock is asked")]
pub fn machine_time() -> Timestamp {
    Timestamp::now()
}
