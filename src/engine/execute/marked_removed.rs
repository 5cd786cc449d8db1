//! Checks, before an upgrade to etcd 3.6, that no database marks a current member as removed.
//!
//! etcd 3.5 sets that mark by mistake when it replays a log from 3.4, but ignores the mark. etcd 3.6, however, rejects
//! a marked member. The API does not expose the marks, and they differ between members, so we read every voter's
//! database. See `CleanupZombieMembersIfNeeded` in etcd's `server/etcdserver/api/membership/cluster.go`.
//!
//! For example, if the database of orders-2 marks the ID of orders-1, the run fails and advises replacing orders-1. A
//! mark is harmless if the ID is no longer in the member list.

use std::collections::BTreeSet;

use super::{Halt, Run, World, until::SECOND};
use crate::{
    plan::{Command, Intent},
    value::{member::Id, message::message},
};

impl<W: World> Run<'_, W> {
    /// Fails if any voter's database marks a current member as removed. The error advises replacing the marked
    /// members or, in a single-member cluster, restoring a snapshot.
    pub(super) async fn require_no_member_marked_removed(&mut self) -> Result<(), Halt> {
        let membership = self.wait_for_member_list().await?;
        let ids: Vec<Id> = membership.members.iter().map(|member| member.id).collect();
        let mut marked = BTreeSet::new();
        for voter in self.voter_ordinals(&membership) {
            self.report_waiting_for(format!("{} to send its database", self.names.member(voter)));
            let read = async |run: &mut Self| {
                run.run_with_progress(async |world| world.marked_removed(voter, &ids).await).await
            };
            marked.extend(self.retry_transient_failures(SECOND, read).await?);
        }
        let members = membership.members.iter().filter(|member| marked.contains(&member.id));
        let mut names: Vec<&str> = members.map(|member| member.name.as_str()).collect();
        names.sort_unstable();
        if names.is_empty() {
            return Ok(());
        }
        let next = match membership.members.len() {
            1 => message!("restore a fresh snapshot"),
            _ => {
                let replace = names.iter().map(ToString::to_string).collect();
                message!("run {apply}", apply = Command::apply(Intent { replace, ..Intent::default() }))
            }
        };
        Err(Halt::Stopped {
            reason: message!(
                "etcd 3.6 would reject {names}, which etcd 3.5 has wrongly marked as removed",
                names = names.join(", ")
            ),
            details: vec![
                "no member has been upgraded, and the affected members keep working on etcd 3.5".into(),
                message!(
                    "set `cluster.version` back to its 3.5 release and {next}, then upgrade again",
                    next
                ),
                "see \"Before etcd 3.6\" in docs/migrating.md".into(),
            ],
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::execute::fake::{Fake, id};

    #[test]
    fn check_fails_only_if_a_current_member_is_marked_as_removed() {
        let check = |marks: Vec<Id>| {
            let fake = Fake::of(3);
            fake.state().marks.insert(2, marks);
            fake.run(async |run| run.require_no_member_marked_removed().await)
        };
        assert!(check(vec![id(5)]).is_ok());
        let stopped = format!("{:?}", check(vec![id(5), id(1)]));
        assert!(stopped.contains("would reject orders-1, which"), "{stopped}");
        assert!(stopped.contains("`etcdctl-stack apply FILE --replace orders-1`"), "{stopped}");
    }
}
