//! Updates a comment periodically during an apply.
//!
//! We keep reading the event stream even if an update is slow or fails, because a full pipe would block the
//! apply.

use std::io;

use tokio::{
    sync::mpsc::{UnboundedReceiver, unbounded_channel},
    time::{Instant, sleep_until},
};

use super::{Progress, Task};
use crate::{
    cli::exit::Exit,
    clients::input,
    review::{comment::Followed, forge::Forge},
    value::limit,
};

/// Updates the comment from the events on stdin. Returns the final state, which the caller must post.
pub async fn follow(task: &Task<'_>, forge: &Forge) -> Result<Progress, Exit> {
    let mut followed = Followed::default();
    let mut lines = stdin_lines();
    let mut needs_update = false;
    let mut next_update = Instant::now();
    loop {
        tokio::select! {
            line = lines.recv() => match line {
                Some(Ok(line)) => needs_update |= followed.line(&line),
                Some(Err(error)) => return Err(task.report_unreadable_events(&error)),
                None => break,
            },
            () = sleep_until(next_update), if needs_update => {
                needs_update = false;
                if let Err(error) = task.post_comments(forge, &Progress::from_running_apply(&followed)).await {
                    task.output.say(format!("cannot update the comment: {error}"));
                }
                next_update = Instant::now() + task.arguments.every;
            }
        }
    }
    Progress::from_finished_apply(followed).map_err(|error| task.report_unreadable_events(&error))
}

/// Reads lines from stdin on a separate thread, until the end of the input or the first error.
fn stdin_lines() -> UnboundedReceiver<io::Result<String>> {
    let (sender, receiver) = unbounded_channel();
    std::thread::spawn(move || {
        for line in input::lines(io::stdin(), limit::EVENTS) {
            let is_last = line.is_err();
            if sender.send(line).is_err() || is_last {
                break;
            }
        }
    });
    receiver
}
