//! Tests webhooks, finalizers, partitions and certificate mismatches that make it unsafe to stop a member.
//! The tool must report them without causing downtime.

use std::{
    process::Command,
    thread,
    time::{Duration, Instant},
};

use serde_json::json;

use super::on_call::OnCall;
use crate::harness::{
    changing::{members, steady},
    cleaning::Finally,
    kubernetes::{Place, fault, kubectl, may_break, run, says, skip_unless_may_break, wait_until},
};

const HOLD: &str = r#"{"metadata":{"finalizers":["example.com/hold"]}}"#;
const LET_GO: &str = r#"{"metadata":{"$deleteFromPrimitiveList/finalizers":["example.com/hold"]}}"#;

/// Runs kubectl when it is dropped, so that a test that fails leaves nothing behind.
fn kubectl_afterwards(arguments: &[&str]) -> Finally<impl FnMut() + use<>> {
    let mut command = Command::new("kubectl");
    command.args(arguments);
    Finally(move || drop(run(&mut command)))
}

fn hold(place: &Place, object: &str) -> Finally<impl FnMut() + use<>> {
    place.kubectl(&["patch", object, "-p", HOLD]).expect(0);
    kubectl_afterwards(&["-n", &place.namespace, "patch", object, "-p", LET_GO])
}

/// A webhook for the pods of this namespace whose Service does not exist.
fn webhook_that_is_down(place: &Place) -> Finally<impl FnMut() + use<>> {
    let name = &place.namespace;
    let webhook = json!({
        "apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingWebhookConfiguration",
        "metadata": { "name": name },
        "webhooks": [{
            "name": "policy.example.com", "failurePolicy": "Fail", "sideEffects": "None", "admissionReviewVersions": ["v1"],
            "clientConfig": { "service": { "namespace": name, "name": "policy" } },
            "namespaceSelector": { "matchLabels": { "kubernetes.io/metadata.name": name } },
            "rules": [{ "operations": ["CREATE"], "apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"] }],
        }],
    });
    let file = place.write_file("webhook.json", webhook.to_string());
    kubectl(&["create", "-f", &file.to_string_lossy()]).expect(0);
    let afterwards = kubectl_afterwards(&["delete", "validatingwebhookconfiguration", name]);
    let probe = ["run", "probe", "--image=none", "--dry-run=server"];
    wait_until("the webhook is in force", 30, || place.kubectl(&probe).code != 0);
    afterwards
}

#[track_caller]
fn is_refused(place: &Place, flags: &[&str], words: &[&str]) {
    let refused = place.tool("apply", &[&["--auto-approve"], flags].concat()).expect(3);
    println!("{}{}", refused.stdout, refused.stderr);
    says(&refused, words);
}

#[test]
#[ignore = "needs a real Kubernetes: make test"]
fn no_member_is_stopped_while_a_webhook_or_finalizer_or_partition_makes_it_unsafe() {
    skip_unless_may_break!("a cut between two pods");
    let place = Place::new("stays", &steady(3));
    let person = OnCall::of(&place);
    let (pods, leader) = (place.pods(), place.leader());
    let replace = ["--replace", &leader, "--allow-data-loss", "all"];
    says(&place.tool("plan", &replace).expect(0), &["links between members ok", "Pod dry-run ok"]);

    let webhook = webhook_that_is_down(&place);
    is_refused(&place, &["--restart"], &["plan::pod_refused", "policy.example.com"]);
    is_refused(&place, &replace, &["plan::pod_refused"]);
    drop(webhook);

    let held = [hold(&place, "pod/stays-1"), hold(&place, &format!("pvc/data-{leader}"))];
    is_refused(&place, &["--restart"], &["plan::finalizer", "stays-1", "example.com/hold"]);
    is_refused(&place, &replace, &["plan::finalizer", &format!("patch pvc data-{leader}")]);
    drop(held);

    let followers: Vec<String> = (0..3).map(|one| place.member(one)).filter(|one| *one != leader).collect();
    fault(&["sever", &place.namespace, &followers[0], &followers[1]]);
    let cut = format!("{} and {} cannot reach each other", followers[0], followers[1]);
    person.sees(&[&cut, "can lose 0", "Next: reconnect"]);
    is_refused(&place, &replace, &["plan::members_cut", &cut]);
    crate::permissions::least::only_logs_give_the_cause(&place, &replace, &cut);
    fault(&["mend", &place.namespace, &followers[0], &followers[1]]);
    person.sees(&["· healthy", "can lose 1"]);

    assert_eq!((place.pods(), place.leader()), (pods, leader));
    assert_eq!(person.ends("a webhook, finalizers and a cut", 3), 0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_partitions_and_obstacles_to_pod_recreation_are_reported_while_they_last() {
    let place = Place::new("held", &steady(3));
    if may_break("a cut between two pods") {
        leader_is_not_replaced_just_after_its_followers_are_partitioned(&place);
        logs_reveal_a_partition_but_not_a_restart_or_a_partition_that_has_ended(&place);
    }
    status_reports_the_finalizer_and_webhook_that_block_pod_recreation(&place);
}

/// No metric or log shows the cut yet, so only the transfer of leadership can.
fn leader_is_not_replaced_just_after_its_followers_are_partitioned(place: &Place) {
    let mut person = OnCall::of(place);
    let (pods, leader) = (place.pods(), place.leader());
    let followers: Vec<String> = (0..3).map(|one| place.member(one)).filter(|one| *one != leader).collect();
    fault(&["sever", &place.namespace, &followers[0], &followers[1]]);
    let stopped = place.tool("apply", &["--auto-approve", "--replace", &leader, "--allow-data-loss", "all"]);
    println!("{}{}", stopped.stdout, stopped.stderr);
    says(&stopped, &[&format!("the other members may lose quorum without {leader}")]);
    assert_eq!((place.pods(), place.leader()), (pods, leader));
    fault(&["mend", &place.namespace, &followers[0], &followers[1]]);
    // If the cut showed before the plan was made, the plan was blocked and there is no run to finish.
    if stopped.code == 5 {
        person.follows(&["Next: etcdctl-stack apply", "--allow-data-loss"]);
    }
    assert_eq!(person.ends("a cut just before a replacement", 3), 0);
}

fn logs_reveal_a_partition_but_not_a_restart_or_a_partition_that_has_ended(place: &Place) {
    let person = OnCall::of(place);
    let shows_no_peer_failure = || {
        let status = place.tool("status", &[]);
        says(&status, &["can lose 1"]);
        assert!(!status.stdout.contains("cannot reach each other"), "{}", status.stdout);
    };
    let leader = place.leader();
    let followers: Vec<String> = (0..3).map(|one| place.member(one)).filter(|one| *one != leader).collect();
    fault(&["sever", &place.namespace, &followers[0], &followers[1]]);
    // Only a log names the error.
    person.sees(&["cannot reach each other (", "can lose 0"]);
    fault(&["mend", &place.namespace, &followers[0], &followers[1]]);
    shows_no_peer_failure();
    place.wait_until_healthy();

    let mut restart = place.apply_command().arg("--restart").spawn().expect("the tool starts");
    while restart.try_wait().expect("it was started").is_none() {
        let status = place.tool("status", &[]).stdout;
        assert!(!status.contains("cannot reach each other"), "{status}");
    }
    assert!(restart.wait().expect("it has ended").success());
    // etcd checks its peers every 30 seconds.
    let restarted = Instant::now();
    while restarted.elapsed() < Duration::from_secs(40) {
        shows_no_peer_failure();
        thread::sleep(Duration::from_secs(1));
    }
    assert_eq!(person.ends("a cut and a rolling restart", 3), 0);
}

fn status_reports_the_finalizer_and_webhook_that_block_pod_recreation(place: &Place) {
    let mut person = OnCall::of(place);
    let (webhook, _held) = (webhook_that_is_down(place), hold(place, "pod/held-1"));
    place.kubectl(&["delete", "pod", "held-1", "--wait=false"]).expect(0);
    person.resorts(&["is held by the finalizer `example.com/hold`"]);
    person.sees(&["held-1 is down: the StatefulSet could not create its pod", "policy.example.com"]);
    says(&place.tool("plan", &[]), &["could not create its pod"]);
    drop(webhook);
    place.wait_until_healthy();
    assert_eq!(person.ends("a finalizer and a webhook", 3), 0);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_status_advises_retaining_the_volumes_of_a_terminating_namespace() {
    let place = Place::new("last", &members(1));
    let mut person = OnCall::of(&place);
    let volume = place.get("pvc", "data-last-0")["spec"]["volumeName"].as_str().expect("a volume").to_owned();
    let policy =
        || kubectl(&["get", "pv", &volume, "-o", "jsonpath={.spec.persistentVolumeReclaimPolicy}"]).stdout;
    let as_before = json!({ "spec": { "persistentVolumeReclaimPolicy": policy() } }).to_string();
    let _held =
        (kubectl_afterwards(&["patch", "pv", &volume, "-p", &as_before]), hold(&place, "pvc/data-last-0"));
    kubectl(&["patch", "pv", &volume, "-p", r#"{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}"#])
        .expect(0);
    person.load.stop();
    kubectl(&["delete", "namespace", &place.namespace, "--wait=false"]).expect(0);
    person.follows(&["Next: kubectl patch pv", "still have the data"]);
    says(&place.tool("plan", &[]), &["still have the data"]);
    assert_eq!(policy(), "Retain");
}

/// Two CAs, and a function that stores a certificate from one of them in a Secret.
const ISSUE: &str = r#"
set -e
cd "$FOLDER"
request() { openssl req -newkey rsa:2048 -nodes -keyout "$1.key" -subj "/CN=$1" "${@:2}" 2> /dev/null; }
for name in a b; do [ -e $name.crt ] || request $name -x509 -days 30 -out $name.crt; done
names=DNS:localhost,IP:127.0.0.1,DNS:fit-0.fit-peer.$NAMESPACE.svc
printf 'extendedKeyUsage=serverAuth,clientAuth\nsubjectAltName=%s\n' "$names" > leaf.ext
for name in "${@:1}"; do
    request "$name" -out leaf.csr
    openssl x509 -req -in leaf.csr -CA "$0.crt" -CAkey "$0.key" -days 30 -extfile leaf.ext -out tls.crt 2> /dev/null
    kubectl -n "$NAMESPACE" create secret generic "$name" --dry-run=client -o yaml \
        --from-file=tls.crt --from-file=tls.key="$name.key" --from-file=ca.crt="$0.crt" | kubectl apply -f - > /dev/null
done
"#;

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_operator_certificate_from_an_untrusted_ca_causes_no_restart() {
    let existing = "[tls.existing]\nclient_secret = \"server\"\npeer_secret = \"peer\"\noperator_secret = \"operator\"\n";
    let place = Place::with_namespace("fit", &format!("{}{existing}", members(1)));
    let issue = |arguments: &[&str]| {
        let mut script = Command::new("bash");
        script.args(["-c", ISSUE]).args(arguments).env("NAMESPACE", &place.namespace);
        run(script.env("FOLDER", place.file.with_file_name(""))).expect(0);
    };
    issue(&["a", "server", "peer", "operator"]);
    let person = OnCall::of(&place);
    let pods = place.pods();
    issue(&["b", "operator"]);
    person.sees(&["unknown: could not be checked", "/server` signed the certificate in", "/operator`"]);
    let refused = place.tool("apply", &["--auto-approve", "--allow-downtime"]);
    println!("{}{}", refused.stdout, refused.stderr);
    says(&refused, &["plan::existing_certificate"]);
    issue(&["a", "operator"]);
    assert_eq!(place.pods(), pods);
    assert_eq!(person.ends("a certificate from another authority", 1), 0);
}
