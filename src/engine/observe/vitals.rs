//! Reads the members' metrics, which show the peers that each member is connected to.

use std::collections::{BTreeMap, BTreeSet};

use futures::future::join_all;

use super::members::{Clients, connect};
use crate::{
    clients::kubernetes::Reader,
    desired::{Desired, Names},
    value::{
        member::{Id, Role},
        vitals::Vitals,
    },
    world::{
        observed::{EtcdReading, Members, Observed},
        rules::links,
    },
};

/// Returns the metrics of every responsive voter. Logs are only read if a peer connection is in doubt.
pub async fn read(
    reader: &Reader,
    Desired { names, stack, .. }: &Desired,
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
    let logs_warnings = ["debug", "info", "warn"].contains(&stack.etcd.log_level.to_string().as_str());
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
