//! The signals that ask to stop: Ctrl-C, Ctrl-\, SIGTERM, and a terminal that
//! closes. None may end the process before it has cleaned up.

use std::{future::poll_fn, task::Poll, time::Duration};

use tokio::signal::unix::{Signal, SignalKind, signal};

use crate::cli::process::{BY_KEYS, HANG_UP};

/// The number of SIGTERM.
pub const TERMINATE: u8 = 15;

/// Nobody presses a key twice within this time.
const ECHO: Duration = Duration::from_millis(50);

/// The signals that ask to stop, by number.
pub struct Signals(Vec<(u8, Signal)>);

impl Signals {
    /// Begins to listen; from here on none of them ends the process by itself.
    pub fn listen() -> Self {
        let listen = |number: u8| Some((number, signal(SignalKind::from_raw(number.into())).ok()?));
        Signals(BY_KEYS.into_iter().chain([TERMINATE, HANG_UP]).filter_map(listen).collect())
    }

    /// The number of the next one.
    pub async fn next(&mut self) -> u8 {
        poll_fn(|context| {
            for (number, signal) in &mut self.0 {
                if signal.poll_recv(context) == Poll::Ready(Some(())) {
                    return Poll::Ready(*number);
                }
            }
            Poll::Pending
        })
        .await
    }

    /// Drops those that follow another at once, and says whether there were any. `timeout` sends its signal
    /// to the command, and then to the process group.
    pub async fn skip_echo(&mut self) -> bool {
        let (end, mut has_arrived) = (tokio::time::Instant::now() + ECHO, false);
        while tokio::time::timeout_at(end, self.next()).await.is_ok() {
            has_arrived = true;
        }
        has_arrived
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::process;

    #[tokio::test]
    async fn each_is_told_by_its_number_and_ends_nothing() {
        let mut signals = Signals::listen();
        for number in [1, 2, 3, 15] {
            process::send(std::process::id(), number);
            assert_eq!(signals.next().await, number);
        }
    }
}
