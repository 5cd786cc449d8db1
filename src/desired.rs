//! Builds the Kubernetes objects that a stack file describes.
//!
//! [`desired`] cannot fail and does not look at live objects. Each object is the complete body of a server-side
//! apply, so its fields are the ones that the tool owns. We send defaults explicitly, so that removing a key from
//! the stack file does not give up ownership of a field by accident.

use serde_json::Value;

use crate::{
    stack::{Budget, ClientTls, OnScaleDown, PeerTls, Spread, Stack, parse_stored},
    value::{
        certificate::Request,
        object::{Kind, Object, ObjectKey, items},
        revocation::RECORD_KEY,
    },
};

pub(crate) mod bindings;
mod bootstrap;
mod certificates;
mod disruption;
mod editions;
pub mod guard;
mod helm;
mod jobs;
mod keys;
mod labels;
pub(crate) mod limit_range;
pub(crate) mod mesh;
mod monitoring;
mod names;
mod namespace;
mod network;
mod protection;
pub mod revocation;
mod service;
mod stateful_set;
mod streamer;

#[cfg(test)]
mod tests;

pub(crate) use bootstrap::{WAL_DIR, set_data_dir, wal_path_for, wal_path_in_config_map};
pub use bootstrap::{Window, bootstrap_data_dir, token, window};
pub use disruption::must_stay_up;
pub use editions::NewDefault;
pub(crate) use editions::{remove_go_memory_limit, with_defaults_of};
pub use helm::{KEPT_FROM_HELM, stay_kept_from_helm};
pub use jobs::SHARED;
pub use jobs::backup::SNAPSHOT;
pub(crate) use jobs::backup::{
    Saving, backup_test_pod, choice_recording_pod, relay_pod, relay_pod_keys, snapshot_pod_key,
    snapshot_save_pod, snapshot_upload_pod,
};
pub use jobs::disk::with_disk;
pub(crate) use jobs::disk::{DISK, clear_disk_request, disk_request_and_limit};
pub use jobs::drill::{COPY_PORT, drill_pod};
pub(crate) use jobs::read::{listed_data_dirs, volume_lister_pod, volume_reader_key, volume_reader_pod};
pub use jobs::receive::{RECEIVER, SNAPSHOT_LABEL, for_snapshot};
pub(crate) use jobs::receive::{received_snapshot_path, signal_file_path};
pub(crate) use jobs::record::{RECORD_MOUNT, RECORD_VOLUME};
pub(crate) use jobs::restore::{move_in_restore_pod, restore_pod_past_seen_revisions, restore_pod_uid};
pub use jobs::restore::{restore_pod, restored_data_dir, restorer};
pub(crate) use jobs::schedule::{is_job_of, pod_from_cron_job, pod_labels as job_pod_labels};
pub use jobs::stage::holder_pod_key;
pub(crate) use jobs::stage::{Staging, holder_pvc, with_snapshot_from_holder, with_staging};
pub use jobs::tool::{BUCKET_SECRET, PROGRAM, SCHEDULED};
pub(crate) use jobs::tool::{PROGRESS_PORT, fetching};
pub(crate) use jobs::{install, probe};
pub(crate) use jobs::{schedule::require_node, tool::backup_pvc_key};
pub use keys::keys;
pub(crate) use monitoring::{expiry, without_guard_alerts};
pub use names::{Names, ORDINALS};
pub use protection::{PROTECTION, is_protection, missing_protection, protected};
pub(crate) use stateful_set::EDITION_ANNOTATION;
pub(crate) use stateful_set::data_volume_size_limit;
pub(crate) use stateful_set::pod as pod_from;
pub use stateful_set::{accepted_clients, is_without_clients, with_replicas, without_clients};
pub(crate) use streamer::pod_labels as streamer_pod_labels;

pub use crate::value::object::{MANAGED_BY, STACK_LABEL};

/// Our field manager for server-side apply. It must be the same on every platform and in every release, because an
/// apply under another name would conflict with our own fields.
/// <https://kubernetes.io/docs/reference/using-api/server-side-apply/#managers>
pub const FIELD_MANAGER: &str = crate::value::field::OURS;

/// The annotation that records which etcd cluster an object's data belongs to.
pub const CLUSTER_ID: &str = "etcdctl-stack/cluster-id";

/// The PVC annotation that names the member's data directory after a restore.
pub const DATA_DIR: &str = "etcdctl-stack/data-folder";

/// The PVC annotation that records `cluster.data_folder`, so that the setting survives a `destroy`.
pub(crate) const DATA_DIR_PREFIX: &str = "etcdctl-stack/own-folder";

/// The PVC annotation that records which data directory the members have served clients from.
pub(crate) const VOLUME_RECORD: &str = "etcdctl-stack/folders";

/// An annotation on the peer Service. It names a snapshot whose keys still have to be written into the new cluster.
pub(crate) const MISSING_KEYS: &str = "etcdctl-stack/missing-keys";

/// The Kubernetes objects and certificates that a stack needs.
#[derive(Clone, Debug, PartialEq)]
pub struct Desired {
    /// The stack that the objects are built from.
    pub stack: Stack,
    /// The names of all objects and members.
    pub names: Names,
    /// The namespace.
    pub namespace: Object,
    /// The Secrets to fill with certificates, CAs first.
    pub secrets: Vec<SecretRequest>,
    /// The ConfigMap with the revoked client certificates. It depends on the live state, so only `adjust_to_live` adds
    /// it.
    pub revocation_list: Option<Object>,
    /// The headless Service by which members find each other.
    pub peer_service: Object,
    /// The Service for clients.
    pub client_service: Object,
    /// The PodDisruptionBudget; `None` if the stack has none.
    pub budget: Option<Object>,
    /// The NetworkPolicy; `None` if the stack has none.
    pub network_policy: Option<Object>,
    /// The CronJobs for defragmentation and backups.
    pub schedules: Vec<Object>,
    /// The Deployment that copies every change to the bucket, if the stack has one.
    pub streamer: Option<Object>,
    /// The PodMonitors and the PrometheusRule, if enabled.
    pub monitoring: Vec<Object>,
    /// The objects of the guard, if the stack has one.
    pub guard: Vec<Object>,
    /// The sealed bootstrap ConfigMap. It only has a cluster token if the stack file sets one.
    pub bootstrap: Object,
    /// The StatefulSet at its desired size.
    pub stateful_set: Object,
    /// The pod of ordinal 0 as the StatefulSet would create it. We dry-run this pod separately, because a dry run
    /// of a StatefulSet does not check its pods.
    pub pod: Object,
    /// The PVC of ordinal 0, for a dry run. `None` if members keep their data in their pods.
    pub pvc: Option<Object>,
    /// New defaults that are deferred, because applying them would restart the members.
    pub waiting: Vec<NewDefault>,
    /// In a multi-version upgrade, the versions that come after `stack.version`. The last is the version in the
    /// stack file.
    pub later_versions: Vec<crate::value::version::Version>,
    /// Whether peer TLS is off in `stack` only until an adoption has restarted the members with self-signed
    /// certificates. The stack file asks for mutual TLS.
    pub postpones_peer_tls: bool,
}

/// The data keys of a certificate's Secret. During a CA rotation, `next.crt` and `next.key` hold the CA that will
/// replace the one in `tls.crt`.
pub const CERTIFICATE_KEYS: [&str; 5] = ["ca.crt", "tls.crt", "tls.key", "next.crt", "next.key"];

/// Whether this tool writes this data key of a certificate's Secret.
pub fn is_our_secret_key(key: &str) -> bool {
    CERTIFICATE_KEYS.contains(&key) || key == RECORD_KEY
}

/// A Secret to fill with a certificate (`tls.crt`), its private key (`tls.key`) and its CA (`ca.crt`).
#[derive(Clone, Debug, PartialEq)]
pub struct SecretRequest {
    /// The Secret without `data`.
    pub object: Object,
    /// The certificate to issue.
    pub request: Request,
    /// The Secret of the signing CA. `None` if this certificate is itself a CA.
    pub ca: Option<ObjectKey>,
    /// The Secret to import a CA from. `None` if we generate the certificate.
    pub copy_of: Option<ObjectKey>,
}

/// Returns true if `text` is a valid stack file that enables auth.
pub fn enables_auth(text: &str) -> bool {
    parse_applied_stack(text).and_then(|stack| stack.auth).is_some_and(|auth| auth.enabled)
}

/// Parses a stack file stored in the journal. Returns `None` if it is invalid.
pub(crate) fn parse_applied_stack(text: &str) -> Option<Stack> {
    Some(parse_stored("applied", text).ok()?.stack)
}

/// Returns the scheme of the members' client URLs.
fn client_scheme(stack: &Stack) -> &'static str {
    if stack.tls.clients == ClientTls::Off { "http" } else { "https" }
}

/// Derives every object from a stack.
pub fn desired(stack: &Stack) -> Desired {
    let names = Names::of(stack);
    let stateful_set = stateful_set::stateful_set(stack, &names);
    let mut desired = Desired {
        guard: Vec::new(),
        namespace: namespace::namespace(stack, &names),
        secrets: certificates::secrets(stack, &names),
        revocation_list: None,
        peer_service: service::build_peer_service(stack, &names),
        client_service: service::client(stack, &names),
        budget: (stack.budget == Budget::Quorum).then(|| disruption::budget(stack, &names)),
        network_policy: stack.network.as_ref().map(|network| network::policy(stack, &names, network)),
        schedules: jobs::cron_jobs(stack, &names),
        streamer: streamer::deployment(stack, &names),
        monitoring: monitoring::objects(stack, &names),
        bootstrap: window(stack, &names, &Window::Sealed),
        pod: stateful_set::pod(&stateful_set, &names, 0),
        pvc: stateful_set::pvc(&stateful_set, &names, 0),
        stateful_set,
        stack: stack.clone(),
        names,
        waiting: Vec::new(),
        later_versions: Vec::new(),
        postpones_peer_tls: false,
    };
    expiry::add_alert(&mut desired);
    desired.guard = guard::objects(&desired);
    desired
}

impl Desired {
    /// Hashes the settings of the stack file.
    pub fn stack_hash(&self) -> String {
        crate::value::canonical::sha256(&serde_json::json!(self.stack))
    }

    /// Whether each member needs its own node.
    pub fn needs_a_node_each(&self) -> bool {
        let placement = &self.stack.placement;
        placement.nodes == Spread::Required && placement.affinity.is_none()
    }

    /// The pod of an ordinal as the StatefulSet would create it.
    pub fn pod_of(&self, ordinal: usize) -> Object {
        stateful_set::pod(&self.stateful_set, &self.names, ordinal)
    }

    /// The PVC of an ordinal as the StatefulSet would create it. `None` if members have no PVCs.
    pub fn pvc_of(&self, ordinal: usize) -> Option<Object> {
        stateful_set::pvc(&self.stateful_set, &self.names, ordinal)
    }

    /// Whether members use TLS for clients.
    pub fn uses_tls(&self) -> bool {
        self.stack.tls.clients != ClientTls::Off
    }

    /// Whether members check the certificates of clients.
    pub fn checks_certificates(&self) -> bool {
        self.stack.tls.clients == ClientTls::Mutual
    }

    /// Returns true if the desired pod template makes members check a peer's address against its certificate.
    pub(crate) fn checks_peer_addresses(&self) -> bool {
        self.stack.tls.peers == PeerTls::Mutual
            && !self.etcd_arguments().any(stateful_set::is_skip_address_check_argument)
    }

    /// Returns true if the peer CA is external and members accept any certificate that this CA has signed.
    pub(crate) fn accepts_any_peer_from_external_ca(&self) -> bool {
        let Stack { tls, etcd, .. } = &self.stack;
        let is_limited = etcd.has_extra_option_with_prefix(stateful_set::ALLOWED_PEERS)
            || self.etcd_arguments().any(stateful_set::is_allowed_peers_argument);
        tls.existing.peer.is_some() && tls.peers == PeerTls::Mutual && !is_limited
    }

    fn etcd_arguments(&self) -> impl Iterator<Item = &Value> {
        self.stateful_set.etcd().into_iter().flat_map(|etcd| items(&etcd["args"]))
    }

    /// Whether the PVCs of removed members are deleted.
    pub fn deletes_pvcs(&self) -> bool {
        self.stack.storage.on_scale_down == OnScaleDown::Delete
    }

    /// Whether all PVCs are deleted when the stack is destroyed.
    pub fn destroys_pvcs(&self) -> bool {
        self.stack.storage.on_destroy == OnScaleDown::Delete
    }

    /// Returns all objects in the order in which they are first applied. The Secrets have no data.
    pub fn objects(&self) -> Vec<&Object> {
        let secrets = self.secrets.iter().map(|secret| &secret.object);
        let services = [&self.peer_service].into_iter().chain(&self.budget).chain(&self.network_policy);
        let rest = [&self.bootstrap, &self.stateful_set, &self.client_service];
        [&self.namespace]
            .into_iter()
            .chain(secrets)
            .chain(&self.revocation_list)
            .chain(services)
            .chain(rest)
            .chain(&self.schedules)
            .chain(&self.streamer)
            .chain(&self.monitoring)
            .chain(&self.guard)
            .collect()
    }

    /// The objects besides the StatefulSet that depend on the number of members.
    pub(crate) fn size_dependent_objects(&self) -> impl Iterator<Item = ObjectKey> {
        let alerts = self.monitoring.iter().filter(|object| object.key.kind == Kind::PrometheusRule);
        self.budget.iter().chain(&self.schedules).chain(alerts).map(|object| object.key.clone())
    }

    /// Whether the stack file asks for this object.
    pub fn has(&self, key: &ObjectKey) -> bool {
        self.objects().iter().any(|object| object.key == *key)
    }

    /// Returns the entry of `secrets` with this key.
    pub fn secret(&self, key: &ObjectKey) -> Option<&SecretRequest> {
        self.secrets.iter().find(|secret| secret.object.key == *key)
    }

    /// The mutable version of [`Self::objects`].
    pub fn objects_mut(&mut self) -> Vec<&mut Object> {
        let secrets = self.secrets.iter_mut().map(|secret| &mut secret.object);
        let services =
            [&mut self.peer_service].into_iter().chain(&mut self.budget).chain(&mut self.network_policy);
        let rest = [&mut self.bootstrap, &mut self.stateful_set, &mut self.client_service];
        [&mut self.namespace]
            .into_iter()
            .chain(secrets)
            .chain(&mut self.revocation_list)
            .chain(services)
            .chain(rest)
            .chain(&mut self.schedules)
            .chain(&mut self.streamer)
            .chain(&mut self.monitoring)
            .chain(&mut self.guard)
            .collect()
    }
}
