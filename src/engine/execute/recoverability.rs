//! Keeps data recoverable. Checks that a snapshot is readable before data is deleted, records which data the user has
//! chosen, and waits for the backup streamer before clients can write.

use std::time::Duration;

use super::{
    Failure, Halt, Run, World,
    until::{Deadline, PollOutcome, Probe, SECOND},
};
use crate::{
    plan::{Command, Intent, Restore},
    value::{message::message, object::Kind, streamer::is_rolled_out},
};

/// How long the clients of a new cluster are kept waiting for the streamer.
const STREAMER_TIMEOUT: Duration = Duration::from_secs(30);

impl<W: World> Run<'_, W> {
    /// Fails unless the snapshot to restore can be read in full. This runs before data is deleted, because the
    /// snapshot may then be the only copy.
    pub(super) async fn require_snapshot_readable(&mut self) -> Result<(), Halt> {
        let file = self.snapshot_to_restore()?;
        self.report_waiting_for("the snapshot to be read back".to_owned());
        let why = match self.run_with_progress(async |world| world.read_back(&file).await).await? {
            Err(Failure::Refused(why)) => why,
            other => return Ok(other?),
        };
        let mut details = vec![message!("no data was deleted")];
        let is_saved =
            self.journal.run.iter().flat_map(|run| &run.snapshot).any(|saved| saved.path == file.path);
        if is_saved && self.names.data_in_pods {
            let again = Command::plan(Intent {
                restore: Some(Restore::Survivors),
                abandon: true,
                ..Intent::default()
            });
            details.push(message!(
                "to recover without the bucket, set ESTACK_SNAPSHOT_DIR to a folder, and run {again}",
                again
            ));
        }
        Err(Halt::Stopped { reason: message!("the snapshot cannot be read back: {why}", why), details })
    }

    /// Records, next to the backups, that the user has chosen the cluster's current data, and where that data came
    /// from. This stops later advice from suggesting the data that the user discarded.
    ///
    /// Failures only produce a note, unless the lock was lost. Without the record, the user just has to answer one
    /// more question later, which does not justify failing a restore.
    pub(super) async fn record_choice(&mut self) -> Result<(), Halt> {
        let source = self.journal.run.as_ref().and_then(|run| {
            let is_recovery =
                run.resolved_intent.restore.as_ref().is_some_and(|restore| restore.is_recovery());
            let saved =
                if is_recovery || run.resolved_intent.is_rebuild() { run.snapshot.as_ref() } else { None };
            run.resolved_intent
                .restored_backup()
                .or(saved.map(|saved| saved.path.as_str()))
                .map(str::to_owned)
        });
        let via = self.answered.unwrap_or(0);
        match self.world.record_choice(via, source).await {
            Err(lost @ Failure::LockLost(_)) => return Err(lost.into()),
            Err(why) => self.note(message!(
                "could not record in the backup location that you chose to keep the cluster's current data \
                 ({why}). Later commands may wrongly suggest restoring a backup of the data that you \
                 discarded",
                why = why.message()
            )),
            Ok(()) => {}
        }
        Ok(())
    }

    /// Records next to the backups that their data was deleted on purpose, so that the stack can be created again
    /// without an allowance. Failures only produce a note, unless the lock was lost.
    pub(super) async fn record_destroy(&mut self) -> Result<(), Halt> {
        match self.world.mark_destroyed().await {
            Err(lost @ Failure::LockLost(_)) => return Err(lost.into()),
            Err(why) => self.note(message!(
                "could not record in the backup location that you deleted the data on purpose ({why}). To \
                 create this stack again without its data, you may need `--allow-rollback`",
                why = why.message()
            )),
            Ok(()) => {}
        }
        Ok(())
    }

    /// Waits until the streamer is Ready, so that the first writes of clients have a backup. After
    /// `STREAMER_TIMEOUT`, the run continues with a note.
    pub(super) async fn wait_for_streamer(&mut self) -> Result<(), Halt> {
        let key = self.names.streamer(Kind::Deployment);
        self.report_waiting_for(format!("{} to be Ready", key.name));
        let readiness = self.poll_until_done(Deadline::After(STREAMER_TIMEOUT), SECOND, async |run| {
            let is_ready =
                run.read_live_object(&key).await?.is_some_and(|deployment| is_rolled_out(&deployment.body));
            Ok(if is_ready { Probe::Done(()) } else { Probe::NotYet(()) })
        });
        if let PollOutcome::TimedOut(()) = readiness.await? {
            self.note(format!("{} is not Ready yet, so new writes are not being backed up", key.name));
        }
        Ok(())
    }
}
