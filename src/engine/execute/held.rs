//! Wraps a `World` so that a run can only write while it holds the stack's lock.

use std::{
    cell::Cell,
    collections::{BTreeMap, BTreeSet},
    ops::Deref,
};

use super::{Failure, OnVolume, World};
use crate::{
    backup::snapshot::Confirmed,
    clients::etcd::{Change, KeyWrite},
    plan::SnapshotFile,
    value::{
        access::{self, SecretVersion},
        binding::{Binding, Binds},
        certificate::{Request, Writes},
        member::{DataHash, Id},
        object::{Object, ObjectKey},
        quantity::Quantity,
        revocation::ClientCertificate,
        source::{Fence, Position, Question},
    },
    world::observed::{Conflict, Journal, journal::Snapshot, stack_record::StackRecord},
};

/// A `World` wrapper that checks the lock before each write. Reads are forwarded through `Deref`.
pub(super) struct Held<'a, W> {
    world: &'a W,
    /// Whether the run has begun to delete its own lock and journal.
    is_deleted: Cell<bool>,
}

impl<W> Deref for Held<'_, W> {
    type Target = W;

    fn deref(&self) -> &W {
        self.world
    }
}

/// Shadows each listed method of [`World`] with a method that checks the lock first. `tests/layers.rs` verifies that
/// every write is listed.
macro_rules! under_the_lock {
    ($(fn $name:ident($($argument:ident: $type:ty),*) -> $answer:ty;)*) => {$(
        pub(super) async fn $name(&self, $($argument: $type),*) -> Result<$answer, Failure> {
            self.hold_lock().await?;
            Box::pin(self.world.$name($($argument),*)).await
        }
    )*};
}

impl<'a, W: World> Held<'a, W> {
    pub(super) fn new(world: &'a W) -> Self {
        Held { world, is_deleted: Cell::new(false) }
    }

    /// Renews the lock if needed, and fails if it has been lost or may have expired. Long read-only operations also call
    /// this, to keep the lock from expiring.
    pub(super) async fn hold_lock(&self) -> Result<(), Failure> {
        self.try_to_hold_lock().await.map_err(Failure::into_lock_loss)
    }

    /// Like `hold_lock`, but fails with `Failure::Unknown` while a renewal may still succeed. Does nothing once the run
    /// has begun to delete its own lock.
    pub(super) async fn try_to_hold_lock(&self) -> Result<(), Failure> {
        if self.has_lock_and_journal() { Box::pin(self.world.hold_lock()).await } else { Ok(()) }
    }

    /// Marks the lock and the journal as deleted, so that the run does not write them again.
    pub(super) fn mark_lock_and_journal_deleted(&self) {
        self.is_deleted.set(true);
    }

    /// Returns true until the run begins to delete its lock and journal.
    pub(super) fn has_lock_and_journal(&self) -> bool {
        !self.is_deleted.get()
    }

    under_the_lock! {
        fn create(object: &Object) -> ();
        fn apply(object: &Object, uid: Option<&str>, version: Option<&str>, take: &[Conflict]) -> ();
        fn restore_template(applied: &Object, uid: &str, revision: &str) -> ();
        fn adopt(object: &Object, uid: &str, version: Option<&str>) -> ();
        fn remove_at(key: &ObjectKey, uid: &str, version: &str, pointer: &str) -> ();
        fn delete(key: &ObjectKey, uid: &str) -> ();
        fn hurry_members() -> ();
        fn hide_helm_release(namespace: &str, release: &str) -> ();
        fn take_out(namespace: &str, release: &str, objects: &BTreeSet<String>) -> ();
        fn run_in(ordinal: usize, container: &str, script: &str) -> ();
        fn delete_as_read(object: &Object) -> ();
        fn release(object: &Object) -> ();
        fn orphan(key: &ObjectKey, uid: &str, version: &str) -> ();
        fn grow(key: &ObjectKey, uid: &str, version: &str, size: Quantity) -> ();
        fn annotate(key: &ObjectKey, uid: &str, annotations: &BTreeMap<String, String>) -> ();
        fn patch_metadata(key: &ObjectKey, uid: &str, patch: &serde_json::Value) -> ();
        fn issue(
            object: &Object, request: &Request, ca: Option<&ObjectKey>, uid: Option<&str>,
            writes: Writes, take: &[Conflict]
        ) -> ();
        fn record_certificates(certificates: &[ClientCertificate]) -> ();
        fn bind(binding: &Binding, binds: Binds) -> ();
        fn change(via: usize, change: &Change) -> ();
        fn change_auth(via: usize, change: &access::Change, password: Option<&SecretVersion>) -> ();
        fn write_keys(via: usize, writes: &[KeyWrite]) -> Vec<bool>;
        fn send_snapshot(pod: &ObjectKey, file: &SnapshotFile) -> ();
        fn mark_stopped(pod: &ObjectKey) -> ();
        fn snapshot(via: usize, confirmed: Confirmed) -> Snapshot;
        fn read_back(file: &SnapshotFile) -> ();
        fn record_choice(via: usize, source: Option<String>) -> ();
        fn mark_destroyed() -> ();
        fn store_record(record: &StackRecord) -> ();
        fn restore_ca(object: &Object, uid: Option<&str>, file: &str, key_sha256: &str) -> ();
        fn read_volume(pod: &Object, cluster: Id, above: i64) -> OnVolume;
        fn list_data_dirs() -> Vec<String>;
        fn try_source(cluster_id: Id, pod: &Object) -> Object;
        fn save_source(cluster_id: Id, pod: Option<&ObjectKey>) -> ((SnapshotFile, DataHash), bool);
        fn fence_source(fence: Fence, is_raised: bool) -> ();
        fn ask_person(question: Question, fence: Fence) -> Vec<Position>;
        fn write_journal(journal: &Journal) -> ();
    }
}
