//! What may slow down or refuse some clients although every member is healthy.

use crate::{
    desired::Desired,
    plan::arriving_users,
    value::{quantity::Quantity, shell::backquoted},
    world::{
        observed::Live,
        roster::{Known, Roster},
    },
};

/// Members whose pods have lower limits than their template, after a resize or by admission.
pub fn throttled(desired: &Desired, live: &Live, roster: &Roster<'_>) -> Vec<String> {
    let line = |known: &Known<'_>, name: &str| {
        let set = live.object(&desired.names.stateful_set())?;
        let pod = known
            .pod
            .filter(|pod| pod.revision.as_deref() == set.body["status"]["updateRevision"].as_str())?;
        let wanted: Quantity = set.etcd()?["resources"]["requests"][name].as_str()?.parse().ok()?;
        let limit = pod
            .counted
            .get(&format!("limits.{name}"))
            .filter(|limit| limit.is_positive() && **limit < wanted)?;
        // A sidecar's limit does not apply to etcd.
        (pod.counted.get(&format!("requests.{name}"))? < &wanted).then(|| {
            format!(
                "{} is limited to {limit} of {name}, less than the {wanted} that its template requests: something has resized its pod. {} undoes that",
                known.name,
                crate::plan::Command::restart()
            )
        })
    };
    ["cpu", "memory"]
        .into_iter()
        .filter_map(|name| roster.members().find_map(|known| line(known, name)))
        .collect()
}

/// The certificates that etcd refuses, because it has auth enabled and no such user.
pub fn unknown_users(desired: &Desired, roster: &Roster<'_>) -> Vec<String> {
    let Some(auth) = roster.reading.and_then(|reading| reading.auth.found()) else { return Vec::new() };
    let refused = |name: &str| {
        format!(
            "auth is on, and etcd has no user {}, so it refuses that certificate: {}",
            backquoted(name),
            arriving_users::LIST_IT
        )
    };
    arriving_users::unknown(desired, auth).map(refused).collect()
}
