//! Checks that after an interrupted restore, `status` prints a command that returns to the data that
//! clients were last served.

use etcdctl_stack::plan::{Intent, Restore};

use super::person::Person;

use crate::texts::Texts as _;

impl Person {
    /// Tries each command that `status` prints on a copy of the world. Fails if none brings the data back, although
    /// a quorum of volumes has it.
    pub fn require_route_back(&mut self) -> Result<(), String> {
        if !self.is_owed_a_route_back() {
            return Ok(());
        }
        let original = self.world.read().clients.last_served.clone();
        let status = self.reads_status()?;
        let mut commands = self.commands_in(&status.attention.texts().join("\n"));
        if let Some(remedy) = &status.remedy {
            commands.extend(self.commands_of(remedy));
        }
        // A snapshot lacks the writes between its revision and the stop.
        commands.retain(|intent| !matches!(intent.restore, Some(Restore::Snapshot { .. })));
        commands.push(Intent::default());
        let mut attempts = Vec::new();
        for intent in commands {
            let mut person = self.clone();
            person.diary = vec![format!("tries {:?}", intent.flags())];
            let question = person.insists(intent);
            // An earlier release can leave PVCs of two clusters, and without the journal, nothing tells them apart.
            if question == Ok(Some("plan::two_clusters".to_owned())) {
                return Ok(());
            }
            let outcome = question.and_then(|_| person.waits(20));
            let state = person.world.read();
            let has_data = state.furthest().is_some_and(|log| log.keys.starts_with(&original));
            if outcome.is_ok() && state.leader.is_some() && has_data {
                return Ok(());
            }
            attempts.extend(person.diary.clone());
        }
        self.diary.push(format!("{:?} {:?}", status.attention, status.remedy));
        self.diary.extend(attempts);
        Err("no printed command leads back to the original data".to_owned())
    }

    fn is_owed_a_route_back(&self) -> bool {
        let state = self.world.read();
        let run = state.journal.as_ref().and_then(|journal| journal.unfinished());
        let is_restoring = run
            .and_then(|run| run.resolved_intent.restore.as_ref())
            .is_some_and(|restore| restore.instead_of.as_ref() == Some(&state.data_dirs.in_use));
        let is_interrupted = is_restoring || state.data_dirs.in_use != state.clients.last_data_dir;
        let volumes = state.data_in(&state.clients.last_data_dir);
        // The volume of a member that has left still has an older member list.
        let Some(newest) = volumes.iter().max_by_key(|data| data.log.index) else { return false };
        let voters = newest.log.voters().count();
        let intact = volumes.iter().filter(|data| newest.log.voters().any(|voter| voter.id == data.id));
        is_interrupted
            && state.leader.is_none()
            && !state.clients.last_served.is_empty()
            && 2 * intact.count() > voters
            && self.has_plain_file()
            && self.released().is_empty()
    }
}
