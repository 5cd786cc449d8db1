//! Tests a stack that has the same name as an Application of a real Argo CD 2.

use serde_json::Value;

use crate::{
    harness::{
        argo_cd::ArgoCd,
        changing::members,
        kubernetes::{Place, says},
        snapshots::{ALLOWED, saved},
    },
    members::earlier::binary,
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

fn created_grown_and_restored() {
    let place = Place::with_namespace("shop", &members(1));
    let argo = ArgoCd::beside(&place);
    place.apply(&[]);
    place.etcdctl(&["put", "key", "old"]).expect(0);
    argo.prunes_only_a_decoy(&place, &[]);
    place.write(&members(2));
    place.apply(&[]);
    let snapshot = saved(&place);
    place.etcdctl(&["put", "key", "new"]).expect(0);
    place.apply(&[&["--restore", &snapshot], &ALLOWED[..]].concat());
    assert_eq!(place.unprotected(KINDS), Vec::<String>::new());
    // Without their StatefulSet, pods and PVCs have nothing but their own annotations.
    place.kubectl(&["delete", "statefulset", &place.name, "--cascade=orphan"]).expect(0);
    argo.prunes_only_a_decoy(&place, &[]);
    place.apply(&[]);
    place.is_settled(2);
    says(&place.etcdctl(&["get", "key"]), &["old"]);
}

fn protected_later() {
    let mut place = Place::new("shop", &members(1));
    let current = std::mem::replace(&mut place.program, binary("834a619"));
    place.apply(&[]);
    let pods = place.pods();
    place.program = current;
    place.apply(&[]);
    let argo = ArgoCd::beside(&place);
    argo.prunes_only_a_decoy(&place, &[]);
    // New PVCs come from the earlier template, and then the StatefulSet is recreated.
    for more in ["", "[storage]\nclass = \"local\"\n"] {
        place.write(&format!("{}{more}", members(2)));
        place.apply(&[]);
    }
    assert_eq!(place.unprotected(KINDS), Vec::<String>::new());
    // The record of the earlier template is exposed meanwhile. The controller writes it again.
    argo.prunes_only_a_decoy(&place, &["controllerrevisions"]);
    place.is_settled(2);
    assert_eq!(place.pods()[..1], pods);
}

#[test]
#[ignore = "needs a real Kubernetes, Argo CD and earlier releases: make soak"]
fn soak_argo_cd_does_not_prune_a_stack_named_like_its_application() {
    created_grown_and_restored();
    protected_later();
}
