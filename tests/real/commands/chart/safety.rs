//! Checks that installs, upgrades, rollbacks and uninstalls with Helm 3 and Helm 4 cause no unapproved
//! downtime or data loss.

use std::{fs, process::Command};

use serde_json::json;

use super::{CHART, IMAGE, place};
use crate::harness::{
    killing::interrupted_in,
    kubernetes::{Place, run, says},
    load::Load,
    snapshots::{ALLOWED, has, saved},
    typing::quoted,
};

/// The namespace of the release `shop`, and the flag with which this Helm undoes a failure.
pub(super) fn under(major: u8) -> (Place, &'static str) {
    let mut place = place("shop");
    if major == 4 {
        place.variables.push(("HELM", std::env::var("CLUSTER_HELM_4").expect("tests/cluster/enter sets it")));
    }
    (place, if major == 4 { "--rollback-on-failure" } else { "--atomic" })
}

/// A hook of the parent that fails after ours has succeeded.
const FAILS: &str = "
apiVersion: v1
kind: Pod
metadata: { name: fails, annotations: { helm.sh/hook: post-install, helm.sh/hook-weight: '9' } }
spec: { restartPolicy: Never, containers: [{ name: it, image: 'registry.k8s.io/etcd:v3.6.18', command: [etcd, --wrong] }] }
";

fn a_stack_that_was_there_or_has_no_volumes_outlives_the_release(major: u8) {
    let (place, undoing) = under(major);
    place.write("[cluster]\nmembers = 1\n[storage]\nsize = '1Gi'\n");
    place.apply(&[]);
    let (load, pod) = (Load::start(&place), place.uid("pod", "shop-etcd-0"));
    let values = json!({ "cluster": { "members": 1 }, "storage": { "size": "1Gi" } });
    place.helm(&format!("install shop {} {undoing}", place.parent(FAILS, values.clone()))).expect(1);
    says(&place.kubectl(&["get", "configmaps", "-o", "json"]), &["Taken over by the Helm release shop"]);
    let chart = place.parent("", values);
    for command in
        [format!("install shop {chart}"), format!("upgrade shop {chart}"), "uninstall shop".to_owned()]
    {
        place.helm(&command).expect(0);
    }
    assert_eq!(place.uid("pod", "shop-etcd-0"), pod);
    load.finish("a failed install over a running stack");

    let in_memory =
        format!("install cache {CHART} --set tool.image={IMAGE},storage.kind=memory,storage.size=256Mi");
    says(&place.helm(&in_memory).expect(0), &["will leave etcd running"]);
    place.helm("uninstall cache").expect(0);
    place.types(&format!("etcdctl-stack probe -n {} cache-etcd", place.namespace)).expect(0);
}

fn an_allowance_approves_one_change(major: u8) {
    let (place, undoing) = under(major);
    let chart = place.parent(
        "",
        json!({ "storage": { "size": "1Gi", "on_scale_down": "delete" }, "placement": { "nodes": "off" } }),
    );
    let upgrade = |rest: &str| place.helm(&format!("upgrade shop {chart} --reuse-values {rest}"));
    let (two, pvc) = ("--set etcd.cluster.members=2", || place.uid("pvc", "data-shop-etcd-2"));
    place.helm(&format!("install shop {chart} --wait")).expect(0);
    place.gets_the_applied_file();
    let mut load = Load::start(&place);

    upgrade(&format!("{two} {undoing}")).expect(1);
    let once = place.asks_for().expect("a reason that outlives the rollback");
    let rendered = place
        .write_file("rendered.yaml", place.helm(&format!("template shop {chart} {two}")).expect(0).stdout);
    let plan = run(Command::new(&place.program)
        .args(["plan", "-"])
        .stdin(fs::File::open(rendered).expect("a file")));
    says(&plan.expect(3), &["remove shop-etcd-2", &once]);
    upgrade(&format!("{two},{once}")).expect(0);
    assert_eq!((pvc(), place.asks_for()), (String::new(), None));

    place.helm("rollback shop 1").expect(0);
    let second = pvc();
    place.helm("rollback shop 4").expect(1);
    assert_eq!(pvc(), second);
    place.helm("rollback shop").expect(0);
    upgrade(&format!("{two},{once}")).expect(1);
    assert_ne!(place.asks_for().expect("another refusal"), once);

    let notes =
        upgrade("--render-subchart-notes --set 'etcd.cluster.members=3,etcd.tool.allow.data_loss={all}'")
            .expect(0);
    let withdraw = quoted(&place.by_name("status", "").stdout, "--set-json").remove(0);
    says(&notes, &["also approves later upgrades"]);
    upgrade(&withdraw).expect(0);
    upgrade(two).expect(1);
    assert!(!second.is_empty() && pvc() == second);
    place.helm("test shop --logs").expect(0);
    load.stop();
    assert_eq!(load.verify(), [""; 0]);
    println!("Helm {major}: none of {} acknowledged writes is missing", load.acknowledged());
}

fn a_release_of_the_first_chart_upgrades_without_a_restart(major: u8) {
    let (place, _) = under(major);
    let dir = place.file.with_file_name("");
    let unpack = format!("git archive f8bd728 deploy/chart | tar -xC {}", dir.display());
    run(Command::new("sh").args(["-c", &unpack]).current_dir(env!("CARGO_MANIFEST_DIR"))).expect(0);
    let values = format!(
        "tool.image={IMAGE},cluster.members=1,storage.size=1Gi,global.storageClass=grows,global.imageRegistry=mirror.invalid"
    );
    place.helm(&format!("install shop {}deploy/chart --set {values}", dir.display())).expect(0);
    place.gets_the_applied_file();
    let (load, pod) = (Load::start(&place), place.uid("pod", "shop-etcd-0"));
    place.helm(&format!("upgrade shop {CHART} --reuse-values")).expect(0);
    assert_eq!(place.uid("pod", "shop-etcd-0"), pod);
    says(&place.by_name("status", ""), &["`storage.class`", "`image.repository`"]);
    load.finish("an upgrade of the chart");
    place.write("[storage]\nsize = '1Gi'\n");
    says(&place.tool("plan", &[]), &["its next upgrade will undo"]);
    place.helm("uninstall shop").expect(0);
    assert!(place.is_stopped());

    place.helm(&format!("install new {CHART} --set {values},global.imageRegistry=registry.k8s.io")).expect(0);
    for pvc in ["data-new-etcd-0", "new-etcd-snapshots"] {
        assert_eq!(place.get("pvc", pvc)["spec"]["storageClassName"], "grows");
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_helm_3_uninstall_leaves_preexisting_and_in_memory_stacks_running() {
    a_stack_that_was_there_or_has_no_volumes_outlives_the_release(3);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_helm_4_uninstall_leaves_preexisting_and_in_memory_stacks_running() {
    a_stack_that_was_there_or_has_no_volumes_outlives_the_release(4);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_helm_3_allowance_token_approves_only_one_change() {
    an_allowance_approves_one_change(3);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_helm_4_allowance_token_approves_only_one_change() {
    an_allowance_approves_one_change(4);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_helm_3_upgrades_from_the_first_chart_version_without_a_restart() {
    a_release_of_the_first_chart_upgrades_without_a_restart(3);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_helm_4_upgrades_from_the_first_chart_version_without_a_restart() {
    a_release_of_the_first_chart_upgrades_without_a_restart(4);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_helm_upgrade_that_would_roll_back_data_fails_and_records_a_working_fix() {
    let place = place("shop");
    let release = format!("shop {CHART} --wait --set tool.image={IMAGE},cluster.members=1,storage.size=1Gi");
    place.helm(&format!("install {release}")).expect(0);
    place.gets_the_applied_file();
    let file = saved(&place);
    place.etcdctl(&["put", "key", "new"]).expect(0);
    interrupted_in(&place, &[&["--restore", &file], &ALLOWED[..]].concat(), "into a new folder");
    place.by_name("destroy", "--auto-approve").expect(0);
    place.helm(&format!("upgrade {release}")).expect(1);

    let stored = place.get("configmap", "shop-etcd-refusal")["data"].to_string();
    place.types(&quoted(&stored, "etcdctl-stack apply")[0]).expect(0);
    place.helm(&format!("upgrade {release}")).expect(0);
    assert_eq!(has(&place, "key"), "new");
}
