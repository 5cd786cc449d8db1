//! Reads why members have not come back: the Events of those without a pod, or with one that is not Ready.

use futures::future::{join, join_all};

use crate::{
    clients::kubernetes::Reader,
    desired::Names,
    value::object::ObjectKey,
    world::observed::{Live, Lookup, Pod, Proposal},
};

/// The pods with their last evictions, and why the missing ones were refused.
pub async fn setbacks(
    reader: &Reader,
    names: &Names,
    live: &Live,
) -> (Lookup<Vec<Pod>>, Vec<(ObjectKey, Proposal)>) {
    let Lookup::Found(mut pods) = live.pods.clone() else { return (live.pods.clone(), Vec::new()) };
    let down = pods.iter_mut().filter(|pod| !pod.ready).map(async |pod| {
        if let Some(ordinal) = names.ordinal_named(&pod.name) {
            pod.evicted = reader.last_eviction(&names.pod(ordinal)).await;
        }
    });
    let (_, refusals) = join(join_all(down), refusals(reader, names, live)).await;
    (Lookup::Found(pods), refusals)
}

async fn refusals(reader: &Reader, names: &Names, live: &Live) -> Vec<(ObjectKey, Proposal)> {
    let Some(set) = live.object(&names.stateful_set()) else { return Vec::new() };
    let expected = (0..set.replicas().unwrap_or(1)).map(|ordinal| names.pod(ordinal));
    let refusals = expected.filter(|pod| live.pod(&pod.name).is_none()).map(async |pod| {
        let events = reader.events_of_no_pod(set, &pod.name).await;
        let event = events.into_iter().find(|event| event.reason == "FailedCreate")?;
        let message =
            event.message.split_once("failed error: ").map_or(event.message.as_str(), |(_, why)| why);
        Some((pod, Proposal::Rejected { message: message.to_owned(), fields: Vec::new() }))
    });
    join_all(refusals).await.into_iter().flatten().collect()
}
