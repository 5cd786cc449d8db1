//! `bitnami/etcd`: <https://github.com/bitnami/charts/blob/main/bitnami/etcd/values.yaml>.

use serde_json::{Map, Value, json};

use super::{
    Chart, image,
    pods::{affinity, no_limit, variables, volume},
    tls::{clients, existing, peers},
    transfer::Transfer,
    typed::{class, first, is_on, limits, names, off, same, seconds, text},
};

const PROBES: &str = "members have probes of their own; see `[probes]`";

pub const CHART: Chart = Chart {
    name: "bitnami/etcd",
    keys: &[
        ("fullnameOverride", "stack.name", same),
        ("nameOverride", "stack.name", same),
        ("namespaceOverride", "stack.namespace", same),
        ("commonLabels", "stack.labels", same),
        ("commonAnnotations", "stack.annotations", same),
        ("replicaCount", "cluster.members", same),
        ("clusterDomain", "cluster.domain", same),
        ("image.pullPolicy", "image.pull_policy", same),
        ("image.pullSecrets", "image.pull_secrets", names),
        ("global.imagePullSecrets", "image.pull_secrets", names),
        ("persistence.size", "storage.size", same),
        ("global.storageClass", "storage.class", class),
        ("persistence.storageClass", "storage.class", class),
        ("global.defaultStorageClass", "storage.class", class),
        ("persistence.accessModes", "storage.access_mode", first),
        ("resources.requests", "resources.requests", same),
        ("resources.limits", "resources.limits", limits),
        ("service.ports.client", "ports.client", same),
        ("containerPorts.peer", "ports.peer", same),
        ("containerPorts.metrics", "ports.metrics", same),
        ("service.type", "service.type", same),
        ("service.nodePorts.client", "service.node_port", same),
        ("service.annotations", "service.annotations", same),
        ("service.loadBalancerClass", "service.load_balancer_class", same),
        ("service.loadBalancerSourceRanges", "service.source_ranges", same),
        ("nodeSelector", "placement.node_selector", same),
        ("tolerations", "placement.tolerations", same),
        ("priorityClassName", "placement.priority_class", same),
        ("topologySpreadConstraints", "placement.topology_spread", same),
        ("podLabels", "pod.labels", same),
        ("serviceAccount.name", "pod.service_account", same),
        ("containerSecurityContext.runAsUser", "pod.run_as_user", same),
        ("podSecurityContext.fsGroup", "pod.fs_group", same),
        ("terminationGracePeriodSeconds", "pod.termination_grace", seconds),
        ("extraVolumes", "pod.extra_volumes", same),
        ("extraVolumeMounts", "pod.extra_volume_mounts", same),
        ("livenessProbe.enabled", "probes.liveness", same),
        ("maxProcs", "etcd.extra_env.GOMAXPROCS", same),
        ("pdb.create", "disruption.budget", off),
        ("metrics.podMonitor.enabled", "monitoring.pod_monitor", same),
        ("metrics.podMonitor.additionalLabels", "monitoring.labels", same),
        ("metrics.prometheusRule.enabled", "monitoring.rules", same),
        ("metrics.prometheusRule.additionalLabels", "monitoring.labels", same),
    ],
    others: &[version, memory, storage, access, peers, placement, options, annotations, network, defragment],
    no_place: &[
        (&["auth.rbac", "usePasswordFiles"], "clients have a certificate instead of a password"),
        (&["auth.token"], "clients have a certificate, and need no token"),
        (&["configuration", "existingConfigmap"], "write its options under `[etcd]`"),
        (&["containerPorts"], "members listen on the port of the Service"),
        (&["containerSecurityContext", "podSecurityContext"], "members always run without privileges"),
        (&["disasterRecovery"], "name a bucket and a schedule under `[backup]`"),
        (&["extraDeploy", "serviceAccount"], "create these objects yourself"),
        (&["extraEnvVarsCM"], "write its variables under `[etcd.extra_env]`"),
        (&["extraEnvVarsSecret"], "a stack file holds no secrets; mount it with `pod.extra_volumes`"),
        (&["global.imageRegistry", "image"], "members run etcd's own image; set `image.repository` to a mirror"),
        (&["initialClusterToken"], "a new cluster gets a token of its own"),
        (&["livenessProbe", "readinessProbe", "startupProbe"], PROBES),
        (&["customLivenessProbe", "customReadinessProbe", "customStartupProbe"], PROBES),
        (&["metrics", "networkPolicy", "persistence", "service"], "there is no such option here"),
        (&["nodeAffinityPreset", "podAffinityPreset"], "write the rule as `placement.affinity`"),
        (&["pdb"], "the budget always keeps a quorum running"),
        (&["podManagementPolicy", "updateStrategy"], "members start together, and restart one at a time"),
        (&["preUpgradeJob"], ""),
        (&["resourcesPreset"], "write the amounts under `[resources]`"),
        (&["startFromSnapshot"], "use `apply --restore SNAPSHOT` when you create the cluster"),
        (&["volumePermissions"], "not needed; the volumes are new"),
        (
            &[
                "args",
                "automountServiceAccountToken",
                "command",
                "diagnosticMode",
                "extraVolumeClaimTemplates",
                "global",
                "hostAliases",
                "initContainers",
                "kubeVersion",
                "lifecycleHooks",
                "runtimeClassName",
                "schedulerName",
                "shareProcessNamespace",
                "sidecars",
            ],
            "there is no such option here",
        ),
    ],
    // Those that matter even if they are not set, and those that are not worth a line.
    defaults: "
        replicaCount: 1
        auth:
          rbac: { create: true, allowNoneAuthentication: true }
          token:
            { enabled: true, type: jwt, signMethod: RS256, ttl: 10m, privateKey: { filename: jwt-token.pem } }
        containerPorts: { client: 2379 }
        containerSecurityContext:
          enabled: true
          runAsGroup: 1001
          runAsNonRoot: true
          readOnlyRootFilesystem: true
          capabilities: { drop: [ALL] }
          seccompProfile: { type: RuntimeDefault }
        global: { compatibility: { openshift: { adaptSecurityContext: auto } } }
        image: { registry: docker.io, repository: bitnami/etcd }
        initialClusterToken: etcd-cluster-k8s
        livenessProbe: &probe
          { initialDelaySeconds: 60, periodSeconds: 30, timeoutSeconds: 5, successThreshold: 1, failureThreshold: 5 }
        readinessProbe: { <<: *probe, enabled: true, periodSeconds: 10 }
        metrics: { podMonitor: { namespace: monitoring, interval: 30s, scrapeTimeout: 30s, scheme: http } }
        networkPolicy: { allowExternalEgress: true }
        pdb: { minAvailable: 51% }
        podManagementPolicy: Parallel
        podSecurityContext: { enabled: true, fsGroupChangePolicy: Always }
        resourcesPreset: micro
        service:
          { enabled: true, externalTrafficPolicy: Cluster, sessionAffinity: None, ports: { peer: 2380, metrics: 9090 } }
        serviceAccount: { create: true }
        updateStrategy: { type: RollingUpdate }
        usePasswordFiles: true
    ",
};

/// Its image starts etcd by a script, so members can't run it. They get the same version.
fn version(values: &mut Transfer) {
    let tag = values.take("image.tag").map(|tag| text(&tag)).unwrap_or_default();
    image::choose(values, "", &tag, ["", "image.tag"]);
}

fn defragment(values: &mut Transfer) {
    let schedule = "defrag.cronjob.schedule";
    match (values.take_switch("defrag.enabled"), values.take(schedule)) {
        (true, at) => {
            values.set("maintenance.defragment", at.unwrap_or_else(|| "0 0 * * *".into()), schedule, "")
        }
        (false, Some(_)) => values.leave(schedule, "has no effect without `defrag.enabled`"),
        (false, None) => {}
    }
}

/// Without limits of one's own, the chart sets low ones, and a stack has better ones.
fn memory(values: &mut Transfer) {
    if values.draft.get("resources", "requests").is_some() {
        no_limit(values);
    }
}

fn storage(values: &mut Transfer) {
    if values.take("persistence.enabled").is_some_and(|enabled| !is_on(&enabled)) {
        volume(values, "persistence.enabled");
    }
    let policy = values.take("persistentVolumeClaimRetentionPolicy").unwrap_or_default();
    if is_on(&policy["enabled"]) {
        for (when, key) in [("whenScaled", "storage.on_scale_down"), ("whenDeleted", "storage.on_destroy")] {
            let from = format!("persistentVolumeClaimRetentionPolicy.{when}");
            values.set(key, text(&policy[when]).to_lowercase(), &from, "");
        }
    }
}

/// Clients of the chart log in as `root` with a password, unless that is switched off. Here, `root`
/// is the tool itself, and clients need a certificate.
fn access(values: &mut Transfer) {
    // Older versions call it `enabled`.
    let enabled = values.take("auth.rbac.enabled").map(|enabled| is_on(&enabled));
    let has_password = values.take_switch("auth.rbac.create");
    if !enabled.unwrap_or(has_password) {
        return clients(values);
    }
    let is_secure = values.take_switch("auth.client.secureTransport");
    for part in ["enableAuthentication", "useAutoTLS"] {
        values.take(&format!("auth.client.{part}"));
    }
    if existing(values, "client", is_secure) {
        let why = "set `tls.existing.operator_secret` to a certificate for `root`, then add `[auth]`";
        return values.leave("auth.rbac.create", why);
    }
    let note = "clients need this certificate instead of the password of `root`";
    values.set("tls.users", json!([{ "name": "app" }]), "auth.rbac.create", note);
    values.set("auth.enabled", true, "auth.rbac.create", "");
    values.set("auth.users", json!([{ "name": "app", "roles": ["root"] }]), "", "with access to all keys");
}

/// The presets have no effect next to rules of one's own.
fn placement(values: &mut Transfer) {
    let nodes = values.take("podAntiAffinityPreset");
    affinity(values);
    if let Some(nodes) = nodes.filter(|_| values.draft.get("placement", "affinity").is_none()) {
        let nodes = if nodes == "hard" { "required" } else { "preferred" };
        values.set("placement.nodes", nodes, "podAntiAffinityPreset", "");
    }
}

fn options(values: &mut Transfer) {
    let names = [
        ("autoCompactionMode", "auto-compaction-mode"),
        ("autoCompactionRetention", "auto-compaction-retention"),
        ("logLevel", "log-level"),
    ];
    for (path, name) in names {
        if let Some(value) = values.take(path) {
            values.set_option(name, &value, path);
        }
    }
    if values.take_switch("image.debug") {
        values.set_option("log-level", &json!("debug"), "image.debug");
    }
    variables(values, "extraEnvVars");
}

/// With metrics, the chart also tells a Prometheus without an operator where to find them.
fn annotations(values: &mut Transfer) {
    let paths = ["podAnnotations", "metrics.podAnnotations"];
    let [given, of_metrics] = paths.map(|path| values.take(path).unwrap_or_default());
    let has_metrics = values.take_switch("metrics.enabled");
    let from = [("podAnnotations", !given.is_null()), ("metrics.enabled", has_metrics)];
    let mut parts = vec![given];
    if has_metrics {
        let port = values.draft.get("ports", "metrics").map_or("2381", |row| &row.value);
        parts.extend([of_metrics, json!({ "prometheus.io/scrape": "true", "prometheus.io/port": port })]);
    }
    let all = parts.iter().filter_map(Value::as_object).flatten();
    let all: Map<String, Value> = all.map(|(name, value)| (name.clone(), value.clone())).collect();
    if !all.is_empty() {
        let from: Vec<&str> =
            from.into_iter().filter_map(|(path, is_used)| is_used.then_some(path)).collect();
        values.set("pod.annotations", all, &from.join(", "), "");
    }
}

fn network(values: &mut Transfer) {
    let [enabled, external] = ["enabled", "allowExternal"]
        .map(|name| values.take(&format!("networkPolicy.{name}")).map(|on| is_on(&on)));
    let [namespaces, pods] = ["ingressNSMatchLabels", "ingressNSPodMatchLabels"]
        .map(|name| values.take(&format!("networkPolicy.{name}")));
    if enabled == Some(false) || enabled.or(external).is_none() {
        return;
    }
    values.set("network.policy", true, "networkPolicy.enabled", "");
    if external == Some(false) {
        let label = format!("{}-client", values.name());
        let mut allowed = vec![json!({ "podSelector": { "matchLabels": { label: "true" } } })];
        if let Some(namespaces) = namespaces {
            let mut source = json!({ "namespaceSelector": { "matchLabels": namespaces } });
            if let Some(pods) = pods {
                source["podSelector"] = json!({ "matchLabels": pods });
            }
            allowed.push(source);
        }
        values.set("network.allow_clients", allowed, "networkPolicy.allowExternal", "");
    }
}
