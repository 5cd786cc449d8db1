//! Finds problems that slow down or lock out clients even though every member is healthy.

use crate::{
    desired::Desired,
    plan::arriving_users,
    value::{
        command::Command,
        message::{Message, message},
        quantity::Quantity,
    },
    world::{
        observed::Live,
        roster::{MemberFacts, Roster},
    },
};

/// Reports a pod whose CPU or memory limit is lower than the request in its pod template. An in-place resize or an
/// admission controller can cause that. Only the first such pod is reported for each resource.
pub fn resized_pod_warnings(desired: &Desired, live: &Live, roster: &Roster<'_>) -> Vec<Message> {
    let warning = |member: &MemberFacts<'_>, resource: &str| {
        let set = live.object(&desired.names.stateful_set())?;
        let pod = member.pod.filter(|pod| pod.revision.as_deref() == set.update_revision())?;
        let wanted: Quantity = set.etcd()?["resources"]["requests"][resource].as_str()?.parse().ok()?;
        let limit = pod
            .counted
            .get(&format!("limits.{resource}"))
            .filter(|limit| limit.is_positive() && **limit < wanted)?;
        // Check the requests too, because the low limit may belong to a sidecar rather than to etcd.
        (pod.counted.get(&format!("requests.{resource}"))? < &wanted).then(|| {
            message!(
                "{name} is limited to {limit} of {resource}, less than the {wanted} that the pod \
                 template requests. The pod was resized after it was created. Run {restart} to restore \
                 the configured resources",
                name = member.name,
                limit,
                resource,
                wanted,
                restart = Command::restart()
            )
        })
    };
    ["cpu", "memory"]
        .into_iter()
        .filter_map(|resource| roster.members().find_map(|member| warning(member, resource)))
        .collect()
}

/// Reports client certificates that etcd rejects because auth is enabled and their user does not exist.
pub fn unknown_user_warnings(desired: &Desired, roster: &Roster<'_>) -> Vec<String> {
    let Some(auth) = roster.etcd_state.and_then(|etcd_state| etcd_state.auth.found()) else {
        return Vec::new();
    };
    let refused = |name: &str| {
        format!(
            "auth is enabled and etcd has no user `{name}`, so clients with that user's certificate are \
             rejected: {}",
            arriving_users::LIST_IT
        )
    };
    arriving_users::unknown(desired, auth).map(refused).collect()
}
