//! Saves a snapshot before data is deleted, or for a recovery, and records it in the journal.
//!
//! With a quorum, any healthy voter can send the snapshot. Without a quorum, the voters that still respond (the
//! *survivors*) may have different data, so we save a snapshot of each. If `orders-0` has applied 700 entries and
//! `orders-2` has applied 701, both files are kept, and the journal records the snapshot of `orders-2`.

use super::{
    Halt, Run, World,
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

/// The voters to ask for a snapshot, by ordinal.
pub(super) enum Senders {
    /// Any of these healthy voters will do. The leader comes last.
    Any(Vec<usize>),
    /// The voters' data differs and no majority agrees, so any of these voters may have the only sound copy.
    Each(Vec<usize>),
}

impl<W: World> Run<'_, W> {
    /// Saves a snapshot and records it in the journal. The planner decides whether an earlier snapshot is enough, so
    /// this always saves a new snapshot.
    pub(super) async fn save_and_record_snapshot(&mut self) -> Result<(), Halt> {
        let saved =
            self.poll_until_done(Deadline::Refusals, SECOND, async |run| match run.find_senders().await? {
                Senders::Any(ordinals) => run.save_from_one_of(&ordinals).await,
                Senders::Each(ordinals) if ordinals.is_empty() => {
                    Ok(Probe::NotYet("no voter answers".to_owned()))
                }
                Senders::Each(ordinals) => run.save_survivor_snapshots(&ordinals).await.map(Probe::Done),
            });
        saved.await?.or_halt(|reason| Halt::because(format!("no snapshot could be saved: {reason}")))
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
        self.record_snapshot(snapshots::newest(by_survivor)).await
    }

    /// Tries each voter in turn until one sends a snapshot that a quorum confirms, and records that snapshot.
    async fn save_from_one_of(&mut self, ordinals: &[usize]) -> Result<Probe<(), String>, Halt> {
        let mut reason = "no voter is healthy".to_owned();
        for &via in ordinals {
            self.report_waiting_for(format!("{} to send a snapshot", self.names.member(via)));
            let sent =
                self.run_with_progress(async |world| world.snapshot(via, Confirmed::ByQuorum).await).await?;
            match halt_unless_retryable(sent)? {
                Retryable::Succeeded(saved) => {
                    (self.events)(Event::StepSaved { number: self.number, path: saved.path.clone() });
                    return self.record_snapshot(Some(saved)).await.map(Probe::Done);
                }
                Retryable::TryAgain(failed) if failed == reason => {}
                Retryable::TryAgain(failed) => {
                    self.note(failed.clone());
                    reason = failed;
                }
            }
        }
        Ok(Probe::NotYet(reason))
    }

    async fn record_snapshot(&mut self, saved: Option<Snapshot>) -> Result<(), Halt> {
        if let (Some(run), Some(saved)) = (&mut self.journal.run, saved) {
            run.snapshot = Some(saved);
        }
        self.write_journal().await
    }

    /// Finds no sender if the alarms cannot be read, because we then cannot tell whose data is corrupt.
    pub(super) async fn find_senders(&mut self) -> Result<Senders, Halt> {
        let membership = self.wait_for_member_list().await?;
        let Ok(alarms) = self.read_active_alarms().await else { return Ok(Senders::Any(Vec::new())) };
        let statuses = self.read_statuses(&self.voter_ordinals(&membership)).await.into_iter();
        let damage = self.find_damage(&membership, &alarms).await;
        if damage == Damage::Undecided {
            return Ok(Senders::Each(statuses.map(|(ordinal, _)| ordinal).collect()));
        }
        let candidate =
            |(ordinal, status)| Candidate { ordinal, name: self.names.member(ordinal), status: Ok(status) };
        let voters = Vec::from_iter(statuses.map(candidate));
        let alarms = damage.blame(&alarms, |id| membership.contains(id));
        let ranked = snapshots::rank_snapshot_sources(&voters, Some(membership.cluster_id), &alarms);
        Ok(Senders::Any(ranked.unwrap_or_default()))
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
