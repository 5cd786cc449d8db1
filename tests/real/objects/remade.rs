//! Tests expanding volumes and recreating StatefulSets and Services, whose immutable fields cannot be
//! patched. Running pods must not restart, and no acknowledged write may be lost.

use serde_json::{Value, json};

use crate::harness::{
    killing::{When, apply_killed, kill},
    kubernetes::{Place, kubectl, says, wait_until},
    load::Load,
};

/// Three members with volumes that can grow. The quota would follow the size,
/// and members restart for another quota.
fn sized(size: &str) -> String {
    format!(
        "[cluster]\nmembers = 3\n[storage]\nsize = \"{size}\"\nclass = \"grows\"\n[etcd]\nquota = \"2Gi\"\n"
    )
}

/// Keeps an object from going until it is taken off.
const KEEPS: &str = r#"{"metadata":{"finalizers":["example.test/keeps"]}}"#;

/// Whether the cluster is that of the tests, whose classes are known.
fn has_classes() -> bool {
    let there = kubectl(&["get", "storageclass", "grows", "local"]).code == 0;
    if !there {
        crate::harness::own_cluster::left_out(
            "volumes of the classes `grows` and `local`, which the cluster lacks",
        );
    }
    there
}

impl Place {
    fn sizes(&self) -> Vec<Value> {
        let pvcs = self.kubectl(&["get", "pvc", "-o", "json"]).expect(0).json();
        let items = pvcs["items"].as_array().cloned().unwrap_or_default();
        items.iter().map(|pvc| pvc["status"]["capacity"]["storage"].clone()).collect()
    }

    fn is_gone(&self, kind: &str) -> bool {
        self.uid(kind, &self.name).is_empty()
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_stateful_set_is_recreated_after_a_killed_volume_expansion_and_after_a_deletion() {
    if !has_classes() {
        return;
    }
    let place = Place::applied("larger", &sized("8Gi"));
    let load = Load::start(&place);
    volume_expansion_resumes_after_a_kill(&place, &load);
    deleted_stateful_set_is_recreated_with_its_pods_or_pvcs(&place, &load);
    load.finish("a StatefulSet that was recreated");
}

fn volume_expansion_resumes_after_a_kill(place: &Place, load: &Load) {
    let (pods, set) = (place.pods(), place.uid("statefulset", "larger"));
    place.write(&sized("16Gi"));

    place.kubectl(&["patch", "statefulset", "larger", "--type=merge", "-p", KEEPS]).expect(0);
    load.during("three volumes grow, and the run is killed amid the deletion", || {
        assert!(apply_killed(place, When::AfterSteps(3), &[]), "the run was over before it was killed");
        // It began to delete, or the next one does, and waits for the end of that.
        let mut next = place.spawn_apply();
        let is_going = || place.get("statefulset", "larger")["metadata"]["deletionTimestamp"].is_string();
        wait_until("the StatefulSet is being deleted", 60, is_going);
        assert!(next.try_wait().expect("our own child").is_none(), "nothing kept the StatefulSet");
        kill(&mut next);
    });
    wait_until("the pods are orphans", 60, || {
        place.get("statefulset", "larger")["metadata"]["finalizers"] == json!(["example.test/keeps"])
    });
    let free = r#"{"metadata":{"finalizers":null}}"#;
    place.kubectl(&["patch", "statefulset", "larger", "--type=merge", "-p", free]).expect(0);
    wait_until("the StatefulSet is gone", 20, || place.is_gone("statefulset"));
    assert_eq!((place.pods(), place.sizes()), (pods.clone(), vec![json!("16Gi"); 3]));

    load.during("it is created to adopt the running pods", || place.apply(&[]));
    place.is_settled(3);
    assert_eq!(place.pods(), pods, "a pod was touched");
    assert_ne!(place.uid("statefulset", "larger"), set);
}

fn deleted_stateful_set_is_recreated_with_its_pods_or_pvcs(place: &Place, load: &Load) {
    let pods = place.pods();
    place.kubectl(&["delete", "statefulset", "larger", "--cascade=orphan"]).expect(0);
    load.during("deleted without its pods", || place.apply(&[]));
    place.is_settled(3);
    assert_eq!(place.pods(), pods, "a pod was touched");

    let pvcs = || [0, 1, 2].map(|i| place.uid("pvc", &format!("data-larger-{i}")));
    let before = pvcs();
    place.kubectl(&["delete", "statefulset", "larger"]).expect(0);
    wait_until("the pods are gone", 60, || place.pods().is_empty());
    load.during("deleted with its pods", || place.apply(&[]));
    place.is_settled(3);
    assert_eq!(pvcs(), before, "a claim was made anew");
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn unsupported_volume_resize_is_refused_and_the_error_points_to_the_stack_file() {
    let rest = |size: &str| {
        format!("[cluster]\nmembers = 1\n[storage]\nsize = \"{size}\"\n[etcd]\nquota = \"1Gi\"\n")
    };
    if !has_classes() {
        return;
    }
    let place = Place::applied("stuck", &rest("8Gi"));
    let set = place.uid("statefulset", "stuck");
    for (size, code) in [("16Gi", "plan::volume_cannot_grow"), ("4Gi", "plan::volume_cannot_shrink")] {
        place.write(&rest(size));
        let refused = place.tool("apply", &["--auto-approve"]).expect(3);
        says(&refused, &[code, "stack.toml:7:8"]);
    }
    // Its volume has 10Gi: only the template is another one.
    place.write(&rest("9Gi"));
    place.apply(&[]);
    place.is_settled(1);
    assert_ne!(place.uid("statefulset", "stuck"), set);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_services_with_the_wrong_headless_setting_are_recreated_without_a_restart() {
    let place = Place::applied("headless", "[cluster]\nmembers = 1\n");
    let pods = place.pods();
    for (name, address) in [("headless", json!("None")), ("headless-peer", Value::Null)] {
        let mut service = place.get("service", name);
        for field in ["uid", "resourceVersion", "creationTimestamp", "managedFields"] {
            service["metadata"][field] = Value::Null;
        }
        service["spec"]["clusterIP"] = address;
        service["spec"]["clusterIPs"] = Value::Null;
        place.kubectl(&["delete", "service", name]).expect(0);
        place.kubectl_with(&service, &["create"]);
        place.tool("plan", &["--detailed-exitcode"]).expect(2);
        place.apply(&[]);
        let is_headless = place.get("service", name)["spec"]["clusterIP"] == json!("None");
        assert_eq!(is_headless, name == "headless-peer");
        place.is_settled(1);
    }
    assert_eq!(place.pods(), pods, "a pod was touched");
}
