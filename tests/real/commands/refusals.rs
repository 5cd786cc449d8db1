//! Checks the messages and exit codes for bad input, cluster problems, signals and concurrent runs.

use serde_json::Value;
use std::{
    fs,
    io::{BufRead, BufReader},
    process::Stdio,
};

use crate::harness::kubernetes::{
    Place, as_service_account, kubeconfig, kubectl, run, says, signal, wait_until,
};

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn kubeconfig_and_context_and_connection_failures_each_give_a_distinct_error() {
    let place = Place::new("config", "[cluster]\nmembers = 1\n");
    let empty = place.file.with_file_name("home");
    fs::create_dir(&empty).expect("a writable folder");
    let none = run(place.command("plan", &[]).env_remove("KUBECONFIG").env("HOME", &empty)).expect(1);
    says(&none, &["kubeconfig", "KUBECONFIG"]);

    let wrong = place.tool("plan", &["--context", "nowhere"]).expect(1);
    says(&wrong, &["`nowhere`"]);

    let dead = kubeconfig(&place, |config| {
        config["clusters"][0]["cluster"]["server"] = "https://127.0.0.1:1".into()
    });
    let dead = run(place.command("plan", &[]).env("KUBECONFIG", dead)).expect(1);
    says(&dead, &["127.0.0.1:1", "refused"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn rejected_token_gives_a_single_credentials_error() {
    let place = Place::new("token", "[cluster]\nmembers = 1\n");
    let path = kubeconfig(&place, |config| {
        for user in config["users"].as_array_mut().into_iter().flatten() {
            user["user"] = serde_json::json!({ "token": "expired" });
        }
    });
    let refused = run(place.command("plan", &[]).env("KUBECONFIG", path)).expect(1);
    says(&refused, &["credentials"]);
    let errors = refused.stderr.lines().filter(|line| line.starts_with("error:")).count();
    assert_eq!(errors, 1, "one error, not one for each request:\n{}", refused.stderr);
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn plan_lists_all_missing_rbac_permissions() {
    let place = Place::new("rights", "[cluster]\nmembers = 1\n");
    let path = as_service_account(&place);
    let refused = run(place.command("plan", &[]).env("KUBECONFIG", path)).expect(1);
    says(
        &refused,
        &[
            "get, create and patch secrets, services, statefulsets.apps",
            "get and create pods/portforward",
            "get, create and update leases.coordination.k8s.io",
            "`deploy/apply.yaml`",
        ],
    );
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn plan_is_blocked_while_the_namespace_is_terminating() {
    let place = Place::with_namespace("going", "[cluster]\nmembers = 1\n");
    // A finalizer keeps something in it, and so the namespace itself.
    place.kubectl(&["create", "configmap", "keeper"]).expect(0);
    place
        .kubectl(&[
            "patch",
            "configmap",
            "keeper",
            "-p",
            r#"{"metadata":{"finalizers":["example.test/keep"]}}"#,
        ])
        .expect(0);
    kubectl(&["delete", "namespace", &place.namespace, "--wait=false"]).expect(0);
    let refused = place.tool("plan", &["--json"]).expect(3);
    place
        .kubectl(&["patch", "configmap", "keeper", "--type=merge", "-p", r#"{"metadata":{"finalizers":[]}}"#])
        .expect(0);
    refused.diagnostic("plan::namespace_terminating");
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn a_missing_storage_class_and_a_foreign_object_block_the_plan() {
    let place =
        Place::with_namespace("blocked", "[cluster]\nmembers = 1\n[storage]\nclass = \"no-such-class\"\n");
    place.is_blocked_by("plan::storage_class", &[]);
    let stdout = place.tool("apply", &["--auto-approve", "--json"]).expect(3).stdout;
    let lines: Vec<Value> = stdout.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect();
    let kinds: Vec<&Value> = lines.iter().map(|line| &line["type"]).collect();
    let [first, changes @ .., stop, last] = kinds.as_slice() else { panic!("{stdout}") };
    assert_eq!([*first, *stop, *last], ["version", "diagnostic", "change_summary"]);
    assert!(changes.iter().all(|kind| *kind == "planned_change"), "{stdout}");
    assert_eq!(lines[lines.len() - 2]["diagnostic"]["code"], "plan::storage_class");
    assert_eq!(place.kubectl(&["get", "statefulset,secret,lease", "-o", "name"]).expect(0).stdout, "");

    place.write("[cluster]\nmembers = 1\n");
    let foreign = r#"{"apiVersion":"apps/v1","kind":"StatefulSet","metadata":{"name":"blocked"},"spec":{"serviceName":"x","replicas":0,
        "selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"localhost/pause:1"}]}}}}"#;
    let file = place.write_file("foreign.json", foreign);
    place.kubectl(&["create", "-f", &file.to_string_lossy()]).expect(0);
    let refused = place.tool("apply", &["--auto-approve"]).expect(3);
    says(&refused, &["is a StatefulSet, scaled to 0, that does not belong to this stack"]);
    assert_eq!(place.get("statefulset", "blocked")["spec"]["serviceName"], "x");
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn image_pull_failure_stops_apply_with_the_kubelet_message() {
    let rest = "[cluster]\nmembers = 1\n[image]\nrepository = \"localhost/no-such-etcd\"\n";
    let place = Place::new("image", rest);
    let stopped = place.tool("apply", &["--auto-approve", "--step-timeout", "25s"]).expect(5);
    says(&stopped, &["image-0", "localhost/no-such-etcd", "cannot be pulled"]);
    // The pod that waits for it takes up the corrected one.
    place.write("[cluster]\nmembers = 1\n");
    place.tool("apply", &["--auto-approve"]).expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn sigint_stops_apply_cleanly_and_the_next_apply_resumes() {
    let place = Place::new("signal", "[cluster]\nmembers = 1\n");
    let mut child = place.spawn_apply();
    wait_until("the StatefulSet exists", 60, || place.kubectl(&["get", "statefulset", "signal"]).code == 0);
    signal(&child, "-INT");
    let mut ended = None;
    wait_until("apply ends after Ctrl-C", 40, || {
        ended = child.try_wait().expect("our own child");
        ended.is_some()
    });
    assert_eq!(ended.and_then(|status| status.code()), Some(130));
    let text = std::io::read_to_string(child.stderr.take().expect("piped")).expect("text");
    assert!(text.contains("etcdctl-stack apply"), "says how to go on: {text}");
    place.tool("apply", &["--auto-approve"]).expect(0);
    place.tool("plan", &["--detailed-exitcode"]).expect(0);
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn second_sigint_stops_apply_in_the_middle_of_a_step() {
    let place =
        Place::new("twice", "[cluster]\nmembers = 1\n[image]\nrepository = \"localhost/no-such-etcd\"\n");
    let mut child = place.spawn_apply();
    let mut said = BufReader::new(child.stderr.take().expect("piped")).lines().map_while(Result::ok);
    // Two signals that arrive together count as one.
    for cue in ["waiting for twice-0", "Stopping after"] {
        assert!(said.any(|line| line.contains(cue)), "it never said: {cue}");
        signal(&child, "-INT");
    }
    let text = said.collect::<Vec<_>>().join("\n");
    assert_eq!(child.wait().expect("our own child").code(), Some(130));
    for part in ["done: apply StatefulSet/", "was waiting for twice-0 to answer", "in the middle of a step"] {
        assert!(text.contains(part), "{part}: {text}");
    }

    let mut plan =
        place.command("plan", &[]).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("starts");
    drop(plan.stdout.take());
    let errors: Vec<String> =
        BufReader::new(plan.stderr.take().expect("piped")).lines().map_while(Result::ok).collect();
    let status = plan.wait().expect("our own child");
    assert!(!errors.iter().any(|line| line.contains("panicked")), "{errors:?}");
    assert!(status.code().is_some(), "killed by a signal: {status}");
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn second_apply_is_refused_while_the_first_holds_the_lock() {
    let place = Place::new("lock", "[cluster]\nmembers = 3\n");
    let mut first = place.spawn_apply();
    wait_until("the first has begun", 60, || place.kubectl(&["get", "configmap", "lock-journal"]).code == 0);
    // So that the second does not read some objects before a step and others after it.
    signal(&first, "-STOP");
    let second = place.tool("apply", &["--auto-approve"]);
    signal(&first, "-CONT");
    says(&second.expect(6), &["lock"]);
    assert!(first.wait().expect("our own child").success());
}
