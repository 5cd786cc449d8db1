//! Tracks the data that clients were last served, and reports a violation if they lose any of it without
//! the user's consent.
//!
//! The invariants in `rules` cover one cluster at a time. These checks also span restores and moves.

use crate::simulator::State;

#[derive(Clone, Debug, Default)]
pub struct Clients {
    /// Whether these rules apply.
    pub are_watched: bool,
    /// The keys that the stack had when it last acknowledged a write.
    pub last_served: Vec<u64>,
    /// The data directory that those keys are in.
    pub last_data_dir: String,
    /// Whether a new cluster without volumes is meant to get the keys of a snapshot before clients reach it.
    pub expects_snapshot: bool,
    /// Whether a run has `--allow-rollback`, or resumes one that had.
    pub may_go_back: bool,
    /// The data directory whose members such a run has started. They come up even if the run is given up.
    pub allowed_start: Option<String>,
    /// Whether the copy of a move has acknowledged a write.
    pub have_left_the_source: bool,
    pub harm: Option<String>,
}

impl State {
    /// The stack has just acknowledged a write.
    pub fn judge_serving(&mut self) {
        if !self.clients.are_watched {
            return;
        }
        let keys = self.furthest().expect("it serves").keys.clone();
        let is_first_of_a_copy =
            self.data_dirs.copies.contains(&self.data_dirs.in_use) && !self.clients.have_left_the_source;
        let owed = match &self.source {
            Some(source) if is_first_of_a_copy => &source.keys,
            _ => &self.clients.last_served,
        };
        let is_allowed =
            self.clients.may_go_back || self.clients.allowed_start.as_ref() == Some(&self.data_dirs.in_use);
        let missing =
            if keys.starts_with(owed) { 0 } else { owed.iter().filter(|key| !keys.contains(key)).count() };
        if missing > 0 && !is_allowed {
            self.harm(format!("{missing} acknowledged writes are missing, and nobody has allowed that"));
        }
        if self.clients.expects_snapshot && !self.history.has_whole_snapshot() && !self.clients.may_go_back {
            self.harm("the keys of the snapshot are missing, and nobody has allowed that".to_owned());
        }
        self.clients.expects_snapshot = false;
        self.clients.last_data_dir.clone_from(&self.data_dirs.in_use);
        self.clients.have_left_the_source |= is_first_of_a_copy;
        self.clients.last_served = keys;
        if self.source.as_ref().is_some_and(|source| source.takes_writes()) {
            self.judge_source();
        }
    }

    /// A stack without volumes gets a new cluster. That cluster only owes its clients the snapshot being restored.
    pub fn watch_new_cluster(&mut self) {
        if !self.clients.are_watched || !self.names.data_in_pods {
            return;
        }
        let keys = self
            .journal
            .as_ref()
            .and_then(|journal| journal.unfinished()?.resolved_intent.key_restore.as_ref());
        self.clients.expects_snapshot |= keys.is_some_and(|keys| keys.prefix.0.is_empty());
        self.clients.last_served.clear();
        self.acknowledged.clear();
        self.found_by_clients = false;
        self.format = Default::default();
        self.history.start_empty();
    }

    /// Stops expecting the writes that were last served, if no volume has them any more.
    pub fn excuse_lost_writes(&mut self) {
        if self.data_in(&self.clients.last_data_dir).is_empty() {
            self.clients.last_served.clear();
            self.clients.have_left_the_source = false;
        }
    }

    /// The source of a move accepts writes.
    pub fn judge_source(&mut self) {
        if self.clients.have_left_the_source {
            self.harm("the source accepts writes, although its copy has done so".to_owned());
        }
    }

    /// Ends the allowance of the last run, except for members that it has started.
    pub fn end_allowance(&mut self) {
        let is_started = self.replicas() > 0;
        if self.clients.may_go_back && is_started {
            self.clients.allowed_start = Some(self.data_dirs.in_use.clone());
        } else if !is_started && self.pods.is_empty() {
            self.clients.allowed_start = None;
        }
        self.clients.may_go_back = false;
    }

    fn harm(&mut self, what: String) {
        let after = self.last_call();
        self.clients.harm.get_or_insert(format!("{what} (after {after})"));
    }
}
