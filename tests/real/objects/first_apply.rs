//! Tests correcting a first `apply` whose StorageClass has no provisioner.

use serde_json::json;

use crate::harness::{
    changing::members,
    kubernetes::{Place, says},
    policies::ClusterWide,
};

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_stuck_first_apply_is_corrected_by_naming_a_working_class() {
    let place = Place::new("orders", "");
    let class = json!({
        "apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": { "name": place.namespace },
        "provisioner": "example.com/none", "volumeBindingMode": "WaitForFirstConsumer",
    });
    let _class = ClusterWide::new(&place, "class.json", &class);
    place.write(&format!("{}[storage]\nclass = '{}'\n", members(3), place.namespace));
    let fix = "install or start the provisioner `example.com/none`";
    says(&place.tool("apply", &["--auto-approve", "--step-timeout", "45s"]).expect(5), &[fix]);
    let status = place.sees(&["the provisioner `example.com/none` has not created a volume", fix]);
    assert!(!status.stdout.contains("to resume"), "{}", status.stdout);
    says(&place.tool("plan", &[]).expect(0), &["has not provided a volume"]);

    place.write(&members(3));
    let status = place.sees(&["to resume"]);
    assert!(!status.stdout.contains("Grow the cluster"), "{}", status.stdout);
    let applied = place.apply(&[]);
    println!("{}{}", applied.stdout, applied.stderr);
    says(&applied, &["data-orders-0, which has never had a volume"]);
    assert!(!applied.stdout.contains("pods keep running"), "{}", applied.stdout);
    place.is_settled(3);
}
