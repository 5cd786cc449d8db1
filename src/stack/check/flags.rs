//! Validates `etcd.extra_args` and `etcd.extra_env`, which set etcd options that have no stack file key.
//!
//! etcd exits on an unknown flag, but ignores an unknown `ETCD_*` variable with a warning. We report both as
//! errors.

use std::collections::BTreeMap;

use super::Texts;
use crate::{
    stack::{finding::Finder, places::join_key_path, syntax, walk::most_similar_name},
    value::{
        options::variable_for_option,
        version::{
            Feature, FlagSupport, Version, flag_of_variable, flag_support, flags, gate_of_flag, gates,
        },
    },
};

const HELP_FIXED: &str = "remove it; the tool manages this option, and no other value would work";
const HELP_NAMES: &str =
    "remove this option: the tool configures the names that members use to find each other";
const HELP_TLS: &str = "use `[tls]`";
const HELP_DATA_LOSS: &str = "remove it; acknowledged writes could be lost";

/// Flags that users cannot set, and what to do instead. A `*` at the end matches
/// any suffix.
const RESERVED_FLAGS: &[(&str, &str)] = &[
    ("name", HELP_FIXED),
    ("data-dir", HELP_FIXED),
    ("wal-dir", HELP_FIXED),
    ("config-file", HELP_FIXED),
    (
        "listen-client-http-urls",
        "remove it; the Service and the NetworkPolicy do not include a separate HTTP port, so HTTP clients \
         would be cut off",
    ),
    ("listen-client-urls", "use `ports.client`"),
    ("listen-peer-urls", "use `ports.peer`"),
    ("listen-metrics-urls", "use `ports.metrics`"),
    ("initial-cluster-token", "use `cluster.token`"),
    ("initial-cluster", HELP_NAMES),
    ("initial-cluster-state", HELP_NAMES),
    ("initial-advertise-peer-urls", HELP_NAMES),
    ("advertise-client-urls", "use `service.advertised_address`"),
    ("discovery*", HELP_NAMES),
    ("proxy*", HELP_NAMES),
    ("cert-file", HELP_TLS),
    ("key-file", HELP_TLS),
    ("trusted-ca-file", HELP_TLS),
    ("auto-tls", HELP_TLS),
    ("client-cert-*", HELP_TLS),
    ("client-key-file", HELP_TLS),
    ("peer-auto-tls", HELP_TLS),
    ("peer-cert-*", HELP_TLS),
    ("peer-client-*", HELP_TLS),
    ("peer-key-file", HELP_TLS),
    ("peer-trusted-ca-file", HELP_TLS),
    ("peer-skip-client-san-verification", HELP_TLS),
    ("experimental-peer-skip-client-san-verification", HELP_TLS),
    ("self-signed-cert-validity", "use `tls.validity`"),
    ("quota-backend-bytes", "use `etcd.quota`"),
    ("auto-compaction-*", "use `etcd.auto_compaction`"),
    ("heartbeat-interval", "use `etcd.heartbeat`"),
    ("election-timeout", "use `etcd.election_timeout`"),
    ("snapshot-count", "use `etcd.snapshot_count`"),
    ("max-request-bytes", "use `etcd.max_request`"),
    ("log-level", "use `etcd.log_level`"),
    ("experimental-initial-corrupt-check", "use `etcd.initial_corrupt_check`"),
    ("experimental-compact-hash-check-enabled", "remove it; the tool always enables it"),
    ("force-new-cluster", HELP_DATA_LOSS),
    ("unsafe-no-fsync", HELP_DATA_LOSS),
    ("strict-reconfig-check", HELP_DATA_LOSS),
];

/// Environment variables that the tool sets in the etcd container.
const RESERVED_VARIABLES: [&str; 7] = [
    "POD_NAME",
    "POD_NAMESPACE",
    "DATA_FOLDER",
    "ETCDCTL_CACERT",
    "ETCDCTL_CERT",
    "ETCDCTL_KEY",
    "ETCDCTL_ENDPOINTS",
];

/// Returns what to do instead if the flag is reserved, or `None` if users may set it.
fn reserved_flag_help(f: &Finder, flag: &str) -> Option<&'static str> {
    // The `*-cert-allowed-*` flags need external certificates, because users cannot choose the names in the
    // certificates that this tool issues.
    if let Some((side, _)) = flag.split_once("-cert-allowed-") {
        let is_external = f.is_key_set(&format!("tls.existing.{side}_secret"));
        return (!is_external).then_some("remove it; it only works with certificates from `[tls.existing]`");
    }
    let matches = |pattern: &str| match pattern.strip_suffix('*') {
        Some(prefix) => flag.starts_with(prefix),
        None => flag == pattern,
    };
    RESERVED_FLAGS.iter().find(|(pattern, _)| matches(pattern)).map(|&(_, help)| help)
}

pub(super) fn check_extra_args(f: &mut Finder, version: Version, texts: &Texts) {
    for (name, value) in texts {
        let key = join_key_path("etcd.extra_args", name);
        if name.starts_with('-') {
            f.key_error("stack::bad_text", &key, format!("`{key}` starts with a dash"))
                .label("must not start with a dash")
                .help(format!("write `{} = ...`", name.trim_start_matches('-')));
        } else if let Some(instead) = reserved_flag_help(f, name) {
            report_reserved_option(f, &key, &format!("the flag `--{name}`"), instead);
        } else {
            check_flag_exists(f, &key, name, name, version);
        }
        if value.chars().any(char::is_control) {
            f.error(
                "stack::bad_text",
                &key,
                format!("`{key}` contains a line break or another control character"),
            )
            .label("not allowed in a flag");
        } else {
            check_execve_limits(f, &key, &format!("--{name}={value}"));
        }
    }
    if let Some(gates) = texts.get("feature-gates") {
        check_feature_gates(f, version, gates, texts);
    }
}

pub(super) fn check_extra_env(f: &mut Finder, version: Version, texts: &Texts, arguments: &Texts) {
    for (name, value) in texts {
        let key = join_key_path("etcd.extra_env", name);
        check_execve_limits(f, &key, &format!("{name}={value}"));
        if let Err(reason) = syntax::validate_variable_name(name) {
            f.key_error("stack::bad_text", &key, format!("`{name}` is not a valid variable name"))
                .label(reason);
            continue;
        }
        let variable = format!("the variable `{name}`");
        if RESERVED_VARIABLES.contains(&name.as_str()) {
            report_reserved_option(f, &key, &variable, HELP_FIXED);
            continue;
        }
        let Some(flag) = flag_of_variable(name) else { continue };
        if let Some(instead) = reserved_flag_help(f, &flag) {
            report_reserved_option(f, &key, &variable, instead);
        } else if flag == "feature-gates" {
            report_reserved_option(f, &key, &variable, "use `etcd.extra_args.feature-gates`");
        } else if arguments.contains_key(&flag) && flag_support(version, &flag) == FlagSupport::Yes {
            f.key_error(
                "stack::duplicate",
                &key,
                format!("`{name}` and the flag `--{flag}` set the same option"),
            )
            .label("ignored, because the flag takes precedence")
            .help("remove it");
        } else {
            check_flag_exists(f, &key, name, &flag, version);
        }
    }
}

/// Reports an argument or environment variable that cannot be passed to `execve(2)` on Linux.
fn check_execve_limits(f: &mut Finder, key: &str, assignment: &str) {
    const MAX_BYTES: usize = (128 << 10) - 1;
    if assignment.len() > MAX_BYTES {
        let message = format!(
            "`{key}` has {} bytes including its name, but the limit is {MAX_BYTES}",
            assignment.len()
        );
        f.error_unless_stored("stack::too_large", key, message)
            .label("Linux would not start etcd")
            .help("store the value in a ConfigMap or Secret, and mount it with `pod.extra_volumes`");
    } else if assignment.contains('\0') {
        f.error_unless_stored("stack::bad_text", key, format!("`{key}` contains a NUL character"))
            .label("Linux would not start etcd")
            .help("remove it");
    }
}

fn report_reserved_option(f: &mut Finder, key: &str, what: &str, instead: &'static str) {
    f.key_error("stack::reserved", key, format!("{what} cannot be set here")).label("reserved").help(instead);
}

/// Reports a flag that this etcd version lacks. The error uses the flag or variable name that the user wrote.
fn check_flag_exists(f: &mut Finder, key: &str, written_name: &str, flag: &str, version: Version) {
    let in_written_style = |flag: &str| match written_name.strip_prefix("ETCD_") {
        Some(_) => variable_for_option(flag),
        None => flag.to_owned(),
    };
    let (label, help) = match flag_support(version, flag) {
        FlagSupport::Yes => return,
        FlagSupport::Renamed(other) => (
            "has another name in this version".to_owned(),
            Some(format!("write `{}`", in_written_style(&other))),
        ),
        FlagSupport::Gate(gate) => (
            "replaced by a feature gate in this version".to_owned(),
            Some(format!("write `extra_args.feature-gates = \"{gate}=true\"`")),
        ),
        FlagSupport::OnlyIn(minors) => {
            let minors: Vec<String> = minors.iter().map(|minor| format!("3.{minor}")).collect();
            (format!("only in {}", minors.join(" and ")), Some("remove it".to_owned()))
        }
        FlagSupport::No => match most_similar_name(flag, &flags(version)) {
            Some(near) => (format!("did you mean `{}`?", in_written_style(near)), None),
            None => ("no supported version has this flag".to_owned(), None),
        },
    };
    let finding = f
        .key_error("stack::unknown_flag", key, format!("etcd {version} has no option `{written_name}`"))
        .label(label);
    finding.optional_help(help);
}

/// Checks a list such as `Name=true,Other=false`. etcd exits on an unknown gate. etcd 3.6 also exits if a
/// deprecated flag sets the same gate.
fn check_feature_gates(f: &mut Finder, version: Version, text: &str, arguments: &BTreeMap<String, String>) {
    let key = "etcd.extra_args.feature-gates";
    if !f.has_no_errors_at(&[key]) {
        return;
    }
    let known = gates(version);
    for pair in text.split(',').map(str::trim) {
        let Some((name, "true" | "false")) = pair.split_once('=') else {
            f.error("stack::bad_text", key, format!("{pair:?} is not a valid feature gate setting"))
                .label("for example \"PriorityRequest=true,AllBeta=false\"");
            continue;
        };
        if let Some(feature) = Feature::ALL.iter().find(|feature| feature.gate() == name) {
            let instead = match feature {
                Feature::CompactHashCheck => "remove it; the tool always enables it",
                Feature::InitialCorruptCheck => "use `etcd.initial_corrupt_check`",
            };
            f.error("stack::reserved", key, format!("the feature gate `{name}` cannot be set here"))
                .label("reserved")
                .help(instead);
        } else if !known.contains(&name) {
            let near = most_similar_name(name, &known)
                .map_or("no such gate".to_owned(), |near| format!("did you mean `{near}`?"));
            f.error("stack::unknown_flag", key, format!("etcd {version} has no feature gate `{name}`"))
                .label(near);
        } else if let Some(flag) = arguments.keys().find(|flag| gate_of_flag(flag) == Some(name)) {
            f.report_conflicting_value(key, format!("`{name}` is set both here and by `{flag}`"))
                .label("etcd would refuse to start")
                .help(format!("remove `{flag}`"));
        }
    }
}
