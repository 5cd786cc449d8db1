//! Reports the progress of long-running calls, such as snapshot transfers, and cancels them if the run is aborted.

use std::{future::poll_fn, task::Poll};

use super::{Failure, Halt, Held, Run, World, until::CallOutcome};
use crate::{clients::progress::watched, report::Event, value::transfer::Update};

impl<W: World> Run<'_, W> {
    /// Runs a long call, such as a snapshot transfer, and reports its progress as step events.
    ///
    /// Returns the outcome of `call`, or a `Halt` if the run was aborted.
    pub(super) async fn run_with_progress<T>(
        &mut self,
        call: impl AsyncFnOnce(&Held<'_, W>) -> Result<T, Failure>,
    ) -> Result<CallOutcome<T>, Halt> {
        let Run { world, stop, events, number, said, .. } = self;
        // Without the box, the run's future is nested too deeply to compile in the tests.
        let mut call = Box::pin(call(world));
        let number = *number;
        // An abort needs no waker, because `watched` polls this future every second during a transfer.
        let until_stopped = poll_fn(|context| {
            if stop.is_immediate() {
                Poll::Ready(Err(Halt::BrokenOff))
            } else {
                call.as_mut().poll(context).map(Ok)
            }
        });
        let show = |update: Update| {
            events(match update {
                Update::Moved(transfer) => Event::StepTransfer { number, transfer },
                Update::Note(text) => Event::StepNote { number, text: text.into() },
                Update::Waits(waiting_for) => {
                    *said = Some(waiting_for.clone());
                    Event::StepProgress { number, waiting_for }
                }
            });
        };
        watched(until_stopped, show).await
    }
}
