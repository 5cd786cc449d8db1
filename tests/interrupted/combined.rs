//! Tests how operations interact, either when one follows another that was interrupted, or when one plan
//! contains both.

use etcdctl_stack::{
    desired::data_folder,
    plan::{Action, Intent, Restore},
    report::{Outcome, Report},
    value::certificate::Side,
};

use crate::{
    access::with_auth,
    drive::{Goal, founded, stack, titles},
    ending::{destroy, ended},
    forgotten::forgotten,
    in_pods,
    operations::{replacing, wanting},
    restoring::{restoring, save, snapshot},
    simulator::{Ended, Simulator},
    upgrading,
};

const PEERS_WITHOUT_TLS: &str = "[tls.peer]\nmode = \"off\"\n";

/// Carries out a plan as far as the first step with such an action, and leaves the run unfinished.
fn interrupted_after(world: &Simulator, intent: &Intent, is_last: fn(&Action) -> bool) {
    world.state.borrow_mut().rules.downtime = true;
    world.state.borrow_mut().rules.restores = true;
    world.let_time_pass(10);
    let mut plan = world.plan_with(intent);
    assert!(plan.is_applicable(), "{:?}", plan.blocked);
    let last = plan.steps.iter().position(|step| step.actions.iter().any(is_last)).expect("such a step");
    plan.steps.truncate(last + 1);
    plan.complete = false;
    let ended = world.run(&plan);
    assert!(matches!(ended, Ended::Report(Report { outcome: Outcome::Completed, .. })), "{ended:?}");
}

fn half_restored(world: &Simulator) {
    save(world);
    interrupted_after(world, &restoring(snapshot(), 3).intent, |action| {
        matches!(action, Action::Restore { .. })
    });
}

/// A plain `apply` leads to three healthy members, and nothing is left.
#[track_caller]
fn resumes(world: &Simulator) {
    let goal = Goal { members: 3, downtime: true, rollback: true, ..Goal::default() };
    goal.reached_from(world).expect("it resumes");
    let plan = world.plan();
    assert!(plan.is_empty() && plan.is_applicable(), "{:?} {:?}", titles(&plan), plan.blocked);
}

fn destroyed(world: &Simulator) {
    ended(world, &destroy(&[])).expect("without faults");
    world.state.borrow_mut().rules.ends = false;
}

#[test]
fn an_interrupted_restore_of_a_cluster_with_users_starts_a_member_first() {
    let world = with_auth(3);
    half_restored(&world);
    let plan = world.plan();
    assert!(titles(&plan)[0].starts_with("replicas 0 -> 1"), "{:?}", titles(&plan));
}

#[test]
fn a_stack_that_was_destroyed_during_a_restore_comes_back() {
    let world = founded(3);
    half_restored(&world);
    destroyed(&world);
    resumes(&world);
}

#[test]
fn a_restore_ends_an_unfinished_replacement() {
    let world = founded(3);
    save(&world);
    interrupted_after(&world, &replacing(2), |action| *action == Action::Snapshot);
    interrupted_after(&world, &restoring(snapshot(), 3).intent, |action| *action == Action::RecordCluster);
    resumes(&world);
}

/// Loses the volume of a member, replaces it, and then expects three healthy members.
#[track_caller]
fn replaces_a_lost_member(world: &Simulator, ordinal: usize) {
    world.wipe(ordinal);
    world.let_time_pass(60);
    let goal =
        Goal { members: 3, downtime: true, intent: replacing(ordinal), data_loss: true, ..Goal::default() };
    goal.reached_from(world).expect("it is replaced");
    resumes(world);
}

#[test]
fn a_member_joins_only_once_a_downgrade_is_over() {
    let restarts = |action: &Action| matches!(action, Action::Restart { .. });
    for (from, to) in [("3.7.3", "3.6.16"), ("3.6.16", "3.5.35")] {
        for restarted in 0..3 {
            let mut world = upgrading::founded(from);
            world.desired = stack(3, &format!("version = \"{to}\"\n"));
            (0..restarted).for_each(|_| interrupted_after(&world, &Intent::default(), restarts));
            match restarted {
                0 => {
                    let goal = Goal { members: 3, intent: replacing(0), data_loss: true, ..Goal::default() };
                    goal.reached_from(&world).expect("both in one apply");
                    resumes(&world);
                }
                _ => replaces_a_lost_member(&world, 0),
            }
        }
    }
}

#[test]
fn a_lost_member_is_replaced_while_tls_between_members_changes() {
    for wanted in [PEERS_WITHOUT_TLS, ""] {
        let world = wanting(&founded(3), 3, PEERS_WITHOUT_TLS);
        interrupted_after(&world, &Intent::default(), |action| matches!(action, Action::Restart { .. }));
        let world = wanting(&world, 3, wanted);
        world.state.borrow_mut().names = world.desired.names.clone().into();
        replaces_a_lost_member(&world, 0);
    }
}

#[test]
fn a_destroyed_stack_comes_back_without_one_of_its_claims() {
    let world = founded(3);
    destroyed(&world);
    world.state.borrow_mut().claims.remove(&0);
    let plan = world.plan();
    assert!(plan.is_applicable(), "{:?}", plan.blocked);
    world.run(&plan);
    let goal = Goal { members: 3, intent: replacing(0), data_loss: true, ..Goal::default() };
    goal.reached_from(&world).expect("it is replaced");
    resumes(&world);
}

#[test]
fn a_cluster_shrinks_past_a_member_that_was_being_replaced() {
    let moments: [fn(&Action) -> bool; 3] = [
        |action| matches!(action, Action::RemoveMember { .. }),
        |action| matches!(action, Action::Empty { .. }),
        |action| matches!(action, Action::AddLearner { .. }),
    ];
    for (ordinal, moment) in [3, 4].into_iter().flat_map(|ordinal| moments.map(|moment| (ordinal, moment))) {
        let world = founded(5);
        interrupted_after(&world, &replacing(ordinal), moment);
        let world = wanting(&world, 3, "");
        let plan = world.plan();
        assert!(!titles(&plan).iter().any(|title| title.contains("learner")), "{:?}", titles(&plan));
        resumes(&world);
    }
}

#[test]
fn without_a_journal_a_destroyed_stack_comes_back_with_the_data_that_it_used_last() {
    let folder = |world: &Simulator| {
        let state = world.read();
        data_folder(&state.objects[&world.desired.names.bootstrap()]).map(str::to_owned)
    };
    let world = founded(3);
    save(&world);
    for restore in [snapshot(), Restore::Previous, Restore::Previous] {
        restoring(restore, 3).reached_from(&world).expect("without faults");
        let back = forgotten(world.clone());
        resumes(&back);
        assert_eq!(folder(&back), folder(&world));
    }
}

#[test]
fn destroy_does_not_record_a_version_that_never_ran() {
    let world = wanting(&founded(3), 3, "version = \"3.7.3\"\n");
    destroyed(&world);
    assert!(world.plan().blocked.iter().any(|stop| stop.code == "plan::upgrade"));
    resumes(&wanting(&world, 3, ""));
}

#[test]
fn tls_between_members_does_not_change_while_they_are_stopped() {
    let mut world = wanting(&founded(3), 3, PEERS_WITHOUT_TLS);
    resumes(&world);
    destroyed(&world);
    world.desired = stack(3, "");
    assert!(world.plan().blocked.iter().any(|stop| stop.code == "plan::peer_tls"));
    // A member that was removed during the switch keeps its old URL in the journal.
    let old = world.desired.names.peer_url(2);
    world
        .state
        .borrow_mut()
        .journal
        .as_mut()
        .expect("kept")
        .members
        .get_mut("orders-2")
        .expect("one")
        .peer_url = old;
    resumes(&wanting(&world, 3, PEERS_WITHOUT_TLS));
}

#[test]
fn the_place_of_the_data_does_not_change_while_members_are_stopped() {
    let mut world = founded(3);
    destroyed(&world);
    for (key, edit) in [
        ("storage.kind", "[storage]\nkind = \"memory\"\n"),
        ("inherited.claim", "[inherited]\nclaim = \"other\"\nlabels = { a = \"b\" }\n"),
        ("inherited.data_dir", "[inherited]\ndata_dir = \"other\"\nlabels = { a = \"b\" }\n"),
    ] {
        world.desired = stack(3, edit);
        for plan in [world.plan(), world.plan_with(&destroy(&[]))] {
            let keys: Vec<_> = plan.blocked.iter().map(|stop| stop.key.as_deref()).collect();
            assert_eq!((keys, titles(&plan)), (vec![Some(key)], Vec::new()), "{:?}", plan.blocked);
        }
    }
}

#[test]
fn the_addresses_of_members_do_not_change_while_they_are_stopped() {
    let mut world = founded(3);
    save(&world);
    destroyed(&world);
    world.desired = stack(3, "[ports]\npeer = 12380\n");
    let plan = world.plan();
    let help: Vec<_> = plan.blocked.iter().map(|stop| stop.help.as_deref()).collect();
    assert_eq!(help, [Some("set `ports.peer` to 2380")]);
    assert_eq!(world.plan_with(&restoring(snapshot(), 3).intent).blocked, []);
    world.desired = stack(3, "[inherited]\npeer_service = \"other\"\nlabels = { app = \"etcd\" }\n");
    let plan = world.plan();
    assert!(
        plan.blocked.iter().any(|stop| stop.reason.contains("addresses would change")),
        "{:?}",
        plan.blocked
    );
}

#[test]
fn a_restore_can_be_undone_if_tls_between_members_changed_before_it() {
    let world = wanting(&founded(3), 3, PEERS_WITHOUT_TLS);
    resumes(&world);
    world.state.borrow_mut().names = world.desired.names.clone().into();
    save(&world);
    restoring(snapshot(), 3).reached_from(&world).expect("without faults");
    assert_eq!(world.plan_with(&restoring(Restore::Previous, 3).intent).blocked, []);
}

#[test]
fn a_cluster_does_not_hibernate_with_access_that_is_to_be_revoked() {
    let mut world = with_auth(3);
    world.desired.stack.hibernate = true;
    assert_eq!(world.plan().blocked, []);
    world.desired.stack.auth.as_mut().expect("it has users").users.remove("leaver");
    assert!(world.plan().blocked.iter().any(|stop| stop.code == "plan::hibernate"));
}

/// Each is replaced twice, and its second identity is unknown until the first replacement is done.
#[test]
fn members_in_memory_get_a_new_authority_in_two_plans() {
    let world = in_pods::founded(3);
    let plan = world.plan_with(&Intent { rotate: [Side::Peer].into(), ..Intent::default() });
    let ended = world.run(&plan);
    assert!(matches!(ended, Ended::Report(Report { outcome: Outcome::Completed, .. })), "{ended:?}");
    assert!(!plan.complete);
    resumes(&world);
}

#[test]
fn destroy_forgets_the_version_of_an_upgrade_that_never_began() {
    let world = wanting(&founded(3), 3, "version = \"3.7.3\"\n");
    interrupted_after(&world, &Intent::default(), |action| *action == Action::Snapshot);
    let world = wanting(&world, 3, "");
    destroyed(&world);
    resumes(&world);
}

/// As after a `--restore previous` that was abandoned in the middle of its step.
#[test]
fn a_claim_that_names_another_folder_is_corrected() {
    let world = founded(3);
    save(&world);
    restoring(snapshot(), 3).reached_from(&world).expect("without faults");
    let in_use = world.state.borrow_mut().claims.get_mut(&0).expect("a claim").folder.replace("data".into());
    resumes(&world);
    assert_eq!(world.read().claims[&0].folder, in_use);
}

#[test]
fn a_cluster_is_not_restored_before_it_is_adopted() {
    let adopt = ["StatefulSet/orders".parse().expect("an object")].into();
    let intent = Intent { adopt, ..restoring(snapshot(), 3).intent };
    let plan = crate::adopting_clusters::made_by_others(3).plan_with(&intent);
    assert!(plan.blocked.iter().any(|stop| stop.code == "plan::cannot_restore"));
}

#[test]
fn a_restore_that_never_started_is_not_the_previous_one() {
    let world = founded(3);
    half_restored(&world);
    let other = Restore::Snapshot {
        path: "other.db".into(),
        sha256: "5b".into(),
        bytes: 9,
        contents: Default::default(),
    };
    restoring(other, 3).reached_from(&world).expect("without faults");
    assert_eq!(world.plan_with(&restoring(Restore::Previous, 3).intent).voters.after, 3);
}
