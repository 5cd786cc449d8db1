//! Tests faults that a small read through a port-forward does not show: defragmentations and dropped large packets.

use super::clients::probe;
use crate::{
    applications::shop,
    harness::{
        changing::steady,
        kubernetes::{Place, fault, may_break, says, wait_until},
    },
};

const DEFRAGMENTED: &str = "was defragmented";

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_probe_notes_a_foreign_defragmentation_and_fails_if_large_packets_are_dropped() {
    let shop = shop();
    let place = Place::applied("s", &format!("{}[tls.client]\nmode = \"off\"\n", steady(1)));
    // A defragmentation right after a run is taken for the run's own.
    wait_until("`status` notes the defragmentation", 60, || {
        place.etcdctl(&["defrag"]).expect(0);
        place.tool("status", &["--detailed-exitcode"]).expect(0).stdout.contains(DEFRAGMENTED)
    });
    says(&probe(&place, &shop, 0), &[DEFRAGMENTED, "one moment only"]);
    if may_break("a packet filter") {
        fault(&["drop-large", &place.namespace, "s-0"]);
        says(&probe(&place, &shop, 2), &["connection: small requests pass", "check the MTU"]);
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_own_defragmentation_restart_and_new_pod_leave_no_note() {
    let file = format!("{}[maintenance]\ndefragment = \"* * * * *\"\n", steady(3));
    let place = Place::applied("s", &file);
    let assert_no_note = || {
        let status = place.sees(&["· healthy"]).stdout;
        assert!(!status.contains(DEFRAGMENTED) && !status.contains("stopped together"), "{status}");
    };
    wait_until("the CronJob has defragmented the members", 240, || {
        assert_no_note();
        place.get("cronjob", "s-defragment")["status"]["lastSuccessfulTime"].is_string()
    });
    assert_no_note();
    place.delete_pods(&["s-1"]);
    assert_no_note();
    place.write(&format!("{file}[pod.annotations]\nrestarted = \"once\"\n"));
    place.apply(&[]);
    assert_no_note();
}
