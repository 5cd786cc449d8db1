//! Carries out the parts of a move. When may the stack take over from the source without losing a write?
//!
//! The source and the stack never both accept writes: the first member starts only once [`Phase::Stopped`] is
//! recorded, and the source's fence is lifted only before that. Each phase is recorded before its first effect, so
//! that the next run knows how far an interrupted run may have got.
//!
//! ```text
//! Prepare  does everything slow while the source serves      Phase::Open
//! Fence    makes the source refuse writes                    Phase::Fenced
//! Copy     restores a snapshot on the first member's volume  Phase::Fenced
//! Stop     has a person stop the source                      Phase::Stopping, then Phase::Stopped
//! ```
//!
//! The source's *position* is its revision, its users and roles, and whether it is fenced. The copy has all of the
//! source for as long as the position stays the same.
//!
//! For example, the source is fenced and copied at revision 900. Someone disarms the alarm, and a client writes
//! revision 901. The part `Stop` sees the new position, so it fences and copies the source again before it asks for
//! the stop.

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
        observed::{Lookup, Served},
        rules::source::{Unfit, unfit},
    },
};

/// What `World::fence_source` is asked to do.
const RAISE: bool = true;
const LIFT: bool = false;

/// How often a snapshot of the source is attempted, and how often the copy is repeated if the source keeps
/// changing.
const ROUNDS: usize = 3;

impl<W: World> Run<'_, W> {
    /// Does one part of a move. `source` is the source's cluster ID, `claim` is the first member's claim, and `pod`
    /// restores the snapshot there.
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

    /// Writes the state of the move to the journal. If `copied` is `None`, the journal also forgets any restored
    /// folder that no member has used, so that no member starts from an outdated copy.
    async fn record_move(&mut self, fence: Fence, phase: Phase, copied: Option<Copied>) -> Result<(), Halt> {
        if copied.is_none() {
            self.journal.set_aside.retain(|_, dormant| !dormant.is_new);
        }
        self.journal.moving = Some(Moving { fence, phase, copied });
        self.write_journal().await
    }

    /// Does everything slow while the source still serves, to keep the pause of writes short: proves a snapshot of
    /// the source in a drill, creates the claim, and starts the pod that will restore the copy.
    ///
    /// First it records the fence to use: the fence that an earlier move has left raised, or else a new fence with
    /// a random member ID.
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

    /// The fence of an earlier move that was given up, if the source still has that alarm; otherwise `None`.
    async fn fence_left_raised(&mut self) -> Result<Option<Fence>, Halt> {
        let Some(Moving { fence, phase: Phase::Fenced, .. }) = self.journal.moving else { return Ok(None) };
        let source = self.repeated(SECOND, async |run| Ok(run.world.read_source().await)).await?;
        Ok(source.alarms.contains(&fence.alarm()).then_some(fence))
    }

    /// Makes the source refuse writes. A person has to agree, unless the move is past `Phase::Open`, and the source
    /// is checked once more. The phase is recorded before the alarm is raised, so that the journal knows of every
    /// fence that may be up.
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
        self.repeated(SOON, async |run| Ok(run.world.fence_source(fence, RAISE).await)).await
    }

    /// The source's position now, as a quorum of its members confirms it.
    async fn position(&mut self, fence: Fence) -> Result<Position, Halt> {
        self.repeated(SOON, async |run| Ok(run.world.source_position(fence.cluster_id).await)).await
    }

    /// Saves a snapshot of the source, restores it on the first member's volume, and records the copy. The position
    /// is read before the snapshot, so any change during the snapshot shows as a difference later.
    async fn copy_source(&mut self, claim: &Object, pod: &Object) -> Result<(), Halt> {
        let fence = self.recorded_move()?.fence;
        let position = self.position(fence).await?;
        let (file, hash) = self.save_source(fence.cluster_id, pod).await?;
        (self.events)(Event::StepSaved { number: self.number, path: file.path.clone() });
        self.restore(Some(&file), claim, pod).await?;
        self.record_move(fence, Phase::Fenced, Some(Copied { position, sha256: file.sha256, hash })).await
    }

    /// Saves a snapshot of the source, and returns it with the hash of the source's data. If a pod is waiting, the
    /// first attempt also sends the snapshot to that pod.
    ///
    /// A snapshot that fails is tried again, because the source refuses writes, and would keep refusing them until
    /// a person acts.
    async fn save_source(&mut self, source: Id, pod: &Object) -> Result<(SnapshotFile, DataHash), Halt> {
        let mut attempts = 0;
        loop {
            // The waiting pod is only put back on success: after a failure, nobody knows how much it has received.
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

    /// Has a person stop the source. Whenever the source turns out to differ from the copy, it is fenced and copied
    /// again. Fails after `ROUNDS` such differences.
    async fn stop_source(&mut self, claim: &Object, pod: &Object) -> Result<(), Halt> {
        for _ in 0..ROUNDS {
            if self.has_stopped_as_copied().await? {
                return Ok(());
            }
            // The copy is discarded first: the source may be gone, and then only the journal can tell the next run.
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

    /// Asks a person to stop the source, waits until none of its endpoints answers, and records `Phase::Stopped`.
    /// Returns `true` then.
    ///
    /// Returns `false` as soon as the copy may lack something: there is no copy, the source was not fenced when it
    /// was copied, the restored folder is gone, or the source is seen at another position before or while it stops.
    async fn has_stopped_as_copied(&mut self) -> Result<bool, Halt> {
        let Moving { fence, phase, copied } = self.recorded_move()?;
        let Some(copied) = copied.filter(|copied| copied.position.is_fenced) else { return Ok(false) };
        let position_before = match phase {
            // An earlier run may have had the source stopped, so the source need not answer.
            Phase::Stopping => or_later(self.world.source_position(fence.cluster_id).await)?.ok(),
            _ => Some(self.position(fence).await?),
        };
        if position_before.is_some_and(|position| position != copied.position)
            || self.restored(&copied.sha256).await?.is_none()
        {
            return Ok(false);
        }
        self.record_move(fence, Phase::Stopping, Some(copied.clone())).await?;
        let seen_positions =
            self.moving(async |world| world.ask_person(Question::StopSource, fence).await).await??;
        if seen_positions.iter().any(|position| *position != copied.position) {
            return Ok(false);
        }
        let is_same = self.until_nothing_lacks_every(SOON, async |run| {
            let running = run.world.source_running().await?;
            Ok(if running.is_empty() {
                Probe::Done(true)
            } else if run
                .world
                .source_position(fence.cluster_id)
                .await
                .is_ok_and(|position| position != copied.position)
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

    /// Gives up a move: lifts the fence, so that the source accepts writes again. The copy is discarded first,
    /// because the first write makes it outdated. Does nothing if the source was never fenced, or once
    /// `Phase::Stopped` is recorded, because from then on the stack may accept writes.
    pub(super) async fn give_source_back(&mut self) -> Result<(), Halt> {
        let Some(Moving { fence, phase: Phase::Fenced | Phase::Stopping, .. }) = self.journal.moving else {
            return Ok(());
        };
        self.record_move(fence, Phase::Fenced, None).await?;
        self.repeated(SOON, async |run| Ok(run.world.fence_source(fence, LIFT).await)).await?;
        self.record_move(fence, Phase::Open, None).await
    }

    /// Forgets the copy at the end of a `destroy`, unless it may have writes of its own. The caller writes the journal.
    pub(super) async fn give_up_copy(&mut self) -> Result<(), Halt> {
        let claims = self.volume_claims().await?;
        let served = &mut self.volumes.record.served;
        if Unfinished::recorded(&self.journal, served, Some(&claims))
            .is_some_and(Unfinished::is_copy_dispensable)
        {
            self.journal.give_up_copy();
            *served = Served::default();
        }
        Ok(())
    }

    /// Lifts the fence that the first member has inherited with its snapshot. That fence keeps clients from writing
    /// until the member's data has been compared with the source's by hash. Fails if the hashes differ.
    ///
    /// Returns `true` if the caller should look again: the fence was just lifted, no alarm is left, or the member
    /// did not answer. Returns `false` if no move has made a copy, or if the member has only other alarms.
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

        drop(or_later(self.world.change(0, &Change::Disarm(fence.alarm())).await)?);
        // Any change of a pod makes the kubelet probe it at once, instead of up to five seconds later.
        if let Some(pod) = self.pod(0).await? {
            let note = [("etcdctl-stack/moved-from".to_owned(), fence.cluster_id.to_string())].into();
            drop(self.world.annotate(&self.names.pod(0), &pod.uid, &note).await);
        }
        Ok(true)
    }

    /// After a run that has ended early, warns of an unfinished move, and says whether the source or the stack
    /// accepts writes. The records may only say that the stack may serve; the first member's alarms then tell
    /// whether it does.
    pub(super) async fn report_unfinished_move(&mut self) {
        if self.journal.moving.is_none() {
            return;
        }
        let claims = match self.world.claim(0).await {
            Lookup::Failed(_) => None,
            lookup => Some(Vec::from_iter(lookup.found().cloned())),
        };
        let Some(mut moving) =
            Unfinished::recorded(&self.journal, &self.volumes.record.served, claims.as_deref())
        else {
            return;
        };
        let fence = moving.moving.fence.alarm();
        if moving.stage == Stage::MayServe
            && self.world.alarms(0).await.is_ok_and(|alarms| !alarms.contains(&fence))
        {
            moving.stage = Stage::Serves;
        }
        (self.events)(Event::Warning { code: "apply::source_fenced".to_owned(), text: moving.describe() });
    }
}
