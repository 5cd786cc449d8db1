//! Builds the steps that destroy or release a stack.
//!
//! Clients are disconnected before the final snapshot, and the members stop before anything they use is deleted. The
//! journal is deleted after the PVCs, so that no data is ever left without a record.

use super::pruning::permanent_cost;
use crate::{
    desired::Desired,
    plan::{Action, Cost, Expects, Precondition, Step, Wait},
    value::object::{Kind, Object, ObjectKey},
};

/// A live object to delete or release.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    /// The object's kind, namespace and name.
    pub key: ObjectKey,
    /// The UID, which distinguishes the object from a later one with the same name.
    pub uid: String,
}

impl Target {
    /// Targets a live object.
    pub fn of(object: &Object) -> Self {
        Target { key: object.key.clone(), uid: object.uid().unwrap_or_default().to_owned() }
    }

    fn delete(&self) -> Action {
        Action::Delete { key: self.key.clone(), uid: self.uid.clone() }
    }
}

/// What is deleted with a stack, and what stays.
#[derive(Clone, Debug, Default)]
pub struct Deletions {
    /// Objects that this tool applied and could create again.
    pub objects: Vec<Target>,
    /// Secrets whose contents cannot be recreated, each with an explanation for the step title.
    pub unique: Vec<(Target, String)>,
    /// Members whose pods exist, by ordinal.
    pub pods: Vec<usize>,
    /// PVCs to delete, each with an explanation for the step title.
    pub pvcs: Vec<(Target, &'static str)>,
    /// Whether deleting the pods also deletes the members' data.
    pub data_in_pods: bool,
    /// The ordinals whose PVCs are kept.
    pub stay: Vec<usize>,
    /// The namespace, if it is deleted along with everything left in it.
    pub namespace: Option<Target>,
    /// Whether a snapshot is saved first.
    pub snapshot: bool,
    /// How to disconnect the clients before the snapshot.
    pub disconnect: Option<Disconnect>,
    /// Whether the journal and the lock are deleted.
    pub records: bool,
}

/// How clients are disconnected while members still run.
#[derive(Clone, Debug)]
pub struct Disconnect {
    /// The live StatefulSet, changed so that members only accept clients from inside their own pods.
    pub stateful_set: Object,
    /// The StatefulSet's UID.
    pub uid: String,
    /// Every ordinal that may have a pod when the step runs.
    pub all: Vec<usize>,
    /// The ordinals to wait for: members that respond now and are expected to survive the restart.
    pub back: Vec<usize>,
}

impl Deletions {
    /// Returns the objects to delete that this tool applied: both `objects` and `unique`.
    pub fn applied(&self) -> impl Iterator<Item = &Target> {
        self.objects.iter().chain(self.unique.iter().map(|(target, _)| target))
    }

    /// Returns true if any member's data is deleted.
    pub fn deletes_data(&self) -> bool {
        self.data_in_pods || !self.pvcs.is_empty()
    }

    /// Returns true if `key` is among the objects that `applied` returns.
    pub fn has(&self, key: &ObjectKey) -> bool {
        self.applied().any(|target| target.key == *key)
    }
}

/// Returns the steps that destroy a stack.
pub fn destroy(desired: &Desired, deletions: &Deletions) -> Vec<Step> {
    let names = &desired.names;
    let find_target = |key: &ObjectKey| deletions.objects.iter().find(|target| target.key == *key);
    let mut steps = Vec::new();
    steps.extend(find_target(&names.guard(Kind::Deployment)).and_then(|guard| stop_guard_step(&[guard])));
    let no_clients = ": new clients can no longer find the cluster";
    steps.extend(
        find_target(&names.client_service()).and_then(|service| delete_objects_step(&[service], no_clients)),
    );
    steps.extend(deletions.disconnect.as_ref().map(|how| disconnect_clients_step(desired, deletions, how)));
    if deletions.snapshot {
        steps.push(Step::snapshot());
    }
    steps.extend(stop_members_step(desired, deletions, find_target(&names.stateful_set())));
    let already_deleted = [names.guard(Kind::Deployment), names.client_service(), names.stateful_set()];
    let rest = deletions.objects.iter().filter(|target| !already_deleted.contains(&target.key));
    let (secrets, others): (Vec<&Target>, Vec<&Target>) =
        rest.partition(|target| target.key.kind == Kind::Secret);
    let cas = [names.client_ca(), names.peer_ca()];
    let (cas, leaves): (Vec<&Target>, Vec<&Target>) =
        secrets.into_iter().partition(|target| cas.contains(&target.key));
    steps.extend(delete_objects_step(&others, ""));
    steps.extend(delete_objects_step(&leaves, ": `apply` can issue their certificates again"));
    steps.extend(deletions.unique.iter().filter_map(|(target, why)| delete_permanently_step(target, why)));
    let trust = "no new member or client will trust the certificates it signed";
    steps.extend(cas.into_iter().filter_map(|target| delete_permanently_step(target, trust)));
    steps.extend(deletions.pvcs.iter().filter_map(|(target, why)| delete_pvc_step(target, why)));
    steps.extend(deletions.namespace.as_ref().map(delete_namespace_step));
    if deletions.records {
        steps.push(delete_records_step());
    }
    if deletions.snapshot
        && deletions.deletes_data()
        && let Some(first) = steps.first_mut()
    {
        first.before.push(Precondition::SameData);
    }
    steps
}

/// Builds the step that deletes the guard's objects. It must come first, or the guard would try to repair what
/// later steps delete.
pub fn stop_guard_step(targets: &[&Target]) -> Option<Step> {
    delete_objects_step(targets, ": the guard stops")
}

/// Builds the step that disconnects the clients. All members restart at once, since availability no longer matters.
fn disconnect_clients_step(desired: &Desired, deletions: &Deletions, how: &Disconnect) -> Step {
    let Disconnect { stateful_set, uid, all, back } = how;
    let together = if deletions.pods.len() > 1 { " together" } else { "" };
    let title = format!(
        "disconnect all clients: restart {}{together} with connections allowed only from inside the pods",
        member_names(desired, &deletions.pods)
    );
    let apply = Action::Apply {
        object: stateful_set.clone(),
        expects: Expects::Uid(uid.clone()),
        placeholders: Vec::new(),
        take: Vec::new(),
    };
    let restart = Action::RestartTogether { ordinals: all.clone() };
    Step::new(title, vec![apply, restart]).waits_for([Wait::Back { ordinals: back.clone() }])
}

fn member_names(desired: &Desired, ordinals: &[usize]) -> String {
    ordinals.iter().map(|ordinal| desired.names.member(*ordinal)).collect::<Vec<_>>().join(", ")
}

/// Builds the step that stops all members at once. A cluster that is being destroyed does not need a quorum.
fn stop_members_step(
    desired: &Desired,
    deletions: &Deletions,
    stateful_set: Option<&Target>,
) -> Option<Step> {
    if stateful_set.is_none() && deletions.pods.is_empty() {
        return None;
    }
    let ordinals = deletions.pods.clone();
    let pods = member_names(desired, &ordinals);
    let title = match (stateful_set, deletions.pods.as_slice()) {
        (Some(set), []) => format!("delete {}, which has no pods", set.key),
        (Some(set), [_]) => format!("delete {}: {pods} stops; wait until it is gone", set.key),
        (Some(set), _) => {
            format!(
                "delete {}: {pods} stop together and the cluster becomes unavailable; wait until they are \
                 gone",
                set.key
            )
        }
        (None, [_]) => format!("delete {pods}, left behind by a deleted StatefulSet; wait until it is gone"),
        (None, _) => format!("delete {pods}, left behind by a deleted StatefulSet; wait until they are gone"),
    };
    let stay =
        (!deletions.stay.is_empty()).then(|| Precondition::PvcsStay { ordinals: deletions.stay.clone() });
    let end = Action::EndPods { ordinals: ordinals.clone() };
    let actions = stateful_set.map(Target::delete).into_iter().chain([end]).collect();
    let gone = ordinals.into_iter().map(|ordinal| Wait::Gone { ordinal });
    let data_loss = |ordinal: &usize| Cost::DataLoss { pvc: desired.names.pvc(*ordinal).name };
    let costs =
        if deletions.data_in_pods { deletions.pods.iter().map(data_loss).collect() } else { Vec::new() };
    Some(Step::new(title, actions).requires(stay).waits_for(gone).costing(costs))
}

/// Builds a step that deletes `targets`, unless there are none. `why` is appended to the title.
fn delete_objects_step(targets: &[&Target], why: &str) -> Option<Step> {
    let keys: Vec<String> = targets.iter().map(|target| target.key.to_string()).collect();
    let actions = targets.iter().map(|target| target.delete()).collect();
    (!targets.is_empty()).then(|| Step::new(format!("delete {}{why}", keys.join(", ")), actions))
}

fn delete_permanently_step(target: &Target, why: &str) -> Option<Step> {
    Some(delete_objects_step(&[target], &format!(": {why}"))?.costing(permanent_cost(&target.key)))
}

fn delete_pvc_step(target: &Target, why: &str) -> Option<Step> {
    let cost = Cost::DataLoss { pvc: target.key.name.clone() };
    Some(delete_objects_step(&[target], &format!(": {why}"))?.costing([cost]))
}

fn delete_namespace_step(target: &Target) -> Step {
    let Target { key, uid } = target;
    let action = Action::DeleteNamespace { key: key.clone(), uid: uid.clone() };
    Step::new(format!("delete {key} and everything that is left in it"), vec![action])
        .requires([Precondition::NothingOfOthers])
        .costing([Cost::Deletion { object: key.into() }])
}

fn delete_records_step() -> Step {
    Step::new("delete the journal and the lock", vec![Action::DeleteRecords])
}

/// Returns the steps that release `targets` and then delete the journal and the lock.
pub fn release(targets: &[Target]) -> Vec<Step> {
    let release_action =
        |target: &Target| Action::Release { key: target.key.clone(), uid: target.uid.clone() };
    let actions: Vec<Action> = targets.iter().map(release_action).collect();
    let title = format!(
        "release {} objects: they stay as they are, and this tool no longer manages them",
        actions.len()
    );
    let mut steps = Vec::new();
    if !actions.is_empty() {
        steps.push(Step::new(title, actions));
    }
    steps.push(delete_records_step());
    steps
}
