//! Carries out `--move-in`, which copies another etcd cluster, the *source*, into the stack without losing a write.
//!
//! Writes to the source are blocked with a CORRUPT alarm, called the *fence*. The source and the stack never both
//! accept writes: the first member only starts once [`Phase::Stopped`] is recorded, and from then on we never lift
//! the source's fence. Each phase is recorded before it takes effect, so that the next run knows how far an
//! interrupted run may have got.
//!
//! ```text
//! Prepare  does everything slow while the source serves      Phase::Open
//! Fence    makes the source refuse writes                    Phase::Fenced
//! Copy     restores a snapshot on the first member's volume  Phase::Fenced
//! Stop     asks the user to stop the source                  Phase::Stopping, then Phase::Stopped
//! ```
//!
//! The source's *position* consists of its revision, its users and roles, and whether it is fenced. The copy is up to
//! date as long as that position does not change.
//!
//! For example, the source is fenced and copied at revision 900. Someone disarms the alarm, and a client writes
//! revision 901. `Stop` notices the new position, so it fences and copies the source again before it asks the user to
//! stop the source.

use super::{
    Halt, Run, World,
    record_served::RecordUpdate,
    until::{Probe, Retryable, SECOND, SOON, halt_unless_retryable},
};
use crate::{
    clients::etcd::Change,
    plan::{
        MovePart, SnapshotFile,
        move_in::{Stage, Unfinished},
    },
    report::Event,
    value::{
        canonical::sha256,
        command::Command,
        member::{DataHash, Id},
        message::message,
        object::Object,
        source::{Copied, Fence, Moving, Phase, Position, Question},
    },
    world::{
        observed::{Lookup, Served},
        rules::source::{Unfit, find_move_blocker},
    },
};

/// Values for the `is_raised` argument of `World::fence_source`.
const RAISE: bool = true;
const LIFT: bool = false;

/// The maximum number of attempts to save a snapshot of the source. Also limits how many times the source is copied
/// again if it keeps changing.
const MAX_ATTEMPTS: usize = 3;

/// How the wait for the source to stop ended.
#[derive(Clone, Copy, PartialEq, Eq)]
enum SourceOutcome {
    /// None of the source's endpoints responds.
    Stopped,
    /// The source's position no longer matches the snapshot.
    Changed,
}

impl<W: World> Run<'_, W> {
    /// Carries out one part of a move. `source` is the source's cluster ID, `pvc` is the first member's PVC, and
    /// `pod` is the helper pod that restores the snapshot onto that PVC.
    pub(super) async fn move_in(
        &mut self,
        part: MovePart,
        source: Id,
        pvc: &Object,
        pod: &Object,
    ) -> Result<(), Halt> {
        match part {
            MovePart::Prepare => self.prepare_move(source, pvc, pod).await,
            MovePart::Fence => self.block_source_writes().await,
            MovePart::Copy => self.copy_source(pvc, pod).await,
            MovePart::Stop => self.stop_source(pvc, pod).await,
        }
    }

    fn recorded_move(&self) -> Result<Moving, Halt> {
        self.journal.moving.clone().ok_or_else(|| Halt::because("the journal records no move"))
    }

    /// Writes the state of the move to the journal. If `copied` is `None`, restored data directories that were never
    /// used are dropped from the journal, so that no member starts from an outdated copy.
    async fn record_move(&mut self, fence: Fence, phase: Phase, copied: Option<Copied>) -> Result<(), Halt> {
        if copied.is_none() {
            self.journal.dormant_clusters.retain(|_, dormant| !dormant.is_new);
        }
        self.journal.moving = Some(Moving { fence, phase, copied });
        self.write_journal().await
    }

    /// Does the slow work before writes to the source are blocked: tests a snapshot of the source in a drill, creates
    /// the PVC, and starts the pod that will restore the final snapshot.
    ///
    /// Before that, records which fence alarm the move will use. An alarm left over from an earlier move is reused.
    /// Otherwise the alarm gets a random member ID.
    async fn prepare_move(&mut self, cluster_id: Id, pvc: &Object, pod: &Object) -> Result<(), Halt> {
        match self.leftover_fence().await? {
            Some(fence) => self.record_move(fence, Phase::Fenced, None).await?,
            None => {
                let member_id = sha256(&self.world.token().into())[..16].parse().unwrap_or(Id(1));
                self.record_move(Fence { cluster_id, member_id }, Phase::Open, None).await?;
            }
        }
        let began = self.world.now();
        let pod = self.run_with_progress(async |world| world.try_source(cluster_id, pod).await).await??;
        let seconds = self.world.now().duration_since(began).as_secs();
        self.note(format!(
            "the trial restore took {seconds} s. Expect writes to be blocked for up to that long, plus \
             the time it takes to stop the source cluster"
        ));
        self.ensure_first_pvc(pvc).await?;
        self.start_receiver(&pod).await
    }

    /// Returns the fence of an earlier, abandoned move if its alarm is still active on the source.
    async fn leftover_fence(&mut self) -> Result<Option<Fence>, Halt> {
        let Some(Moving { fence, phase: Phase::Fenced, .. }) = self.journal.moving else { return Ok(None) };
        let source =
            self.retry_transient_failures(SECOND, async |run| Ok(run.world.read_source().await)).await?;
        Ok(source.alarms.contains(&fence.alarm()).then_some(fence))
    }

    /// Blocks writes to the source, after checking once more that the source can be moved. In `Phase::Open`, the user
    /// has to confirm first.
    ///
    /// The phase is recorded before the alarm is raised, so that a crash cannot leave an unrecorded alarm behind.
    async fn block_source_writes(&mut self) -> Result<(), Halt> {
        let Moving { fence, phase, .. } = self.recorded_move()?;
        if phase == Phase::Open {
            self.run_with_progress(async |world| world.ask_person(Question::MayFence, fence).await).await??;
        }
        let source =
            self.retry_transient_failures(SECOND, async |run| Ok(run.world.read_source().await)).await?;
        if let Some(Unfit { reason, help }) = find_move_blocker(&source, Some(fence)) {
            return Err(Halt::with_details(reason, [help]));
        }
        self.update_volume_record(RecordUpdate::Source(source.stack_requirements())).await?;
        self.record_move(fence, Phase::Fenced, None).await?;
        self.retry_transient_failures(SOON, async |run| Ok(run.world.fence_source(fence, RAISE).await)).await
    }

    /// Reads the source's current position, confirmed by a quorum of its members.
    async fn read_source_position(&mut self, fence: Fence) -> Result<Position, Halt> {
        self.retry_transient_failures(SOON, async |run| Ok(run.world.source_position(fence.cluster_id).await))
            .await
    }

    /// Saves a snapshot of the source, restores it onto the first member's volume, and records the copy.
    ///
    /// The source's position is read first, so that a later comparison detects changes made during the snapshot.
    async fn copy_source(&mut self, pvc: &Object, pod: &Object) -> Result<(), Halt> {
        let fence = self.recorded_move()?.fence;
        let position = self.read_source_position(fence).await?;
        let (file, hash) = self.save_source(fence.cluster_id, pod).await?;
        (self.events)(Event::StepSaved { number: self.number, path: file.path.clone() });
        self.restore(Some(&file), pvc, pod).await?;
        self.record_move(fence, Phase::Fenced, Some(Copied { position, sha256: file.sha256, hash })).await
    }

    /// Saves a snapshot of the source, and returns it with the hash of the source's data. If the restore pod is
    /// already waiting, the first attempt also streams the snapshot to it.
    ///
    /// Transient failures are retried, because a failed run would leave writes to the source blocked until the user
    /// intervenes.
    async fn save_source(&mut self, source: Id, pod: &Object) -> Result<(SnapshotFile, DataHash), Halt> {
        let mut attempts = 0;
        loop {
            // Only keep the waiting pod on success. After a failure, we do not know how much it has received.
            let waiting = self.waiting_pod.take();
            let receiver = waiting.is_some().then_some(&pod.key);
            let saved = self.run_with_progress(async |world| world.save_source(source, receiver).await);
            attempts += 1;
            match saved.await? {
                Ok((saved, has_snapshot)) => {
                    self.waiting_pod = waiting;
                    if let Some(pod) = &mut self.waiting_pod {
                        pod.has_snapshot = has_snapshot;
                    }
                    return Ok(saved);
                }
                Err(why) if why.is_retryable() && attempts < MAX_ATTEMPTS => {
                    self.note(format!("retrying the snapshot: {why}"));
                    self.pause(SECOND).await?;
                }
                Err(failure) => return Err(failure.into()),
            }
        }
    }

    /// Asks the user to stop the source. If the source has changed since it was copied, fences and copies it again.
    /// Fails if that keeps happening.
    async fn stop_source(&mut self, pvc: &Object, pod: &Object) -> Result<(), Halt> {
        for _ in 0..MAX_ATTEMPTS {
            if self.stop_source_if_unchanged().await? {
                return Ok(());
            }
            // Record first that the copy is outdated. Once the source has stopped, the next run can only learn this
            // from the journal.
            self.record_move(self.recorded_move()?.fence, Phase::Fenced, None).await?;
            self.note(
                "the copied data is outdated or missing. The source cluster must be running so that its \
                 data can be copied again"
                    .to_owned(),
            );
            self.block_source_writes().await?;
            self.copy_source(pvc, pod).await?;
        }
        Err(Halt::because(
            "the source cluster's data keeps changing after it is copied: suspend any job or operator that \
             disarms etcd alarms or changes etcd users in the source cluster",
        ))
    }

    /// Asks the user to stop the source, waits until none of its endpoints responds, records `Phase::Stopped`, and
    /// returns `true`.
    ///
    /// Returns `false` early if the source must be copied again: there is no copy, the source was not fenced when it
    /// was copied, the restored data directory is gone, or the source's position has changed.
    async fn stop_source_if_unchanged(&mut self) -> Result<bool, Halt> {
        let Moving { fence, phase, copied } = self.recorded_move()?;
        let Some(copied) = copied.filter(|copied| copied.position.is_fenced) else { return Ok(false) };
        let position_before = match phase {
            // The user may have stopped the source during an earlier run, so tolerate a missing response.
            Phase::Stopping => {
                halt_unless_retryable(self.world.source_position(fence.cluster_id).await)?.response()
            }
            _ => Some(self.read_source_position(fence).await?),
        };
        if position_before.is_some_and(|position| position != copied.position)
            || !self.has_restored_data_dir(&copied.sha256).await?
        {
            return Ok(false);
        }
        self.record_move(fence, Phase::Stopping, Some(copied.clone())).await?;
        let seen_positions = self
            .run_with_progress(async |world| world.ask_person(Question::StopSource, fence).await)
            .await??;
        if seen_positions.iter().any(|position| *position != copied.position) {
            return Ok(false);
        }
        let outcome = self.poll_and_report_every(SOON, async |run| {
            let running = run.world.source_running().await?;
            if running.is_empty() {
                return Ok(Probe::Done(SourceOutcome::Stopped));
            }
            let position = run.world.source_position(fence.cluster_id).await;
            if position.is_ok_and(|position| position != copied.position) {
                return Ok(Probe::Done(SourceOutcome::Changed));
            }
            Ok(Probe::NotYet(format!("the source to stop at {}", running.join(", "))))
        });
        if outcome.await? == SourceOutcome::Changed {
            return Ok(false);
        }
        self.record_move(fence, Phase::Stopped, Some(copied)).await?;
        Ok(true)
    }

    /// Abandons a move by lifting the fence, so that the source accepts writes again. The copy is discarded first,
    /// because any write would make it outdated.
    ///
    /// Does nothing if the source was never fenced. Also does nothing in `Phase::Stopped`, because the stack may
    /// already be accepting writes.
    pub(super) async fn abandon_move(&mut self) -> Result<(), Halt> {
        let Some(Moving { fence, phase: Phase::Fenced | Phase::Stopping, .. }) = self.journal.moving else {
            return Ok(());
        };
        self.record_move(fence, Phase::Fenced, None).await?;
        self.retry_transient_failures(SOON, async |run| Ok(run.world.fence_source(fence, LIFT).await))
            .await?;
        self.record_move(fence, Phase::Open, None).await
    }

    /// At the end of a `destroy`, drops the copy of the source from the journal, unless clients may have written to
    /// that copy. The caller writes the journal.
    pub(super) async fn discard_unused_copy(&mut self) -> Result<(), Halt> {
        let pvcs = self.member_pvcs().await?;
        let served = &mut self.volumes.record.served;
        if Unfinished::from_journal(&self.journal, served, Some(&pvcs))
            .is_some_and(Unfinished::is_copy_dispensable)
        {
            self.journal.forget_moved_data();
            *served = Served::default();
        }
        Ok(())
    }

    /// Disarms the fence alarm that the first member inherited from the source's snapshot. The alarm blocks writes
    /// until we have compared the member's data hash with the source's. Fails if the hashes differ.
    ///
    /// Returns `true` if the caller should check the member again: the alarm was just disarmed, no alarm is left, or
    /// the member did not respond. Returns `false` if no copy is recorded, or if only other alarms are active.
    pub(super) async fn lift_inherited_fence(&mut self) -> Result<bool, Halt> {
        let Some(Moving { fence, copied: Some(copied), .. }) = self.journal.moving.clone() else {
            return Ok(false);
        };
        let Retryable::Succeeded(alarms) = halt_unless_retryable(self.world.alarms(0).await)? else {
            return Ok(true);
        };
        if !alarms.contains(&fence.alarm()) {
            return Ok(alarms.is_empty());
        }
        let Retryable::Succeeded(hash) = halt_unless_retryable(self.world.hash(0, 0).await)? else {
            return Ok(true);
        };
        if hash.compacted != copied.hash.compacted {
            self.note(
                "skipped the hash comparison with the source cluster, because etcd has compacted its history. \
                 The snapshot's checksum is valid"
                    .to_owned(),
            );
        } else if hash != copied.hash {
            return Err(Halt::because(message!(
                "the moved data (hash {moved}) does not match the source cluster's data (hash {source}): \
                 destroy this stack, start the source cluster, and run {disarm} against that cluster",
                moved = format!("{:x}", hash.hash),
                source = format!("{:x}", copied.hash.hash),
                disarm = Command::fixed("etcdctl alarm disarm")
            )));
        }

        drop(halt_unless_retryable(self.world.change(0, &Change::Disarm(fence.alarm())).await)?);
        // Any change of a pod makes the kubelet probe it at once, instead of up to five seconds later.
        if let Some(pod) = self.pod(0).await? {
            let note = [("etcdctl-stack/moved-from".to_owned(), fence.cluster_id.to_string())].into();
            drop(self.world.annotate(&self.names.pod(0), &pod.uid, &note).await);
        }
        Ok(true)
    }

    /// Warns that the run has left a move unfinished, and says whether the source or the stack accepts writes. If the
    /// journal and the PVC annotation are inconclusive, checks whether the first member still has the fence alarm.
    pub(super) async fn report_unfinished_move(&mut self) {
        if self.journal.moving.is_none() {
            return;
        }
        let pvcs = match self.world.pvc(0).await {
            Lookup::Failed(_) => None,
            lookup => Some(Vec::from_iter(lookup.found().cloned())),
        };
        let Some(mut moving) =
            Unfinished::from_journal(&self.journal, &self.volumes.record.served, pvcs.as_deref())
        else {
            return;
        };
        let fence = moving.moving.fence.alarm();
        if moving.stage == Stage::MayServe
            && self.world.alarms(0).await.is_ok_and(|alarms| !alarms.contains(&fence))
        {
            moving.stage = Stage::Serves;
        }
        (self.events)(Event::Warning {
            code: "apply::source_fenced".to_owned(),
            text: moving.describe().into(),
        });
    }
}
