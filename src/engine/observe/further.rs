//! What only some plans depend on: whether members that stop can come back, and why others have not.

use futures::future::{OptionFuture, join, join_all};

use super::members::{Clients, connect};
use crate::{
    clients::kubernetes::Reader,
    desired::{Desired, Names},
    plan::{Plan, stops},
    world::{
        observed::{EtcdReading, Lookup, Members, Observed, Proposal},
        rules::links,
    },
};

/// Reads what this plan lacks. Returns whether there was anything; a healthy stack without changes has nothing.
pub async fn read(reader: &Reader, desired: &Desired, observed: &mut Observed, plan: &Plan) -> bool {
    let (names, wanted) = (&desired.names, stops::wanted(desired, observed, plan));
    let is_leaderless =
        |reading: &EtcdReading| links::answering(reading).any(|(_, status)| status.leader.0 == 0);
    let needs_links =
        wanted.links || matches!(&observed.members, Members::Read(reading) if is_leaderless(reading));
    let pod = wanted.pod.map(async |one| (names.pod(one), reader.ask_for_successor(names, one).await));
    let links = needs_links.then(|| vitals(reader, names, observed));
    let (pod, _) = join(OptionFuture::from(pod), OptionFuture::from(links)).await;
    observed.proposals.extend(pod);
    let has_setbacks = setbacks(reader, names, observed).await;
    needs_links || wanted.pod.is_some() || has_setbacks
}

/// Reads the metrics of every voter that answers, unless that is done.
pub async fn vitals(reader: &Reader, names: &Names, observed: &mut Observed) {
    if let Members::Read(reading) = &mut observed.members
        && reading.vitals.is_empty()
        && let Lookup::Found(pods) = &observed.live.pods
        && let Ok(clients) = connect(reader, names, pods).await
    {
        ask_for_vitals(reader, names, reading, &clients).await;
    }
}

/// The same over connections that are open. A log is only read if a link is in doubt.
pub async fn ask_for_vitals(reader: &Reader, names: &Names, reading: &mut EtcdReading, clients: &Clients) {
    let asked = links::answering(reading).filter_map(|(name, _)| clients.get_key_value(name));
    let asked = asked
        .map(async |(name, client)| (name.clone(), client.vitals().await.map_err(|error| error.to_string())));
    reading.vitals = join_all(asked).await.into_iter().collect();
    for name in links::witnesses(reading) {
        if let (Some(ordinal), Some(Ok(vitals))) = (names.ordinal_named(&name), reading.vitals.get_mut(&name))
        {
            vitals.unreached = reader.unreached_by(&names.pod(ordinal)).await;
        }
    }
}

/// Reads the Events of members that have no pod, or one that is not Ready. Returns whether one was refused.
async fn setbacks(reader: &Reader, names: &Names, Observed { live, proposals, .. }: &mut Observed) -> bool {
    if let Lookup::Found(pods) = &mut live.pods {
        let down = pods
            .iter_mut()
            .filter(|pod| !pod.ready)
            .filter_map(|pod| Some((names.ordinal_named(&pod.name)?, pod)));
        join_all(
            down.map(async |(ordinal, pod)| pod.evicted = reader.last_eviction(&names.pod(ordinal)).await),
        )
        .await;
    }
    let Some(set) = live.object(&names.stateful_set()).filter(|_| live.pods.found().is_some()) else {
        return false;
    };
    let missing = (0..set.replicas().unwrap_or(1)).map(|ordinal| names.pod(ordinal));
    let refusals = missing.filter(|pod| live.pod(&pod.name).is_none()).map(async |pod| {
        let events = reader.events_of_no_pod(set, &pod.name).await;
        let event = events.into_iter().find(|event| event.reason == "FailedCreate")?;
        let message =
            event.message.split_once("failed error: ").map_or(event.message.as_str(), |(_, why)| why);
        Some((pod, Proposal::Rejected { message: message.to_owned(), fields: Vec::new() }))
    });
    let refusals: Vec<_> = join_all(refusals).await.into_iter().flatten().collect();
    let has_any = !refusals.is_empty();
    proposals.extend(refusals);
    has_any
}
