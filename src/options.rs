//! etcd's options as a container sets them: as arguments, as variables, or in the script of
//! a shell. This tool uses arguments; older charts use all three.
//!
//! ```text
//! args:    --data-dir=/var/lib/etcd/data
//! command: sh -ec 'exec etcd --data-dir /var/run/etcd/default.etcd ...'
//! env:     ETCD_DATA_DIR=/bitnami/etcd/data
//! ```

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

/// Options that limit who may connect, among those with a valid certificate.
pub const LIMITS_ON_ACCESS: [&str; 5] = [
    "client-cert-allowed-hostname",
    "client-crl-file",
    "peer-cert-allowed-cn",
    "peer-cert-allowed-hostname",
    "peer-crl-file",
];

/// Options whose values a plan reads from another tool's StatefulSet. None is secret. The value of
/// any other variable is hidden before a plan sees it.
const READ_BY_PLANS: [&str; 5] =
    ["data-dir", "listen-client-urls", "peer-auto-tls", "quota-backend-bytes", "wal-dir"];

/// Whether this variable sets an option that plans must be able to read.
pub fn is_read_by_plans(variable: &str) -> bool {
    READ_BY_PLANS.iter().any(|name| in_capitals(name) == variable)
}

/// The value of an option, named without dashes; `None` if the container does not show it.
/// As for etcd, arguments come before variables, and the last one counts.
pub fn option(container: &Value, name: &str) -> Option<String> {
    let value = in_arguments(container, name)
        .or_else(|| variable(container, &in_capitals(name)).map(str::to_owned))?;
    // Kubernetes fills in `$(NAME)`. A variable can use those before it.
    let variables = container["env"].as_array().into_iter().flatten().rev();
    let known = variables.filter_map(|one| one["name"].as_str().zip(one["value"].as_str()));
    Some(known.fold(value, |value, (name, is)| value.replace(&format!("$({name})"), is)))
}

/// Whether etcd makes its own certificate for the other members, if they use TLS. It ignores
/// `--peer-auto-tls` when it is given one.
pub fn has_self_signed_peers(container: &Value) -> bool {
    option(container, "peer-auto-tls").is_some_and(|value| value == "true")
        && option(container, "peer-cert-file").is_none_or(|file| file.is_empty())
}

/// Every option with its value.
pub fn all_options(container: &Value) -> BTreeMap<String, String> {
    let variables = container["env"].as_array().into_iter().flatten();
    let named = variables.filter_map(|variable| variable["name"].as_str()?.strip_prefix("ETCD_"));
    let named = named.map(|name| name.to_lowercase().replace('_', "-"));
    let flags = words(container).into_iter().filter_map(|word| {
        let flag = plain(word).strip_prefix("--")?;
        Some(flag.split_once('=').map_or(flag, |(name, _)| name).to_owned())
    });
    let all = named.chain(flags).collect::<BTreeSet<String>>().into_iter();
    all.filter_map(|name| Some((name.clone(), option(container, &name)?))).collect()
}

/// The folder with etcd's data on a volume that the container mounts: `.` for the volume
/// itself.
pub fn data_folder(container: &Value, volume: &str) -> Option<String> {
    let path = option(container, "data-dir")?;
    let mounts = container["volumeMounts"].as_array()?.iter().filter(|mount| mount["name"] == volume);
    let on_it = |mount: &Value| {
        let rest = path.strip_prefix(mount["mountPath"].as_str()?)?.trim_matches('/');
        Some(format!("{}/{rest}", mount["subPath"].as_str().unwrap_or_default()))
    };
    let on_it = mounts.filter_map(on_it).next();
    // A script may name the mount by a variable.
    let named = || path.strip_prefix('$')?.split_once('/').map(|(_, rest)| rest.to_owned());
    let folder = on_it.or_else(named)?;
    let folder = folder.trim_matches('/');
    Some(if folder.is_empty() { "." } else { folder }.to_owned())
}

/// The value of an environment variable.
pub fn variable<'a>(container: &'a Value, name: &str) -> Option<&'a str> {
    let mut all = container["env"].as_array()?.iter();
    all.find(|variable| variable["name"] == name)?["value"].as_str()
}

fn in_capitals(name: &str) -> String {
    format!("ETCD_{}", name.to_uppercase().replace('-', "_"))
}

fn in_arguments(container: &Value, name: &str) -> Option<String> {
    let words = words(container);
    let flag = format!("--{name}");
    let value = |(index, word): (usize, &&str)| match plain(word).strip_prefix(&flag)? {
        // A flag without a value is on.
        "" => match words.get(index + 1).map(|next| plain(next)) {
            Some(next) if !["-", "\n", "&", "|", ">", "2>"].iter().any(|end| next.starts_with(end)) => {
                Some(next.to_owned())
            }
            _ => Some("true".to_owned()),
        },
        rest => rest.strip_prefix('=').map(|value| plain(value).to_owned()),
    };
    words.iter().enumerate().filter_map(value).next_back()
}

/// The words of its command line, with a line break wherever a command of a script ends.
fn words(container: &Value) -> Vec<&str> {
    let texts = ["command", "args"].into_iter().filter_map(|field| container[field].as_array()).flatten();
    let mut words = Vec::new();
    for line in texts.filter_map(Value::as_str).flat_map(|text| text.split_inclusive('\n')) {
        match line.strip_suffix("\\\n") {
            Some(continued) => words.extend(continued.split_whitespace()),
            None => words.extend(line.split_whitespace().chain(line.ends_with('\n').then_some("\n"))),
        }
    }
    words
}

/// A word without the quotes of a shell.
fn plain(word: &str) -> &str {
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
        let folders = containers.each_ref().map(|one| option(one, "data-dir").unwrap_or_default());
        assert_eq!(folders, ["/var/lib/etcd/data", "/x", "$at/default.etcd", "/bitnami/etcd/data"]);
        for container in &containers {
            assert_eq!(option(container, "listen-client-urls").as_deref(), Some("http://0.0.0.0:2379"));
            assert_eq!(option(container, "data"), None);
        }
    }

    #[test]
    fn the_folder_with_the_data_is_relative_to_its_volume() {
        let folder = |path: &str| {
            let mounts = json!([{ "name": "tmp", "mountPath": "/tmp" }, { "name": "data", "mountPath": "/var/run/etcd" }]);
            data_folder(&json!({ "args": [format!("--data-dir={path}")], "volumeMounts": mounts }), "data")
        };
        let paths = ["/var/run/etcd/default.etcd", "$at/default.etcd", "/var/run/etcd", "/elsewhere"];
        assert_eq!(
            paths.map(folder).map(Option::unwrap_or_default),
            ["default.etcd", "default.etcd", ".", ""]
        );
    }

    #[test]
    fn a_flag_without_a_value_is_on() {
        let container = json!({ "args": ["--client-cert-auth", "--trusted-ca-file=/ca", "--peer-auto-tls"] });
        for name in ["client-cert-auth", "peer-auto-tls"] {
            assert_eq!(option(&container, name).as_deref(), Some("true"));
        }
    }

    #[test]
    fn the_syntax_of_a_script_is_not_a_value() {
        let container = json!({ "args": ["etcd --a \\\n --b \\\n 7 --c &\netcd --d\nfi"] });
        let values = ["a", "b", "c", "d"].map(|name| option(&container, name).unwrap());
        assert_eq!(values, ["true", "7", "true", "true"]);
    }

    #[test]
    fn variables_are_filled_in_as_kubernetes_does() {
        let env =
            json!([{ "name": "SCHEME", "value": "http" }, { "name": "URL", "value": "$(SCHEME)://$(IP)" }]);
        let container = json!({ "args": ["--at=$(URL):2379"], "env": env });
        assert_eq!(option(&container, "at").as_deref(), Some("http://$(IP):2379"));
    }

    #[test]
    fn the_last_argument_counts_and_comes_before_a_variable() {
        let container = json!({
            "args": ["--data-dir=/one", "--data-dir=/two"],
            "env": [{ "name": "ETCD_DATA_DIR", "value": "/three" }],
        });
        assert_eq!(option(&container, "data-dir").as_deref(), Some("/two"));
    }
}
