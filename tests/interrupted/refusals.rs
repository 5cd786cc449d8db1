//! Tests the simulator itself. It must accept and reject the same requests as etcd, and detect lost writes
//! and lost quorums. Otherwise the other tests could pass for unsafe runs.

use std::assert_matches;

use etcdctl_stack::{
    desired::{Window, window},
    engine::execute::Failure,
    value::{member::Role, object::Object},
};
use serde_json::json;

use crate::{drive::bootstrapped, simulator::Simulator};

/// Stores a bootstrap ConfigMap, but keeps the data directory.
fn store(world: &Simulator, object: &Object) {
    let mut state = world.state.borrow_mut();
    let object = &mut object.clone();
    object.body["data"]["data-folder"] = json!(state.data_dirs.in_use);
    let uid = state.objects.get(&object.key).and_then(Object::uid).map(str::to_owned);
    state.store(object, uid.as_deref(), None).expect("stored");
}

fn open(world: &Simulator, ordinal: usize, members: &[usize]) {
    let members = members.to_vec();
    let open = Window::Joining { ordinal, members };
    store(world, &window(&world.desired.stack, &world.desired.names, &open));
}

/// The list as other tools write it, with every member's real name.
fn open_with_real_names(world: &Simulator, members: usize) {
    let names = &world.desired.names;
    let mut object = window(&world.desired.stack, names, &Window::Sealed);
    let list: Vec<String> =
        (0..members).map(|i| format!("{}={}", names.member(i), names.peer_url(i))).collect();
    object.body["data"]["initial-cluster"] = json!(list.join(","));
    store(world, &object);
}

fn remove(world: &Simulator, via: usize, ordinal: usize) -> Result<(), Failure> {
    let id = world.id_at(ordinal).expect("listed");
    let done = world.state.borrow_mut().remove(via, id);
    world.turn();
    done
}

fn not_now(text: &str) -> Result<(), Failure> {
    Err(Failure::NotNow(text.to_owned()))
}

#[test]
fn simulator_loses_acknowledged_writes_if_a_wiped_voter_rejoins() {
    let world = bootstrapped(3);
    world.hold(2);
    world.let_time_pass(10);
    world.write_a_key();
    open_with_real_names(&world, 3);
    assert!(world.lost_keys().is_empty());
    world.hold(0);
    world.wipe(1);
    world.release(2);
    world.let_time_pass(60);
    let back = format!("{} came back without its data", world.desired.names.member(1));
    assert!(world.violations().contains(&back));
    assert_eq!(world.leader(), Some(2));
    assert!(!world.lost_keys().is_empty());
}

#[test]
fn simulated_wiped_voter_cannot_start_unless_the_initial_cluster_names_it() {
    let world = bootstrapped(3);
    world.wipe(1);
    world.let_time_pass(30);
    assert!(!world.runs(1));
    open(&world, 2, &[0, 1, 2]);
    world.let_time_pass(300);
    assert!(!world.runs(1));
    let words = world.pod_of(1).and_then(|pod| pod.problem?.log_tail);
    assert_eq!(
        words.as_deref(),
        Some("couldn't find local name \"orders-1\" in the initial cluster configuration")
    );
}

#[test]
fn simulator_refuses_to_add_a_member_until_voters_are_connected_for_five_seconds() {
    let world = bootstrapped(3);
    let url = world.desired.names.peer_url(3);
    let add = |world: &Simulator| world.state.borrow_mut().add(0, &url, Role::Learner);
    let uid = world.pod_of(2).expect("a pod").uid;
    world.state.borrow_mut().delete(&world.desired.names.pod(2), &uid).expect("deleted");
    assert_eq!(add(&world), not_now("unhealthy cluster"));
    world.let_time_pass(7);
    assert!(world.runs(2));
    assert_eq!(add(&world), not_now("unhealthy cluster"));
    world.let_time_pass(5);
    assert_eq!(add(&world), Ok(()));
    assert_eq!(
        world.state.borrow_mut().add(0, &world.desired.names.peer_url(4), Role::Learner),
        Err(Failure::Refused("too many learner members in cluster".into()))
    );
}

#[test]
fn simulator_rejects_a_member_removal_that_would_lose_quorum() {
    let world = bootstrapped(3);
    world.hold(2);
    world.let_time_pass(10);
    let leader = world.leader().expect("one");
    assert_eq!(remove(&world, leader, 1 - leader), not_now("unhealthy cluster"));
    assert_eq!(remove(&world, leader, 2), Ok(()));
    assert_eq!(remove(&world, leader, 1 - leader), Ok(()));
    assert_eq!(remove(&world, leader, leader), Err(Failure::Refused("not enough started members".into())));
}

#[test]
fn simulator_rejects_membership_changes_without_a_quorum() {
    let world = bootstrapped(3);
    world.hold(1);
    world.hold(2);
    world.let_time_pass(10);
    assert_eq!(remove(&world, 0, 1), not_now("no leader"));
    assert_matches!(world.status_of(0), Some(status) if status.errors == ["etcdserver: no leader"]);
    // After a restart without a quorum, it does not answer.
    world.hold(0);
    world.release(0);
    world.let_time_pass(20);
    assert!(world.runs(0));
    assert_eq!(world.status_of(0), None);
}

#[test]
fn simulated_member_exits_permanently_once_removed() {
    let world = bootstrapped(3);
    world.let_lead(0);
    world.let_time_pass(10);
    assert_eq!(remove(&world, 0, 2), Ok(()));
    world.let_time_pass(60);
    assert!(!world.runs(2));
    let words = world.pod_of(2).and_then(|pod| pod.problem?.log_tail);
    assert_eq!(words.as_deref(), Some("the member has been permanently removed from the cluster"));
}

/// etcd checks what it once sent, not whether the learner still exists.
#[test]
fn simulator_promotes_a_dead_learner_and_reports_a_violation() {
    for kill in [Simulator::hold, Simulator::cut] {
        let world = bootstrapped(3);
        world.add_member(&world.desired.names.peer_url(3), Role::Learner);
        open(&world, 3, &[0, 1, 2, 3]);
        world.scale(4);
        world.let_time_pass(10);
        assert!(world.runs(3));
        kill(&world, 3);
        let id = world.id_at(3).expect("listed");
        assert_eq!(world.state.borrow_mut().promote(0, id), Ok(()));
        assert_eq!(world.violations(), [format!("{id} was promoted while it was dead or cut off")]);
        assert_eq!(world.voters(), 4);
    }
}

#[test]
fn simulator_rejects_promoting_a_learner_that_never_started() {
    let world = bootstrapped(1);
    world.add_member(&world.desired.names.peer_url(1), Role::Learner);
    let id = world.id_at(1).expect("listed");
    assert_eq!(world.state.borrow_mut().promote(0, id), not_now("the learner is not in sync with leader"));
}

#[test]
fn simulated_single_member_loses_quorum_when_a_voter_is_added() {
    let world = bootstrapped(1);
    world.add_member(&world.desired.names.peer_url(1), Role::Voter);
    world.let_time_pass(5);
    assert_eq!(world.leader(), None);
    assert_eq!(remove(&world, 0, 1), not_now("no leader"));
}

#[test]
fn simulated_bootstraps_with_the_same_token_produce_the_same_ids() {
    let world = bootstrapped(1);
    let (id, cluster) = (world.id_at(0), world.status_of(0).map(|status| status.cluster_id));
    let names = &world.desired.names;
    let mut bootstrap_list = window(&world.desired.stack, names, &Window::Bootstrapping);
    bootstrap_list.body["data"]["initial-cluster-token"] =
        world.read().objects[&names.bootstrap()].body["data"]["initial-cluster-token"].clone();
    store(&world, &bootstrap_list);
    world.wipe(0);
    world.let_time_pass(30);
    assert_eq!((id, cluster), (world.id_at(0), world.status_of(0).map(|status| status.cluster_id)));
    assert_eq!(world.bootstraps(), 2);
    assert!(!world.lost_keys().is_empty());
}

#[test]
fn simulated_pvc_is_deleted_after_its_pod_and_recreated_empty() {
    let world = bootstrapped(3);
    let names = &world.desired.names;
    let (pvc, pod) = (world.pvc_of(2).expect("a claim"), world.pod_of(2).expect("a pod"));
    world.state.borrow_mut().delete(&names.pvc(2), "another").expect("nothing to do");
    world.state.borrow_mut().delete(&names.pvc(2), &pvc.uid).expect("deleted");
    world.let_time_pass(10);
    assert!(world.pvc_of(2).is_some_and(|pvc| pvc.terminating) && world.runs(2));
    world.state.borrow_mut().delete(&names.pod(2), &pod.uid).expect("deleted");
    world.let_time_pass(10);
    let (new, pod) = (world.pvc_of(2).expect("made anew"), world.pod_of(2).expect("made anew"));
    assert!(new.uid != pvc.uid && !new.terminating && new.cluster_id.is_none());
    assert!(!pod.ready && !world.runs(2));
}

#[test]
fn simulator_transfers_leadership_only_from_the_leader_to_a_running_member() {
    let world = bootstrapped(3);
    world.let_lead(0);
    world.hold(2);
    let id = |ordinal| world.id_at(ordinal).expect("listed");
    let hand_over = |from, to| {
        let id = id(to);
        world.state.borrow_mut().move_leader(from, id)
    };
    assert_eq!(hand_over(1, 0), Err(Failure::Refused("not leader".into())));
    assert_eq!(hand_over(0, 2), Err(Failure::Unknown("request timed out".into())));
    assert_eq!(hand_over(0, 1), Ok(()));
    assert_eq!(world.leader(), Some(1));
}

#[test]
fn simulator_reports_a_violation_when_a_run_loses_quorum() {
    let world = bootstrapped(3);
    world.let_time_pass(10);
    for ordinal in [1, 2] {
        let uid = world.pod_of(ordinal).expect("a pod").uid;
        world.state.borrow_mut().delete(&world.desired.names.pod(ordinal), &uid).expect("deleted");
    }
    world.turn();
    assert!(world.violations().iter().any(|text| text.starts_with("the quorum was lost")));
}
