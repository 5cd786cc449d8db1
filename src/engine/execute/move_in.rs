//! The parts of a move. The source and the stack never both accept writes: the first member starts only once
//! [`Phase::Stopped`] is recorded, and the source's fence is lifted only before that.

use super::{
    Failure, Halt, Run, World,
    record_served::News,
    until::{Probe, SECOND, SOON, or_later},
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
        member::{DataHash, Id},
        object::Object,
        source::{Copied, Fence, Moving, Phase, Position, Question},
    },
    world::{
        observed::Served,
        rules::source::{Unfit, unfit},
    },
};

/// How often the copy is made, of a source that keeps changing or whose snapshot fails.
const ROUNDS: usize = 3;

impl<W: World> Run<'_, W> {
    pub(super) async fn move_in(
        &mut self,
        part: MovePart,
        source: Id,
        claim: &Object,
        pod: &Object,
    ) -> Result<(), Halt> {
        match part {
            MovePart::Prepare => self.prepare_move(source, claim, pod).await,
            MovePart::Fence => self.fence().await,
            MovePart::Copy => self.copy_source(claim, pod).await,
            MovePart::Stop => self.stop_source(claim, pod).await,
        }
    }

    fn recorded_move(&self) -> Result<Moving, Halt> {
        self.journal.moving.clone().ok_or_else(|| Halt::because("the journal records no move"))
    }

    async fn record_move(&mut self, fence: Fence, phase: Phase, copied: Option<Copied>) -> Result<(), Halt> {
        if copied.is_none() {
            self.journal.set_aside.retain(|_, dormant| !dormant.is_new);
        }
        self.journal.moving = Some(Moving { fence, phase, copied });
        self.write_journal().await
    }

    async fn prepare_move(&mut self, cluster_id: Id, claim: &Object, pod: &Object) -> Result<(), Halt> {
        match self.fence_left_raised().await? {
            Some(fence) => self.record_move(fence, Phase::Fenced, None).await?,
            None => {
                let member_id = sha256(&self.world.token().into())[..16].parse().unwrap_or(Id(1));
                self.record_move(Fence { cluster_id, member_id }, Phase::Open, None).await?;
            }
        }
        let began = self.world.now();
        let pod = self.moving(async |world| world.try_source(cluster_id, pod).await).await??;
        let seconds = self.world.now().duration_since(began).as_secs();
        self.note(format!("the trial took {seconds} s. Writes should pause for less than that, plus the time to stop the source"));
        self.claim_exists(claim).await?;
        self.start_receiver(&pod).await
    }

    /// The fence of a move that was given up, if the source still has it.
    async fn fence_left_raised(&mut self) -> Result<Option<Fence>, Halt> {
        let Some(Moving { fence, phase: Phase::Fenced, .. }) = self.journal.moving else { return Ok(None) };
        let source = self.repeated(SECOND, async |run| Ok(run.world.read_source().await)).await?;
        Ok(source.alarms.contains(&fence.alarm()).then_some(fence))
    }

    async fn fence(&mut self) -> Result<(), Halt> {
        let Moving { fence, phase, .. } = self.recorded_move()?;
        if phase == Phase::Open {
            self.moving(async |world| world.ask_person(Question::MayFence, fence).await).await??;
        }
        let source = self.repeated(SECOND, async |run| Ok(run.world.read_source().await)).await?;
        if let Some(Unfit { reason, help }) = unfit(&source, Some(fence)) {
            return Err(Halt::Stopped { reason, details: vec![help] });
        }
        self.record_on_volume(News::Source(source.demands())).await?;
        self.record_move(fence, Phase::Fenced, None).await?;
        self.repeated(SOON, async |run| Ok(run.world.fence_source(fence, true).await)).await
    }

    async fn position(&mut self, fence: Fence) -> Result<Position, Halt> {
        self.repeated(SOON, async |run| Ok(run.world.source_position(fence.cluster_id).await)).await
    }

    async fn copy_source(&mut self, claim: &Object, pod: &Object) -> Result<(), Halt> {
        let fence = self.recorded_move()?.fence;
        let position = self.position(fence).await?;
        let (file, hash) = self.save_source(fence.cluster_id, pod).await?;
        (self.events)(Event::StepSaved { number: self.number, path: file.path.clone() });
        self.restore(Some(&file), claim, pod).await?;
        self.record_move(fence, Phase::Fenced, Some(Copied { position, sha256: file.sha256, hash })).await
    }

    /// Writes are down, and would stay down until a person acts, so a snapshot that fails is tried again.
    async fn save_source(&mut self, source: Id, pod: &Object) -> Result<(SnapshotFile, DataHash), Halt> {
        let mut attempts = 0;
        loop {
            // After a failure, nobody knows how much that pod has received.
            let waiting = self.waiting_pod.take();
            let has_receiver = waiting.is_some();
            let saved = self.moving(async |world| match has_receiver {
                true => world.save_and_send_source(source, &pod.key).await,
                false => Ok((world.save_source(source).await?, false)),
            });
            attempts += 1;
            match saved.await? {
                Ok((saved, has_snapshot)) => {
                    self.waiting_pod = waiting;
                    self.waiting_pod.iter_mut().for_each(|pod| pod.has_snapshot = has_snapshot);
                    return Ok(saved);
                }
                Err(Failure::NotNow(why) | Failure::Unknown(why)) if attempts < ROUNDS => {
                    self.note(format!("the snapshot is tried again: {why}"));
                    self.pause(SECOND).await?;
                }
                Err(failure) => return Err(failure.into()),
            }
        }
    }

    async fn stop_source(&mut self, claim: &Object, pod: &Object) -> Result<(), Halt> {
        for _ in 0..ROUNDS {
            if self.has_stopped_as_copied().await? {
                return Ok(());
            }
            // Recorded first: the source may be gone, and then nothing else would tell the next run.
            self.record_move(self.recorded_move()?.fence, Phase::Fenced, None).await?;
            self.note(
                "the copy no longer has all of the source, which has to run and be copied again".to_owned(),
            );
            self.fence().await?;
            self.copy_source(claim, pod).await?;
        }
        Err(Halt::because(
            "the source keeps changing: suspend whatever disarms its alarms or changes its users",
        ))
    }

    /// Has the source stopped, and records that. `false` as soon as it differs from the copy.
    async fn has_stopped_as_copied(&mut self) -> Result<bool, Halt> {
        let Moving { fence, phase, copied } = self.recorded_move()?;
        let Some(copied) = copied.filter(|copied| copied.position.is_fenced) else { return Ok(false) };
        let position_before = match phase {
            // An earlier run may have had it stopped.
            Phase::Stopping => or_later(self.world.source_position(fence.cluster_id).await)?.ok(),
            _ => Some(self.position(fence).await?),
        };
        if position_before.is_some_and(|position| position != copied.position) || self.restored(&copied.sha256).await?.is_none() {
            return Ok(false);
        }
        self.record_move(fence, Phase::Stopping, Some(copied.clone())).await?;
        let seen_positions = self.moving(async |world| world.ask_person(Question::StopSource, fence).await).await??;
        if seen_positions.iter().any(|position| *position != copied.position) {
            return Ok(false);
        }
        let is_same = self.until_nothing_lacks_every(SOON, async |run| {
            let running = run.world.source_running().await?;
            Ok(if running.is_empty() {
                Probe::Done(true)
            } else if run.world.source_position(fence.cluster_id).await.is_ok_and(|position| position != copied.position)
            {
                Probe::Done(false)
            } else {
                Probe::NotYet(format!("the source to stop at {}", running.join(", ")))
            })
        });
        if !is_same.await? {
            return Ok(false);
        }
        self.record_move(fence, Phase::Stopped, Some(copied)).await.map(|()| true)
    }

    pub(super) async fn give_source_back(&mut self) -> Result<(), Halt> {
        let Some(Moving { fence, phase: Phase::Fenced | Phase::Stopping, .. }) = self.journal.moving else {
            return Ok(());
        };
        self.record_move(fence, Phase::Fenced, None).await?;
        self.repeated(SOON, async |run| Ok(run.world.fence_source(fence, false).await)).await?;
        self.record_move(fence, Phase::Open, None).await
    }

    /// The first member has the fence from its snapshot, which keeps clients out until its data was compared.
    /// `false` if it is known to have no such fence.
    pub(super) async fn lift_inherited_fence(&mut self) -> Result<bool, Halt> {
        let Some(Moving { fence, copied: Some(copied), .. }) = self.journal.moving.clone() else {
            return Ok(false);
        };
        let Ok(alarms) = or_later(self.world.alarms(0).await)? else { return Ok(true) };
        if !alarms.contains(&fence.alarm()) {
            return Ok(alarms.is_empty());
        }
        let Ok(hash) = or_later(self.world.hash(0, 0).await)? else { return Ok(true) };
        if hash.compacted != copied.hash.compacted {
            self.note(
                "the hashes cannot be compared after a compaction; the snapshot's checksum was right"
                    .to_owned(),
            );
        } else if hash != copied.hash {
            return Err(Halt::because(format!(
                "the moved data has the hash {:x}, but the source had {:x}: destroy this stack, start the source, \
                 and run `etcdctl alarm disarm` there",
                hash.hash, copied.hash.hash
            )));
        }
        self.record_on_volume(News::MayServe).await?;
        drop(or_later(self.world.change(0, &Change::Disarm(fence.alarm())).await)?);
        // Any change of a pod makes the kubelet probe it at once, instead of up to five seconds later.
        if let Some(pod) = self.pod(0).await? {
            let note = [("etcdctl-stack/moved-from".to_owned(), fence.cluster_id.to_string())].into();
            drop(self.world.annotate(&self.names.pod(0), &pod.uid, &note).await);
        }
        Ok(true)
    }

    /// Says who accepts writes, after a run that has ended early.
    pub(super) async fn report_unfinished_move(&mut self) {
        if self.journal.moving.is_none() {
            return;
        }
        let unknown = Served::by_journal(&self.journal, self.names.data_folder());
        let served = self.served().await.unwrap_or(unknown);
        let Some(mut moving) = Unfinished::recorded(&self.journal, &served) else { return };
        let fence = moving.moving.fence.alarm();
        if moving.stage == Stage::MayServe
            && self.world.alarms(0).await.is_ok_and(|alarms| !alarms.contains(&fence))
        {
            moving.stage = Stage::Serves;
        }
        (self.events)(Event::Warning { code: "apply::source_fenced".to_owned(), text: moving.describe() });
    }
}
