//! Stops all members, for hibernation or a restore.

use super::{
    shrink::with_snapshot_first,
    state::{Move, State},
};
use crate::{
    desired::with_replicas,
    plan::{
        Action, Cost, Precondition, Step, Tally, Wait,
        actions::{Inputs, expected_identity, with_live_membership_fields},
        ownership::field_owner,
    },
    value::object::ObjectKey,
};

#[derive(Debug, Default)]
pub struct StopAll {
    /// The estimated downtime, if known.
    pub downtime: Option<String>,
    /// The pod that must hold the staged snapshot before the members stop.
    pub staged: Option<ObjectKey>,
    /// Whether this is a `--recover`, which may only stop the members while they still have no quorum.
    pub is_recovery: bool,
}

/// Stops the members for hibernation. Saves a snapshot first, unless there is no quorum.
pub fn for_hibernation(state: &State) -> Option<Box<dyn Move>> {
    let stop: Box<dyn Move> = Box::new(StopAll::default());
    state.has_or_expects_pods().then(|| if state.quorum { with_snapshot_first(state, stop) } else { stop })
}

impl Move for StopAll {
    fn change(&self, state: &mut State) {
        state.replicas = 0;
        state.has_pods = false;
        state.quorum = false;
    }

    fn step(&self, inputs: &Inputs<'_>, before: &State, _: &State) -> Step {
        let names = &inputs.desired.names;
        let roster = inputs.context.roster;
        let to_stop =
            roster.members().filter(|member| member.pod.is_some() || member.ordinal < before.replicas);
        let ordinals: Vec<usize> = to_stop.map(|member| member.ordinal).collect();
        let members: Vec<String> = ordinals.iter().map(|ordinal| names.member(*ordinal)).collect();
        let has_quorum = roster.has_quorum()
            || roster.serves_unseen()
            || roster.members().any(|member| member.is_ready_without_client_port());
        let cost = |member| if has_quorum { Cost::Downtime { member } } else { Cost::Restart { member } };
        let how_long =
            self.downtime.as_ref().map_or("until they start again".to_owned(), |time| format!("for {time}"));
        let tail =
            if has_quorum { format!(": the cluster is unavailable {how_long}") } else { String::new() };
        let staged = self.staged.clone().map(|pod| Precondition::SnapshotStaged { pod });
        let object = with_replicas(&with_live_membership_fields(inputs, &inputs.desired.stateful_set), 0);
        let take = field_owner::fields_to_take(inputs.live, inputs.context.resolved_intent, &object.key);
        let expects = expected_identity(inputs, &object.key);
        let pods = if members.len() == 1 { "its pod is" } else { "their pods are" };
        let title = format!("stop {}, and wait until {pods} gone{tail}", members.join(", "));
        let step = Step::new(title, vec![Action::StopMembers { object, expects, take }])
            .requires([Precondition::PvcsStay { ordinals: ordinals.clone() }])
            .requires(staged)
            .requires(self.is_recovery.then_some(Precondition::NoQuorum))
            .waits_for(ordinals.into_iter().map(|ordinal| Wait::Gone { ordinal }))
            .costing(members.into_iter().map(cost));
        Step { tally: (before.voters() > 0).then(|| Tally { can_lose: 0, ..before.tally() }), ..step }
    }
}
