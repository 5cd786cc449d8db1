//! Completes a rotation of the peer or client CA, once every member trusts the new CA.

use super::state::{Move, State};
use crate::{
    desired::SecretRequest,
    plan::{
        Action, IssueReason, Precondition, Step, Wait,
        actions::{Inputs, issue},
        trust::rotation::{self, Rotation},
    },
    value::{
        certificate::{Side, Writes},
        quantity::count,
    },
};

#[derive(Debug)]
enum Rotate {
    /// Issue client certificates from the new CA.
    Clients,
    /// Issue the members' certificate from the new CA.
    Members(Side),
    /// Stop trusting the old CA.
    Retire(Side),
}

/// Returns the next move of a CA rotation.
///
/// A peer CA rotation runs to completion. A client CA rotation pauses after issuing the client certificates. All
/// clients must load the new CA before the members switch, and only the user knows when the clients are ready.
pub fn next(state: &State) -> Option<Box<dyn Move>> {
    let next_move = |(side, rotation): (&Side, &Rotation)| match (side, rotation) {
        (_, Rotation::Presented) => Some(Rotate::Retire(*side)),
        (Side::Client, Rotation::Trusted) => Some(Rotate::Clients),
        (Side::Client, Rotation::Given) if !state.rollout.may_retire_client_ca => None,
        (_, Rotation::Trusted | Rotation::Given) => Some(Rotate::Members(*side)),
    };
    state.rollout.rotations.iter().find_map(next_move).map(|next_move| Box::new(next_move) as _)
}

impl Move for Rotate {
    fn change(&self, state: &mut State) {
        match self {
            Rotate::Clients => drop(state.rollout.rotations.insert(Side::Client, Rotation::Given)),
            Rotate::Members(side) => drop(state.rollout.rotations.insert(*side, Rotation::Presented)),
            Rotate::Retire(side) => {
                state.rollout.rotations.remove(side);
                state.rollout.outdated = state.members.keys().copied().collect();
                state.rollout.reloading.clone_from(&state.rollout.outdated);
            }
        }
    }

    fn step(&self, inputs: &Inputs<'_>, _before: &State, _after: &State) -> Step {
        let side = match self {
            Rotate::Clients => Side::Client,
            Rotate::Members(side) | Rotate::Retire(side) => *side,
        };
        let key = inputs.desired.names.ca(side);
        let next = match (rotation::incoming_ca(inputs.live, &key), inputs.issues.get(&key)) {
            (Some(next), _) => next.name.clone(),
            (None, Some(IssueReason::Rotation(name))) => name.clone(),
            (None, _) => String::new(),
        };
        let (members, clients) = rotation::leaves(inputs.desired, side);
        let reason = IssueReason::Rotation(next.clone());
        let issued = |secret: &SecretRequest, writes| issue(inputs, secret, reason.clone(), writes);
        let by_next = |secret| issued(secret, Writes::ByNext);
        let accepts = Precondition::Accepts { side, ca: next.clone() };
        match self {
            Rotate::Clients => {
                // Skip clients whose certificate is already signed by the new CA.
                let is_reissued = |secret: &&SecretRequest| {
                    let next = rotation::incoming_ca(inputs.live, &key);
                    next.is_some_and(|next| rotation::is_signed_by(inputs.live, &secret.object.key, next))
                };
                let actions: Vec<Action> =
                    clients.filter(|secret| !is_reissued(secret)).map(by_next).collect();
                let certificates = count(actions.len(), "client certificate");
                let title = format!("issue {certificates} signed by `{next}`");
                Step::new(title, actions).requires([Precondition::VotersHealthy, accepts])
            }
            Rotate::Members(_) => {
                let title = format!(
                    "issue the members' certificate, signed by `{next}`, and wait until every member \
                     presents it"
                );
                Step::new(title, members.map(by_next).into_iter().collect())
                    .requires([Precondition::VotersHealthy, accepts])
                    .waits_for([Wait::Presents { side, ca: next }])
            }
            Rotate::Retire(_) => {
                let ca = inputs.desired.secret(&key);
                let leaves = members.into_iter().chain(clients);
                let taken = ca.map(|ca| issued(ca, Writes::TakesOver));
                let leaves = leaves.map(|secret| issued(secret, Writes::Another));
                Step::new(format!("trust only `{next}`"), taken.into_iter().chain(leaves).collect())
                    .requires([Precondition::VotersHealthy])
            }
        }
    }
}
