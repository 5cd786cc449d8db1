//! Writes old keys again while clients write too.
//!
//! A key that has changed since the plan is dropped, whoever changed it: an earlier attempt, or a client,
//! which may have deleted it again. Comparing revisions alone would not show that, so a watch does.

use super::{
    Halt, Run, World,
    until::{Deadline, Probe, SECOND, or_later},
};
use crate::{
    clients::etcd::KeyWrite,
    plan::SnapshotFile,
    value::{
        key::Key,
        put_back::{Origin, PutBack, REQUEST, size_in_a_request},
        quantity::count,
    },
};

/// How many keys and bytes a request has at most. etcd allows 128 operations, and other clients wait for it.
const MAX_KEYS: usize = 100;
const MAX_BYTES: u64 = 1 << 20;
/// After how many keys the progress is reported, and how many of those that were left are named.
const PROGRESS_STEP: usize = 10_000;
const MAX_NAMED: usize = 3;

/// How far it has got.
struct Tally {
    /// In reverse order.
    left: Vec<KeyWrite>,
    written: usize,
    changed: Vec<Key>,
}

impl<W: World> Run<'_, W> {
    /// From then on, the run is that of a new stack which gets the keys of a snapshot.
    pub(super) async fn forget_cluster(&mut self) -> Result<(), Halt> {
        let SnapshotFile { sha256, path } = self.to_restore()?;
        let origin = Origin::Snapshot { sha256, path };
        if let Some(run) = &mut self.journal.run {
            run.intended.put_back.iter_mut().for_each(|keys| keys.origin = origin.clone());
            run.intended.restore = None;
        }
        self.journal = std::mem::take(&mut self.journal).without_cluster();
        self.write_journal().await
    }

    pub(super) async fn put_keys_back(&mut self, planned: &PutBack, max_request: u64) -> Result<(), Halt> {
        // The plan of a recovery cannot name the snapshot that it has yet to save.
        let lacks_snapshot = matches!(&planned.origin, Origin::Snapshot { sha256, .. } if sha256.is_empty());
        let recorded = self.journal.run.as_ref().and_then(|run| run.intended.put_back.clone());
        let keys = &recorded.filter(|_| lacks_snapshot).unwrap_or_else(|| planned.clone());
        let list = async |run: &mut Self| {
            let via = run.follower().await?;
            run.say("the list of keys".to_owned());
            run.moving(async |world| world.keys_to_write(via, keys).await).await
        };
        let mut left = self.repeated(SECOND, list).await?;
        left.reverse();
        let mut tally = Tally { left, written: 0, changed: Vec::new() };
        let attempt =
            async |run: &mut Self| Box::pin(run.write_unchanged(keys, max_request, &mut tally)).await;
        let done = self.until(Deadline::Refusals, SECOND, attempt).await?;
        done.map_err(|why| {
            Halt::because(format!("{} could not be written: {why}", count(tally.left.len(), "key")))
        })?;
        self.note(tally.describe(keys));
        self.journal.run.iter_mut().for_each(|run| run.intended.keys_are_back = true);
        self.write_journal().await
    }

    /// Writes until the outcome of a request is not known. Then the watch has to show it.
    async fn write_unchanged(
        &mut self,
        keys: &PutBack,
        max_request: u64,
        tally: &mut Tally,
    ) -> Result<Probe<(), String>, Halt> {
        let via = self.follower().await?;
        let changed = match or_later(self.moving(async |world| world.changed_keys(via, keys).await).await?)? {
            Ok(changed) => changed,
            Err(why) => return Ok(Probe::NotYet(why)),
        };
        tally
            .changed
            .extend(tally.left.extract_if(.., |write| changed.contains(&write.key)).map(|write| write.key));
        let before = tally.left.len();
        while !tally.left.is_empty() {
            self.fail_if_aborted()?;
            self.say(format!(
                "at most {} to be written",
                count(tally.left.len().next_multiple_of(PROGRESS_STEP).min(before), "key")
            ));
            let from = tally.left.len() - count_that_fits(&tally.left, max_request);
            let answers = match or_later(self.world.write_keys(via, &tally.left[from..]).await)? {
                Ok(answers) => answers,
                Err(why) if tally.left.len() < before => return Ok(Probe::Progress(why)),
                Err(why) => return Ok(Probe::NotYet(why)),
            };
            for (write, is_written) in tally.left.drain(from..).zip(answers) {
                tally.written += usize::from(is_written);
                tally.changed.extend((!is_written).then_some(write.key));
            }
        }
        Ok(Probe::Done(()))
    }

    async fn follower(&mut self) -> Result<usize, Halt> {
        match self.senders().await?.first() {
            Some(via) => Ok(*via),
            None => self.via().await,
        }
    }
}

/// How many of the last writes fit into one request: at least one.
fn count_that_fits(left: &[KeyWrite], max_request: u64) -> usize {
    let mut size = REQUEST;
    let fits = |write: &&KeyWrite| {
        size += size_in_a_request(&write.key, write.value.as_ref().map_or(0, |value| value.len() as u64));
        size <= max_request.min(MAX_BYTES)
    };
    left.iter().rev().take(MAX_KEYS).take_while(fits).count().max(1)
}

impl Tally {
    fn describe(&mut self, keys: &PutBack) -> String {
        let written = format!("wrote {}", count(self.written, "key"));
        if self.changed.is_empty() {
            return written;
        }
        self.changed.sort();
        let named: Vec<String> = self.changed.iter().take(MAX_NAMED).map(|key| format!("`{key}`")).collect();
        format!(
            "{written}, and left {} that a client or an earlier attempt has changed since revision {}: {}{}",
            self.changed.len(),
            keys.planned_at,
            named.join(", "),
            if self.changed.len() > MAX_NAMED { " and more" } else { "" }
        )
    }
}
