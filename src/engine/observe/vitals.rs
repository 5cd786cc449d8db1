//! Reads the members' metrics and logs, which show the peers that each member is connected to.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use futures::future::{join, join_all};
use tokio::time::{Instant, sleep};

use super::members::{Clients, connect};
use crate::{
    clients::kubernetes::Reader,
    desired::{Desired, Names},
    value::{
        member::{Id, Role},
        vitals::{RECENT_SECONDS, Vitals},
    },
    world::{
        observed::{EtcdReading, Members, Observed},
        rules::links,
    },
};

/// How long a log can still show a connection failure that has ended. etcd probes each peer every four seconds, and may
/// log the old result until then. That line then counts as recent for `RECENT_SECONDS`.
const STALE_LOG_TIME: Duration = Duration::from_secs(5 + RECENT_SECONDS as u64);
/// The time between two reads while waiting for stale log lines to expire.
const STALE_LOG_PAUSE: Duration = Duration::from_secs(2);

/// Like `read`, but also searches the followers' logs for a cut that the metrics do not show yet.
///
/// etcd logs nothing when a probe succeeds again. So if a cut depends on the logs, this keeps reading until either the
/// cut is gone, or the logs can no longer have a line from before the first read.
pub async fn read_with_follower_logs(
    reader: &Reader,
    desired: &Desired,
    observed: &Observed,
    clients: &Clients,
) -> BTreeMap<String, Result<Vitals, String>> {
    let Members::Read(mut reading) = observed.members.clone() else { return BTreeMap::new() };
    let began = Instant::now();
    loop {
        let are_logs_fresh = began.elapsed() >= STALE_LOG_TIME;
        let logs = read_follower_logs(reader, &desired.names, &reading);
        let (vitals, logged) = join(read(reader, desired, observed, clients), logs).await;
        reading.vitals = vitals;
        links::add_mutual_failures(&mut reading, &logged);
        if are_logs_fresh || !links::has_cut_that_depends_on_logs(&reading) {
            return reading.vitals;
        }
        sleep(STALE_LOG_PAUSE).await;
    }
}

async fn read_follower_logs(reader: &Reader, names: &Names, reading: &EtcdReading) -> links::LoggedFailures {
    let requests = links::followers_to_check(reading).into_iter().filter_map(|name| {
        let pod = names.pod(names.ordinal_named(&name)?);
        Some(async move { (name, reader.unreachable_peers_from_log(&pod).await) })
    });
    join_all(requests).await.into_iter().collect()
}

/// Returns the metrics of every responsive voter. Logs are only read if a peer connection is in doubt.
pub async fn read(
    reader: &Reader,
    Desired { names, .. }: &Desired,
    observed: &Observed,
    clients: &Clients,
) -> BTreeMap<String, Result<Vitals, String>> {
    let (Members::Read(reading), Some(pods)) = (&observed.members, observed.live.pods.found()) else {
        return BTreeMap::new();
    };
    // Metrics come over HTTP/1.1, so each member gets another connection.
    reader.preconnect_for_forwards(links::responding_voters(reading).count());
    let clients =
        if clients.is_empty() { &connect(reader, names, pods).await.unwrap_or_default() } else { clients };
    let requests = links::responding_voters(reading).filter_map(|(name, _)| clients.get_key_value(name));
    let requests = requests
        .map(async |(name, client)| (name.clone(), client.vitals().await.map_err(|error| error.to_string())));
    let mut reading =
        EtcdReading { vitals: join_all(requests).await.into_iter().collect(), ..reading.clone() };
    links::excuse_one_way_connections(&mut reading, pods);
    for name in links::members_with_relevant_logs(&reading) {
        if let (Some(ordinal), Some(Ok(vitals))) = (names.ordinal_named(&name), reading.vitals.get_mut(&name))
        {
            vitals.unreached = reader.unreachable_peers_from_log(&names.pod(ordinal)).await;
        }
    }
    let answering: BTreeSet<Id> =
        links::responding_voters(&reading).map(|(_, status)| status.member_id).collect();
    let voters = reading.membership.members.iter().filter(|member| member.role == Role::Voter);
    let unresponsive = &voters.map(|member| member.id).collect::<BTreeSet<Id>>() - &answering;
    let logs_warnings = links::why_logs_hide_failures(&observed.live, &names.stateful_set()).is_none();
    // The guard has no permission to read logs.
    if !logs_warnings || reader.has_direct_pod_access() {
        return reading.vitals;
    }
    for (name, vitals) in &mut reading.vitals {
        if let (Some(ordinal), Ok(Vitals { connected: Some(connected), heard, .. })) =
            (names.ordinal_named(name), vitals)
            && !connected.is_disjoint(&unresponsive)
        {
            *heard = reader.peers_without_warnings(&names.pod(ordinal), &*connected & &unresponsive).await;
        }
    }
    reading.vitals
}

/// Reads a member's recent log if its counters alone cannot show whether a problem is ongoing. Adds the findings to
/// `reading`.
pub async fn add_recent_log_findings(reader: &Reader, names: &Names, reading: &mut EtcdReading) {
    let all = reading
        .vitals
        .iter_mut()
        .filter_map(|(name, vitals)| Some((names.ordinal_named(name)?, vitals.as_mut().ok()?)));
    let requests = all.filter(|(_, vitals)| vitals.performance.needs_log_to_confirm_problems()).map(
        async |(ordinal, vitals)| {
            vitals.performance.recent = reader.summarize_recent_log(&names.pod(ordinal)).await;
        },
    );
    join_all(requests).await;
}
