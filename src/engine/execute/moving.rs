//! Shows the progress of a snapshot's transfer, and breaks the transfer off if the run is to stop at once. Despite
//! its name, this module serves every transfer, not only that of `--move-in`.

use std::{future::poll_fn, task::Poll};

use super::{Failure, Halt, Held, Run, World};
use crate::{clients::progress::watched, report::Event, value::transfer::Update};

impl<W: World> Run<'_, W> {
    /// Makes a long call, such as a transfer of a snapshot, and passes its progress on as events of the step. The
    /// inner result is the call's own. The outer error means that the run was asked to stop immediately.
    pub(super) async fn moving<T>(
        &mut self,
        call: impl AsyncFnOnce(&Held<'_, W>) -> Result<T, Failure>,
    ) -> Result<Result<T, Failure>, Halt> {
        let Run { world, stop, events, number, said, .. } = self;
        // Boxed, or the future of a run is nested too deeply for the compiler of a program that uses it.
        let (mut call, number) = (Box::pin(call(world)), *number);
        // A request to stop needs no waker, because whoever watches a transfer polls it every second.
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
