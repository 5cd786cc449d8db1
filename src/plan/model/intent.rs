//! Compares the one-time operations that the user typed with those that a run has recorded.

pub use crate::value::intent::{Intent, Restore, Scope};
use crate::{
    value::key_restore::Origin,
    world::observed::{
        Journal, Live, ResolvedIntent,
        journal::{RestoreSource, RunRecord},
    },
};

impl Intent {
    /// Makes later plans compare keys at the same revision as `planned`, even if clients keep writing. Also turns
    /// off `show_keys`.
    pub(crate) fn pin_key_revision(&mut self, planned: &ResolvedIntent) {
        let keys =
            self.restore.as_ref().and(planned.key_restore.as_ref()).filter(|keys| keys.cluster_id.is_some());
        self.planned_at = self.planned_at.or(keys.map(|keys| keys.planned_at));
        self.show_keys = false;
    }

    /// Returns the interrupted run to resume. Returns `None` if there is none, or with `--abandon`.
    pub fn unfinished_run<'a>(&self, live: &'a Live) -> Option<&'a RunRecord> {
        if self.abandon {
            return None;
        }
        live.journal.found().and_then(Journal::unfinished)
    }
}

impl Restore {
    /// Returns the source for restoring individual keys, or `None` if this data only supports a full restore.
    pub(crate) fn key_restore_origin(&self) -> Option<Origin> {
        match self.clone() {
            Restore::Snapshot { path, sha256, .. } => Some(Origin::Snapshot { sha256, path }),
            Restore::Revision(revision) => Some(Origin::Revision(revision)),
            Restore::Previous | Restore::Survivors | Restore::Moved => None,
        }
    }

    /// Returns true if `source` refers to the same data. Snapshots are compared by hash, not by path.
    pub fn is(&self, source: &RestoreSource) -> bool {
        match (self, source) {
            (Restore::Snapshot { sha256, .. }, RestoreSource::Snapshot { sha256: other, .. }) => {
                sha256 == other
            }
            (Restore::Previous, RestoreSource::DataDir(_) | RestoreSource::Rebuild)
            | (Restore::Survivors, RestoreSource::Survivors)
            | (Restore::Moved, RestoreSource::Cluster(_)) => true,
            _ => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        value::{
            member::{Contents, Id},
            object::{Kind, Named, ObjectKey},
        },
        world::observed::journal::{Ending, Restored},
    };

    #[test]
    fn run_resumes_unless_operations_are_added_or_abandoned() {
        let source = RestoreSource::Snapshot {
            sha256: "a".to_owned(),
            path: "/here".to_owned(),
            contents: Contents::default(),
        };
        let restore = Some(Restored { source, instead_of: None, old_version: None });
        let run = ResolvedIntent { restore, remove: [Id(1)].into(), ..ResolvedIntent::default() };
        let snapshot = |sha256: &str| {
            Some(Restore::Snapshot {
                path: "/there".into(),
                sha256: sha256.into(),
                bytes: 0,
                contents: Contents::default(),
            })
        };
        let none = Intent::default;
        let all = || Intent { restore: snapshot("a"), remove: [Id(1)].into(), ..none() };
        for intent in [none(), all(), Intent { restore: None, ..all() }, Intent { abandon: true, ..all() }] {
            assert!(intent.repeats(&run), "{intent:?}");
        }
        for intent in [
            Intent { abandon: true, ..none() },
            Intent { abandon: true, restore: None, ..all() },
            Intent { restore: snapshot("b"), ..all() },
            Intent { restore: Some(Restore::Previous), ..all() },
            Intent { remove: [Id(2)].into(), ..all() },
            Intent { restart: true, ..all() },
        ] {
            assert!(!intent.repeats(&run), "{intent:?}");
        }
    }

    #[test]
    fn destroy_with_abandon_resumes_only_if_deletions_are_repeated() {
        let pvc = ObjectKey::new(Kind::PersistentVolumeClaim, "ns", "data-orders-0");
        let mut run = ResolvedIntent { end: Some(Ending::Destroy), ..ResolvedIntent::default() };
        let destroy = Intent { end: run.end, abandon: true, ..Intent::default() };
        assert!(destroy.repeats(&run) && !Intent { end: None, ..destroy.clone() }.repeats(&run));
        run.delete.record(&pvc, "uid");
        assert!(!destroy.repeats(&run));
        assert!(Intent { delete: [Named::from(&pvc)].into(), ..destroy }.repeats(&run));
    }
}
