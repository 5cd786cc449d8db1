//! Constructors for the actions that many kinds of step share.
//!
//! An action that writes an object carries the body to apply at that point in the run, and the UID that the live
//! object is expected to have.

use std::collections::BTreeMap;

use serde_json::json;

use super::{
    Action, Change, Expects, IssueReason, Placeholder, Precondition, RestartReason, Verb,
    compare::Comparison,
    data::snapshot::Snapshot,
    model::context::PlanContext,
    objects::{
        between_moves::{
            with_cluster_id, with_data_directory, with_live_cluster_token, with_live_membership,
        },
        immutable,
        recreate::Recreated,
    },
    ownership::field_owner,
};
use crate::{
    desired::{self, Desired, SecretRequest, Window, with_replicas},
    value::{
        certificate::Writes,
        data_directory,
        field::takeover::{self, Predecessor},
        object::{Object, ObjectKey},
    },
    world::observed::Live,
};

/// The inputs for building a plan's steps.
pub struct Inputs<'a> {
    pub context: PlanContext<'a>,
    /// Short for `context.desired`, which almost every step needs.
    pub desired: &'a Desired,
    /// Short for `context.observed.live`.
    pub live: &'a Live,
    /// Certificates to issue, by Secret.
    pub issues: BTreeMap<ObjectKey, IssueReason>,
    /// Objects to create or change.
    pub changed: Vec<ObjectKey>,
    /// The objects to adopt, with their previous managers.
    pub adopting: BTreeMap<ObjectKey, Vec<Predecessor>>,
    /// Objects to delete because the stack file no longer names them, with their UIDs.
    pub pruned: Vec<(ObjectKey, String)>,
    /// Objects to recreate because an immutable field differs, each with details of how it is recreated.
    pub recreated: BTreeMap<ObjectKey, Recreated>,
    /// The snapshot to take before members or data are deleted.
    pub snapshot: Snapshot,
}

impl<'a> Inputs<'a> {
    /// Copies what the steps need from `comparison`, which the planners go on changing while they build the steps.
    pub fn of(context: PlanContext<'a>, comparison: &Comparison, snapshot: Snapshot) -> Self {
        let PlanContext { desired, observed, removals, .. } = context;
        // Foreign fields are removed in a separate step, so an object with no other changes needs no apply.
        let only_removes_fields = |change: &Change| {
            let is_removed = |path: &str| {
                removals.iter().any(|removal| removal.key == change.key && removal.field == path)
            };
            !change.fields.is_empty() && change.fields.iter().all(|field| is_removed(&field.path))
        };
        let applied = comparison.changes.iter().filter(|change| !only_removes_fields(change));
        let adopted = comparison.changes.iter().filter(|change| change.verb == Verb::Adopt);
        Inputs {
            context,
            desired,
            live: &observed.live,
            issues: comparison.issues.clone(),
            changed: applied.map(|change| change.key.clone()).collect(),
            adopting: adopted.map(|change| (change.key.clone(), change.adopting.clone())).collect(),
            pruned: comparison.pruned.clone(),
            recreated: comparison.recreated.clone(),
            snapshot,
        }
    }
}

/// Applies an object. If the object needs the install's ID or the client Service's cluster IP, and the journal or the
/// Service does not exist yet, the executor fills the value in.
pub fn apply(inputs: &Inputs<'_>, object: &Object, mut placeholders: Vec<Placeholder>) -> Action {
    if !desired::install::unknown_pointers(&object.body).is_empty() {
        placeholders.push(Placeholder::Install);
    }
    let key = &object.key;
    let take = field_owner::fields_to_take(inputs.live, inputs.context.resolved_intent, key);
    Action::Apply { object: object.clone(), expects: expected_identity(inputs, key), placeholders, take }
}

/// Issues a certificate.
pub fn issue(inputs: &Inputs<'_>, secret: &SecretRequest, reason: IssueReason, writes: Writes) -> Action {
    let SecretRequest { object, request, ca, copy_of } = secret.clone();
    let ca = ca.or(copy_of);
    let take = field_owner::fields_to_take(inputs.live, inputs.context.resolved_intent, &object.key);
    Action::Issue {
        expects: expected_identity(inputs, &object.key),
        object,
        request,
        ca,
        writes,
        reason,
        take,
    }
}

pub fn expected_identity(inputs: &Inputs<'_>, key: &ObjectKey) -> Expects {
    match inputs.live.object(key).and_then(Object::uid) {
        Some(uid) => Expects::Uid(uid.to_owned()),
        None => Expects::Absent,
    }
}

/// Returns the body to apply outside membership steps. The fields that those steps control keep their live values.
pub fn with_live_membership_fields(inputs: &Inputs<'_>, object: &Object) -> Object {
    with_live_membership(inputs.desired, inputs.live, object)
}

/// Applies the StatefulSet of a bootstrapped cluster with the given replica count. See `stateful_set` for how
/// immutable fields are handled.
pub fn apply_with_replicas(inputs: &Inputs<'_>, is_recreation_pending: bool, replicas: usize) -> Action {
    let cluster_id = inputs.context.recorded;
    let body =
        with_cluster_id(with_replicas(&stateful_set(inputs, is_recreation_pending), replicas), cluster_id);
    let placeholders = if cluster_id.is_some() { Vec::new() } else { vec![Placeholder::ClusterId] };
    apply(inputs, &body, placeholders)
}

/// Returns the StatefulSet to apply. Its immutable fields keep their live values, unless an earlier step has deleted
/// the live StatefulSet.
pub fn stateful_set(inputs: &Inputs<'_>, is_recreation_pending: bool) -> Object {
    let wanted = &inputs.desired.stateful_set;
    let is_new = inputs.recreated.contains_key(&wanted.key) && !is_recreation_pending;
    let live = if is_new { None } else { inputs.live.object(&wanted.key) };
    live.map_or_else(|| wanted.clone(), |live| immutable::with_live_immutable_fields(wanted, live))
}

/// Applies the bootstrap ConfigMap with the given `Window`, which says which members may start without data.
///
/// The live cluster token is kept. If no token exists yet, the executor fills one in: the first member gets a new
/// token, and the members that join it reuse that token. After the bootstrap, pods still read a token, but its value
/// does not matter.
pub fn window(inputs: &Inputs<'_>, window: &Window) -> Action {
    let Desired { stack, names, .. } = inputs.desired;
    let joins_first_member = inputs.context.starts_empty() && *window != Window::Bootstrapping;
    let token_placeholder = if joins_first_member { Placeholder::LiveToken } else { Placeholder::NewToken };
    let window = with_live_cluster_token(
        desired::window(stack, names, window),
        inputs.live.object(&names.bootstrap()),
    );
    let mut placeholders =
        if desired::token(&window).is_some() { Vec::new() } else { vec![token_placeholder] };
    let data_dir = inputs.context.planned_data_dir();
    match data_dir.as_deref() {
        None => placeholders.push(Placeholder::DataDir),
        Some(data_dir) if joins_first_member && data_directory::is_named(data_dir) => {
            placeholders.push(Placeholder::LiveDataDir)
        }
        Some(_) => {}
    }
    apply(inputs, &with_data_directory(window, names, data_dir.as_deref()), placeholders)
}

pub fn record_member(inputs: &Inputs<'_>, ordinal: usize) -> Action {
    let names = &inputs.desired.names;
    Action::RecordMember {
        ordinal,
        name: names.member(ordinal),
        peer_url: names.peer_url(ordinal),
        pvc: (!names.data_in_pods).then(|| pvc_without_spec(inputs, ordinal)),
    }
}

/// Restarts a member by deleting its pod.
pub fn restart_pod(inputs: &Inputs<'_>, ordinal: usize, why: RestartReason, hand_over: Vec<usize>) -> Action {
    let name = inputs.desired.names.member(ordinal);
    let pod_uid = pod_uid(inputs, ordinal);
    Action::Restart { ordinal, name, pod_uid, why, hand_over }
}

/// Returns a member's PVC without a spec, for applying annotations.
pub fn pvc_without_spec(inputs: &Inputs<'_>, ordinal: usize) -> Object {
    let key = inputs.desired.names.pvc(ordinal);
    let mut body = json!({
        "apiVersion": key.kind.api_version(),
        "kind": key.kind.to_string(),
        "metadata": { "name": key.name, "namespace": key.namespace },
    });
    if let Some(prefix) = &inputs.desired.names.data_dir_prefix {
        body["metadata"]["annotations"][desired::DATA_DIR_PREFIX] = json!(prefix);
    }
    Object { key, body }
}

/// Requires that the object has gained no foreign fields since planning. Deleting an object loses its foreign
/// fields, and the user has only approved the losses that the plan showed.
pub fn no_new_foreign_fields(inputs: &Inputs<'_>, key: &ObjectKey) -> Precondition {
    let live = inputs.live.object(key);
    let these = live.map_or_default(|live| takeover::others(&live.body));
    Precondition::SetByThese { key: key.clone(), these }
}

pub fn uid(inputs: &Inputs<'_>, key: &ObjectKey) -> String {
    let live = inputs.live.object(key);
    live.and_then(Object::uid).unwrap_or_default().to_owned()
}

pub fn pvc_uid(inputs: &Inputs<'_>, ordinal: usize) -> String {
    let pvc = inputs.context.roster.at(ordinal).and_then(|member| member.pvc);
    pvc.map_or_default(|pvc| pvc.uid.clone())
}

pub fn pod_uid(inputs: &Inputs<'_>, ordinal: usize) -> String {
    let pod = inputs.context.roster.at(ordinal).and_then(|member| member.pod);
    pod.map_or_default(|pod| pod.uid.clone())
}
