//! Retries a new pod's connections until NetworkPolicies allow its traffic.

use std::{fmt::Display, sync::LazyLock, time::Duration};

use tokio::time::{Instant, sleep};

use crate::value::policy_delay::{POLICY_DELAY, may_be_filtered};

const PAUSE: Duration = Duration::from_secs(1);

/// All waits in this process share one deadline, because the delay only occurs once per pod.
static END: LazyLock<Instant> = LazyLock::new(|| Instant::now() + POLICY_DELAY);

/// Retries `attempt` until the deadline, as long as its error could be caused by a packet filter.
///
/// The final error is discarded, because the caller's real request will report it.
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

    /// Returns the number of attempts when the first fails with `error` and the second would succeed.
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
