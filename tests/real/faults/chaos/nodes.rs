//! Tests node partitions and API server restarts. These tests must not run in parallel with others.

use std::{thread, time::Duration};

use crate::harness::{
    amid::names_one_of,
    changing::{bootstrapped, members, only_these_changed},
    kubernetes::{Place, fault, kubectl, skip_unless_may_break, wait_until},
    load::Load,
    nodes::{Cut, is_ready},
};

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_alone_long_node_partition_blocks_changes_and_a_brief_one_amid_a_restart_loses_no_writes() {
    skip_unless_may_break!("a node that is cut off");
    // With one member a node, nothing could take the place of one.
    let place = Place::applied("evicted", "[cluster]\nmembers = 3\n");
    let load = Load::start(&place);
    long_partition_blocks_restart_and_replace(&place, &load);
    restart_survives_a_brief_partition(&place, &load);
    load.finish("nodes that were cut off");
}

fn restart_survives_a_brief_partition(place: &Place, load: &Load) {
    let mut pod = String::new();
    let run = || {
        thread::scope(|scope| {
            let mut healing = None;
            let ended = place.apply_while(&["--restart"], 1, || {
                pod = place.follower();
                let cut = Cut::node_of(place, &pod);
                healing = Some(scope.spawn(move || {
                    thread::sleep(Duration::from_secs(30));
                    drop(cut);
                }));
            });
            healing.expect("it was cut").join().expect("the link is up again");
            ended
        })
    };
    let ended = load.during("a node is cut for 30 s amid a restart", run);
    wait_until("the member is back", 180, || place.is_ready(&pod));
    place.recovers(&ended, &[&pod, "healthy", "leader"], 3);
}

fn long_partition_blocks_restart_and_replace(place: &Place, load: &Load) {
    let before = place.pods();
    let pod = place.follower();
    let cut = Cut::node_of(place, &pod);
    wait_until("the node is not Ready", 90, || !is_ready(&cut.0));
    wait_until("the pod is to go", 120, || {
        !place.get("pod", &pod)["metadata"]["deletionTimestamp"].is_null()
    });
    load.lap("a node is cut and its pod is evicted");
    let listed = || place.etcdctl_in(other(place, &pod), &["member", "list"]).expect(0).stdout;
    let list = listed();
    for flags in [&["--restart"][..], &["--replace", &pod]] {
        let refused = place.tool("apply", &[&["--auto-approve"], flags].concat()).expect(3);
        names_one_of(&refused, &[&pod, &cut.0]);
        assert_eq!(listed(), list, "{flags:?} removed a member that nothing can replace");
    }
    cut.heal(place, &pod);
    load.lap("the node is back");
    place.apply(&[]);
    place.is_settled(3);
    only_these_changed(&before, &place.pods(), &[&pod]);
}

/// The ordinal of a member that is not this one.
fn other(place: &Place, pod: &str) -> usize {
    (0..3).find(|ordinal| place.member(*ordinal) != pod).expect("three members")
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn alone_no_writes_are_lost_if_the_api_server_restarts_during_a_scale_up_or_rollout() {
    skip_unless_may_break!("an API server that starts again");
    let place = bootstrapped("server", 1);
    let load = Load::start(&place);
    for (what, flags) in [("growth", &[][..]), ("restart", &["--restart"])] {
        place.write(&members(3));
        let restart = || fault(&["restart", "apiserver"]);
        let what = format!("the API server starts again amid a {what}");
        let ended = load.during(&what, || place.apply_while(flags, 2, restart));
        wait_until("the API server answers", 60, || kubectl(&["get", "--raw", "/readyz"]).code == 0);
        place.recovers(&ended, &["172.30.0.1", "API server", "lease", "lock"], 3);
    }
    load.finish("an API server that started again");
}
