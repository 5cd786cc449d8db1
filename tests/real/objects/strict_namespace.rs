//! Runs every kind of pod that the tool creates in a restrictive namespace. The namespace has Pod Security
//! `restricted`, a quota on all requests and limits, and a LimitRange whose minimum equals the members'
//! requests.

use std::process::Command;

use serde_json::json;

use crate::{
    data::scheduled::job,
    harness::{
        kubernetes::{Place, fault, run, says, skip_unless_may_break, try_fault, wait_until},
        s3::{IMAGE, SECRET, server, store_keys},
        snapshots::{ALLOWED, has},
    },
};

fn create_strict_namespace(place: &Place) {
    place.create_namespace();
    place
        .kubectl(&["label", "namespace", &place.namespace, "pod-security.kubernetes.io/enforce=restricted"])
        .expect(0);
    let hard = ["requests", "limits"]
        .map(|kind| format!("{kind}.cpu=16,{kind}.memory=32Gi,{kind}.ephemeral-storage=99Gi"));
    place.kubectl(&["create", "quota", "all", "--hard", &hard.join(",")]).expect(0);
    // Without `max` or `default`, it adds no limits, so it cannot hide a container that lacks one.
    let spec = json!({ "limits": [{ "type": "Container", "min": { "cpu": "50m", "memory": "160Mi" } }] });
    place.gets(
        &json!({ "apiVersion": "v1", "kind": "LimitRange", "metadata": { "name": "floor" }, "spec": spec })
            .to_string(),
    );
    wait_until("the quota is enforced", 60, || place.get("quota", "all")["status"]["used"].is_object());
}

/// The Events with this reason, as text.
fn events(place: &Place, reason: &str) -> String {
    place.kubectl(&["get", "events", &format!("--field-selector=reason={reason}")]).expect(0).stdout
}

/// Returns the watch events of the namespace's pods during `action`, including those of pods that are gone.
fn pod_changes_during(place: &Place, action: impl FnOnce()) -> String {
    let pods = format!("/api/v1/namespaces/{}/pods", place.namespace);
    let before = place.kubectl(&["get", "--raw", &pods]).expect(0).json();
    let version = before["metadata"]["resourceVersion"].as_str().expect("a version");
    action();
    let watch = format!("{pods}?watch=true&resourceVersion={version}&timeoutSeconds=5");
    place.kubectl(&["get", "--raw", &watch]).expect(0).stdout
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_all_helper_pods_run_in_a_namespace_with_strict_admission_rules() {
    skip_unless_may_break!("pods with this tool");
    let server = server();
    let shop = Place::new("shop", "");
    let file = format!(
        "[cluster]\nmembers = 1\n[image]\npull_secrets = ['only-here']\n\
         [resources]\nrequests = {{ cpu = '50m', memory = '160Mi' }}\nlimits = {{ cpu = '1', memory = '1Gi' }}\n\
         [etcd]\nquota = '256Mi'\n[maintenance]\ndefragment = '0 0 29 2 *'\n[guard]\nimage = '{IMAGE}'\n\
         [backup]\nbucket = 's3://backups'\nendpoint = 'http://{}'\nsecret = 'bucket'\nimage = '{IMAGE}'\n\
         schedule = '0 0 29 2 *'\ncontinuous = '1h'\ncompress = true\n\
         [[tls.users]]\nname = 'shop'\nnamespace = '{}'\n",
        server.address, shop.namespace
    );
    let place = Place::new("strict", &file);
    create_strict_namespace(&place);
    create_strict_namespace(&shop);
    store_keys(&place, SECRET);
    says(&place.apply(&[]), &["the backup has passed its test"]);
    place.kubectl(&["wait", "deployment", "--all", "--for=condition=Available", "--timeout=120s"]).expect(0);
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
    place.tool("plan", &["--drift"]).expect(0);
    place.put(&["key", "kept"]);

    place.kubectl(&["create", "job", "defragment", "--from=cronjob/strict-defragment"]).expect(0);
    place.kubectl(&["wait", "job/defragment", "--for=condition=Complete", "--timeout=120s"]).expect(0);
    let (succeeded, log) = job(&place, "scheduled");
    assert!(succeeded, "{log}");
    let member = place.get("pod", &place.member(0));
    assert_eq!(member["spec"]["imagePullSecrets"][0]["name"], "only-here");
    let probe =
        pod_changes_during(&shop, || drop(place.tool("probe", &["--from", &shop.namespace]).expect(0)));
    assert!(probe.contains("ADDED") && !probe.contains("only-here"), "{probe}");

    // This machine has no credentials, so pods also read the bucket and record each restore there.
    let snapshot = place.tool("backup", &[]).expect(0).stdout.trim().to_owned();
    place.tool("drill", &[&snapshot]).expect(0);
    for flags in [&[][..], &["--stop-first"]] {
        place.put(&["key", "overwritten"]);
        let restored = place.apply(&[&["--restore", &snapshot], flags, &ALLOWED].concat());
        assert!(
            !restored.stderr.contains("this machine")
                && !restored.stderr.contains("could not record in the backup location"),
            "{restored:?}"
        );
        assert_eq!(has(&place, "key"), "kept");
    }
    destroy_log(&place);
    place.apply(&[&["--recover", "--allow-data-loss=all"], &ALLOWED[..]].concat());
    assert_eq!(has(&place, "key"), "kept");

    let started = events(&place, "Started");
    for kind in ["snapshot", "store-", "backup-", "drill-", "restore", "read"] {
        assert!(started.contains(&format!("pod/strict-{kind}")), "{kind}: {started}");
    }
    assert_eq!(events(&place, "FailedCreate"), "");
}

/// Leaves the member with nothing but its database, so that a recovery has to read the volume in a pod.
fn destroy_log(place: &Place) {
    let volume = try_fault(&["volume", &place.namespace, "data-strict-0"]).expect(0).stdout;
    run(Command::new("find").args([volume.trim(), "-name", "*.wal", "-delete"])).expect(0);
    fault(&["kill", &place.namespace, "strict-0"]);
    wait_until("the member cannot start", 120, || {
        let pod = place.get("pod", "strict-0");
        pod["status"]["containerStatuses"][0]["lastState"]["terminated"]["exitCode"] == 1
    });
}
