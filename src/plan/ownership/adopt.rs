//! Decides whether an object can be adopted if it has a name that this stack needs, but someone else created it.
//!
//! The user requests an object by name, but the run records its UID. A resumed run therefore needs no flag,
//! and does not adopt a different object with the same name.

use std::collections::BTreeSet;

use super::restored;
use crate::{
    desired::{self, CLUSTER_ID, Desired, STACK_LABEL, Window},
    plan::{
        Blocked, Code, Fact, Intent,
        model::{context::PlanContext, object_owner},
        objects::{between_moves::with_live_membership, immutable},
        recorded_cluster,
        trust::certificates,
    },
    value::{
        field::{
            self, Owner,
            takeover::{self, NOBODY, Predecessor},
        },
        object::{Kind, Named, Object, ObjectKey, selector::selects_labels},
    },
    world::observed::{Live, Lookup, journal::Adopted},
};

/// Returns the desired state of each object to adopt, for a dry run. Objects that must be recreated are left out.
pub fn adoptions(desired: &Desired, live: &Live, intent: &Intent) -> Vec<Object> {
    let requested = requested(desired, live, intent);
    let pending = |object: &&Object| {
        let found = live.object(&object.key);
        found.is_some_and(|found| {
            is_pending(&requested, desired, live, object, found)
                && !immutable::is_recreated_on_adoption(object, found)
        })
    };
    desired
        .objects()
        .into_iter()
        .filter(pending)
        .map(|object| with_live_membership(desired, live, object))
        .collect()
}

/// Returns the objects that `intent` asks to adopt, plus the objects that an unfinished run was adopting.
pub fn requested(desired: &Desired, live: &Live, intent: &Intent) -> BTreeSet<Adopted> {
    let mut adopt = intent.unfinished_run(live).map_or_default(|run| run.resolved_intent.adopt.clone());
    resolve(desired, live, intent, &mut adopt);
    adopt
}

/// Adds the objects that `intent` requests to `adopt`, and returns a blocking reason for each invalid request. On
/// entry, `adopt` holds the objects that an unfinished run was adopting.
pub fn resolve(
    desired: &Desired,
    live: &Live,
    intent: &Intent,
    adopt: &mut BTreeSet<Adopted>,
) -> Vec<Blocked> {
    let mut blocked = Vec::new();
    for named in &intent.adopt {
        let Some(object) = desired.objects().into_iter().find(|object| named.is(&object.key)) else {
            blocked.push(Blocked::because(
                Code::NoSuchObject,
                format!("`{named}` is not part of this stack"),
                "see the plan for the objects that were created by another tool",
            ));
            continue;
        };
        match require_adoptable(desired, live, object) {
            Ok(entry) => {
                adopt.retain(|adopted| adopted.object != object.key);
                adopt.insert(entry);
            }
            Err(_) if adopt.iter().any(|adopted| adopted.object == object.key) => {}
            Err(NotAdoptable::InvalidRequest(reason)) => blocked.push(*reason),
            Err(NotAdoptable::ReportedLater) => {}
        }
    }
    adopt.extend(objects_adopted_with_stateful_set(desired, live, adopt));
    adopt.extend(released_objects_to_adopt(desired, live, adopt));
    if intent.adopt_restored {
        let objects = restored::objects(desired, live)
            .filter_map(|object| require_adoptable(desired, live, object).ok());
        adopt.extend(objects.chain(restored::pvcs(desired, live)));
    }
    blocked
}

/// Returns the Services and the PodDisruptionBudget that are adopted along with another tool's StatefulSet.
fn objects_adopted_with_stateful_set(
    desired: &Desired,
    live: &Live,
    adopt: &BTreeSet<Adopted>,
) -> Vec<Adopted> {
    let members = desired.names.stateful_set();
    if desired.names.inherited.is_nothing() || !adopt.iter().any(|adopted| adopted.object == members) {
        return Vec::new();
    }
    let others = [&desired.peer_service, &desired.client_service].into_iter().chain(&desired.budget);
    let adopted = others.filter_map(|object| {
        live.object(&object.key).filter(|found| is_foreign(desired, found))?;
        require_adoptable(desired, live, object).ok()
    });
    adopted.collect()
}

/// Returns the objects that are adopted along with a released StatefulSet.
fn released_objects_to_adopt(desired: &Desired, live: &Live, adopt: &BTreeSet<Adopted>) -> Vec<Adopted> {
    let released = object_owner::released_stateful_set(desired, live);
    if !released.is_some_and(|set| is_adoption_requested(adopt, set)) {
        return Vec::new();
    }
    let adopted = desired.objects().into_iter().filter_map(|wanted| {
        live.object(&wanted.key).filter(|found| is_as_released(desired, live, wanted, found))?;
        require_adoptable(desired, live, wanted).ok()
    });
    adopted.collect()
}

/// Returns true if the stack has released this object, and nobody has taken it over since.
///
/// `release` deletes the journal, so the evidence is on the object. It still has the stack's `instance` label, and no
/// field manager owns any field that the stack sets. Whoever creates an object with that label owns the label.
fn is_as_released(desired: &Desired, live: &Live, wanted: &Object, found: &Object) -> bool {
    const INSTANCE: &str = "app.kubernetes.io/instance";
    object_owner::is_unclaimed(found)
        && found.label(INSTANCE).is_some_and(|instance| wanted.label(INSTANCE) == Some(instance))
        && describe_deployment_tool(found).is_none()
        && predecessors(desired, live, wanted, found).iter().all(|previous| previous.manager == NOBODY)
}

/// Reports a released stack, if adopting its StatefulSet would also adopt `found`. The reason is the same for all such
/// objects, so that the plan shows it only once.
fn released_stack_reason(desired: &Desired, live: &Live, wanted: &Object, found: &Object) -> Option<Blocked> {
    let set = object_owner::released_stateful_set(desired, live)?;
    let is_included = found.key == set.key || is_as_released(desired, live, wanted, found);
    let is_refused = adoption_refusal(desired, live, &desired.stateful_set, set).is_some()
        || adoption_refusal(desired, live, wanted, found).is_some();
    if !is_included || is_refused {
        return None;
    }
    let reason = format!("`{}` has been released, so this stack no longer manages it", set.key);
    let help = "to manage the stack again, adopt its StatefulSet. That also adopts the other released objects that \
                the stack file describes";
    let flag = Fact::new("adopt it", format!("--adopt {}", Named::from(&set.key)));
    let facts = describe_deployment_tool(set).into_iter().chain([flag]);
    Some(Blocked::because(Code::ForeignObject, reason, help).with_facts(facts))
}

/// Why an object is not adopted.
enum NotAdoptable {
    /// The `--adopt` request is invalid.
    InvalidRequest(Box<Blocked>),
    /// The problem is reported when the object is compared.
    ReportedLater,
}

/// Returns the object's key and UID if it can be adopted.
fn require_adoptable(desired: &Desired, live: &Live, object: &Object) -> Result<Adopted, NotAdoptable> {
    let key = &object.key;
    let nothing_to_adopt = |why: &str| {
        let help = "leave `--adopt` out";
        let reason = Blocked::because(Code::NothingToAdopt, format!("`{key}` {why}"), help);
        Err(NotAdoptable::InvalidRequest(Box::new(reason)))
    };
    if key.kind == Kind::Namespace {
        return nothing_to_adopt("is used as is, no matter who created it");
    }
    match live.objects.get(key) {
        Some(Lookup::Found(found)) if is_foreign(desired, found) || !was_applied_by_us(found) => {
            match adoption_refusal(desired, live, object, found) {
                None => {
                    let uid = found.uid().ok_or(NotAdoptable::ReportedLater)?;
                    Ok(Adopted { object: key.clone(), uid: uid.to_owned() })
                }
                Some(_) if is_foreign(desired, found) => Err(NotAdoptable::ReportedLater),
                Some(why) => nothing_to_adopt(&format!("cannot be adopted: {why}")),
            }
        }
        Some(Lookup::Found(_)) => nothing_to_adopt("already belongs to this stack"),
        Some(Lookup::Absent) | None => nothing_to_adopt("does not exist"),
        Some(Lookup::Failed(_)) => Err(NotAdoptable::ReportedLater),
    }
}

pub(super) fn is_foreign(desired: &Desired, found: &Object) -> bool {
    object_owner::others(found, &desired.stack.name).is_some()
}

/// Returns true if this tool has applied the object. Labels do not prove that: an object restored from a backup has our
/// labels, but the backup tool owns all its fields.
fn was_applied_by_us(found: &Object) -> bool {
    field::owners_without_fields(&found.body).iter().any(Owner::is_us)
}

/// Returns true if `adopt` contains the object, with its current UID.
pub fn is_adoption_requested(adopt: &BTreeSet<Adopted>, found: &Object) -> bool {
    adopt.iter().any(|adopted| adopted.object == found.key && found.uid() == Some(&adopted.uid))
}

/// Returns true if the object was requested, has not been adopted yet, and can be adopted.
pub fn is_pending(
    adopt: &BTreeSet<Adopted>,
    desired: &Desired,
    live: &Live,
    wanted: &Object,
    found: &Object,
) -> bool {
    is_adoption_requested(adopt, found)
        && (is_foreign(desired, found) || !was_applied_by_us(found))
        && adoption_refusal(desired, live, wanted, found).is_none()
}

/// Returns true if the object lacks this stack's labels, or has them but is still waiting to be adopted.
pub fn is_foreign_or_unadopted(
    desired: &Desired,
    live: &Live,
    adopt: &BTreeSet<Adopted>,
    key: &ObjectKey,
) -> bool {
    let Some(found) = live.object(key) else { return false };
    is_foreign(desired, found) || (is_adoption_requested(adopt, found) && !was_applied_by_us(found))
}

/// Returns the field managers that give up their fields when the object is adopted.
pub fn predecessors(desired: &Desired, live: &Live, wanted: &Object, found: &Object) -> Vec<Predecessor> {
    takeover::predecessors(&found.body, &with_live_membership(desired, live, wanted).body)
}

/// Formats the names of an object's previous field managers for a message, without duplicates.
pub fn makers(predecessors: &[Predecessor]) -> String {
    let names: BTreeSet<&str> = predecessors.iter().map(|predecessor| predecessor.manager.as_str()).collect();
    match names.into_iter().collect::<Vec<_>>().as_slice() {
        // An earlier run either released the object, or was interrupted after taking its fields.
        [] => "an earlier run of this tool".to_owned(),
        [NOBODY] => "an unknown tool or user".to_owned(),
        names => names.join(", "),
    }
}

/// Reports that an object belongs to someone else, with its origin and what the user can do.
pub fn foreign_object_reason(
    context: PlanContext<'_>,
    wanted: &Object,
    found: &Object,
    whose: &str,
) -> Blocked {
    let PlanContext { desired, observed, .. } = context;
    if let Some(reason) = released_stack_reason(desired, &observed.live, wanted, found) {
        return reason;
    }
    let key = &wanted.key;
    let (can_adopt, adoption_fact) = match adoption_refusal(desired, &observed.live, wanted, found) {
        None => (true, Fact::new("adopt it", format!("--adopt {}", Named::from(key)))),
        Some(why) => (false, Fact::new("stays", format!("it cannot be adopted: {why}"))),
    };
    if can_adopt && is_policy_of_adopted_cluster(desired, &observed.live, found) {
        let reason = format!(
            "`{key}` selects the members, but does not belong to this stack. Adopting a cluster does not \
             adopt or delete its existing NetworkPolicy"
        );
        let help = "to replace the rules of this NetworkPolicy, check that no chart still manages it, \
             list your clients in `network.allow_clients`, and adopt it. To keep the existing rules, \
             remove `network.policy` from the stack file";
        return Blocked::because(Code::ForeignObject, reason, help).with_facts([adoption_fact]);
    }
    let reason = format!("`{key}` exists and does not belong to this stack: {whose}");
    let adopt_it = if can_adopt { "adopt it, or " } else { "" };
    let help = format!("{adopt_it}choose another stack name or namespace");
    Blocked::because(Code::ForeignObject, reason, help)
        .with_facts(origin_facts(found).into_iter().chain([adoption_fact]))
}

/// Returns true for a NetworkPolicy that selects the members of an adopted cluster.
fn is_policy_of_adopted_cluster(desired: &Desired, live: &Live, found: &Object) -> bool {
    let Some(set) = live.object(&desired.names.stateful_set()) else { return false };
    let is_adopted = !desired.names.inherited.labels.is_empty() && !is_foreign(desired, set);
    let pod_labels = &set.body["spec"]["template"]["metadata"]["labels"];
    found.key.kind == Kind::NetworkPolicy
        && is_adopted
        && selects_labels(&found.body["spec"]["podSelector"], pod_labels)
}

/// Describes who created an object, and which tool may apply it again.
pub fn origin_facts(found: &Object) -> Vec<Fact> {
    creator_fact(found).into_iter().chain(describe_deployment_tool(found)).collect()
}

fn creator_fact(found: &Object) -> Option<Fact> {
    let owners = field::owners(&found.body).into_iter().filter(|owner| owner.subresource.is_none());
    let describe = |owner: Owner| {
        let time = owner.time.map_or_default(|time| format!(", {time}"));
        format!("{} ({}{time})", owner.manager, owner.operation)
    };
    let managers: Vec<String> = owners.map(describe).collect();
    (!managers.is_empty()).then(|| Fact::new("made by", managers.join("; ")))
}

/// Names the Helm release, or the Flux or Argo CD resource, that may apply the object again.
fn describe_deployment_tool(found: &Object) -> Option<Fact> {
    let helm = || {
        let name = found.annotation("meta.helm.sh/release-name")?;
        let namespace = found.annotation("meta.helm.sh/release-namespace");
        let place = namespace.map_or_default(|namespace| format!("{namespace}/"));
        Some(format!("Helm release `{place}{name}`"))
    };
    let what = object_owner::gitops_resource_name(found).or_else(helm)?;
    Some(Fact::new("part of", format!("{what}, which may apply it again")))
}

/// Explains why an object cannot be adopted, even on request. Returns `None` if it can be.
fn adoption_refusal(desired: &Desired, live: &Live, wanted: &Object, found: &Object) -> Option<String> {
    if let Some(owner) = object_owner::first_owner_reference(found) {
        return Some(format!("it belongs to {owner}, which controls its lifecycle"));
    }
    if let Some(stack) = found.label(STACK_LABEL).filter(|stack| *stack != desired.stack.name) {
        return Some(format!("it belongs to stack `{stack}`"));
    }
    if found.body.pointer("/metadata/deletionTimestamp").is_some() {
        return Some("it is being deleted".to_owned());
    }
    match found.key.kind {
        Kind::Secret => secret_refusal(live, wanted, found),
        Kind::Service => service_refusal(wanted, found),
        Kind::ConfigMap if found.key == desired.bootstrap.key => bootstrap_list_refusal(desired, live, found),
        Kind::StatefulSet => stateful_set_refusal(desired, live, wanted, found),
        _ => None,
    }
}

fn secret_refusal(live: &Live, wanted: &Object, found: &Object) -> Option<String> {
    if let Some(others) = certificates::describe_unrelated_keys(&found.key, live) {
        return Some(format!(
            "it also holds {others}, which would be deleted when the next certificate is \
                             issued"
        ));
    }
    let kind = |object: &Object| object.body["type"].as_str().unwrap_or("Opaque").to_owned();
    let wanted = kind(wanted);
    let actual = kind(found);
    if wanted != actual {
        return Some(format!(
            "its `type` is `{actual}`, not `{wanted}`, and the type of a Secret is immutable"
        ));
    }
    let is_immutable = found.body["immutable"] == true;
    is_immutable.then(|| "it is `immutable`, so its certificate could not be renewed".to_owned())
}

fn service_refusal(wanted: &Object, found: &Object) -> Option<String> {
    match (immutable::is_headless(wanted), immutable::is_headless(found)) {
        (true, false) => Some("it has a cluster IP (`spec.clusterIP`), which cannot be removed".to_owned()),
        (false, true) => {
            Some("it is headless (`spec.clusterIP` is None), which cannot be changed".to_owned())
        }
        _ => None,
    }
}

/// Refuses a bootstrap ConfigMap that is not sealed or does not belong to this stack. Such a ConfigMap could let a
/// member start without data.
fn bootstrap_list_refusal(desired: &Desired, live: &Live, found: &Object) -> Option<String> {
    if !matches!(recorded_cluster(desired, live), Ok(Some(_))) && !live.is_restored() {
        return Some(
            "no cluster is recorded for this stack, so this bootstrap ConfigMap may belong to another \
             cluster"
                .to_owned(),
        );
    }
    let sealed = Window::read(&desired.names, found) == Some(Window::Sealed);
    (!sealed || desired::token(found).is_none_or(str::is_empty)).then(|| {
        "its contents do not match this stack's sealed bootstrap ConfigMap, and could let a member start \
         without data"
            .to_owned()
    })
}

/// Refuses a StatefulSet unless it runs the recorded cluster and its immutable fields match. If the stack
/// file has `[inherited]`, `adopt_cluster` does the checking instead.
fn stateful_set_refusal(desired: &Desired, live: &Live, wanted: &Object, found: &Object) -> Option<String> {
    if !desired.names.inherited.is_nothing() {
        return None;
    }
    if let Some(why) = cluster_id_mismatch(live, found) {
        return Some(why);
    }
    let path = immutable::immutable_differences(wanted, found).into_iter().next()?.path;
    Some(format!("its `{path}` differs, and that StatefulSet field is immutable"))
}

/// Checks that the StatefulSet belongs to the cluster on the volumes. Returns the reason if that is in doubt.
fn cluster_id_mismatch(live: &Live, found: &Object) -> Option<String> {
    let journal = live.journal.found();
    let annotated_id = found.annotation(CLUSTER_ID).map(str::parse);
    // Until a restore records its new cluster, the StatefulSet has the previous cluster's ID, or none.
    let is_behind = match &annotated_id {
        Some(Ok(id)) => journal.is_some_and(|journal| journal.is_dormant(*id)),
        Some(Err(_)) => false,
        None => live.is_restored() || journal.is_some_and(|journal| journal.previous().is_some()),
    };
    // Fall back to the PVC annotations, because `release` deletes the journal.
    let id_on_pvcs = || live.pvcs.found()?.iter().find_map(|pvc| pvc.cluster_id);
    match (journal.and_then(|journal| journal.cluster_id).or_else(id_on_pvcs), annotated_id) {
        _ if is_behind => None,
        (None, _) => Some("no cluster is recorded here, and the stack file has no `[inherited]`".to_owned()),
        (Some(recorded), Some(Ok(id))) if recorded == id => None,
        (Some(recorded), Some(_)) => {
            Some(format!("it belongs to another cluster, not to the recorded cluster {recorded}"))
        }
        (Some(recorded), None) => {
            Some(format!("it has no `{CLUSTER_ID}` annotation to show that it belongs to cluster {recorded}"))
        }
    }
}
