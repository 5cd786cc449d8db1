//! Tests that no secret appears in output, plans or recordings, even if other tools have copied it into
//! objects or the API server quotes it in an error.
//!
//! The tests put a marker string in every place where tools are known to store secrets. The marker must not
//! reach the observed state, from which all output is derived. Printed output and saved files are checked
//! as well.

use std::{fs, process::Command};

use etcdctl_stack::{
    clients::kubernetes::{Error, Expect},
    desired::{Desired, with_replicas},
    engine::observe::{Purpose, gather, look},
    plan::{Intent, PlanInputs, plan},
    value::object::{Kind, Object},
};
use jiff::Timestamp;
use serde_json::{Value, json};

use crate::space::{ClusterWide, Space, cluster, eventually, refused, same};

/// Valid both as text and as base64, so that it is found in either form.
const MARK: &str = "MARKEDSECRET";

/// A private key as stored in a Secret; decoded, it is not text.
const ENCODED: &str = "MARKEDSECRETMARKEDSECRETMARKEDSECRETMARKEDSECRET";

const NOW: Timestamp = Timestamp::constant(1_800_000_000, 0);

/// `password=MARKEDSECRET` in base64.
const PASSWORD: &str = "cGFzc3dvcmQ9TUFSS0VEU0VDUkVU";

/// An object as another tool would create it, with the copies that kapp, kubectl
/// and Helm leave.
fn marked(object: &Object) -> Value {
    let mut body = object.body.clone();
    if object.key.kind == Kind::Secret {
        body["data"] = json!({ "tls.key": ENCODED, "tls.crt": ENCODED, "password": PASSWORD });
    }
    let variable = json!({ "name": "TOKEN", "value": MARK });
    if let Some(pod) = body.pointer_mut("/spec/template/spec") {
        pod["containers"][0]["env"] = json!([variable]);
        pod["initContainers"] = json!([{ "name": "init", "image": "i", "env": [variable] }]);
        body["spec"]["template"]["metadata"]["annotations"] = json!({ "copy": MARK });
    }
    let copy = body.to_string();
    let metadata = &mut body["metadata"];
    metadata["labels"] = json!({ "app": "theirs" });
    metadata["annotations"] = json!({
        "kapp.k14s.io/original": copy,
        "kubectl.kubernetes.io/last-applied-configuration": copy,
        "example.com/token": MARK,
        "example.com/unlabelled": format!("see {ENCODED}"),
    });
    body
}

/// Stores the stack's objects as another tool would, without pods.
fn make(space: &Space, wanted: &Desired, manager: &str) {
    let manager = format!("--field-manager={manager}");
    for object in wanted.objects().into_iter().filter(|object| object.key.kind != Kind::Namespace) {
        let object = match object.key.kind {
            Kind::StatefulSet => &with_replicas(object, 0),
            _ => object,
        };
        space.kubectl_with(&marked(object), &["apply", "--server-side", &manager]);
    }
}

#[track_caller]
fn unmarked(what: &str, text: &str) {
    if let Some(at) = [MARK, &PASSWORD[..24], "TUFSS0VE"].iter().find_map(|mark| text.find(mark)) {
        let around = text.char_indices().map(|(index, _)| index).filter(|index| index.abs_diff(at) < 300);
        let (start, end) = around.fold((at, at), |(start, end), index| (start.min(index), end.max(index)));
        panic!("{what} holds a secret:\n{}", &text[start..end]);
    }
}

/// If a run died after adopting an object and before applying it, it owns all
/// foreign values in it.
#[tokio::test]
#[ignore = "needs a real Kubernetes: make test"]
async fn no_observed_state_or_output_contains_a_secret() {
    for manager in ["kapp", "etcdctl-stack"] {
        let space = Space::new("secrets");
        let wanted = space.stack();
        make(&space, &wanted, manager);
        let adopt = wanted.secrets.iter().map(|secret| (&secret.object.key).into()).collect();
        let reader = cluster().await.reader();
        for intent in [Intent::default(), Intent { adopt, ..Intent::default() }] {
            let read = gather(Default::default(), Purpose::Run, &reader, &wanted.stack, &intent, || NOW)
                .await
                .expect("a cluster");
            let made = plan(PlanInputs::new(&read.desired, &read.observed, &intent, NOW));
            assert!(!read.observed.dry_runs.is_empty());
            unmarked(&format!("{manager}: the plan"), &format!("{:?}", made));
            unmarked(&format!("{manager}: what was observed"), &format!("{:?}", read.observed));
        }
        let observed = look(&reader, &wanted.stack).await.expect("what is there");
        unmarked(&format!("{manager}: a recording"), &format!("{observed:?}"));
        printed(&space, manager);
    }
}

/// What the tool prints and saves about it.
fn printed(space: &Space, manager: &str) {
    let file =
        format!("[stack]\nname = \"orders\"\nnamespace = \"{}\"\n[cluster]\nmembers = 1\n", space.namespace);
    let file = space.file("orders.toml", &file);
    let dir = file.parent().expect("a folder");
    let adopt = "Secret/orders-peer-ca";
    let commands: [&[&str]; 13] = [
        &["plan", "--adopt", adopt],
        &["plan", "-vv", "--adopt", adopt],
        &["plan", "--json", "--adopt", adopt],
        &["plan", "--format", "markdown", "--adopt", adopt],
        &["plan", "--out", "plan.json"],
        &["plan", "--drift"],
        &["plan", "--destroy"],
        &["record"],
        &["status", "--json"],
        &["status", "--format", "html"],
        &["plan", "--format", "html", "--adopt", adopt],
        &["history"],
        &["apply", "--auto-approve", "--json"],
    ];
    for command in commands {
        let mut tool = Command::new(env!("CARGO_BIN_EXE_etcdctl-stack"));
        tool.arg(command[0]).arg("orders.toml").args(&command[1..]).current_dir(dir);
        let ended = tool.output().expect("it starts");
        let said = String::from_utf8_lossy(&[ended.stdout, ended.stderr].concat()).into_owned();
        assert!(!said.is_empty(), "{command:?}");
        unmarked(&format!("{manager}: {command:?}"), &said);
    }
    for file in ["plan.json", "state/orders.json"] {
        unmarked(file, &fs::read_to_string(dir.join(file)).expect("it was written"));
    }
}

/// Policies quote what they object to, and so does the server's own validation.
#[tokio::test]
#[ignore = "needs a real Kubernetes: make test"]
async fn secret_values_quoted_in_api_server_errors_are_redacted() {
    let space = Space::new("quoted");
    let writer = cluster().await.writer();
    let mut pod = space.pod("pause");
    pod.body["spec"]["containers"][0]["env"] = json!([{ "name": "TOKEN", "value": MARK }]);
    pod.body["spec"]["nodeSelector"] = json!({ "no": "node" });
    let made = writer.apply(&pod, &Expect::Absent).await.expect("a pod");
    pod.body["spec"]["hostNetwork"] = json!(true);
    quoted(&refused(writer.apply(&pod, &same(&made)).await), "may not change fields");

    let mut secret = space.object(Kind::Secret, "keys", json!({ "type": "Opaque" }));
    secret.body["data"] = json!({ "tls.key": ENCODED });
    let _policy = quoting(&space);
    let denied = async || {
        let error = writer.apply(&secret, &Expect::Absent).await.err();
        if error.is_none() {
            space.kubectl(&["delete", "secret", "keys"]);
        }
        error
    };
    quoted(&eventually("the policy is obeyed", denied).await, "it holds");
}

#[track_caller]
fn quoted(error: &Error, words: &str) {
    let text = format!("{error} {error:?}");
    assert!(text.contains(words) && text.contains("(not shown)"), "{text}");
    unmarked("a refusal", &text);
}

/// A policy that quotes each Secret that it denies.
fn quoting(space: &Space) -> ClusterWide {
    let name = format!("{}.quoting.test", space.namespace);
    let here = json!({ "matchLabels": { "kubernetes.io/metadata.name": space.namespace } });
    let rules = json!([{ "apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["secrets"] }]);
    let group = "admissionregistration.k8s.io/v1";
    let words = "'it holds ' + string(object.data['tls.key'])";
    let policy = json!({ "apiVersion": "v1", "kind": "List", "items": [
        { "apiVersion": group, "kind": "ValidatingAdmissionPolicy", "metadata": { "name": name },
          "spec": { "matchConstraints": { "namespaceSelector": here, "resourceRules": rules },
            "validations": [{ "expression": "false", "messageExpression": words }] } },
        { "apiVersion": group, "kind": "ValidatingAdmissionPolicyBinding", "metadata": { "name": name },
          "spec": { "policyName": name, "validationActions": ["Deny"] } },
    ] });
    ClusterWide::new(space, "quoting.json", &policy)
}
