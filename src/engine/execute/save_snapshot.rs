//! Saves a snapshot before data is deleted, or for a recovery, and records it in the journal.
//!
//! With a quorum, any healthy voter can send the snapshot. Without a quorum, the voters that still respond (the
//! *survivors*) may have different data, so we save a snapshot of each. If `orders-0` has applied 700 entries and
//! `orders-2` has applied 701, both files are kept, and the journal records the snapshot of `orders-2`.

use super::{
    Failure, Halt, Run, World,
    until::{Deadline, Probe, Retryable, SECOND, halt_unless_retryable},
};
use crate::{
    backup::snapshot::Confirmed,
    report::Event,
    world::{
        observed::{Damage, journal::Snapshot},
        rules::snapshots::{self, Candidate},
    },
};

impl<W: World> Run<'_, W> {
    /// Saves a snapshot and records it in the journal. The planner decides whether an earlier snapshot is enough, so
    /// this always saves a new snapshot.
    ///
    /// If the voters' data differs and no majority agrees, any voter may have the only sound copy, so each is saved.
    pub(super) async fn save_and_record_snapshot(&mut self) -> Result<(), Halt> {
        let membership = self.wait_for_member_list().await?;
        let alarms = self.retry_transient_failures(SECOND, async |run| {
            Ok(run.read_active_alarms().await.map_err(Failure::NotNow))
        });
        let alarms = alarms.await?;
        if self.find_damage(&membership, &alarms).await == Damage::Undecided {
            let statuses = self.read_statuses(&self.voter_ordinals(&membership)).await;
            return self
                .save_survivor_snapshots(&Vec::from_iter(statuses.iter().map(|(ordinal, _)| *ordinal)))
                .await;
        }
        let saved = self.save_from_healthy_voter().await?;
        (self.events)(Event::StepSaved { number: self.number, path: saved.path.clone() });
        if let Some(run) = &mut self.journal.run {
            run.snapshot = Some(saved);
        }
        self.write_journal().await
    }

    /// Saves a snapshot of each surviving voter, and records the snapshot with the most applied entries.
    ///
    /// The survivors must not be restarted first, because without a quorum they would never respond again.
    pub(super) async fn save_survivor_snapshots(&mut self, ordinals: &[usize]) -> Result<(), Halt> {
        let mut by_survivor = Vec::new();
        for ordinal in ordinals {
            // Avoid a file name collision. A name contains the revision and the time in seconds, and survivors often
            // have the same revision.
            if !by_survivor.is_empty() {
                self.pause(SECOND).await?;
            }
            let name = self.names.member(*ordinal);
            self.report_waiting_for(format!("{name} to send a snapshot"));
            let status = self.wait_for_status(*ordinal).await?;
            let saved =
                self.run_with_progress(async |world| world.snapshot(*ordinal, Confirmed::No).await).await??;
            (self.events)(Event::StepSaved { number: self.number, path: saved.path.clone() });
            by_survivor.push((status, saved));
        }
        if let (Some(run), Some(saved)) = (&mut self.journal.run, snapshots::newest(by_survivor)) {
            run.snapshot = Some(saved);
        }
        self.write_journal().await
    }

    /// Tries each healthy voter in turn until one sends a snapshot that a quorum confirms. If they all fail with
    /// transient errors, retries for a while.
    async fn save_from_healthy_voter(&mut self) -> Result<Snapshot, Halt> {
        let saved = self.poll_until_done(Deadline::Refusals, SECOND, async |run| {
            let mut reason = "no voter is healthy".to_owned();
            for via in run.voters_to_snapshot().await? {
                run.report_waiting_for(format!("{} to send a snapshot", run.names.member(via)));
                let sent = run
                    .run_with_progress(async |world| world.snapshot(via, Confirmed::ByQuorum).await)
                    .await?;
                match halt_unless_retryable(sent)? {
                    Retryable::Succeeded(saved) => return Ok(Probe::Done(saved)),
                    Retryable::TryAgain(failed) if failed == reason => {}
                    Retryable::TryAgain(failed) => {
                        run.note(failed.clone());
                        reason = failed;
                    }
                }
            }
            Ok(Probe::NotYet(reason))
        });
        saved.await?.or_halt(|reason| Halt::because(format!("no snapshot could be saved: {reason}")))
    }

    /// Returns the ordinals of the healthy voters to ask for a snapshot, with the leader last. Returns an empty list
    /// if the alarms cannot be read, because we then cannot tell whose data is corrupt.
    pub(super) async fn voters_to_snapshot(&mut self) -> Result<Vec<usize>, Halt> {
        let membership = self.wait_for_member_list().await?;
        let Some(via) = self.answered else { return Ok(Vec::new()) };
        let Ok(alarms) = self.world.alarms(via).await else { return Ok(Vec::new()) };
        let alarms =
            self.find_damage(&membership, &alarms).await.blame(&alarms, |id| membership.contains(id));
        let mut voters = Vec::new();
        for ordinal in self.voter_ordinals(&membership) {
            let Ok(status) = self.world.status(ordinal).await else { continue };
            voters.push(Candidate { ordinal, name: self.names.member(ordinal), status: Ok(status) });
        }
        Ok(snapshots::rank_snapshot_sources(&voters, Some(membership.cluster_id), &alarms)
            .unwrap_or_default())
    }
}

#[cfg(test)]
mod tests {
    use crate::engine::execute::fake::Fake;

    #[test]
    fn survivor_snapshots_are_a_second_apart_and_the_newest_is_recorded() {
        let fake = Fake::of(7);
        fake.state().statuses.get_mut(&4).unwrap().raft_applied_index += 1;
        let began = fake.state().now;
        fake.run(async |run| run.save_survivor_snapshots(&[2, 4, 6]).await).unwrap();
        let saved = fake.state().journal.unfinished().unwrap().snapshot.clone().unwrap();
        assert_eq!((saved.path.as_str(), saved.saved_at.duration_since(began).as_secs()), ("4.db", 1));
    }

    #[test]
    fn new_snapshot_is_saved_even_if_the_journal_has_one() {
        let fake = Fake::of(3);
        for _ in 0..2 {
            fake.run(async |run| run.save_and_record_snapshot().await).unwrap();
            assert!(fake.state().journal.unfinished().unwrap().snapshot.is_some());
        }
        assert_eq!(fake.state().log, ["snapshot of orders-1", "snapshot of orders-1"]);
    }

    #[test]
    fn snapshot_skips_the_member_that_differs_whomever_the_alarm_names() {
        let fake = Fake::of(3);
        fake.raise_alarm(2, "CORRUPT");
        fake.state().hashes.insert(1, crate::value::member::DataHash { hash: 9, compacted: 0 });
        fake.run(async |run| run.save_and_record_snapshot().await).unwrap();
        assert_eq!(fake.state().log, ["snapshot of orders-2"]);
    }

    #[test]
    fn every_voter_is_saved_if_no_majority_has_the_same_data() {
        let fake = Fake::of(3);
        fake.raise_alarm(1, "CORRUPT");
        for hash in 1..3 {
            fake.state().hashes.insert(hash as usize, crate::value::member::DataHash { hash, compacted: 0 });
        }
        fake.run(async |run| run.save_and_record_snapshot().await).unwrap();
        assert_eq!(fake.state().log.len(), 3, "{:?}", fake.state().log);
    }

    #[test]
    fn snapshot_skips_the_member_with_a_corrupt_alarm() {
        let fake = Fake::of(3);
        fake.raise_alarm(1, "CORRUPT");
        fake.run(async |run| run.save_and_record_snapshot().await).unwrap();
        assert_eq!(fake.state().log, ["snapshot of orders-2"]);
    }
}
