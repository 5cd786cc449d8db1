//! Converts a parsed file into a `Stack`: fills in defaults, validates values and finds conflicting keys.
//!
//! Each section has its own function, which returns its part of the stack even if it found errors. If there are errors,
//! the caller discards the stack. Rules that compare several keys are skipped if any of those keys is invalid.
//!
//! If we forget to handle a key, the compiler reports its field as dead code.

mod annotations;
mod auth;
mod backup;
mod basics;
mod clients;
mod disk;
mod etcd;
mod existing;
mod flags;
mod guard;
mod image;
mod inherited;
mod maintenance;
mod monitoring;
mod network;
mod once;
mod ownership;
mod placement;
mod pod;
mod service;
mod shapes;
mod sizes;
mod tls;

pub(super) use etcd::{max_quota_for_volume, min_volume_size_for_quota};

use std::collections::BTreeMap;

use super::{
    Budget, Once, Probes, Resources, Stack,
    file::{ProbesSection, RawStackFile},
    finding::{Finder, Finding},
    places::join_key_path,
    syntax::{self, Rule},
};
use crate::value::{cron, quantity::Quantity};

pub(super) use pod::enclosing_reserved_directory;

type Texts = BTreeMap<String, String>;

/// How the cluster was created. Some limits are looser for adopted clusters, which may already exceed them.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    Bootstrapped,
    Adopted,
}

/// Builds a `Stack` and its `[once]` table from the keys that passed the schema check, and adds any errors and warnings to `f`.
pub(super) fn check(file: RawStackFile, f: &mut Finder) -> (Stack, Once) {
    let names = file.stack.unwrap_or_default();
    let origin = if file.inherited.is_some() { Origin::Adopted } else { Origin::Bootstrapped };
    basics::check_stack_section(&names, origin, f);
    let name = names.name.unwrap_or_default();
    let inherited =
        file.inherited.map_or_default(|section| inherited::validate_inherited_section(f, &name, section));
    let cluster = file.cluster.unwrap_or_default();
    let image::ResolvedImage { version, version_pinned, image } =
        image::resolve_image(cluster.version.as_deref(), file.image.unwrap_or_default(), f);
    let members = cluster.members.unwrap_or(3);
    basics::check_cluster_section(&cluster, members, f);
    let members = guard::initial_cluster_size(f, file.guard.as_ref()).unwrap_or(members);
    let hibernate = cluster.hibernate.unwrap_or(false);
    let storage = sizes::check_storage_section(file.storage.unwrap_or_default(), cluster.data_folder, f);
    sizes::check_members_without_pvcs(f, storage.kind, members);
    sizes::check_hibernation(f, storage.kind, hibernate);
    let namespace = names.namespace.unwrap_or_default();
    let mut tls = tls::check_tls_section(&name, &namespace, file.tls.unwrap_or_default(), f);
    inherited::check_jobs_can_log_in(f, &inherited, tls.clients);
    let data_origin = if inherited.is_nothing() { Origin::Bootstrapped } else { Origin::Adopted };
    let etcd =
        etcd::validate_etcd_section(version, storage.size, data_origin, file.etcd.unwrap_or_default(), f);
    let ports = service::check_ports_section(file.ports.unwrap_or_default(), f);
    let bucket_secret = file.backup.as_ref().and_then(|section| section.secret.clone());
    let mut stack = Stack {
        resources: sizes::check_resources_section(
            file.resources.unwrap_or_default(),
            &storage,
            etcd.quota,
            f,
        ),
        ports,
        service: service::check_service_section(file.service.unwrap_or_default(), ports, f),
        disables_auth: file.auth.as_ref().is_some_and(|section| section.enabled == Some(false)),
        auth: file.auth.map(|section| auth::validate_auth_section(&name, section, &mut tls, &etcd, f)),
        tls,
        placement: placement::check_placement_section(&name, file.placement.unwrap_or_default(), f),
        pod: pod::check_pod_section(file.pod.unwrap_or_default(), &inherited.claim, f),
        probes: probes_with_defaults(file.probes.unwrap_or_default()),
        etcd,
        budget: file.disruption.and_then(|section| section.budget).unwrap_or(Budget::Quorum),
        network: file.network.and_then(|section| network::check_network_section(f, section)),
        monitoring: monitoring::check_monitoring_section(file.monitoring.unwrap_or_default(), f),
        maintenance: maintenance::check_maintenance_section(f, file.maintenance.unwrap_or_default()),
        backup: file.backup.and_then(|section| {
            backup::validate_backup_section(f, cluster.token.as_deref(), version, section)
        }),
        guard: None,
        ownership: ownership::check_ownership_section(file.ownership.unwrap_or_default(), f),
        inherited,
        name,
        namespace,
        create_namespace: names.create_namespace.unwrap_or(true),
        context: names.context,
        wave: names.wave,
        labels: names.labels.unwrap_or_default(),
        annotations: names.annotations.unwrap_or_default(),
        members,
        hibernate,
        version,
        version_pinned,
        domain: cluster.domain.unwrap_or_else(|| "cluster.local".to_owned()),
        token: cluster.token,
        image,
        storage,
    };
    if let Some(section) = file.guard {
        guard::validate_and_add_guard(f, &mut stack, section, bucket_secret);
    }
    annotations::check_annotation_sizes(f, &stack);
    clients::warn_about_client_access(f, &stack);
    shapes::check_kubernetes_fields(f, &stack);
    check_extended_resources(f, &stack.resources);
    disk::warn_about_disk_space(f, &stack);
    let once = once::validate_once_section(f, &stack, file.once.unwrap_or_default());
    (stack, once)
}

/// Requires equal requests and limits for resources that Kubernetes never overcommits, such as huge pages and GPUs.
fn check_extended_resources(f: &mut Finder, resources: &Resources) {
    for (name, request) in &resources.requests {
        let key = join_key_path("resources.requests", name);
        let limit_key = join_key_path("resources.limits", name);
        let is_extended =
            name.starts_with("hugepages-") || name.contains('/') && !name.contains("kubernetes.io/");
        if is_extended
            && resources.limits.get(name) != Some(request)
            && f.has_no_errors_at(&[&key, &limit_key])
        {
            f.error_unless_stored(
                "stack::contradiction",
                &key,
                format!("`{key}` needs a limit of the same amount"),
            )
            .label("Kubernetes does not overcommit this resource")
            .help(format!("set `{limit_key}` to \"{request}\""));
        }
    }
}

fn probes_with_defaults(section: ProbesSection) -> Probes {
    let ProbesSection { liveness, liveness_threshold, readiness_threshold, startup_threshold } = section;
    Probes {
        liveness: liveness.unwrap_or(true),
        liveness_threshold: liveness_threshold.unwrap_or(8),
        readiness_threshold: readiness_threshold.unwrap_or(3),
        startup_threshold: startup_threshold.unwrap_or(1200),
        has_default_startup: startup_threshold.is_none(),
    }
}

impl Finder {
    /// Adds an error about a value that conflicts with another setting.
    fn report_conflicting_value(&mut self, key: &str, message: impl Into<String>) -> &mut Finding {
        self.error("stack::contradiction", key, message)
    }

    /// Adds an error about a key that is not allowed together with another setting, regardless of its value.
    fn report_disallowed_key(&mut self, key: &str, message: impl Into<String>) -> &mut Finding {
        self.key_error("stack::contradiction", key, message)
    }
}

/// Reports a value that breaks a syntax rule. `what` describes a good value, such as "a valid label value".
/// Returns what the rule has parsed, or `None` if the value is invalid.
fn check_syntax<T>(
    f: &mut Finder,
    key: &str,
    value: &str,
    what: &str,
    rule: impl Fn(&str) -> Result<T, String>,
) -> Option<T> {
    match rule(value) {
        Ok(parsed) => Some(parsed),
        Err(reason) => {
            f.error("stack::bad_text", key, format!("`{key}` is not {what}")).label(reason);
            None
        }
    }
}

/// Checks the syntax of an optional value, if it is set. See [`check_syntax`].
fn check_optional_syntax(f: &mut Finder, key: &str, value: &Option<String>, what: &str, rule: Rule) {
    if let Some(value) = value {
        check_syntax(f, key, value, what, rule);
    }
}

/// Checks the name of a Kubernetes object, such as a Secret, if it is set. See [`check_syntax`].
fn check_object_name(f: &mut Finder, key: &str, name: &Option<String>, what: &str) {
    check_optional_syntax(f, key, name, what, syntax::validate_dns_subdomain);
}

/// Checks the syntax of each item in a list. See [`check_syntax`].
fn check_item_syntax(f: &mut Finder, list: &str, values: &[String], what: &str, rule: Rule) {
    for (index, value) in values.iter().enumerate() {
        check_syntax(f, &format!("{list}[{index}]"), value, what, rule);
    }
}

/// Reports a schedule that Kubernetes would refuse, or that never runs.
fn check_schedule(f: &mut Finder, key: &str, value: &str) {
    let Err(reason) = cron::validate_schedule(value) else { return };
    let finding = if matches!(reason, cron::ScheduleError::NeverRuns(_)) {
        // Only a warning, because some users pause a CronJob by giving it an impossible date.
        f.warning("stack::never_runs", key, format!("`{key}` never starts a job"))
    } else {
        f.error_unless_stored("stack::bad_text", key, format!("`{key}` is not a valid cron expression"))
    };
    finding.label(reason.to_string());
}

/// Reports labels or annotations that Kubernetes would reject, or that the tool sets itself.
///
/// `pod.labels` may set `app.kubernetes.io/managed-by`, because the tool does not set that label on member pods.
fn check_labels(f: &mut Finder, table: &str, texts: &Texts, value_rule: Rule) {
    for (name, value) in texts {
        let key = join_key_path(table, name);
        if let Err(reason) = syntax::validate_label_key(name) {
            f.key_error("stack::bad_text", &key, format!("`{name}` is not a valid label or annotation key"))
                .label(reason);
        } else if is_reserved_label(name)
            && (table, name.as_str()) != ("pod.labels", crate::value::object::MANAGED_BY)
        {
            f.key_error("stack::reserved", &key, format!("`{name}` is set by the tool itself"))
                .label("reserved")
                .help("choose another name");
        }
        check_syntax(f, &key, value, "a valid label value", value_rule);
    }
}

fn check_annotations(f: &mut Finder, table: &str, texts: &Texts) {
    check_labels(f, table, texts, |_| Ok(()));
}

fn is_reserved_label(label: &str) -> bool {
    let standard_names = ["name", "instance", "component", "managed-by"];
    label.starts_with("etcdctl-stack/")
        || label.strip_prefix("app.kubernetes.io/").is_some_and(|name| standard_names.contains(&name))
}

/// Parses a quantity, and reports an error if it is invalid. Returns `None` if it is invalid or missing.
fn parse_quantity(f: &mut Finder, key: &str, value: Option<&str>) -> Option<Quantity> {
    match value?.parse() {
        // The API server would silently cap such a quantity at its maximum.
        Ok(quantity) if quantity >= Quantity::from_bytes(i64::MAX.unsigned_abs()) => {
            f.error("stack::out_of_range", key, format!("`{key}` is larger than Kubernetes can store"))
                .label("must be less than 8Ei");
            None
        }
        Ok(quantity) => Some(quantity),
        Err(reason) => {
            f.error("stack::bad_quantity", key, format!("`{key}` is not a valid quantity"))
                .label(reason.to_string())
                .help("write a number with a suffix: m, k, M, G, T, P, E, Ki, Mi, Gi, Ti, Pi or Ei");
            None
        }
    }
}

/// Parses a size in bytes. Anything below 1Ki is reported as an error, to catch typos such as `512m` for `512Mi`.
fn parse_bytes(f: &mut Finder, key: &str, value: Option<&str>) -> Option<Quantity> {
    let amount = parse_quantity(f, key, value)?;
    if amount >= Quantity::from_bytes(1024) {
        return Some(amount);
    }
    let text = value.unwrap_or_default();
    if amount < Quantity::ZERO {
        f.error("stack::bad_quantity", key, format!("`{key}` is {text:?}, which is negative"))
            .label("must be positive");
        return None;
    }
    let finding = f
        .error("stack::bad_quantity", key, format!("`{key}` is {text:?}, which is less than 1Ki"))
        .label("too small");
    let digits = text.trim_end_matches(|c: char| !c.is_ascii_digit());
    finding.optional_help(match text.strip_prefix(digits) {
        Some("m") => Some(format!("`m` means thousandths; write \"{digits}Mi\"")),
        Some("") if amount.is_positive() => Some(format!("add a suffix, such as \"{digits}Gi\"")),
        _ => None,
    });
    None
}

/// Parses a duration into milliseconds, and reports an error if it is invalid. Returns `None` if invalid or missing.
fn parse_duration(f: &mut Finder, key: &str, value: Option<&str>) -> Option<u64> {
    match syntax::parse_duration_millis(value?) {
        Ok(milliseconds) => Some(milliseconds),
        Err(reason) => {
            f.error("stack::bad_duration", key, format!("`{key}` is not a valid duration"))
                .label(reason)
                .help("for example \"100ms\", \"60s\" or \"1h30m\"");
            None
        }
    }
}
