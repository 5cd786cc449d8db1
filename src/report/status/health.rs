//! Determines the cluster's overall state and its cluster-wide problems.

use super::{MemberStatus, State};
use crate::{
    desired::Desired,
    plan::{self, Plan, recorded_cluster},
    report::short_name,
    value::member::quorum,
    world::{
        observed::{EtcdState, Live, Lookup, Members, Observed, journal::Ending},
        roster::{MemberFacts, Roster},
    },
};

/// Returns the overall state. `has_fault` is true if there is a problem or an alarm.
pub fn state(
    plan: &Plan,
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'_>,
    has_fault: bool,
    healthy_voters: usize,
) -> State {
    let is_explained = unexplained_pvcs(desired, observed).is_empty();
    let is_not_created = plan.failed_reads.is_empty() && has_no_known_cluster(desired, observed);
    let is_hibernating = desired.stack.hibernate && observed.members == Members::NotRunning;
    match roster.etcd_state {
        Some(etcd_state) if !has_fault && healthy_voters == etcd_state.membership.voters() => State::Healthy,
        Some(_) if !has_fault && roster.seems_healthy_but_unreachable() => State::Unknown,
        Some(_) => State::Unhealthy,
        None if is_explained && is_not_created => State::Absent,
        None if is_explained && is_hibernating => State::Hibernating,
        None if has_fault => State::Unhealthy,
        None => State::Unknown,
    }
}

/// Reports any PVCs that may hold data although no cluster is recorded.
pub fn describe_unexplained_pvcs(desired: &Desired, observed: &Observed) -> Option<String> {
    let pvcs = unexplained_pvcs(desired, observed).join(", ");
    (!pvcs.is_empty()).then(|| format!("no cluster is recorded, but {pvcs} may have data"))
}

/// Whether there is neither a StatefulSet, nor a running member, nor a cluster record or its data.
fn has_no_known_cluster(desired: &Desired, observed: &Observed) -> bool {
    let live = &observed.live;
    let is_gone = live.objects.get(&desired.names.stateful_set()).is_none_or(Lookup::is_absent);
    is_gone && observed.members == Members::NotRunning && !has_cluster_record_or_data(desired, live)
}

/// If there is neither a StatefulSet nor a known cluster, returns the PVCs that might still hold data. The first
/// member's PVC is ignored if it belongs to a move that never served clients.
pub fn unexplained_pvcs<'a>(desired: &Desired, observed: &'a Observed) -> Vec<&'a str> {
    let live = &observed.live;
    if !has_no_known_cluster(desired, observed) {
        return Vec::new();
    }
    let first = desired.names.pvc(0).name;
    let names = live.pvcs.found().into_iter().flatten().map(|pvc| pvc.name.as_str());
    names.filter(|name| *name != first || plan::data_dirs::would_replace_used_data(desired, live)).collect()
}

/// Whether a cluster is recorded, or its data is on the first member's volume.
fn has_cluster_record_or_data(desired: &Desired, live: &Live) -> bool {
    !matches!(recorded_cluster(desired, live), Ok(None))
        || plan::data_dirs::has_unrecorded_cluster(desired, live)
}

/// Returns the cluster-wide problems, excluding those of individual members.
pub fn cluster_wide_problems(
    desired: &Desired,
    observed: &Observed,
    roster: &Roster<'_>,
    members: &[MemberStatus],
    healthy_voters: usize,
) -> Vec<String> {
    match &observed.members {
        Members::Read(etcd_state) => {
            let all = [
                if roster.seems_healthy_but_unreachable() {
                    None
                } else {
                    quorum_problem(etcd_state, healthy_voters)
                },
                membership_problem(desired, observed, roster),
                disabled_auth_problem(desired, observed, etcd_state),
            ];
            all.into_iter().flatten().collect()
        }
        Members::NotRunning => {
            let known = observed.live.object(&desired.names.stateful_set()).is_some()
                || has_cluster_record_or_data(desired, &observed.live);
            let last = observed.live.journal.found().and_then(|journal| journal.run.as_ref());
            let destroyed = last
                .filter(|run| run.finished_at.is_some() && run.resolved_intent.end == Some(Ending::Destroy));
            let problem = destroyed.map_or("it has no pods".to_owned(), |run| {
                let is_plain = plan::served::find_missing_writes(desired, observed).is_none()
                    && plan::move_in::Unfinished::of(desired, observed).is_none();
                let apply_hint = if is_plain {
                    "; if all PVCs were kept, `apply` recreates the cluster with its data"
                } else {
                    ""
                };
                format!("it was destroyed by {}{apply_hint}", short_name(&run.who))
            });
            (known && !desired.stack.hibernate).then_some(problem).into_iter().collect()
        }
        Members::Failed(_)
            if !members.is_empty() && members.iter().all(|member| member.healthy == Some(false)) =>
        {
            let runs = roster.members().any(|member| member.pod.is_some_and(|pod| pod.is_running()));
            vec![if runs { "no member answers" } else { "no member is running" }.to_owned()]
        }
        Members::Failed(_) => Vec::new(),
    }
}

/// Reports a member that etcd lists at the wrong address, or members that etcd no longer lists. A missing member was
/// removed by a user or by an interrupted run.
fn membership_problem(desired: &Desired, observed: &Observed, roster: &Roster<'_>) -> Option<String> {
    let set = observed.live.object(&desired.names.stateful_set())?;
    let started = roster.members().take(set.replicas().unwrap_or(1));
    let moved = |member: &MemberFacts<'_>| {
        Some(format!(
            "etcd lists {} at {}",
            member.name,
            roster.entry_with_changed_peer_url(member)?.peer_urls.join(", ")
        ))
    };
    if let Some(moved) = roster.members().find_map(moved) {
        return Some(format!("{moved}, which is not the address of its pod"));
    }
    let missing: Vec<&str> =
        started.filter(|member| member.listed.is_none()).map(|member| member.name.as_str()).collect();
    let is = if missing.len() == 1 { "is" } else { "are" };
    (roster.has_quorum() && !missing.is_empty())
        .then(|| format!("{} {is} not in etcd's member list", missing.join(", ")))
}

/// Reports that auth was disabled after the last apply. Clients keep working, so nobody would notice otherwise.
fn disabled_auth_problem(desired: &Desired, observed: &Observed, etcd_state: &EtcdState) -> Option<String> {
    let wanted = desired.stack.auth.as_ref().is_some_and(|auth| auth.enabled);
    let is_off = etcd_state.auth.found().is_some_and(|auth| !auth.enabled);
    (wanted && is_off && observed.live.journal.found().is_some_and(plan::had_auth)).then(|| {
        "auth was disabled since the last apply: every client with a certificate can read and write everything"
            .to_owned()
    })
}

pub fn quorum_problem(etcd_state: &EtcdState, healthy_voters: usize) -> Option<String> {
    let voters = etcd_state.membership.voters();
    let needed = quorum(voters);
    if !etcd_state.linearizable && healthy_voters < needed {
        return Some(format!(
            "there is no quorum: {healthy_voters} of {voters} voters healthy, {needed} needed"
        ));
    }
    if !etcd_state.linearizable {
        return Some("the member list is not confirmed by a quorum".to_owned());
    }
    etcd_state.leader().is_none().then(|| "the members do not agree on a leader".to_owned())
}
