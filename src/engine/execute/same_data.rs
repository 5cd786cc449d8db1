//! Checks that all voters hold the same data, so that one member's snapshot backs up the whole cluster.
//!
//! Voters can diverge if someone rolls back a volume, and etcd does not report this. A snapshot covers only one
//! member, so data that exists only on another member would be lost when the PVCs are deleted.
//!
//! For example, voters at revisions 100, 100 and 102 each hash their data up to revision 100. If two hashes differ,
//! the run halts. Hashes are only compared between voters that have compacted up to the same revision.

use futures::future::join_all;

use super::{Halt, Run, World};
use crate::value::{command::Command, member::DataHash, message::message};

impl<W: World> Run<'_, W> {
    /// Fails if two voters are proven to hold different data. Voters that cannot be compared pass.
    pub(super) async fn require_voters_have_same_data(&mut self) -> Result<(), Halt> {
        let membership = self.wait_for_member_list().await?;
        let voters = self.voter_ordinals(&membership);
        let statuses = self.read_statuses(&voters).await;
        let Some(revision) = statuses.iter().map(|(_, status)| status.revision).min() else {
            return Ok(());
        };
        self.report_waiting_for("members to compare their data".to_owned());
        // Skip members that return no hash. If we later ask one of them for a snapshot, that request reports the
        // problem.
        let hashes =
            join_all(voters.iter().map(async |voter| self.world.hash(*voter, revision).await.ok())).await;
        let known: Vec<(usize, DataHash)> =
            voters.into_iter().zip(hashes).filter_map(|(voter, hash)| Some((voter, hash?))).collect();
        for (voter, hash) in &known {
            if let Some((other_voter, _)) = known.iter().find(|(_, other_hash)| hash.contradicts(*other_hash))
            {
                let name = self.names.member(*voter);
                let other_name = self.names.member(*other_voter);
                return Err(Halt::because(message!(
                    "{name} and {other_name} hold different data up to revision {revision}, and a \
                     snapshot covers only one member. Save a snapshot with {save}, repeat that command for \
                     {other_name}, then continue with `--skip-snapshot`",
                    name,
                    other_name,
                    revision,
                    save = Command::save_member_snapshot(&name)
                )));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::execute::fake::Fake;

    #[test]
    fn different_hashes_fail_the_check_only_at_the_same_compaction_revision() {
        let compare = |hash: DataHash| {
            let fake = Fake::of(3);
            fake.state().hashes.insert(2, hash);
            fake.run(async |run| run.require_voters_have_same_data().await)
        };
        assert!(compare(DataHash::default()).is_ok());
        assert!(compare(DataHash { hash: 7, compacted: 3 }).is_ok());
        let stopped = format!("{:?}", compare(DataHash { hash: 7, compacted: 0 }));
        assert!(stopped.contains("orders-0 and orders-2 hold different data"), "{stopped}");
    }
}
