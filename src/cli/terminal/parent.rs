//! Requests to stop a run: signals, and those of the `apply` of several stacks that has started it.
//!
//! That parent passes its signals on as lines on standard input, which ends when the parent does. It cannot
//! send them as signals: a signal to the process group, or from `pkill`, would arrive twice.

use std::{
    io,
    sync::{Arc, OnceLock},
};

use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

use super::signal::{Signals, TERMINATE};
use crate::{cli::exit::Exit, clients::input, value::limit};

/// Where the requests of a parent go, once a run listens.
#[derive(Default)]
pub struct Parent(Arc<OnceLock<UnboundedSender<u8>>>);

impl Parent {
    /// Follows standard input. Until [`Requests::listen`], a request ends the process, as a signal does.
    pub fn follow() -> Self {
        let listener = Arc::new(OnceLock::<UnboundedSender<u8>>::new());
        let parent = Parent(listener.clone());
        std::thread::spawn(move || {
            read(io::stdin(), |signal| match listener.get() {
                Some(run) => drop(run.send(signal)),
                None => std::process::exit(Exit::Signal(signal).code().into()),
            });
        });
        parent
    }
}

/// The end of a parent counts as a first request, but never as a further one.
fn read(from: impl io::Read, mut request: impl FnMut(u8)) {
    let signals = input::lines(from, limit::ANSWER).map_while(|line| line.ok()?.trim().parse().ok());
    if signals.map(&mut request).count() == 0 {
        request(TERMINATE);
    }
}

/// The requests that a run gets. One that arrives both as a signal and from the parent counts once.
pub struct Requests {
    signals: Signals,
    of_parent: UnboundedReceiver<u8>,
    /// How many more signals have arrived than requests of the parent.
    lead: i32,
}

impl Requests {
    /// Starts listening. After this, a request no longer ends the process.
    pub fn listen(parent: &Parent) -> Self {
        let (sender, of_parent) = unbounded_channel();
        parent.0.get_or_init(|| sender);
        Requests { signals: Signals::listen(), of_parent, lead: 0 }
    }

    /// The signal of the next one.
    pub async fn next(&mut self) -> u8 {
        loop {
            let (signal, side) = tokio::select! {
                signal = self.signals.next() => (signal, 1),
                Some(signal) = self.of_parent.recv() => (signal, -1),
            };
            self.lead += side;
            if self.lead.signum() == side {
                return signal;
            }
            if side == 1 {
                self.skip_echo().await;
            }
        }
    }

    /// See [`Signals::skip_echo`].
    pub async fn skip_echo(&mut self) {
        if self.signals.skip_echo().await && self.lead < 0 {
            self.lead += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_end_of_the_parent_asks_to_stop_but_not_to_hurry() {
        let requests = |text: &str| {
            let mut all = Vec::new();
            read(text.as_bytes(), |signal| all.push(signal));
            all
        };
        assert_eq!(["", "2\n", "2\n15\n"].map(requests), [vec![15], vec![2], vec![2, 15]]);
    }
}
