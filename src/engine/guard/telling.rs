//! Events on the StatefulSet, and the same in the log: each once, for as long as the trouble lasts.

use std::collections::BTreeSet;

use super::Guard;
use crate::plan::guard::Notice;

/// More than any one incident has. Reasons that quote a server may differ every time.
const MOST: usize = 64;

/// What was told since all was well.
#[derive(Debug, Default)]
pub struct Told {
    notices: BTreeSet<Notice>,
    /// The UID of the StatefulSet, as it was last read.
    pub about: Option<String>,
}

impl Guard<'_> {
    /// Tells what is new of the things that hold now.
    pub(super) async fn tell_changes(&mut self, now: impl IntoIterator<Item = Notice>, is_calm: bool) {
        let now: BTreeSet<Notice> = now.into_iter().collect();
        // A pod that keeps crashing proves nothing while it tries again, and that is no news.
        if is_calm || self.told.notices.len() > MOST {
            self.told.notices.retain(|notice| now.contains(notice));
        }
        for notice in now {
            if !self.told.notices.contains(&notice) && self.tell(&notice).await {
                self.told.notices.insert(notice);
            }
        }
    }

    /// Returns whether that is done with: if the API server does not answer, it is tried again.
    pub(super) async fn tell(&self, notice: &Notice) -> bool {
        let (reason, set) = (notice.reason.to_string(), self.names.stateful_set());
        (self.log)(&format!("{reason}: {}", notice.message));
        let about = (&set, self.told.about.as_deref());
        let told =
            self.writer.event(about, (&reason, &notice.message), !notice.is_good_news(), self.handle.now());
        let Err(error) = told.await else { return true };
        (self.log)(&format!("no Event was written: {error}"));
        !error.is_ambiguous()
    }
}
