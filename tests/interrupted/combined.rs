//! Tests how operations interact, either when one follows another that was interrupted, or when one plan
//! contains both.

use std::assert_matches;

use etcdctl_stack::{
    desired::bootstrap_data_dir,
    plan::{Action, Intent, Restore},
    report::{Outcome, Report},
    value::certificate::Side,
};

use crate::{
    access::with_auth,
    drafts::finished,
    drive::{Goal, bootstrapped, stack, titles},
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
pub fn interrupted_after(world: &Simulator, intent: &Intent, is_last: fn(&Action) -> bool) {
    world.state.borrow_mut().rules.downtime = true;
    world.state.borrow_mut().rules.restores = true;
    world.let_time_pass(10);
    let mut plan = world.plan_with(intent).into_draft();
    assert!(plan.is_applicable(), "{:?}", plan.blocked);
    let last = plan.steps.iter().position(|step| step.actions.iter().any(is_last)).expect("such a step");
    plan.steps.truncate(last + 1);
    plan.complete = false;
    let ended = world.run(&finished(&plan));
    assert_matches!(ended, Ended::Report(Report { outcome: Outcome::Completed, .. }));
}

pub fn half_restored(world: &Simulator) {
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
fn resumed_restore_of_a_cluster_with_auth_starts_a_member_first() {
    let world = with_auth(3);
    half_restored(&world);
    let plan = world.plan();
    assert!(titles(&plan)[0].starts_with("replicas 0 -> 1"), "{:?}", titles(&plan));
}

#[test]
fn apply_restarts_a_stack_that_was_destroyed_during_a_restore() {
    let world = bootstrapped(3);
    half_restored(&world);
    destroyed(&world);
    resumes(&world);
}

#[test]
fn restore_supersedes_an_unfinished_member_replacement() {
    let world = bootstrapped(3);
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
fn member_replacement_during_a_downgrade_completes() {
    let restarts = |action: &Action| matches!(action, Action::Restart { .. });
    for (from, to) in [("3.7.3", "3.6.18"), ("3.6.18", "3.5.37")] {
        for restarted in 0..3 {
            let mut world = upgrading::bootstrapped(from);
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
fn lost_member_is_replaced_during_a_peer_tls_change() {
    for wanted in [PEERS_WITHOUT_TLS, ""] {
        let world = wanting(&bootstrapped(3), 3, PEERS_WITHOUT_TLS);
        interrupted_after(&world, &Intent::default(), |action| matches!(action, Action::Restart { .. }));
        let world = wanting(&world, 3, wanted);
        world.state.borrow_mut().names = world.desired.names.clone().into();
        replaces_a_lost_member(&world, 0);
    }
}

#[test]
fn destroyed_stack_restarts_with_one_pvc_missing() {
    let world = bootstrapped(3);
    destroyed(&world);
    world.state.borrow_mut().pvcs.remove(&0);
    let plan = world.plan();
    assert!(plan.is_applicable(), "{:?}", plan.blocked);
    world.run(&plan);
    let goal = Goal { members: 3, intent: replacing(0), data_loss: true, ..Goal::default() };
    goal.reached_from(&world).expect("it is replaced");
    resumes(&world);
}

#[test]
fn scale_down_does_not_re_add_a_partly_replaced_member() {
    let moments: [fn(&Action) -> bool; 3] = [
        |action| matches!(action, Action::RemoveMember { .. }),
        |action| matches!(action, Action::Empty { .. }),
        |action| matches!(action, Action::AddLearner { .. }),
    ];
    for (ordinal, moment) in [3, 4].into_iter().flat_map(|ordinal| moments.map(|moment| (ordinal, moment))) {
        let world = bootstrapped(5);
        interrupted_after(&world, &replacing(ordinal), moment);
        let world = wanting(&world, 3, "");
        let plan = world.plan();
        assert!(!titles(&plan).iter().any(|title| title.contains("learner")), "{:?}", titles(&plan));
        resumes(&world);
    }
}

#[test]
fn destroyed_stack_without_a_journal_restarts_on_its_last_data_directory() {
    let data_dir = |world: &Simulator| {
        let state = world.read();
        bootstrap_data_dir(&state.objects[&world.desired.names.bootstrap()]).map(str::to_owned)
    };
    let world = bootstrapped(3);
    save(&world);
    for restore in [snapshot(), Restore::Previous, Restore::Previous] {
        restoring(restore, 3).reached_from(&world).expect("without faults");
        let back = forgotten(world.clone());
        resumes(&back);
        assert_eq!(data_dir(&back), data_dir(&world));
    }
}

#[test]
fn destroy_does_not_record_a_version_that_never_ran() {
    let world = wanting(&bootstrapped(3), 3, "version = \"3.7.5\"\n");
    destroyed(&world);
    assert!(world.plan().blocked.iter().any(|stop| stop.code == "plan::upgrade"));
    resumes(&wanting(&world, 3, ""));
}

#[test]
fn peer_tls_change_is_blocked_while_members_are_stopped() {
    let mut world = wanting(&bootstrapped(3), 3, PEERS_WITHOUT_TLS);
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
fn data_location_change_is_blocked_while_members_are_stopped() {
    let mut world = bootstrapped(3);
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
fn peer_url_change_is_blocked_while_members_are_stopped() {
    let mut world = bootstrapped(3);
    save(&world);
    destroyed(&world);
    world.desired = stack(3, "[ports]\npeer = 12380\n");
    let plan = world.plan();
    let help: Vec<_> = plan.blocked.iter().map(|stop| stop.help_message().text()).collect();
    assert_eq!(help, ["set `ports.peer` to 2380"]);
    assert_eq!(world.plan_with(&restoring(snapshot(), 3).intent).blocked, []);
    world.desired = stack(3, "[inherited]\npeer_service = \"other\"\nlabels = { app = \"etcd\" }\n");
    let plan = world.plan();
    assert!(
        plan.blocked.iter().any(|stop| stop.reason.text().contains("addresses would change")),
        "{:?}",
        plan.blocked
    );
}

#[test]
fn restore_can_be_undone_after_an_earlier_peer_tls_change() {
    let world = wanting(&bootstrapped(3), 3, PEERS_WITHOUT_TLS);
    resumes(&world);
    world.state.borrow_mut().names = world.desired.names.clone().into();
    save(&world);
    restoring(snapshot(), 3).reached_from(&world).expect("without faults");
    assert_eq!(world.plan_with(&restoring(Restore::Previous, 3).intent).blocked, []);
}

#[test]
fn hibernation_is_blocked_while_a_user_deletion_is_pending() {
    let mut world = with_auth(3);
    world.desired.stack.hibernate = true;
    assert_eq!(world.plan().blocked, []);
    world.desired.stack.auth.as_mut().expect("it has users").users.remove("leaver");
    assert!(world.plan().blocked.iter().any(|stop| stop.code == "plan::hibernate"));
}

/// Each is replaced twice, and its second identity is unknown until the first replacement is done.
#[test]
fn rotating_the_peer_ca_of_an_in_memory_cluster_needs_a_second_plan() {
    let world = in_pods::bootstrapped(3);
    let plan = world.plan_with(&Intent { rotate: [Side::Peer].into(), ..Intent::default() });
    let ended = world.run(&plan);
    assert_matches!(ended, Ended::Report(Report { outcome: Outcome::Completed, .. }));
    assert!(!plan.complete);
    resumes(&world);
}

#[test]
fn destroy_forgets_the_version_of_an_upgrade_that_never_began() {
    let world = wanting(&bootstrapped(3), 3, "version = \"3.7.5\"\n");
    interrupted_after(&world, &Intent::default(), |action| *action == Action::Snapshot);
    let world = wanting(&world, 3, "");
    destroyed(&world);
    resumes(&world);
}

/// As after a `--restore previous` that was abandoned in the middle of its step.
#[test]
fn pvc_annotation_with_the_wrong_data_directory_is_corrected() {
    let world = bootstrapped(3);
    save(&world);
    restoring(snapshot(), 3).reached_from(&world).expect("without faults");
    let in_use = world.state.borrow_mut().pvcs.get_mut(&0).expect("a claim").data_dir.replace("data".into());
    resumes(&world);
    assert_eq!(world.read().pvcs[&0].data_dir, in_use);
}

#[test]
fn restore_is_blocked_until_the_cluster_is_adopted() {
    let adopt = ["StatefulSet/orders".parse().expect("an object")].into();
    let intent = Intent { adopt, ..restoring(snapshot(), 3).intent };
    let plan = crate::adopting_clusters::made_by_others(3).plan_with(&intent);
    assert!(plan.blocked.iter().any(|stop| stop.code == "plan::cannot_restore"));
}

#[test]
fn restore_previous_skips_a_restored_cluster_that_never_started() {
    let world = bootstrapped(3);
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
