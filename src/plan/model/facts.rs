//! Helpers that read a stack's current settings from its live objects and members.

use serde_json::json;

use crate::{
    desired::{self, CLUSTER_ID, Desired},
    plan::{Blocked, Code},
    stack::Storage,
    value::{
        certificate::{Facts, Shows},
        command::Command,
        data_directory,
        field::{self, Owned, Owner, Path},
        member::{Id, Status},
        message::message,
        object::{Object, ObjectKey},
        options::option,
        version::Version,
    },
    world::observed::{Live, Lookup, Members, Observed, Pvc},
};

/// Returns the members' active data directory, which a restore may have changed. The sources are, in order: the
/// journal, the bootstrap ConfigMap, the PVC annotations and the stack file. The fallbacks are needed because the
/// journal can be deleted, and `destroy` deletes the bootstrap ConfigMap.
///
/// For a stack that does not exist yet, returns the directory that its cluster will be bootstrapped in.
pub fn current_data_dir(desired: &Desired, live: &Live) -> String {
    let from_config_map = || live.object(&desired.names.bootstrap()).and_then(desired::bootstrap_data_dir);
    let from_pvcs = || live.pvcs.found()?.iter().find_map(|pvc| pvc.data_dir.as_deref());
    let known = match live.journal.found() {
        Some(journal) => journal.data_dir.as_deref(),
        None => from_config_map(),
    };
    let named = || from_config_map().filter(|data_dir| data_directory::is_named(data_dir));
    if let Some(data_dir) = known.or_else(from_pvcs).or_else(named) {
        return data_dir.to_owned();
    }
    let new = desired.names.named_data_dir().filter(|_| has_no_trace_of_a_cluster(desired, live));
    new.unwrap_or_else(|| desired.names.default_data_dir().to_owned())
}

/// Returns true if the stack is known to have no StatefulSet, bootstrap ConfigMap or recorded cluster. A PVC without
/// a recorded cluster may have been created for a static volume, and the checked path finds any old data on it.
fn has_no_trace_of_a_cluster(desired: &Desired, live: &Live) -> bool {
    let is_absent = |key| live.objects.get(&key).is_none_or(Lookup::is_absent);
    is_absent(desired.names.stateful_set())
        && is_absent(desired.names.bootstrap())
        && live.pvcs.found().is_some()
        && matches!(recorded_cluster(desired, live), Ok(None))
}

/// Returns the cluster ID recorded in the journal, on the StatefulSet or on the PVCs. Any one source is enough, but
/// conflicting IDs block the plan. IDs of clusters that a restore has replaced are ignored.
pub fn recorded_cluster(desired: &Desired, live: &Live) -> Result<Option<Id>, Blocked> {
    let is_old = |id: &Id| live.journal.found().is_some_and(|journal| journal.is_dormant(*id));
    let journal = live.journal.found().and_then(|journal| journal.cluster_id);
    let stateful_set = live.object(&desired.names.stateful_set());
    let annotation = match stateful_set.and_then(|object| object.annotation(CLUSTER_ID)).map(str::parse) {
        None => None,
        Some(Ok(id)) => Some(id),
        Some(Err(_)) => {
            return Err(Blocked::because(
                Code::UnreadableCluster,
                format!(
                    "annotation `{CLUSTER_ID}` of `{}` is not a cluster ID",
                    desired.names.stateful_set()
                ),
                message!(
                    "set the annotation to the `cluster_id` that {list} shows",
                    list = Command::fixed("etcdctl member list -w json --hex")
                ),
            ));
        }
    };
    let pvcs = live.pvcs.found().into_iter().flatten().filter_map(|pvc| pvc.cluster_id);
    let mut ids: Vec<Id> = journal.into_iter().chain(annotation).chain(pvcs).collect();
    ids.retain(|id| !is_old(id));
    ids.sort();
    ids.dedup();
    match ids.as_slice() {
        [] => Ok(None),
        [id] => Ok(Some(*id)),
        [first, .., last] => Err(Blocked::because(
            Code::TwoClusters,
            format!("two clusters are recorded for `{}`: {first} and {last}", desired.stack.name),
            "find out which cluster holds the data before doing anything else",
        )),
    }
}

/// Returns true if this tool could authenticate with auth enabled, using either its client certificate or the
/// `root` password.
pub fn can_log_in(desired: &Desired) -> bool {
    let accepted = desired::accepted_clients(&desired.stateful_set).unwrap_or_default();
    if accepted.contains(&Shows::Certificate) {
        !accepted.contains(&Shows::Tls)
    } else {
        desired.names.root_password().is_some()
    }
}

/// Returns the certificate in a Secret, or `None` if it is missing or unreadable.
pub fn certificate_in<'a>(live: &'a Live, key: &ObjectKey) -> Option<&'a Facts> {
    live.secrets.get(key)?.readable_certificate()
}

/// Returns true if the namespace is being deleted.
pub fn is_namespace_terminating(desired: &Desired, live: &Live) -> bool {
    let found = live.object(&desired.namespace.key);
    found.is_some_and(|found| found.body.pointer("/status/phase") == Some(&json!("Terminating")))
}

/// Returns the number of a named etcd container port in the live StatefulSet.
pub fn live_port(desired: &Desired, live: &Live, name: &str) -> Option<u64> {
    let found = live.object(&desired.names.stateful_set())?;
    let ports = found.etcd()?.get("ports")?.as_array()?;
    ports.iter().find(|port| port["name"] == name)?["containerPort"].as_u64()
}

/// Returns a StatefulSet's replica count, which the API server defaults to 1.
pub fn replicas(stateful_set: &Object) -> usize {
    stateful_set.replicas().unwrap_or(1)
}

/// Lists the other field managers that own `spec.replicas`. Each of them has scaled the StatefulSet.
pub fn foreign_replica_owners(stateful_set: &Object) -> Vec<Owned> {
    owned_by_others(stateful_set, &Path::of(&["spec", "replicas"]))
}

/// Returns the fields of the bootstrap ConfigMap that change when the members switch data directories.
pub fn data_dir_fields() -> [Path; 2] {
    ["data-folder", desired::WAL_DIR].map(|key| Path::of(&["data", key]))
}

/// Returns an entry for each of the `data_dir_fields` that another field manager owns. This happens when someone
/// edits the bootstrap ConfigMap or restores a copy of it.
pub fn foreign_data_dir_field_owners(bootstrap: &Object) -> Vec<Owned> {
    data_dir_fields().iter().flat_map(|field| owned_by_others(bootstrap, field)).collect()
}

/// Returns an entry for each field of the revocation list that another field manager owns.
pub fn foreign_revocation_list_owners(list: &Object) -> Vec<Owned> {
    desired::revocation::list_fields().iter().flat_map(|field| owned_by_others(list, field)).collect()
}

fn owned_by_others(object: &Object, path: &Path) -> Vec<Owned> {
    let key = &object.key;
    let owned = |Owner { manager, .. }| Owned {
        kind: key.kind,
        name: key.name.clone(),
        field: path.to_string(),
        manager,
    };
    other_owners(object, path).into_iter().map(owned).collect()
}

/// Returns the owners of a field, excluding this tool.
pub fn other_owners(object: &Object, path: &Path) -> Vec<Owner> {
    let owners = field::owners_where(&object.body, |owner| !owner.is_us()).into_iter();
    owners.filter(|owner| owner.fields.contains(path)).collect()
}

/// Returns the paths in `owners` that `owned` names, each with the entry of its manager.
pub fn paths_named_by<'a>(owners: &'a [Owner], owned: &Owned) -> impl Iterator<Item = (&'a Owner, &'a Path)> {
    let entries = owners.iter().filter(move |owner| owner.manager == owned.manager);
    let paths = entries.flat_map(|owner| owner.fields.iter().map(move |path| (owner, path)));
    paths.filter(move |(_, path)| path.is_shown_as(&owned.field))
}

/// Returns true if the StatefulSet was scaled to zero through the `scale` subresource. A Scale object omits the replica
/// count if it is zero. That leaves `spec.replicas` without a field manager.
pub fn was_scaled_to_zero(stateful_set: &Object) -> bool {
    let path = Path::of(&["spec", "replicas"]);
    replicas(stateful_set) == 0
        && !field::owners(&stateful_set.body).iter().any(|owner| owner.fields.contains(&path))
}

/// Returns true if the StatefulSet is missing or has zero replicas.
pub fn is_scaled_to_zero(desired: &Desired, live: &Live) -> bool {
    live.object(&desired.names.stateful_set()).map_or(0, replicas) == 0
}

/// Returns the newest etcd version that the members report, which is more reliable than an image tag. Returns
/// `None` if no member responded, or if the members run different minor versions (a separate check blocks that).
pub fn reported_version(observed: &Observed) -> Option<Version> {
    let Members::Read(etcd_state) = &observed.members else { return None };
    let all = etcd_state.versions();
    all.last().copied().filter(|newest| {
        all.iter().all(|version| (version.major, version.minor) == (newest.major, newest.minor))
    })
}

/// Returns the etcd version from the live StatefulSet's image tag, without querying etcd. If someone else set the
/// image or the StatefulSet is missing, uses the newest tag among the pods. If the StatefulSet is missing and no
/// pod shows a version, uses the journal.
pub fn running_version(desired: &Desired, live: &Live) -> Option<Version> {
    let Some(stateful_set) = live.object(&desired.names.stateful_set()) else {
        return newest_pod_version(live).or_else(|| recorded_version(live));
    };
    let is_set_by = |is_wanted: fn(&Owner) -> bool| {
        let owners = field::owners_where(&stateful_set.body, is_wanted);
        owners.iter().flat_map(|owner| &owner.fields).any(|path| path.is_shown_as(ETCD_IMAGE_FIELD))
    };
    if is_set_by(|owner| !owner.is_us()) && !is_set_by(Owner::is_us) {
        return newest_pod_version(live);
    }
    let container = stateful_set.etcd()?;
    Version::of_image(container.get("image")?.as_str()?)
}

/// Like `running_version`, but falls back to the journal whenever the image tags do not show a version.
pub fn configured_version(desired: &Desired, live: &Live) -> Option<Version> {
    running_version(desired, live).or_else(|| recorded_version(live))
}

/// Returns the etcd version in the journal. Returns `None` before bootstrap, because no member has run it yet.
fn recorded_version(live: &Live) -> Option<Version> {
    live.journal.found().filter(|journal| journal.cluster_id.is_some())?.version.as_deref()?.parse().ok()
}

fn newest_pod_version(live: &Live) -> Option<Version> {
    let pods = live.pods.found().into_iter().flatten();
    pods.filter_map(|pod| Version::of_image(pod.image.as_deref()?)).max()
}

const ETCD_IMAGE_FIELD: &str = "spec.template.spec.containers[name=\"etcd\"].image";

/// Returns a member's backend quota in bytes. Before 3.6, etcd does not report the quota, so we read it from the
/// StatefulSet.
pub fn running_quota(status: &Status, stateful_set: Option<&Object>) -> Option<u64> {
    let argument = || live_quota(stateful_set?);
    u64::try_from(status.db_size_quota).ok().filter(|quota| *quota > 0).or_else(argument)
}

/// Returns the StatefulSet's `quota-backend-bytes` setting.
pub fn live_quota(stateful_set: &Object) -> Option<u64> {
    let etcd = stateful_set.etcd()?;
    option(etcd, "quota-backend-bytes")?.parse().ok()
}

/// Whether the PVC has the size and the class that `storage` asks for. Returns `None` if the size matches, but the class
/// is left to a default that is unknown.
pub fn matches_storage(pvc: &Pvc, storage: &Storage, live: &Live) -> Option<bool> {
    if pvc.requested.is_some_and(|requested| requested != storage.size) {
        return Some(false);
    }
    let class = pvc.class.as_deref().unwrap_or_default();
    if let Some(named) = &storage.class {
        return Some(named == class);
    }
    let mut defaults = live.storage_classes.found()?.iter().filter(|class| class.is_default).peekable();
    defaults.peek()?;
    Some(defaults.any(|default| default.name == class))
}

/// Whether a Secret is known not to exist, or to have no keys.
pub fn is_missing_or_empty(key: &ObjectKey, live: &Live) -> bool {
    match live.objects.get(key) {
        Some(Lookup::Found(_)) => live.secrets.get(key).is_none_or(|facts| facts.keys.is_empty()),
        Some(Lookup::Absent) | None => true,
        Some(Lookup::Failed(_)) => false,
    }
}
