//! Tests the order of moves in specific scenarios, and checks invariants across combinations of resizing, replacing
//! and restarting members.

use std::{
    assert_matches,
    collections::{BTreeMap, BTreeSet},
};

use super::*;
use crate::value::member::quorum;

/// A bootstrapped cluster with this many healthy voters, as an apply leaves it.
fn healthy_cluster(members: usize, wanted: usize) -> State {
    State {
        wanted,
        recorded: true,
        quorum: true,
        window: Some(Window::Sealed),
        replicas: members,
        members: (0..members).map(|ordinal| (ordinal, Listed::Voter)).collect(),
        leader: Some(members / 2),
        pvcs: (0..members).map(|ordinal| (ordinal, Volume::Held)).collect(),
        ..State::default()
    }
}

fn simulate_moves(state: State) -> Vec<(State, Box<dyn Move>, State)> {
    super::simulate_moves(state).take(MAX_MOVES).collect()
}

/// Returns the `Debug` names of all remaining moves, separated by spaces.
fn planned_moves(state: State) -> String {
    describe(&simulate_moves(state))
}

fn describe(moves: &[(State, Box<dyn Move>, State)]) -> String {
    let words: Vec<String> = moves.iter().map(|(_, next_move, _)| format!("{next_move:?}")).collect();
    words.join(" ")
}

/// Every subset of the first `members` ordinals.
fn subsets(members: usize) -> impl Iterator<Item = BTreeSet<usize>> {
    (0..1_usize << members)
        .map(move |bits| (0..members).filter(|ordinal| bits & (1 << ordinal) != 0).collect())
}

/// Generates starting states for sizes 1 to 5, varying which members are replaced, dead or outdated.
fn starting_states() -> Vec<State> {
    let mut starting_states = Vec::new();
    for (members, wanted) in (1..=5).flat_map(|members| (1..=5).map(move |wanted| (members, wanted))) {
        let kept = members.min(wanted);
        for replaced in subsets(kept).filter(|set| members > 1 && set.len() < members) {
            for dead in
                subsets(kept).filter(|dead| dead.is_subset(&replaced) && dead.len() <= can_lose(members))
            {
                for outdated in [BTreeSet::new(), (0..members).collect()] {
                    for delete_pvcs in [false, true] {
                        let replace = replaced.iter().map(|ordinal| (*ordinal, Replacing::Listed)).collect();
                        let mut state = State {
                            replace,
                            sick: dead.clone(),
                            unresponsive: dead.clone(),
                            ..healthy_cluster(members, wanted)
                        };
                        state.rollout.outdated = outdated.clone();
                        state.shrink.delete_pvcs = delete_pvcs;
                        starting_states.push(state);
                    }
                }
            }
        }
    }
    starting_states
}

#[test]
fn new_cluster_bootstraps_one_member_then_adds_the_others() {
    let fresh = State { wanted: 3, ..State::default() };
    let bootstrap = "AllowFirstMember StartFirstMember RecordCluster Seal RecordMember(0)";
    let joining = "Invite(1) Start(1) Seal Promote(1) Invite(2) Start(2) Seal Promote(2)";
    assert_eq!(planned_moves(fresh), format!("{bootstrap} {joining}"));
}

#[test]
fn scale_down_saves_a_snapshot_then_removes_the_highest_ordinals() {
    assert_eq!(planned_moves(healthy_cluster(5, 3)), "Save Retire(4) Retire(3)");
    let mut state = healthy_cluster(5, 3);
    state.shrink.delete_pvcs = true;
    assert_eq!(planned_moves(state), "Save Retire(4) DeletePvc(4) Retire(3) DeletePvc(3)");
}

#[test]
fn leftover_pvc_is_deleted_before_a_new_member_joins() {
    let mut state = healthy_cluster(3, 4);
    state.pvcs.insert(3, Volume::Old);
    assert_eq!(planned_moves(state), "Save DeletePvc(3) Invite(3) Start(3) Seal Promote(3)");
}

#[test]
fn dead_members_are_all_removed_before_the_first_one_joins_again() {
    let dead = BTreeSet::from([1, 3]);
    let replace = BTreeMap::from([(1, Replacing::Listed), (3, Replacing::Listed)]);
    let state = State { sick: dead.clone(), unresponsive: dead, replace, ..healthy_cluster(5, 5) };
    assert_eq!(
        planned_moves(state),
        "Save Remove(1) Remove(3) Empty(1) Invite(1) Start(1) Seal Promote(1) \
         Empty(3) Invite(3) Start(3) Seal Promote(3)"
    );
}

#[test]
fn live_members_are_replaced_one_after_the_other() {
    let replace = BTreeMap::from([(0, Replacing::Listed), (2, Replacing::Listed)]);
    assert_eq!(
        planned_moves(State { replace, ..healthy_cluster(3, 3) }),
        "Save Remove(0) Empty(0) Invite(0) Start(0) Seal Promote(0) \
         Remove(2) Empty(2) Invite(2) Start(2) Seal Promote(2)"
    );
}

#[test]
fn dead_members_restart_first_and_the_leader_last() {
    let rollout = Rollout { outdated: (0..3).collect(), ..Rollout::default() };
    let state = State { rollout: rollout.clone(), leader: Some(2), ..healthy_cluster(3, 3) };
    assert_eq!(planned_moves(state), "One(1) One(0) One(2)");
    let sick = BTreeSet::from([0]);
    let unresponsive = BTreeSet::from([0]);
    let state = State { rollout, sick, unresponsive, leader: Some(2), ..healthy_cluster(3, 3) };
    assert_eq!(planned_moves(state), "Revive({0}) One(1) One(2)");
}

#[test]
fn manually_lowered_replicas_are_restored_first() {
    let state = State { replicas: 2, ..healthy_cluster(3, 3) };
    assert_eq!(planned_moves(state), "BringBack(3)");
    let state = State { replicas: 1, quorum: false, ..healthy_cluster(3, 1) };
    assert_eq!(planned_moves(state), "BringBack(3)");
    let state = State { replicas: 0, quorum: false, ..healthy_cluster(3, 3) };
    assert_eq!(planned_moves(state), "BringBack(3)");
}

#[test]
fn without_a_quorum_a_survivor_that_answers_is_not_restarted() {
    let rollout = Rollout { outdated: (0..3).collect(), ..Rollout::default() };
    let sick = rollout.outdated.clone();
    let unresponsive = BTreeSet::from([1, 2]);
    let state = State { quorum: false, rollout, sick, unresponsive, ..healthy_cluster(3, 3) };
    assert_eq!(planned_moves(state), "Revive({1, 2})");
}

#[test]
fn replace_starts_an_unstarted_voter_to_restore_quorum() {
    let mut state = State { quorum: false, ..healthy_cluster(1, 1) };
    state.members.insert(1, Listed::Unstarted);
    state.sick = BTreeSet::from([0, 1]);
    assert_eq!(planned_moves(state.clone()), "");
    state.replace.insert(1, Replacing::Listed);
    assert_eq!(planned_moves(state), "Invite(1) Start(1) Seal RecordMember(1) Save Retire(1)");
}

#[test]
fn a_learner_that_is_no_longer_wanted_leaves_without_a_snapshot() {
    let mut state = State { replicas: 4, ..healthy_cluster(3, 3) };
    state.members.insert(3, Listed::Learner);
    assert_eq!(planned_moves(state), "Retire(3)");
}

#[test]
fn scale_down_removes_an_unstarted_member_without_starting_it() {
    let mut state = healthy_cluster(5, 3);
    state.members.insert(3, Listed::Invited);
    assert_eq!(planned_moves(state), "Save Remove(3) Retire(4) Retire(3)");
}

#[test]
fn bootstrap_list_left_open_by_an_interrupted_run_is_closed() {
    let window = Some(Window::Joining { ordinal: 2, members: vec![0, 1, 2] });
    assert_eq!(planned_moves(State { window, ..healthy_cluster(3, 3) }), "Seal");
}

#[test]
fn stale_bootstrap_config_is_updated_before_a_learner_starts() {
    let mut state = healthy_cluster(2, 3);
    state.members.insert(2, Listed::Invited);
    state.window = Some(Window::Joining { ordinal: 1, members: vec![0, 1] });
    assert_eq!(planned_moves(state), "Invite(2) Start(2) Seal Promote(2)");
}

#[test]
fn every_plan_reaches_the_desired_state() {
    for start in starting_states() {
        let last = simulate_moves(start.clone()).pop().map_or(start.clone(), |last| last.2);
        let voters: BTreeMap<usize, Listed> =
            (0..start.wanted).map(|ordinal| (ordinal, Listed::Voter)).collect();
        assert_eq!((&last.members, last.replicas), (&voters, start.wanted), "{start:#?}");
        assert_eq!(
            (&last.window, last.rollout.outdated.len(), last.replace.len()),
            (&Some(Window::Sealed), 0, 0),
            "{start:#?}"
        );
    }
}

#[test]
fn replanning_after_any_move_yields_the_remaining_moves() {
    for start in starting_states() {
        let whole = simulate_moves(start);
        for (done, (before, ..)) in whole.iter().enumerate() {
            assert_eq!(planned_moves(before.clone()), describe(&whole[done..]));
        }
    }
}

#[test]
fn no_move_changes_more_than_one_voter_and_no_state_has_two_learners() {
    for (before, next_move, after) in starting_states().into_iter().flat_map(simulate_moves) {
        assert!(before.voters().abs_diff(after.voters()) <= 1, "{next_move:?}");
        let learners = after.members.keys().filter(|ordinal| after.is_learner(**ordinal)).count();
        assert!(learners <= 1, "{next_move:?} of {before:#?}");
    }
}

#[test]
fn quorum_holds_before_and_after_every_membership_change() {
    for (before, next_move, after) in starting_states().into_iter().flat_map(simulate_moves) {
        if before.members == after.members {
            continue;
        }
        assert!(before.healthy() >= quorum(before.voters()), "{next_move:?} of {before:#?}");
        assert!(after.healthy() >= quorum(after.voters()), "{next_move:?} of {before:#?}");
    }
}

#[test]
fn scaling_never_starts_a_non_member_or_stops_a_member() {
    for (before, next_move, after) in starting_states().into_iter().flat_map(simulate_moves) {
        let raised = before.replicas..after.replicas;
        assert!(
            raised.clone().all(|ordinal| before.members.contains_key(&ordinal)),
            "{next_move:?} of {before:#?}"
        );
        assert!(
            after
                .members
                .keys()
                .all(|ordinal| { *ordinal < after.replicas || after.members[ordinal] == Listed::Invited }),
            "{next_move:?} of {before:#?}"
        );
    }
}

#[test]
fn deletions_follow_a_snapshot_and_members_join_on_empty_volumes() {
    for (before, next_move, after) in starting_states().into_iter().flat_map(simulate_moves) {
        let name = format!("{next_move:?}");
        let is_destructive = ["Remove(", "DeletePvc(", "Empty("].iter().any(|start| name.starts_with(start));
        assert!(!is_destructive || !before.snapshot.is_owed(), "{next_move:?} of {before:#?}");
        for joins in after.members.keys().filter(|ordinal| !before.members.contains_key(ordinal)) {
            let pvc = before.pvcs.get(joins);
            assert_matches!(pvc, None | Some(Volume::Fresh), "{next_move:?} of {before:#?}");
        }
    }
}
