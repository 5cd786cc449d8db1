//! Tests deleting objects. A UID precondition ensures that only the planned object is deleted, and never a
//! newer object with the same name.

use std::time::Duration;

use etcdctl_stack::{clients::kubernetes::Expect, world::observed::Lookup};
use serde_json::json;

use crate::{
    cleaning::Finally,
    space::{Space, cluster, eventually, kubectl, stale},
};

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn delete_spares_a_recreated_object_with_a_different_uid() {
    let space = Space::new("delete");
    let (reader, writer) = (cluster().await.reader(), cluster().await.writer());
    let first = writer.apply(&space.config("red"), &Expect::Absent).await.unwrap();
    let uid = first.uid().unwrap();
    writer.delete(&first.key, uid).await.unwrap();
    assert!(reader.object(&first.key).await.is_absent());
    writer.delete(&first.key, uid).await.expect("what is gone is deleted");

    let second = writer.apply(&space.config("blue"), &Expect::Absent).await.unwrap();
    writer.delete(&first.key, uid).await.expect("the recreated one is another object");
    assert_eq!(space.get(&second.key)["metadata"]["uid"].as_str(), second.uid());
    writer.delete(&second.key, second.uid().unwrap()).await.unwrap();
    assert!(reader.object(&second.key).await.is_absent());
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn deleting_a_terminating_pod_keeps_its_grace_period() {
    let space = Space::new("delete-pod");
    let writer = cluster().await.writer();
    let mut pod = space.pod("probe");
    // The kubelet deletes a pod again, without grace, as soon as no container of it runs.
    pod.body["spec"]["containers"][0]["image"] =
        space.stack().stateful_set.body["spec"]["template"]["spec"]["containers"][0]["image"].clone();
    pod.body["spec"]["containers"][0]["command"] = json!(["etcd", "--data-dir=/tmp/idle"]);
    pod.body["spec"]["terminationGracePeriodSeconds"] = json!(120);
    pod.body["spec"]["containers"][0]["lifecycle"] = json!({ "preStop": { "sleep": { "seconds": 120 } } });
    let made = writer.create(&pod).await.unwrap();
    let _gone = Finally(|| drop(space.kubectl(&["delete", "pod", "probe", "--force", "--ignore-not-found"])));
    space.kubectl(&["wait", "pod/probe", "--for=condition=Ready", "--timeout=120s"]);
    let deleted = async || {
        writer.delete(&made.key, made.uid().unwrap()).await.unwrap();
        let pod = space.get(&made.key);
        ["deletionTimestamp", "deletionGracePeriodSeconds"].map(|field| pod["metadata"][field].clone())
    };
    let first = deleted().await;
    assert!(first[0].is_string() && first[1] == 120, "{first:?}");
    assert_eq!(deleted().await, first);
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn test_namespace_is_deleted_even_if_the_test_fails_with_a_finalizer_set() {
    let space = Space::new("failing");
    let namespace = space.namespace.clone();
    space.hang();
    let failing = std::thread::spawn(move || {
        let _space = space;
        std::panic::resume_unwind(Box::new("a failure that prints nothing"));
    });
    assert!(failing.join().is_err());
    let is_gone = || kubectl(&["get", "namespace", &namespace, "--ignore-not-found"]).is_empty();
    eventually("its end", async || is_gone().then_some(())).await;
}

/// <https://kubernetes.io/docs/concepts/storage/persistent-volumes/#storage-object-in-use-protection>
#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn deleted_pvc_stays_terminating_until_its_pod_is_gone() {
    let space = Space::new("claim");
    let (reader, writer) = (cluster().await.reader(), cluster().await.writer());
    let names = space.stack().names;
    let mut wanted = space.stack().pvc.expect("one");
    // It never gets a volume.
    wanted.body["spec"]["storageClassName"] = json!("");
    let pvc = writer.create(&wanted).await.unwrap();
    let mut pod = space.pod("orders-0");
    let node = kubectl(&["get", "nodes", "-o", "jsonpath={.items[0].metadata.name}"]);
    pod.body["spec"]["nodeName"] = json!(node);
    pod.body["spec"]["volumes"] =
        json!([{ "name": "data", "persistentVolumeClaim": { "claimName": pvc.key.name } }]);
    let pod = eventually("the service account", async || writer.create(&pod).await.ok()).await;

    writer.delete(&pvc.key, pvc.uid().unwrap()).await.expect("it is deleted, as far as the server says");
    tokio::time::sleep(Duration::from_secs(2)).await;
    let Lookup::Found(left) = reader.pvc(&names, 0).await else { panic!("a pod uses it") };
    assert_eq!((Some(left.uid.as_str()), left.terminating), (pvc.uid(), true));
    space.kubectl(&["delete", "pod", &pod.key.name, "--force", "--grace-period=0"]);
    eventually("its end", async || reader.pvc(&names, 0).await.is_absent().then_some(())).await;
}

#[tokio::test]
#[ignore = "needs a real Kubernetes: make test-all"]
async fn an_object_is_only_deleted_if_it_has_not_changed_since_it_was_read() {
    let space = Space::new("delete-read");
    let (reader, writer) = (cluster().await.reader(), cluster().await.writer());
    let first = writer.apply(&space.config("red"), &Expect::Absent).await.unwrap();
    space.kubectl(&["annotate", "configmap", "settings", "by=somebody"]);
    stale(writer.delete_as_read(&first).await);
    let second = reader.object(&first.key).await.found().cloned().unwrap();
    let mut other = second.clone();
    other.body["metadata"]["uid"] = json!("00000000-0000-0000-0000-000000000000");
    stale(writer.delete_as_read(&other).await);
    assert_eq!(space.get(&first.key)["metadata"]["uid"].as_str(), first.uid());
    writer.delete_as_read(&second).await.unwrap();
    assert!(reader.object(&first.key).await.is_absent());
    writer.delete_as_read(&second).await.expect("what is gone is deleted");
}
