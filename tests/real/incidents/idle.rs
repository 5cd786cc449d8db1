//! Tests adding a member to an idle cluster with a long write history. A new member can hang until the next
//! write, which goes unnoticed in tests whose clients keep writing.

use crate::harness::{
    changing::members,
    cleaning::Finally,
    kubernetes::{Place, fault, run, skip_unless_may_break, wait_until},
};

/// A member hangs if the snapshot that it gets already has its own request to publish its name. That
/// happens by itself if its name is slow to resolve. Here the leader cannot connect to it for a while.
fn delay_a_new_member(place: &Place) {
    fault(&["mute", &place.namespace, "idle-0"]);
    let mut apply = place.spawn_apply();
    let kill = Finally(move || drop(apply.kill().and_then(|()| apply.wait())));
    wait_until("the new member asks to publish its name", 120, || {
        place.etcdctl(&["member", "list"]).stdout.contains(", idle-1, ")
    });
    drop(kill);
    fault(&["unmute", &place.namespace, "idle-0"]);
}

fn a_delayed_member_joins(version: &str) {
    skip_unless_may_break!("a pod that cannot connect");
    let file =
        |count| members(count).replace("[cluster]\n", &format!("[cluster]\nversion = \"{version}\"\n"));
    let place = Place::applied("idle", &file(1));
    // More than etcd keeps for a member that lags, so a new one gets a snapshot.
    run(&mut place.filler(&["-keys", "7000", "-size", "1"])).expect(0);
    place.write(&file(2));
    delay_a_new_member(&place);
    // etcd 3.5 publishes the name through its v2 API, which has no limit on the gap.
    if !version.starts_with("3.5.") {
        wait_until("the new member hangs", 90, || {
            place.kubectl(&["logs", "idle-1", "--tail=20"]).stdout.contains("too many requests")
        });
    }
    place.apply(&["--step-timeout", "45s"]);
    place.is_settled(2);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_delayed_member_joins_an_idle_cluster_on_etcd_3_5() {
    a_delayed_member_joins("3.5.37");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_delayed_member_joins_an_idle_cluster_on_etcd_3_6() {
    a_delayed_member_joins("3.6.18");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_delayed_member_joins_an_idle_cluster_on_etcd_3_7() {
    a_delayed_member_joins("3.7.5");
}
