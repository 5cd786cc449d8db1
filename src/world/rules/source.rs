//! Whether an etcd may be fenced for a move. A plan asks, and its run asks again.

use std::collections::BTreeSet;

use crate::value::{
    source::{Fence, SourceReading},
    version::{Version, minor_of},
};

const NAME_ALL: &str =
    "name each member once in ETCDCTL_ENDPOINTS, and no Service: fenced pods can become unready";
const REPAIR: &str = "repair the source first";

/// Why not, and what to do. `fence` is that of a move which has begun.
pub fn unfit(source: &SourceReading, fence: Option<Fence>) -> Option<(String, &'static str)> {
    if let Some(why) =
        source.endpoints.iter().find_map(|(url, it)| Some(format!("{url}: {}", it.as_ref().err()?)))
    {
        return Some((format!("not every endpoint of the source answers: {why}"), REPAIR));
    }
    let cluster = fence.map(|fence| fence.cluster_id).or(source.cluster_id())?;
    let named: BTreeSet<_> = source.statuses().map(|status| status.member_id).collect();
    let minors: BTreeSet<&str> = source.statuses().map(|status| minor_of(&status.version)).collect();
    let is_too_old = source.statuses().any(|it| it.version.parse().is_ok_and(|it: Version| it.minor < 4));
    Some(if let Some(other) = source.statuses().find(|status| status.cluster_id != cluster) {
        (format!("an endpoint belongs to cluster {}, not to {cluster}", other.cluster_id), NAME_ALL)
    } else if let Some((id, name)) = source.members.iter().find(|(id, _)| !named.contains(id)) {
        (format!("no endpoint leads to the source's member `{name}` ({id})"), NAME_ALL)
    } else if source.endpoints.len() != source.members.len() {
        ("there are more endpoints than the source has members".to_owned(), NAME_ALL)
    } else if is_too_old || minors.len() > 1 {
        let minors = Vec::from_iter(minors).join(" and ");
        (format!("the source runs etcd {minors}"), "bring all its members to one minor version, 3.4 or newer")
    } else if let Some(status) = source.statuses().find(|status| status.leader.0 == 0) {
        (format!("member {} of the source has no leader", status.member_id), REPAIR)
    } else if let Some(alarm) = source.alarms.iter().find(|one| fence.is_none_or(|it| it.alarm() != **one)) {
        (format!("the source has the alarm {} for member {}", alarm.name, alarm.member_id), REPAIR)
    } else if source.stores_kubernetes {
        let why = "the source stores the Kubernetes that this stack is in, which the fence would freeze";
        (why.to_owned(), "move it into another Kubernetes cluster")
    } else {
        return None;
    })
}
