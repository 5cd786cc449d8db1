//! Facts about a stack that one live object or member reveals, each read in one place.

use serde_json::json;

use crate::{
    desired::{self, CLUSTER_ID, Desired, Shows},
    plan::{Blocked, Code},
    value::{
        certificate::Facts,
        field::{self, Owned, Owner, Path},
        member::{Id, Status},
        object::{Object, ObjectKey},
        options::option,
        version::Version,
    },
    world::observed::{Live, Members, Observed},
};

/// The folder that members look for their data in. A restore may have changed it, and the
/// journal may have been deleted since, and with `destroy` the bootstrap list too.
pub fn data_folder(desired: &Desired, live: &Live) -> String {
    let in_use = || live.object(&desired.names.bootstrap()).and_then(desired::data_folder);
    let of_claims = || live.claims.found()?.iter().find_map(|claim| claim.folder.as_deref());
    let known = match live.journal.found() {
        Some(journal) => journal.folder.as_deref(),
        None => in_use(),
    };
    known.or_else(of_claims).unwrap_or(desired.names.data_folder()).to_owned()
}

/// The ID of the cluster that was bootstrapped here, from the journal, the StatefulSet's
/// annotation and the claims: one is enough, and two different ones block the plan. Dormant
/// clusters do not count.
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
                "set it to the `cluster_id` that `etcdctl member list -w json --hex` shows",
            ));
        }
    };
    let claims = live.claims.found().into_iter().flatten().filter_map(|claim| claim.cluster_id);
    let mut ids: Vec<Id> = journal.into_iter().chain(annotation).chain(claims).collect();
    ids.retain(|id| !is_old(id));
    ids.sort();
    ids.dedup();
    match ids.as_slice() {
        [] => Ok(None),
        [id] => Ok(Some(*id)),
        [first, .., last] => Err(Blocked::because(
            Code::TwoClusters,
            format!("two clusters are recorded for `{}`: {first} and {last}", desired.stack.name),
            "find out which one holds the data before doing anything else",
        )),
    }
}

/// Whether members with auth enabled would know this tool: by its certificate, or without TLS by
/// the password of `root`.
pub fn can_log_in(desired: &Desired) -> bool {
    let accepted = desired::accepted_clients(&desired.stateful_set).unwrap_or_default();
    if accepted.contains(&Shows::Certificate) {
        !accepted.contains(&Shows::Tls)
    } else {
        desired.names.root_password().is_some()
    }
}

/// The certificate in a Secret, if it has one that can be read.
pub fn certificate_in<'a>(live: &'a Live, key: &ObjectKey) -> Option<&'a Facts> {
    live.secrets.get(key)?.certificate.as_ref()?.as_ref().ok()
}

/// Whether the namespace is being deleted.
pub fn namespace_goes(desired: &Desired, live: &Live) -> bool {
    let found = live.object(&desired.namespace.key);
    found.is_some_and(|found| found.body.pointer("/status/phase") == Some(&json!("Terminating")))
}

/// The port with this name that members start with now.
pub fn live_port(desired: &Desired, live: &Live, name: &str) -> Option<u64> {
    let found = live.object(&desired.names.stateful_set())?;
    let ports = found.etcd()?.get("ports")?.as_array()?;
    ports.iter().find(|port| port["name"] == name)?["containerPort"].as_u64()
}

/// The replicas of a StatefulSet; 1 is the server's default.
pub fn replicas(stateful_set: &Object) -> usize {
    stateful_set.replicas().unwrap_or(1)
}

/// The claims of others on the replicas of a StatefulSet: whoever has scaled it.
pub fn scalers(stateful_set: &Object) -> Vec<Owned> {
    owned_by_others(stateful_set, &Path::of(&["spec", "replicas"]))
}

/// The fields of the bootstrap ConfigMap that a switch to another data directory changes.
pub fn folder_fields() -> [Path; 2] {
    ["data-folder", desired::LOG_FOLDER].map(|key| Path::of(&["data", key]))
}

/// The claims of others on those fields: whoever has edited the bootstrap ConfigMap, or put back a copy of it.
pub fn folder_editors(bootstrap: &Object) -> Vec<Owned> {
    folder_fields().iter().flat_map(|field| owned_by_others(bootstrap, field)).collect()
}

fn owned_by_others(object: &Object, path: &Path) -> Vec<Owned> {
    let key = &object.key;
    let owners = field::owners_where(&object.body, |owner| !owner.is_us()).into_iter();
    let others = owners.filter(|owner| owner.fields.contains(path));
    let owned = |Owner { manager, .. }| Owned {
        kind: key.kind,
        name: key.name.clone(),
        field: path.to_string(),
        manager,
    };
    others.map(owned).collect()
}

/// Whether someone has scaled a StatefulSet to zero. A Scale leaves a zero out, so then nobody owns the field.
pub fn was_scaled_to_zero(stateful_set: &Object) -> bool {
    let path = Path::of(&["spec", "replicas"]);
    replicas(stateful_set) == 0
        && !field::owners(&stateful_set.body).iter().any(|owner| owner.fields.contains(&path))
}

/// Whether the StatefulSet is gone, or starts no member.
pub fn is_scaled_to_zero(desired: &Desired, live: &Live) -> bool {
    live.object(&desired.names.stateful_set()).map_or(0, replicas) == 0
}

/// The newest version that a member reports: a tag may stand for anything. `None` if
/// members run two minor versions, which blocks the plan for its own reason.
pub fn reported_version(observed: &Observed) -> Option<Version> {
    let Members::Read(reading) = &observed.members else { return None };
    let all = reading.versions();
    all.last()
        .copied()
        .filter(|newest| all.iter().all(|one| (one.major, one.minor) == (newest.major, newest.minor)))
}

/// The version that members start with, which is known before any of them has answered:
/// the tag of the live template's image. If someone else wrote that, or it is gone, the
/// newest version that pods run; without any, the one in the journal.
pub fn running_version(desired: &Desired, live: &Live) -> Option<Version> {
    let Some(stateful_set) = live.object(&desired.names.stateful_set()) else {
        return version_of_pods(live).or_else(|| recorded_version(live));
    };
    let is_set_by = |is_wanted: fn(&Owner) -> bool| {
        let owners = field::owners_where(&stateful_set.body, is_wanted);
        owners.iter().flat_map(|owner| &owner.fields).any(|path| path.is_shown_as(IMAGE))
    };
    if is_set_by(|owner| !owner.is_us()) && !is_set_by(Owner::is_us) {
        return version_of_pods(live);
    }
    let container = stateful_set.etcd()?;
    Version::of_image(container.get("image")?.as_str()?)
}

/// The version that members are set to run, even if the image tag does not say.
pub fn configured_version(desired: &Desired, live: &Live) -> Option<Version> {
    running_version(desired, live).or_else(|| recorded_version(live))
}

/// Before a cluster is bootstrapped, nothing runs the version in the journal.
fn recorded_version(live: &Live) -> Option<Version> {
    live.journal.found().filter(|journal| journal.cluster_id.is_some())?.version.as_deref()?.parse().ok()
}

fn version_of_pods(live: &Live) -> Option<Version> {
    let pods = live.pods.found().into_iter().flatten();
    pods.filter_map(|pod| Version::of_image(pod.image.as_deref()?)).max()
}

const IMAGE: &str = "spec.template.spec.containers[name=\"etcd\"].image";

/// The quota that a member runs with: as it reports it, or before etcd 3.6, which
/// does not, the argument in its StatefulSet.
pub fn running_quota(status: &Status, stateful_set: Option<&Object>) -> Option<u64> {
    let argument = || live_quota(stateful_set?);
    u64::try_from(status.db_size_quota).ok().filter(|quota| *quota > 0).or_else(argument)
}

/// The quota that a StatefulSet starts its members with.
pub fn live_quota(stateful_set: &Object) -> Option<u64> {
    let etcd = stateful_set.etcd()?;
    option(etcd, "quota-backend-bytes")?.parse().ok()
}
