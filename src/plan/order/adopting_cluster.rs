//! Builds the steps that adopt another tool's etcd cluster. They run before the stack's objects are applied.

use super::Inputs;
use crate::{
    plan::{
        Action, Precondition, Step,
        ownership::adopt_cluster::{self, addresses, previous_owners},
    },
    world::rules::stop_hooks,
};

pub fn adopt_cluster(inputs: &Inputs<'_>) -> Vec<Step> {
    let Inputs { context, desired, live, .. } = inputs;
    let mut steps = Vec::new();
    if context.stateful_set_to_adopt().is_some() {
        steps.extend(addresses::update_peer_url_steps(live, context.roster));
        if adopt_cluster::is_adoption_unstarted(desired, live)
            && let Some(cluster_id) = context.recorded
        {
            if inputs.snapshot.is_owed() {
                steps.push(Step::snapshot());
            }
            let title = format!("record cluster {cluster_id}: from now on, it belongs to this stack");
            let record = Step::new(title, vec![Action::AdoptCluster { cluster_id }]);
            steps.push(record.requires([Precondition::VotersHealthy]));
        }
        steps.extend(previous_owners::detach_from_helm_step(live));
    }
    steps.extend(disable_prestop_hooks_step(inputs));
    steps
}

/// Builds the step that disarms the other tool's stop hooks, which would remove a member when its pod stops.
fn disable_prestop_hooks_step(inputs: &Inputs<'_>) -> Option<Step> {
    let members = inputs.context.roster.members();
    let armed = members.filter(|member| member.pod.and_then(stop_hooks::how_to_disarm).is_some());
    let armed: Vec<(usize, String)> = armed.map(|member| (member.ordinal, member.name.clone())).collect();
    let names: Vec<&str> = armed.iter().map(|(_, name)| name.as_str()).collect();
    let title = format!(
        "disable the preStop hooks of {}, so that stopping a pod does not remove its member from etcd",
        names.join(", ")
    );
    let disarm =
        |(ordinal, name): &(usize, String)| Action::DisarmStopHook { ordinal: *ordinal, name: name.clone() };
    (!armed.is_empty()).then(|| Step::new(title, armed.iter().map(disarm).collect()))
}
