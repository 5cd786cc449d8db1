//! Tests Helm upgrades and rollbacks that disable auth.

use super::{CHART, IMAGE, place, required::wait_for_jobs};
use crate::harness::kubernetes::says;

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_dropping_auth_needs_a_token_but_a_rollback_after_a_failed_run_does_not() {
    let place = place("shop");
    let helm = |verb: &str, values: &str| {
        let ended = place.helm(&format!(
            "{verb} shop {CHART} --set tool.image={IMAGE},storage.size=1Gi,placement.nodes=preferred {values}"
        ));
        wait_for_jobs(&place);
        ended
    };
    let has_auth = || {
        let status = place.by_name("connect", "-- etcdctl auth status").expect(0);
        status.stdout.contains("Authentication Status: true")
    };
    helm("install", "--set auth.enabled=true").expect(0);

    helm("upgrade", "").expect(1);
    assert!(has_auth());
    says(&place.by_name("status", ""), &["the plan lets every client read and write every key"]);
    let token = place.asks_for().expect("a token");
    helm("upgrade", &format!("--set {token}")).expect(0);
    assert!(!has_auth());

    // The run enables auth, and then the first restarted member cannot start.
    let failing = "--set auth.enabled=true,image.repository=registry.invalid/etcd --timeout 10m";
    helm("upgrade", failing).expect(1);
    assert!(has_auth());
    place.helm("rollback shop 3").expect(0);
    wait_for_jobs(&place);
    assert!(!has_auth());
}
