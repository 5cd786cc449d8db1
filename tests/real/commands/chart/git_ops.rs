//! Tests the chart with real Argo CD and Flux controllers while clients write.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use serde_json::{Value, json};

use super::place;
use crate::harness::{
    argo_cd::ArgoCd,
    flux::Flux,
    kubernetes::{Place, kubectl, run, wait_until},
    load::Load,
};

#[track_caller]
fn comes_to(place: &Place, members: usize) {
    wait_until(&format!("{members} members serve"), 300, || {
        std::thread::sleep(std::time::Duration::from_secs(2));
        let status = place.by_name("status", "--json");
        status.code == 0
            && status.json()["pending"]["state"] == "none"
            && status.json()["voters_up"] == members
    });
}

fn lost_nothing(mut load: Load, under: &str) {
    load.stop();
    assert_eq!(load.verify(), [""; 0]);
    println!("{under}: none of {} acknowledged writes is missing", load.acknowledged());
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_argo_cd_scales_the_chart_and_stops_etcd_only_on_a_cascading_delete() {
    let place = place("sync");
    let commit = |members: usize| {
        let dir =
            place.parent("", json!({ "cluster": { "members": members }, "storage": { "size": "1Gi" } }));
        let git = "git init -q && git add -A && git -c user.name=test -c user.email=test@example.com commit -qm values";
        run(Command::new("sh").args(["-c", git]).current_dir(&dir)).expect(0);
        PathBuf::from(dir)
    };
    let argo = ArgoCd::syncing(&place, "sync", &commit(1), "label");
    comes_to(&place, 1);
    argo.prunes_only_a_decoy_of("sync", &place, &["jobs"]);
    place.gets_the_applied_file();
    let load = Load::start(&place);

    let found = kubectl(&["get", "applications", "-A", "-o", "json"]).expect(0).json()["items"][0].take();
    let file = place.file.with_file_name("application.json");
    let application = |verb: &str, rest: &[&str]| {
        kubectl(&[&[verb, "-f", &file.to_string_lossy()], rest].concat()).expect(0)
    };
    let describe = |finalizers: Value| {
        let mut new =
            json!({ "apiVersion": found["apiVersion"], "kind": found["kind"], "spec": found["spec"] });
        new["metadata"] =
            json!({ "name": "sync", "namespace": found["metadata"]["namespace"], "finalizers": finalizers });
        fs::write(&file, new.to_string()).expect("a writable folder");
    };
    describe(json!(["resources-finalizer.argocd.argoproj.io"]));
    application("patch", &["--type=merge", "-p", r#"{"spec":{"syncPolicy":{"automated":{"prune":false}}}}"#]);
    for members in [2, 1] {
        commit(members);
        comes_to(&place, members);
    }
    let has_synced = || {
        application("wait", &["--for=jsonpath={.status.operationState.phase}=Succeeded", "--timeout=180s"])
    };
    has_synced();
    application("delete", &["--timeout=180s"]);
    place.by_name("probe", "").expect(0);
    lost_nothing(load, "Argo CD");

    application("create", &[]);
    has_synced();
    application("delete", &["--timeout=180s"]);
    assert!(place.is_stopped());
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_flux_manages_the_chart_and_needs_an_allowance_to_delete_data() {
    let place = place("shop");
    let flux = Flux::watching(&place);
    let chart = place.parent("", json!({ "storage": { "size": "1Gi", "on_scale_down": "delete" } }));
    flux.publish("HelmChart", Path::new(&chart), "1.0.0");
    // Without waiting for the plain Job, a refusal fails the hook.
    let release = |members: usize, once: &str, ends: &str| {
        let values =
            json!({ "etcd": { "cluster": { "members": members }, "tool": { "allow": { "once": once } } } });
        let spec = json!({ "interval": "5s", "chartRef": { "kind": "HelmChart", "name": "shop" }, "upgrade": { "disableWaitForJobs": true }, "values": values });
        flux.apply("helm.toolkit.fluxcd.io/v2", "HelmRelease", &spec);
        let reason = format!(r#"--for=jsonpath={{.status.conditions[?(@.type=="Ready")].reason}}={ends}"#);
        place.kubectl(&["wait", "helmrelease/shop", &reason, "--timeout=300s"]).expect(0);
    };
    release(1, "", "InstallSucceeded");
    place.gets_the_applied_file();
    let load = Load::start(&place);
    release(2, "", "UpgradeSucceeded");
    release(1, "", "UpgradeFailed");
    let once = place.asks_for().expect("a refusal");
    release(1, once.trim_start_matches("etcd.tool.allow.once="), "UpgradeSucceeded");
    comes_to(&place, 1);
    lost_nothing(load, "Flux");
    place.kubectl(&["delete", "helmrelease/shop", "--timeout=180s"]).expect(0);
    assert!(place.is_stopped());
}
