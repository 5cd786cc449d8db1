//! Blocks the plan if etcd's member list, or a request to change it, does not fit the stack.

use super::{Listed, Replacing, State};
use crate::{
    desired::Desired,
    plan::{Blocked, Code, Intent, model::context::PlanContext},
    value::{command::Command, message::message},
    world::roster::{MemberFacts, Roster},
};

/// Blocks the plan for each member whose peer URL does not belong to this stack, unless that member is being removed.
pub fn unknown_member_blockers(context: PlanContext<'_>) -> Vec<Blocked> {
    let PlanContext { desired, roster, resolved_intent, .. } = context;
    roster
        .unknown()
        .filter(|member| !resolved_intent.remove.contains(&member.id))
        .map(|member| {
            let urls = member.peer_urls.join(", ");
            if let Some(facts) =
                roster.members().find(|facts| roster.entry_with_changed_peer_url(facts) == Some(member))
            {
                let url = desired.names.peer_url(facts.ordinal);
                let update = Command::tool("connect")
                    .syntax("-- etcdctl member update")
                    .arg(member.id)
                    .arg(format!("--peer-urls={url}"));
                let help = message!("{update} restores the URL", update);
                return Blocked::because(
                    Code::ForeignMember,
                    format!("the peer URL of {} was changed to {urls}", facts.name),
                    help,
                );
            }
            Blocked::because(
                Code::ForeignMember,
                format!(
                    "etcd lists member {} `{}` at {urls}, which does not belong to this stack",
                    member.id, member.name
                ),
                if member.peer_urls.iter().any(|url| desired.names.ordinal_of(url).is_some()) {
                    message!(
                        "run {update} with that member's own peer URL",
                        update =
                            Command::fixed("etcdctl member update").arg(member.id).arg("--peer-urls=URL")
                    )
                } else if roster.has_quorum() {
                    message!(
                        "{remove} removes it",
                        remove = Command::apply(Intent { remove: [member.id].into(), ..Intent::default() })
                    )
                } else {
                    message!(
                        "this member cannot be removed without a quorum: start its etcd process at {urls}",
                        urls
                    )
                },
            )
        })
        .collect()
}

/// Blocks the plan if someone added or removed a member by hand, or if a `--replace` is impossible or pointless.
pub fn invalid_membership_blockers(
    PlanContext { desired, roster, .. }: PlanContext<'_>,
    state: &State,
) -> Vec<Blocked> {
    let mut all = ordinal_gap_blockers(desired, roster, state);
    all.extend(unstarted_voter_blockers(desired, state));
    all.extend(block_replacing_only_member(desired, roster, state));
    all.extend(block_replacing_departing_members(desired, state));
    all
}

/// Blocks the plan for each desired member that is missing from etcd although a higher ordinal is listed.
fn ordinal_gap_blockers(desired: &Desired, roster: &Roster<'_>, state: &State) -> Vec<Blocked> {
    let Some(highest) = state.members.keys().next_back() else { return Vec::new() };
    let missing =
        |ordinal: &usize| !state.members.contains_key(ordinal) && !state.replace.contains_key(ordinal);
    let gap = |ordinal: usize| {
        let member = desired.names.member(ordinal);
        Blocked::because(
            Code::Gap,
            format!(
                "someone removed {member} from etcd's member list, and it cannot rejoin with its old data"
            ),
            "the member has to be replaced",
        )
    };
    let is_removed = |ordinal: &usize| {
        roster.at(*ordinal).is_none_or(|member| roster.entry_with_changed_peer_url(member).is_none())
    };
    (0..state.wanted.min(*highest)).filter(missing).filter(is_removed).map(gap).collect()
}

fn unstarted_voter_blockers(desired: &Desired, state: &State) -> Vec<Blocked> {
    let is_blocking =
        |(ordinal, listed): &(&usize, &Listed)| **listed == Listed::Unstarted && !state.is_leaving(**ordinal);
    let voter = |(ordinal, _): (&usize, &Listed)| {
        let member = desired.names.member(*ordinal);
        let url = desired.names.peer_url(*ordinal);
        let help = if state.quorum {
            "the voter has to be replaced, so that it joins as a learner"
        } else {
            "the cluster lost its quorum when this voter was added, and cannot regain it until the voter starts"
        };
        let reason =
            format!("someone added {member} to etcd as a voter at {url}, but that member has never started");
        Blocked::because(Code::UnstartedVoter, reason, help)
    };
    state.members.iter().filter(is_blocking).map(voter).collect()
}

fn block_replacing_only_member(desired: &Desired, roster: &Roster<'_>, state: &State) -> Option<Blocked> {
    // A member that an interrupted run has removed rejoins before the next member leaves.
    let has_rejoining_member = state.replace.values().any(|progress| *progress == Replacing::Removed);
    if !state.quorum || !roster.has_one_member(state.wanted) || has_rejoining_member {
        return None;
    }
    let ordinal =
        state.replace.keys().find(|ordinal| roster.at(**ordinal).is_some_and(MemberFacts::is_voter))?;
    Some(Blocked::because(
        Code::OnlyMember,
        format!("{} is the only member: there is no copy of its data", desired.names.member(*ordinal)),
        message!(
            "first raise `cluster.members` to 3 and apply, without `--replace` and with a `[placement]` that \
             still allows this member's node. If its volume is lost, restore a snapshot with {restore}",
            restore = Command::restore_with_placeholder()
        ),
    ))
}

fn block_replacing_departing_members(desired: &Desired, state: &State) -> Vec<Blocked> {
    let leaves = |(ordinal, replacing): &(&usize, &Replacing)| {
        state.quorum && **ordinal >= state.wanted && **replacing == Replacing::Listed
    };
    let blocked = |(ordinal, _): (&usize, &Replacing)| {
        Blocked::because(
            Code::LeavesAnyway,
            format!(
                "{} will be removed anyway: `members` is {}",
                desired.names.member(*ordinal),
                state.wanted
            ),
            "leave out `--replace`. If an interrupted apply requested the replacement, cancel it with \
             `--abandon`",
        )
    };
    state.replace.iter().filter(leaves).map(blocked).collect()
}
