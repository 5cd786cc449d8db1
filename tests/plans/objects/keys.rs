//! Checks the mapping from Kubernetes fields to the stack file keys that set them.

use etcdctl_stack::{desired::keys, plan::differences, value::object::Kind};

use crate::harness::worlds::stack;

/// Lines of a stack file, a field that they change, and the key in them. In a field, `POD` stands for the
/// spec of the pod template, and `ETCD` for its etcd container.
type Row = (&'static str, &'static str, &'static str);

const STATEFUL_SET: &[Row] = &[
    ("[cluster]\nmembers = 5", "spec.replicas", "cluster.members"),
    ("[cluster]\nversion = \"3.6.15\"", "ETCD.image", "cluster.version"),
    ("[image]\nrepository = \"example.com/etcd\"", "ETCD.image", "image.repository"),
    ("[image]\ntag = \"v3.6.15\"", "ETCD.image", "image.tag"),
    ("[resources]\nrequests = { cpu = \"1\" }", "ETCD.resources.requests.cpu", "resources.requests"),
    ("[resources]\nlimits = { memory = \"4Gi\" }", "ETCD.resources.limits.memory", "resources.limits"),
    ("[etcd]\nquota = \"1Gi\"", "ETCD.args[--quota-backend-bytes]", "etcd.quota"),
    ("[etcd]\nauto_compaction = \"7h\"", "ETCD.args[--auto-compaction-retention]", "etcd.auto_compaction"),
    (
        "[etcd]\nauto_compaction = \"7 revisions\"",
        "ETCD.args[--auto-compaction-mode]",
        "etcd.auto_compaction",
    ),
    ("[etcd]\nheartbeat = \"150ms\"", "ETCD.args[--heartbeat-interval]", "etcd.heartbeat"),
    ("[etcd]\nelection_timeout = \"2s\"", "ETCD.args[--election-timeout]", "etcd.election_timeout"),
    ("[etcd]\nsnapshot_count = 20000", "ETCD.args[--snapshot-count]", "etcd.snapshot_count"),
    ("[etcd]\nmax_request = \"2Mi\"", "ETCD.args[--max-request-bytes]", "etcd.max_request"),
    ("[etcd]\nlog_level = \"warn\"", "ETCD.args[--log-level]", "etcd.log_level"),
    (
        "[storage]\nsize = \"16Gi\"",
        "spec.volumeClaimTemplates[data].spec.resources.requests.storage",
        "storage.size",
    ),
    ("[storage]\nsize = \"2Gi\"", "ETCD.args[--quota-backend-bytes]", "storage.size"),
    ("[storage]\nclass = \"fast\"", "spec.volumeClaimTemplates[data].spec.storageClassName", "storage.class"),
    ("[pod]\nrun_as_user = 0", "POD.securityContext.runAsUser", "pod.run_as_user"),
    ("[pod]\nfs_group = 7", "POD.securityContext.fsGroup", "pod.fs_group"),
    (
        "[service]\nadvertised_address = \"etcd.example.com\"",
        "ETCD.args[--advertise-client-urls]",
        "service.advertised_address",
    ),
    ("[pod]\nlabels = { team = \"db\" }", "spec.template.metadata.labels.team", "pod.labels"),
    ("[pod]\nannotations = { team = \"db\" }", "spec.template.metadata.annotations.team", "pod.annotations"),
    ("[pod]\ntermination_grace = \"90s\"", "POD.terminationGracePeriodSeconds", "pod.termination_grace"),
    ("[pod]\nservice_account = \"etcd\"", "POD.serviceAccountName", "pod.service_account"),
    ("[placement]\nnode_selector = { disk = \"ssd\" }", "POD.nodeSelector.disk", "placement.node_selector"),
    (
        "[[placement.tolerations]]\nkey = \"a\"\noperator = \"Exists\"",
        "POD.tolerations",
        "placement.tolerations",
    ),
    ("[placement]\npriority_class = \"high\"", "POD.priorityClassName", "placement.priority_class"),
];

const SERVICE: &[Row] = &[
    ("[service]\nip_family_policy = \"PreferDualStack\"", "spec.ipFamilyPolicy", "service.ip_family_policy"),
    ("labels = { team = \"db\" }", "metadata.labels.team", "stack.labels"),
    ("[service]\ntype = \"LoadBalancer\"", "spec.type", "service.type"),
    (
        "[service]\ntype = \"LoadBalancer\"\nsource_ranges = [\"10.0.0.0/8\"]",
        "spec.loadBalancerSourceRanges",
        "service.source_ranges",
    ),
];

const BUDGET: &[Row] = &[("[cluster]\nmembers = 5", "spec.minAvailable", "cluster.members")];

#[test]
fn changed_field_maps_back_to_the_stack_file_key_that_set_it() {
    maps_back(Kind::StatefulSet, STATEFUL_SET);
    maps_back(Kind::Service, SERVICE);
    maps_back(Kind::PodDisruptionBudget, BUDGET);
    assert_eq!(keys(Kind::Service, "spec.selector"), [""; 0]);
    assert_eq!(keys(Kind::PersistentVolumeClaim, "spec.resources.requests.storage"), ["storage.size"]);
}

fn maps_back(kind: Kind, rows: &[Row]) {
    let before = stack("");
    for (lines, field, key) in rows {
        let field = field.replace("ETCD", "POD.containers[etcd]").replace("POD", "spec.template.spec");
        let after = stack(lines);
        let pairs = before.objects().into_iter().zip(after.objects()).filter(|(one, _)| one.key.kind == kind);
        let changed: Vec<String> =
            pairs.flat_map(|(one, other)| differences(&one.body, &other.body)).map(|one| one.path).collect();
        let found = changed.iter().find(|path| path.starts_with(&field) || field.starts_with(*path));
        let found = found.unwrap_or_else(|| panic!("{lines} changes no {field}: {changed:?}"));
        assert!(
            keys(kind, &field).contains(key) && keys(kind, found).contains(key) || found.len() < field.len(),
            "{key}: {found}"
        );
    }
}
