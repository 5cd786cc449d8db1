//! The names of all objects and members. They can never change, because they are
//! in peer URLs, claims and certificates, and a new name would mean moving data.

use std::collections::{BTreeMap, BTreeSet};

use super::STACK_LABEL;
use crate::{
    stack::{Existing, Inherited, PeerTls, Ports, Provided, Stack, StorageKind, User},
    value::{
        canonical::sha256_of_text,
        certificate::Side,
        member::{DataPlace, Member, same_address},
        object::{DATA_MOUNT, Kind, ObjectKey, Scope},
        shell::with_stack,
    },
};

/// Kubernetes appends 11 characters to the name of a CronJob for its jobs.
const LONGEST_CRON_JOB: usize = 52;

/// Names of objects and members of one stack.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Names {
    /// The stack's name.
    pub stack: String,
    /// The stack's namespace.
    pub namespace: String,
    /// The cluster's DNS domain.
    pub domain: String,
    /// Ports, because they are part of URLs.
    pub ports: Ports,
    /// Whether members connect to each other with TLS, for the same reason.
    pub peer_tls: bool,
    /// The Secret with the authority for clients and servers, unless it is generated.
    pub authority: Option<String>,
    /// The Secrets that another program writes.
    pub existing: Existing,
    /// Names that came with the cluster.
    pub inherited: Inherited,
    /// Whether members keep their data in their pods.
    pub data_in_pods: bool,
    /// The folder on each volume below which its member has a folder of its own.
    pub own_folder: Option<String>,
    /// The finalizers of other programs that remove them by themselves.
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
            authority: tls.authority.clone(),
            existing: tls.existing.clone(),
            inherited: inherited.clone(),
            data_in_pods: storage.kind != StorageKind::Volume,
            own_folder: storage.folder.clone(),
            trusted_finalizers: stack.ownership.finalizers.clone(),
        }
    }

    /// The names of stack `orders` in namespace `etcd`.
    #[cfg(test)]
    pub(crate) fn of_a_test() -> Self {
        Names::by_default("orders", "etcd")
    }

    /// The names of a stack whose file sets nothing else. Those of the journal, the lock, the guard and
    /// the StatefulSet are the same for every file.
    pub(crate) fn by_default(stack: &str, namespace: &str) -> Self {
        let ports = Ports { client: 2379, peer: 2380, metrics: 2381 };
        let [stack, namespace, domain] = [stack, namespace, "cluster.local"].map(str::to_owned);
        Names {
            stack,
            namespace,
            domain,
            ports,
            peer_tls: true,
            authority: None,
            existing: Existing::default(),
            inherited: Inherited::default(),
            data_in_pods: false,
            own_folder: None,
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
        self.given_or(Kind::Service, self.inherited.client_service.as_ref(), "")
    }

    /// The headless Service.
    pub fn peer_service(&self) -> ObjectKey {
        self.given_or(Kind::Service, self.inherited.peer_service.as_ref(), "-peer")
    }

    /// The folder with the data on each volume.
    pub fn data_folder(&self) -> &str {
        self.inherited.data_dir.as_deref().unwrap_or("data")
    }

    /// The path of such a folder in a pod that mounts this member's volume.
    pub(crate) fn data_path(&self, member: &str, folder: &str) -> String {
        format!("{DATA_MOUNT}/{}", self.on_volume(member, folder))
    }

    fn on_volume(&self, member: &str, folder: &str) -> String {
        self.own_folder.as_ref().map_or_else(|| folder.to_owned(), |own| format!("{own}/{member}/{folder}"))
    }

    /// Where members keep their data.
    pub fn data_place(&self) -> DataPlace {
        let claim = (!self.data_in_pods).then(|| self.inherited.claim.clone());
        DataPlace {
            claim,
            folder: self.on_volume("$(POD_NAME)", self.data_folder()),
            log: self.inherited.wal_dir.clone(),
        }
    }

    /// The Secret with the password of `root`, and its key there.
    pub fn root_password(&self) -> Option<(ObjectKey, &str)> {
        let (secret, key) = self.inherited.root_password.as_ref()?.split_once('/')?;
        Some((ObjectKey::new(Kind::Secret, &self.namespace, secret), key))
    }

    /// The labels that all of the stack's objects and pods have. Services, the budget and the
    /// StatefulSet select pods by them, unless the cluster came with labels of its own. The
    /// last one keeps them from selecting the pods of a Helm release with the same name.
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

    /// The labels that all members' pods have, and no others.
    pub fn selector(&self) -> BTreeMap<String, String> {
        if self.inherited.labels.is_empty() { self.our_labels() } else { self.inherited.labels.clone() }
    }

    /// The NetworkPolicy.
    pub fn network_policy(&self) -> ObjectKey {
        self.key(Kind::NetworkPolicy, "")
    }

    /// The CronJob that defragments members.
    pub fn defragment(&self) -> ObjectKey {
        self.cron_job("-defragment")
    }

    /// The CronJob that saves snapshots.
    pub fn backup(&self) -> ObjectKey {
        self.cron_job("-backup")
    }

    /// If the stack's name leaves no room for the suffix, its end is replaced by a hash, which
    /// keeps apart stacks whose names begin alike.
    fn cron_job(&self, suffix: &str) -> ObjectKey {
        if self.stack.len() + suffix.len() <= LONGEST_CRON_JOB {
            return self.key(Kind::CronJob, suffix);
        }
        let end = format!("-{}{suffix}", &sha256_of_text(&self.stack)[..6]);
        let start: String = self.stack.chars().take(LONGEST_CRON_JOB - end.len()).collect();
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

    /// The authority of one side.
    pub fn authority(&self, side: Side) -> ObjectKey {
        match side {
            Side::Client => self.client_authority(),
            Side::Peer => self.peer_authority(),
        }
    }

    /// The certificate that every member presents to one side.
    pub fn mounted(&self, side: Side) -> ObjectKey {
        match side {
            Side::Client => self.server_secret(),
            Side::Peer => self.peer_secret(),
        }
    }

    /// The certificate that members are asked with: this tool's own, or the one that they
    /// present to each other.
    pub fn presented(&self, side: Side) -> ObjectKey {
        match side {
            Side::Client => self.operator_secret(),
            Side::Peer => self.peer_secret(),
        }
    }

    /// The authority for clients and servers.
    pub fn client_authority(&self) -> ObjectKey {
        self.key(Kind::Secret, "-client-ca")
    }

    /// The authority for peers.
    pub fn peer_authority(&self) -> ObjectKey {
        self.key(Kind::Secret, "-peer-ca")
    }

    /// The server certificate, which every member mounts.
    pub fn server_secret(&self) -> ObjectKey {
        // Older charts have a Secret `NAME-server`, which running pods mount.
        let part = if self.inherited.is_nothing() { "-server" } else { "-server-tls" };
        self.secret(self.existing.client.as_ref(), part)
    }

    /// The peer certificate, which every member mounts.
    pub fn peer_secret(&self) -> ObjectKey {
        self.secret(self.existing.peer.as_ref(), "-peer-tls")
    }

    /// The operator's client certificate, which this tool uses.
    pub fn operator_secret(&self) -> ObjectKey {
        self.secret(self.existing.operator.as_ref(), "-operator")
    }

    fn secret(&self, provided: Option<&Provided>, part: &str) -> ObjectKey {
        provided.map_or_else(|| self.key(Kind::Secret, part), |provided| self.certificate_in(provided))
    }

    /// Everything that is known about a certificate is kept by the key of its Secret. A second one in the same
    /// Secret is told apart as `SECRET:KEY`, which is the name of no object.
    fn certificate_in(&self, Provided { secret, keys, .. }: &Provided) -> ObjectKey {
        let first = [&self.existing.client, &self.existing.peer]
            .into_iter()
            .flatten()
            .find(|it| it.secret == *secret);
        let name = if first.is_some_and(|it| it.keys != *keys) {
            format!("{secret}:{}", keys[1])
        } else {
            secret.clone()
        };
        ObjectKey::new(Kind::Secret, &self.namespace, &name)
    }

    /// The Secret with an authority that the client authority is a copy of.
    pub fn imported(&self) -> Option<ObjectKey> {
        self.authority.as_ref().map(|secret| ObjectKey::new(Kind::Secret, &self.namespace, secret))
    }

    /// The certificates that another program writes, each once.
    pub fn provided(&self) -> BTreeMap<ObjectKey, &Provided> {
        let Existing { client, peer, operator, .. } = &self.existing;
        let all = [operator, peer, client].into_iter().flatten();
        all.map(|one| (self.certificate_in(one), one)).collect()
    }

    /// The client certificate of a user, whose Secret can have any name.
    pub fn user_secret(&self, user: &User) -> ObjectKey {
        ObjectKey::new(Kind::Secret, &self.namespace, &user.secret)
    }

    /// The journal.
    pub fn journal(&self) -> ObjectKey {
        Names::journal_of(&self.namespace, &self.stack)
    }

    /// The same for a stack of which only the name is known.
    pub(crate) fn journal_of(namespace: &str, stack: &str) -> ObjectKey {
        ObjectKey::new(Kind::ConfigMap, namespace, &format!("{stack}-journal"))
    }

    /// A text whose commands name this stack in the place of its file.
    pub(crate) fn in_commands(&self, text: &str) -> String {
        with_stack(text, &self.as_arguments())
    }

    /// How a command names this stack without its file.
    pub(crate) fn as_arguments(&self) -> String {
        format!("-n {} {}", self.namespace, self.stack)
    }

    /// The lock.
    pub fn lease(&self) -> ObjectKey {
        self.key(Kind::Lease, "-lock")
    }

    /// Whether a run of this stack can create this object, whatever its stack
    /// file says.
    pub fn may_make(&self, key: &ObjectKey) -> bool {
        match key.kind {
            Kind::Namespace => *key == self.namespace_key(),
            Kind::ConfigMap if *key == self.journal() => false,
            kind => kind.scope() == Scope::Stack && key.namespace.as_ref() == Some(&self.namespace),
        }
    }

    /// The member, and its pod, of an ordinal.
    pub fn member(&self, ordinal: usize) -> String {
        format!("{}-{ordinal}", self.stack)
    }

    /// The pod of an ordinal.
    pub fn pod(&self, ordinal: usize) -> ObjectKey {
        ObjectKey::new(Kind::Pod, &self.namespace, &self.member(ordinal))
    }

    /// What holds the data of an ordinal: a claim, or the pod itself. Its UID says whether it
    /// is still the same data.
    pub fn claim(&self, ordinal: usize) -> ObjectKey {
        if self.data_in_pods {
            return self.pod(ordinal);
        }
        let name = format!("{}-{}", self.inherited.claim, self.member(ordinal));
        ObjectKey::new(Kind::PersistentVolumeClaim, &self.namespace, &name)
    }

    /// The same in words.
    pub fn holder(&self, ordinal: usize) -> String {
        let kind = if self.data_in_pods { "pod" } else { "PVC" };
        format!("{kind} `{}`", self.claim(ordinal).name)
    }

    /// The DNS name of a pod, without the cluster's domain: the resolver's search
    /// list adds it, so that it is not part of any URL.
    pub fn host(&self, ordinal: usize) -> String {
        format!("{}.{}.{}.svc", self.member(ordinal), self.peer_service().name, self.namespace)
    }

    /// The name of a pod in its certificate for clients.
    pub(crate) fn client_host(&self, ordinal: usize) -> String {
        self.host(ordinal) + &self.client_domain()
    }

    /// The name by which one side connects to a pod, and which that side's certificate must have.
    pub(crate) fn host_for(&self, side: Side, ordinal: usize) -> String {
        if side == Side::Client { self.client_host(ordinal) } else { self.host(ordinal) }
    }

    /// What the name for clients has after `.svc`.
    pub(crate) fn client_domain(&self) -> String {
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

    /// The ordinal of the member at the address of this peer URL, among the first nine.
    pub fn ordinal_of(&self, peer_url: &str) -> Option<usize> {
        (0..ORDINALS).find(|ordinal| same_address(&self.peer_url(*ordinal), peer_url))
    }

    /// The ordinal of a member in etcd's list, by its first peer URL.
    pub fn ordinal(&self, member: &Member) -> Option<usize> {
        self.ordinal_of(member.peer_urls.first()?)
    }

    /// The ordinal of the member or pod with this name, among the first nine.
    pub fn ordinal_named(&self, member: &str) -> Option<usize> {
        (0..ORDINALS).find(|ordinal| self.member(*ordinal) == member)
    }

    /// The object with the name that the stack file gives it, or else with ours.
    fn given_or(&self, kind: Kind, name: Option<&String>, suffix: &str) -> ObjectKey {
        name.map_or_else(|| self.key(kind, suffix), |name| ObjectKey::new(kind, &self.namespace, name))
    }

    fn key(&self, kind: Kind, suffix: &str) -> ObjectKey {
        ObjectKey::new(kind, &self.namespace, &format!("{}{suffix}", self.stack))
    }
}

/// How many ordinals certificates include from the start: more than the seven
/// voters of the largest stack.
pub const ORDINALS: usize = 9;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_name_that_is_too_long_for_a_cron_job_is_shortened() {
        let of = |length| Names { stack: "a".repeat(length), ..Names::of_a_test() };
        assert_eq!(of(41).defragment().name, format!("{}-defragment", "a".repeat(41)));
        assert_eq!(of(45).backup().name, format!("{}-backup", "a".repeat(45)));
        assert_eq!(of(42).defragment().name, format!("{}-7a5386-defragment", "a".repeat(34)));
        assert_eq!(of(52).backup().name, format!("{}-6c1b3d-backup", "a".repeat(38)));
    }
}
