//! Decides which objects `destroy` deletes and which it keeps.
//!
//! The members stop, and everything that `apply` can recreate is deleted. PVCs and CA Secrets are kept, so
//! that the same stack file can bring the cluster back. They are only deleted if they are named with
//! `--delete` or, for PVCs, if `storage.on_destroy` is `delete`. The namespace is only deleted if it is named
//! and contains nothing else.

use crate::{
    desired::{Desired, ORDINALS},
    plan::{
        Blocked, Code, Draft, Intent, Warning, WarningCode,
        data::{
            move_in::{Stage, Unfinished},
            served,
        },
        model::{
            facts,
            object_owner::{InStackFile, why_not_ours},
        },
        order::{
            self,
            end_of_stack::{Deletions, Target},
        },
        ownership::{adopt_cluster::missing_volume_blocker, inventory::recorded_inventory, prune::delete},
        recorded_cluster,
    },
    value::{
        certificate::Usage,
        object::{Kind, Named, Object, ObjectKey},
    },
    world::{
        observed::{Journal, Live, Lookup, Members, Observed, Pvc, ResolvedIntent, journal::Ending},
        roster::Roster,
    },
};

mod clients;
mod keeping;
mod namespace;
mod owner;
mod recreated;
mod snapshot;

pub use keeping::takes_pvcs_along;

/// Adds the steps and warnings for destroying the stack to `plan`, or the reasons that block it.
pub fn destroy(plan: &mut Draft, desired: &Desired, observed: &Observed, intent: &Intent) {
    let without_pvcs;
    let observed = if desired.names.data_in_pods {
        let pvcs = Lookup::Found(Vec::new());
        without_pvcs = Observed { live: Live { pvcs, ..observed.live.clone() }, ..observed.clone() };
        &without_pvcs
    } else {
        observed
    };
    let live = &observed.live;
    let roster = &Roster::of(&desired.names, observed);
    plan.resolved_intent = resolve_delete_requests(plan, desired, live, intent);
    if facts::is_namespace_terminating(desired, live) {
        plan.warnings.push(
            WarningCode::NamespaceTerminating
                .warning(format!("`{}` is being deleted, with everything in it", desired.namespace.key)),
        );
        return;
    }
    if plan.recorded.is_some()
        && let Some(reason) = storage_mismatch(desired, observed)
    {
        return plan.blocked.push(reason);
    }
    if let Some(reason) = owner::foreign_cluster_reason(desired, live) {
        return plan.blocked.push(reason);
    }
    let mut deletions =
        Deletions { pvcs: pvcs_to_delete(plan, desired, live), ..objects_to_delete(plan, desired, live) };
    deletions.namespace = namespace::namespace_to_delete(plan, desired, live, &deletions);
    deletions.pods = pods_to_stop(desired, live, &deletions);
    if !deletions.pods.is_empty()
        && let Some(reason) = missing_volume_blocker(desired, live)
    {
        return plan.blocked.push(reason);
    }
    deletions.data_in_pods =
        desired.names.data_in_pods && plan.recorded.is_some() && !deletions.pods.is_empty();
    deletions.stay = keeping::check_kept_pvcs(plan, desired, live, &deletions);
    deletions.snapshot = snapshot::snapshot(plan, desired, observed, roster, intent, &deletions);
    plan.saved = snapshot::complete_destroy_snapshot(desired, live).cloned();
    block_cascading_deletes(plan, live);
    // Disconnecting the clients restarts the members, which would delete data that is stored in their pods.
    if deletions.snapshot && deletions.data_in_pods {
        plan.warnings.push(
            WarningCode::WritesAfterSnapshotLost.warning(
                "clients can write until the members stop: what they write after the snapshot is lost",
            ),
        );
    } else if deletions.snapshot {
        deletions.disconnect = clients::plan_disconnect(desired, observed, &deletions);
    }
    // If there is no journal, the run creates a new journal. The run must delete that journal too, or later plans would
    // report the deleted data as missing.
    let records = live.has_journal_or_lock() || !deletions.pvcs.is_empty() || plan.recorded.is_some();
    deletions.records =
        records && deletions.namespace.is_none() && kept_pvcs(live, &deletions).next().is_none();
    warn_about_kept_objects(plan, desired, observed, roster, &deletions);
    let found = |target: &Target| live.object(&target.key);
    let gone = deletions.applied().chain(&deletions.namespace).filter_map(found);
    plan.changes = gone.map(|object| delete(object, "")).collect();
    plan.steps = order::end_of_stack::destroy(desired, &deletions);
    crate::plan::trust::bindings::add_to_destroy(plan, desired, live);
    plan.voters.after = 0;
}

/// Blocks the plan if the stack file's storage settings do not match the StatefulSet. The plan would look for the data
/// in the wrong place, and conclude that it is already deleted. A mismatch can occur if the journal is gone or an
/// adoption is unfinished.
fn storage_mismatch(desired: &Desired, observed: &Observed) -> Option<Blocked> {
    let names = &desired.names;
    let set = observed.live.object(&names.stateful_set())?;
    let template_name = set.body["spec"]["volumeClaimTemplates"][0]["metadata"]["name"].as_str();
    let key = match template_name {
        _ if template_name.is_none() != names.data_in_pods => "storage.kind",
        Some(template_name) if template_name != names.inherited.claim => "inherited.claim",
        _ => return None,
    };
    Some(Blocked::because(
        Code::Immutable,
        format!("`{key}` does not match where the members keep their data"),
        format!(
            "set `{key}` back to its previous value. If the cluster is being adopted, finish the adoption first"
        ),
    ))
}

/// Blocks the plan if a deleted object owns objects outside the stack. Garbage collection would delete those objects
/// too.
fn block_cascading_deletes(plan: &mut Draft, live: &Live) {
    let owned = Vec::from_iter(live.known_neighbours().owned);
    if !owned.is_empty() {
        plan.blocked.push(Blocked::because(
            Code::OthersGoAlong,
            format!(
                "Kubernetes would also delete objects that do not belong to this stack, because they have \
                 owner references to this stack's objects: {}",
                owned.join(", ")
            ),
            "remove those references from `metadata.ownerReferences` of the listed objects, or delete the \
             listed objects first",
        ));
    }
}

/// Returns the ordinals of the pods to stop. The result is empty if their StatefulSet is kept.
fn pods_to_stop(desired: &Desired, live: &Live, deletions: &Deletions) -> Vec<usize> {
    let set = desired.names.stateful_set();
    if live.objects.get(&set).is_some_and(|found| !found.is_absent()) && !deletions.has(&set) {
        return Vec::new();
    }
    let pods = live.pods.found().into_iter().flatten();
    pods.filter_map(|pod| desired.names.ordinal_named(&pod.name)).collect()
}

/// Resolves the names given with `--delete` to their current UIDs. The result also includes the objects that an
/// interrupted destroy was asked to delete.
fn resolve_delete_requests(
    plan: &mut Draft,
    desired: &Desired,
    live: &Live,
    intent: &Intent,
) -> ResolvedIntent {
    let begun = intent.unfinished_run(live).filter(|run| run.resolved_intent.end == Some(Ending::Destroy));
    let mut delete = begun.map_or_default(|run| run.resolved_intent.delete.clone());
    for named in &intent.delete {
        match find_key_and_uid(desired, live, named) {
            Some((key, uid)) => drop(delete.record(&key, &uid)),
            // Already gone, perhaps deleted by an earlier run.
            None if could_belong_to_stack(desired, named) => {}
            None => plan.blocked.push(Blocked::because(
                Code::NoSuchObject,
                format!("there is no `{named}` to delete"),
                "`--delete` takes the names of PVCs, CA Secrets and the namespace as the plan shows \
                 them",
            )),
        }
    }
    ResolvedIntent { end: Some(Ending::Destroy), delete, ..ResolvedIntent::default() }
}

/// Whether a stack could ever have an object with this name.
fn could_belong_to_stack(desired: &Desired, named: &Named) -> bool {
    let pvcs = (0..ORDINALS).map(|ordinal| desired.names.pvc(ordinal));
    let objects = desired.objects().into_iter().map(|object| object.key.clone());
    pvcs.chain(objects).any(|key| named.is(&key))
}

fn find_key_and_uid(desired: &Desired, live: &Live, named: &Named) -> Option<(ObjectKey, String)> {
    if named.kind == Kind::PersistentVolumeClaim {
        let pvc = live.pvc(&named.name)?;
        return Some((pvc_key(desired, pvc), pvc.uid.clone()));
    }
    let (key, found) = live.objects.iter().find(|(key, _)| named.is(key))?;
    Some((key.clone(), found.found()?.uid()?.to_owned()))
}

pub fn pvc_key(desired: &Desired, pvc: &Pvc) -> ObjectKey {
    ObjectKey::new(Kind::PersistentVolumeClaim, &desired.stack.namespace, &pvc.name)
}

fn pvc_display_name(desired: &Desired, pvc: &Pvc) -> String {
    Named::from(&pvc_key(desired, pvc)).to_string()
}

fn is_ca_secret(desired: &Desired, key: &ObjectKey) -> bool {
    desired.secret(key).is_some_and(|secret| secret.request.usage == Usage::Ca)
}

/// Selects the objects to delete, apart from PVCs and the namespace. An object is kept unless we are sure
/// that this stack created it.
fn objects_to_delete(plan: &mut Draft, desired: &Desired, live: &Live) -> Deletions {
    let mut deletions = Deletions::default();
    let found = live.objects.values().filter_map(Lookup::found);
    for object in found.filter(|object| object.key.kind != Kind::Namespace) {
        let key = &object.key;
        let is_named = plan.resolved_intent.delete.uid(key) == object.uid();
        if is_ca_secret(desired, key) && !is_named {
            continue;
        }
        match left_alone_warning(desired, live, object) {
            None => match recreated::unrecoverable_part(desired, live, object) {
                Some(why) => deletions.unique.push((Target::of(object), why)),
                None => deletions.objects.push(Target::of(object)),
            },
            Some(warning) => plan.warnings.push(warning),
        }
    }
    deletions
}

/// Says why `destroy` or `release` leaves an object alone. Returns `None` if this stack certainly created the object.
pub fn left_alone_warning(desired: &Desired, live: &Live, object: &Object) -> Option<Warning> {
    let key = &object.key;
    let inventory = recorded_inventory(desired, live);
    let why = why_not_ours(object, &inventory, InStackFile::of(desired, key), &desired.stack.name)?;
    Some(WarningCode::ObjectLeftAlone.warning(format!("`{key}` is left alone, because {why}")))
}

/// Selects the PVCs to delete, each with its reason. A PVC is deleted if `--delete` names it. If `storage.on_destroy`
/// is `delete`, every PVC with this cluster's data is deleted too.
fn pvcs_to_delete(plan: &Draft, desired: &Desired, live: &Live) -> Vec<(Target, &'static str)> {
    let deletes_by_default = desired.destroys_pvcs();
    let pvcs = live.pvcs.found().into_iter().flatten();
    let targets = pvcs.filter_map(|pvc| {
        let key = pvc_key(desired, pvc);
        let why = if plan.resolved_intent.delete.uid(&key) == Some(&pvc.uid) {
            "requested with `--delete`"
        } else if deletes_by_default && holds_cluster_data(plan, live, pvc) {
            "`storage.on_destroy` is `delete`"
        } else {
            return None;
        };
        Some((Target { key, uid: pvc.uid.clone() }, why))
    });
    targets.collect()
}

/// Returns true if the journal or the PVC's annotation shows that the PVC belongs to this cluster.
fn holds_cluster_data(plan: &Draft, live: &Live, pvc: &Pvc) -> bool {
    let journal = live.journal.found();
    let is_member_pvc =
        journal.is_some_and(|journal| journal.members.values().any(|record| record.pvc_uid == pvc.uid));
    let bootstrap_pvc_uid = journal.and_then(|journal| journal.bootstrap.as_ref()?.pvc_uid.as_ref());
    is_member_pvc
        || bootstrap_pvc_uid == Some(&pvc.uid)
        || (plan.recorded.is_some() && pvc.cluster_id == plan.recorded)
}

fn kept_pvcs<'a>(live: &'a Live, deletions: &'a Deletions) -> impl Iterator<Item = &'a Pvc> {
    let all = live.pvcs.found().into_iter().flatten();
    all.filter(|pvc| !deletions.pvcs.iter().any(|(target, _)| target.uid == pvc.uid))
}

/// Lists the PVCs and CA Secrets that are kept, in the form that `--delete` accepts.
fn kept_pvc_and_ca_names(desired: &Desired, live: &Live, deletions: &Deletions) -> Vec<String> {
    let pvcs = kept_pvcs(live, deletions).map(|pvc| pvc_display_name(desired, pvc));
    let ca_secrets = desired.secrets.iter().map(|secret| &secret.object.key).filter(|key| {
        let exists = live.object(key).is_some();
        exists && is_ca_secret(desired, key) && !deletions.has(key)
    });
    pvcs.chain(ca_secrets.map(|key| Named::from(key).to_string())).collect()
}

fn warn_about_kept_objects(
    plan: &mut Draft,
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'_>,
    deletions: &Deletions,
) {
    let live = &observed.live;
    let is_moving_in = Unfinished::of(desired, observed).is_some_and(|moving| moving.stage != Stage::Serves);
    let kept = kept_pvc_and_ca_names(desired, live, deletions);
    if !kept.is_empty() {
        let apply = if kept_pvcs(live, deletions).next().is_none() {
            "`apply` would use them for a new, empty cluster"
        } else if deletions.pvcs.is_empty()
            && (is_moving_in || served::find_missing_writes(desired, observed).is_some())
        {
            "The PVCs keep all their data"
        } else if deletions.pvcs.is_empty() && snapshot::may_have_moved_out(desired, live) {
            "If you moved the data to another stack with `--move-in`, do not apply this stack file again. \
             Otherwise `apply` brings the cluster back from the kept objects"
        } else if deletions.pvcs.is_empty() {
            "`apply` with the same stack file brings the cluster back from the kept objects"
        } else {
            "Without the deleted PVCs, `apply` cannot bring the cluster back"
        };
        plan.warnings.push(WarningCode::ObjectsKept.warning(format!(
            "kept: {}. {apply}; to delete them as well, name them with `--delete`",
            kept.join(", ")
        )));
    }
    let neighbours = live.known_neighbours();
    if let Some(others) = neighbours.describe() {
        plan.warnings.push(WarningCode::OtherObjectsInNamespace.warning(format!(
            "left alone in `{}`, because they do not belong to this stack: {others}",
            desired.namespace.key
        )));
    }
    if let Some(unread) = neighbours.describe_unread() {
        plan.warnings.push(WarningCode::NamespaceNotListed.warning(format!(
            "there may be other objects in `{}`: {unread} cannot be listed",
            desired.namespace.key
        )));
    }
    let unrecorded = roster.members().filter(|member| member.has_started() && member.record.is_none());
    let unrecorded: Vec<&str> = unrecorded.map(|member| member.name.as_str()).collect();
    // Healthy voters need no warning, because the run records them in the journal before stopping them.
    let is_healthy = |name: &&str| {
        plan.etcd
            .as_ref()
            .is_some_and(|etcd| etcd.has_quorum && etcd.healthy.iter().any(|member| member == name))
    };
    if !unrecorded.iter().all(is_healthy) && !kept.is_empty() && !is_moving_in {
        plan.warnings.push(WarningCode::UnrecordedMembers.warning(format!(
            "the journal has no record of {}: run `apply` first to record all members. The PVC of an \
             unrecorded member cannot be reused after the stack is destroyed",
            unrecorded.join(", ")
        )));
    }
}
