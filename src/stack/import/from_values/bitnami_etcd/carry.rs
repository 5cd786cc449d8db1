//! Converters for the `bitnami/etcd` values that do not map directly to a stack file key.

use serde_json::{Map, Value, json};

use crate::stack::import::from_values::{
    chart_version::Minor,
    image,
    pods::{convert_affinity, keep_memory_unlimited, use_volume_storage, variables},
    tls::{clients, convert_client_certificates},
    transfer::{Transfer, UNRENDERED_TEMPLATE, WRONG_FORM},
    typed::{secret_names, text, unchanged},
};

/// The last chart version that renamed values.
const LAST_RENAMING: Minor = (6, 13);

/// The values that the chart has not read since version 6.0, according to the upgrade notes in its README.
const UNREAD_SINCE_6_0: [&str; 4] = [
    "allowNoneAuthentication",
    "statefulset.podManagementPolicy",
    "statefulset.replicaCount",
    "statefulset.updateStrategy",
];

/// Points out the values whose names are too old for the stated chart version. They are still converted, because they
/// show what the user wanted.
pub fn point_out_old_names(values: &mut Transfer) {
    let Some(stated) = &values.chart_version else { return };
    let note = |(older, newer): &(&str, &str)| {
        let verdict = if UNREAD_SINCE_6_0.contains(older) && stated.oldest >= (6, 0) {
            "does not read"
        } else if stated.oldest >= LAST_RENAMING {
            "may not read"
        } else {
            return None;
        };
        Some(format!(
            "Chart `{}` {verdict} `{older}`, which was renamed to `{newer}`. That value was converted anyway, so \
             this file may differ from the cluster that you run.",
            stated.text
        ))
    };
    let notes = Vec::from_iter(values.old_value_names().iter().filter_map(note));
    values.notes.extend(notes);
}

/// Derives the etcd version from the image tag. Members cannot run Bitnami's image itself, because it starts
/// etcd through a script.
pub fn version(values: &mut Transfer) {
    let unknown = values.unknown_paths_below("image");
    if !values.is_given("image.tag") && !unknown.is_empty() {
        values.notes.push(format!(
            "The values have no `image.tag`, so the etcd version is unknown (ignored: {}). Set \
             `cluster.version` to the version that you run.",
            unknown.join(", ")
        ));
    }
    let tag = values.take("image.tag").map_or_default(|tag| text(&tag));
    image::choose(values, "", &tag, ["", "image.tag"]);
}

/// Carries over the cluster domain. Before chart version 4.5, it was part of `service.dnsBase`.
pub fn convert_domain(values: &mut Transfer) {
    values.carry_over("clusterDomain", "cluster.domain", unchanged);
    values.carry_over("service.dnsBase", "cluster.domain", |base| {
        Some(text(&base).strip_prefix("svc.")?.into())
    });
}

/// Merges the global and the per-image pull secrets, as the chart does.
pub fn convert_pull_secrets(values: &mut Transfer) {
    let mut all = Vec::new();
    let mut from = Vec::new();
    for path in ["global.imagePullSecrets", "image.pullSecrets"] {
        match values.take(path).map(secret_names) {
            Some(Some(Value::Array(mut secrets))) => {
                secrets.retain(|secret| !all.contains(secret));
                all.append(&mut secrets);
                from.push(path);
            }
            Some(_) => values.report_not_carried_over(path, WRONG_FORM),
            None => {}
        }
    }
    if !all.is_empty() {
        values.set("image.pull_secrets", all, &from.join(", "), "");
    }
}

/// Carries over how the client Service is exposed, unless the chart created no such Service.
pub fn convert_service(values: &mut Transfer) {
    if values.take_non_default("service.enabled").is_some() {
        return values.report_not_carried_over("service.enabled", "a stack always has a client Service");
    }
    values.carry_over("service.type", "service.type", unchanged);
    values.carry_over("service.nodePorts.client", "service.node_port", unchanged);
    values.carry_over("service.loadBalancerClass", "service.load_balancer_class", unchanged);
    values.carry_over("service.loadBalancerSourceRanges", "service.source_ranges", unchanged);
}

/// Carries over the schedule of `defrag`.
pub fn defragment(values: &mut Transfer) {
    let schedule = "defrag.cronjob.schedule";
    if values.take_bool("defrag.enabled") {
        values.carry_over(schedule, "maintenance.defragment", unchanged);
    }
}

/// Chooses the memory limit if the values set none.
///
/// Without explicit resources, the chart applies a preset. Its limits are low, so we use the stack's default limit
/// instead. If no preset applies, the members' memory stays unlimited.
pub fn choose_memory_limit(values: &mut Transfer) {
    let has_amounts = ["requests", "limits"].iter().any(|key| values.draft.get("resources", key).is_some());
    if has_amounts && values.take_non_default("resourcesPreset").is_some_and(|preset| preset != "none") {
        values.report_not_carried_over("resourcesPreset", "has no effect beside `resources`");
    }
    match values.take("resourcesPreset").filter(|preset| !has_amounts && preset != "none") {
        Some(_) if values.is_defaulted("resourcesPreset") => {}
        Some(_) => values.report_not_carried_over(
            "resourcesPreset",
            "a stack sets its own limit for memory; see `[resources]`",
        ),
        None => keep_memory_unlimited(values),
    }
}

/// Carries over `persistence.enabled` and the PVC retention policy.
pub fn convert_storage(values: &mut Transfer) {
    if !values.take_bool("persistence.enabled") {
        use_volume_storage(values, "persistence.enabled");
    }
    let path = |name: &str| format!("persistentVolumeClaimRetentionPolicy.{name}");
    if !values.take_bool(&path("enabled")) {
        return;
    }
    for (when, key) in [("whenScaled", "storage.on_scale_down"), ("whenDeleted", "storage.on_destroy")] {
        if let Some(policy) = values.take(&path(when)) {
            values.set(key, text(&policy).to_lowercase(), &path(when), "applies to the members' PVCs");
        }
    }
}

/// Carries over the user and the group, unless the chart leaves them to the image or the platform.
pub fn convert_user_and_group(values: &mut Transfer) {
    let adapt = "global.compatibility.openshift.adaptSecurityContext";
    let adaptation = values.take_non_default(adapt);
    let is_left_to_platform = adaptation.as_ref().is_some_and(|adaptation| adaptation == "force");
    if adaptation.is_some() {
        let note = if is_left_to_platform { "" } else { "the user and group are also set on OpenShift" };
        values.set("pod.platform_ids", is_left_to_platform, adapt, note);
    }
    // Before chart version 6.0, one flag enabled both security contexts.
    let contexts_enabled =
        !values.is_given("securityContext.enabled") || values.take_bool("securityContext.enabled");
    let contexts = [
        ("containerSecurityContext", "runAsUser", "pod.run_as_user"),
        ("podSecurityContext", "fsGroup", "pod.fs_group"),
    ];
    for (context, name, key) in contexts {
        let switch = format!("{context}.enabled");
        let path = format!("{context}.{name}");
        let is_set = values.take_bool(&switch) && contexts_enabled && !values.is_cleared(&path);
        if is_set && !is_left_to_platform {
            values.carry_over(&path, key, unchanged);
        } else if values.take(&path).is_some() && !is_left_to_platform {
            values.report_not_carried_over(
                &path,
                &format!(
                    "disabled in the values, but a stack sets `{key}` unless `pod.platform_ids` is true"
                ),
            );
        }
    }
}

/// Carries over the name of the ServiceAccount, which the chart may have created.
pub fn convert_service_account(values: &mut Transfer) {
    let is_created_by_chart = values.take_bool("serviceAccount.create");
    let note = if is_created_by_chart {
        "create this ServiceAccount yourself; a stack does not create it"
    } else {
        ""
    };
    if let Some(name) = values.take("serviceAccount.name") {
        values.set("pod.service_account", name, "serviceAccount.name", note);
    } else if !is_created_by_chart {
        values.set("pod.service_account", "default", "serviceAccount.create", "");
    }
}

/// Returns the path of the value that enables password authentication, or `None` if it is disabled.
///
/// Chart versions before 6.13 only have `auth.rbac.enabled`. Later ones also accept `auth.rbac.create`.
fn take_password_auth_setting(values: &mut Transfer) -> Option<&'static str> {
    let older = "auth.rbac.enabled";
    let newer = "auth.rbac.create";
    let is_older = values.is_given(older) && !values.is_given(newer);
    let [older_enabled, newer_enabled] = [older, newer].map(|path| values.take_bool(path));
    if is_older && !older_enabled && newer_enabled {
        match &values.chart_version {
            Some(stated) if stated.newest < LAST_RENAMING => {}
            Some(stated) if stated.oldest >= LAST_RENAMING => {
                let note = format!(
                    "`{older}` is false, but chart `{}` only turns password authentication off when `{newer}` is \
                     also false. This file therefore has authentication on.",
                    stated.text
                );
                values.notes.push(note);
                return Some(newer);
            }
            _ => values.notes.push(format!(
                "`{older}` is false, so this file assumes that password authentication is off. Check this if \
                 you use chart 6.13 or later: those versions only turn it off when `{newer}` is also false."
            )),
        }
    }
    if newer_enabled && !is_older {
        return Some(newer);
    }
    if older_enabled {
        return Some(older);
    }
    let login_values = ["auth.rbac", "auth.token", "auth.existingSecret", "usePasswordFiles"];
    values.switch_off(&login_values, if is_older { older } else { newer });
    None
}

/// Carries over client authentication.
///
/// By default, the chart's clients log in as `root` with a password. A stack reserves `root` for this tool,
/// so clients get their own user with a certificate.
pub fn convert_client_auth(values: &mut Transfer) {
    let Some(from) = take_password_auth_setting(values) else { return clients(values) };
    let switches = ["auth.client.secureTransport", "auth.client.enableAuthentication"];
    let switched_on: Vec<&str> = switches.into_iter().filter(|path| values.take_bool(path)).collect();
    if !switched_on.is_empty() {
        values.set("tls.client.mode", "mutual", &switched_on.join(", "), "clients need a certificate");
    }
    if convert_client_certificates(values, switched_on.contains(&switches[0])) {
        let why = "set `tls.existing.operator_secret` to a certificate for `root`, then add `[auth]`";
        return values.report_not_carried_over(from, why);
    }
    let note = "clients need this certificate instead of the password of `root`";
    values.set("tls.users", json!([{ "name": "app" }]), from, note);
    values.set("auth.enabled", true, from, "");
    values.set("auth.users", json!([{ "name": "app", "roles": ["root"] }]), "", "with access to all keys");
}

/// Carries over the affinity rules. An explicit `affinity` overrides the anti-affinity preset.
pub fn convert_placement(values: &mut Transfer) {
    let path = "podAntiAffinityPreset";
    let is_cleared = values.is_cleared(path);
    let preset = values.take_non_default(path).map(|preset| text(&preset));
    convert_affinity(values);
    let has_affinity = values.draft.get("placement", "affinity").is_some();
    match preset.as_deref() {
        Some(_) if has_affinity => values.report_not_carried_over(path, "has no effect beside `affinity`"),
        None if has_affinity => {}
        None if is_cleared => values.set("placement.nodes", "off", path, ""),
        None => values.set("placement.nodes", "preferred", path, "`soft` is the chart's default"),
        Some("hard") => values.set("placement.nodes", "required", path, ""),
        Some(_) => {
            values.report_not_carried_over(path, "it is neither `soft` nor `hard`; set `placement.nodes`")
        }
    }
}

/// Carries over the values that set etcd options.
pub fn options(values: &mut Transfer) {
    let names = [
        ("autoCompactionMode", "auto-compaction-mode"),
        ("autoCompactionRetention", "auto-compaction-retention"),
        ("logLevel", "log-level"),
    ];
    for (path, name) in names {
        if let Some(value) = values.take_non_default(path) {
            values.set_option(name, &value, path);
        }
    }
    if values.take_bool("image.debug") {
        values.set_option("log-level", &json!("debug"), "image.debug");
    }
    variables(values, "extraEnvVars");
}

/// Carries over the metrics port. The chart's default port only applies with `metrics.useSeparateEndpoint`.
pub fn convert_metrics_port(values: &mut Transfer) {
    let path = "containerPorts.metrics";
    if values.take_bool("metrics.useSeparateEndpoint") {
        values.carry_over(path, "ports.metrics", unchanged);
    } else if let Some(port) = values.take_non_default(path) {
        values.set("ports.metrics", port, path, "");
    }
}

/// Carries over the PodMonitor and the alert rules.
fn convert_monitors(values: &mut Transfer) {
    for (table, key) in [("podMonitor", "monitoring.pod_monitor"), ("prometheusRule", "monitoring.rules")] {
        values.carry_over(&format!("metrics.{table}.enabled"), key, unchanged);
        values.carry_over(&format!("metrics.{table}.additionalLabels"), "monitoring.labels", unchanged);
    }
}

/// Carries over pod and Service annotations. With `metrics.enabled`, also adds the `prometheus.io` scrape
/// annotations and the monitors, as the chart does.
pub fn convert_annotations(values: &mut Transfer) {
    let port = values.draft.get("ports", "metrics").map_or("2381", |row| &row.value).to_owned();
    let mut pod_annotations = values.take_table("podAnnotations", "pod.annotations");
    let service_annotations = values.take_table("service.annotations", "service.annotations");
    let mut from = if pod_annotations.is_empty() { Vec::new() } else { vec!["podAnnotations"] };
    if values.take_bool("metrics.enabled") {
        convert_monitors(values);
        pod_annotations.insert("prometheus.io/scrape".to_owned(), "true".into());
        pod_annotations.extend(values.take_table("metrics.podAnnotations", "pod.annotations"));
        pod_annotations.insert("prometheus.io/port".to_owned(), port.as_str().into());
        from.push("metrics.enabled");
    }
    let from = from.join(", ");
    let all = [
        ("pod.annotations", pod_annotations, &*from),
        ("service.annotations", service_annotations, "service.annotations"),
    ];
    for (key, annotations, from) in all.into_iter().filter(|(_, annotations, _)| !annotations.is_empty()) {
        let note = stale_scrape_port_note(values, &annotations, &port);
        values.set(key, annotations, from, &note);
    }
}

/// Returns a note about scrape annotations that still refer to an old port, or an empty string if there are
/// none. The chart serves metrics on the client port, whereas a stack uses a separate port.
fn stale_scrape_port_note(values: &Transfer, annotations: &Map<String, Value>, port: &str) -> String {
    const WORDS: [&str; 4] = ["metric", "scrape", "prometheus", "datadog"];
    let old_ports = ["2379", "9090", values.draft.get("ports", "client").map_or("2379", |row| &row.value)];
    let is_stale = |(name, value): &(&String, &Value)| {
        let annotation = format!("{name} {value}").to_lowercase();
        let value = text(value);
        let mut numbers = value.split(|character: char| !character.is_ascii_digit());
        WORDS.iter().any(|word| annotation.contains(word))
            && numbers.any(|number| number != port && old_ports.contains(&number))
    };
    let stale: Vec<String> =
        annotations.iter().filter(is_stale).map(|(name, _)| format!("`{name}`")).collect();
    if stale.is_empty() {
        String::new()
    } else {
        format!("metrics are on port {port} now, without TLS; change {}", stale.join(", "))
    }
}

/// Carries over `networkPolicy`.
pub fn convert_network_policy(values: &mut Transfer) {
    if !values.take_bool("networkPolicy.enabled") {
        return;
    }
    values.set("network.policy", true, "networkPolicy.enabled", "");
    let selectors = ["networkPolicy.ingressNSMatchLabels", "networkPolicy.ingressNSPodMatchLabels"];
    if values.take_bool("networkPolicy.allowExternal") {
        return values.switch_off_because(&selectors, "`networkPolicy.allowExternal` is true");
    }
    let label = format!("{}-client", values.name());
    let note = format!(
        "the chart admitted pods in its own namespace that have its own label; this rule only admits pods in the \
         stack's namespace that have the label `{label}`. Add a `namespaceSelector` for your application"
    );
    let mut allowed = vec![json!({ "podSelector": { "matchLabels": { label: "true" } } })];
    match values.take(selectors[0]) {
        Some(namespaces) => {
            let mut source = json!({ "namespaceSelector": { "matchLabels": namespaces } });
            if let Some(pods) = values.take(selectors[1]) {
                source["podSelector"] = json!({ "matchLabels": pods });
            }
            allowed.push(source);
        }
        None => values.switch_off_because(&selectors[1..], &format!("`{}` is empty", selectors[0])),
    }
    values.set("network.allow_clients", allowed, "networkPolicy.allowExternal", &note);
}

/// Carries over scheduled snapshots. A PVC created by the chart is not reused, because it is deleted with the
/// Helm release.
pub fn convert_snapshots(values: &mut Transfer) {
    let pvc_path = "disasterRecovery.pvc.existingClaim";
    if !values.take_bool("disasterRecovery.enabled") {
        return;
    }
    // The table needs a PVC, so a name that only Helm or Flux could fill in gets a substitute.
    match values.take(pvc_path) {
        Some(name) if !text(&name).contains(['{', '$']) => values.set("backup.claim", name, pvc_path, ""),
        unusable => {
            if unusable.is_some() {
                values.report_not_carried_over(pvc_path, UNRENDERED_TEMPLATE);
            }
            let name = format!("{}-backups", values.name());
            values.set("backup.claim", name, "disasterRecovery.enabled", "create this PVC");
        }
    }
    values.set(
        "backup.image",
        "etcdctl-stack",
        "",
        "add your registry; `etcdctl-stack image` builds the image",
    );
    values.carry_over("disasterRecovery.cronjob.schedule", "backup.schedule", unchanged);
    values.carry_over("disasterRecovery.cronjob.snapshotHistoryLimit", "backup.keep", unchanged);
}
