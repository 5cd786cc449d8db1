//! Tests converting the values of older Helm charts. Each option must affect an object or a
//! certificate, or the generated stack file must explain why it was not carried over.
//!
//! The values files in `charts/` set every option. The tests also remove each option in turn, to
//! confirm that it causes the expected effect.

use etcdctl_stack::{
    desired::desired,
    stack::{
        CHARTS, Chart, StackNames, UnusableValues, ValuesChoice, ValuesFile, from_values, parse_and_check,
    },
};
use serde_json::{Value, json};

use crate::documents;

mod tables;

use tables::{TABLES, Table};

/// The stack file for the values of a chart.
fn stack_file(chart: &str, values: &Value) -> String {
    let chart = CHARTS.into_iter().find(|known| known.name == chart).expect("a known chart");
    let names = StackNames { name: None, namespace: None, default_name: "orders".to_owned() };
    convert(chart, values.to_string(), names).unwrap_or_else(|error| panic!("{error:?}"))
}

/// Converts one file of values into the text of a stack file.
fn convert(chart: &Chart, text: String, names: StackNames) -> Result<String, UnusableValues> {
    let file = ValuesFile { name: "values.yaml".to_owned(), text };
    Ok(from_values(chart, &[file], &ValuesChoice::default(), names)?.text)
}

/// A stack file and everything that it turns into. Certificates are lines such as `mesh-server for
/// 10.0.0.10`.
fn made_of(text: &str) -> String {
    let stack = parse_and_check("chart.toml", text).unwrap_or_else(|findings| panic!("{findings:?}")).stack;
    let desired = desired(&stack);
    let mut all = text.to_owned();
    for object in desired.objects() {
        all += &format!("{}\n", object.body);
    }
    for secret in &desired.secrets {
        let (name, request) = (&secret.object.key.name, &secret.request);
        all.extend(request.dns_names.iter().map(|one| format!("{name} for {one}\n")));
        all.extend(request.ip_addresses.iter().map(|one| format!("{name} for {one}\n")));
        all += &format!("{name} for {} days\n", request.days);
        all.extend(secret.copy_of.iter().map(|other| format!("{name} from {}\n", other.name)));
    }
    all
}

/// The paths of all options. A list is one option.
fn options(path: &str, value: &Value) -> Vec<String> {
    match value.as_object() {
        Some(fields) if !fields.is_empty() => {
            let path = |name: &String| if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
            fields.iter().flat_map(|(name, value)| options(&path(name), value)).collect()
        }
        _ => vec![path.to_owned()],
    }
}

/// The values without an option.
fn without(option: &str, values: &Value) -> Value {
    let (mut values, pointer) = (values.clone(), format!("/{}", option.replace('.', "/")));
    let (table, name) = pointer.rsplit_once('/').expect("a slash");
    if let Some(Value::Object(table)) = values.pointer_mut(table) {
        table.shift_remove(name);
    }
    values
}

/// The lines of a stack file without their comments.
pub fn settings(text: &str) -> Vec<&str> {
    let lines = text.lines().filter(|line| !line.starts_with('#') && !line.is_empty());
    lines.map(|line| line.split_once("  # ").map_or(line, |(setting, _)| setting).trim_end()).collect()
}

/// The values with another one for an option.
fn with(option: &str, value: Value, values: &Value) -> Value {
    let mut values = values.clone();
    *option.split('.').fold(&mut values, |table, name| &mut table[name]) = value;
    values
}

/// What is wrong with the rows of a chart.
fn mistakes(Table { chart, file, rows, anyway }: &Table) -> Vec<String> {
    let values = documents(&format!("tests/shipped/charts/{file}.yaml")).remove(0);
    let all = made_of(&stack_file(chart, &values));
    let rows = || rows.iter().copied().flatten();
    let mut wrong = Vec::new();
    for (option, effect) in rows() {
        let effect = effect.replace('\'', "\"");
        let times = |text: &str| text.matches(&effect).count();
        let rest = made_of(&stack_file(chart, &without(option, &values)));
        if times(&all) == 0 {
            wrong.push(format!("{file}: `{option}` does not lead to {effect}"));
        } else if (times(&rest) < times(&all)) == anyway.contains(option) {
            wrong.push(format!("{file}: whether {effect} is there without `{option}` is not as expected"));
        }
    }
    let has_row = |option: &String| {
        rows().any(|(row, _)| {
            option.strip_prefix(row).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        })
    };
    let missing = options("", &values).into_iter().filter(|option| !has_row(option));
    wrong.extend(missing.map(|option| format!("{file}: no row for `{option}`")));
    wrong
}

#[test]
fn every_older_chart_option_is_converted_or_listed_as_not_carried_over() {
    let wrong: Vec<String> = TABLES.iter().flat_map(mistakes).collect();
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

#[test]
fn chart_conversion_keeps_client_and_peer_tls_settings() {
    let made = |auth: Value| made_of(&stack_file("incubator/etcd", &json!({ "auth": auth })));
    // Whether clients need a certificate.
    let clients = |asks: bool| {
        let all = made(json!({ "client": { "secureTransport": true, "enableAuthentication": asks } }));
        [all.contains("--client-cert-auth=true"), all.contains("--listen-client-urls=https://")]
    };
    assert_eq!([true, false].map(clients), [[true, true], [false, true]]);
    let all = made(json!({ "peer": { "secureTransport": false } }));
    assert!(
        all.contains("mode = \"off\"") && all.contains("--listen-peer-urls=http://0.0.0.0:2380"),
        "{all}"
    );
}

#[test]
fn unused_file_name_of_a_certificate_is_listed_with_the_true_reason() {
    for (mut peer, reason) in [
        (json!({ "secureTransport": true }), "has no effect without `auth.peer.existingSecret`"),
        (json!({ "existingSecret": "peers" }), "has no effect without `auth.peer.secureTransport`"),
        (
            json!({ "existingSecret": "peers", "secureTransport": true, "useAutoTLS": true }),
            "`auth.peer.useAutoTLS` overrides it",
        ),
    ] {
        peer["certFilename"] = json!("peer.pem");
        let text = stack_file("bitnami/etcd", &json!({ "auth": { "peer": peer } }));
        assert!(text.contains(&format!("auth.peer.certFilename: {reason}")), "{text}");
    }
}

#[test]
fn value_that_the_chart_ignores_or_overrides_is_listed_and_not_carried_over() {
    let pool = json!({ "matchExpressions": [{ "key": "pool", "operator": "Exists" }] });
    let affinity = json!({ "nodeAffinity": { "requiredDuringSchedulingIgnoredDuringExecution": { "nodeSelectorTerms": [pool] } } });
    for (values, listed, absent) in [
        (
            json!({ "auth": { "peer": { "useAutoTLS": true } } }),
            "auth.peer.useAutoTLS",
            "--listen-peer-urls=https",
        ),
        (json!({ "service": { "enabled": false, "type": "LoadBalancer" } }), "service.type", "LoadBalancer"),
        (
            json!({ "metrics": { "podMonitor": { "enabled": true } } }),
            "metrics.podMonitor.enabled",
            "pod_monitor",
        ),
        (
            json!({ "podAntiAffinityPreset": "hard", "affinity": affinity }),
            "podAntiAffinityPreset",
            "nodes =",
        ),
        (
            json!({ "resourcesPreset": "large", "resources": { "requests": { "cpu": 1 } } }),
            "resourcesPreset",
            "large",
        ),
        (
            json!({ "networkPolicy": { "enabled": false, "allowExternal": false } }),
            "networkPolicy.allowExternal",
            "policy = true",
        ),
        (
            json!({ "preUpgradeJob": { "podSecurityContext": { "enabled": false } } }),
            "preUpgradeJob.podSecurityContext.enabled",
            "platform_ids",
        ),
    ] {
        let text = stack_file("bitnami/etcd", &values);
        assert!(
            text.contains(&format!("{listed}: ")) && !made_of(&text).contains(absent),
            "{values}: {text}"
        );
    }
}

#[test]
fn chart_conversion_keeps_a_pod_out_of_scraping() {
    let metrics = json!({ "enabled": true, "podAnnotations": { "prometheus.io/scrape": "false" } });
    let all = made_of(&stack_file("bitnami/etcd", &json!({ "metrics": metrics })));
    assert!(all.contains(r#""prometheus.io/scrape":"false""#), "{all}");
}

#[test]
fn chart_conversion_keeps_different_file_names_for_client_and_peer_certificates() {
    let side = |secret: &str, certificate: &str| {
        json!({
            "secureTransport": true,
            "existingSecret": secret,
            "certFilename": certificate,
            "certKeyFilename": "tls.key",
        })
    };
    for [client, peer] in [["client.pem", "peer.pem"], ["tls.crt", "peer.pem"], ["client.pem", "tls.crt"]] {
        let auth = json!({ "client": side("clients", client), "peer": side("peers", peer) });
        let all = made_of(&stack_file("bitnami/etcd", &json!({ "auth": auth })));
        for file in [client, peer] {
            assert!(all.contains(&json!({ "key": file, "path": "tls.crt" }).to_string()), "{file}: {all}");
        }
    }
}

#[test]
fn chart_conversion_keeps_the_default_ports_of_the_chart() {
    let all = made_of(&stack_file("etcd-cluster", &json!({})));
    for flag in [
        "--listen-client-urls=https://0.0.0.0:32379",
        "--listen-peer-urls=https://0.0.0.0:32380",
        "--listen-metrics-urls=http://0.0.0.0:9963",
    ] {
        assert!(all.contains(flag), "{flag}: {all}");
    }
}

#[test]
fn omitted_chart_value_gives_the_same_stack_as_its_default() {
    let mut compared = 0;
    for Table { chart, file, .. } in TABLES {
        let known = CHARTS.into_iter().find(|known| known.name == chart).expect("a known chart");
        let defaults: Value = serde_saphyr::from_str(known.defaults).expect("YAML");
        let (nothing, everything) =
            (json!({}), documents(&format!("tests/shipped/charts/{file}.yaml")).remove(0));
        assert_eq!(
            settings(&stack_file(chart, &defaults)),
            settings(&stack_file(chart, &nothing)),
            "{chart}"
        );
        for option in options("", &defaults) {
            let default = option.split('.').fold(&defaults, |table, name| &table[name]);
            for values in [&nothing, &everything] {
                let left_out = stack_file(chart, &without(&option, values));
                let spelled_out = stack_file(chart, &with(&option, default.clone(), values));
                assert_eq!(settings(&left_out), settings(&spelled_out), "{chart}: {option}");
                compared += 1;
            }
        }
    }
    assert!(compared > 250, "{compared}");
}

#[test]
fn chart_conversion_uses_volumes_unless_memory_mode_is_set() {
    let made = |values: Value| stack_file("incubator/etcd", &values);
    let volume = "kind = \"volume\"  # persistentVolume.enabled: changed to PVCs, so that members keep";
    assert!(made(json!({ "persistentVolume": { "enabled": false } })).contains(volume));
    assert!(made(json!({ "memoryMode": true })).contains("kind = \"memory\""));
}

#[test]
fn chart_conversion_adds_a_guard_if_members_had_no_volumes() {
    let repairs = |values: Value| {
        let stack = parse_and_check("chart.toml", &stack_file("incubator/etcd", &values)).unwrap().stack;
        stack.guard.map(|guard| json!(guard.repairs))
    };
    assert_eq!(repairs(json!({ "memoryMode": true })), Some(json!(["lost-pod"])));
    let without = json!({ "persistentVolume": { "enabled": false } });
    assert_eq!(repairs(without), Some(json!(["lost-volume", "lost-node"])));
    assert_eq!(repairs(json!({ "persistentVolume": { "enabled": true } })), None);
    assert_eq!(repairs(json!({ "replicas": 1 })), None);
}

#[test]
fn malformed_chart_values_still_produce_a_stack_file() {
    let strange = [
        json!("\n[x]\u{7f}\"'"),
        json!([null, { "a": null }, 1.5]),
        json!({ "a\nb": [null, -1], "c": "\n[x]" }),
    ];
    for Table { chart, file, rows, .. } in TABLES {
        let values = documents(&format!("tests/shipped/charts/{file}.yaml")).remove(0);
        let known = CHARTS.into_iter().find(|known| known.name == chart).expect("a known chart");
        for ((option, _), value) in rows.iter().copied().flatten().zip(strange.iter().cycle()) {
            let name = Some("orders".to_owned());
            let names = StackNames { namespace: name.clone(), name, default_name: String::new() };
            let yaml = with(option, value.clone(), &values).to_string().replace('\u{7f}', "\\x7f");
            let made = convert(known, yaml, names);
            assert!(made.is_ok(), "{chart}: {option}: {value}: {made:?}");
        }
    }
}

#[test]
fn secrets_in_values_stay_out_of_the_stack_file() {
    for Table { chart, file, .. } in TABLES {
        let values = documents(&format!("tests/shipped/charts/{file}.yaml")).remove(0);
        let text = stack_file(chart, &values);
        assert!(!text.contains("hunter2") && !text.contains("LS0t"), "{text}");
    }
}
