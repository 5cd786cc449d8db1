//! Chooses the member to take a snapshot from, and the member whose data a recovery uses.
//!
//! Runs, `backup` and the CronJob all share this logic.
//!
//! For example, `orders-0` leads, `orders-1` follows it, and `orders-2` has no leader. `orders-1` is asked first,
//! and `orders-0` if that fails. `orders-2` is not asked, because its data may be out of date.

use crate::value::member::{Alarm, Id, Status};

/// A voter that could be asked for a snapshot.
pub(crate) struct Candidate {
    pub ordinal: usize,
    pub name: String,
    /// The voter's status, or an error message that starts with the voter's name. `backup` queries the whole cluster,
    /// so it also passes an error for a member that lags, reports errors or follows a different leader.
    pub status: Result<Status, String>,
}

/// Returns the ordinals of the voters to request a snapshot from, in order of preference. A voter qualifies if it
/// has a leader, belongs to the cluster and has no CORRUPT alarm. If none qualifies, the error lists the reasons.
///
/// `cluster` is `None` when running in a pod, where the cluster ID is unknown. All voters with a leader must then
/// report the same ID, or the snapshot could come from the wrong cluster.
pub(crate) fn rank_snapshot_sources(
    voters: &[Candidate],
    cluster: Option<Id>,
    alarms: &[Alarm],
) -> Result<Vec<usize>, Vec<String>> {
    let mut serving = Vec::new();
    let mut complaints = Vec::new();
    for Candidate { ordinal, name, status } in voters {
        match status {
            Err(complaint) => complaints.push(complaint.clone()),
            Ok(status) if status.leader == Id(0) => complaints.push(format!("{name} has no leader")),
            Ok(status) if cluster.is_some_and(|id| id != status.cluster_id) => {
                complaints.push(format!("{name} belongs to cluster {}", status.cluster_id));
            }
            Ok(status) => serving.push((*ordinal, name, status)),
        }
    }
    if serving.iter().any(|(.., status)| status.cluster_id != serving[0].2.cluster_id) {
        return Err(serving
            .iter()
            .map(|(_, name, status)| format!("{name} belongs to cluster {}", status.cluster_id))
            .collect());
    }
    // Try the leader last, because it is the busiest member.
    serving.sort_by_key(|(.., status)| status.leader == status.member_id);
    let is_corrupt = |id: Id| alarms.iter().any(|alarm| alarm.is_of_corruption() && alarm.member_id == id);
    for (_, name, _) in serving.extract_if(.., |(.., status)| is_corrupt(status.member_id)) {
        complaints.push(format!("the data of {name} is inconsistent with the other members"));
    }
    if serving.is_empty() { Err(complaints) } else { Ok(serving.iter().map(|sender| sender.0).collect()) }
}

/// Picks the data with the highest applied raft index. `saved` has one entry for each member that survived a loss of
/// quorum. The first entry wins a tie.
pub fn newest<T>(saved: Vec<(Status, T)>) -> Option<T> {
    let newest = saved.into_iter().rev().max_by_key(|(status, _)| status.raft_applied_index);
    newest.map(|(_, saved)| saved)
}

/// Why a recovery cannot use the data found on the members and their volumes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Wanting {
    /// No member or volume has any data.
    Nothing,
    /// The newest data found is at this revision, but a snapshot is newer.
    Older(i64),
}

/// Returns why a recovery must not use the members' data, or `None` if the data can be used. `best` is the highest
/// revision found on any member or volume, and `snapshot` is the revision of the cluster's newest snapshot.
pub fn reason_to_refuse_recovery(best: Option<i64>, snapshot: Option<i64>) -> Option<Wanting> {
    match best {
        None => Some(Wanting::Nothing),
        Some(best) => (snapshot > Some(best)).then_some(Wanting::Older(best)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn voter(ordinal: usize, (leader, cluster): (u64, u64)) -> Candidate {
        let member_id = Id(ordinal as u64 + 1);
        let status = Status { cluster_id: Id(cluster), member_id, leader: Id(leader), ..Status::default() };
        Candidate { ordinal, name: format!("m{ordinal}"), status: Ok(status) }
    }

    #[test]
    fn snapshot_prefers_followers_and_skips_leaderless_foreign_or_corrupt_members() {
        // Each voter is given as the IDs of its leader and its cluster. The ID of `m0` is 1.
        let senders_for = |voters: [(u64, u64); 3], cluster: Option<u64>, corrupt: &[u64]| {
            let alarm = |id: &u64| Alarm { member_id: Id(*id), name: "CORRUPT".to_owned() };
            let alarms: Vec<Alarm> = corrupt.iter().map(alarm).collect();
            rank_snapshot_sources(
                &[0, 1, 2].map(|ordinal| voter(ordinal, voters[ordinal])),
                cluster.map(Id),
                &alarms,
            )
        };
        assert_eq!(senders_for([(1, 7); 3], Some(7), &[]), Ok(vec![1, 2, 0]));
        assert_eq!(senders_for([(1, 7); 3], None, &[]), Ok(vec![1, 2, 0]));
        assert_eq!(senders_for([(1, 7), (0, 7), (1, 7)], Some(7), &[3]), Ok(vec![0]));
        assert_eq!(
            senders_for([(1, 7), (1, 8), (1, 7)], None, &[]).unwrap_err()[1],
            "m1 belongs to cluster 8"
        );
        assert_eq!(
            senders_for([(1, 7), (1, 8), (0, 7)], Some(7), &[1]).unwrap_err().join("; "),
            "m1 belongs to cluster 8; m2 has no leader; the data of m0 is inconsistent with the other members"
        );
    }
}
