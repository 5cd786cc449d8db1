//! Retries a new pod's connections until NetworkPolicies allow its traffic.

use std::{fmt::Display, sync::LazyLock, time::Duration};

use tokio::time::{Instant, sleep};

use crate::value::policy_delay::{POLICY_DELAY, may_be_filtered};

const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// All waits in this process share one deadline, because the delay only occurs once per pod.
static DEADLINE: LazyLock<Instant> = LazyLock::new(|| Instant::now() + POLICY_DELAY);

/// A failed attempt to connect.
pub struct FailedAttempt {
    /// The error to show while retrying.
    pub reason: String,
    /// Whether a packet filter may have caused the failure.
    pub may_be_filtered: bool,
}

impl FailedAttempt {
    /// Classifies an error of the operating system or a library by its text.
    pub fn from_foreign(error: impl Display) -> Self {
        let reason = error.to_string();
        FailedAttempt { may_be_filtered: may_be_filtered(&reason), reason }
    }
}

/// Retries `attempt` until the deadline, as long as its error could be caused by a packet filter.
///
/// The final error is discarded, because the caller's real request will report it.
pub async fn retry_until_admitted<T>(
    attempt: impl AsyncFn() -> Result<T, FailedAttempt>,
    say: impl FnOnce(&str),
) {
    retry_until(*DEADLINE, attempt, say).await;
}

async fn retry_until<T>(
    deadline: Instant,
    attempt: impl AsyncFn() -> Result<T, FailedAttempt>,
    say: impl FnOnce(&str),
) {
    let mut say = Some(say);
    while let Err(FailedAttempt { reason, may_be_filtered: true }) = attempt().await
        && Instant::now() < deadline
    {
        if let Some(say) = say.take() {
            say(&format!(
                "Trying again, because a NetworkPolicy may take a moment to admit this new pod: {reason}"
            ));
        }
        sleep(RETRY_INTERVAL).await;
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    /// Counts the attempts made, given that the first attempt fails with `error` and a second would succeed.
    async fn count_attempts(error: &'static str, time_left: Duration) -> u32 {
        let count = Cell::new(0);
        let attempt = async || {
            if count.replace(count.get() + 1) == 0 { Err(FailedAttempt::from_foreign(error)) } else { Ok(()) }
        };
        retry_until(Instant::now() + time_left, attempt, |_| {}).await;
        count.get()
    }

    #[tokio::test]
    async fn connection_is_retried_only_while_a_network_policy_delay_could_explain_the_error() {
        assert_eq!(count_attempts("Connection refused", POLICY_DELAY).await, 2);
        assert_eq!(count_attempts("Connection refused", Duration::ZERO).await, 1);
        assert_eq!(count_attempts("AccessDenied", POLICY_DELAY).await, 1);
    }
}
