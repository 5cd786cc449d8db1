//! Tests interrupted adoptions of a running cluster that another tool created. As in some older charts, the
//! pods have a stop hook that removes their member from the cluster.

use std::{assert_matches, rc::Rc};

use etcdctl_stack::{plan::Intent, value::object::Object};
use serde_json::json;

use crate::{
    drive::{Goal, stack, survives_faults},
    restoring::{restoring, save, snapshot},
    simulator::{Ended, Fault, Simulator, State},
};

const INHERITED: &str = "[inherited]\nlabels = { app = \"etcd\" }\n";

/// A cluster with this many members as an older chart would have left it: plain, with
/// objects of its own, and nothing recorded.
pub fn made_by_others(members: usize) -> Simulator {
    let world = Simulator::new(stack(members, INHERITED));
    let goal = Goal { members, ..Goal::default() };
    goal.reached_from(&world).unwrap_or_else(|why| panic!("founding {members}: {why}"));
    let names = world.desired.names.clone();
    let mut state = world.state.borrow_mut();
    state.journal = None;
    state.secrets.clear();
    let theirs = [names.namespace_key(), names.stateful_set(), names.peer_service()];
    state.objects.retain(|key, _| theirs.contains(key));
    state.objects.values_mut().for_each(is_theirs);
    let set = state.objects.get_mut(&names.stateful_set()).expect("a StatefulSet");
    set.body["spec"]["podManagementPolicy"] = json!("OrderedReady");
    let mount = json!({ "name": "data", "mountPath": "/var/run/etcd" });
    let etcd = json!({
        "name": "etcd", "image": "old", "args": ["--data-dir=/var/run/etcd/data"], "volumeMounts": [mount],
    });
    set.body["spec"]["template"] = json!({ "spec": { "containers": [etcd] } });
    for pvc in state.pvcs.values_mut() {
        pvc.recorded = None;
        let data = pvc.data.as_mut().expect("data");
        for member in &mut Rc::make_mut(&mut data.log).members {
            member.urls = vec![names.both_peer_urls(member.ordinal.expect("one of them"))[0].clone()];
        }
    }
    for pod in state.pods.values_mut() {
        (pod.plain, pod.armed) = (true, true);
        pod.loaded.clear();
        pod.presents.clear();
        pod.revision = "theirs".to_owned();
    }
    State::turn(&mut state);
    drop(state);
    world
}

/// The same without volumes: the data of a member is in its pod.
fn without_volumes(members: usize) -> Simulator {
    let mut world = made_by_others(members);
    world.desired = stack(members, &format!("{INHERITED}[tls.peer]\nmode = \"off\"\n"));
    let mut state = world.state.borrow_mut();
    state.names = Rc::new(world.desired.names.clone());
    let set = state.names.stateful_set();
    let spec = &mut state.objects.get_mut(&set).expect("a StatefulSet").body["spec"];
    spec.as_object_mut().expect("a spec").remove("volumeClaimTemplates");
    state.pods.values_mut().for_each(|pod| pod.without_volume = true);
    drop(state);
    world
}

fn is_theirs(object: &mut Object) {
    let metadata = &mut object.body["metadata"];
    metadata["labels"] = json!({ "app": "etcd" });
    metadata["annotations"] = json!({});
}

fn all(name: &str, members: usize, world: &Simulator, usual: usize) {
    let adopt = ["StatefulSet/orders".parse().expect("an object")].into();
    let goal = Goal { members, intent: Intent { adopt, ..Intent::default() }, ..Goal::default() };
    survives_faults(name, world, &goal, usual);
}

#[test]
fn interrupted_adoption_completes_for_a_cluster_that_another_tool_created() {
    all("adopting 3", 3, &made_by_others(3), 1);
    all("adopting 5", 5, &made_by_others(5), 7);
}

#[test]
fn adoption_moves_members_without_volumes_onto_pvcs() {
    all("adopting 3 without volumes", 3, &without_volumes(3), 2);
}

/// The StatefulSet's controller stops at the first pod that lacks the PVC of its template.
#[test]
fn adoption_recreates_a_lost_pod_while_other_members_still_lack_pvcs() {
    let (world, goal) = half_adopted("apply StatefulSet", Fault::CrashAfter);
    world.delete_pod(2);
    world.let_time_pass(10);
    goal.reached_from(&world).unwrap_or_else(|why| panic!("{why}"));
}

/// Its replacement needs a volume, and the other tool's StatefulSet cannot be changed to give it one.
#[test]
fn adoption_replaces_the_stateful_set_before_it_replaces_a_member_that_lost_its_data() {
    for until in ["adopt Service", "orphan"] {
        let (world, goal) = half_adopted(until, Fault::CrashBefore);
        // The other tool's next pod has no volume either.
        world.wipe(1);
        world.let_time_pass(10);
        let titles: Vec<String> =
            world.plan_with(&goal.intent).into_draft().steps.into_iter().map(|step| step.title).collect();
        let at = |start: &str| titles.iter().position(|title| title.contains(start)).expect(start);
        assert!(at("replace StatefulSet/") < at("remove orders-1"), "{titles:#?}");
        goal.reached_from(&world).unwrap_or_else(|why| panic!("{why}"));
    }
}

#[test]
fn member_that_was_removed_early_in_an_adoption_can_be_replaced() {
    for ordinal in [1, 2] {
        let (world, mut goal) = half_adopted("disarm", Fault::CrashBefore);
        world.remove_member(ordinal);
        world.let_time_pass(10);
        goal.intent.replace.insert(format!("orders-{ordinal}"));
        goal.reached_from(&world).unwrap_or_else(|why| panic!("{ordinal}: {why}"));
    }
}

#[test]
fn data_lost_by_a_scale_down_during_adoption_is_restored_from_a_snapshot() {
    // No certificate has been issued by then.
    let (world, goal) = half_adopted("adopt Service", Fault::CrashBefore);
    world.scale(1);
    world.let_time_pass(60);
    let blocked = format!("{:?}", world.plan_with(&goal.intent).blocked);
    assert!(blocked.contains("delete statefulset orders") && blocked.contains("--restore"), "{blocked}");
    save(&world);
    world.delete_stateful_set(true);
    world.let_time_pass(60);
    let (goal, whole) = (restoring(snapshot(), 3), world.clone());
    whole.begin();
    goal.reached_from(&whole).unwrap_or_else(|why| panic!("{why}"));
    for (call, name) in whole.history().iter().enumerate().step_by(3) {
        let world = world.clone();
        world.begin();
        world.fault(call, Fault::CrashBefore);
        world.run(&world.plan_with(&goal.intent));
        goal.reached_from(&world).unwrap_or_else(|why| panic!("killed before {name}: {why}"));
    }
}

#[test]
fn adoption_completes_if_the_stateful_set_is_deleted_before_any_ca_exists() {
    let (world, _) = half_adopted("disarm", Fault::CrashBefore);
    world.remove_member(1);
    world.let_time_pass(10);
    world.delete_stateful_set(false);
    let goal = Goal { members: 3, ..Goal::default() };
    goal.reached_from(&world).unwrap_or_else(|why| panic!("{why}"));
}

/// Members without volumes, whose adoption was killed at this call.
fn half_adopted(until: &str, crash: Fault) -> (Simulator, Goal) {
    let world = without_volumes(3);
    world.begin();
    let adopt = ["StatefulSet/orders".parse().expect("an object")].into();
    let goal = Goal { members: 3, intent: Intent { adopt, ..Intent::default() }, ..Goal::default() };
    let whole = world.clone();
    goal.reached_from(&whole).expect("adopted");
    let call = whole.history().iter().position(|call| call.starts_with(until));
    world.fault(call.expect("a call"), crash);
    assert_matches!(world.run(&world.plan_with(&goal.intent)), Ended::Crashed);
    (world, goal)
}
