//! Generates the stack file for `init --from`, which adopts a running cluster that another tool manages.
//!
//! The defaults for a new stack could harm a running cluster: its database may exceed the default quota, or
//! its clients may rely on old revisions. The file therefore spells out the settings that differ from those
//! defaults, with comments that say where they came from.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

mod files;
mod image;
mod left_out;
mod tls;

use crate::{
    stack::draft::{
        Draft, Generated, Options, Row, convert_remaining_options, quoted, row, take_etcd_rows,
        to_inline_toml,
    },
    value::{
        git_ops::is_tracking_metadata,
        object::{MANAGED_BY, NOT_SHOWN, Object},
        options::{
            LIMITS_ON_ACCESS, OF_GO, all_options, data_dir_on_volume, option, port_of, variable,
            wal_directory_on_volume,
        },
        quantity::Quantity,
        service_ports::{WITHOUT_A_PORT, describe_extra_ports, find_client_port},
        version::Version,
    },
};

/// A running etcd cluster that another tool manages.
#[derive(Clone, Debug)]
pub struct Theirs {
    /// The StatefulSet that runs the members.
    pub stateful_set: Object,
    /// The Service that the StatefulSet's `serviceName` refers to.
    pub peer_service: Option<Object>,
    /// A Service that selects the members' pods and is not headless.
    pub client_service: Option<Object>,
    /// The names of all Services in the cluster's namespace.
    pub services: BTreeSet<String>,
    /// The labels that identify the members' pods, as returned by [`selector`].
    pub selector: BTreeMap<String, String>,
    /// The smallest storage request among the members' PVCs.
    pub volumes: Option<Quantity>,
    /// Whether two members run on the same node.
    pub share_a_node: bool,
    /// The etcd version that the members run, or the oldest version if they differ.
    pub version: Version,
    /// Whether the members were observed to request client certificates, however that is configured.
    pub asks_for_certificates: bool,
}

/// Labels that are unfit for a selector, because they change between chart versions or name the previous manager.
const UNSTABLE_LABELS: [&str; 6] =
    ["chart", "heritage", "helm.sh/chart", "app.kubernetes.io/version", MANAGED_BY, "pod-template-hash"];

/// The form of the pods' host names.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum HostNames {
    /// The names leave out the cluster domain.
    Short,
    /// The names end in the cluster domain. This is needed when the server certificate covers no shorter form.
    Qualified,
}

/// Returns a stack file that adopts the cluster, or the reason why it cannot be adopted. Sets
/// `tls.existing.names_with_domain` for [`HostNames::Qualified`].
pub fn from_cluster(theirs: &Theirs, host_names: HostNames) -> Result<Generated, String> {
    let body = &theirs.stateful_set.body;
    let etcd = theirs
        .stateful_set
        .etcd()
        .ok_or_else(|| format!("`{}` does not run etcd", theirs.stateful_set.key))?;
    let version = version_after_adoption(theirs.version)?;
    let mut draft = base_draft(theirs, etcd, version, host_names);
    let (secret, options): (Options, Options) =
        unmanaged_options(etcd).into_iter().partition(|(_, (value, _))| value == NOT_SHOWN);
    // A value with a `$` refers to a variable, which cannot be expanded here.
    let (unexpanded, mut options): (Options, Options) =
        options.into_iter().partition(|(_, (value, _))| value.contains('$'));
    let unread_sources = left_out::describe_unread_sources(etcd);
    pin_etcd_defaults(&mut options, |name| unread_sources.is_empty() && !unexpanded.contains_key(name));
    // The v2 API was enabled by default before etcd 3.4.
    if theirs.version.minor < 4 {
        options.entry("enable-v2".into()).or_insert_with(|| ("true".into(), "--enable-v2".into()));
    }
    draft.add("etcd", take_etcd_rows(&mut options));
    options.extend(unexpanded);
    let lost_script_features = left_out::take_script_settings(&mut options);
    let (mut extra, left_out_options) = convert_remaining_options(options, version);
    draft.add("pod", files::volume_rows(etcd, &body["spec"]["template"], &mut extra));
    let as_before = |extra: Row| row(extra.key, extra.value, "as before");
    draft.add("etcd.extra_args", extra.into_iter().map(as_before));
    let go_variable_row = |name: &str| Some(row(name, quoted(variable(etcd, name)?), "as before"));
    draft.add("etcd.extra_env", OF_GO.into_iter().filter_map(go_variable_row));
    let secret = secret.into_keys().map(left_out::describe_secret_option).collect();
    draft.left = [
        left_out::describe_wal_on_other_volume(etcd, theirs.stateful_set.pvc_template()),
        left_out_options,
        lost_script_features,
        secret,
        left_out::describe_other_variables(etcd),
        unread_sources,
        theirs
            .client_service
            .iter()
            .flat_map(|service| describe_extra_ports(&service.body, client_port(etcd)))
            .map(|port| format!("{port} of the Service: {WITHOUT_A_PORT}"))
            .collect(),
        left_out::describe_dropped_pod_settings(&body["spec"]["template"]["spec"]),
    ]
    .concat();
    draft.finish(|table, row| match (table, row.key.as_str()) {
        ("etcd.extra_args", flag) => Some(format!("--{flag}")),
        ("placement", "topology_spread") => Some("topologySpreadConstraints".to_owned()),
        _ => None,
    })
}

/// Chooses the etcd version to run after the adoption.
///
/// The members restart anyway, so they get the newest patch release. Clusters on 3.2 to 3.4 also move up by
/// one minor version.
fn version_after_adoption(running: Version) -> Result<Version, String> {
    let minor = match (running.major, running.minor) {
        (3, 2..5) => running.minor + 1,
        (3, minor) if Version::MINORS.contains(&minor) => minor,
        _ => {
            return Err(format!("its members run etcd {running}, and only 3.2 to 3.7 can be adopted"));
        }
    };
    let intermediate = Version::INTERMEDIATE.into_iter().find(|version| version.minor == minor);
    let newest = intermediate.or_else(|| Version::newest_of_minor(minor)).unwrap_or(Version::DEFAULT);
    Ok(newest.max(running))
}

/// Builds most of the stack file. The caller adds the `[etcd]` tables, and any volumes that etcd's options need.
fn base_draft(theirs: &Theirs, etcd: &Value, version: Version, host_names: HostNames) -> Draft {
    let key = &theirs.stateful_set.key;
    let body = &theirs.stateful_set.body;
    let namespace = key.namespace.as_deref().unwrap_or_default();
    let pod = &body["spec"]["template"];
    let mut draft = Draft::new(vec![
        format!("Adopts {key}. Review it, then plan with"),
        format!("  --adopt StatefulSet/{}", key.name),
    ]);
    draft.add(
        "stack",
        [row("name", quoted(&key.name), "pods are named after it"), row("namespace", quoted(namespace), "")],
    );
    let version_note = if version == theirs.version {
        "as before"
    } else {
        &format!("the members currently run {}", theirs.version)
    };
    let members = theirs.stateful_set.replicas().unwrap_or(1);
    draft.add(
        "cluster",
        [row("members", members.to_string(), ""), row("version", quoted(&version.to_string()), version_note)],
    );
    draft.add("image", image::image_rows(etcd, pod, version));
    draft.add("storage", storage_rows(theirs));
    draft.add("resources", resource_rows(etcd));
    draft.add("ports", port_rows(etcd, theirs.peer_service.as_ref()));
    draft.add("service", service_rows(etcd, theirs.client_service.as_ref()));
    tls::add_tls_tables(&mut draft, theirs, etcd, host_names);
    draft.add("placement", placement_rows(theirs, pod));
    draft.add("pod", pod_rows(theirs, pod));
    draft.add("pod", files::user_and_group_rows(etcd, pod));
    draft.add("inherited", inherited_rows(theirs, etcd));
    draft
}

fn storage_rows(theirs: &Theirs) -> Vec<Row> {
    let template = theirs.stateful_set.body.pointer("/spec/volumeClaimTemplates/0/spec");
    let class = template.and_then(|pvc| pvc["storageClassName"].as_str());
    let class = class.map(|class| row("class", quoted(class), "as before"));
    let size =
        theirs.volumes.map(|size| row("size", quoted(&size.to_string()), "as the existing PVCs request"));
    size.into_iter().chain(class).collect()
}

/// Keeps the container's requests and limits instead of using the stack's defaults. A new memory limit could
/// get the members OOM-killed, and larger requests might not fit on their nodes.
fn resource_rows(etcd: &Value) -> Vec<Row> {
    let [requests, limits] = ["requests", "limits"].map(|kind| etcd["resources"][kind].clone());
    let mut limits = limits.as_object().cloned().unwrap_or_default();
    let limits_note = if limits.contains_key("memory") { "as before" } else { "there was no limit" };
    limits.entry("memory").or_insert_with(|| "none".into());
    let mut requests = requests.as_object().cloned().unwrap_or_default();
    let mut requests_note = "as before";
    for (name, fallback) in [("cpu", "10m"), ("memory", "32Mi")] {
        // Without a request, Kubernetes uses the limit.
        requests.entry(name).or_insert_with(|| {
            etcd["resources"]["limits"].get(name).cloned().unwrap_or_else(|| {
                requests_note =
                    "missing requests were set to low defaults; raise them if the nodes have room";
                fallback.into()
            })
        });
    }
    vec![
        row("requests", to_inline_toml(&requests.into()), requests_note),
        row("limits", to_inline_toml(&limits.into()), limits_note),
    ]
}

/// Returns rows for non-default ports. They are read from etcd's listen URLs, or else from the peer Service.
fn port_rows(etcd: &Value, service: Option<&Object>) -> Vec<Row> {
    let service_ports =
        || service.and_then(|service| service.body["spec"]["ports"].as_array()).into_iter().flatten();
    let service_port = |names: [&str; 2]| {
        let has_matching_name = |port: &&Value| {
            names.iter().any(|name| port["name"].as_str().is_some_and(|port_name| port_name.contains(name)))
        };
        service_ports().find(has_matching_name)?["port"].as_u64()
    };
    let port = |name: &str| {
        let urls = option(etcd, name)?;
        port_of(&urls).map(u64::from)
    };
    let client = port("listen-client-urls").or_else(|| service_port(["client", "client"]));
    let peer = port("listen-peer-urls").or_else(|| service_port(["peer", "server"]));
    let non_default_row = |(name, port, default): (&str, Option<u64>, u64)| {
        Some(row(name, port.filter(|port| *port != default)?.to_string(), "as before"))
    };
    [("client", client, 2379), ("peer", peer, 2380)].into_iter().filter_map(non_default_row).collect()
}

fn client_port(etcd: &Value) -> Option<u16> {
    port_of(&option(etcd, "listen-client-urls")?)
}

fn service_rows(etcd: &Value, service: Option<&Object>) -> Vec<Row> {
    let Some(service) = service else { return Vec::new() };
    let spec = &service.body["spec"];
    let kind = spec["type"].as_str().filter(|kind| *kind != "ClusterIP");
    let kind = kind.map(|kind| row("type", quoted(kind), ""));
    let node_port =
        find_client_port(&service.body, client_port(etcd)).and_then(|port| port["nodePort"].as_u64());
    let node_port = node_port.map(|port| row("node_port", port.to_string(), ""));
    let ranges =
        spec.get("loadBalancerSourceRanges").map(|ranges| row("source_ranges", to_inline_toml(ranges), ""));
    let class =
        spec.get("loadBalancerClass").map(|class| row("load_balancer_class", to_inline_toml(class), ""));
    let annotations = service.body["metadata"]["annotations"].as_object().cloned().unwrap_or_default();
    let is_kept = |name: &str| !is_tracking_metadata(name) && !name.starts_with("kubectl.kubernetes.io/");
    let annotations: serde_json::Map<_, _> =
        annotations.into_iter().filter(|(name, _)| is_kept(name)).collect();
    let annotations = (!annotations.is_empty())
        .then(|| row("annotations", to_inline_toml(&annotations.into()), "as before"));
    kind.into_iter().chain(node_port).chain(ranges).chain(class).chain(annotations).collect()
}

fn placement_rows(theirs: &Theirs, pod: &Value) -> Vec<Row> {
    let spec = &pod["spec"];
    let non_empty =
        |field: &str| spec.get(field).filter(|value| value.as_array().is_none_or(|items| !items.is_empty()));
    let mut rows = Vec::new();
    match non_empty("affinity").filter(|affinity| affinity.as_object().is_some_and(|rules| !rules.is_empty()))
    {
        Some(affinity) => rows.push(row("affinity", to_inline_toml(affinity), "as before")),
        None if theirs.share_a_node => {
            rows.push(row("nodes", quoted("preferred"), "two members are on one node"));
        }
        None => {}
    }
    if let Some(spread) = non_empty("topologySpreadConstraints") {
        rows.push(row("zones", quoted("off"), "the pods already have topology spread constraints"));
        rows.push(row("topology_spread", to_inline_toml(spread), "as before"));
    }
    for (key, field) in [
        ("node_selector", "nodeSelector"),
        ("tolerations", "tolerations"),
        ("priority_class", "priorityClassName"),
    ] {
        rows.extend(non_empty(field).map(|value| row(key, to_inline_toml(value), "as before")));
    }
    rows
}

fn pod_rows(theirs: &Theirs, pod: &Value) -> Vec<Row> {
    let metadata_row = |field: &str, is_dropped: &dyn Fn(&str) -> bool| {
        let all = pod["metadata"][field].as_object().cloned().unwrap_or_default();
        let kept: serde_json::Map<String, Value> =
            all.into_iter().filter(|(name, _)| !is_dropped(name)).collect();
        (!kept.is_empty())
            .then(|| row(field, to_inline_toml(&kept.into()), "selectors may depend on these labels"))
    };
    // Keep the chart's other labels, because its NetworkPolicy may use them to allow peer traffic.
    let is_managed_label = |name: &str| {
        theirs.selector.contains_key(name)
            || is_tracking_metadata(name)
            || ["name", "instance", "component"]
                .iter()
                .any(|suffix| name == format!("app.kubernetes.io/{suffix}"))
    };
    let is_transient_annotation = |name: &str| {
        is_tracking_metadata(name)
            || name.starts_with("checksum/")
            || name.starts_with("kubectl.kubernetes.io/")
    };
    let account = pod["spec"]["serviceAccountName"].as_str().filter(|account| *account != "default");
    let grace = pod["spec"]["terminationGracePeriodSeconds"].as_u64().filter(|seconds| *seconds > 60);
    metadata_row("labels", &is_managed_label)
        .into_iter()
        .chain(
            metadata_row("annotations", &is_transient_annotation).map(|kept| row(kept.key, kept.value, "")),
        )
        .chain(account.map(|account| row("service_account", quoted(account), "")))
        .chain(grace.map(|seconds| row("termination_grace", quoted(&format!("{seconds}s")), "")))
        .collect()
}

/// Prefixes of options that this tool manages itself, such as a member's identity, addresses and credentials.
const MANAGED_OPTION_PREFIXES: [&str; 10] = [
    "root-password",
    "name",
    "data-dir",
    "wal-dir",
    "listen-",
    "advertise-",
    "initial-",
    "cert-file",
    "key-file",
    "strict-reconfig-check",
];

/// Flags of `etcdctl`. Older charts call `etcdctl` in their start scripts, so these flags get parsed as etcd options.
const ETCDCTL_FLAGS: [&str; 8] =
    ["endpoints", "endpoint", "peer-urls", "command-timeout", "dial-timeout", "cacert", "cert", "key"];

/// Returns the container's etcd options, except those that this tool manages.
fn unmanaged_options(etcd: &Value) -> Options {
    let is_managed = |name: &str| {
        ETCDCTL_FLAGS.contains(&name)
            || MANAGED_OPTION_PREFIXES.iter().any(|prefix| name.starts_with(prefix))
            || ["trusted-ca", "client-cert", "peer-", "auto-tls"].iter().any(|tls| name.starts_with(tls))
    };
    let all = all_options(etcd)
        .into_iter()
        .filter(|(name, _)| !is_managed(name) || LIMITS_ON_ACCESS.contains(&name.as_str()));
    all.map(|(name, value)| (name.clone(), (value, format!("--{name}")))).collect()
}

/// Pins etcd's own defaults for the quota and compaction, because a stack has different defaults.
fn pin_etcd_defaults(options: &mut Options, is_certain: impl Fn(&str) -> bool) {
    for (name, default) in [("quota-backend-bytes", "2147483648"), ("auto-compaction-retention", "0")] {
        // For both options, 0 selects the default.
        if options.get(name).is_none_or(|(value, _)| value == "0") {
            let from = if is_certain(name) {
                "etcd's default, which the members currently use"
            } else {
                "etcd's default; check which value the members actually use"
            };
            options.insert(name.to_owned(), (default.to_owned(), from.to_owned()));
        }
    }
}

/// Builds `[inherited]`, which records the names and paths that the adopted cluster has to keep.
fn inherited_rows(theirs: &Theirs, etcd: &Value) -> Vec<Row> {
    let set = &theirs.stateful_set;
    let text = |pointer: &str| set.body.pointer(pointer).and_then(Value::as_str);
    let service = text("/spec/serviceName").unwrap_or_default();
    let client = theirs.client_service.as_ref().map(|found| found.key.name.clone());
    let candidates = ["", "-client", "-clients"].map(|suffix| format!("{}{suffix}", set.key.name));
    let is_free = |name: &String| name != service && !theirs.services.contains(name);
    let client =
        client.or_else(|| candidates.into_iter().find(is_free)).unwrap_or(format!("{}-etcd", set.key.name));
    let pvc = set.pvc_template();
    let directory = pvc.and_then(|pvc| data_dir_on_volume(etcd, pvc));
    let labels = theirs.selector.iter().map(|(name, value)| (name.clone(), value.clone().into()));
    let labels = Value::Object(labels.collect());
    let client_note = if theirs.client_service.is_some() { "" } else { "this Service will be created" };
    let mut rows = vec![
        row("peer_service", quoted(service), "part of the members' addresses"),
        row("client_service", quoted(&client), client_note),
    ];
    rows.extend(
        pvc.map(|pvc| row("claim", quoted(pvc), format!("PVCs are named {pvc}-{}-0, ...", set.key.name))),
    );
    rows.extend(directory.map(|directory| row("data_dir", quoted(&directory), "on each volume")));
    let wal_directory = pvc.and_then(|pvc| wal_directory_on_volume(etcd, pvc));
    rows.extend(
        wal_directory.map(|directory| row("wal_dir", quoted(&directory), "--wal-dir, on the same volume")),
    );
    rows.push(row("labels", to_inline_toml(&labels), "these identify the members' pods"));
    rows.extend(tls::root_password(etcd, &set.body["spec"]["template"]));
    rows
}

/// Returns the labels that identify the members' pods, by merging the StatefulSet's and the Service's
/// selectors. Labels that name a chart version or the previous manager are left out.
pub fn selector(stateful_set: &Object, service: Option<&Object>) -> BTreeMap<String, String> {
    let labels_in = |value: Option<&Value>| {
        let labels = value.and_then(Value::as_object).into_iter().flatten();
        labels
            .filter_map(|(name, value)| Some((name.clone(), value.as_str()?.to_owned())))
            .collect::<Vec<_>>()
    };
    let stateful_set_labels = labels_in(stateful_set.body.pointer("/spec/selector/matchLabels"));
    let service_labels = labels_in(service.and_then(|service| service.body.pointer("/spec/selector")));
    stateful_set_labels
        .into_iter()
        .chain(service_labels)
        .filter(|(name, _)| !UNSTABLE_LABELS.contains(&name.as_str()))
        .collect()
}
