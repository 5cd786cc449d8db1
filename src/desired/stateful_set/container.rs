//! The etcd container: environment, ports, probes and mounts.

use serde_json::{Value, json};

use super::{
    arguments::{self, PEER_TLS, SERVER_TLS},
    tls_volume_name,
};
use crate::{
    desired::{DISK, Names, client_scheme},
    stack::{ClientTls, Provided, Stack},
    value::{
        certificate::Side,
        object::{CONTAINER, DATA_MOUNT},
    },
};

/// The environment variable for Go's soft memory limit, near which it collects garbage more often.
pub const GO_MEMORY_LIMIT: &str = "GOMEMLIMIT";

/// Builds a member's etcd container.
pub fn etcd(stack: &Stack, names: &Names) -> Value {
    let ports = stack.ports;
    // etcd 3.3 and 3.4 only have `/health`, which fails without a quorum, so they get no liveness probe.
    let is_old = stack.version.is_intermediate();
    let (live, ready) = if is_old { ("/health", "/health") } else { ("/livez", "/readyz") };
    let mut requests = stack.resources.requests.clone();
    requests.extend(stack.resources.disk_for_data.map(|size| (DISK.to_owned(), size)));
    let mut container = json!({
        "name": CONTAINER,
        "image": image(stack),
        "imagePullPolicy": stack.image.pull_policy,
        "command": ["/usr/local/bin/etcd"],
        "args": arguments::arguments(stack, names),
        "env": environment(stack, names),
        "ports": [
            { "name": "client", "containerPort": ports.client, "protocol": "TCP" },
            { "name": "peer", "containerPort": ports.peer, "protocol": "TCP" },
            { "name": "metrics", "containerPort": ports.metrics, "protocol": "TCP" },
        ],
        // Probe every second, because a member cannot become Ready until the startup probe passes.
        "startupProbe": http_probe(live, 1, 1, stack.probes.startup_threshold),
        // Without a quorum, etcd takes 7 s to return 503. Timing out earlier gives the same result.
        "readinessProbe": http_probe(ready, 5, 5, stack.probes.readiness_threshold),
        "securityContext": data_security_context(stack),
        "resources": { "requests": requests, "limits": stack.resources.limits },
        // Puts the end of the log into the pod's status, which can be read
        // without permission to read logs.
        "terminationMessagePolicy": "FallbackToLogsOnError",
        "volumeMounts": mounts(stack, names),
    });
    // The API server drops an empty `limits`, which would look as if a webhook had removed it.
    if stack.resources.limits.is_empty() {
        container["resources"] = json!({ "requests": requests });
    }
    if stack.probes.liveness && !is_old {
        // `/livez` does a serializable read, which needs no quorum. Losing quorum therefore restarts no members.
        container["livenessProbe"] = http_probe("/livez", 10, 15, stack.probes.liveness_threshold);
    }
    container
}

/// The restricted `securityContext` for containers.
pub fn restricted_security_context() -> Value {
    json!({
        "allowPrivilegeEscalation": false,
        "readOnlyRootFilesystem": true,
        "capabilities": { "drop": ["ALL"] },
    })
}

/// The `securityContext` for containers that may use a member's volume. Root needs `DAC_OVERRIDE` to access files
/// that members wrote as another user.
pub fn data_security_context(stack: &Stack) -> Value {
    let mut context = restricted_security_context();
    if stack.pod.run_as_user == 0 {
        context["capabilities"]["add"] = json!(["DAC_OVERRIDE"]);
    }
    context
}

/// The image with etcd and etcdctl.
pub fn image(stack: &Stack) -> String {
    let image = &stack.image;
    let digest = image.digest.as_ref().map_or_default(|digest| format!("@{digest}"));
    format!("{}:{}{digest}", image.repository, image.tag)
}

fn environment(stack: &Stack, names: &Names) -> Value {
    let field = |name: &str, path: &str| json!({ "name": name, "valueFrom": { "fieldRef": { "apiVersion": "v1", "fieldPath": path } } });
    let bootstrap = names.bootstrap().name;
    let key = |name: &str, key: &str| json!({ "name": name, "valueFrom": { "configMapKeyRef": { "name": bootstrap, "key": key } } });
    let value = |name: &str, value: &str| json!({ "name": name, "value": value });
    let ours = [
        field("POD_NAME", "metadata.name"),
        field("POD_NAMESPACE", "metadata.namespace"),
        key("DATA_FOLDER", "data-folder"),
        key("ETCD_INITIAL_CLUSTER", "initial-cluster"),
        key("ETCD_INITIAL_CLUSTER_STATE", "initial-cluster-state"),
        key("ETCD_INITIAL_CLUSTER_TOKEN", "initial-cluster-token"),
        // For `kubectl exec ... -- etcdctl member list`.
        value("ETCDCTL_CACERT", &format!("{SERVER_TLS}/ca.crt")),
        value("ETCDCTL_CERT", &format!("{SERVER_TLS}/tls.crt")),
        value("ETCDCTL_KEY", &format!("{SERVER_TLS}/tls.key")),
    ];
    // etcdctl fails if an option is set by both a flag and a variable. We therefore only set `ETCDCTL_ENDPOINTS` if
    // the member does not use the default of TLS on port 2379.
    let is_plain = stack.tls.clients == ClientTls::Off;
    let scheme = client_scheme(stack);
    let endpoints = (is_plain || names.ports.client != 2379)
        .then(|| value("ETCDCTL_ENDPOINTS", &format!("{scheme}://localhost:{}", names.ports.client)));
    let is_overridden = stack.etcd.extra_env.contains_key(GO_MEMORY_LIMIT);
    let heap = if is_overridden { None } else { stack.heap_limit().map(go_memory_limit) };
    let extra = stack.etcd.extra_env.iter().map(|(name, text)| value(name, text));
    let log = names.inherited.wal_dir.as_ref().map(|_| key("ETCD_WAL_DIR", crate::desired::WAL_DIR));
    ours.into_iter().chain(log).chain(endpoints).chain(heap).chain(extra).collect()
}

/// Builds the `GOMEMLIMIT` variable, rounded down to mebibytes.
pub fn go_memory_limit(bytes: u64) -> Value {
    json!({ "name": GO_MEMORY_LIMIT, "value": format!("{}MiB", bytes >> 20) })
}

fn http_probe(path: &str, period: u32, timeout: u32, failures: u32) -> Value {
    json!({
        "httpGet": { "path": path, "port": "metrics", "scheme": "HTTP" },
        "periodSeconds": period,
        "timeoutSeconds": timeout,
        "failureThreshold": failures,
    })
}

fn mounts(stack: &Stack, names: &Names) -> Value {
    let existing = &stack.tls.existing;
    let volume = |side, provided: &Option<Provided>| tls_volume_name(side, provided.as_ref());
    let ours = [
        json!({ "name": names.inherited.claim, "mountPath": DATA_MOUNT }),
        json!({ "name": volume(Side::Client, &existing.client), "mountPath": SERVER_TLS, "readOnly": true }),
        json!({ "name": volume(Side::Peer, &existing.peer), "mountPath": PEER_TLS, "readOnly": true }),
    ];
    ours.into_iter().chain(stack.pod.extra_volume_mounts.iter().cloned()).collect()
}
