//! Tracks dormant clusters, whose data is in inactive data directories on the members' volumes.
//!
//! A restore writes to a new data directory and leaves the old data in place. The bootstrap ConfigMap names the
//! directory that the members use, and so determines which recorded cluster is current. Switching clusters
//! therefore takes a single write.

use std::mem;

use super::{
    Pvc, Served,
    journal::{AccountRecord, AuthRecord, BootstrapRecord, DormantCluster, Journal},
};
use crate::value::{access::SecretVersion, data_directory, member::Id, object::Object, source::Phase};

impl Journal {
    /// Makes the dormant cluster in `data_dir` current, and the current cluster dormant. Does nothing if no dormant
    /// cluster is recorded for that data directory.
    pub fn use_data_dir(&mut self, data_dir: &str) {
        let Some(next) = self.dormant_clusters.remove(data_dir) else { return };
        let auth = if next.is_new { self.auth_after_restore() } else { next.auth };
        let old_version = self.version_of_active_data().map(str::to_owned);
        // `from_version` only applies to the data in the old directory.
        self.from_version = None;
        let outgoing = DormantCluster {
            is_new: false,
            bootstrap: mem::replace(&mut self.bootstrap, next.bootstrap),
            cluster_id: mem::replace(&mut self.cluster_id, next.cluster_id),
            members: mem::replace(&mut self.members, next.members),
            left: mem::replace(&mut self.left, next.left),
            version: old_version,
            auth: mem::replace(&mut self.auth, auth),
        };
        let Some(before) = self.data_dir.replace(data_dir.to_owned()) else { return };
        // `--restore previous` should not return to a restored cluster that never started.
        if outgoing.cluster_id.is_some() || !next.is_new {
            self.before = Some(before.clone());
        }
        self.dormant_clusters.insert(before, outgoing);
    }

    /// During the bootstrap of an empty cluster, records that the members use `data_dir`. That is a named directory, or
    /// the shared directory if the first member has found data there. Neither change leaves a dormant cluster behind.
    pub(crate) fn follow_bootstrap(&mut self, data_dir: &str) {
        if self.bootstrap.is_none() || self.cluster_id.is_some() || self.is_restored() {
            return;
        }
        match self.data_dir.as_deref() {
            None if data_directory::is_named(data_dir) => self.data_dir = Some(data_dir.to_owned()),
            Some(named) if data_directory::is_named(named) && data_dir == data_directory::SHARED => {
                self.data_dir = None
            }
            _ => {}
        }
    }

    /// Points `--restore previous` at the data directory that last served clients, if that directory is now
    /// dormant.
    pub(crate) fn set_previous_to_last_served_directory(&mut self, served: &Served) {
        let active = self.data_dir.as_deref().unwrap_or_default();
        if let Some(data_dir) = served
            .directories_other_than(active)
            .find(|data_dir| self.dormant_clusters.contains_key(*data_dir))
        {
            self.before = Some(data_dir.to_owned());
        }
    }

    /// Once the members serve a rebuilt cluster, points `--restore previous` at the data that the undo left. The
    /// directory that was copied has nothing that the rebuilt cluster lacks.
    pub(crate) fn set_previous_to_undone_directory(&mut self) {
        let Some(resolved_intent) = self.unfinished().map(|run| &run.resolved_intent) else { return };
        let has_switched =
            resolved_intent.restore.as_ref().is_some_and(|restore| restore.instead_of != self.data_dir);
        if resolved_intent.is_rebuild() && has_switched {
            self.before = resolved_intent.undone.clone();
        }
    }

    /// Returns what is still known about the managed users and roles after a snapshot replaces the data.
    pub(crate) fn auth_after_restore(&self) -> AuthRecord {
        with_unknown_passwords(self.auth.clone())
    }

    /// Drops everything recorded about clusters, as if the stack had never been bootstrapped.
    pub(crate) fn without_cluster_records(self) -> Journal {
        let settings =
            Journal { version: self.version.clone(), place: self.place.clone(), ..Journal::default() };
        Journal {
            auth: AuthRecord::default(),
            accounts: AccountRecord::default(),
            ..self.with_cluster_records_of(settings)
        }
    }

    /// Replaces what is recorded about clusters and their data directories with the records of `other`. Keeps
    /// everything else, which is about the stack.
    pub(crate) fn with_cluster_records_of(self, other: Journal) -> Journal {
        Journal {
            bootstrap: other.bootstrap,
            cluster_id: other.cluster_id,
            version: other.version,
            from_version: other.from_version,
            place: other.place,
            members: other.members,
            data_dir: other.data_dir,
            before: other.before,
            left: other.left,
            dormant_clusters: other.dormant_clusters,
            moving: other.moving,
            ..self
        }
    }

    /// Whether the StatefulSet shows that members may have served clients from the active data directory.
    ///
    /// Normally that requires at least one replica. But a move does not create the StatefulSet until it starts the
    /// restored cluster. During a move, even a StatefulSet that has since been scaled to zero is therefore evidence.
    pub(crate) fn may_have_started_members(&self, stateful_set: &Object) -> bool {
        stateful_set.replicas() != Some(0) || self.moving.is_some() && self.is_restored()
    }

    /// Whether a move has stopped its source and then lost the volume that holds the copied data.
    pub(crate) fn has_lost_moved_data(&self, pvcs: &[Pvc]) -> bool {
        let is_stopped = self.moving.as_ref().is_some_and(|moving| moving.phase == Phase::Stopped);
        is_stopped
            && self.bootstraps().any(|bootstrap| {
                bootstrap.pvc_uid.as_ref().is_some_and(|uid| !Pvc::is_listed_with_volume(pvcs, uid))
            })
    }

    /// Forgets the data that a move has copied, so that no member ever starts on it. The fence (the CORRUPT alarm
    /// that blocks writes to the source) stays recorded, so that it can be lifted or reused.
    pub(crate) fn forget_moved_data(&mut self) {
        let Some(moving) = self.moving.as_mut().filter(|moving| moving.phase > Phase::Open) else { return };
        moving.phase = Phase::Fenced;
        moving.copied = None;
        self.bootstrap = None;
        self.data_dir = None;
        self.dormant_clusters.clear();
    }

    /// Whether the volumes hold data that members are allowed to start on. If so, the data's location must not change.
    pub(crate) fn has_data(&self) -> bool {
        let has_copy = self.moving.as_ref().is_some_and(|moving| moving.copied.is_some());
        self.cluster_id.is_some() || self.is_restored() || self.previous().is_some() || has_copy
    }

    /// Returns the etcd version of the data in `data_dir`, if an unfinished restore is replacing that data.
    pub fn version_being_replaced(&self, data_dir: &str) -> Option<&str> {
        let restored = self.unfinished_restore()?;
        if restored.instead_of.as_deref() == Some(data_dir) { restored.old_version.as_deref() } else { None }
    }

    /// Returns the etcd version of the data in the active directory, even while a restore is replacing that data.
    pub(super) fn version_of_active_data(&self) -> Option<&str> {
        let replaced = self.data_dir.as_deref().and_then(|data_dir| self.version_being_replaced(data_dir));
        replaced.or(self.version.as_deref())
    }

    /// Returns the bootstrap records of the dormant clusters and of the current cluster.
    pub(super) fn bootstraps(&self) -> impl Iterator<Item = &BootstrapRecord> {
        self.dormant_clusters.values().flat_map(|cluster| &cluster.bootstrap).chain(&self.bootstrap)
    }

    /// Counts the clusters that the members have used, including the current one.
    pub fn clusters(&self) -> usize {
        1 + self.dormant_clusters.values().filter(|cluster| !cluster.is_new).count()
    }

    /// Whether the current cluster was restored from a snapshot.
    pub fn is_restored(&self) -> bool {
        self.bootstrap.as_ref().is_some_and(|bootstrap| bootstrap.snapshot.is_some())
    }

    /// Returns the data directory and the cluster that `--restore previous` returns to.
    pub fn previous(&self) -> Option<(&str, &DormantCluster)> {
        let data_dir = self.before.as_deref()?;
        let previous = self.dormant_clusters.get(data_dir)?;
        Some((data_dir, previous))
    }

    /// Whether this is the ID of the current cluster or of a dormant one.
    pub(crate) fn knows_cluster(&self, id: Id) -> bool {
        self.cluster_id == Some(id) || self.is_dormant(id)
    }

    /// The data directory of the cluster with this ID, if the journal names it.
    pub(crate) fn data_directory_of(&self, id: Id) -> Option<&str> {
        if self.cluster_id == Some(id) {
            return self.data_dir.as_deref();
        }
        let (data_dir, _) =
            self.dormant_clusters.iter().find(|(_, cluster)| cluster.cluster_id == Some(id))?;
        Some(data_dir)
    }

    /// Whether this is the ID of a dormant cluster.
    pub fn is_dormant(&self, id: Id) -> bool {
        self.cluster_id != Some(id) && self.data_directory_of(id).is_some()
    }
}

/// Marks a user's password as unknown if the user has ever had a password. In a snapshot, such a user could have any
/// password, or none.
fn with_unknown_passwords(mut auth: AuthRecord) -> AuthRecord {
    let users = auth.users.iter_mut();
    let in_doubt = users.filter(|(name, secret)| secret.is_some() || auth.had_password.contains(*name));
    in_doubt.for_each(|(_, secret)| *secret = Some(SecretVersion::UNKNOWN));
    auth
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::world::observed::journal::RecordedMember;

    #[test]
    fn switching_data_directory_swaps_current_and_dormant_cluster() {
        let member =
            |pvc: &str| RecordedMember { peer_url: String::new(), id: Id(1), pvc_uid: pvc.to_owned() };
        let first = Journal {
            data_dir: Some("data".into()),
            cluster_id: Some(Id(1)),
            members: [("orders-0".to_owned(), member("a"))].into(),
            dormant_clusters: [(
                "new".to_owned(),
                DormantCluster { is_new: true, ..DormantCluster::default() },
            )]
            .into(),
            ..Journal::default()
        };
        let mut journal = first.clone();
        journal.use_data_dir("data");
        assert_eq!(journal, first);
        journal.use_data_dir("new");
        assert_eq!((journal.cluster_id, journal.members.len()), (None, 0));
        assert!(journal.is_dormant(Id(1)));
        assert_eq!(
            journal.previous().map(|(data_dir, cluster)| (data_dir, cluster.cluster_id)),
            Some(("data", Some(Id(1))))
        );

        // After switching back, the second cluster becomes the previous one, so its writes stay reachable.
        journal.cluster_id = Some(Id(2));
        journal.use_data_dir("data");
        assert_eq!((journal.cluster_id, &journal.members), (Some(Id(1)), &first.members));
        assert_eq!(
            journal.previous().map(|(data_dir, cluster)| (data_dir, cluster.cluster_id)),
            Some(("new", Some(Id(2))))
        );
        assert!(!journal.is_dormant(Id(1)));
    }

    #[test]
    fn last_used_data_directory_becomes_the_previous_one_even_without_a_cluster_id() {
        for (last_served, expected) in [("data", "data"), ("first", "first")] {
            let mut journal = Journal {
                data_dir: Some("first".into()),
                before: Some("data".into()),
                dormant_clusters: [(
                    "second".to_owned(),
                    DormantCluster { is_new: true, ..DormantCluster::default() },
                )]
                .into(),
                ..Journal::default()
            };
            journal.use_data_dir("second");
            journal.set_previous_to_last_served_directory(&Served::seen_serving_from(last_served));
            assert_eq!(journal.before.as_deref(), Some(expected));
        }
    }
}
