//! Simulates the source of a move: an etcd cluster outside Kubernetes whose clients keep writing.

use etcdctl_stack::{
    engine::execute::Failure,
    value::{
        member::{Alarm, Id, Role, Status},
        source::{Position, SourceState},
    },
};

use crate::simulator::State;

#[derive(Clone, Debug, Default)]
pub struct Source {
    /// What it has acknowledged.
    pub keys: Vec<u64>,
    pub alarms: Vec<Alarm>,
    pub is_stopped: bool,
    /// Before this call, an administrator disarms its alarms.
    pub disarmed_at: Option<usize>,
}

impl Source {
    pub fn takes_writes(&self) -> bool {
        !self.is_stopped && self.alarms.is_empty()
    }

    pub fn position(&self) -> Result<Position, Failure> {
        let position = Position {
            revision: self.keys.len() as i64,
            auth: String::new(),
            is_fenced: !self.alarms.is_empty(),
        };
        if self.is_stopped { Err(Failure::NotNow("connection refused".into())) } else { Ok(position) }
    }

    pub fn source_state(&self) -> Result<SourceState, String> {
        let status = Status {
            cluster_id: Id(7),
            member_id: Id(8),
            leader: Id(8),
            role: Role::Voter,
            version: "3.5.21".into(),
            storage_version: String::new(),
            downgrade: None,
            db_size: 9,
            db_size_in_use: 9,
            db_size_quota: 0,
            raft_index: 1,
            raft_applied_index: 1,
            raft_term: 1,
            revision: self.position().map_err(|why| why.to_string())?.revision,
            errors: Vec::new(),
        };
        let (endpoints, members) =
            (vec![("http://old:2379".into(), Ok(status))], vec![(Id(8), "old".into())]);
        Ok(SourceState { endpoints, members, alarms: self.alarms.clone(), ..SourceState::default() })
    }
}

impl State {
    pub fn running_source(&mut self) -> Result<&mut Source, Failure> {
        let source = self.source.as_mut().expect("a world with a source");
        source.position().map(|_| source)
    }

    /// What happens there before each call.
    pub fn write_to_source(&mut self) {
        let Some(source) = self.source.as_mut().filter(|source| !source.is_stopped) else { return };
        if source.disarmed_at == Some(self.calls) {
            source.alarms.clear();
        }
        if source.alarms.is_empty() {
            source.keys.push(1_000_000 + source.keys.len() as u64);
            self.judge_source();
        }
        if !self.pods.is_empty() {
            self.against("a member has a pod while the source runs".to_owned());
        }
    }
}
