//! Catches Ctrl-C, Ctrl-\, SIGTERM and SIGHUP, so that the process can clean up before it exits.

use std::{future::poll_fn, task::Poll, time::Duration};

use tokio::signal::unix::{Signal, SignalKind, signal};

use crate::cli::process::{BY_KEYS, HANG_UP};

/// The number of SIGTERM.
pub const TERMINATE: u8 = 15;

/// Signals this close together are duplicates, because nobody presses a key twice so quickly.
const DUPLICATE_WINDOW: Duration = Duration::from_millis(50);

/// A listener for each stop signal, paired with its signal number.
pub struct Signals(Vec<(u8, Signal)>);

impl Signals {
    /// Installs the handlers. From now on, these signals no longer terminate the process.
    pub fn listen() -> Self {
        let listen = |number: u8| Some((number, signal(SignalKind::from_raw(number.into())).ok()?));
        Signals(BY_KEYS.into_iter().chain([TERMINATE, HANG_UP]).filter_map(listen).collect())
    }

    /// Waits for the next signal and returns its number.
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

    /// Discards signals for a short time, and returns true if any arrived.
    ///
    /// Call this after receiving a signal. The `timeout` command sends its signal twice: once to the process and
    /// once to the process group.
    pub async fn skip_echo(&mut self) -> bool {
        let deadline = tokio::time::Instant::now() + DUPLICATE_WINDOW;
        let mut has_arrived = false;
        while tokio::time::timeout_at(deadline, self.next()).await.is_ok() {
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
    async fn stop_signals_are_reported_without_terminating_the_process() {
        let mut signals = Signals::listen();
        for number in [1, 2, 3, 15] {
            process::send_signal(std::process::id(), number);
            assert_eq!(signals.next().await, number);
        }
    }
}
