//! Summarizes the etcd cluster's health, and blocks changes that are unsafe while it is unhealthy.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use super::{
    healthy,
    procedures::{Listed, Moved, Space, State},
};
use crate::{
    desired::Desired,
    plan::{
        Action, Blocked, Code, Etcd, Fact, Precondition, Warning, WarningCode,
        model::{
            context::PlanContext,
            facts::{live_quota, running_quota},
        },
    },
    value::{
        command::Command,
        member::{Alarm, Id, Member, MemberProblem, Role, Status, can_lose},
        message::{Message, message},
        quantity::Quantity,
        version::Version,
    },
    world::{
        observed::{Damage, EtcdState, Observed},
        roster::{MemberFacts, Roster},
        rules::{
            health::{Health, TooFew, Voter},
            space,
        },
    },
};

/// Summarizes the cluster for the plan's header. Returns `None` if no member could be queried.
pub fn summary(desired: &Desired, observed: &Observed, roster: &Roster<'_>, now: Timestamp) -> Option<Etcd> {
    let etcd_state = roster.etcd_state?;
    let live = &observed.live;
    let stateful_set = live.object(&desired.names.stateful_set()).map(|set| live.as_started(set));
    let leads = |member: &&Member| Some(member.id) == etcd_state.leader();
    let healthy = healthy::members(desired, observed, roster, now);
    Some(Etcd {
        cluster_id: etcd_state.membership.cluster_id,
        members: etcd_state.membership.members.clone(),
        healthy: healthy.iter().map(|member| member.name.clone()).collect(),
        has_quorum: roster.has_quorum(),
        leader: etcd_state.membership.members.iter().find(leads).map(|member| member.name.clone()),
        alarms: etcd_state.alarms.clone(),
        db_size: max_across_members(etcd_state, |status| status.db_size),
        quota: desired.stack.etcd.quota,
        running_quota: etcd_state
            .statuses
            .values()
            .flatten()
            .filter_map(|status| running_quota(status, stateful_set.as_deref()))
            .min(),
        oldest_version: etcd_state.versions().first().map(Version::to_string),
    })
}

fn max_across_members(etcd_state: &EtcdState, size: impl Fn(&Status) -> i64) -> i64 {
    etcd_state.statuses.values().flatten().map(size).max().unwrap_or(0)
}

/// Checks whether the largest database fits within the desired quota.
///
/// Each member compares its file size, including free pages, with its quota. The first request that does not fit
/// raises the NOSPACE alarm, which blocks writes on all members until it is cleared. A full database can therefore
/// be slightly smaller than the quota.
/// <https://etcd.io/docs/v3.6/op-guide/maintenance/#space-quota>
pub fn database_space(context: PlanContext<'_>) -> Space {
    let Some(etcd_state) = context.roster.etcd_state else { return Space::Free };
    let db_size = u64::try_from(max_across_members(etcd_state, |status| status.db_size)).unwrap_or(0);
    let etcd = &context.desired.stack.etcd;
    let raised = context.roster.has_space_alarm();
    let needs = if raised { db_size + etcd.max_request } else { db_size };
    if needs >= etcd.quota {
        Space::Full
    } else if raised {
        Space::Regained
    } else {
        Space::Free
    }
}

/// Returns the reason and the help text for a database that does not fit within the quota.
fn describe_full_database(desired: &Desired, etcd_state: &EtcdState) -> (String, Message) {
    let largest = |of: fn(&Status) -> i64| {
        Quantity::in_mebibytes(u64::try_from(max_across_members(etcd_state, of)).unwrap_or(0))
    };
    let quota = desired.stack.etcd.quota;
    let takes = largest(|status| status.db_size);
    let used = largest(|status| status.db_size_in_use);
    // The alarm is raised by the first request that would not fit.
    let raised = etcd_state.alarms.iter().any(Alarm::is_of_space);
    let request = Quantity::from_bytes(if raised { desired.stack.etcd.max_request } else { 0 });
    let quota_is = Quantity::from_bytes(quota);
    let reason = if raised {
        format!(
            "etcd refuses every write: the database takes up {takes}, which leaves no room for another \
             request within `etcd.quota` ({quota_is})"
        )
    } else {
        format!(
            "the database takes up {takes}, but `etcd.quota` is {quota_is}: etcd would refuse every write"
        )
    };
    let more = Quantity::in_mebibytes(takes.bytes() + request.bytes()).max(quota_is);
    let maintain = Command::maintain();
    let first = if space::is_defragmenting_enough(used.bytes(), quota) {
        message!(
            "only {used} of the database is in use, so {advice}",
            used,
            advice = space::advise_maintenance(maintain)
        )
    } else {
        space::advise_checking_usage(maintain)
    };
    let help = message!("{first}. To delete nothing, set `etcd.quota` above {more}", first, more);
    (reason, help)
}

/// Returns the health problems that block the planned membership changes and restarts.
///
/// Every voter must respond, agree on the leader and report no errors, and no alarm may be active. Otherwise the
/// plan may only remove dead members and restart members that are already down. etcd would reject most other
/// changes anyway.
pub fn health_blockers(context: PlanContext<'_>, moves: &[Moved]) -> Vec<Blocked> {
    let roster = context.roster;
    let Some(etcd_state) = roster.etcd_state else { return Vec::new() };
    if let Some(reason) = blocked_by_full_learner(roster, moves) {
        return vec![reason];
    }
    let guarded: Vec<(&State, &Precondition)> = moves
        .iter()
        .filter(|moved| moved.before.recorded && moved.before.quorum)
        .flat_map(|moved| moved.step.before.iter().map(|precondition| (&moved.before, precondition)))
        .filter(|(state, precondition)| needs_healthy_voters(state, precondition))
        .collect();
    let health_checks =
        || guarded.iter().map(|(state, precondition)| (predict_health(context, state), *precondition));
    let leads = moves.iter().find_map(|moved| blocked_by_unknown_leader(roster, moved));
    let few = health_checks().find_map(|(health, precondition)| {
        // If every voter still votes and an alarm is the obstacle, report only the alarm (below).
        let is_reported_separately = health.voters.iter().all(Voter::counts_towards_quorum)
            && !health.forbidding(precondition).is_empty();
        if is_reported_separately {
            None
        } else {
            Some(blocked_by_unhealthy_voters(roster, &health.too_few(precondition)?, &health))
        }
    });
    let needs_room = |state: &State, precondition: &Precondition| match precondition {
        Precondition::MayPause { .. } => false,
        Precondition::Removable { .. } => {
            predict_health(context, state).target(precondition).is_none_or(|voter| voter.problem.is_none())
        }
        _ => true,
    };
    let is_full = guarded
        .iter()
        .any(|(state, precondition)| state.space == Space::Full && needs_room(state, precondition));
    // `--maintain` cannot make room for a lower quota in the same plan, because we cannot predict how much space it
    // frees.
    let lowers_quota_too_early =
        context.resolved_intent.maintain && database_space(context) == Space::Full && lowers_quota(context);
    let full = (is_full || lowers_quota_too_early).then(|| {
        let (reason, help) = describe_full_database(context.desired, etcd_state);
        let help = if lowers_quota_too_early {
            message!(
                "first run {maintain} with the old quota, then lower the quota",
                maintain = Command::maintain()
            )
        } else {
            help
        };
        Blocked::because(Code::QuotaReached, reason, help).with_stack_key("etcd.quota")
    });
    let raised = health_checks()
        .find_map(|(health, precondition)| blocked_by_alarms(roster, &health.forbidding(precondition)));
    // Version skew does not block restarts, because restarting can resolve the skew.
    let changes = |precondition: &Precondition| !matches!(precondition, Precondition::MayRestart { .. });
    let changes_members = guarded.iter().any(|(_, precondition)| changes(precondition));
    let skew = match size_before_resizing(moves) {
        Some(size) if changes_members => blocked_by_version_skew(etcd_state, size),
        _ => None,
    };
    leads.or(few).into_iter().chain(full).chain(raised).chain(skew).collect()
}

/// Blocks a plan that keeps a learner while the NOSPACE alarm is active. A learner can neither restart with a
/// larger quota nor be defragmented, so it would raise the alarm again.
fn blocked_by_full_learner(roster: &Roster<'_>, moves: &[Moved]) -> Option<Blocked> {
    let first = &moves.first()?.before;
    let last = &moves.last()?.after;
    if !first.has_alarm || !first.quorum {
        return None;
    }
    let stays =
        |member: &&MemberFacts<'_>| first.is_learner(member.ordinal) && !last.left.contains(&member.ordinal);
    let name = &roster.members().find(stays)?.name;
    Some(Blocked::because(
        Code::Alarm,
        format!("the database became full while {name} was joining"),
        "the member has to rejoin once the database has free space",
    ))
}

fn lowers_quota(PlanContext { desired, observed, .. }: PlanContext<'_>) -> bool {
    let set = observed.live.object(&desired.names.stateful_set());
    set.and_then(|set| live_quota(&observed.live.as_started(set)))
        .is_some_and(|current_quota| desired.stack.etcd.quota < current_quota)
}

/// Returns true if a precondition requires healthy voters. Restarting a member that is already down does not.
fn needs_healthy_voters(state: &State, precondition: &Precondition) -> bool {
    match precondition {
        Precondition::VotersHealthy | Precondition::Removable { .. } | Precondition::MayPause { .. } => true,
        Precondition::MayRestart { ordinal, .. } => !state.unresponsive.contains(ordinal),
        _ => false,
    }
}

/// Predicts the voters' health and the active alarms at the point where the plan reaches `state`.
fn predict_health(context: PlanContext<'_>, state: &State) -> Health {
    let PlanContext { desired, roster, .. } = context;
    let ours = state.members.keys().filter(|ordinal| !state.is_learner(**ordinal)).map(|ordinal| {
        // Members that join during the plan are assumed to be healthy.
        let member = roster.at(*ordinal).filter(|member| member.listed.is_some());
        let sick = if state.is_dead(*ordinal) { member } else { None };
        Voter {
            name: desired.names.member(*ordinal),
            id: member.and_then(MemberFacts::id).unwrap_or(Id(0)),
            ordinal: Some(*ordinal),
            peer_url: desired.names.peer_url(*ordinal),
            problem: sick.and_then(|member| roster.member_problem(member)),
            is_done_without: state.behind.contains(ordinal),
        }
    });
    let votes = |member: &&Member| state.unknown_members.get(&member.id) == Some(&Role::Voter);
    let others = roster.unknown().filter(votes).map(|member| Voter {
        name: format!("member {}", member.id),
        id: member.id,
        ordinal: None,
        peer_url: member.peer_urls.first().cloned().unwrap_or_default(),
        problem: Some(MemberProblem::Unknown),
        is_done_without: false,
    });
    let has_left = |alarm: &&Alarm| {
        let whose = roster.with_id(alarm.member_id);
        alarm.is_of_corruption() && whose.is_some_and(|member| state.left.contains(&member.ordinal))
    };
    // A database that exceeds the desired quota gets its own message, so its NOSPACE alarm is skipped here.
    let is_reported_separately = |alarm: &&Alarm| alarm.is_of_space() && state.space != Space::Regained;
    let alarms = roster.etcd_state.into_iter().flat_map(|etcd_state| etcd_state.blamed_alarms());
    let alarms = Vec::from_iter(alarms);
    // `--move-in` blocks writes to the source cluster with a CORRUPT alarm (the fence). The alarm is copied with the
    // data. The run clears it before a second member joins, so the alarm does not block the plan.
    let fence = context
        .observed
        .live
        .journal
        .found()
        .and_then(|journal| Some(journal.moving.as_ref()?.fence.alarm()));
    let alarms = alarms
        .iter()
        .filter(|alarm| !has_left(alarm) && !is_reported_separately(alarm) && Some(*alarm) != fence.as_ref());
    Health { voters: ours.chain(others).collect(), alarms: alarms.cloned().collect() }
}

/// Blocks the removal of an unknown member that is the leader. The user must transfer leadership first.
fn blocked_by_unknown_leader(roster: &Roster<'_>, moved: &Moved) -> Option<Blocked> {
    let leader = roster.etcd_state?.leader().filter(|id| roster.with_id(*id).is_none())?;
    let removes_leader =
        |action: &Action| matches!(action, Action::RemoveMember { id: Some(id), .. } if *id == leader);
    moved.step.actions.iter().any(removes_leader).then(|| {
        Blocked::because(
            Code::UnknownMemberLeads,
            format!("member {leader} is the leader and does not belong to this stack"),
            message!(
                "first transfer leadership to another member: run `etcdctl move-leader` against the \
                 leader's endpoint"
            ),
        )
    })
}

fn blocked_by_unhealthy_voters(roster: &Roster<'_>, few: &TooFew, health: &Health) -> Blocked {
    let sick = health.voters.iter().filter(|voter| voter.problem.is_some());
    let causes = sick.filter_map(|voter| {
        Some(Fact::new(
            "cause",
            format!("{}: {}", voter.name, roster.at(voter.ordinal?)?.describe_why_down()?),
        ))
    });
    Blocked::because(
        Code::Unhealthy,
        format!("{few}: {}", health.complaints().join("; ")),
        "membership changes and restarts wait until every voter is healthy",
    )
    .with_facts(causes)
}

/// Warns about a full database and unhealthy members. Used for plans that do not change the members.
pub fn warnings(context: PlanContext<'_>, state: &State) -> Vec<Warning> {
    let PlanContext { desired, roster, .. } = context;
    let Some(etcd_state) = roster.etcd_state.filter(|etcd_state| etcd_state.linearizable) else {
        return Vec::new();
    };
    let full = (state.space == Space::Full).then(|| {
        let (reason, help) = describe_full_database(desired, etcd_state);
        WarningCode::DatabaseFull.warning(message!("{reason}; {help}", reason, help))
    });
    let sick = state.sick.iter().filter_map(|ordinal| roster.at(*ordinal));
    let unhealthy = sick.filter(|member| member.identity_mismatch().is_none()).filter_map(|member| {
        let why = member.describe_why_down().map_or_default(|why| format!(": {why}"));
        let text = format!("{} {}{why}", member.name, roster.member_problem(member)?);
        Some(WarningCode::MemberUnhealthy.warning(text))
    });
    full.into_iter().chain(unhealthy).collect()
}

/// During bootstrap, explains why the first member is not running, if the cause is known.
pub fn first_member_down_warning(context: PlanContext<'_>) -> Option<Warning> {
    let first_member = context.roster.at(0)?;
    (!context.bootstrapped).then_some(WarningCode::FirstMemberDown.warning(format!(
        "{} is not running: {}",
        first_member.name,
        first_member.pod_problem()?.describe()
    )))
}

fn blocked_by_alarms(roster: &Roster<'_>, alarms: &[&Alarm]) -> Option<Blocked> {
    let whose = |alarm: &Alarm| match roster.with_id(alarm.member_id) {
        Some(member) => member.name.clone(),
        None => format!("member {}", alarm.member_id),
    };
    let first = alarms.first()?;
    let all: Vec<String> = alarms.iter().map(|alarm| format!("{} on {}", alarm.name, whose(alarm))).collect();
    let reason = format!("active alarms: {}", all.join(", "));
    Some(Blocked::because(Code::Alarm, reason, alarm_advice(first)))
}

/// Returns advice on how to resolve an alarm.
/// <https://etcd.io/docs/v3.6/op-guide/maintenance/>
/// <https://etcd.io/docs/v3.6/op-guide/data_corruption/>
fn alarm_advice(alarm: &Alarm) -> Message {
    let disarm = Command::fixed("etcdctl alarm disarm");
    if alarm.is_of_space() {
        message!(
            "clear the alarm with {disarm}, then plan again. If the members are still running with a \
             smaller quota, any write will raise the alarm again, so stop all client writes before you \
             clear it",
            disarm
        )
    } else if alarm.is_of_corruption() {
        "etcd refuses every change while the members' data differs".into()
    } else {
        message!("fix the cause, then clear the alarm with {disarm}", disarm)
    }
}

/// Returns the cluster's current size if the moves would resize the cluster. An unfinished version change must be
/// completed at that size first.
///
/// Returns `None` when growing a cluster that tolerates no failures. Such a cluster grows before its members
/// restart, so mixed versions are expected, and an interrupted run must be able to resume.
fn size_before_resizing(moves: &[Moved]) -> Option<usize> {
    let first = &moves.first()?.before;
    let last = &moves.last()?.after;
    let grows_first = can_lose(first.voters()) == 0 && last.size() > first.size();
    (!grows_first && first.size() != last.size()).then_some(first.size())
}

/// Blocks resizing while members run different minor versions. The cluster must stay at `size` until the upgrade or
/// downgrade has finished.
/// <https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/>
fn blocked_by_version_skew(etcd_state: &EtcdState, size: usize) -> Option<Blocked> {
    let minor = |version: &str| version.rsplit_once('.').map(|(minor, _)| minor.to_owned());
    let responses =
        || etcd_state.statuses.iter().filter_map(|(name, status)| Some((name, status.as_ref().ok()?)));
    let minors: BTreeSet<Option<String>> = responses().map(|(_, status)| minor(&status.version)).collect();
    let all: Vec<String> = responses().map(|(name, status)| format!("{name} {}", status.version)).collect();
    // Allow version skew while adopting a cluster that runs 3.3 or 3.4. Such a cluster is upgraded and gets its volumes
    // at the same time.
    let is_intermediate = |status: &Status| status.version.parse().is_ok_and(Version::is_intermediate);
    let adopts = responses().any(|(_, status)| is_intermediate(status));
    (minors.len() > 1 && !adopts).then(|| {
        Blocked::because(
            Code::VersionSkew,
            format!("the members run different minor versions of etcd: {}", all.join(", ")),
            format!("first bring all members to the same minor version while keeping `members = {size}`"),
        )
    })
}

/// Returns the ordinals of the unhealthy voters, and the subset that shows no sign of life.
pub fn unhealthy_voters(
    roster: &Roster<'_>,
    members: &BTreeMap<usize, Listed>,
) -> (BTreeSet<usize>, BTreeSet<usize>) {
    let votes = |member: &&MemberFacts<'_>| {
        matches!(members.get(&member.ordinal), Some(Listed::Voter | Listed::Unstarted))
    };
    // Without a member list, every voter counts as unhealthy.
    let is_sick =
        |member: &&MemberFacts<'_>| roster.etcd_state.is_none() || roster.member_problem(member).is_some();
    let sick: Vec<&MemberFacts<'_>> = roster.members().filter(votes).filter(is_sick).collect();
    let unresponsive =
        sick.iter().filter(|member| !member.may_be_serving()).map(|member| member.ordinal).collect();
    (sick.iter().map(|member| member.ordinal).collect(), unresponsive)
}

/// Returns the voters that have fallen behind the leader.
pub fn lagging_voters(roster: &Roster<'_>) -> BTreeSet<usize> {
    let lags = |member: &&MemberFacts<'_>| {
        let response = roster.etcd_state.zip(member.response());
        response.is_some_and(|(etcd_state, status)| etcd_state.membership.lags(status, etcd_state.due))
    };
    roster.members().filter(lags).map(|member| member.ordinal).collect()
}

/// Whether there is a CORRUPT alarm, and the voters' hashes do not say whose data is sound.
pub fn is_damage_undecided(roster: &Roster<'_>) -> bool {
    roster.etcd_state.is_some_and(|etcd_state| etcd_state.damage == Damage::Undecided)
}
