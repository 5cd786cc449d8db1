//! Stores the stack's record and its encrypted CAs, and restores those CAs.

use std::time::Duration;

use tokio::time::timeout;

use super::{LiveWorld, snapshots::refused};
use crate::{
    backup::{
        record::{self, Cas},
        store::Store,
    },
    engine::execute::Failure,
    value::{message::message, object::Object, route::Route},
    world::observed::stack_record::StackRecord,
};

/// How long storing the record may take, including the start of a relay pod.
const STORE_TIMEOUT: Duration = Duration::from_secs(45);

impl LiveWorld {
    /// Implements [`World::store_record`](crate::engine::execute::World::store_record).
    pub(super) async fn store_record_and_cas(&self, record: &StackRecord) -> Result<(), Failure> {
        let stack = &self.desired.stack;
        if let Some(why) = self.snapshots.failed_note.lock().await.clone() {
            return Err(refused(why));
        }
        let store = match Store::in_bucket(stack) {
            Some(store) => store,
            None => Store::in_dir(stack, self.snapshot_dir()?.to_owned()),
        };
        let is_guard = *self.snapshots.route.lock().await == Route::Uploaded;
        if is_guard && !store.has_credentials() {
            return Err(refused("the guard has no access to the backups"));
        }
        let install = self.journal.lock().await.as_ref().map(|version| version.uid.clone());
        let install = install.ok_or_else(|| refused("there is no journal"))?;
        let mut cas = None;
        for side in record.access.cas.iter().filter(|_| !is_guard).flat_map(|cas| cas.keys.keys()) {
            cas.get_or_insert_with(Cas::default)
                .add(*side, self.read_ca_secret(&self.names.ca(*side)).await?);
        }
        let stored = self.while_renewing_lock(async {
            let stored = record::store_with_cas(&store, &install, record, cas.as_ref());
            let stored = timeout(STORE_TIMEOUT, stored).await;
            let late = |_| refused(message!("`{place}` did not answer in time", place = store.place()));
            stored.map_err(late)?.map_err(|error| refused(error.message()))
        });
        let stored = stored.await;
        self.end_relay_pod().await;
        stored
    }

    /// Implements [`World::restore_ca`](crate::engine::execute::World::restore_ca).
    pub(super) async fn write_stored_ca(
        &self,
        object: &Object,
        uid: Option<&str>,
        file: &str,
        key_sha256: &str,
    ) -> Result<(), Failure> {
        let stack = &self.desired.stack;
        let read = async {
            let keys = record::private_keys(&self.reader, stack).await;
            record::read_cas(file, stack, &keys).await.map_err(refused)
        };
        let ca = self.while_renewing_lock(read).await?.with_key(key_sha256);
        let ca = ca
            .ok_or_else(|| refused(format!("`{file}` does not hold the CA that the stack's record names")))?;
        let claimed = self.writer.claim_secret(object, uid).await?;
        if claimed.holds_a_certificate {
            return Ok(());
        }
        self.write_credentials(object, ca, &claimed, &[]).await
    }
}
