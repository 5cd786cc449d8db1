//! A comment that follows an apply: updated now and then, and at the end.
//!
//! The stream is read to its end whatever happens to the comment: the apply
//! writes into it, and must not be held up.

use std::io;

use tokio::{
    sync::mpsc::{UnboundedReceiver, unbounded_channel},
    time::{Instant, sleep_until},
};

use super::{Fate, Task};
use crate::{
    clients::input,
    review::{
        comment::Followed,
        forge::{Error, Forge},
    },
    value::limit,
};

/// Follows standard input; returns the page of the comment and the last state.
pub async fn follow(task: &Task<'_>, forge: &Forge) -> Result<(Option<String>, Fate), Error> {
    let mut followed = Followed::default();
    let mut lines = lines();
    let (mut is_new, mut next) = (false, Instant::now());
    loop {
        tokio::select! {
            line = lines.recv() => match line {
                Some(Ok(line)) => is_new |= followed.line(&line),
                Some(Err(error)) => {
                    task.output.error(&format!("cannot read standard input: {error}"), None);
                    break;
                }
                None => break,
            },
            () = sleep_until(next), if is_new => {
                is_new = false;
                if let Err(error) = task.write(forge, &Fate::so_far(&followed)).await {
                    task.output.say(&format!("cannot update the comment: {error}"));
                }
                next = Instant::now() + task.arguments.every;
            }
        }
    }
    let fate = Fate::at_end(followed);
    task.write(forge, &fate).await.map(|page| (page, fate))
}

/// The lines of standard input, read by a separate thread.
fn lines() -> UnboundedReceiver<io::Result<String>> {
    let (tell, told) = unbounded_channel();
    std::thread::spawn(move || {
        for line in input::lines(io::stdin(), limit::EVENTS) {
            let is_last = line.is_err();
            if tell.send(line).is_err() || is_last {
                break;
            }
        }
    });
    told
}
