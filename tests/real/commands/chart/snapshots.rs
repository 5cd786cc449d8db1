//! Tests releases whose data and snapshots are on the nodes' own disks.

use super::{CHART, ONE_MEMBER, place};
use crate::harness::{
    cleaning::Finally,
    kubernetes::{Ended, Place, fault, kubectl, run, says, skip_unless_may_break, try_fault, wait_until},
    s3::{IMAGE, SECRET, server, store_keys},
};

fn install(place: &Place, values: &str) -> Ended {
    place.helm(&format!("install shop {CHART} --set tool.image={IMAGE},{ONE_MEMBER}{values}")).expect(0)
}

fn set_hibernate(place: &Place, value: bool) -> Ended {
    place.helm(&format!("upgrade shop {CHART} --reuse-values --set cluster.hibernate={value}"))
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_full_snapshot_pvc_is_named_listed_and_freed() {
    skip_unless_may_break!("a full PVC");
    let place = place("shop");
    install(&place, "");
    place.gets_the_applied_file();
    // The volume has room for one snapshot.
    fault(&["shrink", &place.namespace, "shop-etcd-snapshots", "6"]);
    let _uncover = Finally(|| drop(try_fault(&["shrink", &place.namespace, "shop-etcd-snapshots", "0"])));
    run(&mut place.filler(&["-size", "100000", "-keys", "40"])).expect(0);
    set_hibernate(&place, true).expect(0);
    set_hibernate(&place, false).expect(0);

    set_hibernate(&place, true).expect(1);
    let command = format!("etcdctl-stack backups -n {} shop-etcd --delete NAME", place.namespace);
    says(&place.by_name("status", ""), &["`shop-etcd-snapshots`", &command]);

    let listed = place.by_name("backups", "--json").expect(0).json();
    assert_eq!(listed.as_array().map(Vec::len), Some(1), "{listed:#}");
    let path = listed[0]["path"].as_str().expect("a path");
    place.by_name("backups", &format!("--auto-approve --delete {path}")).expect(0);
    set_hibernate(&place, true).expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_release_under_an_autoscaler_only_stops_members_on_cloud_disks_without_consent() {
    skip_unless_may_break!("local volumes");
    let place = place("shop");
    says(&install(&place, ",placement.autoscaler=true"), &["`helm uninstall` will leave etcd running"]);
    let pod = place.uid("pod", "shop-etcd-0");
    set_hibernate(&place, true).expect(1);
    assert!(place.asks_for().expect("a token").contains("data-loss-"));
    place.helm("uninstall shop").expect(0);
    assert!(place.is_ready("shop-etcd-0") && place.uid("pod", "shop-etcd-0") == pod);

    place.by_name("destroy", "--auto-approve --skip-snapshot --allow-data-loss all").expect(0);
    install(&place, ",placement.autoscaler=true");
    let on_cloud_disk = "volume.kubernetes.io/storage-provisioner=ebs.csi.aws.com";
    place.kubectl(&["annotate", "--overwrite", "pvc", "data-shop-etcd-0", on_cloud_disk]).expect(0);
    place.helm("uninstall shop").expect(0);
    assert!(place.is_stopped());
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_chart_job_fails_and_says_why_if_scheduled_backups_fail_their_test() {
    skip_unless_may_break!("a bucket");
    let place = place("shop");
    let server = server();
    store_keys(&place, SECRET);
    let backup = format!(
        ",backup.bucket=s3://missing,backup.endpoint=http://{},backup.secret=bucket,backup.schedule=@yearly",
        server.address
    );
    install(&place, "");
    place.kubectl(&["delete", "jobs", "--all", "--cascade=foreground"]).expect(0);
    // The hook would repeat the test four times.
    place
        .helm(&format!("upgrade shop {CHART} --set tool.image={IMAGE},{ONE_MEMBER}{backup} --no-hooks"))
        .expect(0);
    place.kubectl(&["wait", "jobs", "--all", "--for=condition=Failed", "--timeout=300s"]).expect(0);
    let log = place.kubectl(&["logs", "-l", "job-name", "--tail=-1"]).expect(0).stdout;
    println!("{log}");
    let (_, reason) = log.split_once("could not apply its values").expect("the Job's reason");
    let again = format!("`etcdctl-stack apply -n {} shop-etcd`", place.namespace);
    assert!(reason.contains("the backup has failed its test") && reason.contains(&again), "{reason}");
}

const KARPENTER_CRD: &str = "
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: nodepools.karpenter.sh }
spec:
  group: karpenter.sh
  scope: Cluster
  names: { kind: NodePool, plural: nodepools }
  versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]
";

/// The CRD would keep other tests' releases running, so this test runs alone.
#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_alone_uninstall_leaves_etcd_running_if_karpenter_was_installed_after_the_release() {
    skip_unless_may_break!("Karpenter's CRD");
    let place = place("shop");
    assert!(!install(&place, "").stdout.contains("will leave etcd running"));
    let pod = place.uid("pod", "shop-etcd-0");
    let is_served = || kubectl(&["get", "--raw", "/apis/karpenter.sh"]).code == 0;
    assert!(!is_served(), "this test would delete the cluster's own CRD");

    let karpenter = Finally(|| drop(kubectl(&["delete", "crd", "nodepools.karpenter.sh"])));
    place.gets(KARPENTER_CRD);
    wait_until("Karpenter's API is served", 30, is_served);
    let preview = place.helm(&format!("upgrade shop {CHART} --reuse-values --dry-run=server"));
    says(&preview.expect(0), &["will leave etcd running"]);
    place.helm("uninstall shop").expect(0);
    drop(karpenter);
    assert!(place.is_ready("shop-etcd-0") && place.uid("pod", "shop-etcd-0") == pod);
}
