//! Observes a stack from the guard's pod. The guard makes no dry runs, does not use the peer port, and reads
//! as little as possible outside its namespace.

use std::collections::BTreeMap;

use futures::future::join_all;

use super::{members::Clients, survey::Survey};
use crate::{
    clients::kubernetes::{Error, Reader},
    desired::{Desired, desired},
    plan::{Intent, predict, reads},
    stack::Stack,
    value::member::Status,
    world::{
        observed::{Members, Observed},
        rules::peer_connections,
    },
};

/// Open connections for polling the members without going through the API server.
#[derive(Default)]
pub struct Pulse(Clients);

/// Observes the stack. Returns the desired state (adjusted to the live cluster), the observed state, and open
/// connections to the members.
pub async fn observe_for_guard(reader: &Reader, stack: &Stack) -> Result<(Desired, Observed, Pulse), Error> {
    let wanted = desired(stack);
    let intent = Intent::default();
    let mut survey = Survey::new(reader, &intent);
    let read = survey.read_stack(&wanted, reads::GUARD, |desired, observed, _| {
        reads::for_repairs(desired, &observed.live)
    });
    let (desired, mut observed) = read.await?;
    observed.dry_runs = predict(&desired, &observed.live, &intent);
    Ok((desired, observed, Pulse(survey.clients)))
}

impl Pulse {
    /// Polls the members and returns their updated status. Returns `None` if the stack must be observed
    /// again, for example because a member's reachability, role, leader or errors have changed.
    pub async fn poll_if_unchanged(&self, before: &Members) -> Option<Members> {
        let asked = self.0.iter().map(async |(name, client)| (name.clone(), client.status().await.ok()));
        let responses: BTreeMap<String, Option<Status>> = join_all(asked).await.into_iter().collect();
        let Members::Read(mut etcd_state) = before.clone() else {
            return responses.values().all(Option::is_none).then(|| before.clone());
        };
        // The etcd status does not show whether a failed peer connection has recovered.
        if !peer_connections::confirmed_failures(&etcd_state).is_empty() {
            return None;
        }
        let shape = |status: &Status| (status.member_id, status.role, status.leader, status.errors.clone());
        let earlier = |name: &String| etcd_state.statuses.get(name)?.as_ref().ok().map(shape);
        if responses.iter().any(|(name, now)| now.as_ref().map(shape) != earlier(name)) {
            return None;
        }
        etcd_state.statuses.extend(responses.into_iter().filter_map(|(name, now)| Some((name, Ok(now?)))));
        Some(Members::Read(etcd_state))
    }
}
