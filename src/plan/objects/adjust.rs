//! Adjusts the desired state to preserve the settings that a running cluster should keep.

use std::{cell::LazyCell, collections::BTreeSet};

use serde_json::{Value, json};

use super::{holds, limit_ranges, plaintext_stage, quantities, size::with_live_size, versions};
use crate::{
    desired::{self, Desired, PROTECTION, STACK_LABEL, install, remove_go_memory_limit, with_defaults_of},
    plan::{
        model::facts::{certificate_in, other_owners, paths_named_by, running_version},
        trust::revocation,
    },
    value::{
        field::{self, Owned, Path},
        object::{Object, ObjectKey},
        version::Version,
    },
    world::observed::Live,
};

/// Returns the desired state, adjusted to the live cluster:
///
/// - The pod template keeps its current defaults, because a changed default must never restart a running cluster.
/// - The etcd version and the member count follow the live cluster, unless the stack file pins them.
/// - Peer TLS is off while an adopted member still has a self-signed peer certificate.
/// - Clients that were removed from the stack file are on a revocation list.
/// - Auxiliary pods, such as the guard's, request at least what the namespace's LimitRanges demand.
/// - The pods that store backups get the install's ID, and the backup CronJob gets the client Service's cluster IP.
/// - The backup CronJob keeps the backups that were saved under a longer retention.
/// - Fields that are left to other managers are removed.
/// - Quantities use the same notation as in the live objects.
/// - Monitoring objects are dropped if the API server does not know their kind.
pub fn adjust_to_live(desired: &Desired, live: &Live) -> Desired {
    let wanted = with_live_settings(desired, live);
    let later_versions = wanted.later_versions.clone();
    let postpones_peer_tls = wanted.postpones_peer_tls;
    let kept = match running_template(desired, live) {
        Some(template) => with_defaults_of(wanted, template),
        None => wanted,
    };
    with_live_fields(Desired { later_versions, postpones_peer_tls, ..kept }, live)
}

/// Returns true if the stored stack file `text` has the settings of `adjusted`, which [`adjust_to_live`] returned.
/// The file is adjusted too, because it may omit a setting whose default differs from what is running.
pub(crate) fn has_settings_of(text: &str, adjusted: &Desired, live: &Live) -> bool {
    // JSON omits the location of the stack file.
    desired::parse_applied_stack(text).is_some_and(|stack| {
        json!(adjust_to_live(&desired::desired(&stack), live).stack) == json!(adjusted.stack)
    })
}

/// Predicts what [`adjust_to_live`] will return when an upgrade reaches the later `version`. Assumes that the members
/// run the pod template in `adjusted` by then.
pub fn adjust_for_later_version(adjusted: &Desired, version: Version, live: &Live) -> Desired {
    let template = &adjusted.stateful_set.body["spec"]["template"];
    with_live_fields(with_defaults_of(with_version(adjusted, version), template), live)
}

/// Like `adjust_to_live`, but uses this release's defaults. This is for plans that restart every member anyway.
pub fn adjust_with_new_defaults(desired: &Desired, live: &Live) -> Desired {
    with_live_fields(with_live_settings(desired, live), live)
}

/// Adjusts the stack's settings that depend on the running members: their number, peer TLS and the etcd version.
fn with_live_settings(desired: &Desired, live: &Live) -> Desired {
    let sized = with_live_size(desired, live);
    let postpones_peer_tls = plaintext_stage::is_due(desired, live);
    let staged = if postpones_peer_tls { plaintext_stage::without_peer_tls(&sized) } else { sized };
    Desired { postpones_peer_tls, ..with_running_version(staged, live) }
}

/// Returns the members' pod template, or `None` if this tool did not create it. If the StatefulSet has been
/// deleted, uses the newest ControllerRevision that still has a pod.
fn running_template<'a>(desired: &Desired, live: &'a Live) -> Option<&'a Value> {
    let from_revisions = || {
        let pods = live.pods.found()?;
        let revisions = live.revisions.found()?;
        let used = revisions
            .iter()
            .filter(|revision| pods.iter().any(|pod| pod.revision.as_ref() == Some(&revision.name)));
        used.max_by_key(|revision| revision.number).map(|revision| &revision.template)
    };
    let set = live.object(&desired.names.stateful_set());
    let template = set.map_or_else(from_revisions, |set| set.body.pointer("/spec/template"))?;
    template["metadata"]["labels"].get(STACK_LABEL).map(|_| template)
}

fn with_live_fields(mut adjusted: Desired, live: &Live) -> Desired {
    revocation::add_list(&mut adjusted, live);
    holds::add_holds(&mut adjusted, live);
    adjusted.monitoring.retain(|object| !live.unknown_kinds.contains(&object.key.kind));
    for rule in &mut adjusted.monitoring {
        let date = desired::expiry::covered_secrets(rule)
            .iter()
            .filter_map(|key| Some(certificate_in(live, key)?.not_after))
            .min();
        desired::expiry::set_expiry_date(rule, date);
    }
    let tolerate = adjusted.stack.ownership.tolerate.clone();
    let client_service = live.object(&adjusted.names.client_service());
    for object in adjusted.objects_mut() {
        limit_ranges::fit_to_limit_ranges(object, live);
        install::set_id(&mut object.body, install_id_for(&object.key, live));
        install::set_service_ip(&mut object.body, client_service);
        if let Some(found) = live.object(&object.key) {
            desired::stay_kept_from_helm(object, found);
            remove_tolerated_fields(&tolerate, object, found);
            yield_to_foreign_argo_annotations(object, found);
            quantities::use_live_notation(&mut object.body, &found.body);
        }
    }
    // If another manager sets the memory limit, a `GOMEMLIMIT` derived from our limit would be wrong.
    let etcd = adjusted.stateful_set.body.pointer_mut("/spec/template/spec/containers/0");
    if let Some(etcd) = etcd.filter(|etcd| etcd.pointer("/resources/limits/memory").is_none()) {
        remove_go_memory_limit(&adjusted.stack, etcd);
    }
    adjusted
}

/// Returns the install's ID for the object `key`, or `None` if the run has yet to create the journal. A recording has
/// the journal but not its UID, so the live object's value is used instead.
fn install_id_for<'a>(key: &ObjectKey, live: &'a Live) -> Option<&'a str> {
    live.journal.found()?.run.as_ref()?;
    live.install_id.as_deref().or_else(|| install::id_in(&live.object(key)?.body))
}

/// Omits an Argo CD protection annotation from `object` if another manager has set different options. If the stack file
/// overrides our default value, the annotation is still applied.
fn yield_to_foreign_argo_annotations(object: &mut Object, live: &Object) {
    if live.label(STACK_LABEL).is_none() {
        return;
    }
    for (name, ours) in PROTECTION {
        let path = Path::of(&["metadata", "annotations", name]);
        let is_theirs = || !other_owners(live, &path).is_empty();
        if object.annotation(name) == Some(ours) && live.annotation(name) != Some(ours) && is_theirs() {
            path.remove(&mut object.body);
        }
    }
}

/// Removes the fields that `ownership.tolerate` leaves to other managers, if those managers currently own them.
fn remove_tolerated_fields(tolerate: &BTreeSet<Owned>, object: &mut Object, live: &Object) {
    let owners = LazyCell::new(|| field::owners_where(&live.body, |owner| !owner.is_us()));
    for tolerated in tolerate.iter().filter(|tolerated| tolerated.is_of(&object.key)) {
        if let Some((_, path)) = paths_named_by(&owners, tolerated).next() {
            path.remove(&mut object.body);
        }
    }
}

/// Returns the fields that the stack would normally set, but leaves to other managers. Recreating the object would lose
/// these fields.
pub fn fields_left_to_others(desired: &Desired, live: &Object) -> Vec<Owned> {
    let unadjusted = desired::desired(&desired.stack);
    let Some(wanted) = unadjusted.objects().into_iter().find(|object| object.key == live.key) else {
        return Vec::new();
    };
    let owners = field::owners_where(&live.body, |owner| !owner.is_us());
    let is_left = |tolerated: &&Owned| {
        tolerated.is_of(&live.key)
            && paths_named_by(&owners, tolerated).any(|(_, path)| path.get(&wanted.body).is_some())
    };
    desired.stack.ownership.tolerate.iter().filter(is_left).cloned().collect()
}

fn with_version(desired: &Desired, version: Version) -> Desired {
    let mut stack = desired.stack.clone();
    if stack.image.tag == format!("v{}", stack.version) {
        stack.image.tag = format!("v{version}");
    }
    stack.version = version;
    desired::desired(&stack)
}

fn with_running_version(desired: Desired, live: &Live) -> Desired {
    let stack = &desired.stack;
    // A restore or a move prepares the data for its version before it creates the StatefulSet.
    let restoring = live.journal.found().filter(|journal| journal.unfinished_restore().is_some());
    let version_of_restore = || restoring?.version.as_deref()?.parse().ok();
    match running_version(&desired, live).or_else(version_of_restore).map(Version::usable) {
        Some(version) if !stack.version_pinned && version != stack.version => with_version(&desired, version),
        _ if let Some([first, rest @ ..]) = versions::between(&desired, live).as_deref() => {
            Desired { later_versions: [rest, &[stack.version]].concat(), ..with_version(&desired, *first) }
        }
        _ => desired,
    }
}
