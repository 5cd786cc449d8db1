//! How a new pod waits until NetworkPolicies let it through.

use std::{fmt::Display, sync::LazyLock, time::Duration};

use tokio::time::{Instant, sleep};

use crate::value::policy_delay::{POLICY_DELAY, may_be_filtered};

const PAUSE: Duration = Duration::from_secs(1);

/// All waits of a process end together: the pod is admitted only once.
static END: LazyLock<Instant> = LazyLock::new(|| Instant::now() + POLICY_DELAY);

/// Repeats an attempt while a packet filter may be why it fails. If it never succeeds, the real request says why.
pub async fn until_admitted<T, E: Display>(attempt: impl AsyncFn() -> Result<T, E>, say: impl FnOnce(&str)) {
    until(*END, attempt, say).await;
}

async fn until<T, E: Display>(end: Instant, attempt: impl AsyncFn() -> Result<T, E>, say: impl FnOnce(&str)) {
    let mut say = Some(say);
    while let Err(error) = attempt().await
        && Instant::now() < end
        && may_be_filtered(&error.to_string())
    {
        if let Some(say) = say.take() {
            say(&format!("Trying again, because a NetworkPolicy may admit this pod late: {error}"));
        }
        sleep(PAUSE).await;
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    /// How many attempts are made if only the first one fails in this way.
    async fn attempts(error: &'static str, time_left: Duration) -> u32 {
        let made = Cell::new(0);
        let attempt = async || if made.replace(made.get() + 1) == 0 { Err(error) } else { Ok(()) };
        until(Instant::now() + time_left, attempt, |_| {}).await;
        made.get()
    }

    #[tokio::test]
    async fn a_pod_waits_for_a_filter_but_not_for_ever_and_not_after_an_answer() {
        assert_eq!(attempts("Connection refused", POLICY_DELAY).await, 2);
        assert_eq!(attempts("Connection refused", Duration::ZERO).await, 1);
        assert_eq!(attempts("AccessDenied", POLICY_DELAY).await, 1);
    }
}
