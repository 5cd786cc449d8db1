//! Publishes the guard's notices to its log and as Events on the StatefulSet. A notice is published once, and
//! repeated before its Event expires if the problem persists.

use std::collections::{BTreeMap, BTreeSet};

use jiff::{SignedDuration, Timestamp};

use super::Guard;
use crate::{plan::guard::Notice, value::message::message, world::observed::guard::Proofs};

/// Outdated notices are forgotten once more than this many are remembered. No single incident needs this many, but a
/// notice that quotes a server's error can have a different text in every round.
const MAX_REMEMBERED: usize = 64;

/// How long to wait before repeating a notice. By default, the API server deletes Events after an hour, and
/// rounds are up to 24 minutes apart.
const REPEAT_INTERVAL: SignedDuration = SignedDuration::from_mins(30);

/// The notices published since the stack was last healthy.
#[derive(Debug, Default)]
pub struct Published {
    /// When each notice was last published.
    notices: BTreeMap<Notice, Timestamp>,
    /// The repairs that the last task has completed.
    pub completed: Proofs,
    /// The UID of the StatefulSet, as it was last read.
    pub stateful_set_uid: Option<String>,
}

impl Published {
    /// Returns the current notices that are new or due to be repeated.
    fn notices_to_publish(
        &mut self,
        mut current: BTreeSet<Notice>,
        is_calm: bool,
        now: Timestamp,
    ) -> BTreeSet<Notice> {
        // A crash-looping pod's notice disappears during each restart. Remember the notice, so that it is not
        // published again after the next crash.
        let keeps_all = !is_calm && self.notices.len() <= MAX_REMEMBERED;
        self.notices.retain(|notice, at| {
            now.duration_since(*at) < REPEAT_INTERVAL && (keeps_all || current.contains(notice))
        });
        current.retain(|notice| !self.notices.contains_key(notice));
        current
    }
}

impl Guard<'_> {
    /// Publishes the current notices, except those that were published recently.
    pub(super) async fn publish_new_notices(
        &mut self,
        current: impl IntoIterator<Item = Notice>,
        is_calm: bool,
    ) {
        let now = self.handle.now();
        for notice in self.published.notices_to_publish(current.into_iter().collect(), is_calm, now) {
            if self.publish(&notice).await {
                self.published.notices.insert(notice, now);
            }
        }
    }

    /// Publishes a notice about a problem, unless it was published recently.
    pub(super) async fn publish_problem(&mut self, notice: Notice) {
        let is_calm = false;
        self.publish_new_notices([notice], is_calm).await;
    }

    /// Logs a notice and writes its Event. Returns false if the API server did not respond, in which case the caller
    /// should retry.
    pub(super) async fn publish(&self, notice: &Notice) -> bool {
        let reason = notice.reason.to_string();
        let set = self.names.stateful_set();
        let message = notice.message.clone().with_target(&self.names.target());
        (self.log)(message!("{reason}: {message}", reason, message));
        let text = message.text();
        let about = (&set, self.published.stateful_set_uid.as_deref());
        let published =
            self.writer.create_event(about, (&reason, &text), !notice.is_good_news(), self.handle.now());
        let Err(error) = published.await else { return true };
        (self.log)(message!("no Event was written: {error}", error));
        !error.is_ambiguous()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn persistent_notice_is_repeated_before_its_event_expires() {
        let mut published = Published::default();
        let paused = Notice::stood_down("paused".to_owned());
        let is_published = |minute: &i64| {
            let now = Timestamp::UNIX_EPOCH + SignedDuration::from_mins(*minute);
            let is_calm = true;
            let due = published.notices_to_publish([paused.clone()].into(), is_calm, now);
            published.notices.extend(due.iter().map(|notice| (notice.clone(), now)));
            !due.is_empty()
        };
        assert_eq!((0..100).filter(is_published).collect::<Vec<_>>(), [0, 30, 60, 90]);
    }
}
