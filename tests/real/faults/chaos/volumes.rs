//! Checks that a member with a wiped volume neither rejoins by itself nor bootstraps a new cluster.

use std::{thread, time::Duration};

use serde_json::{Value, json};

use crate::harness::{
    changing::{bootstrapped_in_shared_directory, members},
    killing::kill,
    kubernetes::{Place, fault, says, skip_unless_may_break, wait_until},
    load::Load,
};

/// What a member holds by itself, whether or not there is a quorum: cluster,
/// member, revision and how many keys.
#[track_caller]
fn holds(place: &Place, ordinal: usize) -> Value {
    let status = place.etcdctl_in(ordinal, &["endpoint", "status", "-w", "json"]).expect(0).json();
    let header = status[0]["Status"]["header"].clone();
    let local = ["get", "", "--prefix", "--keys-only", "--consistency=s"];
    let keys = place.etcdctl_in(ordinal, &local).expect(0).stdout.split_whitespace().count();
    assert!(keys > 10, "the load wrote {keys} keys");
    json!([header["cluster_id"], header["member_id"], header["revision"], keys])
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn wiping_two_of_three_volumes_blocks_apply_and_leaves_the_third_intact() {
    skip_unless_may_break!("a wiped volume");
    let place = bootstrapped_in_shared_directory("majority", 3);
    let mut load = Load::start(&place);
    wait_until("the load has written", 60, || load.newest() > 50);
    load.stop();
    drop(load);
    wait_until("the third has caught up", 60, || place.etcdctl_in(2, &["put", "last", "write"]).code == 0);
    let before = holds(&place, 2);

    let wiped = ["majority-0", "majority-1"];
    for member in wiped {
        fault(&["wipe", &place.namespace, &place.pvc(member)]);
    }
    place.delete_pods(&wiped);
    wiped.iter().for_each(|member| place.stays_out(member));

    let pods = |place: &Place| place.pods().into_iter().map(|pod| (pod.0, pod.1)).collect::<Vec<_>>();
    let there = pods(&place);
    let refused = [&[][..], &["--replace", wiped[0], "--replace", wiped[1]], &["--restart"]];
    for flags in refused {
        let plan = place.tool("plan", flags).expect(3);
        says(&plan, &["quorum", "majority-0", "majority-1", "majority-2"]);
        place.tool("apply", &[&["--auto-approve"], flags].concat()).expect(3);
    }
    let status = place.tool("status", &[]).expect(0);
    says(&status, &["UNHEALTHY", "quorum", "majority-0", "majority-1"]);

    // Long enough for an empty cluster to form, if one could.
    thread::sleep(Duration::from_secs(20));
    wiped.iter().for_each(|member| place.stays_out(member));
    assert!(wiped.iter().all(|member| !place.is_ready(member)), "a wiped member serves");
    assert_eq!(holds(&place, 2), before, "the third member's data changed");
    assert_eq!(pods(&place), there, "a refused run touched the pods");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_voter_wiped_during_a_scale_up_does_not_rejoin_until_it_is_replaced() {
    skip_unless_may_break!("a wiped volume");
    let place = bootstrapped_in_shared_directory("window", 3);
    let load = Load::start(&place);
    let victim = place.follower();
    place.write(&members(4));
    let mut child = place.spawn_apply();
    wait_until("the window of the fourth is open", 120, || place.bootstrap().contains("window-3="));
    kill(&mut child);

    load.during("a voter is wiped while a window is open", || place.wipe(&victim));
    // No repair is advised while a run holds the lock.
    wait_until("the killed run's lock has expired", 120, || {
        !place.tool("plan", &[]).stdout.contains("in progress:")
    });
    place.proposes_to_replace(&victim);
    thread::sleep(Duration::from_secs(15));
    place.stays_out(&victim);
    load.during("it is replaced, and the fourth joins", || {
        place.apply_amid_changes(&["--replace", &victim, "--allow-data-loss", "all"]).expect(0)
    });
    place.is_settled(4);
    load.finish("a voter wiped while a window is open");
}
