//! Summarizes a Kubernetes object for reviewers. Plans show this summary in place of a new object's manifest. For a
//! changed object, the old and new summaries can be compared.

use serde_json::{Value, json};

use super::detail::Detail;
use crate::value::{
    object::{DATA_MOUNT, ENDPOINT_VARIABLES, Kind, items, words},
    repair::describe_allowed_repairs,
};

/// One line of an object's summary.
pub struct Fact {
    /// A label such as `image`. Empty if `value` needs no label.
    pub name: &'static str,
    /// The text after the label.
    pub value: String,
}

impl Fact {
    pub const REPLICAS: &str = "replicas";
    pub const IMAGE: &str = "image";
    pub const STORAGE: &str = "storage";
}

fn fact(name: &'static str, value: String) -> Fact {
    Fact { name, value }
}

/// Summarizes an object. The result is empty for kinds that have no summary.
pub fn describe(kind: Kind, body: &Value, detail: Detail) -> Vec<Fact> {
    match kind {
        Kind::Service => vec![fact("", describe_service(body))],
        Kind::PodDisruptionBudget => {
            vec![fact("", describe_disruption_budget(&body["spec"]["minAvailable"]))]
        }
        Kind::CronJob => cron_job_facts(&body["spec"]),
        Kind::NetworkPolicy => {
            items(&body["spec"]["ingress"]).map(|rule| describe_ingress_rule(rule, detail)).collect()
        }
        Kind::PodMonitor if body["spec"]["podMetricsEndpoints"][0]["honorLabels"] == true => {
            let component =
                words(&body["metadata"]["name"]).rsplit('-').next().unwrap_or_default().to_owned();
            vec![fact("", format!("lets Prometheus find the {component}'s metrics"))]
        }
        Kind::PodMonitor => vec![fact("", "lets Prometheus find the members' metrics".into())],
        Kind::ConfigMap if body["data"].get("initial-cluster").is_none() => describe_allowed_repairs(body)
            .into_iter()
            .map(|words| fact("", format!("the guard {words}")))
            .collect(),
        Kind::Deployment if body["spec"]["template"]["spec"]["containers"][0]["name"] == "stream" => {
            backup_pod_facts("every change", &body["spec"]["template"]["spec"])
        }
        Kind::Deployment => {
            let image = words(&body["spec"]["template"]["spec"]["containers"][0]["image"]);
            vec![fact("", format!("runs the guard, using {image}"))]
        }
        Kind::RbacRole => vec![fact("", describe_write_permissions(body))],
        Kind::PrometheusRule => vec![fact("", "alerts for etcd".into())],
        Kind::ConfigMap => {
            vec![fact("", "bootstrap list, sealed at the end; token known after apply".into())]
        }
        Kind::StatefulSet => stateful_set_facts(body, detail),
        _ => Vec::new(),
    }
}

/// Describes the write permissions that a Role grants.
fn describe_write_permissions(role: &Value) -> String {
    let writes =
        items(&role["rules"]).filter(|rule| !["get", "list"].iter().any(|verb| rule["verbs"][0] == *verb));
    let all: Vec<String> =
        writes.map(|rule| format!("{} {}", words(&rule["verbs"][0]), words(&rule["resources"][0]))).collect();
    format!("reads the stack, and can {}", all.join(", "))
}

fn cron_job_facts(spec: &Value) -> Vec<Fact> {
    let schedule = fact("", format!("runs on the schedule `{}` (UTC)", words(&spec["schedule"])));
    [schedule]
        .into_iter()
        .chain(backup_pod_facts("all data", &spec["jobTemplate"]["spec"]["template"]["spec"]))
        .collect()
}

/// Describes a backup pod's destination, credentials and retention. `what` names the data that the pod copies.
fn backup_pod_facts(what: &str, pod: &Value) -> Vec<Fact> {
    let container = &pod["containers"][0];
    let secret = container["envFrom"][0]["secretRef"]["name"].as_str();
    let flag =
        |start: &str| items(&container["args"]).find_map(|argument| argument.as_str()?.strip_prefix(start));
    let server = items(&container["env"])
        .find(|variable| ENDPOINT_VARIABLES.iter().any(|name| variable["name"] == *name));
    let facts = [
        flag("--bucket=").map(|to| format!("copies {what} to {to}, using {}", words(&container["image"]))),
        flag("--encrypt-to=").map(|_| "encrypts the data first".to_owned()),
        server.map(|variable| format!("the bucket is on the server {}", words(&variable["value"]))),
        secret.map(|name| format!("takes its environment variables from Secret `{name}`")),
        pod["serviceAccountName"].as_str().map(|name| format!("runs as ServiceAccount `{name}`")),
        flag("--keep=").map(|keep| format!("deletes older snapshots, keeping {keep}")),
        flag("--continuous=").map(|_| "verifies the change log, and deletes its old segments".to_owned()),
    ];
    facts.into_iter().flatten().map(|text| fact("", text)).collect()
}

/// Describes the port and the sources that a NetworkPolicy ingress rule allows.
fn describe_ingress_rule(rule: &Value, detail: Detail) -> Fact {
    let describe_source = |peer: &Value| match peer["ipBlock"]["cidr"].as_str() {
        _ if detail >= Detail::Listed => peer.to_string(),
        Some(block) => block.to_owned(),
        None if peer["namespaceSelector"] == json!({}) => "pods in every namespace".to_owned(),
        None if peer.get("namespaceSelector").is_some() => "pods in the selected namespaces".to_owned(),
        None if peer["podSelector"] == json!({}) => "all pods in this namespace".to_owned(),
        None => "selected pods in this namespace".to_owned(),
    };
    let mut all: Vec<String> = items(&rule["from"]).map(describe_source).collect();
    all.dedup();
    let all = if all.is_empty() { "everyone".to_owned() } else { all.join(", ") };
    fact("", format!("opens port {} to {all}", words(&rule["ports"][0]["port"])))
}

fn describe_disruption_budget(available: &Value) -> String {
    match available.as_u64() {
        Some(1) => "at least 1 member stays up".to_owned(),
        _ => format!("at least {} members stay up", words(available)),
    }
}

fn describe_service(body: &Value) -> String {
    let spec = &body["spec"];
    let kind = if spec["clusterIP"] == "None" {
        "headless".to_owned()
    } else {
        spec["type"].as_str().unwrap_or("ClusterIP").to_owned()
    };
    let ports =
        items(&spec["ports"]).map(|port| format!("{} {}", words(&port["name"]), words(&port["port"])));
    std::iter::once(kind).chain(ports).collect::<Vec<_>>().join(", ")
}

fn stateful_set_facts(body: &Value, detail: Detail) -> Vec<Fact> {
    let spec = &body["spec"];
    let container = &spec["template"]["spec"]["containers"][0];
    let resources = &container["resources"];
    let mut facts = vec![
        fact(Fact::REPLICAS, describe_replicas(spec)),
        fact(Fact::IMAGE, words(&container["image"])),
        fact(
            "resources",
            format!(
                "{} (limit {})",
                format_resources(&resources["requests"]),
                format_resources(&resources["limits"])
            ),
        ),
        fact(
            Fact::STORAGE,
            describe_ephemeral_storage(spec, container).unwrap_or_else(|| describe_pvc_storage(spec)),
        ),
        fact("args", describe_etcd_flags(container, detail)),
    ];
    if detail >= Detail::Listed {
        facts.extend(pod_template_facts(&spec["template"]));
    }
    facts
}

/// Lists a pod template's environment, volumes, identity and scheduling settings. The values of environment
/// variables are omitted, because they may be secret.
fn pod_template_facts(pod: &Value) -> Vec<Fact> {
    let spec = &pod["spec"];
    let names: Vec<String> =
        items(&spec["containers"][0]["env"]).map(|variable| words(&variable["name"])).collect();
    let variables = (!names.is_empty()).then(|| fact("env", names.join(" ")));
    let mounts = |volume: &Value| {
        let all =
            items(&spec["containers"][0]["volumeMounts"]).filter(|mount| mount["name"] == volume["name"]);
        all.map(|mount| format!(" at {}", words(&mount["mountPath"]))).collect::<Vec<_>>().concat()
    };
    let volumes = items(&spec["volumes"]).map(|volume| fact("volume", format!("{volume}{}", mounts(volume))));
    let settings = [
        (&pod["metadata"], "annotations"),
        (spec, "serviceAccountName"),
        (spec, "priorityClassName"),
        (spec, "nodeSelector"),
        (spec, "tolerations"),
    ];
    let settings = settings
        .into_iter()
        .filter_map(|(table, name)| Some(fact("pod", format!("{name}: {}", words(table.get(name)?)))));
    variables.into_iter().chain(volumes).chain(settings).collect()
}

/// Summarizes a StatefulSet whose members already exist. Omits the `replicas` line, which describes a bootstrap.
pub fn facts_for_existing_members(body: &Value, detail: Detail) -> Vec<Fact> {
    stateful_set_facts(body, detail).into_iter().filter(|fact| fact.name != Fact::REPLICAS).collect()
}

fn describe_replicas(spec: &Value) -> String {
    let how = if spec["replicas"] == 1 { "" } else { ", scaled up one by one as members join" };
    format!("{}{how}", words(&spec["replicas"]))
}

/// Describes the data volume if it is an `emptyDir`. Otherwise returns `None`.
fn describe_ephemeral_storage(spec: &Value, container: &Value) -> Option<String> {
    let mount = items(&container["volumeMounts"]).find(|mount| mount["mountPath"] == DATA_MOUNT)?;
    let volume =
        items(&spec["template"]["spec"]["volumes"]).find(|volume| volume["name"] == mount["name"])?;
    let empty_dir = volume.get("emptyDir")?;
    let place = if empty_dir["medium"] == "Memory" { "in memory" } else { "on the node's disk" };
    let size =
        empty_dir.get("sizeLimit").or_else(|| container.pointer("/resources/requests/ephemeral-storage"));
    let size = size.map_or_default(|size| format!("{} each, ", words(size)));
    Some(format!("{size}{place}, deleted with its pod"))
}

fn describe_pvc_storage(spec: &Value) -> String {
    let pvc = &spec["volumeClaimTemplates"][0]["spec"];
    let class = match pvc["storageClassName"].as_str() {
        None => "default class".to_owned(),
        Some("") => "no class".to_owned(),
        Some(name) => format!("class {name}"),
    };
    let retention = &spec["persistentVolumeClaimRetentionPolicy"];
    let kept = if retention["whenDeleted"] == "Retain" && retention["whenScaled"] == "Retain" {
        ", kept on deletion"
    } else {
        ""
    };
    format!("{} each, {class}{kept}", words(&pvc["resources"]["requests"]["storage"]))
}

/// Lists the most important etcd flags and counts the rest. With `-v`, lists them all.
fn describe_etcd_flags(container: &Value, detail: Detail) -> String {
    const IMPORTANT_FLAGS: [&str; 4] =
        ["--quota-backend-bytes", "--auto-compaction-retention", "--feature-gates", "--experimental"];
    let all: Vec<&str> = items(&container["args"]).filter_map(Value::as_str).collect();
    if detail >= Detail::Listed {
        return all.join(" ");
    }
    let important: Vec<&str> = all
        .iter()
        .copied()
        .filter(|argument| IMPORTANT_FLAGS.iter().any(|flag| argument.starts_with(flag)))
        .collect();
    match all.len() - important.len() {
        0 => important.join(" "),
        more if important.is_empty() => format!("{more}, -v lists them"),
        more => format!("{} and {more} more, -v lists them", important.join(" ")),
    }
}

fn format_resources(table: &Value) -> String {
    let all = table.as_object().into_iter().flatten();
    let all: Vec<String> = all.map(|(name, amount)| format!("{name} {}", words(amount))).collect();
    if all.is_empty() { "none".to_owned() } else { all.join(", ") }
}
