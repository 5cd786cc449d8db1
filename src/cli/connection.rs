//! The one Kubernetes cluster that a command works on.

use std::sync::Arc;

use jiff::Timestamp;
use tokio::sync::OnceCell;

use crate::{
    clients::kubernetes::{Clock, Connect, Error},
    engine::handle::Handle,
};

/// All stacks of a command share the connection, or the failure: a credential plugin takes about a
/// second, and may ask a person to log in.
#[derive(Clone)]
pub struct Connection {
    /// The API server's time, once it has answered.
    pub clock: Clock,
    handle: Arc<OnceCell<Result<Handle, Error>>>,
}

impl Connection {
    /// Connects, the first time.
    pub async fn handle(&self, options: &Connect) -> Result<Handle, Error> {
        self.handle.get_or_init(|| Handle::connect(options, self.clock.clone())).await.clone()
    }
}

impl Default for Connection {
    fn default() -> Self {
        Connection { clock: Clock::new(machine_time), handle: Arc::default() }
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
