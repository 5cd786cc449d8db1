//! Deletes or releases a stack, as steps.
//!
//! Clients are disconnected before the data is saved, and the members have stopped before
//! anything they use is deleted. What holds data is deleted after that; the journal lists
//! it for as long as it exists.

use super::pruning::permanent_cost;
use crate::{
    desired::Desired,
    plan::{Action, Cost, Expects, Precondition, Step, Wait},
    value::object::{Kind, Object, ObjectKey},
};

/// An object to delete or release: the one that exists now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    /// Which object.
    pub key: ObjectKey,
    /// Its UID.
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
    /// Objects that runs applied, and that a run can apply again.
    pub objects: Vec<Target>,
    /// Secrets that cannot be created again as they are, and why.
    pub unique: Vec<(Target, String)>,
    /// Members whose pods exist, by ordinal.
    pub pods: Vec<usize>,
    /// Claims to delete with their data, and why.
    pub claims: Vec<(Target, &'static str)>,
    /// Whether members lose their data with their pods.
    pub data_in_pods: bool,
    /// The ordinals whose claims stay.
    pub stay: Vec<usize>,
    /// The namespace, with everything left in it.
    pub namespace: Option<Target>,
    /// Whether a snapshot is saved first.
    pub snapshot: bool,
    /// How clients are disconnected before that.
    pub disconnect: Option<Disconnect>,
    /// Whether the journal and the lock are deleted.
    pub records: bool,
}

/// How clients are disconnected while members still run.
#[derive(Clone, Debug)]
pub struct Disconnect {
    /// The StatefulSet as it is, except that its members listen only inside their pods.
    pub stateful_set: Object,
    /// Its UID.
    pub uid: String,
    /// Every ordinal that may have a pod by then.
    pub all: Vec<usize>,
    /// The members that answered, and will again.
    pub back: Vec<usize>,
}

impl Deletions {
    /// All the objects to delete that runs applied.
    pub fn applied(&self) -> impl Iterator<Item = &Target> {
        self.objects.iter().chain(self.unique.iter().map(|(target, _)| target))
    }

    /// Whether data of members is deleted.
    pub fn deletes_data(&self) -> bool {
        self.data_in_pods || !self.claims.is_empty()
    }

    /// Whether this is one of them.
    pub fn has(&self, key: &ObjectKey) -> bool {
        self.applied().any(|target| target.key == *key)
    }
}

/// The steps that delete a stack.
pub fn destroy(desired: &Desired, goes: &Deletions) -> Vec<Step> {
    let names = &desired.names;
    let one = |key: &ObjectKey| goes.objects.iter().find(|target| target.key == *key);
    let mut steps = Vec::new();
    steps.extend(one(&names.guard(Kind::Deployment)).and_then(|guard| stop_guard(&[guard])));
    let no_clients = ": new clients can no longer find the cluster";
    steps.extend(one(&names.client_service()).and_then(|service| delete(&[service], no_clients)));
    steps.extend(goes.disconnect.as_ref().map(|how| disconnect(desired, goes, how)));
    if goes.snapshot {
        steps.push(Step::snapshot());
    }
    steps.extend(stop(desired, goes, one(&names.stateful_set())));
    let alone = [names.guard(Kind::Deployment), names.client_service(), names.stateful_set()];
    let rest = goes.objects.iter().filter(|target| !alone.contains(&target.key));
    let (secrets, others): (Vec<&Target>, Vec<&Target>) =
        rest.partition(|target| target.key.kind == Kind::Secret);
    let authorities = [names.client_authority(), names.peer_authority()];
    let (authorities, leaves): (Vec<&Target>, Vec<&Target>) =
        secrets.into_iter().partition(|target| authorities.contains(&target.key));
    steps.extend(delete(&others, ""));
    steps.extend(delete(&leaves, ": `apply` can issue their certificates again"));
    steps.extend(goes.unique.iter().filter_map(|(target, why)| for_good(target, why)));
    let trust = "no new member or client will trust the certificates it signed";
    steps.extend(authorities.into_iter().filter_map(|target| for_good(target, trust)));
    steps.extend(goes.claims.iter().filter_map(|(target, why)| claim(target, why)));
    steps.extend(goes.namespace.as_ref().map(namespace));
    if goes.records {
        steps.push(records());
    }
    if goes.snapshot
        && goes.deletes_data()
        && let Some(first) = steps.first_mut()
    {
        first.before.push(Precondition::SameData);
    }
    steps
}

/// Deletes objects of the guard, before anything that it would try to repair.
pub fn stop_guard(targets: &[&Target]) -> Option<Step> {
    delete(targets, ": the guard stops")
}

/// Members restart together, because there is no one left to serve.
fn disconnect(desired: &Desired, goes: &Deletions, how: &Disconnect) -> Step {
    let Disconnect { stateful_set, uid, all, back } = how;
    let together = if goes.pods.len() > 1 { " together" } else { "" };
    let title = format!(
        "disconnect all clients: restart {}{together} with connections allowed only from inside the pods",
        members(desired, &goes.pods)
    );
    let apply = Action::Apply {
        object: stateful_set.clone(),
        expects: Expects::Uid(uid.clone()),
        fill: Vec::new(),
        take: Vec::new(),
    };
    let restart = Action::RestartTogether { ordinals: all.clone() };
    Step::new(title, vec![apply, restart]).waits_for([Wait::Back { ordinals: back.clone() }])
}

fn members(desired: &Desired, ordinals: &[usize]) -> String {
    ordinals.iter().map(|ordinal| desired.names.member(*ordinal)).collect::<Vec<_>>().join(", ")
}

/// Stops all members at once: members that are being deleted need no quorum.
fn stop(desired: &Desired, goes: &Deletions, stateful_set: Option<&Target>) -> Option<Step> {
    if stateful_set.is_none() && goes.pods.is_empty() {
        return None;
    }
    let ordinals = goes.pods.clone();
    let pods = members(desired, &ordinals);
    let title = match (stateful_set, goes.pods.as_slice()) {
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
    let stay = (!goes.stay.is_empty()).then(|| Precondition::ClaimsStay { ordinals: goes.stay.clone() });
    let end = Action::EndPods { ordinals: ordinals.clone() };
    let actions = stateful_set.map(Target::delete).into_iter().chain([end]).collect();
    let gone = ordinals.into_iter().map(|ordinal| Wait::Gone { ordinal });
    let loses = |ordinal: &usize| Cost::DataLoss { claim: desired.names.claim(*ordinal).name };
    let costs = if goes.data_in_pods { goes.pods.iter().map(loses).collect() } else { Vec::new() };
    Some(Step::new(title, actions).requires(stay).waits_for(gone).costing(costs))
}

/// Deletes these objects, if there are any. `why` ends the title.
fn delete(targets: &[&Target], why: &str) -> Option<Step> {
    let keys: Vec<String> = targets.iter().map(|target| target.key.to_string()).collect();
    let actions = targets.iter().map(|target| target.delete()).collect();
    (!targets.is_empty()).then(|| Step::new(format!("delete {}{why}", keys.join(", ")), actions))
}

fn for_good(target: &Target, why: &str) -> Option<Step> {
    Some(delete(&[target], &format!(": {why}"))?.costing(permanent_cost(&target.key)))
}

fn claim(target: &Target, why: &str) -> Option<Step> {
    let cost = Cost::DataLoss { claim: target.key.name.clone() };
    Some(delete(&[target], &format!(": {why}"))?.costing([cost]))
}

fn namespace(target: &Target) -> Step {
    let Target { key, uid } = target;
    let action = Action::DeleteNamespace { key: key.clone(), uid: uid.clone() };
    Step::new(format!("delete {key} and everything that is left in it"), vec![action])
        .requires([Precondition::NothingOfOthers])
        .costing([Cost::Deletion { object: key.into() }])
}

fn records() -> Step {
    Step::new("delete the journal and the lock", vec![Action::DeleteRecords])
}

/// The steps that release objects.
pub fn release(targets: &[Target]) -> Vec<Step> {
    let one = |target: &Target| Action::Release { key: target.key.clone(), uid: target.uid.clone() };
    let actions: Vec<Action> = targets.iter().map(one).collect();
    let title = format!(
        "release {} objects: they stay as they are, and this tool no longer manages them",
        actions.len()
    );
    (!actions.is_empty()).then(|| Step::new(title, actions)).into_iter().chain([records()]).collect()
}
