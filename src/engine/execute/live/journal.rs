//! Reads and writes the journal, so that each write replaces the version that this run last saw.

use super::{LiveWorld, snapshots::refused};
use crate::{
    engine::execute::Failure,
    world::observed::{Journal, Lookup},
};

impl LiveWorld {
    pub(super) async fn read_journal(&self) -> Result<Journal, Failure> {
        let (journal, version) = match self.reader.whole_journal(&self.names).await? {
            Lookup::Found((journal, version)) => (journal, Some(version)),
            Lookup::Absent => (Journal::default(), None),
            Lookup::Failed(reason) => return Err(refused(reason)),
        };
        *self.journal.lock().await = version;
        Ok(journal)
    }

    pub(super) async fn replace_journal(&self, journal: &Journal) -> Result<(), Failure> {
        let mut version = self.journal.lock().await;
        let new_version = match self.writer.write_journal(&self.names, journal, version.as_ref()).await {
            // The response to our last write may have been lost. We hold the lock, so if the journal already
            // has the intended content, we wrote it.
            Err(error) if error.is_stale() => match self.reader.journal(&self.names).await? {
                Lookup::Found((stored, new_version)) if stored == *journal => new_version,
                _ => {
                    return Err(Failure::Stale(format!(
                        "`{}` was written by another run",
                        self.names.journal()
                    )));
                }
            },
            written => written?,
        };
        *version = Some(new_version);
        Ok(())
    }
}
