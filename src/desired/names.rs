//! The names of all objects and members. These must never change: they appear in peer URLs, PVC names and
//! certificates, so renaming would mean moving data.

use std::collections::{BTreeMap, BTreeSet};

use super::STACK_LABEL;
use crate::{
    stack::{Existing, Inherited, PeerTls, Ports, Provided, Stack, StorageKind, User},
    value::{
        canonical::sha256_of_text,
        certificate::Side,
        command::Target,
        data_directory,
        member::{DataPlace, Member, same_address},
        object::{DATA_MOUNT, Kind, ObjectKey, Scope},
        revocation::LIST_SUFFIX,
    },
};

/// Kubernetes appends 11 characters to the name of a CronJob for its jobs.
const MAX_CRON_JOB_NAME_LENGTH: usize = 52;

const OPERATOR_SUFFIX: &str = "-operator";

/// Names of objects and members of one stack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Names {
    /// The stack's name.
    pub stack: String,
    /// The stack's namespace.
    pub namespace: String,
    /// The cluster's DNS domain.
    pub domain: String,
    /// The ports to use in URLs.
    pub ports: Ports,
    /// Whether peer URLs use `https`.
    pub peer_tls: bool,
    /// The Secret to import the client CA from. `None` if no CA is imported.
    pub ca: Option<String>,
    /// The externally managed certificate Secrets.
    pub existing: Existing,
    /// The names that an adopted cluster keeps.
    pub inherited: Inherited,
    /// Whether members keep their data in their pods.
    pub data_in_pods: bool,
    /// `cluster.data_folder`. If set, a member's data directories are under `<data_dir_prefix>/<member>` on its volume.
    pub data_dir_prefix: Option<String>,
    /// Finalizers that we expect their controllers to remove without help.
    pub trusted_finalizers: BTreeSet<String>,
}

impl Names {
    /// The names of a stack.
    pub fn of(stack: &Stack) -> Self {
        let Stack { name, namespace, domain, ports, tls, inherited, storage, .. } = stack;
        let [name, namespace, domain] = [name, namespace, domain].map(String::clone);
        Names {
            stack: name,
            namespace,
            domain,
            ports: *ports,
            peer_tls: tls.peers != PeerTls::Off,
            ca: tls.ca.clone(),
            existing: tls.existing.clone(),
            inherited: inherited.clone(),
            data_in_pods: storage.kind != StorageKind::Volume,
            data_dir_prefix: storage.data_dir_prefix.clone(),
            trusted_finalizers: stack.ownership.finalizers.clone(),
        }
    }

    /// The names of stack `orders` in namespace `etcd`.
    #[cfg(test)]
    pub(crate) fn for_tests() -> Self {
        Names::with_default_settings("orders", "etcd")
    }

    /// The names of a stack with default settings. The names of the journal, lock, guard and StatefulSet are
    /// correct for any settings.
    pub(crate) fn with_default_settings(stack: &str, namespace: &str) -> Self {
        let ports = Ports { client: 2379, peer: 2380, metrics: 2381 };
        let [stack, namespace, domain] = [stack, namespace, "cluster.local"].map(str::to_owned);
        Names {
            stack,
            namespace,
            domain,
            ports,
            peer_tls: true,
            ca: None,
            existing: Existing::default(),
            inherited: Inherited::default(),
            data_in_pods: false,
            data_dir_prefix: None,
            trusted_finalizers: BTreeSet::new(),
        }
    }

    /// The namespace as an object.
    pub fn namespace_key(&self) -> ObjectKey {
        ObjectKey::cluster_wide(Kind::Namespace, &self.namespace)
    }

    /// The StatefulSet.
    pub fn stateful_set(&self) -> ObjectKey {
        self.key(Kind::StatefulSet, "")
    }

    /// The client Service.
    pub fn client_service(&self) -> ObjectKey {
        self.key_with_name_or_suffix(Kind::Service, self.inherited.client_service.as_ref(), "")
    }

    /// The headless Service.
    pub fn peer_service(&self) -> ObjectKey {
        self.key_with_name_or_suffix(Kind::Service, self.inherited.peer_service.as_ref(), "-peer")
    }

    /// The data directory of a cluster for which no other directory is recorded.
    pub fn default_data_dir(&self) -> &str {
        self.inherited.data_dir.as_deref().unwrap_or(data_directory::SHARED)
    }

    /// The directory to bootstrap a new cluster in. `None` if the stack file determines the directory, or if members
    /// have no volumes that could be mixed up.
    pub fn named_data_dir(&self) -> Option<String> {
        let is_default = !self.data_in_pods && self.data_dir_prefix.is_none() && self.inherited.is_nothing();
        is_default.then(|| data_directory::named(&self.namespace, &self.stack))
    }

    /// Whether other stacks keep their data elsewhere than members that use `data_dir`. To such members,
    /// another stack's volume looks empty.
    pub(crate) fn has_unique_data_path(&self, data_dir: &str) -> bool {
        self.data_dir_prefix.is_some()
            || data_dir != self.default_data_dir()
            || data_directory::is_named(data_dir)
    }

    /// The absolute path of `data_dir` in a pod that mounts the member's volume.
    pub(crate) fn data_path(&self, member: &str, data_dir: &str) -> String {
        format!("{DATA_MOUNT}/{}", self.data_dir_on_volume(member, data_dir))
    }

    fn data_dir_on_volume(&self, member: &str, data_dir: &str) -> String {
        self.data_dir_prefix
            .as_ref()
            .map_or_else(|| data_dir.to_owned(), |own| format!("{own}/{member}/{data_dir}"))
    }

    /// Where members keep their data.
    pub fn data_place(&self) -> DataPlace {
        let pvc_template = (!self.data_in_pods).then(|| self.inherited.claim.clone());
        DataPlace {
            pvc_template,
            data_dir: self.data_dir_on_volume("$(POD_NAME)", self.default_data_dir()),
            wal_dir: self.inherited.wal_dir.clone(),
        }
    }

    /// The Secret and data key that hold the `root` password of an adopted cluster.
    pub fn root_password(&self) -> Option<(ObjectKey, &str)> {
        let (secret, key) = self.inherited.root_password.as_ref()?.split_once('/')?;
        Some((ObjectKey::new(Kind::Secret, &self.namespace, secret), key))
    }

    /// The standard labels of the stack's objects and member pods. They are also the pod selector, unless an adopted
    /// cluster has its own. `STACK_LABEL` keeps the selector from matching the pods of a Helm release that has the
    /// stack's name.
    pub(super) fn our_labels(&self) -> BTreeMap<String, String> {
        [
            ("app.kubernetes.io/name", "etcd"),
            ("app.kubernetes.io/instance", &self.stack),
            ("app.kubernetes.io/component", "etcd"),
            (STACK_LABEL, &self.stack),
        ]
        .map(|(key, value)| (key.to_owned(), value.to_owned()))
        .into()
    }

    /// The labels of a pod that runs `application` for this stack, and is not a member.
    pub(super) fn application_labels(&self, application: &str) -> BTreeMap<String, String> {
        [("app.kubernetes.io/name", application), ("app.kubernetes.io/instance", &self.stack)]
            .map(|(key, value)| (key.to_owned(), value.to_owned()))
            .into()
    }

    /// The labels that select exactly the members' pods.
    pub fn selector(&self) -> BTreeMap<String, String> {
        if self.inherited.labels.is_empty() { self.our_labels() } else { self.inherited.labels.clone() }
    }

    /// The NetworkPolicy.
    pub fn network_policy(&self) -> ObjectKey {
        self.key(Kind::NetworkPolicy, "")
    }

    /// The CronJob that defragments members.
    pub fn defragment(&self) -> ObjectKey {
        self.cron_job_key("-defragment")
    }

    /// The CronJob that saves snapshots.
    pub fn backup(&self) -> ObjectKey {
        self.cron_job_key("-backup")
    }

    /// Shortens the stack's name if the suffix would not fit. A hash keeps names with a common prefix distinct.
    fn cron_job_key(&self, suffix: &str) -> ObjectKey {
        if self.stack.len() + suffix.len() <= MAX_CRON_JOB_NAME_LENGTH {
            return self.key(Kind::CronJob, suffix);
        }
        let end = format!("-{}{suffix}", &sha256_of_text(&self.stack)[..6]);
        let start: String = self.stack.chars().take(MAX_CRON_JOB_NAME_LENGTH - end.len()).collect();
        ObjectKey::new(Kind::CronJob, &self.namespace, &format!("{}{end}", start.trim_end_matches('-')))
    }

    /// An object of the Prometheus operator.
    pub fn monitoring(&self, kind: Kind) -> ObjectKey {
        self.key(kind, "")
    }

    /// An object of the guard. Its ConfigMap is the mandate.
    pub fn guard(&self, kind: Kind) -> ObjectKey {
        self.key(kind, "-guard")
    }

    /// An object of the streamer.
    pub(crate) fn streamer(&self, kind: Kind) -> ObjectKey {
        self.key(kind, "-streamer")
    }

    /// The PodDisruptionBudget.
    pub fn budget(&self) -> ObjectKey {
        self.key(Kind::PodDisruptionBudget, "")
    }

    /// The bootstrap ConfigMap.
    pub fn bootstrap(&self) -> ObjectKey {
        self.key(Kind::ConfigMap, "-bootstrap")
    }

    /// The ConfigMap with the revoked client certificates.
    pub fn revocation_list(&self) -> ObjectKey {
        self.key(Kind::ConfigMap, LIST_SUFFIX)
    }

    /// The Secret of the client or peer CA.
    pub fn ca(&self, side: Side) -> ObjectKey {
        match side {
            Side::Client => self.client_ca(),
            Side::Peer => self.peer_ca(),
        }
    }

    /// The Secret of the certificate that members present to clients or to peers.
    pub fn mounted(&self, side: Side) -> ObjectKey {
        match side {
            Side::Client => self.server_secret(),
            Side::Peer => self.peer_secret(),
        }
    }

    /// The Secret of the certificate used to connect to a member: the operator's on the client port, and the peer
    /// certificate on the peer port.
    pub fn presented(&self, side: Side) -> ObjectKey {
        match side {
            Side::Client => self.operator_secret(),
            Side::Peer => self.peer_secret(),
        }
    }

    /// The Secret of the CA that signs client and server certificates.
    pub fn client_ca(&self) -> ObjectKey {
        self.key(Kind::Secret, "-client-ca")
    }

    /// The Secret of the CA that signs the peer certificate.
    pub fn peer_ca(&self) -> ObjectKey {
        self.key(Kind::Secret, "-peer-ca")
    }

    /// The server certificate, which every member mounts.
    pub fn server_secret(&self) -> ObjectKey {
        // Adopted clusters need another name, because older Helm charts already have a Secret `NAME-server` that
        // running pods mount.
        let suffix = if self.inherited.is_nothing() { "-server" } else { "-server-tls" };
        self.certificate_secret_key(self.existing.client.as_ref(), suffix)
    }

    /// The peer certificate, which every member mounts.
    pub fn peer_secret(&self) -> ObjectKey {
        self.certificate_secret_key(self.existing.peer.as_ref(), "-peer-tls")
    }

    /// The operator's client certificate, which this tool uses.
    pub fn operator_secret(&self) -> ObjectKey {
        self.certificate_secret_key(self.existing.operator.as_ref(), OPERATOR_SUFFIX)
    }

    /// Whether a client certificate in this Secret belongs to an application, and not to this tool.
    pub fn is_application_secret(&self, key: &ObjectKey) -> bool {
        key.kind == Kind::Secret
            && ![self.operator_secret(), self.key(Kind::Secret, OPERATOR_SUFFIX)].contains(key)
    }

    fn certificate_secret_key(&self, provided: Option<&Provided>, suffix: &str) -> ObjectKey {
        provided.map_or_else(
            || self.key(Kind::Secret, suffix),
            |provided| self.external_certificate_key(provided),
        )
    }

    /// Returns the `ObjectKey` that identifies an external certificate. Normally it just names the certificate's
    /// Secret. A second certificate in the same Secret gets the name `SECRET:KEY`, which cannot collide with a real
    /// object.
    fn external_certificate_key(&self, Provided { secret, keys, .. }: &Provided) -> ObjectKey {
        let first = [&self.existing.client, &self.existing.peer]
            .into_iter()
            .flatten()
            .find(|provided| provided.secret == *secret);
        let name = if first.is_some_and(|provided| provided.keys != *keys) {
            format!("{secret}:{}", keys[1])
        } else {
            secret.clone()
        };
        ObjectKey::new(Kind::Secret, &self.namespace, &name)
    }

    /// The Secret that the client CA is imported from, if any.
    pub fn imported(&self) -> Option<ObjectKey> {
        self.ca.as_ref().map(|secret| ObjectKey::new(Kind::Secret, &self.namespace, secret))
    }

    /// The externally managed certificates, without duplicates.
    pub fn provided(&self) -> BTreeMap<ObjectKey, &Provided> {
        let Existing { client, peer, operator, .. } = &self.existing;
        let all = [operator, peer, client].into_iter().flatten();
        all.map(|provided| (self.external_certificate_key(provided), provided)).collect()
    }

    /// The client certificate of a user, whose Secret can have any name.
    pub fn user_secret(&self, user: &User) -> ObjectKey {
        ObjectKey::new(Kind::Secret, &self.namespace, &user.secret)
    }

    /// The ConfigMap that stores the journal.
    pub fn journal(&self) -> ObjectKey {
        Names::journal_of(&self.namespace, &self.stack)
    }

    /// Like [`Self::journal`], for callers that have no stack file.
    pub(crate) fn journal_of(namespace: &str, stack: &str) -> ObjectKey {
        ObjectKey::new(Kind::ConfigMap, namespace, &format!("{stack}-journal"))
    }

    /// Selects this stack in a command, without a stack file.
    pub(crate) fn target(&self) -> Target {
        Target::named(&self.namespace, &self.stack)
    }

    /// The Lease that locks the stack during a run.
    pub fn lease(&self) -> ObjectKey {
        self.key(Kind::Lease, "-lock")
    }

    /// Returns true if a run of this stack could create the object, with the current stack file or with any other.
    pub fn may_make(&self, key: &ObjectKey) -> bool {
        match key.kind {
            Kind::Namespace => *key == self.namespace_key(),
            Kind::ConfigMap if *key == self.journal() => false,
            kind => kind.scope() == Scope::Stack && key.namespace.as_ref() == Some(&self.namespace),
        }
    }

    /// The name of the member with this ordinal, which is also its pod's name.
    pub fn member(&self, ordinal: usize) -> String {
        format!("{}-{ordinal}", self.stack)
    }

    /// The pod of an ordinal.
    pub fn pod(&self, ordinal: usize) -> ObjectKey {
        ObjectKey::new(Kind::Pod, &self.namespace, &self.member(ordinal))
    }

    /// The object that holds a member's data: its PVC, or its pod if members have no volumes. A new UID means that
    /// the data has been replaced.
    pub fn pvc(&self, ordinal: usize) -> ObjectKey {
        if self.data_in_pods {
            return self.pod(ordinal);
        }
        let name = format!("{}-{}", self.inherited.claim, self.member(ordinal));
        ObjectKey::new(Kind::PersistentVolumeClaim, &self.namespace, &name)
    }

    /// Describes [`Self::pvc`] for a message, such as "PVC `data-orders-0`".
    pub fn describe_storage(&self, ordinal: usize) -> String {
        let kind = if self.data_in_pods { "pod" } else { "PVC" };
        format!("{kind} `{}`", self.pvc(ordinal).name)
    }

    /// The DNS name of a pod. It omits the cluster domain, which the resolver's search list adds, so that URLs do
    /// not depend on the domain.
    pub fn host(&self, ordinal: usize) -> String {
        format!("{}.{}.{}.svc", self.member(ordinal), self.peer_service().name, self.namespace)
    }

    /// The DNS name of a pod as it appears in the server certificate.
    pub(crate) fn client_host(&self, ordinal: usize) -> String {
        self.host(ordinal) + &self.client_domain_suffix()
    }

    /// The DNS name that clients or peers use for a pod. The pod's certificate for that side must cover it.
    pub(crate) fn host_for(&self, side: Side, ordinal: usize) -> String {
        if side == Side::Client { self.client_host(ordinal) } else { self.host(ordinal) }
    }

    /// The suffix after `.svc` in host names for clients: either `.DOMAIN` or nothing.
    pub(crate) fn client_domain_suffix(&self) -> String {
        if self.existing.names_with_domain { format!(".{}", self.domain) } else { String::new() }
    }

    /// The peer URL of a member, whose host and port identify it in etcd's member list.
    pub fn peer_url(&self, ordinal: usize) -> String {
        let [plain, tls] = self.both_peer_urls(ordinal);
        if self.peer_tls { tls } else { plain }
    }

    /// The peer URLs of a member without and with TLS.
    pub fn both_peer_urls(&self, ordinal: usize) -> [String; 2] {
        ["http", "https"].map(|scheme| format!("{scheme}://{}:{}", self.host(ordinal), self.ports.peer))
    }

    /// Returns the ordinal whose host and port match `peer_url`. Only searches below [`ORDINALS`].
    pub fn ordinal_of(&self, peer_url: &str) -> Option<usize> {
        (0..ORDINALS).find(|ordinal| same_address(&self.peer_url(*ordinal), peer_url))
    }

    /// The ordinal of a member in etcd's list, by its first peer URL.
    pub fn ordinal(&self, member: &Member) -> Option<usize> {
        self.ordinal_of(member.peer_urls.first()?)
    }

    /// Returns the ordinal of the member or pod with this name. Only searches below [`ORDINALS`].
    pub fn ordinal_named(&self, member: &str) -> Option<usize> {
        (0..ORDINALS).find(|ordinal| self.member(*ordinal) == member)
    }

    /// Uses `name` if it is set, and otherwise the stack's name plus `suffix`.
    fn key_with_name_or_suffix(&self, kind: Kind, name: Option<&String>, suffix: &str) -> ObjectKey {
        name.map_or_else(|| self.key(kind, suffix), |name| ObjectKey::new(kind, &self.namespace, name))
    }

    fn key(&self, kind: Kind, suffix: &str) -> ObjectKey {
        ObjectKey::new(kind, &self.namespace, &format!("{}{suffix}", self.stack))
    }
}

/// The number of ordinals that certificates cover in advance. It exceeds the maximum of seven voters.
pub const ORDINALS: usize = 9;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_name_that_is_too_long_for_a_cron_job_is_shortened() {
        let with_length = |length| Names { stack: "a".repeat(length), ..Names::for_tests() };
        assert_eq!(with_length(41).defragment().name, format!("{}-defragment", "a".repeat(41)));
        assert_eq!(with_length(45).backup().name, format!("{}-backup", "a".repeat(45)));
        assert_eq!(with_length(42).defragment().name, format!("{}-7a5386-defragment", "a".repeat(34)));
        assert_eq!(with_length(52).backup().name, format!("{}-6c1b3d-backup", "a".repeat(38)));
    }
}
