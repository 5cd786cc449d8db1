//! Stacks that the binary of an earlier release created. `tests/run soak` builds those, and names
//! them in `EARLIER_RELEASES`.

use std::path::PathBuf;

use crate::harness::{
    changing::members,
    killing::{When, apply_killed},
    kubernetes::{Place, says},
};

/// The binaries, oldest first.
pub fn releases() -> Vec<PathBuf> {
    std::env::split_paths(&std::env::var_os("EARLIER_RELEASES").expect("tests/run soak sets it")).collect()
}

#[test]
#[ignore = "needs a real Kubernetes and earlier releases: make soak"]
fn soak_a_half_scaled_stack_of_an_earlier_release_is_resumed_without_a_restart() {
    for release in releases() {
        let mut place = Place::new("earlier", &members(3));
        let current = std::mem::replace(&mut place.program, release);
        place.apply(&[]);
        place.etcdctl(&["put", "key", "value"]).expect(0);
        place.write(&members(5));
        assert!(apply_killed(&place, When::AfterSteps(3), &[]));
        let pods = place.pods();
        assert_eq!(pods.len(), 4);

        place.program = current;
        says(&place.tool("plan", &[]).expect(0), &["No restart.", "wait until all members restart"]);
        place.apply(&[]);
        place.is_settled(5);
        assert_eq!(place.pods()[..4], pods);
        assert_eq!(
            place.unprotected("all,secret,configmap,pvc,pdb"),
            place.pods().iter().map(|pod| format!("Pod/{}", pod.0)).collect::<Vec<_>>()
        );
        says(&place.tool("status", &[]).expect(0), &["wait until all members restart"]);
        place.tool("plan", &["--drift"]).expect(0);

        place.kubectl(&["delete", "statefulset", &place.name, "--cascade=orphan"]).expect(0);
        place.apply(&[]);
        place.is_settled(5);
        assert_eq!(place.pods()[..4], pods);

        place.apply(&["--restart"]);
        assert_eq!(place.unprotected("pod"), Vec::<String>::new());
        assert!(!place.tool("plan", &["--detailed-exitcode"]).expect(0).stdout.contains("new defaults"));
        says(&place.etcdctl(&["get", "key"]), &["value"]);
    }
}
