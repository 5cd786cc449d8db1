//! Tests restoring keys into a running cluster with the commands that the tool prints.

use serde_json::json;

use crate::harness::{
    changing::bootstrapped,
    kubernetes::{Ended, Place, says, wait_until},
    load::Load,
    own_cluster::own,
    second::Second,
    snapshots::saved,
    typing::after,
};

impl Place {
    /// Returns the revision.
    pub fn put(&self, arguments: &[&str]) -> i64 {
        let response = self.etcdctl(&[&["put", "-w", "json"], arguments].concat()).expect(0).json();
        response["header"]["revision"].as_i64().expect("a revision")
    }

    /// Types the command that follows these words.
    #[track_caller]
    pub fn follows(&self, ended: &Ended, words: &str) -> Ended {
        let lines = after(&ended.stdout, words);
        let command = lines
            .first()
            .and_then(|line| line.find("etcdctl-stack ").or(line.find("kubectl ")).map(|at| &line[at..]));
        self.types(command.unwrap_or_else(|| panic!("no command after `{words}` in\n{}", ended.stdout)))
    }
}

#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn deleted_prefix_is_found_and_restored_under_load() {
    let place = bootstrapped("undo", 3);
    let load = Load::start(&place);
    for key in ["/app/a", "/app/again", "/app/b c\u{1b}[31m", "/app/written", "/apple"] {
        place.put(&[key, "a-known-value"]);
    }
    let lease = place.etcdctl(&["lease", "grant", "600"]).expect(0).stdout;
    let before = place.put(&["/app/lock", "held", "--lease", lease.split(' ').nth(1).expect("an ID")]);
    place.etcdctl(&["del", "--prefix", "/app/"]).expect(0);
    place.put(&["/app/written", "newer"]);
    let pods = place.pods();

    let changes = place.tool("changes", &["--deleted"]).expect(0);
    says(&changes, &["5 deleted", "/app/a"]);
    let plan = place.follows(&changes, "To put back").expect(0);
    says(&plan, &["--planned-at"]);
    let listed = place.tool("plan", &["--restore", &format!("@{before}"), "--prefix", "/app/", "-v"]);
    says(&listed, &[r"/app/b\x20c\x1b[31m"]);
    // The approval holds, and what a client does after the plan stays.
    place.put(&["/app/again", "for a moment"]);
    place.etcdctl(&["del", "/app/again"]).expect(0);
    let applied = place.follows(&plan, "Apply it:").expect(0);
    says(&applied, &["`/app/again`"]);
    let all = |place: &Place| place.etcdctl(&["get", "--prefix", "/app/", "--print-value-only"]).stdout;
    assert_eq!(all(&place), "a-known-value\na-known-value\nnewer\n");
    let journal = place.kubectl(&["get", "configmaps", "-o", "yaml"]).expect(0);
    for ended in [changes, plan, listed, applied, journal] {
        let text = ended.stdout + &ended.stderr;
        assert!(!text.contains("a-known-value") && !text.contains('\u{1b}'), "{text}");
    }

    place.put(&["/app/extra", "newer"]);
    let (snapshot, point) = (saved(&place), format!("@{before}"));
    let refused = |flags: &[&str], code, words: &str| says(&place.tool("plan", flags).expect(code), &[words]);
    refused(&["--restore", "@99999999", "--prefix", "/app/"], 3, "is in the future");
    refused(&["--restore", "@2026-01-01T10:00:00", "--prefix", "/app/"], 1, "zone");
    refused(&["--restore", &point, "--prefix", ""], 1, "empty");
    let now = place.put(&["other", "1"]).to_string();
    place.etcdctl(&["compact", &now]).expect(0);
    refused(&["--restore", &point, "--prefix", "/app/"], 3, &format!("`@{now}`"));

    // A snapshot has the history that etcd had.
    let overwrite = ["--restore", &format!("{snapshot}{point}"), "--prefix", "/app/", "--overwrite"];
    says(&place.apply_amid_changes(&overwrite).expect(3), &["--allow-rollback"]);
    place.apply(&[&overwrite[..], &["--allow-rollback"]].concat());
    assert_eq!(all(&place), "a-known-value\n".repeat(4));
    load.finish("putting keys back");
    assert_eq!(place.pods(), pods);
    place.is_settled(3);
}

#[test]
#[ignore = "needs a real Kubernetes: make soak"]
fn soak_prefix_restore_returns_config_maps_to_an_api_server_without_a_restart() {
    if own("CLUSTER_SECOND", "a second API server").is_none() {
        return;
    }
    let place = bootstrapped("registry", 1);
    let (server, pods) = (Second::upon(&place), place.pods());
    for name in ["one", "two"] {
        let created = || server.kubectl(&["create", "configmap", name, "--from-literal=colour=green"]);
        wait_until("the default namespace exists", 30, || created().code == 0);
    }
    let listed = || server.kubectl(&["get", "configmaps", "-o", "json"]).expect(0).json()["items"].clone();
    let content = || {
        let all = listed().as_array().cloned().unwrap_or_default();
        json!(all.iter().map(|one| [&one["metadata"]["uid"], &one["data"]]).collect::<Vec<_>>())
    };
    let before = content();
    place.etcdctl(&["del", "--prefix", "/registry/configmaps/"]).expect(0);
    assert_eq!(listed(), json!([]));

    let changes = place.tool("changes", &["--prefix", "/registry/configmaps/", "--deleted"]).expect(0);
    place.follows(&place.follows(&changes, "To put back").expect(0), "Apply it:").expect(0);
    assert_eq!((content(), before[1][1]["colour"].clone()), (before, json!("green")));
    server.kubectl(&["label", "configmap", "one", "still=writable"]).expect(0);
    assert_eq!(place.pods(), pods);
}
