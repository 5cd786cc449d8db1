//! Tests edits of `[storage]` that get stuck and are then reverted, while a client writes.

use serde_json::{Value, json};

use crate::{
    harness::{
        changing::{bootstrapped, members},
        kubernetes::{Ended, Place, kubectl, says, skip_unless_may_break},
        load::Load,
    },
    objects::root_volumes::host_volume,
};

/// A StorageClass that is named after the test's namespace. Dropping this value deletes the class.
struct Class(String);

impl Class {
    fn create(place: &Place, provisioner: &str) -> Self {
        let class = json!({
            "apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": { "name": place.namespace },
            "provisioner": provisioner, "volumeBindingMode": "WaitForFirstConsumer", "allowVolumeExpansion": true,
        });
        place.kubectl_with(&class, &["create"]);
        Class(place.namespace.clone())
    }

    fn stack_file(&self) -> String {
        format!("{}[storage]\nclass = \"{}\"\n", members(3), self.0)
    }
}

impl Drop for Class {
    fn drop(&mut self) {
        kubectl(&["delete", "storageclass", &self.0]);
    }
}

fn replace_all(place: &Place) -> Ended {
    let flags = "--auto-approve --step-timeout 30s --replace orders-0 --replace orders-1 --replace orders-2 \
                 --allow-data-loss data-orders-0,data-orders-1,data-orders-2";
    place.tool("apply", &flags.split_whitespace().collect::<Vec<_>>())
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_move_to_a_class_without_volumes_is_blocked_or_can_be_reverted() {
    let place = bootstrapped("orders", 3);
    let sound_pvcs = || ["data-orders-1", "data-orders-2"].map(|name| place.uid("pvc", name));
    let before = sound_pvcs();
    let load = Load::start(&place);

    let empty = Class::create(&place, "kubernetes.io/no-provisioner");
    place.write(&empty.stack_file());
    says(&replace_all(&place).expect(3), &["plan::no_node", &format!("StorageClass `{}`", empty.0)]);
    drop(empty);

    let _broken = Class::create(&place, "example.test/not-running");
    replace_all(&place).expect(5);
    place.write(&members(3));
    let status = place.sees(&["Next: etcdctl-stack apply"]);
    assert!(!status.stdout.contains("--allow-data-loss"), "{}", status.stdout);
    place.apply(&[]);
    place.is_settled(3);
    assert_eq!(sound_pvcs(), before);
    load.finish("a move to another class is reverted");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_quota_stays_while_a_volume_does_not_grow() {
    skip_unless_may_break!("hostPath volumes");
    let place = Place::with_namespace("orders", "");
    let class = Class::create(&place, "kubernetes.io/no-provisioner");
    let _volumes = [0, 1, 2].map(|ordinal| {
        let volume = host_volume(&place, ordinal);
        let patch = json!({ "spec": { "storageClassName": class.0, "capacity": { "storage": "1Gi" } } });
        kubectl(&["patch", "pv", &format!("{}-{ordinal}", place.namespace), "-p", &patch.to_string()])
            .expect(0);
        volume
    });
    let sized = |size: &str| format!("{}size = \"{size}\"\n[pod]\nrun_as_user = 0\n", class.stack_file());
    place.write(&sized("1Gi"));
    place.apply(&[]);
    let template = || -> Value { place.get("statefulset", "orders")["spec"]["template"].take() };
    let before = template();
    let load = Load::start(&place);

    place.write(&sized("4Gi"));
    let stopped = place.tool("apply", &["--auto-approve", "--step-timeout", "15s"]).expect(5);
    println!("{}{}", stopped.stdout, stopped.stderr);
    let waiting = "PVC `data-orders-0` requests 4Gi but has 1Gi: the storage driver";
    says(&stopped, &[waiting]);
    assert_eq!(template(), before);
    place.sees(&[waiting]);

    place.write(&sized("1Gi"));
    place.apply(&[]);
    place.is_settled(3);
    load.finish("volumes that do not grow");
}
