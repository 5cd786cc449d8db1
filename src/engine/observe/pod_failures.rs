//! Finds out why members are down. Reads the Events of missing and unready pods, and diagnostics for members
//! that are not serving.

use std::{collections::BTreeMap, time::Duration};

use futures::future::{join, join_all};
use jiff::Timestamp;

use crate::{
    clients::{etcd, kubernetes::Reader, tunnel},
    desired::Names,
    value::{crash_log, metrics, object::ObjectKey, reason::Reason},
    world::{
        observed::{DryRun, Evidence, LastExit, Live, Lookup, Observed, Pod},
        roster::{MemberFacts, Roster},
        rules::restarts,
    },
};

/// How long to wait for the metrics of a member that has already failed to answer.
const METRICS_TIMEOUT: Duration = Duration::from_secs(2);

/// Returns the pods, after adding the last eviction to each unready pod, and the failed probe to each pod whose etcd
/// was recently stopped. Also returns the reason why each missing pod could not be created.
pub async fn read_pod_failures(
    reader: &Reader,
    names: &Names,
    live: &Live,
    now: Timestamp,
) -> (Lookup<Vec<Pod>>, Vec<(ObjectKey, DryRun)>) {
    let Lookup::Found(mut pods) = live.pods.clone() else { return (live.pods.clone(), Vec::new()) };
    let events = pods.iter_mut().map(async |pod| {
        let Some(key) = names.ordinal_named(&pod.name).map(|ordinal| names.pod(ordinal)) else { return };
        if !pod.ready {
            pod.evicted = reader.last_eviction(&key).await;
        }
        if let Some(exit) = restarts::recent_exit(pod, now).filter(|exit| exit.may_be_due_to_probe()) {
            let failed_probe = reader.failed_probe(&key, pod).await;
            pod.last_exit = Some(LastExit { failed_probe, ..exit.clone() });
        }
    });
    let (_, refusals) = join(join_all(events), read_creation_failures(reader, names, live)).await;
    (Lookup::Found(pods), refusals)
}

async fn read_creation_failures(reader: &Reader, names: &Names, live: &Live) -> Vec<(ObjectKey, DryRun)> {
    let Some(set) = live.object(&names.stateful_set()) else { return Vec::new() };
    let expected = (0..set.replicas().unwrap_or(1)).map(|ordinal| names.pod(ordinal));
    let refusals = expected.filter(|pod| live.pod(&pod.name).is_none()).map(async |pod| {
        let events = reader.pod_creation_failures(set, &pod.name).await.ok()?;
        let event = events.into_iter().find(|event| event.reason == Reason::FailedCreate)?;
        let message =
            event.message.split_once("failed error: ").map_or(event.message.as_str(), |(_, why)| why);
        Some((pod, DryRun::Rejected { message: message.to_owned(), fields: Vec::new() }))
    });
    join_all(refusals).await.into_iter().flatten().collect()
}

/// Collects diagnostics for each member that should be serving but is not. Makes no requests for a healthy
/// stack.
pub async fn evidence(
    reader: &Reader,
    names: &Names,
    observed: &Observed,
    now: Timestamp,
) -> BTreeMap<String, Evidence> {
    let live = &observed.live;
    let roster = Roster::of(names, observed);
    let Some(pods) = live.pods.found() else { return BTreeMap::new() };
    let replicas = live.object(&names.stateful_set()).and_then(|set| set.replicas()).unwrap_or(0);
    let is_down = |member: &&MemberFacts<'_>| match member.pod {
        _ if member.identity_mismatch().is_some() => false,
        Some(pod) => {
            member.response().is_none()
                || roster.member_problem(member).is_some()
                || member.is_voter() && pod.is_unready_too_long(now)
        }
        None => member.ordinal < replicas,
    };
    let id = |member: &MemberFacts<'_>| member.id().or(member.record.map(|record| record.id));
    let down: Vec<_> = roster.members().filter(is_down).map(|member| (member.ordinal, id(member))).collect();
    let mut by_member = if down.is_empty() {
        BTreeMap::new()
    } else {
        reader.collect_evidence(names, pods, &down, now).await
    };
    // If we cannot query any member, assume that Ready pods are serving unless there is evidence of a fault.
    by_member.retain(|name, evidence| {
        let has_fault = evidence.log.iter().flatten().any(|line| crash_log::reports_root_cause(&line.text));
        roster.etcd_state.is_some()
            || has_fault
            || evidence.is_unpublished
            || live.pod(name).is_none_or(|pod| !pod.ready)
    });
    if roster.etcd_state.is_none() {
        let running = by_member.iter_mut().filter(|(name, _)| live.pod(name).is_some_and(Pod::is_running));
        join_all(
            running.map(async |(name, evidence)| evidence.has_leader = has_leader(reader, names, name).await),
        )
        .await;
    }
    by_member
}

/// Checks for a leader through the metrics port. A member that started without a quorum responds there, but
/// not on its client port.
async fn has_leader(reader: &Reader, names: &Names, member: &str) -> Option<bool> {
    let dial = tunnel::dial(reader, names.pod(names.ordinal_named(member)?), names.ports.metrics);
    let page =
        tokio::time::timeout(METRICS_TIMEOUT, etcd::fetch_body(dial(), "/metrics")).await.ok()?.ok()?;
    metrics::parse_has_leader(&String::from_utf8_lossy(&page))
}
