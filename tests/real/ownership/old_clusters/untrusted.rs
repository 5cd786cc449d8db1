//! Tests adopting a cluster whose manifest has credentials in a hook, or a request path in an annotation.

use std::fs;

use super::{
    described,
    printed::{ALONE, place, plain, serves},
};
use crate::harness::{
    kubernetes::{Place, says},
    own_cluster::audit_log,
};

const ADOPT: &str = "--adopt=StatefulSet/kv";

fn running(change: (&str, &str)) -> Place {
    let place = place();
    place.gets(&plain(&[ALONE[0], ALONE[1], change]));
    serves(&place, 1);
    described(&place);
    place
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_credentials_in_a_hook_are_only_shown_by_the_printed_kubectl_command() {
    let hook = r#"          lifecycle:
            preStop: { exec: { command: [sh, -c, "PIN=hunter2 leave -H 'Authorization: Bearer hunter2'"] } }
          env:"#;
    let place = running(("          env:", hook));
    let saved = place.file.with_file_name("plan.json");
    let recording = place.file.with_file_name("recording.json");
    place.tool("record", &["--out", &recording.to_string_lossy()]).expect(0);
    for format in ["text", "json", "markdown", "html"] {
        let flags = [ADOPT, "-vv", "--format", format, "--out", &saved.to_string_lossy()];
        let plan = place.tool("plan", &flags).expect(3);
        let said = plan.stdout + &plan.stderr;
        assert!(said.contains("preStop") && !said.contains("hunter2"), "{said}");
    }
    for file in [&place.file, &saved, &recording] {
        assert!(!fs::read_to_string(file).expect("a file").contains("hunter2"), "{}", file.display());
    }
    let plan = place.tool("plan", &[ADOPT]);
    let command = plan.stdout.split('`').find(|span| span.starts_with("kubectl ")).expect("a command");
    says(&place.types(command).expect(0), &["PIN=hunter2"]);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_annotation_cannot_choose_the_path_of_a_request() {
    let place = running((
        "StatefulSet\nmetadata: { ",
        "StatefulSet\nmetadata: { annotations: { meta.helm.sh/release-name: x }, ",
    ));
    let path = format!("{}/configmaps/mark", place.namespace);
    place.kubectl(&["annotate", "sts/kv", &format!("meta.helm.sh/release-namespace={path}#")]).expect(0);
    says(&place.tool("plan", &[ADOPT, "--allow-downtime"]).expect(0), &["Helm release `x` was not found"]);
    if let Some(log) = audit_log() {
        assert!(!fs::read_to_string(log).expect("the audit log").contains(&format!("/namespaces/{path}")));
    }
}
