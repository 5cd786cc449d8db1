//! Shows a transfer while it runs, and ends it if the run is to stop at once.

use std::{future::poll_fn, task::Poll};

use super::{Failure, Halt, Held, Run, World};
use crate::{clients::progress::watched, report::Event, value::transfer::Update};

impl<W: World> Run<'_, W> {
    /// Makes a call that moves a snapshot.
    pub(super) async fn moving<T>(
        &mut self,
        call: impl AsyncFnOnce(&Held<'_, W>) -> Result<T, Failure>,
    ) -> Result<Result<T, Failure>, Halt> {
        let Run { world, stop, events, number, said, .. } = self;
        // Boxed, or the future of a run is nested too deeply for the compiler of a program that uses it.
        let (mut call, number) = (Box::pin(call(world)), *number);
        // Whoever watches a transfer polls it every second.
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
                Update::Note(text) => Event::StepNote { number, text },
                Update::Waits(waiting_for) => {
                    said.clone_from(&waiting_for);
                    Event::StepProgress { number, waiting_for }
                }
            });
        };
        watched(until_stopped, show).await
    }
}
