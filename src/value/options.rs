//! Reads etcd's options from a container spec. They can be set as arguments, as environment variables or in a shell
//! script. This tool uses arguments, but older charts use all three methods.
//!
//! ```text
//! args:    --data-dir=/var/lib/etcd/data
//! command: sh -ec 'exec etcd --data-dir /var/run/etcd/default.etcd ...'
//! env:     ETCD_DATA_DIR=/bitnami/etcd/data
//! ```
//!
//! Options can also be set outside the container spec. [`Started`] holds the ones that a member actually runs with.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::value::{
    object::{NOT_SHOWN, items},
    version::{FlagSupport, Version, flag_of_variable, flag_support},
};

mod started;

pub(crate) use started::debug_shell_commands;
pub use started::{Refusal, Started, Starts, Unseen, unseen};

/// Variables that tune the Go runtime of etcd.
pub const OF_GO: [&str; 4] = ["GODEBUG", "GOGC", "GOMAXPROCS", "GOMEMLIMIT"];

/// Environment variables that control the preStop hook of Bitnami's chart.
pub const OF_STOP_HOOKS: [&str; 2] = ["ETCD_DISABLE_PRESTOP", "ETCD_DISABLE_STORE_MEMBER_ID"];

/// Options that we read even if they come from a Secret, because a correct stack file depends on them. Their values are
/// only paths, addresses, sizes and switches.
pub const NEVER_SECRET: [&str; 10] = [
    "auto-compaction-mode",
    "auto-compaction-retention",
    "cert-file",
    "client-cert-auth",
    "data-dir",
    "listen-client-urls",
    "listen-peer-urls",
    "peer-auto-tls",
    "peer-cert-file",
    "quota-backend-bytes",
];

/// Options that make etcd reject some clients or peers even though their certificates are valid.
pub const LIMITS_ON_ACCESS: [&str; 5] = [
    "client-cert-allowed-hostname",
    "client-crl-file",
    "peer-cert-allowed-cn",
    "peer-cert-allowed-hostname",
    "peer-crl-file",
];

/// The options that a plan reads from another tool's StatefulSet. Their values are never secret.
const READ_BY_PLANS: [&str; 5] =
    ["data-dir", "listen-client-urls", "peer-auto-tls", "quota-backend-bytes", "wal-dir"];

/// Returns true if etcd has this option, and its value is not a credential. Of etcd's options, only the cluster token
/// and the discovery settings hold credentials.
pub(crate) fn is_harmless_option(name: &str) -> bool {
    let is_known = flag_support(Version::DEFAULT, name) != FlagSupport::No;
    is_known && name != "initial-cluster-token" && !name.starts_with("discovery")
}

/// Returns the names of the environment variables that a plan is allowed to read. A variable qualifies if it sets an
/// option in `READ_BY_PLANS`, or holds a prefix of the data directory's path. All other values are redacted before
/// planning.
pub fn read_by_plans(container: &Value) -> BTreeSet<String> {
    let path = data_path(container).unwrap_or_default();
    let parts =
        literal_variables(container).filter(|(_, value)| value.starts_with('/') && path.starts_with(value));
    parts.map(|(name, _)| name.to_owned()).chain(READ_BY_PLANS.map(variable_for_option)).collect()
}

/// Returns the value of the option `name` (without leading dashes), or `None` if the container spec does not set it.
/// Arguments take precedence over environment variables, and the last argument wins.
pub fn option(container: &Value, name: &str) -> Option<String> {
    let value = option_from_arguments(container, name)
        .or_else(|| variable(container, &variable_for_option(name)).map(str::to_owned))?;
    // Expand `$(NAME)` as Kubernetes does. Go backwards, because a variable can refer to earlier ones.
    let known = literal_variables(container).rev();
    Some(known.fold(value, |value, (name, expansion)| value.replace(&format!("$({name})"), expansion)))
}

/// Returns true if etcd generates a self-signed certificate for peer TLS. etcd ignores `--peer-auto-tls` if
/// `--peer-cert-file` is set.
pub fn has_self_signed_peers(container: &Value) -> bool {
    option(container, "peer-auto-tls").is_some_and(|value| value == "true")
        && option(container, "peer-cert-file").is_none_or(|file| file.is_empty())
}

/// Returns all options that the container spec sets, with their values.
pub fn all_options(container: &Value) -> BTreeMap<String, String> {
    let named = items(&container["env"]).filter_map(|variable| flag_of_variable(variable["name"].as_str()?));
    let flags = command_words(container).into_iter().filter_map(|word| {
        let flag = unquote(word).strip_prefix("--")?;
        Some(flag.split_once('=').map_or(flag, |(name, _)| name).to_owned())
    });
    let all = named.chain(flags).collect::<BTreeSet<String>>().into_iter();
    all.filter_map(|name| Some((name.clone(), option(container, &name)?))).collect()
}

/// Returns the WAL directory, or `None` if the WAL is in its default location.
pub fn separate_log(container: &Value) -> Option<String> {
    let usual = data_path(container).map(|data| format!("{}/member/wal", data.trim_end_matches('/')));
    option(container, "wal-dir")
        .filter(|wal_dir| !wal_dir.is_empty() && usual.as_deref() != Some(wal_dir.trim_end_matches('/')))
}

/// Returns etcd's data directory relative to `volume`, or `.` for the volume's root.
///
/// Returns `None` instead of guessing, because a member started with the wrong directory would find no data.
pub fn data_dir_on_volume(container: &Value, volume: &str) -> Option<String> {
    path_on_volume(container, volume, &data_path_if_literal(container)?)
}

/// Returns the path of a separate WAL directory, relative to `volume`. Returns `None` if the WAL directory is outside
/// `volume`, or if the data directory is inside the WAL directory. A stack supports neither layout.
pub(crate) fn wal_directory_on_volume(container: &Value, volume: &str) -> Option<String> {
    let wal_path = separate_log(container).filter(|path| is_literal_absolute_path(path))?;
    let wal_dir = path_on_volume(container, volume, &wal_path)?;
    (!directory_contains(&wal_dir, &data_dir_on_volume(container, volume)?)).then_some(wal_dir)
}

/// Returns true if `dir` equals or contains `other`. Both paths are relative to the same volume.
pub(crate) fn directory_contains(dir: &str, other: &str) -> bool {
    dir == "." || format!("{other}/").starts_with(&format!("{dir}/"))
}

fn path_on_volume(container: &Value, volume: &str, path: &str) -> Option<String> {
    let (mount, rest) = deepest_mount_if_on_volume(container, volume, path)
        .filter(|(mount, _)| mount["subPathExpr"].is_null())?;
    let dir = format!("{}{rest}", mount["subPath"].as_str().unwrap_or_default());
    let dir = dir.trim_matches('/');
    Some(if dir.is_empty() { "." } else { dir }.to_owned())
}

/// Returns the path of the data directory if it is known to be outside `volume`.
pub fn data_outside(container: &Value, volume: &str) -> Option<String> {
    data_path_if_literal(container)
        .filter(|path| deepest_mount_if_on_volume(container, volume, path).is_none())
}

/// Returns the name of the volume that contains the data directory, if that can be determined.
pub(crate) fn data_volume_name(container: &Value) -> Option<&str> {
    deepest_mount(container, &data_path_if_literal(container)?)?.0["name"].as_str()
}

/// Returns true if `path` is at or below the `mountPath` of a `volumeMounts` entry.
pub(crate) fn is_under_mount(path: &str, mount: &Value) -> bool {
    path_below_mount(path, mount).is_some()
}

fn path_below_mount<'a>(path: &'a str, mount: &Value) -> Option<&'a str> {
    let rest = path.strip_prefix(mount["mountPath"].as_str()?.trim_end_matches('/'))?;
    (rest.is_empty() || rest.starts_with('/')).then_some(rest)
}

/// Returns the innermost mount that contains `path`, and the part of `path` below it.
pub(crate) fn deepest_mount<'c, 'p>(container: &'c Value, path: &'p str) -> Option<(&'c Value, &'p str)> {
    let all =
        items(&container["volumeMounts"]).filter_map(|mount| Some((mount, path_below_mount(path, mount)?)));
    all.min_by_key(|(_, rest)| rest.len())
}

/// Like `deepest_mount`, but returns `None` unless the mount belongs to `volume`.
fn deepest_mount_if_on_volume<'a>(
    container: &'a Value,
    volume: &str,
    path: &'a str,
) -> Option<(&'a Value, &'a str)> {
    deepest_mount(container, path).filter(|(mount, _)| mount["name"] == volume)
}

fn data_path_if_literal(container: &Value) -> Option<String> {
    data_path(container).filter(|path| is_literal_absolute_path(path))
}

fn is_literal_absolute_path(path: &str) -> bool {
    path.starts_with('/') && !path.contains('$') && !path.contains(NOT_SHOWN)
}

/// Returns the value of `--data-dir`. A leading `$VARIABLE` is resolved from the script or the container's `env`.
pub fn data_path(container: &Value) -> Option<String> {
    let path = option(container, "data-dir")?;
    // With a configuration file, etcd ignores arguments and variables.
    if option(container, "config-file").is_some() {
        return None;
    }
    let Some(rest) = path.strip_prefix('$') else { return Some(path) };
    let (name, rest) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
    let name = name.trim_matches(['{', '}', '"']);
    let assigned = command_words(container)
        .into_iter()
        .rev()
        .find_map(|word| word.strip_prefix(name)?.strip_prefix('='));
    Some(format!("{}{rest}", assigned.map(unquote).or_else(|| variable(container, name))?))
}

/// Returns the port of the first URL in a comma-separated list.
pub fn port_of(urls: &str) -> Option<u16> {
    urls.split(',').next()?.rsplit_once(':')?.1.parse().ok()
}

/// Returns the name and value of each `env` entry that has a `value`.
fn literal_variables(container: &Value) -> impl DoubleEndedIterator<Item = (&str, &str)> {
    let variables = container["env"].as_array().into_iter().flatten();
    variables.filter_map(|entry| entry["name"].as_str().zip(entry["value"].as_str()))
}

/// The value of an environment variable.
pub fn variable<'a>(container: &'a Value, name: &str) -> Option<&'a str> {
    let mut all = container["env"].as_array()?.iter();
    all.find(|variable| variable["name"] == name)?["value"].as_str()
}

/// Returns the etcd option that an environment variable sets. Returns `None` for the unrelated `ETCD_` variables that
/// Kubernetes and startup scripts define.
pub fn option_of_variable(name: &str) -> Option<String> {
    flag_of_variable(name).filter(|flag| flag_support(Version::DEFAULT, flag) != FlagSupport::No)
}

/// The program that a container runs, and its arguments.
pub fn command_line(container: &Value) -> impl Iterator<Item = &str> {
    items(&container["command"]).chain(items(&container["args"])).filter_map(Value::as_str)
}

/// Returns true if the container's command is `etcd` itself, as opposed to a script or the image's entrypoint.
pub fn runs_etcd_directly(container: &Value) -> bool {
    command_line(container).next().is_some_and(|program| program.rsplit('/').next() == Some("etcd"))
}

/// Returns true if an `env` entry sets an etcd option. An entry that is referenced as `$(NAME)` also counts, because it
/// might be part of an option's value.
pub fn may_set_an_option(container: &Value, variable: &Value) -> bool {
    let name = variable["name"].as_str().unwrap_or_default();
    let values = items(&container["env"]).filter_map(|entry| entry["value"].as_str());
    let mut texts = command_line(container).chain(values);
    option_of_variable(name).is_some() || texts.any(|text| text.contains(&format!("$({name})")))
}

/// Lists the sources outside the container spec that may set options: `envFrom`, `--config-file`, and variables that
/// come from a ConfigMap or a Secret.
pub fn sources_elsewhere(container: &Value) -> Vec<&str> {
    let is_elsewhere = |entry: &&Value| {
        ["configMapKeyRef", "secretKeyRef"].iter().any(|source| entry["valueFrom"][source].is_object())
    };
    let variables =
        items(&container["env"]).filter(is_elsewhere).filter(|entry| may_set_an_option(container, entry));
    let file = option(container, "config-file").map(|_| "--config-file");
    let whole = items(&container["envFrom"]).next().map(|_| "envFrom");
    variables.filter_map(|entry| entry["name"].as_str()).chain(file).chain(whole).collect()
}

pub(crate) fn variable_for_option(name: &str) -> String {
    format!("ETCD_{}", name.to_uppercase().replace('-', "_"))
}

fn option_from_arguments(container: &Value, name: &str) -> Option<String> {
    let words = command_words(container);
    let flag = format!("--{name}");
    let value = |(index, word): (usize, &&str)| match unquote(word).strip_prefix(&flag)? {
        // A flag without a value means `true`.
        "" => match words.get(index + 1).map(|next| unquote(next)) {
            Some(next) if !["-", "\n", "&", "|", ">", "2>"].iter().any(|end| next.starts_with(end)) => {
                Some(next.to_owned())
            }
            _ => Some("true".to_owned()),
        },
        rest => rest.strip_prefix('=').map(|value| unquote(value).to_owned()),
    };
    words.iter().enumerate().filter_map(value).next_back()
}

/// Splits the container's command line into words. Adds a `"\n"` word at the end of each command in a script.
fn command_words(container: &Value) -> Vec<&str> {
    let mut words = Vec::new();
    for line in command_line(container).flat_map(|text| text.split_inclusive('\n')) {
        match line.strip_suffix("\\\n") {
            Some(continued) => words.extend(continued.split_whitespace()),
            None => words.extend(line.split_whitespace().chain(line.ends_with('\n').then_some("\n"))),
        }
    }
    words
}

/// Strips shell quotes and semicolons from both ends of a word.
fn unquote(word: &str) -> &str {
    word.trim_matches(['"', '\'', ';'])
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_option_is_found_wherever_a_chart_puts_it() {
        let script = "me=$(hostname)\ncommon=\"--name $me --data-dir $at/default.etcd\n  \
                      --listen-client-urls http://0.0.0.0:2379\"\nexec etcd $common";
        let containers = [
            json!({ "args": ["--data-dir=/var/lib/etcd/data", "--listen-client-urls=http://0.0.0.0:2379"] }),
            json!({ "command": ["etcd", "--data-dir", "/x", "--listen-client-urls", "http://0.0.0.0:2379"] }),
            json!({ "command": ["/bin/sh", "-ec", script] }),
            json!({ "env": [
                { "name": "ETCD_DATA_DIR", "value": "/bitnami/etcd/data" },
                { "name": "ETCD_LISTEN_CLIENT_URLS", "value": "http://0.0.0.0:2379" },
            ] }),
        ];
        let data_dirs =
            containers.each_ref().map(|container| option(container, "data-dir").unwrap_or_default());
        assert_eq!(data_dirs, ["/var/lib/etcd/data", "/x", "$at/default.etcd", "/bitnami/etcd/data"]);
        for container in &containers {
            assert_eq!(option(container, "listen-client-urls").as_deref(), Some("http://0.0.0.0:2379"));
            assert_eq!(option(container, "data"), None);
        }
    }

    #[test]
    fn the_data_directory_is_relative_to_its_volume() {
        let data_dir = |script: &str, sub_path: &str| {
            let data = json!({ "name": "data", "mountPath": "/var/run/etcd", "subPath": sub_path });
            let mounts = json!([{ "name": "tmp", "mountPath": "/tmp" }, data]);
            let env = json!([{ "name": "BASE", "value": "/var/run/etcd/store" }]);
            data_dir_on_volume(&json!({ "args": [script], "env": env, "volumeMounts": mounts }), "data")
        };
        for (script, sub_path, expected) in [
            ("--data-dir=/var/run/etcd/default.etcd", "", Some("default.etcd")),
            ("--data-dir=/var/run/etcd", "", Some(".")),
            ("at=/var/run/etcd; etcd --data-dir $at/default.etcd", "etcd", Some("etcd/default.etcd")),
            ("etcd --data-dir ${BASE}/data", "", Some("store/data")),
            ("--data-dir=$(BASE)/data", "", Some("store/data")),
            ("etcd --data-dir $unknown/data", "", None),
            ("--data-dir=/var/run/etcd/$(POD)", "", None),
            ("--data-dir=/var/run/etcd2", "", None),
            ("--data-dir=/var/run/etcd --config-file=/etcd.yaml", "", None),
        ] {
            assert_eq!(data_dir(script, sub_path).as_deref(), expected, "{script}");
        }
    }

    #[test]
    fn a_flag_without_a_value_means_true() {
        let container = json!({ "args": ["--client-cert-auth", "--trusted-ca-file=/ca", "--peer-auto-tls"] });
        for name in ["client-cert-auth", "peer-auto-tls"] {
            assert_eq!(option(&container, name).as_deref(), Some("true"));
        }
    }

    #[test]
    fn shell_syntax_is_not_mistaken_for_a_flag_value() {
        let container = json!({ "args": ["etcd --a \\\n --b \\\n 7 --c &\netcd --d\nfi"] });
        let values = ["a", "b", "c", "d"].map(|name| option(&container, name).unwrap());
        assert_eq!(values, ["true", "7", "true", "true"]);
    }

    #[test]
    fn variable_references_are_expanded_like_in_kubernetes() {
        let env =
            json!([{ "name": "SCHEME", "value": "http" }, { "name": "URL", "value": "$(SCHEME)://$(IP)" }]);
        let container = json!({ "args": ["--at=$(URL):2379"], "env": env });
        assert_eq!(option(&container, "at").as_deref(), Some("http://$(IP):2379"));
    }

    #[test]
    fn the_last_argument_overrides_earlier_ones_and_variables() {
        let container = json!({
            "args": ["--data-dir=/one", "--data-dir=/two"],
            "env": [{ "name": "ETCD_DATA_DIR", "value": "/three" }],
        });
        assert_eq!(option(&container, "data-dir").as_deref(), Some("/two"));
    }
}
