use serde_json::json;

use super::{sources::file_sources, *};

const BEFORE: &str = "2026-01-01T10:00:00Z";
const AFTER: &str = "2026-01-01T12:00:00Z";

fn pod(etcd: Value) -> Value {
    let mut pod = json!({
        "metadata": { "name": "kv-0", "namespace": "shop" },
        "spec": { "containers": [etcd] },
        "status": { "containerStatuses": [{
            "name": "etcd", "containerID": "1", "state": { "running": { "startedAt": "2026-01-01T11:00:00Z" } },
        }] },
    });
    pod["spec"]["containers"][0]["name"] = json!("etcd");
    pod
}

/// Builds an immutable ConfigMap or Secret that was last written at `time`.
fn object(kind: Kind, name: &str, time: &str, values: &[(&str, &str)]) -> (ObjectKey, Value) {
    let keys: BTreeMap<_, _> = values.iter().map(|(key, _)| (format!("f:{key}"), json!({}))).collect();
    let data = match kind {
        Kind::Secret => crate::clients::kubernetes::secret::encode_data(
            values.iter().map(|(key, value)| ((*key).to_owned(), value.as_bytes().to_vec())).collect(),
        ),
        _ => json!(values.iter().copied().collect::<BTreeMap<_, _>>()),
    };
    let managers = json!([{ "time": time, "fieldsV1": { "f:data": keys, "f:immutable": {} } }]);
    let body = json!({ "metadata": { "managedFields": managers }, "immutable": true, "data": data });
    (ObjectKey::new(kind, "shop", name), body)
}

fn with_sources<T>(pod: &Value, objects: &[(ObjectKey, Value)], then: impl FnOnce(&Sources<'_>) -> T) -> T {
    let (member, _) = Member::from_running_pod(pod).unwrap();
    let objects = objects.iter().map(|(key, body)| (key.clone(), Ok(Some(body.clone())))).collect();
    then(&Sources { member: &member, objects })
}

fn in_one_line(options: BTreeMap<String, String>) -> String {
    options.iter().map(|(name, value)| format!("{name}={value}")).collect::<Vec<_>>().join(" ")
}

#[test]
fn etcd_process_is_distinguished_from_its_start_script() {
    let from_script_output = |processes: &[[&str; 4]]| {
        let parts = processes.iter().flatten();
        Process::from_script_output(
            &parts.map(|part| format!("\n-- etcdctl-stack --\n{part}")).collect::<String>(),
        )
    };
    let script = ["/proc/1", "/bin/sh\0/etcd-start.sh\0", "ETCD_NAME=script\0", ""];
    let etcd = [
        "/proc/7",
        "/usr/bin/etcd\0--name\0a b\0-pre-vote\0--max-wals=1\0--max-wals\x002\0--cors\0\0",
        "ETCD_WAL_DIR=/log\0ETCD_MAX_WALS=9\0ETCD_CERT_FILE=\0ETCD_ROOT_PASSWORD=hunter2\0ETCD_SERVICE_PORT=1\0",
        "cwd -> /",
    ];
    let (process, proc_dir) = from_script_output(&[script, etcd]).unwrap();
    assert_eq!(in_one_line(process.options()), "max-wals=2 name=a b pre-vote=true wal-dir=/log");
    assert_eq!([proc_dir, process.links], ["/proc/7", "cwd -> /"]);
    assert_eq!(
        from_script_output(&[script]).err().unwrap(),
        "expected one etcd process in its pod, but found 0"
    );
    assert_eq!(
        from_script_output(&[etcd, etcd]).err().unwrap(),
        "expected one etcd process in its pod, but found 2"
    );
}

#[test]
fn etcd_options_are_read_from_the_log_only_if_it_has_the_startup_line() {
    let used = |name: &str, value: &str| json!({ "msg": "recognized and used environment variable", "variable-name": name, "variable-value": value });
    let running = json!({ "msg": "Running: ", "args": ["etcd", "--data-dir=/db"] });
    let options = |lines: &[&Value]| {
        let log: String = lines.iter().map(|line| format!("a line of a script\n{line}\n")).collect();
        Process::from_log(&log).map(|process| in_one_line(process.options()))
    };
    let first = used("ETCD_NAME", "setup");
    let second = used("ETCD_WAL_DIR", "/log");
    assert_eq!(options(&[&first, &running, &second, &running]).unwrap(), "data-dir=/db wal-dir=/log");
    assert_eq!(options(&[&second]), None);
}

#[test]
fn variables_are_resolved_in_kubelet_order() {
    let pod = pod(json!({
        "command": ["etcd", "--data-dir=$(BASE)/$(POD)", "--cors=$$(BASE)$(NONE)"],
        "envFrom": [{ "configMapRef": { "name": "one" } }, { "secretRef": { "name": "two" }, "prefix": "ETCD_" }],
        "env": [
            { "name": "POD", "valueFrom": { "fieldRef": { "fieldPath": "metadata.name" } } },
            { "name": "ETCD_WAL_DIR", "value": "$(BASE)/log" },
            { "name": "ETCD_NAME", "valueFrom": { "configMapKeyRef": { "name": "one", "key": "BASE" } } },
        ],
    }));
    let one = [("BASE", "/store"), ("ETCD_MAX_WALS", "1"), ("ETCD_WAL_DIR", "/other")];
    let objects = [
        object(Kind::ConfigMap, "one", BEFORE, &one),
        object(Kind::Secret, "two", BEFORE, &[("MAX_WALS", "2")]),
    ];
    assert_eq!(
        in_one_line(with_sources(&pod, &objects, |sources| sources.process_from_spec().unwrap().options())),
        "cors=$(BASE)$(NONE) data-dir=/store/kv-0 max-wals=2 name=/store wal-dir=/store/log"
    );
}

#[test]
fn pod_spec_is_not_trusted_if_options_may_come_from_elsewhere() {
    let untrusted_source = |etcd: &Value, time: &str, is_immutable: bool| {
        let mut tuning = object(Kind::ConfigMap, "tuning", time, &[("key", "value")]);
        tuning.1["immutable"] = json!(is_immutable);
        with_sources(&pod(etcd.clone()), &[tuning], |sources| sources.process_from_spec().err())
    };
    let single = |name: &str, key: &str| {
        let from = json!({ "configMapKeyRef": { "name": "tuning", "key": key } });
        json!({ "command": ["/bin/etcd", "--name=$(USED)"], "env": [{ "name": name, "valueFrom": from }] })
    };
    let whole = json!({ "command": ["etcd"], "envFrom": [{ "configMapRef": { "name": "tuning" } }] });
    let tuning = Some("`ConfigMap/tuning`");
    let script = Some("a start script");
    for (etcd, time, is_immutable, expected) in [
        (&whole, BEFORE, true, None),
        (&whole, AFTER, true, tuning),
        // A key may have been removed.
        (&whole, BEFORE, false, tuning),
        (&single("ETCD_WAL_DIR", "key"), BEFORE, false, None),
        (&single("ETCD_WAL_DIR", "key"), AFTER, false, tuning),
        (&single("ETCD_WAL_DIR", "removed"), BEFORE, false, tuning),
        (&single("USED", "key"), AFTER, false, tuning),
        (&single("UNUSED", "key"), AFTER, false, None),
        (&json!({ "command": ["sh", "-c", "exec etcd"] }), BEFORE, true, script),
        (&json!({ "args": ["--name=a"] }), BEFORE, true, script),
    ] {
        assert_eq!(untrusted_source(etcd, time, is_immutable).as_deref(), expected, "{etcd} {time}");
    }
}

#[test]
fn values_from_secrets_are_hidden_even_if_the_secret_has_changed() {
    let pod = pod(json!({
        "envFrom": [{ "secretRef": { "name": "all" } }],
        "env": [{ "name": "KEY", "valueFrom": { "secretKeyRef": { "name": "gone", "key": "key" } } }],
    }));
    let all = object(Kind::Secret, "all", AFTER, &[("ETCD_CORS", "new"), ("ETCD_DATA_DIR", "/db")]);
    let variables = [("ETCD_CORS", "old"), ("ETCD_DATA_DIR", "/db"), ("KEY", "hunter2")];
    let process = Process {
        arguments: vec!["--auth-token=jwt,hunter2".to_owned(), "--name=bold".to_owned()],
        variables: variables.map(|(name, value)| (name.to_owned(), value.to_owned())).into(),
        links: String::new(),
    };
    let secrets = with_sources(&pod, &[all], |sources| sources.secret_values(&process).unwrap());
    assert_eq!(
        in_one_line(redact_and_add_defaults(process.options(), &secrets)),
        "auth-token=(not shown) cors=(not shown) data-dir=/db listen-client-urls=http://localhost:2379 \
         listen-peer-urls=http://localhost:2380 name=bold"
    );
}

#[test]
fn mounted_file_is_read_from_its_config_map_unless_the_config_map_has_changed() {
    let file = |mount: Value, volume: Value, time: &str| {
        let mut pod = pod(json!({ "volumeMounts": [{ "name": "other", "mountPath": "/etc" }, mount] }));
        pod["spec"]["volumes"] = json!([volume]);
        let config = object(Kind::ConfigMap, "config", time, &[("etcd.yaml", "first"), ("other", "second")]);
        with_sources(&pod, &[config], |sources| {
            sources.file(&file_sources(sources.member, "/etc/kv/etcd.yaml"))
        })
    };
    let dir_mount = json!({ "name": "v", "mountPath": "/etc/kv/" });
    let single = json!({ "name": "v", "mountPath": "/etc/kv/etcd.yaml", "subPath": "other" });
    let whole = json!({ "name": "v", "configMap": { "name": "config" } });
    let renamed = json!({ "name": "config", "items": [{ "key": "other", "path": "etcd.yaml" }] });
    let projected = json!({ "name": "v", "projected": { "sources": [{ "configMap": renamed }] } });
    assert_eq!(file(dir_mount.clone(), whole.clone(), BEFORE), Ok(Some("first".to_owned())));
    assert_eq!(file(single, whole.clone(), BEFORE), Ok(Some("second".to_owned())));
    assert_eq!(file(dir_mount.clone(), projected, BEFORE), Ok(Some("second".to_owned())));
    assert_eq!(file(dir_mount.clone(), json!({ "name": "v", "emptyDir": {} }), BEFORE), Ok(None));
    assert_eq!(file(dir_mount, whole, AFTER), Err(Unseen::Changed { object: "ConfigMap/config".to_owned() }));
}

#[test]
fn the_keys_of_a_configuration_file_become_flags() {
    let file = "wal-dir:\nlog-outputs: [stderr, /log]\nelection-timeout: 2000\ngrpc-keepalive-timeout: 5000\n\
                client-transport-security: { cert-file: /c, allowed-hostname: [app] }\n\
                peer-transport-security: { auto-tls: true, allowed-cn: [a, b] }\n";
    assert_eq!(
        in_one_line(config_file::options(file).unwrap()),
        "cert-file=/c client-cert-allowed-hostname=app election-timeout=2000 grpc-keepalive-timeout=5000ns \
         log-outputs=stderr,/log peer-auto-tls=true peer-cert-allowed-cn=a,b"
    );
    assert_eq!(config_file::options("name: [a"), None);
}

#[test]
fn the_effective_user_is_read_from_the_process_status() {
    let process =
        Process { links: "Name:\tetcd\nUid:\t0\t1001\t1001\t1001\n".to_owned(), ..Process::default() };
    assert_eq!((process.effective_user_id(), Process::default().effective_user_id()), (Some(1001), None));
}
