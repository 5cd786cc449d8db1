//! Simulates an outage of the API server, and the run's lock. The members are reached through the API server, so they
//! are unreachable too.

use std::ops::Range;

use etcdctl_stack::engine::execute::{Failure, UNRENEWED_SECONDS};
use jiff::{SignedDuration, Timestamp};

use crate::simulator::State;

pub const UNREACHABLE: &str = "cannot reach the API server";

#[derive(Clone, Debug, Default)]
pub struct ApiServer {
    pub outage: Option<Range<Timestamp>>,
    /// The call before which an outage begins, and its duration in seconds.
    pub outage_at_call: Option<(usize, i64)>,
    /// When another run takes the lock.
    pub takeover: Option<Timestamp>,
}

impl State {
    pub fn begin_outage(&mut self, seconds: i64) {
        self.obstacles.api_server.outage = Some(self.now..self.now + SignedDuration::from_secs(seconds));
    }

    pub fn is_api_server_down(&self) -> bool {
        self.obstacles.api_server.outage.as_ref().is_some_and(|outage| outage.contains(&self.now))
    }

    pub fn reach_api_server(&self) -> Result<(), Failure> {
        if self.is_api_server_down() { Err(Failure::Unknown(UNREACHABLE.to_owned())) } else { Ok(()) }
    }

    /// The lock was last renewed just as the outage began.
    pub fn hold_lock(&self) -> Result<(), Failure> {
        let ApiServer { outage, takeover, .. } = &self.obstacles.api_server;
        match outage {
            Some(outage) if self.is_api_server_down() => {
                let is_valid = self.now.duration_since(outage.start).as_secs() < UNRENEWED_SECONDS.into();
                if is_valid { Ok(()) } else { self.reach_api_server() }
            }
            _ if takeover.is_some_and(|takeover| takeover <= self.now) => {
                Err(Failure::LockLost("another run has taken over: ci".to_owned()))
            }
            _ => Ok(()),
        }
    }

    /// Fails if a call cannot reach the API server. A call must not even be attempted without the lock.
    pub fn admit_call(&mut self, name: &str) -> Result<(), Failure> {
        if self.hold_lock().is_err() {
            self.rules.violations.push(format!("{name} was sent while the lock may be another run's"));
        }
        let calls = self.calls;
        if let Some((_, seconds)) =
            self.obstacles.api_server.outage_at_call.take_if(|(call, _)| *call == calls)
        {
            self.begin_outage(seconds);
        }
        self.reach_api_server()
    }
}
