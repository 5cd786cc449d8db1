//! Restores keys into a running cluster, without overwriting changes that clients have made since the plan.
//!
//! A key that has changed since the plan is skipped, whether a client or an earlier attempt changed it. Comparing
//! revisions would miss a key that was created and deleted again, so we first list the changed keys with a watch.
//!
//! For example, a plan at revision 900 restores the missing keys `/a`, `/b` and `/c`. A client creates `/b` at
//! revision 901, and creates and deletes `/c` at 902 and 903. The run writes only `/a`, and reports the other two
//! keys.

use super::{
    Halt, Run, World,
    save_snapshot::Senders,
    until::{Deadline, Probe, Retryable, SECOND, halt_unless_retryable},
};
use crate::{
    clients::etcd::KeyWrite,
    plan::SnapshotFile,
    value::{
        key::Key,
        key_restore::{KeyRestore, Origin, REQUEST, estimate_transaction_bytes},
        quantity::count,
    },
};

/// The maximum number of keys per request. etcd allows 128 operations in a transaction.
const MAX_KEYS_PER_REQUEST: usize = 100;
/// The maximum request size. Other clients have to wait while etcd applies a request.
const MAX_REQUEST_BYTES: u64 = 1 << 20;
/// Progress reports round the number of remaining keys up to a multiple of this.
const PROGRESS_STEP: usize = 10_000;
/// The maximum number of skipped keys to list in the summary.
const MAX_LISTED_KEYS: usize = 3;

/// The progress of writing the keys, accumulated across retries.
struct WriteProgress {
    /// The writes that are still to be sent, in reverse order, so that each batch is taken from the end.
    remaining: Vec<KeyWrite>,
    /// How many writes etcd has confirmed.
    written: usize,
    /// The keys that were skipped because they have changed since the plan.
    changed: Vec<Key>,
}

impl<W: World> Run<'_, W> {
    /// Removes the cluster from the journal after its members and their data have been deleted.
    ///
    /// Also rewrites the run's recorded intent. The restore becomes a request to create a new cluster and write the
    /// snapshot's keys into it.
    pub(super) async fn forget_cluster(&mut self) -> Result<(), Halt> {
        let SnapshotFile { sha256, path } = self.snapshot_to_restore()?;
        let origin = Origin::Snapshot { sha256, path };
        if let Some(run) = &mut self.journal.run {
            run.resolved_intent.key_restore.iter_mut().for_each(|keys| keys.origin = origin.clone());
            run.resolved_intent.restore = None;
        }

        self.journal = std::mem::take(&mut self.journal).without_cluster_records();
        self.write_journal().await
    }

    /// Writes the planned keys, except those that have changed since the plan, and records completion in the journal.
    /// `max_request` is the largest request size that the members accept.
    pub(super) async fn restore_keys(&mut self, planned: &KeyRestore, max_request: u64) -> Result<(), Halt> {
        // A recovery is planned before its snapshot is saved, so the plan cannot name the snapshot. By now,
        // `forget_cluster` has recorded the snapshot in the journal.
        let lacks_snapshot = matches!(&planned.origin, Origin::Snapshot { sha256, .. } if sha256.is_empty());
        let recorded = self.journal.run.as_ref().and_then(|run| run.resolved_intent.key_restore.clone());
        let keys = match &recorded {
            Some(recorded) if lacks_snapshot => recorded,
            _ => planned,
        };
        let list = async |run: &mut Self| {
            let via = run.pick_request_target().await?;
            run.report_waiting_for("the list of keys".to_owned());
            run.run_with_progress(async |world| world.keys_to_write(via, keys).await).await
        };
        let mut remaining = self.retry_transient_failures(SECOND, list).await?;
        remaining.reverse();
        let mut progress = WriteProgress { remaining, written: 0, changed: Vec::new() };
        let attempt =
            async |run: &mut Self| Box::pin(run.write_unchanged_keys(keys, max_request, &mut progress)).await;
        let done = self.poll_until_done(Deadline::Refusals, SECOND, attempt).await?;
        done.or_halt(|why| {
            Halt::because(format!("{} could not be written: {why}", count(progress.remaining.len(), "key")))
        })?;
        self.note(progress.describe(keys));
        if keys.prefix.0.is_empty() {
            self.clear_missing_keys_annotation().await?;
        }
        if let Some(run) = &mut self.journal.run {
            run.resolved_intent.keys_restored = true;
        }
        self.write_journal().await
    }

    /// Makes one attempt to send the remaining writes in batches, skipping keys that have changed since the plan.
    ///
    /// Returns early if a request fails temporarily or its outcome is unknown. The next attempt's watch then shows
    /// which keys that request wrote. Completing a batch resets the deadline.
    async fn write_unchanged_keys(
        &mut self,
        keys: &KeyRestore,
        max_request: u64,
        progress: &mut WriteProgress,
    ) -> Result<Probe<(), String>, Halt> {
        let via = self.pick_request_target().await?;
        let changed = match halt_unless_retryable(
            self.run_with_progress(async |world| world.changed_keys(via, keys).await).await?,
        )? {
            Retryable::Succeeded(changed) => changed,
            Retryable::TryAgain(why) => return Ok(Probe::NotYet(why)),
        };
        progress.changed.extend(
            progress.remaining.extract_if(.., |write| changed.contains(&write.key)).map(|write| write.key),
        );
        let before = progress.remaining.len();
        while !progress.remaining.is_empty() {
            self.fail_if_aborted()?;
            self.report_waiting_for(format!(
                "at most {} to be written",
                count(progress.remaining.len().next_multiple_of(PROGRESS_STEP).min(before), "key")
            ));
            let from = progress.remaining.len() - next_batch_len(&progress.remaining, max_request);
            let written =
                match halt_unless_retryable(self.world.write_keys(via, &progress.remaining[from..]).await)? {
                    Retryable::Succeeded(written) => written,
                    Retryable::TryAgain(why) if progress.remaining.len() < before => {
                        return Ok(Probe::Progress(why));
                    }
                    Retryable::TryAgain(why) => return Ok(Probe::NotYet(why)),
                };
            for (write, is_written) in progress.remaining.drain(from..).zip(written) {
                if is_written {
                    progress.written += 1;
                } else {
                    progress.changed.push(write.key);
                }
            }
        }
        Ok(Probe::Done(()))
    }

    /// Picks the member to send requests to. Prefers a healthy follower, because the leader is busiest, and falls
    /// back to the leader or any voter that responds.
    async fn pick_request_target(&mut self) -> Result<usize, Halt> {
        let (Senders::Any(ordinals) | Senders::Each(ordinals)) = self.find_senders().await?;
        match ordinals.first() {
            Some(via) => Ok(*via),
            None => self.find_responsive_voter().await,
        }
    }
}

/// Returns how many writes from the end of the slice fit into one request. Returns at least 1 even if that write is
/// too large, so that the caller cannot loop forever on empty requests.
fn next_batch_len(remaining: &[KeyWrite], max_request: u64) -> usize {
    let mut size = REQUEST;
    let fits = |write: &&KeyWrite| {
        size += estimate_transaction_bytes(
            &write.key,
            write.value.as_ref().map_or(0, |value| value.len() as u64),
        );
        size <= max_request.min(MAX_REQUEST_BYTES)
    };
    remaining.iter().rev().take(MAX_KEYS_PER_REQUEST).take_while(fits).count().max(1)
}

impl WriteProgress {
    /// Summarises how many keys were written and which were skipped.
    fn describe(&mut self, keys: &KeyRestore) -> String {
        let written = format!("wrote {}", count(self.written, "key"));
        if self.changed.is_empty() {
            return written;
        }
        self.changed.sort();
        let named: Vec<String> =
            self.changed.iter().take(MAX_LISTED_KEYS).map(|key| format!("`{key}`")).collect();
        format!(
            "{written}, and skipped {}. The skipped keys were modified after revision {}, by a client or by \
             an earlier attempt to restore them: {}{}",
            self.changed.len(),
            keys.planned_at,
            named.join(", "),
            if self.changed.len() > MAX_LISTED_KEYS { " and more" } else { "" }
        )
    }
}
