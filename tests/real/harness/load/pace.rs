//! Adapts the pause between a load client's calls. On a slow machine, four load generators at a fixed rate
//! would take most of the CPU from the operations under test.

use std::{mem, time::Duration};

const SHORTEST: Duration = Duration::from_millis(120);
const LONGEST: Duration = Duration::from_millis(720);

#[derive(Default)]
pub struct Pace {
    last_call: Duration,
}

impl Pace {
    /// One slow call is an election or a new connection. Two in a row are a busy machine.
    pub fn pause_after(&mut self, call: Duration) -> Duration {
        let usual = call.min(mem::replace(&mut self.last_call, call));
        (usual * 20).clamp(SHORTEST, LONGEST)
    }
}

/// A full database refuses at once, for minutes, and each try costs a TLS handshake. This adds at most a
/// fiftieth to a gap of a second or more.
pub fn before_retry(tried_for: Duration) -> Duration {
    (tried_for / 50).clamp(SHORTEST / 10, LONGEST)
}

#[test]
fn load_client_slows_down_only_after_consecutive_slow_calls() {
    let mut pace = Pace::default();
    let calls = [3, 3, 2000, 3, 20, 20, 300, 300, 3].map(Duration::from_millis);
    let pauses = calls.map(|call| pace.pause_after(call).as_millis());
    assert_eq!(pauses, [120, 120, 120, 120, 120, 400, 400, 720, 120]);
}
