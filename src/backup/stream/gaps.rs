//! Finds the gaps in the change log, for `status`, which may have no access to the bucket.

use std::sync::{Mutex, PoisonError};

use tokio::time::sleep;

use super::{SECOND, Streamer};
use crate::world::observed::ancestry::LogGap;

impl Streamer<'_> {
    /// Keeps `gaps` up to date. A gap ends where a timeline begins, so the bucket is only listed when the streamer's
    /// timeline changes, and then until that timeline has been uploaded.
    pub(super) async fn track_gaps(&self, gaps: &Mutex<Vec<LogGap>>) -> ! {
        let mut last_listed = None;
        loop {
            sleep(SECOND).await;
            let timeline = self.spool.borrow().timeline();
            if timeline == last_listed {
                continue;
            }
            match self.log.catalog_without_proofs().await {
                Ok(catalog) if catalog.timelines.iter().any(|listed| Some(listed.name) == timeline) => {
                    *gaps.lock().unwrap_or_else(PoisonError::into_inner) = catalog.known.ancestry.gaps();
                    last_listed = timeline;
                }
                // The upload loop reports a bucket that fails.
                _ => sleep(5 * SECOND).await,
            }
        }
    }
}
