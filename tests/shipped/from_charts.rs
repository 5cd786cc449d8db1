//! Tests the stack files that `init --from` writes for clusters installed by older Helm charts.
//! `tests/real` tests adopting these clusters.

use etcdctl_stack::{
    stack::{HostNames, Theirs, from_cluster, selector},
    value::object::{Kind, Object, ObjectKey},
};
use serde_json::{Value, json};

use crate::documents;

/// The cluster of a manifest, as if it ran.
fn cluster(chart: &str, version: &str) -> Theirs {
    let all = documents(&format!("tests/real/ownership/old_clusters/{chart}.yaml"));
    let object = |kind: Kind, body: &Value| {
        let name = body["metadata"]["name"].as_str().expect("a name");
        Object { key: ObjectKey::new(kind, "shop", name), body: body.clone() }
    };
    let of = |kind: Kind| {
        let of_kind = all.iter().filter(move |body| body["kind"] == kind.to_string());
        of_kind.map(move |body| object(kind, body)).collect::<Vec<_>>()
    };
    let stateful_set = of(Kind::StatefulSet).remove(0);
    let services = of(Kind::Service);
    let is_headless = |service: &&Object| service.body["spec"]["clusterIP"] == "None";
    let peer_service = services.iter().find(is_headless).cloned();
    Theirs {
        selector: selector(&stateful_set, peer_service.as_ref()),
        client_service: services.iter().find(|one| !is_headless(one)).cloned(),
        peer_service,
        volumes: Some("1Gi".parse().expect("a size")),
        services: Default::default(),
        share_a_node: false,
        asks_for_certificates: false,
        version: version.parse().expect("a version"),
        stateful_set,
    }
}

#[test]
fn init_from_a_cluster_keeps_its_names_and_options() {
    let rows: [(&str, &str, &[&str]); 6] = [
        (
            "incubator-0.4",
            "3.4.23",
            &["claim = \"datadir\"", "data_dir = \"default.etcd\"", "accept_plain = true", "\"3.5.37\""],
        ),
        ("incubator-0.7", "3.3.27", &["version = \"3.4.", "client_service = \"orders-etcd-client\""]),
        ("kubernetes-etcd-cluster", "3.4.23", &["peer_service = \"etcd\"", "claim = \"data\""]),
        (
            "bitnami",
            "3.4.23",
            &[
                "client_service = \"cache-etcd\"",
                "data_dir = \"data\"",
                "cache-etcd-jwt-token",
                "run_as_user = 1001",
                "memory = \"32Mi\"",
                "managed-by\" = \"Helm\"",
                "bcrypt-cost = \"4\"",
                "root_password = \"cache-etcd/etcd-root-password\"",
            ],
        ),
        ("etcd-cluster", "3.5.37", &["[tls.existing]", "client_secret = \"etcd-cluster-server\""]),
        // A newer cluster stays at its minor version.
        ("bitnami", "3.6.1", &["version = \"3.6."]),
    ];
    for (chart, version, lines) in rows {
        let text = from_cluster(&cluster(chart, version), HostNames::Short)
            .unwrap_or_else(|error| panic!("{chart}: {error}"))
            .text;
        for line in lines {
            assert!(text.contains(line), "{chart}: `{line}` is not in\n{text}");
        }
    }
}

#[test]
fn init_from_a_cluster_rejects_an_etcd_version_that_cannot_be_adopted() {
    let error = from_cluster(&cluster("incubator-0.4", "2.3.8"), HostNames::Short).expect_err("etcd 2");
    assert_eq!(error, "its members run etcd 2.3.8, and only 3.2 to 3.7 can be adopted");
}

#[test]
fn init_sets_low_resource_requests_if_the_pods_had_none() {
    let mut theirs = cluster("bitnami", "3.5.37");
    theirs.stateful_set.body["spec"]["template"]["spec"]["containers"][0]["resources"] = Value::Null;
    let text = from_cluster(&theirs, HostNames::Short).expect("a stack file").text;
    assert!(text.contains("cpu = \"10m\"") && text.contains("low defaults"), "{text}");
}

#[test]
fn init_keeps_implicit_etcd_defaults_and_reports_that_env_from_was_not_read() {
    let mut theirs = cluster("incubator-0.7", "3.3.27");
    theirs.stateful_set.body["spec"]["template"]["spec"]["containers"][0]["envFrom"] =
        json!([{ "configMapRef": { "name": "tuning" } }]);
    let text = from_cluster(&theirs, HostNames::Short).expect("a stack file").text;
    assert!(text.contains("enable-v2 = \"true\"") && text.contains("envFrom: not read"), "{text}");
}

#[test]
fn init_detects_password_and_config_files_of_newer_bitnami_charts() {
    let mut theirs = cluster("bitnami", "3.5.37");
    let spec = &mut theirs.stateful_set.body["spec"]["template"]["spec"];
    spec["volumes"] =
        json!([{ "name": "secrets", "projected": { "sources": [{ "secret": { "name": "cache" } }] } }]);
    let etcd = &mut spec["containers"][0];
    etcd["env"] = json!([
        { "name": "ETCD_LISTEN_CLIENT_URLS", "value": "http://0.0.0.0:2379" },
        { "name": "ETCD_ROOT_PASSWORD_FILE", "value": "/secrets/root" },
    ]);
    etcd["volumeMounts"] = json!([
        { "name": "secrets", "mountPath": "/secrets" },
        { "name": "configuration", "mountPath": "/opt/bitnami/etcd/conf/" },
    ]);
    let text = from_cluster(&theirs, HostNames::Short).expect("a stack file").text;
    assert!(text.contains("root_password = \"cache/root\"") && text.contains("conf/: not read"), "{text}");
}

/// The stack file for Bitnami's chart with these further arguments, and this change to its pods.
fn bitnami_with(arguments: &[&str], change: impl FnOnce(&mut Value)) -> String {
    let mut theirs = cluster("bitnami", "3.5.37");
    let spec = &mut theirs.stateful_set.body["spec"]["template"]["spec"];
    spec["containers"][0]["args"] = json!(arguments);
    change(spec);
    from_cluster(&theirs, HostNames::Short).expect("a stack file").text
}

#[test]
fn init_keeps_peer_cert_allowed_cn_and_reports_client_cert_allowed_hostname() {
    let limits = ["--peer-cert-allowed-cn=member", "--client-cert-allowed-hostname=app"];
    let tls = ["--listen-peer-urls=https://0.0.0.0:2380", "--peer-cert-file=/opt/token/tls.crt"];
    let text = bitnami_with(&[limits, tls].concat(), |_| {});
    assert!(text.contains("\npeer-cert-allowed-cn = \"member\""), "{text}");
    assert!(text.contains("#   --client-cert-allowed-hostname: "), "{text}");
}

#[test]
fn init_attributes_a_certificate_to_a_secret_only_if_it_is_below_the_mount() {
    for (path, is_in_secret) in [("/certs/tls.crt", true), ("/certs-x/tls.crt", false)] {
        let cert_file = format!("--peer-cert-file={path}");
        let text = bitnami_with(&["--listen-peer-urls=https://0.0.0.0:2380", &cert_file], |spec| {
            spec["volumes"] = json!([{ "name": "certs", "secret": { "secretName": "peers" } }]);
            spec["containers"][0]["volumeMounts"][2] = json!({ "name": "certs", "mountPath": "/certs" });
        });
        assert_eq!(text.contains("peer_secret = \"peers\""), is_in_secret, "{path}:\n{text}");
    }
}

#[test]
fn init_reports_etcd_flags_whose_value_contains_a_variable() {
    let text = bitnami_with(&["--auto-compaction-retention=$(KEEP)", "--snapshot-count=$COUNT"], |_| {});
    for option in ["auto-compaction-retention", "snapshot-count"] {
        assert!(text.contains(&format!("#   --{option}: it contains a variable")), "{text}");
    }
    assert!(text.lines().any(|line| line.starts_with("auto_compaction") && line.contains("check")), "{text}");
}

#[test]
fn init_keeps_or_reports_extra_containers_and_pod_settings() {
    let text = bitnami_with(&[], |spec| {
        spec["initContainers"] = json!([{ "name": "chown" }]);
        spec["containers"].as_array_mut().expect("a list").push(json!({ "name": "backup" }));
        let variables = spec["containers"][0]["env"].as_array_mut().expect("a list");
        variables.push(json!({ "name": "GOMEMLIMIT", "value": "1GiB" }));
        (spec["hostNetwork"], spec["dnsPolicy"]) = (json!(true), json!("ClusterFirst"));
        spec["topologySpreadConstraints"] =
            json!([{ "maxSkew": 1, "topologyKey": "rack", "whenUnsatisfiable": "DoNotSchedule" }]);
    });
    let (kept, left) = text.split_once("Not carried over").expect("a list");
    assert!(kept.contains("rack") && kept.contains("GOMEMLIMIT") && !left.contains("dnsPolicy"), "{text}");
    assert!(["chown", "backup", "hostNetwork"].iter().all(|name| left.contains(name)), "{text}");
}

#[test]
fn init_relocates_a_mount_inside_a_directory_reserved_by_the_tool() {
    let text = bitnami_with(&["--auth-token=jwt,priv-key=/etc/etcd/jwt/key"], |spec| {
        spec["containers"][0]["volumeMounts"][2]["mountPath"] = json!("/etc/etcd/jwt");
    });
    assert!(text.contains("priv-key=/inherited/etc/etcd/jwt/key"), "{text}");
    assert!(text.contains("mountPath = \"/inherited/etc/etcd/jwt\""), "{text}");
}

#[test]
fn init_from_a_cluster_keeps_the_node_port_that_clients_use() {
    let peer = json!({ "name": "peer", "port": 2380, "nodePort": 30080 });
    let metrics = json!({ "name": "metrics", "port": 2381, "nodePort": 30081 });
    let port_lists = [
        json!([peer, { "name": "client", "port": 80, "targetPort": "client", "nodePort": 30079 }]),
        json!([metrics, { "name": "grpc", "port": 2379, "nodePort": 30079 }]),
        json!([{ "port": 80, "targetPort": "grpc", "nodePort": 30079 }]),
        json!([peer, { "name": "grpc", "port": 80, "targetPort": "grpc", "nodePort": 30079 }]),
    ];
    for ports in port_lists {
        let mut theirs = cluster("bitnami", "3.5.37");
        let spec = &mut theirs.client_service.as_mut().unwrap().body["spec"];
        spec["type"] = json!("NodePort");
        spec["ports"] = ports;
        let text = from_cluster(&theirs, HostNames::Short).unwrap().text;
        assert!(text.contains("node_port = 30079"), "{text}");
    }
}
