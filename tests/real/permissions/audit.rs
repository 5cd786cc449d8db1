//! Uses the API server's audit log to check which writes and dry runs `plan` and `apply` send.

use std::fs;

use crate::harness::{
    audit::{lines, writes},
    kubernetes::Place,
    link::Link,
};

#[test]
#[ignore = "needs a real Kubernetes: make test"]
fn plan_writes_nothing_and_repeated_apply_writes_only_the_lease_and_journal() {
    let Some(log) = crate::harness::own_cluster::audit_log() else { return };
    let place = Place::new("audit", "[cluster]\nmembers = 1\n");
    let start = lines(&log);
    place.tool("plan", &[]).expect(0);
    assert_eq!(
        writes(&log, start, &place.namespace),
        Vec::<String>::new(),
        "plan before the namespace exists"
    );

    place.tool("apply", &["--auto-approve"]).expect(0);
    let applied = writes(&log, start, &place.namespace);
    assert!(
        applied.iter().any(|line| line.starts_with("patch statefulsets/audit")),
        "the log sees writes: {applied:?}"
    );

    let start = lines(&log);
    let (link, kubeconfig) = Link::to_api_server(&place, 0);
    place.tool("plan", &["--kubeconfig", &kubeconfig]).expect(0);
    // A plan without changes may skip the peer port, but `status` always checks it.
    assert!(link.connections() <= 3, "all requests share one connection, and each port gets at most one");
    assert!(place.status()["members"][0]["tls"]["peer"].is_object(), "{:#}", place.status());
    assert_eq!(
        writes(&log, start, &place.namespace),
        Vec::<String>::new(),
        "plan and status of a running stack"
    );

    let start = lines(&log);
    place.tool("apply", &["--auto-approve"]).expect(0);
    let second = writes(&log, start, &place.namespace);
    let others: Vec<&String> = second
        .iter()
        .filter(|line| !line.ends_with("leases/audit-lock") && !line.ends_with("configmaps/audit-journal"))
        .collect();
    assert!(others.is_empty(), "a second apply wrote {others:?}");
}

/// A plan skips its dry-runs if everything is as it was applied. The server's defaults must not
/// prevent that, and an entry that has left the stack file must.
#[test]
#[ignore = "needs a real Kubernetes: make test-all"]
fn plan_skips_dry_runs_if_nothing_changed_but_still_detects_removed_settings() {
    let removable = [
        "enable-pprof = \"true\"\n",
        ", \"kubernetes.io/os\" = \"linux\"",
        ", effect = \"NoSchedule\"",
        "allow_clients = [{ podSelector = {} }]\n",
    ];
    let [option, label, effect, clients] = removable;
    let arch = if cfg!(target_arch = "aarch64") { "arm64" } else { "amd64" };
    let all = format!(
        "[cluster]\nmembers = 1\n[etcd.extra_args]\n{option}[network]\npolicy = true\n{clients}\
         [placement]\nnode_selector = {{ \"kubernetes.io/arch\" = \"{arch}\"{label} }}\n\
         tolerations = [{{ key = \"etcd\", operator = \"Exists\"{effect} }}]\n"
    );
    let place = Place::new("removals", &all);
    place.tool("apply", &["--auto-approve"]).expect(0);
    if let Some(log) = crate::harness::own_cluster::audit_log() {
        let dry_runs = |flags: &[&str]| {
            let start = lines(&log);
            place.tool("plan", flags).expect(0);
            let text = fs::read_to_string(&log).expect("the audit log");
            let ours = format!("/namespaces/{}/", place.namespace);
            text.lines()
                .skip(start)
                .filter(|line| line.contains(&ours) && line.contains("dryRun=All"))
                .count()
        };
        assert_eq!(dry_runs(&["--detailed-exitcode"]), 0);
        assert_ne!(dry_runs(&["--detailed-exitcode", "--verify"]), 0);
    }
    for entry in removable {
        place.write(&all.replace(entry, ""));
        let shown = place.tool("plan", &[]).stdout;
        assert!(shown.contains("1 to change"), "{entry}: {shown}");
        // Admission may refuse a pod for what it lacks.
        assert_eq!(shown.contains("Pod dry-run ok"), entry != clients, "{entry}: {shown}");
    }
}
