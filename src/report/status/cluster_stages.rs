//! Checks the stages inside the etcd cluster: the members, the quorum and the peer connections.

use std::collections::BTreeMap;

use jiff::Timestamp;

use super::{MemberStatus, health::quorum_problem};
use crate::{
    report::path::{Checked, Seen, StageFailure, Verdict},
    value::{
        member::{Id, quorum},
        path_stage::PathStage,
    },
    world::{
        roster::Roster,
        rules::{causes::Cause, peer_connections},
    },
};

const THIS_TOOL: &str = "this tool";

/// Returns verdicts for the members and the quorum, followed by any failing stages between peers.
pub fn check_cluster_stages(
    roster: &Roster<'_>,
    members: &[MemberStatus],
    other_cluster: Option<StageFailure>,
    healthy_voters: usize,
    now: Timestamp,
) -> Vec<Checked> {
    let unreached = || Verdict::not_checked("this tool cannot reach enough members");
    let is_known = roster.etcd_state.is_some() && !roster.seems_healthy_but_unreachable();
    let unhealthy = members.iter().filter(|member| member.healthy == Some(false));
    let unhealthy = unhealthy.filter_map(|member| member_failure(member, now)).chain(other_cluster).collect();
    let quorum = match roster.etcd_state {
        Some(etcd_state) if is_known => {
            let seen = Seen::new(
                THIS_TOOL,
                now,
                format!("{} voters answer", peer_connections::responding_voters(etcd_state).count()),
            );
            Verdict::from_failures_or(
                Vec::from_iter(
                    quorum_problem(etcd_state, healthy_voters)
                        .map(|problem| StageFailure::new(problem, seen)),
                ),
                Verdict::Ok,
            )
        }
        _ if roster.has_quorum() => Verdict::Ok,
        _ => Verdict::from_failures_or(Vec::from_iter(no_leader_failure(roster, now)), unreached()),
    };
    let mut all = vec![
        Checked::client_stage(
            PathStage::Member,
            Verdict::from_failures_or(unhealthy, if is_known { Verdict::Ok } else { unreached() }),
        ),
        Checked::client_stage(PathStage::Quorum, quorum),
    ];
    all.extend(
        peer_failures(roster, now)
            .into_iter()
            .filter_map(|(stage, failures)| Checked::failed_peer_stage(stage, failures)),
    );
    all
}

/// Reports a loss of quorum based on the recorded members' metrics. The members that report no leader are set aside.
/// Quorum is lost if the remaining members cannot form a majority.
pub fn no_leader_failure(roster: &Roster<'_>, now: Timestamp) -> Option<StageFailure> {
    let recorded: Vec<_> = roster.members().filter(|member| member.record.is_some()).collect();
    let leaderless: Vec<&str> = recorded
        .iter()
        .filter(|member| member.evidence().is_some_and(|evidence| evidence.has_leader == Some(false)))
        .map(|member| member.name.as_str())
        .collect();
    if leaderless.is_empty() || recorded.len() - leaderless.len() >= quorum(recorded.len()) {
        return None;
    }
    let source = format!("the metrics of {}", leaderless.join(", "));
    Some(StageFailure::new(
        format!("there is no quorum: {source} show no leader"),
        Seen::new(source, now, "etcd_server_has_leader 0"),
    ))
}

/// Returns a failure if the members report a cluster ID other than `recorded`.
pub fn wrong_cluster_id_failure(
    roster: &Roster<'_>,
    recorded: Option<Id>,
    now: Timestamp,
) -> Option<StageFailure> {
    let actual = roster.etcd_state?.membership.cluster_id;
    let recorded = recorded?;
    let seen = Seen::new("the member list", now, format!("cluster {actual}"));
    (actual != recorded).then(|| {
        StageFailure::new(
            format!("the members report a different cluster ID than the recorded {recorded}"),
            seen,
        )
    })
}

fn member_failure(member: &MemberStatus, now: Timestamp) -> Option<StageFailure> {
    let problem = format!("{} {}", member.name, member.problem.as_ref()?);
    let mut failure = StageFailure::new(problem.clone(), Seen::new(THIS_TOOL, now, problem));
    failure.seen.extend(member.evidence.iter().map(|clue| Seen::new(&clue.source, now, &clue.text)));
    Some(StageFailure { likely: member.likely.clone(), ..failure })
}

/// Finds peer connection failures in the members' metrics and logs. No probe pod is needed, because members probe
/// each other every five seconds.
fn peer_failures(roster: &Roster<'_>, now: Timestamp) -> BTreeMap<PathStage, Vec<StageFailure>> {
    let mut failures: BTreeMap<PathStage, Vec<StageFailure>> = BTreeMap::new();
    for failure in roster.etcd_state.into_iter().flat_map(peer_connections::confirmed_failures) {
        let stage = failure
            .error
            .as_deref()
            .and_then(PathStage::failed_stage)
            .filter(|stage| *stage <= PathStage::Tls);
        let [first, second] = &failure.ends;
        let seen = Seen::new(format!("the metrics of {first}"), now, format!("no connection to {second}"));
        failures
            .entry(stage.unwrap_or(PathStage::Connection))
            .or_default()
            .push(StageFailure::new(failure.to_string(), seen));
    }
    for member in roster.members() {
        if let Some(cause @ Cause::PeerRequestFailed(stage, line)) = member.cause_from_evidence() {
            let seen = Seen::new("a member's log", line.at, &line.text);
            let failure = StageFailure::new(
                format!("a request between {} and another member has failed", member.name),
                seen,
            );
            failures.entry(*stage).or_default().push(failure.with_likely_cause(Some(cause.to_string())));
        }
    }
    failures
}
