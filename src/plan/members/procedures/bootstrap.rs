//! Creates a new cluster. Ordinal 0 bootstraps it alone, and the cluster ID is then recorded so that the stack is
//! never bootstrapped a second time.
//!
//! If an earlier attempt got stuck and the stack file has been corrected, the StatefulSet and the PVC of that attempt
//! are deleted first. The StatefulSet goes first, because it would recreate the PVC from its old template.

use super::{
    grow,
    state::{FirstPvc, Listed, Move, State, Volume},
};
use crate::{
    desired::{Window, with_replicas},
    plan::{
        Action, Cost, Placeholder, Precondition, Step, Wait,
        actions::{Inputs, apply, no_new_foreign_fields, pvc_uid, stateful_set, uid, window},
    },
};

#[derive(Debug)]
enum Bootstrap {
    /// Delete the StatefulSet of an earlier attempt.
    DiscardStatefulSet,
    /// Delete the PVC of an earlier attempt.
    DiscardPvc(FirstPvc),
    /// Allow ordinal 0 to bootstrap a cluster.
    AllowFirstMember,
    /// Start ordinal 0 and wait until it is the leader.
    StartFirstMember,
    /// Record the cluster's ID.
    RecordCluster,
}

pub fn next(state: &State) -> Box<dyn Move> {
    if state.discard.stateful_set {
        return Box::new(Bootstrap::DiscardStatefulSet);
    }
    if let Some(pvc) = state.discard.pvc {
        return Box::new(Bootstrap::DiscardPvc(pvc));
    }
    if state.has_data && state.window.is_none() {
        return grow::seal();
    }
    Box::new(match state.replicas {
        _ if !state.has_data && state.window != Some(Window::Bootstrapping) => Bootstrap::AllowFirstMember,
        0 => Bootstrap::StartFirstMember,
        _ => Bootstrap::RecordCluster,
    })
}

impl Move for Bootstrap {
    fn change(&self, state: &mut State) {
        match self {
            Bootstrap::DiscardStatefulSet => {
                state.discard.stateful_set = false;
                state.recreate.is_due = false;
                state.replicas = 0;
            }
            Bootstrap::DiscardPvc(_) => state.discard.pvc = None,
            Bootstrap::AllowFirstMember => state.window = Some(Window::Bootstrapping),
            Bootstrap::StartFirstMember => state.replicas = 1,
            Bootstrap::RecordCluster => {
                state.recorded = true;
                state.quorum = true;
                state.members.insert(0, Listed::Voter);
                state.pvcs.entry(0).and_modify(|volume| *volume = Volume::Held);
                state.unrecorded.insert(0);
            }
        }
    }

    fn step(&self, inputs: &Inputs<'_>, before: &State, _: &State) -> Step {
        match self {
            Bootstrap::DiscardStatefulSet => discard_stateful_set_step(inputs, before),
            Bootstrap::DiscardPvc(pvc) => discard_pvc_step(inputs, *pvc),
            Bootstrap::AllowFirstMember => allow_bootstrap_step(inputs),
            Bootstrap::StartFirstMember => start_first_member_step(inputs, before),
            Bootstrap::RecordCluster => record_cluster_step(inputs, before),
        }
    }
}

fn discard_stateful_set_step(inputs: &Inputs<'_>, before: &State) -> Step {
    let names = &inputs.desired.names;
    let key = names.stateful_set();
    let title = format!("delete {key}, so that {} can start with the new settings", names.member(0));
    // Kubernetes would garbage-collect a PVC that the StatefulSet owns, even if it was bound after the plan was made.
    let pvc_stays = if is_first_pvc_terminating(inputs) {
        None
    } else {
        Some(Precondition::PvcsStay { ordinals: vec![0] })
    };
    Step::new(title, vec![Action::Delete { key: key.clone(), uid: uid(inputs, &key) }])
        .requires([Precondition::NeverBootstrapped, Precondition::Replicas { one_of: vec![before.replicas] }])
        .requires(pvc_stays)
        .requires([no_new_foreign_fields(inputs, &key)])
        .waits_for([Wait::Gone { ordinal: 0 }])
}

fn discard_pvc_step(inputs: &Inputs<'_>, first: FirstPvc) -> Step {
    let key = inputs.desired.names.pvc(0);
    let title = match first {
        FirstPvc::NeverBound => format!("delete {key}, which has never had a volume"),
        FirstPvc::MayHoldData if is_first_pvc_terminating(inputs) => {
            format!("finish deleting {key}, which is already terminating, and its volume")
        }
        FirstPvc::MayHoldData => format!("delete {key} and its volume, which does not fit the stack file"),
    };
    let may_hold_data = first == FirstPvc::MayHoldData;
    let uid = pvc_uid(inputs, 0);
    Step::new(title, vec![Action::DiscardBootstrapPvc { pvc: key.name.clone(), uid, may_hold_data }])
        .requires([Precondition::NeverBootstrapped])
        .costing(may_hold_data.then_some(Cost::DataLoss { pvc: key.name }))
}

fn is_first_pvc_terminating(inputs: &Inputs<'_>) -> bool {
    inputs.context.roster.at(0).and_then(|member| member.pvc).is_some_and(|pvc| pvc.terminating)
}

fn allow_bootstrap_step(inputs: &Inputs<'_>) -> Step {
    let first_member = inputs.desired.names.member(0);
    let title = format!("allow {first_member}, and no other member, to bootstrap the cluster");
    Step::new(title, vec![Action::BeginBootstrap, window(inputs, &Window::Bootstrapping)])
        .requires([Precondition::NeverBootstrapped])
}

fn start_first_member_step(inputs: &Inputs<'_>, before: &State) -> Step {
    let first = inputs.desired.names.member(0);
    let set = &stateful_set(inputs, before.recreate.is_due);
    let title = if before.has_data
        && inputs.live.object(&set.key).is_some()
        && !inputs.recreated.contains_key(&set.key)
    {
        format!("replicas 0 -> 1, then wait until {first} is the leader: clients can connect again")
    } else {
        format!("create {} with 1 replica and wait until {first} is the leader", set.key)
    };
    Step::new(title, vec![apply(inputs, &with_replicas(set, 1), Vec::new())])
        .requires([Precondition::NeverBootstrapped, Precondition::Replicas { one_of: vec![0, 1] }])
        .requires([Precondition::SameBootstrapPvc])
        .waits_for([Wait::Bootstrapped { ordinal: 0 }])
}

fn record_cluster_step(inputs: &Inputs<'_>, before: &State) -> Step {
    // A cluster restored from a snapshot inherits any downgrade that was in progress, and a downgrade keeps members
    // from joining. We cancel the downgrade last, because `RecordCluster` waits for the member to start. etcd 3.5 does
    // not report downgrades, so on 3.5 the downgrade is cancelled when the first learner is added.
    let cancel = before.has_data.then_some(Action::Downgrade { to: None });
    let single_replica = with_replicas(&stateful_set(inputs, before.recreate.is_due), 1);
    let actions = [Action::RecordCluster, apply(inputs, &single_replica, vec![Placeholder::ClusterId])];
    let title = "record the cluster ID; from now on it can never be bootstrapped again";
    Step::new(title, actions.into_iter().chain(cancel).collect())
        .requires([Precondition::Replicas { one_of: vec![1] }, Precondition::SameBootstrapPvc])
}
