//! Tests a change to the replicas while the guard is making a repair.

use std::time::Duration;

use super::guarded;
use crate::harness::{kubernetes::skip_unless_may_break, load::Load};

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_guard_cancels_its_scale_up_and_keeps_quorum_when_someone_scales_back() {
    skip_unless_may_break!("a guard");
    let place = guarded("", "sizes = [3, 5]\nskip_snapshot = true");
    let load = Load::start(&place);
    let scale = |replicas: usize| {
        let patch = format!(r#"{{"spec":{{"replicas":{replicas}}}}}"#);
        place.kubectl(&["patch", "statefulset", "orders", "-p", &patch]).expect(0);
    };
    scale(5);
    place.until("the guard starts the last member", 240, || {
        place.kubectl(&["logs", "deployment/orders-guard"]).stdout.contains("start orders-4 and wait")
    });
    place.expect_repair("sizes", 3, || scale(3));
    place.tells("RepairBlocked", "was disturbed: kubectl-patch");
    assert_eq!(place.metric("guard_repairs_total", "\"sizes\",result=\"failed\""), Some(0.0));
    place.ends_well(3);
    let verdict = load.finish("a scale back");
    assert!(verdict.longest_gap < Duration::from_secs(10), "the quorum was lost: {verdict}");
}
