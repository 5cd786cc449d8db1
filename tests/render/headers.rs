//! The second line of a plan's header, which summarizes the state of the etcd cluster.

use etcdctl_stack::{
    output::render::Style,
    plan::{Draft, Etcd},
    value::member::Role,
};

use crate::{WIDE, plans::usual_view, rendered, worlds};

/// The second line: the cluster as it is.
fn running(world: &Draft) -> String {
    let text = rendered(world, usual_view(), Style { width: 120, ..WIDE });
    text.lines().nth(1).unwrap_or_default().to_owned()
}

#[test]
fn plan_header_reports_health_and_leader_from_responding_voters() {
    let etcd = worlds::etcd;
    let running = |etcd: Etcd| running(&Draft { etcd: Some(etcd), ..worlds::unchanged() });
    let healthy = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>();
    // The leader's pod was deleted, and the rest still name it.
    let gone = Etcd { healthy: healthy(&["orders-0", "orders-1"]), has_quorum: false, ..etcd() };
    assert!(running(Etcd { has_quorum: true, ..gone.clone() }).contains("leader unknown"));
    assert_eq!(
        running(gone),
        "cluster 9f1e  ·  2 of 3 voters healthy  ·  no leader  ·  database 1.2 GiB of 6 GiB"
    );
    // The others only refuse this tool.
    let apart = Etcd { healthy: healthy(&["orders-2"]), ..etcd() };
    assert!(running(apart.clone()).contains("1 of 3 voters known to be healthy  ·  leader orders-2"));
    let alone = Etcd { has_quorum: false, ..apart };
    assert_eq!(
        running(alone),
        "cluster 9f1e  ·  1 of 3 voters healthy  ·  no quorum  ·  database 1.2 GiB of 6 GiB"
    );
    let mut learning = etcd();
    learning.members[0].role = Role::Learner;
    assert_eq!(
        running(learning),
        "cluster 9f1e  ·  2 of 2 voters healthy  ·  1 learner  ·  leader orders-2  ·  database 1.2 GiB of 6 GiB"
    );
}

#[test]
fn plan_header_shows_the_backend_quota_that_members_run_with() {
    let database = |running_quota| {
        let mut plan = worlds::unchanged();
        plan.etcd.as_mut().expect("it runs").running_quota = running_quota;
        running(&plan).rsplit("  ·  ").next().unwrap_or_default().to_owned()
    };
    assert_eq!(database(Some(4 << 30)), "database 1.2 GiB of 4 GiB");
    assert_eq!(database(None), "database 1.2 GiB (quota 6 GiB in the stack file)");
}
