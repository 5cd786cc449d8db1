//! Shows the progress of transfers outside a run: as a progress bar on a terminal, or as periodic lines in a log.

use std::{
    cell::Cell,
    time::{Duration, Instant},
};

use super::output::Output;
use crate::{
    clients::progress::watched,
    output::render::{self, live},
    value::{
        message::message,
        transfer::{Transfer, Update},
    },
};

/// The minimum interval between log lines about a running transfer.
const LOG_INTERVAL: Duration = Duration::from_secs(10);

/// Rate-limits the log lines about a transfer.
#[derive(Debug, Default)]
pub struct Throttle(Cell<Option<Instant>>);

impl Throttle {
    /// Returns true if this update should be logged. The first and last updates of a transfer are always logged.
    pub fn is_due(&self, transfer: &Transfer) -> bool {
        let is_due = transfer.is_done() || self.0.get().is_none_or(|last| last.elapsed() >= LOG_INTERVAL);
        if is_due {
            self.0.set((!transfer.is_done()).then(Instant::now));
        }
        is_due
    }
}

/// Erases the progress bar when dropped, so that a cancelled transfer does not leave it on screen.
struct ProgressBar<'a> {
    output: &'a Output,
    is_visible: Cell<bool>,
}

impl ProgressBar<'_> {
    fn erase(&self) {
        if self.is_visible.replace(false) {
            self.output.draw("");
        }
    }
}

impl Drop for ProgressBar<'_> {
    fn drop(&mut self) {
        self.erase();
    }
}

/// Awaits `work` while displaying its progress.
pub async fn with_progress<T>(work: impl Future<Output = T>, output: &Output) -> T {
    let throttle = Throttle::default();
    let bar = ProgressBar { output, is_visible: Cell::new(false) };
    let show = |update: Update| {
        let line = match update {
            Update::Moved(transfer) if output.live && !transfer.is_done() => {
                bar.is_visible.set(true);
                return output.draw(&live::transfer(&transfer, output.resized().progress));
            }
            Update::Moved(transfer) if !throttle.is_due(&transfer) => return,
            Update::Moved(transfer) => {
                message!("… {transfer}", transfer = render::transfer(&transfer)).text()
            }
            Update::Waits(what) => message!("… waiting for {what}", what).text(),
            Update::Note(text) => output.progress.wrap("! ", 2, output.with_target(text)),
        };
        bar.erase();
        output.say_rendered(&line);
    };
    watched(work, show).await
}
