//! Removes a member, first from etcd and then from the journal, and clears alarms.
//!
//! Only the member that the plan names is removed. For example, the plan names member `a2` at the peer URL of
//! `orders-2`. If etcd now lists `b7` at that URL, someone has replaced the member, and the run halts. If etcd lists
//! no member at that URL, the removal is done, and only the alarms of `a2` are left to clear.

use super::{
    Failure, Halt, Run, World,
    leadership::Stopping,
    until::{Deadline, Probe, Retryable, SECOND, halt_unless_retryable},
};
use crate::{
    clients::etcd::Change,
    value::{
        member::{Alarm, Id, Member, Membership},
        message::message,
    },
};

impl<W: World> Run<'_, W> {
    /// Removes a member from etcd, then clears its alarms. Requests always go to one of the remaining members,
    /// because a removed member may not know of its removal yet.
    ///
    /// `planned` is the member's ID in the plan, or `None` if `peer_url` was not in the member list at the time.
    /// `hand_over` lists the ordinals that may become leader, in order of preference.
    pub(super) async fn remove_member(
        &mut self,
        name: &str,
        peer_url: &str,
        planned: Option<Id>,
        hand_over: &[usize],
    ) -> Result<(), Halt> {
        let mut refusals = 0;
        let ordinal = self.names.ordinal_of(peer_url);
        let mut has_corrected_alarms = false;
        let removed = self.poll_until_done(Deadline::Refusals, SECOND, async |run| {
            let membership = run.wait_for_member_list_excluding(ordinal).await?;
            let Some(member) = membership.at(peer_url) else { return Ok(Probe::Done(membership)) };
            require_planned_member(name, member, planned)?;
            let id = member.id;
            if !has_corrected_alarms {
                let corrected = halt_unless_retryable(run.try_correct_alarms(&membership).await)?;
                if let Some(reason) = corrected.reason_to_retry() {
                    return Ok(Probe::NotYet(reason));
                }
                has_corrected_alarms = true;
            }
            // A member without a name has never started, so it has no data.
            if !member.name.is_empty() {
                run.record_removed_member_pvc(ordinal).await?;
            }
            if ordinal.is_none() || !hand_over.is_empty() {
                run.transfer_leadership(&Stopping { ordinal, name, id }, hand_over).await?;
            }
            let Some(reason) = run.try_remove_member(id).await? else { return Ok(Probe::Again) };
            run.report_waiting_for(format!("etcd to remove {name}: {reason}"));
            refusals += 1;
            run.select_next_voter(&membership, ordinal, refusals);
            // Start the timeout at the first rejection.
            Ok(if refusals == 1 { Probe::Progress(reason) } else { Probe::NotYet(reason) })
        });
        let membership = removed
            .await?
            .or_halt(|reason| Halt::because(format!("etcd could not remove {name}: {reason}")))?;
        let recorded = self.journal.members.get(name).map(|recorded| recorded.id);
        let gone = planned.or(recorded).filter(|id| !membership.contains(*id));
        let Some(id) = gone else { return Ok(()) };
        self.clear_alarms(&format!("of member {id}"), |alarm| alarm.member_id == id).await
    }

    /// Puts the CORRUPT alarms in the names of the damaged voters, because etcd may have named sound ones.
    ///
    /// A damaged voter then cannot become the leader, and writes stay blocked until the last such voter is gone. That
    /// also holds for a resumed run, which can no longer compare the data of a voter that was removed.
    async fn try_correct_alarms(&mut self, membership: &Membership) -> Result<(), Failure> {
        let via = self.last_voter()?;
        let raised = self.world.alarms(via).await?;
        let blamed = self.find_damage(membership, &raised).await.blame(&raised, |id| membership.contains(id));
        for alarm in blamed.iter().filter(|alarm| !raised.contains(alarm)) {
            self.world.change(via, &Change::RaiseAlarm(alarm.clone())).await?;
        }
        for alarm in raised.iter().filter(|alarm| !blamed.contains(alarm)) {
            self.world.change(via, &Change::Disarm(alarm.clone())).await?;
        }
        Ok(())
    }

    /// Records that the PVC at `ordinal` holds the data of a member that is about to be removed.
    ///
    /// This only matters in a cluster that was restored from a snapshot. Without this entry, the PVC would look unused
    /// if it was never recorded for its member, or if it is restored later.
    async fn record_removed_member_pvc(&mut self, ordinal: Option<usize>) -> Result<(), Halt> {
        if self.journal.is_restored()
            && let Some(ordinal) = ordinal
            && let Some(pvc) = self.read_member_pvc(ordinal).await?
            && self.journal.left.insert(pvc.uid)
        {
            self.write_journal().await?;
        }
        Ok(())
    }

    /// Sends one removal request to the voter that last responded. Returns `None` on success, or the error message if
    /// the request should be retried.
    async fn try_remove_member(&mut self, id: Id) -> Result<Option<String>, Halt> {
        let Some(via) = self.answered else { return Ok(Some("no voter answers".to_owned())) };
        Ok(halt_unless_retryable(self.world.change(via, &Change::Remove(id)).await)?.reason_to_retry())
    }

    /// Clears the NOSPACE alarms, then makes a test write. If a database is still full, that write raises the alarm
    /// again.
    pub(super) async fn clear_nospace_alarms(&mut self) -> Result<(), Halt> {
        let via = self.find_responsive_voter().await?;
        self.clear_alarms("NOSPACE", Alarm::is_of_space).await?;
        let written = self.retry_transient_failures(SECOND, async |run| {
            Ok(run.world.change(via, &Change::WriteEntry).await)
        });
        written.await.map_err(|halt| match halt {
            Halt::Stopped { reason, details } => {
                Halt::Stopped { reason: message!("etcd still refuses writes: {reason}", reason), details }
            }
            other => other,
        })
    }

    /// Clears the alarms that match the predicate. `which` describes them in messages.
    ///
    /// etcd never clears an alarm by itself, even after the cause is fixed or the member is removed.
    pub(super) async fn clear_alarms(
        &mut self,
        which: &str,
        should_clear: impl Fn(&Alarm) -> bool,
    ) -> Result<(), Halt> {
        let mut is_retry = false;
        let cleared = self.poll_until_done(Deadline::Refusals, SECOND, async |run| {
            // The last voter we used may be down. Fetching the member list selects one that responds.
            if is_retry {
                run.wait_for_member_list().await?;
            }
            is_retry = true;
            let Retryable::TryAgain(reason) =
                halt_unless_retryable(run.try_clear_alarms(&should_clear).await)?
            else {
                return Ok(Probe::Done(()));
            };
            run.report_waiting_for(format!("etcd to clear alarms ({which}): {reason}"));
            Ok(Probe::NotYet(reason))
        });
        cleared
            .await?
            .or_halt(|reason| Halt::because(format!("alarms ({which}) cannot be cleared: {reason}")))
    }

    /// Makes one attempt to clear the matching alarms, through the voter that last responded.
    async fn try_clear_alarms(&mut self, should_clear: impl Fn(&Alarm) -> bool) -> Result<(), Failure> {
        let via = self.last_voter()?;
        let raised = self.world.alarms(via).await?;
        for alarm in raised.iter().filter(|alarm| should_clear(alarm)) {
            self.world.change(via, &Change::Disarm(alarm.clone())).await?;
        }
        Ok(())
    }

    /// Deletes a removed member's entry from the journal.
    pub(super) async fn forget_member(&mut self, name: &str) -> Result<(), Halt> {
        self.journal.members.remove(name);
        self.write_journal().await
    }
}

/// Fails unless `member` has the planned ID. The user has not approved removing any other member.
fn require_planned_member(name: &str, member: &Member, planned: Option<Id>) -> Result<(), Halt> {
    match planned {
        Some(id) if id == member.id => Ok(()),
        Some(id) => Err(Halt::because(format!(
            "etcd lists member {} at the address of {name}, but the plan was made for {id}: the member was \
             replaced after the plan was made",
            member.id
        ))),
        None => Err(Halt::because(format!(
            "etcd now lists member {} at the address of {name}, but listed none there when the plan was made",
            member.id
        ))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::execute::fake::{Fake, id};

    fn raise_test_alarms(fake: &Fake) {
        let raised = |ordinal| Alarm { member_id: id(ordinal), name: "CORRUPT".into() };
        fake.state().alarms = vec![raised(1), raised(2)];
    }

    fn remove(fake: &Fake, planned: Option<Id>) {
        let url = fake.names.peer_url(2);
        fake.run(async |run| run.remove_member("orders-2", &url, planned, &[0]).await).unwrap();
    }

    #[test]
    fn removing_a_member_clears_only_its_own_alarms() {
        let fake = Fake::of(3);
        raise_test_alarms(&fake);
        remove(&fake, Some(id(2)));
        let expected = ["remove a2", "disarm CORRUPT of a2"];
        assert_eq!(fake.state().log, expected);
        remove(&fake, Some(id(2)));
        assert_eq!(fake.state().log, expected);
    }

    #[test]
    fn alarm_names_the_damaged_member_before_that_member_is_removed() {
        let fake = Fake::of(3);
        fake.raise_alarm(1, "CORRUPT");
        fake.state().hashes.insert(2, crate::value::member::DataHash { hash: 9, compacted: 0 });
        remove(&fake, Some(id(2)));
        let expected = ["raise CORRUPT of a2", "disarm CORRUPT of a1", "remove a2", "disarm CORRUPT of a2"];
        assert_eq!(fake.state().log, expected);
    }

    #[test]
    fn rejected_removal_is_retried_through_another_voter() {
        let fake = Fake::of(3);
        fake.state().refusing.insert(0);
        remove(&fake, Some(id(2)));
        assert_eq!(fake.state().log, ["remove a2"]);
    }

    #[test]
    fn disarm_clears_nospace_and_makes_a_test_write() {
        let fake = Fake::of(3);
        raise_test_alarms(&fake);
        fake.state().alarms[0].name = "NOSPACE".into();
        let before = fake.state().statuses[&0].raft_index;
        fake.run(async |run| run.clear_nospace_alarms().await).unwrap();
        assert_eq!(fake.state().log, ["disarm NOSPACE of a1"]);
        assert_eq!(fake.state().statuses[&0].raft_index, before + 1, "nothing was written");
    }

    #[test]
    fn resumed_run_clears_alarms_of_an_already_removed_member() {
        let fake = Fake::of(3);
        raise_test_alarms(&fake);
        fake.state().membership.as_mut().unwrap().members.truncate(2);
        remove(&fake, None);
        assert_eq!(fake.state().log, ["disarm CORRUPT of a2"]);
    }
}
