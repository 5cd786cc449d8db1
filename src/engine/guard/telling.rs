//! Events on the StatefulSet, and the same in the log: each once, and again before it expires if the
//! trouble lasts.

use std::collections::{BTreeMap, BTreeSet};

use jiff::{SignedDuration, Timestamp};

use super::Guard;
use crate::{plan::guard::Notice, world::observed::guard::Proofs};

/// More than any one incident has. Reasons that quote a server may differ every time.
const MOST: usize = 64;

/// The API server deletes an Event after an hour by default, and rounds are up to 24 minutes apart.
const AGAIN: SignedDuration = SignedDuration::from_mins(30);

/// What was told since all was well.
#[derive(Debug, Default)]
pub struct Told {
    /// With the last time of each.
    notices: BTreeMap<Notice, Timestamp>,
    /// The repairs that the last task has completed.
    pub completed: Proofs,
    /// The UID of the StatefulSet, as it was last read.
    pub about: Option<String>,
}

impl Told {
    /// Those of the things that hold now which are new, or were told long ago.
    fn due(&mut self, mut holding: BTreeSet<Notice>, is_calm: bool, now: Timestamp) -> BTreeSet<Notice> {
        // A pod that keeps crashing proves nothing while it tries again, and that is no news.
        let keeps_all = !is_calm && self.notices.len() <= MOST;
        self.notices
            .retain(|notice, at| now.duration_since(*at) < AGAIN && (keeps_all || holding.contains(notice)));
        holding.retain(|notice| !self.notices.contains_key(notice));
        holding
    }
}

impl Guard<'_> {
    /// Tells what is due of the things that hold now.
    pub(super) async fn tell_changes(&mut self, holding: impl IntoIterator<Item = Notice>, is_calm: bool) {
        let now = self.handle.now();
        for notice in self.told.due(holding.into_iter().collect(), is_calm, now) {
            if self.tell(&notice).await {
                self.told.notices.insert(notice, now);
            }
        }
    }

    /// Returns whether that is done with: if the API server does not answer, it is tried again.
    pub(super) async fn tell(&self, notice: &Notice) -> bool {
        let (reason, set) = (notice.reason.to_string(), self.names.stateful_set());
        let message = self.names.in_commands(&notice.message);
        (self.log)(&format!("{reason}: {message}"));
        let about = (&set, self.told.about.as_deref());
        let told = self.writer.event(about, (&reason, &message), !notice.is_good_news(), self.handle.now());
        let Err(error) = told.await else { return true };
        (self.log)(&format!("no Event was written: {error}"));
        !error.is_ambiguous()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_lasts_is_told_again_before_its_event_expires() {
        let (mut told, paused) = (Told::default(), Notice::stood_down("paused".to_owned()));
        let is_told = |minute: &i64| {
            let now = Timestamp::UNIX_EPOCH + SignedDuration::from_mins(*minute);
            let due = told.due([paused.clone()].into(), true, now);
            told.notices.extend(due.iter().map(|notice| (notice.clone(), now)));
            !due.is_empty()
        };
        assert_eq!((0..100).filter(is_told).collect::<Vec<_>>(), [0, 30, 60, 90]);
    }
}
