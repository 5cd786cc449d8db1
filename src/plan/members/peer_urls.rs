//! Turns peer TLS on or off without downtime.
//!
//! Members dial each other at the peer URLs in etcd's member list. Once a member restarts with a different scheme,
//! its old URL stops working. We therefore register both URLs before the restarts, because peers try the second URL
//! when the first fails.
//!
//! ```text
//! http://orders-0…   http://orders-0…, https://orders-0…   https://orders-0…
//!                    restart one member after another
//! ```

use super::procedures::{Moved, leaves_no_restarts};
use crate::{
    plan::{
        Action, Blocked, Code, Precondition, Step, compare::Comparison, model::context::PlanContext,
        ownership::adopt_cluster,
    },
    value::{certificate::Side, member::Member},
    world::roster::MemberFacts,
};

/// Changes to the peer URLs in etcd's member list.
#[derive(Debug, Default)]
pub struct PeerUrls {
    /// The step to run before the pod template is applied.
    pub first: Option<Step>,
    /// The step to run after the last restart.
    pub last: Option<Step>,
}

/// Plans the peer URL updates before and after the moves. Adds any blocking reason to the comparison.
pub fn plan_peer_url_updates(
    context: PlanContext<'_>,
    moves: &[Moved],
    comparison: &mut Comparison,
) -> PeerUrls {
    let PlanContext { desired, roster, bootstrapped, .. } = context;
    let names = &desired.names;
    let tls = names.peer_tls;
    let is_confirmed = roster.has_quorum();
    let how = if tls { "with TLS" } else { "without TLS" };
    let single_url_title = format!("register a single peer URL, {how}, for each member");
    let wanted = |ordinal: usize| vec![names.peer_url(ordinal)];
    let single_url_step = || {
        let step =
            set_peer_urls_step(context, &single_url_title, wanted, |member, urls| member.peer_urls != urls)?;
        // Do not require healthy voters during a replacement, or a lost member could never be replaced.
        let replaces = !context.resolved_intent.replace.is_empty();
        Some(if replaces { Step { before: vec![Precondition::PeersSpeak { tls }], ..step } } else { step })
    };
    let is_sick = moves.first().is_some_and(|moved| !moved.before.sick.is_empty());
    if !is_mode_changing(context) {
        let step = if bootstrapped && is_confirmed { single_url_step() } else { None };
        // Updating the peer URLs requires healthy voters. If a voter is unhealthy, the update runs after the restarts,
        // which might fix that voter.
        return if is_sick && !changes_members(moves) {
            PeerUrls { first: None, last: step }
        } else {
            PeerUrls { first: step, last: None }
        };
    }
    let both = |ordinal: usize| names.both_peer_urls(ordinal).to_vec();
    let title = "register two peer URLs for each member, with and without TLS, so that members can reach \
        each other while they restart";
    let first = set_peer_urls_step(context, title, both, |member, urls| member.peer_urls != urls);
    let without_preconditions = |step: Step| Step { before: Vec::new(), ..step };
    let first =
        if is_sick && is_adopting_peer_auto_tls(context) { first.map(without_preconditions) } else { first };
    let is_listed = roster.members().any(|member| member.listed.is_some());
    let can_register_urls = is_confirmed || is_listed && first.is_none();
    let readiness = Readiness { can_register_urls, begins_unhealthy: first.is_some() && is_sick };
    if let Some(reason) = peer_tls_change_blocker(context, readiness, moves) {
        comparison.blocked.push(reason);
        return PeerUrls::default();
    }
    let final_move = if leaves_no_restarts(moves) { moves.last() } else { None };
    let last = final_move.and_then(|last| {
        let stays = |ordinal: usize| last.after.members.contains_key(&ordinal);
        set_peer_urls_step(context, &single_url_title, wanted, |member, _| {
            names.ordinal(member).is_some_and(stays)
        })
    });
    PeerUrls { first, last: last.map(|last| last.requires([Precondition::PeersSpeak { tls }])) }
}

/// Returns true if members use a different peer TLS mode than the stack file asks for. The pods show the current mode.
/// If there are no pods, the peer URLs in the journal show it.
pub fn is_mode_changing(context: PlanContext<'_>) -> bool {
    let roster = context.roster;
    let tls = context.desired.names.peer_tls;
    // Ignore a removed member's pod, because the pod is recreated before the replacement joins.
    let counts = |member: &&MemberFacts<'_>| member.listed.is_some() || !roster.has_quorum();
    let mut pods = roster.members().filter(counts).filter_map(|member| member.pod).peekable();
    match pods.peek() {
        Some(_) => pods.any(|pod| pod.plain.contains(&Side::Peer) == tls),
        // Use the scheme that most members have. A member that was removed during a switch keeps its old URL in the
        // journal.
        None => {
            let records = || roster.members().filter_map(|member| member.record);
            2 * records().filter(|record| record.peer_url.starts_with("http:") == tls).count()
                > records().count()
        }
    }
}

/// Returns true if a peer TLS switch has begun and some members still have to restart. No member can join during that
/// time: each peer has two URLs, and a new member would only be given one of them.
pub fn is_switch_in_progress(context: PlanContext<'_>) -> bool {
    let mut listed = context.roster.members().filter_map(|member| member.listed);
    let has_begun = is_adopting_peer_auto_tls(context) || listed.all(|member| member.peer_urls.len() > 1);
    context.roster.has_quorum() && is_mode_changing(context) && has_begun
}

/// Returns true while adopting a cluster with self-signed peer certificates. A stack file cannot express that mode, so
/// the peer TLS switch cannot be reverted. A lost member can only be replaced after the switch.
fn is_adopting_peer_auto_tls(context: PlanContext<'_>) -> bool {
    let PlanContext { desired, observed, .. } = context;
    let live = &observed.live;
    context.stateful_set_to_adopt().is_some_and(|set| adopt_cluster::uses_peer_auto_tls(set, live))
        && !adopt_cluster::is_adoption_unstarted(desired, live)
        && adopt_cluster::missing_volume_blocker(desired, live).is_none()
}

/// Builds a step that updates the peer URLs of the selected members, or `None` if there are none.
fn set_peer_urls_step(
    context: PlanContext<'_>,
    title: &str,
    urls: impl Fn(usize) -> Vec<String>,
    needs_update: impl Fn(&Member, &[String]) -> bool,
) -> Option<Step> {
    let change = |member: &MemberFacts<'_>| {
        let peer_urls = urls(member.ordinal);
        let is_due = member.listed.is_some_and(|entry| needs_update(entry, &peer_urls));
        is_due.then(|| Action::SetPeerUrls { name: member.name.clone(), peer_urls })
    };
    let actions: Vec<Action> = context.roster.members().filter_map(change).collect();
    (!actions.is_empty()).then(|| Step::new(title, actions).requires([Precondition::VotersHealthy]))
}

fn changes_members(moves: &[Moved]) -> bool {
    moves.iter().any(|moved| moved.step.changes_membership())
}

/// Whether the cluster is ready for a peer TLS switch.
struct Readiness {
    /// True if both peer URLs are already registered, or if there is a quorum to register them.
    can_register_urls: bool,
    /// Whether a member is unhealthy while the peer URLs still have to be registered.
    begins_unhealthy: bool,
}

/// Returns the reason why the peer TLS mode cannot change now, if any.
fn peer_tls_change_blocker(
    context: PlanContext<'_>,
    readiness: Readiness,
    moves: &[Moved],
) -> Option<Blocked> {
    let Readiness { can_register_urls, begins_unhealthy } = readiness;
    let bootstrapped = context.bootstrapped;
    let names = &context.desired.names;
    let (why, help) = match () {
        () if !bootstrapped => {
            ("the cluster is not bootstrapped yet", "first apply the stack with the old mode")
        }
        () if !can_register_urls => (
            "the members have no quorum, so their peer URLs cannot be changed",
            if names.peer_tls {
                "the members are running without peer TLS: first apply with `mode = \"off\"`, and wait \
                 until every member is healthy"
            } else {
                "the members are running with peer TLS: first apply without `mode = \"off\"`, and wait \
                 until every member is healthy"
            },
        ),
        () if names.data_in_pods => (
            "the members keep their data in their pods, so a restart would delete the data",
            "restore the old mode, or create another stack and move the data",
        ),
        () if !is_switch_in_progress(context) && changes_members(moves) => (
            "this plan also adds or removes members",
            if names.peer_tls {
                "first apply with `mode = \"off\"`, then change the mode in a second apply"
            } else {
                "first apply with the old mode, then change the mode in a second apply"
            },
        ),
        () if begins_unhealthy && !is_adopting_peer_auto_tls(context) => (
            "a member is unhealthy",
            "first apply with the old mode, and wait until every member is healthy. Run `status` to see \
             what is wrong",
        ),
        () if moves.iter().any(|moved| moved.before.rollout.rotations.contains_key(&Side::Peer)) => {
            ("the peer CA is being replaced", "first apply the stack with the old mode")
        }
        () => return None,
    };
    Some(
        Blocked::because(Code::PeerTls, format!("`tls.peer.mode` cannot change now: {why}"), help)
            .with_stack_key("tls.peer"),
    )
}
