//! Runs a real Argo CD for the duration of one test.

use std::{path::Path, process::Command};

use serde_json::Value;

use crate::harness::{
    kubernetes::{Place, wait_until},
    script::Script,
};

/// Argo CD, until it is dropped.
pub struct ArgoCd {
    _script: Script,
}

impl ArgoCd {
    pub fn beside(place: &Place) -> ArgoCd {
        ArgoCd::start(&[&place.name, &place.namespace])
    }

    /// With an application that syncs this Git repository, and tracks by `label` or `annotation`.
    pub fn syncing(place: &Place, name: &str, repository: &Path, tracking: &str) -> ArgoCd {
        ArgoCd::start(&[name, &place.namespace, &repository.to_string_lossy(), tracking])
    }

    fn start(arguments: &[&str]) -> ArgoCd {
        let mut command =
            Command::new(std::env::var("CLUSTER_ARGO_CD").expect("tests/cluster/enter sets it"));
        let (script, first_line) = Script::start(command.args(arguments));
        assert_eq!(first_line, "synced");
        ArgoCd { _script: script }
    }

    /// Waits until Argo CD has pruned a decoy with the stack's label, and checks that it has never
    /// deleted anything else in the namespace, except resources of these kinds.
    #[track_caller]
    pub fn prunes_only_a_decoy(&self, place: &Place, except: &[&str]) {
        self.prunes_only_a_decoy_of(&place.name, place, except);
    }

    /// The same for an application with this name.
    #[track_caller]
    pub fn prunes_only_a_decoy_of(&self, application: &str, place: &Place, except: &[&str]) {
        place.kubectl(&["create", "configmap", "decoy"]).expect(0);
        place
            .kubectl(&["label", "configmap", "decoy", &format!("app.kubernetes.io/instance={application}")])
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
