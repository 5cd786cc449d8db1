//! Problems that `status` reports even though all members are healthy.

use etcdctl_stack::{
    report::status::State,
    value::{member::Role, metrics::MemberMetrics},
    world::observed::{Fetched, LeaseHolder, Lookup, Node, ResolvedIntent},
};

use crate::{
    harness::{
        records::run,
        worlds::{NOW, World, days, node},
    },
    texts::Texts as _,
};

#[test]
fn an_interrupted_run_needs_attention_and_one_in_progress_does_not() {
    let mut world = World::bootstrapped();
    world.journal().run = Some(run(ResolvedIntent { maintain: true, ..ResolvedIntent::default() }, None));
    let said = world.report().attention.texts().concat();
    assert!(said.contains("did not finish; requested: compact and defragment"), "{said}");
    world.live.lease = Lookup::Found(LeaseHolder { identity: "ci@run".into(), until: days(1) });
    assert!(!world.report().attention.texts().concat().contains("did not finish"));
}

#[test]
fn status_lists_deleted_objects_and_is_unhealthy_without_the_peer_service() {
    let mut world = World::bootstrapped();
    let names = world.desired.names.clone();
    let mut finished = run(ResolvedIntent::default(), None);
    finished.finished_at = Some(NOW);
    world.journal().run = Some(finished);
    world.delete(&names.stateful_set());
    let report = world.report();
    assert_eq!(report.attention[0].text(), "StatefulSet/orders was deleted since the last apply");
    assert_eq!(report.state, State::Healthy);
    world.delete(&names.peer_service());
    let report = world.report();
    assert_eq!(report.problems.texts(), ["Service/orders-peer was deleted since the last apply"]);
    assert_eq!(report.state, State::Unhealthy);
}

#[test]
fn oom_killed_member_still_needs_attention_after_it_restarts() {
    let mut world = World::bootstrapped();
    world.pods()[1].killed_for_memory = Some(NOW);
    let report = world.report();
    assert_eq!((report.state, report.members[1].killed_for_memory), (State::Healthy, Some(NOW)));
    assert_eq!(
        report.attention.texts(),
        ["orders-1 was OOM-killed on 2027-01-15 08:00 UTC, and is running again: raise \
          `resources.limits.memory`, unless the node itself ran out of memory"]
    );
}

#[test]
fn terminating_pvcs_need_attention_in_status() {
    let mut world = World::bootstrapped();
    world.pvcs().iter_mut().for_each(|pvc| pvc.terminating = true);
    assert!(world.report().attention.texts().concat().contains("is being deleted"));
}

#[test]
fn status_reports_that_every_pvc_is_being_deleted_only_if_no_voter_keeps_its_pvc() {
    let mut world = World::bootstrapped();
    // Without a StorageClass, the members cannot be replaced.
    world.classes().clear();
    world.listed()[2].role = Role::Learner;
    world.status("orders-2").role = Role::Learner;
    world.pvcs().iter_mut().for_each(|pvc| pvc.terminating = true);
    let advice = format!("{:?}", world.report().remedy);
    assert!(advice.contains("every PVC is being deleted"), "{advice}");

    world.pvcs()[0].terminating = false;
    let advice = format!("{:?}", world.report().remedy);
    assert!(!advice.contains("every PVC is being deleted"), "{advice}");
}

#[test]
fn status_shows_the_watcher_count_of_an_oom_killed_member() {
    let mut world = World::bootstrapped();
    world.pods()[1].killed_for_memory = Some(NOW);
    let metrics = MemberMetrics::of_metrics("etcd_debugging_mvcc_watcher_total 1959");
    world.etcd_state().metrics.insert("orders-1".into(), Ok(metrics));
    let attention = world.report().attention.texts().concat();
    assert!(attention.contains("orders-1 now has 1959 watchers"), "{attention}");
}

#[test]
fn members_that_share_one_of_three_zones_get_only_a_note() {
    let notes = |zones: &[&str]| {
        let mut world = World::bootstrapped();
        let in_zone =
            |(number, zone): (usize, &&str)| Node { zone: Some((*zone).to_owned()), ..node(number) };
        world.live.nodes = Fetched::Found((1..).zip(zones).map(in_zone).collect());
        let report = world.report();
        assert_eq!(
            (report.state, report.attention),
            (State::Healthy, World::bootstrapped().report().attention)
        );
        report.notes.texts().concat()
    };
    assert!(notes(&["a", "a", "b", "c"]).contains("orders-0 and orders-1 share the zone `a`"));
    assert!(!notes(&["a", "b", "c", "a"]).contains("zone"));
    assert!(!notes(&["a", "a", "a", "b"]).contains("zone"));
}
