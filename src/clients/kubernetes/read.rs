//! Reads a stack's objects, and the permissions, nodes and other cluster state that changing them depends on.
//! Requests are sent in parallel to save round trips.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use futures::future::join_all;
use serde_json::Value;

use super::{Error, Reader, journal, lease, parse, path, pause, permissions, secret};
use crate::{
    desired::{Desired, Names, STACK_LABEL},
    value::{
        access::Auth,
        kubernetes_cluster::KubernetesCluster,
        object::{Kind, Object, ObjectKey},
        recipient::PrivateKeyFacts,
        references,
    },
    world::observed::{
        Fetched, Journal, Live, Lookup, Node, Password, Pod, Pvc, Revision, SecretFacts, Target,
    },
};

impl Reader {
    /// Identifies the Kubernetes cluster by the context name and the UID of the `kube-system` namespace.
    ///
    /// # Errors
    ///
    /// As [`Reader::live`].
    pub async fn target(&self) -> Result<Target, Error> {
        let found = self.get(&ObjectKey::cluster_wide(Kind::Namespace, "kube-system")).await;
        let uid = |body: Value| parse::metadata_field(&body, "uid").to_owned();
        Ok(Target { context: self.context.clone(), cluster_uid: to_lookup_unless_fatal(found, uid)? })
    }

    /// Identifies the Kubernetes cluster, or returns `None` if its UID cannot be read.
    pub(crate) async fn kubernetes_cluster(&self) -> Option<KubernetesCluster> {
        self.target().await.ok()?.kubernetes_cluster()
    }

    /// Lists a stack's pods by label, sorted by name.
    ///
    /// # Errors
    ///
    /// As [`Reader::live`].
    pub async fn pods(&self, names: &Names) -> Result<Lookup<Vec<Pod>>, Error> {
        Ok(match self.http.list_items(&pod_list_path(names)).await? {
            Lookup::Found(all) => {
                Lookup::Found(join_all(all.into_iter().map(|pod| self.parse_member_pod(names, pod))).await)
            }
            other => other.map(|_| Vec::new()),
        })
    }

    /// Like [`Reader::pods`], but also finds pods that have lost their labels. Only ordinals below `members` are
    /// checked.
    ///
    /// Missing pods are looked up by name, so that a running member is never reported as having no pod. If no pod
    /// is missing, no extra request is sent.
    pub(crate) async fn pods_of_members(
        &self,
        names: &Names,
        members: usize,
    ) -> Result<Lookup<Vec<Pod>>, Error> {
        let mut pods = match self.pods(names).await? {
            Lookup::Found(pods) => pods,
            unread => return Ok(unread),
        };
        let missing = (0..members).map(|ordinal| names.member(ordinal));
        let missing = missing.filter(|name| pods.iter().all(|pod| pod.name != *name));
        // Listing with a field selector avoids the need for the `get` permission.
        let all = path::collection(Kind::Pod, Some(&names.namespace));
        let paths: Vec<String> = missing.map(|name| path::with_name(&all, &name)).collect();
        for found in join_all(paths.iter().map(|path| self.http.list_items(path))).await {
            match found? {
                Lookup::Found(bodies) => {
                    for body in bodies.into_iter().filter(|body| is_from_our_template(names, body)) {
                        pods.push(self.parse_member_pod(names, body).await);
                    }
                }
                unread => return Ok(unread.map(|_| Vec::new())),
            }
        }
        pods.sort_by(|left, right| left.name.cmp(&right.name));
        Ok(Lookup::Found(pods))
    }

    /// Reads a stack's objects, PVCs, journal and lock. The caller passes in `pods`, from [`Reader::pods`], because
    /// the caller also needs the pods to query the members.
    ///
    /// An object that cannot be read is reported as [`Lookup::Failed`].
    ///
    /// # Errors
    ///
    /// Only if every request would fail: the server is unreachable, or rejects
    /// the credentials.
    pub async fn live(
        &self,
        desired: &Desired,
        target: Target,
        pods: impl Future<Output = Result<Lookup<Vec<Pod>>, Error>>,
    ) -> Result<Live, Error> {
        let names = &desired.names;
        let keys: Vec<ObjectKey> = desired.objects().into_iter().map(|object| object.key.clone()).collect();
        let objects = self.get_all(keys.clone());
        let journal_key = names.journal();
        let lease_key = names.lease();
        let (objects, pods, pvcs, journal, lease) =
            tokio::join!(objects, pods, self.list_pvcs(names), self.get(&journal_key), self.get(&lease_key));
        let lease_body = lease.as_ref().ok().and_then(Option::as_ref);
        let bodies = objects.iter().filter_map(|(_, found)| found.as_ref().ok()?.as_ref());
        let journal =
            journal::parse_response(&journal_key, journal, &Vec::from_iter(bodies.chain(lease_body)))?;
        let install_id = journal.found().map(|(_, version)| version.uid.clone());
        let journal = journal.map(|(journal, _)| journal);
        let mut more = inventory_keys_to_read(names, &journal, &keys);
        more.extend(
            revocation_list_to_read(names, &objects).filter(|key| !keys.contains(key) && !more.contains(key)),
        );
        let leftovers = self.get_all(more).await;
        let objects: Vec<_> = objects.into_iter().chain(leftovers).collect();
        let provided: Vec<ObjectKey> = names.provided().into_keys().chain(names.imported()).collect();
        let provided = join_all(
            provided.iter().map(async |key| (key.clone(), self.external_secret_facts(names, key).await)),
        );
        let provided = provided.await.into_iter().filter_map(|(key, facts)| Some((key, facts?)));
        let secrets =
            objects.iter().filter_map(|(key, found)| secret_facts(key, found)).chain(provided).collect();
        let wanted = desired.objects();
        let sent: BTreeMap<&ObjectKey, &Value> =
            wanted.iter().map(|object| (&object.key, &object.body)).collect();
        let objects = objects.into_iter().map(|(key, found)| {
            let object = |body| secret::object(&key, body, sent.get(&key).copied().unwrap_or(&Value::Null));
            let found = to_lookup_unless_fatal(found, object)?;
            Ok((key, found))
        });
        let objects = objects.collect::<Result<BTreeMap<_, _>, Error>>()?;
        let Pvcs { pvcs, stacks, provisioners } = pvcs?;
        let pods = pods?;
        let in_pods = |pods: Vec<Pod>| pods.iter().map(Pvc::of_pod).collect();
        let stateful_set = objects.get(&names.stateful_set()).and_then(Lookup::found);
        let is_foreign =
            !names.inherited.is_nothing() && stateful_set.is_some_and(|set| set.label(STACK_LABEL).is_none());
        Ok(Live {
            target,
            objects,
            secrets,
            pvcs: if names.data_in_pods { pods.clone().map(in_pods) } else { pvcs },
            pods,
            journal,
            install_id,
            lease: lease::holder_from_response(&lease),
            pause: lease_body.and_then(pause::parse_pause),
            previous_owner: if is_foreign { Lookup::default() } else { Lookup::Absent },
            other_stacks: stacks,
            provisioners,
            ..Live::default()
        })
    }

    /// Describes a certificate Secret that is managed outside the stack. Returns `None` if it does not exist.
    async fn external_secret_facts(&self, names: &Names, key: &ObjectKey) -> Option<SecretFacts> {
        match self.read_certificate_secret(names, key).await {
            Ok(body) => Some(secret::facts(&body?)),
            Err(error) => {
                let certificate = Some(Err(format!("it cannot be read: {error}")));
                Some(SecretFacts { certificate, ..SecretFacts::default() })
            }
        }
    }

    /// Returns the monitoring kinds that the stack uses but the API server does not serve.
    ///
    /// # Errors
    ///
    /// As [`Reader::live`].
    pub async fn unknown_kinds(&self, desired: &Desired) -> Result<BTreeSet<Kind>, Error> {
        let kinds: BTreeSet<Kind> = desired.monitoring.iter().map(|object| object.key.kind).collect();
        let Some(first) = kinds.first() else { return Ok(kinds) };
        let known = match self.get_cached(&path::group_discovery(*first)).await {
            Ok(body) => body["resources"].as_array().cloned().unwrap_or_default(),
            Err(Error::NotFound(_)) => Vec::new(),
            Err(error) if error.is_fatal() => return Err(error),
            // The problem will be reported when the objects themselves are read.
            Err(_) => return Ok(BTreeSet::new()),
        };
        let is_known = |kind: &Kind| known.iter().any(|resource| resource["name"] == kind.plural());
        Ok(kinds.into_iter().filter(|kind| !is_known(kind)).collect())
    }

    /// Describes the Secrets that hold the passwords of etcd's users. The passwords are not returned.
    ///
    /// # Errors
    ///
    /// As [`Reader::live`].
    pub async fn passwords(
        &self,
        namespace: &str,
        auth: &Auth,
    ) -> Result<BTreeMap<String, Lookup<Password>>, Error> {
        let names: BTreeSet<&String> =
            auth.users.values().filter_map(|user| user.password_secret.as_ref()).collect();
        let keys = names.into_iter().map(|name| ObjectKey::new(Kind::Secret, namespace, name));
        let found = self.get_all(keys.collect()).await.into_iter();
        found
            .map(|(key, found)| {
                Ok((key.name, to_lookup_unless_fatal(found, |body| secret::password(&body).0)?))
            })
            .collect()
    }

    /// Reads the bucket's Secret, and returns what is public about its private keys.
    pub async fn backup_keys(&self, key: &ObjectKey) -> Lookup<PrivateKeyFacts> {
        to_lookup(self.get(key).await, |body| secret::backup_keys(&body))
    }

    /// Reads the private keys in the bucket's Secret.
    pub(crate) async fn backup_private_keys(&self, key: &ObjectKey) -> Lookup<String> {
        to_lookup(self.get(key).await, |body| secret::backup_private_keys(&body))
    }

    /// Reads one password Secret, including the password.
    pub async fn password(&self, key: &ObjectKey) -> Lookup<(Password, Option<String>)> {
        to_lookup(self.get(key).await, |body| secret::password(&body))
    }

    /// Reads the permissions, StorageClasses, nodes, quotas, ControllerRevisions and Kubernetes version. Only a plan
    /// with changes needs them. Returns a closure that stores the results in a [`Live`].
    ///
    /// # Errors
    ///
    /// As [`Reader::live`].
    pub async fn surroundings(&self, desired: &Desired) -> Result<impl FnOnce(&mut Live) + use<>, Error> {
        let (revisions, storage_classes, nodes, quotas, kubernetes, mut rights) = tokio::try_join!(
            self.controller_revisions(desired),
            self.storage_classes(),
            self.nodes(),
            self.quotas(&desired.names.namespace),
            async { Ok(self.minor_version().await) },
            permissions::check(&self.http, desired),
        )?;
        let karpenter_api =
            if nodes.found().is_some() { Fetched::NotRead } else { self.karpenter_api().await?.into() };
        let namespace = desired.namespace.key.clone();
        Ok(move |live: &mut Live| {
            // Permission to create a namespace is only needed if it does not exist.
            if live.object(&namespace).is_some() {
                rights.retain(|right| right.verb != "create" || right.resource != "namespaces");
            }
            live.rights = rights;
            live.kubernetes = kubernetes;
            live.revisions = revisions.into();
            live.storage_classes = storage_classes.into();
            live.nodes = nodes.into();
            live.karpenter_api = karpenter_api;
            live.quotas = quotas.into();
        })
    }

    /// The nodes of the cluster.
    ///
    /// # Errors
    ///
    /// As [`Reader::live`].
    pub async fn nodes(&self) -> Result<Lookup<Vec<Node>>, Error> {
        let path = path::collection(Kind::Node, None);
        self.http.list_optional_cached(&path, "nodes", |node| Some(parse::node(node))).await
    }

    /// Checks whether Karpenter's CRDs are installed. Unlike the nodes, API discovery is open to every user.
    async fn karpenter_api(&self) -> Result<Lookup<()>, Error> {
        match self.get_cached("/apis/karpenter.sh").await {
            Err(Error::NotFound(_)) => Ok(Lookup::Absent),
            group => to_lookup_unless_fatal(group.map(Some), drop),
        }
    }

    /// Reads the Kubernetes version as `MAJOR.MINOR`. Errors are ignored, because every user may read the version
    /// and little depends on it.
    async fn minor_version(&self) -> Option<String> {
        let version = self.get_cached("/version").await.ok()?;
        let number = |field: &str| version[field].as_str().map(|text| text.trim_end_matches('+').to_owned());
        Some(format!("{}.{}", number("major")?, number("minor")?))
    }

    /// Reads objects in parallel.
    async fn get_all(&self, keys: Vec<ObjectKey>) -> Vec<(ObjectKey, Result<Option<Value>, Error>)> {
        join_all(keys.into_iter().map(|key| async {
            let found = self.get(&key).await;
            (key, found)
        }))
        .await
    }

    /// Reads one object, without Secret values.
    pub async fn object(&self, key: &ObjectKey) -> Lookup<Object> {
        to_lookup(self.get(key).await, |body| secret::object(key, body, &Value::Null))
    }

    /// Reads the pod of the member with this ordinal.
    pub async fn pod(&self, names: &Names, ordinal: usize) -> Lookup<Pod> {
        match self.get(&names.pod(ordinal)).await {
            Ok(Some(body)) => Lookup::Found(self.parse_member_pod(names, body).await),
            other => to_lookup(other, |body| parse::pod(&body)),
        }
    }

    /// Reads a member's PVC. If the stack keeps its data in pods, the result describes the pod instead.
    pub async fn pvc(&self, names: &Names, ordinal: usize) -> Lookup<Pvc> {
        if names.data_in_pods {
            return self.pod(names, ordinal).await.map(|pod| Pvc::of_pod(&pod));
        }
        to_lookup(self.get(&names.pvc(ordinal)).await, |body| parse::pvc(&body))
    }

    /// Reads a node. Uses a field selector, so that the `list` permission is enough.
    pub async fn node(&self, name: &str) -> Lookup<Node> {
        let list = self.http.get(&path::with_name(&path::collection(Kind::Node, None), name)).await;
        let first = list.map(|list| list.pointer("/items/0").cloned());
        to_lookup(first, |body| parse::node(&body))
    }

    /// Whether nodes report allocatable ephemeral storage, based on a sample of up to ten. Almost all nodes do, so
    /// this returns `true` if no node can be read.
    pub async fn nodes_count_disk(&self) -> bool {
        let Ok(list) = self.http.get("/api/v1/nodes?limit=10").await else { return true };
        let nodes = list["items"].as_array().cloned().unwrap_or_default();
        nodes.is_empty()
            || nodes.iter().any(|node| node["status"]["allocatable"].get(crate::desired::DISK).is_some())
    }

    /// The body of an object; `None` if the server says that it does not exist.
    pub(super) async fn get(&self, key: &ObjectKey) -> Result<Option<Value>, Error> {
        let path = path::object(key);
        let found = match key.kind {
            Kind::Namespace => self.get_cached(&path).await,
            Kind::Secret if let Some(secrets) = &self.http.secrets => {
                secrets.get_or_fetch(path.clone(), Box::pin(self.http.get(&path))).await
            }
            _ => self.http.get(&path).await,
        };
        match found {
            Ok(body) => Ok(Some(body)),
            Err(Error::NotFound(_)) => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Reads a path that many stacks need, reusing the response if this connection shares responses.
    async fn get_cached(&self, path: &str) -> Result<Value, Error> {
        self.http.cached_or_fetch(path, self.http.get(path)).await
    }

    /// Lists the ControllerRevisions that store the StatefulSet's pod templates, if we have permission.
    pub(crate) async fn controller_revisions(
        &self,
        desired: &Desired,
    ) -> Result<Lookup<Vec<Revision>>, Error> {
        let names = &desired.names;
        let path = format!(
            "{}?labelSelector={STACK_LABEL}%3D{}",
            path::in_namespace("/apis/apps/v1", &names.namespace, "controllerrevisions"),
            path::name(&names.stack)
        );
        let revision = |mut item: Value| {
            secret::hide(&mut item["data"], &desired.stateful_set.body);
            parse::revision(&item)
        };
        let list = self.http.list_items(&path).await?;
        Ok(list.map(|all| all.into_iter().filter_map(revision).collect()))
    }

    /// Lists the PVCs in the stack's namespace.
    ///
    /// The stack's PVCs are matched by name instead of by label, because the StatefulSet would also mount a PVC
    /// that another tool left under the same name.
    async fn list_pvcs(&self, names: &Names) -> Result<Pvcs, Error> {
        let path = path::collection(Kind::PersistentVolumeClaim, Some(&names.namespace));
        let wanted: Vec<String> =
            (0..crate::desired::ORDINALS).map(|ordinal| names.pvc(ordinal).name).collect();
        let owned = |body: &Value| LabelledPvc {
            pvc: parse::pvc(body),
            stack: body["metadata"]["labels"][STACK_LABEL].as_str().map(str::to_owned),
            provisioner: parse::provisioner(body),
        };
        let parsed = |all: Vec<Value>| all.iter().map(owned).collect::<Arc<[LabelledPvc]>>();
        let list = async { Ok::<_, Error>(self.http.list_items(&path).await?.map(parsed)) };
        let list = self.http.cached_or_fetch(&path, list).await?;
        let stacks = list.found().map_or_default(|all| count_other_stacks_pvcs(names, all));
        let is_wanted = |pvc: &&Pvc| wanted.contains(&pvc.name);
        let listed = list.found().into_iter().flat_map(|all| all.iter());
        let provisioners =
            listed.filter_map(|pvc| Some((pvc.pvc.name.clone(), pvc.provisioner.clone()?))).collect();
        let pvcs = list.map(|all| all.iter().map(|pvc| &pvc.pvc).filter(is_wanted).cloned().collect());
        Ok(Pvcs { pvcs, stacks, provisioners })
    }
}

/// What the PVCs of a namespace show.
struct Pvcs {
    /// The stack's own PVCs.
    pvcs: Lookup<Vec<Pvc>>,
    /// For each other stack, the number of PVCs that hold data.
    stacks: BTreeMap<String, usize>,
    /// The provisioner of each PVC that names one.
    provisioners: BTreeMap<String, String>,
}

/// A PVC, the value of its stack label, and its provisioner.
struct LabelledPvc {
    pvc: Pvc,
    stack: Option<String>,
    provisioner: Option<String>,
}

/// The URL that lists the pods of a stack.
pub(super) fn pod_list_path(names: &Names) -> String {
    let own = [(STACK_LABEL.to_owned(), names.stack.clone())].into();
    let labels = if names.inherited.labels.is_empty() { &own } else { &names.inherited.labels };
    path::pods_with_labels(&names.namespace, labels)
}

/// Whether a pod with a member's name really belongs to the stack. It does if it references the bootstrap
/// ConfigMap, or if it has no owner and still has one of the adopted cluster's labels.
fn is_from_our_template(names: &Names, pod: &Value) -> bool {
    let has = |(name, value): (&String, &String)| pod["metadata"]["labels"][name] == *value;
    references::of_pod(&pod["spec"]).contains(&format!("ConfigMap/{}", names.bootstrap().name))
        || names.inherited.labels.iter().any(has) && parse::owners(pod).next().is_none()
}

/// Counts the PVCs that hold data, for each other stack.
fn count_other_stacks_pvcs(names: &Names, pvcs: &[LabelledPvc]) -> BTreeMap<String, usize> {
    let mut stacks = BTreeMap::new();
    for LabelledPvc { stack, .. } in pvcs.iter().filter(|pvc| pvc.pvc.cluster_id.is_some()) {
        if let Some(stack) = stack.as_deref().filter(|stack| *stack != names.stack) {
            *stacks.entry(stack.to_owned()).or_default() += 1;
        }
    }
    stacks
}

/// Returns the objects in the journal's inventory that have not been read yet. Entries that no run could have
/// created are ignored, because the stack cannot own them.
fn inventory_keys_to_read(
    names: &Names,
    journal: &Lookup<Journal>,
    already_read: &[ObjectKey],
) -> Vec<ObjectKey> {
    let known = journal.found().into_iter().flat_map(|journal| journal.inventory.keys());
    known.filter(|key| names.may_make(key) && !already_read.contains(key)).cloned().collect()
}

/// Returns the revocation list if the client CA has revoked a certificate. After a `release`, or in a new namespace, no
/// journal names that list.
fn revocation_list_to_read(
    names: &Names,
    objects: &[(ObjectKey, Result<Option<Value>, Error>)],
) -> Option<ObjectKey> {
    let (key, found) = objects.iter().find(|(key, _)| *key == names.client_ca())?;
    let (_, ca) = secret_facts(key, found)?;
    ca.client_record()?.revoked().next().map(|_| names.revocation_list())
}

/// Converts the result of a read into a [`Lookup`]. Returns an error only if every other request would fail too.
pub(super) fn to_lookup_unless_fatal<B, T>(
    found: Result<Option<B>, Error>,
    parse: impl FnOnce(B) -> T,
) -> Result<Lookup<T>, Error> {
    match found {
        Err(error) if error.is_fatal() => Err(error),
        found => Ok(to_lookup(found, parse)),
    }
}

fn secret_facts(key: &ObjectKey, found: &Result<Option<Value>, Error>) -> Option<(ObjectKey, SecretFacts)> {
    let body = found.as_ref().ok()?.as_ref()?;
    (key.kind == Kind::Secret).then(|| (key.clone(), secret::facts(body)))
}

/// When an event was last seen: RFC 3339 in UTC, which sorts as text.
pub(super) fn last_seen(event: &Value) -> &str {
    let times = ["/series/lastObservedTime", "/lastTimestamp", "/eventTime", "/metadata/creationTimestamp"];
    times.iter().find_map(|pointer| event.pointer(pointer)?.as_str()).unwrap_or_default()
}

pub(super) fn to_lookup<B, T>(found: Result<Option<B>, Error>, parse: impl FnOnce(B) -> T) -> Lookup<T> {
    match found {
        Ok(Some(body)) => Lookup::Found(parse(body)),
        Ok(None) => Lookup::Absent,
        Err(error) => Lookup::Failed(error.to_string()),
    }
}
