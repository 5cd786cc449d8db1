//! Switches TLS between members on or off while the cluster serves.
//!
//! etcd lists the URL at which each member is reached by the others. A member that restarts
//! with another scheme no longer listens there. So each gets both URLs first: the others try
//! the next one when the first fails.
//!
//! ```text
//! http://orders-0…   http://orders-0…, https://orders-0…   https://orders-0…
//!                    restart one member after another
//! ```

use super::procedures::{Moved, leaves_no_restarts};
use crate::{
    plan::{
        Action, Blocked, Code, Precondition, Step, compare::Comparison, model::given::Given,
        ownership::adopt_cluster,
    },
    value::{certificate::Side, member::Member},
    world::roster::Known,
};

/// Changes to the peer URLs in etcd's member list.
#[derive(Debug, Default)]
pub struct PeerUrls {
    /// Before the template is applied.
    pub first: Option<Step>,
    /// After the last restart.
    pub last: Option<Step>,
}

/// Plans them around the moves. What prevents them is added to the result of comparing
/// objects.
pub fn peer_urls(given: Given<'_>, moves: &[Moved], found: &mut Comparison) -> PeerUrls {
    let Given { desired, roster, bootstrapped, .. } = given;
    let names = &desired.names;
    let tls = names.peer_tls;
    let is_confirmed = roster.has_quorum();
    let how = if tls { "with TLS" } else { "without TLS" };
    let wanted = |ordinal: usize| vec![names.peer_url(ordinal)];
    let alone = || {
        let title = format!("list each member only at its peer URL {how}");
        let step = set(given, title, wanted, |member, urls| member.peer_urls != urls)?;
        // A member that is lost could never be replaced if this waited for it.
        let replaces = !given.intended.replace.is_empty();
        Some(if replaces { Step { before: vec![Precondition::PeersSpeak { tls }], ..step } } else { step })
    };
    let is_sick = moves.first().is_some_and(|one| !one.before.sick.is_empty());
    if !is_switched(given) {
        let step = if bootstrapped && is_confirmed { alone() } else { None };
        // It needs every voter, so a restart that may heal one comes first.
        return if is_sick && !changes_members(moves) {
            PeerUrls { first: None, last: step }
        } else {
            PeerUrls { first: step, last: None }
        };
    }
    let both = |ordinal: usize| names.both_peer_urls(ordinal).to_vec();
    let title = "list each member at two peer URLs, with and without TLS, so that members reach each other \
                 while they restart";
    let first = set(given, title.to_owned(), both, |member, urls| member.peer_urls != urls);
    let despite = |step: Step| Step { before: Vec::new(), ..step };
    let first = if is_sick && has_no_old_mode(given) { first.map(despite) } else { first };
    let is_listed = roster.members().any(|known| known.listed.is_some());
    let can_be_set = is_confirmed || is_listed && first.is_none();
    if let Some(reason) = prevented(given, can_be_set, first.is_some() && is_sick, moves) {
        found.blocked.push(reason);
        return PeerUrls::default();
    }
    let last = moves.last().filter(|_| leaves_no_restarts(moves)).and_then(|last| {
        let title = format!("list each member only at its peer URL {how}");
        let stays = |ordinal: usize| last.after.members.contains_key(&ordinal);
        set(given, title, wanted, |member, _| names.ordinal(member).is_some_and(stays))
    });
    PeerUrls { first, last: last.map(|last| last.requires([Precondition::PeersSpeak { tls }])) }
}

/// Whether members have the other mode: in their pods, or if none runs, in the URLs in their data.
pub fn is_switched(given: Given<'_>) -> bool {
    let (roster, tls) = (given.roster, given.desired.names.peer_tls);
    // The pod of a member that was removed is recreated before another one joins.
    let counts = |known: &&Known<'_>| known.listed.is_some() || !roster.has_quorum();
    let mut pods = roster.members().filter(counts).filter_map(|known| known.pod).peekable();
    match pods.peek() {
        Some(_) => pods.any(|pod| pod.plain.contains(&Side::Peer) == tls),
        // Most of them decide: a member that was removed during a switch keeps its old URL.
        None => {
            let records = || roster.members().filter_map(|known| known.record);
            2 * records().filter(|one| one.peer_url.starts_with("http:") == tls).count() > records().count()
        }
    }
}

/// Whether members are listed at both URLs and have yet to restart. A new member is only told one
/// URL of each, so it could not join.
pub fn is_under_way(given: Given<'_>) -> bool {
    let mut listed = given.roster.members().filter_map(|known| known.listed);
    let has_begun = has_no_old_mode(given) || listed.all(|member| member.peer_urls.len() > 1);
    given.roster.has_quorum() && is_switched(given) && has_begun
}

/// Whether an adoption has begun whose members use self-signed certificates, which no stack file
/// can describe. If one is lost now, it can only be replaced after the switch.
fn has_no_old_mode(Given { desired, observed, intended, .. }: Given<'_>) -> bool {
    let live = &observed.live;
    let theirs = adopt_cluster::theirs(desired, live, &intended.adopt);
    theirs.is_some_and(|set| adopt_cluster::is_self_signed(set, live))
        && !adopt_cluster::is_new(desired, live)
        && adopt_cluster::half_adopted(desired, live).is_none()
}

/// A step that sets the peer URLs of all members that need it.
fn set(
    given: Given<'_>,
    title: String,
    urls: impl Fn(usize) -> Vec<String>,
    needs: impl Fn(&Member, &[String]) -> bool,
) -> Option<Step> {
    let change = |known: &Known<'_>| {
        let peer_urls = urls(known.ordinal);
        let is_due = known.listed.is_some_and(|member| needs(member, &peer_urls));
        is_due.then(|| Action::SetPeerUrls { name: known.name.clone(), peer_urls })
    };
    let actions: Vec<Action> = given.roster.members().filter_map(change).collect();
    (!actions.is_empty()).then(|| Step::new(title, actions).requires([Precondition::VotersHealthy]))
}

fn changes_members(moves: &[Moved]) -> bool {
    let joins_or_leaves = |action: &Action| {
        matches!(
            action,
            Action::AddLearner { .. }
                | Action::Promote { .. }
                | Action::RemoveMember { .. }
                | Action::Empty { .. }
        )
    };
    moves.iter().flat_map(|one| &one.step.actions).any(joins_or_leaves)
}

/// Why TLS between members cannot be switched now. `begins_sick` says whether members have yet to be
/// listed at both URLs, and one of them is unhealthy.
fn prevented(given: Given<'_>, can_be_set: bool, begins_sick: bool, moves: &[Moved]) -> Option<Blocked> {
    let (bootstrapped, names) = (given.bootstrapped, &given.desired.names);
    let (why, help) = match () {
        () if !bootstrapped => {
            ("the cluster is not bootstrapped yet", "first apply the stack with the old mode")
        }
        () if !can_be_set => (
            "the members have no quorum, so their peer URLs cannot be changed",
            if names.peer_tls {
                "their pods run without TLS: first apply with `mode = \"off\"` until every member is healthy"
            } else {
                "their pods run with TLS: first apply without `mode = \"off\"` until every member is healthy"
            },
        ),
        () if names.data_in_pods => (
            "the members keep their data in their pods, so a restart would delete it",
            "restore the old mode, or create another stack and move the data",
        ),
        () if !is_under_way(given) && changes_members(moves) => (
            "members join or leave in the same plan",
            if names.peer_tls {
                "first apply with `mode = \"off\"`, then change it"
            } else {
                "first apply with the old mode, then change it"
            },
        ),
        () if begins_sick && !has_no_old_mode(given) => (
            "a member is unhealthy",
            "first apply with the old mode until every member is healthy; `status` shows what is wrong, and \
             `--replace` rebuilds a member that has lost its data",
        ),
        () if moves.iter().any(|one| one.before.rollout.rotations.contains_key(&Side::Peer)) => {
            ("the peer CA is being replaced", "first apply the stack with the old mode")
        }
        () => return None,
    };
    Some(
        Blocked::because(Code::PeerTls, format!("`tls.peer.mode` cannot change now: {why}"), help)
            .about("tls.peer"),
    )
}
