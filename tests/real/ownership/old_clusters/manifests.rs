//! Tests adopting clusters from handwritten manifests. If a cluster cannot be adopted as it is, `init` must
//! explain why.

use super::printed::{ALONE, Adoption, place, plain, serves};
use crate::harness::{
    changing::members,
    kubernetes::{Place, says},
    snapshots::{ALLOWED, saved},
    typing::quoted,
};

const DATA: &str = "- --data-dir=/store/db\n";

fn running(manifest: &str, count: usize) -> Place {
    let place = place();
    place.gets(manifest);
    serves(&place, count);
    place
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_member_with_a_custom_name_and_a_default_peer_url_and_a_wal_dir_is_adopted() {
    let peers = "            - --initial-advertise-peer-urls=http://$(POD).kv:2380\n            \
                 - --initial-cluster=kv-0=http://kv-0.kv:2380\n";
    let log = format!("{DATA}            - --wal-dir=/store/log\n");
    let changes = [(peers, ""), ("--name=$(POD)", "--name=solo"), (DATA, &log)];
    let place = running(&plain(&[&ALONE[..], &changes].concat()), 1);
    let adoption = Adoption::begin(&place);
    adoption.apply();
    let list = place.etcdctl(&["member", "list"]).expect(0).stdout;
    assert!(!list.contains("localhost:2380"), "{list}");
    adoption.end("a member named solo");
}

/// As in the guide of etcd.io, the data is in the root of the volume, and the log in a folder of it.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_adopted_cluster_with_a_wal_dir_supports_replacement_and_restore_and_undo() {
    let place = running(&plain(&[(DATA, "- --data-dir=/store\n            - --wal-dir=/store/wal\n")]), 3);
    let adoption = Adoption::begin(&place);
    adoption.apply();
    place.apply(&["--replace", "kv-1", "--allow-data-loss", "store-kv-1"]);
    adoption.end("a log in a folder of the data");

    let order = || place.etcdctl(&["get", "order", "--print-value-only"]).expect(0).stdout;
    place.etcdctl(&["put", "order", "old"]).expect(0);
    let snapshot = saved(&place);
    place.etcdctl(&["put", "order", "new"]).expect(0);
    place.apply(&[&["--restore", &snapshot], &ALLOWED[..]].concat());
    assert_eq!(order().trim(), "old");
    place.apply(&[&["--restore", "previous"], &ALLOWED[..]].concat());
    assert_eq!(order().trim(), "new");
    place.is_settled(3);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_members_with_per_pod_services_are_adopted_once_pod_dns_names_resolve() {
    let service = |name: &str| {
        format!(
            "---\n{{ apiVersion: v1, kind: Service, metadata: {{ name: {name} }}, spec: {{ publishNotReadyAddresses: true, \
             selector: {{ statefulset.kubernetes.io/pod-name: {name} }}, ports: [{{ port: 2380 }}] }} }}\n"
        )
    };
    let manifest = plain(&[(".kv:2380", ":2380"), ("serviceName: kv", "serviceName: kv-pods")]);
    let place = running(&format!("{manifest}{}", ["kv-0", "kv-1", "kv-2"].map(service).concat()), 3);
    let adoption = Adoption::begin(&place);
    says(&adoption.init, &["`kv-pods`"]);
    for command in quoted(&adoption.init.stderr, "kubectl") {
        place.types(&command).expect(0);
    }
    // The Service that is named like the StatefulSet has no address, and stays as it is.
    adoption.apply();
    adoption.end("members behind a Service each");
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_cluster_with_a_separate_wal_volume_migrates_by_backup_and_restore() {
    let log = format!("{DATA}            - --wal-dir=/store/fast/log\n");
    let second = "  volumeClaimTemplates:\n    - metadata: { name: store }\n      spec: { accessModes: [ReadWriteOnce], \
                  resources: { requests: { storage: 8Gi } } }\n";
    let both =
        format!("{second}{}", second.replace("  volumeClaimTemplates:\n", "").replace("store", "fast"));
    let mounts = ("mountPath: /store }", "mountPath: /store }, { name: fast, mountPath: /store/fast }");
    let place = running(&plain(&[&ALONE[..], &[(DATA, &log), (second, &both), mounts]].concat()), 1);
    place.etcdctl(&["put", "order", "kept"]).expect(0);
    let mut adoption = Adoption::begin(&place);
    says(&adoption.init, &["`/store/fast/log`", "--no-drill"]);
    adoption.load.stop();
    let snapshot = place.tool("backup", &["--no-drill"]).expect(0).stdout;
    let new = Place::new("moved", &members(1));
    new.apply(&["--restore", snapshot.trim()]);
    says(&new.etcdctl(&["get", "order"]), &["kept"]);
    let count = |place: &Place| {
        place.etcdctl(&["get", "", "--prefix", "--keys-only"]).expect(0).stdout.lines().count()
    };
    assert_eq!(count(&new), count(&place));
}
