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
        metrics::{MemberMetrics, RECENT_SECONDS},
    },
    world::{
        observed::{EtcdState, Members, Observed},
        rules::peer_connections,
    },
};

/// How long a log can still show a connection failure that has ended. etcd probes each peer every four seconds, and may
/// log the old result until then. That line then counts as recent for `RECENT_SECONDS`.
const STALE_LOG_TIME: Duration = Duration::from_secs(5 + RECENT_SECONDS as u64);
/// The time between two reads while waiting for stale log lines to expire.
const STALE_LOG_PAUSE: Duration = Duration::from_secs(2);

/// Like `read`, but also searches the followers' logs for a connection failure that the metrics do not show yet.
///
/// etcd logs nothing when a probe succeeds again. So if a confirmed failure depends on the logs, this keeps reading
/// until either the failure is gone, or the logs can no longer have a line from before the first read.
pub async fn read_with_follower_logs(
    reader: &Reader,
    desired: &Desired,
    observed: &Observed,
    clients: &Clients,
) -> BTreeMap<String, Result<MemberMetrics, String>> {
    let Members::Read(mut etcd_state) = observed.members.clone() else { return BTreeMap::new() };
    let began = Instant::now();
    loop {
        let are_logs_fresh = began.elapsed() >= STALE_LOG_TIME;
        let logs = read_follower_logs(reader, &desired.names, &etcd_state);
        let (metrics, logged) = join(read(reader, desired, observed, clients), logs).await;
        etcd_state.metrics = metrics;
        peer_connections::add_mutual_failures(&mut etcd_state, &logged);
        if are_logs_fresh || !peer_connections::has_failure_that_depends_on_logs(&etcd_state) {
            return etcd_state.metrics;
        }
        sleep(STALE_LOG_PAUSE).await;
    }
}

async fn read_follower_logs(
    reader: &Reader,
    names: &Names,
    etcd_state: &EtcdState,
) -> peer_connections::LoggedFailures {
    let requests = peer_connections::followers_to_check(etcd_state).into_iter().filter_map(|name| {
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
) -> BTreeMap<String, Result<MemberMetrics, String>> {
    let (Members::Read(etcd_state), Some(pods)) = (&observed.members, observed.live.pods.found()) else {
        return BTreeMap::new();
    };
    // Metrics come over HTTP/1.1, so each member gets another connection.
    reader.preconnect_for_forwards(peer_connections::responding_voters(etcd_state).count());
    let clients =
        if clients.is_empty() { &connect(reader, names, pods).await.unwrap_or_default() } else { clients };
    let requests =
        peer_connections::responding_voters(etcd_state).filter_map(|(name, _)| clients.get_key_value(name));
    let requests = requests.map(async |(name, client)| {
        (name.clone(), client.metrics().await.map_err(|error| error.to_string()))
    });
    let mut etcd_state =
        EtcdState { metrics: join_all(requests).await.into_iter().collect(), ..etcd_state.clone() };
    peer_connections::excuse_one_way_connections(&mut etcd_state, pods);
    for name in peer_connections::members_with_relevant_logs(&etcd_state) {
        if let (Some(ordinal), Some(Ok(metrics))) =
            (names.ordinal_named(&name), etcd_state.metrics.get_mut(&name))
        {
            metrics.unreached = reader.unreachable_peers_from_log(&names.pod(ordinal)).await;
        }
    }
    let answering: BTreeSet<Id> =
        peer_connections::responding_voters(&etcd_state).map(|(_, status)| status.member_id).collect();
    let voters = etcd_state.membership.members.iter().filter(|member| member.role == Role::Voter);
    let unresponsive = &voters.map(|member| member.id).collect::<BTreeSet<Id>>() - &answering;
    let logs_warnings =
        peer_connections::why_logs_hide_failures(&observed.live, &names.stateful_set()).is_none();
    // The guard has no permission to read logs.
    if !logs_warnings || reader.has_direct_pod_access() {
        return etcd_state.metrics;
    }
    for (name, metrics) in &mut etcd_state.metrics {
        if let (Some(ordinal), Ok(MemberMetrics { connected: Some(connected), heard, .. })) =
            (names.ordinal_named(name), metrics)
            && !connected.is_disjoint(&unresponsive)
        {
            *heard = reader.peers_without_warnings(&names.pod(ordinal), &*connected & &unresponsive).await;
        }
    }
    etcd_state.metrics
}

/// Reads a member's recent log if its counters alone cannot show whether a problem is ongoing. Adds the findings to
/// `etcd_state`.
pub async fn add_recent_log_findings(reader: &Reader, names: &Names, etcd_state: &mut EtcdState) {
    let all = etcd_state
        .metrics
        .iter_mut()
        .filter_map(|(name, metrics)| Some((names.ordinal_named(name)?, metrics.as_mut().ok()?)));
    let requests = all.filter(|(_, metrics)| metrics.performance.needs_log_to_confirm_problems()).map(
        async |(ordinal, metrics)| {
            metrics.performance.recent = reader.summarize_recent_log(&names.pod(ordinal)).await;
        },
    );
    join_all(requests).await;
}
