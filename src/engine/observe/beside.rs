//! Reads a stack as its guard does: from a pod beside the members, without a dry-run, the peer port or
//! anything outside the namespace that it does not need.

use std::collections::BTreeMap;

use futures::{
    FutureExt as _,
    future::{join, join_all},
};

use super::{
    further::ask_for_vitals,
    has_snapshot, live,
    members::{Clients, ask_as_client, note},
};
use crate::{
    clients::kubernetes::{Error, Reader},
    desired::{Desired, desired},
    plan::{Intent, predict, settle},
    stack::Stack,
    value::member::Status,
    world::{
        observed::{Handshakes, Live, Lookup, Members, Observed, Pod, Target},
        rules::links,
    },
};

/// Open connections to the members, to ask them again without the API server.
#[derive(Default)]
pub struct Pulse(Clients);

/// The stack adjusted to the cluster, and everything that is observed of it.
pub async fn from_beside(reader: &Reader, stack: &Stack) -> Result<(Desired, Observed, Pulse), Error> {
    let wanted = desired(stack);
    let target = Target { context: String::new(), cluster_uid: Lookup::Failed("it was not read".to_owned()) };
    let pods = reader.pods(&wanted.names).shared();
    let (live, (mut members, said, clients)) =
        join(live(reader, stack, &wanted, target, pods.clone()), ask_as_client(reader, &wanted, pods)).await;
    let mut live = live?;
    live.has_snapshot = has_snapshot(&live, stack).await;
    let desired = settle(&wanted, &live);
    if may_replace(&desired, &live) {
        let (nodes, volumes) = join(reader.nodes(), reader.volumes(&desired)).await;
        (live.nodes, live.volumes) = (nodes?, volumes?);
    }
    if let Members::Read(reading) = &mut members {
        ask_for_vitals(reader, &desired.names, reading, &clients).await;
    }
    let proposals = predict(&desired, &live, &Intent::default());
    let mut observed = Observed { live, proposals, members, handshakes: Handshakes::new() };
    note(&mut observed.handshakes, said);
    Ok((desired, observed, Pulse(clients)))
}

/// Whether it matters where a new member could run. There may be thousands of nodes.
fn may_replace(desired: &Desired, live: &Live) -> bool {
    let is_down = |pod: &Pod| pod.trouble.is_some();
    let replaces =
        desired.stack.guard.iter().flat_map(|guard| &guard.repairs).any(|repair| repair.replaces());
    let is_stranded = |pod: &Pod| is_down(pod) && pod.node.is_none();
    let mut pods = live.pods.found().into_iter().flatten();
    desired.claim.is_some() && pods.any(|pod| if replaces { is_down(pod) } else { is_stranded(pod) })
}

impl Pulse {
    /// What the members say now, with their latest numbers; `None` unless all else is as it was.
    pub async fn if_steady(&self, before: &Members) -> Option<Members> {
        let asked = self.0.iter().map(async |(name, client)| (name.clone(), client.status().await.ok()));
        let answers: BTreeMap<String, Option<Status>> = join_all(asked).await.into_iter().collect();
        let Members::Read(mut reading) = before.clone() else {
            return answers.values().all(Option::is_none).then(|| before.clone());
        };
        // No status shows that a cut has ended.
        if !links::cuts(&reading).is_empty() {
            return None;
        }
        let shape = |status: &Status| (status.member_id, status.role, status.leader, status.errors.clone());
        let earlier = |name: &String| reading.statuses.get(name)?.as_ref().ok().map(shape);
        if answers.iter().any(|(name, now)| now.as_ref().map(shape) != earlier(name)) {
            return None;
        }
        reading.statuses.extend(answers.into_iter().filter_map(|(name, now)| Some((name, Ok(now?)))));
        Some(Members::Read(reading))
    }
}
