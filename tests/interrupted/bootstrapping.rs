//! Tests bootstrapping a new cluster, with faults injected at one or two of the calls.

use crate::{
    drive::{fault_stride, goal, in_shared_directory, interrupted, nothing_wrong, stack, stride},
    simulator::{Ended, Fault, Simulator},
};

fn simulator(members: usize) -> Simulator {
    Simulator::new(stack(members, ""))
}

/// How many calls of a whole bootstrap change something.
fn calls(members: usize) -> usize {
    let world = simulator(members);
    goal(members).reached_from(&world).expect("without faults");
    world.calls()
}

#[test]
fn bootstrap_completes_after_a_fault_at_any_call() {
    let (mut count, mut wrong) = (0, Vec::new());
    for members in [1, 3] {
        let name = format!("founding {members}");
        let (more, went_wrong) = interrupted(&name, &simulator(members), &goal(members), fault_stride(3));
        count += more;
        wrong.extend(went_wrong);
    }
    println!("{count} interleavings of a founding with one fault");
    nothing_wrong(&wrong);
}

/// Testing every pair takes more than a minute, so each run of this test takes some, and
/// `PAIRS=1` takes all.
#[test]
fn two_member_bootstrap_completes_after_any_pair_of_faults() {
    let stride = stride("PAIRS", 211);
    let members = 2;
    // Faults count the calls of all runs, so the second one hits the resumed run.
    let calls = calls(members);
    let kinds = || Fault::ALL.into_iter().flat_map(|one| Fault::ALL.map(|other| (one, other)));
    let pairs = (0..calls).flat_map(|first| (first + 1..calls + 12).map(move |second| (first, second)));
    let all = pairs.flat_map(|(first, second)| kinds().map(move |(one, other)| (first, one, second, other)));
    let (mut count, mut wrong) = (0, Vec::new());
    for (first, one, second, other) in all.step_by(stride) {
        let world = simulator(members);
        world.fault(first, one);
        world.fault(second, other);
        if let Err(why) = goal(members).reached_from(&world) {
            wrong.push(format!("{one:?} at call {first}, {other:?} at call {second}: {why}"));
        }
        count += 1;
    }
    println!("{count} interleavings of a founding with two faults (every {stride}th)");
    nothing_wrong(&wrong);
    assert!(count > 50);
}

#[test]
fn voter_wiped_during_an_interrupted_bootstrap_cannot_rejoin() {
    let mut stayed_out = 0;
    for call in 0..calls(3) {
        let world = simulator(3);
        world.fault(call, Fault::CrashAfter);
        world.let_time_pass(1);
        let plan = world.plan();
        assert_eq!(world.run(&plan), Ended::Crashed);
        let voters = world.voters();
        // The dangerous moment is two voters with an open window for the third.
        if voters < 2 {
            continue;
        }
        world.wipe(voters - 1);
        world.let_time_pass(60);
        assert_eq!(world.violations(), Vec::<String>::new(), "call {call}");
        assert!(!world.runs(voters - 1), "call {call}: it came back without its data");
        stayed_out += 1;
    }
    println!("{stayed_out} moments at which a wiped voter stayed out");
    assert!(stayed_out > 5);
}

#[test]
fn resumed_bootstrap_is_blocked_if_the_first_pvc_was_recreated() {
    let whole = simulator(1);
    whole.run(&whole.plan());
    // Up to the call that records the cluster: by then, the first member runs.
    let record = whole.history().iter().position(|call| call == "journal with cluster");
    let world = simulator(1);
    world.fault(record.expect("it is recorded"), Fault::CrashBefore);
    assert_eq!(world.run(&world.plan()), Ended::Crashed);
    world.replace_pvc(0);
    let plan = world.plan();
    let codes: Vec<&str> = plan.blocked.iter().map(|blocked| blocked.code.as_str()).collect();
    assert_eq!(codes, ["plan::founding_claim"]);
}

const NAMED: &str = "data.ns.orders";

/// A new stack whose member `ordinal` gets the volume of `earlier`, of which Kubernetes has no record.
fn on_retained_volume(earlier: &Simulator, members: usize, ordinal: usize) -> Simulator {
    goal(1).reached_from(earlier).expect("a cluster");
    earlier.write_a_key();
    earlier.let_time_pass(5);
    let data = earlier.read().data(0).cloned().expect("its data");
    assert!(!data.log.keys.is_empty());
    let world = simulator(members);
    world
        .state
        .borrow_mut()
        .data_dirs
        .retained
        .insert(ordinal, (earlier.read().data_dirs.in_use.clone(), data));
    world
}

#[test]
fn new_cluster_is_bootstrapped_in_a_named_directory_that_its_pvcs_record() {
    let world = simulator(3);
    goal(3).reached_from(&world).expect("a cluster");
    let state = world.read();
    assert_eq!(state.objects[&state.names.bootstrap()].body["data"]["data-folder"], NAMED);
    assert_eq!(state.journal.as_ref().and_then(|journal| journal.data_dir.as_deref()), Some(NAMED));
    assert_eq!(Vec::from_iter(state.pvcs.values().map(|pvc| pvc.data_dir.as_deref())), [Some(NAMED); 3]);
}

#[test]
fn bootstrap_on_a_retained_volume_finds_its_data_after_a_fault_at_any_call() {
    for (earlier, data_dir) in [(in_shared_directory(stack(1, "")), "data"), (simulator(1), NAMED)] {
        let start = on_retained_volume(&earlier, 2, 0);
        let old = earlier.read().data(0).cloned().expect("its data");
        let whole = start.clone();
        whole.run(&whole.plan());
        assert!(whole.plan().is_empty(), "one run is enough for `{data_dir}`");
        for (call, fault) in (0..whole.calls()).flat_map(|call| Fault::ALL.map(|fault| (call, fault))) {
            let world = start.clone();
            world.fault(call, fault);
            let case = format!("`{data_dir}`, {fault:?} at call {call}");
            goal(2).reached_from(&world).unwrap_or_else(|why| panic!("{case}: {why}"));
            let state = world.read();
            assert_eq!(state.data_dirs.in_use, data_dir, "{case}");
            for data in [0, 1].map(|ordinal| state.data(ordinal).expect("a member")) {
                assert!(data.cluster == old.cluster && data.log.keys.starts_with(&old.log.keys), "{case}");
            }
        }
    }
}

#[test]
fn bootstrap_stops_before_clients_connect_if_a_restore_has_written_to_the_retained_volume() {
    let restored = "data-732c048d-8fb0-4a9e-843e-64a5963417da";
    let world = on_retained_volume(&simulator(1), 1, 0);
    let mut state = world.state.borrow_mut();
    let data = state.data_dirs.retained[&0].1.clone();
    state.data_dirs.also_retained = Some((restored.to_owned(), data));
    drop(state);
    for _ in 0..2 {
        let ended = format!("{:?}", world.run(&world.plan()));
        assert!(ended.contains(restored) && !world.read().found_by_clients, "{ended}");
        assert!(!world.read().objects.contains_key(&world.desired.names.client_service()));
    }
}

#[test]
fn member_does_not_join_a_new_cluster_beside_data_in_the_shared_directory() {
    let world = on_retained_volume(&in_shared_directory(stack(1, "")), 2, 1);
    let ended = format!("{:?}", world.run(&world.plan()));
    assert!(ended.contains("already has etcd data in the directory `data`"), "{ended}");
    assert!(world.read().data(1).is_none());
}
