//! Whether an etcd may be fenced for a move. A plan asks, and its run asks again.

use std::collections::BTreeSet;

use crate::value::{
    member::Id,
    source::{Fence, SourceReading},
    version::{Version, minor_of},
};

const NAME_ALL: &str =
    "name each member once in ETCDCTL_ENDPOINTS, and no Service: fenced pods can become unready";
const REPAIR: &str = "repair the source first";
const FENCED: &str = "if another stack has that move, finish or abandon it there. If that stack is gone and never \
                      accepted a write, `etcdctl alarm disarm` at the source is safe. If it did, the source is an old \
                      copy: restore a backup of that stack instead";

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
    Some(if let Some(reason) = misnamed(source, cluster) {
        reason
    } else if is_too_old || minors.len() > 1 {
        let minors = Vec::from_iter(minors).join(" and ");
        (format!("the source runs etcd {minors}"), "bring all its members to one minor version, 3.4 or newer")
    } else if let Some(status) = source.statuses().find(|status| status.leader.0 == 0) {
        (format!("member {} of the source has no leader", status.member_id), REPAIR)
    } else if let Some(alarm) = source.alarms.iter().find(|one| fence.is_none_or(|it| it.alarm() != **one)) {
        if alarm.is_fence(|id| named.contains(&id)) {
            let id = alarm.member_id;
            (
                format!(
                    "the source has the alarm CORRUPT for {id}, which is no member, as the fence of a move has"
                ),
                FENCED,
            )
        } else {
            (format!("the source has the alarm {} for member {}", alarm.name, alarm.member_id), REPAIR)
        }
    } else if source.stores_kubernetes {
        let why = "the source stores the Kubernetes that this stack is in, which the fence would freeze";
        (why.to_owned(), "move it into another Kubernetes cluster")
    } else {
        return None;
    })
}

/// Why the endpoints are not the members of this cluster. One that does not answer may be any of them.
pub(crate) fn misnamed(source: &SourceReading, cluster: Id) -> Option<(String, &'static str)> {
    let answers = |id: &Id| source.statuses().any(|status| status.member_id == *id);
    let silent = source.endpoints.len() - source.statuses().count();
    let mut unnamed = source.members.iter().filter(|(id, _)| !answers(id)).skip(silent);
    let reason = if let Some(other) = source.statuses().find(|status| status.cluster_id != cluster) {
        format!("an endpoint belongs to cluster {}, not to {cluster}", other.cluster_id)
    } else if let Some((id, name)) = unnamed.next() {
        format!("no endpoint leads to the source's member `{name}` ({id})")
    } else if source.endpoints.len() != source.members.len() {
        "there are more endpoints than the source has members".to_owned()
    } else {
        return None;
    };
    Some((reason, NAME_ALL))
}
