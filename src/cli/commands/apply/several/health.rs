//! Checks that earlier waves are healthy before the next wave starts. Unchanged stacks are checked too, because
//! otherwise running the command again would skip a broken canary.

use std::time::Duration;

use jiff::SignedDuration;
use tokio::time::{Instant, sleep_until};

use super::stacks::Stack;
use crate::{
    cli::{arguments::Global, commands::status, fleet::contexts, terminal::output::Output},
    report::waves,
    value::message::{Message, message},
};

const POLL_INTERVAL: Duration = Duration::from_secs(5);

/// Checks the health of the `earlier` stacks, and keeps polling until `time` has passed. The error describes the first
/// stack that is unhealthy or cannot be checked.
pub async fn soak(
    earlier: &[Stack],
    time: Duration,
    global: &Global,
    output: &Output,
) -> Result<(), Message> {
    let stacks: Vec<&Stack> =
        earlier.iter().filter(|stack| stack.saved.as_ref().is_none_or(|saved| !saved.ends_stack)).collect();
    let Some(wave) = stacks.last().map(|stack| stack.wave) else { return Ok(()) };
    if !time.is_zero() {
        let time = SignedDuration::try_from(time).unwrap_or(SignedDuration::MAX);
        output.say(format!("Checking that {wave} stays healthy for {time:#}."));
    }
    let started = Instant::now();
    let mut previous = Vec::new();
    loop {
        let is_last = started.elapsed() >= time;
        let statuses = contexts::run_per_context(
            stacks.iter().copied(),
            status::AT_ONCE,
            global,
            async |stack, look| {
                status::read_entry_status(&stack.entry, look, global).await.map(|(status, _)| status)
            },
        );
        let mut now = Vec::new();
        for (index, (stack, status)) in stacks.iter().zip(statuses.await).enumerate() {
            let status = status.map_err(|reason| {
                message!("{stack} cannot be checked: {reason}", stack = stack.describe(), reason)
            })?;
            if let Some(objection) = waves::objection(&status, previous.get(index)) {
                return Err(message!("{stack} {objection}", stack = stack.describe(), objection));
            }
            now.push(status);
        }
        if is_last {
            output.say(format!("All stacks up to {wave} are healthy."));
            return Ok(());
        }
        previous = now;
        sleep_until(Instant::now() + POLL_INTERVAL.min(time.saturating_sub(started.elapsed()))).await;
    }
}
