//! Hashes each part of a plan separately, so that comparing two plans shows which parts differ.
//!
//! The hashes cover what the reviewer saw and its inputs: the validated stack, the live and proposed objects,
//! and the members. They leave out values that change on their own (resource versions, status, the leader) and
//! values that depend on who runs the command and when (context names, permissions, the time). They also leave out the
//! wording of checks, warnings and errors, so rewording those invalidates no approval.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::same_action::hashes_for_digest;
use crate::{
    desired::Desired,
    plan::{Action, Change, Draft, Foreign, Verb, model::change},
    value::{
        canonical::sha256,
        object::{Kind, ObjectKey},
        version::PLAN_SEMANTICS,
    },
    world::observed::{DryRun, Live, Lookup, Members, Observed, Pvc, ResolvedIntent, SecretFacts},
};

/// SHA-256 of each part of a plan, 64 hexadecimal digits each.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Basis {
    /// The version of the plan format. This is a plain number, not a hash.
    pub semantics: u32,
    /// The validated stack file.
    pub stack: String,
    /// The requested one-time operations.
    pub asked_for: String,
    /// The UID of the namespace or, if it does not exist yet, of the Kubernetes cluster.
    pub cluster: String,
    /// The current and planned state of each object.
    #[schemars(with = "BTreeMap<String, String>")]
    pub objects: BTreeMap<ObjectKey, String>,
    /// The UID of each member's PVC and whether it is being deleted: plain text, not a
    /// hash.
    #[serde(rename = "claims", default)]
    pub pvcs: BTreeMap<String, String>,
    /// The foreign fields of each object.
    #[schemars(with = "BTreeMap<String, String>")]
    pub foreign: BTreeMap<ObjectKey, String>,
    /// The members.
    pub members: String,
    /// The steps, the objects and members that they delete or adopt, and the results of admission checks.
    pub steps: String,
}

/// Hashes a plan, part by part. `dry_runs` are the checks of pods and PVCs that an approval covers.
pub fn basis(plan: &Draft, desired: &Desired, observed: &Observed, dry_runs: &[Value]) -> Basis {
    let imported = desired.names.imported();
    let keys = || observed.live.objects.keys();
    let affected_identities =
        plan.steps.iter().flat_map(|step| &step.actions).filter_map(deleted_or_adopted_identity);
    let foreign = |key: &ObjectKey| {
        let on_object = plan.foreign.iter().filter(|foreign| foreign.key == *key);
        let set: Vec<Value> = on_object.map(foreign_field_input).collect();
        (!set.is_empty()).then(|| (key.clone(), sha256(&json!(set))))
    };
    let mut operations = operations_input(&plan.resolved_intent, &observed.live);
    if let Some(accounts) = &plan.adopted_accounts {
        operations["adopted_accounts"] = json!(accounts);
    }
    Basis {
        semantics: PLAN_SEMANTICS,
        stack: sha256(&json!(desired.stack)),
        asked_for: sha256(&operations),
        cluster: sha256(&cluster_identity(observed)),
        objects: keys()
            .chain(&imported)
            .map(|key| (key.clone(), sha256(&object_input(plan, observed, key))))
            .collect(),
        pvcs: observed.live.pvcs.found().into_iter().flatten().map(pvc_entry).collect(),
        foreign: keys().filter_map(foreign).collect(),
        members: sha256(&membership_input(&observed.members)),
        steps: sha256(&json!({
            "actions": hashes_for_digest(plan, &observed.live),
            "goes": affected_identities.collect::<Vec<_>>(),
            "dry_runs": dry_runs,
            "rollback": plan.rollback.filter(|rollback| rollback.is_promised()),
        })),
    }
}

fn pvc_entry(Pvc { name, uid, terminating, .. }: &Pvc) -> (String, String) {
    let suffix = if *terminating { ", being deleted" } else { "" };
    (name.clone(), format!("uid {uid}{suffix}"))
}

/// Returns an object's live state together with its dry-run result.
fn object_input(plan: &Draft, observed: &Observed, key: &ObjectKey) -> Value {
    let dry_run = observed.dry_runs.get(key).filter(|dry_run| !is_unaltered_role_binding(plan, key, dry_run));
    let object = observed.live.object(key);
    json!({
        "uid": object.and_then(|object| object.uid()),
        "live": object.map(|object| change::stable(&object.body)),
        "proposed": dry_run.map(dry_run_input),
        "secret": observed.live.secrets.get(key).map(secret_input),
    })
}

/// Returns true if the plan creates this RoleBinding, and its dry run was impossible or showed nothing new.
///
/// Only an administrator can dry-run a binding to a Role that does not exist yet. Such a result is not hashed, so that
/// the Helm chart's Job gets the same digest as the administrator who reviewed the plan.
fn is_unaltered_role_binding(plan: &Draft, key: &ObjectKey, dry_run: &DryRun) -> bool {
    if key.kind != Kind::RoleBinding {
        return false;
    }
    let is_creation = |change: &&Change| change.key == *key && change.verb == Verb::Create;
    let Some(creation) = plan.changes.iter().find(is_creation) else { return false };
    match dry_run {
        DryRun::Accepted { object, warnings } => {
            warnings.is_empty() && change::stable(&object.body) == creation.wanted
        }
        DryRun::NamespaceMissing => true,
        DryRun::Conflict { .. } | DryRun::Exists | DryRun::Rejected { .. } | DryRun::Failed(_) => false,
    }
}

/// Returns the requested operations in the form in which they are hashed.
///
/// The UIDs of the pods to restart are left out, because a pod that is recreated in the meantime should still be
/// restarted. If the latest run has finished, we hash its start time instead. This ensures that one approval covers
/// only one restart.
fn operations_input(resolved_intent: &ResolvedIntent, live: &Live) -> Value {
    let mut value = json!(resolved_intent);
    let runs = live.journal.found().into_iter().flat_map(|journal| &journal.run);
    let last = runs.filter(|run| run.finished_at.is_some()).map(|run| run.started_at).next();
    let since = if resolved_intent.restart.is_empty() { None } else { last };
    value["restart"] = json!([resolved_intent.restart.keys().collect::<Vec<_>>(), since]);
    value["repairs"] = json!(Vec::from_iter(resolved_intent.repairs.keys()));
    // The snapshot may have a different path on another machine.
    for pointer in ["/restore/source/snapshot", "/put_back/origin/snapshot"] {
        value.pointer_mut(pointer).and_then(Value::as_object_mut).map(|snapshot| snapshot.remove("path"));
    }
    value
}

/// Identifies a foreign field, its value and its manager. The time of the write is left out.
fn foreign_field_input(foreign: &Foreign) -> Value {
    let Foreign { uid, field, manager, fingerprint, .. } = foreign;
    json!([uid, field, manager, fingerprint])
}

/// Identifies what an action deletes or adopts, so that the approval does not cover a different object or member
/// with the same name.
fn deleted_or_adopted_identity(action: &Action) -> Option<Value> {
    match action {
        Action::RemoveMember { id, peer_url, .. } => Some(json!([peer_url, id])),
        Action::DeletePvc { pvc, uid, .. }
        | Action::DiscardBootstrapPvc { pvc, uid, .. }
        | Action::RecreateUnboundPvc { pvc, uid, .. } => Some(json!([pvc, uid])),
        Action::Empty { name, pvc_uid, .. } => Some(json!([name, pvc_uid])),
        Action::Adopt { object, uid, .. } => Some(json!([object.key.to_string(), uid])),
        Action::Delete { key, uid } | Action::DeleteNamespace { key, uid } => {
            Some(json!([key.to_string(), uid]))
        }
        Action::AddLearner { .. }
        | Action::AdoptCluster { .. }
        | Action::Apply { .. }
        | Action::BeginBootstrap
        | Action::Bind { .. }
        | Action::ChangeAuth { .. }
        | Action::Compact
        | Action::CreateNamespace { .. }
        | Action::CreatePod { .. }
        | Action::Defragment { .. }
        | Action::DeleteRecords
        | Action::Disarm
        | Action::DisarmStopHook { .. }
        | Action::Downgrade { .. }
        | Action::EndPods { .. }
        | Action::FlushLogs
        | Action::ForgetCluster
        | Action::ForgetMember { .. }
        | Action::GiveSourceBack
        | Action::Grow { .. }
        | Action::Issue { .. }
        | Action::LabelPvc { .. }
        | Action::MoveIn { .. }
        | Action::Orphan { .. }
        | Action::Promote { .. }
        | Action::ProtectPvc { .. }
        | Action::RestoreKeys { .. }
        | Action::ReadVolumes { .. }
        | Action::RecordCluster
        | Action::RecordMember { .. }
        | Action::RecordVersion { .. }
        | Action::Release { .. }
        | Action::RemoveField { .. }
        | Action::RequireExpect
        | Action::RecordCertificates { .. }
        | Action::RevokeCertificates { .. }
        | Action::Restart { .. }
        | Action::RestartTogether { .. }
        | Action::Restore { .. }
        | Action::SaveSurvivors { .. }
        | Action::HideHelmRelease { .. }
        | Action::SetPeerUrls { .. }
        | Action::Snapshot
        | Action::StageSnapshot { .. }
        | Action::StartAgain { .. }
        | Action::StopMembers { .. }
        | Action::StopRequiringExpect { .. }
        | Action::TakeOutOfRelease { .. } => None,
    }
}

/// Returns the namespace's UID or, if the namespace does not exist yet, the Kubernetes cluster's UID.
fn cluster_identity(observed: &Observed) -> Value {
    let namespaces = observed.live.objects.iter().filter(|(key, _)| key.namespace.is_none());
    let uid = namespaces.filter_map(|(_, lookup)| lookup.found()?.uid()).next();
    match (uid, &observed.live.target.cluster_uid) {
        (Some(uid), _) => json!({ "namespace": uid }),
        (None, Lookup::Found(uid)) => json!({ "cluster": uid }),
        (None, _) => Value::Null,
    }
}

/// Returns the facts about a Secret. Of a part that cannot be read, only that fact is kept.
fn secret_input(facts: &SecretFacts) -> Value {
    let mut value = json!(facts);
    for pointer in ["/certificate/Err", "/clients/Err"] {
        value.pointer_mut(pointer).map(Value::take);
    }
    value
}

fn dry_run_input(dry_run: &DryRun) -> Value {
    match dry_run {
        DryRun::Accepted { object, warnings } => {
            json!({ "object": change::stable(&object.body), "warnings": warnings })
        }
        DryRun::Conflict { conflicts, forced } => {
            json!({ "conflicts": conflicts, "forced": dry_run_input(forced) })
        }
        DryRun::Exists => json!("exists"),
        DryRun::Rejected { message, fields } => json!({ "rejected": message, "fields": fields }),
        DryRun::NamespaceMissing => json!("namespace missing"),
        DryRun::Failed(_) => json!("failed"),
    }
}

fn membership_input(members: &Members) -> Value {
    match members {
        Members::Read(etcd_state) => {
            let membership = &etcd_state.membership;
            let list: Vec<Value> = membership
                .members
                .iter()
                .map(|member| json!([member.id, member.name, member.peer_urls, member.role]))
                .collect();
            json!({ "cluster_id": membership.cluster_id, "members": list })
        }
        Members::NotRunning => json!("not running"),
        Members::Failed(_) => json!("unread"),
    }
}
