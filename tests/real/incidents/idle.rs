//! A cluster that has had many writes, and now has none. Every other test of a join has clients, whose
//! next write hides that a new member hangs without one.

use crate::{
    changing::members,
    kubernetes::{Place, run},
};

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_members_of_every_version_join_a_cluster_that_nobody_writes_to() {
    for version in ["3.5.35", "3.6.16", "3.7.3"] {
        let file =
            |count| members(count).replace("[cluster]\n", &format!("[cluster]\nversion = \"{version}\"\n"));
        let place = Place::new("idle", &file(1));
        place.apply(&[]);
        // More than etcd keeps for a member that lags, so each new one gets a snapshot.
        run(&mut place.filler(&["-keys", "10500", "-size", "1"])).expect(0);
        place.write(&file(5));
        place.apply(&["--step-timeout", "45s"]);
        place.is_settled(5);
        let logs = (1..5).map(|ordinal| place.kubectl(&["logs", &place.member(ordinal)]).stdout);
        println!(
            "etcd {version}: {} of 4 members hung until an entry came",
            logs.filter(|log| log.contains("too many requests")).count()
        );
    }
}
