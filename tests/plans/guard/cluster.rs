//! How the guard handles a full database, expiring certificates, and a changed replica count.

use std::assert_matches;

use etcdctl_stack::{
    plan::{
        Action,
        guard::{Reason, Task},
    },
    value::{
        member::{Alarm, Id},
        repair::Repair,
    },
};
use serde_json::json;

use super::Guard;
use crate::harness::worlds::{World, days, node, pod, pvc};

/// etcd has raised NOSPACE, and this many bytes of each database are in use.
pub fn full(in_use: u64) -> Guard {
    let mut guard = Guard::with("repairs = [\"space\", \"history\"]\n[etcd]\nquota = \"1000Mi\"");
    let etcd_state = guard.world.etcd_state();
    etcd_state.alarms.push(Alarm { member_id: Id(0xa0), name: "NOSPACE".into() });
    for status in etcd_state.statuses.values_mut().flatten() {
        (status.db_size, status.db_size_in_use) = (1000 << 20, in_use.try_into().expect("a size"));
    }
    guard
}

fn scale(world: &mut World, replicas: usize) {
    let body = world.stateful_set();
    body["spec"]["replicas"] = json!(replicas);
    body["metadata"]["managedFields"] = json!([{
        "manager": "kubectl", "operation": "Update", "subresource": "scale",
        "fieldsV1": { "f:spec": { "f:replicas": {} } },
    }]);
}

#[test]
fn guard_compacts_history_only_when_80_percent_of_the_quota_is_in_use() {
    assert_eq!(full((800 << 20) - 1).decides(0).needed, [Repair::Space].into());
    assert_eq!(full(800 << 20).decides(0).needed, [Repair::History].into());
}

#[test]
fn guard_defragments_without_compacting_one_minute_after_a_nospace_alarm() {
    let mut guard = full(100 << 20);
    assert!(guard.steps(0).is_empty() && guard.steps(59).is_empty());
    let steps = guard.steps(60);
    assert!(steps[0].starts_with("defragment"), "{steps:#?}");
}

#[test]
fn guard_immediately_renews_only_the_expiring_certificate() {
    let mut guard = Guard::with("repairs = [\"certificates\"]");
    let key = guard.world.desired.names.server_secret();
    guard.world.certificate(&key).not_after = days(3);
    let steps = guard.steps(0);
    assert!(steps.len() == 1 && steps[0].starts_with("renew 1 certificate:"), "{steps:#?}");
}

#[test]
fn guard_updates_the_application_secret_when_it_renews_a_user_certificate() {
    let user = "[[tls.users]]\nname = 'app'\nnamespace = 'shop'\nsecret = 'etcd'";
    let mut guard = Guard::with(&format!("repairs = [\"certificates\"]\n{user}"));
    let desired = &guard.world.desired;
    let key = desired.names.user_secret(&desired.stack.tls.users[0]);
    guard.world.certificate(&key).not_after = days(3);
    let Some(Task::Repair(_, plan)) = guard.decides(0).task else { panic!("nothing is repaired") };
    assert_matches!(
        plan.steps[0].actions[..],
        [Action::Issue { .. }, Action::Bind { .. }],
        "{:#?}",
        plan.steps
    );
}

#[test]
fn guard_refuses_to_scale_to_an_unlisted_size() {
    let mut guard = Guard::with("sizes = [3, 5]");
    guard.world.journal().guard.size = Some(3);
    scale(&mut guard.world, 4);
    guard.only_says(
        0,
        Reason::ScaleRefused,
        "kubectl has set the replicas to 4, which is not one of `guard.sizes`",
    );
}

#[test]
fn guard_only_deletes_pvcs_annotated_with_this_cluster_when_scaling_up() {
    let growing = |cluster: Option<Id>| {
        let mut guard = Guard::with("sizes = [3, 5]");
        let (world, desired) = (&mut guard.world, World::bootstrapped().desired);
        world.journal().guard.size = Some(3);
        *world.nodes() = (1..=5).map(node).collect();
        scale(world, 5);
        for ordinal in [3, 4] {
            world.pods().push(pod(&desired, ordinal));
            world.pods()[ordinal].ready = false;
            world.pvcs().push(pvc(&desired, ordinal));
            world.pvcs()[ordinal].cluster_id = cluster;
        }
        guard
    };
    let ours = World::bootstrapped().journal().cluster_id;
    growing(ours).does(0, "add orders-3 as a learner");
    for cluster in [None, Some(Id(9))] {
        growing(cluster).is_blocked("but the pod of orders-3 has not started yet");
    }
}
