//! Receives requests to stop a run, both from signals and from a parent process.
//!
//! When `apply` handles several stacks, it starts a child process for each. The parent forwards signals as lines on
//! the child's standard input, which closes when the parent exits. Real signals would be counted twice whenever the
//! child also received the original, as happens with `pkill` or a signal to the process group.

use std::{
    io,
    sync::{Arc, OnceLock},
};

use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

use super::signal::{Signals, TERMINATE};
use crate::{cli::exit::Exit, clients::input, value::limit};

/// The channel for stop requests from the parent process. It is connected when a run starts listening.
#[derive(Default)]
pub struct Parent(Arc<OnceLock<UnboundedSender<u8>>>);

impl Parent {
    /// Starts a thread that reads stop requests from standard input. Until [`Requests::listen`] is called, a
    /// request exits the process, as a signal would.
    pub fn watch_stdin() -> Self {
        let listener = Arc::new(OnceLock::<UnboundedSender<u8>>::new());
        let parent = Parent(listener.clone());
        std::thread::spawn(move || {
            read_forwarded_signals(io::stdin(), |signal| match listener.get() {
                Some(run) => drop(run.send(signal)),
                None => std::process::exit(Exit::Signal(signal).code().into()),
            });
        });
        parent
    }
}

/// Reports each signal number that the parent sends. If the input closes before the first signal, reports SIGTERM.
/// The parent's exit thus stops the run, but never escalates a stop that is already under way.
fn read_forwarded_signals(from: impl io::Read, mut request: impl FnMut(u8)) {
    let signals = input::lines(from, limit::ANSWER).map_while(|line| line.ok()?.trim().parse().ok());
    if signals.map(&mut request).count() == 0 {
        request(TERMINATE);
    }
}

/// A run's stop requests. A request that arrives both as a signal and from the parent counts once.
pub struct Requests {
    signals: Signals,
    forwarded: UnboundedReceiver<u8>,
    /// The number of signals received directly, minus the number forwarded by the parent.
    direct_minus_forwarded: i32,
}

impl Requests {
    /// Starts listening. From now on, a stop request no longer exits the process.
    pub fn listen(parent: &Parent) -> Self {
        let (sender, forwarded) = unbounded_channel();
        parent.0.get_or_init(|| sender);
        Requests { signals: Signals::listen(), forwarded, direct_minus_forwarded: 0 }
    }

    /// Waits for the next stop request and returns its signal number.
    pub async fn next(&mut self) -> u8 {
        loop {
            let (signal, delta) = tokio::select! {
                signal = self.signals.next() => (signal, 1),
                Some(signal) = self.forwarded.recv() => (signal, -1),
            };
            self.direct_minus_forwarded += delta;
            if self.direct_minus_forwarded.signum() == delta {
                return signal;
            }
            if delta == 1 {
                self.skip_echo().await;
            }
        }
    }

    /// Discards duplicate signals. See [`Signals::skip_echo`].
    pub async fn skip_echo(&mut self) {
        if self.signals.skip_echo().await && self.direct_minus_forwarded < 0 {
            self.direct_minus_forwarded += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parent_exit_counts_as_sigterm_only_if_no_signal_was_forwarded() {
        let requests = |text: &str| {
            let mut all = Vec::new();
            read_forwarded_signals(text.as_bytes(), |signal| all.push(signal));
            all
        };
        assert_eq!(["", "2\n", "2\n15\n"].map(requests), [vec![15], vec![2], vec![2, 15]]);
    }
}
