//! Lets `backups` and `destroy` reach the PVC on which the Helm chart's Jobs save their snapshots if the release has no
//! `[backup]`.
//!
//! Commands on the user's machine save the same stack's snapshots in a local directory, so `backups` covers both.

use jiff::Timestamp;

use super::cluster;
use crate::{
    backup::{
        log::catalog::{Catalog, name},
        snapshot::destroyed::DestroyMark,
        store::Store,
    },
    cli::{
        arguments::{Backups, Global},
        files::snapshots::{Reads, finder, with_reader_pod},
        terminal::{output::Output, transfers::with_progress},
    },
    engine::stack_file::StackFile,
    stack::{Address, Backup, BucketPods, Cloud, helm::Release},
    value::{
        message::{Message, message},
        object::{Kind, ObjectKey},
    },
    world::{observed::Lookup, rules::backup_choice::snapshot_base_name},
};

/// The chart's snapshot PVC.
pub struct ChartPvc {
    pub address: Address,
    /// The stack file as if `backup.claim` named the PVC, which makes the PVC a store like any other.
    pub as_backup_pvc: StackFile,
}

impl ChartPvc {
    /// Returns the PVC, unless it does not exist. Warns if that cannot be told.
    pub async fn find(loaded: &StackFile, global: &Global, output: &Output) -> Option<Self> {
        let stack = &loaded.checked.stack;
        if stack.backup.is_some() {
            return None;
        }
        let image = Release::of(&loaded.text)?.settings?.image?;
        let key = ObjectKey::new(
            Kind::PersistentVolumeClaim,
            &stack.namespace,
            &format!("{}-snapshots", stack.name),
        );
        let address = Address { cloud: Cloud::Pvc, bucket: key.name.clone(), path: String::new() };
        let found = cluster::object(&key, loaded, global).await;
        if let Lookup::Failed(reason) = &found {
            warn_not_searched(&address, reason, output);
        }
        found.found()?;
        let mut as_backup_pvc = loaded.clone();
        let stack = &mut as_backup_pvc.checked.stack;
        stack.backup =
            Some(Backup::on_pvc(address.clone(), BucketPods { image, secret: None, service_account: None }));
        // Like the chart's Jobs, follow the volume. It may be on a node that the members have left.
        stack.placement.node_selector.clear();
        stack.placement.affinity = None;
        Some(ChartPvc { address, as_backup_pvc })
    }

    /// Records on the PVC that the stack's data was deleted on purpose, so that a new release needs no token.
    pub async fn mark_destroyed(&self, at: Timestamp, global: &Global, output: &Output) {
        let Some(store) = Store::in_bucket(&self.as_backup_pvc.checked.stack) else { return };
        let mark = DestroyMark::for_all_installs(at);
        let marked = with_progress(store.mark_destroyed(&mark), output);
        if let Err(error) = with_reader_pod(&self.as_backup_pvc, global, Reads::Names, marked).await {
            let what = message!(
                "could not record in `{address}` that you deleted the data: {error}",
                address = self.address,
                error = error.message()
            );
            output.warning(what, "to install the release again, you may need the token that its Job prints");
        }
    }

    /// Lists the PVC through a pod. If that fails, warns and returns `None`.
    pub async fn list(&self, global: &Global, output: &Output) -> Option<Catalog> {
        let store = Store::in_bucket(&self.as_backup_pvc.checked.stack)?;
        let listed = with_reader_pod(
            &self.as_backup_pvc,
            global,
            Reads::Names,
            with_progress(store.catalog(), output),
        );
        listed.await.inspect_err(|error| warn_not_searched(&self.address, error.message(), output)).ok()
    }
}

/// Whether `--delete` names a snapshot that can only be on the PVC: by its address, or by a name that the local
/// directory does not have.
pub async fn is_named_for_deletion(arguments: &Backups, loaded: &StackFile, output: &Output) -> bool {
    let local = match finder(&loaded.checked.stack, None, output).store() {
        Ok(store) => store.catalog().await.map_or_default(|catalog| catalog.snapshots),
        Err(_) => Vec::new(),
    };
    arguments.delete.iter().any(|typed| {
        let is_local =
            typed.contains('/') || local.iter().any(|snapshot| name(snapshot) == snapshot_base_name(typed));
        Cloud::of(typed) == Some(Cloud::Pvc) || !is_local
    })
}

fn warn_not_searched(address: &Address, reason: impl Into<Message>, output: &Output) {
    let note = message!(
        "`{address}` may have more snapshots, but it cannot be read: {reason}",
        address,
        reason = reason.into()
    );
    output.note(note);
}
