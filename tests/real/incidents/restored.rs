//! Tests namespaces restored by a backup tool such as Velero, and the PVC labels that such tools select by.

use serde_json::json;

use crate::harness::{
    changing::{bootstrapped, members},
    kubernetes::{Ended, Place, fault, says, skip_unless_may_break, wait_until},
};

/// Bootstraps a stack with a key, and lets a disaster and a backup tool take their course.
fn restored(name: &str, count: usize, elsewhere: bool, managers: &[&str]) -> Place {
    let mut place = bootstrapped(name, count);
    place.etcdctl(&["put", "kept", "value"]).expect(0);
    let into = format!("{}{}", place.namespace, if elsewhere { "-b" } else { "" });
    fault(&[&["restore", &place.namespace, &into], managers].concat());
    place.namespace = into;
    place.write(&members(count));
    place
}

/// Types the one command that `status` comes to print, after which the key is there and nothing is left to do.
fn comes_back(place: &Place, count: usize, flag: &str) -> Ended {
    let mut status = None;
    wait_until(&format!("`status` advises {flag}"), 120, || {
        status = Some(place.tool("status", &[])).filter(|status| status.stdout.contains(flag));
        status.is_some()
    });
    let status = status.expect("it was waited for");
    println!("{}", status.stdout);
    assert!(!status.stdout.contains("--replace"), "{}", status.stdout);
    place.follows(&status, "Next:").expect(0);
    place.is_settled(count);
    says(&place.etcdctl(&["get", "kept"]), &["value"]);
    status
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_restored_namespace_is_adopted_and_pvc_metadata_follows_the_stack_file() {
    skip_unless_may_break!("copies of volumes");
    let place = restored("velero", 1, false, &[]);
    comes_back(&place, 1, "--adopt-restored");
    let pods = place.pods();
    let with = |storage: &str| {
        place.write(&format!("{}[storage]\n{storage}", members(1)));
        place.apply(&[]);
        let template = place.get("statefulset", "velero")["spec"]["volumeClaimTemplates"][0].take();
        let [pvc, template] = [place.get("pvc", "data-velero-0"), template].map(|it| {
            json!([it["metadata"]["labels"]["team"], it["metadata"]["annotations"]["example.com/most"]])
        });
        assert_eq!(pvc, template);
        pvc
    };
    assert_eq!(
        with("labels.team = \"a\"\nannotations.\"example.com/most\" = \"50Gi\""),
        json!(["a", "50Gi"])
    );
    assert_eq!(with("annotations.\"example.com/most\" = \"90Gi\""), json!([null, "90Gi"]));
    assert_eq!(with(""), json!([null, null]));
    assert_eq!(place.pods(), pods);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_namespace_restored_with_a_new_name_or_new_field_managers_can_be_recovered() {
    skip_unless_may_break!("copies of volumes");
    comes_back(&restored("same", 3, false, &["managers"]), 3, "--adopt-restored");
    for (managers, has_journal) in [(&[][..], true), (&["managers"], false)] {
        let place = restored("moved", 3, true, managers);
        if !has_journal {
            place.kubectl(&["delete", "configmap", "moved-journal"]).expect(0);
        }
        says(&comes_back(&place, 3, "--recover --allow"), &["looks for the other members in namespace"]);
    }
}
