//! A stack beside a real Argo CD 2 that has an application with the stack's name.

use std::{
    io::{BufRead, BufReader},
    path::Path,
    process::{Child, Command, Stdio},
};

use serde_json::Value;

use crate::{
    data::restoring::{ALLOWED, saved},
    harness::{
        changing::members,
        kubernetes::{Place, kubectl, says, wait_until},
    },
    members::earlier::releases,
};

const KINDS: &str = "service,statefulset,secret,configmap,pvc,pdb,pod";

impl Place {
    /// The stack's objects of these kinds.
    fn objects(&self, kinds: &str) -> Vec<Value> {
        let selector = format!("etcdctl-stack/stack={}", self.name);
        let list = self.kubectl(&["get", kinds, "-l", &selector, "-o", "json"]).expect(0).json();
        list["items"].as_array().cloned().unwrap_or_default()
    }

    /// Those of them that Argo CD may prune, as `Kind/name`.
    pub fn unprotected(&self, kinds: &str) -> Vec<String> {
        let mut objects = self.objects(kinds);
        objects.retain(|one| {
            one["metadata"]["annotations"]["argocd.argoproj.io/sync-options"] != "Prune=false,Delete=false"
        });
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        objects
            .iter()
            .map(|one| format!("{}/{}", text(&one["kind"]), text(&one["metadata"]["name"])))
            .collect()
    }
}

/// Argo CD, until it is dropped.
pub struct ArgoCd(Child);

impl ArgoCd {
    fn beside(place: &Place) -> ArgoCd {
        ArgoCd::start(&[&place.name, &place.namespace])
    }

    /// With an application that syncs this Git repository, and tracks by `label` or `annotation`.
    pub fn syncing(place: &Place, name: &str, repository: &Path, tracking: &str) -> ArgoCd {
        ArgoCd::start(&[name, &place.namespace, &repository.to_string_lossy(), tracking])
    }

    fn start(arguments: &[&str]) -> ArgoCd {
        let mut script = Command::new(std::env::var("CLUSTER_ARGO_CD").expect("tests/cluster/enter sets it"));
        script.args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut argo = ArgoCd(script.spawn().expect("the script starts"));
        let first = BufReader::new(argo.0.stdout.take().expect("piped")).lines().next();
        assert_eq!(first.and_then(Result::ok).as_deref(), Some("synced"));
        argo
    }

    /// Waits until Argo CD has pruned a decoy with the stack's label, and checks that it has never
    /// deleted anything else in the namespace, except resources of these kinds.
    #[track_caller]
    fn prunes_only_a_decoy(&self, place: &Place, except: &[&str]) {
        place.kubectl(&["create", "configmap", "decoy"]).expect(0);
        place
            .kubectl(&["label", "configmap", "decoy", &format!("app.kubernetes.io/instance={}", place.name)])
            .expect(0);
        wait_until("the decoy is pruned", 180, || place.uid("configmap", "decoy").is_empty());
        let log = std::fs::read_to_string(std::env::var("CLUSTER_AUDIT_LOG").expect("an audit log"))
            .expect("readable");
        let lines = log.lines().filter(|line| line.contains(r#""userAgent":"argo"#));
        let requests = lines.filter_map(|line| serde_json::from_str::<Value>(line).ok());
        let deletions = requests
            .filter(|one| one["verb"] == "delete" && one["objectRef"]["namespace"] == place.namespace);
        let deletions =
            deletions.filter(|one| !except.iter().any(|kind| one["objectRef"]["resource"] == *kind));
        let mut deleted: Vec<Value> = deletions.map(|one| one["objectRef"]["name"].clone()).collect();
        deleted.dedup();
        assert_eq!(deleted, ["decoy"]);
    }
}

impl Drop for ArgoCd {
    fn drop(&mut self) {
        // Waiting closes its input, which ends it.
        self.0.wait().expect("our own child");
    }
}

fn created_grown_and_restored() {
    let place = Place::new("shop", &members(1));
    kubectl(&["create", "namespace", &place.namespace]).expect(0);
    let argo = ArgoCd::beside(&place);
    place.apply(&[]);
    place.etcdctl(&["put", "key", "old"]).expect(0);
    argo.prunes_only_a_decoy(&place, &[]);
    place.write(&members(3));
    place.apply(&[]);
    let snapshot = saved(&place);
    place.etcdctl(&["put", "key", "new"]).expect(0);
    place.apply(&[&["--restore", &snapshot], &ALLOWED[..]].concat());
    assert_eq!(place.unprotected(KINDS), Vec::<String>::new());
    // Without their StatefulSet, pods and claims have nothing but their own annotations.
    place.kubectl(&["delete", "statefulset", &place.name, "--cascade=orphan"]).expect(0);
    argo.prunes_only_a_decoy(&place, &[]);
    place.apply(&[]);
    place.is_settled(3);
    says(&place.etcdctl(&["get", "key"]), &["old"]);
}

fn protected_later() {
    let mut place = Place::new("shop", &members(1));
    let current = std::mem::replace(&mut place.program, releases().pop().expect("a release"));
    place.apply(&[]);
    let pods = place.pods();
    place.program = current;
    place.apply(&[]);
    let argo = ArgoCd::beside(&place);
    argo.prunes_only_a_decoy(&place, &[]);
    // New claims come from the earlier template, and then the StatefulSet is recreated.
    for more in ["", "[storage]\nclass = \"local\"\n"] {
        place.write(&format!("{}{more}", members(3)));
        place.apply(&[]);
    }
    assert_eq!(place.unprotected(KINDS), Vec::<String>::new());
    // The record of the earlier template is exposed meanwhile. The controller writes it again.
    argo.prunes_only_a_decoy(&place, &["controllerrevisions"]);
    place.is_settled(3);
    assert_eq!(place.pods()[..1], pods);
}

#[test]
#[ignore = "needs a real Kubernetes, Argo CD and earlier releases: make soak"]
fn soak_argo_cd_prunes_nothing_of_a_stack_with_the_name_of_its_application() {
    created_grown_and_restored();
    protected_later();
}
