//! Applies stack files converted from the values of older charts, with all options set.
//!
//! The test creates the external objects that those files refer to. `tests/shipped/charts.rs` checks how
//! each option is converted.

use std::{fs, path::Path, process::Command};

use crate::harness::{
    cleaning::Finally,
    kubernetes::{Place, kubectl, run, wait_until},
    s3::IMAGE,
};

/// Creates the objects that the stack files refer to. Each Secret uses its chart's key names, and has a CA or a
/// certificate for all members and for `root`.
const PREREQUISITES: &str = r#"
set -e
cd "$(mktemp -d)"
openssl req -newkey rsa:2048 -nodes -keyout ca.key -subj /CN=Example -x509 -days 30 -out ca.crt 2> /dev/null
names=DNS:localhost,IP:127.0.0.1
for ordinal in 0 1 2; do names=$names,DNS:$NAME-$ordinal.$NAME-peer.$NAMESPACE.svc; done
printf 'extendedKeyUsage=serverAuth,clientAuth\nsubjectAltName=%s\n' "$names" > leaf.ext
openssl req -newkey rsa:2048 -nodes -keyout leaf.key -subj /CN=root -out leaf.csr 2> /dev/null
openssl x509 -req -in leaf.csr -CA ca.crt -CAkey ca.key -days 30 -extfile leaf.ext -out leaf.crt 2> /dev/null
secret() { kubectl -n "$NAMESPACE" create secret generic "$@" > /dev/null; }
secret etcd-client-certs --from-file=ca.crt --from-file=cert.pem=leaf.crt --from-file=key.pem=leaf.key
secret peer-certs --from-file=ca.crt --from-file=server.pem=leaf.crt --from-file=server-key.pem=leaf.key
secret "$NAME-ca" --from-file=tls.crt=ca.crt --from-file=tls.key=ca.key
kubectl -n "$NAMESPACE" create serviceaccount etcd > /dev/null
kubectl -n "$NAMESPACE" create configmap region > /dev/null
kubectl -n "$NAMESPACE" create -f - > /dev/null << END
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: $NAME-backups }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
END
"#;

/// What these tests have instead of what a file asks for: few processors and nodes, and no registry.
const HERE: [(&str, &str); 11] = [
    ("members = 5", "members = 3"),
    ("cpu = \"2\", memory = \"1Gi\"", "cpu = \"10m\", memory = \"64Mi\""),
    ("pull_policy = \"Always\"", "pull_policy = \"IfNotPresent\""),
    ("registry.example/mirror/etcd", "registry.k8s.io/etcd"),
    ("registry.example/etcd", "registry.k8s.io/etcd"),
    ("tag = \"3.5.21-0\"", "tag = \"v3.5.37\""),
    ("\nclass = ", "\n# class = "),
    ("\npriority_class = ", "\n# priority_class = "),
    ("ReadWriteOncePod", "ReadWriteOnce"),
    ("quota = \"8Gi\"", "quota = \"1Gi\""),
    ("\nsize = ", "\n# size = "),
];

fn label(nodes: &str) {
    kubectl(&["label", "nodes", "--all", "--overwrite", nodes]).expect(0);
}

/// A stack file from a file with all values of a chart.
#[track_caller]
fn converted(chart: &str, file: &str) -> Place {
    let place = Place::new("legacy", "");
    fs::remove_file(&place.file).expect("it was just written");
    place.create_namespace();
    let environment = [("NAMESPACE", &place.namespace), ("NAME", &place.name)];
    run(Command::new("bash").args(["-c", PREREQUISITES]).envs(environment)).expect(0);
    let values = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("tests/shipped/charts/{file}.yaml"));
    let names = ["--name", &place.name, "--namespace", &place.namespace];
    let from = ["--from", &values.to_string_lossy(), "--chart", chart];
    place.tool("init", &[&from[..], &names].concat()).expect(0);
    let mut text = fs::read_to_string(&place.file).expect("just written");
    for (asked, has) in HERE {
        text = text.replace(asked, has);
    }
    text = text.replace("image = \"etcdctl-stack\"", &format!("image = \"{IMAGE}\""));
    fs::write(&place.file, text).expect("a writable folder");
    place
}

#[track_caller]
fn applied(chart: &str, file: &str) -> Place {
    let place = converted(chart, file);
    place.apply(&[]);
    place.is_settled(3);
    place
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_stack_files_converted_from_older_chart_values_apply_with_all_options() {
    let _labels =
        Finally(|| drop(kubectl(&["label", "nodes", "--all", "disk-", "node_type-", "example.com/rack-"])));
    label("disk=ssd");
    label("node_type=etcd");
    for node in kubectl(&["get", "nodes", "-o", "name"]).expect(0).stdout.lines() {
        let rack = format!("example.com/rack={}", node.replace('/', "-"));
        kubectl(&["label", node, "--overwrite", &rack]).expect(0);
    }
    // A server-side dry run is enough for the older version of this chart.
    converted("incubator/etcd", "incubator-etcd-0.4").tool("plan", &[]).expect(0);
    drop(applied("incubator/etcd", "incubator-etcd-0.7"));
    drop(applied("etcd-cluster", "etcd-cluster"));
    drop(applied("bitnami/etcd", "bitnami-etcd"));
    let place = applied("kubernetes-etcd-cluster", "kubernetes-etcd-cluster");
    // Its members are defragmented at night.
    place.kubectl(&["create", "job", "now", "--from=cronjob/legacy-defragment"]).expect(0);
    wait_until("all members are defragmented", 120, || {
        let job = place.get("job", "now");
        assert!(job["status"]["failed"].is_null(), "{job:#}");
        job["status"]["succeeded"] == 1
    });
    let logs = place.kubectl(&["logs", "job/now", "--all-containers"]).expect(0).stdout;
    assert_eq!(logs.matches("Finished defragmenting").count(), 3, "{logs}");
}
